//! `--timings` and `--set` on the command line.

use std::path::Path;

use ha_lab_engine::scenario::to_value;
use ha_lab_engine::snapshot::Snapshot;
use ha_lab_test_support::cli::{halab, prints, refuses};
use serde_json::{Value, json};

/// Writes a file and returns its path. `name` has to be unique.
fn file(name: &str, content: &impl ToString) -> String {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("overrides-{name}.json"));
    std::fs::write(&path, content.to_string()).expect("a file for the test");
    path.to_str().expect("UTF-8").to_owned()
}

fn json(arguments: &[&str]) -> Value {
    serde_json::from_str(&prints(&[arguments, &["--json"]].concat())).expect("JSON")
}

/// Returns the scenario that these arguments result in.
fn scenario(arguments: &[&str]) -> Value {
    let link = prints(&[&["link"], arguments].concat());
    to_value(&Snapshot::from_link(link.trim()).expect("a link").session.scenario)
}

fn replaced<'a>(output: &'a Value, path: &str) -> Option<&'a Value> {
    output["timings"]["replaced"].as_array().expect("a report").iter().find(|change| change["path"] == path)
}

const MODE: &str = "system.master_standby.replication.mode";

#[test]
fn a_preset_reports_what_it_replaced_and_set_restores_it() {
    // The standby misses writes, the master dies, and the standby returns.
    let path = file(
        "sync",
        &json!({
            "version": 1,
            "until_us": 150_000_000,
            "system": {"master_standby": {
                "standbys": 1, "replication": {"mode": "sync", "fallback": {"degrade": {"after_us": 5_000_000}}},
            }},
            "faults": {"scheduled": [
                {"at_us": 5_000_000, "do": {"process_crash": {"on": {"node": 1}}}},
                {"at_us": 55_000_000, "do": {"machine_crash": {"on": {"node": 0}}}},
                {"at_us": 65_000_000, "do": {"restart": {"on": {"node": 1}}}},
            ]},
        }),
    );
    let run = json(&["run", &path, "--timings", "patroni"]);
    assert_eq!(replaced(&run, MODE), Some(&json!({"path": MODE, "from": "sync", "to": "async", "was_written": true})));
    assert_eq!(replaced(&run, "network.to_clients.lo_us").unwrap()["was_written"], false);
    assert_eq!(replaced(&run, "system.master_standby.standbys"), None);
    assert_eq!(run["timings"]["replaced_system"], Value::Null);
    let text = prints(&["run", &path, "--timings", "patroni"]);
    assert!(text.contains(&format!(" in the scenario\n  {MODE}: sync -> async\n")), "{text}");
    assert!(text.contains("  network.to_clients.lo_us: 140000 (default) -> 200\n"), "{text}");
    assert!(text.contains(&format!("Not modelled: {}", run["timings"]["not_modelled"].as_str().unwrap())), "{text}");

    let kept = json(&["run", &path, "--set", &format!("{MODE}=sync"), "--timings", "patroni"]);
    assert_eq!(replaced(&kept, MODE), None, "--set is applied last, wherever it is written");
    assert_eq!((&kept["writes"]["lost"], &kept["failovers"]), (&json!(0), &json!([])));
    assert_eq!(json(&["run", &path]).get("timings"), None);
}

