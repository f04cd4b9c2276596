//! On-call drills: playing them, handing them in, and grading them.

use std::env;
use std::process::Command;

use ha_lab_e2e::{DESKTOP, Lab, PHONE};
use ha_lab_test_support::sampling::sample_every;
use serde_json::Value;

fn halab(arguments: &[&str]) -> String {
    let halab = env::var("HALAB").expect("HALAB is the path of halab: run ./dev e2e");
    String::from_utf8(Command::new(halab).args(arguments).output().expect("halab runs").stdout).expect("text")
}

/// Plays a student's drill of an assignment, and returns the page's score and the link to the hand-in.
fn play(lab: &Lab, student: &str, is_well: bool) -> (u32, String) {
    lab.visit("?lang=en#drill=class&assignment=77&level=1&v=2");
    lab.get("drill-student").wait().type_text(student);
    lab.get("drill-student-start").click();
    lab.get("drill-alert").wait();
    lab.assert_accessible("a drill");
    lab.assert_fits_the_width();
    let title = lab.get("drill-title").text();
    let number = title.split(' ').nth(1).expect("a number");
    let answer: Value = serde_json::from_str(&halab(&["drill", number, "--json"])).expect("JSON");
    let text = |value: &Value| value.as_str().expect("a text").to_owned();
    if is_well {
        for order in answer["response"].as_array().expect("a list").iter().map(text) {
            if let Some((_, machine)) = order.split_once(' ') {
                lab.get(&format!("drill-machine-{machine}")).click();
            }
            // An order that takes another back is offered only when that one is done.
            lab.get(&format!("drill-order-{}", order.replace(' ', "-"))).wait().click();
        }
        lab.get("drill-skip").click();
        lab.wait_until("the alert is resolved", || lab.get("drill-alert").text().contains("Resolved"));
    } else {
        lab.get("drill-machine-lb-1").click();
        lab.wait_until("the machine's metrics are above the buttons at the bottom", || {
            let script = "const box = css => document.querySelector(css).getBoundingClientRect();
                return box('.d-metrics').top > 0 && box('.d-metrics').bottom <= box('.d-foot').top";
            lab.browser.eval(script) == true
        });
        lab.get("drill-order-restart-lb-1").click();
        lab.get("drill-hint").click();
    }
    lab.get("drill-diagnose").click();
    let choose = |name: &str, right: &Value| {
        let right = format!("[data-testid='drill-{name}-{}']", text(right));
        let wrong = format!("button[data-testid^='drill-{name}-']:not({right})");
        let answer = if is_well { &right } else { &wrong };
        lab.css(answer).wait();
        // WebDriver doesn't scroll to a button that is behind a phone's fixed footer.
        lab.browser.eval(&format!("document.querySelector({answer:?}).scrollIntoView({{block: 'center'}})"));
        lab.css(answer).click();
    };
    choose("place", &answer["places"][0]);
    choose("cause", &answer["kind"]);
    lab.get("drill-confirm").click();
    choose("prevention", &answer["prevention"]);
    lab.get("drill-finish").click();
    let score = lab.get("drill-score").wait().text().parse().expect("a number");
    lab.get("drill-name").type_text("Ada");
    lab.get("drill-hand-in-link").wait();
    lab.assert_accessible("a debrief");
    lab.assert_fits_the_width();
    (score, text(&lab.browser.eval("return document.querySelector('[data-testid=drill-hand-in-link]').value")))
}

#[test]
fn the_judge_gives_the_pages_scores_for_a_good_and_a_bad_response() {
    let (mut links, mut expected) = (Vec::new(), Vec::new());
    for (student, is_well, size) in sample_every(2, [("1001", true, DESKTOP), ("1002", false, PHONE)]) {
        let lab = Lab::start_simple(size);
        let (points, link) = play(&lab, student, is_well);
        lab.close();
        assert!(if is_well { points >= 90 } else { points <= 20 }, "{student}: {points} points");
        links.push(link);
        expected.push(format!("{student} graded {points}"));
    }
    let links: Vec<&str> = links.iter().map(String::as_str).collect();
    let table = halab(&[&["judge", "drill", "--assignment", "77", "--level", "1", "--csv"], &links[..]].concat());
    let rows: Vec<Vec<&str>> = table.lines().skip(1).map(|line| line.split(',').collect()).collect();
    let grades: Vec<String> = rows.iter().map(|row| [row[0], row[4], row[5]].join(" ")).collect();
    assert_eq!(grades, expected, "{table}");
}
