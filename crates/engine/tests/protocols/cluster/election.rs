//! Workers elect a coordinator with ephemeral sequential nodes in a ZooKeeper-like manager.

use ha_lab_engine::scenario::{Action, Run, Scenario, Scheduled, Target};
use ha_lab_sim::{MachineId, SimTime};
use ha_lab_systems::ha::manager::registry::Note as RegistryNote;
use ha_lab_systems::ha::manager::tree::{Contender, Path};
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::measure::MetricsRecorder;

use super::fixture::{Observed, built_in, m, simulate};
use super::schedules::S;

/// Returns each change of a worker's role: the time in seconds, the worker, and whether it now coordinates.
fn coordinators(observed: &Observed) -> Vec<(u64, MachineId, bool)> {
    let role_change = |(at, machine, _, note): (SimTime, MachineId, u8, Note)| match note {
        Note::Registry(RegistryNote::Coordinates { on, .. }) => Some((at.us() / S, machine, on)),
        _ => None,
    };
    observed.notes().filter_map(role_change).collect()
}

/// Returns the machines whose node watches fired in a time range, given in seconds.
fn woken(observed: &Observed, from_s: u64, to_s: u64) -> Vec<MachineId> {
    let fired = observed.notes().filter(|(at, _, _, note)| {
        (from_s * S..to_s * S).contains(&at.us()) && matches!(note, Note::Registry(RegistryNote::NodeFired { .. }))
    });
    fired.map(|(_, machine, ..)| machine).collect()
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_crash_wakes_the_whole_herd_but_only_the_next_in_a_queue() {
    for seed in 1..=5 {
        let herd = simulate(&Scenario { seed, ..built_in("herd-effect") });
        let mut woken_workers = woken(&herd, 10, 35);
        woken_workers.sort_unstable();
        herd.holds(woken_workers == [1, 2, 3, 4, 5].map(m), "all five other workers wake up");
        herd.holds(woken(&herd, 35, 60).len() >= 5, "they wake up again when A rejoins");

        let queue = simulate(&Scenario { seed, ..built_in("no-herd") });
        queue.holds(woken(&queue, 10, 25) == [m(1)], "A was first: B is next");
        queue.holds(woken(&queue, 25, 60) == [m(4)], "D was in the middle of the queue: E wakes, and waits again");
        for observed in [&herd, &queue] {
            let changes: Vec<_> = coordinators(observed).into_iter().map(|(_, worker, on)| (worker, on)).collect();
            observed.holds(
                changes == [(m(0), true), (m(1), true)],
                "A coordinates, then B, and A's return changes nothing",
            );
        }
    }
}

#[test]
fn a_coordinator_that_was_frozen_past_its_session_resigns_when_it_wakes() {
    let mut scenario = built_in("no-herd");
    let on = Target::Node(0);
    scenario.faults.scheduled =
        vec![Scheduled::at(10 * S, Action::Freeze { on }), Scheduled::at(30 * S, Action::Thaw { on })];
    let observed = simulate(&scenario);
    let changes = coordinators(&observed);
    observed.holds(changes.len() == 3, "A is elected, B is elected, and A resigns");
    observed.holds(changes[1].1 == m(1) && (20..26).contains(&changes[1].0), "B is next when A's session is over");
    observed.holds(changes[2] == (30, m(0), false), "A resigns as soon as it resumes");
}

#[test]
fn a_watch_is_set_again_at_the_next_member() {
    // B's watch is at the member that crashes before A.
    for member in 1..3 {
        let mut scenario = built_in("no-herd");
        let crash = |at, on| Scheduled::at(at * S, Action::MachineCrash { on });
        scenario.faults.scheduled = vec![crash(6, Target::Member(member)), crash(14, Target::Node(0))];
        let observed = simulate(&scenario);
        observed.holds(
            coordinators(&observed).last().is_some_and(|(_, worker, on)| *worker == m(1) && *on),
            "B is elected although its member crashed",
        );
    }
}

#[test]
fn without_a_majority_of_the_manager_no_coordinator_is_elected() {
    let mut scenario = built_in("no-herd");
    let crash = |at, on| Scheduled::at(at * S, Action::MachineCrash { on });
    scenario.faults.scheduled =
        vec![crash(8, Target::Member(0)), crash(8, Target::Member(1)), crash(10, Target::Node(0))];
    let observed = simulate(&scenario);
    let elected: Vec<_> = coordinators(&observed).into_iter().filter(|(_, _, on)| *on).collect();
    observed.holds(
        elected == [(2, m(0), true)] || elected == [(1, m(0), true)],
        "A's node can't be deleted without a majority",
    );
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn after_random_faults_there_is_one_coordinator_and_one_node_per_worker() {
    for name in ["herd-effect", "no-herd"] {
        for seed in 1..=12 {
            let mut scenario = Scenario { seed, ..built_in(name) };
            let pick = |salt: u64, modulus: u64| (seed * 7 + salt * 13) % modulus;
            scenario.faults.scheduled = (0..8)
                .flat_map(|step| {
                    let at = (6 + 5 * step) * S + pick(step, 997) * 1_000;
                    let on = match pick(step, 4) {
                        0 => Target::Member(pick(step + 1, 3) as u8),
                        _ => Target::Node(pick(step + 2, 6) as u8),
                    };
                    let to = Target::Member(pick(step + 3, 3) as u8);
                    let (fault, undo) = match pick(step + 4, 3) {
                        0 => (Action::ProcessCrash { on }, Action::Restart { on }),
                        1 if on != to => (
                            Action::Cut { from: on, to, both_ways: true },
                            Action::Mend { from: on, to, both_ways: true },
                        ),
                        _ => (Action::Freeze { on }, Action::Thaw { on }),
                    };
                    let duration_us = (2 + pick(step + 5, 13)) * S;
                    [Scheduled::at(at, fault), Scheduled::at(at + duration_us, undo)]
                })
                .collect();
            scenario.until_us = 110 * S;
            let mut run = Run::new(&scenario, seed);
            let mut recorder = MetricsRecorder::new(run.world().config());
            run.start(&mut recorder);
            run.run_until(SimTime::from_us(scenario.until_us), &mut recorder);
            let replay = format!("seed {seed}; halab run of\n{}", scenario.to_json());
            let contenders: Vec<&Contender> =
                run.world().machines().filter_map(|(_, machine)| machine.process()?.holder()?.contender()).collect();
            assert_eq!(
                contenders.iter().filter(|contender| contender.leads()).count(),
                1,
                "exactly one coordinator\n{contenders:#?}\n{replay}"
            );
            let mut nodes: Vec<Path> = contenders.iter().filter_map(|contender| contender.node()).collect();
            nodes.sort_unstable();
            for (_, machine) in run.world().machines() {
                let Some(member) = machine.process().and_then(|process| process.member()) else { continue };
                let tree = &member.applied().tree;
                let known: Vec<Path> =
                    tree.nodes().map(|(path, _)| path).filter(|path| *path != Path::ELECTION).collect();
                assert_eq!(known, nodes, "every member's tree has one node per worker\n{replay}");
            }
        }
    }
}
