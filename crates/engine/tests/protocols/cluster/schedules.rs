//! Random fault schedules for clusters of every shape, and for pairs under a manager's lease.

use ha_lab_engine::scenario::{
    Action, Clients, Cluster, Continuous, DataPath, Decision, Detection, Durability, Ejection, Election, Etcd,
    Fallback, Fencing, Latency, LeaseConfig, Machines, Manager, ManagerLease, MasterStandby, Members, Network, Proxy,
    ReadLevel, Replication, ReplicationMode, Router, Scenario, Scheduled, Setup, SilenceLimit, Strategy, Target, Text,
    Ticks, Timing, Wire, Workers, Zookeeper,
};
use ha_lab_sim::{Domain, Rng};

pub const MS: u64 = 1_000;
pub const S: u64 = 1_000_000;

/// The time at which all faults are repaired.
pub const HEALED_US: u64 = 14 * S;
/// The end of a run.
pub const END_US: u64 = 34 * S;

/// The safeguards against lost writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Safety {
    /// Stale fencing tokens are rejected.
    pub tokens: bool,
    /// A worker stops when its lease expires on its own clock.
    pub checked: bool,
    /// Every in-sync holder has a write before it is acknowledged.
    pub sync: bool,
}

pub const SAFE: Safety = Safety { tokens: true, checked: true, sync: true };

pub struct Draw(Rng);

impl Draw {
    fn new(seed: u64, stream: u64) -> Self {
        Self(Rng::keyed(seed, Domain::Schedule, 0xc1a5, stream))
    }

    fn below(&mut self, n: u64) -> u64 {
        self.0.below(n)
    }

    fn one_in(&mut self, n: u64) -> bool {
        self.below(n) == 0
    }

    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len() as u64) as usize]
    }
}

fn manager(draw: &mut Draw) -> Manager {
    if draw.one_in(3) {
        return Manager::Zookeeper(Zookeeper {
            tick_us: 200 * MS,
            init_limit: 5,
            sync_limit: 2,
            finalize_wait_us: 50 * MS,
            notify_us: 50 * MS,
            connect_retry_us: 100 * MS,
        });
    }
    let timing = if draw.one_in(3) {
        Timing::Ticks(Ticks { tick_us: 50 * MS, election_ticks: 6, heartbeat_ticks: 1 })
    } else {
        let (election_lo_us, election_hi_us) = (300 * MS, 600 * MS);
        Timing::Continuous(Continuous { election_lo_us, election_hi_us, heartbeat_us: 100 * MS })
    };
    let wire = if draw.one_in(2) { Wire::Connection } else { Wire::Datagram };
    Manager::Etcd(Etcd { timing, wire, ..Etcd::default() })
}

fn replication(draw: &mut Draw, safety: Safety) -> Replication {
    let (mode, durability) = if safety.sync {
        (ReplicationMode::Sync, Durability::Synced)
    } else {
        (ReplicationMode::Async, Durability::Received)
    };
    let fallback = if draw.one_in(4) { Fallback::Strict } else { Fallback::Degrade { after_us: 400 * MS } };
    Replication { mode, durability, fallback }
}

fn lease(draw: &mut Draw, safety: Safety) -> LeaseConfig {
    let (ttl_us, keep_alive_us) = (draw.pick(&[800, 1_200, 1_600]) * MS, draw.pick(&[200, 300]) * MS);
    LeaseConfig {
        ttl_us,
        keep_alive_us,
        checked: safety.checked,
        failsafe: draw.one_in(4),
        // One system in six has candidates that poll.
        poll_us: (ttl_us == 4 * keep_alive_us && ttl_us < 1_000 * MS).then_some(keep_alive_us),
        retry_timeout_us: None,
    }
}

