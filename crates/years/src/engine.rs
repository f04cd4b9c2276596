//! Discrete-event simulation of one chunk of years.
//!
//! Each node has one timer: until it fails, is repaired, or is found dead by a test. The service has one for the
//! current failover, and external events (common-cause failures, zones, maintenance) share another. The engine fires
//! the earliest timer, then determines whether the service is up, and if not, why.
//!
//! `nodes` handles node failures and repairs, `service` leadership, `external` events that affect several nodes,
//! `dependencies` routers, storage and the manager, and `accounting` the totals. `transitions` exposes the engine as a
//! Markov chain for importance sampling.
//!
//! An event takes tens of nanoseconds, so call overhead matters. Rarely used features are `#[cold]`, and the path for a
//! plain failure and repair is inlined.

mod accounting;
mod dependencies;
mod external;
mod nodes;
mod service;
mod transitions;

use dependencies::DependencyState;
use external::External;
use ha_lab_sim::Micros;
pub(super) use transitions::CoverageDraw;

use super::distribution::{ChunkRng, Distribution};
use super::model::{FailoverConfig, NODES, Serving, SystemModel};
use super::tally::{Cause, SimulatedOutage, Tally, YEAR_US};

/// The node that failback returns the service to.
const PREFERRED: u8 = 0;

/// The in-sync set when none is tracked, which lets any node lead.
const ANY_NODE: u32 = u32::MAX;

/// The value of a timer that isn't running.
const NEVER: Micros = Micros::MAX;

/// The state of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum NodeState {
    Up,
    /// Failed, but not yet detected.
    Undetected,
    /// Waiting for a repair crew.
    Waiting,
    Repairing,
    /// Taken down for maintenance.
    Maintained,
}

/// What the service's timer runs for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ServiceTimer {
    Nothing,
    Automatic,
    ByHand,
    Restart,
    /// A node other than the preferred one leads, and failback is pending.
    FailbackWait,
    /// Failback is in progress.
    Failback,
    /// The leader is handing over before its maintenance.
    Switchover,
}

/// A possible next event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum NextEvent {
    /// A node's timer.
    Node(u8),
    /// The service's timer.
    Service,
    /// A common-cause failure.
    CommonCause,
    /// A zone fails or recovers.
    Zone(u8),
    /// A maintenance window begins, or a node's maintenance ends.
    Maintenance,
    /// A dependency's timer.
    Support(u8),
}

/// Simulates exactly `years` years, starting with everything up.
pub(super) fn simulate(model: &SystemModel, years: u64, number: u64, rng: ChunkRng) -> Tally {
    let mut chunk = Chunk::new(model, number, rng);
    let end = years * YEAR_US;
    while chunk.step(end) {}
    chunk.finish(end);
    chunk.tally
}

/// The state of a system model during a chunk.
pub(super) struct Chunk<'a> {
    model: &'a SystemModel,
    number: u64,
    failover: Option<&'a FailoverConfig>,
    rng: ChunkRng,
    now: Micros,
    nodes: [NodeState; NODES as usize],
    /// When each node's timer fires.
    timers: [Micros; NODES as usize],
    /// Each node's remaining lifetime while it is paused or dormant.
    remaining: [Micros; NODES as usize],
    /// When the current failover completes.
    service_timer: Micros,
    external: External,
    dependencies: Vec<DependencyState<'a>>,
    /// When the earliest dependency timer fires.
    dependency_timer: Micros,
    /// The number of nodes that are up and not in a failed zone.
    up: u8,
    undetected: u8,
    repairing: u8,
    /// The nodes waiting for a repair crew, in FIFO order.
    queue: Vec<u8>,
    leader: Option<u8>,
    /// A bitmask of the nodes that may lead: those that were up when the service last was, or [`ANY_NODE`].
    in_sync: u32,
    /// The leader before the current handover.
    handing_over: u8,
    /// A failed leader whose repair waits for the end of the takeover.
    held: Option<u8>,
    running: ServiceTimer,
    /// The failure rate multiplier for each number of nodes up. Empty if load has no effect.
    stress: Vec<f64>,
    /// Whether node aging is paused.
    aging_paused: bool,
    /// The standbys' failure rate relative to the leader's, if lower. 0 means that they never fail.
    dormancy: Option<f64>,
    /// A bitmask of the nodes that age at the leader's rate.
    active: u32,
    /// When each standby became dormant.
    dormant_since: [Micros; NODES as usize],
    /// The failure mode that each node will fail from. 0 is the primary mode.
    failure_mode: [u8; NODES as usize],
    coverage_draw: CoverageDraw,
    /// Whether all nodes use just one uptime and one repair distribution, which enables the fast path.
    plain: bool,
    /// Whether nodes are interchangeable, so it doesn't matter which one leads.
    interchangeable: bool,
    /// Why the service is down, if it is.
    down: Option<Cause>,
    /// When the current outage began.
    outage_from: Micros,
    /// When the current cause took effect.
    cause_from: Micros,
    cycle_from: Micros,
    cycle_down: Micros,
    cycle_outages: u64,
    year_end: Micros,
    year_down: Micros,
    year_outages: u64,
    longest_us: Micros,
    tally: Tally,
}

