//! The sequence figure, where a browser's layout matters.

use ha_lab_e2e::{DESKTOP, Lab, PHONE};
use ha_lab_test_support::sampling::sample_every;

#[test]
fn why_draws_the_failover_and_a_row_goes_to_its_time() {
    for (window, lang, crash) in sample_every(2, [(DESKTOP, "en", "crashes"), (PHONE, "zh", "宕机")]) {
        let lab = Lab::open_simple(&format!("?lang={lang}&scenario=crash&at=20s"), window);
        lab.wait_until("the start time is reached", || lab.clock() >= 20.0);
        lab.get("why-status").wait().click();
        assert!(lab.get("sequence").wait().text().contains(crash));
        // The rows move while the suggestions arrive.
        lab.get("why-simulating").wait_gone();
        let fits = "const box = document.querySelector('.sequence-scroll'); return box.scrollWidth <= box.clientWidth";
        lab.wait_until("the figure fits its panel", || lab.browser.eval(fits) == true);
        lab.assert_accessible("the sequence figure");
        lab.get("sequence-row-1").click();
        lab.wait_until("the playhead is at the crash", || lab.clock() < 10.5);
        assert!(lab.get("why-answer").is_shown());
        lab.close();
    }
}
