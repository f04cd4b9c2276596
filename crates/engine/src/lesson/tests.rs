//! Lessons round-trip through JSON, and errors are reported with their paths.

use ha_lab_sim::SimTime;

use super::*;
use crate::player::Player;
use crate::scenario::{Action, Target, preset};

fn at(ms: u64) -> SimTime {
    SimTime::from_us(ms * 1_000)
}

/// Returns a lesson document with these steps.
fn lesson_with(steps: &str) -> String {
    format!(r#"{{"lesson": 1, "steps": [{steps}]}}"#)
}

fn read(steps: &str) -> Lesson {
    Lesson::parse(&lesson_with(steps)).unwrap_or_else(|problems| panic!("{problems}"))
}

fn errors(steps: &str) -> Vec<String> {
    let problems = Lesson::parse(&lesson_with(steps)).err().map_or_else(Vec::new, |problems| problems.0);
    problems.iter().map(ToString::to_string).collect()
}

#[track_caller]
fn assert_error(steps: &str, message_part: &str) {
    let messages = errors(steps);
    assert!(
        messages.iter().any(|message| message.contains(message_part)),
        "missing error: {message_part}\ngot: {messages:#?}"
    );
}

/// Returns a snapshot with one user action.
fn session() -> Snapshot {
    let mut player = Player::with_seed(crate::scenario::parse(preset("crash").unwrap().json).unwrap(), 9);
    player.seek(at(4_000));
    player.act(Action::Freeze { on: Target::Master }).unwrap();
    player.seek(at(9_000));
    Snapshot::of(&player)
}

#[test]
fn a_snapshot_is_a_link_or_json_or_a_scenario_with_a_time() {
    let snapshot = session();
    let (link, json) = (snapshot.to_link(), snapshot.to_text());
    let address = format!("https://lab.example/page/#m={link}");
    let lesson = read(&format!(
        r#"{{"moment": "{link}"}}, {{"moment": "{address}"}}, {{"moment": {json}}}, {{"moment": {{"at": "1min 5s"}}}}, {{}},
           {{"moment": {{"scenario": "split-brain", "at": "14.5s", "seed": 3}}}},
           {{"moment": {{"scenario": {{"version": 1, "seed": 5}}}}}}"#
    ));
    let snapshots: Vec<_> = lesson.steps.iter().map(|step| &step.snapshot).collect();
    assert!(snapshots[..3].iter().all(|parsed| **parsed == snapshot));
    assert_eq!((snapshots[3].session.now, &snapshots[3].session.actions), (at(65_000), &snapshot.session.actions));
    assert_eq!(snapshots[4], snapshots[3], "a step without a snapshot keeps the previous one");
    assert_eq!((snapshots[5].session.seed, snapshots[5].session.now), (3, at(14_500)));
    assert_eq!((snapshots[6].session.scenario.seed, snapshots[6].session.seed), (5, 5));
}

#[test]
fn a_lesson_round_trips_in_its_shortest_form() {
    let json = session().to_text();
    let lesson = read(&format!(
        r#"{{"moment": {{"scenario": "crash", "at": "12s"}}, "text": {{"zh": "看", "en": "\"Look\" </script>"}},
             "question": {{"ask": {{"en": "Who?"}}, "choices": [
                 {{"text": {{"en": "B"}}, "right": true, "why": {{"en": "It asked first."}}}}, {{"text": {{"en": "C"}}}}]}},
             "claim": {{"until": "0.25min", "master": "nobody", "failovers": {{"at_most": 2}}, "outages": 1,
                 "availability": {{"at_least": "99.95%"}}, "downtime": {{"at_least": "150ms", "at_most": "2s"}}}}}},
           {{"moment": {{"at": "20s"}}}}, {{}}, {{"moment": {json}}}, {{"moment": {{"scenario": {{"version": 1}}}}}}"#
    ));
    let written = lesson.to_json();
    assert_eq!(Lesson::parse(&written), Ok(lesson), "{written}");
    for short in
        [r#""at": "12s","#, r#""scenario": "crash""#, r#""at": "20s""#, r#""at_least": "99.95%""#, r#""until": "15s""#]
    {
        assert!(written.contains(short), "{short} is not in {written}");
    }
    assert_eq!(written.matches("\"moment\": {").count(), 4, "one of the five steps repeats its snapshot: {written}");
}