#[test]
fn a_preset_reports_that_it_replaced_the_kind_of_system() {
    let path = file("pool", &json!({"version": 1, "until_us": 1_000_000, "system": {"pool": {"nodes": 4}}}));
    let run = json(&["run", &path, "--timings", "kubernetes"]);
    assert_eq!(run["timings"]["replaced_system"], json!({"from": "pool", "to": "master_standby"}));
    let text = prints(&["run", &path, "--timings", "kubernetes"]);
    assert!(text.contains(r#"system (the kind of system): {"pool":{"nodes":4}} -> master_standby"#), "{text}");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn only_the_result_is_validated() {
    let crash = |on: Value| {
        let fault = json!({"at_us": 5_000_000, "do": {"process_crash": {"on": on}}});
        json!({"version": 1, "faults": {"scheduled": [fault]}})
    };
    let (leader, member) = (file("leader", &crash(json!("leader"))), file("member", &crash(json!({"member": 0}))));
    assert!(refuses(&["run", &leader]).contains("leader"));
    assert_eq!(json(&["run", &leader, "--timings", "etcd"])["failovers"].as_array().unwrap().len(), 1);
    prints(&["check", &member, "--timings", "patroni"]);
    prints(&["years", &member, "--years", "1", "--set", "faults.scheduled=[]"]);
    prints(&["check", "pool-crash", "--timings", "etcd", "--set", "faults.scheduled=[]"]);
    assert!(refuses(&["run", &leader, "--timings", "mha"]).contains("with --timings mha is not a valid scenario"));

    for (name, text, cause) in [
        ("typo", r#"{"version": 1, "cleints": {}}"#, "cleints"),
        ("no-version", "{}", "version: missing"),
        ("twice", r#"{"version": 1, "seed": 1, "seed": 2}"#, "more than one"),
        ("no-json", r#"{"version": 1,}"#, "line 1"),
    ] {
        let error = refuses(&["run", &file(name, &text), "--timings", "etcd", "--set", "seed=3"]);
        assert!(error.contains(cause), "{error}");
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_command_that_takes_a_scenario_takes_both_options() {
    let both = ["--timings", "patroni", "--set", "clients.sites=1"];
    let commands: [(&[&str], &str); 8] = [
        (&["run", "crash"], "/timings"),
        (&["study", "crash", "--runs", "1"], "/timings"),
        (&["failover", "crash", "--runs", "1"], "/timings"),
        (&["predict", "crash"], "/timings"),
        (&["years", "crash", "--years", "1"], "/timings"),
        (&["compare", "crash", "--runs", "1"], "/timings/b"),
        (&["check", "crash"], "/files/0/timings"),
        (&["judge", "3", "crash", "--runs", "1"], "/solutions/0/timings"),
    ];
    for (command, report) in commands {
        let output = halab(&[command, &both, &["--json"]].concat());
        let output: Value =
            serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{command:?}: {output:?}"));
        assert_eq!(output.pointer(report).map(|report| &report["name"]), Some(&json!("patroni")), "{command:?}");
        assert!(prints(&[command[0], "--help"]).contains("--set <FIELD=VALUE>"), "{command:?}");
        if command[0] != "years" {
            let text = String::from_utf8(halab(&[command, &both].concat()).stdout).unwrap();
            assert!(text.contains("--timings patroni replaced "), "{command:?}: {text}");
        }
    }
    let for_programs: [(&[&str], &str); 3] = [
        (&["link", "crash"], "#m="),
        (&["figure", "crash"], "<svg"),
        (&["failover", "crash", "--runs", "1", "--csv"], "run,outage_ms"),
    ];
    for (command, start) in for_programs {
        let output = halab(&[command, &both].concat());
        let [stdout, stderr] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
        assert!(stdout.starts_with(start) && !stdout.contains("Not modelled"), "{command:?}: {stdout}");
        assert!(stderr.contains("--timings patroni replaced "), "{command:?}: {stderr}");
    }
    assert!(refuses(&["check", "assets/course/8-challenges.en.md", "--set", "seed=1"]).contains("is a lesson"));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn merged_shards_report_the_preset_like_a_single_study() {
    let study = ["years", "crash", "--years", "100", "--timings", "keepalived"];
    let shard = file("shard", &prints(&[&study[..], &["--shard", "1/1"]].concat()));
    assert_eq!(json(&["merge", &shard]), json(&study));
}

#[test]
fn set_changes_a_link_too() {
    let link = prints(&["link", "crash", "--seed", "5", "--at", "20s"]);
    let hash = |arguments: &[&str]| json(&[&["run"], arguments].concat())["trace_hash"].clone();
    assert_eq!(hash(&[link.trim(), "--set", "seed=1"]), hash(&["crash", "--until", "20s"]));
    let one_site = halab(&["run", link.trim(), "--set", "clients.sites=1"]);
    assert!(one_site.status.success() && one_site.stderr.is_empty(), "the link's hash no longer applies");
    assert_eq!(
        hash(&[link.trim(), "--set", "clients.sites=1"]),
        hash(&["crash", "--until", "20s", "--seed", "5", "--set", "clients.sites=1"])
    );
}

#[test]
fn compare_applies_the_preset_to_both_sides_unless_it_is_the_only_difference() {
    let names = |more: &[&str]| {
        let compared = json(&[&["compare", "crash", "--runs", "1", "--timings", "mha"], more].concat());
        json!([compared["a"], compared["b"], compared["seed"]])
    };
    assert_eq!(names(&[]), json!(["crash", "crash --timings mha", 1]));
    assert_eq!(names(&["--set", "seed=7"]), json!(["crash --timings mha", "crash --timings mha seed=7", 7]));
    assert_eq!(names(&["async-loss"]), json!(["crash --timings mha", "async-loss --timings mha", 1]));
}

#[test]
fn set_takes_units() {
    for (assignment, pointer, value) in [
        ("clients.timeout_us=500ms", "/clients/timeout_us", json!(500_000)),
        ("clients.timeout_us=1 min 30 s", "/clients/timeout_us", json!(90_000_000)),
        ("clients.timeout_us=2000", "/clients/timeout_us", json!(2_000)),
        ("clients.canary_us=null", "/clients/canary_us", Value::Null),
        ("network.loss_ppm=5%", "/network/loss_ppm", json!(50_000)),
        ("network.loss_ppm=1,000", "/network/loss_ppm", json!(1_000)),
        ("objective.availability_ppm=99.99%", "/objective/availability_ppm", json!(999_900)),
        ("clients.read_permille=5%", "/clients/read_permille", json!(50)),
        ("view.speed_permille=2x", "/view/speed_permille", json!(2_000)),
        ("faults.scheduled[0].at_us=3s", "/faults/scheduled/0/at_us", json!(3_000_000)),
        (r#"router={"dns": {"ttl_us": "30s"}}"#, "/router/dns/ttl_us", json!(30_000_000)),
        ("title.en=5s", "/title/en", json!("5s")),
    ] {
        assert_eq!(scenario(&["crash", "--set", assignment]).pointer(pointer), Some(&value), "{assignment}");
    }
    for (assignment, cause) in [
        ("clients.timeout_us=5%", "clients.timeout_us: found '5%'; expected a time"),
        ("network.loss_ppm=5s", "expected a percentage"),
        ("clients.read_permille=0.01%", "not a whole number"),
        ("clients.timeout_us=1,500s", "could mean 1500 or 1.5"),
        ("clients.sites=2s", "clients.sites: found \"2s\""),
        ("faults.scheduled[9].at_us=1s", "faults.scheduled[9]: "),
        ("faults.scheduled[x].at_us=1s", "faults.scheduled[x]: "),
    ] {
        let error = refuses(&["check", "crash", "--set", assignment]);
        assert!(error.contains(cause), "{assignment}: {error}");
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn set_reads_keys_and_units_as_yaml_does() {
    const BASE: &str = "database: {product: patroni, nodes: 3}\nevents: [10s: load 2x]\n";
    let read = |text: &str, sets: &[&str]| {
        prints(&[&["show", "--json", &super::file("set-as-yaml.yaml", text)], sets].concat())
    };
    let with = |line: &str| format!("{BASE}{line}");
    for (assignment, yaml) in [
        ("faults.scheduled[0].do.load.permille=5X", BASE.replace("2x", "5X")),
        ("faults.scheduled[0].do.load.permille=５ｘ", BASE.replace("2x", "5x")),
        ("faults.scheduled[0].do.load.permille=5倍", BASE.replace("2x", "5x")),
        ("faults.scheduled[0].at=12s", BASE.replace("10s", "12s")),
        ("faults.scheduled[0].do=kill postgres on B", BASE.replace("load 2x", "database_crash B")),
        ("events=[10s: kill etcd]", BASE.replace("load 2x", "kill etcd")),
        // In JSON, the leader is the manager's.
        (r#"faults.scheduled[0].do={"stop": {"on": "leader"}}"#, BASE.replace("load 2x", "stop etcd leader")),
        ("clients.timeout=500ms", with("clients: {timeout: 500ms}")),
        ("clients={retries: 3, read: 5%}", with("clients: {attempts: 4, read: 5%}")),
        ("clients.canary_us=off", with("clients: {canary: off}")),
        ("until=30s", with("until: 30s")),
        ("router=dns", with("router: dns")),
        ("title=A: b # c", with("title: 'A: b # c'")),
        ("names.P1=haproxy-1", with("names: {P1: haproxy-1}")),
        ("database.ttl=40", BASE.replace("3}", "3, ttl: 40}")),
        ("database.nodes=4", BASE.replace('3', "4")),
    ] {
        assert_eq!(read(BASE, &["--set", assignment]), read(&yaml, &[]), "{assignment}");
    }
    assert!(refuses(&["run", "crash", "--set", "clients.timeout=500"]).contains("500 needs a unit"));
    let compared = json(&["compare", "crash", "--runs", "1", "--set", "until=20s"]);
    assert_eq!(compared["until_us"], 20_000_000);
}

#[test]
fn a_second_set_keeps_the_first() {
    let sets = ["--set", "system.pool.nodes=5", "--set", "system.pool.balancer.panic_permille=50%"];
    let pool = scenario(&[&[&*file("empty", &json!({"version": 1}))], &sets[..]].concat());
    assert_eq!(pool["system"]["pool"]["nodes"], 5);
    assert_eq!(pool["system"]["pool"]["balancer"]["panic_permille"], 500);
}

#[test]
fn product_names_work_in_their_usual_spellings() {
    let preset = |typed: &str| json(&["predict", "crash", "--timings", typed])["timings"]["name"].clone();
    for timing in ha_lab_engine::scenario::timings::timings() {
        assert_eq!(preset(&timing.name.to_uppercase()), timing.name);
    }
    for (typed, name) in [
        ("Redis Sentinel", "redis-sentinel"),
        ("hashicorp/raft", "hashicorp-raft"),
        ("k8s", "kubernetes"),
        ("Pacemaker", "pacemaker-corosync"),
        ("Postgres", "patroni"),
    ] {
        assert_eq!(preset(typed), name);
    }
    assert!(refuses(&["run", "crash", "--timings", "MySQL"]).contains("mha, orchestrator"), "it has several presets");
    let design = ha_lab_study::choose::DESIGNS[0].name.to_uppercase();
    for product in ["postgres", "PostgreSQL", "Mongo", "ZK"] {
        prints(&["advise", "--has", product, "--scenario", &design]);
    }
}

#[test]
fn a_fault_of_a_group_hits_the_machine_that_set_adds() {
    let show = |apps: u8, set: &str| {
        let file = format!("{}/group-of-{apps}.yaml", env!("CARGO_TARGET_TMPDIR"));
        std::fs::write(&file, format!("app: {apps}\nevents: [10s: stop apps for 3s]")).unwrap();
        prints(&["show", &file, "--json", "--set", set])
    };
    assert_eq!(show(2, "app.nodes=3"), show(3, "seed=1"));
}

#[test]
fn a_machine_that_set_adds_is_in_its_tiers_zone() {
    let zones = &scenario(&["one-zone", "--set", "app.nodes=4"])["network"]["zones"];
    assert!(zones[0].as_array().expect("a zone").contains(&json!({"app": 3})), "{zones}");
}

#[test]
fn the_load_balancer_of_a_pool_takes_its_own_settings() {
    let path = super::file("nginx-pool.yaml", "load_balancers: nginx\napp: 2\n");
    let [short, long] = ["max_fails=0", "load_balancers.max_fails=0"].map(|set| prints(&["show", &path, "--set", set]));
    assert!(short == long && short != prints(&["show", &path]), "{short}");
}
