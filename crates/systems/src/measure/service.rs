//! The state of the service across all client groups. It is down when at least half of them are.
//!
//! A client group's state changes are found in retrospect, and not necessarily in time order across groups. So a change
//! waits here until no group can report an earlier one, and is then final. With one group there is no wait. Each shard
//! tracks its groups separately, and the metrics recorder finalizes all shards together.

use ha_lab_sim::{MachineId, Micros, SimTime};

use super::faults::FaultRef;
use super::limits;
use super::probe::{Detector, Failure, Health, Success, Transition};
use crate::ha::Config;
use crate::ha::limits::CLIENT_GROUPS;

/// The kind of probe, as an index into pairs.
pub(super) const WRITES: usize = 0;
pub(super) const READS: usize = 1;

/// The current state of the service, for writes and for reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Service {
    /// Writes.
    pub writes: Health,
    /// Reads.
    pub reads: Health,
}

/// The state of the service during a period.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum State {
    /// All client groups are served.
    Up,
    /// Some shards, or fewer than half of the client groups, are not served.
    PartlyDown,
    /// Reads are served, writes are not.
    ReadsOnly,
    /// Writes are served, reads are not.
    WritesOnly,
    /// Two nodes are able to acknowledge conflicting writes, however well clients are served.
    SplitBrain,
    /// Neither reads nor writes are served.
    Down,
}

/// A change point of the service's state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StateChange {
    /// The start of the period, which lasts until the next change point.
    pub from: SimTime,
    /// The state during the period.
    pub state: State,
}

/// A state change of one client group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct GroupTransition {
    at: SimTime,
    client_group: usize,
    kind: usize,
    direction: Direction,
}

impl GroupTransition {
    /// Returns the sort key. At the same instant, a group that comes up precedes one that goes down.
    fn order(&self) -> (SimTime, bool, usize) {
        (self.at, matches!(self.direction, Direction::Down(_)), self.client_group)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Direction {
    Down(Onset),
    Up(Option<MachineId>),
}

/// What is known of an outage when it begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Onset {
    pub(super) last_good: SimTime,
    /// The fault whose timing explains the outage.
    pub(super) trigger: Option<FaultRef>,
    /// Without such a fault: the time of the order that explains it.
    pub(super) ordered: Option<SimTime>,
}

/// A state change of the service as a whole.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ServiceTransition {
    WentDown(SimTime, Onset),
    CameUp(SimTime, Option<MachineId>),
}

/// Totals for one kind of probe.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Tally {
    groups_down: u32,
    since: SimTime,
    down_us: Micros,
}

impl Tally {
    fn is_down(self, client_groups: u32) -> bool {
        self.groups_down > 0 && 2 * self.groups_down >= client_groups
    }

    fn move_to(&mut self, at: SimTime, client_groups: u32) {
        let passed = at.since(self.since);
        if self.is_down(client_groups) {
            self.down_us += passed;
        }
        self.since = self.since.max(at);
    }
}

/// The detectors of all client groups, and the service state derived from them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct ClientGroups {
    /// Bit *i*: client group *i* uses the shard. The others don't count.
    users: u8,
    detectors: Vec<[Detector; 2]>,
    /// Each detector's last state change, which keeps its changes in order.
    last_transition: [[SimTime; 2]; CLIENT_GROUPS],
    transitions: Vec<GroupTransition>,
    tallies: [Tally; 2],
    /// The kind of probe that decides whether the service is down.
    primary_kind: usize,
    probes_writes: bool,
}

impl ClientGroups {
    pub(super) fn new(config: &Config, shard: u8, primary_kind: usize) -> Self {
        let count = config.layout.clients.len();
        Self {
            users: (0..count as u8)
                .map(|client_group| u8::from(config.uses_shard(client_group, shard)) << client_group)
                .sum(),
            detectors: vec![[Detector::new(false), Detector::new(config.clients.reads_anywhere)]; count],
            last_transition: [[SimTime::ZERO; 2]; CLIENT_GROUPS],
            transitions: Vec::new(),
            tallies: [Tally::default(); 2],
            primary_kind,
            probes_writes: config.clients.probes_writes(),
        }
    }

    /// Returns the kind of probe that shows the state of `kind`. Without write probes, the service is as up as its reads.
    fn probed(&self, kind: usize) -> usize {
        if self.probes_writes { kind } else { READS }
    }

    pub(super) fn detector(&mut self, client_group: u8, kind: usize) -> &mut Detector {
        &mut self.detectors[usize::from(client_group)][kind]
    }

    /// Drops the pending probes of a client group whose machine has stopped.
    pub(super) fn drop_pending(&mut self, client_group: u8) {
        for detector in &mut self.detectors[usize::from(client_group)] {
            detector.drop_pending();
        }
    }

    pub(super) fn count(&self) -> u32 {
        self.users.count_ones()
    }

    fn users(&self) -> impl Iterator<Item = usize> {
        (0..self.detectors.len()).filter(|client_group| self.users >> client_group & 1 == 1)
    }

