//! The course: chapters, saved progress, readers' programs and challenges.

use ha_lab_e2e::server::POLICY;
use ha_lab_e2e::{DESKTOP, Lab, PHONE};

use crate::settings::set;

/// The index of the 10× speed.
const TENFOLD: usize = 12;

#[test]
fn a_chapter_asks_before_it_shows_and_saves_the_progress() {
    let lab = Lab::open("?lang=en", DESKTOP);
    lab.get("course-open").click();
    lab.get("chapter-1-availability").click();
    lab.wait_until("the chapter", || {
        lab.get("lesson-step").is_shown() && lab.get("lesson-step").text() == "Step 1 of 7"
    });
    lab.get("lang").click();
    lab.get("course-open").click();
    lab.get("chapter-1-availability").wait();
    lab.assert_accessible("the chapters to choose from");
    lab.close();
}

#[test]
fn a_famous_outage_fits_a_phone() {
    let lab = Lab::open("?lang=zh&lesson=outage-github", PHONE);
    lab.get("question").wait();
    assert!(lab.get("lesson-text").text().contains("断网 43 秒"));
    lab.assert_fits_the_width();
    lab.visit("?lang=zh&lesson=outage-github&step=2");
    assert!(lab.get("lesson-table").wait().text().contains("东海岸断网"));
    lab.assert_fits_the_width();
    lab.close();
}

#[test]
fn etcd_and_zookeeper_run_side_by_side_until_the_next_step() {
    let lab = Lab::open("?lang=en&lesson=3-clusters&step=4", DESKTOP);
    assert!(lab.get("run-2").wait().text().contains("ZooKeeper"));
    lab.assert_in_view(&["lesson-table", "lesson-next"]);
    lab.assert_accessible("a step with two runs");
    lab.get("lesson-next").click();
    lab.get("run-2").wait_gone();
    lab.close();
}

/// Runs the step's program, and asserts which machine is the master afterwards. Machines are numbered: 0 is A.
fn assert_master(lab: &Lab, description: &str, master: &str) {
    lab.get("program-run").click();
    lab.choose("speed", TENFOLD);
    lab.wait_until(description, || lab.clock() > 16.0);
    lab.pause();
    assert_eq!(lab.master_now().as_deref(), Some(master), "{description}");
}

#[test]
fn programs_choose_the_master_and_can_be_edited() {
    let lab = Lab::open("?lang=en&details=1&lesson=5-code&step=2", DESKTOP);
    lab.get("program-run").wait();
    assert_master(&lab, "a short timeout replaces a healthy master", "1");
    lab.get("program-text").type_text("function look() { nobody.knows() }");
    run_until_error(&lab, "nobody");
    lab.close();
}

