//! The teachers' controls on a lesson's card and in the menu, which lead to the presenter and the editor.

use ha_lab_view::lesson::Playback;
use yew::{Callback, Html, html};

use super::editor::{self, DraftMsg, Edition};
use super::player::{self, LessonPlayer, QuestionMsg, page};
use super::{Msg, presenter};
use crate::core::{Effect, Lab, Link, Tab};
use crate::widgets::button::Button;

pub fn menu_items(player: &LessonPlayer, lab: &Lab, effects: &Callback<Effect>) -> Html {
    let editor = Button { test_id: "editor-open".into(), text: lab.lang().lesson().make, ..Button::default() };
    html! {
        <>
            if lab.env().is_lesson { { page::controls_button(lab, effects) } }
            if !lab.is_embedded() && !player.is_package() { { editor.html(effects, Effect::ShowTab(Tab::Editor)) } }
        </>
    }
}

/// Renders the buttons to present, send, print and edit the lesson, and to count votes.
pub fn view(player: &LessonPlayer, lab: &Lab, playback: &Playback, link: &Link<Msg>) -> Html {
    let w = lab.lang().lesson();
    let tool = |test_id: &str, text, title, msg| {
        Button { test_id: test_id.to_owned(), class: "small-text", text, title, ..Button::default() }.html(link, msg)
    };
    html! {
        <div class="l-tools" role="group" aria-label={w.for_teachers}>
            { tool("lesson-present", w.present, "", Msg::Presenter(presenter::Msg::Start)) }
            { tool("lesson-send", w.send, w.send_title, Msg::Editor(editor::Msg::Send)) }
            { tool("lesson-print", w.print, "", Msg::Editor(editor::Msg::ShowHandout(Some(Edition::Students)))) }
            { tool("lesson-edit", w.edit_short, w.edit, Msg::Editor(editor::Msg::Draft(DraftMsg::EditCurrent))) }
            if playback.step().question.is_some() {
                { Button { test_id: "lesson-count".into(), class: "small-text text", text: w.count_hands,
                    pressed: Some(player.counts_votes()), ..Button::default() }
                    .html(link, Msg::Player(player::Msg::Question(QuestionMsg::TogglePolling))) }
            }
        </div>
    }
}
