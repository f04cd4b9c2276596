//! The audience window: every step fits the projector, a clicker runs a question, and the presenter's views appear.

use ha_lab_browser::key;
use ha_lab_e2e::{DESKTOP, Lab, Size};
use serde_json::{Value, json};

use crate::lesson_layout::lessons;

const XGA: Size = Size { width: 1024, height: 768 };
const HD: Size = Size { width: 1280, height: 720 };
const FULL_HD: Size = Size { width: 1920, height: 1080 };

/// Defines `checkStep`.
const WALK: &str = include_str!("walk.js");

/// Walks every step of the selected lessons in the audience window.
fn walk(size: Size, is_selected: impl Fn(&str) -> bool) {
    let lab = Lab::start_simple(size);
    let mut problems = Vec::new();
    for name in lessons(&lab).into_iter().filter(|name| is_selected(name)) {
        for lang in ["en", "zh"] {
            let open = |step: u64| {
                lab.visit(&format!("?lang={lang}&lesson={name}&step={step}&hall=walk"));
                lab.css(&format!(".hall[data-step^='{step}/']")).wait();
                lab.browser.eval(crate::legibility::CHECK);
                lab.browser.eval(WALK);
            };
            open(1);
            for step in 1.. {
                let check = || lab.browser.eval_async(&format!("return await checkStep({step})"));
                let mut result = check();
                if result.is_null() {
                    open(step);
                    result = check();
                }
                let found = result[1].as_str().expect("the step was checked");
                problems.extend((!found.is_empty()).then(|| format!("{name}, {lang}, step {step}: {found}")));
                if result[0] == step {
                    break;
                }
            }
        }
    }
    assert!(problems.is_empty(), "out of view, too small or covered:\n{}", problems.join("\n"));
    lab.close();
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn every_step_fits_a_small_projector() {
    walk(XGA, |_| true);
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn every_step_fits_a_large_projector() {
    walk(FULL_HD, |_| true);
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn every_step_of_the_lecture_fits_a_720p_projector() {
    walk(HD, |name| name == "first-lecture");
}

/// Starts presenting. Returns a function that acts in the presenter's window, and waits for a selector in the audience's.
fn present_in_two_windows(lab: &Lab) -> impl Fn(&dyn Fn(), &str) {
    lab.get("teach").click();
    lab.get("lesson-present").click();
    let command =
        move |method, path, body: Value| lab.browser.command(method, path, &body).expect("the window is open");
    let windows = || command("GET", "/window/handles", Value::Null).as_array().cloned().unwrap_or_default();
    lab.wait_until("the presenter's window", || windows().len() == 2);
    let audience = command("GET", "/window", Value::Null);
    let presenter = windows().into_iter().find(|window| *window != audience).expect("the presenter's window");
    move |action: &dyn Fn(), selector: &str| {
        command("POST", "/window", json!({ "handle": presenter }));
        action();
        command("POST", "/window", json!({ "handle": audience }));
        lab.css(selector).wait();
    }
}

#[test]
fn the_audience_sees_the_presenters_message_and_sequence_figure_in_raft() {
    let lab = Lab::open_simple("?lang=en&lesson=raft-log&step=7", DESKTOP);
    let then_see = present_in_two_windows(&lab);
    then_see(&|| lab.get("select-0").click(), ".hall .r-comparison");
    // In a small presenter's window, the button is scrolled out of the slide.
    let show_sequence = || _ = lab.browser.eval("document.querySelector('[data-testid=show-sequence]').click()");
    then_see(&show_sequence, ".hall [data-testid='sequence-box'] svg");
    drop(then_see);
    lab.close();
}

#[test]
fn a_clicker_runs_a_vote_and_the_audience_sees_what_the_presenter_opens() {
    let lab = Lab::open_simple("?lang=en&lesson=who-may-write&step=2", DESKTOP);
    let then_see = present_in_two_windows(&lab);
    then_see(&|| lab.get("hands-A").wait().type_text("12"), "[data-testid='bar-0-A']");
    assert!(lab.browser.find(".hall .qr, .h-address").is_none(), "phones can't open this address");
    // The focus is still in the field.
    then_see(&|| lab.browser.press(&["b"]), "[data-testid='blank']");
    then_see(&|| lab.browser.press(&["."]), ".hall:not(:has(.h-blank))");
    then_see(&|| lab.browser.press(&[key::PAGE_DOWN]), "[data-testid='why-A']");
    let show_metrics = || {
        assert!(lab.browser.find(".head").is_none(), "the lab's controls appear on request");
        lab.assert_in_view(&["hall", "notes", "elapsed", "lesson-next"]);
        lab.assert_accessible("the presenter's window");
        for id in ["all-controls", "project-open", "project-metrics"] {
            lab.get(id).click();
        }
    };
    then_see(&show_metrics, "[data-testid='panel-metrics']");
    then_see(&|| lab.browser.press(&["s"]), ".h-mirror #tab-settings-body");
    then_see(&|| lab.get("tab-why").click(), ".h-mirror #tab-why-body");
    then_see(&|| lab.get("tab-lesson").click(), ".hall:not(:has(.h-mirror))");
    then_see(&|| lab.css(".speaker .term").click(), ".h-mirror .w-card");
    then_see(&|| lab.browser.press(&[key::PAGE_DOWN]), ".hall:not(:has(.h-mirror))");
    then_see(&|| lab.get("project-diagram").click(), ".spacetime canvas");
    then_see(&|| lab.browser.press(&["v"]), ".h-mirror .numbers");
    drop(then_see);
    lab.close();
}
