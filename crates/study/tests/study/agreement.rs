//! Compares simulated runs with the predictions of `study::predict`, in two ways:
//!
//! - *Runs with random failures.* Times to failure are scaled down to minutes, so that a run soon has many outages,
//!   including failures during failovers and repairs. The longest repairs dominate such a run, so its interval is wide.
//! - *The cost of one failover.* The master or leader of a steady system crashes at a random time, in thousands of
//!   runs. That gives the mean to about 1.5%, so a prediction that is 3% off in either direction is detected.
//!
//! All confidence intervals are 99.9%. Where an assumption is broken, the results must disagree, and the prediction
//! must name the violated assumption.
//!
//! `AGREEMENT=1 cargo test --test study agreement:: -- --nocapture --include-ignored` prints the predicted and measured
//! phases.

use ha_lab_engine::scenario::{
    Cluster, DataPath, Decision, Distribution, Dns, Fallback, Fencing, Lease, Manager, ManagerLease, MasterStandby,
    Pool, Proxy, RandomFaults, Replication, ReplicationMode, Router, Run, Scenario, Setup, SingleNode, Stonith,
    Workers, Zookeeper,
};
use ha_lab_sim::SimTime;
use ha_lab_study::failover::measure_all;
use ha_lab_study::predict::{Assumption, Model, Observed, Prediction, Rates, Verdict, Violation};
use ha_lab_systems::measure::{MetricsRecorder, ProbeOutage};
use ha_lab_test_support::sampling::{is_full_size, sample_or};
use ha_lab_theory::SteadyState;
use ha_lab_theory::models::Succession;

/// The half-width of a 99.9% confidence interval, in standard errors.
const STANDARD_ERRORS: f64 = 3.29;
/// Outages per run, at full size.
const OUTAGES: u64 = 1_000;
/// Crashes for measuring the cost of a failover, at full size.
const CRASHES: u64 = 1_200;
/// The same for Raft, whose elections vary more.
const RAFT_CRASHES: u64 = 5_000;
/// At full size, a prediction with this relative error must fail.
const DETECTABLE_ERROR: f64 = 0.03;
/// The relative error allowed for the derivation, which uses mean latencies.
const SLACK: f64 = 0.005;
/// The simulated time between two counts of the outages.
const STRIDE_US: u64 = 2_000 * SECOND_US;

const SECOND_US: u64 = 1_000_000;
const LONG_REPAIR_US: u64 = 300 * SECOND_US;

/// Returns `full` at full size, and otherwise an eighth of it. The confidence intervals widen accordingly.
fn sample_size(full: u64) -> u64 {
    sample_or(full / 8, full)
}

/// Returns the number of outages to simulate. With long repairs, the smaller sample gives no confidence interval.
fn outages(scenario: &Scenario) -> u64 {
    if scenario.faults.random[0].mttr_us == LONG_REPAIR_US { OUTAGES } else { sample_size(OUTAGES) }
}

fn scenario(system: Setup, router: Router) -> Scenario {
    let mut scenario = Scenario { system, router, ..Scenario::default() };
    // Only the probe runs. An interval of 0.5 s is short compared with outages of 5 s.
    scenario.clients.mean_gap_us = None;
    scenario.clients.probe_us = Some(500_000);
    scenario.clients.client_groups = 1;
    let random = RandomFaults { mttf_us: 300 * SECOND_US, mttr_us: 20 * SECOND_US, ..RandomFaults::default() };
    scenario.faults.random = vec![random];
    scenario
}

/// Runs until there are enough outages.
fn observe(scenario: &Scenario, seed: u64) -> (Observed, MetricsRecorder) {
    let mut run = Run::new(scenario, seed);
    let mut recorder = MetricsRecorder::new(run.world().config());
    run.start(&mut recorder);
    loop {
        let until = SimTime::from_us(run.now().us() + STRIDE_US);
        run.run_until(until, &mut recorder);
        if recorder.probe_metrics(until).outages >= outages(scenario) {
            return (Observed::of(&recorder, until), recorder);
        }
    }
}

/// Returns the length of one phase of an outage.
type Length = fn(&ProbeOutage) -> u64;

