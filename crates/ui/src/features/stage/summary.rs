//! The summary of the run, in a corner of the stage.

use ha_lab_text::{summary, unbroken};
use ha_lab_view::{caption, summarize, whole};
use yew::{Callback, Html, html};

use crate::core::{Dialog, Effect, Lab};
use crate::widgets::button::Button;
use crate::widgets::terms::terms;
use crate::widgets::text::localized;

/// Renders the summary of the run so far. Until something happens, it shows the start of the scenario's description instead. A button
/// opens the full description.
pub fn view(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let t = lab.lang.texts();
    let description = localized(lab.lang, &lab.player.scenario().story);
    let summary = summarize(&lab.player).map(|run| summary(lab.lang, &run, &lab.names));
    let text = unbroken(summary.as_deref().unwrap_or(description));
    if text.is_empty() {
        return html! {};
    }
    let area = if lab.is_stage_only() { caption::corner(&lab.plan) } else { caption::corners(&lab.plan).0 };
    let (text, lines, is_complete) = if lab.env.narrow { (&*text, 3, false) } else { caption::beginning(&text, area) };
    let width = (!lab.env.narrow && lines > 0).then(|| format!("width:{}px", whole(area.w)));
    let label = if lines > 0 && summary.is_none() { t.read_on } else { t.read_story };
    let title = format!("{label}: {}", t.story);
    let button = Button { test_id: "story".into(), class: "quiet", text: label, title: &title, ..Button::default() };
    let has_more = !description.is_empty() && (summary.is_some() || !is_complete);
    html! {
        <aside class="story" style={width} aria-label={t.story} data-told={summary.is_some().to_string()}>
            if lines > 0 { <p style={format!("-webkit-line-clamp:{lines}")}>{ terms(lab, text) }</p> }
            if has_more { { button.html(effects, Effect::Open(Dialog::Description)) } }
        </aside>
    }
}
