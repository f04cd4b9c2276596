//! Where pods are placed, and why they stay Pending.

use ha_lab_systems::ha::kubernetes::Unschedulable;

use super::lab::Lab;

#[test]
fn a_run_starts_with_all_replicas_ready_and_spread() {
    let mut lab = Lab::loaded("kubernetes: 3\napp: {replicas: 7, startup: 1m, readinessProbe: on, livenessProbe: on}");
    assert_eq!((lab.until(40).per_node(), lab.least_ready, lab.failed_percent(0..40)), (vec![3, 2, 2], 7, 0));
    assert_eq!(lab.trace.notes, []);
}

#[test]
fn a_pod_prefers_an_empty_zone() {
    let mut lab = Lab::idle("kubernetes: 4\nzones: 2\napp: 1");
    assert_eq!(lab.act("cordon node-2").act("scale app to 2").until(1).per_node(), [1, 0, 0, 1]);
}

#[test]
fn a_pod_is_pending_until_a_node_can_take_it() {
    for (scenario, why) in [
        ("kubernetes: 1\napp: 1", Unschedulable::NoNode),
        ("kubernetes: {nodes: 2, maxPods: 2}\napp: 3", Unschedulable::NoRoom),
        ("kubernetes: 2\napp: {replicas: 2, podAntiAffinity: node}", Unschedulable::AntiAffinity),
        ("kubernetes: 2\napp: {replicas: 2, topologySpread: {maxSkew: 1}}", Unschedulable::Spread),
    ] {
        let mut lab = Lab::idle(scenario);
        let pods = &lab.act("drain node-1").until(60).cluster().pods;
        assert_eq!(pods.iter().filter_map(|pod| pod.unschedulable).collect::<Vec<_>>(), [why]);
        assert_eq!(lab.act("uncordon node-1").until(61).ready(), lab.cluster().replicas);
    }
}

#[test]
fn anti_affinity_by_zone_leaves_nodes_empty() {
    let lab = Lab::idle("kubernetes: 4\nzones: 2\napp: {replicas: 3, podAntiAffinity: zone}");
    assert_eq!((lab.per_node(), lab.unscheduled()), (vec![1, 1, 0, 0], 1));
}

#[test]
fn pods_dont_move_back_to_an_empty_node() {
    let mut lab = Lab::idle("kubernetes: 2\napp: 4");
    assert_eq!(lab.act("drain node-1").until(10).act("uncordon node-1").until(600).per_node(), [0, 4]);
}
