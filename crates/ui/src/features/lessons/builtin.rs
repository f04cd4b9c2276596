//! The built-in lessons, and their list in the course dialog.

use std::sync::OnceLock;

use ha_lab_engine::lesson::{Lesson, built_in_lessons};
use ha_lab_engine::scenario::Text;
use ha_lab_view::lesson::either;
use yew::{Html, html};

use super::{Lessons, Msg};
use crate::core::{Dialog, Effect, Lab, Link};
use crate::widgets::button::on;

/// Returns the built-in lesson with this name.
pub fn find(name: &str) -> Option<Lesson> {
    let builtin = built_in_lessons().iter().find(|builtin| builtin.name == name.trim())?;
    Lesson::parse(builtin.json).ok()
}

/// Returns each lesson's title and number of steps. The lessons are parsed only once.
fn summaries() -> &'static [(Text, usize)] {
    static SUMMARIES: OnceLock<Vec<(Text, usize)>> = OnceLock::new();
    SUMMARIES.get_or_init(|| {
        let lessons = built_in_lessons().iter().map(|builtin| Lesson::parse(builtin.json).unwrap_or_default());
        lessons.map(|lesson| (lesson.title, lesson.steps.len())).collect()
    })
}

/// Renders a card for each built-in lesson, and one that opens the editor.
pub fn view(state: &Lessons, lab: &Lab, link: &Link<Msg>) -> Html {
    let w = lab.lang.lesson();
    let current = state.playback.as_ref().and_then(|playback| playback.name.as_deref());
    let cards = built_in_lessons().iter().zip(summaries()).map(|(builtin, (title, steps))| {
        html! {
            <button type="button" key={builtin.name} data-testid={format!("lesson-{}", builtin.name)}
                aria-current={(current == Some(builtin.name)).then_some("true")} onclick={on(link, Msg::OpenBuiltin(builtin.name))}>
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
