//! Homework: variants, handing in, and the SCORM package on a learning platform.

use std::process::Command;
use std::{env, fs};

use ha_lab_e2e::lab::repository;
use ha_lab_e2e::{DESKTOP, Lab, PHONE};
use serde_json::json;

use crate::settings::set;

fn set_timeout_of_variant_1(lab: &Lab) {
    set(lab, "-system-master_standby-detection-heartbeat_us", "500");
    set(lab, "-system-master_standby-detection-limit-missed-heartbeats", "18");
}

fn solve(lab: &Lab) {
    lab.get("judge").click();
    lab.wait_until("the challenge is solved", || lab.get("judged").text().starts_with("Solved"));
}

#[test]
fn a_variant_is_handed_in_from_a_phone_graded_and_opened() {
    let lab = Lab::open_simple("?lang=en&lesson=8-challenges&challenge=5", PHONE);
    lab.get("student-number").wait().type_text("２０２１ 000");
    lab.wait_until("the text has the variant's numbers", || lab.get("lesson-text").text().contains("twice for 6"));
    assert_eq!([lab.get("variant").text(), lab.get("lesson-step").text()], ["Variant 1", "Challenge 5 of 24"]);
    lab.get("challenge-switch").click();
    set_timeout_of_variant_1(&lab);
    lab.get("hand-in").click();
    lab.get("hand-in-name").wait().type_text("张三");
    lab.wait_until("the file has the name", || lab.get("dialog").text().contains("2021000-张三-challenge-5.json"));
    lab.assert_accessible("the Hand in dialog");
    let link = lab.browser.eval("return document.querySelector('[data-testid=hand-in-link]').value");
    let link = link.as_str().expect("a link");

    let halab = env::var("HALAB").expect("HALAB is the path of halab: run ./dev e2e");
    let table =
        Command::new(halab).args(["judge", "5", link, "--csv", "--runs", "2"]).output().expect("halab runs").stdout;
    assert!(
        String::from_utf8_lossy(&table).contains("\n2021000,张三,1,solved,100,"),
        "{}",
        String::from_utf8_lossy(&table)
    );

    lab.browser.eval("localStorage.clear(); sessionStorage.clear()");
    lab.visit(&format!("?lang=en{}", &link[link.find('#').expect("a fragment")..]));
    assert!(lab.get("hand-in-review").wait().text().contains("张三 (2021000). Variant 1"));
    assert_eq!(lab.browser.eval("return Object.keys(localStorage).filter(key => key.includes('attempt'))"), json!([]));
    lab.close();
}

/// A SCORM 1.2 platform that keeps what was committed, and refuses calls outside a session.
const PLATFORM: &str = "
    const data = JSON.parse(sessionStorage.platform ?? '{}');
    const given = { 'cmi.core.student_id': '2021000', 'cmi.core.student_name': 'Lovelace, Ada', 'cmi.launch_data': '3 5' };
    let isOpen = false;
    const commit = () => { if (isOpen) sessionStorage.platform = JSON.stringify(data); return String(isOpen) };
    window.API = {
      LMSInitialize: () => String(!isOpen && (isOpen = true)),
      LMSGetValue: name => isOpen ? given[name] ?? data[name] ?? '' : '',
      LMSSetValue: (name, value) => { if (isOpen) data[name] = value; return String(isOpen) },
      LMSCommit: commit,
      LMSFinish: () => { const result = commit(); isOpen = false; return result },
    };";

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn the_scorm_package_reports_the_score_and_resumes() {
    let manifest = fs::read_to_string(repository().join("xtask/assets/imsmanifest.xml")).expect("the manifest");
    let launch = manifest.split("parameters=\"").nth(1).and_then(|rest| rest.split('"').next()).expect("a query");
    let lab = Lab::start_simple(DESKTOP);
    lab.before_each_page(PLATFORM);
    let stored =
        |name: &str| lab.browser.eval(&format!("return JSON.parse(sessionStorage.platform)['cmi.core.{name}']"));
    lab.visit(&format!("{launch}&lang=en"));
    lab.get("judge").wait();
    assert!(!lab.get("teach").is_shown(), "the teachers' editor has the solutions");
    assert_eq!(lab.get("platform-score").wait().text(), "Your score: 0 of 100. Still to solve: 3, 5.");
    set(&lab, "-router-proxy-proxies", "2");
    solve(&lab);
    assert_eq!([stored("score.raw"), stored("lesson_status")], ["50", "incomplete"]);
    for next in ["Challenge 4", "Challenge 5"] {
        lab.get("lesson-next").click();
        lab.wait_until(next, || lab.get("lesson-step").text().starts_with(next));
    }

    lab.browser.eval("localStorage.clear()");
    lab.visit(&format!("{launch}&lang=en&again"));
    let status = lab.get("platform-score").wait().text();
    assert!(status.contains("50 of 100. Still to solve: 5.") && status.contains("Variant 1"), "{status}");
    assert!(stored("session_time").is_string(), "the first session has finished");
    set_timeout_of_variant_1(&lab);
    solve(&lab);
    assert_eq!([stored("score.raw"), stored("lesson_status")], ["100", "completed"]);
    lab.close();
}
