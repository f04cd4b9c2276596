//! A lesson's page: every step shows all that it needs, and students see neither spoilers nor teachers' controls.

use ha_lab_e2e::{Lab, Size};
use ha_lab_test_support::sampling::sample_or;

const LAPTOP: Size = Size { width: 1366, height: 768 };
const PHONE: Size = Size { width: 375, height: 740 };

/// Defines `checkStep`.
const WALK: &str = include_str!("walk.js");

/// Returns the names of all chapters and built-in lessons, from the course map.
pub fn lessons(lab: &Lab) -> Vec<String> {
    lab.visit("?lang=en");
    lab.get("course-open").click();
    lab.get("course").wait();
    let ids = lab.browser.eval("return [...document.querySelectorAll('.c-list button')].map(e => e.dataset.testid)");
    let names = ids.as_array().into_iter().flatten().filter_map(|id| Some(id.as_str()?.split_once('-')?.1.to_owned()));
    let names: Vec<String> = names.collect();
    assert!(names.len() >= 17, "{names:?}");
    names
}

/// Walks every step of every lesson in a window of this size.
fn walk(size: Size, languages: &[&str]) {
    let lab = Lab::start_simple(size);
    let mut problems = Vec::new();
    for name in lessons(&lab) {
        for lang in languages {
            lab.visit(&format!("?lang={lang}&lesson={name}"));
            lab.get("lesson-step").wait();
            lab.browser.eval(WALK);
            for step in 1.. {
                let result = lab.browser.eval_async(&format!("return await checkStep({step})"));
                let hidden = result[1].as_str().expect("the step was checked");
                problems.extend((!hidden.is_empty()).then(|| format!("{name}, {lang}, step {step}: {hidden}")));
                if result[0] == step {
                    break;
                }
            }
        }
    }
    assert!(problems.is_empty(), "out of view or covered:\n{}", problems.join("\n"));
    lab.close();
}

#[test]
fn every_step_fits_a_laptop() {
    walk(LAPTOP, sample_or(&["en"], &["en", "zh"]));
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn every_step_fits_a_phone() {
    walk(PHONE, &["en", "zh"]);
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

#[test]
fn progress_from_an_earlier_release_is_on_the_map() {
    let lab = Lab::start_simple(LAPTOP);
    lab.before_each_page(
        r#"localStorage['ha-lab.course'] = '{"3-clusters":4}'; localStorage['ha-lab.solved'] = '["One door"]'"#,
    );
    lab.visit("?lang=en");
    lab.get("course-open").click();
    assert!(lab.get("chapter-8-challenges").wait().text().contains("1 of 22 solved"));
    assert_eq!(lab.get("map-challenge-4").attribute("class").as_deref(), Some("done"));
    lab.get("chapter-3-clusters").click();
    assert!(lab.get("lesson-step").wait().text().starts_with("Step 4 of"));
    lab.close();
}
