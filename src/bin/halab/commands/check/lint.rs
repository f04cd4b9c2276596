//! Checks the text of a lesson for dead links, missing translations, and numbers that a model or a run contradicts.
//!
//! The numbers are declared in fenced blocks that readers never see (`docs/lesson-format.md`). External URLs are not fetched.

use std::collections::{BTreeMap, BTreeSet};

use ha_lab_engine::lesson::markdown_parts::{MarkdownPart, markdown_steps};
use ha_lab_engine::lesson::{LINK_PREFIX, Lesson, Step, VERSION, built_in_lessons};
use ha_lab_engine::scenario::{Text, preset};
use ha_lab_engine::snapshot::Snapshot;
use ha_lab_sim::Event;
use ha_lab_study::Progress;
use ha_lab_systems::ha::Ha;
use ha_lab_text::inspector::log::quoted;
use ha_lab_text::{self as i18n, Lang, Names};
use ha_lab_theory as theory;
use ha_lab_typed::{Quantity, read};
use ha_lab_view::lesson::check::{bad_formulas, prose};
use ha_lab_view::lesson::{Line, chapters, formulas, is_file_address, lines};
use serde::Deserialize;
use serde_json::{Value as Json, json};

use crate::language::{clauses, lang, pick, tr};
use crate::problems::Localized;

/// Parts of the page that a link can name.
const VIEWS: [&str; 3] = ["#numbers", "#evaluate", "#choose"];

/// The kind of the findings about tables. They are notes, and never fail the check.
pub const TABLE: &str = "table";

/// The kind of the findings about formulas in version 5, which fail the check, and in earlier versions, which are notes.
const FORMULA: &str = "formula";
pub const MARKUP: &str = "markup";

/// The kinds of findings that fail only a Markdown lesson. One in JSON may omit a language in any text.
pub const ONLY_IN_MARKDOWN: [&str; 2] = ["link", "translation"];

/// The result of one check.
pub struct Finding {
    /// The step's number, from 1. `None` for the lesson's title and introduction.
    pub step: Option<usize>,
    /// `link`, `translation`, `panel`, `subject`, `turn`, or the kind of a block.
    pub kind: &'static str,
    pub message: String,
    pub holds: bool,
}

/// Whether each assertion of a block holds, with a message; or the reason why the block is invalid.
type Outcome = Result<Vec<(bool, String)>, String>;

/// Finds dead links and missing translations. A lesson that is entirely in one language needs no translation.
pub fn check_texts(lesson: &Lesson) -> Vec<Finding> {
    let mut entries = vec![
        (None, (pick("The title", "标题"), &lesson.title)),
        (None, (pick("The introduction", "导语"), &lesson.notes)),
    ];
    for (index, step) in lesson.steps.iter().enumerate() {
        entries.extend(texts(step).into_iter().map(|text| (Some(index + 1), text)));
    }
    let has = |language: fn(&Text) -> &str| entries.iter().any(|(_, (_, text))| !language(text).is_empty());
    let has_both = has(|text| &text.en) && has(|text| &text.zh);
    let mut findings = Vec::new();
    for (step, (name, text)) in entries {
        let mut report = |kind, message| findings.push(Finding { step, kind, message, holds: false });
        let (en, zh) = (links(&text.en), links(&text.zh));
        for target in en.union(&zh).filter(|target| !is_valid_link(target)) {
            report("link", tr!("The link {target} leads nowhere.", "链接 {target} 无效。"));
        }
        if [&text.en, &text.zh].into_iter().any(|text| has_uneven_table(text)) {
            let message = tr!(
                "{name} has a table whose rows differ in their number of cells.",
                "{name}中有表格各行的列数不一致。"
            );
            report(TABLE, message);
        }
        if lesson.has_literal_marks {
            for formula in formulas(&text.en).into_iter().chain(formulas(&text.zh)) {
                let message = tr!(
                    "${formula}$ is shown as typed. Formulas need \"lesson\": 5.",
                    "${formula}$ 会原样显示。公式需要 \"lesson\": 5。"
                );
                report(MARKUP, message);
            }
        } else {
            for message in bad_formulas(text, lang()) {
                report(FORMULA, message);
            }
        }
        let language_name = |english: bool| if english { pick("English", "英文") } else { pick("Chinese", "中文") };
        if has_both && is_blank(&text.en) != is_blank(&text.zh) {
            report(
                "translation",
                tr!("{name} is missing in {}.", "{name}缺少{}版本。", language_name(is_blank(&text.en))),
            );
        } else if has_both {
            for target in en.symmetric_difference(&zh) {
                report(
                    "translation",
                    tr!(
                        "The link {target} is missing in {}.",
                        "{}版本缺少链接 {target}。",
                        language_name(zh.contains(target))
                    ),
                );
            }
        }
    }
    findings
}

