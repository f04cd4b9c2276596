//! Checks the numbers in a step's text against a model or a run, as its `theory`, `claims` and `log` blocks declare.

use std::collections::BTreeMap;

use ha_lab_engine::lesson::{Lesson, Step, TextCheckKind, VERSION};
use ha_lab_sim::Event;
use ha_lab_systems::ha::Ha;
use ha_lab_text::inspector::log::quoted;
use ha_lab_text::lesson::{check, text_check as i18n};
use ha_lab_text::{Lang, Names, clock};
use serde::Deserialize;
use serde_json::{Value, json};

use super::Results;

/// Whether each assertion of a block holds, with a message; or the reason why the block is invalid.
type Outcome = Result<Results, String>;

/// Checks the `theory` blocks.
pub fn of_models(step: &Step, lang: Lang) -> Vec<(&'static str, Results)> {
    each(step, lang, |kind, block| (kind == TextCheckKind::Theory).then(|| check_theory(block, step, lang)))
}

/// Checks the `claims` and `log` blocks.
pub fn of_runs(step: &Step, lang: Lang, stop: &dyn Fn() -> bool) -> Vec<(&'static str, Results)> {
    each(step, lang, |kind, block| match kind {
        TextCheckKind::Theory => None,
        TextCheckKind::Claims => Some(check_claims(block, step, lang, stop)),
        TextCheckKind::Log => Some(check_log(block, step, lang, stop)),
    })
}

fn each(
    step: &Step,
    lang: Lang,
    check: impl Fn(TextCheckKind, &str) -> Option<Outcome>,
) -> Vec<(&'static str, Results)> {
    let outcomes = step.text_checks.iter().filter_map(|it| Some((it.kind.name(), check(it.kind, &it.block())?)));
    outcomes
        .map(|(name, it)| (name, it.unwrap_or_else(|error| vec![(false, i18n::bad_block(lang, name, &error))])))
        .collect()
}

/// A `theory` block: a request for `halab theory`, and its outputs as the lesson quotes them.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Theory {
    family: String,
    params: Value,
    says: BTreeMap<String, String>,
}

/// Checks that a `theory` block has the calculated values, and that the text quotes them in each language.
fn check_theory(block: &str, step: &Step, lang: Lang) -> Outcome {
    /// More decimals than any float has.
    const DECIMALS: usize = 30;
    let Theory { family, params, says } = serde_json::from_str(block).map_err(|error| error.to_string())?;
    let request = json!([{ "family": family, "params": params }]).to_string();
    let answer = ha_lab_theory::answer(&request).map_err(|problems| i18n::model_problems(lang, &problems))?;
    let answer: Value = serde_json::from_str(&answer).map_err(|error| error.to_string())?;
    let (outputs, texts) = (&answer[0]["outputs"], step.texts());
    let en: Vec<&str> = texts.iter().map(|text| text.en.as_str()).collect();
    let zh: Vec<&str> = texts.iter().map(|text| text.zh.as_str()).collect();
    let mut results = Vec::new();
    for (name, quoted) in says {
        let value = outputs.get(&name).or_else(|| outputs["table"][0].get(&name)).and_then(Value::as_f64);
        let value = value.ok_or_else(|| i18n::no_output(lang, &name))?;
        let decimals = quoted.split_once('.').map_or(0, |(_, decimals)| decimals.len().min(DECIMALS));
        let value = format!("{value:.decimals$}");
        results.push((value == quoted, i18n::computed(lang, &name, &quoted, &value)));
        for (language, text) in [(Lang::En, en.join(" ")), (Lang::Zh, zh.join(" "))] {
            if !text.trim().is_empty() && !has_number(&text, &quoted) {
                results.push((false, i18n::unquoted(lang, language, &quoted)));
            }
        }
    }
    Ok(results)
}

/// Whether the text contains the number as a whole: 526 doesn't contain 5.
fn has_number(text: &str, number: &str) -> bool {
    let mut numbers = text.split(|c: char| !c.is_ascii_digit() && !".,".contains(c));
    numbers.any(|found| found.trim_matches(['.', ',']).replace(',', "") == number)
}

/// Checks a `claims` block: hidden steps that follow this one and make claims about other times.
fn check_claims(block: &str, step: &Step, lang: Lang, stop: &dyn Fn() -> bool) -> Outcome {
    let mut steps: Vec<Value> = serde_json::from_str(block).map_err(|error| error.to_string())?;
    steps.insert(0, json!({ "moment": step.snapshot.to_link() }));
    let lesson = Lesson::parse(&json!({ "lesson": VERSION, "steps": steps }).to_string());
    let mut results = Vec::new();
    for hidden_step in &lesson.map_err(|problems| ha_lab_text::problem_lines(lang, &problems))?.steps[1..] {
        let Some(result) = hidden_step.play(stop) else { break };
        let (at, scenario) = (clock(result.at.us()), &hidden_step.snapshot.session.scenario);
        results.extend(
            result.verdicts.iter().map(|it| (it.holds, i18n::claim_at(lang, &at, &check::claim(lang, it, scenario)))),
        );
    }
    Ok(results)
}

/// Checks a `log` block, which maps phrases of the English event log to all the seconds in which they occur.
///
/// The block is checked against the current or a released wording, whichever it matches better.
fn check_log(block: &str, step: &Step, lang: Lang, stop: &dyn Fn() -> bool) -> Outcome {
    let phrases: BTreeMap<String, Vec<u64>> = serde_json::from_str(block).map_err(|error| error.to_string())?;
    let (mut player, _) = step.snapshot.session.clone().resume();
    player.play(step.until(), stop);
    if player.key_events_are_cut() {
        return Err(i18n::texts(lang).log_is_cut.to_owned());
    }
    let names = Names::of_player(&player);
    let check = |message: fn(&Event<Ha>, &Names) -> String| {
        let log: Vec<_> = player.key_events().iter().map(|entry| (entry.at, message(&entry.event, &names))).collect();
        let check_phrase = |(phrase, expected): (&String, &Vec<u64>)| {
            let entries = log.iter().filter(|(_, message)| message.contains(phrase));
            let seconds: Vec<u64> = entries.map(|(at, _)| at.us() / 1_000_000).collect();
            (seconds == *expected, i18n::logged(lang, phrase, expected, &seconds))
        };
        phrases.iter().map(check_phrase).collect::<Vec<_>>()
    };
    let mut best = check(|event, names| ha_lab_text::event(Lang::En, event, names));
    for other in [check(quoted::with_counts), check(quoted::event)] {
        if failures(&other) < failures(&best) {
            best = other;
        }
    }
    Ok(best)
}

fn failures(results: &Results) -> usize {
    results.iter().filter(|(holds, _)| !holds).count()
}
