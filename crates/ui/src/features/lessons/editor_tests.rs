//! Tests of the editor's tab, text-only steps, tasks, the editor's languages, and what it says about challenges.

use ha_lab_engine::lesson::{Bounds, Condition, Lesson, Metric, TaskCheck};
use ha_lab_text::Lang;
use ha_lab_view::lesson::task_editor::TaskEdit;
use ha_lab_view::lesson::{ChallengeEdit, Edit, Field};
use serde_json::{Value, json};

use super::editor::{DraftMsg, Edition, Msg};
use crate::browser::{Store, fake};
use crate::core::Tab;
use crate::features::lessons;
use crate::features::lessons::player::solved::task_key;
use crate::headless::{Element, Headless};

fn lesson(steps: &Value) -> Lesson {
    Lesson::parse(&json!({ "lesson": 4, "steps": steps }).to_string()).unwrap()
}

fn open(lesson: &Lesson) -> Headless {
    let mut page = Headless::open_simple(&format!("?lang=en{}", lesson.to_link()));
    page.wait_until("the lesson opens", |page| page.has("lesson"));
    page
}

fn send(page: &mut Headless, msg: DraftMsg) {
    page.send(lessons::Msg::Editor(Msg::Draft(msg)));
}

fn assert_is_editing(page: &Headless) {
    assert!(page.lab().shows(Tab::Editor) && page.has("play") && !page.has("lesson") && !page.has("dialog"));
}

#[test]
fn every_way_into_the_editor_ends_beside_the_lab() {
    let ways: [&[&str]; 7] = [
        &["lesson-edit"],
        &["menu-open", "editor-open"],
        &["course-open", "lesson-make"],
        &["lesson-edit", "maker-try", "preview-back"],
        &["lesson-edit", "maker-try", "lesson-leave"],
        &["lesson-edit", "maker-send", "send-back"],
        &[],
    ];
    let lesson = lesson(&json!([{ "moment": { "scenario": "crash", "at": "9s" }, "text": { "en": "Up" } }]));
    Store::Local.set("teaching", "1");
    let mut page = open(&lesson);
    for clicks in ways {
        for id in clicks {
            page.click(id);
        }
        if clicks.is_empty() {
            page.press("a");
        }
        assert_is_editing(&page);
        page.wait_until("the step is on the stage", |page| page.clock_ms() == 9_000);
        page.paste(&lesson.to_json());
        assert!(page.has("lesson") && !page.lab().has_editor());
    }
}

#[test]
fn the_editor_shows_a_predictions_answer_and_offers_the_events_of_its_run() {
    let question = json!({ "ask": { "en": "Who?" }, "forecast": "master", "until": "39s" });
    let steps =
        json!([{ "moment": { "scenario": "crash", "at": "9s" }, "question": question }, { "moment": { "at": "20s" } }]);
    Store::Local.set("teaching", "1");
    let mut page = open(&lesson(&steps));
    page.click("lesson-edit");
    page.wait_for("maker-answer", "Master: B");
    page.assert_says("maker-mark-0", "12.6 s C votes for B");
    assert!(page.has("maker-overshoot") && !page.has("maker-show-0-sequence"));
    page.click("maker-pick");
    assert!(page.has("maker-show-0-sequence"));
}

#[test]
fn a_selected_step_is_on_the_stage_and_one_undo_returns_to_the_teachers_run() {
    let mut page = Headless::open_simple("?lang=en");
    for _ in 0..2 {
        page.wait_ms(2_000);
        page.press("a");
        page.click("play");
    }
    page.fail_over();
    page.click("play");
    let own = page.lab().session();
    let select = |page: &mut Headless, id| {
        page.click(id);
        page.wait_until("the step is shown", |page| !page.lab().is_seeking());
        assert!(page.lab().player().actions().is_empty() && !page.is_playing());
        assert_is_editing(page);
        page.clock_ms()
    };
    for reloads in [false, true] {
        assert!(select(&mut page, "maker-step-1") > select(&mut page, "maker-step-0"));
        send(&mut page, DraftMsg::Edit(Edit::Type(Field::Text(0), Lang::En, "Typed last".into())));
        if reloads {
            page.reload();
        }
        assert_eq!(page.get("maker-text-0-en").value(), "Typed last");
        page.click("undo");
        assert_eq!(page.lab().session(), own);
    }
    page.click("maker-try");
    page.reload();
    page.click("preview-back");
    assert_is_editing(&page);
    page.click("panel-close");
    page.reload();
    assert!(!page.lab().has_editor());
}

