//! The challenges of the course. Each fails as given, has a right solution that meets its goal in 100 runs, and has a
//! tempting one that doesn't. No single system solves more than three. The solutions are in
//! `tests/data/challenges.json`.

use std::collections::BTreeMap;

use ha_lab_engine::lesson::{Lesson, Step};
use ha_lab_engine::scenario::{Scenario, parse};
use ha_lab_study::judge::{GradedRun, InvalidSolution, RUNS, Submission};
use ha_lab_test_support::sampling::sample_or;
use serde::Deserialize;
use serde_json::Value;

#[derive(Deserialize)]
struct Solved {
    /// The heading of the challenge.
    challenge: String,
    /// The fields to change, by path.
    right: BTreeMap<String, Value>,
    tempting: BTreeMap<String, Value>,
}

fn challenges() -> Vec<(Step, Solved)> {
    let lesson = Lesson::from_prose(
        include_str!("../../../../assets/course/8-challenges.en.md"),
        include_str!("../../../../assets/course/8-challenges.zh.md"),
    );
    let steps = lesson.expect("the chapter is valid").steps.into_iter().filter(|step| step.challenge.is_some());
    let solved: Vec<Solved> =
        serde_json::from_str(include_str!("../../../../tests/data/challenges.json")).expect("the solutions are JSON");
    let pairs: Vec<_> = steps.zip(solved).collect();
    assert!(pairs.len() >= 12, "{} challenges", pairs.len());
    for (step, solved) in &pairs {
        assert!(
            step.text.en.starts_with(&format!("## {}", solved.challenge)),
            "in the same order: {}",
            solved.challenge
        );
    }
    pairs
}

/// The system of a challenge with some fields set.
fn with_fields(step: &Step, fields: &BTreeMap<String, Value>) -> Scenario {
    let mut document: Value =
        serde_json::from_str(&step.moment.session.scenario.to_json()).expect("a scenario is valid JSON");
    for (path, value) in fields {
        let (parent, field) = path.rsplit_once('.').unwrap_or(("", path));
        let pointer = if parent.is_empty() { String::new() } else { format!("/{}", parent.replace('.', "/")) };
        let parent = document.pointer_mut(&pointer).unwrap_or_else(|| panic!("{path} does not exist"));
        parent[field] = value.clone();
    }
    parse(&document.to_string()).unwrap_or_else(|problems| panic!("{fields:?}: {problems}"))
}

/// The number of runs that a solution must pass.
fn runs() -> u64 {
    sample_or(10, RUNS)
}

/// Returns the first run that misses the goal.
fn first_failure(submission: &Submission, runs: u64) -> Option<GradedRun> {
    (0..runs).map(|run| submission.world(run)).find(|run| !run.holds())
}

#[test]
fn each_has_a_right_solution_and_a_tempting_one_that_fails() {
    for (step, Solved { challenge, right, tempting }) in challenges() {
        match Submission::new(&step, &step.moment.session.scenario) {
            Ok(submission) => assert!(first_failure(&submission, RUNS).is_some(), "{challenge}: it must fail as given"),
            Err(error) => assert!(matches!(error, InvalidSolution::Machines { .. }), "{challenge}: {error:?}"),
        }
        let submission = Submission::new(&step, &with_fields(&step, &right)).expect("the right solution is allowed");
        assert_eq!(first_failure(&submission, runs()), None, "{challenge}: {right:?} meets the goal in every run");
        let submission =
            Submission::new(&step, &with_fields(&step, &tempting)).expect("the tempting one is allowed, too");
        assert!(first_failure(&submission, RUNS).is_some(), "{challenge}: {tempting:?} misses the goal");
    }
}

#[test]
fn no_solution_solves_more_than_three() {
    let all = challenges();
    for (step, Solved { challenge, right, .. }) in &all {
        let solution = with_fields(step, right);
        let solves: Vec<&str> = all
            .iter()
            .filter(|(other, _)| {
                Submission::new(other, &solution).is_ok_and(|submission| first_failure(&submission, runs()).is_none())
            })
            .map(|(_, other)| &*other.challenge)
            .collect();
        assert!(solves.contains(&&**challenge) && solves.len() <= 3, "the solution of {challenge} solves {solves:?}");
    }
}
