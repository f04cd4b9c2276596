//! The page while its groups are missing.

use std::cell::{Cell, RefCell};

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Scenario, SilenceLimit, Target, presets};
use ha_lab_engine::snapshot::Snapshot;
use ha_lab_sim::SimTime;
use ha_lab_test_support::sampling::sample_every;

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
    let times: Vec<_> =
        ATTEMPTS.take().into_iter().filter(|(group, _)| *group == Group::Tools).map(|(_, at)| at).collect();
    assert_eq!(times.iter().map(|at_ms| at_ms - times[0]).collect::<Vec<_>>(), [0, 1_000, 3_000, 7_000]);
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
    let (attempts, online) = (ATTEMPTS.take(), [Group::Pages, Group::Menus, Group::Families, Group::Tools]);
    assert_eq!(attempts[0], (Group::Pages, 0));
    assert_eq!(attempts[1..], online.map(|group| (group, 1_000)));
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

#[test]
fn the_keys_for_preloading_mark_the_scenarios_of_other_families() {
    let keys = include_str!("../../../../assets/family-keys.txt");
    for preset in presets() {
        let has_key = keys.lines().any(|key| preset.json.contains(&format!("\"{key}\":")));
        assert_eq!(has_key, !preset.scenario().is_master_standby(), "{}", preset.name);
    }
}

#[test]
fn the_main_module_alone_plays_every_master_standby_scenario() {
    for preset in sample_every(3, presets().iter().filter(|preset| preset.scenario().is_master_standby())) {
        let link = Snapshot::of(&Player::new(preset.scenario())).to_link();
        let mut page = offline(&format!("?lang=en#m={link}"));
        page.apply(Effect::Act(Action::MachineCrash { on: Target::Node(0) }));
        page.apply(Effect::TogglePlay);
        page.wait_ms(2_000);
        for at_s in [12, 25, 45] {
            page.apply(Effect::Seek(SimTime::from_us(at_s * 1_000_000)));
            page.wait_ms(300);
            assert!(page.has("stage") && !page.has("loading"), "{}", preset.name);
        }
        ha_lab_engine::families::install();
    }
}

#[test]
fn a_link_to_another_family_waits_for_its_code() {
    let mut page = offline("?lang=en&scenario=web-service&at=5s");
    assert!(page.has("loading") && !page.has("stage"));
    assert_eq!(ATTEMPTS.take()[0], (Group::Families, 0));
    reconnect(&mut page);
    assert!(page.lab().player().scenario().is_service() && page.has("stage") && !page.has("loading"));
}

#[test]
fn undo_waits_for_the_family_that_it_returns_to() {
    let mut page = Headless::open_simple("?lang=en&scenario=leader-crash");
    page.click("kill-0");
    page.apply(Effect::Load(Box::default()));
    page.hide();
    let mut page = offline(&format!("?lang=en{}", browser::hash()));
    page.apply(Effect::Undo);
    assert!(page.has("loading") && page.lab().player().scenario().is_master_standby());
    reconnect(&mut page);
    assert!(page.lab().player().scenario().shape().has_ensemble());
}

#[test]
fn the_first_screen_has_its_quick_setting_before_the_menus() {
    let mut page = offline("?lang=en");
    page.assert_says("quick-0", "10 s");
    page.apply(Effect::Publish(Event::QuickSettingChosen(0, 0)));
    assert_eq!(*page.lab().player().scenario(), Scenario::default());
    reconnect(&mut page);
    assert_eq!(page.lab().player().scenario().config(0).nodes.detection.limit, SilenceLimit::Missed { heartbeats: 1 });
}

/// Opens an address on a connection that has delivered only the lesson player.
fn with_player(address: &str) -> Headless {
    IS_ONLINE.set(false);
    Headless::open_with(address, |group| {
        if IS_ONLINE.get() || group == Group::Lessons { linked(group) } else { Box::pin(async { None }) }
    })
}

#[test]
fn the_course_starts_with_the_player_alone() {
    let mut page = with_player("?lang=en&lesson=1-availability");
    page.assert_says("lesson-text", "One server, A, handles every request.");
    assert!(!page.has("loading"));
    page.click("lesson-next");
    page.wait_for("lesson-text", "A ran for 10 seconds");
}

#[test]
fn each_step_of_the_first_chapter_plays_or_waits_for_the_tools_and_then_goes_on() {
    let mut waits = 0;
    for step in 1..=ha_lab_view::lesson::chapters()[0].steps {
        // Each thread has its own browser.
        let visit = std::thread::spawn(move || {
            let mut page = with_player(&format!("?lang=en&lesson=1-availability&step={step}"));
            page.try_press("PageDown");
            let has_waited = page.lab().awaits_tools();
            assert_eq!(page.has("loading"), has_waited, "step {step}");
            IS_ONLINE.set(true);
            page.apply(Effect::RetryLoading);
            page.wait_until("the lesson goes on", |page| page.has("lesson") && !page.lab().awaits_tools());
            has_waited
        });
        waits += usize::from(visit.join().unwrap());
    }
    assert!(waits > 0);
}

#[test]
fn the_cluster_example_is_offered_before_it_has_arrived() {
    let mut page = offline("?lang=en");
    page.click("see-cluster");
    page.assert_says("loading", "Loading");
    reconnect(&mut page);
    assert!(page.lab().player().scenario().shape().is_managed());
}
