//! The whole course and every famous outage, taken as a student does it who answers everything, in both languages.

use ha_lab_e2e::lab::number;
use ha_lab_e2e::{DESKTOP, Lab};

/// Whether something with this `data-testid` is on the page.
fn has(lab: &Lab, id: &str) -> bool {
    lab.browser.find(&format!("[data-testid='{id}']")).is_some()
}

/// It takes its time. So every other chapter, and every other challenge, is taken in English and the rest in Chinese; with
/// `HALAB_TIMES`, as `./dev prove` sets it, all of them in both.
fn has_turn(lang: &str, number: u32) -> bool {
    std::env::var_os("HALAB_TIMES").is_some() || number.is_multiple_of(2) == (lang == "en")
}

/// Answers what the step asks, and waits for what is said to that.
fn answer(lab: &Lab, place: &str, is_judged: bool) {
    if is_judged && has(lab, "judge") {
        lab.get("judge").click();
        // The system of a challenge fails, or has too many machines: that is what it is for.
        lab.wait_until(&format!("{place}: the judge refuses it"), || has(lab, "worst") || has(lab, "unfit"));
    }
    if !has(lab, "question") {
        return;
    }
    if has(lab, "curve-field") {
        lab.get("outage-for").type_text("3");
        lab.get("see").click();
        lab.get("lesson-next").click();
    } else {
        lab.get("choice-A").click();
        if has(lab, "came") {
            lab.get("lesson-next").click();
        }
    }
    lab.wait_until(&format!("{place}: the answer is told"), || lab.browser.find(".l-ask.answered").is_some());
    lab.wait_until(&format!("{place}: and explained"), || {
        lab.browser.eval("return document.querySelector('.l-ask.answered')?.innerText.length > 25") == true
    });
}

/// Goes on to the next step, and does not wait until the run is there.
fn go_on(lab: &Lab, from: &str) {
    let step = || lab.get("lesson-step").text();
    let label = || lab.get("lesson-next").text();
    let before = label();
    lab.get("lesson-next").click();
    lab.wait_until(&format!("it goes on after {from}"), || step() != from || label() != before);
    // Look and click in one go: if the run got there in between, the click would lead a step too far. Texts may lag a
    // tenth of a second behind; a resize brings them up to date.
    lab.browser.eval_async(&format!(
        "const part = name => document.querySelector(`[data-testid='lesson-${{name}}']`);
         dispatchEvent(new Event('resize'));
         await null;
         if (part('step').textContent.match(/\\d+/)[0] === '{from}'.match(/\\d+/)[0]) part('next').click()"
    ));
    lab.wait_until(&format!("the step after {from}"), || step() != from);
}

fn take(lang: &str, which: impl Fn(&str) -> bool) {
    let lab = Lab::open(&format!("?lang={lang}"), DESKTOP);
    lab.get("course-open").click();
    lab.get("course").wait();
    let chapters = lab.browser.eval(
        "return [...document.querySelectorAll(\"[data-testid^='chapter-']\")].map(e => e.dataset.testid.slice(8))",
    );
    let chapters: Vec<&str> = chapters.as_array().expect("a list").iter().filter_map(|name| name.as_str()).collect();
    assert!(chapters.len() >= 13, "{chapters:?}");
    for (place, name) in (0..).zip(chapters).filter(|(_, name)| which(name)) {
        if !has_turn(lang, place) && !name.ends_with("challenges") {
            continue;
        }
        lab.visit(&format!("?lang={lang}&lesson={name}"));
        lab.get("lesson-step").wait();
        let steps = lab.browser.eval("return document.querySelector(\"[data-testid='lesson-step']\").innerText");
        let steps = steps.as_str().and_then(|text| text.rsplit(|c: char| !c.is_ascii_digit()).find_map(number));
        for at in 1..=steps.expect("a number") as u32 {
            let step = lab.get("lesson-step").text();
            let place = format!("{name}, {step}");
            println!("{lang}: {place}");
            assert_eq!(number(step.trim_start_matches(|c: char| !c.is_ascii_digit())), Some(f64::from(at)), "{place}");
            assert!(lab.get("lesson-text").text().chars().count() > 20, "{place}: it says something");
            answer(&lab, &place, has_turn(lang, at));
            if f64::from(at) < steps.expect("a number") {
                go_on(&lab, &step);
            }
        }
    }
    lab.close();
}

#[test]
fn the_course_is_taken_in_english() {
    take("en", |name| !name.starts_with("outage-"));
}

#[test]
fn the_course_is_taken_in_chinese() {
    take("zh", |name| !name.starts_with("outage-"));
}

#[test]
fn the_famous_outages_are_taken_in_both_languages() {
    for lang in ["en", "zh"] {
        take(lang, |name| name.starts_with("outage-"));
    }
}
