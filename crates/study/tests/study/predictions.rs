//! Compares the predicted failover time with simulated crashes, for every built-in scenario and every preset.
//!
//! A scenario's own faults are left out, and its master crashes at a random time instead. The mean outage must match the
//! prediction. A violated assumption excuses a miss only if it is listed in [`allowance`], the miss has the direction and the size that
//! the assumption can cause, and the miss goes away when the assumption is restored. Scenarios that can't be measured are listed in
//! [`SKIPPED`].
//!
//! `HALAB_TIMES=1 cargo test --profile checked --test study predictions:: -- --nocapture --include-ignored`
//! prints one line for each scenario.
//! Without `HALAB_TIMES`, every sixth scenario is checked. Set `PREDICTIONS` to comma-separated parts of names to check only those.

use std::fmt;

use ha_lab_engine::scenario::timings::timings;
use ha_lab_engine::scenario::{
    Clients, Detection, Manager, Router, Run, Scenario, Setup, Theory, parse, preset, presets_with_clients, to_text,
    to_value,
};
use ha_lab_sim::SimTime;
use ha_lab_study::choose::{Design, InjectedFault, Requirements};
use ha_lab_study::failover::{CRASH_BETWEEN_US, measure_all, victim};
use ha_lab_study::predict::{Assumption, Model, Observed, Prediction, Rates};
use ha_lab_systems::measure::MetricsRecorder;
use ha_lab_test_support::sampling::sample_every;
use serde_json::{Value, json};

/// Crashes are simulated in batches of this size until the mean is known to [`PRECISION`].
const BATCH: u64 = 60;
const MAX_CRASHES: u64 = 900;
/// The widest confidence interval that counts as a check, as a share of the mean.
const PRECISION: f64 = 0.2;
/// The half-width of a 99.9% confidence interval, in standard errors.
const STANDARD_ERRORS: f64 = 3.29;
/// The share of the mean that the derivation may leave out.
const SLACK: f64 = 0.03;

/// Why a scenario has no failover to measure.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Skip {
    /// The data is on one node, so no other node can take over.
    OneCopy,
    /// A pool has no master.
    Pool,
    /// Any node takes writes, so none has to take over.
    AnyNodeWrites,
    /// The leader withholds its entries to study elections, so no write succeeds even before the crash.
    NeverCommits,
}

const SKIPPED: &[(&str, Skip)] = &[
    ("single-node", Skip::OneCopy),
    ("random-failures", Skip::OneCopy),
    ("no-copies", Skip::OneCopy),
    ("traffic-spike", Skip::OneCopy),
    ("traffic-spike-limited", Skip::OneCopy),
    ("slow-dependency", Skip::OneCopy),
    ("slow-dependency-bulkhead", Skip::OneCopy),
    ("cache-stampede", Skip::OneCopy),
    ("cache-stampede-coalesced", Skip::OneCopy),
    ("kubernetes", Skip::OneCopy),
    ("kubernetes-node-failure", Skip::OneCopy),
    ("kubernetes-one-node", Skip::OneCopy),
    ("kubernetes-rollout", Skip::OneCopy),
    ("kubernetes-bad-release", Skip::OneCopy),
    ("kubernetes-slow-start", Skip::OneCopy),
    ("kubernetes-readiness", Skip::OneCopy),
    ("kubernetes-drain", Skip::OneCopy),
    ("kubernetes-control-plane", Skip::OneCopy),
    ("pool-crash", Skip::Pool),
    ("gray-node", Skip::Pool),
    ("flapping", Skip::Pool),
    ("no-interruption", Skip::Pool),
    ("only-balancer", Skip::Pool),
    ("rolling-restart", Skip::Pool),
    ("passive-ejection", Skip::Pool),
    ("panic-mode", Skip::Pool),
    ("slow-start", Skip::Pool),
    ("overload", Skip::Pool),
    ("overload-cascade", Skip::Pool),
    ("retry-budget", Skip::Pool),
    ("overwritten-write", Skip::AnyNodeWrites),
    ("swapped-values", Skip::AnyNodeWrites),
    ("slow-clock-write", Skip::AnyNodeWrites),
    ("both-values-kept", Skip::AnyNodeWrites),
    ("merged-counter", Skip::AnyNodeWrites),
    ("duplicate-ids", Skip::AnyNodeWrites),
    ("id-offsets", Skip::AnyNodeWrites),
    ("small-quorum", Skip::AnyNodeWrites),
    ("failed-write-read", Skip::AnyNodeWrites),
    ("sloppy-quorum", Skip::AnyNodeWrites),
    ("elections-lan-150-155", Skip::NeverCommits),
    ("elections-lan-150-200", Skip::NeverCommits),
    ("elections-lan-150-300", Skip::NeverCommits),
    ("elections-lan-12-24", Skip::NeverCommits),
];

