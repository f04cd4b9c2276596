//! Tests of the search for weak spots.

use ha_lab_engine::scenario::timings::timings;
use ha_lab_engine::scenario::{parse, preset, to_text};
use ha_lab_sim::SimTime;
use serde_json::{Value, json};

use super::*;
use crate::comparison::simulate;
use crate::{IncrementalJob, JobResult, MergedResults, Scheduler, Task, WorkerMessage};

fn built_in(name: &str) -> Scenario {
    parse(preset(name).expect("a built-in scenario").json).expect("a valid scenario")
}

/// Returns a scenario on a LAN, with few requests and these fields.
fn on_lan(mut document: Value) -> Scenario {
    let latency = json!({ "lo_us": 200, "hi_us": 500 });
    document["version"] = json!(1);
    document["network"]["between_nodes"] = latency.clone();
    document["network"]["to_clients"] = latency;
    document["clients"] = json!({ "sites": 1, "mean_gap_us": 100_000, "canary_us": 100_000 });
    parse(&document.to_string()).expect("a valid scenario")
}

fn try_one(scenario: &Scenario, fault: Action) -> FaultRun {
    Batch::new(scenario, 1, vec![fault]).finish().pop().expect("the fault can be injected")
}

fn crash(scenario: &Scenario, on: Target) -> FaultRun {
    try_one(scenario, Action::MachineCrash { on })
}

#[test]
fn failures_that_return_whenever_nginx_tries_a_server_again_are_no_recovery() {
    let outcome = |fail_timeout: &str, attempts: u8| {
        let yaml = format!(
            "load_balancers: {{product: nginx, fail_timeout: {fail_timeout}, proxy_read_timeout: 1s, proxy_next_upstream: off}}\n\
             app: 3\nload: 10/s\nclients: {{attempts: {attempts}}}"
        );
        let scenario = ha_lab_engine::scenario::read(&yaml).expect("a valid scenario");
        try_one(&scenario, Action::Freeze { on: Target::Node(0) }).outcome
    };
    assert_eq!([outcome("30s", 1), outcome("5s", 1)], [Outcome::Degraded; 2]);
    assert!(outcome("30s", 3).ends_up(), "the clients' retries hide the failures");
}

#[test]
fn every_machine_zone_and_link_is_listed_except_clients_and_managed_ingress() {
    let zones = json!([[{ "load_balancer": 0 }], [{ "load_balancer": 1 }], [], [{ "site": 0 }]]);
    let with = |ingress: Value| {
        single_failures(&on_lan(json!({
            "system": { "single_node": {} },
            "router": "discovery",
            "ingress": ingress,
            "service": { "load_balancers": { "balancers": 2 }, "app": { "nodes": 1 } },
            "network": { "zones": zones, "geography": {} },
        })))
    };
    let faults = with(json!({ "dns": {} }));
    let (machines, others) = faults.split_at(8);
    assert!(
        machines
            .iter()
            .all(|fault| !matches!(machine_of(fault), None | Some(Target::Ingress | Target::ClientGroup(_))))
    );
    let links = [(0, 1), (0, 3), (1, 3)].map(|between| Action::CutZones { between });
    assert_eq!(others, [&[0, 1].map(|zone| Action::ZoneDown { zone })[..], &links].concat());
    let beside_keepalived = with(json!({ "keepalived": {} })).into_iter().filter(|fault| !faults.contains(fault));
    let expected = [0, 1].map(|index| Action::ServiceCrash { on: Target::LoadBalancer(index) });
    assert_eq!(beside_keepalived.collect::<Vec<_>>(), expected);
}

#[test]
fn the_only_proxy_is_a_single_point_of_failure_and_the_master_is_not() {
    let rows = rows(&measure(&built_in("crash"), 1..3, 2, &Progress::default()));
    let found: Vec<_> =
        rows.iter().map(|row| (row.worst().machine().expect("no zones"), row.worst().outcome)).collect();
    let expected = [(Target::Proxy(0), Outcome::Down), (Target::Node(0), Outcome::Recovers)];
    assert_eq!(found[..4], [expected[0], expected[0], expected[1], expected[1]]);
    assert!(found.len() == 8 && found[4..].iter().all(|(_, outcome)| *outcome == Outcome::Unaffected), "{found:?}");
    assert!(rows.iter().all(|row| row.runs().len() == 2));
    assert!(rows[2].worst().watched_us < 25_000_000, "the run ends soon after the recovery");
}

#[test]
fn identical_app_servers_get_one_verdict() {
    let scenario = on_lan(json!({ "service": { "load_balancers": {}, "app": { "nodes": 2 } } }));
    let mut runs = [Target::App(0), Target::App(1), Target::Node(2)].map(|on| crash(&scenario, on));
    runs[1].outcome = Outcome::Degraded;
    let sizes: Vec<_> =
        merged_rows(&scenario, &runs).iter().map(|row| (row.worst().outcome, row.runs().len())).collect();
    assert_eq!(sizes, [(Outcome::Degraded, 2), (Outcome::Unaffected, 1)]);
}

#[test]
fn a_replay_shows_what_was_measured() {
    let scenario = built_in("async-loss");
    let runs = measure(&scenario, 1..3, 2, &Progress::default());
    assert!(runs.iter().any(|run| run.recovery_us.is_some()));
    for run in runs {
        let replay = run.scenario(&scenario);
        assert_eq!(replay.validate(), Ok(()));
        let until = SimTime::from_us(replay.until_us);
        let (_, recorder) = simulate(&replay, until);
        let (metrics, share) = (recorder.strict_metrics(until), recorder.run_availability(until).expect("probes"));
        let failed = metrics.writes.failed + metrics.writes.unknown + metrics.reads.failed;
        let recovery_us = recorder.latest_incident(until).and_then(|incident| Some(incident.ended?.us() - run.at_us));
        let replayed = (share.all - share.good, failed, metrics.writes.lost, recovery_us);
        assert_eq!(replayed, (run.downtime_us, run.failed_requests, run.lost_writes, run.recovery_us), "{run:?}");
    }
}

