//! What comes back after a reload, and in a later visit.

use ha_lab_engine::lesson::Lesson;
use ha_lab_sim::SimTime;
use ha_lab_text::Lang;
use ha_lab_view::edit::Edit;
use serde_json::json;

use super::headless::Headless;
use crate::browser::{Store, fake, store};
use crate::core::{Effect, Event, Lab, Page, Tab};

#[test]
fn undo_and_redo_take_the_same_steps_after_a_reload() {
    let mut page = Headless::open_simple("?lang=en");
    page.click("kill-0");
    page.click("kill-1");
    let original = page.lab().player().scenario().clone();
    let mut changed = original.clone();
    changed.clients.timeout_us *= 2;
    page.apply(Effect::Edit(Box::new(Edit::of_settings(page.lab().player(), changed, Lang::En))));
    let changed = page.lab().player().scenario().clone();
    for (button, scenario, actions) in
        [("undo", &original, 2), ("redo", &changed, 2), ("undo", &original, 2), ("undo", &original, 1)]
    {
        page.reload();
        page.apply(if button == "undo" { Effect::Undo } else { Effect::Redo });
        assert_eq!((page.lab().player().scenario(), page.lab().player().actions().len()), (scenario, actions));
    }
}

#[test]
fn a_later_visit_offers_to_continue_the_last_run_that_has_work() {
    let mut page = Headless::open_simple("?lang=en");
    page.reopen("?lang=en");
    assert!(page.lab().notice_button().is_none());
    page.click("kill-0");
    page.wait_ms(2_000);
    let run = page.lab().session();
    page.reopen("?lang=en&scenario=crash");
    assert!(page.lab().notice_button().is_none());
    page.reopen("?lang=en");
    assert!(page.lab().player().actions().is_empty());
    let (_, effect) = page.lab().notice_button().unwrap().clone();
    page.apply(effect);
    assert_eq!(page.lab().session(), run);
}

#[test]
fn the_timeline_beyond_the_playhead_comes_back() {
    let mut page = Headless::open_simple("?lang=en&scenario=crash&at=60s");
    page.click("kill-2");
    page.apply(Effect::Seek(SimTime::from_us(9_000_000)));
    page.wait_ms(1_000);
    let run = |page: &Headless| (page.lab().session(), page.lab().player().explored().us(), page.lab().player().hash());
    let (before, link) = (run(&page), page.lab().url());
    assert_eq!((page.clock_ms(), before.1), (9_000, 60_000_000));
    page.reload();
    assert_eq!((run(&page), page.lab().notice()), (before.clone(), None));
    page.visit("?lang=en");
    assert_eq!(run(&page), before);
    page.reopen("?lang=en");
    page.click("notice-action");
    assert_eq!(run(&page), before);
    page.reopen(&link[link.find('#').unwrap()..]);
    assert_eq!((run(&page), page.lab().notice()), (before, None));
}

#[test]
fn a_lessons_step_from_such_a_link_does_not_show_the_rest_of_its_run() {
    let mut page = Headless::open_simple("?lang=en&scenario=crash&at=60s");
    page.apply(Effect::Seek(SimTime::from_us(9_000_000)));
    let lesson = json!({ "lesson": 4, "steps": [{ "moment": page.lab().snapshot().to_link() }] });
    page.reopen(&Lesson::parse(&lesson.to_string()).unwrap().to_link());
    assert!(page.has("lesson") && page.lab().player().explored().us() == 9_000_000);
}

#[test]
fn the_browser_is_asked_to_keep_the_storage_only_for_a_lesson_a_program_or_a_system() {
    let works: [fn(&mut Headless); 3] = [
        |page| page.press("a"),
        |page| page.apply(Effect::Publish(Event::ProgramOpened("// mine".into()))),
        |page| page.paste("title: Mine"),
    ];
    for work in works {
        store::close_tab();
        let mut page = Headless::open_simple("?lang=en");
        page.click("kill-0");
        page.apply(Effect::Publish(Event::LessonChosen("first-ten-minutes", 0)));
        page.click("lesson-leave");
        page.apply(Effect::Publish(Event::LevelsChosen));
        page.hide();
        page.wait_ms(1_000);
        assert_eq!(store::is_persistent(), None);
        work(&mut page);
        assert!(store::is_persistent().is_some());
    }
}

#[test]
fn a_paused_lab_has_no_timers_once_it_has_saved() {
    let mut page = Headless::open_simple("?lang=en");
    page.click("kill-0");
    page.press("a");
    page.wait_ms(20_000);
    assert!(Store::Local.get("lesson-draft").is_some() && !fake::run_next_timer(u32::MAX));
}

#[test]
fn a_comparison_and_the_chosen_tab_come_back_after_a_reload_on_another_page() {
    let mut page = Headless::open_simple("?lang=en&scenario=crash");
    let other = Lab::with_builtin("failsafe").player().scenario().clone();
    page.apply(Effect::Compare(Box::new(other)));
    page.press("a");
    page.apply(Effect::ShowTab(Tab::Log));
    let second_run = |page: &Headless| page.lab().twin().unwrap().snapshot();
    let before = second_run(&page);
    page.apply(Effect::Navigate(Page::CALCULATOR));
    page.reload();
    page.apply(Effect::Navigate(Page::Lab));
    assert!(second_run(&page) == before && page.lab().has_editor() && page.lab().shows(Tab::Log));
}
