//! The timeline's track: the status of the service over time, marks for faults and promotions, and the playhead.

use ha_lab_engine::player::RecordedEvent;
use ha_lab_sim::{Event, Fault, MachineId, SimTime};
use ha_lab_systems::ha::inspect::short_name;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::measure::State;
use ha_lab_systems::sort;
use ha_lab_text::{clock, on_axis, ppm, state};
use ha_lab_view::{Impact, Scale, about, fixed, spread};
use web_sys::{KeyboardEvent, PointerEvent};
use yew::{Callback, Html, html};

use crate::browser;
use crate::core::{Effect, Lab, Slot, Slots};
use crate::widgets::icons::Icon;
use crate::widgets::styles::class_list;

/// A mark above the track: a fault, a repair, a command or a promotion.
struct Mark {
    at: SimTime,
    /// The event's index in the trace.
    order: u64,
    class: &'static str,
    icon: Icon,
    machines: Vec<MachineId>,
}

fn mark_for(&RecordedEvent { at, order, ref event }: &RecordedEvent) -> Option<Mark> {
    let of = |class, icon, machine: Option<MachineId>| {
        let machines = machine.into_iter().collect();
        Some(Mark { at, order, class, icon, machines })
    };
    match event {
        Event::Fault { fault, .. } => {
            let (class, icon) = match (Impact::of(fault), fault) {
                (Impact::Repair, _) => ("", Icon::Refresh),
                (Impact::Order, _) => ("", Icon::Person),
                (_, Fault::Freeze(_)) => ("fault", Icon::Snowflake),
                (_, Fault::Cut(..) | Fault::Partition(_)) => ("fault", Icon::Scissors),
                _ => ("fault", Icon::Cross),
            };
            of(class, icon, about(fault))
        }
        Event::Note { machine, note: Note::BecameMaster { .. }, .. } if at > SimTime::ZERO => {
            of("rise", Icon::Crown, Some(*machine))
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
                let new = next.machines.iter().filter(|id| !mark.machines.contains(id));
                let new: Vec<_> = new.copied().collect();
                mark.machines.extend(new);
            }
            None => marks.push(next),
        }
    }
    marks
}

const MAX_MARKS: usize = 160;
/// The height of the marks' labels above the track.
const LABEL_HEIGHT: f64 = 16.0;

/// The timeline's time range, its width in pixels, and the time of the playhead.
#[derive(Clone, Copy)]
struct Axis {
    scale: Scale,
    width: f64,
    now: SimTime,
}

fn percent(share: f64) -> String {
    format!("{}%", fixed(share * 100.0, 3))
}

/// Renders the status of the service over one run.
fn track(lab: &Lab, Axis { scale, width, now }: Axis) -> Html {
    let explored = lab.player.explored();
    let stretches = lab.player.explored_metrics_recorder().timeline_with_splits();
    let segments = scale.pieces(&stretches, explored, width);
    let segments = segments.iter().flat_map(|segment| -> Vec<Html> {
        let class = match segment.state {
            State::Up => "",
            State::PartlyDown | State::WritesOnly => "partly",
            State::ReadsOnly => "reads",
            State::Down => "down",
            State::SplitBrain => "split",
        };
        let is_mixed = segment.share < 1.0;
        let mut title = state(lab.lang, segment.state).to_owned();
        if segment.state != State::Up {
            title += &shards_down(lab, segment.from, segment.until);
        }
        if is_mixed {
            title += " · ";
            title += &ppm(lab.lang, (segment.share * 100.0).ceil() as u32 * 10_000);
        }
        // The part after the playhead is pale, because an injected fault can still change it.
        let middle = now.clamp(segment.from, segment.until);
        let halves = [(segment.from, middle, ""), (middle, segment.until, "after")]
            .into_iter()
            .filter(|(from, to, _)| from < to);
        halves
            .map(|(from, to, after)| {
                let (from, width) = (scale.share(from), scale.share(to) - scale.share(from));
                let place = format!("left:{};width:{}", percent(from), percent(width));
                // Where states change too fast to draw each one, the opacity shows the state's share of the time.
                let pale = if after.is_empty() { 1.0 } else { 0.32 };
                let strength = is_mixed.then(|| format!(";opacity:{}", fixed(segment.share.max(0.15) * pale, 3)));
                let style = place.clone() + &strength.unwrap_or_default();
                html! { <>
                    if is_mixed { <i class={after} style={place}></i> }
                    <i class={format!("{class} {after}")} style={style} title={title.clone()}></i>
                </> }
            })
            .collect()
    });
    html! { <div class="track">{ for segments }</div> }
}

/// A clickable mark: its time, its event's index in the trace, and its width.
type ClickTarget = (SimTime, u64, f64);

/// Renders the marks of one run, and returns their click targets.
fn marks(lab: &Lab, Axis { scale, width, .. }: Axis) -> (Html, Vec<ClickTarget>) {
    let mut entries: Vec<Mark> =
        lab.player.story().iter().chain(lab.player.story_ahead()).rev().filter_map(mark_for).take(MAX_MARKS).collect();
    entries.reverse();
    let entries = merge_simultaneous(entries.into_iter());
    let names = entries.iter().map(|mark| {
        let short = |id: &MachineId| lab.names.own(*id).map_or_else(|| short_name(lab.part(*id)), str::to_owned);
        let names: Vec<_> = mark.machines.iter().map(short).collect();
        names.join(" ")
    });
    let names: Vec<String> = names.collect();
    let label_width = |name: &String| 22.0 + 8.0 * name.chars().count() as f64;
    let places = entries.iter().zip(&names).map(|(mark, name)| (scale.share(mark.at) * width, label_width(name)));
    let labelled = spread(places);
    // The click target is the label, or a few pixels beside a mark that has none.
    let target_width = |labelled: &bool, name| if *labelled { label_width(name) } else { 8.0 };
    let targets = entries.iter().zip(&names).zip(&labelled);
    let targets = targets.map(|((mark, name), labelled)| (mark.at, mark.order, target_width(labelled, name)));
    let targets: Vec<ClickTarget> = targets.collect();
    let marks = entries.iter().zip(names).zip(labelled).map(|((mark, name), labelled)| {
        let class = class_list(&[("mark", true), (mark.class, true), ("bare", !labelled)]);
        html! {
            <span {class} style={format!("left:{}", percent(scale.share(mark.at)))}>
                if labelled { <span>{ mark.icon.sized(11) }{ name }</span> }
            </span>
        }
    });
    (html! { <>{ for marks }</> }, targets)
}