fn has_uneven_table(text: &str) -> bool {
    lines(text)
        .iter()
        .any(|line| matches!(line, Line::Table(rows) if rows.iter().any(|row| row.len() != rows[0].len())))
}

/// Whether the text is empty, or only a heading.
fn is_blank(text: &str) -> bool {
    text.lines().all(|line| line.trim().is_empty() || line.starts_with("## "))
}

/// Returns all texts of a step, each with its name in messages.
fn texts(step: &Step) -> Vec<(&'static str, &Text)> {
    let mut texts =
        vec![(pick("The text", "正文"), &step.text), (pick("The lecturer's note", "讲师备注"), &step.notes)];
    if let Some(question) = &step.question {
        texts.push((pick("The question", "问题"), &question.ask));
        texts.extend(question.forecast.iter().map(|forecast| (pick("The explanation", "解释"), &forecast.why)));
    }
    texts.extend(step.turn.iter().map(|turn| (pick("The task", "任务"), &turn.ask)));
    if let Some(task) = &step.task {
        texts.extend([(pick("The task", "任务"), &task.ask), (pick("The explanation", "解释"), &task.why)]);
    }
    let options = step.turn.iter().flat_map(|turn| &turn.options).map(|option| &option.choice);
    for choice in step.question.iter().flat_map(|question| &question.choices).chain(options) {
        texts.extend([
            (pick("An answer", "一个选项"), &choice.text),
            (pick("The reason for an answer", "一个选项的解析"), &choice.why),
        ]);
    }
    if let Some(challenge) = &step.challenge {
        texts.extend(challenge.hints.iter().map(|hint| (pick("A hint", "一条提示"), hint)));
        texts.push((pick("The solution", "解答"), &challenge.solution));
    }
    texts
}

/// Returns the targets of the Markdown links in a text. Code is skipped, because `calls[0](x)` is not a link.
fn links(text: &str) -> BTreeSet<&str> {
    prose(text).flat_map(|part| part.split("](").skip(1)).filter_map(|rest| Some(rest.split_once(')')?.0)).collect()
}

fn is_valid_link(target: &str) -> bool {
    if target.starts_with("https://") || VIEWS.contains(&target) {
        return true;
    }
    if target.starts_with(['?', '#']) && target.contains(LINK_PREFIX) {
        return Lesson::from_link(target).is_ok();
    }
    if target.starts_with(['?', '#']) && target.contains("#m=") {
        return Snapshot::from_link(target).is_ok();
    }
    if matches!(target.split('=').next(), Some("?drill" | "#drill")) {
        return ha_lab_drill::Address::read(target).is_ok();
    }
    let Some(query) = target.strip_prefix('?') else { return false };
    let (query, view) = query.split_at(query.find('#').unwrap_or(query.len()));
    let field = |name: &str| query.split('&').find_map(|field| field.strip_prefix(name)?.strip_prefix('='));
    if let Some(name) = field("lesson") {
        let step = field("step").map_or(Some(1), |step| step.parse().ok());
        // Only the host has the files.
        return is_file_address(name)
            || step.zip(step_count(name)).is_some_and(|(step, steps)| (1..=steps).contains(&step));
    }
    if let Some(level) = field("failover") {
        return level.parse::<u8>().is_ok_and(|level| ha_lab_levels::Level::try_from(level).is_ok());
    }
    let is_time = |at: &str| read(&at.replace('+', " "), Quantity::Time { unit_us: 1_000_000 }).is_ok();
    match field("scenario") {
        Some(name) => preset(name).is_some() && field("at").is_none_or(is_time),
        None => query == "vote" || VIEWS.contains(&view),
    }
}

/// Returns the number of steps in a chapter or a built-in lesson.
fn step_count(name: &str) -> Option<usize> {
    let chapter = chapters().iter().find(|chapter| chapter.name == name).map(|chapter| chapter.steps);
    chapter.or_else(|| {
        Some(Lesson::parse(built_in_lessons().iter().find(|lesson| lesson.name == name)?.json).ok()?.steps.len())
    })
}

/// Checks the blocks of the step with this number, in each of the lesson's files.
pub fn check_blocks(number: usize, step: &Step, files: &[String], progress: &Progress) -> Vec<Finding> {
    let mut findings = Vec::new();
    for part in files.iter().filter_map(|file| markdown_steps(file).into_iter().nth(number - 1)).flatten() {
        let MarkdownPart::Code { language, lines, .. } = part else { continue };
        let block = lines.join("\n");
        let (kind, outcome) = match language.as_str() {
            "theory" => ("theory", check_theory(&block, step)),
            "claims" => ("claims", check_claims(&block, step, progress)),
            "log" => ("log", check_log(&block, step, progress)),
            _ => continue,
        };
        let results = outcome.unwrap_or_else(|error| {
            vec![(false, tr!("The {kind} block cannot be used: {error}", "{kind} 代码块无法使用：{error}"))]
        });
        findings.extend(results.into_iter().map(|(holds, message)| Finding {
            step: Some(number),
            kind,
            message,
            holds,
        }));
    }
    findings
}

