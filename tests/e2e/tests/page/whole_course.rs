//! Works through the course and the famous outages in both languages, and answers every question.

use ha_lab_e2e::lab::number;
use ha_lab_e2e::{DESKTOP, Lab};
use ha_lab_test_support::sampling::sample_or;

/// Whether something with this `data-testid` is on the page.
fn has(lab: &Lab, id: &str) -> bool {
    lab.browser.find(&format!("[data-testid='{id}']")).is_some()
}

/// Answers the step's question or submits its challenge, and waits for the feedback.
fn answer(lab: &Lab, context: &str) {
    if has(lab, "judge") {
        lab.get("judge").click();
        // An unchanged challenge must miss its goal, or have too many machines.
        lab.wait_until(&format!("{context}: the unchanged challenge fails"), || has(lab, "worst") || has(lab, "unfit"));
    }
    if !has(lab, "question") {
        return;
    }
    if has(lab, "curve-field") {
        lab.get("outage-for").type_text("3");
        lab.get("lesson-next").click();
        lab.get("lesson-next").click();
    } else {
        lab.get("choice-A").click();
        if has(lab, "came") {
            lab.get("lesson-next").click();
        }
    }
    lab.wait_until(&format!("{context}: the answer is shown"), || lab.browser.find(".l-ask.answered").is_some());
    lab.wait_until(&format!("{context}: the answer is explained"), || {
        lab.browser.eval("return document.querySelector('.l-ask.answered')?.innerText.length > 25") == true
    });
}

/// Advances to the next step, without waiting for the run to get there.
fn advance(lab: &Lab, from: &str) {
    let step = || lab.get("lesson-step").attribute("data-step").unwrap_or_default();
    let label = || lab.get("lesson-next").text();
    let before = label();
    lab.get("lesson-next").click();
    lab.wait_until(&format!("the lesson continues after {from}"), || step() != from || label() != before);
    // Check and click in one script: if the run arrived in between, the click would skip a step. Texts may lag by 0.1
    // s, and a resize updates them.
    lab.browser.eval_async(&format!(
        "const part = name => document.querySelector(`[data-testid='lesson-${{name}}']`);
         dispatchEvent(new Event('resize'));
         await null;
         if (part('step').dataset.step === '{from}') part('next').click()"
    ));
    lab.wait_until(&format!("the step after {from}"), || step() != from);
}

/// Works through the chapters that `is_selected` selects at full size, and otherwise only through `sample`.
fn work_through(lang: &str, sample: &str, is_selected: impl Fn(&str) -> bool) {
    let lab = Lab::open(&format!("?lang={lang}"), DESKTOP);
    lab.get("course-open").click();
    lab.get("course").wait();
    let chapters = lab.browser.eval(
        "return [...document.querySelectorAll(\"[data-testid^='chapter-']\")].map(e => e.dataset.testid.slice(8))",
    );
    let chapters: Vec<&str> = chapters.as_array().expect("a list").iter().filter_map(|name| name.as_str()).collect();
    assert!(chapters.len() >= 13, "{chapters:?}");
    assert!(chapters.contains(&sample), "{chapters:?}");
    for name in chapters.into_iter().filter(|name| sample_or(*name == sample, is_selected(name))) {
        lab.visit(&format!("?lang={lang}&lesson={name}"));
        lab.get("lesson-step").wait();
        let steps = lab.get("lesson-step").attribute("data-steps").as_deref().and_then(number);
        for step_number in 1..=steps.expect("a number") as u32 {
            let step = lab.get("lesson-step").attribute("data-step").unwrap_or_default();
            let context = format!("{name}, {step}");
            println!("{lang}: {context}");
            assert_eq!(number(&step), Some(f64::from(step_number)), "{context}");
            assert!(lab.get("lesson-text").text().chars().count() > 20, "{context}: the step has a text");
            answer(&lab, &context);
            if f64::from(step_number) < steps.expect("a number") {
                advance(&lab, &step);
            }
        }
    }
    lab.close();
}

#[test]
fn the_course_is_taken_in_english() {
    work_through("en", "4-numbers", |name| !name.starts_with("outage-"));
}

#[test]
fn the_course_is_taken_in_chinese() {
    work_through("zh", "7-choosing", |name| !name.starts_with("outage-"));
}

#[test]
fn the_famous_outages_are_taken_in_both_languages() {
    for (lang, sample) in [("en", "outage-stripe"), ("zh", "outage-cloudflare")] {
        work_through(lang, sample, |name| name.starts_with("outage-"));
    }
}
