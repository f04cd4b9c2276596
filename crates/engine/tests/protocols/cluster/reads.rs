//! Local reads: how the balancer spreads them over the holders of a shard, and ejects a holder that fails them.

use ha_lab_engine::scenario::{Action, Ejection, ReadLevel, Scenario, Scheduled, Strategy, Target};
use ha_lab_systems::ha::manager::registry::Note as RegistryNote;
use ha_lab_systems::ha::note::Note;

use super::fixture::{built_in, cluster, m, simulate, workers};
use super::schedules::S;

/// One shard with three copies, and 95% reads without retries.
fn local(strategy: Strategy, ejection: Option<Ejection>) -> Scenario {
    let mut scenario = built_in("worker-crash");
    cluster(&mut scenario).reads = ReadLevel::Local;
    let workers = workers(&mut scenario);
    (workers.shards, workers.copies, workers.strategy, workers.ejection) = (1, 3, strategy, ejection);
    scenario.clients.mean_gap_us = Some(20_000);
    scenario.clients.read_permille = 950;
    scenario.clients.attempts = 1;
    scenario.faults.scheduled = Vec::new();
    scenario
}

#[test]
fn every_strategy_spreads_reads_over_all_holders() {
    let strategies = [
        Strategy::RoundRobin,
        Strategy::Random,
        Strategy::LeastConnections,
        Strategy::TwoChoices,
        Strategy::ConsistentHash,
    ];
    for strategy in strategies {
        let observed = simulate(&local(strategy, None));
        let counts = observed.reads_by_worker();
        let (min, max) = (counts.iter().min().unwrap_or(&0), counts.iter().max().unwrap_or(&0));
        observed.holds(*min * 4 > *max, &format!("{strategy:?} uses all three holders: {counts:?}"));
        observed.holds(observed.metrics().reads.failed == 0, "no read fails");
    }
}

#[test]
fn local_reads_do_not_wait_for_a_new_owner() {
    let mut scenario = local(Strategy::RoundRobin, Some(Ejection { base_us: 20 * S, ..Ejection::default() }));
    // The lease outlives the process by ten seconds, but the closed connections reveal the crash sooner.
    let crash = Action::ProcessCrash { on: Target::Node(0) };
    scenario.faults.scheduled = vec![Scheduled::at(10 * S, crash)];
    let observed = simulate(&scenario);
    let ejected = observed.notes().find(|(_, _, _, note)| matches!(note, Note::Ejected { node, .. } if *node == m(0)));
    let revoked = observed.registry_note_at(|note| matches!(note, RegistryNote::Revoked { worker: 0, .. }));
    observed.holds(ejected.is_some_and(|(at, ..)| at.us() < 12 * S && Some(at) < revoked), "before the lease expires");
}

#[test]
fn a_holder_that_fails_reads_is_ejected_and_most_reads_are_spared() {
    for hang in [false, true] {
        let failed = |ejection: Option<Ejection>| {
            let mut scenario = local(Strategy::RoundRobin, ejection);
            let gray = Action::Gray { on: Target::Node(2), hang };
            scenario.faults.scheduled = vec![Scheduled::at(10 * S, gray)];
            let observed = simulate(&scenario);
            let reads = observed.reads_by_worker();
            let ejected = observed.count(|note| matches!(note, Note::Ejected { node, .. } if *node == m(2)));
            (reads[2], ejected, observed.metrics().reads.failed)
        };
        let (baseline, ejected, without) = failed(None);
        assert_eq!(ejected, 0);
        let (reduced, ejected, with) = failed(Some(Ejection { base_us: 20 * S, ..Ejection::default() }));
        assert!(ejected > 0 && reduced * 2 < baseline, "hang {hang}: {reduced} reads instead of {baseline}");
        assert!(hang || with * 10 < without, "{with} reads fail instead of {without}");
    }
}

/// Clients don't retry here, so only the balancer's own timeout can detect the hang.
#[test]
fn a_hanging_read_counts_against_its_holder_without_a_client_retry() {
    let ejected_at = |timeout_us| {
        let mut scenario = local(Strategy::RoundRobin, Some(Ejection { base_us: 20 * S, ..Ejection::default() }));
        workers(&mut scenario).timeout_us = timeout_us;
        let gray = Action::Gray { on: Target::Node(2), hang: true };
        scenario.faults.scheduled = vec![Scheduled::at(10 * S, gray)];
        let observed = simulate(&scenario);
        let first =
            observed.notes().find(|(_, _, _, note)| matches!(note, Note::Ejected { node, .. } if *node == m(2)));
        first.map(|(at, ..)| at.us())
    };
    let at = ejected_at(S).expect("the holder is ejected");
    assert!((11 * S..13 * S).contains(&at), "a second after the first reads that hang: {at}");
    assert!(ejected_at(4 * S).expect("the holder is ejected") >= 14 * S, "a longer timeout ejects later");
    assert_eq!(ejected_at(600 * S), None, "without a timeout it is never ejected");
}
