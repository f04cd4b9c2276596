//! The course and the famous outages: chapters that are fetched when somebody opens them. The browser remembers how far one is.

use std::collections::BTreeMap;

use ha_lab_engine::lesson::Lesson;
use ha_lab_text::Lang;
use ha_lab_view::lesson::{Chapter, Playback, Progress, chapters};
use yew::{Html, html};

use super::{Lessons, Msg, run};
use crate::browser::{Storage, texts};
use crate::core::{Effect, Lab, Link};
use crate::widgets::button::on;

/// How far each chapter has been read, for all visits.
const READ: &str = "course";
/// What begins the name of a famous outage.
const OUTAGE: &str = "outage-";

/// Where a chapter goes on.
#[derive(Clone)]
pub enum At {
    /// At this step, whose moment is shown.
    Step(usize),
    /// Where this tab was before it was loaded again: its moment is there already, and so are the answers.
    Kept(Progress),
}

/// A chapter that was asked for.
#[derive(Clone)]
pub struct Fetched {
    chapter: &'static Chapter,
    at: At,
    /// Its English and its Chinese text; none if it cannot be had.
    texts: Option<(String, String)>,
}

/// A chapter by its name.
pub fn named(name: &str) -> Option<&'static Chapter> {
    chapters().iter().find(|chapter| chapter.name == name.trim())
}

/// Fetches it.
pub fn fetch(chapter: &'static Chapter, at: At, link: &Link<Msg>) {
    let link = link.clone();
    let tell = move |texts| link.emit(Msg::Fetched(Fetched { chapter, at: at.clone(), texts }));
    texts::load(chapter.en, move |en| match en {
        Some(en) => texts::load(chapter.zh, move |zh| tell(zh.map(|zh| (en, zh)))),
        None => tell(None),
    });
}

/// It is here, or cannot be had.
pub fn arrive(state: &mut Lessons, lab: &mut Lab, Fetched { chapter, at, texts }: Fetched) {
    let name = Some(chapter.name.to_owned());
    match (texts.and_then(|(en, zh)| Lesson::from_prose(&en, &zh).ok()), at) {
        (Some(lesson), At::Step(step)) => {
            state.effects.push(Effect::CloseDialog);
            run::open(state, lab, lesson, name, step);
        }
        (Some(lesson), At::Kept(progress)) => run::take_up_at(state, lab, Playback::new(lesson, name), progress),
        (None, _) => state.notify(lab.lang.lesson().not_fetched),
    }
}

fn read() -> BTreeMap<String, usize> {
    Storage::Local.get(READ).and_then(|kept| ha_lab_engine::scenario::read_back(&kept).ok()).unwrap_or_default()
}

/// Remembers how far it is.
pub fn note(playing: &Playback) {
    let Some(chapter) = playing.name.as_deref().and_then(named) else { return };
    let (mut read, step) = (read(), playing.progress.step + 1);
    if read.get(chapter.name).is_none_or(|before| *before < step) {
        read.insert(chapter.name.to_owned(), step);
        Storage::Local.set(READ, &serde_json::to_string(&read).unwrap_or_default());
    }
}

/// The one after this.
pub fn next(playing: &Playback) -> Option<&'static Chapter> {
    let at = chapters().iter().position(|chapter| Some(chapter.name) == playing.name.as_deref())?;
    chapters().get(at + 1)
}

/// Its title.
pub fn title(lang: Lang, chapter: &Chapter) -> &'static str {
    chapter.title[usize::from(lang == Lang::Zh)]
}

/// The course, to choose from.
pub fn all(state: &Lessons, lab: &Lab, link: &Link<Msg>) -> Html {
    let w = lab.lang.lesson();
    html! {
        <div class="body w-ways">
            { shelf(lab, w.course, "course", false, link) }
            { shelf(lab, w.famous, "famous", true, link) }
            { super::shelf::shelf(state, lab, link) }
        </div>
    }
}

fn shelf(lab: &Lab, title: &'static str, test_id: &'static str, outages: bool, link: &Link<Msg>) -> Html {
    let read = read();
    let card = |chapter: &'static Chapter| {
        let read = read.get(chapter.name).copied().unwrap_or_default().min(chapter.steps);
        html! {
            <button type="button" key={chapter.name} data-testid={format!("chapter-{}", chapter.name)}
                onclick={on(link, Msg::Chapter(chapter, 0))}>
                <b>{ self::title(lab.lang, chapter) }</b>
                <span>{ ha_lab_text::read_of(lab.lang, read, chapter.steps) }</span>
            </button>
        }
    };
    let chapters = chapters().iter().filter(|chapter| chapter.name.starts_with(OUTAGE) == outages);
    // "Next chapter" leads through them in this order.
    let class = if outages { "cards" } else { "cards l-counted" };
    html! { <><h3>{ title }</h3><div {class} data-testid={test_id}>{ for chapters.map(card) }</div></> }
}
