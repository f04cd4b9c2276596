//! Checks that a system without faults serves every request, as long as its load is well below its capacity.

use ha_lab_engine::scenario::{Scenario, to_value};
use serde_json::Value;

use crate::description::Description;
use crate::generator::generate_healthy;
use crate::naive::{Log, SECOND};
use crate::search::{Findings, check_seeds, search};

const SERVED: &str = "without a fault and below capacity, every request is served";

/// The highest utilization that counts as well below capacity.
const MAX_UTILIZATION: f64 = 0.3;
/// An exponential service time exceeds this multiple of its mean once in millions of requests.
const TAIL: f64 = 15.0;

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_systems_without_faults_serve_everything() {
    search(78, generate_healthy, check, &[SERVED]);
}

/// The master of this seed has `min-replicas-to-write`, and counts its replicas before those in another zone have connected.
#[test]
fn a_generated_master_does_not_miss_its_replicas_at_the_start() {
    check_seeds(&[946], generate_healthy, check, &[SERVED]);
}

fn check(_: &Description, scenario: &Scenario, findings: &mut Findings) {
    if has_room(scenario) {
        let log = Log::of(scenario);
        // A follower of an ensemble refuses reads until it has first heard from the leader.
        let from_us = if scenario.clients.reads_anywhere { SECOND } else { 0 };
        let bad: Vec<_> =
            log.sent_in(from_us..scenario.until_us).iter().filter(|request| log.is_bad(request)).collect();
        findings
            .require(SERVED, bad.is_empty(), || format!("{} failed, from {:?} to {:?}", bad.len(), bad[0], bad.last()));
    }
}

/// The time that a call takes.
#[derive(Clone, Copy)]
struct Latency {
    mean_us: f64,
    longest_us: f64,
}

/// Whether every tier has capacity to spare, and every timeout is longer than what it waits for. It goes from the
/// database to the clients, and overestimates each time.
fn has_room(scenario: &Scenario) -> bool {
    let document = to_value(scenario);
    let number = |value: &Value| value.as_f64().unwrap_or(0.0);
    let (network, clients, service) = (&scenario.network, &scenario.clients, &document["service"]);
    let rate_per_us = clients.mean_gap_us.map_or(0.0, |gap_us| f64::from(clients.client_groups) / gap_us as f64);
    let zones_us = network.geography.as_ref().map_or(0, |zones| zones.between_zones_us.max(zones.between_regions_us));
    let trip_us = (network.between_nodes.hi_us + zones_us) as f64;
    // The first call on a connection takes two more trips.
    let call = |callee: Latency| Latency {
        mean_us: callee.mean_us + 2.0 * trip_us,
        longest_us: callee.longest_us + 4.0 * trip_us,
    };
    let mut has_room = network.loss_ppm == 0 && stores_writes(&document);
    let mut fits = |slots: f64, busy_us: f64| has_room &= rate_per_us * busy_us <= MAX_UTILIZATION * slots;
    let mut waits = Vec::new();
    let mut serve = |worker: &Value, nodes: f64, calls: Latency| {
        let (servers, service_us) = (number(&worker["servers"]), number(&worker["service_us"]));
        // Balancing may be uneven, or prefer one zone, so one machine has to be enough.
        fits(servers.min(nodes), service_us + calls.mean_us);
        if number(&worker["queue"]) < 10.0 || !worker["shed_after_us"].is_null() {
            fits(0.0, 1.0);
        }
        Latency { mean_us: service_us + calls.mean_us, longest_us: TAIL * service_us + calls.longest_us }
    };
    let none = Latency { mean_us: 0.0, longest_us: 0.0 };
    let (options, is_pool) = (system_options(&document), !scenario.shape().stores_data);
    let has_no_database = scenario.layout().data.is_empty();
    let mut latency = if has_no_database {
        none
    } else if is_pool {
        serve(&options["worker"], f64::MAX, none)
    } else {
        // A write waits for the master's disk and a standby's, and passes a router.
        let write_us = number(&options["write_us"]) + 3.0 * scenario.machines.sync_us as f64;
        serve(&serde_json::json!({ "servers": 1, "queue": 10, "service_us": options["write_us"] }), 1.0, none);
        call(call(Latency { mean_us: write_us, longest_us: 3.0 * write_us }))
    };
    let mut balancer = &options["balancer"];
    if !service.is_null() {
        if !has_no_database {
            latency = call(latency);
            waits.push((&service["app"]["database"], latency));
        }
        for (tier, policy) in [("dependency", &service["dependency"]["call"]), ("cache", &service["cache"]["call"])] {
            if !policy.is_null() {
                let worker = &service[tier]["worker"];
                let took = call(if worker.is_null() { none } else { serve(worker, f64::MAX, none) });
                waits.push((policy, took));
                latency = Latency {
                    mean_us: latency.mean_us + took.mean_us,
                    longest_us: latency.longest_us + took.longest_us,
                };
            }
        }
        latency = serve(&service["app"]["worker"], number(&service["app"]["connections"]), latency);
        if scenario.kubernetes().is_some() {
            // The Service is one more hop.
            latency = call(latency);
        }
        balancer = &service["load_balancers"];
    }
    if !balancer.is_null() {
        latency = call(latency);
        waits.push((balancer, latency));
    }
    let to_clients_us =
        4.0 * (network.to_clients.hi_us + zones_us) as f64 * if scenario.ingress.is_some() { 2.0 } else { 1.0 };
    waits.push((&document["clients"], Latency { longest_us: latency.longest_us + to_clients_us, ..latency }));
    let is_patient = |(policy, latency): &(&Value, Latency)| {
        ["timeout_us", "deadline_us"].iter().filter_map(|key| policy[key].as_f64()).all(|us| us >= latency.longest_us)
    };
    has_room && waits.iter().all(is_patient) && !has_limit(&document)
}

/// Returns the options of the scenario's system.
fn system_options(document: &Value) -> &Value {
    document["system"].as_object().and_then(|system| system.values().next()).expect("a system has options")
}

/// Whether the system can acknowledge a write at all. Strict replication never does with a single copy.
fn stores_writes(document: &Value) -> bool {
    let options = system_options(document);
    let standbys = options["standbys"]
        .as_u64()
        .zip(options["never_promoted"].as_u64().or(Some(0)))
        .map(|(all, never)| all - never);
    options["data"]["workers"]["copies"] != 1 && standbys != Some(0)
}

/// Whether a rate limit or a bulkhead may reject a burst.
fn has_limit(value: &Value) -> bool {
    let is_limit = |key: &str| ["rate_limit", "bulkhead", "max_connections"].contains(&key);
    value
        .as_object()
        .is_some_and(|fields| fields.iter().any(|(key, value)| is_limit(key) && !value.is_null() || has_limit(value)))
}