/// A `theory` block: a request for `halab theory`, and its outputs as the lesson quotes them.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Theory {
    family: String,
    params: Json,
    says: BTreeMap<String, String>,
}

/// Checks that a `theory` block has the calculated values, and that the text quotes them in each language.
fn check_theory(block: &str, step: &Step) -> Outcome {
    /// More decimals than any float has.
    const DECIMALS: usize = 30;
    let Theory { family, params, says } = serde_json::from_str(block).map_err(|error| error.to_string())?;
    let request = json!([{ "family": family, "params": params }]).to_string();
    let answer = theory::answer(&request).map_err(|problems| clauses(problems.iter().map(Localized::text)))?;
    let answer: Json = serde_json::from_str(&answer).map_err(|error| error.to_string())?;
    let (outputs, texts) = (&answer[0]["outputs"], texts(step));
    let en: Vec<&str> = texts.iter().map(|(_, text)| text.en.as_str()).collect();
    let zh: Vec<&str> = texts.iter().map(|(_, text)| text.zh.as_str()).collect();
    let mut results = Vec::new();
    for (name, quoted) in says {
        let value = outputs.get(&name).or_else(|| outputs["table"][0].get(&name)).and_then(Json::as_f64);
        let value = value.ok_or_else(|| {
            tr!("{name} is not a number in the output of 'halab theory'", "{name} 不是 halab theory 输出中的数值")
        })?;
        let decimals = quoted.split_once('.').map_or(0, |(_, decimals)| decimals.len().min(DECIMALS));
        let value = format!("{value:.decimals$}");
        results
            .push((value == quoted, tr!("{name}: {quoted}; computed: {value}", "{name}：{quoted}；计算值：{value}")));
        for (language, text) in [(pick("English", "英文"), en.join(" ")), (pick("Chinese", "中文"), zh.join(" "))] {
            if !text.trim().is_empty() && !has_number(&text, &quoted) {
                results.push((
                    false,
                    tr!("The {language} text does not say {quoted}.", "{language}正文中没有 {quoted}。"),
                ));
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
fn check_claims(block: &str, step: &Step, progress: &Progress) -> Outcome {
    let mut steps: Vec<Json> = serde_json::from_str(block).map_err(|error| error.to_string())?;
    steps.insert(0, json!({ "moment": step.snapshot.to_link() }));
    let lesson = Lesson::parse(&json!({ "lesson": VERSION, "steps": steps }).to_string());
    let mut results = Vec::new();
    for hidden_step in &lesson.map_err(|error| error.text())?.steps[1..] {
        let Some(result) = hidden_step.play(|| progress.is_stopped()) else { break };
        let at = i18n::clock(result.at.us());
        results.extend(result.verdicts.iter().map(|verdict| {
            (
                verdict.holds,
                tr!(
                    "At {at}, {}",
                    "在 {at}，{}",
                    i18n::lesson::check::claim(lang(), verdict, &hidden_step.snapshot.session.scenario)
                ),
            )
        }));
    }
    Ok(results)
}

/// Checks a `log` block, which maps phrases of the English event log to all the seconds in which they occur.
///
/// The block is checked against the current or a released wording, whichever it matches better.
fn check_log(block: &str, step: &Step, progress: &Progress) -> Outcome {
    let phrases: BTreeMap<String, Vec<u64>> = serde_json::from_str(block).map_err(|error| error.to_string())?;
    let (mut player, _) = step.snapshot.session.clone().resume();
    player.play(step.until(), || progress.is_stopped());
    if player.key_events_are_cut() {
        return Err(pick("the run is longer than its log", "运行时间超出了日志的保留范围").to_owned());
    }
    let names = Names::of_player(&player);
    let check = |message: fn(&Event<Ha>, &Names) -> String| {
        let log: Vec<_> = player.key_events().iter().map(|entry| (entry.at, message(&entry.event, &names))).collect();
        let check_phrase = |(phrase, expected): (&String, &Vec<u64>)| {
            let entries = log.iter().filter(|(_, message)| message.contains(phrase));
            let seconds: Vec<u64> = entries.map(|(at, _)| at.us() / 1_000_000).collect();
            (
                seconds == *expected,
                tr!(
                    "“{phrase}” in the seconds {expected:?}; found: {seconds:?}",
                    "“{phrase}”应出现在第 {expected:?} 秒；实际：{seconds:?}"
                ),
            )
        };
        phrases.iter().map(check_phrase).collect::<Vec<_>>()
    };
    let current = check(|event, names| i18n::event(Lang::En, event, names));
    let failures = |results: &[(bool, String)]| results.iter().filter(|(holds, _)| !holds).count();
    let earlier = [quoted::with_counts, quoted::event].map(check);
    Ok(earlier.into_iter().fold(current, |best, other| if failures(&other) < failures(&best) { other } else { best }))
}