fn workers(draw: &mut Draw, reads: &mut Draw, safety: Safety) -> Setup {
    let count = draw.pick(&[2, 3, 3, 4]);
    let copies = draw.pick(&[2, 2, 3, 1]);
    let mut replication = replication(draw, safety);
    if copies == 1 {
        // Strict replication would never acknowledge with one copy.
        replication.fallback = Fallback::Degrade { after_us: 400 * MS };
    }
    let mut workers = Workers {
        count,
        spares: draw.pick(&[0, 0, 1]),
        shards: draw.pick(&[1, 2, 3, 4]),
        copies,
        replication,
        heartbeat_us: 100 * MS,
        recovery_us: draw.pick(&[0, 50 * MS]),
        lease: lease(draw, safety),
        tokens: safety.tokens,
        balancers: draw.pick(&[1, 2]),
        strategy: reads.pick(&[Strategy::RoundRobin, Strategy::LeastConnections, Strategy::TwoChoices]),
        ejection: reads.one_in(2).then(|| Ejection { base_us: S, ..Ejection::default() }),
        timeout_us: 2_500_000,
        election: Election::None,
        ..Workers::default()
    };
    // The last copy is placed when the spare joins.
    workers.copies = copies.min(count + workers.spares);
    Setup::Cluster(Cluster {
        manager: manager(draw),
        members: draw.pick(&[1, 3, 3, 5]),
        reads: reads.pick(&[ReadLevel::Linearizable, ReadLevel::Linearizable, ReadLevel::Local]),
        data: DataPath::Workers(workers),
        idempotence: draw.one_in(2),
        write_us: draw.pick(&[500, 4 * MS]),
        read_us: 500,
        cold_start: draw.one_in(6),
        ..Cluster::default()
    })
}

/// A master and its standbys under the manager's lease.
fn pair(draw: &mut Draw, safety: Safety) -> Setup {
    Setup::MasterStandby(MasterStandby {
        standbys: draw.pick(&[1, 1, 2]),
        replication: replication(draw, safety),
        detection: Detection { heartbeat_us: 100 * MS, limit: SilenceLimit::Missed { heartbeats: 3 } },
        decision: Decision::Manager(ManagerLease {
            agent: None,
            ensemble: manager(draw),
            members: Members(draw.pick(&[1, 3, 3])),
            lease: lease(draw, safety),
        }),
        fencing: Fencing { stonith: None, lease: None, epochs: safety.tokens },
        recovery_us: draw.pick(&[0, 50 * MS]),
        write_us: draw.pick(&[500, 4 * MS]),
        read_us: 500,
        ..MasterStandby::default()
    })
}

