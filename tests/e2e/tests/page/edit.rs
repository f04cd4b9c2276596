//! Editing the system on the stage.

use ha_lab_e2e::{DESKTOP, Lab};

#[test]
fn a_system_built_from_one_machine_fails_over() {
    let lab = Lab::open_simple("?lang=en", DESKTOP);
    lab.get("scenario-open").click();
    lab.get("blank-system").click();
    lab.wait_until("there is one machine", || !lab.get("kill-1").is_shown());
    lab.get("add-database-0").click();
    lab.get("kill-1").wait();
    lab.get("add-database-0").click();
    lab.wait_until("there are two standbys", || lab.machines("[data-role='standby']").len() == 2);
    let master = lab.master();
    lab.get("kill-0").click();
    lab.wait_until("a standby has taken over", || lab.master_now().is_some_and(|now| now != master));
    lab.close();
}

#[test]
fn a_name_is_checked_and_survives_a_changed_setting_and_a_reload() {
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
    lab.visit("?lang=en&details=0");
    lab.wait_until("the name is restored", || lab.get("node-1").text().contains("北京备库"));
    lab.close();
}
