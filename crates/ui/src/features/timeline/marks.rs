//! The timeline's marks: faults, repairs, commands and promotions, each with a label in words.

use ha_lab_engine::player::RecordedEvent;
use ha_lab_engine::scenario::ScheduleEntry;
use ha_lab_sim::{Event, Fault, MachineId, Origin, SimTime};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::action::{ANY, Row};
use ha_lab_systems::ha::inspect::short_name;
use ha_lab_systems::ha::note::Note;
use ha_lab_text::{action_label, fault_mark, promotion_mark};
use ha_lab_view::schedule_marks::list_names;
use ha_lab_view::{Impact, Scale, about, embed, place_labels};
use yew::{Html, html};

use super::track::{Axis, percent};
use crate::core::Lab;
use crate::widgets::icons::Icon;
use crate::widgets::styles::class_list;

const MAX_MARKS: usize = 160;
/// How far from a mark without a label a click still hits it, in pixels.
const REACH: f64 = 8.0;

#[derive(Clone, Copy)]
enum What {
    Fault(Origin, Fault<Ha>),
    Promotion,
    /// A scheduled command, by its name.
    Command(&'static str),
}

struct Mark {
    at: SimTime,
    /// The event's index in the trace, or `None` if it is scheduled and hasn't been simulated yet.
    order: Option<u64>,
    class: &'static str,
    icon: Icon,
    what: What,
    /// The names of the machines that it concerns.
    names: Vec<String>,
}

/// The part of the timeline in which a click highlights a mark's event.
pub struct ClickTarget {
    pub at: SimTime,
    /// The event's index in the trace.
    pub order: u64,
    /// The left and right edge, in pixels.
    pub span: (f64, f64),
}

fn name(lab: &Lab, machine: MachineId) -> String {
    if lab.names.own(machine).is_some() { lab.names.name(lab.lang, machine) } else { short_name(lab.part(machine)) }
}

fn fault_at(at: SimTime, origin: Origin, fault: Fault<Ha>, names: Vec<String>) -> Mark {
    let (class, icon) = match (Impact::of(&fault), fault) {
        (Impact::Repair, _) => ("", Icon::Refresh),
        (Impact::Order, _) => ("", Icon::Person),
        (_, Fault::Freeze(_)) => ("fault", Icon::Snowflake),
        (_, Fault::Cut(..) | Fault::Partition(_)) => ("fault", Icon::Scissors),
        _ => ("fault", Icon::Cross),
    };
    Mark { at, order: None, class, icon, what: What::Fault(origin, fault), names }
}

fn mark_for(lab: &Lab, &RecordedEvent { at, order, ref event }: &RecordedEvent) -> Option<Mark> {
    let order = Some(order);
    // A small frame has no space for the election with which a system starts.
    let setup_ends = if lab.is_small_frame() { embed::START } else { SimTime::ZERO };
    match *event {
        Event::Fault { origin, fault } => {
            let names = about(&fault).into_iter().map(|machine| name(lab, machine)).collect();
            Some(Mark { order, ..fault_at(at, origin, fault, names) })
        }
        Event::Note { machine, note: Note::BecameMaster { .. }, .. } if at > setup_ends => Some(Mark {
            at,
            order,
            class: "rise",
            icon: Icon::Crown,
            what: What::Promotion,
            names: vec![name(lab, machine)],
        }),
        _ => None,
    }
}

/// Returns the marks of the actions that haven't been simulated yet. Only a small frame has them, because the full lab has buttons.
fn scheduled(lab: &Lab, scale: Scale) -> impl Iterator<Item = Mark> {
    let is_ahead = move |entry: &&ScheduleEntry| {
        lab.is_small_frame() && !entry.is_cancelled && entry.at > lab.player.explored() && entry.at.us() <= scale.end_us
    };
    lab.player.run().schedule().upcoming().iter().filter(is_ahead).take(MAX_MARKS).map(|entry| {
        let (at, mut action) = (entry.at, entry.action.clone());
        let Row { fault, whom, .. } = action.row(ANY, ANY);
        let names = whom.targets().into_iter().map(|target| lab.names.target(lab.lang, *target)).collect();
        if let Some(fault) = fault {
            return fault_at(at, Origin::Schedule, fault, names);
        }
        let what = What::Command(action_label(lab.lang, &entry.action).name);
        Mark { at, order: None, class: "", icon: Icon::Person, what, names }
    })
}

/// Merges marks with the same time and icon into one that lists all their machines.
fn merge_simultaneous(entries: impl Iterator<Item = Mark>) -> Vec<Mark> {
    let mut marks: Vec<Mark> = Vec::new();
    for next in entries {
        match marks.iter_mut().rev().take_while(|mark| mark.at == next.at).find(|mark| mark.icon == next.icon) {
            Some(mark) => {
                let new: Vec<_> = next.names.into_iter().filter(|name| !mark.names.contains(name)).collect();
                mark.names.extend(new);
            }
            None => marks.push(next),
        }
    }
    marks
}

/// Returns a mark's label in words, and its short form, which only names the machines.
fn labels(lab: &Lab, mark: &Mark) -> [String; 2] {
    let names = list_names(&mark.names);
    let words = match &mark.what {
        What::Fault(origin, fault) => fault_mark(lab.lang, *origin, fault, &names),
        What::Promotion => promotion_mark(lab.lang, &names),
        What::Command(name) => (*name).to_owned(),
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
    let newest: Vec<Mark> = events.rev().filter_map(|event| mark_for(lab, event)).take(MAX_MARKS).collect();
    let marks = merge_simultaneous(newest.into_iter().rev().chain(scheduled(lab, scale)));
    let texts: Vec<_> = marks.iter().map(|mark| labels(lab, mark)).collect();
    let x = |mark: &Mark| scale.share(mark.at) * width;
    let sizes =
        marks.iter().zip(&texts).map(|(mark, [words, names])| (x(mark), [label_width(words), label_width(names)]));
    let places = place_labels(&sizes.collect::<Vec<_>>(), width);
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
        let class = class_list(&[("mark", true), (mark.class, true), ("bare", place.is_none()), ("before", is_before), ("ahead", mark.order.is_none())]);
        html! {
            <span {class} style={format!("left:{}", percent(scale.share(mark.at)))}>
                if let Some(place) = place { <span>{ mark.icon.sized(11) }{ if place.is_short { names } else { words } }</span> }
            </span>
        }
    });
    (html! { <>{ for marks }</> }, targets)
}
