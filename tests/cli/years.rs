//! `halab years` and `halab merge`: results, sharding and input validation.

use std::path::Path;

use ha_lab_study::years::{Report, Study, model_of, read_system_model, system_model_of};
use ha_lab_test_support::cli;
use ha_lab_test_support::cli::{prints, refuses};
use ha_lab_theory::{Request, Value as Figure};
use serde_json::{Value, json};

/// Two nodes with an MTTF of 1000 hours, an MTTR of 10 hours and a mean failover time of 30 seconds.
const PAIR: &str = r#"{
  "nodes": 2, "needed": 1, "crews": 2,
  "up": {"exponential": {"mean_us": 3600000000000}},
  "repair": {"exponential": {"mean_us": 36000000000}},
  "serving": {"leader": {"automatic": {"exponential": {"mean_us": 30000000}}}}
}"#;

/// The same pair as a request for `halab theory`.
const REQUEST: &str = r#"{"family": "failover", "params": {"model": "pair-failover",
  "mttf_hours": 1000, "mttr_hours": 10, "failover_mean_seconds": 30, "crews": 2}}"#;

#[track_caller]
fn run_json(arguments: &[&str]) -> Value {
    serde_json::from_str(&prints(arguments)).expect("JSON")
}

/// Writes a file and returns its path. `name` has to be unique.
fn file(name: &str, content: &str) -> String {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    std::fs::write(&path, content).expect("a file for the test");
    path.to_str().expect("UTF-8").to_owned()
}

