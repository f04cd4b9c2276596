//! Tests of the paper's Raft, on the whole page.

use ha_lab_engine::lesson::Lesson;
use ha_lab_engine::scenario::read;
use ha_lab_text::Lang;

use super::Msg;
use crate::core::{Dialog, Effect, Event, MainView, Menu, Tab};
use crate::headless::Headless;

const EMPTY: &str = "database: {product: raft, by_hand: true}";
const FIGURE_8: &str = "
database: {product: raft, by_hand: true, logs: {S1: 1 2, S2: 1 2, S3: 1, S4: 1, S5: 1 3}}
events: [kill S5, time out S1, deliver all, kill S1, restart S5, time out S5, deliver all, time out S5, deliver all]";

fn open(yaml: &str) -> Headless {
    let mut page = Headless::open_simple("?lang=en");
    page.apply(Effect::Load(Box::new(read(yaml).unwrap())));
    page.wait_until("the stage is there", |page| page.has("server-S1"));
    page
}

fn click_all(page: &mut Headless, ids: &[&str]) {
    for id in ids {
        page.click(id);
    }
}

#[test]
fn each_step_by_hand_has_its_sentence_and_its_second() {
    let mut page = open(EMPTY);
    assert!(!page.is_playing() && !page.has("details"));
    page.click("timer-S1");
    page.assert_says("message-0", "S1 → S2 RequestVote term 1, lastLogIndex 0, lastLogTerm 0");
    page.click("deliver-0");
    page.assert_says("caption", "S2 votes for S1 in term 1");
    click_all(&mut page, &["duplicate-0", "drop-0", "deliver-all"]);
    page.assert_says("caption", "S1 wins term 1");
    page.assert_says("server-S2", "nextIndex 1, matchIndex 0 (at S1)");
    click_all(&mut page, &["write-S1", "deliver-all"]);
    page.assert_says("caption", "S1 commits up to index 1");
    assert_eq!(page.lab().player().now().us(), 7_000_000);
    page.click("undo");
    page.assert_says("caption", "S1 appends \"x←1\" at index 1");
    assert_eq!(page.lab().player().now().us(), 6_000_000);
    page.reload();
    page.wait_for("messages", "4 messages in flight");
}

#[test]
fn a_split_vote_is_called_one() {
    let mut page = open(EMPTY);
    click_all(&mut page, &["timer-S1", "timer-S2", "timer-S3", "deliver-0", "drop-1", "deliver-all"]);
    page.assert_says("caption", "Split vote in term 1");
}

#[test]
fn figure_8_ends_with_a_violation_once_its_rule_is_left_out() {
    let mut page = open(FIGURE_8);
    click_all(&mut page, &["next-step"; 3]);
    page.assert_says("caption", "Index 2 is on a majority, but its term is 2, so S1 can't commit it yet.");
    // A step of your own replaces the scenario's, until you take it back.
    page.click("write-S1");
    assert!(!page.has("next-step"));
    page.click("undo");
    click_all(&mut page, &["next-step"; 6]);
    page.assert_says("server-S2", "index 2, term 3");
    page.assert_says("caption", "S5 wins term 5 with a majority: S2, S3, S5. S4 has another term than S5 at index 2");
    click_all(&mut page, &["rules", "rule-1"]);
    page.wait_for("caption", "Leader Completeness is violated");
}

#[test]
fn typed_logs_are_checked_and_a_message_shows_what_it_is_compared_with() {
    let mut page = open(EMPTY);
    page.click("edit-logs");
    for (text, error) in [("1 x", "\"x\" is not a term"), ("2 1", "S2: expected a log whose terms never fall")] {
        page.send(Msg::TypeLog(1, text.into()));
        page.send(Msg::ApplyForm);
        page.assert_says("logs-form", error);
    }
    page.send(Msg::TypeLog(0, "1 2 2 2".into()));
    page.send(Msg::TypeLog(1, "1, 2, 3".into()));
    page.send(Msg::ApplyForm);
    click_all(&mut page, &["timer-S1", "select-0"]);
    page.assert_says("message-0", "Its last index is 3, and its last term 3.");
    page.click("deliver-0");
    page.assert_says(
        "caption",
        "S2 refuses to vote for S1: its log is more up to date, as its last term, 3, is newer than 2.",
    );
}

