//! A service on the command line: the report on its tiers, `--set` with its keys, and the other commands.

use ha_lab_test_support::cli::{prints, refuses};
use serde_json::{Value, json};

use super::file;

const SHOP: &str = "\
load_balancers: 1
app: {nodes: 2, fallbacks: {skip_dependency: true}}
cache: on
dependency: {share: 100%}
database: 3
zones: {east: [A, B], west: [C]}
until: 6s
events:
  - 2s: process_crash dependency
  - 3s: cut east west
";

fn run(arguments: &[&str]) -> Value {
    serde_json::from_str(&prints(&[&["run", "--json"], arguments].concat())).expect("JSON")
}

#[test]
fn a_run_reports_each_tier_and_the_fallbacks() {
    let shop = file("shop.yaml", SHOP);
    let report = run(&[&shop]);
    let tiers = report["tiers"].as_array().expect("a list");
    let names: Vec<&Value> = tiers.iter().map(|tier| &tier["tier"]).collect();
    assert_eq!(json!(names), json!(["clients", "load_balancers", "apps", "dependency", "cache", "database"]));
    let number = |value: &Value| value.as_f64().expect("a number");
    assert!((40.0..60.0).contains(&number(&tiers[2]["requests_per_second"])), "{}", tiers[2]);
    assert!((0.5..1.0).contains(&number(&tiers[4]["hit_rate"])), "{}", tiers[4]);
    // From 2 s on, every call to the dependency fails, and the requests are answered without it.
    let (refused, skipped) =
        (number(&tiers[3]["errors"]["refused"]), number(&report["fallbacks"]["skipped_dependency"]));
    assert!(refused > 150.0 && (refused - skipped).abs() < 10.0 && tiers[0]["failed"] == 0, "{report}");

    for (lang, words) in [
        ("en", ["App servers", "connection refused", "cache hits"]),
        ("zh", ["应用服务器", "连接被拒绝", "缓存命中率"]),
    ] {
        let text = prints(&["run", &shop, "--lang", lang]);
        assert!(words.iter().all(|word| text.contains(word)) && text.contains(&format!(" {skipped}")), "{text}");
    }
    assert_eq!(run(&["crash", "--until", "1s"]).get("tiers"), None);
}

#[test]
fn set_takes_the_keys_of_a_service_and_its_json_paths() {
    let shop = file("shop-to-change.yaml", SHOP);
    let show = |fields: &[&str]| {
        prints(&[&["show", &shop][..], &fields.iter().flat_map(|field| ["--set", field]).collect::<Vec<_>>()].concat())
    };
    let changed = show(&["app.workers=4", "app.database.circuit_breaker=true", "load=200/s"]);
    let paths = ["service.app.worker.servers=4", "service.app.database.circuit_breaker={}", "clients.mean_gap_us=5ms"];
    assert_eq!(changed, show(&paths));
    assert!(changed.contains("  workers: 4\n") && changed.contains("load: 200/s\n"), "{changed}");
    assert!(
        show(&["load_balancers=nginx", "load_balancers.max_fails=3"])
            .contains("product: nginx\n  nodes: 1\n  max_fails: 3")
    );
    assert!(refuses(&["run", &shop, "--set", "app.wokers=4"]).contains("Did you mean “workers”?"));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_other_commands_take_a_service() {
    let shop = file("shop-for-all.yaml", SHOP);
    let link = prints(&["link", &shop, "--at", "4s"]);
    assert_eq!(prints(&["show", link.trim()]), prints(&["show", &shop]));
    assert!(prints(&["run", &shop, "--trace", "-"]).contains(r#""cut_zones":{"between":[["A","B"],["C"]]}"#));
    assert!(prints(&["failover", &shop, "--runs", "2"]).contains("until a write"));
    assert!(prints(&["compare", &shop, "--runs", "2", "--set", "cache=off"]).contains("cache=off"));
    assert!(prints(&["years", &shop, "--years", "1"]).contains("availability"));
    assert!(prints(&["study", &shop, "--runs", "2"]).contains("reads"));
}

#[test]
fn a_run_names_the_limit_of_the_simulator_that_it_has_reached() {
    let yaml = "database: 1\nrouter: discovery\nload: 1000/s\nclients: {sites: 1, timeout: 60s}\nevents: [1s: hang A]";
    let waiting = file("waiting.yaml", yaml);
    let reached = &run(&[&waiting, "--until", "10s"])["limits_reached"][0];
    assert_eq!((&reached["limit"], &reached["value"]), (&json!("client_requests"), &json!(8_192)));
    let text = prints(&["run", &waiting, "--until", "10s"]);
    assert!(text.contains("reached the simulator's limit of 8,192 requests in flight at 00:0"), "{text}");
    assert_eq!(run(&[&waiting, "--until", "5s"])["limits_reached"], json!([]));
}
