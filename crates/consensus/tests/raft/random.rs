//! Random fault schedules that exercise all of Raft: lost, delayed and duplicated messages, partitions, crashes that
//! lose unsynced writes, full disks, membership changes, transfers, snapshots and reads.
//!
//! The properties of figure 3.2 are checked at every step. After all faults are repaired, the ensemble must elect a
//! leader and commit a new value, and every member must have all committed values.

use std::fmt::Write;
use std::panic::{AssertUnwindSafe, catch_unwind};

use ha_lab_consensus::raft::{Change, Config, Input, Note, Raft, Timing};
use ha_lab_sim::{Domain, Rng};
use ha_lab_test_support::sampling::{sample_or, seeds};

use super::net::{Lost, Net, m};

const MS: u64 = 1_000;
const HEALED_US: u64 = 6_000 * MS;

/// An action of a schedule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Action {
    /// Proposes at every server that acts as leader.
    Propose,
    Read(usize),
    Crash(usize, Lost),
    /// Crashes every server that acts as leader.
    CrashLeader(Lost),
    Start(usize),
    CutOneWay(usize, usize),
    Partition(u32),
    /// Isolates the leader, optionally with one other server.
    CutOffLeader(Option<usize>),
    Heal,
    /// Sets the loss and duplication rates in ppm, and the highest latency.
    Network(u32, u32, u64),
    /// Sets the longest sync time of all disks.
    Disks(u64),
    Full(usize, bool),
    Transfer(usize),
    Change(Change),
    Compact(usize),
    Campaign(usize),
}

/// An ensemble, and the actions to apply to it.
#[derive(Clone, Debug)]
struct Schedule {
    seed: u64,
    config: Config,
    machines: usize,
    voters: usize,
    actions: Vec<(u64, Action)>,
}

fn schedule(seed: u64) -> Schedule {
    let mut rng = Rng::keyed(seed, Domain::Schedule, 0, 0);
    let timing = if rng.below(4) == 0 {
        Timing::Ticks { tick_us: 20 * MS, election_ticks: 8, heartbeat_ticks: 1 }
    } else {
        Config::paper().timing
    };
    let config = Config {
        timing,
        pre_vote: rng.below(2) == 0,
        check_quorum: rng.below(2) == 0,
        append_entries: [1, 3, 64][rng.below(3) as usize],
        inflight: [1, 4, 256][rng.below(3) as usize],
        ..Config::paper()
    };
    let voters = [3, 3, 3, 5, 4, 2, 1][rng.below(7) as usize];
    let machines = voters + rng.below(3) as usize;
    // Some schedules use only a few kinds of action.
    let kinds: Vec<u64> = (0..5).map(|_| rng.below(20)).collect();
    let varied = rng.below(3) > 0;
    let actions = 20 + rng.below(120);
    let mut actions: Vec<_> = (0..actions)
        .map(|_| {
            let at = rng.below(HEALED_US);
            let kind = if varied { rng.below(20) } else { kinds[rng.below(5) as usize] };
            (at, random_action(kind, machines, &mut rng))
        })
        .collect();
    actions.sort_by_key(|(at, _)| *at);
    Schedule { seed, config, machines, voters, actions }
}

fn random_action(kind: u64, machines: usize, rng: &mut Rng) -> Action {
    let server = rng.below(machines as u64) as usize;
    let other = rng.below(machines as u64) as usize;
    let lost = if rng.below(3) == 0 { Lost::Nothing } else { Lost::AllBut(rng.below(3) as usize) };
    match kind {
        0..=5 => Action::Propose,
        6 if rng.below(2) == 0 => Action::Read(server),
        6 => Action::Crash(server, lost),
        7 => Action::CrashLeader(lost),
        8 | 9 => Action::Start(server),
        10 if server != other => Action::CutOneWay(server, other),
        11 => Action::Partition(rng.below(1 << machines) as u32),
        12 => Action::CutOffLeader((rng.below(2) == 0).then_some(server)),
        10 | 13 => Action::Heal,
        14 => Action::Network(
            [0, 0, 50_000, 300_000][rng.below(4) as usize],
            [0, 100_000][rng.below(2) as usize],
            [2, 20, 120, 500][rng.below(4) as usize] * MS,
        ),
        15 => match rng.below(3) {
            0 => Action::Disks([2, 30, 150][rng.below(3) as usize] * MS),
            state => Action::Full(server, state == 1),
        },
        16 => Action::Transfer(server),
        17 => Action::Change(match rng.below(4) {
            0 => Change::AddLearner(m(server)),
            1 => Change::Remove(m(server)),
            _ => Change::AddVoter(m(server)),
        }),
        18 => Action::Compact(server),
        _ => Action::Campaign(server),
    }
}

