//! "Find the weak spots": the table, the marks on the stage, and opening a row.

use ha_lab_e2e::{Lab, PHONE};

#[test]
fn the_only_proxy_is_marked_and_its_row_opens_as_a_run() {
    let lab = Lab::open_simple("?lang=en&scenario=crash", PHONE);
    lab.menu("weak-spots");
    lab.css("[data-testid='weak-spots-state'][data-state='done']").wait();
    assert_eq!(lab.get("weak-spots-summary").text(), "1 single point of failure: P1.");
    lab.assert_fits_the_width();
    lab.assert_accessible("the table of weak spots");

    lab.css("[data-testid='weak-spots-row'] button").click();
    assert_eq!(lab.get("weak-spots-result").text(), "Stays down");
    lab.assert_in_view(&["weak-spots-back"]);
    let mark = lab.css("[data-testid='weak-spot'] span").attribute("aria-label");
    assert_eq!(mark.as_deref(), Some("P1 · Single point of failure"));
    lab.css("[data-role='proxy']:not([data-state='up'])").wait();

    lab.get("weak-spots-back").click();
    lab.css("[data-testid='weak-spots-row'].opened").wait();
    lab.get("close").click();
    lab.get("weak-spot").wait();
    lab.choose("quick-0", 0);
    lab.get("weak-spot").wait_gone();
    lab.close();
}
