//! The calculator's block diagram editor.

use ha_lab_e2e::{DESKTOP, Lab, PHONE};
use ha_lab_test_support::sampling::sample_every;

/// Sets a field's value and fires its events.
fn set(lab: &Lab, id: &str, value: &str) {
    lab.get(id).wait();
    lab.browser.eval(&format!(
        "const field = document.querySelector(\"[data-testid='{id}']\");
         field.value = '{value}';
         for (const kind of ['input', 'change']) field.dispatchEvent(new Event(kind, {{bubbles: true}}));"
    ));
}

/// Opens the calculator and selects the block diagram, which is the last architecture.
fn open(query: &str) -> Lab {
    let lab = Lab::open(&format!("{query}#numbers"), DESKTOP);
    lab.get("n-architecture").wait();
    lab.browser.eval(
        "const list = document.querySelector(\"[data-testid='n-architecture']\");
         list.selectedIndex = list.options.length - 1;
         list.dispatchEvent(new Event('change', {bubbles: true}));",
    );
    lab.get("b-diagram").wait();
    lab
}

fn text(lab: &Lab, id: &str) -> String {
    lab.get(id).text()
}

fn focused(lab: &Lab) -> String {
    lab.browser.eval("return document.activeElement?.dataset?.testid ?? ''").as_str().unwrap_or_default().to_owned()
}

fn press(lab: &Lab, key: &str, then: &str) {
    lab.browser.press(&[key]);
    lab.wait_until(&format!("the focus is on {then}"), || focused(lab) == then);
}

#[test]
fn a_diagram_is_built_with_the_keyboard_alone() {
    let lab = open("?lang=en");
    // Move from the application, which is the weakest block, to the network at the end.
    lab.browser.eval("document.querySelector(\"[data-testid='b-1']\").focus()");
    press(&lab, "\u{e014}", "b-2");
    press(&lab, "\u{e014}", "b-3");
    press(&lab, "\u{e012}", "b-2");
    press(&lab, "\u{e014}", "b-3");
    let before = text(&lab, "n-availability");
    press(&lab, "\u{e007}", "b-name");
    set(&lab, "b-name", "WAN");
    set(&lab, "n-mttf", "500");
    lab.wait_until("the availability falls", || text(&lab, "n-availability") < before);
    lab.wait_until("another block is the weakest", || text(&lab, "b-verdict").starts_with("WAN is the weakest"));
    press(&lab, "\u{e00c}", "b-3");
    // Add a parallel block, which makes a group that needs one of two.
    lab.browser.eval("document.querySelector(\"[data-testid='b-beside']\").focus()");
    lab.browser.press(&["\u{e007}"]);
    lab.get("b-3-1").wait();
    lab.wait_until("the availability exceeds its first value", || text(&lab, "n-availability") > before);
    assert!(text(&lab, "b-table").contains("WAN 2"), "the table lists the new block");
    lab.browser.eval("document.querySelector(\"[data-testid='b-3-1']\").focus()");
    lab.browser.press(&["\u{e017}"]);
    lab.get("b-3-1").wait_gone();
    lab.wait_until("the focus stays in the diagram", || focused(&lab) == "b-3");
    lab.browser.press(&["u"]);
    lab.get("b-3-1").wait();
    lab.close();
}

#[test]
fn an_sla_alone_gives_the_downtime_and_leaves_the_rest_open() {
    let lab = open("?lang=en");
    assert!(text(&lab, "b-alone-mean").ends_with("days"), "{}", text(&lab, "b-alone-mean"));
    lab.css("[data-testid='b-3'] rect").click();
    lab.choose("b-kind", 2);
    lab.wait_until("the outage frequency is unknown", || text(&lab, "n-outages") == "–");
    assert!(text(&lab, "n-availability").starts_with("99.9") && text(&lab, "n-downtime").ends_with('h'));
    assert!(lab.browser.find("[data-testid='b-alone']").is_none(), "the outage duration is unknown too");
    lab.assert_accessible("a block known by its SLA");
    lab.close();
}

#[test]
fn an_invalid_value_and_an_empty_diagram_are_accessible() {
    for (language, empty) in sample_every(2, [("zh", "为空"), ("en", "empty")]) {
        let lab = open(&format!("?lang={language}"));
        lab.get("b-3").wait();
        lab.browser.eval(
            "document.querySelector(\"[data-testid='b-3']\").dispatchEvent(new MouseEvent('click', {bubbles: true}))",
        );
        lab.get("n-mttf").wait();
        set(&lab, "n-mttf", "-5");
        lab.get("n-mttf-wrong").wait();
        lab.assert_accessible(&format!("a wrong value of a block, {language}"));
        for _ in 0..4 {
            lab.get("b-remove").click();
        }
        lab.wait_until("an empty diagram says so", || text(&lab, "b-told").contains(empty));
        lab.assert_accessible(&format!("an empty diagram, {language}"));
        lab.get("b-undo").click();
        lab.get("b-told").wait_gone();
        lab.close();
    }
}

/// The simulation also shows which blocks caused the downtime.
#[test]
#[ignore = "slow; ./dev prove runs it"]
fn years_of_a_diagram_are_simulated_beside_theory() {
    let lab = open("?lang=en");
    lab.get("y-run").wait();
    lab.browser.eval("document.querySelector(\"[data-testid='y-run']\").click()");
    lab.get("y-done").wait();
    assert!(text(&lab, "y-verdict").contains("in the interval"), "{}", text(&lab, "y-verdict"));
    assert!(text(&lab, "y-blame").contains("Database"), "{}", text(&lab, "y-blame"));
    lab.assert_accessible("years of a diagram");
    set(&lab, "n-mttf", "500");
    lab.get("y-old").wait();
    lab.close();
}

#[test]
fn a_diagram_is_accessible_and_fits_a_projector_and_a_phone() {
    for (theme, language) in sample_every(2, [("dark", "zh"), ("light", "en")]) {
        let lab = open(&format!("?lang={language}&theme={theme}"));
        lab.assert_in_view(&[
            "n-availability",
            "n-nines",
            "n-downtime",
            "b-0-0",
            "b-1",
            "b-2",
            "b-3",
            "b-after",
            "b-undo",
        ]);
        lab.assert_accessible(&format!("a diagram, {theme}, {language}"));
        lab.assert_fits_the_width();
        lab.browser.resize(PHONE.width, PHONE.height);
        lab.assert_fits_the_width();
        lab.assert_accessible(&format!("a diagram on a phone, {theme}, {language}"));
        lab.close();
    }
}
