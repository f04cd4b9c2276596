//! The summary of the run, in a corner of the stage.

use ha_lab_text::tale;
use ha_lab_text::unbroken;
use ha_lab_view::corner;
use ha_lab_view::tale_of;
use ha_lab_view::whole;
use yew::Html;
use yew::html;
use crate::core::Lab;
use crate::core::Effect;
use crate::core::Dialog;
use crate::widgets::button::Button;
use crate::widgets::text::localized;
use crate::widgets::terms::terms;
use yew::Callback;

/// What happened so far in this run. Until something does, how the scenario's own story begins; a button leads to all of that.
pub fn story(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let t = lab.lang.texts();
    let introduction = localized(lab.lang, &lab.player.scenario().story);
    let told = tale_of(&lab.player).map(|told| tale(lab.lang, &told, &lab.names));
    let text = unbroken(told.as_deref().unwrap_or(introduction));
    if text.is_empty() {
        return html! {};
    }
    let room = if lab.is_stage_only() { corner::corner(&lab.plan) } else { corner::corners(&lab.plan).0 };
    let (text, lines, is_whole) = if lab.env.narrow { (&*text, 3, false) } else { corner::beginning(&text, room) };
    let width = (!lab.env.narrow && lines > 0).then(|| format!("width:{}px", whole(room.w)));
    let label = if lines > 0 && told.is_none() { t.read_on } else { t.read_story };
    let title = format!("{label}: {}", t.story);
    let button = Button { test: "story".into(), class: "quiet", text: label, title: &title, ..Button::default() };
    let has_more = !introduction.is_empty() && (told.is_some() || !is_whole);
    html! {
        <aside class="story" style={width} aria-label={t.story} data-told={told.is_some().to_string()}>
            if lines > 0 { <p style={format!("-webkit-line-clamp:{lines}")}>{ terms(lab, text) }</p> }
            if has_more { { button.html(effects, Effect::Open(Dialog::Description)) } }
        </aside>
    }
}
