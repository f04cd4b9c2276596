//! Cutting the links between machines.

use ha_lab_e2e::{DESKTOP, Lab};

#[test]
fn a_link_is_cut_and_restored() {
    let lab = Lab::open("?lang=en", DESKTOP);
    lab.browser.press(&["c"]);
    let link = lab.css("[data-testid^='link-']");
    let id = link.attribute("data-testid").expect("a link");
    let link = lab.get(&id);
    link.click();
    lab.wait_until("the link is cut", || link.attribute("data-state").as_deref() == Some("cut"));
    link.click();
    lab.wait_until("the link is restored", || link.attribute("data-state").as_deref() == Some("up"));
    lab.close();
}
