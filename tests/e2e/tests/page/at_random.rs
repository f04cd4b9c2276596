//! A monkey test: random clicks, keys, drags and resizes. The page must not crash, overflow, clip content or lose typed
//! text.
//!
//! The test controls the page's clock, so a seed is reproducible: `HALAB_SEED=7 ./dev e2e at_random`.
//! `./dev prove at_random` tries many seeds, and `HALAB_MINUTES=60` continues from the given seed for an hour.

use std::time::{Duration, Instant};

use ha_lab_browser::key;
use ha_lab_e2e::{Lab, Size};
use ha_lab_test_support::sampling::{is_full_size, sample_or, seeds};
use serde_json::{Value, json};

const STEPS: u32 = 60;
/// The number of steps in `./dev ci`, unless it replays a seed.
const SAMPLE_STEPS: u32 = 25;

const SIZES: [(u32, u32); 9] = [
    (1280, 720),
    (1280, 720),
    (1920, 1080),
    // 1280 × 720 at a zoom of 125, 150 and 200%, an embedded frame, and two phones.
    (1024, 576),
    (853, 480),
    (640, 360),
    (800, 450),
    (375, 812),
    (360, 640),
];
const KEYS: [&str; 30] = [
    key::SPACE,
    key::SPACE,
    "p",
    key::LEFT,
    key::RIGHT,
    ".",
    ",",
    key::HOME,
    key::END,
    "u",
    "U",
    "r",
    "R",
    "1",
    "2",
    "3",
    "k",
    "f",
    "m",
    "c",
    "n",
    "o",
    "s",
    "g",
    "v",
    "l",
    "t",
    "?",
    key::ESCAPE,
    key::TAB,
];
const TEXTS: [&str; 16] = [
    "",
    "0",
    "-1",
    "7",
    "1e3",
    "99.9 %",
    "10 days",
    "1,5",
    "１２",
    "abc",
    "99999999999999999999",
    "0.000000001",
    "∞",
    "{",
    "<b>",
    "🙂",
];
/// Clickable controls. File inputs and download links are left out.
const BUTTONS: &str = "button, a[href^='#'], summary";
const FIELDS: &str = "input[type='text']:not([readonly]), textarea";

/// A deterministic random number generator (`SplitMix64`).
pub struct Rng(pub u64);

impl Rng {
    pub fn below(&mut self, n: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ z >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ z >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
        ((z ^ z >> 31) % n as u64) as usize
    }

    pub fn pick<T: Copy>(&mut self, all: &[T]) -> T {
        all[self.below(all.len())]
    }
}

fn number(name: &str) -> Option<u64> {
    std::env::var(name).ok()?.parse().ok()
}

#[test]
fn random_input_causes_no_error_overflow_or_lost_text() {
    let end = number("HALAB_MINUTES").map(|minutes| Instant::now() + Duration::from_mins(minutes));
    let mut seeds = seeds(sample_or(1, 3));
    if end.is_some() {
        seeds.end = u64::MAX;
    }
    let mut failed = Vec::new();
    for seed in seeds.take_while(|_| end.is_none_or(|end| Instant::now() < end)) {
        let problems = visit(seed).err();
        println!("seed {seed}: {}", problems.as_deref().unwrap_or("ok"));
        failed.extend(problems);
    }
    assert!(failed.is_empty(), "{}", failed.join("\n\n"));
}

