//! Tests of an author's loop: Markdown files, pictures, the checks, and what the reader then gets.

use ha_lab_engine::lesson::{Lesson, limits};
use ha_lab_text::Lang;
use ha_lab_view::lesson::{Declaration, Edit, Field};
use serde_json::{Value, json};

use super::editor::{AttachedMsg, DraftMsg, FileMsg, Msg, PictureFile};
use crate::features::lessons;
use crate::headless::{Element, Headless};
use crate::widgets::fields;

const WEEK: &str = r#"# Week 1

```lab
{"lesson": 9}
```

## Healthy

```lab
{"moment": {"scenario": "crash", "at": "9s"}}
```

## Down

```lab
{"moment": {"at": "12s"}}
```

A is down.
"#;

fn send(page: &mut Headless, msg: DraftMsg) {
    page.send(lessons::Msg::Editor(Msg::Draft(msg)));
}

fn drop_markdown(page: &mut Headless, text: &str) {
    page.drop_file(&("week1.md".into(), text.into()));
}

fn add_picture(page: &mut Headless, name: Option<&str>, size: usize) {
    let mut bytes = b"\x89PNG\r\n\x1a\n".to_vec();
    bytes.resize(size, 0);
    let file = PictureFile { name: name.map(str::to_owned), path: "zones.png".into(), size, bytes: Ok(bytes) };
    send(page, DraftMsg::File(FileMsg::Picture(file)));
}

fn open(version: u8, steps: &Value) -> Headless {
    let lesson = Lesson::parse(&json!({ "lesson": version, "steps": steps }).to_string()).unwrap();
    let mut page = Headless::open_simple(&format!("?lang=en{}", lesson.to_link()));
    page.wait_until("the step is shown", |page| page.has("lesson") && !page.lab().is_seeking());
    page
}

#[test]
fn markdown_opens_in_the_editor_and_the_same_file_replaces_it_at_the_same_step() {
    let mut page = Headless::open_simple("?lang=en");
    drop_markdown(&mut page, WEEK);
    page.click("maker-step-1");
    drop_markdown(&mut page, &WEEK.replace("is down", "has crashed"));
    assert_eq!(page.get("maker-text-1-en").value(), "## Down\nA has crashed.");

    page.click("maker-try");
    drop_markdown(&mut page, &WEEK.replace("is down", "is gone"));
    page.assert_says("lesson-text", "A is gone.");
    drop_markdown(&mut page, &WEEK.replace("12s", "soon"));
    page.assert_says("maker-file-error", "steps[1].moment.at");
    assert_eq!(page.get("maker-text-1-en").value(), "## Down\nA is gone.");
}

#[test]
fn a_file_replaces_edits_only_if_they_are_saved_or_the_author_agrees() {
    let mut page = Headless::open_simple("?lang=en");
    drop_markdown(&mut page, WEEK);
    send(&mut page, DraftMsg::Edit(Edit::Type(Field::Text(0), Lang::En, "Typed here".into())));
    page.reopen("?lang=en");
    drop_markdown(&mut page, WEEK);
    page.click("maker-keep");
    page.click("maker-step-0");
    let saved = page.save("maker-save-markdown");
    drop_markdown(&mut page, WEEK);
    assert_eq!((&*saved.0, page.get("maker-text-0-en").value()), ("week1.en.md", "## Healthy"));
    page.drop_file(&saved);
    assert_eq!(page.get("maker-text-0-en").value(), "Typed here");
}

#[test]
fn a_picture_is_missing_until_it_has_its_file_and_then_reaches_the_reader() {
    let mut page = Headless::open_simple("?lang=en");
    drop_markdown(&mut page, &format!("{WEEK}\n![Two zones](img/zones.png)"));
    page.wait_for("maker-failure", "img/zones.png is missing");
    add_picture(&mut page, Some("img/zones.png"), limits::PICTURE_BYTES + 1);
    page.assert_says("maker-file-error", "1,500 kB");
    add_picture(&mut page, Some("img/zones.png"), 2_000);
    page.wait_until("the check passes", |page| !page.has("maker-failure"));
    page.click("maker-send");
    let link = page.get("lesson-link").value().to_owned();
    page.click("send-back");

    add_picture(&mut page, None, 200_000);
    page.click("maker-send");
    page.assert_says("lesson-link-long", "202 kB, which is too much for a link");
    assert!(!page.has("lesson-link"));
    let file = page.save("send-file");
    page.reopen("?lang=en");
    page.drop_file(&file);
    assert_eq!(page.get("lesson-picture").first("img").attribute("alt"), Some("zones"));
    page.click("lesson-next");
    page.wait_for("lesson-text", "A is down.");
    page.reopen("?lang=en");
    page.drop_file(&file);
    page.assert_says("lesson-step", "Step 2");

    page.reopen(&format!("?lang=en&step=2{}", &link[link.find('#').unwrap()..]));
    page.wait_until("the picture is shown", |page| page.has("lesson-picture"));
    assert!(page.get("lesson-picture").first("img").attribute("src").unwrap().starts_with("data:image/png"));
}

