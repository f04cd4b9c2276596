//! Random fault schedules for every master-standby architecture. [`observe`] checks the resulting runs.

use ha_lab_engine::scenario::{
    Action, Clients, Decision, Detection, Dns, Durability, Fallback, Fencing, Latency, Lease, Machines, MasterStandby,
    Network, Proxy, Replication, ReplicationMode, Router, Scenario, Scheduled, Setup, SilenceLimit, Stonith, Target,
    Text,
};
use ha_lab_sim::{Domain, Rng};

pub use super::checker::{Record, observe};

pub const MS: u64 = 1_000;
pub const S: u64 = 1_000_000;

/// The time at which all faults are repaired.
pub const HEALED_US: u64 = 12 * S;
/// The end of a run.
pub const END_US: u64 = 24 * S;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Writes {
    Async,
    /// One of two standbys acknowledges, so acknowledging standbys + logs read > standbys.
    SemiSync,
    /// One of four standbys acknowledges, which is too few for the quorums to intersect.
    TooFew,
    SemiSyncDegrade,
    SyncStrict,
    SyncDegrade,
    /// Shared storage.
    Shared,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Decider {
    Alone,
    Majority,
    Operator,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fence {
    Nothing,
    Epochs,
    Lease,
    LeaseEpochs,
    Stonith,
    StonithEpochs,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Route {
    /// A virtual IP, DNS or client discovery, depending on the seed.
    Direct,
    Proxy,
}

/// One architecture.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Cell {
    pub writes: Writes,
    pub decider: Decider,
    pub fence: Fence,
    pub route: Route,
}

impl Writes {
    pub const ALL: [Self; 7] = [
        Self::Async,
        Self::SemiSync,
        Self::TooFew,
        Self::SemiSyncDegrade,
        Self::SyncStrict,
        Self::SyncDegrade,
        Self::Shared,
    ];

    fn standbys(self) -> u8 {
        if self == Self::TooFew { 4 } else { 2 }
    }

    fn replication(self) -> Replication {
        let degrade = Fallback::Degrade { after_us: 400 * MS };
        let (mode, fallback) = match self {
            Self::Async => (ReplicationMode::Async, Fallback::Strict),
            Self::SemiSync | Self::TooFew => (ReplicationMode::SemiSync { standbys: 1 }, Fallback::Strict),
            Self::SemiSyncDegrade => (ReplicationMode::SemiSync { standbys: 1 }, degrade),
            Self::SyncStrict => (ReplicationMode::Sync, Fallback::Strict),
            Self::SyncDegrade => (ReplicationMode::Sync, degrade),
            Self::Shared => (ReplicationMode::SharedStorage, Fallback::Strict),
        };
        // An asynchronous master doesn't wait for its own disk either.
        let durability = if self == Self::Async { Durability::Received } else { Durability::Synced };
        Replication { mode, durability, fallback }
    }
}

impl Decider {
    pub const ALL: [Self; 3] = [Self::Alone, Self::Majority, Self::Operator];
}

impl Fence {
    pub const ALL: [Self; 6] =
        [Self::Nothing, Self::Epochs, Self::Lease, Self::LeaseEpochs, Self::Stonith, Self::StonithEpochs];

    pub fn epochs(self) -> bool {
        matches!(self, Self::Epochs | Self::LeaseEpochs | Self::StonithEpochs)
    }

    pub fn lease(self) -> bool {
        matches!(self, Self::Lease | Self::LeaseEpochs)
    }

    pub fn stonith(self) -> bool {
        matches!(self, Self::Stonith | Self::StonithEpochs)
    }
}

impl Route {
    pub const ALL: [Self; 2] = [Self::Direct, Self::Proxy];
}

impl Cell {
    /// Returns every valid architecture. A lease needs a majority to grant it.
    pub fn all() -> Vec<Self> {
        let mut cells = Vec::new();
        for decider in Decider::ALL {
            for writes in Writes::ALL {
                for fence in Fence::ALL {
                    for route in Route::ALL {
                        if decider == Decider::Majority || !fence.lease() {
                            cells.push(Self { writes, decider, fence, route });
                        }
                    }
                }
            }
        }
        cells
    }
}

/// The optional kinds of fault in a schedule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Allowed {
    pub freezes: bool,
    /// Clocks drift by up to half of the lease's drift bound.
    pub drift: bool,
    pub full_disks: bool,
}

pub const EVERYTHING: Allowed = Allowed { freezes: true, drift: true, full_disks: true };

/// The drift bound of the leases.
pub const DRIFT_PPM: u32 = 20_000;

struct Draw(Rng);

impl Draw {
    fn new(seed: u64, stream: u64) -> Self {
        Self(Rng::keyed(seed, Domain::Schedule, 0x7e57, stream))
    }

    fn below(&mut self, n: u64) -> u64 {
        self.0.below(n)
    }

    fn between(&mut self, lo: u64, hi: u64) -> u64 {
        self.0.between(lo, hi)
    }

    fn one_in(&mut self, n: u64) -> bool {
        self.below(n) == 0
    }

    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len() as u64) as usize]
    }
}

