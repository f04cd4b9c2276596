//! Opening and saving files. A file can hold a scenario in YAML or JSON, a lesson, a snapshot as JSON or as a link,
//! a hand-in, a kind of drill, or a block diagram.

use std::rc::Rc;

use ha_lab_engine::lesson::{HandIn, Lesson};
use ha_lab_engine::scenario::{Problem, Problems, ReadError, Scenario, parse, read_as};
use ha_lab_engine::snapshot::{ComparedRun, MAX_BYTES, Snapshot, SnapshotError, unpack};
use ha_lab_engine::{lesson, scenario};
use ha_lab_text::export::saved_file::{self, Export};
use ha_lab_text::{Lang, mistake_with_line, no_text};
use ha_lab_typed::NoText;
use ha_lab_view::export::file_name;
use ha_lab_view::lesson::markdown_file::has_lab_block;
use serde_json::Value;
use yew::{Html, TargetCast as _, html};

use super::{Msg, opener};
use crate::browser;
use crate::core::{Dialog, Effect, Event, Lab, Link, request};
use crate::widgets::button::{Button, on};
use crate::widgets::file_text;
use crate::widgets::text::problem_item;

/// Why a file can't be opened.
#[derive(Clone, Debug)]
pub enum FileError {
    NoText(NoText),
    Export(Export),
    Scenario(Vec<Problem>),
    /// The mistakes, and the text.
    Yaml(ReadError, Rc<str>),
    Lesson(Vec<Problem>),
    /// The files belong to more than one lesson in Markdown.
    SeveralLessons,
    Snapshot(Vec<Problem>),
}

/// Returns the effects that open a file. Its kind is detected from its content.
pub fn open(text: &str, lab: &Lab) -> Result<Vec<Effect>, FileError> {
    let lang = lab.lang();
    if let Some(address) = ha_lab_drill::Address::of_file(text) {
        browser::set_hash(&address.fragment());
        return Ok(vec![Effect::CloseDialog]);
    }
    if has_lab_block(text) {
        return Ok(super::markdown::open_text(text));
    }
    // A comment in YAML may contain a link.
    if scenario::is_yaml(text) {
        return open_yaml(text, lang);
    }
    if is_lesson(text) {
        let lesson = Lesson::read(text).map_err(|problems| FileError::Lesson(problems.0))?;
        let notice = Effect::Notify(lang.lesson().opened.into());
        let events = [Event::LessonOpened(Rc::new(lesson)), Event::LessonTextOpened(text.into())];
        return Ok([Effect::CloseDialog, notice].into_iter().chain(events.map(Effect::Publish)).collect());
    }
    if is_diagram(text) {
        return Ok(vec![Effect::Publish(Event::DiagramOpened(text.into()))]);
    }
    if let Some(document) = snapshot_document(text) {
        let document = document.map_err(|problems| FileError::Snapshot(problems.0))?;
        let invalid = |why: SnapshotError| FileError::Snapshot(why.problems(String::new()).0);
        let snapshot = Snapshot::from_value(&document).map_err(invalid)?;
        let twin = ComparedRun::from_value(&document).map_err(invalid)?;
        // The snapshot sets the page's language.
        let lang = snapshot.shown.lang.as_deref().map_or(lang, Lang::from_tag);
        let opened = match HandIn::from_value(&document).map_err(invalid)? {
            Some(hand_in) => Effect::Publish(Event::HandInOpened(Rc::new(hand_in))),
            None => Effect::Notify(lang.share().opened.into()),
        };
        return Ok(vec![Effect::OpenSnapshot(Box::new(snapshot), twin.map(Box::new)), opened]);
    }
    if !scenario::is_json(text) {
        return open_yaml(text, lang);
    }
    let scenario = parse(text).map_err(|problems| FileError::Scenario(problems.0))?;
    Ok(load(scenario, lang))
}

fn open_yaml(text: &str, lang: Lang) -> Result<Vec<Effect>, FileError> {
    let scenario = scenario::read(text).map_err(|error| FileError::Yaml(error, text.into()))?;
    let opened = Effect::Publish(Event::ScenarioTextOpened(text.into()));
    Ok([load(scenario, lang), vec![opened]].concat())
}

fn load(scenario: Scenario, lang: Lang) -> Vec<Effect> {
    let is_own = Effect::Publish(Event::SystemChanged(None));
    vec![Effect::Load(Box::new(scenario)), is_own, Effect::Notify(lang.texts().opened.into())]
}

/// Reads a file's text, unless it is too large for any kind of document.
pub fn read(file: &web_sys::File, link: &Link<opener::Msg>) {
    let limit = scenario::MAX_BYTES.max(lesson::limits::DOCUMENT_BYTES);
    let (link, opened) = (link.clone(), file.clone());
    browser::read_text(file, limit, move |read| {
        let name = opened.name();
        file_text::send(&link, name.clone(), read, |content| {
            if opener::is_for_import(&name, &content) {
                opener::Msg::Import(opened)
            } else {
                opener::Msg::Read(name, content)
            }
        });
    });
}

/// Whether a file is meant as a lesson. Invalid JSON is judged by its first key.
fn is_lesson(text: &str) -> bool {
    match read_as::<Value>(text, lesson::limits::DOCUMENT_BYTES) {
        Ok(document) => document.get("lesson").is_some(),
        Err(_) if lesson::is_link(text) => true,
        Err(_) => text.trim_start_matches(['\u{feff}', ' ', '\n', '\r', '\t', '{']).starts_with("\"lesson\""),
    }
}

