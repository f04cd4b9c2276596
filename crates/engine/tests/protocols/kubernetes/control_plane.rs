//! What continues without the control plane, and what resumes when it returns.

use super::lab::Lab;

#[test]
fn pods_keep_serving_and_kubelets_restart_them() {
    let mut lab = Lab::loaded("kubernetes: 3\napp: 3\nload: 10/s\nclients: {attempts: 1}");
    assert_eq!(lab.act("kill control-plane").until(70).failed_percent(0..70), 0);
    assert_eq!(lab.act("process_crash app-1").until(80).seconds("Started"), [70]);
    assert_eq!(lab.act("restart control-plane").until(200).failed_percent(80..200), 0);
    assert_eq!(lab.count("NodeNotReady"), 0);
}

#[test]
fn nothing_is_replaced_until_it_returns() {
    let mut lab = Lab::idle("kubernetes: 3\napp: 3\nmachines: {boot: 0s, start: 0s}\nevents: [9s: rollout]");
    assert_eq!(lab.act("kill control-plane").act("kill node-1").until(1_000).trace.notes, []);
    assert_eq!(lab.run.skipped().len(), 1);
    assert_eq!(lab.act("restart control-plane").until(1_400).seconds("NodeNotReady"), [1_050]);
    assert_eq!((lab.seconds("Scheduled"), lab.ready()), (vec![1_350], 3));
}

#[test]
fn a_restart_resets_the_toleration() {
    let mut lab = Lab::idle("kubernetes: 3\napp: 3\nmachines: {start: 0s}");
    lab.act("kill node-1").until(200).act("process_crash control-plane").act("restart control-plane");
    assert_eq!(lab.until(600).seconds("TaintManagerEviction"), [500]);
}

#[test]
fn a_rollout_resumes_after_a_power_loss() {
    let mut lab = Lab::idle("kubernetes: 3\napp: {replicas: 3, readinessProbe: on}");
    assert_eq!(lab.act("rollout").until(15).act("power_loss control-plane").until(40).per_version(), [2, 2]);
    assert_eq!((lab.act("restart control-plane").until(200).per_version(), lab.least_ready), (vec![0, 3], 3));
}

#[test]
fn nodes_stay_ready_however_long_it_was_down() {
    for second in (30..1_200).step_by(70) {
        let mut lab = Lab::idle("kubernetes: 3\napp: 3");
        lab.until(20).act("kill control-plane").until(second).act("restart control-plane");
        assert_eq!(lab.until(second + 200).trace.notes, [], "restarted at {second} s");
    }
}

#[test]
fn a_node_is_ready_soon_after_a_partition_of_any_length() {
    for second in (100..1_200).step_by(70) {
        let mut lab = Lab::idle("kubernetes: 3\napp: 3");
        lab.until(20).act("isolate node-1").until(second).act("heal").until(second + 20);
        assert_eq!((lab.count("NodeReady"), lab.terminating()), (1, 0), "healed at {second} s");
    }
}

#[test]
fn a_kubelet_reconnects_when_its_renewals_get_no_answer() {
    let mut lab = Lab::idle("kubernetes: 3\napp: 3");
    lab.act("process_crash control-plane").act("cut control-plane -> node-1").until(20);
    assert_eq!(lab.act("heal").act("restart control-plane").until(200).count("NodeNotReady"), 0);
}
