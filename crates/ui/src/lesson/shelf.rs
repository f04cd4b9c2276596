//! The ready lessons, among the scenarios to choose from.

use std::sync::OnceLock;

use ha_lab_engine::lesson::{Lesson, ready};
use ha_lab_engine::scenario::Text;
use ha_lab_view::lesson::either;
use yew::{Html, html};

use super::super::app::{Ask, Msg, on};
use super::super::lab::{Dialog, Lab};
use super::Wish;

/// A ready lesson by its name.
pub fn named(name: &str) -> Option<Lesson> {
    let ready = ready().iter().find(|ready| ready.name == name.trim())?;
    Lesson::parse(ready.json).ok()
}

/// The place of a ready lesson in the list.
pub fn place_of(name: &str) -> Option<usize> {
    ready().iter().position(|ready| ready.name == name)
}

/// One by its place in the list, with its name.
pub fn ready_at(index: usize) -> Option<(String, Lesson)> {
    let name = ready().get(index)?.name;
    Some((name.to_owned(), named(name)?))
}

/// Title and length of each, read once.
fn listed() -> &'static [(Text, usize)] {
    static LISTED: OnceLock<Vec<(Text, usize)>> = OnceLock::new();
    LISTED.get_or_init(|| {
        let lessons = ready().iter().map(|ready| Lesson::parse(ready.json).unwrap_or_default());
        lessons.map(|lesson| (lesson.title, lesson.steps.len())).collect()
    })
}

/// The lessons to choose from, and the way to one's own.
#[inline(never)]
pub fn shelf(lab: &Lab, ask: &Ask) -> Html {
    let w = lab.lang.lesson();
    let played = lab.class.as_ref().and_then(|class| class.playing.as_ref()?.name.as_deref());
    let cards = ready().iter().zip(listed()).enumerate().map(|(index, (ready, (title, steps)))| {
        html! {
            <button type="button" key={ready.name} data-testid={format!("lesson-{}", ready.name)}
                aria-current={(played == Some(ready.name)).then_some("true")} onclick={on(ask, Msg::Lesson(Wish::Ready(index)))}>
                <b>{ either(lab.lang, title).to_owned() }</b>
                <span>{ ha_lab_text::steps(lab.lang, *steps) }</span>
            </button>
        }
    });
    html! {
        <>
            <h3>{ w.lessons }</h3>
            <div class="cards">
                { for cards }
                <button type="button" data-testid="lesson-make" onclick={on(ask, Msg::Open(Dialog::Lesson))}>
                    <b>{ w.make }</b><span>{ w.make_explain }</span>
                </button>
            </div>
        </>
    }
}
