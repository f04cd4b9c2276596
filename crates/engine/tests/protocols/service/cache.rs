//! The cache: expiry, popularity, lost nodes and the remedies for a stampede. Lost writes and stale reads reach the clients.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::LocalTime;
use ha_lab_systems::ha::message::OpKind;
use ha_lab_systems::ha::note::Outcome;
use ha_lab_systems::ha::service::Note;
use serde_json::{Value, json};

use super::Lab;
use super::small::small;

const SECOND: u64 = 1_000_000;

/// Starts a service with 200 reads per second. Unless `cache` says otherwise, its items are equally popular and don't expire.
fn with_cache(cache: &Value) -> Lab {
    let usual = json!({"skew_permille": 0, "ttl_us": 3_600 * SECOND, "start": "preloaded"});
    small(&[
        json!({"service": {"cache": usual}, "clients": {"mean_gap_us": 5_000}}),
        json!({"service": {"cache": cache}}),
    ])
}

/// Runs for some seconds, and returns the number of calls to the database in them.
fn database_calls(lab: &mut Lab, seconds: u64) -> usize {
    lab.trace(seconds).calls(&[lab.id(Target::Node(0))])
}

/// An item with a rate of λ misses once per TTL + 1/λ on average.
#[test]
fn the_miss_rate_follows_from_the_ttl_and_the_popularity() {
    for (skew, ttl_s) in [(0, 1), (0, 4), (1, 1), (2, 1)] {
        let weights: Vec<f64> = (1..=100_u32).map(|rank| 1.0 / f64::from(rank.pow(skew))).collect();
        let total: f64 = weights.iter().sum();
        let expected: f64 = weights.iter().map(|weight| 40.0 / (ttl_s as f64 + total / (200.0 * weight))).sum();
        let cache = json!({"items": 100, "skew_permille": 1_000 * skew, "ttl_us": ttl_s * SECOND, "start": "steady"});
        let misses = database_calls(with_cache(&cache).wait(8), 40) as f64;
        assert!(
            (misses / expected - 1.0).abs() < 0.08,
            "skew {skew}, TTL {ttl_s} s: {misses} misses, not {expected:.0}"
        );
    }
}

#[test]
fn a_cold_cache_reads_each_item_once() {
    let mut lab = with_cache(&json!({"items": 50, "start": "cold", "coalesce": true}));
    // A lookup can miss just before another request fills the entry.
    assert!(matches!([0; 2].map(|_| database_calls(&mut lab, 4)), [50..=52, 0]));
}

#[test]
fn a_lost_node_moves_most_items_with_modulo_but_only_its_own_on_a_ring() {
    let [modulo, ring] = ["modulo", "consistent"].map(|hashing| {
        let mut lab = with_cache(
            &json!({"nodes": 4, "items": 120, "hashing": hashing, "coalesce": true, "eject_us": 60 * SECOND}),
        );
        assert_eq!(database_calls(&mut lab, 1), 0);
        let own = lab.node(Target::Cache(3)).cache().unwrap().entries(LocalTime::default());
        let moved = database_calls(lab.act(&Action::ProcessCrash { on: Target::Cache(3) }), 8);
        assert_eq!(lab.failed(), 0);
        (own, moved)
    });
    // The call that finds the node dead adds one read.
    assert!(modulo.0 == 30 && (90..=91).contains(&modulo.1), "{modulo:?}");
    assert!((15..45).contains(&ring.0) && (ring.0..=ring.0 + 1).contains(&ring.1), "{ring:?}");
}

#[test]
fn ttl_jitter_spreads_the_expiry_of_entries_that_were_loaded_together() {
    let [together, spread] = [0, 500].map(|jitter| {
        let mut lab = with_cache(&json!({"items": 60, "ttl_us": 10 * SECOND, "ttl_jitter_permille": jitter}));
        (0..12).map(|_| database_calls(&mut lab, 1)).max().unwrap()
    });
    assert!(together >= 55 && spread <= 22, "the busiest second has {together} and {spread} calls");
}

#[test]
fn coalescing_sends_one_read_per_item_and_app_server() {
    let [separate, coalesced] = [false, true].map(|coalesce| {
        let cache = json!({"items": 1, "start": "cold", "coalesce": coalesce});
        let mut lab = small(&[json!({
            "system": {"single_node": {"read_us": 80_000}},
            "service": {"app": {"nodes": 2}, "cache": cache},
            "clients": {"mean_gap_us": 5_000},
        })]);
        (database_calls(&mut lab, 3), lab.failed())
    });
    assert!(separate.0 >= 10, "{separate:?}");
    assert_eq!(coalesced, (2, 0));
}

#[test]
fn a_restarted_node_loads_its_popular_items_before_it_serves() {
    let [cold, warmed] = [0, 30].map(|items| {
        let cache =
            json!({"items": 40, "skew_permille": 1_000, "warm_up_items": items, "eject_us": 0, "coalesce": true});
        let mut lab = with_cache(&cache);
        lab.wait(1).act(&Action::ProcessCrash { on: Target::Cache(0) }).act(&Action::Restart { on: Target::Cache(0) });
        let loaded = lab.trace(15).service_notes().find(|note| matches!(note, Note::CacheWarm { .. }));
        assert_eq!(lab.failed(), 0);
        (loaded.is_some(), lab.total().calls_to(&[lab.id(Target::Cache(0))]).misses)
    });
    assert!(!cold.0 && cold.1 >= 40 && warmed.0 && warmed.1 <= 11, "{cold:?}, {warmed:?}");
}

#[test]
fn a_lost_invalidation_causes_stale_reads_until_the_entry_expires() {
    let cache = json!({"items": 5, "ttl_us": 5 * SECOND, "start": "preloaded", "eject_us": SECOND, "call": {"timeout_us": 50_000}});
    let mut lab =
        small(&[json!({"service": {"app": {"nodes": 2}, "cache": cache}, "clients": {"read_permille": 900}})]);
    assert_eq!(lab.wait(5).metrics().reads.stale, 0);
    let (from, to) = (Target::App(0), Target::Cache(0));
    let stale = lab.act(&Action::Cut { from, to, both_ways: true }).wait(10).metrics().reads.stale;
    assert!(stale > 10, "{stale}");
    let stale = lab.act(&Action::Heal).wait(7).metrics().reads.stale;
    assert_eq!(lab.wait(5).metrics().reads.stale, stale);
}

#[test]
fn the_lost_writes_are_those_that_clients_saw_succeed_and_the_new_master_lacks() {
    let mut lab = small(&[json!({
        "system": {"master_standby": {"replication": {"mode": "async"}}},
        "service": {"load_balancers": {}, "cache": {}},
        "clients": {"read_permille": 500},
    })]);
    let mut requests = lab.trace_to_the_end(1).requests();
    for standby in [1, 2] {
        lab.act(&Action::Cut { from: Target::Node(0), to: Target::Node(standby), both_ways: true });
    }
    let mut trace = lab.act(&Action::Load { permille: 1_000 }).trace(1);
    trace.0.extend(lab.act(&Action::MachineCrash { on: Target::Node(0) }).trace_to_the_end(10).0);
    requests.extend(trace.requests());
    let log = lab.node(Target::Master).log().unwrap();
    let acknowledged =
        requests.iter().filter(|request| (request.kind, request.outcome) == (OpKind::Write, Outcome::Done));
    let lost =
        acknowledged.filter(|write| log.get(write.version.index).and_then(|entry| entry.request) != Some(write.id));
    let lost = lost.count() as u64;
    assert!(lost > 10, "{lost}");
    assert_eq!(lab.metrics().writes.lost, lost);
}