/// Returns a scenario of this architecture with short timeouts and no faults.
pub fn fault_free(cell: Cell, seed: u64) -> Scenario {
    let mut draw = Draw::new(seed, 1);
    let stonith = Stonith {
        delay_us: draw.between(20, 300) * MS,
        success_ppm: draw.pick(&[1_000_000, 1_000_000, 600_000]),
        tries: 2,
        operator_us: S,
        stagger_us: draw.pick(&[0, 100 * MS]),
        reboot: draw.below(4) > 0,
        wait_for_all: false,
        exclude_fenced: false,
    };
    let lease = Lease { length_us: draw.pick(&[250 * MS, 400 * MS, 800 * MS]), drift_ppm: DRIFT_PPM };
    let max_latency_ms = if draw.one_in(4) { 40 } else { 3 };
    let system = MasterStandby {
        standbys: cell.writes.standbys(),
        replication: cell.writes.replication(),
        detection: Detection { heartbeat_us: 100 * MS, limit: SilenceLimit::Missed { heartbeats: 3 } },
        decision: match cell.decider {
            Decider::Alone => Decision::Alone { canvass_us: draw.pick(&[20 * MS, 150 * MS]) },
            Decider::Majority => Decision::Majority,
            Decider::Operator => Decision::Operator { reaction_lo_us: 300 * MS, reaction_hi_us: 900 * MS },
        },
        fencing: Fencing {
            stonith: cell.fence.stonith().then_some(stonith),
            lease: cell.fence.lease().then_some(lease),
            epochs: cell.fence.epochs(),
        },
        recovery_us: draw.pick(&[0, 50 * MS]),
        failback_after_us: draw.one_in(8).then_some(500 * MS),
        write_us: draw.pick(&[500, 4 * MS]),
        read_us: 500,
        ..MasterStandby::default()
    };
    Scenario {
        title: Text::default(),
        story: Text::default(),
        seed,
        until_us: END_US,
        system: Setup::MasterStandby(system),
        router: match cell.route {
            Route::Proxy => Router::Proxy(Proxy {
                proxies: 1,
                check_us: 100 * MS,
                check_timeout_us: 80 * MS,
                fall: 2,
                rise: 2,
                deep: draw.one_in(2),
                shutdown_sessions: seed.is_multiple_of(2),
                node_grace_us: None,
                haproxy: false,
            }),
            Route::Direct => match draw.below(3) {
                0 => Router::Vip,
                1 => Router::Dns(Dns { ttl_us: draw.pick(&[100 * MS, 2 * S]) }),
                _ => Router::Discovery,
            },
        },
        clients: Clients {
            client_groups: 2,
            mean_gap_us: Some(80 * MS),
            read_permille: 300,
            reads_anywhere: false,
            timeout_us: draw.pick(&[400 * MS, 1_500 * MS]),
            attempts: 3,
            backoff_us: 50 * MS,
            probe_us: Some(150 * MS),
            retry_budget: None,
            ..Clients::default()
        },
        network: Network {
            between_nodes: Latency { lo_us: MS, hi_us: max_latency_ms * MS },
            to_clients: Latency { lo_us: MS, hi_us: 3 * MS },
            loss_ppm: draw.pick(&[0, 0, 10_000]),
            connection_timeout_us: 2 * S,
            zones: Vec::new(),
            geography: None,
        },
        machines: Machines {
            boot_us: 300 * MS,
            start_us: 50 * MS,
            sync_us: draw.pick(&[500, 8 * MS]),
            ..Machines::default()
        },
        ..Scenario::default()
    }
}

