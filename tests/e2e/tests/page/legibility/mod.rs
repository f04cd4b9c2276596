//! No text is too small, clipped, overlapped or covered by a badge in any built-in scenario, embedded lab or figure.
//! `lesson_layout` checks the same in every lesson step.

use std::fs;

use ha_lab_e2e::lab::repository;
use ha_lab_e2e::{Lab, Size};
use ha_lab_test_support::sampling::sample_every;
use serde_json::Value;

use crate::lesson_layout::{LAPTOP, PHONE};
use crate::links::halab;

/// Defines `illegible` and `checkScenario`, and the helpers that they share with `lesson_layout`.
pub const CHECK: &str = include_str!("check.js");

/// The scenarios that `./dev ci` checks.
const SAMPLE: [&str; 4] = ["active-active", "crash", "slow-dependency-bulkhead", "three-zones"];

/// The times after a scenario's first fault at which it is checked: during a typical failover, and after it.
const AFTER_FAULT_MS: [u64; 2] = [2_500, 8_000];

/// Returns the name of each built-in scenario, and the time of its first fault in milliseconds.
fn scenarios() -> Vec<(String, u64)> {
    let files = fs::read_dir(repository().join("assets/scenarios")).unwrap().map(|entry| entry.unwrap().path());
    let scenario = |path: std::path::PathBuf| {
        let document: Value = serde_json::from_str(&fs::read_to_string(&path).unwrap()).unwrap();
        let fault_us = document["faults"]["scheduled"][0]["at_us"].as_u64().unwrap_or(0);
        (path.file_stem().unwrap().to_string_lossy().into_owned(), fault_us.min(60_000_000) / 1_000)
    };
    files.filter(|path| path.extension().is_some_and(|extension| extension == "json")).map(scenario).collect()
}

/// Returns the problems that remain after the layout has settled.
fn problems(lab: &Lab) -> String {
    let code = "return (await lasting(illegible)).join(', ')";
    lab.browser.eval_async(code).as_str().expect("the page was checked").to_owned()
}

