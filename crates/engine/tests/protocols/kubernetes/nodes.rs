//! From a node's missed Lease to the eviction of its pods, and the rules that slow that down.

use ha_lab_systems::ha::kubernetes::inspect;

use super::lab::{Lab, read, without_clients};

/// Frequent renewals and rare checks make nodes that fail together `NotReady` in the same check.
const SIX_NODES: &str = "kubernetes: {nodes: 6, nodeLeaseDurationSeconds: 1}\napp: 6\n";

#[test]
fn a_node_is_not_ready_after_the_grace_period_and_evicted_after_the_toleration() {
    let scenario = without_clients(read("kubernetes: 3\napp: 4\nevents: [20s: kill node-1]"));
    for seed in 0..30 {
        let mut lab = Lab::start(scenario.clone(), seed);
        let node = lab.machine("node-1");
        let countdown_us = inspect::not_ready_in(lab.until(21).run.world(), node).unwrap();
        let not_ready = lab.until(400).seconds("NodeNotReady")[0];
        // The last renewal is up to 10 s old, and the check that sees it comes up to 5 s later.
        assert!((60..75).contains(&not_ready), "seed {seed}");
        assert_eq!(21 + countdown_us / 1_000_000, not_ready);
        assert_eq!(lab.seconds("Tainted"), [not_ready]);
        assert_eq!(lab.seconds("TaintManagerEviction"), [not_ready + 300; 2]);
        assert_eq!((lab.per_node(), lab.ready()), (vec![0, 2, 2], 4));
    }
}

#[test]
fn a_node_that_returns_within_the_toleration_keeps_its_pods() {
    for (toleration, down) in [("300", "200s"), ("null", "800s")] {
        let app = format!("{{replicas: 3, tolerationSeconds: {toleration}}}");
        let mut lab = Lab::idle(&format!("kubernetes: 3\napp: {app}\nevents: [1s: kill node-1 for {down}]"));
        assert_eq!((lab.until(900).count("Untainted"), lab.count("SuccessfulCreate"), lab.ready()), (1, 0, 3));
    }
}

#[test]
fn a_partitioned_nodes_pod_runs_until_its_kubelet_learns_of_the_eviction() {
    let mut lab = Lab::idle("kubernetes: 3\napp: 3");
    assert_eq!((lab.act("isolate node-1").until(400).ready(), lab.terminating()), (3, 1));
    assert!(lab.is_running("app-1"));
    assert_eq!((lab.act("heal").until(540).per_node(), lab.terminating()), (vec![0, 2, 1], 0));
    assert!(!lab.is_running("app-1"));
}

#[test]
fn a_pod_outlives_its_kubelet() {
    let mut lab = Lab::loaded("kubernetes: 2\napp: 2\nclients: {attempts: 1}");
    assert_eq!(lab.act("kill kubelet on node-1").until(60).ready(), 1);
    assert_eq!((lab.act("restart node-1").until(70).ready(), lab.failed_percent(0..70)), (2, 0));
}

#[test]
fn each_zone_taints_one_node_every_ten_seconds() {
    for (nodes, delays) in [("node-1 node-3 node-5", [0, 10, 20]), ("node-1 node-2 node-3", [0, 0, 10])] {
        let mut lab = Lab::idle(&format!("{SIX_NODES}zones: 2\nevents: [10s: kill {nodes}]"));
        let not_ready = lab.until(100).seconds("NodeNotReady")[0];
        assert_eq!(lab.seconds("Tainted"), delays.map(|delay| not_ready + delay));
    }
}

#[test]
fn evictions_pause_while_most_of_a_zone_is_not_ready() {
    let mut lab = Lab::idle(SIX_NODES);
    assert_eq!(lab.until(10).act("kill node-1 node-2 node-3 node-4").until(500).count("Tainted"), 1);
    let is_tainted = |lab: &Lab| lab.cluster().nodes.iter().map(|node| node.is_tainted).collect::<Vec<_>>();
    assert_eq!(is_tainted(lab.act("restart node-1").until(600)), [false, true, true, true, false, false]);
}

#[test]
fn if_no_node_is_ready_only_the_last_check_taints_one() {
    let mut lab = Lab::idle(SIX_NODES);
    lab.act("kill node-1").until(100).act("kill node-2 node-3 node-4 node-5 node-6").until(900);
    assert_eq!(["Tainted", "Untainted", "TaintManagerEviction"].map(|reason| lab.count(reason)), [2, 1, 1]);
}

#[test]
fn a_pod_shares_the_zone_of_its_node() {
    let mut lab = Lab::idle("kubernetes: 3\nzones: 3\napp: 1");
    // The replacement is the second app machine, but runs in the third zone.
    assert_eq!(lab.act("cordon node-2").act("drain node-1").until(10).per_node(), [0, 0, 1]);
    assert!(lab.act("fail zone 2").until(11).is_running("app-2"));
    assert!(!lab.act("fail zone 3").until(12).is_running("app-2"));
}
