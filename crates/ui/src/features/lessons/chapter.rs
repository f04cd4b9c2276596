//! The chapters of the course and the famous outages. They are fetched on demand, and the reader's progress is stored.

use std::collections::BTreeMap;

use ha_lab_engine::lesson::Lesson;
use ha_lab_text::Lang;
use ha_lab_view::lesson::{Chapter, Playback, Progress, chapters};
use yew::{Html, html};

use super::{Lessons, Msg, builtin};
use crate::browser::{Storage, texts};
use crate::core::{Effect, Lab, Link};
use crate::widgets::button::on;

/// The local storage key of the number of steps read in each chapter.
const PROGRESS_KEY: &str = "course";
/// The prefix of the names of famous outages.
const OUTAGE_PREFIX: &str = "outage-";

/// Where a chapter starts once it has been fetched.
#[derive(Clone)]
pub enum Start {
    /// Shows the step with this index.
    Step(usize),
    /// Continues after a reload, with the stored answers. The run has already been restored.
    Restored(Progress),
}

/// The result of fetching a chapter.
#[derive(Clone)]
pub struct Fetched {
    chapter: &'static Chapter,
    start: Start,
    /// The English and the Chinese text, or `None` if either request failed.
    texts: Option<(String, String)>,
}

/// Returns the chapter with this name.
pub fn find(name: &str) -> Option<&'static Chapter> {
    chapters().iter().find(|chapter| chapter.name == name.trim())
}

/// Fetches a chapter in both languages, and then sends [`Msg::ChapterFetched`].
pub fn fetch(chapter: &'static Chapter, start: Start, link: &Link<Msg>) {
    let link = link.clone();
    let reply = move |texts| link.emit(Msg::ChapterFetched(Fetched { chapter, start: start.clone(), texts }));
    texts::load(chapter.en, move |en| match en {
        Some(en) => texts::load(chapter.zh, move |zh| reply(zh.map(|zh| (en, zh)))),
        None => reply(None),
    });
}

/// Opens a fetched chapter, or reports that it couldn't be loaded.
pub fn on_fetched(state: &mut Lessons, lab: &mut Lab, Fetched { chapter, start, texts }: Fetched) {
    let name = Some(chapter.name.to_owned());
    match (texts.and_then(|(en, zh)| Lesson::from_prose(&en, &zh).ok()), start) {
        (Some(lesson), Start::Step(step)) => {
            state.effects.push(Effect::CloseDialog);
            state.open(lab, lesson, name, step);
        }
        (Some(lesson), Start::Restored(progress)) => state.resume_at(lab, Playback::new(lesson, name), progress),
        (None, _) => state.notify(lab.lang.lesson().not_fetched),
    }
}

fn load_progress() -> BTreeMap<String, usize> {
    Storage::Local
        .get(PROGRESS_KEY)
        .and_then(|stored| ha_lab_engine::scenario::read_back(&stored).ok())
        .unwrap_or_default()
}

/// Stores the furthest step that the reader has reached, if the lesson is a chapter.
pub fn store_progress(playback: &Playback) {
    let Some(chapter) = playback.name.as_deref().and_then(find) else { return };
    let (mut steps_read, step) = (load_progress(), playback.progress.step + 1);
    if steps_read.get(chapter.name).is_none_or(|before| *before < step) {
        steps_read.insert(chapter.name.to_owned(), step);
        Storage::Local.set(PROGRESS_KEY, &serde_json::to_string(&steps_read).unwrap_or_default());
    }
}

/// Returns the chapter after the one that is playing.
pub fn next(playback: &Playback) -> Option<&'static Chapter> {
    let index = chapters().iter().position(|chapter| Some(chapter.name) == playback.name.as_deref())?;
    chapters().get(index + 1)
}

pub fn title(lang: Lang, chapter: &Chapter) -> &'static str {
    chapter.title[usize::from(lang == Lang::Zh)]
}

/// Renders the body of the course dialog.
pub fn view(state: &Lessons, lab: &Lab, link: &Link<Msg>) -> Html {
    let w = lab.lang.lesson();
    html! {
        <div class="body w-ways">
            { section(lab, w.course, "course", false, link) }
            { section(lab, w.famous, "famous", true, link) }
            { builtin::view(state, lab, link) }
        </div>
    }
}

fn section(lab: &Lab, title: &'static str, test_id: &'static str, outages: bool, link: &Link<Msg>) -> Html {
    let steps_read = load_progress();
    let card = |chapter: &'static Chapter| {
        let steps_read = steps_read.get(chapter.name).copied().unwrap_or_default().min(chapter.steps);
        html! {
            <button type="button" key={chapter.name} data-testid={format!("chapter-{}", chapter.name)}
                onclick={on(link, Msg::OpenChapter(chapter, 0))}>
                <b>{ self::title(lab.lang, chapter) }</b>
                <span>{ ha_lab_text::read_of(lab.lang, steps_read, chapter.steps) }</span>
            </button>
        }
    };
    let chapters = chapters().iter().filter(|chapter| chapter.name.starts_with(OUTAGE_PREFIX) == outages);
    // The course is numbered, because "Next chapter" follows this order.
    let class = if outages { "cards" } else { "cards l-counted" };
    html! { <><h3>{ title }</h3><div {class} data-testid={test_id}>{ for chapters.map(card) }</div></> }
}