#[test]
fn a_text_only_step_from_a_link_is_inert_and_does_not_interrupt_the_run() {
    let text = "- <img src=x>\n  3. [x](javascript:f)\n| <script> | b |";
    let mut page = open(&lesson(&json!([
        { "moment": { "scenario": "crash", "at": "9s" } },
        { "stage": false, "text": { "en": text } },
        { "moment": { "at": "11s" } },
    ])));
    page.click("lesson-next");
    let shown = page.get("lesson-text");
    assert!(page.masters().is_empty() && page.get("lesson").has_class("text-only"));
    assert_eq!(shown.first("ul").first("ol").first("li").attribute("value"), Some("3"));
    assert!(shown.all(|element| matches!(element.tag(), "img" | "a" | "script")).is_empty());
    assert!(shown.text().contains("<img src=x>") && shown.first("th").text() == "<script>");
    page.click("lesson-next");
    assert!(page.masters() == [0] && page.is_playing());

    page.send(lessons::Msg::Editor(Msg::ShowHandout(Some(Edition::Students))));
    page.wait_for("hand-out-print", Lang::En.lesson().print);
    assert_eq!(page.get("hand-out").all(|element| element.tag() == "img").len(), 2);
    page.assert_says("hand-out", "<img src=x>");
}

#[test]
fn the_editor_shows_one_language_and_sends_both() {
    let mut page = open(&lesson(&json!([{ "stage": false, "text": { "en": "Old", "zh": "中文" } }])));
    let fields = |page: &Headless| ["maker-text-0-en", "maker-text-0-zh"].map(|id| page.has(id));
    let sent = |page: &mut Headless| {
        page.click("maker-send");
        let text = Lesson::from_link(page.get("lesson-link").value()).unwrap().steps.remove(0).text;
        page.click("send-back");
        [text.en, text.zh]
    };
    send(&mut page, DraftMsg::EditCurrent);
    assert_eq!(fields(&page), [true, false]);
    send(&mut page, DraftMsg::Edit(Edit::Type(Field::Text(0), Lang::En, "New".into())));
    assert_eq!(sent(&mut page), ["New", "中文"]);
    send(&mut page, DraftMsg::Edit(Edit::Language(Some(Lang::En))));
    assert_eq!(sent(&mut page), ["New", ""]);
    send(&mut page, DraftMsg::ShowLanguage(Some(Lang::Zh)));
    assert_eq!(fields(&page), [false, true]);
    assert_eq!(sent(&mut page), ["New", "中文"]);
}

#[test]
fn a_task_is_made_by_choosing_a_goal_and_doing_it_once() {
    let mut page = Headless::open_simple("?lang=en");
    page.wait_ms(3_000);
    page.press("a");
    page.click("maker-task-0");
    assert!(!page.has("maker-asks-0") && !page.has("maker-challenge-0"));
    page.click("maker-save");
    page.assert_says("maker-missing", "Step 1: Add a goal");
    send(&mut page, DraftMsg::Edit(Edit::Type(Field::Ask(0), Lang::En, "Cause a failover.".into())));
    send(&mut page, DraftMsg::Task(0, TaskEdit::SetGoal(Condition::Within(Metric::Failovers, Bounds::exactly(0)))));
    page.wait_for("maker-task-status", "met without any action");
    send(&mut page, DraftMsg::Task(0, TaskEdit::Amount(0, "1".into())));
    page.click("maker-send");
    page.assert_says("maker-missing", "no solution yet");

    page.click("maker-record");
    page.reload();
    page.click("kill-0");
    page.wait_for("maker-task-status", "meets the goal after");
    page.assert_says("maker-events", "kill A");
    assert_is_editing(&page);
    assert_eq!(page.lab().session().actions.len(), 1, "the next step can follow from the solved run");
    page.click("maker-save");
    let step = Lesson::parse(&fake::last_download().1).unwrap().steps.remove(0);
    assert!(matches!(step.task.as_ref().unwrap().check(&step, || false), TaskCheck::Solved(_)));
    page.click("maker-send");
    assert!(page.has("code"), "a short lesson has a QR code");
    page.click("send-back");

    send(&mut page, DraftMsg::Task(0, TaskEdit::Amount(0, "2".into())));
    page.click("maker-save");
    page.assert_says("maker-missing", "misses the goal");
    page.click("maker-task-0");
    assert!(page.has("maker-asks-0") && !page.has("maker-events"));
}