#[test]
fn a_new_step_shows_the_stage_alone_and_a_stored_one_keeps_its_panels() {
    let scenario = "database: 3\nevents: [2s: write x = 1, 5s: kill A]";
    let steps = json!([{ "moment": { "scenario": scenario, "at": "14s" } }]);
    let panels = |page: &Headless| [page.has("panel-outage"), page.has("panel-timeline"), page.lab().shows_logs()];
    assert_eq!(panels(&open(9, &steps)), [false; 3]);
    let mut page = open(8, &steps);
    assert_eq!(panels(&page), [true; 3]);
    send(&mut page, DraftMsg::EditCurrent);
    send(&mut page, DraftMsg::AddStep);
    page.click("maker-try");
    assert_eq!(panels(&page), [false; 3]);
    page.click("lesson-back");
    assert_eq!(panels(&page), [true; 3]);
}

#[test]
fn choices_that_are_numbers_have_letters_which_are_also_their_keys() {
    let choices = json!([{ "text": { "en": "2" }, "right": true }, { "text": { "en": "1" } }]);
    let question = json!({ "ask": { "en": "How many?" }, "choices": choices });
    let mut page = open(9, &json!([{ "moment": { "scenario": "crash" }, "question": question }]));
    let labels: Vec<_> = page.get("question").all(|it| it.has_class("l-number")).iter().map(Element::text).collect();
    assert_eq!(labels, ["A", "B"]);
    page.press("1");
    assert!(!page.has("why-A"));
    page.press("a");
    assert!(page.has("why-A") && !page.lab().has_editor());
}

#[test]
fn a_challenge_uses_the_words_of_its_scenario() {
    let scenario = "database: 3\nwords: {master: leader, standby: follower}";
    let challenge = json!({ "goal": { "master": "A" }, "free": ["database"] });
    let page = open(
        9,
        &json!([{ "moment": { "scenario": scenario }, "text": { "en": "My master." }, "challenge": challenge }]),
    );
    for part in ["challenge-settings", "challenge"] {
        let text = page.text(part).to_lowercase();
        assert!(text.contains("leader") && !text.contains("master"), "{text}");
    }
    page.assert_says("lesson-text", "My master.");
}