/// Formats the prediction and the observation, with the phases of a failover.
fn side_by_side(seed: u64, prediction: &Prediction, observed: &Observed, recorder: &MetricsRecorder) -> String {
    let (low, high) = observed.interval(STANDARD_ERRORS).unwrap_or_default();
    let down = prediction.availability.down;
    let year_us = 365.0 * 86_400e6;
    let failovers: Vec<&ProbeOutage> =
        recorder.outages().iter().map(|outage| &**outage).filter(|outage| outage.promoted.is_some()).collect();
    let mean = |length: Length| {
        failovers.iter().map(|outage| length(outage) as f64).sum::<f64>() / failovers.len().max(1) as f64 / 1e6
    };
    let phases: [(&str, Length); 7] = [
        ("repair", |outage| outage.phases.repair_us),
        ("detect", |outage| outage.phases.detect_us),
        ("decide", |outage| outage.phases.decide_us),
        ("fence", |outage| outage.phases.fence_us),
        ("promote", |outage| outage.phases.promote_us),
        ("redirect", |outage| outage.phases.redirect_us),
        ("resume", |outage| outage.phases.resume_us),
    ];
    let measured: Vec<_> = phases.iter().map(|(name, length)| format!("{name} {:.3}", mean(*length))).collect();
    let format_steps = |steps: &[ha_lab_study::predict::Step]| {
        let all: Vec<_> = steps.iter().map(|step| format!("{:?} {:.3}", step.phase, step.us() / 1e6)).collect();
        all.join(", ")
    };
    format!(
        "seed {seed}: unavailability predicted {down:.6}, observed {:.6} from {low:.6} to {high:.6} ({:+.1} %)\n  \
         outages a year {:.0}, {:.0}; failover {:.3} s, {:.3} s\n  failover: {}\n  again:    {}\n  measured: {}",
        observed.unavailability,
        (down / observed.unavailability - 1.0) * 100.0,
        prediction.outages_per_year,
        observed.outages as f64 / observed.watched_us as f64 * year_us,
        prediction.failover_us().unwrap_or_default() / 1e6,
        observed.failover_us.unwrap_or_default() / 1e6,
        format_steps(&prediction.failover),
        format_steps(&prediction.again),
        measured.join(", "),
    )
}

#[track_caller]
fn assert_agrees(scenario: &Scenario, seeds: impl IntoIterator<Item = u64>) {
    let prediction = Prediction::of(scenario, Rates::NEVER);
    for seed in seeds {
        assert_agrees_once(scenario, &prediction, seed);
    }
}

#[track_caller]
fn assert_agrees_once(scenario: &Scenario, prediction: &Prediction, seed: u64) -> Observed {
    let (observed, recorder) = observe(scenario, seed);
    let details = side_by_side(seed, prediction, &observed, &recorder);
    if std::env::var_os("AGREEMENT").is_some() {
        println!("{details}");
    }
    assert!(observed.outages >= outages(scenario));
    assert_eq!(observed.verdict(prediction, STANDARD_ERRORS), Verdict::Agrees, "{details}\n{scenario:?}");
    observed
}

/// All timers start together, so intervals of 0.5 s or 1 s would stay in phase with the heartbeats. In a long run,
/// failures break that up; short runs need odd intervals.
fn with_unaligned_intervals(mut scenario: Scenario) -> Scenario {
    scenario.clients.probe_us = scenario.clients.probe_us.map(|us| us.min(470_000));
    if let Router::Proxy(proxy) = &mut scenario.router {
        proxy.check_us = 830_000;
    }
    scenario
}

/// Asserts that the mean failover time is as predicted, and at full size that a prediction 3% off would fail.
#[track_caller]
fn assert_failover_time(scenario: &Scenario, crashes: u64) {
    let (scenario, crashes) = (&with_unaligned_intervals(scenario.clone()), sample_size(crashes));
    let prediction = Prediction::of(scenario, Rates::NEVER);
    let predicted = prediction.failover_us().expect("the system has a failover") - prediction.unseen_us;
    let runs = measure_all(scenario, 1..1 + crashes, 2);
    let costs: Vec<f64> = runs.iter().filter_map(|run| run.outage_us).map(|us| us as f64).collect();
    assert_eq!(costs.len() as u64, crashes, "every run recovers");
    let n = costs.len() as f64;
    let mean = costs.iter().sum::<f64>() / n;
    let variance = costs.iter().map(|cost| (cost - mean) * (cost - mean)).sum::<f64>() / (n - 1.0);
    let half = STANDARD_ERRORS * (variance / n).sqrt();
    let steps: Vec<_> = prediction.failover.iter().map(|step| (step.phase, step.us() / 1e6)).collect();
    let details = format!(
        "{crashes} crashes: a failover costs {:.4} s, predicted; {:.4} ± {:.4} s, observed ({:+.2} %)\n  {steps:?}",
        predicted / 1e6,
        mean / 1e6,
        half / 1e6,
        (predicted / mean - 1.0) * 100.0,
    );
    if std::env::var_os("AGREEMENT").is_some() {
        println!("{details}");
    }
    let inside = |us: f64| (us - mean).abs() <= half + SLACK * mean;
    assert!(inside(predicted), "{details}\n{scenario:?}");
    if !is_full_size() {
        return;
    }
    for factor in [1.0 - DETECTABLE_ERROR, 1.0 + DETECTABLE_ERROR] {
        assert!(!inside(factor * predicted), "{factor} times as much would pass too: {details}");
    }
}