/// Each version of the program fixes the failure of the previous one.
#[test]
#[ignore = "slow; ./dev prove runs it"]
fn later_programs_choose_better_and_their_mistakes_are_explained() {
    let lab = Lab::open("?lang=en&details=1&lesson=5-code&step=3", DESKTOP);
    lab.wait_until("the master will die", || lab.get("lesson-step").text().starts_with("Step 3"));
    assert_master(&lab, "a longer timeout replaces a dead master", "1");

    lab.get("lesson-next").click();
    lab.wait_until("only a cable will break", || lab.get("lesson-step").text().starts_with("Step 4"));
    assert_master(&lab, "the same program replaces a master that only B cannot reach", "1");
    lab.tab("metrics");
    let warnings =
        lab.browser.eval("return [...document.querySelectorAll('.tiles .bad')].map(e => e.textContent).join()");
    assert!(warnings.to_string().contains("Lost writes"), "{warnings}");
    lab.tab("lesson");
    lab.css("[data-testid='program-python'] summary").click();
    assert!(lab.get("program-python").text().contains("def look(silence, now):"));

    lab.visit("?lang=en&details=1&lesson=5-code&step=5");
    lab.wait_until("a cable will break", || lab.get("lesson-step").text().starts_with("Step 5"));
    assert_master(&lab, "a program that asks both standbys leaves it alone", "0");

    lab.get("program-text").type_text("function look() { nobody.knows() }");
    lab.get("program-run").click();
    lab.wait_until("the program's error is shown", || {
        lab.get("program-error").is_shown() && lab.get("program-error").text().contains("nobody")
    });
    assert!(lab.get("program-error").text().starts_with("Line "));
    for (code, error) in [("promote('D')", "no node named 'D'"), ("silence.b", "Did you mean silence.B?")] {
        lab.get("program-reset").click();
        lab.get("program-text").type_text(&format!("function look(silence) {{ {code} }}"));
        run_until_error(&lab, error);
    }
    lab.get("program-reset").click();
    lab.get("program-text").type_text("console.log('loaded', { B: 1 });");
    lab.get("program-run").click();
    assert!(lab.get("program-output").wait().text().contains(r#"loaded {"B":1}"#));
    assert!(lab.get("program-functions").text().contains("promote"));
    lab.get("program-reset").click();
    let text = lab.browser.eval("return document.getElementById('program-text').value");
    assert!(text.as_str().is_some_and(|text| text.contains("silence.C")));
    lab.close();
}

/// Opens a step with a program under a content security policy.
fn program_under(policy: &str) -> Lab {
    let lab = Lab::start(DESKTOP);
    lab.before_each_page(&format!(
        "document.head.append(Object.assign(document.createElement('meta'),
           {{ httpEquiv: 'Content-Security-Policy', content: {policy:?} }}))"
    ));
    lab.visit("?lang=en&details=1&lesson=5-code&step=3");
    lab
}

fn run_until_error(lab: &Lab, words: &str) {
    lab.get("program-run").click();
    lab.wait_until(&format!("the error says '{words}'"), || {
        lab.get("program-error").is_shown() && lab.get("program-error").text().contains(words)
    });
}

#[test]
fn programs_run_under_the_documented_policy() {
    let docs = include_str!("../../../../docs/hosting.md");
    assert!(docs.lines().any(|line| line == POLICY), "docs/hosting.md has another policy than the tests");
    let lab = program_under(POLICY);
    lab.get("program-run").click();
    lab.choose("speed", TENFOLD);
    lab.wait_until("the program has promoted B", || lab.master_now().as_deref() == Some("1"));
    // Each is appended to the program.
    for (program, error) in [("function look() { for (;;); }", "infinite loop"), ("function (", "SyntaxError")] {
        lab.get("program-text").type_text(program);
        run_until_error(&lab, error);
    }
}

#[test]
fn programs_that_a_policy_blocks_name_the_missing_directive() {
    let lab = program_under(&POLICY.replace("worker-src 'self' data:; ", ""));
    run_until_error(&lab, "worker-src 'self' data:");
}

/// A single proxy is a single point of failure, and a second one solves the challenge.
#[test]
#[ignore = "slow; ./dev prove runs it"]
fn a_challenge_is_checked_inspected_fixed_and_solved() {
    let lab = Lab::open("?lang=en&details=1&lesson=8-challenges&step=4", DESKTOP);
    lab.get("show-hint").click();
    lab.get("hint-1").wait();
    set(&lab, "-router-proxy-proxies", "2");
    lab.get("judge").click();
    lab.wait_until("the verdict is shown", || lab.get("judged").text().starts_with("Solved"));
    lab.get("solution").wait();
    lab.assert_accessible("a challenge that is solved");
    lab.close();
}

#[test]
fn a_challenge_fits_a_phone() {
    let lab = Lab::open("?lang=zh&lesson=8-challenges&step=2", PHONE);
    lab.get("challenge").wait();
    assert!(lab.get("challenge").text().contains("最长中断时间（按探测计）：不超过 6 秒"));
    lab.assert_fits_the_width();
    lab.close();
}
