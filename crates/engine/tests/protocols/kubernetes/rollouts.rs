//! Rollouts and scaling.

use ha_lab_systems::ha::limits::Limit;

use super::lab::Lab;

/// Returns a Deployment whose pods are ready after 1 s, and stop in 2 s.
fn deployment(settings: &str) -> Lab {
    Lab::idle(&format!(
        "kubernetes: 6\napp: {{startup: 900ms, readinessProbe: {{periodSeconds: 1}}, preStop: 2s, {settings}}}"
    ))
}

/// The numbers were measured twice on Kubernetes 1.34.3, with stand-in nodes.
#[test]
fn a_rolling_update_has_the_measured_pod_counts() {
    for (settings, least_ready, most_pods, stuck_at) in [
        ("replicas: 3", 3, 4, [3, 1]),
        ("replicas: 4", 3, 5, [3, 2]),
        ("replicas: 4, maxSurge: 0, maxUnavailable: 1", 3, 4, [3, 1]),
        ("replicas: 4, maxSurge: 100%, maxUnavailable: 0", 4, 8, [4, 4]),
        ("replicas: 3, maxSurge: 0, maxUnavailable: 25%", 2, 3, [2, 1]),
    ] {
        for release in ["working", "crashing", "failing"] {
            let mut lab = deployment(settings);
            lab.act(&format!("rollout {release}")).until(60);
            let end = if release == "working" { [0, lab.cluster().replicas] } else { stuck_at };
            assert_eq!((lab.least_ready, lab.most_pods), (least_ready, most_pods), "{settings}, {release}");
            assert_eq!((lab.per_version(), lab.terminating()), (end.to_vec(), 0), "{settings}, {release}");
            assert_eq!(lab.cluster().is_rolling_out, release != "working");
        }
    }
}

#[test]
fn undo_gives_the_previous_version_a_new_revision() {
    let mut lab = deployment("replicas: 4");
    lab.act("rollout crashing").until(30).act("rollout undo").until(40);
    assert_eq!((lab.per_version(), lab.least_ready, lab.cluster().current().revision), (vec![4, 0], 3, 3));
}

#[test]
fn without_a_readiness_probe_only_min_ready_seconds_stops_a_crashing_release() {
    for (seconds, pods) in [(0, [0, 3]), (10, [3, 1])] {
        let mut lab =
            Lab::idle(&format!("kubernetes: 3\napp: {{replicas: 3, startup: 3s, minReadySeconds: {seconds}}}"));
        assert_eq!(lab.act("rollout crashing").until(120).per_version(), pods);
    }
}

#[test]
fn min_ready_seconds_delays_each_step() {
    let mut lab = deployment("replicas: 3, minReadySeconds: 10");
    assert_eq!(lab.act("rollout").until(60).seconds("SuccessfulDelete"), [11, 22, 33]);
}

#[test]
fn recreate_waits_for_every_old_pod_even_on_a_dead_node() {
    let mut lab = deployment("replicas: 3, strategy: Recreate");
    assert_eq!((lab.act("rollout").until(10).seconds("SuccessfulCreate"), lab.least_ready), (vec![2; 3], 0));
    assert_eq!(lab.act("kill node-1").act("rollout").until(600).per_version(), [0, 0, 0]);
    assert_eq!(lab.act("restart node-1").until(700).per_version(), [0, 0, 3]);
}

#[test]
fn scaling_during_a_rollout_keeps_the_proportions() {
    for (settings, replicas, before, after) in [
        // 4.5 and 1.5: the larger replica set is rounded first.
        ("replicas: 3, maxSurge: 1, maxUnavailable: 0", 5, [3, 1], [5, 1]),
        // Between equals, the newer one grows, and the older one shrinks.
        ("replicas: 2, maxSurge: 2, maxUnavailable: 0", 3, [2, 2], [2, 3]),
        ("replicas: 3, maxSurge: 3, maxUnavailable: 0", 2, [3, 3], [2, 2]),
        ("replicas: 4, maxSurge: 2, maxUnavailable: 1", 3, [3, 3], [2, 3]),
    ] {
        let mut lab = deployment(settings);
        assert_eq!(lab.act("rollout failing").until(10).per_version(), before);
        assert_eq!(lab.act(&format!("scale app to {replicas}")).until(20).per_version(), after, "{settings}");
    }
}

#[test]
fn scaling_down_deletes_unready_pods_and_then_those_on_the_fullest_node() {
    let mut lab = deployment("replicas: 7");
    assert_eq!(lab.act("gray app-3").until(10).act("scale app to 6").until(20).per_node(), [2, 1, 0, 1, 1, 1]);
    assert_eq!(lab.act("scale app to 5").until(30).per_node(), [1, 1, 0, 1, 1, 1]);
}

#[test]
fn running_out_of_app_machines_is_reported_and_only_delays_a_rollout() {
    for (replicas, limits) in [(6, &[][..]), (9, &[Limit::Pods])] {
        let mut lab = Lab::idle(&format!("kubernetes: 3\napp: {{replicas: {replicas}, preStop: 20s}}"));
        assert_eq!(lab.act("rollout").until(100).per_version(), [0, replicas]);
        assert_eq!(lab.trace.recorder.reached_limits().iter().map(|reached| reached.limit).collect::<Vec<_>>(), limits);
    }
}
