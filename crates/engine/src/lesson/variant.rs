//! Variants of a challenge: the same task with other numbers, so that students need different answers.

use ha_lab_systems::sort;
use serde_json::{Map, Value};

use super::{Assertion, Challenge, Condition, SolvingSettings, Step, Student};
use crate::scenario::timings::set;
use crate::scenario::{Problems, Scenario, Text, parse, to_text, to_value};

/// The differences between a variant and the original challenge.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Variant {
    /// The scenario's fields that differ, by path.
    pub(super) set: Map<String, Value>,
    /// The goal, if it differs.
    pub(super) goal: Option<Assertion>,
    /// The numbers and phrases that differ in the step's text, the hints and the solution, each with its replacement.
    pub(super) replace: Vec<(String, String)>,
    /// The settings that solve it. Those of the original don't apply, because a variant is meant to need others.
    pub solved_by: SolvingSettings,
}

impl Variant {
    pub(super) fn scenario(&self, original: &Scenario) -> Result<Scenario, Problems> {
        let document =
            self.set.iter().fold(to_value(original), |document, (path, value)| set(&document, path, value.clone()));
        parse(&to_text(&document))
    }

    /// Makes the change from one goal of the original challenge to another in the variant's own goal. Values in which the variant
    /// differs from the original stay.
    pub fn follow_goal(&mut self, before: &Assertion, after: &Assertion) {
        let Some(goal) = &mut self.goal else { return };
        if goal.until == before.until {
            goal.until = after.until;
        }
        let metric = |fact: &Condition| if let Condition::Within(metric, _) = fact { Some(*metric) } else { None };
        let limits = |facts: &[Condition], fact: &Condition| facts.iter().any(|other| metric(other) == metric(fact));
        let mut facts = goal.facts.clone();
        facts.retain(|fact| {
            let is_changed = before.facts.contains(fact) && !after.facts.contains(fact);
            let is_dropped = limits(&before.facts, fact) && !limits(&after.facts, fact);
            !is_changed && !is_dropped
        });
        for fact in after.facts.iter().filter(|fact| !before.facts.contains(fact)) {
            if !limits(&facts, fact) {
                facts.push(*fact);
            }
        }
        sort::by_key(&mut facts, metric);
        // A variant without any condition couldn't be read again.
        if !facts.is_empty() {
            goal.facts = facts;
        }
    }

    /// Returns the replacements that apply to one of the texts. The others could give away a solution that was removed.
    pub(super) fn used_in<'a>(&'a self, texts: &'a [&Text]) -> impl Iterator<Item = &'a (String, String)> {
        self.replace.iter().filter(|(phrase, _)| {
            let mut translations = texts.iter().flat_map(|text| [&text.en, &text.zh]);
            translations.any(|text| text.match_indices(phrase.as_str()).any(|(at, _)| is_whole(text, at, phrase)))
        })
    }

    /// Makes all replacements in one pass, so that none applies to the result of another.
    fn reword(&self, text: &str) -> String {
        let (mut reworded, mut at) = (String::new(), 0);
        while let Some(next) = text[at..].chars().next() {
            let matching = self.replace.iter().filter(|(phrase, _)| is_whole(text, at, phrase));
            if let Some((phrase, replacement)) = matching.max_by_key(|(phrase, _)| phrase.len()) {
                reworded.push_str(replacement);
                at += phrase.len();
            } else {
                reworded.push(next);
                at += next.len_utf8();
            }
        }
        reworded
    }
}

/// Whether the text has the phrase at this offset, and not as a part of a longer number or word: `5` is not in `2.5` or `500`.
fn is_whole(text: &str, at: usize, phrase: &str) -> bool {
    let Some(after) = text[at..].strip_prefix(phrase).filter(|_| !phrase.is_empty()) else { return false };
    let continues = |edge: Option<char>, next: Option<char>, beyond: Option<char>| match (edge, next) {
        (Some('0'..='9'), Some('.')) => beyond.is_some_and(|ch| ch.is_ascii_digit()),
        (Some('0'..='9'), Some(next)) => next.is_ascii_digit(),
        (Some(edge), Some(next)) => edge.is_ascii_alphabetic() && next.is_ascii_alphabetic(),
        _ => false,
    };
    let (mut before, mut after) = (text[..at].chars().rev(), after.chars());
    !continues(phrase.chars().next(), before.next(), before.next())
        && !continues(phrase.chars().next_back(), after.next(), after.next())
}

