//! No text is too small, clipped or overlapped in any built-in scenario. `lesson_layout` checks the same in every lesson step.

use std::fs;

use ha_lab_e2e::lab::repository;
use ha_lab_e2e::{Lab, Size};
use ha_lab_test_support::sampling::is_full_size;
use serde_json::Value;

use crate::lesson_layout::{LAPTOP, PHONE};

/// Defines `illegible`.
pub const CHECK: &str = include_str!("check.js");

/// The scenarios that `./dev test` checks.
const SAMPLE: [&str; 4] = ["active-active", "crash", "slow-dependency-bulkhead", "three-zones"];

/// Returns the name of each built-in scenario, and a time in milliseconds at which its first fault shows.
fn scenarios() -> Vec<(String, u64)> {
    let files = fs::read_dir(repository().join("assets/scenarios")).unwrap().map(|entry| entry.unwrap().path());
    let scenario = |path: std::path::PathBuf| {
        let document: Value = serde_json::from_str(&fs::read_to_string(&path).unwrap()).unwrap();
        let fault_us = document["faults"]["scheduled"][0]["at_us"].as_u64().unwrap_or(0);
        (path.file_stem().unwrap().to_string_lossy().into_owned(), fault_us.min(60_000_000) / 1_000 + 2_500)
    };
    files.filter(|path| path.extension().is_some_and(|extension| extension == "json")).map(scenario).collect()
}

/// Returns the problems that remain after the layout has settled.
fn problems(lab: &Lab) -> String {
    let code = "for (let frames = 0; frames < 20 && (frames < 2 || illegible().length > 0); frames++)
          await new Promise(requestAnimationFrame);
        return illegible().join(', ')";
    lab.browser.eval_async(code).as_str().expect("the page was checked").to_owned()
}

fn check_scenarios(size: Size) {
    let lab = Lab::start_simple(size);
    let mut scenarios = scenarios();
    scenarios.retain(|(name, _)| is_full_size() || SAMPLE.contains(&name.as_str()));
    assert!(scenarios.len() >= SAMPLE.len(), "{scenarios:?}");
    let mut found = Vec::new();
    for (name, at_ms) in scenarios {
        for lang in ["en", "zh"] {
            lab.visit(&format!("?lang={lang}&scenario={name}&at={}.{:03}s", at_ms / 1_000, at_ms % 1_000));
            let now_ms = || lab.get("ribbon").attribute("aria-valuenow").and_then(|ms| ms.parse::<u64>().ok());
            lab.wait_until("the fault has happened", || now_ms() >= Some(at_ms));
            lab.pause();
            lab.browser.eval(CHECK);
            let problems = problems(&lab);
            found.extend((!problems.is_empty()).then(|| format!("{name}, {lang}: {problems}")));
        }
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
    lab.close();
}

#[test]
fn scenarios_are_legible_on_a_laptop() {
    check_scenarios(LAPTOP);
}

#[test]
fn scenarios_are_legible_on_a_phone() {
    check_scenarios(PHONE);
}

#[test]
fn the_check_finds_scaled_clipped_and_overlapping_text() {
    let lab = Lab::open_simple("?lang=en&scenario=slow-dependency&at=1s", PHONE);
    lab.pause();
    lab.browser.eval(CHECK);
    for (style, problem) in [
        (".picture { transform: scale(.8) }", " px"),
        (".s-name { width: 40px }", "\"Dependency\" is clipped"),
        (".s-line { margin-top: -16px }", "overlaps"),
    ] {
        assert!(!problems(&lab).contains(problem));
        lab.browser
            .eval(&format!("document.head.appendChild(document.createElement('style')).textContent = '{style}'"));
        assert!(problems(&lab).contains(problem), "{style}");
    }
    lab.close();
}
