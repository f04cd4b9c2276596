//! A lesson's page: every step shows all that it needs, and students see neither spoilers nor teachers' controls.

use ha_lab_e2e::{Lab, Size};

pub const LAPTOP: Size = Size { width: 1366, height: 768 };
pub const PHONE: Size = Size { width: 375, height: 667 };

/// The lessons that `./dev ci` walks.
const SAMPLE: [&str; 2] = ["who-may-write", "1-availability"];

/// Defines `checkStep`.
const WALK: &str = include_str!("walk.js");

/// Returns the names of all chapters and built-in lessons, from the course map.
pub fn lessons(lab: &Lab) -> Vec<String> {
    lab.visit("?lang=en");
    lab.get("course-open").click();
    lab.get("course").wait();
    let ids = lab.browser.eval(
        "return [...document.querySelectorAll('.c-list > li > :first-child:not(.c-drill)')].map(e => e.dataset.testid)",
    );
    let names = ids.as_array().into_iter().flatten().filter_map(|id| Some(id.as_str()?.split_once('-')?.1.to_owned()));
    let names: Vec<String> = names.collect();
    assert!(names.len() >= 17, "{names:?}");
    names
}

/// Loads the page at a step. Returns the lesson's number of steps.
fn open_step(lab: &Lab, name: &str, step: usize) -> usize {
    lab.visit(&format!("?lang=en&lesson={name}&step={step}"));
    let steps = lab.get("lesson-step").wait().attribute("data-steps");
    lab.browser.eval(crate::legibility::CHECK);
    lab.browser.eval(WALK);
    steps.and_then(|steps| steps.parse().ok()).expect("a number of steps")
}

/// Walks every step of the selected lessons in a window of this size, and reports the problems of all of them.
fn walk(size: Size, is_selected: impl Fn(&str) -> bool) {
    let lab = Lab::start_simple(size);
    let mut problems = Vec::new();
    let names = lessons(&lab);
    assert!(SAMPLE.iter().all(|sample| names.iter().any(|name| name == sample)), "{names:?}");
    for name in names.iter().filter(|name| is_selected(name)) {
        for step in 1..=open_step(&lab, name, 1) {
            if lab.browser.eval_async(&format!("return await approach({step})")) != true {
                open_step(&lab, name, step);
            }
            let result = lab.browser.eval_async(&format!("return await checkStep({step})"));
            let hidden = result.as_str().expect("the step was checked");
            problems.extend((!hidden.is_empty()).then(|| format!("{name}, step {step}: {hidden}")));
        }
    }
    assert!(problems.is_empty(), "out of view, covered or illegible:\n{}", problems.join("\n"));
    lab.close();
}

#[test]
fn the_steps_of_a_lesson_fit_a_laptop() {
    walk(LAPTOP, |name| name == SAMPLE[1]);
}

#[test]
fn the_steps_of_a_lesson_on_databases_fit_a_phone() {
    walk(PHONE, |name| name == SAMPLE[0]);
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn every_step_fits_a_laptop() {
    walk(LAPTOP, |_| true);
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn every_step_fits_a_phone() {
    walk(PHONE, |_| true);
}

/// Steps of the core path with the highest pictures: a cluster and its manager's record, and nodes above their logs.
#[test]
fn a_phone_shows_the_whole_picture_of_a_task() {
    let lab = Lab::start_simple(PHONE);
    for (name, step) in [("3-clusters", 20), ("your-write", 2)] {
        open_step(&lab, name, step);
        let code = "await until(() => document.querySelector('.s-frame'));
            return (await inBothLanguages(() => document.querySelector('.s-frame.scrolls') ? ['it scrolls'] : [])).join(', ')";
        assert_eq!(lab.browser.eval_async(code), "", "{name}");
    }
    lab.close();
}

#[test]
fn a_phone_scrolls_to_the_subject_and_shows_the_whole_turn() {
    let lab = Lab::open_simple("?lang=zh&lesson=zones&step=4", PHONE);
    lab.get("subject").wait();
    lab.browser.eval(crate::legibility::CHECK);
    lab.browser.eval(WALK);
    assert_eq!(lab.browser.eval_async("return await checkStep(4)"), "");
    lab.assert_accessible("a turn whose goal is met");
    lab.close();
}

#[test]
fn students_get_no_teaching_tools_and_the_last_step_leads_on() {
    let lab = Lab::open_simple("?lang=en&lesson=who-may-write&step=5", LAPTOP);
    lab.get("lesson-ending").wait();
    assert!(!lab.get("lesson-present").is_shown() && !lab.get("notes").is_shown() && !lab.get("caption").is_shown());
    lab.assert_accessible("the last step of a lesson");
    lab.get("teach").click();
    lab.get("lesson-present").wait();
    lab.get("lesson-next").click();
    assert!(
        lab.get("lesson-who-may-write").wait().text().contains("1 of 5 steps"),
        "a link to a step counts only that step"
    );
    lab.get("map-challenge-2").click();
    lab.get("challenge").wait();
    lab.close();
}
