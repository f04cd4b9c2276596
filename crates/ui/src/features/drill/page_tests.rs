//! Drills on the whole page.

use ha_lab_drill::{Address, Drill, HandIn, Ticket};
use ha_lab_engine::lesson::Student;

use super::Msg;
use super::play::PlayMsg;
use crate::browser;
use crate::core::Page;
use crate::headless::Headless;

#[test]
fn the_guided_drill_leads_to_a_debrief_a_hand_in_and_a_replay() {
    let drill = Drill::generate(&Ticket::guided()).unwrap();
    let place = &drill.places[0];
    let mut page = Headless::open_simple("?lang=en&drill=guided");
    page.assert_says("drill-alert", "of requests are failing");
    page.assert_says("drill-guidance", "Select the app servers");
    page.click(&format!("drill-machine-{place}"));
    page.assert_says("drill-guidance", "Drain it");
    page.click(&format!("drill-order-drain-{place}"));
    page.wait_for("drill-alert", "Resolved");
    for id in
        ["diagnose", "cause-gray-failure", &format!("place-{place}"), "confirm", "prevention-deep-checks", "finish"]
    {
        page.click(&format!("drill-{id}"));
    }
    assert_eq!(page.text("drill-score"), "100");

    let report = page.save("drill-postmortem-save");
    page.assert_names(&report, "postmortem of a drill");
    let postmortem = report.1;
    assert!(
        postmortem.contains(&format!("**Drain {place}** Helped")) && postmortem.contains("## Impact"),
        "{postmortem}"
    );
    page.send(Msg::Name("Ada".into()));
    let file = page.save("drill-hand-in-save");
    let hand_in = HandIn::from_value(&serde_json::from_str(&file.1).unwrap()).unwrap().unwrap();
    assert_eq!(hand_in.replay().unwrap().score().total(), 100);

    page.click("drill-replay-nothing");
    assert!(page.lab().page() == Page::Lab && page.lab().twin().is_some());
    page.visit("?lang=zh#drill");
    assert_eq!(page.text("drill-score"), "100");
    page.drop_on_every_page(&file, |page| {
        page.assert_says("drill-score", "100");
        assert!(page.body().text().contains("Ada"));
    });
}

#[test]
fn nothing_names_the_cause_before_the_diagnosis() {
    for (number, level) in [(1, 1), (2, 2), (3, 3)] {
        let drill = Drill::generate(&Ticket::new(number, level)).unwrap();
        let mut page = Headless::open_simple(&format!("?lang=en#drill={number}&level={level}"));
        page.click(&format!("drill-machine-{}", drill.clues[0].machine));
        let shown = format!("{} {}", page.body().text(), browser::hash());
        for secret in [&drill.cause.id, &drill.cause.text.en, &drill.story.en, &drill.evidence.en, &drill.hints[0].en] {
            assert!(!shown.contains(secret), "{secret}");
        }
        page.click("drill-hint");
        page.assert_says("drill-notes", &drill.hints[0].en);
    }
}

#[test]
fn a_reload_does_not_rewind_and_a_paused_drill_stands_still() {
    let mut page = Headless::open_simple("?lang=en#drill=7&level=2&v=1");
    page.click("drill-skip");
    page.click("drill-order-shed_load");
    page.press("p");
    page.wait_ms(5_000);
    page.visit("?lang=en#drill=7&level=2&v=1");
    page.assert_says("drill-clock", "170 s left");
    page.assert_says("drill-journal", "Shed load: done in 8 s");
}

#[test]
fn a_student_number_selects_the_drill_of_an_assignment() {
    let assignment = Ticket::new(77, 2);
    let mut page = Headless::open_simple(&format!("?lang=en{}", Address::Assignment(assignment.clone()).fragment()));
    page.send(Msg::StudentNumber("２０２１ 007".into()));
    page.click("drill-student-start");
    page.assert_says("drill-title", &format!("Drill {} ", assignment.for_student(&Student::new("", "2021007")).number));

    page.visit("?lang=en#drill=7&level=2&v=99");
    page.assert_says("drill-lobby", "version 99 of the generator");
    page.click("drill-leave");
    page.click("drill-level-3");
    page.assert_says("drill-title", "Hard");
}