impl Step {
    /// Returns the number of the student's variant of this step's challenge, or `None` for the original.
    pub fn variant_of(&self, student: &Student) -> Option<usize> {
        student.variant(self.challenge.as_ref()?.variants.len())
    }

    /// Returns the step with the scenario, goal and texts of a variant, counted from 1. Any other number gives the original.
    #[must_use]
    pub fn in_variant(&self, number: Option<usize>) -> Self {
        number.and_then(|number| self.apply(number.checked_sub(1)?)).unwrap_or_else(|| self.clone())
    }

    fn apply(&self, index: usize) -> Option<Self> {
        let original = self.challenge.as_ref()?;
        let variant = original.variants.get(index)?;
        let reword = |text: &Text| Text { en: variant.reword(&text.en), zh: variant.reword(&text.zh) };
        let challenge = Challenge {
            goal: variant.goal.as_ref().unwrap_or(&original.goal).clone(),
            hints: original.hints.iter().map(reword).collect(),
            solution: reword(&original.solution),
            solved_by: variant.solved_by.clone(),
            variants: Vec::new(),
            ..original.clone()
        };
        let mut step = Self { text: reword(&self.text), challenge: Some(challenge), ..self.clone() };
        step.snapshot.session.scenario = variant.scenario(&self.snapshot.session.scenario).ok()?;
        step.snapshot.hash = None;
        Some(step)
    }
}

#[cfg(test)]
mod tests {
    use super::super::Lesson;
    use super::*;

    const LESSON: &str = r#"{ "lesson": 2, "steps": [{
        "moment": { "scenario": "crash", "at": "1s" },
        "text": { "en": "At 5s, not 2.5 or 500. Wait 9.", "zh": "第5秒" },
        "challenge": {
            "goal": { "until": "30s", "outages": 0 }, "free": ["router"], "solution": { "en": "Use 77." },
            "variants": [
                { "set": { "faults.scheduled[0].at_us": 9000000 }, "replace": { "5": "9", "77": "88", "9": "13" } },
                { "goal": { "until": "40s", "outages": 0 } }
            ]
        }
    }]}"#;

    #[test]
    fn a_variant_changes_the_scenario_the_goal_and_whole_numbers() {
        let step = &Lesson::parse(LESSON).unwrap().steps[0];
        let [first, second] = [1, 2].map(|number| step.in_variant(Some(number)));
        assert_eq!(first.snapshot.session.scenario.faults.scheduled[0].at_us, Some(9_000_000));
        assert_eq!((&*first.text.en, &*first.text.zh), ("At 9s, not 2.5 or 500. Wait 13.", "第9秒"));
        assert_eq!(first.challenge.unwrap().solution.en, "Use 88.");
        assert_eq!(second.challenge.unwrap().goal.until.unwrap().us(), 40_000_000);
        assert_eq!([None, Some(0), Some(3)].map(|number| step.in_variant(number) == *step), [true; 3]);
        assert_eq!(step.variant_of(&Student::new("", "13")), Some(2));
    }

    #[test]
    fn variants_are_saved_without_the_numbers_of_a_removed_solution() {
        let mut lesson = Lesson::parse(LESSON).unwrap();
        assert_eq!(Lesson::parse(&lesson.to_json()).unwrap(), lesson);
        lesson.steps[0].challenge.as_mut().unwrap().solution = Text::default();
        assert!(lesson.to_json().contains("\"13\"") && !lesson.to_json().contains("88"));
    }

    #[test]
    fn an_invalid_variant_is_reported_at_its_path() {
        for (valid, invalid, path) in [
            ("9000000", "\"soon\"", "variants[0].set"),
            ("\"88\"", "88", "variants[0].replace"),
            ("\"40s\", \"outages\": 0", "\"40s\"", "variants[1]"),
            ("\"variants\": [", "\"variants\": [{}, {}, {},", "variants"),
        ] {
            let problems = Lesson::parse(&LESSON.replace(valid, invalid)).unwrap_err().to_string();
            assert!(problems.contains(&format!("steps[0].challenge.{path}")), "{problems}");
        }
    }
}
