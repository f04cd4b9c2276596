//! The stage of a service: its zones' buttons, its collapsed cards and its load slider.

use ha_lab_browser::key;
use ha_lab_e2e::{DESKTOP, Lab, PHONE};

#[test]
fn one_click_cuts_two_zones_and_another_fails_one() {
    let lab = Lab::open_simple("?lang=en&scenario=two-zones&at=2s", DESKTOP);
    lab.pause();
    let wait_for = |id: &str, state: &str| {
        lab.wait_until(&format!("{id} is {state}"), || lab.get(id).attribute("data-state").as_deref() == Some(state));
    };
    lab.get("zone-link-0-1").click();
    wait_for("zone-0", "majority");
    wait_for("zone-1", "minority");
    lab.assert_accessible("a cut between two zones");
    lab.get("zone-link-0-1").click();
    wait_for("zone-link-0-1", "up");
    lab.get("zone-down-1").click();
    wait_for("zone-1", "down");
    lab.get("zone-down-1").click();
    wait_for("zone-1", "up");
    lab.close();
}

#[test]
fn the_keyboard_opens_a_collapsed_card_and_kills_one_of_its_machines() {
    let lab = Lab::open_simple("?lang=en&scenario=three-zones&at=2s", PHONE);
    lab.pause();
    let cards = lab.machines("").len();
    lab.browser.eval("document.querySelector('.placed.collapsed button').focus()");
    lab.browser.press(&[key::ENTER]);
    lab.wait_until("the card is open", || lab.machines("").len() > cards);
    lab.browser.press(&[key::TAB]);
    lab.browser.press(&[key::ENTER]);
    lab.wait_until("one machine is down", || lab.machines("[data-state='down']").len() == 1);
    lab.close();
}

#[test]
fn on_a_phone_a_key_raises_the_load_and_undo_takes_it_back() {
    let lab = Lab::open_simple("?lang=en&scenario=web-service&at=2s", PHONE);
    lab.pause();
    let usual = lab.get("load-rate").text();
    lab.get("load-slider").type_text(key::RIGHT);
    lab.wait_until("the load is higher", || lab.get("load-rate").text() != usual);
    lab.assert_fits_the_width();
    lab.assert_accessible("a service on a phone");
    lab.get("undo").click();
    lab.wait_until("the load is as before", || lab.get("load-rate").text() == usual);
    lab.close();
}
