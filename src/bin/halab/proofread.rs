//! What `halab check` finds in the words of a lesson: links that lead nowhere, texts that one language lacks, and
//! figures that theory or a run contradicts.
//!
//! Figures stand in blocks of a lesson's prose that readers never see (`docs/lesson-format.md`). Nothing is fetched: an
//! address on the web is taken on trust.

use std::collections::{BTreeMap, BTreeSet};

use ha_lab_engine::lesson::{Lesson, Step, VERSION, built_in_lessons};
use ha_lab_engine::scenario::{Text, preset};
use ha_lab_engine::snapshot::Snapshot;
use ha_lab_study::Progress;
use ha_lab_text::lesson::{claimed, found};
use ha_lab_text::{self as i18n, Lang, Names};
use ha_lab_theory as theory;
use ha_lab_typed::{Wanted, read};
use ha_lab_view::lesson::chapters;
use serde::Deserialize;
use serde_json::{Value as Json, json};

const EN: Lang = Lang::En;
/// Parts of the page that a link can name.
const VIEWS: [&str; 3] = ["#numbers", "#evaluate", "#choose"];

/// One thing that was looked at.
pub struct Finding {
    /// In which step, from 1; none in the title and the notes on the whole.
    pub step: Option<usize>,
    /// `link`, `translation`, or the kind of a block.
    pub of: &'static str,
    pub said: String,
    pub holds: bool,
}

/// Whether each thing that a block says is so, with a sentence about it; or why the block cannot be read.
type Outcome = Result<Vec<(bool, String)>, String>;

/// What is wrong with links and translations. A lesson that is all in one language lacks no translation.
pub fn words(lesson: &Lesson) -> Vec<Finding> {
    let mut all = vec![(None, ("The title", &lesson.title)), (None, ("The introduction", &lesson.notes))];
    for (at, step) in lesson.steps.iter().enumerate() {
        all.extend(texts(step).into_iter().map(|text| (Some(at + 1), text)));
    }
    let has = |language: fn(&Text) -> &str| all.iter().any(|(_, (_, text))| !language(text).is_empty());
    let has_both = has(|text| &text.en) && has(|text| &text.zh);
    let mut findings = Vec::new();
    for (step, (what, text)) in all {
        let mut fault = |of, said| findings.push(Finding { step, of, said, holds: false });
        let (en, zh) = (links(&text.en), links(&text.zh));
        for to in en.union(&zh).filter(|to| !leads_somewhere(to)) {
            fault("link", format!("The link {to} leads nowhere."));
        }
        let lacking = |english: bool| if english { "English" } else { "Chinese" };
        if has_both && is_blank(&text.en) != is_blank(&text.zh) {
            fault("translation", format!("{what} is missing in {}.", lacking(is_blank(&text.en))));
        } else if has_both {
            for to in en.symmetric_difference(&zh) {
                fault("translation", format!("The link {to} is missing in {}.", lacking(zh.contains(to))));
            }
        }
    }
    findings
}

/// Nothing, or only a heading.
fn is_blank(text: &str) -> bool {
    text.lines().all(|line| line.trim().is_empty() || line.starts_with("## "))
}

/// All that a step says, each text with what to call it.
fn texts(step: &Step) -> Vec<(&'static str, &Text)> {
    let mut texts = vec![("The text", &step.text), ("The lecturer's note", &step.notes)];
    if let Some(question) = &step.question {
        texts.push(("The question", &question.ask));
        texts.extend(question.forecast.iter().map(|forecast| ("The explanation", &forecast.why)));
        for choice in &question.choices {
            texts.extend([("An answer", &choice.text), ("The reason for an answer", &choice.why)]);
        }
    }
    texts
}

/// Where the links of a text lead. In code, `calls[0](x)` is no link.
fn links(text: &str) -> BTreeSet<&str> {
    let words = text.lines().filter(|line| !line.starts_with("    ")).flat_map(|line| line.split('`').step_by(2));
    words.flat_map(|words| words.split("](").skip(1)).filter_map(|rest| Some(rest.split_once(')')?.0)).collect()
}

fn leads_somewhere(to: &str) -> bool {
    if to.starts_with("https://") || VIEWS.contains(&to) {
        return true;
    }
    if to.starts_with(['?', '#']) && to.contains("#m=") {
        return Snapshot::from_link(to).is_ok();
    }
    let Some(query) = to.strip_prefix('?') else { return false };
    let (query, view) = query.split_at(query.find('#').unwrap_or(query.len()));
    let field = |name: &str| query.split('&').find_map(|field| field.strip_prefix(name)?.strip_prefix('='));
    if let Some(name) = field("lesson") {
        let step = field("step").map_or(Some(1), |step| step.parse().ok());
        return step.zip(steps_of(name)).is_some_and(|(step, steps)| (1..=steps).contains(&step));
    }
    let is_time = |at: &str| read(&at.replace('+', " "), Wanted::Time { unit_us: 1_000_000 }).is_ok();
    match field("scenario") {
        Some(name) => preset(name).is_some() && field("at").is_none_or(is_time),
        None => query == "vote" || VIEWS.contains(&view),
    }
}

/// How many steps a chapter or a ready lesson has.
fn steps_of(name: &str) -> Option<usize> {
    let chapter = chapters().iter().find(|chapter| chapter.name == name).map(|chapter| chapter.steps);
    chapter.or_else(|| {
        Some(Lesson::parse(built_in_lessons().iter().find(|ready| ready.name == name)?.json).ok()?.steps.len())
    })
}

