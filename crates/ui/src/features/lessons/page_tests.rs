//! Tests of lessons on the whole page: taking the course, challenges, writing a lesson and its handout.

use ha_lab_text::Lang;
use ha_lab_view::lesson::{Edit, Field, PenInput, chapters};
use serde_json::json;

use super::homework::ChallengeMsg;
use super::player::QuestionMsg;
use super::player::course_map;
use super::*;
use crate::browser::{Store, fake, store};
use crate::headless::Headless;
use crate::widgets::fields;

/// Returns the current step's number, and the number of steps.
fn position(page: &Headless) -> [usize; 2] {
    let label = page.get("lesson-step");
    ["data-step", "data-steps"].map(|name| label.attribute(name).unwrap().parse().unwrap())
}

fn send_to_challenge(page: &mut Headless, msg: ChallengeMsg) {
    page.send(Msg::Homework(homework::Msg::Challenge(msg)));
}

fn set(page: &mut Headless, pointer: &str, value: u64) {
    send_to_challenge(page, ChallengeMsg::Field(fields::Msg::Set(pointer.into(), json!(value))));
}

/// Picks an option of the step's turn, and skips to its result.
fn attempt(page: &mut Headless, option: &str) {
    page.click(option);
    page.click("lesson-next");
    page.wait_until("the attempt has its result", |page| page.get("turn").has_class("judged"));
}

/// Answers the step's question or submits its challenge, and waits for the feedback.
fn answer(page: &mut Headless, context: &str) {
    if page.has("judge") {
        page.click("judge");
        // An unchanged challenge must miss its goal, or have too many machines.
        page.wait_until(&format!("{context} fails unchanged"), |page| page.has("worst") || page.has("unfit"));
    }
    for option in ["option-A", "option-B", "option-C"] {
        if page.has("turn") && !page.get("turn").has_class("met") {
            attempt(page, option);
        }
    }
    assert!(!page.has("turn") || page.get("turn").has_class("met"), "{context}: an option meets the goal");
    if !page.has("question") {
        return;
    }
    if page.has("curve-field") {
        page.send(Msg::Player(player::Msg::Question(QuestionMsg::Draw(PenInput::For("3".into())))));
        page.click("lesson-next");
    } else {
        page.click("choice-A");
    }
    let is_answered = |page: &Headless| page.get("question").has_class("answered");
    if !is_answered(page) && page.has("came") {
        page.click("lesson-next");
    }
    page.wait_until(&format!("{context} is answered"), is_answered);
    assert!(page.text("question").chars().count() > 25, "{context}: the answer is explained");
}

#[test]
fn a_saved_hand_in_opens_from_every_page() {
    let mut page = Headless::open_simple("?lang=en&lesson=8-challenges&challenge=1");
    page.click("hand-in");
    send_to_challenge(&mut page, ChallengeMsg::Name("Ada".into()));
    let file = page.save("hand-in-save");
    page.drop_on_every_page(&file, |page| page.wait_for("hand-in-review", "Ada"));
}

