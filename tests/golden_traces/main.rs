//! Golden traces: each built-in scenario's trace is compared with a readable transcript in `tests/golden`.
//!
//! `HALAB_UPDATE=1 cargo test --test golden_traces` rewrites the transcripts and the hashes.

mod captions;
mod transcript;

use std::collections::BTreeMap;
use std::fmt::Write;
use std::path::PathBuf;

use ha_lab_engine::scenario::{Preset, Run, Scenario, parse, presets, trace_hash};
use ha_lab_sim::SimTime;
use ha_lab_test_support::is_updating;
use transcript::Transcript;

/// The simulated time covered by the hashes that every build must reproduce.
const HASHED_US: u64 = 30_000_000;

/// The longest simulated time in a transcript. Longer scenarios repeat themselves.
const TRANSCRIBED_US: u64 = 600_000_000;

fn golden(name: &str) -> PathBuf {
    PathBuf::from(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/golden")).join(name)
}

fn scenario(preset: &Preset) -> Scenario {
    parse(preset.json).unwrap_or_else(|problems| panic!("{}:\n{problems}", preset.name))
}

/// Returns a scenario's configuration and the transcript of its run.
fn render(preset: &Preset) -> String {
    let scenario = scenario(preset);
    let until_us = scenario.until_us.min(TRANSCRIBED_US);
    let mut run = Run::new(&scenario, scenario.seed);
    let mut transcript = Transcript::new(run.layout(), scenario.seed);
    run.start(&mut transcript);
    run.run_until(SimTime::from_us(until_us), &mut transcript);
    transcript.flush();
    let mut text = format!("# {}\n# {}\n#\n", preset.name, scenario.title.en);
    for scheduled in &scenario.faults.scheduled {
        let (from, to) = scheduled.span_us();
        let _ = writeln!(text, "# at {from}..{to} µs: {}", json(&scheduled.action));
    }
    let _ = writeln!(text, "# seed {}, until {until_us} µs\n", scenario.seed);
    text.push_str(&transcript.text);
    let _ = writeln!(text, "\nhash {:016x}", transcript.hash());
    text
}

fn json(value: &impl serde::Serialize) -> String {
    serde_json::to_string(value).expect("plain data")
}

#[test]
fn every_built_in_scenario_matches_its_golden_trace() {
    let mut changed = Vec::new();
    for preset in presets() {
        let (actual, path) = (render(preset), golden(&format!("{}.txt", preset.name)));
        let expected = std::fs::read_to_string(&path).unwrap_or_default();
        if actual == expected {
            continue;
        }
        if is_updating() {
            std::fs::write(&path, actual).expect("writable");
            continue;
        }
        let line = actual.lines().zip(expected.lines()).position(|(actual, expected)| actual != expected).unwrap_or(0);
        let at = |text: &str| text.lines().nth(line).unwrap_or("(nothing)").to_owned();
        changed.push(format!("{} line {}:\n  was {}\n  is  {}", preset.name, line + 1, at(&expected), at(&actual)));
    }
    assert!(changed.is_empty(), "HALAB_UPDATE=1 rewrites them\n{}", changed.join("\n"));
}

/// `crates/study/examples/determinism.rs` checks these hashes in every build and in the browser.
#[test]
fn the_golden_hashes_are_up_to_date() {
    let hashes: BTreeMap<&str, String> = presets()
        .iter()
        .map(|preset| (preset, scenario(preset)))
        .map(|(preset, scenario)| {
            (preset.name, format!("{:016x}", trace_hash(&scenario, scenario.seed, SimTime::from_us(HASHED_US))))
        })
        .collect();
    let text = serde_json::to_string_pretty(&hashes).expect("plain data") + "\n";
    if is_updating() {
        std::fs::write(golden("hashes.json"), &text).expect("writable");
    }
    assert_eq!(std::fs::read_to_string(golden("hashes.json")).unwrap_or_default(), text, "HALAB_UPDATE=1 writes it");
}