fn leaders(net: &Net) -> Vec<usize> {
    let leads = |node: &usize| net.nodes[*node].server.as_ref().is_some_and(Raft::is_leader);
    (0..net.nodes.len()).filter(leads).collect()
}

fn execute(net: &mut Net, action: Action) {
    match action {
        Action::Propose => leaders(net).into_iter().for_each(|leader| _ = net.propose(leader)),
        Action::Read(server) => _ = net.read(server),
        Action::Crash(server, lost) => net.crash(server, lost),
        Action::CrashLeader(lost) => leaders(net).into_iter().for_each(|leader| net.crash(leader, lost)),
        Action::Start(server) => net.start(server),
        Action::CutOneWay(from, to) => net.cut(from, to),
        Action::Partition(side) => net.partition(side),
        Action::CutOffLeader(companion) => {
            if let Some(leader) = net.leader() {
                net.partition(1 << leader | companion.map_or(0, |companion| 1 << companion));
            }
        }
        Action::Heal => net.heal(),
        Action::Network(loss, duplicates, slowest) => {
            (net.loss_ppm, net.duplicate_ppm, net.latency_us) = (loss, duplicates, (500, slowest));
        }
        Action::Disks(slowest) => net.sync_us = (100, slowest),
        Action::Full(server, full) => net.nodes[server].full = full,
        Action::Transfer(to) => leaders(net).into_iter().for_each(|leader| net.step(leader, Input::Transfer(m(to)))),
        Action::Change(change) => leaders(net).into_iter().for_each(|leader| net.change(leader, change)),
        Action::Compact(server) => {
            if net.nodes[server].server.is_some() {
                net.compact(server);
            }
        }
        Action::Campaign(server) => net.campaign(server),
    }
}

/// Runs a schedule, and returns its event counts or the first violation.
fn run(schedule: &Schedule) -> Result<EventCounts, String> {
    let mut net = Net::new(schedule.seed, schedule.config, schedule.machines, schedule.voters);
    for (at, action) in &schedule.actions {
        net.run(at - net.now_us);
        execute(&mut net, *action);
        if let Some(violation) = &net.checks.violation {
            return Err(format!("{violation}, at {at} µs, with or before {action:?}"));
        }
    }
    net.run(HEALED_US - net.now_us);
    net.heal();
    (net.loss_ppm, net.duplicate_ppm, net.latency_us, net.sync_us) = (0, 0, (500, 1_500), (200, 1_000));
    for server in 0..schedule.machines {
        net.nodes[server].full = false;
        net.start(server);
    }
    check_recovery(&mut net)?;
    net.checks.violation.take().map_or_else(|| Ok(EventCounts::from_net(&net)), Err)
}

/// Counts of the events that the schedules are meant to provoke.
#[derive(Clone, Copy, Debug, Default)]
struct EventCounts {
    committed: usize,
    elections: usize,
    conflicts: usize,
    snapshots: usize,
    changes: usize,
    undone: usize,
    transfers: usize,
    disks: usize,
    reads: usize,
}

impl EventCounts {
    fn from_net(net: &Net) -> Self {
        let count = |predicate: fn(&Note) -> bool| net.notes.iter().filter(|(.., note)| predicate(note)).count();
        Self {
            committed: net.checks.committed.len(),
            elections: count(|note| matches!(note, Note::BecameLeader { .. })),
            conflicts: count(|note| matches!(note, Note::ConflictRepaired { .. })),
            snapshots: count(|note| matches!(note, Note::SnapshotInstalled { .. })),
            changes: count(|note| matches!(note, Note::MembersCommitted { .. })),
            undone: count(|note| matches!(note, Note::MembersUndone { .. })),
            transfers: count(|note| matches!(note, Note::TransferDone { .. })),
            disks: count(|note| matches!(note, Note::DiskRecovered)),
            reads: net.reads.iter().filter(|(.., index)| index.is_some()).count(),
        }
    }