/// Whether a file is meant as a block diagram of the calculator.
fn is_diagram(text: &str) -> bool {
    read_as::<Value>(text, scenario::MAX_BYTES).is_ok_and(|document| document["params"]["model"] == "blocks")
}

/// Returns a snapshot's JSON, or `None` if the file isn't meant as a snapshot.
fn snapshot_document(text: &str) -> Option<Result<Value, Problems>> {
    let text = text.trim_start_matches('\u{feff}').trim();
    let Some(fields) = text.strip_prefix('{') else {
        let unpacked = unpack(text).map_err(|why| why.problems(String::new()));
        return (unpacked.is_ok() || text.contains(request::SNAPSHOT_PREFIX)).then(|| read_as(&unpacked?, MAX_BYTES));
    };
    let document: Result<Value, _> = read_as(text, MAX_BYTES);
    let is_snapshot = match &document {
        Ok(document) => document.get("moment").is_some(),
        // Invalid JSON is judged by its first key.
        Err(_) => ["\"moment\"", "\"at\""].iter().any(|first| fields.trim_start().starts_with(first)),
    };
    is_snapshot.then_some(document)
}

/// Renders the problems of the last opened file.
pub fn errors(lab: &Lab, error: Option<&FileError>, link: &Link<opener::Msg>) -> Html {
    let t = lab.lang().texts();
    let (title, problems) = match error {
        None => return html! {},
        Some(FileError::NoText(why)) => (no_text(lab.lang(), *why), &[][..]),
        Some(FileError::Export(export)) => (saved_file::describe(lab.lang(), *export)[0].into(), &[][..]),
        Some(FileError::Scenario(problems)) => (t.file_bad.into(), &problems[..]),
        Some(FileError::Yaml(..)) => (t.file_bad.into(), &[][..]),
        Some(FileError::Snapshot(problems)) => (lab.lang().share().file_bad.into(), &problems[..]),
        Some(FileError::SeveralLessons) => (ha_lab_text::lesson::editor::several_lessons(lab.lang()).into(), &[][..]),
        Some(FileError::Lesson(problems)) => (lab.lang().lesson().file_bad.into(), &problems[..]),
    };
    html! {
        <div class="error" role="alert" data-testid="error-box">
            <h3>{ title }</h3>
            <ul>{ for problems.iter().map(|problem| problem_item(lab, problem)) }</ul>
            if let Some(FileError::Export(export)) = error { <p>{ saved_file::describe(lab.lang(), *export)[1] }</p> }
            if let Some(FileError::Yaml(error, text)) = error {
                <ul>{ for error.mistakes.iter().map(|mistake| html! { <li>{ mistake_with_line(lab.lang(), mistake) }</li> }) }</ul>
                if text.len() <= scenario::MAX_BYTES && !lab.env().is_lesson && lab.twin().is_none() {
                    <button type="button" data-testid="file-edit" onclick={on(link, opener::Msg::Correct(text.clone()))}>
                        { lab.lang().text_view().open }
                    </button>
                }
            }
            <p>{ t.file_bad_kept }</p>
        </div>
    }
}

pub fn buttons(lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang().texts();
    let onchange = link.reform(|event: yew::Event| Msg::Files(browser::take_files(&event.target_unchecked_into())));
    let kind = format!("scenario-seed-{}", lab.player().seed());
    let name = file_name::of_scenario(lab.player().scenario(), lab.lang(), &kind, None, "json");
    html! {
        <div class="dialog-foot">
            <span class="grow">{ t.save_explain }</span>
            <a class="button" data-testid="save" download={name}
                href={browser::data_url("application/json", &lab.player().as_scenario().to_json())}>{ t.save_file }</a>
            <label class="file">
                <input type="file" multiple=true data-testid="file-input" aria-label={t.open_file} {onchange} />
                <span>{ t.open_file }</span>
            </label>
            { Button { test_id: "picker-import".into(), text: lab.lang().import_dialog().open, ..Button::default() }
                .html(&link.effects, Effect::Open(Dialog::Import)) }
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_kind_of_a_file_is_detected_from_its_content() {
        let lab = Lab::with_builtin("crash");
        let effects = |text: &str| open(text, &lab).unwrap();
        assert!(matches!(effects(&lab.player().scenario().to_json())[0], Effect::Load(_)));
        assert!(matches!(effects("# from #m=1.abc\nscenario: crash")[0], Effect::Load(_)));
        assert!(matches!(open("scope: demo\nrestapi: {}", &lab), Err(FileError::Yaml(..))));
        assert!(matches!(effects(&lab.snapshot().to_text())[0], Effect::OpenSnapshot(_, None)));
        assert!(matches!(effects(lesson::built_in_lessons()[0].json)[2], Effect::Publish(Event::LessonOpened(_))));
    }

    #[test]
    fn a_truncated_file_is_reported_as_its_kind() {
        let lab = Lab::with_builtin("crash");
        assert!(matches!(open(r#"{"lesson": 1, "ti"#, &lab), Err(FileError::Lesson(_))));
        assert!(matches!(open(r#"{"moment": 1, "at"#, &lab), Err(FileError::Snapshot(_))));
        assert!(matches!(open(r#"{"seed": "#, &lab), Err(FileError::Scenario(_))));
    }
}
