//! Tests of editing, storing and saving a draft.

use ha_lab_engine::lesson::{Edition, Metric};
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Scenario, Target};
use ha_lab_sim::SimTime;
use ha_lab_study::judge::Submission;

use super::*;
use crate::lesson::{Attempt, MissingPart};

fn text(text: &str) -> String {
    text.to_owned()
}

/// Returns a draft with two snapshots of a run, before and after a crash.
fn draft() -> Draft {
    let mut player = Player::new(Scenario::default());
    let mut draft = Draft::default();
    player.seek(SimTime::from_us(3_000_000));
    assert!(draft.add(Snapshot::of(&player)));
    player.act(Action::MachineCrash { on: Target::Master }).unwrap();
    player.seek(SimTime::from_us(9_000_000));
    assert!(draft.add(Snapshot::of(&player)));
    draft
}

#[test]
fn snapshots_make_a_lesson_that_round_trips() {
    let mut draft = draft();
    draft.edit(Edit::Type(Field::Title, Lang::En, text("Who takes over?")));
    draft.edit(Edit::Type(Field::Text(1), Lang::Zh, text("谁来接管？")));
    assert_eq!(draft.file_name(), "who-takes-over.json");
    assert_eq!(draft.problems(), []);
    let lesson = Lesson::parse(&draft.lesson.to_json()).unwrap();
    assert_eq!(lesson, draft.lesson);
    assert!(lesson.steps[1].is_ahead_of(&lesson.steps[0]), "the crash happens between the steps");
}

#[test]
fn an_incomplete_question_is_stored_but_cannot_be_saved() {
    let mut draft = draft();
    draft.edit(Edit::Asks(0));
    draft.edit(Edit::Type(Field::Ask(0), Lang::En, text("Who?")));
    draft.edit(Edit::MoreChoices(0));
    draft.edit(Edit::Type(Field::Choice(0, 2), Lang::En, text("B")));
    assert!(!draft.problems().is_empty());
    assert_eq!(
        MissingPart::all(&draft.lesson),
        [MissingPart::Choice(0, '1'), MissingPart::Choice(0, '2'), MissingPart::Right(0)],
        "every missing part is listed"
    );
    let stored = Draft::from_text(&draft.to_text()).expect("the stored draft is valid");
    assert_eq!(stored.lesson, draft.lesson);
    for (choice, answer) in ["A", "C"].iter().enumerate() {
        draft.edit(Edit::Type(Field::Choice(0, choice), Lang::En, text(answer)));
    }
    draft.edit(Edit::Right(0, 2));
    assert_eq!((draft.problems(), MissingPart::all(&draft.lesson)), (vec![], vec![]));
}

#[test]
fn a_prediction_question_is_stored_and_saved() {
    let mut draft = draft();
    draft.edit(Edit::Asks(0));
    draft.edit(Edit::Foresee(0, Some(ForecastKind::Master)));
    draft.edit(Edit::Type(Field::Ask(0), Lang::En, text("Who?")));
    draft.edit(Edit::Type(Field::Why(0, 0), Lang::En, text("It asked first.")));
    draft.edit(Edit::Asks(1));
    draft.edit(Edit::Foresee(1, Some(ForecastKind::Availability)));
    draft.edit(Edit::Type(Field::Ask(1), Lang::En, text("How long?")));
    draft.edit(Edit::After(1, text("12")));
    assert_eq!((draft.problems(), MissingPart::all(&draft.lesson)), (vec![], vec![]));
    let until = |step: &Step| step.forecast().map(|forecast| forecast.until.us());
    assert_eq!(draft.lesson.steps.iter().map(until).collect::<Vec<_>>(), [Some(9_000_000), Some(21_000_000)]);
    assert_eq!(Draft::from_text(&draft.to_text()).expect("the stored draft is valid").lesson, draft.lesson);
    draft.edit(Edit::Foresee(0, None));
    assert_eq!(MissingPart::all(&draft.lesson).len(), 3, "the new choices are empty");
}

