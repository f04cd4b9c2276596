//! Refused connections, graceful shutdown and objectives, on every route from clients to servers.

use std::path::Path;

use ha_lab_engine::lesson::{Assertion, Bounds, Condition, Metric};
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Run, Scenario, parse};
use ha_lab_sim::{Event, SimTime, Sink, Status};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::note::{Note, Outcome};
use ha_lab_test_support::cli;
use serde_json::{Value, json};

const MS: u64 = 1_000;
const S: u64 = 1_000_000;

/// A system with 40 writes per second that clients do not retry, and no probe.
fn document(system: &Value, faults: &[(u64, &str, &Value)]) -> Value {
    let scheduled =
        faults.iter().map(|(at_s, action, on)| json!({ "at_us": at_s * S, "do": { *action: { "on": on } } }));
    let mut document = json!({
        "version": 1,
        "until_us": 20 * S,
        "clients": { "sites": 1, "mean_gap_us": 25 * MS, "read_permille": 0, "attempts": 1, "canary_us": null },
        "faults": { "scheduled": scheduled.collect::<Vec<_>>() },
    });
    document.as_object_mut().unwrap().extend(system.as_object().unwrap().clone());
    document
}

fn scenario(document: &Value) -> Scenario {
    parse(&document.to_string()).unwrap_or_else(|problems| panic!("{problems}"))
}

fn pool(balancer: &Value) -> Value {
    json!({ "system": { "pool": { "balancer": balancer, "worker": { "servers": 16 } } } })
}

fn proxied(proxies: u8) -> Value {
    json!({ "system": { "single_node": {} }, "router": { "proxy": { "proxies": proxies } } })
}

fn sharded() -> Value {
    json!({ "system": { "cluster": { "data": { "workers": { "shards": 1, "copies": 1 } } } } })
}

/// The outcomes of a run's requests, and the times at which processes exited.
#[derive(Default)]
struct Observed {
    outcomes: Vec<(u64, Outcome)>,
    exits: Vec<u64>,
}

impl Sink<Ha> for Observed {
    fn event(&mut self, at: SimTime, _: u64, event: &Event<Ha>) {
        match *event {
            Event::Note { note: Note::Finished { outcome, .. }, .. } => self.outcomes.push((at.us(), outcome)),
            Event::Machine { status: Status::Crashed, .. } => self.exits.push(at.us()),
            _ => {}
        }
    }
}

impl Observed {
    fn of(document: &Value, seed: u64) -> Self {
        let scenario = scenario(document);
        let (mut run, mut observed) = (Run::new(&scenario, seed), Self::default());
        run.start(&mut observed);
        run.run_until(SimTime::from_us(scenario.until_us), &mut observed);
        observed
    }

    fn count(&self, wanted: Outcome, after_us: u64) -> usize {
        self.outcomes.iter().filter(|(at, outcome)| *outcome == wanted && *at > after_us).count()
    }
}

#[test]
fn a_refused_write_has_failed_on_every_route() {
    let direct = json!({ "system": { "single_node": {} }, "router": "discovery" });
    for system in [direct, proxied(1), pool(&json!({ "retries": null })), sharded()] {
        let mut document = document(&system, &[(5, "process_crash", &json!({ "node": 0 }))]);
        // End the run before the shard's lease expires: the gateway then gives up on connections that are still opening.
        document["until_us"] = json!(12 * S);
        let observed = Observed::of(&document, 1);
        // By then the writes that were in progress during the crash have been answered.
        let after_us = 5 * S + 700 * MS;
        assert!(observed.count(Outcome::Failed, after_us) > 0, "{system}");
        assert_eq!(observed.count(Outcome::Unknown, after_us), 0, "{system}");
    }
}

#[test]
fn a_stopped_worker_finishes_its_requests_and_a_killed_one_does_not() {
    for retries in [json!({ "budget": null }), json!({ "budget": null, "only_failed_connections": true })] {
        let system = pool(&json!({ "retries": retries }));
        let run = |action, seed| Observed::of(&document(&system, &[(5, action, &json!({ "node": 0 }))]), seed);
        for seed in 0..10 {
            let stopped = run("stop", seed);
            assert_eq!((stopped.count(Outcome::Unknown, 0), stopped.count(Outcome::Failed, 0)), (0, 0), "seed {seed}");
            assert!(matches!(stopped.exits[..], [at] if at < 6 * S), "seed {seed}: {:?}", stopped.exits);
        }
        assert!((0..10).any(|seed| run("process_crash", seed).count(Outcome::Unknown, 0) > 0));
    }
}

#[test]
fn a_stopped_balancer_or_proxy_leaves_no_write_unknown() {
    let (balancer, proxy) = (json!({ "balancer": 0 }), json!({ "proxy": 0 }));
    for (system, target) in [(pool(&json!({})), &balancer), (sharded(), &balancer), (proxied(1), &proxy)] {
        let run = |action, seed| Observed::of(&document(&system, &[(5, action, target)]), seed);
        for seed in 0..10 {
            let stopped = run("stop", seed);
            assert_eq!(stopped.count(Outcome::Unknown, 0), 0, "{system}, seed {seed}");
            assert!(matches!(stopped.exits[..], [at] if at < 7 * S), "{system}, seed {seed}: {:?}", stopped.exits);
        }
        assert!((0..10).any(|seed| run("process_crash", seed).count(Outcome::Unknown, 0) > 0), "{system}");
    }
}

