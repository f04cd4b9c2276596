//! Random fault schedules, run under the invariant checker, followed by a check that the ensemble recovers.
//!
//! A failing schedule is shrunk before it is reported.

use std::fmt::Write as _;

use ha_lab_sim::{Domain, Rng};
use ha_lab_test_support::sampling::{sample_or, seeds};

use super::net::{Config, MS, Net, S, config, id};
use crate::zab::Zab;

/// A fault or a request to the ensemble.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Action {
    Propose(usize),
    Sync(usize),
    CrashProcess(usize),
    /// Keeps only the first N unsynced writes.
    CrashMachine(usize, usize),
    /// Crashes all machines at once, in the same way.
    PowerLoss(usize),
    Start(usize),
    StartAll,
    Freeze(usize),
    Thaw(usize),
    Cut(usize, usize),
    /// Bit *i*: member *i* is on the first side.
    Partition(u64),
    Heal,
    Break(usize, usize),
    /// Longest one-way latency.
    Latency(u64),
    /// Longest sync.
    SlowDisk(usize, u64),
    DiskFull(usize, bool),
    /// Asks the leader to add this server.
    Add(usize),
    /// Asks the leader to remove this server.
    Remove(usize),
}

/// The size of an ensemble, and its number of spare servers.
#[derive(Clone, Copy, Debug)]
struct Setup {
    config: Config,
    spares: usize,
}

const HEALED_US: u64 = 16 * S;

/// Each schedule uses its own mix of faults: mild ones keep the ensemble available, harsh ones rarely do.
fn schedule(seed: u64) -> (Setup, Vec<(u64, Action)>) {
    let rng = &mut Rng::keyed(seed, Domain::Schedule, 0, 0);
    let members = [3, 3, 3, 5, 5, 4, 2, 1, 7][rng.below(9) as usize];
    // Every third schedule includes reconfigurations.
    let spares = [0, 0, 2][rng.below(3) as usize].min(7 - members);
    let machines = members + spares;
    let pause_us = [40 * MS, 100 * MS, 250 * MS, 700 * MS][rng.below(4) as usize];
    let busy = rng.below(4);
    let mut config = config(members);
    config.last_counter = if rng.below(6) == 0 { 5 + rng.below(30) as u32 } else { u32::MAX };
    (config.snapshot_every, config.log_tail) = if rng.below(3) == 0 { (7, 0) } else { (40, 40) };
    let (mut at, mut actions) = (rng.between(0, 800 * MS), Vec::new());
    while at < HEALED_US {
        let any_node = |rng: &mut Rng| rng.below(machines as u64) as usize;
        let action = match rng.below(24 + 8 * busy) {
            _ if spares > 0 && rng.below(5) == 0 => {
                if rng.below(2) == 0 {
                    Action::Add(any_node(rng))
                } else {
                    Action::Remove(any_node(rng))
                }
            }
            0 => Action::CrashProcess(any_node(rng)),
            1 => Action::CrashMachine(any_node(rng), rng.below(4) as usize),
            2 if rng.below(2) == 0 => Action::PowerLoss(rng.below(4) as usize),
            3..=5 => Action::Start(any_node(rng)),
            6 => Action::StartAll,
            7 => Action::Freeze(any_node(rng)),
            8 | 9 => Action::Thaw(any_node(rng)),
            10 => Action::Cut(any_node(rng), any_node(rng)),
            11 => Action::Partition(rng.below(1 << machines)),
            12..=15 => Action::Heal,
            16 | 17 => Action::Break(any_node(rng), any_node(rng)),
            18 => Action::Latency([3 * MS, 30 * MS, 300 * MS][rng.below(3) as usize]),
            19 => Action::SlowDisk(any_node(rng), [5 * MS, 100 * MS, S][rng.below(3) as usize]),
            20 => Action::DiskFull(any_node(rng), rng.below(3) == 0),
            21 => Action::Sync(any_node(rng)),
            _ => Action::Propose(any_node(rng)),
        };
        actions.push((at, action));
        at += rng.between(MS, 2 * pause_us);
    }
    (Setup { config, spares }, actions)
}

fn perform(net: &mut Net, action: Action) {
    match action {
        Action::Propose(node) => {
            net.propose(node);
        }
        Action::Sync(node) => net.sync(node, 0),
        Action::CrashProcess(node) => net.crash_process(node),
        Action::CrashMachine(node, kept) => net.crash_machine(node, kept),
        Action::PowerLoss(kept) => (0..net.nodes.len()).for_each(|node| net.crash_machine(node, kept)),
        Action::Start(node) => net.start(node),
        Action::StartAll => net.start_all(),
        Action::Freeze(node) => net.freeze(node),
        Action::Thaw(node) => net.thaw(node),
        Action::Cut(from, to) if from != to => net.cut(from, to),
        Action::Partition(sides) => {
            let group: Vec<_> = (0..net.nodes.len()).filter(|node| sides >> node & 1 == 1).collect();
            net.partition(&group);
        }
        Action::Heal => net.heal(),
        Action::Break(a, b) if a != b => net.break_connection(a, b),
        Action::Cut(..) | Action::Break(..) => {}
        Action::Latency(hi) => net.latency_us = (MS, hi),
        Action::SlowDisk(node, hi) => net.nodes[node].sync_us = (MS, hi),
        Action::DiskFull(node, full) => net.nodes[node].disk_full = full,
        Action::Add(node) => _ = net.change(|members| members.insert(id(node))),
        Action::Remove(node) => _ = net.change(|members| members.remove(id(node))),
    }
}

