//! Tests of the sequence figure, on the whole page.

use ha_lab_engine::lesson::Lesson;
use ha_lab_sim::SimTime;

use crate::core::Effect;
use crate::headless::Headless;

fn seek(page: &mut Headless, seconds: u64) {
    if page.is_playing() {
        page.apply(Effect::TogglePlay);
    }
    page.apply(Effect::Seek(SimTime::from_secs(seconds)));
    page.wait_until("the time is reached", |page| page.clock_ms() == seconds * 1_000);
}

fn rows(page: &Headless) -> usize {
    page.get("sequence").all(|it| it.tag() == "li").len()
}

fn after_lost_write() -> Headless {
    let mut page = Headless::open_simple("?lang=en");
    page.paste(include_str!("../../../../../examples/sequences/lost-write.yaml"));
    seek(&mut page, 14);
    page
}

#[test]
fn the_figure_of_a_step_grows_with_the_run() {
    let lesson = Lesson::parse(include_str!("../../../../../tests/data/lesson-7.json")).unwrap();
    let mut page = Headless::open_simple(&format!("?lang=en{}", lesson.to_link()));
    page.wait_until("the figure is drawn", |page| page.has("sequence"));
    seek(&mut page, 20);
    let all = rows(&page);
    page.assert_says("sequence-heading", "B becomes the master");
    seek(&mut page, 11);
    assert!((1..all).contains(&rows(&page)) && !page.text("sequence").contains("becomes"));
    assert!(page.has("node-0"));

    page.click("lesson-next");
    page.wait_until("the figure replaces the stage", |page| page.has("sequence") && !page.has("node-0"));
}

#[test]
fn data_leads_to_the_figure_and_a_row_goes_to_its_time() {
    let mut page = after_lost_write();
    page.click("data-sequence");
    page.wait_until("the figure is drawn", |page| page.has("sequence"));
    for words in ["write x = 1", "crashes", "x = 0 (stale)"] {
        page.assert_says("sequence", words);
    }
    let all = rows(&page);
    page.click("sequence-row-0");
    page.wait_until("the playhead is at the write", |page| page.clock_ms() == 4_400);
    assert_eq!(rows(&page), all);
}

#[test]
fn share_draws_the_figure_with_the_chosen_lanes() {
    let mut page = Headless::open("?lang=en&scenario=crash&at=20s");
    page.click("moment-open");
    page.click("figure-sequence");
    let picture = |page: &Headless| page.get("figure").attribute("src").unwrap().to_owned();
    assert!(picture(&page).contains("crashes") && page.has("copy-mermaid"));
    let before = picture(&page);
    page.click("sequence-lane-2");
    assert_ne!(picture(&page), before);
}
