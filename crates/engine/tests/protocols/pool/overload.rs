//! Capacity and overload.

use ha_lab_engine::scenario::{Action, RetryBudget, Service, WarmUp};
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::pool::inspect::{Pressure, load};
use ha_lab_systems::measure::Cause;

use super::{Builder, MS, Observed, S, builder, crash, node, restart};

/// Four nodes with two servers of 40 ms each: a capacity of 200 requests per second, and a load of 149.
fn near_the_limit(budget: Option<RetryBudget>, seed: u64) -> Builder {
    let mut builder = builder().with(|pool| {
        pool.nodes = 4;
        (pool.worker.service_us, pool.worker.service) = (40 * MS, Service::Exponential);
        pool.worker.queue = 40;
        pool.balancer.timeout_us = 5 * S;
    });
    builder.0.seed = seed;
    builder.0.clients.mean_gap_us = Some(13_400);
    builder.0.clients.attempts = 4;
    builder.0.clients.retry_budget = budget;
    builder
}

fn done_at_the_end(observed: &Observed) -> u64 {
    let (done, failed) = observed.ended(35_000, 40_000);
    (done * 100 / (done + failed).max(1)) as u64
}

#[test]
fn losing_a_node_causes_a_lasting_retry_storm_unless_there_is_a_retry_budget() {
    for seed in 1..=5 {
        let storm = |budget| near_the_limit(budget, seed).at(5_000, crash(0)).at(15_000, restart(0)).run(40_000);
        let storm_without = storm(None);
        let one_less = storm_without.ended(0, 5_000);
        assert_eq!(one_less.1, 0, "seed {seed}: no request fails before the crash");
        assert!(done_at_the_end(&storm_without) < 60, "seed {seed}: {} %", done_at_the_end(&storm_without));
        let with = storm(Some(RetryBudget { share_permille: 100, burst: 10 }));
        assert!(done_at_the_end(&with) > 98, "seed {seed}: {} %", done_at_the_end(&with));
    }
}

#[test]
fn high_utilization_is_reported_before_a_cascade() {
    let observed = near_the_limit(None, 1).run(6_000);
    let load = load(observed.run.world()).expect("a balancer runs");
    assert!((640..800).contains(&load.permille), "three quarters busy: {load:?}");
    assert!(load.one_less_permille.is_some_and(|one_less| (850..1_060).contains(&one_less)), "{load:?}");
    assert!(load.pressure() >= Pressure::Tight);
    let calm = builder().run(6_000);
    assert_eq!(self::load(calm.run.world()).map(|load| load.pressure()), Some(Pressure::Calm));
}

#[test]
fn too_many_requests_are_an_overload_not_a_fault() {
    let mut builder = near_the_limit(None, 1).at(5_000, Action::Load { permille: 2_000 });
    builder.0.clients.attempts = 1;
    let observed = builder.at(8_000, Action::Load { permille: 1_000 }).run(16_000);
    let outage = observed.recorder.outages().first().expect("twice the load is too much");
    assert_eq!(outage.cause, Cause::Overload, "{outage:?}");
    let (done, failed) = observed.ended(12_000, 16_000);
    assert!(failed * 20 < done, "without retries the outage ends with the load: {done} done, {failed} failed");
}

#[test]
fn a_full_queue_rejects_requests_at_once() {
    let builder = builder().with(|pool| {
        (pool.nodes, pool.worker.service_us, pool.worker.queue) = (1, 100 * MS, 4);
        pool.balancer.timeout_us = 5 * S;
    });
    let mut max_queued = 0;
    let observed = builder.run_while(4_000, |observed| {
        let worker = observed.worker(0).expect("the worker is running");
        assert!(worker.busy() <= 2 && worker.queued() <= 4, "{} {}", worker.busy(), worker.queued());
        assert!(worker.queued() == 0 || worker.busy() == 2, "no request waits while a server is free");
        max_queued = max_queued.max(worker.queued());
    });
    assert_eq!(max_queued, 4);
    assert!(observed.first(|note| matches!(note, Note::QueueFull { waiting: 4 })).is_some());
    // The capacity is 20 requests per second, and the load is 50. A served request waits for at most 4 others: 300 ms
    // plus latency.
    let (done, failed) = observed.ended(0, 4_000);
    assert!((70..=85).contains(&done) && failed > 60, "{done} done, {failed} failed");
    assert_eq!(
        observed
            .count(|note| matches!(note, Note::Finished { outcome: ha_lab_systems::ha::note::Outcome::Unknown, .. })),
        0
    );
}

#[test]
fn a_slow_machine_serves_slowly() {
    let slow =
        builder().with(|pool| pool.balancer.check = None).at(2_000, Action::Slow { on: node(0), permille: 30_000 });
    let observed = slow.run(5_000);
    assert_eq!(observed.ended(0, 2_000).1, 0);
    assert!(observed.ended(3_000, 5_000).1 > 10, "a service time of 600 ms exceeds the timeout");
    assert!(observed.worker(0).is_some_and(|worker| worker.busy() == 2 && worker.queued() > 0));
}

#[test]
fn a_cold_node_is_overloaded_without_slow_start() {
    let after_restart = |slow_start_us| {
        let mut builder = builder().with(|pool| {
            pool.worker.warm_up = Some(WarmUp { lasts_us: 3 * S, permille: 10_000 });
            pool.balancer.slow_start_us = slow_start_us;
            pool.balancer.timeout_us = 350 * MS;
        });
        builder.0.clients.mean_gap_us = Some(20 * MS);
        builder.at(2_000, crash(0)).at(3_000, restart(0)).run(10_000)
    };
    let (at_once, slowly) = (after_restart(0), after_restart(4 * S));
    assert!(at_once.ended(3_500, 10_000).1 > 10, "{:?}", at_once.ended(3_500, 10_000));
    assert_eq!(slowly.ended(3_500, 10_000).1, 0, "{:?}", slowly.ended(3_500, 10_000));
    let shares = slowly.shares(4_300, 5_300);
    assert!(shares[0] * 2 < shares[1], "few at first: {shares:?}");
    let shares = slowly.shares(8_500, 10_000);
    assert!(shares[0].abs_diff(shares[1]) <= 2, "then its share: {shares:?}");
}

#[test]
fn probes_queue_like_requests_but_use_no_capacity() {
    // One server, no queue, and a probe every 5 ms, which is more than the server could serve.
    let mut lone = builder().with(|pool| {
        (pool.nodes, pool.worker.servers, pool.worker.queue) = (1, 1, 0);
        pool.worker.service_us = 10 * MS;
    });
    lone.0.clients.client_groups = 1;
    lone.0.clients.probe_us = Some(5 * MS);
    lone.0.clients.mean_gap_us = None;
    let idle = lone.run(3_000);
    assert_eq!(idle.recorder.outages().len(), 0, "{:?}", idle.recorder.outages());
    assert_eq!(idle.count(|note| matches!(note, Note::QueueFull { .. })), 0);
    assert_eq!(
        idle.balancer(0).map(ha_lab_systems::ha::pool::Balancer::sent_lately),
        Some(0),
        "probes don't count as load"
    );
    // When client requests are rejected, so are probes.
    lone.0.clients.mean_gap_us = Some(2 * MS);
    let busy = lone.run(3_000);
    assert_eq!(busy.recorder.outages().first().map(|outage| outage.started.us() < S), Some(true));
}