impl<'a> Chunk<'a> {
    pub(super) fn new(model: &'a SystemModel, number: u64, rng: ChunkRng) -> Self {
        let failover = match &model.serving {
            Serving::Everybody => None,
            Serving::Leader(failover) => Some(failover),
        };
        let dormancy = failover.map_or(1.0, |config| if config.cold { 0.0 } else { config.dormancy_factor });
        let mut chunk = Self {
            model,
            number,
            failover,
            rng,
            now: 0,
            nodes: [NodeState::Up; NODES as usize],
            timers: [NEVER; NODES as usize],
            remaining: [NEVER; NODES as usize],
            service_timer: NEVER,
            external: External::new(model),
            dependencies: DependencyState::all(model),
            dependency_timer: NEVER,
            up: model.nodes,
            undetected: 0,
            repairing: 0,
            queue: Vec::with_capacity(NODES as usize),
            leader: failover.map(|_| 0),
            in_sync: possible_leaders(model),
            handing_over: 0,
            held: None,
            running: ServiceTimer::Nothing,
            stress: nodes::stress(model),
            aging_paused: false,
            dormancy: (dormancy < 1.0).then_some(dormancy),
            active: 0,
            dormant_since: [0; NODES as usize],
            failure_mode: [0; NODES as usize],
            coverage_draw: CoverageDraw::Unbiased,
            plain: dormancy >= 1.0 && model.nodes_are_plain(),
            interchangeable: model.nodes_are_alike(),
            down: None,
            outage_from: 0,
            cause_from: 0,
            cycle_from: 0,
            cycle_down: 0,
            cycle_outages: 0,
            year_end: YEAR_US,
            year_down: 0,
            year_outages: 0,
            longest_us: 0,
            tally: Tally::default(),
        };
        for node in 0..model.nodes {
            chunk.start_lifetime(node);
        }
        chunk.start_external();
        chunk.start_dependencies();
        chunk
    }

    /// Processes the next event if it is before `end`, and returns whether it did.
    pub(super) fn step(&mut self, end: Micros) -> bool {
        // A pair needs no loop. The timer of a nonexistent node never fires.
        let (mut first, mut at) = (usize::from(self.timers[1] < self.timers[0]), self.timers[0].min(self.timers[1]));
        for (node, &timer) in self.timers.iter().enumerate().take(self.model.nodes.into()).skip(2) {
            if timer < at {
                (first, at) = (node, timer);
            }
        }
        let earliest_node_timer = at;
        at = at.min(self.service_timer).min(self.external.next).min(self.dependency_timer);
        if at >= end {
            return false;
        }
        self.now = at;
        // At the same instant nodes come first.
        let next = if at == earliest_node_timer {
            NextEvent::Node(first as u8)
        } else if at == self.service_timer {
            NextEvent::Service
        } else if at == self.external.next {
            self.external.due_event(at)
        } else {
            NextEvent::Support(self.due_dependency())
        };
        self.apply(next);
        true
    }

    /// Applies an event and updates the service state.
    #[inline(always)]
    pub(super) fn apply(&mut self, next: NextEvent) {
        match next {
            NextEvent::Node(node) => self.node_timer(node),
            NextEvent::Service => self.complete_failover(),
            NextEvent::CommonCause => self.common_cause(),
            NextEvent::Zone(zone) => self.zone_timer(usize::from(zone)),
            NextEvent::Maintenance => self.maintenance_timer(),
            NextEvent::Support(number) => self.dependency_timer(usize::from(number)),
        }
        if self.model.maintenance.is_some() {
            self.continue_maintenance();
        }
        self.settle();
    }

    fn finish(&mut self, end: Micros) {
        self.now = end;
        self.record_downtime();
        self.years_until(end);
    }

    /// Returns the node states and the leader.
    pub(super) fn nodes(&self) -> (&[NodeState], Option<u8>) {
        (&self.nodes[..usize::from(self.model.nodes)], self.leader)
    }

    /// Returns whether each zone is down.
    pub(super) fn zones_down(&self) -> impl Iterator<Item = bool> {
        self.external.zones_down()
    }

    /// Returns the time since the start of the chunk.
    pub(super) fn now(&self) -> Micros {
        self.now
    }

    /// Returns the cause of the current outage, if any.
    pub(super) fn outage_cause(&self) -> Option<Cause> {
        self.down
    }

    /// Returns the number of completed failovers and of node failures.
    pub(super) fn counts(&self) -> (u64, u64) {
        (self.tally.takeovers, self.tally.failures)
    }

    /// Returns when the current outage began, if there is one.
    pub(super) fn down_since(&self) -> Option<Micros> {
        self.down.map(|_| self.outage_from)
    }

    /// Whether a node is up and not in a failed zone.
    fn is_up(&self, node: u8) -> bool {
        self.nodes[usize::from(node)] == NodeState::Up && !self.external.is_in_failed_zone(node)
    }

    /// Whether a failover appears possible: enough nodes seem to be up, and one of them is in sync.
    #[inline(always)]
    fn has_candidate(&self) -> bool {
        self.up + self.undetected >= self.model.needed && (self.in_sync == ANY_NODE || self.has_candidate_in_sync())
    }

    #[inline(never)]
    fn has_candidate_in_sync(&self) -> bool {
        self.candidate().is_some()
    }

    /// Returns the first node that may lead.
    #[inline(always)]
    fn candidate(&self) -> Option<u8> {
        (0..self.model.nodes).find(|node| self.is_up(*node) && self.is_in_sync(*node))
    }

    fn is_in_sync(&self, node: u8) -> bool {
        self.in_sync & (1 << node) != 0
    }
}

/// Returns the bitmask of the nodes that can ever lead, which are all but a witness.
fn possible_leaders(model: &SystemModel) -> u32 {
    let has_witness = matches!(&model.serving, Serving::Leader(failover) if failover.witness && model.nodes > 1);
    if has_witness { ANY_NODE & !(1 << (model.nodes - 1)) } else { ANY_NODE }
}