/// Runs one random visit. An error describes the problem and the last steps.
fn visit(seed: u64) -> Result<(), String> {
    let mut rng = Rng(seed);
    let (width, height) = rng.pick(&SIZES);
    let lab = Lab::start(Size { width, height });
    lab.before_each_page(include_str!("at_random.js"));
    let (language, theme) = (rng.pick(&["en", "zh"]), rng.pick(&["light", "dark"]));
    lab.visit(&format!("?lang={language}&theme={theme}"));
    let mut history = vec![format!("{width} × {height}, {language}, {theme}")];
    play(&lab, 2, 16);
    // Restart the run, so that the load time doesn't matter.
    lab.browser.press(&["r"]);
    let is_sample = !is_full_size() && number("HALAB_SEED").is_none() && number("HALAB_MINUTES").is_none();
    for _ in 0..if is_sample { SAMPLE_STEPS } else { STEPS } {
        let (description, typed) = step(&lab, &mut rng);
        history.push(description);
        play(&lab, 8, 40);
        let mut problems: Vec<String> = lab.browser.errors();
        let reported = lab.browser.eval("return random.problems()");
        problems.extend(
            reported.as_array().into_iter().flatten().map(|problem| problem.as_str().unwrap_or_default().to_owned()),
        );
        if let Some(typed) = typed {
            let actual = lab.browser.eval("return document.activeElement.value ?? null");
            if actual != typed.as_str() {
                problems.push(format!("{typed:?} was typed, but the field has {actual}"));
            }
        }
        if !problems.is_empty() {
            let screenshot = lab.shot(&format!("at-random-{seed}"));
            let last = history.len().saturating_sub(12);
            return Err(format!(
                "{}\n  after {} steps, the last of them:\n    {}\n  picture: {}\n  again: HALAB_SEED={seed} ./dev e2e at_random",
                problems.join("\n"),
                history.len() - 1,
                history[last..].join("\n    "),
                screenshot.display()
            ));
        }
    }
    Ok(())
}

fn play(lab: &Lab, frames: u32, ms: u32) {
    lab.browser.eval_async(&format!("await random.play({frames}, {ms})"));
}

/// Does one random action. Returns its description and any typed text.
fn step(lab: &Lab, rng: &mut Rng) -> (String, Option<String>) {
    let pick = rng.below(1 << 20);
    let control = |css: &str| lab.browser.eval(&format!("return random.control({}, {pick})", json!(css)));
    let named =
        |description: &str, control: &Value| format!("{description} {}", control["name"].as_str().unwrap_or("nothing"));
    match rng.below(20) {
        0..10 => {
            let button = control(BUTTONS);
            click(lab, &button);
            (named("click", &button), None)
        }
        10 | 11 => {
            let list = control("select");
            let index = rng.below(list["options"].as_u64().unwrap_or(1) as usize);
            click_in(
                lab,
                &list,
                &format!("e.selectedIndex = {index}; e.dispatchEvent(new Event('change', {{bubbles: true}}))"),
            );
            (named(&format!("choose number {index} of"), &list), None)
        }
        12..15 => {
            let field = control(FIELDS);
            if field.is_null() {
                return ("find nothing to type into".into(), None);
            }
            let text = rng.pick(&TEXTS);
            click(lab, &field);
            lab.browser.press(&[&format!("{}a", key::CONTROL), "\u{e017}"]);
            let letters: Vec<String> = text.chars().map(String::from).collect();
            lab.browser.press(&letters.iter().map(String::as_str).collect::<Vec<_>>());
            (named(&format!("type {text:?} into"), &field), Some(text.to_owned()))
        }
        15 | 16 => {
            let pressed = rng.pick(&KEYS);
            lab.browser.press(&[pressed]);
            (format!("press {pressed:?}"), None)
        }
        17 => {
            let share = rng.below(100) as f64 / 100.0;
            if let Some(timeline) =
                lab.browser.find("dialog[open]").is_none().then(|| lab.browser.find("#ribbon")).flatten()
            {
                lab.browser.drag(&timeline, 0.5, share);
            }
            (format!("drag the playhead to {share}"), None)
        }
        18 => {
            let (width, height) = rng.pick(&SIZES);
            lab.browser.resize(width, height);
            lab.browser.eval_async("await random.fitted()");
            (format!("resize to {width} × {height}"), None)
        }
        _ => {
            let seconds = 1 + rng.below(8) as u32;
            play(lab, seconds * 10, 100);
            (format!("wait {seconds} s"), None)
        }
    }
}

fn click(lab: &Lab, control: &Value) {
    let (Some(x), Some(y)) = (control["x"].as_f64(), control["y"].as_f64()) else { return };
    lab.browser.click_at(x, y);
}

/// A `<select>` opens outside the page, so the choice is made by script.
fn click_in(lab: &Lab, control: &Value, code: &str) {
    let (Some(x), Some(y)) = (control["x"].as_f64(), control["y"].as_f64()) else { return };
    lab.browser.eval(&format!("const e = document.elementFromPoint({x}, {y}).closest('select'); if (e) {{ {code} }}"));
}
