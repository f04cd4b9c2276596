//! Pointing at a step's subject: outlining its machines, dimming the wires and headings, and scrolling to them.

use ha_lab_engine::lesson::Step;
use ha_lab_view::lesson::Playback;
use ha_lab_view::lesson::subject::{named_machines, scroll_target};
use ha_lab_view::stage::spotlight;
use yew::{Html, html};

use crate::browser;
use crate::core::Lab;
use crate::widgets::styles::position_style;

/// Outlines the subject. The rest is dimmed only at the step's moment, so that the reader sees everything that happens next.
pub fn overlay(playback: &Playback, lab: &Lab) -> Html {
    let (snapshot, attempt) = (&playback.step().snapshot.session, playback.progress.attempt.as_ref());
    let is_at_snapshot = attempt.is_none() && !lab.pace().playing && lab.player().now() == snapshot.now;
    let is_same_system = *lab.player().scenario() == snapshot.scenario;
    if !(is_at_snapshot && is_same_system || attempt.is_some()) {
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
            if is_at_snapshot { <svg data-testid="dimmed"><path d={veil} /></svg> }
            { for rects.into_iter().map(outline) }
        </div>
    }
}

/// Scrolls the stage of each run to the subject, the machines that the step's text names, and then those that matter most.
pub fn scroll_into_view(lab: &Lab, step: &Step) {
    /// The frame's scroll position after the last call.
    const SCROLLED_TO: &str = "data-scrolled-to";
    for run in std::iter::once(lab).chain(lab.twin().map(|twin| &twin.lab)) {
        let frame = browser::by_id(&run.id("picture")).and_then(|picture| picture.closest(".s-frame").ok()?);
        let Some(frame) = frame else { continue };
        if !frame.class_name().contains("scrolls") {
            // The browser restores an old position when the frame scrolls again.
            let _ = frame.remove_attribute(SCROLLED_TO);
            continue;
        }
        let height = f64::from(frame.client_height());
        // A running service changes its layout often, and the reader may have scrolled to another tier.
        let last = frame.get_attribute(SCROLLED_TO).and_then(|top| top.parse::<i32>().ok());
        let has_moved = last
            .is_some_and(|top| top.min(frame.scroll_height() - frame.client_height()).abs_diff(frame.scroll_top()) > 2);
        if has_moved && lab.pace().playing && run.plan().service.is_some() {
            continue;
        }
        let texts = std::iter::once(&step.text).chain(step.question.as_ref().map(|question| &question.ask));
        let named = texts.flat_map(|text| named_machines(text, run.names(), run.player().world().config()));
        let machines: Vec<_> = run.subject().into_iter().chain(named).collect();
        if let Some(y) = scroll_target(run.player(), run.plan(), &machines, height / run.scale()) {
            frame.set_scroll_top((y * run.scale() - height / 2.0) as i32);
            let _ = frame.set_attribute(SCROLLED_TO, &frame.scroll_top().to_string());
        }
    }
}
