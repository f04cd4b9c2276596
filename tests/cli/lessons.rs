//! `halab check` with lessons, as a teacher meets it.

use ha_lab_engine::lesson::Lesson;
use ha_lab_test_support::cli::{halab, prints, refuses};
use serde_json::Value;

use super::file;

const DOCS: &str = include_str!("../../docs/lesson-format.md");

/// The example of the documentation, which is the first block of JSON in it.
fn example() -> &'static str {
    DOCS.split("```json\n").nth(1).and_then(|rest| rest.split("```").next()).expect("there is an example")
}

#[test]
fn the_example_of_the_documentation_is_a_lesson_whose_claims_hold() {
    let path = file("example-lesson.json", example());
    let said = prints(&["check", &path]);
    assert!(said.contains("is a valid lesson: “Who may write?”, 4 steps.\n"), "{said}");
    assert!(said.matches("  holds  ").count() >= 5 && !said.contains("FAILS"), "{said}");
}

/// Every block of the page is read: a document that is out of step teaches wrong things.
#[test]
fn every_form_of_a_moment_in_the_documentation_can_be_read() {
    let forms: Vec<&str> = DOCS.lines().filter_map(|line| line.strip_prefix("| `")?.split("` |").next()).collect();
    let moments: Vec<_> = forms.iter().filter(|form| form.starts_with(['{', '"'])).collect();
    assert!(moments.len() >= 5, "{forms:?}");
    for moment in moments {
        let before = r#"{"moment": {"scenario": "crash"}}"#;
        let lesson = format!(r#"{{"lesson": 1, "steps": [{before}, {{"moment": {moment}}}]}}"#);
        assert!(Lesson::parse(&lesson).is_ok(), "{moment}: {:?}", Lesson::parse(&lesson));
    }
}

#[test]
fn a_claim_that_does_not_hold_is_told_with_what_happened() {
    let path = file(
        "wrong-lesson.json",
        r#"{"lesson": 1, "title": {"en": "Boast\u001b[31m"}, "steps": [
            {"moment": {"scenario": "crash", "at": "30s"}, "claim": {"failovers": 0, "master": "A", "lost_writes": 0}}]}"#,
    );
    let output = halab(&["check", &path]);
    assert_eq!(output.status.code(), Some(1));
    let said = String::from_utf8(output.stdout).unwrap();
    assert!(said.contains("step 1, 00:30.000\n  FAILS  Master: A; found: "), "{said}");
    assert!(said.contains("  FAILS  Failovers: 0; found: 1\n  holds  Lost writes: 0; found: 0\n"), "{said}");
    assert!(!said.contains('\u{1b}'), "a title cannot speak to the terminal");

    let json: Value = serde_json::from_slice(&halab(&["check", &path, "--json"]).stdout).unwrap();
    let claim = &json["files"][0]["steps"][0]["claims"][1];
    assert_eq!((&claim["of"], &claim["found"], &claim["holds"]), (&"failovers".into(), &1.into(), &false.into()));
}

#[test]
fn what_the_run_answers_is_printed_and_a_question_without_an_answer_fails() {
    let asks = |forecast: &str| {
        format!(
            r#"{{"lesson": 1, "steps": [{{"moment": {{"scenario": "no-failover-without-majority", "at": "11.5s"}},
                "question": {{"ask": {{"en": "Who?"}}, "forecast": "{forecast}", "until": "21s"}}}}]}}"#
        )
    };
    let said = prints(&["check", &file("nobody.json", &asks("master_or_nobody"))]);
    assert!(said.ends_with("step 1, 00:21.000\n  answer Master: nobody\n"), "{said}");
    let said = prints(&["check", &file("curve.json", &asks("availability"))]);
    assert!(said.contains("  answer After 9.00 s the outage was not over."), "{said}");
    let output = halab(&["check", &file("no-answer.json", &asks("master"))]);
    assert_eq!(output.status.code(), Some(1));
    let said = String::from_utf8(output.stdout).unwrap();
    assert!(said.contains("  FAILS  No node is master then: ask at another time"), "{said}");
}

#[test]
fn all_files_are_checked_and_the_worst_counts() {
    let bad =
        file("bad-lesson.json", r#"{"lesson": 1, "steps": [{"moment": {"scenario": "crush"}}, {"question": 3}]}"#);
    let output = halab(&["check", "crash", &bad, "no-such", "split-brain"]);
    assert_eq!(output.status.code(), Some(2));
    assert_eq!(output.stdout, b"crash is a valid scenario.\nsplit-brain is a valid scenario.\n");
    let said = String::from_utf8(output.stderr).unwrap();
    assert!(
        said.contains("bad-lesson.json is not a valid lesson.\nsteps[0].moment.scenario: found \"crush\""),
        "{said}"
    );
    assert!(said.contains("steps[1].question: found 3") && said.contains("no-such: there is no such file"), "{said}");

    let json: Value = serde_json::from_slice(&halab(&["check", &bad, "--json"]).stdout).unwrap();
    assert_eq!(json["files"][0]["problems"][0]["path"], "steps[0].moment.scenario");
    assert!(refuses(&["check"]).contains("not provided:\n  <FILE>..."));
}
