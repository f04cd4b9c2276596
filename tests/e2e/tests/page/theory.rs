//! The projection of an outage to a year.

use ha_lab_e2e::{DESKTOP, Lab};

/// Sets a field or selects an option, and fires its event.
fn set(lab: &Lab, field: &str, value: &str) {
    lab.browser.eval(&format!(
        "const field = document.querySelector('[data-testid=\"{field}\"]');
         if (field.tagName === 'SELECT') {{
           field.selectedIndex = {value:?};
           field.dispatchEvent(new Event('change', {{ bubbles: true }}));
         }} else {{
           field.value = {value:?};
           field.dispatchEvent(new InputEvent('input', {{ bubbles: true }}));
         }}"
    ));
}

#[test]
fn invalid_input_leaves_the_last_result() {
    let lab = Lab::open("?lang=en", DESKTOP);
    let master = lab.master();
    lab.get(&format!("kill-{master}")).click();
    lab.show_theory();
    lab.get("once-every").wait();
    // The card has a duration from the first failed request, and is open until the outage has ended.
    lab.css("[data-testid='incident-card']:not(.open) h2 b").wait();
    set(&lab, "once-every", "6");
    let good = lab.get("in-a-year").text();
    set(&lab, "once-every", "many");
    lab.get("once-wrong").wait();
    assert_eq!(lab.get("in-a-year").text(), good);
    set(&lab, "once-every", "12");
    set(&lab, "once-unit", "0");
    lab.wait_until("the projection is recalculated", || lab.get("in-a-year").text() != good);
    assert_eq!(lab.browser.eval("return localStorage.getItem('ha-lab.once')"), "0 12", "the rate is saved");
    lab.close();
}