/// Checks the selected scenarios in both languages, and reports the problems of all of them.
fn check_scenarios(size: Size, is_selected: impl Fn(&str) -> bool) {
    let lab = Lab::open_simple("?lang=en&scenario=crash&at=1s", size);
    lab.pause();
    lab.browser.eval(CHECK);
    let mut scenarios = scenarios();
    scenarios.retain(|(name, _)| is_selected(name));
    assert!(scenarios.len() >= SAMPLE.len(), "{scenarios:?}");
    let mut found = Vec::new();
    for (name, fault_ms) in scenarios {
        for at_ms in AFTER_FAULT_MS.map(|ms| fault_ms + ms) {
            let result = lab.browser.eval_async(&format!("return await checkScenario('{name}', {at_ms})"));
            let problems = result.as_str().expect("the page was checked");
            found.extend((!problems.is_empty()).then(|| format!("{name} at {at_ms} ms: {problems}")));
        }
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
    lab.close();
}

#[test]
fn scenarios_are_legible_on_a_laptop() {
    check_scenarios(LAPTOP, |name| SAMPLE.contains(&name));
}

#[test]
fn scenarios_are_legible_on_a_phone() {
    check_scenarios(PHONE, |name| SAMPLE.contains(&name));
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn every_scenario_is_legible_on_a_laptop() {
    check_scenarios(LAPTOP, |_| true);
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn every_scenario_is_legible_on_a_phone() {
    check_scenarios(PHONE, |_| true);
}

#[test]
fn eight_workers_and_five_members_are_legible() {
    for (size, base) in sample_every(3, [(PHONE, "no-herd"), (LAPTOP, "no-herd"), (LAPTOP, "worker-crash")]) {
        let lab = Lab::open_simple("?lang=en&scenario=crash&at=1s", size);
        let database = "{members: 5, data: {workers: {count: 8, shards: 4}}}";
        lab.paste(&format!("scenario: {base}\ndatabase: {database}\nevents: [100ms: kill A M2]"));
        lab.get("restart-0").wait();
        lab.browser.eval(CHECK);
        for text in ["expires", "expired|woken"] {
            lab.wait_until(text, || text.split('|').any(|part| lab.get("manager-record").text().contains(part)));
            for _ in 0..2 {
                assert_eq!(
                    lab.browser.eval_async("return (await inBothLanguages(illegible)).join(', ')"),
                    "",
                    "{base}, {size:?}"
                );
            }
        }
        lab.close();
    }
}

/// Systems with values of x, tags and labelled links, in which the master or a server crashes at 5 s.
const WITH_FAULTS: [&str; 6] = [
    "database: 3\nevents: [1s: write x, 5s: kill A]",
    "database: {type: cluster}\nevents: [1s: write x, 5s: kill A]",
    "scenario: web-service\nevents: [1s: write x, 5s: kill master]",
    "database: patroni\nview: {cards: minimal, links: on}\nevents: [1s: write x, 5s: kill master]",
    "database: {product: redis, read_replicas: true}\nview: {plain: true, links: on}\nevents: [1s: write x, 5s: kill master]",
    "pool: {product: haproxy, nodes: [web1, web2, web3]}\nview: {cards: minimal, links: on}\nevents: [5s: kill web1]",
];

#[test]
fn embedded_labs_and_figures_are_legible_during_a_fault() {
    let folder = std::env::temp_dir().join(format!("ha-lab-legibility-{}", std::process::id()));
    fs::create_dir_all(&folder).unwrap();
    let [scenario, figure] =
        ["scenario.yaml", "figure.svg"].map(|name| folder.join(name).to_string_lossy().into_owned());
    let (lab, mut found) = (Lab::open_simple("?lang=en&scenario=crash&at=1s", LAPTOP), Vec::new());
    for yaml in sample_every(2, WITH_FAULTS) {
        fs::write(&scenario, yaml).unwrap();
        let encoded = lab.browser.eval(&format!("return encodeURIComponent({})", Value::from(yaml)));
        for (lang, at) in [("en", "7.5s"), ("zh", "7.5s"), ("en", "12s")] {
            lab.visit(&format!("?embed&lang={lang}&autoplay=false&start={at}#yaml={}", encoded.as_str().unwrap()));
            lab.css(".picture [data-state='down']").wait();
            lab.browser.eval(CHECK);
            halab(&["figure", &scenario, "--at", at, "--lang", lang, "-o", &figure]);
            let markup = Value::from(fs::read_to_string(&figure).unwrap());
            let in_figure = lab.browser.eval(&format!("return illegibleFigure({markup}).join(', ')"));
            let all = [problems(&lab), in_figure.as_str().unwrap().to_owned()];
            found.extend(all.iter().any(|it| !it.is_empty()).then(|| format!("{yaml} at {at} in {lang}: {all:?}")));
        }
    }
    fs::remove_dir_all(folder).unwrap();
    assert!(found.is_empty(), "{}", found.join("\n"));
    let covered = "<svg width='99' height='99'><text y='20'>A</text><rect width='50' height='50'/></svg>";
    assert_eq!(lab.browser.eval(&format!("return illegibleFigure({})[0]", Value::from(covered))), "a box covers \"A\"");
    lab.close();
}

#[test]
fn the_check_finds_scaled_clipped_and_overlapping_text() {
    let lab = Lab::open_simple("?lang=en&scenario=slow-dependency&at=1s", PHONE);
    lab.pause();
    lab.browser.eval(CHECK);
    for (style, problem) in [
        (".picture { transform: scale(.8) }", " px"),
        (".name span { width: 40px; overflow: hidden }", "\"Dependency\" is clipped"),
        (".placed > .card-state { margin-top: -18px }", "overlaps"),
        (".placed > .badge { left: 4px !important; top: 4px !important }", "covers an icon"),
        (".caption { height: 9px; min-height: 0 !important; overflow: hidden }", "the caption"),
    ] {
        assert!(!problems(&lab).contains(problem));
        add_style(&lab, style);
        assert!(problems(&lab).contains(problem), "{style}");
    }
    lab.close();
}

#[test]
fn formulas_are_legible_without_a_math_font() {
    let lab = Lab::open_simple("?lang=en&lesson=4-numbers&step=2", PHONE);
    lab.browser.eval(CHECK);
    lab.browser.eval_async("await until(() => document.querySelector('msup mfrac'))");
    add_style(&lab, "math { font: 12px sans-serif !important }");
    assert_eq!(problems(&lab), "");
    add_style(&lab, "math * { font-size: math !important; text-transform: math-auto }");
    let with_defaults = problems(&lab);
    assert!(with_defaults.contains(" px") && with_defaults.contains("needs a math font"), "{with_defaults}");
    lab.close();
}

fn add_style(lab: &Lab, style: &str) {
    lab.browser.eval(&format!("document.head.appendChild(document.createElement('style')).textContent = '{style}'"));
}
