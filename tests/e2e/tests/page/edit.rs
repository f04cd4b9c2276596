//! Editing the system on the stage.

use ha_lab_e2e::{DESKTOP, Lab};

#[test]
fn a_name_is_refused_or_taken_and_a_quick_setting_is_applied() {
    let lab = Lab::open_simple("?lang=en", DESKTOP);
    let rename = |name: &str| {
        // The backspace removes the previous letter.
        lab.get("menu-name").type_text(&format!("\u{e003}{name}"));
        lab.get("menu-rename").click();
    };
    lab.css("#name-1").click();
    rename("c");
    assert!(lab.get("name-error").wait().text().contains("already"));
    lab.assert_accessible("a refused name");
    rename("北京备库");
    lab.wait_until("the card has the name", || lab.get("node-1").text().contains("北京备库"));
    lab.choose("quick-0", 1);
    lab.wait_until("the notice names the change", || lab.css(".notice").text().contains("3 s → 2 s"));
    lab.close();
}
