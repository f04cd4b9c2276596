//! Standbys that lag, and the timeline's brackets.

use ha_lab_e2e::{DESKTOP, Lab, PHONE};
use ha_lab_test_support::sampling::sample_every;

#[test]
fn a_failover_that_loses_writes_has_both_brackets() {
    for (size, lang, theme) in sample_every(2, [(DESKTOP, "en", "light"), (PHONE, "zh", "dark")]) {
        let lab = Lab::open_simple(&format!("?lang={lang}&theme={theme}&scenario=async-loss&at=25s"), size);
        for id in ["bracket-loss", "bracket-recovery"] {
            lab.get(id).wait();
        }
        lab.assert_fits_the_width();
        lab.assert_accessible("the brackets");
        lab.shot(&format!("brackets-{lang}"));
        lab.close();
    }
}

#[test]
fn a_standby_says_how_far_it_is_behind_and_replays_before_it_serves() {
    let lab = Lab::open_simple("?lang=en&scenario=slow-replay&at=14s", DESKTOP);
    lab.wait_until("a card has the lag", || lab.get("stage").text().contains("s behind"));
    lab.assert_accessible("the unapplied writes");
    lab.shot("lag");
    lab.visit("?lang=en&scenario=slow-replay&at=22s");
    lab.wait_until("the caption has the replay", || lab.get("caption").text().contains("must replay"));
    lab.shot("replay");
    lab.close();
}
