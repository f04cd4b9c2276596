//! Importing configuration files, and their review.

use ha_lab_e2e::{DESKTOP, Lab, PHONE, Size};
use serde_json::json;

const PATRONI: &str = include_str!("../../../../examples/import/patroni.yml");
const HAPROXY: &str = include_str!("../../../../examples/import/haproxy.cfg");
/// A password and the start of the addresses in those files.
const SECRETS: [&str; 2] = ["example-password", "192.0.2."];

/// Records what the page sends to servers and workers, in `window.sent`.
const RECORD: &str = "window.sent = [];
    const senders = [[window, 'fetch'], [navigator, 'sendBeacon'], [XMLHttpRequest.prototype, 'send'], [Worker.prototype, 'postMessage']];
    for (const [owner, name] of senders) {
      const original = owner[name];
      owner[name] = function (...all) { sent.push(JSON.stringify(all)); return original.apply(this, all); };
    }";

fn drop_files(lab: &Lab, files: &[(&str, &str)]) {
    lab.browser.eval(&format!(
        "const dataTransfer = new DataTransfer();
         for (const [name, text] of {}) dataTransfer.items.add(new File([text], name));
         document.body.dispatchEvent(new DragEvent('drop', {{dataTransfer, bubbles: true, cancelable: true}}))",
        json!(files)
    ));
}

/// Waits until all runs of the review are done.
pub fn wait_for_review(lab: &Lab) {
    lab.css("[data-testid='import-state'][data-state='done']").wait();
}

fn assert_no_secret(place: &str, text: &str) {
    for secret in SECRETS {
        assert!(PATRONI.contains(secret));
        assert!(!text.contains(secret), "{secret} is in {place}: {text}");
    }
}

fn assert_nothing_is_stored_or_sent(lab: &Lab) {
    let all = lab.browser.eval(
        "const requests = performance.getEntriesByType('resource').map(entry => entry.name);
         return JSON.stringify([{...localStorage}, {...sessionStorage}, document.cookie, location.href, requests, sent])",
    );
    assert_no_secret("storage, the address or a request", all.as_str().expect("a text"));
}

#[test]
fn dropped_files_run_with_their_own_names_and_a_finding_opens_as_a_run() {
    let lab = Lab::open_simple("?lang=en", DESKTOP);
    lab.browser.eval(RECORD);
    drop_files(&lab, &[("patroni.yml", PATRONI), ("haproxy.cfg", HAPROXY)]);
    let has_own_names =
        || ["pg-north", "pg-south", "pg-west"].iter().all(|name| lab.css("#picture").text().contains(name));
    lab.wait_until("the stage has the files' names", has_own_names);
    wait_for_review(&lab);
    assert_no_secret("the review", &lab.get("dialog").text());
    lab.get("import-run").click();

    let primary = lab.master();
    lab.get(&format!("kill-{primary}")).click();
    for _ in 0..6 {
        lab.browser.press(&["."]);
    }
    lab.wait_until("a replica is promoted", || lab.master_now().is_some_and(|now| now != primary));

    lab.get("moment-open").click();
    lab.get("moment").wait();
    for link in ["document.querySelector('[data-testid=moment]').value", "location.href"] {
        let link = lab.browser.eval(&format!("return {link}"));
        let snapshot = crate::links::unpacked(&lab, link.as_str().expect("a link")).to_string();
        assert!(snapshot.contains("pg-north"), "{snapshot}");
        assert_no_secret("a link", &snapshot);
    }
    lab.get("close").click();

    lab.get("import-review").click();
    lab.get("finding-watch").click();
    lab.css("#picture [data-state]:not([data-state='up'])").wait();
    assert!(has_own_names());
    lab.get("import-back").click();
    lab.get("finding").wait();
    assert!(lab.browser.eval("return sent.length").as_u64() > Some(0), "the runs were sent to workers");
    assert_nothing_is_stored_or_sent(&lab);
    lab.close();
}

#[test]
fn the_first_finding_of_eight_files_is_in_view() {
    let lab = Lab::open_simple("?lang=en", Size { width: 1366, height: 768 });
    let names: Vec<String> = (1..8).map(|number| format!("production-patroni-node-{number}.yml")).collect();
    let files: Vec<_> = names.iter().map(|name| (name.as_str(), PATRONI)).chain([("haproxy.cfg", HAPROXY)]).collect();
    drop_files(&lab, &files);
    wait_for_review(&lab);
    let is_in_view = "const box = query => document.querySelector(query).getBoundingClientRect();
        return box('dialog .im-finding').top > 0 && box('dialog .im-runs').bottom < box('.dialog-foot').top";
    assert_eq!(lab.browser.eval(is_in_view), true);
    lab.close();
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn a_configuration_in_the_text_view_is_imported_without_a_draft_and_can_be_undone() {
    let lab = Lab::open_simple("?lang=en", PHONE);
    lab.browser.eval(RECORD);
    lab.menu("text-open");
    lab.get("scenario-text").wait();
    lab.browser.eval(&format!(
        "const field = document.querySelector('#scenario-text'), data = {};
         field.value += data;
         field.dispatchEvent(new InputEvent('input', {{data, inputType: 'insertFromPaste', bubbles: true}}))",
        json!(PATRONI)
    ));
    assert!(lab.get("import-files").text().contains("Patroni"));
    lab.get("import-nodes").wait();
    lab.assert_fits_the_width();
    lab.get("close").click();
    assert!(lab.css("#picture").text().contains("pg-north"));
    assert_nothing_is_stored_or_sent(&lab);
    lab.get("panel-close").click();
    lab.get("undo").click();
    lab.wait_until("the previous scenario is back", || !lab.css("#picture").text().contains("pg-north"));
    lab.close();
}
