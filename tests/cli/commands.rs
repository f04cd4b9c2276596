//! The main commands of `halab`: their output, errors and exit statuses.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use ha_lab_test_support::cli::{halab, prints, refuses};
use ha_lab_test_support::sampling::sample_every;
use serde_json::Value;

/// Writes a file and returns its path. `name` has to be unique.
fn file(name: &str, content: &str) -> PathBuf {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    std::fs::write(&path, content).expect("a file for the test");
    path
}

fn json(arguments: &[&str]) -> Value {
    serde_json::from_str(&prints(arguments)).expect("JSON")
}

#[test]
fn list_has_one_scenario_a_line_name_first() {
    let list = prints(&["list"]);
    let names: Vec<_> = list.lines().filter_map(|line| line.split_whitespace().next()).collect();
    assert!(names.contains(&"crash") && names.contains(&"split-brain-prevented"), "{list}");
    assert_eq!(names.len(), ha_lab_engine::scenario::presets().len());
}

#[test]
fn list_has_names_and_titles_as_json() {
    let list = json(&["list", "--json"]);
    let list = list.as_array().unwrap();
    assert_eq!(list.len(), ha_lab_engine::scenario::presets().len());
    let crash = list.iter().find(|entry| entry["name"] == "crash").expect("crash is a built-in scenario");
    assert_eq!(crash["title"], json(&["run", "crash", "--until", "1s", "--json"])["title"]);
}

#[test]
fn a_dash_sends_the_trace_to_standard_output() {
    let path = file("not-a-dash.jsonl", "");
    let results = prints(&["run", "crash", "--until", "2s", "--trace", path.to_str().unwrap()]);
    let output = halab(&["run", "crash", "--until", "2s", "--trace", "-"]);
    assert!(output.status.success() && !Path::new("-").exists());
    assert_eq!(output.stdout, std::fs::read(path).unwrap());
    assert_eq!(String::from_utf8(output.stderr).unwrap(), results);
    assert!(refuses(&["run", "crash", "--trace", "-", "--json"]).contains("both write to standard output"));
}

#[test]
fn run_prints_its_metrics_as_json() {
    let run = json(&["run", "crash", "--json"]);
    assert_eq!(run["engine_version"], env!("CARGO_PKG_VERSION"));
    assert_eq!((&run["seed"], &run["until_us"]), (&Value::from(1), &Value::from(60_000_000)));
    let hash = run["trace_hash"].as_str().unwrap();
    assert!(hash.len() == 16 && hash.bytes().all(|digit| digit.is_ascii_hexdigit()), "{hash}");
    for share in ["time", "requests", "reads", "writes"] {
        let share = run["availability"][share].as_f64().unwrap();
        assert!((0.5..1.0).contains(&share), "{share}");
    }
    let [outage] = run["incidents"].as_array().unwrap().as_slice() else { panic!("one outage: {run:#}") };
    assert_eq!(outage["cause"], "fault");
    assert_eq!(outage["faults"][0]["fault"], serde_json::json!({"machine_crash": {"on": "A"}}));
    assert_eq!(outage["fault_at_us"], 10_000_000);
    assert_eq!(outage["open"], false);
    let phases = outage["phases_us"].as_object().unwrap();
    let names: std::collections::BTreeSet<_> = phases.keys().map(String::as_str).collect();
    assert_eq!(names, ["decide", "detect", "fence", "promote", "redirect", "repair", "replay", "resume"].into());
    assert_eq!(phases.values().filter_map(Value::as_u64).sum::<u64>(), outage["outage_us"].as_u64().unwrap());
    assert_eq!(run["failovers"][0]["from"], "A");
    assert_eq!(run["split_brains"], serde_json::json!([]));
    for count in ["acked", "unknown", "lost", "conflicting"] {
        assert!(run["writes"][count].is_u64(), "{count}");
    }
    assert!(run["reads"]["served"].is_u64() && run["reads"]["stale"].is_u64());
    assert!(run["mttf_us"].is_u64() && run["mttr_us"].is_u64());
}

#[test]
fn an_unfinished_outage_is_open_and_its_phases_add_up() {
    let run = json(&["run", "crash", "--until", "13s", "--json"]);
    let outage = &run["incidents"][0];
    assert_eq!(outage["open"], true);
    let phases = outage["phases_us"].as_object().unwrap();
    assert_eq!(phases.values().filter_map(Value::as_u64).sum::<u64>(), outage["outage_us"].as_u64().unwrap());
    assert_eq!(run["mttr_us"], Value::Null, "no outage has ended, so there is no mean");
}