/// Asserts that the run disagrees with the prediction, and that the prediction names this violated assumption.
#[track_caller]
fn assert_disagrees(scenario: &Scenario, seed: u64, reason: Assumption) {
    let prediction = Prediction::of(scenario, Rates::NEVER);
    let (observed, recorder) = observe(scenario, seed);
    let details = side_by_side(seed, &prediction, &observed, &recorder);
    assert_eq!(observed.verdict(&prediction, STANDARD_ERRORS), Verdict::Parts, "{details}");
    let assumptions = prediction.premises_after(recorder.outages().iter().map(|outage| &**outage));
    let broken: Vec<_> = assumptions.iter().filter(|checked| checked.broken.is_some()).collect();
    assert!(broken.iter().any(|checked| checked.assumption == reason), "{broken:?}\n{details}");
}

fn proxy() -> Router {
    Router::Proxy(Proxy::default())
}

fn pair(change: impl FnOnce(&mut MasterStandby)) -> Setup {
    let replication = Replication { mode: ReplicationMode::Async, ..Replication::default() };
    let mut pair = MasterStandby { standbys: 1, replication, ..MasterStandby::default() };
    change(&mut pair);
    Setup::MasterStandby(pair)
}

fn alone(pair: &mut MasterStandby) {
    pair.decision = Decision::Alone { canvass_us: SECOND_US };
}

fn leased(pair: &mut MasterStandby) {
    let lease = Lease { length_us: 5 * SECOND_US, ..Lease::default() };
    pair.fencing = Fencing { lease: Some(lease), ..Fencing::default() };
}

fn with_stonith(pair: &mut MasterStandby) {
    pair.fencing = Fencing { stonith: Some(Stonith::default()), ..Fencing::default() };
}

/// All standbys that are in sync have every write, and only they may take over.
fn synchronous(pair: &mut MasterStandby) {
    pair.replication = Replication {
        mode: ReplicationMode::Sync,
        fallback: Fallback::Degrade { after_us: 3 * SECOND_US },
        ..Replication::default()
    };
}

/// Repairs take half as long as the time to failure, so that all copies are often down together.
fn with_long_repairs(mut scenario: Scenario) -> Scenario {
    scenario.faults.random[0].mttf_us = 600 * SECOND_US;
    scenario.faults.random[0].mttr_us = LONG_REPAIR_US;
    scenario.clients.probe_us = Some(SECOND_US);
    scenario
}

fn raft(members: u8) -> Setup {
    Setup::Cluster(Cluster { members, data: DataPath::ThroughTheLog, ..Cluster::default() })
}

