//! A Deployment on the stage.

use ha_lab_e2e::{DESKTOP, Lab, PHONE};

fn shows(lab: &Lab, id: &str, text: &str) {
    lab.wait_until(text, || lab.get(id).text().contains(text));
}

#[test]
fn the_breakdown_and_why_explain_both_waits() {
    let lab = Lab::open("?lang=en&scenario=kubernetes-one-node&at=200s", DESKTOP);
    shows(&lab, "incident-card", "Waiting for the eviction");
    shows(&lab, "incident-card", "Detecting the failed node");
    lab.assert_accessible("a dead node");
    lab.get("why-outage").click();
    shows(&lab, "why-answer", "tolerationSeconds");
    lab.close();
}

#[test]
fn on_a_phone_you_roll_out_a_version() {
    let lab = Lab::open_simple("?lang=en&scenario=kubernetes&at=3s", PHONE);
    shows(&lab, "roll-out", "v2");
    let is_in_view = "const {left, bottom} = document.querySelector('[data-testid=roll-out]').getBoundingClientRect();
        return document.elementFromPoint(left + 9, bottom - 2).dataset.testid";
    assert_eq!(lab.browser.eval(is_in_view), "roll-out", "the whole cluster fits");
    lab.get("roll-out").click();
    shows(&lab, "caption", "Rolling out v2");
    lab.get("roll-back").wait();
    lab.assert_fits_the_width();
    lab.assert_accessible("a rollout");
    lab.close();
}

#[test]
fn the_builder_moves_a_service_to_kubernetes() {
    let lab = Lab::open_simple("?lang=en", DESKTOP);
    for id in ["build-open", "template-0", "add-tier", "offer-kubernetes"] {
        lab.get(id).click();
    }
    shows(&lab, "caption", "behind the Service");
    lab.close();
}
