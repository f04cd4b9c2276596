//! A product's settings mean the same in YAML, with `--set`, and in the tables that the import applies.

use ha_lab_engine::scenario::products::{Product, Setting, Unit, products};
use ha_lab_engine::scenario::{parse, to_text};
use ha_lab_test_support::cli::{halab, prints};
use ha_lab_test_support::sampling::sample_or;
use serde_json::Value;

use super::file;

/// Values to try, until one is valid and changes the scenario.
const VALUES: [&str; 14] =
    ["true", "false", "2", "1", "4", "30", "3000", "20000", "0.2", "3 1 2", "-20", "5 1 60 100", "[0, 1]", "error"];

/// Returns a setting with another value than its default, after the setting that it needs.
fn changed<'a>(table: &Product, setting: &'a Setting, document: &Value) -> Option<Vec<(&'a str, &'a str)>> {
    let needed = setting.needs.as_deref().map(|needs| match needs.split_once(" ≠ ") {
        Some((name, "0")) => (name, "1"),
        Some((name, _)) => (name, if table.apply(document, &[(name, "on")]).is_ok() { "on" } else { "error" }),
        None => needs.split_once(" = ").unwrap(),
    });
    let before = table.apply(document, needed.as_slice()).ok()?.document;
    let choices = if let Unit::OneOf(choices) | Unit::SomeOf(choices) = &setting.unit { &choices[..] } else { &[] };
    let values = choices.iter().map(String::as_str).chain(VALUES);
    let mut lists = values.map(|value| needed.into_iter().chain([(setting.name.as_str(), value)]).collect::<Vec<_>>());
    lists.find(|given| table.apply(document, given).is_ok_and(|applied| applied.document != before))
}

/// Checks every setting of a table, and returns those that have no other value. `template` has `$` where they go.
fn check<'a>(table: &'a Product, template: &str) -> Vec<&'a str> {
    let show =
        |text: &str, flags: &[&str]| prints(&[&["show", "--json", &file("every-setting.yaml", text)], flags].concat());
    let base = template.replace('$', "");
    let document: Value = serde_json::from_str(&show(&base, &[])).unwrap();
    let mut unchanged = Vec::new();
    for (index, setting) in table.settings.iter().enumerate() {
        let Some(given) = changed(table, setting, &document) else {
            unchanged.push(setting.name.as_str());
            continue;
        };
        if !index.is_multiple_of(sample_or(4, 1)) {
            continue;
        }
        let config = |text: &str| parse(text).unwrap().config(1);
        let expected = config(&to_text(&table.apply(&document, &given).unwrap().document));
        let keys: Vec<String> = given.iter().map(|(name, value)| format!(", {name}: {value}")).collect();
        assert!(
            config(&show(&template.replace('$', &keys.concat()), &[])) == expected,
            "YAML: {}: {given:?}",
            table.name
        );
        // `--set version` is the version of the scenario's format.
        let flag = |name| if name == "version" { "vrrp_version" } else { name };
        let flags: Vec<String> = given.iter().map(|(name, value)| format!("--set={}={value}", flag(*name))).collect();
        let flags: Vec<&str> = flags.iter().map(String::as_str).collect();
        assert!(config(&show(&base, &flags)) == expected, "--set: {}: {given:?}", table.name);
    }
    unchanged
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_setting_means_the_same_in_yaml_and_with_set() {
    let mut unchanged = Vec::new();
    for product in products() {
        let name = &product.name;
        let key = if product.is_load_balancer() { "pool" } else { "database" };
        unchanged.extend(check(product, &format!("{key}: {{product: {name}$}}")));
        let tier = if product.is_load_balancer() {
            format!("product: {name}$")
        } else {
            "keepalived: {arp_timeout: 30s$}".into()
        };
        if let Some(table) = product.in_service() {
            unchanged.extend(check(table, &format!("load_balancers: {{nodes: 2, {tier}}}\napp: 3\ndatabase: 2")));
        }
    }
    assert_eq!(unchanged, ["on-marked-down"; 2], "it applies only to a database's proxy");
}

/// Returns the report, and the warnings.
fn run(name: &str, text: &str, flags: &[&str]) -> (Value, String) {
    let output = halab(&[&["run", "--json", &file(name, text)], flags].concat());
    let errors = String::from_utf8(output.stderr).unwrap();
    (serde_json::from_slice(&output.stdout).expect(&errors), errors)
}

#[test]
fn state_master_cancels_nopreempt() {
    let show = |template: &str, keys: &str, flags: &[&str]| {
        prints(&[&["show", "--json", &file("state.yaml", &template.replace('$', keys))], flags].concat())
    };
    let ingress = "load_balancers: {nodes: 2, keepalived: {priority: [100, 90]$}}";
    for template in [ingress, "database: {product: keepalived$}"] {
        let (preempts, yields) = (show(template, "", &[]), show(template, ", nopreempt: true", &[]));
        assert_eq!(show(template, ", state: MASTER, nopreempt: true", &[]), preempts);
        assert_eq!(show(template, ", state: master, preempt_delay: 9", &[]), preempts);
        assert_eq!(show(template, ", nopreempt: true", &["--set", "state=MASTER"]), preempts);
        assert_eq!(show(template, ", state: BACKUP, nopreempt: true", &[]), yields);
    }
    assert_eq!(
        show(ingress, ", state: [MASTER, BACKUP], nopreempt: true", &[]),
        show(ingress, ", nopreempt: [false, true]", &[])
    );
    let (_, warnings) = run("state.yaml", &ingress.replace('$', ", state: MASTER, nopreempt: true"), &[]);
    assert!(warnings.contains("keepalived ignores nopreempt"), "{warnings}");
}

#[test]
fn equal_priorities_name_the_first_holder() {
    let warnings = |priorities| {
        run("tie.yaml", &format!("load_balancers: {{nodes: 2, keepalived: {{priority: {priorities}}}}}"), &[]).1
    };
    assert!(warnings("[100, 100]").contains("L2 starts with the virtual IP"), "{}", warnings("[100, 100]"));
    assert_eq!(warnings("[90, 100]"), "");
}

#[test]
fn times_of_days_and_years_are_accepted() {
    run("ttl-days.yaml", "app: 2\ncache: {ttl: 7d}\ndatabase: 2\nuntil: 5s", &[]);
    for timeout in ["10000000000", "18446744073709551615"] {
        let text = format!(
            "database: {{product: orchestrator, rpl_semi_sync_master_enabled: true, rpl_semi_sync_master_timeout: {timeout}}}\n\
             events: [10s: kill B C]\nuntil: 60s"
        );
        assert!(
            run("years.yaml", &text, &[]).0["probes"]["downtime_us"].as_u64().unwrap() > 45_000_000,
            "writes keep waiting"
        );
    }
}

#[test]
fn a_pools_balancer_has_its_evidence() {
    let (report, _) = run("evidence.yaml", "load_balancers: nginx\napp: 2\nuntil: 5s", &[]);
    assert_eq!(report["evidence"]["nginx"], "compared");
}