#[test]
fn the_trace_depends_only_on_the_seed() {
    let hash = |seed| json(&["run", "crash", "--seed", seed, "--until", "20s", "--json"])["trace_hash"].clone();
    assert_eq!(hash("7"), hash("7"));
    assert_ne!(hash("7"), hash("8"));
}

#[test]
fn durations_are_parsed_in_common_formats() {
    let until = |text| json(&["run", "crash", "--until", text, "--json"])["until_us"].as_u64().unwrap();
    assert_eq!([until("500ms"), until("1.5s"), until("1m")], [500_000, 1_500_000, 60_000_000]);
    assert_eq!([until("1,5 s"), until("2 秒"), until("1 min 1 s")], [1_500_000, 2_000_000, 61_000_000]);
    for invalid in ["", "5", "s", "-5s", "5 kg", "1.2.3s", "0s", "99999999999999h"] {
        assert!(
            refuses(&["run", "crash", "--until", invalid]).contains("expected a time from 1ms to 1000h"),
            "{invalid}"
        );
    }
    let error = refuses(&["run", "crash", "--until", "1,500s"]);
    assert!(error.contains("'--until <TIME>': “1,500s” could mean 1500 or 1.5. Enter one of them."), "{error}");
    assert_eq!(json(&["study", "crash", "--runs", "1 ", "--seed", "1,000", "--until", "1s", "--json"])["seed"], 1_000);
}