fn skip(scenario: &Scenario) -> Option<Skip> {
    match scenario.system.theory() {
        Theory::KOfN(_) => Some(Skip::Pool),
        _ if scenario.shape().has_conflicts() => Some(Skip::AnyNodeWrites),
        Theory::Quorum(cluster) if matches!(&cluster.manager, Manager::Etcd(etcd) if etcd.withhold_entries) => {
            Some(Skip::NeverCommits)
        }
        _ => victim(scenario).is_none().then_some(Skip::OneCopy),
    }
}

/// The system of a scenario without its faults and texts, and with the probe that the measurement needs.
fn without_faults(scenario: Scenario) -> Scenario {
    let Scenario { system, router, service, ingress, mut clients, network, machines, .. } = scenario;
    // The prediction doesn't cover overload, so a service gets only probes.
    clients.mean_gap_us = clients.mean_gap_us.filter(|_| service.is_none());
    clients.probe_us = clients.probe_us.or(Clients::default().probe_us);
    Scenario { system, router, service, ingress, clients, network, machines, ..Scenario::default() }
}

fn built_in(name: &str) -> Scenario {
    without_faults(parse(preset(name).expect("a built-in scenario").json).expect("a valid scenario"))
}

/// Every built-in scenario, and the default scenario with each preset.
fn subjects() -> impl Iterator<Item = (String, Scenario)> {
    let built_in = presets_with_clients().iter().map(|preset| (preset.name.to_owned(), built_in(preset.name)));
    let timed = timings().iter().map(|timing| {
        let document = timing.over(&to_value(&Scenario::default()));
        (format!("--timings {}", timing.name), without_faults(parse(&to_text(&document)).expect("a valid scenario")))
    });
    built_in.chain(timed)
}

/// A predicted failover time and the simulated one.
#[derive(Clone, Copy)]
struct Comparison {
    /// `None` if the service is predicted to stay down until a repair.
    predicted_us: Option<f64>,
    mean_us: f64,
    half_width_us: f64,
    recovered: u64,
    crashes: u64,
}

impl Comparison {
    fn of(scenario: &Scenario) -> Self {
        let prediction = Prediction::of(scenario, Rates::NEVER);
        let predicted_us = prediction.failover_us().map(|us| us - prediction.unseen_us);
        let (mut outages, mut crashes) = (Vec::new(), 0);
        loop {
            // A run that never recovers simulates a whole hour, so try two before a full batch.
            let end = if crashes == 0 { 2 } else { (crashes / BATCH + 1) * BATCH };
            let runs = measure_all(scenario, crashes + 1..end + 1, 2);
            outages.extend(runs.iter().filter_map(|run| run.outage_us).map(|us| us as f64));
            crashes = end;
            let n = outages.len() as f64;
            let mean_us = outages.iter().sum::<f64>() / n;
            let variance = outages.iter().map(|us| (us - mean_us).powi(2)).sum::<f64>() / (n - 1.0);
            let half_width_us = STANDARD_ERRORS * (variance / n).sqrt();
            let so_far = Self { predicted_us, mean_us, half_width_us, recovered: outages.len() as u64, crashes };
            if so_far.recovered < crashes || crashes >= BATCH && so_far.is_precise() || crashes >= MAX_CRASHES {
                return so_far;
            }
        }
    }

    fn is_precise(self) -> bool {
        self.half_width_us <= PRECISION * self.mean_us
    }

    /// Whether the simulated mean matches the prediction, or exceeds it by at most `extra_us`.
    fn agrees(self, extra_us: f64) -> bool {
        let Some(predicted_us) = self.predicted_us else { return self.recovered == 0 };
        let tolerance_us = self.half_width_us + SLACK * self.mean_us;
        let is_within = (-tolerance_us..=tolerance_us + extra_us).contains(&(self.mean_us - predicted_us));
        self.recovered == self.crashes && self.is_precise() && is_within
    }
}