#[test]
fn declarations_are_edited_stored_and_saved() {
    let mut draft = draft();
    assert_eq!(draft.lesson.steps[1].panels(), [], "a new step shows the stage alone");
    let model = r#"{"mttf_hours": 99, "mttr_hours": 1}"#;
    for declaration in [
        Declaration::Toggle(Panel::Timeline),
        Declaration::Toggle(Panel::Calculator),
        Declaration::Select(Some(Target::Node(1))),
        Declaration::Model(text(model)),
        Declaration::Model(text("{")),
    ] {
        draft.edit(Edit::Declare(1, declaration));
    }
    assert_eq!((draft.model().0.as_str(), draft.model().1.len()), ("{", 1));
    let step = &draft.lesson.steps[1];
    assert_eq!(step.show, Some(vec![Panel::Timeline, Panel::Calculator]));
    assert_eq!(step.calculator, CalculatorModel::parse(model).ok(), "the last valid model is kept");
    assert_eq!(Draft::from_text(&draft.to_text()).expect("the stored draft is valid").lesson, draft.lesson);
}

#[test]
fn steps_can_be_moved_deleted_and_restored() {
    let mut draft = draft();
    let [first, second] = [0, 1].map(|step_index| draft.lesson.steps[step_index].clone());
    draft.edit(Edit::Move(0, true));
    assert_eq!((&draft.lesson.steps[1], draft.open), (&first, Some(0)), "the open one stays open");
    for (step_index, down) in [(0, false), (1, true), (7, false)] {
        draft.edit(Edit::Move(step_index, down));
    }
    draft.edit(Edit::Drop(0));
    draft.edit(Edit::Drop(9));
    assert_eq!(draft.lesson.steps, std::slice::from_ref(&first));
    draft.edit(Edit::PutBack);
    draft.edit(Edit::PutBack);
    assert_eq!(draft.lesson.steps, [second, first]);
}

#[test]
fn edits_respect_the_format_limits() {
    let mut draft = draft();
    draft.edit(Edit::Type(Field::Title, Lang::Zh, "长".repeat(1_000)));
    assert_eq!(draft.problems(), []);
    draft.edit(Edit::Asks(1));
    for _ in 0..20 {
        draft.edit(Edit::MoreChoices(1));
    }
    assert_eq!(draft.lesson.steps[1].question.as_ref().map(|question| question.choices.len()), Some(8));
    for _ in 0..20 {
        draft.edit(Edit::DropChoice(1, 0));
    }
    assert_eq!(draft.lesson.steps[1].question.as_ref().map(|question| question.choices.len()), Some(2));
    let snapshot = draft.lesson.steps[0].snapshot.clone();
    while draft.add(snapshot.clone()) {}
    assert_eq!(draft.lesson.steps.len(), limits::STEPS);
}

#[test]
fn a_typed_time_moves_the_step_and_its_prediction() {
    let mut draft = draft();
    draft.edit(Edit::Asks(1));
    draft.edit(Edit::Foresee(1, Some(ForecastKind::Master)));
    for (typed, seconds) in [("12", 12), ("1 min 30 s", 90), ("soon", 90), ("2 分钟", 120), ("1000ms", 1)] {
        draft.edit(Edit::At(1, text(typed)));
        let step = &draft.lesson.steps[1];
        assert_eq!(step.snapshot.session.now.us(), seconds * 1_000_000, "{typed}");
        assert_eq!(step.forecast().unwrap().until.since(step.snapshot.session.now), 30_000_000);
        assert_eq!(Draft::from_text(&draft.to_text()).unwrap().lesson, draft.lesson);
    }
}

