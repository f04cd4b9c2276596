//! Which pods get requests, from kube-proxy or from load balancers.

use super::lab::Lab;

fn without_retries(scenario: &str) -> Lab {
    Lab::loaded(&format!("clients: {{attempts: 1}}\n{scenario}"))
}

#[test]
fn a_deleted_pod_refuses_requests_until_the_proxies_have_the_new_endpoints() {
    for (cluster, delay) in [("2", 1), ("{nodes: 2, endpointDelay: 4s}", 4)] {
        let mut lab = without_retries(&format!("kubernetes: {cluster}\napp: {{replicas: 2, readinessProbe: on}}"));
        assert_eq!(lab.act("delete pod app-1").until(20).seconds("EndpointRemoved"), [delay]);
        assert!((30..70).contains(&lab.failed_percent(0..delay)));
        assert_eq!(lab.failed_percent(delay + 1..20), 0);
    }
}

#[test]
fn without_a_readiness_probe_a_pod_gets_requests_while_it_starts() {
    for (probe, percent) in [("off", 40..60), ("on", 0..1)] {
        let mut lab =
            without_retries(&format!("kubernetes: 2\napp: {{replicas: 1, startup: 9s, readinessProbe: {probe}}}"));
        assert!(percent.contains(&lab.act("scale app to 2").until(20).failed_percent(2..9)));
        assert_eq!(lab.failed_percent(10..20), 0);
    }
}

#[test]
fn a_terminating_pod_serves_while_no_other_is_ready() {
    let mut lab = without_retries("kubernetes: 1\napp: {replicas: 1, readinessProbe: on, preStop: 15s}");
    assert_eq!(lab.act("delete pod app-1").until(20).seconds("EndpointRemoved"), [11]);
    assert_eq!((lab.least_ready, lab.failed_percent(0..20)), (0, 0));
}

#[test]
fn health_checks_of_a_load_balancer_find_a_dead_node_before_kubernetes_does() {
    for (balancers, percent) in [("", 25..42), ("load_balancers: haproxy", 0..1)] {
        let mut lab = without_retries(&format!("kubernetes: 3\napp: 3\n{balancers}"));
        assert!(percent.contains(&lab.act("kill node-1").until(80).failed_percent(20..40)), "{balancers}");
        assert_eq!(lab.failed_percent(65..80), 0);
    }
}

#[test]
fn load_balancers_follow_a_rollout_and_get_the_endpoints_after_a_restart() {
    for product in ["nginx", "haproxy"] {
        let app = "app: {replicas: 2, readinessProbe: on, preStop: 3s}";
        let mut lab =
            without_retries(&format!("kubernetes: 2\nload_balancers: {{product: {product}, nodes: 1}}\n{app}"));
        assert_eq!((lab.act("rollout").until(30).per_version(), lab.failed_percent(0..30)), (vec![0, 2], 0));
        assert_eq!(lab.act("process_crash lb-1").act("restart lb-1").until(50).failed_percent(40..50), 0);
    }
}
