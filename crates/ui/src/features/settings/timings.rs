//! The default timings of real systems, each with its sources and with what the lab doesn't model.

use ha_lab_engine::scenario::timings::{Sourced, Status, timings};
use ha_lab_view::forms::settings::Replaced;
use yew::{Html, html};

use super::{Editing, Msg, what_if};
use crate::core::{Lab, Link};
use crate::widgets::button::on;
use crate::widgets::text::localized;

/// Renders all presets, and marks those that the draft already matches.
pub fn view(lab: &Lab, editing: &Editing, link: &Link<Msg>) -> Html {
    let (t, draft) = (lab.lang().texts(), &editing.draft);
    let cards = timings().iter().enumerate().map(|(index, timing)| {
        let in_use = timing.over(draft.document()) == *draft.document();
        html! {
            <section class="timing" key={timing.name.clone()} data-testid={format!("timing-{}", timing.name)}>
                <div class="timing-head">
                    <h2>{ timing.of.clone() }</h2>
                    <span class="cause">{ if timing.complete { t.timing_complete } else { t.timing_partial } }</span>
                    <button type="button" class="end" aria-pressed={in_use.to_string()} onclick={on(link, Msg::Timing(index))}>
                        { t.timing_use }
                    </button>
                    { what_if::view(editing, (&timing.name, &timing.of), lab, link) }
                </div>
                <div aria-live="polite">{ replaced(lab, &draft.replaced_by(timing, lab.lang())) }</div>
                <table class="table"><tbody>{ for timing.values.iter().map(|entry| row(lab, entry)) }</tbody></table>
                <p class="fine"><b>{ t.timing_leaves_out }</b>{ " " }{ localized(lab.lang(), &timing.leaves_out).to_owned() }</p>
            </section>
        }
    });
    html! { <><p class="explain">{ t.timings_explain }</p>{ for cards }</> }
}

/// Renders the settings that a preset has just replaced.
fn replaced(lab: &Lab, rows: &[Replaced]) -> Html {
    if rows.is_empty() {
        return html! {};
    }
    let t = lab.lang().texts();
    let rows = rows.iter().map(|row| {
        html! {
            <tr>
                <td>{ row.name }<code>{ row.path.clone() }</code></td>
                <td>{ row.from.clone() }</td>
                <td>{ row.to.clone() }</td>
            </tr>
        }
    });
    html! {
        <div class="timing-replaced" data-testid="timing-replaced">
            <table class="table">
                <thead><tr><th>{ t.timing_replaced }</th><th>{ t.timing_before }</th><th>{ t.timing_after }</th></tr></thead>
                <tbody>{ for rows }</tbody>
            </table>
        </div>
    }
}

fn row(lab: &Lab, entry: &Sourced) -> Html {
    let t = lab.lang().texts();
    let (mark, class) = match entry.status {
        Status::Verified => (t.timing_verified, "fine"),
        Status::Secondary => (t.timing_secondary, "fine wrong"),
        Status::Unverified => (t.timing_unverified, "fine wrong"),
    };
    html! {
        <tr>
            <td>{ localized(lab.lang(), &entry.what).to_owned() }</td>
            <td>{ localized(lab.lang(), &entry.value).to_owned() }</td>
            <td class={class} title={format!("{}: {}", t.timing_source, mark)}>
                { localized(lab.lang(), &entry.source).to_owned() }
                if entry.status != Status::Verified { <b>{ " · " }{ mark }</b> }
            </td>
        </tr>
    }
}
