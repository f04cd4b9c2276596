//! The catalog of built-in scenarios in `assets/questions.json`, grouped by question and in suggested viewing order.

use std::sync::OnceLock;

use ha_lab_engine::scenario::{Scenario, Text};
use serde::Deserialize;

/// A question with the scenarios that answer it.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Question {
    /// The question, as a visitor would ask it.
    pub ask: Text,
    /// The scenarios, easiest first.
    pub scenarios: Vec<CatalogEntry>,
}

/// A scenario in the catalog.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CatalogEntry {
    /// The name of the built-in scenario.
    pub name: String,
    /// The difficulty, from 1 (beginner) to 3.
    pub level: u8,
    /// Search keywords: symptoms, products and synonyms.
    pub words: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    questions: Vec<Question>,
}

/// Returns all questions.
///
/// # Panics
///
/// Panics if the embedded file is invalid, which a test rules out.
pub fn questions() -> &'static [Question] {
    static QUESTIONS: OnceLock<Vec<Question>> = OnceLock::new();
    QUESTIONS.get_or_init(|| read(include_str!("../../../../assets/questions.json")))
}

/// Returns all questions, without their scenarios' keywords. Only the search needs those, and it isn't in the page's first load.
pub fn outline() -> &'static [Question] {
    static QUESTIONS: OnceLock<Vec<Question>> = OnceLock::new();
    QUESTIONS.get_or_init(|| read(include_str!(concat!(env!("OUT_DIR"), "/outline.json"))))
}

fn read(text: &str) -> Vec<Question> {
    ha_lab_engine::scenario::read_back::<File>(text).expect("assets/questions.json is well formed").questions
}

/// Returns the scenario to watch next, or `None` after the last one.
pub fn next(name: &str) -> Option<&'static str> {
    let entries = outline().iter().flat_map(|question| &question.scenarios);
    entries.skip_while(|entry| entry.name != name).nth(1).map(|entry| &*entry.name)
}

/// Returns the playback time of a scenario in minutes.
pub fn minutes(scenario: &Scenario) -> u64 {
    let seconds = scenario.until_us / 1_000 / u64::from(scenario.view.speed_permille.max(1));
    seconds.saturating_sub(15).div_ceil(60).max(1)
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{parse, presets};

    use super::*;

    fn entries() -> impl Iterator<Item = &'static CatalogEntry> {
        questions().iter().flat_map(|question| &question.scenarios)
    }

    #[test]
    fn every_built_in_scenario_is_in_the_catalog_once() {
        let mut listed: Vec<&str> = entries().map(|entry| &*entry.name).collect();
        let mut built_in: Vec<&str> = presets().iter().map(|preset| preset.name).collect();
        listed.sort_unstable();
        built_in.sort_unstable();
        assert_eq!(listed, built_in, "assets/questions.json lists each built-in scenario once");
        for entry in entries() {
            assert!((1..=3).contains(&entry.level), "{}: level {}", entry.name, entry.level);
            let is_chinese = |word: &str| word.chars().any(|letter| letter >= '\u{4e00}');
            let (zh, en): (Vec<_>, Vec<_>) = entry.words.split(';').partition(|word| is_chinese(word));
            assert!(!zh.is_empty() && !en.is_empty(), "{}: words in both languages", entry.name);
        }
        assert!(outline().iter().flat_map(|question| &question.scenarios).all(|entry| entry.words.is_empty()));
        for question in questions() {
            assert!(question.ask.en.ends_with('?') && question.ask.zh.ends_with('？'), "{}", question.ask.en);
        }
    }

    #[test]
    fn following_next_visits_every_scenario() {
        let first = &*questions()[0].scenarios[0].name;
        assert_eq!(std::iter::successors(Some(first), |name| next(name)).count(), presets().len());
        assert_eq!(next("split-brain"), Some("split-brain-prevented"));
    }

    #[test]
    fn minutes_are_playback_time() {
        let minutes_of = |name| minutes(&parse(ha_lab_engine::scenario::preset(name).unwrap().json).unwrap());
        assert_eq!(["crash", "pool-crash", "random-failures"].map(minutes_of), [1, 1, 2]);
    }
}
