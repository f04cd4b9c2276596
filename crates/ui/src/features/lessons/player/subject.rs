//! Pointing at a step's subject: outlining its machines, dimming the rest of the stage, and scrolling to them.

use std::fmt::Write as _;

use ha_lab_view::lesson::Playback;
use ha_lab_view::{Rect, whole};
use yew::{Html, html};

use crate::browser;
use crate::core::Lab;
use crate::widgets::styles::position_style;

/// The distance between a card and its outline.
const MARGIN: f64 = 4.0;
const FIRST_ID: &str = "subject";
const ALL_ID: &str = "subjects";

/// Outlines the subject. The rest is dimmed only at the step's moment, so that the reader sees everything that happens next.
pub fn overlay(playback: &Playback, lab: &Lab) -> Html {
    let (moment, attempt) = (&playback.step().moment.session, playback.progress.attempt.as_ref());
    let is_at_moment = attempt.is_none() && !lab.pace().playing && lab.player().now() == moment.now;
    let is_same_system = *lab.player().scenario() == moment.scenario;
    if !(is_at_moment && is_same_system || attempt.is_some()) {
        return html! {};
    }
    let around = |Rect { x, y, w, h }| Rect { x: x - MARGIN, y: y - MARGIN, w: w + 2.0 * MARGIN, h: h + 2.0 * MARGIN };
    let rects: Vec<Rect> = lab.subject().iter().map(|machine| around(lab.plan().rect(*machine))).collect();
    let Some(all) = rects.iter().copied().reduce(bounds) else { return html! {} };
    let mut veil = format!("M0 0h{}v{}H0z", whole(lab.plan().width), whole(lab.plan().height));
    for Rect { x, y, w, h } in &rects {
        // These run the other way round, so they are holes.
        let _ = write!(veil, "M{} {}v{}h{}v-{2}z", whole(*x), whole(*y), whole(*h), whole(*w));
    }
    let outline = |(index, rect): (usize, &Rect)| {
        html! { <div class="l-subject" id={(index == 0).then_some(FIRST_ID)} data-testid="subject" style={position_style(*rect)}></div> }
    };
    html! {
        <div class="l-spotlight" aria-hidden="true">
            if is_at_moment { <svg data-testid="dimmed"><path d={veil} /></svg> }
            <div id={ALL_ID} style={position_style(all)}></div>
            { for rects.iter().enumerate().map(outline) }
        </div>
    }
}

fn bounds(a: Rect, b: Rect) -> Rect {
    let (x, y) = (a.x.min(b.x), a.y.min(b.y));
    Rect { x, y, w: (a.x + a.w).max(b.x + b.w) - x, h: (a.y + a.h).max(b.y + b.h) - y }
}

/// Centers the subject in a stage that scrolls, or its first machine if not all fit. Returns false if it isn't rendered yet.
pub fn scroll_into_view() -> bool {
    let Some((first, all)) = browser::by_id(FIRST_ID).zip(browser::by_id(ALL_ID)) else { return false };
    if let Ok(Some(frame)) = first.closest(".scrolls") {
        let (window, all) = (frame.get_bounding_client_rect(), all.get_bounding_client_rect());
        let target = if all.height() <= window.height() { all } else { first.get_bounding_client_rect() };
        let offset = target.top() + target.height() / 2.0 - window.top() - window.height() / 2.0;
        frame.set_scroll_top(frame.scroll_top() + offset as i32);
    }
    true
}
