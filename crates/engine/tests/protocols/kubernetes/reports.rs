//! Public reports from real clusters, each with its remedy.

use super::lab::Lab;

/// <https://github.com/easzlab/kubeasz/issues/47>, <https://github.com/kubernetes/kubernetes/issues/55713>
///
/// The reports say 3 to 5 minutes, and 5 minutes. Kubernetes 1.34 took 344 to 355 s in three measurements.
#[test]
fn a_dead_nodes_pod_is_replaced_after_minutes_and_stays_listed() {
    let mut lab = Lab::loaded("kubernetes: 3\napp: 1\nload: 2/s\nevents: [10s: power_loss node-1]");
    lab.until(400);
    assert!(matches!(lab.seconds("Scheduled")[..], [350..=365]));
    assert_eq!((lab.per_node(), lab.terminating()), (vec![0, 1, 0], 1));
    assert_eq!([lab.failed_percent(11..350), lab.failed_percent(375..400)], [100, 0]);

    let mut lab = Lab::idle("kubernetes: 2\napp: 2\nevents: [10s: isolate node-1]");
    assert_eq!(lab.until(310).per_node(), [1, 1]);
    assert_eq!(lab.until(370).per_node(), [0, 2]);
}

/// <https://github.com/kubernetes/kubernetes/issues/43576>, with the Deployment of
/// <https://github.com/kubernetes/kubernetes/issues/76580>
#[test]
fn a_rolling_update_drops_requests_unless_pre_stop_waits() {
    for (pre_stop, percent) in [("0s", 1..=3), ("3s", 0..=0)] {
        let app =
            "replicas: 8, maxSurge: 1, maxUnavailable: 1, minReadySeconds: 10, readinessProbe: {periodSeconds: 1}";
        let mut lab =
            Lab::loaded(&format!("kubernetes: 3\nclients: {{attempts: 1}}\napp: {{{app}, preStop: {pre_stop}}}"));
        assert_eq!(lab.act("rollout").until(70).per_version(), [0, 8]);
        assert!(percent.contains(&lab.failed_percent(0..70)), "{pre_stop}");
    }
}

/// <https://github.com/kubernetes/kubernetes/issues/110083>
///
/// The report has no capacity. This test assumes 24,000 requests a minute, which is between its last two loads.
#[test]
fn a_liveness_probe_in_the_request_queue_restarts_an_overloaded_pod() {
    for (load, depends_on, restarts) in
        [(10_000, "load", false), (15_000, "load", false), (35_000, "load", true), (35_000, "app", false)]
    {
        let probe = format!("livenessProbe: {{periodSeconds: 2, dependsOn: {depends_on}}}");
        let app = format!("replicas: 1, workers: 8, service_time: 20ms, queue: 600, {probe}");
        let mut lab =
            Lab::loaded(&format!("kubernetes: 1\nload: {load}/min\nclients: {{attempts: 1}}\napp: {{{app}}}"));
        lab.until(40);
        assert_eq!([lab.count("Unhealthy") > 0, lab.count("Started") > 1], [restarts; 2], "{load}, {depends_on}");
    }
}

/// <https://github.com/istio/istio/issues/12602>
#[test]
fn a_budget_blocks_the_drain_of_a_single_replica() {
    let mut lab = Lab::idle("kubernetes: 2\napp: {replicas: 1, pdb: {minAvailable: 1}}");
    lab.act("drain node-1").until(3_601);
    assert_eq!(lab.seconds("DisruptionBudget"), (0..=3_600).step_by(5).collect::<Vec<_>>());
    lab.act("scale app to 2").until(3_610);
    assert_eq!((lab.seconds("Drained"), lab.per_node(), lab.least_ready), (vec![3_605], vec![0, 2], 1));
}

/// <https://github.com/BerriAI/litellm/issues/34934>, <https://github.com/curie-eng/curie/issues/1582>
#[test]
fn readiness_that_depends_on_the_database_empties_the_service() {
    let without_database = |depends_on: &str, cache: &str| {
        let app = format!("replicas: 3, readinessProbe: {{dependsOn: {depends_on}}}");
        let mut lab = Lab::loaded(&format!("kubernetes: 3\ndatabase: 1\ncache: {cache}\napp: {{{app}}}"));
        lab.until(30).act("process_crash database").until(80);
        lab
    };
    let deep = without_database("database", "{ttl: 1h}");
    assert!(matches!(deep.seconds("PodNotReady")[..], [50..=61, 50..=61, 50..=61]));
    assert_eq!(deep.failed_percent(65..80), 100);
    let cached = without_database("app", "{ttl: 1h}").failed_percent(65..80);
    assert!(cached < 90, "{cached}");

    let shallow = without_database("app", "false");
    assert_eq!((shallow.least_ready, shallow.count("Started"), shallow.failed_percent(35..80)), (3, 0, 100));
}