#[test]
fn assertions_are_checked_by_simulation() {
    let lesson = read(
        r#"{"moment": {"scenario": "crash", "at": "9s"}, "claim": {"master": "A", "outages": 0, "availability": {"at_least": "100%"}}},
           {"claim": {"until": "30s", "master": "A", "failovers": 1, "longest_outage": {"at_least": "2s", "at_most": "3s"},
                      "lost_writes": 0, "split_brains": 0, "availability": {"at_most": "90%"}}}"#,
    );
    let result: Vec<_> = lesson.steps.iter().map(|step| step.play(|| false).expect("not cancelled")).collect();
    assert!(result[0].verdicts.iter().all(|verdict| verdict.holds), "{:?}", result[0]);
    let failed: Vec<_> = result[1].verdicts.iter().filter(|verdict| !verdict.holds).collect();
    let [master, longest] = failed[..] else { panic!("{failed:?}") };
    assert!(matches!(master.found, ObservedValue::Master(Master::Node(1 | 2))), "the old master is down: {master:?}");
    assert!(matches!(longest.found, ObservedValue::Amount(3_000_000..=9_000_000)), "{longest:?}");
    assert_eq!((result[1].at, result[1].is_same), (at(30_000), None));
    assert_eq!(lesson.steps[1].play(|| true), None, "cancelled");
}

#[test]
fn predictions_are_answered_by_the_run() {
    let lesson = read(
        r#"{"moment": {"scenario": "crash", "at": "9s"},
            "question": {"ask": {"en": "Who?"}, "forecast": "master", "why": {"en": "It asked first."}}},
           {"moment": {"at": "30s"}, "question": {"ask": {"en": "How?"}, "forecast": "availability", "until": "40s"}},
           {"moment": {"scenario": "no-failover-without-majority", "at": "11.5s"},
            "question": {"ask": {"en": "Who?"}, "forecast": "master", "until": "20s"}, "claim": {"until": "25s", "outages": 1}}"#,
    );
    let written = lesson.to_json();
    assert_eq!(Lesson::parse(&written), Ok(lesson.clone()), "{written}");
    let outcome: Vec<_> =
        lesson.steps.iter().map(|step| (step.forecast().unwrap(), step.play(|| false).unwrap())).collect();
    assert_eq!(outcome[0].0.until, at(30_000), "the time of the next step");
    assert!(
        matches!(outcome[0].1.came, Some(ForecastOutcome::Master(Master::Node(1 | 2)))),
        "A has died: {:?}",
        outcome[0].1
    );
    let Some(ForecastOutcome::Availability(curve)) = &outcome[1].1.came else { panic!("{:?}", outcome[1].1) };
    assert_eq!((curve.from_us, curve.until_us, curve.dip()), (30_000_000, 40_000_000, None));
    let nobody = outcome[2].1.came.clone().unwrap();
    assert_eq!(
        (&nobody, outcome[2].1.at, outcome[2].1.verdicts.len()),
        (&ForecastOutcome::Master(Master::Nobody), at(25_000), 1)
    );
    assert!(!ForecastKind::Master.is_answered_by(&nobody) && ForecastKind::MasterOrNobody.is_answered_by(&nobody));
    assert_eq!(lesson.steps.iter().map(Step::answers).collect::<Vec<usize>>(), [3, 0, 3]);
}

