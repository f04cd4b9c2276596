//! Pointing at a step's subject: outlining its machines, dimming the wires and headings, and scrolling to them.

use ha_lab_view::lesson::Playback;
use ha_lab_view::lesson::subject::scroll_target;
use ha_lab_view::stage::spotlight;
use yew::{Html, html};

use crate::browser;
use crate::core::Lab;
use crate::widgets::styles::position_style;

/// Outlines the subject. The rest is dimmed only at the step's moment, so that the reader sees everything that happens next.
pub fn overlay(playback: &Playback, lab: &Lab) -> Html {
    let (moment, attempt) = (&playback.step().moment.session, playback.progress.attempt.as_ref());
    let is_at_moment = attempt.is_none() && !lab.pace().playing && lab.player().now() == moment.now;
    let is_same_system = *lab.player().scenario() == moment.scenario;
    if !(is_at_moment && is_same_system || attempt.is_some()) {
        return html! {};
    }
    let rects = spotlight::outlines(lab.plan(), &lab.subject());
    if rects.is_empty() {
        return html! {};
    }
    let veil = spotlight::veil(lab.plan(), &rects);
    let outline = |rect| html! { <div class="l-subject" data-testid="subject" style={position_style(rect)}></div> };
    html! {
        <div class="l-spotlight" aria-hidden="true">
            if is_at_moment { <svg data-testid="dimmed"><path d={veil} /></svg> }
            { for rects.into_iter().map(outline) }
        </div>
    }
}

/// Scrolls the stage of each run to the subject, or else to the machines that matter most.
pub fn scroll_into_view(lab: &Lab) {
    for run in std::iter::once(lab).chain(lab.twin().map(|twin| &twin.lab)) {
        let frame = browser::by_id(&run.id("picture")).and_then(|picture| picture.closest(".scrolls").ok()?);
        let Some(frame) = frame else { continue };
        let height = f64::from(frame.client_height());
        if let Some(y) = scroll_target(run.player(), run.plan(), &run.subject(), height / run.scale()) {
            frame.set_scroll_top((y * run.scale() - height / 2.0) as i32);
        }
    }
}