#[test]
fn clients_move_to_the_other_balancer_or_proxy_when_one_is_stopped() {
    for (system, target) in [(pool(&json!({ "balancers": 2 })), "balancer"), (proxied(2), "proxy")] {
        let mut document = document(&system, &[(5, "stop", &json!({ target: 0 }))]);
        document["clients"]["attempts"] = json!(2);
        let observed = Observed::of(&document, 1);
        assert_eq!(observed.count(Outcome::Done, 0), observed.outcomes.len(), "{system}");
    }
}

#[test]
fn shutdown_waits_no_longer_than_the_grace_period() {
    let system = pool(&json!({ "timeout_us": 100 * S }));
    let mut document =
        document(&system, &[(4, "freeze", &json!({ "node": 0 })), (5, "stop", &json!({ "balancer": 0 }))]);
    document["until_us"] = json!(40 * S);
    assert_eq!(Observed::of(&document, 1).exits, [35 * S]);
}

/// Runs `halab` on a scenario file, and returns its text and its JSON.
fn halab(command: &[&str], name: &str, document: &Value) -> (String, Value) {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("{name}.json"));
    std::fs::write(&path, document.to_string()).expect("a file for the test");
    let arguments = [command, &[path.to_str().unwrap()]].concat();
    let json = cli::prints(&[&arguments[..], &["--json"]].concat());
    (cli::prints(&arguments), serde_json::from_str(&json).expect("JSON"))
}

#[test]
fn the_haproxy_preset_applies_to_a_pool() {
    let mut document = document(
        &json!({ "system": { "pool": { "nodes": 2, "worker": { "servers": 16 } } } }),
        &[(5, "process_crash", &json!({ "node": 0 }))],
    );
    // Clients outwait HAProxy's three retries, one second apart.
    document["clients"]["timeout_us"] = json!(10 * S);
    let (_, report) = halab(&["run", "--timings", "haproxy"], "haproxy-pool", &document);
    // Half of 40 writes per second fail until three checks, two seconds apart, have failed.
    let failed = report["writes"]["failed"].as_u64().unwrap();
    assert!((70..140).contains(&failed), "{failed}");
}

#[test]
fn an_objective_that_the_requests_miss_is_missed_with_or_without_the_probe() {
    for probe_us in [Value::Null, json!(50 * MS)] {
        let mut document = document(&pool(&json!({ "retries": null })), &[(5, "process_crash", &json!({ "node": 0 }))]);
        document["clients"]["canary_us"] = probe_us;
        let (text, report) = halab(&["run"], "objective-missed", &document);
        assert_eq!(report["probes"]["downtime_us"], 0, "the probe sees no outage");
        assert!(text.contains("available: missed; recovery within 10 s: kept"), "{text}");
        assert_eq!(report["objective"]["results"], json!({ "availability": "missed", "rto": "kept", "rpo": "kept" }));
        let (text, study) = halab(&["study", "--runs", "3"], "objective-missed", &document);
        assert!(text.contains("available: missed in 3 of 3;"), "{text}");
        let counts = &study["summary"]["objective"]["results"]["availability"];
        assert_eq!(*counts, json!({ "kept": 0, "missed": 3, "not_measured": 0 }));
    }
}

#[test]
fn an_objective_is_kept_only_if_it_was_measured() {
    let results = |clients: Value, faults: &[(u64, &str, &Value)]| {
        let mut document = document(&json!({}), faults);
        document["clients"] = clients;
        let results = halab(&["run"], "objective-measured", &document).1["objective"]["results"].take();
        ["availability", "rto", "rpo"].map(|objective| results[objective].as_str().unwrap().to_owned())
    };
    assert_eq!(results(json!({}), &[]), ["kept"; 3]);
    assert_eq!(results(json!({ "canary_us": null }), &[]), ["kept"; 3]);
    assert_eq!(results(json!({ "canary_us": null, "mean_gap_us": null }), &[]), ["not_measured"; 3]);
    let unfinished_failover = results(json!({}), &[(19, "process_crash", &json!("master"))]);
    assert_eq!(unfinished_failover, ["missed", "not_measured", "not_measured"]);
}

#[test]
fn a_goal_about_downtime_is_not_met_by_turning_off_the_probe() {
    let goal = Assertion { until: None, facts: vec![Condition::Within(Metric::Downtime, Bounds::exactly(0))] };
    for (probe_us, holds) in [(json!(50 * MS), true), (Value::Null, false)] {
        let mut player = Player::new(scenario(&json!({ "version": 1, "clients": { "canary_us": probe_us } })));
        player.play(SimTime::from_us(5 * S), || false);
        assert_eq!(goal.judge(&player)[0].holds, holds);
    }
}
