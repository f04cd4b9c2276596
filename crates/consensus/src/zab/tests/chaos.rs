//! Random fault schedules, run under the invariant checker, followed by a check that the ensemble recovers.
//!
//! A failing schedule is shrunk before it is reported.

use std::fmt::Write as _;

use ha_lab_sim::{Domain, Rng};
use ha_lab_test_support::sampling::seeds;

use super::net::{Config, MS, Net, S, config, id};
use crate::zab::Zab;

/// A fault or a request to the ensemble.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Act {
    Propose(usize),
    Sync(usize),
    CrashProcess(usize),
    /// Keeps only the first N unsynced writes.
    CrashMachine(usize, usize),
    /// All machines at once, as above.
    PowerLoss(usize),
    Start(usize),
    StartAll,
    Freeze(usize),
    Thaw(usize),
    Cut(usize, usize),
    /// Bit *i*: member *i* is on the one side.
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

/// An ensemble, and how many servers stand by.
#[derive(Clone, Copy, Debug)]
struct Setup {
    config: Config,
    spares: usize,
}

const HEALED_US: u64 = 16 * S;

/// Each schedule uses its own mix of faults: mild ones keep the ensemble available, harsh ones rarely do.
fn schedule(seed: u64) -> (Setup, Vec<(u64, Act)>) {
    let rng = &mut Rng::keyed(seed, Domain::Schedule, 0, 0);
    let members = [3, 3, 3, 5, 5, 4, 2, 1, 7][rng.below(9) as usize];
    // In every third one the members change.
    let spares = [0, 0, 2][rng.below(3) as usize].min(7 - members);
    let machines = members + spares;
    let pause_us = [40 * MS, 100 * MS, 250 * MS, 700 * MS][rng.below(4) as usize];
    let busy = rng.below(4);
    let mut config = config(members);
    config.last_counter = if rng.below(6) == 0 { 5 + rng.below(30) as u32 } else { u32::MAX };
    (config.snapshot_every, config.log_tail) = if rng.below(3) == 0 { (7, 0) } else { (40, 40) };
    let (mut at, mut acts) = (rng.between(0, 800 * MS), Vec::new());
    while at < HEALED_US {
        let any = |rng: &mut Rng| rng.below(machines as u64) as usize;
        let act = match rng.below(24 + 8 * busy) {
            _ if spares > 0 && rng.below(5) == 0 => {
                if rng.below(2) == 0 {
                    Act::Add(any(rng))
                } else {
                    Act::Remove(any(rng))
                }
            }
            0 => Act::CrashProcess(any(rng)),
            1 => Act::CrashMachine(any(rng), rng.below(4) as usize),
            2 if rng.below(2) == 0 => Act::PowerLoss(rng.below(4) as usize),
            3..=5 => Act::Start(any(rng)),
            6 => Act::StartAll,
            7 => Act::Freeze(any(rng)),
            8 | 9 => Act::Thaw(any(rng)),
            10 => Act::Cut(any(rng), any(rng)),
            11 => Act::Partition(rng.below(1 << machines)),
            12..=15 => Act::Heal,
            16 | 17 => Act::Break(any(rng), any(rng)),
            18 => Act::Latency([3 * MS, 30 * MS, 300 * MS][rng.below(3) as usize]),
            19 => Act::SlowDisk(any(rng), [5 * MS, 100 * MS, S][rng.below(3) as usize]),
            20 => Act::DiskFull(any(rng), rng.below(3) == 0),
            21 => Act::Sync(any(rng)),
            _ => Act::Propose(any(rng)),
        };
        acts.push((at, act));
        at += rng.between(MS, 2 * pause_us);
    }
    (Setup { config, spares }, acts)
}

fn perform(net: &mut Net, act: Act) {
    match act {
        Act::Propose(node) => {
            net.propose(node);
        }
        Act::Sync(node) => net.sync(node, 0),
        Act::CrashProcess(node) => net.crash_process(node),
        Act::CrashMachine(node, kept) => net.crash_machine(node, kept),
        Act::PowerLoss(kept) => (0..net.nodes.len()).for_each(|node| net.crash_machine(node, kept)),
        Act::Start(node) => net.start(node),
        Act::StartAll => net.start_all(),
        Act::Freeze(node) => net.freeze(node),
        Act::Thaw(node) => net.thaw(node),
        Act::Cut(from, to) if from != to => net.cut(from, to),
        Act::Partition(sides) => {
            let group: Vec<_> = (0..net.nodes.len()).filter(|node| sides >> node & 1 == 1).collect();
            net.partition(&group);
        }
        Act::Heal => net.heal(),
        Act::Break(a, b) if a != b => net.break_connection(a, b),
        Act::Cut(..) | Act::Break(..) => {}
        Act::Latency(hi) => net.latency_us = (MS, hi),
        Act::SlowDisk(node, hi) => net.nodes[node].sync_us = (MS, hi),
        Act::DiskFull(node, full) => net.nodes[node].disk_full = full,
        Act::Add(node) => _ = net.change(|members| members.insert(id(node))),
        Act::Remove(node) => _ = net.change(|members| members.remove(id(node))),
    }
}