#[test]
fn a_challenge_is_graded_with_the_faults_that_were_injected_by_hand() {
    let mut draft = draft();
    let edit = |draft: &mut Draft, edit| draft.edit(Edit::Challenge(1, edit));
    edit(&mut draft, ChallengeEdit::Toggle);
    edit(&mut draft, ChallengeEdit::DropGoal(0));
    edit(&mut draft, ChallengeEdit::Until(text("5s")));
    assert_eq!(
        MissingPart::all(&draft.lesson),
        [MissingPart::Goal(1), MissingPart::Settings(1), MissingPart::Until(1)]
    );
    assert_eq!(Draft::from_text(&draft.to_text()).unwrap().lesson, draft.lesson, "an unfinished challenge is stored");
    for change in [
        ChallengeEdit::Until(text("0.5 min")),
        ChallengeEdit::AddGoal(Metric::Availability),
        ChallengeEdit::AddGoal(Metric::LongestOutage),
        ChallengeEdit::Limit(0, text("1500 ms")),
        ChallengeEdit::Limit(1, text("90.5%")),
        ChallengeEdit::ToggleMachines,
        ChallengeEdit::ToggleSetting(text("router.proxy.proxies")),
        ChallengeEdit::ToggleSetting(text("router")),
    ] {
        edit(&mut draft, change);
    }
    assert_eq!((draft.problems(), MissingPart::all(&draft.lesson)), (vec![], vec![]));
    let sent = Lesson::from_link(&draft.finished().edition(Edition::WithoutAnswers).to_link()).unwrap();
    assert_eq!(sent, draft.lesson);
    let (step, challenge) = (&sent.steps[1], sent.steps[1].challenge.as_ref().unwrap());
    assert_eq!(challenge.free, ["router"]);
    let limits: Vec<_> = challenge.goal.facts.iter().map(|goal| GoalLimit::of(goal).unwrap().value).collect();
    assert_eq!(limits, ["1.5s", "90.5%"]);
    assert!(!Submission::new(step, &step.snapshot.session.scenario).unwrap().world(0).holds(), "the master crashes");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_setting_on_offer_can_be_changed_and_graded() {
    for name in ["crash", "redis-sentinel", "worker-crash", "herd-effect"] {
        let json = format!(r#"{{"lesson": 1, "steps": [{{"moment": {{"scenario": "{name}"}}}}]}}"#);
        let mut draft = Draft::of(Lesson::parse(&json).unwrap());
        draft.edit(Edit::Challenge(0, ChallengeEdit::Toggle));
        let offered = settings(&draft.lesson.steps[0], Lang::En);
        assert!(offered.len() > 10, "{name}");
        for Setting { path, .. } in offered {
            let mut draft = draft.clone();
            draft.edit(Edit::Challenge(0, ChallengeEdit::ToggleSetting(path.clone())));
            let step = &draft.lesson.steps[0];
            assert!(Submission::new(step, &step.snapshot.session.scenario).is_ok(), "{name}: {path}");
            assert!(!Attempt::new(step).fields(step, Lang::En).is_empty(), "{name}: {path}");
        }
    }
}

#[test]
fn variants_follow_an_edited_goal_and_keep_their_own_values() {
    let lesson = |goal: &str, first: &str, second: &str| {
        let variants = format!(r#"[{{"set": {{"seed": 5}}}}, {{"goal": {{{first}}}}}, {{"goal": {{{second}}}}}]"#);
        let challenge = format!(r#"{{"goal": {{{goal}}}, "free": ["router"], "variants": {variants}}}"#);
        let step = format!(r#"{{"moment": {{"scenario": "crash"}}, "challenge": {challenge}}}"#);
        Lesson::parse(&format!(r#"{{"lesson": 2, "steps": [{step}]}}"#)).unwrap()
    };
    let goal = |until: u8, outages: u8| format!(r#""until": "{until}s", "outages": {{"at_most": {outages}}}"#);
    let mut draft = Draft::of(lesson(&goal(30, 1), &goal(40, 1), &goal(30, 2)));
    draft.edit(Edit::Challenge(0, ChallengeEdit::Until(text("35s"))));
    draft.edit(Edit::Challenge(0, ChallengeEdit::Limit(0, text("3"))));
    let expected = lesson(&goal(35, 3), &goal(40, 3), &goal(35, 2));
    assert_eq!(draft.lesson.steps[0].challenge, expected.steps[0].challenge);
}

#[test]
fn a_hidden_language_stays_in_the_draft_but_not_in_the_lesson() {
    let mut draft = draft();
    draft.edit(Edit::Type(Field::Text(0), Lang::En, text("Outdated")));
    draft.edit(Edit::Type(Field::Text(0), Lang::Zh, text("一切正常")));
    draft.edit(Edit::Language(Some(Lang::Zh)));
    let draft = Draft::from_text(&draft.to_text()).unwrap();
    assert_eq!((draft.language, &*draft.lesson.steps[0].text.en), (Some(Lang::Zh), "Outdated"));
    let finished = draft.finished();
    assert_eq!(crate::lesson::either(Lang::En, &finished.steps[0].text), "一切正常");
    assert_eq!([finished, draft.lesson].map(|lesson| Draft::of(lesson).language), [Some(Lang::Zh), None]);
}

#[test]
fn a_released_draft_opens() {
    let stored = r#"{"lesson": "{\"lesson\": 1, \"steps\": [{\"moment\": {\"scenario\": \"crash\"}}]}",
        "questions": [{"ask": {"en": "Who?", "zh": ""}, "choices": []}]}"#;
    let draft = Draft::from_text(stored).unwrap();
    assert_eq!((draft.text(Field::Ask(0)).map(|ask| &*ask.en), draft.language), (Some("Who?"), None));
}

#[test]
fn a_draft_of_an_earlier_release_loses_only_its_passwords() {
    let with = |password: &str| {
        let (mut draft, configuration) = (draft(), format!("port 6379\nrequirepass {password}\n"));
        draft.edit(Edit::Asks(1));
        draft.edit(Edit::Language(Some(Lang::En)));
        draft.edit(Edit::Type(Field::Title, Lang::En, text("Password: who needs it?")));
        draft.edit(Edit::Type(Field::Text(0), Lang::Zh, configuration.clone()));
        draft.edit(Edit::Type(Field::Choice(1, 0), Lang::En, configuration.clone()));
        draft.lesson.steps[0].snapshot.session.scenario.story.en = configuration;
        draft.to_text()
    };
    let earlier = |stored: String| stored.replace(r#","is_masked":true"#, "");
    let (old, masked) = (earlier(with("hunter2")), Draft::from_text(&with("•••")).unwrap());
    assert_eq!(Draft::from_text(&old).as_ref(), Some(&masked));
    assert_eq!(Draft::purged(&old), Some(masked.to_text()));
    assert_eq!(Draft::purged(&earlier(draft().to_text())), None);
    assert_eq!(Draft::purged(&with("example")), None, "what you type in this release stays");
}

#[test]
fn a_files_warning_is_shown_while_the_draft_has_its_scenario() {
    let json = r#"{"lesson": 1, "steps": [{"moment": {"scenario": "crash"}}, {"moment": {"scenario": "database: 3\nzones: 3"}}]}"#;
    let (mut draft, of_file) = (Draft::of(Lesson::parse(json).unwrap()), ScenarioWarnings::in_json(json));
    let shown = draft.warnings(Lang::En, &of_file);
    assert!(shown.len() == 1 && shown[0].starts_with("steps[1].moment.scenario: Line 2: The clients"), "{shown:?}");
    draft.edit(Edit::Drop(1));
    assert_eq!(draft.warnings(Lang::En, &of_file), [""; 0]);
}

#[test]
fn a_text_only_step_follows_its_neighbour_and_survives_a_link() {
    let mut draft = draft();
    draft.insert(Step::text_only());
    for (at, neighbour) in [(2, 1), (1, 0), (0, 1)] {
        let steps = &draft.lesson.steps;
        assert!(steps[at].is_text_only && steps[at].snapshot == steps[neighbour].snapshot, "{at}");
        assert_eq!(Lesson::from_link(&draft.lesson.to_link()).as_ref(), Ok(&draft.lesson));
        assert_eq!(Draft::from_text(&draft.to_text()).unwrap().lesson, draft.lesson);
        draft.edit(Edit::Move(at, false));
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn settings_have_distinct_names_in_the_words_of_the_page() {
    let of = |scenario: &str, lang| {
        let json = serde_json::json!({ "lesson": 1, "steps": [{ "moment": { "scenario": scenario } }] });
        settings(&Lesson::parse(&json.to_string()).unwrap().steps[0], lang)
    };
    let mut ambiguous = std::collections::BTreeSet::new();
    for (preset, lang) in
        ha_lab_engine::scenario::presets_with_clients().iter().flat_map(|it| Lang::ALL.map(|lang| (it, lang)))
    {
        let all = of(preset.name, lang);
        let is_shared = |setting: &&Setting| all.iter().filter(|other| other.name == setting.name).count() > 1;
        ambiguous.extend(all.iter().filter(is_shared).map(|setting| format!("{}: {}", setting.name, setting.path)));
    }
    assert!(ambiguous.is_empty(), "{ambiguous:#?}");
    let name =
        |scenario, path: &str| Setting::name_of(&format!("system.master_standby.{path}"), &of(scenario, Lang::En));
    assert!(name("crash", "detection.limit.missed.heartbeats").starts_with(Lang::En.edit().failure_timeout));
    assert!(name("crash", "detection").contains("Heartbeat"));
    assert_eq!(name("database: patroni\n", "standbys"), "Replicas");
}

#[test]
fn a_predictions_end_stays_when_the_next_step_is_added_or_moved() {
    let end_s = |draft: &Draft| draft.lesson.steps[0].forecast().unwrap().until.us() / 1_000_000;
    let mut draft = draft();
    let next = draft.lesson.steps.pop().unwrap();
    draft.edit(Edit::Asks(0));
    draft.edit(Edit::Foresee(0, Some(ForecastKind::Master)));
    assert_eq!(end_s(&draft), 33);
    draft.insert(next);
    assert_eq!((end_s(&draft), draft.overshoots(0)), (33, true));
    draft.edit(Edit::At(1, text("40")));
    assert_eq!((end_s(&draft), draft.overshoots(0)), (33, false));
    draft.edit(Edit::After(0, text("12")));
    draft.edit(Edit::At(1, text("10")));
    assert_eq!((end_s(&draft), draft.overshoots(0)), (15, true));
}

#[test]
fn a_choice_stops_on_the_event_that_it_marks_and_a_stored_draft_keeps_both() {
    let (mut draft, at) = (draft(), SimTime::from_us(6_000_000));
    draft.edit(Edit::Asks(0));
    draft.edit(Edit::Declare(0, Declaration::Mark(Some((at, text("C votes for B"))))));
    let stored = Draft::from_text(&draft.to_text()).unwrap().lesson.steps.remove(0);
    assert_eq!((stored.answered_at, &*stored.marked[0].phrase), (Some(at), "C votes for B"));
    draft.edit(Edit::Declare(0, Declaration::Mark(None)));
    assert_eq!((draft.lesson.steps[0].answered_at, draft.lesson.steps[0].marked.len()), (None, 0));
}

/// Returns one edit of each kind for a step.
fn every_edit(index: usize, step: &Step) -> Vec<Edit> {
    let declarations = [
        Declaration::Toggle(Panel::Log),
        Declaration::DefaultPanels,
        Declaration::Select(None),
        Declaration::Model(text("{")),
        Declaration::AddHint,
        Declaration::ToggleMachines(step.machines().iter().map(|(machine, _)| *machine).take(1).collect()),
        Declaration::TogglePart(StagePart::ALL[0]),
        Declaration::Cards(Cards::Minimal),
    ];
    let changes = [
        ChallengeEdit::AddGoal(Metric::StaleReads),
        ChallengeEdit::DropGoal(0),
        ChallengeEdit::Limit(0, text("2")),
        ChallengeEdit::ToggleMachines,
        ChallengeEdit::Machines(text("9")),
        ChallengeEdit::Until(text("99s")),
        ChallengeEdit::ToggleSetting(text("clients")),
        ChallengeEdit::Attach(None, ha_lab_engine::lesson::SolvingSettings::default()),
    ];
    let others = [
        Edit::Open(index),
        Edit::MoreChoices(index),
        Edit::Right(index, 0),
        Edit::After(index, text("7")),
        Edit::At(index, text("1s")),
        Edit::Language(Some(Lang::Zh)),
        Edit::UseFullMarkup,
    ];
    let declarations = declarations.map(|declaration| Edit::Declare(index, declaration));
    declarations.into_iter().chain(changes.map(|change| Edit::Challenge(index, change))).chain(others).collect()
}

/// Returns the texts, scenarios, variants and checks that an author has written.
fn written(draft: &Draft) -> Vec<String> {
    let mut lesson = draft.lesson.clone();
    let texts = lesson.texts_mut().into_iter().filter(|text| **text != Text::default());
    let mut written: Vec<String> = texts.map(|text| format!("{text:?}")).collect();
    for step in lesson.steps.iter().filter(|step| !step.is_text_only) {
        let Scenario { title, story, captions, .. } = &step.snapshot.session.scenario;
        let variants = step.challenge.as_ref().map_or(0, |challenge| challenge.variants.len());
        written.push(format!("{title:?} {story:?} {captions:?} {variants} {:?}", step.text_checks));
    }
    written
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn an_edit_of_any_built_in_lesson_keeps_what_it_is_not_about() {
    let folder = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../assets/course");
    let file = |name| std::fs::read_to_string(folder.join(name)).unwrap();
    let course = crate::lesson::chapters().iter().map(|it| Lesson::from_prose(&file(it.en), &file(it.zh)));
    for lesson in ha_lab_engine::lesson::built_in_lessons().iter().map(|it| Lesson::parse(it.json)).chain(course) {
        let lesson = lesson.unwrap();
        assert_eq!(Draft::from_text(&Draft::of(lesson.clone()).to_text()).unwrap().lesson, lesson);
        for (index, step) in lesson.steps.iter().enumerate() {
            let before = Draft::of(Lesson { steps: vec![step.clone(), Step::text_only()], ..lesson.clone() });
            let mut sequences: Vec<Vec<Edit>> = every_edit(0, step).into_iter().map(|edit| vec![edit]).collect();
            sequences.extend([vec![Edit::Drop(0), Edit::PutBack], vec![Edit::Move(0, true)]]);
            sequences.push(vec![Edit::Type(Field::Text(0), Lang::En, step.text.en.clone())]);
            // These remove a part that the step has, and otherwise add it.
            sequences.extend(
                step.question.is_none().then(|| vec![Edit::Asks(0), Edit::DropChoice(0, 0), Edit::Foresee(0, None)]),
            );
            // Adding a challenge simulates its run.
            sequences.extend(
                (step.challenge.is_none() && index == 1).then(|| vec![Edit::Challenge(0, ChallengeEdit::Toggle)]),
            );
            sequences.extend(step.forecast().map(|_| vec![Edit::Foresee(0, Some(ForecastKind::Availability))]));
            for edits in sequences {
                let mut draft = before.clone();
                for edit in &edits {
                    draft.edit(edit.clone());
                }
                assert_eq!(written(&draft), written(&before), "{}: {edits:?}", step.text.en);
            }
        }
    }
}
