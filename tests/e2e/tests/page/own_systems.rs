//! The list of the user's own systems in the scenario menu.

use ha_lab_e2e::{DESKTOP, Lab, PHONE};
use serde_json::{Value, json};

/// Starts from the web service, and adds a zone.
fn build_service(lab: &Lab) {
    for id in ["build-open", "template-1", "add-zone"] {
        lab.get(id).click();
    }
    wait_for_service(lab);
}

fn wait_for_service(lab: &Lab) {
    lab.get("zone-1").wait();
}

fn paste(lab: &Lab, title: &str) {
    lab.browser.eval(&format!(
        "const event = new Event('paste', {{bubbles: true}});
         event.clipboardData = {{getData: () => 'title: {title}'}};
         document.body.dispatchEvent(event)"
    ));
    lab.wait_until("the scenario is open", || lab.get("scenario-open").text() == title);
}

/// Continues in a new tab, which shares only the local storage.
fn open_tab(lab: &Lab) {
    let tab = lab.browser.command("POST", "/window/new", &json!({"type": "tab"})).expect("another tab");
    lab.browser.command("POST", "/window", &json!({"handle": tab["handle"]})).expect("the tab is open");
    lab.visit("?lang=en");
}

#[test]
fn another_tab_lists_the_service_and_opens_it() {
    let lab = Lab::open_simple("?lang=en", DESKTOP);
    build_service(&lab);
    open_tab(&lab);
    lab.get("scenario-open").click();
    lab.get("own-system-0").wait();
    assert!(lab.browser.find("[data-testid='own-system-1']").is_none(), "all edits are one system");
    lab.assert_accessible("the user's own systems");
    lab.get("own-system-0").click();
    wait_for_service(&lab);
    lab.close();
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn a_system_can_be_removed_and_put_back_on_a_phone() {
    let lab = Lab::open_simple("?lang=en", PHONE);
    paste(&lab, "My shop");
    let is_stored = || lab.browser.eval("return localStorage['ha-lab.systems']?.includes('My shop')") == true;
    lab.get("scenario-open").click();
    assert!(lab.get("own-system-0").wait().text().contains("My shop"));
    lab.assert_fits_the_width();
    lab.get("own-system-remove-0").click();
    lab.wait_until("the system is removed", || !is_stored());
    lab.get("own-system-remove-0").click();
    lab.wait_until("the system is back", is_stored);
    lab.close();
}

#[test]
fn a_full_storage_offers_the_system_as_a_file() {
    let lab = Lab::open_simple("?lang=en", DESKTOP);
    lab.browser.eval(
        "const set = Storage.prototype.setItem;
         Storage.prototype.setItem = function (key, value) {
           if (this === localStorage) throw new DOMException('full', 'QuotaExceededError');
           set.call(this, key, value);
         }",
    );
    paste(&lab, "My shop");
    assert_eq!(lab.get("notice-action").wait().text(), "Save as a file");
    assert_eq!(lab.browser.eval("return localStorage.getItem('ha-lab.systems')"), Value::Null);
    lab.close();
}
