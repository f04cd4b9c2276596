//! The ready lessons, among the scenarios to choose from.

use std::sync::OnceLock;

use ha_lab_engine::lesson::{Lesson, built_in_lessons};
use ha_lab_engine::scenario::Text;
use ha_lab_view::lesson::either;
use yew::{Html, html};

use super::{Lessons, Msg};
use crate::core::{Dialog, Effect, Lab, Link};
use crate::widgets::button::on;

/// A ready lesson by its name.
pub fn named(name: &str) -> Option<Lesson> {
    let ready = built_in_lessons().iter().find(|ready| ready.name == name.trim())?;
    Lesson::parse(ready.json).ok()
}

/// Title and length of each, read once.
fn listed() -> &'static [(Text, usize)] {
    static LISTED: OnceLock<Vec<(Text, usize)>> = OnceLock::new();
    LISTED.get_or_init(|| {
        let lessons = built_in_lessons().iter().map(|ready| Lesson::parse(ready.json).unwrap_or_default());
        lessons.map(|lesson| (lesson.title, lesson.steps.len())).collect()
    })
}

/// The lessons to choose from, and the way to one's own.
pub fn shelf(state: &Lessons, lab: &Lab, link: &Link<Msg>) -> Html {
    let w = lab.lang.lesson();
    let played = state.playing.as_ref().and_then(|playing| playing.name.as_deref());
    let cards = built_in_lessons().iter().zip(listed()).map(|(ready, (title, steps))| {
        html! {
            <button type="button" key={ready.name} data-testid={format!("lesson-{}", ready.name)}
                aria-current={(played == Some(ready.name)).then_some("true")} onclick={on(link, Msg::Ready(ready.name))}>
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
                <button type="button" data-testid="lesson-make" onclick={on(&link.effects, Effect::Open(Dialog::LessonEditor))}>
                    <b>{ w.make }</b><span>{ w.make_explain }</span>
                </button>
            </div>
        </>
    }
}
