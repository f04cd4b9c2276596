//! Measures the designs for zones and regions, for the table in `docs/zones.md`. `HALAB_UPDATE=1` rewrites it.

use std::fs;

use ha_lab_engine::scenario::{Action, Run, Scenario, Scheduled, parse, preset};
use ha_lab_sim::SimTime;
use ha_lab_study::judge::machines;
use ha_lab_systems::measure::{MetricsRecorder, ServiceIncident};

use super::course::chapter;

const DOCUMENT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/zones.md");
const SEEDS: u64 = 20;
/// A time before any fault.
const HEALTHY: SimTime = SimTime::from_us(8_000_000);

/// Each row's scenario, what fails, and the zone that fails instead of those that the scenario schedules.
const ROWS: [(&str, &str, Option<u8>); 7] = [
    ("one-zone", "the zone", None),
    ("two-zones", "the zone with the majority", None),
    ("two-zones", "the other zone", Some(1)),
    ("three-zones", "the master's zone", None),
    ("two-cities", "the master's zone", Some(0)),
    ("two-cities", "the master's region", None),
    ("active-active", "one of the two active regions", None),
];

fn built_in(name: &str) -> Scenario {
    parse(preset(name).unwrap().json).unwrap()
}

/// Returns the write latency in milliseconds, the recovery time in seconds, and the lost writes.
fn measure(scenario: &Scenario, seed: u64) -> [f64; 3] {
    let (mut run, mut recorder) = (Run::new(scenario, seed), MetricsRecorder::new(&scenario.config(seed)));
    let end = SimTime::from_us(scenario.until_us);
    run.start(&mut recorder);
    run.run_until(HEALTHY, &mut recorder);
    let latency_us = recorder.metrics(HEALTHY).write_response.unwrap().median_us;
    run.run_until(end, &mut recorder);
    let incidents = recorder.service_incidents(end);
    assert!(incidents.iter().all(|incident| incident.ended.is_some()), "{}, seed {seed}", scenario.title.en);
    let recovery_us = incidents.iter().map(ServiceIncident::length_us).max().unwrap_or(0);
    [latency_us as f64 / 1e3, recovery_us as f64 / 1e6, recorder.lost() as f64]
}

fn summary(mut values: Vec<f64>, unit: &str) -> String {
    values.sort_by(f64::total_cmp);
    let [least, median, most] = [0, values.len() / 2, values.len() - 1].map(|index| format!("{:.0}", values[index]));
    if least == most { format!("{median}{unit}") } else { format!("{median}{unit} ({least}–{most})") }
}

fn row((name, failure, zone): (&str, &str, Option<u8>)) -> String {
    let mut scenario = built_in(name);
    if let Some(zone) = zone {
        scenario.faults.scheduled = vec![
            Scheduled::at(10_000_000, Action::ZoneDown { zone }),
            Scheduled::at(40_000_000, Action::ZoneUp { zone }),
        ];
    }
    let runs: Vec<_> = (1..=SEEDS).map(|seed| measure(&scenario, seed)).collect();
    let [latency, recovery, lost] = [(0, " ms"), (1, " s"), (2, "")]
        .map(|(column, unit)| summary(runs.iter().map(|run| run[column]).collect(), unit));
    format!("| `{name}` | {failure} | {} | {latency} | {recovery} | {lost} |\n", machines(&scenario.config(0)))
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_table_of_designs_is_up_to_date() {
    let written = fs::read_to_string(DOCUMENT).unwrap();
    let start = written.find("--- |\n").unwrap() + "--- |\n".len();
    let end = start + written[start..].find("\nEach result").unwrap();
    let measured = ROWS.map(row).concat();
    if ha_lab_test_support::is_updating() {
        return fs::write(DOCUMENT, [&written[..start], &measured, &written[end..]].concat()).unwrap();
    }
    assert_eq!(written[start..end], measured, "HALAB_UPDATE=1 rewrites it");
}

#[test]
fn the_table_in_the_chapter_has_the_results_of_its_runs() {
    let steps = chapter("zones").steps;
    let text = &steps.iter().find(|step| step.text.en.starts_with("## The designs compared")).unwrap().text;
    for (name, ..) in ROWS.into_iter().filter(|(.., zone)| zone.is_none()) {
        let scenario = built_in(name);
        let (count, [latency, recovery, lost]) = (machines(&scenario.config(0)), measure(&scenario, scenario.seed));
        for (text, ms, s) in [(&text.en, "ms", "s"), (&text.zh, "毫秒", "秒")] {
            let results = format!(" | {count} | {latency:.0} {ms} | {recovery:.0} {s} | {lost} |");
            let is_row = |line: &str| line.contains(&format!("={name}&at=8s)")) && line.ends_with(&results);
            assert!(text.lines().any(is_row), "{name}{results}");
        }
    }
}