#[test]
fn lasting_degradation_is_told_from_a_full_outage() {
    let with = |skip_dependency: bool| {
        on_lan(json!({
            "system": { "single_node": {} },
            "router": "discovery",
            "service": {
                "load_balancers": {},
                "app": { "worker": { "service_us": 1_000, "servers": 50 }, "fallbacks": { "skip_dependency": skip_dependency } },
                "cache": { "ttl_us": 3_600_000_000_u64, "call": { "timeout_us": 50_000 } },
                "dependency": { "worker": { "service_us": 1_000 }, "call": { "timeout_us": 50_000 } },
            },
        }))
    };
    let outcome = |on| crash(&with(false), on).outcome;
    assert_eq!(outcome(Target::LoadBalancer(0)), Outcome::Down);
    assert_eq!(outcome(Target::Node(0)), Outcome::WritesFail, "the cache still answers reads");
    assert_eq!(outcome(Target::Cache(0)), Outcome::Unaffected);
    let degraded = crash(&with(false), Target::Dependency);
    assert!(degraded.outcome == Outcome::Degraded && !degraded.outcome.is_single_point());
    assert!((200_000..400_000).contains(&degraded.failing_ppm), "30 % of the requests call it: {degraded:?}");
    assert_eq!(crash(&with(true), Target::Dependency).outcome, Outcome::Unaffected);
}

#[test]
fn the_window_covers_a_lease_that_expires_late() {
    let patroni = timings().iter().find(|timing| timing.name == "patroni").expect("a preset");
    let mut document = patroni.over(&json!({ "version": 1 }));
    document["system"]["master_standby"]["decision"]["manager"]["members"] = json!(1);
    let scenario = parse(&to_text(&document)).expect("a valid scenario");
    let failover = crash(&scenario, Target::Node(0));
    assert!(failover.recovery_us.is_some_and(|us| us > 20_000_000), "{failover:?}");
    let without_etcd = crash(&scenario, Target::Member(0));
    assert!(without_etcd.outcome.is_single_point(), "{without_etcd:?}");
    assert!(without_etcd.downtime_us + 5_000_000 < without_etcd.watched_us, "the master serves for a while");
}

#[test]
fn the_zone_with_the_majority_is_a_single_point_of_failure() {
    let zones = json!([[{ "node": 0 }, { "node": 1 }], [{ "node": 2 }]]);
    let scenario = on_lan(json!({
        "system": { "cluster": { "data": "through_the_log" } },
        "router": "discovery",
        "network": { "zones": zones, "geography": {} },
    }));
    let faults = [Action::ZoneDown { zone: 0 }, Action::ZoneDown { zone: 1 }];
    assert_eq!(faults.map(|fault| try_one(&scenario, fault).outcome.is_single_point()), [true, false]);
}

#[test]
fn a_cut_link_that_causes_a_split_brain_is_reported_although_the_service_stays_up() {
    let mut scenario = built_in("split-brain");
    scenario.network.zones =
        vec![vec![Target::Node(0), Target::ClientGroup(0)], vec![Target::Node(1), Target::ClientGroup(1)]];
    let run = try_one(&scenario, Action::CutZones { between: (0, 1) });
    assert!(run.split_brain && !run.outcome.is_lasting(), "{run:?}");
}

#[test]
fn failures_of_the_baseline_are_not_blamed_on_the_fault() {
    let scenario = on_lan(json!({
        "service": {
            "load_balancers": { "rate_limit": { "per_second": 8 } },
            "app": { "worker": { "service_us": 1_000 } },
        },
    }));
    let standby = crash(&scenario, Target::Node(2));
    assert!(standby.baseline_failing_ppm > 50_000, "{standby:?}");
    assert_eq!((standby.outcome, standby.downtime_us, standby.failed_requests), (Outcome::Unaffected, 0, 0));
    assert_eq!(crash(&scenario, Target::Node(0)).outcome, Outcome::Recovers);
    assert_eq!(crash(&scenario, Target::LoadBalancer(0)).outcome, Outcome::Down);
}

#[test]
fn jobs_in_any_order_give_the_same_runs() {
    let scenario = built_in("two-proxies");
    let whole = measure(&scenario, 4..6, 1, &Progress::default());
    let mut scheduler = Scheduler::new(Task::Faults { scenario: Box::new(scenario), seeds: 4..6 });
    let jobs: Vec<_> = std::iter::from_fn(|| scheduler.hand_out()).collect();
    assert_eq!(jobs.len(), 4);
    let mut sliced = IncrementalJob::new(jobs[0].1.clone());
    let first = std::iter::repeat_with(|| sliced.go_on()).flatten().next();
    assert_eq!(first, Some(JobResult::Faults(whole[..FAULTS_PER_JOB].to_vec())));
    for (number, job) in jobs.into_iter().rev() {
        let WorkerMessage::Answer(answer) = WorkerMessage::read(&WorkerMessage::to(&job.to_json()).to_json()) else {
            panic!("the job has a result")
        };
        scheduler.take(number, answer).expect("a result of this task");
    }
    assert_eq!(*scheduler.sum(), MergedResults::Faults(whole));
}
