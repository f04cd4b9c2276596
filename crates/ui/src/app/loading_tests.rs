//! The page while its groups are missing.

use std::cell::{Cell, RefCell};

use super::headless::Headless;
use super::linked;
use crate::browser;
use crate::core::{Dialog, Effect, Event, Page};
use crate::features::Group;

thread_local! {
    static IS_ONLINE: Cell<bool> = const { Cell::new(false) };
    /// Each attempt to fetch a group, with its time in milliseconds.
    static ATTEMPTS: RefCell<Vec<(Group, u32)>> = RefCell::default();
}

fn offline(address: &str) -> Headless {
    IS_ONLINE.set(false);
    Headless::open_with(address, |group| {
        ATTEMPTS.with_borrow_mut(|attempts| attempts.push((group, browser::now_ms() as u32)));
        if IS_ONLINE.get() { linked(group) } else { Box::pin(async { None }) }
    })
}

fn reconnect(page: &mut Headless) {
    IS_ONLINE.set(true);
    page.wait_ms(4_000);
}

#[test]
fn a_failed_group_is_retried_with_backoff_and_then_on_request() {
    let mut page = offline("?lang=en");
    page.click("kill-0");
    page.click("course-open");
    page.assert_says("loading", "Loading");
    page.wait_for("loading", "Try again");
    page.assert_says("loading", "failed to load");
    assert_eq!(ATTEMPTS.take()[..4], [0, 1_000, 3_000, 7_000].map(|at_ms| (Group::Tools, at_ms)));
    reconnect(&mut page);
    page.click("loading-retry");
    assert_eq!((page.lab().dialog(), page.has("loading")), (Some(Dialog::Course), false));
    page.wait_until("the run has gone on", |page| page.lab().player().metrics().failovers == 1);
    assert_eq!(page.down(), [0]);
}

#[test]
fn a_failure_in_the_background_is_silent_and_a_click_tries_again() {
    let mut page = offline("?lang=en");
    page.wait_ms(20_000);
    assert!(!page.has("loading"));
    reconnect(&mut page);
    page.click("moment-open");
    assert_eq!(page.lab().dialog(), Some(Dialog::Share));
}

#[test]
fn only_the_last_command_is_carried_out() {
    for (next, dialog) in
        [("course-open", Some(Dialog::Course)), ("scenario-open", Some(Dialog::Scenarios)), ("loading-cancel", None)]
    {
        let mut page = offline("?lang=en");
        page.click("details");
        page.click(next);
        reconnect(&mut page);
        assert_eq!((page.lab().details(), page.lab().dialog()), (false, dialog), "{next}");
    }
}

#[test]
fn the_group_of_the_address_is_fetched_first() {
    let mut page = offline("?lang=en#numbers");
    assert!(page.has("loading") && !page.has("stage"));
    reconnect(&mut page);
    assert_eq!(ATTEMPTS.take(), [(Group::Pages, 0), (Group::Pages, 1_000), (Group::Tools, 1_000)]);
    assert_eq!(page.lab().page(), Page::CALCULATOR);
}

#[test]
fn cancelling_the_wait_for_another_page_leads_to_the_lab() {
    let mut page = offline("?lang=en#numbers");
    page.click("loading-cancel");
    assert!(page.has("stage") && !page.has("loading"));
}

#[test]
fn the_run_plays_while_another_page_is_loading() {
    let mut page = offline("?lang=en");
    page.press("v");
    page.wait_ms(3_000);
    assert!(page.has("stage") && page.clock_ms() > 3_000);
    reconnect(&mut page);
    assert_eq!(page.lab().page(), Page::CALCULATOR);
}

#[test]
fn a_reload_waits_for_the_lesson_that_was_playing() {
    drop(Headless::open_simple("?lang=en&lesson=first-ten-minutes"));
    let mut page = offline("?lang=en");
    assert!(!page.has("stage"));
    reconnect(&mut page);
    assert!(page.lab().env().is_lesson);
}

#[test]
fn a_link_with_details_shows_its_run_and_status_at_once() {
    let mut page = offline("?lang=en&details=1&scenario=crash&at=12s");
    assert!(page.down() == [0] && page.has("availability") && page.has("loading"));
    reconnect(&mut page);
    assert!(page.has("incident-card") && !page.has("loading"));
}

#[test]
fn pasted_text_waits_for_its_parser() {
    let mut page = offline("?lang=en");
    page.apply(Effect::Publish(Event::TextPasted("title: Mine\ndatabase: 5".into())));
    page.click("scenario-open");
    reconnect(&mut page);
    page.assert_says("scenario-open", "Mine");
}