/// Asserts that a system model is rejected, and returns the errors, one per line.
#[track_caller]
fn model_errors(name: &str, content: &str) -> String {
    let errors = refuses(&["years", &file(name, content), "--years", "1"]);
    assert!(errors.contains("is not a system model that can be simulated."), "{errors}");
    errors
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_availability_of_a_pair_matches_theory() {
    let pair = file("pair.json", PAIR);
    let report = run_json(&["years", &pair, "--years", "2e5", "--json"]);
    assert_eq!((&report["years"], &report["seed"]), (&json!(200_000), &json!(1)));
    assert_eq!(report["engine_version"], env!("CARGO_PKG_VERSION"));
    let exact = report["theory"]["unavailability"].as_f64().expect("the pair has an exact solution");
    assert_eq!(report["theory"]["model"], "pair-failover");
    assert!((exact / 1.0620e-4 - 1.0).abs() < 1e-3, "55.8 minutes a year: {exact}");
    let [low, high] = [0, 1].map(|end| report["unavailability_95"][end].as_f64().unwrap());
    let middle = f64::midpoint(low, high);
    // Allow four times the interval, so that the test doesn't depend on a lucky seed.
    assert!((middle - exact).abs() < 2.0 * (high - low), "seed 1: {low} to {high} is far from {exact}");
    assert!((high - low) / exact < 0.05, "200,000 years give an interval of a few per cent");
    assert_eq!(report["found_by"], "regenerative_cycles");
    let causes = report["causes"].as_object().unwrap();
    let sum: f64 = causes.values().filter_map(Value::as_f64).sum();
    assert!(
        (sum - 1.0).abs() < 1e-9 && causes.contains_key("automatic") && causes.contains_key("too_few"),
        "{causes:?}"
    );
    let downtime = &report["downtime_us_per_year"];
    let quantiles = ["p50", "p90", "p99", "max"].map(|name| downtime[name].as_u64().unwrap());
    assert!(quantiles.is_sorted() && quantiles[0] < quantiles[3], "{quantiles:?}");
    let mean = downtime["mean"].as_f64().unwrap();
    let from_share = report["unavailability"].as_f64().unwrap() * 365.0 * 86_400e6;
    assert!((mean / from_share - 1.0).abs() < 1e-9, "the mean downtime matches the unavailability");

    let text = prints(&["years", &pair, "--years", "200000"]);
    for line in [
        "availability    0.9998",
        "unavailability  1.05",
        "nines           3.9 nines; exactly 3.9",
        "causes          takeovers",
    ] {
        assert!(text.contains(line), "{line} is not in\n{text}");
    }
}

/// A request for `halab theory` gives the same study as the equivalent system model.
#[test]
fn a_theory_request_is_simulated() {
    let (request, pair) = (file("question.json", REQUEST), file("as-plant.json", PAIR));
    let simulate = |file: &str| prints(&["years", file, "--years", "2e4", "--seed", "7"]);
    assert_eq!(simulate(&request), simulate(&pair));
    assert_ne!(simulate(&pair), prints(&["years", &pair, "--years", "2e4", "--seed", "8"]));
}

/// Converting a reference model to a system model and back gives the same exact availability.
#[test]
fn reference_models_round_trip_through_system_models() {
    let cases: Vec<Value> = serde_json::from_str(include_str!("../oracles/availability.json")).expect("JSON");
    let mut covered = std::collections::BTreeSet::new();
    for case in cases.iter().filter(|case| case["family"] != "transient") {
        let request = Request::read(case).expect("a valid request");
        let Ok(system) = system_model_of(&request.model) else { continue };
        let unavailability =
            |model: &ha_lab_theory::Model| match model.clone().solve().expect("an answer").get("availability") {
                Some(Figure::Share(share)) => Some(share.down),
                _ => None,
            };
        let Some(expected) = unavailability(&request.model) else { continue };
        let recognised =
            model_of(&system).unwrap_or_else(|| panic!("{}: no analytical model matches {system:?}", case["id"]));
        let actual = unavailability(&recognised).unwrap();
        // Times are rounded to the microsecond.
        assert!((actual / expected - 1.0).abs() < 1e-6, "{}: {actual} instead of {expected}", case["id"]);
        covered.insert(request.model.name());
    }
    for name in
        ["single", "pair-failover", "pair-failover-constant", "pair-failover-heartbeat", "pair-coverage", "k-of-n"]
    {
        assert!(covered.contains(name), "{name} is not among {covered:?}");
    }
    assert!(covered.len() >= 15, "{covered:?}");
}

/// Each variant that has an analytical model must match it within five standard errors.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_simulation_matches_theory_for_each_variant() {
    const HOUR: &str = r#"{"exponential": {"mean_us": 3600000000}}"#;
    let variants = [
        (r#""repair_waits": true, "restart": HOUR"#, "pair-failover"),
        (r#""repair_waits": true, "cold": true"#, "pair-failover"),
        (r#""cold": true"#, "pair-failover"),
        (r#""dormancy_factor": 0.3"#, "pair-failover"),
        (r#""dormancy_factor": 0.3, "repair_waits": true"#, "pair-failover"),
        (r#""dormancy_factor": 0.3, "restart": HOUR"#, ""),
        (r#""restart": HOUR"#, "pair-failover"),
        (r#""unseen_until": HOUR"#, "pair-latent-standby"),
        (r#""covered_ppm": 500000, "by_hand": HOUR"#, "pair-coverage"),
        (r#""failback": {"wait": HOUR, "takes": HOUR}"#, "pair-failback"),
        (r#""repaired_serves": false, "restart": TAKES"#, "quorum-leader"),
        (r#""cold": true, "restart": HOUR"#, ""),
        (r#""cold": true, "unseen_until": HOUR"#, ""),
        (r#""repaired_serves": false"#, ""),
    ];
    for (seed, (variant, name)) in (1..).zip(variants) {
        const TAKES: &str = r#"{"exponential": {"mean_us": 1800000000}}"#;
        let text = PAIR.replace("3600000000000}", "360000000000}").replace(
            r#"{"automatic": {"exponential": {"mean_us": 30000000}}}"#,
            &format!(r#"{{"automatic": {TAKES}, {variant}}}"#).replace("HOUR", HOUR).replace("TAKES", TAKES),
        );
        let system = read_system_model(&text).unwrap_or_else(|problems| panic!("{variant}: {problems}"));
        let model = model_of(&system);
        assert_eq!(model.as_ref().map_or("", ha_lab_theory::Model::name), name, "{variant}");
        let study = Study { system_model: &system, seed, years: 10_000 };
        let report = Report::of(study, study.run(1).unwrap()).unwrap();
        let Some(theory) = &report.theory else { continue };
        let (observed, error) = (report.estimate.unavailability, report.estimate.standard_error.unwrap());
        let deviation = (observed - theory.availability.down) / error;
        assert!(
            deviation.abs() < 5.0,
            "seed {seed}, {variant}: {observed} is {deviation:.1} errors off {}",
            theory.availability.down
        );
    }
}

/// One, two or three shards, on one thread or two, merged in any order, give the same bytes as a single study.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn merged_shards_equal_a_single_study() {
    let pair = file("sharded.json", PAIR);
    let study = ["years", &pair, "--years", "45678", "--seed", "5"];
    let with = |more: &[&str]| prints(&[&study[..], more].concat());
    let (text, json) = (with(&["--threads", "1"]), with(&["--json", "--threads", "2"]));
    assert_eq!(text, with(&["--threads", "2"]));
    for count in 1..=3 {
        for threads in ["1", "2"] {
            let mut files: Vec<_> = (1..=count)
                .map(|number| {
                    let shard = format!("{number}/{count}");
                    let part = with(&["--shard", &shard, "--threads", threads]);
                    file(&format!("part-{number}-{count}-{threads}.json"), &part)
                })
                .collect();
            files.reverse();
            let files: Vec<&str> = files.iter().map(String::as_str).collect();
            let merged = |more: &[&str]| prints(&[&["merge"], &files[..], more].concat());
            assert_eq!(merged(&[]), text, "{count} shards on {threads} threads, seed 5");
            assert_eq!(merged(&["--json"]), json, "{count} shards on {threads} threads, seed 5");
        }
    }
}

#[test]
fn mismatched_shards_are_rejected() {
    let pair = file("apart.json", PAIR);
    let other = file("apart-other.json", &PAIR.replace("30000000}", "31000000}"));
    let part = |name: &str, model: &str, years: &str, seed: &str, shard: &str| {
        file(name, &prints(&["years", model, "--years", years, "--seed", seed, "--shard", shard]))
    };
    let first = part("m1.json", &pair, "30000", "1", "1/3");
    let second = part("m2.json", &pair, "30000", "1", "2/3");
    let refused = |with: &str| refuses(&["merge", &first, with]);
    let model = part("m-plant.json", &other, "30000", "1", "2/3");
    assert!(refused(&model).contains(&format!("{model} cannot be merged.\nplant_digest: found ")));
    let seed = part("m-seed.json", &pair, "30000", "2", "2/3");
    assert!(refused(&seed).contains("seed: found 2; the first shard has 1"));
    let years = part("m-years.json", &pair, "30001", "1", "2/3");
    assert!(refused(&years).contains("years: found 30001; the first shard has 30000"));
    let half = part("m-half.json", &pair, "30000", "1", "1/2");
    assert!(refused(&half).contains("shard 1/2: has chunk 0, which shard 1/3 has too"));
    assert!(refused(&first).contains("shard 1/3: has chunk 0, which shard 1/3 has too"));
    assert!(refused(&second).contains("chunks: 1 of 3 are missing, the first is 2; shard 3/3 would have it"));

    let content = std::fs::read_to_string(&second).unwrap();
    let edited = |name: &str, from: &str, to: &str| {
        assert!(content.contains(from), "{from} is not in {content}");
        refuses(&["merge", &file(name, &content.replace(from, to))])
    };
    let years = edited("e-years.json", "\"years\": 10000,", "\"years\": 9999,");
    assert!(years.contains("tally.years: found 9999; expected 10000"), "{years}");
    let outages = content.lines().find(|line| line.contains("\"outages\"")).unwrap();
    let counts = edited("e-counts.json", outages, "\"outages\": 18446744073709551615,");
    assert!(counts.contains("tally: found counts that are impossible"), "{counts}");
    // The longest outage is replayed from its chunk, so that chunk must belong to the shard.
    let length = content.lines().find(|line| line.contains("\"length_us\"")).unwrap();
    for (name, from, to) in [
        ("e-length.json", length, "\"length_us\": 18446744073709551615,"),
        ("e-chunk.json", "\"chunk\": 1,", "\"chunk\": 2,"),
    ] {
        let longest = edited(name, from, to);
        assert!(longest.contains("tally: found counts that are impossible"), "{longest}");
    }
    let digest = edited("e-plant.json", "\"mean_us\": 30000000", "\"mean_us\": 30000001");
    assert!(digest.contains("plant_digest: found "), "{digest}");
    let version = edited(
        "e-engine.json",
        concat!("\"engine_version\": \"", env!("CARGO_PKG_VERSION")),
        "\"engine_version\": \"0.0.0",
    );
    assert!(version.contains("engine_version: found 0.0.0"), "{version}");
    let field = edited("e-field.json", "\"takeovers\": ", "\"outrages\": 1, \"takeovers\": ");
    assert!(
        field.contains("tally.outrages: found 1; expected no such field; known here: years, down_us, outages"),
        "{field}"
    );
    assert!(
        refuses(&["merge", &pair])
            .contains("crews: found 2; expected no such field; known here: format, engine_version")
    );
    assert!(refuses(&["merge"]).contains("<FILE>..."));
}

/// A confidence interval from a handful of outages would be misleading.
#[test]
fn too_few_outages_give_no_confidence_interval() {
    let pair = file("few.json", PAIR);
    let report = run_json(&["years", &pair, "--years", "2", "--json"]);
    let outages = report["outages"].as_u64().unwrap();
    assert!((5..30).contains(&outages), "seed 1: {outages} outages");
    assert_eq!((&report["found_by"], &report["unavailability_95"]), (&json!("too_few_to_tell"), &Value::Null));
    let [low, high] = [0, 1].map(|end| report["outages_per_year_95"][end].as_f64().unwrap());
    assert!(low < 8.76 && 8.76 < high, "seed 1: {low} to {high} outages a year");
    let text = prints(&["years", &pair, "--years", "2"]);
    assert!(
        text.contains("too few to tell")
            && text.contains("by Poisson")
            && text.contains("pair-failover, by the solver"),
        "{text}"
    );

    // Nothing at all happens in a year; by Garwood's table, up to 3.69 outages are compatible with that.
    let reliable = file("calm.json", &PAIR.replace("3600000000000}", "36000000000000000}"));
    let report = run_json(&["years", &reliable, "--years", "1", "--json"]);
    assert_eq!(
        (&report["outages"], &report["nines"], &report["longest_outage_us"]),
        (&json!(0), &Value::Null, &json!(0))
    );
    assert!((report["outages_per_year_95"][1].as_f64().unwrap() - 3.689).abs() < 0.001);
    assert!(prints(&["years", &reliable, "--years", "1"]).contains("longest outage  none"));
}

/// Importance sampling is chosen automatically for an outage that occurs once in 100,000 years, with or without shards.
#[test]
fn rare_outages_are_sampled_more_often() {
    let rare = r#"{"family": "k_of_n", "params": {"model": "k-of-n", "n": 5, "k": 3, "mttf_hours": 87600,
        "mttr_hours": 24, "crews": 5}}"#;
    let rare = file("rare.json", rare);
    let study = ["years", &rare, "--years", "30000"];
    let with = |more: &[&str]| prints(&[&study[..], more].concat());
    let report: Value = serde_json::from_str(&with(&["--json"])).unwrap();
    assert_eq!((&report["found_by"], &report["rare_cycles"]), (&json!("importance_sampling"), &json!(30_000)));
    assert_eq!(
        (&report["outages_found_by"], &report["causes"]),
        (&json!("importance_sampling"), &json!({"too_few": 1.0}))
    );
    let exact = report["theory"]["unavailability"].as_f64().unwrap();
    let [low, high] = [0, 1].map(|end| report["unavailability_95"][end].as_f64().unwrap());
    assert!(exact < 1e-9 && high - low < 0.2 * exact, "{exact} in {low} to {high}");
    // Allow four times the interval, so that the test doesn't depend on a lucky seed.
    assert!(
        (f64::midpoint(low, high) - exact).abs() < 2.0 * (high - low),
        "seed 1: {exact} is far from {low} to {high}"
    );
    assert!(with(&[]).contains("by importance sampling, 60000 cycles"));
    assert_eq!(with(&["--rare"]), with(&["--threads", "1"]), "importance sampling is automatic here");

    let parts = [2, 1].map(|number| {
        let part = with(&["--shard", &format!("{number}/2"), "--threads", "1"]);
        file(&format!("rare-{number}.json"), &part)
    });
    assert_eq!(prints(&["merge", &parts[0], &parts[1]]), with(&[]));
    let content = std::fs::read_to_string(&parts[0]).unwrap();
    let fewer = content.replace("\"cycles\": 10000,", "\"cycles\": 9999,");
    assert_ne!(fewer, content);
    let output = refuses(&["merge", &parts[1], &file("rare-fewer.json", &fewer)]);
    assert!(output.contains("rare.cycles: found 9999; expected 10000"), "{output}");

    // Frequent outages use importance sampling only with --rare. Shards with and without it can't be merged.
    let pair = file("often.json", PAIR);
    let part = |shard: &str, more: &[&str]| {
        let part = prints(&[&["years", &pair, "--years", "20000", "--shard", shard], more].concat());
        file(&format!("often-{}.json", &shard[..1]), &part)
    };
    let (plain, sampled) = (part("1/2", &[]), part("2/2", &["--rare"]));
    assert!(refuses(&["merge", &plain, &sampled]).contains("rare: found some; the first shard has none"));

    // Importance sampling needs exponential times.
    let constant =
        file("constant.json", &PAIR.replace(r#"{"exponential": {"mean_us": 30000000}}"#, r#"{"constant": {"us": 1}}"#));
    let output = refuses(&["years", &constant, "--rare"]);
    assert!(output.contains("importance sampling: expected exponential times throughout"), "{output}");
    let output = prints(&["years", &constant, "--years", "1"]);
    assert!(output.contains("no importance sampling, for not all times are exponential"), "{output}");
}

/// The report includes the events that led to the longest outage.
#[test]
fn the_longest_outage_has_a_history() {
    let report = run_json(&["years", &file("history.json", PAIR), "--years", "20000", "--json"]);
    let longest = &report["longest_outage"];
    assert_eq!(longest["length_us"], report["longest_outage_us"]);
    let events = longest["events"].as_array().unwrap();
    assert!((2..=16).contains(&events.len()), "{longest}");
    let last = events.last().unwrap();
    let end_us = longest["from_us"].as_u64().unwrap() + longest["length_us"].as_u64().unwrap();
    assert_eq!(
        (&last["what"], &last["at_us"]),
        (&json!("leads"), &json!(end_us)),
        "the outage ends when a node becomes leader"
    );
    assert!(events.iter().any(|event| event["what"] == "failed" && event["at_us"] == longest["from_us"]), "{longest}");
}

/// Nodes that age have no Markov chain, so the estimate treats each year as an independent sample.
#[test]
fn a_non_markovian_model_is_estimated_from_independent_years() {
    let ageing = PAIR.replace(
        r#""up": {"exponential": {"mean_us": 3600000000000}}"#,
        r#""up": {"weibull": {"shape": 2.5, "scale_us": 3600000000000}}"#,
    );
    let report = run_json(&["years", &file("ageing.json", &ageing), "--years", "2e4", "--json"]);
    assert_eq!((&report["found_by"], &report["theory"]), (&json!("independent_years"), &Value::Null));
    // A single node has an exact solution for any distribution.
    let single = r#"{"nodes": 1, "needed": 1, "crews": 1, "serving": "everybody",
        "up": {"weibull": {"shape": 2.5, "scale_us": 3600000000000}}, "repair": {"empirical": [3600000000, 7200000000]}}"#;
    let report = run_json(&["years", &file("alone.json", single), "--years", "2e4", "--json"]);
    let [observed, exact] = [&report, &report["theory"]].map(|result| result["unavailability"].as_f64().unwrap());
    assert!((observed / exact - 1.0).abs() < 0.02, "seed 1: {observed}, exactly {exact}");
}

#[test]
fn an_invalid_model_is_rejected_field_by_field() {
    let edited = |name: &str, from: &str, to: &str| {
        assert!(PAIR.contains(from), "{from}");
        model_errors(name, &PAIR.replacen(from, to, 1))
    };
    for (number, (from, to, expected)) in [
        ("\"nodes\": 2", "\"nodes\": 17", "nodes: found 17; expected a whole number from 1 to 16"),
        ("\"needed\": 1", "\"needed\": 3", "needed: found 3; expected a whole number from 1 to 2"),
        ("\"crews\": 2", "\"crews\": \"two\"", "crews: found \"two\"; expected a whole number from 0 to 255"),
        ("\"crews\": 2", "\"crew\": 2", "crew: found 2; expected no such field; known here: nodes, needed, crews"),
        ("\"crews\": 2,", "", "crews: missing; expected this field to be there"),
        ("\"crews\": 2", "\"crews\": 2, \"crews\": 1", "crews: found more than one; expected this field once"),
        ("\"crews\": 2", "\"crews\": 2, \"stress\": -1", "stress: found -1.0; expected a number from 0 to 10"),
        (
            "3600000000000",
            "1000",
            "up: found {\"exponential\":{\"mean_us\":1000}}; expected a mean of at least a minute",
        ),
        ("36000000000}", "-1}", "repair.exponential.mean_us: found -1; expected a whole number from 0"),
        ("\"repair\": {\"exponential\"", "\"repair\": {\"normal\"", "repair: found {\"normal\":"),
        (
            "\"automatic\": ",
            "\"covered_ppm\": 1000001, \"automatic\": ",
            "serving.leader.covered_ppm: found 1000001; expected a whole",
        ),
        (
            "\"automatic\": ",
            "\"covered_ppm\": 900000, \"automatic\": ",
            "serving.leader.by_hand: missing; expected how long",
        ),
        (
            "{\"exponential\": {\"mean_us\": 30000000}}",
            "{\"empirical\": []}",
            "serving.leader.automatic: found {\"empirical\":[]}; expected from 1",
        ),
        (
            "\"crews\": 2",
            "\"crews\": 2, \"rest_while_down\": true",
            "rest_while_down: found true; expected false where a leader",
        ),
    ]
    .into_iter()
    .enumerate()
    {
        let errors = edited(&format!("wrong-{number}.json"), from, to);
        assert!(errors.contains(expected), "'{to}' instead of '{from}': {expected} is not in\n{errors}");
    }
    for (number, (field, expected)) in [
        (
            r#""zones": [{"nodes": [0, 2], "up": HOUR, "repair": HOUR}]"#,
            "zones[0].nodes: found [0,2]; expected one or more",
        ),
        (
            r#""zones": [{"nodes": [], "up": HOUR, "repair": HOUR}]"#,
            "zones[0].nodes: found []; expected one or more of",
        ),
        (r#""zones": [{"nodes": [1, 1], "up": HOUR, "repair": HOUR}]"#, "nodes from 0 to 1, each once"),
        (r#""zones": [{"nodes": [1], "up": SECOND, "repair": HOUR}]"#, "zones[0].up: found {\"exponential\""),
        (r#""zones": [{"nodes": [1], "up": HOUR}]"#, "zones[0].repair: missing; expected this field to be there"),
        (r#""each": [{}, {"up": SECOND}]"#, "each[1].up: found {\"exponential\""),
        (r#""each": [{}, {}, {}]"#, "each: found 3 items; expected at most 2 items"),
        (
            r#""other_causes": [{"up": HOUR, "repair": {"empirical": []}}]"#,
            "other_causes[0].repair: found {\"empirical\":[]}",
        ),
        (r#""maintenance": {"every": SECOND, "takes": HOUR}"#, "maintenance.every: found {\"exponential\""),
        (r#""maintenance": {"takes": HOUR}"#, "maintenance.every: missing"),
        (
            r#""maintenance": {"every": HOUR, "takes": HOUR, "rolling": 1}"#,
            "maintenance.rolling: found 1; expected no such",
        ),
    ]
    .into_iter()
    .enumerate()
    {
        let field = field.replace("HOUR", r#"{"exponential": {"mean_us": 3600000000}}"#);
        let field = field.replace("SECOND", r#"{"exponential": {"mean_us": 1000000}}"#);
        let errors = edited(&format!("more-{number}.json"), "\"crews\": 2", &format!("\"crews\": 2, {field}"));
        assert!(errors.contains(expected), "{field}: {expected} is not in\n{errors}");
    }
    for (number, (field, expected)) in [
        (r#""dormancy_factor": 0"#, "dormancy_factor: found 0.0; expected above 0 to 1"),
        (r#""dormancy_factor": 1.5"#, "dormancy_factor: found 1.5; expected above 0 to 1"),
        (r#""dormancy_factor": 0.5, "cold": true"#, "and 1 where standbys are cold"),
    ]
    .into_iter()
    .enumerate()
    {
        let errors = edited(&format!("warm-{number}.json"), "\"automatic\": ", &format!("{field}, \"automatic\": "));
        assert!(errors.contains(expected), "{field}: {expected} is not in\n{errors}");
    }
    assert!(model_errors("no-json.json", "{\"nodes\": ").contains("line 1, column 1: found"));
    assert!(model_errors("list.json", "[]").contains("found []; expected an object"));
    assert!(refuses(&["years", "no-such-file.json"]).contains("no-such-file.json: "));
}

#[test]
fn unsupported_requests_are_rejected_with_the_field_name() {
    let errors_for = |name: &str, request: Value| model_errors(name, &request.to_string());
    let stages = json!({"family": "failover", "params": {"model": "pair-failover-two-stage", "mttf_hours": 9,
        "mttr_hours": 1, "detect_mean_seconds": 1, "promote_mean_seconds": 1, "crews": 1}});
    let errors = errors_for("q-stages.json", stages);
    let names = "expected one of single, renewal, series, ";
    assert!(errors.contains(&format!("params.model: found \"pair-failover-two-stage\"; {names}")), "{errors}");
    let mut request: Value = serde_json::from_str(REQUEST).unwrap();
    request["params"]["dormancy_factor"] = json!(0.5);
    request["params"]["restart_mean_seconds"] = json!(60);
    let errors = errors_for("q-warm.json", request.clone());
    assert!(
        errors.contains("params.restart_mean_seconds: found one; expected no such field beside a dorm"),
        "{errors}"
    );
    request["params"].as_object_mut().unwrap().remove("restart_mean_seconds");
    request["params"]["dormancy_factor"] = json!(1);
    request["params"]["mttf_hours"] = json!(-1);
    assert!(errors_for("q-negative.json", request.clone()).contains("params.mttf_hours: found -1; expected from 1e-9"));
    request["params"]["mttf_hours"] = json!(0.001);
    let errors = errors_for("q-often.json", request.clone());
    assert!(
        errors.contains("up: found {\"exponential\":{\"mean_us\":3600000}}; expected a mean of at least a minute"),
        "{errors}"
    );
    request["params"]["mttf_hours"] = json!(1000);
    request["family"] = json!("transient");
    request["params"]["t_hours"] = json!([1]);
    assert!(
        errors_for("q-transient.json", request)
            .contains("family: found \"transient\"; expected the family of the model")
    );
    let mut many = json!({"family": "k_of_n", "params": {"model": "k-of-n", "n": 17, "k": 9, "crews": 1}});
    many["params"]["mttf_hours"] = json!(9);
    many["params"]["mttr_hours"] = json!(1);
    many["params"]["failures_while_down"] = json!(true);
    assert!(errors_for("q-many.json", many).contains("params.n: found 17; expected at most 16 nodes"));
}

#[test]
fn options_are_checked() {
    let pair = file("options.json", PAIR);
    for (option, value, expected) in [
        ("--years", "0", "expected a whole number from 1 to 1000000000"),
        ("--years", "1.5", "expected a whole number from 1"),
        ("--years", "inf", "expected a whole number from 1"),
        ("--years", "1e10", "expected a whole number from 1"),
        ("--threads", "0", "expected a whole number from 1 to 1024"),
        ("--shard", "0/3", "expected I/N"),
        ("--shard", "4/3", "expected I/N"),
        ("--shard", "1", "expected I/N"),
        ("--seed", "-1", "expected a whole number from 0"),
    ] {
        let error = refuses(&["years", &pair, option, value]);
        assert!(error.contains(expected), "{option} {value}: {error}");
    }
    assert!(refuses(&["years", &pair, "--until", "1h"]).contains("--until"));
    assert!(refuses(&["years", &pair, &pair]).contains("unexpected argument"));
    assert!(prints(&["years", "--help"]).contains("--shard <I/N>") && prints(&["merge", "--help"]).contains("--json"));
}

/// The failover times of the model are measured in the message-level simulation of the scenario.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_scenario_is_converted_to_a_system_model() {
    let report = run_json(&["years", "crash", "--years", "1e4", "--json"]);
    let model = &report["plant"];
    assert_eq!((&model["nodes"], &model["needed"]), (&json!(3), &json!(2)), "a majority of three");
    assert_eq!(model["up"], json!({"exponential": {"mean_us": 3_600_000_000_000_u64}}), "the default MTTF is 1000 h");
    let measured = model["serving"]["leader"]["automatic"]["empirical"].as_array().expect("failovers");
    assert_eq!(measured.len(), 200);
    let seconds = |us: &Value| us.as_u64().unwrap() as f64 / 1e6;
    assert!(measured.iter().all(|us| (3.0..10.0).contains(&seconds(us))), "{measured:?}");

    let path = Path::new("assets/scenarios/crash.json");
    let path = path.to_str().unwrap();
    let often = run_json(&["years", path, "--years", "1e4", "--mttf", "100h", "--mttr", "30m", "--json"]);
    assert_eq!(often["plant"]["up"], json!({"exponential": {"mean_us": 360_000_000_000_u64}}));
    assert_eq!(often["plant"]["repair"], json!({"exponential": {"mean_us": 1_800_000_000_u64}}));
    assert_eq!(often["plant"]["serving"], model["serving"], "the same scenario, the same failovers");
    let patroni = run_json(&["years", path, "--years", "1e4", "--timings", "patroni", "--json"]);
    assert_ne!(patroni["plant"]["serving"], model["serving"]);

    let stderr = String::from_utf8(cli::halab(&["years", "crash", "--years", "1"]).stderr).expect("UTF-8");
    assert!(stderr.contains("crash as a system model: 3 nodes, 2 of them needed, up for "), "{stderr}");
    assert!(stderr.contains("200 crashes of the master: "), "{stderr}");
    let pool = run_json(&["years", "pool-crash", "--years", "1e4", "--json"]);
    assert_eq!(pool["plant"]["serving"], "everybody");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn merged_shards_of_a_scenario_equal_a_single_study() {
    let shard = |number: u32| {
        let result = prints(&["years", "crash", "--years", "4e4", "--shard", &format!("{number}/2")]);
        file(&format!("crash-shard-{number}.json"), &result)
    };
    assert_eq!(prints(&["merge", &shard(2), &shard(1)]), prints(&["years", "crash", "--years", "4e4"]));
}

/// A cluster with workers is modelled as one of its shards: two copies, which depend on the manager and on a balancer.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn workers_depend_on_their_manager() {
    let model = |options: &[&str]| {
        let always = ["years", "worker-crash", "--years", "1e3", "--json"];
        run_json(&[always.as_slice(), options].concat())["plant"].clone()
    };
    let whole = model(&[]);
    assert_eq!((&whole["nodes"], &whole["needed"]), (&json!(2), &json!(1)));
    let supports = whole["supports"].as_array().expect("the model has dependencies");
    let shapes: Vec<_> =
        supports.iter().map(|support| (&support["what"], &support["nodes"], &support["needed"])).collect();
    assert_eq!(shapes[0], (&json!("manager"), &json!(3), &json!(2)), "a majority of three");
    assert!(shapes[1..].iter().all(|(kind, ..)| *kind == "router") && shapes.len() > 1, "{shapes:?}");
    // One failure in twenty takes both copies down: once in 20,000 h.
    let mean_us = 20_000 * 3_600_000_000_u64;
    let nodes_only = model(&["--nodes-only", "--common-cause", "5"]);
    assert!(nodes_only["supports"].as_array().is_none_or(Vec::is_empty));
    assert_eq!(nodes_only["common_cause"], json!({"exponential": {"mean_us": mean_us}}));
}

#[test]
fn invalid_scenarios_and_scenario_options_are_rejected() {
    let pair = file("times-of-its-own.json", PAIR);
    assert!(refuses(&["years", &pair, "--mttf", "9h"]).contains("is not a scenario, and has its own failure"));
    assert!(refuses(&["years", &pair, "--nodes-only"]).contains("--nodes-only: "));
    assert!(
        refuses(&["years", "crash", "--common-cause", "100"]).contains("expected a percentage from 0 to below 100")
    );
    assert!(refuses(&["years", "no-such"]).contains("'halab list' knows no scenario of that name"));
    assert!(refuses(&["years", "crash", "--mttf", "30s"]).contains("expected a time from 1m to 10000000h"));
    let bad = file("bad-scenario.json", r#"{"version": 1, "seed": -1}"#);
    assert!(refuses(&["years", &bad]).contains("seed: found -1; expected a whole number"));
}

#[test]
fn a_request_with_a_duplicate_field_is_rejected() {
    let twice = REQUEST.replace("\"crews\": 2", "\"crews\": 2, \"crews\": 1");
    let error = refuses(&["years", &file("twice.json", &twice)]);
    assert!(error.contains("params.crews: found more than one; expected this field once"), "{error}");
}