impl fmt::Display for Comparison {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let predicted = self.predicted_us.map_or("no recovery".to_owned(), |us| format!("{:.3} s", us / 1e6));
        write!(f, "predicted {predicted}; {} of {} runs recovered", self.recovered, self.crashes)?;
        if self.recovered > 1 {
            write!(f, " in {:.3} ± {:.3} s", self.mean_us / 1e6, self.half_width_us / 1e6)?;
        }
        Ok(())
    }
}

/// By how much a violated assumption can lengthen a failover, and the same scenario with that assumption restored.
/// `None` for assumptions that concern the yearly results only, or whose cost is already part of the prediction.
fn allowance(assumption: Assumption, scenario: &Scenario) -> Option<(u64, Scenario)> {
    let mut restored = scenario.clone();
    let extra_us = match (assumption, &scenario.router, &mut restored.system) {
        // A client that has returned to the dead node waits for one more timeout.
        (Assumption::ClientsMove, Router::Discovery, _) => {
            restored.router = Router::Vip;
            scenario.clients.timeout_us
        }
        // The proxy sends half of the requests to the dead node until it takes that node out.
        (Assumption::ClientsMove, Router::Proxy(proxy), Setup::MasterStandby(pair)) => {
            pair.fencing.epochs = true;
            proxy.node_grace_us.unwrap_or(u64::from(proxy.fall) * (proxy.check_us + proxy.check_timeout_us)) / 2
        }
        // A candidate that was refused campaigns again within three heartbeats.
        (Assumption::SameTimeout, _, Setup::MasterStandby(pair)) => {
            pair.detection.limit = Detection::default().limit;
            3 * pair.detection.heartbeat_us
        }
        // At worst, every write before the crash is left to replay.
        (Assumption::NoLag, _, Setup::MasterStandby(pair)) => {
            let clients = &scenario.clients;
            let requests = u64::from(clients.client_groups) * CRASH_BETWEEN_US.1 / clients.mean_gap_us?;
            requests * (1_000 - u64::from(clients.read_permille)) / 1_000 * std::mem::take(&mut pair.apply).write_us
        }
        _ => return None,
    };
    Some((extra_us, restored))
}

