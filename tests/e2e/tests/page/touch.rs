//! Touch and stylus input. Nothing may need hovering or a keyboard.

use ha_lab_e2e::{DESKTOP, Lab, PHONE};
use serde_json::json;

#[test]
fn a_finger_kills_selects_travels_in_time_and_opens_dialogs() {
    let lab = Lab::open_simple("?lang=en", PHONE);
    let master = lab.master();
    lab.get(&format!("kill-{master}")).touch(0);
    lab.wait_until("another machine is master", || lab.master_now().is_some_and(|now| now != master));
    lab.get("play").touch(0);
    lab.wait_until("the lab is paused", || !lab.is_playing());
    let standby = lab.machines("[data-role='standby'][data-state='up']").pop().expect("a standby");
    lab.css(&format!("#name-{standby}")).touch(0);
    lab.get("menu-inspect").wait().touch(0);
    lab.css(&format!("[data-testid='node-{standby}'].selected")).wait();
    lab.get("ribbon").slide(0.9, 0.02);
    lab.wait_until("the playhead has moved back", || lab.clock() < 3.0);
    lab.get("menu-open").touch(0);
    lab.get("help").wait().touch(0);
    lab.css("dialog[open]").wait();
    lab.get("close").touch(0);
    lab.css("dialog[open]").wait_gone();
    lab.close();
}

#[test]
fn a_touch_cuts_a_link_and_a_long_one_selects_no_text() {
    // At the start, no message is on a link, where it would take the touch.
    let lab = Lab::open("?lang=en&at=0s", DESKTOP);
    lab.pause();
    let middle = lab.browser.eval(
        "return [...document.querySelectorAll('.picture .hit')].map(path => {
           const { x, y } = path.getPointAtLength(path.getTotalLength() / 2).matrixTransform(path.getScreenCTM());
           return { x: Math.round(x), y: Math.round(y), id: path.parentElement.dataset.testid };
         }).find(({ x, y, id }) => document.elementFromPoint(x, y).parentElement.dataset.testid === id)",
    );
    let link = lab.get(middle["id"].as_str().expect("a link"));
    let tap = [
        json!({"type": "pointerMove", "duration": 0, "origin": "viewport", "x": middle["x"], "y": middle["y"]}),
        json!({"type": "pointerDown", "button": 0}),
        json!({"type": "pointerUp", "button": 0}),
    ];
    let finger = json!({"type": "pointer", "id": "touch", "parameters": {"pointerType": "touch"}, "actions": tap});
    lab.browser.command("POST", "/actions", &json!({ "actions": [finger] })).expect("the finger taps");
    lab.wait_until("the link is cut", || link.attribute("data-state").as_deref() == Some("cut"));
    let master = lab.machines("[data-role]").pop().expect("a machine");
    lab.css(&format!("[data-testid='node-{master}'] span")).touch(1_200);
    assert_eq!(lab.browser.eval("return getSelection().toString()"), "");
    lab.close();
}

#[test]
fn a_stylus_kills_travels_in_time_and_draws() {
    let lab = Lab::open("?lang=en&at=20s", DESKTOP);
    lab.wait_until("the start time is reached", || lab.clock() >= 20.0);
    lab.browser.eval("addEventListener('pointerdown', (event) => { window.pointer = event.pointerType }, true)");
    let master = lab.master();
    lab.get(&format!("kill-{master}")).pen(&[0.5]);
    lab.get(&format!("restart-{master}")).wait();
    assert_eq!(lab.browser.eval("return window.pointer"), "pen");
    lab.get("ribbon").pen(&[0.3, 0.1, 0.02]);
    lab.wait_until("the playhead has moved back", || lab.clock() < 3.0);
    lab.visit("?lang=en&lesson=1-availability");
    lab.get("curve-field").wait().pen(&[0.2, 0.4, 0.6]);
    let left = "return Math.abs(document.getElementById('outage-left').value - 50) < 3";
    lab.wait_until("a line is drawn at half height", || lab.browser.eval(left) == true);
    lab.close();
}