#[test]
fn the_editor_reports_a_false_claim_a_dead_link_and_a_wrong_number_where_they_are() {
    let mut page = Headless::open_simple("?lang=en");
    let wrong = WEEK.replace(r#""12s"}"#, r#""12s"}, "claim": {"master": "C"}"#);
    drop_markdown(&mut page, &format!("{wrong}[More](?lesson=none)\n```log\n{{\"A crashes\": [3]}}\n```"));
    page.wait_ms(1_000);
    let failures = page.body().all(|it| it.attribute("data-testid") == Some("maker-failure"));
    let texts: Vec<_> = failures.iter().map(Element::text).collect();
    assert_eq!(texts.len(), 3, "{texts:?}");
    for (text, words) in texts.iter().zip(["leads nowhere", "Master: C; found", "in the seconds [3]; found: [10]"]) {
        assert!(text.contains(words), "{text}");
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn an_attached_solution_is_tested_and_students_do_not_get_it() {
    let challenge = json!({ "goal": { "until": "25s", "lost_writes": 0 }, "free": ["database.replication.mode", "clients.timeout"] });
    let mut page = open(9, &json!([{ "moment": { "scenario": "async-loss" }, "challenge": challenge }]));
    send(&mut page, DraftMsg::EditCurrent);
    page.click("maker-attach");
    let slower = fields::Msg::Set("/clients/timeout_us".into(), json!(3_000_000));
    send(&mut page, DraftMsg::Attached(AttachedMsg::Field(slower)));
    page.click("maker-send");
    page.wait_for("attached-misses", "Lost writes: 0; found");
    page.click("send-back");
    page.wait_until("the search finds a solution", |page| page.has("maker-attach-found"));
    page.click("maker-attach-found");
    page.wait_for("challenge-solvable", "The attached solution meets the goal");
    assert!(!page.has("attached-misses") && page.save("maker-save").1.contains("solved_by"));
    page.click("maker-send");
    assert!(!page.save("send-file").1.contains("solved_by"));
}

#[test]
fn no_warning_answers_an_open_question() {
    let moment = json!({ "scenario": "database: 3\nevents: [2s: kill A, 3s: kill B]", "at": "4s" });
    let question = json!({ "ask": { "en": "Who?" }, "forecast": "master_or_nobody", "until": "20s" });
    let mut page = open(9, &json!([{ "moment": moment, "question": question }, {}]));
    let has_warning = |page: &Headless| !page.body().all(|it| it.has_class("alarm")).is_empty();
    assert!(!has_warning(&page));
    page.click("lesson-next");
    assert!(has_warning(&page));
}

#[test]
fn a_question_about_the_past_is_marked_without_playing_on() {
    let choices = json!([{ "text": { "en": "Yes" }, "right": true }, { "text": { "en": "No" } }]);
    let question = json!({ "ask": { "en": "Was it up?" }, "choices": choices });
    let mut page = open(
        9,
        &json!([{ "moment": { "scenario": "crash", "at": "9s" }, "question": question }, { "moment": { "at": "20s" } }]),
    );
    send(&mut page, DraftMsg::EditCurrent);
    send(&mut page, DraftMsg::Edit(Edit::Declare(0, Declaration::PlaysOn(false))));
    send(&mut page, DraftMsg::Edit(Edit::At(0, "8s".into())));
    let file = page.save("maker-save-markdown");
    page.click("maker-fresh");
    page.drop_file(&file);
    page.click("maker-try");
    page.click("choice-A");
    assert!(page.has("why-A") && !page.is_playing() && page.clock_ms() == 8_000);
}

#[test]
fn a_later_visit_offers_to_continue_the_draft_at_its_step_and_beside_its_run() {
    let mut page = Headless::open_simple("?lang=en");
    page.click("kill-0");
    page.press("a");
    send(&mut page, DraftMsg::Edit(Edit::Type(Field::Text(0), Lang::En, "Last words".into())));
    let run = page.lab().session();
    page.reopen("?lang=en");
    assert_eq!(page.lab().notice(), Some(Lang::En.own_systems().has_draft));
    page.click("notice-action");
    assert_eq!((page.get("maker-text-0-en").value(), page.lab().session()), ("Last words", run));
    page.wait_ms(1_000);
    page.click("panel-close");
    page.reopen("?lang=en");
    assert_eq!(page.lab().notice(), Some(Lang::En.own_systems().has_last_run));
}

#[test]
fn a_preview_is_no_progress_in_the_lesson() {
    let mut page = Headless::open_simple("?lang=en");
    drop_markdown(&mut page, WEEK);
    page.click("maker-step-1");
    page.click("maker-try");
    page.click("preview-back");
    let file = page.save("maker-save");
    page.reopen("?lang=en");
    page.drop_file(&file);
    page.assert_says("lesson-step", "Step 1");
}

#[test]
fn a_students_answers_outlast_the_tab() {
    let choices = json!([{ "text": { "en": "Yes" }, "right": true }, { "text": { "en": "No" } }]);
    let steps = json!([
        { "moment": { "scenario": "crash", "at": "9s" }, "question": { "ask": { "en": "Up?" }, "choices": choices } },
        { "question": { "ask": { "en": "Who?" }, "forecast": "master", "until": "15s" } },
    ]);
    let mut page = open(9, &steps);
    page.click("choice-B");
    page.click("lesson-next");
    page.click("choice-B");
    page.wait_until("the run has answered", |page| page.has("answer-again"));
    page.reopen(&Lesson::parse(&json!({ "lesson": 9, "steps": steps }).to_string()).unwrap().to_link());
    page.wait_until("the answer is back", |page| page.has("answer-again"));
    assert_eq!(page.get("choice-B").attribute("aria-pressed"), Some("true"));
    page.click("lesson-back");
    assert!(page.has("why-B"));
}