/// The violated assumption that explains a miss, if there is one.
fn explanation(scenario: &Scenario, comparison: Comparison) -> Option<Assumption> {
    let assumptions = Prediction::of(scenario, Rates::NEVER).premises;
    let mut broken =
        assumptions.into_iter().filter(|checked| checked.broken.is_some()).map(|checked| checked.assumption);
    broken.find(|assumption| {
        allowance(*assumption, scenario).is_some_and(|(extra_us, restored)| {
            comparison.agrees(extra_us as f64) && Comparison::of(&restored).agrees(0.0)
        })
    })
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_failover_is_as_predicted_or_a_violated_assumption_explains_the_miss() {
    let (mut checked, mut misses) = (Vec::<(String, Scenario)>::new(), Vec::new());
    let only = std::env::var("PREDICTIONS").unwrap_or_default();
    let selected = subjects().filter(|(name, _)| only.split(',').any(|part| name.contains(part)));
    for (name, scenario) in sample_every(if only.is_empty() { 12 } else { 1 }, selected) {
        if let Some(reason) = skip(&scenario) {
            println!("{name:34} skipped: {reason:?}");
        } else if let Some((same, _)) = checked.iter().find(|(_, other)| *other == scenario) {
            println!("{name:34} the same system as {same}");
        } else {
            let comparison = Comparison::of(&scenario);
            let line = format!("{name:34} {comparison}");
            if comparison.agrees(0.0) {
                println!("{line}");
            } else if let Some(assumption) = explanation(&scenario, comparison) {
                println!("{line}; explained by {assumption:?}");
            } else {
                println!("{line}; WRONG");
                misses.push(line);
            }
            checked.push((name, scenario));
        }
    }
    assert!(!checked.is_empty(), "PREDICTIONS={only} matches no scenario with a failover");
    assert!(misses.is_empty(), "no violated assumption explains these misses:\n{}", misses.join("\n"));
}

#[test]
fn only_the_listed_scenarios_are_skipped() {
    let skipped: Vec<_> = subjects().filter_map(|(name, scenario)| Some((name, skip(&scenario)?))).collect();
    let skipped: Vec<_> = skipped.iter().map(|(name, reason)| (name.as_str(), *reason)).collect();
    let unlisted: Vec<_> = skipped.iter().filter(|entry| !SKIPPED.contains(entry)).collect();
    let measurable: Vec<_> = SKIPPED.iter().filter(|entry| !skipped.contains(entry)).collect();
    assert!(unlisted.is_empty() && measurable.is_empty(), "add to SKIPPED: {unlisted:?}; remove: {measurable:?}");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_violated_assumption_does_not_excuse_every_miss() {
    let scenario = built_in("frozen-lease");
    let real = Comparison::of(&scenario);
    assert_eq!(explanation(&scenario, real), Some(Assumption::ClientsMove));
    let timeout_us = scenario.clients.timeout_us as f64;
    for predicted_us in [Some(real.mean_us + timeout_us / 2.0), Some(real.mean_us - 2.0 * timeout_us), None] {
        assert_eq!(explanation(&scenario, Comparison { predicted_us, ..real }), None, "{predicted_us:?}");
    }
    // Manual failover is a violated assumption too, but the reaction time is part of the prediction.
    let too_short = Comparison { predicted_us: Some(real.mean_us - timeout_us / 2.0), ..real };
    assert_eq!(explanation(&built_in("operator-at-night"), too_short), None);
}

#[test]
fn a_synchronous_master_with_a_lease_stalls_as_predicted_when_a_standby_crashes() {
    let scenario =
        Design::named("patroni-sync").unwrap().scenario(&Requirements::default(), InjectedFault::StandbyThenMaster);
    let Model::Failover(chain) = Prediction::of(&scenario, Rates::NEVER).model else {
        panic!("expected a failover model")
    };
    // The prediction is the mean over two standbys, of which only the one that crashes here is synchronous.
    let predicted_s = 2.0 * chain.stall.expect("writes wait for the standby").1;
    let mut run = Run::new(&scenario, 1);
    let mut recorder = MetricsRecorder::new(run.world().config());
    run.start(&mut recorder);
    run.run_until(SimTime::from_us(55_000_000), &mut recorder);
    let [stall] = recorder.outages().iter().collect::<Vec<_>>()[..] else { panic!("only the standby has crashed") };
    let observed_s = stall.outage_us(run.now()) as f64 / 1e6;
    assert!((observed_s / predicted_s - 1.0).abs() < 0.1, "predicted {predicted_s} s, observed {observed_s} s");
}

/// Applies a preset to a scenario document.
fn with_preset(name: &str, document: &Value) -> Scenario {
    let timing = timings().iter().find(|timing| timing.name == name).expect("a preset");
    parse(&to_text(&timing.over(document))).expect("a valid scenario")
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn predictions_for_hashicorp_raft_include_the_wait_for_a_majority() {
    let leader_crash = parse(preset("leader-crash").expect("a built-in scenario").json).expect("a valid scenario");
    for (members, pre_vote) in [(3, true), (3, false), (5, false)] {
        let mut scenario = with_preset("hashicorp-raft", &to_value(&leader_crash));
        scenario.faults.scheduled.clear();
        scenario.clients.timeout_us = 100_000;
        let Setup::Cluster(cluster) = &mut scenario.system else { panic!("expected a cluster") };
        cluster.members = members;
        let Manager::Etcd(etcd) = &mut cluster.manager else { panic!("expected Raft") };
        etcd.pre_vote = pre_vote;
        let runs = measure_all(&scenario, 1..61, 2);
        let mean_us = runs.iter().map(|run| run.outage_us.expect("a new leader") as f64).sum::<f64>() / 60.0;
        let predicted_us = Prediction::of(&scenario, Rates::NEVER).failover_us().expect("a failover");
        // Failovers have a standard deviation of 0.5 s, so the mean of 60 has a standard error of 65 ms.
        assert!((predicted_us - mean_us).abs() < 200_000.0, "{members}, {pre_vote}: {predicted_us} and {mean_us}");
    }
}

#[test]
fn a_stop_is_not_compared_with_the_prediction_for_a_crash() {
    let observed = |action: &str| {
        let fault = json!({ "at_us": 10_500_000, "do": { action: { "on": "master" } } });
        let scenario = with_preset("keepalived", &json!({ "version": 1, "faults": { "scheduled": [fault] } }));
        let mut run = Run::new(&scenario, 1);
        let mut recorder = MetricsRecorder::new(run.world().config());
        run.start(&mut recorder);
        run.run_until(SimTime::from_us(40_000_000), &mut recorder);
        Observed::of(&recorder, run.now()).failovers
    };
    assert_eq!((observed("stop"), observed("machine_crash")), (0, 1));
}