/// Seeds from this one on give [`aimed`] schedules.
pub const AIMED: u64 = 1 << 40;

/// Freezes the master once, for about as long as a failover takes. Random schedules rarely freeze it in the middle of a
/// write.
fn aimed(cell: Cell, seed: u64) -> Scenario {
    let mut scenario = fault_free(cell, seed);
    let mut draw = Draw::new(seed, 3);
    let at = draw.between(2 * S, 4 * S);
    let until = at + draw.pick(&[700, 1_000, 1_300]) * MS;
    let faults = [(at, Action::Freeze { on: Target::Node(0) }), (until, Action::Thaw { on: Target::Node(0) })];
    scenario.faults.scheduled = faults.map(|(at, action)| Scheduled::at(at, action)).into();
    scenario
}

/// Returns a scenario of this architecture with a random fault schedule, which ends by repairing everything.
pub fn with_random_faults(cell: Cell, seed: u64, allowed: Allowed) -> Scenario {
    if seed >= AIMED {
        return aimed(cell, seed);
    }
    let mut scenario = fault_free(cell, seed);
    let mut draw = Draw::new(seed, 2);
    let nodes: Vec<Target> = (0..=cell.writes.standbys()).map(Target::Node).collect();
    let others = supporting_machines(cell, &scenario, nodes.len());
    let mut disks = nodes.clone();
    if cell.writes == Writes::Shared {
        disks.push(Target::Storage);
    }
    let client_groups = [Target::ClientGroup(0), Target::ClientGroup(1)];
    let all_machines: Vec<Target> = nodes.iter().chain(&others).chain(&client_groups).copied().collect();
    let mut plan: Vec<(u64, Action)> = Vec::new();
    let fault_count = draw.between(1, 7);
    for _ in 0..fault_count {
        let at = draw.between(500 * MS, HEALED_US - 2 * S);
        let until = at + draw.pick(&[60 * MS, 400 * MS, 900 * MS, 2 * S, 5 * S]) + draw.below(100 * MS);
        let node = if draw.one_in(3) {
            draw.pick(&nodes)
        } else {
            draw.pick(&[Target::Master, Target::Master, Target::Standby, Target::OldMaster])
        };
        let victim = if draw.one_in(8) && !others.is_empty() { draw.pick(&others) } else { node };
        match draw.below(13) {
            0 | 1 => {
                plan.push((at, Action::ProcessCrash { on: victim }));
                restart(&mut plan, until, &all_machines);
            }
            2 => {
                plan.push((at, Action::MachineCrash { on: victim }));
                restart(&mut plan, until, &all_machines);
            }
            3 => {
                plan.push((at, Action::PowerLoss { on: victim }));
                restart(&mut plan, until, &all_machines);
            }
            4 | 5 if allowed.freezes => {
                plan.push((at, Action::Freeze { on: victim }));
                plan.extend(all_machines.iter().map(|on| (until, Action::Thaw { on: *on })));
            }
            6 => {
                let (from, to) = (draw.pick(&all_machines), draw.pick(&all_machines));
                if from != to {
                    let both_ways = draw.one_in(2);
                    plan.push((at, Action::Cut { from, to, both_ways }));
                    plan.push((until, Action::Mend { from, to, both_ways }));
                }
            }
            7 | 8 => {
                // One side has the master, a client group and perhaps some other machines.
                let client_group = draw.pick(&client_groups);
                let (mut side, mut rest): (Vec<_>, Vec<_>) =
                    all_machines.iter().partition(|target| **target == client_group || draw.one_in(4));
                side.insert(0, Target::Master);
                if rest.is_empty() {
                    rest.extend(side.pop());
                }
                plan.push((at, Action::Partition { groups: vec![side, rest] }));
                plan.push((until, Action::Heal));
            }
            9 => {
                let groups = random_groups(&mut draw, &all_machines);
                if groups.len() > 1 {
                    plan.push((at, Action::Partition { groups }));
                    plan.push((until, Action::Heal));
                }
            }
            10 => {
                let between = (draw.pick(&nodes), draw.pick(&all_machines));
                if between.0 != between.1 {
                    plan.push((at, link_fault(&mut draw, between)));
                    plan.push((until, Action::Loss { between, ppm: 0 }));
                    plan.push((until, Action::Delay { between, latency_us: 0, jitter_us: 0 }));
                }
            }
            11 if allowed.drift => {
                // Any two clocks stay within the bound of each other: (1 + d) / (1 − d) ≤ 1 + bound.
                let bound = i64::from(DRIFT_PPM) * 490;
                let ppb = draw.below(2 * bound.unsigned_abs()).cast_signed() - bound;
                plan.push((at, Action::ClockRate { on: draw.pick(&nodes), ppb }));
            }
            12 if allowed.full_disks => {
                let on = draw.pick(&disks);
                plan.push((at, Action::DiskFull { on, full: true }));
                plan.push((until, Action::DiskFull { on, full: false }));
            }
            _ => {
                let on = draw.pick(&disks);
                plan.push((at, Action::SlowDisk { on, permille: draw.pick(&[5_000, 50_000]) }));
                plan.push((until, Action::SlowDisk { on, permille: 1_000 }));
            }
        }
    }
    plan.sort_by_key(|(at, _)| *at);
    scenario.faults.scheduled = plan.into_iter().map(|(at, action)| Scheduled::at(at, action)).collect();
    heal(&mut scenario, &all_machines, &disks);
    scenario
}