#[test]
fn a_trace_is_one_json_object_a_line() {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join("whole.jsonl");
    let path = path.to_str().unwrap();
    let run = json(&["run", "crash", "--until", "15s", "--trace", path, "--json"]);
    let trace = std::fs::read_to_string(path).unwrap();
    let mut last = 0;
    for (number, line) in (0..).zip(trace.lines()) {
        let event: Value = serde_json::from_str(line).unwrap();
        assert_eq!(event["seq"].as_u64(), Some(number), "{line}");
        let at = event["t_us"].as_u64().unwrap();
        assert!(at >= last && event["kind"].is_string(), "{line}");
        last = at;
    }
    assert_eq!(run["events"].as_u64(), Some(trace.lines().count() as u64));
    assert!(trace.contains(r#""fault":{"machine_crash":{"on":"A"}}"#));
    assert!(trace.contains(r#""note":{"suspected":{"master":"A","#));
}

#[test]
fn a_trace_has_machine_names_and_readable_zxids() {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join("named.jsonl");
    let path = path.to_str().unwrap();
    json(&["run", "change-members-zookeeper", "--until", "11s", "--trace", path, "--json"]);
    let trace = std::fs::read_to_string(path).unwrap();
    assert!(trace.contains(r#""synchronising":{"follower":"D","from":"0.0","mode":"diff"}"#));
    assert!(trace.contains(r#""command":{"on":"A","what":{"add_member":"D"}}"#));
}

#[test]
fn diff_shows_where_two_traces_diverge() {
    let trace = |name: &str, seed| {
        let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
        let path = path.to_str().unwrap().to_owned();
        prints(&["run", "crash", "--seed", seed, "--until", "2s", "--trace", &path]);
        path
    };
    let (a, same, other) = (trace("a.jsonl", "1"), trace("same.jsonl", "1"), trace("other.jsonl", "2"));
    assert!(prints(&["diff", &a, &same]).starts_with("The traces are equal: "));
    let output = halab(&["diff", &a, &other]);
    assert_eq!(output.status.code(), Some(1));
    let stdout = String::from_utf8(output.stdout).unwrap();
    assert!(stdout.starts_with("The traces differ from event "), "{stdout}");
    assert!(stdout.contains(&format!("\n- {a}\n- {{")) && stdout.contains(&format!("\n+ {other}\n+ {{")), "{stdout}");
    let scenario = file("no-trace.json", "{\"version\": 1}\n");
    assert!(
        refuses(&["diff", &a, scenario.to_str().unwrap()])
            .contains("line 1: found {\"version\": 1}; expected an event")
    );
}

#[test]
fn diff_reports_the_end_of_the_shorter_trace() {
    let event = |seq| format!("{{\"t_us\":{seq},\"seq\":{seq},\"kind\":\"note\"}}\n");
    let short = file("short.jsonl", &(0..3).map(event).collect::<String>());
    let long = file("long.jsonl", &(0..9).map(event).collect::<String>());
    let output = halab(&["diff", short.to_str().unwrap(), long.to_str().unwrap()]);
    assert_eq!(output.status.code(), Some(1));
    let stdout = String::from_utf8(output.stdout).unwrap();
    assert!(stdout.contains("from event 3 on") && stdout.contains("- (the trace ends here)"), "{stdout}");
}

#[test]
fn check_names_every_invalid_field() {
    let good = file("good.json", r#"{"version": 1}"#);
    assert!(prints(&["check", good.to_str().unwrap()]).ends_with("is a valid scenario.\n"));
    let bad = file("bad.json", r#"{"version": 1, "seed": -1, "clients": {"sites": 9, "atempts": 2}}"#);
    let error = refuses(&["check", bad.to_str().unwrap()]);
    assert!(error.contains("seed: found -1; expected a whole number from 0 to 9007199254740991\n"), "{error}");
    assert!(error.contains("clients.sites: found 9; expected a whole number from 1 to 4\n"), "{error}");
    assert!(error.contains("clients.atempts: found 2; expected no such field; known here: "), "{error}");
    assert_eq!(refuses(&["run", bad.to_str().unwrap(), "--json"]), error, "run and check print the same error");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_built_in_scenario_can_be_checked_by_name() {
    for preset in sample_every(8, ha_lab_engine::scenario::presets()) {
        prints(&["check", preset.name]);
    }
}

#[test]
fn a_trace_file_that_cannot_be_created_is_named() {
    let trace = file("no-folder", "").join("t.jsonl");
    assert!(refuses(&["run", "crash", "--trace", trace.to_str().unwrap()]).contains("t.jsonl: "));
}

#[test]
fn a_study_runs_many_seeds_and_summarizes_them() {
    let study = json(&["study", "crash", "--runs", "3", "--seed", "7", "--json"]);
    let runs = study["runs"].as_array().unwrap();
    assert_eq!(runs.iter().map(|run| run["seed"].as_u64().unwrap()).collect::<Vec<_>>(), [7, 8, 9]);
    for run in runs {
        let seed = run["seed"].to_string();
        let single = json(&["run", "crash", "--seed", &seed, "--json"]);
        assert_eq!(run["trace_hash"], single["trace_hash"], "the same run as 'halab run' with that seed");
        assert_eq!(run["writes"], single["writes"]);
        assert_eq!(run["probes"]["outages_us"][0], single["incidents"][0]["outage_us"]);
        assert_eq!(run["probes"]["phases_us"][0], single["incidents"][0]["phases_us"]);
        let election = &run["elections"][0];
        assert_eq!(election["started_at_us"], single["incidents"][0]["fault_at_us"], "since the master crashed");
        assert!(election["elected_at_us"].as_u64() > election["started_at_us"].as_u64());
        assert!(election["terms"].as_u64() >= Some(1));
    }
    let outages = &study["summary"]["outages"];
    assert_eq!(outages["count"], 3);
    let order = ["min_us", "p01_us", "p10_us", "p50_us", "p90_us", "p99_us", "p999_us", "max_us"];
    let values: Vec<f64> = order.iter().map(|name| outages[name].as_f64().unwrap()).collect();
    assert!(values.is_sorted(), "{values:?}");
    assert!((values[0]..=values[7]).contains(&outages["mean_us"].as_f64().unwrap()));
    assert_eq!(study["summary"]["elections"]["count"], 3);
}

#[test]
fn a_failover_is_timed_from_the_kill_to_the_next_write() {
    let slow = ["--set", "system.cluster.manager.etcd.timing.continuous.election_hi_us=12000000"];
    let arguments =
        [&["failover", "leader-crash", "--runs", "2", "--seed", "7", "--every", "100ms"][..], &slow].concat();
    let report = json(&[&arguments[..], &["--json"]].concat());
    let outages: Vec<_> =
        report["runs"].as_array().unwrap().iter().map(|run| run["outage_us"].as_u64().unwrap()).collect();
    assert!(outages.len() == 2 && outages.iter().all(|us| (2_000_000..60_000_000).contains(us)), "{outages:?}");
    assert_eq!(report["summary"]["count"], 2);
    let csv = prints(&[&arguments[..], &["--csv"]].concat());
    assert_eq!(csv.lines().next(), Some("run,outage_ms"));
    assert_eq!(csv.lines().nth(1), Some(&*format!("0,{}.{:03}", outages[0] / 1_000, outages[0] % 1_000)));
}

/// The median outage of a few failovers, in milliseconds.
fn failover_ms(arguments: &[&str]) -> u64 {
    let report = json(&[&["failover", "--runs", "5", "--json"], arguments].concat());
    assert_eq!(report["summary"]["count"], 5, "{report}");
    report["summary"]["p50_us"].as_u64().unwrap() / 1_000
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_failover_is_not_ended_by_a_write_to_another_shard() {
    for preset in ["etcd", "zookeeper"] {
        let ms = failover_ms(&["worker-crash", "--timings", preset]);
        assert!((9_000..15_000).contains(&ms), "the worker's lease has to expire first; {preset}: {ms} ms");
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_failover_can_be_timed_with_another_fault() {
    let etcd = |fault| failover_ms(&["leader-crash", "--timings", "etcd", "--fault", fault]);
    assert!(etcd("stop") < 100, "the leader hands over");
    assert!(etcd("freeze") >= 900 && etcd("process-crash") >= 900, "an election timeout has to pass");
    assert_eq!(json(&["failover", "crash", "--runs", "1", "--fault", "Power_Loss", "--json"])["fault"], "power_loss");
    for not_a_fault in ["restart", "slow", "melt"] {
        let error = refuses(&["failover", "crash", "--fault", not_a_fault]);
        assert!(error.contains("expected one of stop, process_crash, "), "{error}");
    }
    let error = refuses(&["failover", "crash", "--runs", "2", "--fault", "drain"]);
    assert!(error.contains("drain could not be injected in 2 of 2 runs. ") && error.contains("balancer"), "{error}");
}

#[test]
fn a_fault_has_a_short_name() {
    let run = |fault| {
        json(&["failover", "crash", "--timings", "patroni", "--every", "1s", "--runs", "1", "--json", "--fault", fault])
    };
    for (short, long) in [("process", "process_crash"), ("machine", "machine_crash"), ("service", "database_crash")] {
        assert_eq!(run(short), run(long));
    }
    assert!(refuses(&["failover", "leader-crash", "--fault", "service"]).contains("Use --fault process"));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_backends_fault_affects_requests_until_the_health_checks_find_it() {
    let file = |name, text: &str| file(name, text).display().to_string();
    let pool = |name, settings| file(name, &format!("pool: {{ product: haproxy, inter: 1s, fall: 3, {settings} }}"));
    let plain = pool("failover-pool.yaml", "retries: 0");
    assert!((1_900..3_100).contains(&failover_ms(&[&plain])), "three checks have to fail");
    let redispatch = pool("failover-redispatch.yaml", "redispatch: true");
    assert_eq!(failover_ms(&[&redispatch]), 0, "a refused request goes to another backend at once");
    assert!(failover_ms(&[&redispatch, "--fault", "freeze"]) > 3_000, "a frozen backend doesn't refuse");
    let nginx = file("failover-nginx.yaml", "pool: { product: nginx, proxy_read_timeout: 1s }");
    assert!((900..1_500).contains(&failover_ms(&[&nginx, "--fault", "freeze"])), "the first timeout ejects it");
    assert!(prints(&["failover", &plain, "--runs", "1"]).contains("affected for"));
    assert!(refuses(&["failover", &plain, "--fault", "service"]).contains("doesn't apply"));
    assert!(refuses(&["failover", &plain, "--on", "vip"]).contains("needs keepalived"));
}

#[test]
fn a_fault_can_hit_each_tier_of_a_service() {
    let front = "keepalived: { priority: 100 150, interval: 2, fall: 2 }\nload_balancers: { product: nginx, nodes: 2 }\napp: { nodes: 2 }";
    let service =
        file("failover-service.yaml", &format!("{front}\ndatabase: {{ product: etcd }}")).display().to_string();
    let ms = |options: &[&str]| failover_ms(&[&[service.as_str(), "--every", "50ms"], options].concat());
    assert!((900..2_500).contains(&ms(&[])), "the default is the leader");
    assert!((2_500..3_800).contains(&ms(&["--on", "vip"])), "the backup misses three advertisements");
    assert!((2_500..4_800).contains(&ms(&["--fault", "service"])), "the script fails twice");
    assert_eq!(ms(&["--on", "backend"]), 0, "nginx tries the next backend");
    assert!(refuses(&["failover", "crash", "--on", "backend"]).contains("needs a load balancer"));
}

#[test]
fn failover_rejects_a_single_node_and_unknown_fields() {
    assert!(refuses(&["failover", "single-node"]).contains("no node that could take over"));
    assert!(refuses(&["failover", "crash", "--set", "clients.colour=3"]).contains("colour"));
    assert!(refuses(&["failover", "crash", "--set", "clients"]).contains("FIELD=VALUE"));
}

#[test]
fn study_validates_its_arguments() {
    assert!(
        refuses(&["study", "crash", "--runs", "0"])
            .contains("'0' for '--runs <N>': expected a whole number from 1 to 1000000")
    );
    assert!(refuses(&["study", "crash", "--trace", "x"]).contains("--trace"));
    assert!(refuses(&["study"]).contains("<SCENARIO>"));
    assert!(prints(&["study", "--help"]).contains("quantiles"));
    assert!(prints(&["study", "crash", "--runs", "2"]).contains("elections     2:"));
}

#[test]
fn a_timing_preset_overrides_the_scenario() {
    let usual = json(&["run", "crash", "--until", "3m", "--json"]);
    let sentinel = json(&["run", "crash", "--until", "3m", "--timings", "redis-sentinel", "--json"]);
    let outage = |run: &Value| run["incidents"][0]["outage_us"].as_u64().unwrap();
    assert!(outage(&usual) < 10_000_000 && outage(&sentinel) > 25_000_000, "Sentinel's failure detection takes 30 s");
    assert!(refuses(&["run", "crash", "--timings", "nothing"]).contains("possible values: etcd, zookeeper, patroni"));
}

#[test]
fn theory_answers_a_json_request_in_json() {
    let request = r#"{"family": "k_of_n",
        "params": {"model": "k-of-n", "n": 7, "k": 4, "mttf_hours": 8760, "mttr_hours": 24, "crews": 7}}"#;
    let path = file("theory.json", request);
    let stdout = prints(&["theory", path.to_str().unwrap()]);
    assert!(stdout.contains(r#""availability": 0.999999998062271112575657"#), "more digits than a float has: {stdout}");
    let answer: Value = serde_json::from_str(&stdout).unwrap();
    assert_eq!(answer["outputs"]["state_probabilities"].as_object().unwrap().len(), 8);

    let mut child = Command::new(env!("CARGO_BIN_EXE_halab"));
    let child = child.arg("theory").stdin(Stdio::piped()).stdout(Stdio::piped()).spawn();
    let mut child = child.expect("halab runs");
    std::io::Write::write_all(&mut child.stdin.take().unwrap(), format!("[{request}]").as_bytes()).unwrap();
    let output = child.wait_with_output().unwrap();
    let list: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!(list[0], answer, "from standard input, in a list");
}

/// Fields outside `params`, such as an ID, belong to the caller. A model parameter there is a mistake.
#[test]
fn a_parameter_outside_params_is_ignored_with_a_warning() {
    let request = r#"{"id": 7, "family": "single", "params": {"model": "single", "mttf_hours": 99, "mttr_hours": 1}}"#;
    let good = file("beside-nothing.json", request);
    let misplaced = file("beside-params.json", &request.replace("\"id\": 7", "\"mttr_hours\": 24"));
    let [good, misplaced] = [good, misplaced].map(|path| halab(&["theory", path.to_str().unwrap()]));
    assert!(misplaced.status.success() && good.stderr.is_empty());
    assert_eq!(misplaced.stdout, good.stdout, "the output is unchanged");
    let warning = String::from_utf8(misplaced.stderr).unwrap();
    assert!(warning.contains("mttr_hours is outside params, so it is ignored"), "{warning}");
}

#[test]
fn theory_names_every_invalid_parameter() {
    let path = file(
        "absurd.json",
        r#"[{"family": "single", "params": {"model": "single", "mttf_hours": 0, "mttr_hours": 1e300}},
            {"family": "single", "params": {"model": "double", "mttf_hours": 1}}]"#,
    );
    let error = refuses(&["theory", path.to_str().unwrap()]);
    for line in [
        "  [0].params.mttf_hours: found 0; expected from 1e-9 to 1e9 hours",
        "  [0].params.mttr_hours: found 1e300; expected from 1e-9 to 1e9 hours",
        r#"  [1].params.model: found "double"; expected one of single, mtbf-naming, renewal"#,
    ] {
        assert!(error.lines().any(|found| found == line), "{line}\n{error}");
    }
    assert!(refuses(&["theory", "no-such-file.json"]).contains("no-such-file.json: "));
    assert!(refuses(&["theory", "a", "b"]).contains("unexpected argument 'b'"));
    let help = prints(&["theory", "--help"]);
    for (model, family) in ha_lab_theory::Model::ALL {
        let line = help.lines().find(|line| line.contains(model));
        assert!(line.is_some() && help.contains(family), "the help does not name {model}");
    }
}

/// Editors save text in many encodings. The same scenario must give the same run in all of them.
#[test]
fn a_file_is_read_in_the_encoding_in_which_it_was_saved() {
    let text = "{\"version\": 1, \"title\": {\"en\": \"Test\", \"zh\": \"测试：主节点\"}, \"until_us\": 1000000}";
    let utf_16 = |text: &str, order: fn(u16) -> [u8; 2]| text.encode_utf16().flat_map(order).collect::<Vec<u8>>();
    let marked = format!("\u{feff}{text}");
    let (chinese, _, _) = encoding_rs::GB18030.encode(text);
    let saved: [(&str, Vec<u8>); 7] = [
        ("utf-8", text.into()),
        ("utf-8-marked", marked.clone().into()),
        ("utf-16le", utf_16(text, u16::to_le_bytes)),
        ("utf-16be", utf_16(text, u16::to_be_bytes)),
        ("utf-16le-marked", utf_16(&marked, u16::to_le_bytes)),
        ("utf-16be-marked", utf_16(&marked, u16::to_be_bytes)),
        ("gb18030", chinese.into_owned()),
    ];
    let runs = saved.map(|(name, bytes)| {
        let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("saved-{name}.json"));
        std::fs::write(&path, bytes).expect("a file for the test");
        let mut run = json(&["run", path.to_str().unwrap(), "--json"]);
        run["scenario"].take();
        assert!(prints(&["check", path.to_str().unwrap()]).ends_with("is a valid scenario.\n"), "{name}");
        (name, run)
    });
    for (name, run) in &runs[1..] {
        assert_eq!(*run, runs[0].1, "{name}");
    }
}

/// The error names the kind of file, instead of reporting a JSON syntax error.
#[test]
fn a_binary_or_empty_file_is_rejected_with_the_reason() {
    let bytes: [(&str, &[u8], &str); 4] = [
        ("damaged", b"\xef\xbb\xbf{\"version\": 1, \"title\": {\"en\": \"caf\xe9\"}}", "Byte 35 is not UTF-8"),
        ("picture", b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR", "This file is an image."),
        ("empty", b"", "This file is empty"),
        ("sheet", b"PK\x03\x04\x14\0\x06\0", "This file is an office document, a PDF or an archive."),
    ];
    for (name, bytes, expected) in bytes {
        let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("{name}.json"));
        std::fs::write(&path, bytes).expect("a file for the test");
        for command in ["run", "check", "study", "predict", "theory", "years", "merge"] {
            let error = refuses(&[command, path.to_str().unwrap()]);
            assert!(error.contains(&format!("{name}.json: {expected}")), "{command}: {error}");
        }
    }
}

#[test]
fn a_huge_file_is_refused_for_its_size() {
    let path = file("huge.yaml", "database: 3\n");
    // The file is sparse, so it takes no space.
    std::fs::File::options().write(true).open(&path).unwrap().set_len(1 << 30).unwrap();
    let commands: [&[&str]; 9] = [
        &["run"],
        &["check"],
        &["theory"],
        &["years"],
        &["merge"],
        &["evaluate"],
        &["import"],
        &["judge", "1", "crash", "--lesson"],
        &["drill", "1", "--kind"],
    ];
    for command in commands {
        let error = refuses(&[command, &[path.to_str().unwrap()]].concat());
        assert!(error.contains("huge.yaml: This file is too large"), "{command:?}: {error}");
    }
    std::fs::remove_file(path).unwrap();
}

/// The error points to the cause, not to where the parser stopped.
#[test]
fn a_syntax_error_is_reported_with_its_line() {
    let path = file("trailing-comma.json", "{\n  \"version\": 1,\n}\n");
    let error = refuses(&["check", path.to_str().unwrap()]);
    assert!(error.contains("line 2, column 15: found \"version\": 1,; expected JSON (a comma too many"), "{error}");
    let error = refuses(&["theory", path.to_str().unwrap()]);
    assert!(error.contains("a comma too many: nothing follows it at line 2 column 15"), "{error}");
}

/// Files are untrusted, so control characters must not reach the terminal.
#[test]
fn a_title_cannot_send_escape_sequences() {
    let path = file("escape.json", r#"{"version": 1, "title": {"en": "\u001b[31mred\u0007", "zh": ""}}"#);
    let stdout = prints(&["run", path.to_str().unwrap(), "--until", "1s"]);
    assert!(stdout.starts_with(" [31mred \n") && !stdout.contains('\u{1b}'), "{stdout:?}");
    let path = file("escape-in-the-raw.json", "{\"version\": \u{1b}[31m");
    assert!(!refuses(&["check", path.to_str().unwrap()]).contains('\u{1b}'));
}

/// A file without line breaks must not exhaust memory.
#[test]
fn an_overlong_trace_line_is_rejected() {
    let event = "{\"t_us\":0,\"seq\":0,\"kind\":\"note\",\"long\":\"";
    let path = file("endless.jsonl", &format!("{event}{}\"}}\n", "x".repeat(2 << 20)));
    let path = path.to_str().unwrap();
    assert!(refuses(&["diff", path, path]).contains("line 1: found {\"t_us\":0,"));
}

/// A message on a connection that is still opening has no arrival time. That must be `null`, not a huge number.
#[test]
fn a_trace_has_no_number_that_a_reader_would_round() {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join("small-numbers.jsonl");
    prints(&["run", "crash", "--until", "1s", "--trace", path.to_str().unwrap()]);
    let trace = std::fs::read_to_string(&path).unwrap();
    let arrivals: Vec<Value> = trace
        .lines()
        .map(|line| serde_json::from_str::<Value>(line).expect("an event")["arrives_us"].clone())
        .collect();
    assert!(trace.contains("\"arrives_us\":null"), "connections are opened at the start");
    assert!(arrivals.iter().filter_map(Value::as_u64).all(|us| us < 1 << 53));
}

#[test]
fn a_skipped_action_is_reported_with_the_reason() {
    let path = file(
        "skipped.json",
        r#"{"version": 1, "faults": {"scheduled": [{"at_us": 1000000, "do": {"process_crash": {"on": "old_master"}}}]}}"#,
    );
    let stdout = prints(&["run", path.to_str().unwrap(), "--until", "2s"]);
    let line = stdout
        .lines()
        .find(|line| line.starts_with("not done "))
        .expect("the action is skipped: there is no old master yet");
    assert!(line.ends_with(": the old master. No node is the old master right now."), "{line}");
}

/// The input is in the format that the page's block diagram editor saves.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn years_accepts_a_block_diagram() {
    let diagram = file(
        "diagram.json",
        r#"{"family": "composite", "params": {"model": "blocks", "block": {"series": [
            {"name": "web", "needed": 1, "parallel": [
                {"mttf_hours": 100, "mttr_hours": 5}, {"mttf_hours": 100, "mttr_hours": 5}]},
            {"name": "database", "mttf_hours": 900, "mttr_hours": 9}]}}}"#,
    );
    let diagram = diagram.to_str().unwrap();
    let years = json(&["years", diagram, "--years", "20000", "--json"]);
    let exact = serde_json::from_str::<Value>(&prints(&["theory", diagram])).unwrap();
    let exact = exact["outputs"]["unavailability"].as_f64().unwrap();
    assert_eq!(years["theory"]["unavailability"].as_f64(), Some(exact));
    let [low, high] = [0, 1].map(|end| years["unavailability_95"][end].as_f64().unwrap());
    // Allow twice the interval, so that the test doesn't depend on a lucky seed.
    let middle = f64::midpoint(low, high);
    assert!((middle - exact).abs() < high - low, "seed 1: {low} to {high} is far from {exact}");
    let downtime_shares: Vec<f64> = years["of_downtime"].as_array().unwrap().iter().filter_map(Value::as_f64).collect();
    assert_eq!(downtime_shares.len(), 5, "the system, the web tier, its two nodes, and the database");
    assert!(downtime_shares[4] > 0.75, "the database causes most downtime: {downtime_shares:?}");
    let stdout = prints(&["years", diagram, "--years", "20000"]);
    assert!(
        stdout.starts_with("diagram of 5 blocks: 20000 years, seed 1\n") && stdout.contains("(blocks, by the solver)")
    );
    assert!(refuses(&["years", diagram, "--shard", "1/2"]).contains("--shard: "));
}

/// Starts a job that would take hours, sends it SIGINT, and returns its standard output and standard error.
#[cfg(unix)]
fn interrupt(arguments: &[&str]) -> (String, String) {
    // On a busy machine, the first partial result can take a while.
    for delay_s in [1, 4, 16, 60] {
        let mut job = Command::new(env!("CARGO_BIN_EXE_halab"));
        let job = job.args(arguments).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("halab runs");
        std::thread::sleep(std::time::Duration::from_secs(delay_s));
        let signalled = Command::new("sh").args(["-c", &format!("kill -INT {}", job.id())]).status();
        assert!(signalled.is_ok_and(|status| status.success()), "the job is still running");
        let output = job.wait_with_output().expect("the job exits");
        if output.status.code() == Some(130) && !output.stdout.is_empty() {
            let text = |bytes| String::from_utf8(bytes).expect("UTF-8");
            return (text(output.stdout), text(output.stderr));
        }
    }
    panic!("halab {arguments:?} printed no partial results");
}

/// The partial results equal the output of a shorter job, byte for byte.
#[cfg(unix)]
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn an_interrupted_job_prints_its_partial_results() {
    let (run, stderr) = interrupt(&["run", "crash", "--until", "1000h", "--json"]);
    assert!(stderr.starts_with("halab: stopped after ") && stderr.ends_with(" of 1000 h\n"), "{stderr}");
    let until = serde_json::from_str::<Value>(&run).expect("JSON")["until_us"].to_string() + "us";
    assert_eq!(run, prints(&["run", "crash", "--until", &until, "--json"]));

    let pair = r#"{"family": "failover", "params": {"model": "pair-failover",
        "mttf_hours": 1000, "mttr_hours": 10, "failover_mean_seconds": 30, "crews": 2}}"#;
    let pair = file("stopped-pair.json", pair);
    let pair = pair.to_str().unwrap();
    let (report, stderr) = interrupt(&["years", pair, "--years", "1e9"]);
    assert!(stderr.contains(" of 1,000,000,000 years"), "{stderr}");
    let years = report.split_once(": ").and_then(|(_, rest)| rest.split_once(" years")).expect("the number of years").0;
    assert_eq!(report, prints(&["years", pair, "--years", years]));
}

#[test]
fn two_scenarios_are_compared_with_the_same_seeds() {
    let sync = "system.master_standby.replication.mode=sync";
    let compared = json(&["compare", "async-loss", "--set", sync, "--runs", "8", "--json"]);
    assert_eq!(compared["b"], format!("async-loss {sync}"));
    assert_eq!(
        (&compared["first_difference"]["a"], &compared["first_difference"]["b"]),
        (&Value::Null, &"outage_begins".into())
    );
    let seeds = compared["worlds"].as_array().unwrap();
    assert_eq!(seeds.len(), 8);
    assert!(seeds.iter().all(|seed| seed["b"]["lost_writes"] == 0 && seed["a"]["response_us"]["p99"].is_u64()));
    let median_us = |name: &str| compared["summary"][name]["b"]["p50"].as_u64().expect(name);
    assert!(median_us("read_median_us") < median_us("write_median_us"), "only a write waits for the standbys");
    assert!(
        median_us("read_median_us") < median_us("read_p99_us")
            && median_us("write_p99_us") == median_us("response_p99_us")
    );
    let lost = &compared["summary"]["lost_writes"];
    assert!(
        lost["a"]["p50"].as_u64() > Some(0) && lost["b"]["max"] == 0 && lost["b_less"].as_u64() > Some(4),
        "{lost}"
    );
    assert!(prints(&["compare", "crash", "async-loss", "--runs", "3"]).contains("first difference at "));
    assert!(refuses(&["compare", "crash"]).contains("--set"));
}

#[test]
fn judge_tests_every_solution_in_a_folder() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("class");
    std::fs::create_dir_all(&folder).unwrap();
    let with_proxies =
        |proxies: u64| format!(r#"{{ "version": 1, "router": {{ "proxy": {{ "proxies": {proxies} }} }} }}"#);
    for (name, text) in [("ada", &*with_proxies(2)), ("bob", &with_proxies(1)), ("eve", "I forgot")] {
        std::fs::write(folder.join(name).with_extension("json"), text).unwrap();
    }
    assert!(prints(&["judge"]).contains(" 3  The only proxy"), "without arguments, judge lists the challenges");
    let output = halab(&["judge", "3", folder.to_str().unwrap(), "--runs", "4", "--json"]);
    assert_eq!(output.status.code(), Some(1), "at least one solution fails");
    let report: Value = serde_json::from_slice(&output.stdout).unwrap();
    let solution = |index: usize| &report["solutions"][index];
    assert_eq!([0, 1, 2].map(|index| solution(index)["solved"] == true), [true, false, false], "{report}");
    assert_eq!(solution(1)["failed"], 4);
    let link = solution(1)["worst"].as_str().unwrap();
    assert!(prints(&["check", link]).contains("The only proxy"), "the link to the worst run is valid");
    assert!(solution(2)["why"].as_str().unwrap().contains("eve.json"));
    assert!(refuses(&["judge", "99", "crash"]).contains("no challenge 99"));
}