fn calm(net: &mut Net) {
    net.heal();
    net.latency_us = (MS, 3 * MS);
    for node in 0..net.nodes.len() {
        net.nodes[node].disk_full = false;
        net.nodes[node].sync_us = (MS, 5 * MS);
        net.thaw(node);
    }
    net.start_all();
}

/// What is wrong with a run.
fn run(seed: u64, setup: Setup, acts: &[(u64, Act)]) -> (Net, Option<String>) {
    let mut net = Net::with_spares(setup.config, setup.spares, seed);
    net.give_up_us = [3 * S, 30 * S][(seed % 2) as usize];
    net.start_all();
    for (at, act) in acts {
        let pause_us = at - net.now.min(*at);
        net.run_until(pause_us, |net| net.judge.wrong.is_some());
        perform(&mut net, *act);
        if net.judge.wrong.is_some() {
            break;
        }
    }
    let mut wrong = net.judge.wrong.clone();
    if wrong.is_none() {
        calm(&mut net);
        wrong = heals(&mut net);
    }
    (net, wrong)
}

/// Checks liveness: a leader is soon elected, and all its followers deliver a new proposal.
fn heals(net: &mut Net) -> Option<String> {
    let patience_us = net.give_up_us + 20 * S;
    let mut last = 0;
    for _ in 0..3 {
        net.run_until(patience_us, |net| net.leader().is_some() || net.judge.wrong.is_some());
        let leader = net.leader();
        if let (None, Some(leader)) = (&net.judge.wrong, leader) {
            last = net.propose(leader);
            // The first may be refused because the epoch has used up its counters.
            if net.run_until(4 * S, |net| net.judge.wrong.is_some() || has_everywhere(net, last)) {
                break;
            }
        }
    }
    let wrong = net.judge.wrong.clone();
    wrong.or_else(|| (!has_everywhere(net, last)).then(|| format!("it does not heal: {last} is not everywhere")))
}

/// Whether all members have delivered the value, except those that accepted an epoch newer than the leader's and must wait for
/// the next election, as in ZooKeeper.
fn has_everywhere(net: &Net, value: u32) -> bool {
    let Some(leader) = net.leader() else { return false };
    let epoch = net.nodes[leader].zab.as_ref().map_or(0, Zab::epoch);
    let done = |node: usize| {
        net.nodes[node].disk.accepted_epoch > epoch || net.nodes[node].applied.iter().any(|(_, v)| *v == value)
    };
    (0..net.nodes.len()).all(done)
}

/// Shrinks a failing schedule by removing steps that the failure does not need.
fn shrink(seed: u64, setup: Setup, mut acts: Vec<(u64, Act)>) -> Vec<(u64, Act)> {
    let mut size = acts.len() / 2;
    while size > 0 {
        let mut at = 0;
        while at < acts.len() {
            let mut fewer = acts.clone();
            fewer.drain(at..(at + size).min(acts.len()));
            if run(seed, setup, &fewer).1.is_some() {
                acts = fewer;
            } else {
                at += size;
            }
        }
        size /= 2;
    }
    acts
}

#[test]
fn whatever_happens_all_deliver_one_history_and_what_was_broken_heals() {
    let seeds = seeds(5_000);
    let runs = seeds.end - seeds.start;
    let (mut delivered, mut epochs, mut syncs, mut changes) = (0, 0, 0, 0);
    for seed in seeds {
        let (setup, acts) = schedule(seed);
        let (net, wrong) = run(seed, setup, &acts);
        if wrong.is_some() {
            let acts = shrink(seed, setup, acts);
            let (net, wrong) = run(seed, setup, &acts);
            let mut script = String::new();
            for (at, act) in &acts {
                let _ = writeln!(script, "{at:>10} us  {act:?}");
            }
            panic!(
                "{}\n{}\nseed {seed}, {} servers, schedule:\n{script}replay: HALAB_SEED={seed} cargo test \
                 --locked --profile checked --lib zab::tests::chaos",
                net.tell(),
                wrong.unwrap_or_default(),
                net.nodes.len(),
            );
        }
        delivered += net.judge.history.len() as u64;
        epochs += net.judge.epochs() as u64;
        changes += u64::from(net.judge.changes);
        syncs += net.nodes.iter().map(|node| node.synced.len()).sum::<usize>();
    }
    // A judge who sees nothing finds nothing wrong.
    let saw_enough = delivered > 5 * runs && epochs > 2 * runs && syncs > 0 && changes > runs / 4;
    assert!(runs == 1 || saw_enough, "{runs}: {delivered} {epochs} {syncs} {changes}");
}