/// Returns the machines other than the data nodes and clients.
fn supporting_machines(cell: Cell, scenario: &Scenario, nodes: usize) -> Vec<Target> {
    let mut others = Vec::new();
    if cell.decider == Decider::Majority && nodes.is_multiple_of(2) {
        others.push(Target::Witness);
    }
    if cell.route == Route::Proxy {
        others.push(Target::Proxy(0));
    }
    if matches!(scenario.router, Router::Dns(_)) {
        others.push(Target::Dns);
    }
    if cell.fence.stonith() {
        others.push(Target::Fencer);
    }
    if cell.fence.stonith() || cell.decider == Decider::Operator {
        others.push(Target::Operator);
    }
    if cell.writes == Writes::Shared {
        others.push(Target::Storage);
    }
    others
}

/// Splits the machines into up to three groups.
fn random_groups(draw: &mut Draw, all_machines: &[Target]) -> Vec<Vec<Target>> {
    let mut groups = vec![Vec::new(), Vec::new(), Vec::new()];
    for target in all_machines {
        groups[draw.below(3) as usize].push(*target);
    }
    groups.retain(|group| !group.is_empty());
    groups
}

/// Returns packet loss or a delay on a link.
fn link_fault(draw: &mut Draw, between: (Target, Target)) -> Action {
    if draw.one_in(2) {
        Action::Loss { between, ppm: draw.pick(&[100_000, 500_000, 1_000_000]) }
    } else {
        Action::Delay { between, latency_us: draw.pick(&[50_000, 400_000]), jitter_us: draw.pick(&[0, 200_000]) }
    }
}

/// Restarts every machine, because a role may have moved since its holder was hit.
fn restart(plan: &mut Vec<(u64, Action)>, at: u64, all_machines: &[Target]) {
    plan.extend(all_machines.iter().map(|on| (at, Action::Restart { on: *on })));
}

/// Repairs all faults.
fn heal(scenario: &mut Scenario, all_machines: &[Target], nodes: &[Target]) {
    let mut repairs = vec![Action::Heal];
    for node in nodes {
        repairs.push(Action::DiskFull { on: *node, full: false });
        repairs.push(Action::SlowDisk { on: *node, permille: 1_000 });
        for other in all_machines.iter().filter(|other| *other != node) {
            repairs.push(Action::Loss { between: (*node, *other), ppm: 0 });
            repairs.push(Action::Delay { between: (*node, *other), latency_us: 0, jitter_us: 0 });
        }
    }
    for on in all_machines {
        repairs.push(Action::Thaw { on: *on });
        repairs.push(Action::Restart { on: *on });
    }
    scenario.faults.scheduled.extend(repairs.into_iter().map(|action| Scheduled::at(HEALED_US, action)));
    // A fencing order that was still in flight may have powered off a node after the repair.
    let again = all_machines.iter().map(|on| Scheduled::at(HEALED_US + 3 * S, Action::Restart { on: *on }));
    scenario.faults.scheduled.extend(again);
}

/// Shrinks a failing schedule and panics with the command that replays it.
pub fn report(label: &str, scenario: &Scenario, fails: &dyn Fn(&Scenario) -> bool) -> ! {
    crate::shrink::report(label, scenario, HEALED_US, fails)
}
