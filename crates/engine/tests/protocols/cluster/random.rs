//! Safety and liveness under random faults, and the violations that appear when a safeguard is turned off.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Decision, Scenario, Setup, Target, trace_hash};
use ha_lab_sim::SimTime;
use ha_lab_systems::ha::manager::{Agent, DataPath};
use ha_lab_test_support::sampling::{on_all_cores, sample_or, seeds};

use super::checker::{observe, observe_healing};
use super::schedules::{HEALED_US, SAFE, Safety, report, with_membership_changes, with_random_faults};

/// Regression seeds: a wiped holder that forgot its data loss, a retried write that a new master confirmed before
/// it was replicated, and a handshake whose refusal a partition swallowed.
const REGRESSION_SEEDS: [u64; 3] = [4_921, 8_006, 2_781];
/// With the products' options: a primary that takes the lock again in failsafe mode, and one that is drained.
const PRODUCT_REGRESSION_SEEDS: [u64; 2] = [327, 349];

/// Returns the violations in a run that has all safeguards on.
fn find_violations(scenario: &Scenario) -> Vec<String> {
    let record = observe_healing(scenario);
    let mut violations = record.violations.clone();
    let missing = record.missing();
    if !missing.is_empty() {
        violations.push(format!("acknowledged writes are missing: {missing:?}"));
    }
    let conflicts = record.conflicts();
    if !conflicts.is_empty() {
        violations.push(format!("two owners acknowledged: {conflicts:?}"));
    }
    let metrics = record.metrics(scenario.until_us);
    // Data that was on only one disk can't survive that disk's loss.
    let lost = metrics.writes.lost > 0 && !record.has_lost_a_shard();
    if lost || metrics.writes.conflicting > 0 || metrics.split_brains > 0 {
        violations.push(format!("the metrics count {:?}, {} split brains", metrics.writes, metrics.split_brains));
    }
    violations
}

/// With synchronous replication, fencing tokens and lease checks, no acknowledged write is lost, no two owners can
/// acknowledge at the same time, all processes agree on ownership, and the cluster recovers.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn faults_keep_the_cluster_safe_and_live() {
    on_all_cores(seeds(sample_or(100, 1_000)), |seed| assert_safe_and_live(&with_random_faults(seed, SAFE)));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn membership_changes_keep_the_cluster_safe_and_live() {
    on_all_cores(seeds(sample_or(40, 300)), |seed| assert_safe_and_live(&with_membership_changes(seed)));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_cluster_is_safe_and_live_with_added_nodes() {
    on_all_cores(seeds(sample_or(30, 200)), |seed| {
        let mut scenario = with_random_faults(seed, SAFE);
        crate::grow::add_nodes(&mut scenario, HEALED_US);
        assert_safe_and_live(&scenario);
    });
}

#[test]
fn orderly_stops_agents_and_retry_timeouts_keep_the_cluster_safe_and_live() {
    on_all_cores(seeds(sample_or(30, 200)), |seed| assert_safe_and_live(&with_product_options(seed)));
}

/// A random schedule with orderly stops and database crashes, under the options of Patroni and Kafka.
fn with_product_options(seed: u64) -> Scenario {
    let mut scenario = with_random_faults(seed, SAFE);
    let lease = match &mut scenario.system {
        Setup::MasterStandby(pair) => {
            let Decision::Manager(lease) = &mut pair.decision else { unreachable!("a manager decides") };
            lease.agent = Some(Agent {
                restart_us: 600_000,
                primary_start_timeout_us: [0, 300_000, 60_000_000][(seed % 3) as usize],
                maximum_lag_on_failover: [0, 20][(seed / 3 % 2) as usize],
                ..Agent::default()
            });
            &mut lease.lease
        }
        Setup::Cluster(cluster) => match &mut cluster.data {
            DataPath::Workers(workers) => &mut workers.lease,
            DataPath::ThroughTheLog => unreachable!("workers hold the data"),
        },
        _ => unreachable!("a manager decides"),
    };
    lease.retry_timeout_us = Some(lease.ttl_us / 2);
    for fault in &mut scenario.faults.scheduled {
        fault.action = match fault.action {
            Action::MachineCrash { on: on @ (Target::Node(_) | Target::Master) } => Action::DatabaseCrash { on },
            Action::ProcessCrash { on } => Action::Stop { on },
            _ => continue,
        };
    }
    scenario
}

#[test]
fn regression_seeds_pass() {
    for seed in REGRESSION_SEEDS {
        assert_safe_and_live(&with_random_faults(seed, SAFE));
    }
    for seed in PRODUCT_REGRESSION_SEEDS {
        assert_safe_and_live(&with_product_options(seed));
    }
}

fn assert_safe_and_live(scenario: &Scenario) {
    let violations = find_violations(scenario);
    if !violations.is_empty() {
        report(&format!("{violations:#?}"), scenario, &|scenario| !find_violations(scenario).is_empty());
    }
}

/// The same schedule gives the same trace, and seeking to a time gives the same state as running to it.
#[test]
fn a_run_repeats_and_seeking_changes_nothing() {
    for seed in seeds(6).take(40) {
        let scenario = with_random_faults(seed, SAFE);
        let end = SimTime::from_us(scenario.until_us);
        let hash = trace_hash(&scenario, seed, end);
        assert_eq!(trace_hash(&scenario, seed, end), hash, "seed {seed}");
        let mut player = Player::with_seed(scenario.clone(), seed);
        player.seek(end);
        let metrics = player.metrics_recorder().strict_metrics(end);
        assert_eq!(player.hash(), hash, "seed {seed}");
        player.seek(SimTime::from_us(5_000_000));
        player.seek(end);
        assert_eq!(player.hash(), hash, "seed {seed}: back and forth");
        assert_eq!(player.metrics_recorder().strict_metrics(end), metrics, "seed {seed}");
    }
}

/// Asserts that the `known` seed shows a violation. If it doesn't, searches for one that does.
#[track_caller]
fn assert_violation(known: u64, safety: Safety, description: &str, is_broken: impl Fn(&Scenario) -> bool) {
    let found = std::iter::once(known).chain(0..3_000).find(|seed| is_broken(&with_random_faults(*seed, safety)));
    match found {
        Some(seed) if seed == known => {}
        Some(seed) => panic!("seed {known} does not show that {description}, but seed {seed} does"),
        None => panic!("no seed shows that {description}"),
    }
}

#[test]
fn without_tokens_lease_checks_or_synchronous_replication_two_owners_acknowledge() {
    let safety = Safety { tokens: false, checked: false, sync: false };
    assert_violation(TWO_OWNERS, safety, "two owners acknowledge", |scenario| {
        !observe(scenario).conflicts().is_empty()
    });
}

/// Synchronous replication is not enough while holders still accept writes from an old owner.
#[test]
fn without_tokens_or_lease_checks_synchronous_replication_loses_writes() {
    let safety = Safety { tokens: false, checked: false, sync: true };
    assert_violation(UNGUARDED, safety, "writes are lost", |scenario| !observe(scenario).missing().is_empty());
}

#[test]
fn with_asynchronous_replication_acknowledged_writes_are_lost() {
    let safety = Safety { sync: false, ..SAFE };
    assert_violation(LOST, safety, "writes are lost", |scenario| !observe(scenario).missing().is_empty());
}

/// Seeds that show each violation.
const TWO_OWNERS: u64 = 39;
const UNGUARDED: u64 = 276;
const LOST: u64 = 39;
