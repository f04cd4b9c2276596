//! The summary of the run, in a corner of the stage.

use ha_lab_text::{tale, unbroken};
use ha_lab_view::{caption, summarize, whole};
use yew::{Callback, Html, html};

use crate::core::{Dialog, Effect, Lab};
use crate::widgets::button::Button;
use crate::widgets::terms::terms;
use crate::widgets::text::localized;

/// What happened so far in this run. Until something does, how the scenario's own story begins; a button leads to all of that.
pub fn story(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let t = lab.lang.texts();
    let introduction = localized(lab.lang, &lab.player.scenario().story);
    let told = summarize(&lab.player).map(|told| tale(lab.lang, &told, &lab.names));
    let text = unbroken(told.as_deref().unwrap_or(introduction));
    if text.is_empty() {
        return html! {};
    }
    let room = if lab.is_stage_only() { caption::corner(&lab.plan) } else { caption::corners(&lab.plan).0 };
    let (text, lines, is_whole) = if lab.env.narrow { (&*text, 3, false) } else { caption::beginning(&text, room) };
    let width = (!lab.env.narrow && lines > 0).then(|| format!("width:{}px", whole(room.w)));
    let label = if lines > 0 && told.is_none() { t.read_on } else { t.read_story };
    let title = format!("{label}: {}", t.story);
    let button = Button { test_id: "story".into(), class: "quiet", text: label, title: &title, ..Button::default() };
    let has_more = !introduction.is_empty() && (told.is_some() || !is_whole);
    html! {
        <aside class="story" style={width} aria-label={t.story} data-told={told.is_some().to_string()}>
            if lines > 0 { <p style={format!("-webkit-line-clamp:{lines}")}>{ terms(lab, text) }</p> }
            if has_more { { button.html(effects, Effect::Open(Dialog::Description)) } }
        </aside>
    }
}
