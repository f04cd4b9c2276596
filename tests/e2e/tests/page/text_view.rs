//! The text view, and scenarios in YAML that are pasted or dropped.

use ha_lab_e2e::{DESKTOP, Lab};
use serde_json::json;

fn text(lab: &Lab) -> String {
    let value = lab.browser.eval("return document.querySelector('#scenario-text').value");
    value.as_str().expect("a text").to_owned()
}

#[test]
fn the_text_and_the_stage_follow_each_other() {
    let lab = Lab::open_simple("?lang=en", DESKTOP);
    lab.menu("text-open");
    lab.get("scenario-text").type_text("names: {B: db2} # mine\nuntil: 90");
    lab.wait_until("the mistake is shown", || lab.get("text-status").text().contains("Line 7: 90 needs a unit"));
    lab.assert_accessible("the text view with a mistake");
    lab.get("scenario-text").type_text("s");
    lab.wait_until("the stage has the name", || lab.css("#picture").text().contains("db2"));
    lab.get("kill-0").click();
    lab.wait_until("the text has the fault", || text(&lab).contains(": kill A"));
    assert!(text(&lab).contains("# mine"), "{}", text(&lab));
    lab.close();
}

#[test]
fn the_text_fills_the_panel_and_is_shown_from_its_start() {
    let lab = Lab::open_simple("?lang=en&scenario=web-service", crate::lesson_layout::LAPTOP);
    lab.menu("text-open");
    lab.wait_until("the field has the focus", || {
        lab.browser.eval("return document.activeElement.id") == "scenario-text"
    });
    let field =
        "const field = document.querySelector('.text-view-field'); return [field.clientHeight > 300, field.scrollTop]";
    assert_eq!(lab.browser.eval(field), json!([true, 0]));
    lab.close();
}

#[test]
fn a_scenario_can_be_pasted_or_dropped() {
    let lab = Lab::open_simple("?lang=en", DESKTOP);
    lab.browser.eval(
        "const event = new Event('paste', {bubbles: true});
         event.clipboardData = {getData: () => 'title: Pasted'};
         document.body.dispatchEvent(event)",
    );
    lab.wait_until("the scenario is open", || lab.get("scenario-open").text() == "Pasted");
    lab.browser.eval(
        "const dataTransfer = new DataTransfer();
         dataTransfer.items.add(new File(['title: Dropped\\nevnets:'], 'typo.yaml'));
         document.body.dispatchEvent(new DragEvent('drop', {dataTransfer, bubbles: true, cancelable: true}))",
    );
    assert!(lab.get("error-box").text().contains("Line 2: There is no key “evnets”"));
    lab.get("file-edit").click();
    lab.get("text-mistake").wait();
    assert_eq!(text(&lab), "title: Dropped\nevnets:");
    lab.close();
}

const COMPOSE: &str = "services:\n  db:\n    image: postgres:16\n    environment:\n      POSTGRES_PASSWORD: hunter2\n";

fn assert_no_password_is_stored(lab: &Lab) {
    let all = lab.browser.eval("return JSON.stringify([{...localStorage}, {...sessionStorage}, location.href])");
    assert!(!all.as_str().expect("a text").contains("hunter2"), "{all}");
}

#[test]
fn a_pasted_compose_file_is_not_stored() {
    let lab = Lab::open_simple("?lang=en", DESKTOP);
    lab.menu("text-open");
    lab.get("scenario-text").wait();
    lab.browser.eval(&format!(
        "const field = document.querySelector('#scenario-text'), data = {};
         field.value += data;
         field.dispatchEvent(new InputEvent('input', {{data, inputType: 'insertFromPaste', bubbles: true}}))",
        json!(COMPOSE)
    ));
    lab.get("text-mistake").wait();
    assert!(text(&lab).contains("POSTGRES_PASSWORD: •••"), "{}", text(&lab));
    assert_no_password_is_stored(&lab);
    lab.get("text-revert").click();
    lab.visit("?lang=en");
    assert_no_password_is_stored(&lab);
    lab.close();
}
