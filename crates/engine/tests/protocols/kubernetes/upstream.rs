//! Rules of Kubernetes that show only in unusual runs.

use super::lab::Lab;

fn cluster(app: &str, events: &str) -> Lab {
    Lab::idle(&format!("kubernetes: 3\napp: {{{app}}}\nuntil: 1h\nevents: [{events}]"))
}

#[test]
fn a_probes_kill_backs_off_only_if_the_previous_exit_was_recent() {
    for probe in ["livenessProbe", "startupProbe"] {
        let mut lab = cluster(&format!("startup: 40s, {probe}: on"), "10s: kill app-1");
        let [kills, starts] = ["Killing", "Started"].map(|reason| lab.until(150).seconds(reason));
        assert_eq!(starts[1..], [kills[0], kills[1], kills[2] + 40], "{probe}");
    }
    // A new pod has no previous exit, so its first kill doesn't count.
    let mut lab = cluster("startup: 40s, readinessProbe: on, livenessProbe: {periodSeconds: 5}", "10s: rollout");
    assert_eq!(lab.until(150).seconds("BackOff")[0], lab.seconds("Killing")[3]);
}

#[test]
fn a_pod_without_a_grace_period_is_removed_at_once_and_stopped_later() {
    let app = "replicas: 3, strategy: Recreate, terminationGracePeriodSeconds: 0, tolerationSeconds: 20";
    for event in ["rollout", "drain node-1", "delete app-1"] {
        let mut lab = cluster(app, &format!("5s: cut node-1 control-plane, 70s: {event}, 100s: heal"));
        assert_eq!((lab.until(72).terminating(), lab.ready(), lab.is_running("app-1")), (0, 3, true), "{event}");
        assert!(!lab.until(150).is_running("app-1"), "{event}");
    }
}

#[test]
fn a_restarted_kubelet_counts_only_the_containers_that_have_exited() {
    let app = "replicas: 3, readinessProbe: {initialDelaySeconds: 60}, startupProbe: on";
    for (fault, ready, restarts) in
        [("process_crash node-1", 3, 0), ("[process_crash node-1, kill app-1]", 2, 1), ("kill node-1", 2, 1)]
    {
        let mut lab = cluster(app, &format!("100s: {fault}, 103s: restart node-1"));
        assert_eq!((lab.until(120).ready(), lab.cluster().pods[0].restarts), (ready, restarts), "{fault}");
    }
    let mut lab = cluster(app, "90s: kill app-1, 100s: process_crash node-1, 120s: restart node-1");
    assert_eq!((lab.until(149).ready(), lab.until(162).ready()), (2, 3));
}

#[test]
fn a_stuck_rollout_exceeds_its_deadline_and_is_not_rolled_back() {
    for (app, event, seconds) in [
        ("", "rollout failing", &[605][..]),
        (", progressDeadlineSeconds: 30, podAntiAffinity: node", "rollout", &[35]),
        (", progressDeadlineSeconds: 30, startup: 15s", "rollout", &[]),
    ] {
        let mut lab = cluster(&format!("replicas: 3, readinessProbe: on{app}"), &format!("5s: {event}"));
        assert_eq!(lab.until(700).seconds("ProgressDeadlineExceeded"), seconds, "{app}");
        assert_eq!((lab.cluster().current().version, lab.cluster().is_past_deadline()), (2, !seconds.is_empty()));
    }
}

#[test]
fn only_kube_proxy_falls_back_on_a_terminating_pod() {
    for (front, failed) in [("", 0), ("load_balancers: {nodes: 1, product: nginx}", 100)] {
        let app = "app: {preStop: 20s, startup: 10s, readinessProbe: {periodSeconds: 2}}";
        let mut lab = Lab::loaded(&format!("kubernetes: 3\n{front}\n{app}\nevents: [5s: drain node-1]"));
        assert_eq!(lab.until(15).failed_percent(8..12), failed);
    }
}

#[test]
fn a_spread_constraint_can_leave_out_tainted_nodes() {
    for (event, honors, pending) in [("drain", true, 0), ("kill", true, 0), ("drain", false, 2)] {
        let mut lab =
            cluster(&format!("replicas: 6, topologySpread: {{honorTaints: {honors}}}"), &format!("5s: {event} node-1"));
        assert_eq!(lab.until(400).unscheduled(), pending, "{event}");
    }
}

#[test]
fn a_group_is_the_pods_that_exist() {
    for (event, skipped) in [("kill apps", 0), ("freeze apps for 2s", 0), ("slow apps 5x", 0), ("kill app-1 app-7", 1)]
    {
        assert_eq!(cluster("replicas: 3", &format!("5s: {event}")).until(10).run.skipped().len(), skipped, "{event}");
    }
}