#[test]
fn it_also_plays_by_itself_and_no_other_part_of_the_page_minds_it() {
    let mut page = open(EMPTY);
    page.click("by-hand");
    page.wait_for("happened", "wins term");
    for effect in [
        Effect::Open(Dialog::Share),
        Effect::Open(Dialog::Split),
        Effect::Open(Dialog::Scenarios),
        Effect::Open(Dialog::Faults(page.lab().selected())),
        Effect::CloseDialog,
        Effect::ToggleMenu(Menu::Main),
        Effect::ShowTab(Tab::Why),
        Effect::ShowMainView(MainView::Spacetime),
        Effect::ShowMainView(MainView::Stage),
    ] {
        page.apply(effect);
        page.wait_ms(100);
    }
    assert!(page.has("server-S1") && page.lab().tabs().is_empty());
}

#[test]
fn the_sequence_figure_grows_with_each_step() {
    let mut page = open(EMPTY);
    click_all(&mut page, &["show-sequence", "timer-S1", "deliver-0"]);
    page.wait_for("sequence-box", "RequestVote reply (term 1, voteGranted true)");
}

#[test]
fn a_task_is_checked_after_each_step() {
    let lesson = r#"{"lesson": 8, "steps": [{"moment": {"scenario": "raft-figure-8", "at": "3s"},
        "task": {"ask": {"en": "Elect S2."}, "goal": {"leader": "S2"}, "solution": ["time out S2", "deliver all"]}}]}"#;
    let mut page = Headless::open_simple("?lang=en");
    page.apply(Effect::Publish(Event::LessonOpened(Lesson::parse(lesson).unwrap().into())));
    page.wait_for("task", "Leader: S2");
    page.wait_until("the stage is there", |page| page.has("timer-S2"));
    page.click("timer-S2");
    assert!(!page.is_playing() && page.has("task-again"));
    page.click("deliver-all");
    page.assert_says("task-result", Lang::En.lesson().goal_met);
}

#[test]
fn a_question_is_marked_when_the_run_skips_to_its_last_step() {
    let lesson = r#"{"lesson": 8, "steps": [{"moment": {"scenario": "raft-figure-8", "at": "3s"}, "question": {"ask": {"en": "Who?"},
        "choices": [{"text": {"en": "S5"}, "right": true, "why": {"en": "Its log."}}, {"text": {"en": "S2"}}]}},
        {"moment": {"at": "9s"}}]}"#;
    let mut page = Headless::open_simple("?lang=en");
    page.apply(Effect::Publish(Event::LessonOpened(Lesson::parse(lesson).unwrap().into())));
    page.wait_until("the stage is there", |page| page.has("server-S2"));
    click_all(&mut page, &["choice-A", "lesson-next"]);
    page.wait_for("lesson", "Its log.");
}

#[test]
fn undo_goes_one_step_back_in_a_solution_and_keeps_it() {
    let lesson = r#"{"lesson": 8, "steps": [{"moment": {"scenario": "raft-figure-8", "at": "3s"}, "task": {"ask": {"en": "Elect S2."},
        "goal": {"leader": "S2"}, "solution": ["time out S3", "time out S2", "time out S2", "deliver all"]}}]}"#;
    let mut page = Headless::open_simple("?lang=en");
    page.apply(Effect::Publish(Event::LessonOpened(Lesson::parse(lesson).unwrap().into())));
    page.wait_until("the stage is there", |page| page.has("timer-S2"));
    page.click("task-solution");
    let solution = page.lab().player().actions().to_vec();
    let assert_at = |page: &Headless, seconds: u64| {
        assert_eq!((page.clock_ms(), page.lab().player().actions()), (seconds * 1_000, &solution[..]));
    };
    click_all(&mut page, &["next-step", "next-step", "next-step", "undo"]);
    assert_at(&page, 5);
    for seconds in [4, 3, 3] {
        page.press("u");
        assert_at(&page, seconds);
    }
    assert!(page.get("undo").attribute("disabled").is_some());
    click_all(&mut page, &["next-step"; 4]);
    page.assert_says("task-result", Lang::En.lesson().goal_met);
    page.click("undo");
    assert_at(&page, 6);
}

#[test]
fn undo_keeps_the_later_steps_after_a_click_in_the_sequence_figure() {
    let mut page = open(EMPTY);
    click_all(&mut page, &["timer-S1", "deliver-0", "deliver-all"]);
    page.send(Msg::Sequence(crate::widgets::sequence::Msg::Select(ha_lab_sim::SimTime::from_us(2_000_000))));
    page.click("undo");
    assert_eq!((page.clock_ms(), page.lab().player().actions().len()), (1_000, 3));
    // A step of your own replaces them, and Undo deletes that one.
    click_all(&mut page, &["next-step", "timer-S3", "undo"]);
    assert!(page.clock_ms() == 2_000 && !page.has("next-step"));
}
