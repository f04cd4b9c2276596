//! Fuzz tests of links and lessons. Any input yields either a runnable document or a short, printable error, and never
//! a panic.
//!
//! Each seed generates a thousand inputs: random bytes, and valid links and lessons with a few mutations. `./dev prove`
//! tries ten million.

use std::fmt::Display;

use ha_lab_engine::lesson::Lesson;
use ha_lab_engine::scenario::{parse, presets};
use ha_lab_engine::snapshot::{MAX_TIME_US, Snapshot};
use ha_lab_sim::{Domain, Rng};
use ha_lab_test_support::sampling::{on_all_cores, sample_or, seeds};

/// Inputs per seed.
const INPUTS: u64 = 1_000;
/// The longest error message, in bytes: fifty problems, each with the found value and the names of all built-in
/// scenarios.
const MAX_MESSAGE_BYTES: usize = 100_000;

/// Fragments to splice into valid input.
const FRAGMENTS: [&str; 28] = [
    "{",
    "}",
    "[",
    "]",
    "\"",
    ",",
    ":",
    "null",
    "true",
    "-1",
    "1e999",
    "18446744073709551616",
    "9007199254740993",
    "0.5",
    "\\u0000",
    "\\ud800",
    "<script>alert(1)</script>",
    "\u{1b}[31m",
    "\u{202e}",
    "\u{0}",
    "master",
    "{\"node\": 255}",
    "\"at\": 1e15,",
    "\"lesson\": 2,",
    "\"moment\": {},",
    "\"but\": [[[[]]]],",
    "\"did\": [[0, \"heal\"]],",
    "\"until\": \"9999999h\",",
];

fn pick<'a, T: ?Sized>(rng: &mut Rng, choices: &[&'a T]) -> &'a T {
    choices[rng.below(choices.len() as u64) as usize]
}

/// Mutates a text in one to five places.
fn mutate(rng: &mut Rng, text: &str) -> String {
    let mut chars: Vec<char> = text.chars().collect();
    for _ in 0..=rng.below(4) {
        let from = rng.below(chars.len() as u64 + 1) as usize;
        let to = (from + rng.below(12) as usize).min(chars.len());
        match rng.below(5) {
            0 => drop(chars.drain(from..to)),
            1 => drop(chars.splice(from..to, pick(rng, &FRAGMENTS).chars())),
            2 => drop(chars.splice(from..from, pick(rng, &FRAGMENTS).chars())),
            3 => {
                let copy = chars[from..to].to_vec();
                chars.splice(from..from, copy);
            }
            _ => {
                if let Some(ch) = chars.get_mut(from) {
                    *ch = char::from(rng.below(128) as u8);
                }
            }
        }
    }
    chars.into_iter().collect()
}

fn random_text(rng: &mut Rng) -> String {
    let bytes: Vec<u8> = (0..rng.below(200)).map(|_| rng.below(256) as u8).collect();
    String::from_utf8_lossy(&bytes).into_owned()
}

/// Asserts that a message is short and has no control characters.
fn assert_printable(message: &impl Display, input: &str) {
    let message = message.to_string();
    assert!(!message.is_empty() && message.len() < MAX_MESSAGE_BYTES, "{} bytes for {input:?}", message.len());
    assert!(!message.contains(|ch: char| ch.is_control() && ch != '\n'), "{message:?} for {input:?}");
}

fn check_snapshot(read: Result<Snapshot, ha_lab_engine::snapshot::SnapshotError>, input: &str) {
    match read {
        Ok(snapshot) => {
            assert!(snapshot.session.now.us() <= MAX_TIME_US);
            assert_eq!(Snapshot::from_text(&snapshot.to_text()).as_ref(), Ok(&snapshot), "{input:?}");
        }
        Err(error) => {
            assert_printable(&error, input);
            assert_printable(&error.problems("\"…\"".to_owned()), input);
        }
    }
}

fn check_lesson(text: &str) {
    match Lesson::parse(text) {
        Ok(lesson) => assert_eq!(Lesson::parse(&lesson.to_json()), Ok(lesson), "{text}"),
        Err(problems) => assert_printable(&problems, text),
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn any_input_yields_a_document_or_a_clear_error() {
    let good = Snapshot::from_link(include_str!("../../../../tests/data/link.txt")).expect("a link");
    let (link, text) = (good.to_link(), good.to_text());
    let lesson_json = r#"{"lesson": 1, "title": {"en": "x"}, "steps": [{"moment": {"scenario": "crash", "at": "12s"},
        "question": {"ask": {"en": "?"}, "choices": [{"text": {"en": "a"}, "right": true}, {"text": {"en": "b"}}]},
        "claim": {"until": "30s", "master": "A", "failovers": {"at_least": 1}, "availability": {"at_most": "99%"}}}]}"#;
    on_all_cores(seeds(sample_or(25, 250)), |seed| {
        let mut rng = Rng::keyed(seed, Domain::Schedule, 0x1e55, 0);
        for _ in 0..INPUTS {
            match rng.below(100) {
                0..40 => {
                    let bytes = random_text(&mut rng);
                    check_snapshot(Snapshot::from_link(&bytes), &bytes);
                    check_snapshot(Snapshot::from_text(&bytes), &bytes);
                    check_lesson(&bytes);
                }
                40..75 => {
                    let changed = mutate(&mut rng, &link);
                    check_snapshot(Snapshot::from_link(&changed), &changed);
                }
                75..90 => {
                    let changed = mutate(&mut rng, &text);
                    check_snapshot(Snapshot::from_text(&changed), &changed);
                }
                _ => check_lesson(&mutate(&mut rng, lesson_json)),
            }
        }
    });
}

#[test]
fn every_accepted_document_runs_without_a_panic() {
    on_all_cores(seeds(sample_or(10, 40)), |seed| {
        let mut rng = Rng::keyed(seed, Domain::Schedule, 0x1e56, 0);
        let preset = &presets()[rng.below(presets().len() as u64) as usize];
        let player = ha_lab_engine::player::Player::new(parse(preset.json).expect("valid"));
        let text = Snapshot::of(&player).to_text().replacen('{', r#"{"but": {"clients": {"sites": [2]}},"#, 1);
        for _ in 0..50 {
            let changed = mutate(&mut rng, &text);
            if let Ok(snapshot) = Snapshot::from_text(&changed) {
                let (mut player, _) = snapshot.session.resume();
                player.seek(ha_lab_sim::SimTime::from_us(300_000));
            }
        }
    });
}
