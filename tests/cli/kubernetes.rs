//! Kubernetes on the command line.

use ha_lab_test_support::cli::{prints, refuses};
use serde_json::{Value, json};

const DEAD_NODE: &str = "
kubernetes: {nodes: 3, node-monitor-grace-period: 50s, node-monitor-period: 5s, nodeLeaseDurationSeconds: 40}
app:
  replicas: 4
  readinessProbe: {periodSeconds: 5}
  maxSurge: 25%
  maxUnavailable: 25%
  preStop: 5s
  tolerationSeconds: 300
events:
  - 10s: kill node-1
";

fn file(name: &str, yaml: &str) -> String {
    let path = format!("{}/kubernetes-{name}.yaml", env!("CARGO_TARGET_TMPDIR"));
    std::fs::write(&path, yaml).unwrap();
    path
}

fn report(path: &str) -> Value {
    serde_json::from_str(&prints(&["run", path, "--json"])).unwrap()
}

#[test]
fn json_has_both_waits_and_the_replacements() {
    let cluster = &report(&file("json", DEAD_NODE))["kubernetes"];
    let first = |reason| cluster["events"].as_array().unwrap().iter().find(|event| event["reason"] == reason).unwrap();
    let [not_ready, evicted, scheduled] = ["NodeNotReady", "TaintManagerEviction", "Scheduled"]
        .map(|reason| first(reason)["at_us"].as_u64().unwrap() / 1_000_000);
    assert_eq!(first("NodeNotReady")["object"], "node-1");
    assert!((50..=70).contains(&not_ready), "{not_ready}");
    assert!((300..=306).contains(&(evicted - not_ready)) && scheduled - evicted <= 1, "{evicted} {scheduled}");
    let ready: Vec<_> = cluster["pods"].as_array().unwrap().iter().filter(|pod| pod["ready"] == true).collect();
    assert_eq!(ready.len(), 4);
    assert!(ready.iter().all(|pod| pod["node"] != "node-1" && pod["revision"] == 1), "{ready:?}");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_text_and_the_figure_name_what_kubernetes_waited_for() {
    let path = file("waits", &DEAD_NODE.replace("replicas: 4", "replicas: 1"));
    let text = prints(&["run", &path]);
    let phases = text.lines().find(|line| line.starts_with("phases")).unwrap();
    let svg = prints(&["figure", &path, "--at", "400s", "--what", "anatomy"]).to_lowercase();
    for wait in ["detecting the failed node", "waiting for the eviction", "starting pods"] {
        assert!(phases.contains(wait) && svg.contains(wait), "{wait}: {text}");
    }
    assert!(text.contains("(tolerationSeconds)"), "{text}");
}

#[test]
fn too_many_pods_are_refused_or_reported() {
    assert!(refuses(&["run", &file("surge", "kubernetes: 3\napp: {replicas: 10}")]).contains("12"));
    let yaml = "kubernetes: 2\napp: {replicas: 9, tolerationSeconds: 1}\nuntil: 90s\nevents: [1s: kill node-1]";
    let limits = &report(&file("slots", yaml))["limits_reached"];
    assert!(limits.to_string().contains("pod"), "{limits}");
    assert_eq!(report(&file("room", &yaml.replace("9,", "4,")))["limits_reached"], json!([]));
}

#[test]
fn the_formulas_say_that_they_do_not_apply() {
    for command in ["predict", "years"] {
        assert!(refuses(&[command, "kubernetes"]).contains("no formula"));
    }
}

#[test]
fn a_backends_process_is_its_pod_and_its_machine_is_the_node() {
    let path = crate::file(
        "one-slow-pod.yaml",
        "kubernetes: 3\nload: 1/s\napp: {startup: 6s, readinessProbe: {periodSeconds: 1}, tolerationSeconds: 1}",
    );
    for (fault, on) in [("process", "app"), ("stop", "app"), ("machine", "kubernetes_node")] {
        let output = prints(&["failover", &path, "--fault", fault, "--runs", "1", "--every", "200ms", "--json"]);
        let report: Value = serde_json::from_str(&output).unwrap();
        assert!(report["on"][on] == 0 && report["runs"][0]["outage_us"].as_u64() > Some(5_000_000), "{output}");
    }
}
