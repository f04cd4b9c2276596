//! The challenges of the course. Each fails as given, has a right solution that meets its goal in 100 runs, and has a
//! tempting one that doesn't. No single system solves more than three, and variants need different solutions. The solutions are in
//! `tests/data/challenges.json`.

use std::collections::BTreeMap;

use ha_lab_engine::lesson::{Lesson, Step};
use ha_lab_engine::scenario::{Scenario, parse};
use ha_lab_study::judge::{GradedRun, InvalidSolution, RUNS, Submission};
use ha_lab_test_support::sampling::{sample_every, sample_or};
use serde::Deserialize;
use serde_json::{Value, json};

#[derive(Deserialize)]
struct Solved {
    /// The heading of the challenge.
    challenge: String,
    /// The fields to change, by path.
    right: BTreeMap<String, Value>,
    tempting: BTreeMap<String, Value>,
    /// The right solution of each variant.
    #[serde(default)]
    variants: Vec<BTreeMap<String, Value>>,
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
        serde_json::from_str(&step.snapshot.session.scenario.to_json()).expect("a scenario is valid JSON");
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
#[ignore = "slow; ./dev ci runs it"]
fn each_has_a_right_solution_and_a_tempting_one_that_fails() {
    for (step, Solved { challenge, right, tempting, .. }) in challenges() {
        match Submission::new(&step, &step.snapshot.session.scenario) {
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
#[ignore = "slow; ./dev ci runs it"]
fn no_solution_solves_more_than_three() {
    let all = challenges();
    for (step, Solved { challenge, right, .. }) in sample_every(4, &all) {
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

/// Returns the original and the variants of each challenge that has some, each with its right solution.
fn variants() -> Vec<Vec<(Step, BTreeMap<String, Value>)>> {
    let of_challenge = |(step, solved): (Step, Solved)| {
        assert_eq!(step.challenge.as_ref().map(|challenge| challenge.variants.len()), Some(solved.variants.len()));
        let solutions = [solved.right].into_iter().chain(solved.variants);
        solutions.zip(0..).map(|(right, number)| (step.in_variant(Some(number)), right)).collect::<Vec<_>>()
    };
    let all: Vec<_> = challenges().into_iter().map(of_challenge).filter(|variants| variants.len() > 1).collect();
    assert_eq!(all.len(), 2);
    all
}

fn solves(step: &Step, fields: &BTreeMap<String, Value>, runs: u64) -> bool {
    first_failure(&Submission::new(step, &with_fields(step, fields)).expect("the solution is allowed"), runs).is_none()
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn each_variant_fails_as_given_and_is_solved_only_by_its_own_solution() {
    for variants in variants() {
        for (number, (step, right)) in variants.iter().enumerate() {
            let name = format!("variant {number} of {}", step.snapshot.session.scenario.title.en);
            assert!(!solves(step, &BTreeMap::new(), RUNS), "{name} must fail as given");
            assert!(solves(step, right, runs()), "{name}: {right:?} meets the goal in every run");
            for (_, other) in variants.iter().filter(|(_, other)| other != right) {
                assert!(!solves(step, other, RUNS), "{name} is solved by {other:?}");
            }
        }
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn no_timeout_solves_two_variants() {
    let detection = |ms: u64| json!({ "heartbeat_us": 500_000, "limit": { "missed": { "heartbeats": ms / 500 } } });
    let lease = |ms: u64| json!({ "ttl_us": 1_000 * ms });
    for (variants, setting) in variants().into_iter().zip([&detection as &dyn Fn(u64) -> Value, &lease]) {
        let path = variants[0].1.keys().next().expect("a setting");
        for ms in (3_000..=30_000).step_by(sample_or(4_000, 500)) {
            let fields = BTreeMap::from([(path.clone(), setting(ms))]);
            // The last variant that is left needs no more runs.
            let mut left: Vec<Submission> = variants
                .iter()
                .map(|(step, _)| Submission::new(step, &with_fields(step, &fields)).expect("the solution is allowed"))
                .collect();
            for run in 0..RUNS {
                if left.len() > 1 {
                    left.retain(|submission| submission.world(run).holds());
                }
            }
            assert!(left.len() <= 1, "{fields:?} solves {} variants", left.len());
        }
    }
}

#[test]
fn the_texts_of_a_variant_have_its_numbers() {
    for (step, right) in variants().into_iter().flatten() {
        let faults = &step.snapshot.session.scenario.faults.scheduled;
        let pause = (faults[1].at_us.unwrap() - faults[0].at_us.unwrap()) as f64 / 1e6;
        let setting = right.values().next().expect("a setting");
        let missed = setting.pointer("/limit/missed/heartbeats").and_then(Value::as_u64);
        let timeout = missed.map_or_else(|| setting["ttl_us"].as_u64().unwrap() / 1_000_000, |missed| missed / 2);
        let solution = &step.challenge.as_ref().unwrap().solution;
        for (text, seconds) in [(&step.text, pause.to_string()), (solution, timeout.to_string())] {
            assert!(text.en.contains(&format!(" {seconds} seconds")), "{seconds}: {}", text.en);
            assert!(text.zh.contains(&format!(" {seconds} 秒")), "{seconds}: {}", text.zh);
        }
    }
}