/// Returns a random cluster or pair with short timeouts and no faults.
pub fn fault_free(seed: u64, safety: Safety) -> Scenario {
    let mut draw = Draw::new(seed, 1);
    let is_pair = draw.one_in(4);
    let system = if is_pair { pair(&mut draw, safety) } else { workers(&mut draw, &mut Draw::new(seed, 3), safety) };
    let proxy =
        Proxy { proxies: 1, check_us: 100 * MS, check_timeout_us: 80 * MS, fall: 2, rise: 2, ..Proxy::default() };
    let max_latency_ms = if draw.one_in(4) { 30 } else { 3 };
    Scenario {
        title: Text::default(),
        story: Text::default(),
        seed,
        until_us: END_US,
        system,
        router: match is_pair {
            true if draw.one_in(2) => Router::Discovery,
            true => Router::Proxy(proxy),
            false => Router::default(),
        },
        clients: Clients {
            client_groups: 2,
            mean_gap_us: Some(60 * MS),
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
            loss_ppm: draw.pick(&[0, 0, 3_000]),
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

/// The machines of a scenario.
struct Topology {
    nodes: Vec<Target>,
    members: Vec<Target>,
    routers: Vec<Target>,
    client_groups: [Target; 2],
    is_pair: bool,
}

impl Topology {
    fn of(scenario: &Scenario) -> Self {
        let (nodes, members, routers, is_pair) = match &scenario.system {
            Setup::Cluster(Cluster { data: DataPath::Workers(workers), members, .. }) => {
                let routers = (0..workers.balancers).map(Target::Balancer).collect();
                (workers.count + workers.spares, *members, routers, false)
            }
            Setup::MasterStandby(MasterStandby { standbys, decision: Decision::Manager(lease), .. }) => {
                let proxy = matches!(scenario.router, Router::Proxy(_));
                (standbys + 1, lease.members.0, (0..u8::from(proxy)).map(Target::Proxy).collect(), true)
            }
            other => panic!("{other:?}"),
        };
        let nodes = (0..nodes).map(Target::Node).collect();
        let members = (0..members).map(Target::Member).collect();
        Self { nodes, members, routers, client_groups: [Target::ClientGroup(0), Target::ClientGroup(1)], is_pair }
    }

    fn all_machines(&self) -> Vec<Target> {
        let targets = self.nodes.iter().chain(&self.members).chain(&self.routers).chain(&self.client_groups);
        targets.copied().collect()
    }

    fn victim(&self, draw: &mut Draw) -> Target {
        match draw.below(8) {
            0 => Target::Leader,
            1 | 2 => draw.pick(&self.members),
            3 if !self.routers.is_empty() => draw.pick(&self.routers),
            4 => Target::Master,
            _ => draw.pick(&self.nodes),
        }
    }
}

/// Returns a random cluster or pair with a random fault schedule, which ends by repairing everything.
pub fn with_random_faults(seed: u64, safety: Safety) -> Scenario {
    let mut scenario = fault_free(seed, safety);
    let mut draw = Draw::new(seed, 2);
    let topology = Topology::of(&scenario);
    let all_machines = topology.all_machines();
    let mut plan: Vec<(u64, Action)> = Vec::new();
    for _ in 0..=draw.below(8) {
        let at = 500 * MS + draw.below(HEALED_US - 3 * S);
        let until = at + draw.pick(&[60 * MS, 400 * MS, 900 * MS, 2 * S, 5 * S]) + draw.below(100 * MS);
        let victim = topology.victim(&mut draw);
        inject(&mut plan, &mut draw, &topology, victim, (at, until));
    }
    plan.sort_by_key(|(at, _)| *at);
    scenario.faults.scheduled = plan.into_iter().map(|(at, action)| Scheduled::at(at, action)).collect();
    heal(&mut scenario, &all_machines, &topology);
    scenario
}

/// Adds random membership changes of the manager, with spare members or a wiped one.
pub fn with_membership_changes(seed: u64) -> Scenario {
    let mut scenario = with_random_faults(seed, SAFE);
    let mut draw = Draw::new(seed, 4);
    let Setup::Cluster(cluster) = &mut scenario.system else { return scenario };
    cluster.spare_members = draw.below(3) as u8;
    let servers = u64::from(cluster.members + cluster.spare_members);
    let mut plan: Vec<(u64, Action)> = Vec::new();
    if draw.one_in(3) && cluster.members > 2 {
        // Replaces a member that is lost for good. A second loss could destroy the majority.
        let (at, on) = (S + draw.below(HEALED_US), Target::Member(draw.below(servers) as u8));
        plan.extend([
            (at, Action::PowerLoss { on }),
            (at, Action::WipeDisk { on }),
            (at + S, Action::Restart { on }),
            (at + 2 * S, Action::RemoveMember { on }),
            (at + 3 * S, Action::AddMember { on }),
            (at + 4 * S, Action::AddMember { on }),
        ]);
    } else {
        for _ in 0..=draw.below(7) {
            let at = 500 * MS + draw.below(HEALED_US);
            let on = if draw.one_in(4) { Target::Leader } else { Target::Member(draw.below(servers) as u8) };
            plan.push((at, if draw.one_in(2) { Action::AddMember { on } } else { Action::RemoveMember { on } }));
        }
    }
    scenario.faults.scheduled.extend(plan.into_iter().map(|(at, action)| Scheduled::at(at, action)));
    for on in (0..servers as u8).map(Target::Member) {
        let back = [Action::Thaw { on }, Action::Restart { on }];
        scenario.faults.scheduled.extend(back.map(|action| Scheduled::at(HEALED_US + S, action)));
    }
    scenario.faults.scheduled.sort_by_key(|scheduled| scheduled.span_us().0);
    scenario
}

/// Applies an action to every machine, because a role may have moved since its holder was hit.
fn apply_to_all(plan: &mut Vec<(u64, Action)>, at: u64, all_machines: &[Target], action: impl Fn(Target) -> Action) {
    plan.extend(all_machines.iter().map(|on| (at, action(*on))));
}

fn inject(
    plan: &mut Vec<(u64, Action)>,
    draw: &mut Draw,
    topology: &Topology,
    victim: Target,
    (at, until): (u64, u64),
) {
    let all_machines = topology.all_machines();
    let restart = |on| Action::Restart { on };
    let worker = draw.pick(&topology.nodes);
    match draw.below(17) {
        0 | 1 => {
            plan.push((at, Action::ProcessCrash { on: victim }));
            apply_to_all(plan, until, &all_machines, restart);
        }
        2 => {
            plan.push((at, Action::MachineCrash { on: victim }));
            apply_to_all(plan, until, &all_machines, restart);
        }
        3 | 4 => {
            plan.push((at, Action::PowerLoss { on: victim }));
            apply_to_all(plan, until, &all_machines, restart);
        }
        5 | 6 => {
            plan.push((at, Action::Freeze { on: victim }));
            apply_to_all(plan, until, &all_machines, |on| Action::Thaw { on });
        }
        7 => {
            let (from, to) = (draw.pick(&all_machines), draw.pick(&all_machines));
            if from != to {
                let both_ways = draw.one_in(2);
                plan.push((at, Action::Cut { from, to, both_ways }));
                plan.push((until, Action::Mend { from, to, both_ways }));
            }
        }
        8 | 9 => {
            let mut groups = vec![Vec::new(); draw.pick(&[2, 2, 3])];
            let count = groups.len() as u64;
            for target in &all_machines {
                groups[draw.below(count) as usize].push(*target);
            }
            groups.retain(|group| !group.is_empty());
            if groups.len() > 1 {
                plan.push((at, Action::Partition { groups }));
                plan.push((until, Action::Heal));
            }
        }
        10 => {
            // Cuts one worker off from the manager.
            let (alone, rest) = (vec![worker], topology.members.clone());
            plan.push((at, Action::Partition { groups: vec![alone, rest] }));
            plan.push((until, Action::Heal));
        }
        11 => {
            let between = (worker, draw.pick(&all_machines));
            if between.0 != between.1 {
                let (latency_us, jitter_us) = (draw.pick(&[50_000, 400_000]), draw.pick(&[0, 200_000]));
                plan.push((at, Action::Delay { between, latency_us, jitter_us }));
                plan.push((until, Action::Delay { between, latency_us: 0, jitter_us: 0 }));
            }
        }
        12 => {
            let on = draw_node(draw, topology);
            let ppb = i64::try_from(draw.below(20_000_000)).expect("small") - 10_000_000;
            plan.push((at, Action::ClockRate { on, ppb }));
        }
        13 => {
            let on = draw_node(draw, topology);
            plan.push((at, Action::SlowDisk { on, permille: draw.pick(&[5_000, 50_000]) }));
            plan.push((until, Action::SlowDisk { on, permille: 1_000 }));
        }
        14 => {
            plan.push((at, Action::DiskFull { on: worker, full: true }));
            plan.push((until, Action::DiskFull { on: worker, full: false }));
        }
        15 => {
            plan.push((at, Action::PowerLoss { on: worker }));
            plan.push((at + 1, Action::WipeDisk { on: worker }));
            apply_to_all(plan, until, &all_machines, restart);
        }
        _ => {
            let (begin, end) = match draw.below(4) {
                0 => (Action::Drain { on: worker }, Action::Ready { on: worker }),
                1 if !topology.is_pair => (Action::Leave { on: worker }, Action::Join { on: worker }),
                2 => (Action::Join { on: worker }, Action::Drain { on: worker }),
                _ => (Action::Switchover { to: None }, Action::Ready { on: worker }),
            };
            plan.push((at, begin));
            plan.push((until, end));
        }
    }
}

fn draw_node(draw: &mut Draw, topology: &Topology) -> Target {
    if draw.one_in(2) { draw.pick(&topology.nodes) } else { draw.pick(&topology.members) }
}

/// Repairs all faults.
fn heal(scenario: &mut Scenario, all_machines: &[Target], topology: &Topology) {
    let mut repairs = vec![Action::Heal];
    for node in &topology.nodes {
        for other in all_machines.iter().filter(|other| *other != node) {
            repairs.push(Action::Delay { between: (*node, *other), latency_us: 0, jitter_us: 0 });
        }
    }
    for on in topology.nodes.iter().chain(&topology.members) {
        repairs.push(Action::DiskFull { on: *on, full: false });
        repairs.push(Action::SlowDisk { on: *on, permille: 1_000 });
    }
    for on in all_machines {
        repairs.push(Action::Thaw { on: *on });
        repairs.push(Action::Restart { on: *on });
    }
    scenario.faults.scheduled.extend(repairs.into_iter().map(|action| Scheduled::at(HEALED_US, action)));
    // Once the workers run again, each rejoins the cluster and accepts shards.
    for again in [S, 4 * S] {
        for on in &topology.nodes {
            for action in [Action::Join { on: *on }, Action::Ready { on: *on }] {
                scenario.faults.scheduled.push(Scheduled::at(HEALED_US + again, action));
            }
        }
    }
}

/// Shrinks a failing schedule and panics with the command that replays it.
pub fn report(label: &str, scenario: &Scenario, fails: &dyn Fn(&Scenario) -> bool) -> ! {
    crate::shrink::report(label, scenario, HEALED_US, fails)
}