/// Works through a chapter, and answers every question.
fn take(lang: &str, name: &str) {
    let mut page = Headless::open(&format!("?lang={lang}&lesson={name}"));
    let [first, steps] = position(&page);
    // A Chinese sentence has far fewer characters than an English one.
    let min_chars = if lang == "zh" { 10 } else { 20 };
    // A chapter opens at its first core step.
    let mut is_skipped = first != 1;
    for step in 1..=steps {
        let context = format!("{name}, {lang}, step {step}");
        if is_skipped {
            page.visit(&format!("?lang={lang}&lesson={name}&step={step}"));
        }
        assert_eq!(position(&page)[0], step, "{context}");
        assert!(page.text("lesson-text").chars().count() > min_chars, "{context}: the step has a text");
        answer(&mut page, &context);
        is_skipped = page.get("lesson-step").attribute("data-next") != Some(&(step + 1).to_string());
        // The first click may only start playing towards the next step.
        for _ in 0..2 {
            if !is_skipped && position(&page)[0] == step {
                page.click("lesson-next");
            }
        }
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn chapters_and_famous_outages_are_taken_to_their_end() {
    for (lang, name) in
        [("en", "4-numbers"), ("zh", "7-choosing"), ("en", "outage-stripe"), ("zh", "outage-cloudflare")]
    {
        take(lang, name);
    }
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn prove_only_the_whole_course_is_taken_in_both_languages() {
    for chapter in chapters() {
        take("en", chapter.name);
        take("zh", chapter.name);
    }
}

#[test]
fn a_chapter_asks_before_it_shows_and_saves_the_progress() {
    let mut page = Headless::open("?lang=en");
    page.click("course-open");
    let listed = page.body().all(|it| it.attribute("data-testid").is_some_and(|id| id.starts_with("chapter-"))).len();
    assert!(listed >= 13 && listed == chapters().len());
    page.click("chapter-1-availability");
    assert_eq!(page.text("lesson-step"), "Step 1 of 7");
    page.assert_says("lesson-text", "One server, A, handles every request.");
    page.click("lesson-next");
    page.click("lesson-next");
    page.assert_says("lesson-text", "had an outage");
    page.click("lesson-optional");
    assert_eq!(page.text("lesson-step"), "Optional");
    page.click("choice-B");
    page.wait_for("why-B", "");
    assert!(page.text("why-B").contains("60+11=0.85") && page.get("why-B").all(|it| it.tag() == "mfrac").len() == 2);

    page.visit("?lang=zh");
    page.assert_says("why-B", "正确");
    page.click("course-open");
    page.assert_says("chapter-1-availability", "已学 1 / 7 步");
}

#[test]
fn a_turn_changes_the_running_system_and_counts_once_its_goal_is_met() {
    let is_done = || player::course_map::load_progress().is_done("overload", 6);
    let mut page = Headless::open_simple("?lang=en&lesson=overload&step=7");
    assert!(page.has("subject") && page.has("dimmed"));
    page.click("option-C");
    assert!(page.is_playing() && !page.has("dimmed"));
    page.wait_for("turn-result", "Not yet.");
    assert_eq!((page.clock_ms(), page.is_playing(), is_done()), (28_000, false, false));

    attempt(&mut page, "option-A");
    page.assert_says("turn-result", "Goal met.");
    assert_eq!((page.lab().player().actions().len(), is_done()), (1, true), "the first attempt's change is gone");
    page.visit("?lang=en&lesson=overload&step=7");
    page.assert_says("turn-result", "Goal met.");

    page.click("lesson-next");
    page.assert_says("lesson-text", "A short failover");
    assert_eq!((position(&page)[0], page.text("lesson-step")), (9, "Step 7 of 10".into()));
}

#[test]
fn an_options_action_also_counts_on_the_stage() {
    let mut page = Headless::open_simple("?lang=en&lesson=kubernetes&step=17");
    page.assert_says("option-A", "Scale to two pods");
    attempt(&mut page, "more-replicas");
    page.assert_says("turn-result", "Goal met.");
    assert_eq!(page.lab().player().actions().len(), 1);
}

#[test]
fn the_core_path_takes_about_an_hour_and_leaves_out_the_other_chapters() {
    let mut page = Headless::open_simple("?lang=en&lesson=raft-election&step=8");
    page.assert_says("lesson-optional", "Two candidates at once");
    page.click("lesson-next");
    page.assert_says("task", "Make C the leader");
    page.click("lesson-next");
    page.assert_says("lesson-text", "Write a value");
    page.click("write-0");
    page.wait_for("operations", "acknowledged by A");
    page.visit("?lang=en&lesson=your-write&step=10");
    page.click("lesson-next");
    page.assert_says("lesson-text", "A manager and one worker");
    page.click("course-open");
    assert!(page.text("core-path").contains("Clusters") && !page.text("core-path").contains("Calculating"));
    let minutes: usize = chapters().iter().filter(|chapter| chapter.is_core()).map(|chapter| chapter.minutes).sum();
    assert!((40..=55).contains(&minutes), "{minutes} minutes after the first ten");

    page.visit("?lang=en&lesson=zones&step=13");
    page.assert_says("lesson-next", "Go on call");
    page.click("lesson-next");
    page.wait_until("the guided drill is open", |page| page.has("drill-title"));
    page.visit("?lang=en&lesson=service#drill=101&level=2&v=1");
    page.assert_says("drill-title", "101");
}

#[test]
fn progress_from_an_earlier_release_is_on_the_map() {
    Store::Local.set("course", r#"{"3-clusters":4}"#);
    Store::Local.set("solved", r#"["One door"]"#);
    let mut page = Headless::open_simple("?lang=en");
    page.click("course-open");
    page.assert_says("chapter-8-challenges", "1 of 24 solved");
    assert!(page.get("map-challenge-4").has_class("done"));
    page.click("chapter-3-clusters");
    assert_eq!(position(&page)[0], 4);
}

#[test]
fn a_lesson_is_played_with_the_keys_of_a_clicker() {
    const ADDRESS: &str = "?lang=en&details=1&lesson=who-may-write";
    let state = |page: &Headless| (page.text("lesson-step"), page.clock_ms(), page.is_playing());
    let mut page = Headless::open(ADDRESS);
    assert_eq!(state(&page), ("Step 1 of 5".into(), 9_000, false));
    page.press("PageDown");
    page.click("choice-B");
    assert!(page.is_playing() && page.has("answer-awaited") && !page.has("why-B"), "the run answers first");
    page.press("PageDown");
    page.wait_for("why-B", "Not quite");
    page.press("1");
    page.assert_says("why-A", "Correct");

    assert_eq!(state(&page), ("Step 2 of 5".into(), 15_500, false));
    page.press("PageDown");
    assert!(page.is_playing());
    page.press("PageDown");
    assert_eq!(state(&page), ("Step 3 of 5".into(), 20_000, false));
    page.visit(ADDRESS);
    assert_eq!(page.text("lesson-step"), "Step 3 of 5");
    page.press("PageUp");
    assert_eq!(state(&page), ("Step 2 of 5".into(), 9_000, false));
}

#[test]
fn the_first_failover_leads_on_to_split_brain_lost_writes_and_majorities() {
    let mut page = Headless::open("?lang=en&details=1");
    assert!(!page.has("way-on"), "first there is only the hint at the kill button");
    page.fail_over();
    page.wait_for("first-lesson", "");
    page.click("first-lesson");
    assert!(!page.has("way-on"));
    // The step, its number of masters, and its text.
    for (step, masters, texts) in [
        (1, 1, ["A is the master", "A 是主节点"]),
        (5, 2, ["Split brain", "这叫脑裂"]),
        (10, 1, ["you read x = 1", "x = 1"]),
        (12, 0, ["gets only its own", "只有自己的一票"]),
    ] {
        for _ in 0..2 * step {
            if position(&page)[0] < step {
                page.press("PageDown");
            }
        }
        assert_eq!((position(&page)[0], page.masters().len()), (step, masters));
        for text in texts {
            page.assert_says("lesson-text", text);
            page.click("lang");
        }
    }
}

#[test]
fn a_question_stops_on_its_answer_with_the_message_drawn_and_the_run_plays_on_from_there() {
    let lesson = ha_lab_engine::lesson::Lesson::parse(include_str!("../../../../../tests/data/lesson-8.json")).unwrap();
    let mut page = Headless::open_simple(&format!("?lang=en{}", lesson.to_link()));
    page.wait_until("the question is asked", |page| page.has("choice-A") && page.clock_ms() == 12_000);
    assert!(!page.has("marked"));
    page.click("choice-A");
    page.wait_for("why-A", "");
    assert_eq!(page.clock_ms(), 13_000);
    page.assert_says("marked", "C votes for B in epoch 2.");
    assert!(page.has("marked-message") && page.has("marked-machine"));
    page.click("lang");
    page.assert_says("marked", "B 当选");
    page.click("lesson-next");
    page.wait_for("step-figure", "修复时间");
    assert_eq!((page.clock_ms(), page.has("marked")), (20_000, false));
}

#[test]
fn a_lock_is_narrated_as_a_lock_and_a_chapter_opens_on_its_core() {
    let mut page = Headless::open_simple("?lang=en&lesson=locks&step=2");
    page.wait_for("choice-B", "");
    page.click("choice-B");
    page.wait_for("lesson-caption", "B holds the lock. A still believes");
    page.wait_for("lesson-caption", "B holds the lock. An acknowledged write is lost.");
    page.visit("?lang=en&lesson=3-clusters");
    page.wait_for("lesson-step", "Step 1 of");
}

#[test]
fn stepping_through_writes_in_the_lab_does_not_stop_a_lesson() {
    let mut page = Headless::open_simple("?lang=en");
    page.click("data");
    page.click("data-stepwise");
    page.fail_over();
    page.wait_for("first-lesson", "");
    page.click("first-lesson");
    for _ in 0..20 {
        if position(&page)[0] < 4 {
            page.press("PageDown");
        }
    }
    page.wait_for("choice-A", "");
    page.click("choice-A");
    page.wait_for("why-A", "");
    assert_eq!((page.clock_ms(), page.masters().len()), (15_500, 2));
}

/// Returns the time in milliseconds at which the next fault of the playing run is due, and the run's faults.
fn plays_from_before_a_fault(page: &mut Headless) -> (u64, Vec<ha_lab_engine::scenario::Scheduled>) {
    page.wait_until("the run is open", |page| !page.lab().is_seeking());
    let player = page.lab().player();
    let next = player.run().schedule().upcoming()[0].at;
    assert!(page.is_playing() && next.since(player.now()) <= 2_000_000);
    (next.us() / 1_000, player.scenario().faults.scheduled.clone())
}

/// A single proxy is a single point of failure, and a second one solves the challenge.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_challenge_is_checked_inspected_fixed_and_solved() {
    let mut page = Headless::open("?lang=en&details=1&lesson=8-challenges&step=4");
    page.click("judge");
    page.wait_for("judged", "The verdict comes at its end");
    let (fault_ms, faults) = plays_from_before_a_fault(&mut page);
    page.wait_until("the worst run fails", |page| page.get("status").attribute("data-status") == Some("down"));
    page.click("verdict-now");
    page.wait_for("judged", "Not yet: 100 of 100 runs missed the goal.");
    page.click("worst");
    assert_eq!(page.get("status").attribute("data-status"), Some("down"));
    page.click("show-hint");
    assert_eq!(["hint-1", "hint-2", "solution"].map(|id| page.has(id)), [true, false, false]);
    page.press("s");
    assert!(page.lab().shows(Tab::Lesson), "only the challenge's own settings can be changed");
    set(&mut page, "/router/proxy/proxies", 2);
    page.click("judge");
    page.wait_for("judged", "The verdict comes at its end");
    assert_eq!(plays_from_before_a_fault(&mut page), (fault_ms, faults));
    page.wait_until("the run pauses at its end", |page| !page.is_playing());
    page.assert_says("judged", "Solved");

    page.visit("?lang=en&lesson=8-challenges&step=3");
    page.click("lesson-next");
    assert!(page.has("hint-1"));
    page.click("judge");
    page.wait_for("judged", "Solved: all 100 runs met the goal.");
    assert!(page.has("solution"));
    page.visit("?lang=zh&lesson=8-challenges&step=4");
    page.assert_says("challenge", "已通过");
    set(&mut page, "/router/proxy/proxies", 1);
    page.assert_says("challenge", "此前已通过");
    page.click("judge");
    page.wait_for("judged", "100");
    assert!(!page.text("challenge").contains("已通过"), "these settings miss the goal");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn solving_a_variant_does_not_solve_the_original() {
    let mut page = Headless::open_simple("?lang=en&lesson=8-challenges&challenge=5");
    send_to_challenge(&mut page, ChallengeMsg::Number("4".into()));
    assert_eq!(page.text("variant"), "Variant 1");
    set(&mut page, "/system/master_standby/detection/heartbeat_us", 500_000);
    set(&mut page, "/system/master_standby/detection/limit/missed/heartbeats", 18);
    page.click("judge");
    page.wait_for("judged", "Solved");
    assert!(page.has("solution"));
    send_to_challenge(&mut page, ChallengeMsg::Number(String::new()));
    assert!(!page.has("solution"));
}

#[test]
fn snapshots_are_saved_as_a_lesson_file_and_played_from_it() {
    let type_in = |page: &mut Headless, field, text: &str| {
        page.send(Msg::Editor(editor::Msg::Draft(DraftMsg::Edit(Edit::Type(field, Lang::En, text.into())))));
    };
    let mut page = Headless::open("?lang=en");
    page.press("a");
    type_in(&mut page, Field::Text(0), "All is well.");
    page.click("play");
    let killed = page.fail_over();
    page.press("a");
    type_in(&mut page, Field::Text(1), "<b>A standby</b> has taken over.");
    type_in(&mut page, Field::Title, "A quiet night");
    page.click("maker-save");
    let (name, json) = fake::last_download();
    assert_eq!(name, "a-quiet-night.json");

    page.visit("?lang=en");
    for id in ["course-open", "map-teach", "lesson-make"] {
        page.click(id);
    }
    assert_eq!(page.get("maker-steps").children().len(), 2, "the draft has survived");
    page.paste(&json);
    assert_eq!(page.text("lesson-text"), "All is well.");
    page.click("lesson-next");
    page.click("lesson-next");
    assert_eq!(page.text("lesson-text"), "<b>A standby</b> has taken over.", "markup is escaped");
    assert!(matches!(page.masters()[..], [new] if new != killed), "the kill has been replayed");
}

#[test]
fn the_lecturers_handout_has_the_answers_of_the_runs() {
    let mut page = Headless::open("?lang=en&lesson=3-clusters&step=1");
    page.click("teach");
    page.click("lesson-print");
    let marked = |page: &Headless| page.get("hand-out").all(|it| it.tag() == "li" && it.has_class("yes"));
    assert!(marked(&page).is_empty());
    page.click("hand-out-lecturer");
    assert!(marked(&page)[0].text().contains('B'));
}

#[test]
fn a_task_is_judged_by_the_run_and_any_way_counts() {
    let mut page = Headless::open_simple("?lang=en&lesson=first-ten-minutes&step=13");
    page.wait_for("task", "0 of 2");
    for id in ["kill-0", "kill-1", "kill-2"] {
        page.click(id);
    }
    page.wait_for("task-result", "too many");
    page.click("task-again");
    page.wait_for("task", "0 of 2");
    // The author's solution kills B and C.
    for id in ["kill-0", "kill-1"] {
        page.click(id);
    }
    assert!(!course_map::load_progress().is_done("first-ten-minutes", 12));
    page.wait_for("task-result", "Goal met");
    assert!(!page.is_playing() && course_map::load_progress().is_done("first-ten-minutes", 12));
}

#[test]
fn the_map_leads_to_steps_topics_and_search_results() {
    let mut page = Headless::open_simple("?lang=en");
    for id in ["course-open", "steps-1-availability", "step-1-availability-2"] {
        page.click(id);
    }
    assert_eq!(page.get("lesson-text").first("mfrac").first("mtext").text(), "MTTF");
    page.click("lesson-place");
    page.assert_says("topics", "Edge computing");
    let question = page.get("faq").first("button");
    page.click_on(question);
    page.assert_says("lesson-text", "fault-tolerant");
    page.click("course-open");
    page.send(Msg::Player(player::Msg::Search("kafka".into())));
    page.wait_for("found", "Consumer groups");
    let result = page.get("found").first("button");
    page.click_on(result);
    assert!(!page.has("lesson") && page.lab().player().scenario().product.as_deref() == Some("kafka"));
}

#[test]
fn an_old_lesson_keeps_its_signs_in_a_link() {
    let steps = json!([{ "stage": false, "text": { "en": "*a* $b$ <i>c</i>" } }]);
    for (version, formulas) in [(4, 0), (5, 1)] {
        let lesson =
            ha_lab_engine::lesson::Lesson::parse(&json!({ "lesson": version, "steps": steps }).to_string()).unwrap();
        let text = Headless::open_simple(&format!("?lang=en{}", lesson.to_link())).get("lesson-text");
        assert_eq!(text.all(|element| element.tag() == "math").len(), formulas);
        assert!(text.text().contains("<i>c</i>") && text.text().contains("*a* $b$") == (version == 4));
    }
}

#[test]
fn the_readers_javascript_survives_a_reload() {
    let mut page = Headless::open_simple("?lang=en&lesson=5-code");
    page.wait_until("the chapter is open", |page| page.lab().env().is_lesson);
    while !page.has("program-text") {
        page.send(super::Msg::Player(super::player::Msg::Next));
    }
    page.send(super::Msg::Player(super::player::Msg::EditJavaScript("// mine".into())));
    page.reload();
    assert_eq!(page.get("program-text").value(), "// mine");
}

#[test]
fn an_attempt_at_a_challenge_builds_on_another_tabs() {
    let open = || {
        let mut page = Headless::open("?lang=en&lesson=8-challenges&step=4");
        page.wait_for("judge", "");
        page
    };
    let mut first = open();
    store::close_tab();
    let mut second = open();
    set(&mut second, "/router/proxy/proxies", 2);
    first.hear_other_tab();
    first.click("show-hint");
    store::close_tab();
    let later = open();
    assert!(later.has("hint-1") && later.lab().player().scenario() == second.lab().player().scenario());
}
