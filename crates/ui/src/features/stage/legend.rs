//! The legend below the stage.

use ha_lab_view::stage::legend::{self, Key};
use yew::{Html, html};

use crate::core::Lab;
use crate::widgets::terms::terms;

/// Renders the meaning of the cards' colors and of the main message symbols. Details adds the other symbols,
/// and says whether the timings are slowed down.
pub fn view(lab: &Lab) -> Html {
    let t = lab.lang().texts();
    let item = |shape: Html, name: &'static str| {
        let name = if lab.details() { terms(lab, name) } else { name.into() };
        html! { <li><svg width="14" height="14" viewBox="-7 -7 14 14" aria-hidden="true">{ shape }</svg>{ name }</li> }
    };
    let scenario = lab.player().scenario();
    let times = if scenario.view.eye_times { t.eye_times_short } else { t.real_times };
    let config = lab.player().world().config();
    let is_service = lab.plan().service.is_some();
    let keys =
        if lab.details() && !is_service { Vec::new() } else { legend::of_cards(lab.player(), lab.plan(), lab.lang()) };
    // A lesson has little room, and its text explains the messages that matter.
    let is_brief = lab.env().is_lesson && !lab.details() && (is_service || lab.shows_logs());
    let several = config.layout.data.len() > 1 && config.shape().has_roles() && !is_brief;
    let managed = config.shape().is_managed() && !is_brief;
    let w = lab.lang().cluster_texts();
    let diamond = html! { <path d="M0-6.500L6.500 0 0 6.500-6.500 0z" fill="var(--vote)" /> };
    let of_script = ha_lab_text::stage::script::name(lab.lang());
    html! {
        <>
            if lab.details() || config.clients.mean_gap_us.is_some() {
                { item(html! { <circle r="5" fill="var(--req)" /> }, t.legend_request) }
            }
            if lab.details() {
                { item(html! { <circle r="4.2" fill="none" stroke="var(--req)" stroke-width="2" /> }, t.legend_answer) }
            }
            if several {
                { item(html! { <rect x="-5" y="-5" width="10" height="10" fill="var(--repl)" /> }, t.legend_replication) }
                if lab.details() || config.is_scripted() { { item(diamond, if config.is_scripted() { of_script } else { t.legend_vote }) } }
                if !config.is_scripted() { { item(html! { <circle r="3.2" fill="var(--heartbeat)" /> }, t.legend_heartbeat) } }
            }
            if managed {
                { item(html! { <circle r="3.4" fill="none" stroke="var(--vote)" stroke-width="1.6" /> }, w.legend_keep_alive) }
                { item(html! { <rect x="-5" y="-5" width="10" height="10" fill="var(--accent)" /> }, w.legend_registry) }
            }
            { for keys.into_iter().map(key) }
            if lab.details() {
                { item(html! { <path d="M-4-4l8 8M4-4l-8 8" stroke="var(--down-line)" stroke-width="2.2" /> }, t.legend_lost) }
                <li class="eye">{ times }</li>
            }
        </>
    }
}

fn key(Key { d, fill, stroke, text, is_used, .. }: Key) -> Html {
    html! {
        <li class="key" style={(!is_used).then_some("visibility:hidden;order:-1")} data-testid={is_used.then_some("legend-key")}>
            <svg width="14" height="14" viewBox="-7 -7 14 14" aria-hidden="true">
                <path {d} fill={format!("var({fill})")} stroke={(!stroke.is_empty()).then(|| format!("var({stroke})"))} />
            </svg>
            { text }
        </li>
    }
}