    fn fields(&mut self) -> [&mut usize; 9] {
        let Self { committed, elections, conflicts, snapshots, changes, undone, transfers, disks, reads } = self;
        [committed, elections, conflicts, snapshots, changes, undone, transfers, disks, reads]
    }

    fn add(&mut self, mut other: Self) {
        self.fields().into_iter().zip(other.fields()).for_each(|(sum, more)| *sum += *more);
    }
}

/// Checks liveness after the repair: a new value is committed, and all members have all values.
fn check_recovery(net: &mut Net) -> Result<(), String> {
    for _ in 0..40 {
        net.run(200 * MS);
        let Some(leader) = net.leader() else { continue };
        let value = net.propose(leader);
        net.run(400 * MS);
        if net.checks.violation.is_some() {
            return Ok(());
        }
        let values = net.checks.values(usize::MAX);
        let (_, members) = net.server(leader).configuration();
        let has_all = |node: usize| *net.values(node) == values;
        if values.contains(&value) && members.everyone().all(|member| has_all(member.index())) {
            return Ok(());
        }
    }
    Err("the ensemble did not recover: no new value reached all members".to_owned())
}

/// Returns the violation, or the message of a failed assertion inside Raft.
fn failure(schedule: &Schedule) -> Option<String> {
    match catch_unwind(AssertUnwindSafe(|| run(schedule))) {
        Ok(result) => result.err(),
        Err(panic) => {
            let text = panic.downcast_ref::<String>().cloned();
            Some(text.or_else(|| panic.downcast_ref::<&str>().map(|text| (*text).to_owned())).unwrap_or_default())
        }
    }
}

/// Removes the actions that the failure doesn't need.
fn shrink(schedule: &Schedule) -> Schedule {
    let mut shrunk = schedule.clone();
    let mut step = shrunk.actions.len().div_ceil(2).max(1);
    let mut tries = 0;
    loop {
        let mut at = 0;
        while at < shrunk.actions.len() && tries < 400 {
            let mut fewer = shrunk.clone();
            fewer.actions.drain(at..(at + step).min(fewer.actions.len()));
            tries += 1;
            if failure(&fewer).is_some() { shrunk = fewer } else { at += step }
        }
        if step == 1 {
            return shrunk;
        }
        step = step.div_ceil(2);
    }
}

fn report(schedule: &Schedule) -> ! {
    let hook = std::panic::take_hook();
    std::panic::set_hook(Box::new(|_| {}));
    let shrunk = shrink(schedule);
    let violation = failure(&shrunk).unwrap_or_default();
    std::panic::set_hook(hook);
    let mut actions = String::new();
    for (at, action) in &shrunk.actions {
        let _ = writeln!(actions, "  {at:>8} µs {action:?}");
    }
    let Schedule { seed, config, machines, voters, .. } = shrunk;
    panic!(
        "{violation}\nseed {seed}, {machines} machines, {voters} voters, {config:?}; these actions reproduce it:\n{actions}\
         replay: HALAB_SEED={seed} cargo test --test raft random:: -- --include-ignored"
    );
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn random_faults_lose_no_committed_entry_and_the_ensemble_recovers() {
    let seeds = seeds(sample_or(2_000, 10_000));
    let tried = (seeds.end - seeds.start) as usize;
    let mut counts = EventCounts::default();
    for seed in seeds {
        let schedule = schedule(seed);
        if let Ok(Ok(more)) = catch_unwind(AssertUnwindSafe(|| run(&schedule))) {
            counts.add(more);
        } else {
            report(&schedule);
        }
    }
    let too_rare = counts.fields().into_iter().any(|times| *times < tried / 50) || counts.committed < 5 * tried;
    assert!(tried == 1 || !too_rare, "in {tried} schedules, too little happened: {counts:?}");
}
