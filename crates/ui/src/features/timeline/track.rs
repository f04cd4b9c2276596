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

/// A mark above the ribbon: a fault, a repair, an order, or a change of master.
struct Stroke {
    at: SimTime,
    /// The event's number in the trace.
    order: u64,
    class: &'static str,
    icon: Icon,
    who: Vec<MachineId>,
}

fn stroke(&RecordedEvent { at, order, ref event }: &RecordedEvent) -> Option<Stroke> {
    let of = |class, icon, who: Option<MachineId>| {
        let who = who.into_iter().collect();
        Some(Stroke { at, order, class, icon, who })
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

/// What happened to several machines at one instant has one mark with all their names.
fn together(strokes: impl Iterator<Item = Stroke>) -> Vec<Stroke> {
    let mut marks: Vec<Stroke> = Vec::new();
    for stroke in strokes {
        match marks.iter_mut().rev().take_while(|mark| mark.at == stroke.at).find(|mark| mark.icon == stroke.icon) {
            Some(mark) => {
                let new = stroke.who.iter().filter(|who| !mark.who.contains(who));
                let new: Vec<_> = new.copied().collect();
                mark.who.extend(new);
            }
            None => marks.push(stroke),
        }
    }
    marks
}

/// Marks that are drawn at most.
const STROKES: usize = 160;
/// Height of their labels above the track.
const MARKS: f64 = 16.0;

/// What a ribbon shows: which stretch of time, on how many pixels, and how far of it the playhead is.
#[derive(Clone, Copy)]
struct Axis {
    scale: Scale,
    width: f64,
    now: SimTime,
}

fn percent(share: f64) -> String {
    format!("{}%", fixed(share * 100.0, 3))
}

/// The states of the service in one run.
fn track(lab: &Lab, Axis { scale, width, now }: Axis) -> Html {
    let explored = lab.player.explored();
    let stretches = lab.player.explored_metrics_recorder().timeline_with_splits();
    let pieces = scale.pieces(&stretches, explored, width);
    let pieces = pieces.iter().flat_map(|piece| -> Vec<Html> {
        let class = match piece.state {
            State::Up => "",
            State::PartlyDown | State::WritesOnly => "partly",
            State::ReadsOnly => "reads",
            State::Down => "down",
            State::SplitBrain => "split",
        };
        let is_mixed = piece.share < 1.0;
        let mut title = state(lab.lang, piece.state).to_owned();
        if piece.state != State::Up {
            title += &shards_down(lab, piece.from, piece.until);
        }
        if is_mixed {
            title += " · ";
            title += &ppm(lab.lang, (piece.share * 100.0).ceil() as u32 * 10_000);
        }
        // What lies beyond the playhead is pale: it may still become different.
        let middle = now.clamp(piece.from, piece.until);
        let halves =
            [(piece.from, middle, ""), (middle, piece.until, "after")].into_iter().filter(|(from, to, _)| from < to);
        halves
            .map(|(from, to, after)| {
                let (from, width) = (scale.share(from), scale.share(to) - scale.share(from));
                let place = format!("left:{};width:{}", percent(from), percent(width));
                // States that follow each other too fast to be drawn one by one: as much of the colour as there is of them.
                let pale = if after.is_empty() { 1.0 } else { 0.32 };
                let strength = is_mixed.then(|| format!(";opacity:{}", fixed(piece.share.max(0.15) * pale, 3)));
                let style = place.clone() + &strength.unwrap_or_default();
                html! { <>
                    if is_mixed { <i class={after} style={place}></i> }
                    <i class={format!("{class} {after}")} style={style} title={title.clone()}></i>
                </> }
            })
            .collect()
    });
    html! { <div class="track">{ for pieces }</div> }
}

/// Where a click on the ribbon chooses an event: when it was, its number, and the width of its label.
type Door = (SimTime, u64, f64);

/// What was done in one run, and who became master.
fn marks(lab: &Lab, Axis { scale, width, .. }: Axis) -> (Html, Vec<Door>) {
    let mut strokes: Vec<Stroke> =
        lab.player.story().iter().chain(lab.player.story_ahead()).rev().filter_map(stroke).take(STROKES).collect();
    strokes.reverse();
    let strokes = together(strokes.into_iter());
    let names = strokes.iter().map(|stroke| {
        let short = |who: &MachineId| lab.names.own(*who).map_or_else(|| short_name(lab.part(*who)), str::to_owned);
        let names: Vec<_> = stroke.who.iter().map(short).collect();
        names.join(" ")
    });
    let names: Vec<String> = names.collect();
    let room = |name: &String| 22.0 + 8.0 * name.chars().count() as f64;
    let places = strokes.iter().zip(&names).map(|(stroke, name)| (scale.share(stroke.at) * width, room(name)));
    let labelled = spread(places);
    // Where a click chooses which event: on the label, or beside the stroke.
    let is_labelled = |labelled: &bool, name| if *labelled { room(name) } else { 8.0 };
    let doors = strokes.iter().zip(&names).zip(&labelled);
    let doors = doors.map(|((stroke, name), labelled)| (stroke.at, stroke.order, is_labelled(labelled, name)));
    let doors: Vec<Door> = doors.collect();
    let marks = strokes.iter().zip(names).zip(labelled).map(|((stroke, name), labelled)| {
        let class = class_list(&[("mark", true), (stroke.class, true), ("bare", !labelled)]);
        html! {
            <span {class} style={format!("left:{}", percent(scale.share(stroke.at)))}>
                if labelled { <span>{ stroke.icon.sized(11) }{ name }</span> }
            </span>
        }
    });
    (html! { <>{ for marks }</> }, doors)
}

pub fn view(lab: &Lab, effects: &Callback<Effect>, slots: Slots) -> Html {
    let t = lab.lang.texts();
    let beside = lab.twin.as_ref().map(|beside| &beside.lab);
    let explored = beside.map_or(SimTime::ZERO, |beside| beside.player.explored()).max(lab.player.explored());
    let now = lab.player.now();
    let scale = Scale::new(explored);
    let stages = if beside.is_some() && !lab.env.narrow { 2.0 } else { 1.0 };
    let width = (stages * lab.scale * lab.plan.width + if lab.env.narrow { 0.0 } else { 384.0 } - 32.0).max(200.0);
    let axis = Axis { scale, width, now };
    let (own, doors) = marks(lab, axis);
    let last_mark = doors.iter().rfind(|(at, ..)| *at <= now).map(|(_, order, _)| *order);
    let ticks = scale.ticks(width);
    let last = ticks.len().saturating_sub(1);
    let ticks = ticks.iter().enumerate().map(|(index, tick)| {
        let class = class_list(&[("tick", true), ("first", index == 0), ("last", index == last)]);
        html! { <span {class} style={format!("left:{}", percent(tick.share))}>{ on_axis(lab.lang, tick.at_us) }</span> }
    });
    let seek = effects.clone();
    let drag = move |event: PointerEvent| {
        let Some(ribbon) = browser::by_id("ribbon") else { return };
        if event.type_() == "pointerdown" {
            let _ = ribbon.set_pointer_capture(event.pointer_id());
            seek.emit(Effect::Scrub(true));
        } else if event.buttons() & 1 == 0 {
            return;
        }
        let bounds = ribbon.get_bounding_client_rect();
        let share = (f64::from(event.client_x()) - bounds.left()) / bounds.width().max(1.0);
        seek.emit(Effect::Seek(scale.instant(share).min(explored)));
    };
    let released = effects.clone();
    let let_go = move |event: PointerEvent| {
        released.emit(Effect::Scrub(false));
        let Some(ribbon) = browser::by_id("ribbon").filter(|_| event.type_() == "pointerup") else { return };
        let bounds = ribbon.get_bounding_client_rect();
        if f64::from(event.client_y()) - bounds.top() > MARKS {
            return;
        }
        let x = f64::from(event.client_x()) - bounds.left();
        let behind = |at: SimTime| x - scale.share(at) * bounds.width();
        let hit = doors.iter().rfind(|(at, _, room)| (-8.0..*room).contains(&behind(*at)));
        if let Some((_, order, _)) = hit {
            released.emit(Effect::Highlight(Some(*order)));
        }
    };
    let by_key = effects.clone();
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
            "Enter" => return by_key.emit(Effect::Highlight(last_mark)),
            _ => return,
        };
        event.prevent_default();
        event.stop_propagation();
        by_key.emit(Effect::Seek(SimTime::from_us(to)));
    };
    html! {
        <div class={class_list(&[("ribbon", true), ("two", beside.is_some())])} id="ribbon"
            data-testid="ribbon" role="slider" tabindex="0" aria-label={t.playhead} aria-valuemin="0"
            aria-valuemax={(explored.us() / 1_000).to_string()} aria-valuenow={(now.us() / 1_000).to_string()}
            aria-valuetext={clock(now.us())}
            onpointerdown={drag.clone()} onpointermove={drag} onpointerup={let_go.clone()} onpointercancel={let_go} {onkeydown}>
            { track(lab, axis) }
            { own }

            if let Some(beside) = beside {
                <div class="second" data-testid="ribbon-2">{ track(beside, axis) }{ marks(beside, axis).0 }</div>
                }
            { slots.all(Slot::TimelineMarks(scale)) }
            { for ticks }
            <span class="head-line" style={format!("left:{}", percent(scale.share(now)))}></span>
        </div>
    }
}

/// Shards whose outages touch this stretch of time, for the ribbon.
fn shards_down(lab: &Lab, from: SimTime, until: SimTime) -> String {
    if !lab.has_shards() {
        return String::new();
    }
    let incidents = lab.player.explored_metrics_recorder().incidents();
    let touches = incidents.iter().filter(|one| one.started < until && one.ended.is_none_or(|ended| ended > from));
    let shards = sort::distinct(touches.map(|one| one.shard));
    if shards.is_empty() { String::new() } else { format!(" · {}", ha_lab_text::cluster::shards(lab.lang, &shards)) }
}
