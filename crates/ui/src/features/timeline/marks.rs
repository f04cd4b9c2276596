//! The timeline's marks: faults, repairs, commands and promotions, each with a label in words.

use ha_lab_engine::player::RecordedEvent;
use ha_lab_sim::{Event, Fault, MachineId, Origin, SimTime};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::inspect::short_name;
use ha_lab_systems::ha::note::Note;
use ha_lab_text::{fault_mark, promotion_mark};
use ha_lab_view::{Impact, about, place_labels};
use yew::{Html, html};

use super::track::{Axis, percent};
use crate::core::Lab;
use crate::widgets::icons::Icon;
use crate::widgets::styles::class_list;

const MAX_MARKS: usize = 160;
/// How far from a mark without a label a click still hits it, in pixels.
const REACH: f64 = 8.0;

struct Mark {
    at: SimTime,
    /// The event's index in the trace.
    order: u64,
    class: &'static str,
    icon: Icon,
    /// `None` for a promotion.
    fault: Option<(Origin, Fault<Ha>)>,
    machines: Vec<MachineId>,
}

/// The part of the timeline in which a click highlights a mark's event.
pub struct ClickTarget {
    pub at: SimTime,
    /// The event's index in the trace.
    pub order: u64,
    /// The left and right edge, in pixels.
    pub span: (f64, f64),
}

fn mark_for(&RecordedEvent { at, order, ref event }: &RecordedEvent) -> Option<Mark> {
    match *event {
        Event::Fault { origin, fault } => {
            let (class, icon) = match (Impact::of(&fault), fault) {
                (Impact::Repair, _) => ("", Icon::Refresh),
                (Impact::Order, _) => ("", Icon::Person),
                (_, Fault::Freeze(_)) => ("fault", Icon::Snowflake),
                (_, Fault::Cut(..) | Fault::Partition(_)) => ("fault", Icon::Scissors),
                _ => ("fault", Icon::Cross),
            };
            Some(Mark {
                at,
                order,
                class,
                icon,
                fault: Some((origin, fault)),
                machines: about(&fault).into_iter().collect(),
            })
        }
        Event::Note { machine, note: Note::BecameMaster { .. }, .. } if at > SimTime::ZERO => {
            Some(Mark { at, order, class: "rise", icon: Icon::Crown, fault: None, machines: vec![machine] })
        }
        _ => None,
    }
}

/// Merges marks with the same time and icon into one that lists all their machines.
fn merge_simultaneous(entries: impl Iterator<Item = Mark>) -> Vec<Mark> {
    let mut marks: Vec<Mark> = Vec::new();
    for next in entries {
        match marks.iter_mut().rev().take_while(|mark| mark.at == next.at).find(|mark| mark.icon == next.icon) {
            Some(mark) => {
                let new: Vec<_> = next.machines.iter().filter(|id| !mark.machines.contains(id)).copied().collect();
                mark.machines.extend(new);
            }
            None => marks.push(next),
        }
    }
    marks
}

/// Returns a mark's label in words, and its short form, which only names the machines.
fn labels(lab: &Lab, mark: &Mark) -> [String; 2] {
    let name = |id: &MachineId| {
        if lab.names.own(*id).is_some() { lab.names.name(lab.lang, *id) } else { short_name(lab.part(*id)) }
    };
    let names = mark.machines.iter().map(name).collect::<Vec<_>>().join(", ");
    let words = match &mark.fault {
        Some((origin, fault)) => fault_mark(lab.lang, *origin, fault, &names),
        None => promotion_mark(lab.lang, &names),
    };
    [words, names]
}

/// Estimates the width of a label with its icon, in pixels.
fn label_width(text: &str) -> f64 {
    22.0 + text.chars().map(|letter| if letter.is_ascii() { 7.4 } else { 12.5 }).sum::<f64>()
}

/// Renders the marks of one run, and returns their click targets.
pub fn view(lab: &Lab, Axis { scale, width, .. }: Axis) -> (Html, Vec<ClickTarget>) {
    let events = lab.player.story().iter().chain(lab.player.story_ahead());
    let newest: Vec<Mark> = events.rev().filter_map(mark_for).take(MAX_MARKS).collect();
    let marks = merge_simultaneous(newest.into_iter().rev());
    let texts: Vec<_> = marks.iter().map(|mark| labels(lab, mark)).collect();
    let x = |mark: &Mark| scale.share(mark.at) * width;
    let sizes =
        marks.iter().zip(&texts).map(|(mark, [words, names])| (x(mark), [label_width(words), label_width(names)]));
    let places = place_labels(&sizes.collect::<Vec<_>>(), width);
    let targets = marks.iter().zip(&places).map(|(mark, place)| {
        let (left, right) = place.map_or((x(mark), x(mark)), |place| place.span);
        ClickTarget { at: mark.at, order: mark.order, span: (left.min(x(mark) - REACH), right.max(x(mark) + REACH)) }
    });
    let targets = targets.collect();
    let marks = marks.iter().zip(texts).zip(places).map(|((mark, [words, names]), place)| {
        let is_before = place.is_some_and(|place| place.is_before);
        let class = class_list(&[("mark", true), (mark.class, true), ("bare", place.is_none()), ("before", is_before)]);
        html! {
            <span {class} style={format!("left:{}", percent(scale.share(mark.at)))}>
                if let Some(place) = place { <span>{ mark.icon.sized(11) }{ if place.is_short { names } else { words } }</span> }
            </span>
        }
    });
    (html! { <>{ for marks }</> }, targets)
}
