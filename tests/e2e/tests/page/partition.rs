//! Making, seeing and healing a network partition.

use ha_lab_browser::key;
use ha_lab_e2e::{DESKTOP, Lab, PHONE};

/// Waits until the machines have moved to their sides.
fn wait_for_sides(lab: &Lab) {
    lab.get("heal").wait();
    lab.css(".moving").wait_gone();
}

#[test]
fn a_line_from_a_mouse_or_a_pen_splits_the_network_and_one_click_heals_it() {
    let lab = Lab::open_simple("?lang=en&scenario=crash&at=2s", DESKTOP);
    lab.pause();
    let surface = lab.get("split-surface");
    let strokes: [&dyn Fn(); 2] = [&|| surface.drag(0.05, 0.2), &|| surface.pen(&[0.05, 0.1, 0.2])];
    for stroke in strokes {
        // A horizontal line separates the nodes from their clients.
        stroke();
        wait_for_sides(&lab);
        assert_eq!(lab.get("side-1-heading").text(), "3 of 3 votes: majority");
        assert!(lab.browser.find(".wire.cut").is_none(), "no link crosses the gap");
        lab.get("heal").click();
        lab.get("side-1").wait_gone();
    }
    lab.close();
}

#[test]
fn on_a_phone_a_swipe_splits_nothing_and_the_dialog_previews_the_majority() {
    let lab = Lab::open_simple("?lang=en&scenario=crash&at=2s", PHONE);
    lab.pause();
    lab.get("split-surface").slide(0.01, 0.3);
    lab.get("split-open").click();
    assert_eq!(lab.get("split-side-1").text(), "1 of 3 votes: no majority");
    assert!(lab.browser.find("[data-testid='heal']").is_none());
    lab.get("split-move-1").type_text(key::ENTER);
    lab.wait_until("B has joined A", || lab.get("split-side-1").text() == "2 of 3 votes: majority");
    lab.assert_accessible("choosing the sides");
    lab.get("split").click();
    wait_for_sides(&lab);
    assert!(lab.get("side-2-heading").text().ends_with("no majority"));
    lab.assert_fits_the_width();
    lab.assert_accessible("a partition");
    lab.close();
}
