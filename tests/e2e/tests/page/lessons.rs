//! Lessons: playing, presenting in two windows, polls and printing.

use ha_lab_browser::key;
use ha_lab_e2e::{DESKTOP, Lab, PHONE, Size};
use ha_lab_test_support::sampling::sample_every;
use serde_json::{Value, json};

#[test]
fn a_lesson_beside_the_stage_is_accessible_and_follows_a_clicker() {
    let lab = Lab::open("?lang=en&details=1&lesson=who-may-write&step=3", DESKTOP);
    lab.get("lesson").wait();
    lab.wait_until("the step is shown", || (lab.clock() - 20.0).abs() < 0.001);
    lab.assert_in_view(&["lesson-back", "lesson-next", "lesson-text", "play"]);
    lab.assert_accessible("a lesson beside the stage");
    lab.browser.press(&[key::PAGE_UP]);
    lab.get("question").wait();
    lab.close();
}

#[test]
fn a_lesson_fits_a_phone() {
    let lab = Lab::open_simple("?lang=zh&lesson=who-may-write&step=2", PHONE);
    lab.get("question").wait();
    lab.assert_fits_the_width();
    lab.assert_in_view(&["lesson-back", "lesson-next", "choice-A", "stage"]);
    lab.close();
}

#[test]
#[ignore = "slow; ./dev prove runs it"]
fn two_windows_show_the_same_trace_after_a_kill_and_a_reload() {
    let lab = Lab::open("?lang=en&lesson=who-may-write", DESKTOP);
    lab.get("teach").click();
    lab.get("lesson-present").click();
    lab.get("hall").wait();
    let windows = || {
        let all = lab.browser.command("GET", "/window/handles", &Value::Null).expect("there are windows");
        all.as_array().cloned().unwrap_or_default()
    };
    lab.wait_until("the lecturer's window", || windows().len() == 2);
    let (audience, windows) =
        (lab.browser.command("GET", "/window", &Value::Null).expect("the current window"), windows());
    let speaker = windows.iter().find(|window| **window != audience).expect("the speaker's window").clone();
    let go_to = |window: &Value| {
        lab.browser.command("POST", "/window", &json!({ "handle": window })).expect("the window is open")
    };
    let assert_in_sync = |description: &str| {
        go_to(&speaker);
        lab.pause();
        lab.wait_until(description, || lab.get("hall-state").attribute("data-same").as_deref() == Some("true"));
        let hash = lab.get("hash").attribute("data-hash");
        go_to(&audience);
        assert_eq!(lab.get("hash").attribute("data-hash"), hash, "{description}");
    };

    go_to(&speaker);
    lab.get("all-controls").click();
    lab.get("play").wait();
    assert!(lab.get("notes").text().contains("two groups of clients"));
    assert!(lab.get("up-next").text().contains("What will node B do?"));
    assert_in_sync("both are at the first step");
    go_to(&speaker);
    lab.get(&format!("kill-{}", lab.master())).click();
    lab.get("play").click();
    let before = lab.clock();
    lab.wait_until("the clock advances", || lab.clock() > before + 2.0);
    assert_in_sync("both have seen the same kill");
    lab.visit("?lang=en");
    lab.get("hall").wait();
    assert_in_sync("the audience window has caught up after a reload");

    lab.browser.press(&[key::PAGE_DOWN]);
    lab.get("question").wait();
    go_to(&speaker);
    lab.get("question").wait();
    for (choice, votes) in [("A", "10"), ("B", "9"), ("C", "1")] {
        lab.get(&format!("hands-{choice}")).type_text(votes);
    }
    assert!(lab.get("advice").text().contains("neighbours"), "half of them are right");
    lab.get("vote-again").click();
    lab.get("hands-A").type_text("20");
    go_to(&audience);
    lab.wait_until("both polls are shown", || {
        lab.get("bar-0-A").text().contains("50 %") && lab.get("bar-1-A").text().contains("100 %")
    });
    assert!(lab.browser.find("[data-testid='why-A']").is_none(), "the answer is not revealed yet");
    go_to(&speaker);
    lab.get("lesson-next").click();
    go_to(&audience);
    lab.get("why-A").wait();
    lab.close();
}

#[test]
fn the_voting_page_loads_no_webassembly() {
    let lab = Lab::start(PHONE);
    lab.browser.goto(&format!("{}?vote", lab.url()));
    lab.css("nav a[href='#c']").click();
    lab.css("body > a#c").wait();
    let fetched =
        lab.browser.eval("return performance.getEntriesByType('resource').filter(e => e.name.includes('wasm')).length");
    assert_eq!(fetched, 0);
    lab.css("body > a#c").click();
    lab.css("nav").wait();
    lab.close();
}

#[test]
fn the_students_handout_omits_the_answers() {
    let lab = Lab::open("?lang=en&lesson=who-may-write", DESKTOP);
    lab.get("teach").click();
    lab.get("lesson-print").click();
    let handout = || lab.get("hand-out").text();
    assert!(handout().contains("What will node B do?") && !handout().contains("It decides alone"));
    lab.wait_until("the links follow the pictures", || handout().contains("?lesson=who-may-write&step=2"));
    assert_eq!(lab.browser.find_all(".p-cards img").len(), 5);
    assert!(lab.get("hand-out-student").text().contains("Student number"));
    lab.get("hand-out-lecturer").click();
    lab.wait_until("the answers", || handout().contains("It decides alone"));
    lab.assert_accessible("a lesson on paper");
    lab.get("hand-out-close").click();
    lab.get("stage").wait();
    lab.close();
}

/// Lists the texts on the stage that are smaller than 24 pixels or clipped.
const ILLEGIBLE: &str = "
    const picture = document.querySelector('.picture'), found = new Set();
    const scale = picture.getBoundingClientRect().width / picture.offsetWidth;
    const texts = document.createTreeWalker(picture, NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) {
        const word = texts.currentNode.textContent.trim(), of = texts.currentNode.parentElement;
        const range = document.createRange();
        range.selectNodeContents(texts.currentNode);
        const place = range.getBoundingClientRect();
        if (!word || place.width < 2 || of.closest('.sr')) continue;
        const size = parseFloat(getComputedStyle(of).fontSize) * scale;
        if (size < 23.9) found.add(`${word}: ${size.toFixed(1)} px`);
        for (let box = of; box !== picture; box = box.parentElement) {
            const room = box.getBoundingClientRect();
            if (getComputedStyle(box).overflow === 'visible') continue;
            if (place.top >= room.bottom - 1) break; // left out, as a whole
            if (place.right > room.right + 2 || place.bottom > room.bottom + 5) found.add(`${word}: cut off`);
        }
    }
    return [...found].join(', ');";

#[test]
fn all_text_in_the_audience_window_is_large_and_unclipped() {
    let lab = Lab::start(Size { width: 1920, height: 1080 });
    let scenarios = ["crash", "redis-sentinel", "worker-crash", "majority-loss", "shared-storage", "herd-effect"];
    let cases = scenarios.into_iter().flat_map(|scenario| [(scenario, "en"), (scenario, "zh")]);
    for (scenario, lang) in sample_every(5, cases) {
        lab.visit(&format!("?lang={lang}&scenario={scenario}&at=14s&hall=last-row"));
        lab.get("hall").wait();
        lab.wait_until("the start time is reached", || lab.get("hall").text().contains("00:14"));
        assert!(lab.get("hall-tale").text().chars().count() > 5, "{scenario}, {lang}: the summary is shown");
        let illegible = lab.browser.eval(ILLEGIBLE);
        assert_eq!(illegible, "", "{scenario}, {lang}");
    }
    lab.close();
}