    /// Returns the next state change that a detector has found.
    pub(super) fn next_transition(&mut self, client_group: u8, kind: usize) -> Option<Transition> {
        self.detector(client_group, kind).next_transition()
    }

    /// Queues a state change, with the fault or order whose timing explains it.
    pub(super) fn add(
        &mut self,
        client_group: u8,
        kind: usize,
        change: Transition,
        (trigger, ordered): (Option<FaultRef>, Option<SimTime>),
    ) {
        let (at, direction) = match change {
            Transition::Down(Failure { last_good, issued, .. }) => {
                let at = trigger.map(|fault| fault.at).or(ordered).map_or(issued, |at| issued.max(at));
                (at, Direction::Down(Onset { last_good, trigger, ordered }))
            }
            Transition::Up(Success { completed, by }) => (completed, Direction::Up(by)),
        };
        let client_group = usize::from(client_group);
        let last_at = &mut self.last_transition[client_group][kind];
        *last_at = at.max(*last_at);
        let transition = GroupTransition { at: *last_at, client_group, kind, direction };
        // Slow responses and fast rejections overtake each other, so drop a state that lasted no time.
        let same = |queued: &GroupTransition| {
            (queued.at, queued.client_group, queued.kind) == (transition.at, client_group, kind)
        };
        if let Some(before) = self.transitions.iter().rposition(same) {
            self.transitions.remove(before);
        } else {
            let position = self.transitions.partition_point(|queued| queued.order() <= transition.order());
            self.transitions.insert(position, transition);
        }
    }

    /// Returns the sort key of the next state change that waits to be finalized.
    pub(super) fn next_settlement(&self) -> Option<(SimTime, bool, usize)> {
        self.transitions.first().map(GroupTransition::order)
    }

    /// Whether more state changes are waiting than the limit allows.
    pub(super) fn is_overfull(&self) -> bool {
        self.transitions.len() > limits::TURNS
    }

    /// Finalizes a client group's next state change, which may change the service's state.
    pub(super) fn settle_next(&mut self) -> Option<ServiceTransition> {
        let transition = self.transitions.remove(0);
        self.apply(transition)
    }

    /// Returns the earliest time at which any client group can still report a change. It never decreases.
    pub(super) fn horizon(&self, soon: SimTime) -> SimTime {
        let pairs = self.detectors.iter().zip(&self.last_transition);
        let entries = pairs.flat_map(|(detectors, last_at)| detectors.iter().zip(last_at));
        entries.map(|(detector, last_at)| detector.horizon(soon).max(*last_at)).fold(soon, SimTime::min)
    }

    fn apply(&mut self, transition: GroupTransition) -> Option<ServiceTransition> {
        let client_groups = self.count();
        let tally = &mut self.tallies[transition.kind];
        tally.move_to(transition.at, client_groups);
        let was_down = tally.is_down(client_groups);
        match transition.direction {
            Direction::Down(_) => tally.groups_down += 1,
            Direction::Up(_) => tally.groups_down -= 1,
        }
        let is_down = tally.is_down(client_groups);
        match transition.direction {
            Direction::Down(onset) if transition.kind == self.primary_kind && is_down && !was_down => {
                Some(ServiceTransition::WentDown(transition.at, onset))
            }
            Direction::Up(by) if transition.kind == self.primary_kind && was_down && !is_down => {
                Some(ServiceTransition::CameUp(transition.at, by))
            }
            _ => None,
        }
    }

    /// Returns whether the service is down, and whether any client group is, for one kind of probe.
    pub(super) fn down_state(&self, kind: usize) -> (bool, bool) {
        let tally = self.tallies[self.probed(kind)];
        (tally.is_down(self.count()), tally.groups_down > 0)
    }

    /// Returns the downtime up to `now`, for one kind of probe.
    pub(super) fn down_us(&self, kind: usize, now: SimTime) -> Micros {
        let mut tally = self.tallies[kind];
        tally.move_to(now, self.count());
        tally.down_us
    }

    /// Whether any client group has a probe result from `from` or later.
    pub(super) fn has_result_since(&self, from: SimTime) -> bool {
        self.detectors.iter().any(|pair| pair[self.primary_kind].has_result_since(from))
    }

    /// Returns the current state according to the deciding kind of probe.
    pub(super) fn current_health(&self, now: SimTime) -> Health {
        let Service { writes, reads } = self.health(now);
        if self.primary_kind == WRITES { writes } else { reads }
    }

    pub(super) fn health(&self, now: SimTime) -> Service {
        // Take the state of the median client group, with the worst sorted first.
        let health = |kind: usize| {
            let mut client_groups: Vec<Health> =
                self.users().map(|client_group| self.detectors[client_group][kind].health(now)).collect();
            client_groups.sort_unstable_by(|a, b| b.cmp(a));
            let half =
                client_groups.get(client_groups.len().div_ceil(2).saturating_sub(1)).copied().unwrap_or(Health::Up);
            // If fewer than half are down, the service is only partly down.
            if client_groups.first() == Some(&Health::Down) && half != Health::Down { Health::PartlyDown } else { half }
        };
        Service { writes: health(self.probed(WRITES)), reads: health(READS) }
    }
}
