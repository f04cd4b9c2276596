//! The brackets for the data lost and the recovery time, of the latest or the selected incident.

use ha_lab_engine::scenario::Objective;
use ha_lab_view::drawing::fixed::whole;
use ha_lab_view::export::figure::{self, TextStyle};
use ha_lab_view::timeline::brackets::{BracketKind, brackets, place_labels};
use yew::{Html, html};

use super::track::{Axis, percent};
use crate::core::Lab;

/// The padding of a label, on both sides together.
const PADDING: f64 = 6.0;

/// Renders the brackets. Their labels end within `room` pixels.
pub fn view(lab: &Lab, Axis { scale, width, .. }: Axis, room: f64) -> Html {
    let player = lab.player();
    // A lesson may not have taught RPO and RTO yet.
    let has_objectives = !lab.env().is_lesson || player.scenario().objective != Objective::default();
    let all = brackets(player, lab.shown_outage().map(|incident| incident.record), has_objectives, lab.lang());
    let lines = all.iter().map(|bracket| {
        let (from, until) = (scale.share(bracket.span.0), scale.share(bracket.span.1));
        let style = format!("left:{};width:{};color:var({})", percent(from), percent(until - from), bracket.ink());
        let id = if bracket.kind == BracketKind::DataLoss { "bracket-loss" } else { "bracket-recovery" };
        html! { <i class="bracket" {style} data-testid={id} title={bracket.labels[0].clone()}></i> }
    });
    let width_of = |label: &str| figure::width(label, TextStyle::bold(11.0, "")) + PADDING;
    let labels = place_labels(&all, room, |at| scale.share(at) * width, width_of);
    let labels = labels.into_iter().map(|(left, bracket, label)| {
        let style = format!("left:{}px;width:{}px;color:var({})", whole(left), whole(width_of(label)), bracket.ink());
        let is_loss = bracket.kind == BracketKind::DataLoss;
        html! { <span class={if is_loss { "bracket-label before" } else { "bracket-label" }} {style}><b>{ label }</b></span> }
    });
    html! { <>{ for lines }{ for labels }</> }
}