#[test]
fn the_witness_fencing_and_epochs_are_explained() {
    let drills = (1..=12).map(|number| Drill::generate(&Ticket::new(number, 2)).unwrap());
    let drills: Vec<Drill> = drills.collect();
    let of_kind = |kind: &str| drills.iter().find(|drill| drill.cause.id == kind).unwrap();
    let address = |kind| format!("?lang=en{}", Address::Drill(of_kind(kind).ticket.clone()).fragment());
    let mut page = Headless::open_simple(&address("zone-loss"));
    assert!(page.body().text().contains("Witness W"));

    page.visit(&address("lost-majority"));
    page.click(&format!("drill-machine-{}", of_kind("lost-majority").clues[2].machine));
    page.assert_says("drill-details", "Cuts its power");
    page.assert_says("drill-log", "An epoch is");
}

#[test]
fn the_feeds_the_table_and_the_cursor_show_the_whole_system() {
    let ticket = Ticket::newest(1, 3).next_with(&|kind| kind.name == "bad-rollout").unwrap();
    let mut page = Headless::open_simple(&format!("?lang=en{}", Address::Drill(ticket).fragment()));
    page.click("drill-machine-app-1");
    assert!(page.text("drill-row-app-7").contains("v2") && page.text("drill-row-app-7").contains("100%"));
    page.send(Msg::Cursor(Some(20)));
    assert!(page.text("drill-row-app-7").contains("no data") && page.text("drill-dashboard").contains("0:20"));
    page.click("drill-tab-changes");
    page.assert_says("drill-changes", "rollout of v2");
    page.click("drill-tab-logs");
    page.send(Msg::Play(PlayMsg::Filter("APP-7 500".into())));
    assert!(page.text("drill-logs").contains("app-7: Answered 500") && !page.text("drill-logs").contains("app-8"));
}

#[test]
fn a_queued_action_is_cancelled_and_the_history_offers_another_cause() {
    let drill = Drill::generate(&Ticket::newest(3, 1)).unwrap();
    let mut page = Headless::open_simple("?lang=en#drill=3&level=1&v=2");
    for id in ["order-shed_load", "order-add_servers", "cancel-1", "machine-lb-2", "order-fence-lb-2"] {
        page.click(&format!("drill-{id}"));
    }
    assert!(page.text("drill-journal").contains("queued") && !page.text("drill-journal").contains("Add 3"));
    let (cause, prevention) = (format!("cause-{}", drill.cause.id), format!("prevention-{}", drill.prevention));
    for id in ["diagnose", &cause, "place-lb-1", "confirm", &prevention, "finish"] {
        page.click(&format!("drill-{id}"));
    }
    page.assert_says("drill-safety", "interrupted a healthy machine");
    page.assert_says("drill-broken", "lb-2 is off");
    page.click("drill-leave");
    page.assert_says("drill-history", &drill.cause.text.en);
    page.click("drill-unmet-1");
    let Ok(Address::Drill(next)) = Address::read(&browser::hash()) else { panic!("{}", browser::hash()) };
    assert!(next.generator == 2 && next.built_in_kind().unwrap().name != drill.cause.id);
}

#[test]
fn on_a_projector_the_clock_stops_after_an_action() {
    let mut page = Headless::open_simple("?lang=en#drill=guided");
    page.click("drill-projector");
    page.click("drill-order-shed_load");
    page.click("drill-skip");
    assert!(!page.text("drill-clock").contains("paused"));
    page.click("drill-skip");
    page.assert_says("drill-clock", "paused");
}

#[test]
fn finished_homework_survives_the_next_drill_and_a_closed_tab() {
    let ticket = Ticket::new(77, 1).for_student(&Student::new("", "2021007"));
    let drill = Drill::generate(&ticket).unwrap();
    let mut page = Headless::open_simple(&format!("?lang=en{}", Address::Drill(ticket.clone()).fragment()));
    let (cause, place) = (format!("cause-{}", drill.cause.id), format!("place-{}", drill.places[0]));
    let prevention = format!("prevention-{}", drill.preventions[0].0.id);
    for id in ["diagnose", &cause, &place, "confirm", &prevention, "finish"] {
        page.click(&format!("drill-{id}"));
    }
    let score = page.text("drill-score");
    assert!(page.has("drill-to-hand-in") && !page.has("drill-again"));
    page.click("drill-next");
    page.click("drill-skip");

    for key in ["drill-attempt", super::ADDRESS] {
        browser::Store::Tab.remove(key);
    }
    page.visit("?lang=en#drill");
    page.assert_says("drill-history", &format!("Homework: {score} / 100"));
    assert_eq!(page.text("drill-history").matches("Homework").count(), 1);
    page.click(&format!("drill-attempt-{}", ticket.number));
    assert_eq!(page.text("drill-score"), score);
}
