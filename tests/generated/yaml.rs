//! Changes to a scenario's text that must not change its meaning: printing it again, and renaming its machines.

use ha_lab_engine::scenario::{Run, Scenario, changes, read, to_value, to_yaml};
use ha_lab_sim::{SimTime, Sink, TraceHash};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::measure::MetricsRecorder;

use crate::description::{Description, EVENT};
use crate::generator::{generate, machines};
use crate::search::{Findings, search};

const SHOW: &str = "the YAML of a scenario reads back as the same scenario";
const RENAMING: &str = "renaming machines changes no metric";

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_yaml_survives_show() {
    search(104, generate, check_show, &[SHOW]);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_machines_can_be_renamed() {
    search(26, generate, check_renaming, &[RENAMING]);
}

fn check_show(description: &Description, scenario: &Scenario, findings: &mut Findings) {
    let renamed = renamed(description, scenario);
    let other = renamed.scenario();
    findings.require("machines can be renamed", other.is_ok(), || format!("{other:?} in\n{renamed}"));
    for scenario in [scenario].into_iter().chain(&other) {
        let text = to_yaml(scenario);
        let again = read(&text);
        findings.require(SHOW, again.as_ref().is_ok_and(|again| again == scenario), || {
            format!("{:?} in\n{text}", again.map(|again| changes(&to_value(scenario), &to_value(&again))))
        });
    }
}

fn check_renaming(description: &Description, scenario: &Scenario, findings: &mut Findings) {
    let results = |scenario: &Scenario| {
        let mut run = Run::new(scenario, scenario.seed);
        let mut sinks = (TraceHash::new(scenario.seed), MetricsRecorder::new(run.world().config()));
        let mut sink: &mut dyn Sink<Ha> = &mut sinks;
        run.start(&mut sink);
        run.run_until(SimTime::from_us(scenario.until_us), &mut sink);
        let (hash, recorder) = sinks;
        (hash, recorder.run_availability(run.now()), recorder.service_incidents(run.now()), recorder.metrics(run.now()))
    };
    let renamed = renamed(description, scenario);
    let is_same = renamed.scenario().is_ok_and(|other| results(&other) == results(scenario));
    findings.require(RENAMING, is_same, || format!("the results differ from those of\n{renamed}"));
}

/// Returns the description with a new name for every machine. The new names sort in another order than the old ones.
fn renamed(description: &Description, scenario: &Scenario) -> Description {
    let old: Vec<String> = machines(scenario).into_iter().map(|(_, name)| name).collect();
    let new = |index: usize| match (scenario.seed % 3, old.len() - index) {
        (0, number) => format!("host-{number}.example"),
        (1, number) => format!("机器{number}"),
        (_, number) => format!("10.0.0.{number}"),
    };
    let rename = |piece: &str| {
        let word = piece.trim_end_matches(SEPARATORS);
        old.iter().position(|name| name == word).map_or(piece.to_owned(), |index| new(index) + &piece[word.len()..])
    };
    let mut renamed = description.clone();
    for (path, value) in &mut renamed.settings {
        if path == EVENT || path.ends_with("/machines") || path == "faults/recurring" {
            *value = value.split_inclusive(SEPARATORS).map(rename).collect();
        }
    }
    for (index, name) in old.iter().enumerate() {
        renamed.set(&format!("names/{name}"), new(index));
    }
    renamed
}

const SEPARATORS: [char; 4] = [' ', ',', '[', ']'];
