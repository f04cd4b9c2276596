//! Each fallback answers requests that would fail without it, and is counted by itself.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_systems::ha::service::{Failure, FallbackKind};
use serde_json::{Value, json};

use super::Lab;
use super::small::small;

/// Runs a service for a second, and for five more after a fault.
fn after(fault: &Action, service: &Value, fallbacks: &Value) -> Lab {
    let fallbacks = json!({"service": {"app": {"fallbacks": fallbacks}}});
    let mut lab = small(&[service.clone(), fallbacks]);
    lab.wait(1).act(fault).trace_to_the_end(5);
    lab
}

fn counts(lab: &Lab) -> Vec<(FallbackKind, u64)> {
    lab.total().fallbacks().collect()
}

#[test]
fn expired_entries_answer_the_reads_that_the_database_fails() {
    for coalesce in [false, true] {
        let cache = json!({"service": {"cache": {"items": 5, "ttl_us": 1_000_000, "coalesce": coalesce}}});
        let fault = Action::Gray { on: Target::Node(0), hang: true };
        let [without, with] = [false, true].map(|on| after(&fault, &cache, &json!({"stale_cache": on})));
        assert!(without.failed() > 150 && counts(&without).is_empty());
        assert_eq!((with.failed(), counts(&with)), (0, vec![(FallbackKind::StaleCache, without.failed())]));
    }
}

#[test]
fn requests_skip_a_dependency_that_fails() {
    let dependency = json!({"service": {"dependency": {"share_permille": 400}}, "clients": {"read_permille": 500}});
    let fault = Action::Gray { on: Target::Dependency, hang: false };
    let [without, with] = [false, true].map(|on| after(&fault, &dependency, &json!({"skip_dependency": on})));
    assert!((70..130).contains(&without.failed()) && counts(&without).is_empty(), "40% of 250 requests");
    assert_eq!((with.failed(), counts(&with)), (0, vec![(FallbackKind::SkippedDependency, without.failed())]));
}

#[test]
fn read_only_mode_keeps_the_workers_free_for_reads_and_ends() {
    let service = json!({
        "service": {"app": {"worker": {"servers": 8, "queue": 0}, "database": {"timeout_us": 500_000}}},
        "clients": {"read_permille": 500},
    });
    let fault = Action::SlowDisk { on: Target::Node(0), permille: 1_000_000 };
    let without = after(&fault, &service, &json!({}));
    let mut with = after(&fault, &service, &json!({"read_only_us": 10_000_000}));
    let reads_failed = [&without, &with].map(|lab| lab.metrics().reads.failed);
    assert!(reads_failed[0] > 30 && reads_failed[1] < 10, "{reads_failed:?}");
    assert!(matches!(counts(&with)[..], [(FallbackKind::ReadOnly, 80..)]), "{:?}", counts(&with));
    assert!(with.failures(Target::App(0), Failure::ReadOnly) > 80);
    with.act(&Action::SlowDisk { on: Target::Node(0), permille: 1_000 }).act(&Action::Load { permille: 1_000 });
    let before = (with.failed(), counts(&with));
    assert_eq!((with.wait(2).failed(), counts(&with)), before);
}