pub fn view(lab: &Lab, effects: &Callback<Effect>, slots: Slots) -> Html {
    let t = lab.lang.texts();
    let twin = lab.twin.as_ref().map(|twin| &twin.lab);
    let explored = twin.map_or(SimTime::ZERO, |twin| twin.player.explored()).max(lab.player.explored());
    let now = lab.player.now();
    let scale = Scale::new(explored);
    let stages = if twin.is_some() && !lab.env.narrow { 2.0 } else { 1.0 };
    let width = (stages * lab.scale * lab.plan.width + if lab.env.narrow { 0.0 } else { 384.0 } - 32.0).max(200.0);
    let axis = Axis { scale, width, now };
    let (own_marks, targets) = marks(lab, axis);
    let last_mark = targets.iter().rfind(|(at, ..)| *at <= now).map(|(_, order, _)| *order);
    let ticks = scale.ticks(width);
    let last = ticks.len().saturating_sub(1);
    let ticks = ticks.iter().enumerate().map(|(index, tick)| {
        let class = class_list(&[("tick", true), ("first", index == 0), ("last", index == last)]);
        html! { <span {class} style={format!("left:{}", percent(tick.share))}>{ on_axis(lab.lang, tick.at_us) }</span> }
    });
    let seek = effects.clone();
    let drag = move |event: PointerEvent| {
        let Some(timeline) = browser::by_id("ribbon") else { return };
        if event.type_() == "pointerdown" {
            let _ = timeline.set_pointer_capture(event.pointer_id());
            seek.emit(Effect::Scrub(true));
        } else if event.buttons() & 1 == 0 {
            return;
        }
        let bounds = timeline.get_bounding_client_rect();
        let share = (f64::from(event.client_x()) - bounds.left()) / bounds.width().max(1.0);
        seek.emit(Effect::Seek(scale.instant(share).min(explored)));
    };
    let on_release = effects.clone();
    let release = move |event: PointerEvent| {
        on_release.emit(Effect::Scrub(false));
        let Some(timeline) = browser::by_id("ribbon").filter(|_| event.type_() == "pointerup") else { return };
        let bounds = timeline.get_bounding_client_rect();
        if f64::from(event.client_y()) - bounds.top() > LABEL_HEIGHT {
            return;
        }
        let x = f64::from(event.client_x()) - bounds.left();
        let offset_from = |at: SimTime| x - scale.share(at) * bounds.width();
        let hit = targets.iter().rfind(|(at, _, label_width)| (-8.0..*label_width).contains(&offset_from(*at)));
        if let Some((_, order, _)) = hit {
            on_release.emit(Effect::Highlight(Some(*order)));
        }
    };
    let on_key = effects.clone();
    let onkeydown = move |event: KeyboardEvent| {
        let step = (scale.end_us / 100).max(1);
        let page = scale.end_us / 10;
        let to = match event.key().as_str() {
            "ArrowLeft" | "ArrowDown" => now.us().saturating_sub(step),
            "ArrowRight" | "ArrowUp" => now.us() + step,
            "PageDown" => now.us().saturating_sub(page),
            "PageUp" => now.us() + page,
            "Home" => 0,
            "End" => explored.us(),
            "Enter" => return on_key.emit(Effect::Highlight(last_mark)),
            _ => return,
        };
        event.prevent_default();
        event.stop_propagation();
        on_key.emit(Effect::Seek(SimTime::from_us(to)));
    };
    html! {
        <div class={class_list(&[("ribbon", true), ("two", twin.is_some())])} id="ribbon"
            data-testid="ribbon" role="slider" tabindex="0" aria-label={t.playhead} aria-valuemin="0"
            aria-valuemax={(explored.us() / 1_000).to_string()} aria-valuenow={(now.us() / 1_000).to_string()}
            aria-valuetext={clock(now.us())}
            onpointerdown={drag.clone()} onpointermove={drag} onpointerup={release.clone()} onpointercancel={release} {onkeydown}>
            { track(lab, axis) }
            { own_marks }
            if let Some(twin) = twin {
                <div class="second" data-testid="ribbon-2">{ track(twin, axis) }{ marks(twin, axis).0 }</div>
            }
            { slots.all(Slot::TimelineMarks(scale)) }
            { for ticks }
            <span class="head-line" style={format!("left:{}", percent(scale.share(now)))}></span>
        </div>
    }
}

/// Returns the tooltip suffix that lists the shards with an outage in this time range.
fn shards_down(lab: &Lab, from: SimTime, until: SimTime) -> String {
    if !lab.has_shards() {
        return String::new();
    }
    let incidents = lab.player.explored_metrics_recorder().incidents();
    let touches =
        incidents.iter().filter(|incident| incident.started < until && incident.ended.is_none_or(|ended| ended > from));
    let shards = sort::distinct(touches.map(|incident| incident.shard));
    if shards.is_empty() { String::new() } else { format!(" · {}", ha_lab_text::cluster::shards(lab.lang, &shards)) }
}