fn repair_all(net: &mut Net) {
    net.heal();
    net.latency_us = (MS, 3 * MS);
    for node in 0..net.nodes.len() {
        net.nodes[node].disk_full = false;
        net.nodes[node].sync_us = (MS, 5 * MS);
        net.thaw(node);
    }
    net.start_all();
}

/// Runs a schedule and reports any violation.
fn run(seed: u64, setup: Setup, actions: &[(u64, Action)]) -> (Net, Option<String>) {
    let mut net = Net::with_spares(setup.config, setup.spares, seed);
    net.connection_timeout_us = [3 * S, 30 * S][(seed % 2) as usize];
    net.start_all();
    for (at, action) in actions {
        let pause_us = at - net.now.min(*at);
        net.run_until(pause_us, |net| net.checker.violation.is_some());
        perform(&mut net, *action);
        if net.checker.violation.is_some() {
            break;
        }
    }
    let mut violation = net.checker.violation.clone();
    if violation.is_none() {
        repair_all(&mut net);
        violation = check_recovery(&mut net);
    }
    (net, violation)
}

/// Checks liveness: a leader is soon elected, and all its followers deliver a new proposal.
fn check_recovery(net: &mut Net) -> Option<String> {
    let timeout_us = net.connection_timeout_us + 20 * S;
    let mut last = 0;
    for _ in 0..3 {
        net.run_until(timeout_us, |net| net.leader().is_some() || net.checker.violation.is_some());
        let leader = net.leader();
        if let (None, Some(leader)) = (&net.checker.violation, leader) {
            last = net.propose(leader);
            // The first may be refused because the epoch has used up its counters.
            if net.run_until(4 * S, |net| net.checker.violation.is_some() || all_delivered(net, last)) {
                break;
            }
        }
    }
    let violation = net.checker.violation.clone();
    violation.or_else(|| {
        (!all_delivered(net, last)).then(|| format!("the ensemble did not recover: not all members delivered {last}"))
    })
}

/// Whether all members have delivered the value, except those that accepted an epoch newer than the leader's and must wait for
/// the next election, as in ZooKeeper.
fn all_delivered(net: &Net, value: u32) -> bool {
    let Some(leader) = net.leader() else { return false };
    let epoch = net.nodes[leader].zab.as_ref().map_or(0, Zab::epoch);
    let done = |node: usize| {
        net.nodes[node].disk.accepted_epoch > epoch || net.nodes[node].applied.iter().any(|(_, v)| *v == value)
    };
    (0..net.nodes.len()).all(done)
}

/// Shrinks a failing schedule by removing steps that the failure does not need.
fn shrink(seed: u64, setup: Setup, mut actions: Vec<(u64, Action)>) -> Vec<(u64, Action)> {
    let mut size = actions.len() / 2;
    while size > 0 {
        let mut at = 0;
        while at < actions.len() {
            let mut fewer = actions.clone();
            fewer.drain(at..(at + size).min(actions.len()));
            if run(seed, setup, &fewer).1.is_some() {
                actions = fewer;
            } else {
                at += size;
            }
        }
        size /= 2;
    }
    actions
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn random_faults_keep_one_history_and_the_ensemble_recovers() {
    let seeds = seeds(sample_or(1_000, 5_000));
    let runs = seeds.end - seeds.start;
    let (mut delivered, mut epochs, mut syncs, mut changes) = (0, 0, 0, 0);
    for seed in seeds {
        let (setup, actions) = schedule(seed);
        let (net, violation) = run(seed, setup, &actions);
        if violation.is_some() {
            let actions = shrink(seed, setup, actions);
            let (net, violation) = run(seed, setup, &actions);
            let mut script = String::new();
            for (at, action) in &actions {
                let _ = writeln!(script, "{at:>10} us  {action:?}");
            }
            panic!(
                "{}\n{}\nseed {seed}, {} servers, schedule:\n{script}replay: HALAB_SEED={seed} cargo test \
                 --locked --lib zab::tests::chaos -- --include-ignored",
                net.format_notes(),
                violation.unwrap_or_default(),
                net.nodes.len(),
            );
        }
        delivered += net.checker.history.len() as u64;
        epochs += net.checker.epochs() as u64;
        changes += u64::from(net.checker.changes);
        syncs += net.nodes.iter().map(|node| node.synced.len()).sum::<usize>();
    }
    // Guard against schedules that exercise nothing.
    let saw_enough = delivered > 5 * runs && epochs > 2 * runs && syncs > 0 && changes > runs / 4;
    assert!(runs == 1 || saw_enough, "{runs}: {delivered} {epochs} {syncs} {changes}");
}
