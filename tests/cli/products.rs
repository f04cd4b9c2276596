//! A product's own setting names in `--set`, and its table in `halab list`.

use ha_lab_engine::scenario::Scenario;
use ha_lab_engine::scenario::products::products;
use ha_lab_engine::snapshot::Snapshot;
use ha_lab_test_support::cli::{halab, prints, refuses};
use serde_json::Value;

use crate::file;

const CLAIM: &str = "system.master_standby.decision.manager.claim";

fn link(arguments: &[&str]) -> String {
    prints(&[&["link"], arguments].concat()).trim().to_owned()
}

fn scenario(arguments: &[&str]) -> Scenario {
    Snapshot::from_link(&link(arguments)).expect("a link").session.scenario
}

#[test]
fn a_setting_is_the_same_as_its_field() {
    let with = |sets: [&str; 2]| link(&["crash", "--timings", "patroni", "--set", sets[0], "--set", sets[1]]);
    let fields = with([&format!("{CLAIM}.keep_alive_us=20s"), &format!("{CLAIM}.ttl_us=60s")]);
    assert_eq!(with(["loop_wait=20", "ttl=1min"]), fields, "the rule is checked on both settings together");

    let run = prints(&["predict", "crash", "--timings", "patroni", "--set", "haproxy_fall=5"]);
    assert!(run.contains("router.proxy.rise") && !run.contains("router.proxy.fall"), "the preset didn't set it: {run}");
}

#[test]
fn an_adjusted_setting_is_reported() {
    let output = halab(&["link", "crash", "--timings", "patroni", "--set", "ttl=20s"]);
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success() && stderr.contains("loop_wait was adjusted to 1s."), "{stderr}");
}

#[test]
fn a_preset_of_a_whole_system_sets_the_product() {
    assert_eq!(scenario(&["crash", "--timings", "patroni"]).product.as_deref(), Some("patroni"));
    assert_eq!(scenario(&["crash", "--timings", "haproxy"]).product, None, "it is only the database's proxy");
    let patroni = link(&["crash", "--timings", "patroni"]);
    assert_eq!(scenario(&[&patroni, "--timings", "mha"]).product.as_deref(), Some("mha"));
    let tuned = scenario(&[&patroni, "--timings", "etcd", "--set", "election-timeout=2s", "--set", "ttl=45"]);
    assert_eq!(tuned.product.as_deref(), Some("patroni"));
    assert!(tuned.to_json().contains("\"election_ticks\": 20") && tuned.to_json().contains("\"ttl_us\": 45000000"));
}

#[test]
fn a_preset_brings_its_products_own_rules() {
    let path =
        file("preset-rules.yaml", "database: 3\nevents: [10s: kill B, 30s: kill A, 60s: restart A]\nuntil: 120s");
    let run = prints(&["run", &path, "--timings", "mysql-group-replication"]);
    assert!(run.contains("still open"), "a group that has lost its majority needs an operator: {run}");
    assert!(!run.contains("  product: "), "no product was replaced: {run}");
}

#[test]
fn a_rejected_setting_says_why() {
    let error = |set| refuses(&["run", "crash", "--timings", "patroni", "--set", set]);
    assert!(error("loop_wiat=5").contains("Did you mean “loop_wait”?"));
    assert!(error("use_pg_rewind=true").contains("the lab doesn't model it"));
    assert!(error("clients.sights=1").contains("no such field"));
    assert!(refuses(&["run", "crash", "--set", "ttl=20s"]).contains("--timings patroni"));
}

#[test]
fn list_prints_the_table_of_a_product() {
    assert_eq!(prints(&["list", "--products"]).lines().count(), products().len());
    let table = prints(&["list", "PG"]);
    assert!(
        table.contains("\nttl (s)\n") && table.contains("Default: 30s.") && table.contains("use_pg_rewind"),
        "{table}"
    );
    assert!(prints(&["list", "redis", "--lang", "zh"]).contains("默认值：30000ms。"));
    let json: Value = serde_json::from_str(&prints(&["list", "etcd", "--json"])).expect("JSON");
    assert_eq!(json["settings"][1]["default"], "1000ms");
}