fn zab(members: u8) -> Setup {
    let manager = Manager::Zookeeper(Zookeeper::default());
    Setup::Cluster(Cluster { manager, members, data: DataPath::ThroughTheLog, ..Cluster::default() })
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_single_node_is_down_while_it_is_repaired() {
    assert_agrees(&scenario(Setup::SingleNode(SingleNode::default()), proxy()), 1..=1);
    assert_agrees(&scenario(Setup::SingleNode(SingleNode::default()), Router::Vip), 3..=3);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_pair_whose_standby_decides_alone_and_takes_the_address() {
    assert_agrees(&scenario(pair(alone), Router::Vip), 1..=2);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_pair_with_a_witness_and_a_lease_behind_a_proxy() {
    assert_agrees(&scenario(pair(leased), proxy()), 4..=4);
    assert_failover_time(&scenario(pair(leased), proxy()), CRASHES);
}

#[test]
fn a_pair_with_stonith_behind_a_proxy() {
    assert_agrees(&scenario(pair(with_stonith), proxy()), 6..=6);
    assert_failover_time(&scenario(pair(with_stonith), proxy()), CRASHES);
}

#[test]
fn a_pair_behind_dns_with_a_short_ttl() {
    let name = Router::Dns(Dns { ttl_us: SECOND_US });
    assert_agrees(&scenario(pair(|_| ()), name), 8..=8);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_master_with_two_semi_synchronous_standbys() {
    assert_agrees(&scenario(Setup::MasterStandby(MasterStandby::default()), proxy()), 9..=9);
    assert_failover_time(&scenario(Setup::MasterStandby(MasterStandby::default()), proxy()), CRASHES);
}

/// When both holders are down, the shard needs the one that served last, because the other lacks the newest writes. A
/// model in which either holder suffices must fail.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn shards_that_wait_for_the_copy_that_served_last() {
    let workers = Cluster { data: DataPath::Workers(Workers::default()), ..Cluster::default() };
    let shards = with_long_repairs(scenario(Setup::Cluster(workers), proxy()));
    let mut either = Prediction::of(&shards, Rates::NEVER);
    let observed = assert_agrees_once(&shards, &either, 1);
    let Model::Shards { holders, .. } = &either.model else { panic!("{:?}", either.model) };
    either.availability = SteadyState::of(&Succession { in_sync: false, ..holders.clone() }.chain()).availability();
    assert_eq!(observed.verdict(&either, STANDARD_ERRORS), Verdict::Parts, "{observed:?} {:?}", either.availability);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_synchronous_pair_that_waits_for_the_copy_that_served_last() {
    assert_agrees(&with_long_repairs(scenario(pair(synchronous), Router::Vip)), 1..=1);
    let managed = |pair: &mut MasterStandby| {
        synchronous(pair);
        pair.decision = Decision::Manager(ManagerLease::default());
    };
    assert_agrees(&with_long_repairs(scenario(pair(managed), Router::Vip)), 2..=2);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn three_synchronous_nodes_need_a_majority_to_record_the_in_sync_set() {
    let three = |pair: &mut MasterStandby| {
        synchronous(pair);
        pair.standbys = 2;
    };
    assert_agrees(&with_long_repairs(scenario(pair(three), Router::Vip)), 1..=1);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_raft_ensemble() {
    assert_agrees(&scenario(raft(3), Router::Vip), 1..=1);
    assert_agrees(&scenario(raft(3), proxy()), 3..=3);
    assert_agrees(&scenario(raft(5), Router::Vip), 4..=4);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_raft_election_takes_as_long_as_predicted() {
    for members in [3, 5, 7] {
        assert_failover_time(&scenario(raft(members), Router::Vip), RAFT_CRASHES);
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_zab_ensemble() {
    assert_agrees(&scenario(zab(3), Router::Vip), 1..=1);
    assert_agrees(&scenario(zab(5), Router::Vip), 2..=2);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_zab_election_takes_as_long_as_predicted() {
    for members in [3, 5] {
        let mut scenario = scenario(zab(members), Router::Vip);
        // Proposals also count as heartbeats, so the timeout starts at a probe. A coarse probe would stay in phase with
        // its end.
        scenario.clients.probe_us = Some(100_000);
        assert_failover_time(&scenario, CRASHES);
    }
}

#[test]
fn a_pool_of_one_worker_is_down_until_it_has_passed_its_checks() {
    assert_agrees(&scenario(Setup::Pool(Pool { nodes: 1, ..Pool::default() }), proxy()), 1..=1);
}

/// With round robin, all probe writes go to one of the two workers. Its crash is then an outage until its checks fail,
/// which a chain of up and down machines can't express.
#[test]
fn a_dead_worker_of_two_breaks_the_single_request_assumption() {
    assert_disagrees(
        &scenario(Setup::Pool(Pool { nodes: 2, ..Pool::default() }), proxy()),
        1,
        Assumption::SingleRequests,
    );
}

#[test]
fn machines_that_fail_together_break_the_independence_assumption() {
    let mut together = scenario(pair(alone), Router::Vip);
    together.faults.random[0].distribution = Distribution::Fixed;
    let prediction = Prediction::of(&together, Rates::NEVER);
    let broken = |checked: &&ha_lab_study::predict::CheckedAssumption| checked.broken == Some(Violation::Configured);
    assert!(prediction.premises.iter().filter(broken).any(|checked| checked.assumption == Assumption::Independent));
    assert_disagrees(&together, 1, Assumption::Independent);
}