#[test]
fn a_task_by_hand_is_recorded_step_by_step() {
    let mut page = Headless::open_simple("?lang=en&scenario=raft-figure-8&at=3s");
    page.wait_until("the stage is there", |page| page.has("timer-S2"));
    page.press("a");
    page.click("maker-task-0");
    send(&mut page, DraftMsg::Edit(Edit::Type(Field::Ask(0), Lang::En, "Elect S2.".into())));
    send(&mut page, DraftMsg::Task(0, TaskEdit::SetGoal(Condition::Master(ha_lab_engine::lesson::Master::Node(1)))));
    page.click("maker-record");
    page.wait_until("the recording has begun", |page| page.has("task") && page.has("timer-S2"));
    page.click("timer-S2");
    page.click("deliver-all");
    page.wait_for("maker-task-status", "meets the goal after");
    page.click("maker-save");
    let json = fake::last_download().1;
    let step = Lesson::parse(&json).unwrap().steps.remove(0);
    assert!(json.contains(r#""leader": "S2""#) && json.contains("2s: deliver all"), "{json}");
    assert!(matches!(step.task.as_ref().unwrap().check(&step, || false), TaskCheck::Solved(_)));
}

fn challenge(longest_outage: &str) -> Lesson {
    let goal = json!({ "until": "25s", "lost_writes": 0, "longest_outage": { "at_most": longest_outage } });
    let challenge = json!({ "goal": goal, "free": ["system.master_standby.replication.mode"] });
    lesson(&json!([{ "moment": { "scenario": "async-loss" }, "challenge": challenge }]))
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_editor_and_the_send_dialog_say_whether_a_challenge_can_be_solved() {
    let mut page = open(&challenge("20s"));
    send(&mut page, DraftMsg::EditCurrent);
    page.wait_for("challenge-solvable", "Asynchronous → ");
    send(&mut page, DraftMsg::Edit(Edit::Challenge(0, ChallengeEdit::Limit(0, "1s".into()))));
    assert!(page.has("challenge-searching"));
    page.click("maker-send");
    page.wait_for("challenge-unsolved", "Found no solution");
}

#[test]
fn the_authors_solution_counts_only_for_that_very_task() {
    let lesson = challenge("1s");
    let mut page = open(&lesson);
    Store::Local.set("solved", &json!([task_key(&lesson.steps[0])]).to_string());
    page.visit(&format!("?lang=en&step=1{}", lesson.to_link()));
    page.wait_until("the lesson opens", |page| page.has("lesson"));
    send(&mut page, DraftMsg::EditCurrent);
    send(&mut page, DraftMsg::Edit(Edit::Type(Field::Text(0), Lang::En, "Make it faster.".into())));
    page.click("maker-send");
    page.assert_says("challenge-solvable", "you have solved it");
    page.click("send-back");
    send(&mut page, DraftMsg::Edit(Edit::Challenge(0, ChallengeEdit::Limit(0, "0.5s".into()))));
    page.wait_for("challenge-unsolved", "Step 1");
}

#[test]
fn a_click_on_the_picture_leaves_a_machine_out_and_a_reader_can_bring_it_back() {
    let mut page = Headless::open_simple("?lang=en&scenario=worker-crash&at=2s");
    page.press("a");
    page.wait_until("the editor opens", |page| page.has("maker-pick"));
    page.click("maker-pick");
    let machines = page.lab().plan().places.len();
    page.click("pick-0");
    assert_eq!(page.get("pick-0").attribute("aria-pressed"), Some("false"));
    page.click("maker-pick");
    assert!(!page.has("pick-0") && page.lab().plan().places.len() == machines - 1);

    let step = json!({ "text": { "en": "One idea" }, "moment": { "scenario": "worker-crash", "at": "2s" }, "hide": ["clients", "L1"] });
    let mut page = open(&Lesson::parse(&json!({ "lesson": 6, "steps": [step] }).to_string()).unwrap());
    page.wait_until("the step hides machines", |page| {
        page.has("whole-system") && page.lab().plan().places.len() < machines
    });
    page.click("whole-system");
    assert_eq!(page.lab().plan().places.len(), machines);
}

#[test]
fn the_students_link_has_a_solution_only_if_the_teacher_asks() {
    let challenge = json!({ "goal": { "lost_writes": 0 }, "free": ["router"], "solution": { "en": "SECRET" } });
    Store::Local.set("teaching", "1");
    let mut page = open(&lesson(&json!([{ "moment": { "scenario": "crash" }, "challenge": challenge }])));
    page.click("lesson-edit");
    page.click("maker-send");
    let is_sent =
        |page: &Headless| Lesson::from_link(page.get("lesson-link").value()).unwrap().to_json().contains("SECRET");
    assert!(!is_sent(&page) && page.has("send-solutions"));
    page.send(lessons::Msg::Editor(Msg::ChooseEdition(ha_lab_engine::lesson::Edition::WithSolutions)));
    assert!(is_sent(&page));
}

#[test]
fn send_lists_what_halab_check_fails() {
    let question = |until| json!({ "ask": { "en": "Who?" }, "forecast": "master", "until": until });
    let challenge =
        json!({ "goal": { "lost_writes": 0 }, "free": ["database.replication.mode", "database.failure_timeout"] });
    let steps = json!([
        { "moment": { "scenario": "crash", "at": "9s" }, "question": question("20s"), "claim": { "master": "A" } },
        { "question": question("11s") },
        { "claim": { "master": "C" } },
        { "challenge": challenge },
        { "show": ["outage"] },
    ]);
    Store::Local.set("teaching", "1");
    let mut page = open(&lesson(&steps));
    page.click("lesson-edit");
    page.click("maker-send");
    let failures: Vec<_> = page.get("send-failures").all(|it| it.tag() == "li").iter().map(Element::text).collect();
    let expected = [
        ("2", "No node is master"),
        ("3", "Master: C; found: A"),
        ("4", "database.failure_timeout"),
        ("5", "no outage"),
    ];
    assert!(failures.len() == expected.len() && !page.has("send-checking"), "{failures:?}");
    for (failure, (step, words)) in failures.iter().zip(expected) {
        assert!(failure.starts_with(&format!("Step {step}")) && failure.contains(words), "{failure}");
    }
}

#[test]
fn a_challenge_with_an_unknown_setting_opens_with_a_warning_and_its_other_settings() {
    let challenge =
        json!({ "goal": { "lost_writes": 0 }, "free": ["database.replication.mode", "database.failure_timeout"] });
    let page = open(&lesson(&json!([{ "moment": { "scenario": "crash" }, "challenge": challenge }])));
    page.assert_says("unknown-setting", "database.failure_timeout");
    page.assert_says("challenge-settings", "Asynchronous");
}

#[test]
fn typed_text_is_stored_within_a_second_and_at_once_when_the_tab_is_hidden() {
    let is_stored = |text| Store::Local.get("lesson-draft").is_some_and(|draft| draft.contains(text));
    let mut page = Headless::open_simple("?lang=en");
    page.press("a");
    send(&mut page, DraftMsg::Edit(Edit::Type(Field::Text(0), Lang::En, "First words".into())));
    page.wait_ms(1_000);
    assert!(is_stored("First words"));
    send(&mut page, DraftMsg::Edit(Edit::Type(Field::Text(0), Lang::En, "Last words".into())));
    page.hide();
    assert!(is_stored("Last words"));
}

#[test]
fn an_open_editor_shows_what_another_tab_has_typed() {
    let mut page = Headless::open_simple("?lang=en");
    page.press("a");
    send(&mut page, DraftMsg::Edit(Edit::Type(Field::Text(0), Lang::En, "Ours".into())));
    page.hide();
    Store::Local.set("lesson-draft", &Store::Local.get("lesson-draft").unwrap().replace("Ours", "Theirs"));
    page.hear_other_tab();
    page.assert_says("maker-steps", "Theirs");
}
