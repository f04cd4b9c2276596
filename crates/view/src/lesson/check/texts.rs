//! Checks a lesson's texts: their links, pictures, tables, formulas and translations, and the panels and numbers that they name.

use ha_lab_engine::lesson::{Lesson, Step};
use ha_lab_engine::scenario::Text;
use ha_lab_text::Lang;
use ha_lab_text::lesson::editor::bad_formula;
use ha_lab_text::lesson::text_check as i18n;

use super::links::{OtherPages, is_valid, links};
use super::{Finding, findings, numbers, panels};
use crate::lesson::{Line, Markup, formulas, lines, pictures, tex};

/// Returns the findings, each with the index of its step, or `None` for the title and the introduction.
///
/// A lesson that is entirely in one language needs no translation.
pub fn texts(lesson: &Lesson, lang: Lang, pages: OtherPages) -> Vec<(Option<usize>, Finding)> {
    let t = i18n::texts(lang);
    let mut entries = vec![(None, (t.title, &lesson.title)), (None, (t.introduction, &lesson.notes))];
    for (index, step) in lesson.steps.iter().enumerate() {
        entries.extend(named_texts(step, lang).into_iter().map(|text| (Some(index), text)));
    }
    let has = |language: fn(&Text) -> &str| entries.iter().any(|(_, (_, text))| !language(text).is_empty());
    let has_both = has(|text| &text.en) && has(|text| &text.zh);
    let mut all = Vec::new();
    for (index, (name, text)) in entries {
        let translation = has_both.then(|| translation(name, text, lang)).into_iter().flatten();
        all.extend(markup(lesson, name, text, lang, pages).into_iter().chain(translation).map(|it| (index, it)));
    }
    for (index, step) in lesson.steps.iter().enumerate() {
        let of_step = numbers::of_models(step, lang).into_iter().chain([("panel", panels::check_text(step, lang))]);
        all.extend(of_step.flat_map(findings).map(|it| (Some(index), it)));
    }
    ha_lab_systems::sort::by_key(&mut all, |(index, _)| *index);
    all
}

fn markup(lesson: &Lesson, name: &str, text: &Text, lang: Lang, pages: OtherPages) -> Vec<Finding> {
    let (mut found, both) = (Vec::new(), [&text.en, &text.zh]);
    for target in links(&text.en).union(&links(&text.zh)).filter(|target| !is_valid(target, pages)) {
        found.push(Finding::failed("link", i18n::dead_link(lang, target)));
    }
    let shown = both.into_iter().flat_map(|text| pictures(text, Markup::of(lesson)));
    for picture in shown.filter(|picture| !picture.is_remote() && lesson.pictures.url(picture.name).is_none()) {
        let finding = Finding::failed("picture", i18n::missing_picture(lang, picture.name));
        found.extend((!found.contains(&finding)).then_some(finding));
    }
    if both.into_iter().any(|text| has_uneven_table(text)) {
        found.push(Finding::failed("table", i18n::uneven_table(lang, name)));
    }
    for formula in both.into_iter().flat_map(|text| formulas(text)) {
        if lesson.has_literal_marks {
            found.push(Finding::failed("markup", i18n::literal_formula(lang, &formula)));
        } else if let Err(cause) = tex::parse(&formula) {
            found.push(Finding::failed("formula", bad_formula(lang, &formula, &cause)));
        }
    }
    found
}

fn translation(name: &str, text: &Text, lang: Lang) -> Vec<Finding> {
    let lacking = |is_english| if is_english { Lang::En } else { Lang::Zh };
    let (en, zh) = (links(&text.en), links(&text.zh));
    let messages = if is_blank(&text.en) == is_blank(&text.zh) {
        en.symmetric_difference(&zh)
            .map(|target| i18n::untranslated_link(lang, target, lacking(zh.contains(target))))
            .collect()
    } else {
        vec![i18n::untranslated(lang, name, lacking(is_blank(&text.en)))]
    };
    messages.into_iter().map(|message| Finding::failed("translation", message)).collect()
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
fn named_texts(step: &Step, lang: Lang) -> Vec<(&'static str, &Text)> {
    let t = i18n::texts(lang);
    let mut texts = vec![(t.text, &step.text), (t.note, &step.notes)];
    if let Some(question) = &step.question {
        texts.push((t.question, &question.ask));
        texts.extend(question.forecast.iter().map(|forecast| (t.explanation, &forecast.why)));
    }
    texts.extend(step.turn.iter().map(|turn| (t.task, &turn.ask)));
    texts.extend(step.task.iter().flat_map(|task| [(t.task, &task.ask), (t.explanation, &task.why)]));
    let options = step.turn.iter().flat_map(|turn| &turn.options).map(|option| &option.choice);
    for choice in step.question.iter().flat_map(|question| &question.choices).chain(options) {
        texts.extend([(t.answer, &choice.text), (t.reason, &choice.why)]);
    }
    if let Some(challenge) = &step.challenge {
        texts.extend(challenge.hints.iter().map(|hint| (t.hint, hint)));
        texts.push((t.solution, &challenge.solution));
    }
    texts
}