#[test]
fn invalid_prediction_questions_are_rejected() {
    let step_with = |snapshot: &str, question: &str| {
        format!(r#"{{"moment": {{{snapshot}}}, "question": {{"ask": {{"en": "Who?"}}, {question}}}}}"#)
    };
    let crash = r#""scenario": "crash", "at": "9s""#;
    assert_error(
        &step_with(crash, r#""forecast": "weather", "until": "12s""#),
        "forecast: found \"weather\"; expected one of master, ",
    );
    assert_error(&step_with(crash, r#""until": "12s""#), "steps[0].question.forecast: missing");
    assert_error(
        &step_with(crash, r#""forecast": "master""#),
        "steps[0].question.until: missing; expected a time after that of its moment",
    );
    assert_error(
        &step_with(crash, r#""forecast": "master", "until": "9s""#),
        "steps[0].question.until: found \"9s\"; expected a time after",
    );
    assert_error(
        &step_with(r#""scenario": "pool-crash""#, r#""forecast": "master", "until": "9s""#),
        "in this system nobody is master",
    );
    assert_error(
        &step_with(crash, r#""forecast": "master", "choices": []"#),
        "question.choices: found []; expected no such field",
    );
}

#[test]
fn a_step_checks_the_trace_hash_of_its_snapshot() {
    let mut step = read(&format!(r#"{{"moment": {}}}"#, session().to_text())).steps.remove(0);
    assert_eq!(step.play(|| false).unwrap().is_same, Some(true));
    step.snapshot.hash = Some(7);
    assert_eq!(step.play(|| false).unwrap().is_same, Some(false));
    let start = Snapshot::of(&Player::new(crate::scenario::Scenario::default()));
    assert_eq!(Step { snapshot: start, ..step }.play(|| false).unwrap().is_same, Some(true), "also at time zero");
}

#[test]
fn all_errors_are_reported_in_one_pass() {
    let messages = errors(
        r#"{"moment": {"scenario": "crush", "at": 12}, "txt": {}, "notes": "x"},
           {"moment": {"at": "5s"}, "claim": {"failovers": "many", "longest_outage": {"at_most": 4}, "split_brain": 0}},
           {"moment": {"scenario": "crash", "at": "20 s", "seed": -1}, "claim": {"until": "10s", "master": "D"}},
           {"moment": {"scenario": {"version": 1, "clients": {"sites": 9}}}},
           {"moment": {"scenario": "pool-crash"}, "claim": {"master": "A", "outages": {"at_least": 3, "at_most": 1}},
            "question": {"choices": [{"text": {"en": "?"}, "right": "no"}, {"text": {"en": 1}}]}},
           {"moment": {"scenario": "crash"}, "question": {"ask": {}, "choices": [{"text": {}}, {"text": {}}]}},
           {"moment": {"scenario": "crash"}, "question": {"ask": {}, "choices": []}},
           {"moment": 7}, 8"#,
    );
    let expected = [
        "steps[0].txt: found {}; expected no such field; known here: moment, text, notes, question, claim",
        "steps[0].moment.at: found 12; expected a time with its unit, such as \"12s\"",
        "steps[0].moment.scenario: found \"crush\"; expected one of crash, single-node, ",
        "steps[0].notes: found \"x\"; expected an object {…}",
        "steps[1].claim.split_brain: found 0; expected no such field; known here: until, master, outages, longest_outage, ",
        "steps[1].claim.longest_outage.at_most: found 4; expected a time with its unit",
        "steps[1].claim.failovers: found \"many\"; expected a whole number, or bounds such as {\"at_least\": 1",
        "steps[2].moment.seed: found -1; expected a whole number from 0 to 9007199254740991",
        "steps[3].moment.scenario.clients.sites: found 9; expected a whole number from 1 to 4",
        "steps[4].question.ask: missing; expected this field to be there",
        "steps[4].question.choices[0].right: found \"no\"; expected true or false",
        "steps[4].question.choices[1].text.en: found 1; expected a text in double quotes",
        "steps[4].claim.master: found \"A\"; expected no such claim: in this system nobody is master",
        "steps[4].claim.outages: found {\"at_least\":3,\"at_most\":1}; expected the first bound not above the second",
        "steps[5].question.choices: found [{\"text\":{}},{\"text\":{}}]; expected at least one choice with \"right\": true",
        "steps[6].question.choices: found []; expected from 2 to 8 choices",
        "steps[7].moment: found 7; expected a link, or an object such as ",
        "steps[8]: found 8; expected an object {…}",
    ];
    for message_part in expected {
        assert!(
            messages.iter().any(|message| message.starts_with(message_part)),
            "missing error: {message_part}\ngot: {messages:#?}"
        );
    }
    assert_eq!(messages.len(), expected.len(), "{messages:#?}");
}

#[test]
fn an_assertion_is_validated_against_its_snapshot() {
    assert_error(
        r#"{"moment": {"scenario": "crash", "at": "20s"}, "claim": {"until": "10s"}}"#,
        "steps[0].claim.until: found \"10s\"; expected a time not before that of its moment, \"20s\"",
    );
    assert_error(
        r#"{"moment": {"scenario": "crash"}, "claim": {"master": "D"}}"#,
        "steps[0].claim.master: found \"D\"; expected a node from \"A\" to \"C\", or \"nobody\"",
    );
    assert_error(r#"{"moment": {"at": "1s"}}"#, "steps[0].moment.scenario: missing");
    assert_error("{}", "steps[0].moment: missing");
}

#[test]
fn errors_in_a_link_have_paths() {
    let snapshot = |fields: &str| format!(r#"{{"moment": {{"moment": 1, "of": "crash", {fields}}}}}"#);
    assert_error(
        &snapshot(r#""at": 0, "but": {"clients": {"sites": [9]}}"#),
        "steps[0].moment.but.clients.sites: found 9;",
    );
    let action = r#"[1, {"slow": {"on": "master", "permille": 0}}]"#;
    let actions = vec![r#"[0, "heal"]"#; 300].join(", ");
    assert_error(
        &snapshot(&format!(r#""at": 0, "did": [{actions}, {action}]"#)),
        "steps[0].moment.did[300][1].slow.permille: found 0;",
    );
    assert_error(&snapshot(r#""at": 0, "did": [[5, "heal"], [4, "heal"]]"#), "expected actions in order of time");
    assert_error(
        &snapshot(r#""at": 9000000000000000"#),
        "steps[0].moment.at: found 9000000000000000; expected a whole number from 0 ",
    );
    assert_error(
        &snapshot(&format!(r#""at": 0, "did": [{}0]"#, "0,".repeat(5_000))),
        "steps[0].moment.did: found [0,0",
    );
    assert_error(
        r#"{"moment": "1.Rc3NCoAgEATgd5nz"}"#,
        "steps[0].moment: found \"1.Rc3NCoAgEATgd5nz\"; expected a whole link",
    );
    assert_error(
        r#"{"moment": "2.abc"}"#,
        "steps[0].moment: found 2; expected at most 1: a newer release of the lab has made this",
    );
}

#[test]
fn a_newer_format_version_is_the_only_error_reported() {
    let newer = Lesson::parse(r#"{"lesson": 10, "chapters": []}"#).unwrap_err().to_string();
    assert_eq!(
        newer,
        "lesson: found 10; expected at most 9: a newer release of the lab has made this, and only a newer one can read it"
    );
    assert!(Lesson::parse("{}").unwrap_err().to_string().starts_with("lesson: missing; expected 9, the version"));
}

/// A step with every field of version 2.
const DECLARATIONS: &str = r#"{"moment": {"scenario": "crash"}, "show": ["node", "calculator"], "select": "b",
    "calculator": {"family": "single", "params": {"model": "single", "mttf_hours": 99, "mttr_hours": 1}},
    "challenge": {"goal": {"lost_writes": 0}, "free": [], "hints": [{"en": "Wait."}], "solution": {"zh": "同步。"}}}"#;

fn version_2(steps: &str) -> Result<Lesson, Problems> {
    Lesson::parse(&format!(r#"{{"lesson": 2, "steps": [{steps}]}}"#))
}

#[test]
fn the_declarations_of_version_2_round_trip() {
    let lesson = version_2(&format!(r#"{DECLARATIONS}, {{"show": []}}, {{}}"#)).unwrap();
    assert_eq!(lesson.steps[0].select, Some(Target::Node(1)));
    let panels: Vec<_> = lesson.steps.iter().map(Step::panels).collect();
    let default = vec![Panel::Status, Panel::Timeline, Panel::Outage];
    assert_eq!(panels, [vec![Panel::Node, Panel::Calculator], vec![], default]);
    let written = lesson.to_json();
    assert!(written.contains(r#""lesson": 9"#) && written.contains(r#""select": "B""#), "{written}");
    assert_eq!(Lesson::parse(&written), Ok(lesson));
}

#[test]
fn a_step_about_a_service_selects_its_machines_and_asserts_its_traffic() {
    let claim =
        r#"{"served": {"at_least": "30%"}, "served_last_5s": {"at_most": "1%"}, "database_calls": {"at_least": 1}}"#;
    let step = |name: &str, select: &str| {
        format!(r#"{{"moment": {{"scenario": "{name}", "at": "18s"}}, "select": "{select}", "claim": {claim}}}"#)
    };
    let lesson = version_2(&[step("traffic-spike", "app-2"), step("overload", "B")].join(",")).unwrap();
    assert_eq!(lesson.steps[0].select, Some(Target::App(1)));
    assert_eq!(Lesson::parse(&lesson.to_json()).as_ref(), Ok(&lesson));
    let holds =
        |step: &Step| step.play(|| false).unwrap().verdicts.iter().map(|verdict| verdict.holds).collect::<Vec<_>>();
    assert_eq!(holds(&lesson.steps[0]), [true; 3]);
    assert_eq!(holds(&lesson.steps[1]), [true, false, false], "a pool has no database");
}

#[test]
fn invalid_declarations_name_what_is_expected() {
    let error = |from: &str, to: &str| version_2(&DECLARATIONS.replace(from, to)).unwrap_err().to_string();
    assert_eq!(error("node", "nod"), r#"steps[0].show[0]: found "nod"; expected the name of a panel, probably "node""#);
    assert!(error("node", "sky").contains("expected one of status, timeline, outage,"));
    assert!(error(r#""b""#, r#""Z""#).starts_with(r#"steps[0].select: found "Z"; expected one of A, B, C,"#));
    assert!(error("99", "-1").contains("params.mttf_hours"));
    let in_version_1 = errors(DECLARATIONS);
    assert_eq!(in_version_1.len(), 5, "{in_version_1:?}");
    assert!(in_version_1.iter().all(|error| error.contains(r#""lesson": 2"#)), "{in_version_1:?}");
}

#[test]
fn size_limits_are_enforced() {
    let steps = vec!["{}"; limits::STEPS + 1].join(",");
    assert_error(&steps, "steps: found [{},{}");
    let long = "字".repeat(limits::TEXT + 1);
    assert_error(
        &format!(r#"{{"moment": {{"scenario": "crash"}}, "text": {{"zh": "{long}"}}}}"#),
        "expected at most 4000 characters",
    );
    let invalid_steps = vec![r#"{"x": 1}"#; limits::STEPS].join(",");
    assert_eq!(errors(&invalid_steps).len(), 50);
    let large = " ".repeat(limits::DOCUMENT_BYTES + 1);
    assert!(Lesson::parse(&large).unwrap_err().to_string().contains("at most 4194304 bytes"));
}

/// Every step has a thousand-character link that decompresses to a thousand times its size.
#[test]
fn decompression_bombs_are_rejected() {
    use base64::Engine as _;
    let bomb = miniz_oxide::deflate::compress_to_vec(&vec![b'['; 64 << 20], 9);
    let link = format!("1.{}", base64::engine::general_purpose::URL_SAFE_NO_PAD.encode(bomb));
    let steps = vec![format!(r#"{{"moment": "{link}"}}"#); 10].join(",");
    assert_eq!(errors(&steps).len(), 10);
}

#[test]
fn every_built_in_lesson_parses() {
    for BuiltInLesson { name, json } in built_in_lessons() {
        let lesson = Lesson::parse(json).unwrap_or_else(|problems| panic!("{name}: {problems}"));
        assert!(!lesson.title.en.is_empty() && !lesson.title.zh.is_empty(), "{name} has a title in both languages");
    }
}

#[test]
fn a_later_snapshot_of_the_same_run_is_a_pause_point() {
    let lesson = read(
        r#"{ "moment": { "scenario": "crash", "at": "5s" } }, { "moment": { "at": "9s" } }, {},
           { "moment": { "at": "2s" } }, { "moment": { "scenario": "crash", "seed": 8, "at": "20s" } }"#,
    );
    let ahead: Vec<_> = lesson.steps.windows(2).map(|pair| pair[1].is_ahead_of(&pair[0])).collect();
    assert_eq!(ahead, [true, false, false, false]);
}

#[test]
fn actions_between_two_snapshots_are_replayed() {
    let later = Step::of(session());
    let mut earlier = later.clone();
    (earlier.snapshot.session.now, earlier.snapshot.session.actions) = (at(3_000), Vec::new());
    assert!(later.is_ahead_of(&earlier));
    earlier.snapshot.session.now = at(5_000);
    assert!(!later.is_ahead_of(&earlier), "the earlier snapshot lacks an action from before its time");
}

#[test]
fn an_old_lesson_keeps_a_value_or_a_name_when_saved() {
    for yaml in ["events: [1s: write x]", "events: [1s: write x = 3]", "words: {x: name}"] {
        let document = serde_json::json!({"lesson": 4, "steps": [{"moment": {"scenario": yaml, "at": "2s"}}]});
        let lesson = Lesson::parse(&document.to_string()).unwrap();
        assert_eq!(Lesson::parse(&lesson.to_json()).unwrap(), lesson);
    }
}
