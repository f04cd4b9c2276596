//! The status and the timeline's chart in the footer.

use ha_lab_e2e::{DESKTOP, Lab, PHONE};

#[test]
fn dragging_ahead_runs_into_the_outage_and_the_footer_shows_it() {
    let lab = Lab::open("?lang=en&scenario=crash&details=0", DESKTOP);
    lab.pause();
    assert!(lab.browser.find("[data-testid='undo']").is_none(), "there is nothing to undo");
    lab.get("ribbon").drag(0.2, 0.48);
    lab.wait_until("the run has reached the pointer", || (14.0..15.0).contains(&lab.clock()));
    assert!(lab.get("status").text().starts_with("Down for 4."), "{}", lab.get("status").text());
    assert!((lab.availability() - 1000.0 / lab.clock()).abs() < 0.2, "up for the first 10 s");
    let marks = lab.get("ribbon").text();
    assert!(marks.contains("A crashed") && marks.contains("B promoted"), "{marks}");
    lab.css(".track .unserved").wait();
    lab.get("why-status").wait();
    assert_eq!(lab.browser.find_all("[data-testid='availability']").len(), 1);
    lab.close();
}

#[test]
fn a_phone_shows_a_split_brain_and_its_lost_writes_beside_the_availability() {
    let lab = Lab::open("?lang=en&scenario=split-brain&at=20s&details=0", PHONE);
    lab.get("status-lost").wait();
    lab.assert_fits_the_width();
    lab.assert_in_view(&["availability", "status", "status-split", "status-lost", "play", "ribbon", "chart-kind"]);
    lab.close();
}