/// Computes and plays the blocks that the files of a lesson have in the step with this number.
pub fn figures(number: usize, step: &Step, files: &[String], progress: &Progress) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (kind, block) in files.iter().flat_map(|file| blocks(file, number)) {
        let (of, outcome) = match kind {
            "theory" => ("theory", computed(&block, step)),
            "claims" => ("claims", played(&block, step, progress)),
            "log" => ("log", logged(&block, step, progress)),
            _ => continue,
        };
        let all = outcome.unwrap_or_else(|why| vec![(false, format!("The {of} block cannot be used: {why}"))]);
        findings.extend(all.into_iter().map(|(holds, said)| Finding { step: Some(number), of, said, holds }));
    }
    findings
}

/// The fenced blocks of a step, each with its kind.
fn blocks(file: &str, number: usize) -> Vec<(&str, String)> {
    let (mut lines, mut step, mut blocks) = (file.trim_start_matches('\u{feff}').lines(), 0, Vec::new());
    while let Some(line) = lines.next() {
        step += usize::from(line.starts_with("## "));
        if let Some(kind) = line.strip_prefix("```") {
            let block: Vec<&str> = lines.by_ref().take_while(|line| !line.starts_with("```")).collect();
            blocks.extend((step == number).then(|| (kind.trim(), block.join("\n"))));
        }
    }
    blocks
}

/// A question for `halab theory`, and its outputs as the text has them.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Theory {
    family: String,
    params: Json,
    says: BTreeMap<String, String>,
}

fn computed(block: &str, step: &Step) -> Outcome {
    /// More decimals than any float has.
    const DECIMALS: usize = 30;
    let Theory { family, params, says } = serde_json::from_str(block).map_err(|why| why.to_string())?;
    let asked = json!([{ "family": family, "params": params }]).to_string();
    let answer =
        theory::answer(&asked).map_err(|all| all.iter().map(ToString::to_string).collect::<Vec<_>>().join("; "))?;
    let answer: Json = serde_json::from_str(&answer).map_err(|why| why.to_string())?;
    let (outputs, texts) = (&answer[0]["outputs"], texts(step));
    let en: Vec<&str> = texts.iter().map(|(_, text)| text.en.as_str()).collect();
    let zh: Vec<&str> = texts.iter().map(|(_, text)| text.zh.as_str()).collect();
    let mut all = Vec::new();
    for (name, said) in says {
        let value = outputs.get(&name).or_else(|| outputs["table"][0].get(&name)).and_then(Json::as_f64);
        let value = value.ok_or_else(|| format!("{name} is no number that 'halab theory' gives for it"))?;
        let decimals = said.split_once('.').map_or(0, |(_, decimals)| decimals.len().min(DECIMALS));
        let value = format!("{value:.decimals$}");
        all.push((value == said, format!("{name}: {said}; computed: {value}")));
        for (language, words) in [("English", en.join(" ")), ("Chinese", zh.join(" "))] {
            if !words.trim().is_empty() && !has_number(&words, &said) {
                all.push((false, format!("The {language} text does not say {said}.")));
            }
        }
    }
    Ok(all)
}

/// As a number of its own: 5 is not in 526.
fn has_number(words: &str, number: &str) -> bool {
    let mut numbers = words.split(|letter: char| !letter.is_ascii_digit() && !".,".contains(letter));
    numbers.any(|one| one.trim_matches(['.', ',']).replace(',', "") == number)
}

/// Claims about other moments: steps that follow this one, and that nobody is shown.
fn played(block: &str, step: &Step, progress: &Progress) -> Outcome {
    let mut steps: Vec<Json> = serde_json::from_str(block).map_err(|why| why.to_string())?;
    steps.insert(0, json!({ "moment": step.moment.to_link() }));
    let lesson = Lesson::parse(&json!({ "lesson": VERSION, "steps": steps }).to_string());
    let mut all = Vec::new();
    for other in &lesson.map_err(|why| why.to_string())?.steps[1..] {
        let Some(played) = other.play(|| progress.is_stopped()) else { break };
        let at = i18n::clock(played.at.us());
        all.extend(played.verdicts.iter().map(|verdict| {
            (verdict.holds, format!("At {at}, {}; found: {}", claimed(EN, &verdict.fact), found(EN, verdict)))
        }));
    }
    Ok(all)
}

/// Words of the English log, and all the seconds in which it has them.
fn logged(block: &str, step: &Step, progress: &Progress) -> Outcome {
    let says: BTreeMap<String, Vec<u64>> = serde_json::from_str(block).map_err(|why| why.to_string())?;
    let (mut player, _) = step.moment.session.clone().resume();
    player.play(step.until(), || progress.is_stopped());
    if player.story_is_cut() {
        return Err("the run is longer than its log".to_owned());
    }
    let names = Names::in_scenario(player.scenario(), player.world().config());
    let one = |(words, said): (String, Vec<u64>)| {
        let entries = player.story().iter().filter(|told| i18n::event(EN, &told.event, &names).contains(&words));
        let seconds: Vec<u64> = entries.map(|told| told.at.us() / 1_000_000).collect();
        (seconds == said, format!("“{words}” in the seconds {said:?}; found: {seconds:?}"))
    };
    Ok(says.into_iter().map(one).collect())
}
