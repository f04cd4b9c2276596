//! The timeline's marks: faults, repairs, commands and promotions, each with a label in words.

use ha_lab_engine::scenario::ScheduleEntry;
use ha_lab_sim::SimTime;
use ha_lab_view::export::embed;
use ha_lab_view::timeline::chart::{MarkLabel, place_labels};
use ha_lab_view::timeline::marks::{MarkKind, MarkWriter, TimelineMark, add_cache_expiry};
use ha_lab_view::timeline::scale::Scale;
use ha_lab_view::timeline::schedule_marks::min_mark_width;
use yew::{Html, html};

use super::track::{Axis, percent};
use crate::core::Lab;
use crate::widgets::icons::Icon;
use crate::widgets::styles::class_list;

/// How far from a mark without a label a click still hits it, in pixels.
const REACH: f64 = 8.0;

/// The part of the timeline in which a click highlights a mark's event.
pub struct ClickTarget {
    pub at: SimTime,
    /// The event's index in the trace.
    pub order: u64,
    /// The left and right edge, in pixels.
    pub span: (f64, f64),
}

/// Returns the marks of everything that has been simulated.
fn marks(lab: &Lab, scale: Scale) -> Vec<TimelineMark> {
    let player = lab.player();
    // A small frame has no space for the election with which a system starts.
    let setup_ends = if lab.is_small_frame() { embed::START } else { SimTime::ZERO };
    // Only a small frame marks the actions that haven't been simulated yet, because the full lab has buttons for them.
    let is_ahead = |entry: &&ScheduleEntry| {
        lab.is_small_frame() && !entry.is_cancelled && entry.at > player.explored() && entry.at.us() <= scale.end_us
    };
    let writer = MarkWriter::new(lab.lang(), lab.names(), player.furthest_layout());
    let mut marks = writer.marks(
        player.key_events().iter().chain(player.key_events_ahead()),
        setup_ends,
        player.run().schedule().upcoming().iter().filter(is_ahead),
    );
    add_cache_expiry(&mut marks, player);
    marks
}

/// Returns a mark's class and icon.
fn look(kind: MarkKind) -> (&'static str, Icon) {
    match kind {
        MarkKind::Promotion => ("rise", Icon::Crown),
        MarkKind::Kubernetes => ("rise", Icon::Route),
        MarkKind::Repair => ("", Icon::Refresh),
        MarkKind::Order => ("", Icon::Person),
        MarkKind::Freeze => ("fault", Icon::Snowflake),
        MarkKind::Breaker => ("", Icon::Bolt),
        MarkKind::Cut => ("fault", Icon::Scissors),
        MarkKind::Fault => ("fault", Icon::Cross),
    }
}

/// Estimates the width of a label with its icon, in pixels.
fn label_width(text: &str) -> f64 {
    22.0 + text.chars().map(|letter| if letter.is_ascii() { 7.4 } else { 12.5 }).sum::<f64>()
}

/// Returns the share of the timeline's width that the buttons of scheduled actions leave for the labels.
fn share_for_labels(lab: &Lab, scale: Scale) -> f64 {
    let next = lab.player().run().schedule().upcoming().iter().find(|entry| entry.at > lab.player().explored());
    next.filter(|_| !lab.hides_schedule() && !lab.is_small_frame())
        .map_or(1.0, |entry| scale.share(entry.at).min(1.0 - min_mark_width(lab.env().narrow)))
}

/// Places the labels. One that leaves no room for a later fault's label gives way.
fn place_faults_first(
    mut sizes: Vec<(f64, [f64; 2])>,
    is_fault: impl Fn(usize) -> bool,
    width: f64,
) -> Vec<Option<MarkLabel>> {
    loop {
        let places = place_labels(&sizes, width);
        let covering =
            |fault: usize| (0..fault).rfind(|other| places[*other].is_some_and(|it| it.span.1 > sizes[fault].0));
        let without_label = (0..places.len()).filter(|index| is_fault(*index) && places[*index].is_none());
        let Some(other) = without_label.filter_map(covering).find(|other| !is_fault(*other)) else { return places };
        sizes[other].1 = [f64::INFINITY; 2];
    }
}

/// Renders the marks of one run, and returns their click targets.
pub fn view(lab: &Lab, Axis { scale, width, .. }: Axis) -> (Html, Vec<ClickTarget>) {
    let marks = marks(lab, scale);
    let texts: Vec<_> = marks.iter().map(|mark| mark.labels(lab.lang())).collect();
    let x = |mark: &TimelineMark| scale.share(mark.at) * width;
    let sizes =
        marks.iter().zip(&texts).map(|(mark, [words, names])| (x(mark), [label_width(words), label_width(names)]));
    let is_fault = |index: usize| matches!(marks[index].kind, MarkKind::Fault | MarkKind::Cut | MarkKind::Freeze);
    let places = place_faults_first(sizes.collect(), is_fault, share_for_labels(lab, scale) * width);
    let targets = marks.iter().zip(&places).filter_map(|(mark, place)| {
        let (left, right) = place.map_or((x(mark), x(mark)), |place| place.span);
        Some(ClickTarget {
            at: mark.at,
            order: mark.order?,
            span: (left.min(x(mark) - REACH), right.max(x(mark) + REACH)),
        })
    });
    let targets = targets.collect();
    let marks = marks.iter().zip(texts).zip(places).map(|((mark, [words, names]), place)| {
        let is_before = place.is_some_and(|place| place.is_before);
        let ((class, icon), is_ahead) = (look(mark.kind), mark.at > lab.player().explored());
        let class = class_list(&[("mark", true), (class, true), ("bare", place.is_none()), ("before", is_before), ("ahead", is_ahead)]);
        html! {
            <span {class} title={words.clone()} style={format!("left:{}", percent(scale.share(mark.at)))}>
                if let Some(place) = place { <span>{ icon.sized(11) }{ if place.is_short { names } else { words } }</span> }
                else { { icon.sized(11) } }
            </span>
        }
    });
    (html! { <>{ for marks }</> }, targets)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fault_gets_its_label_before_an_earlier_command() {
        let labelled = |faults: [bool; 3]| {
            let sizes = [10.0, 20.0, 300.0].map(|x| (x, [90.0, 40.0])).to_vec();
            place_faults_first(sizes, |index| faults[index], 500.0).iter().map(Option::is_some).collect::<Vec<_>>()
        };
        assert_eq!(labelled([false, true, false]), [false, true, true]);
        assert_eq!(labelled([true, true, false]), [true, false, true]);
    }
}
