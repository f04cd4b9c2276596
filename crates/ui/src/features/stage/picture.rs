//! The drawn system, as HTML and SVG. `view::stage` decides what it shows. Moving messages are on a canvas above.

use ha_lab_view::drawing::fixed::{fixed, whole};
use ha_lab_view::stage::{FailureLabel, HubLabel, Picture, View};
use yew::{Callback, Html, html};

use super::alarms::{alarm, hint};
use super::{card, families, frame, wires};
use crate::core::{Effect, Lab, Slot, Slots};
use crate::widgets::icons::Icon;
use crate::widgets::styles::{class_list, position_style};

/// Renders the system, with its logs and the sequence figure if they are shown.
pub fn view(lab: &Lab, effects: &Callback<Effect>, slots: Slots) -> Html {
    let Some(figure) = slots.top(Slot::Sequence) else { return with_logs(lab, effects, slots) };
    html! {
        <div class="with-sequence" key="with-sequence">
            if !lab.is_sequence_alone() { <div class="scene">{ with_logs(lab, effects, slots) }</div> }
            { figure }
        </div>
    }
}

fn with_logs(lab: &Lab, effects: &Callback<Effect>, slots: Slots) -> Html {
    let system = system(lab, effects, slots);
    if !lab.shows_logs() {
        return system;
    }
    html! { <div class="with-data" key="with-data"><div class="scene">{ system }</div>{ slots.top(Slot::Data) }</div> }
}

/// Renders the system, and the canvas for its messages.
fn system(lab: &Lab, effects: &Callback<Effect>, slots: Slots) -> Html {
    // Without a lesson or a sheet, a picture in a single column scrolls with the page.
    let is_step = lab.env().is_lesson || lab.shows_whole().is_some() && !lab.is_stage_only() && !lab.is_half();
    if is_step || lab.env().has_sheet || lab.plan().service.is_some() && !lab.env().narrow {
        return frame::view(lab, &|style| picture(lab, style, effects, slots));
    }
    // The minimum height makes a short window scroll, so that the picture doesn't overlap what is below it.
    let height = if lab.env().narrow { lab.plan().height } else { lab.plan().least_height };
    let size = if lab.is_stage_only() || lab.is_half() && !lab.env().narrow {
        let [width, height] = [lab.plan().width, lab.plan().height].map(whole);
        let scale = fixed(lab.scale(), 3);
        format!("flex:none;width:{width}px;height:{height}px;--k:{scale};transform:scale({scale})")
    } else if lab.scale() < 0.99 {
        scaled_style(lab)
    } else {
        format!("{}height:{}px", if lab.env().narrow { "" } else { "min-" }, whole(height.ceil()))
    };
    picture(lab, size, effects, slots)
}

fn picture(lab: &Lab, style: String, effects: &Callback<Effect>, slots: Slots) -> Html {
    let Picture { cards, wires, failures, hubs, tiers } = View { focus: &lab.focus(), ..lab.stage_view() }.picture();
    let tiers = lab.plan().service.as_deref().zip(tiers.as_ref());
    let is_upright = tiers.is_some_and(|(service, _)| service.is_upright);
    let is_in_lesson = tiers.is_none() && lab.env().has_lesson_layout();
    let classes =
        [("picture", true), ("tiered", tiers.is_some()), ("upright", is_upright), ("in-lesson", is_in_lesson)];
    html! {
        <div class={class_list(&classes)} id={lab.id("picture")} {style}>
            { slots.top(Slot::PictureTools) }
            { tiers.map(|(service, picture)| families::tiers_ground(service, picture)) }
            { slots.top(Slot::PictureGround) }
            { lab.plan().manager.as_ref().and_then(|_| families::manager(lab, effects, slots)) }
            { wires::view(lab, &wires, effects) }
            <canvas id={lab.id("canvas")} aria-hidden="true"></canvas>
            { tiers.map(|(service, picture)| families::tiers_labels(lab, service, picture, effects)) }
            <>{ for hubs.into_iter().map(hub) }</>
            <>{ for cards.iter().map(|each| card::view(lab, each, effects)) }</>
            <>{ for failures.into_iter().map(|each| failure(lab, each)) }</>
            { lab.plan().has_lock().then(|| families::lock(lab)).flatten() }
            { super::assumed::view(lab) }
            { slots.all(Slot::PictureMarks) }
            // In the full lab, the caption says the same, and Metrics has the warning.
            if !lab.has_alarm_above() && (lab.is_half() || lab.env().is_lesson || lab.is_stage_only()) { { alarm(lab, effects) } }
            if tiers.is_none() { { hint(lab) } }
        </div>
    }
}

/// Renders the point where the clients' routes meet, such as a virtual IP.
fn hub(HubLabel { rect, text }: HubLabel) -> Html {
    let Some((name, targets)) = text else {
        return html! { <div class="junction" style={position_style(rect)}></div> };
    };
    html! {
        <div class="box hub" style={position_style(rect)}>
            { Icon::Route.sized(16) }
            <div class="who"><b>{ name }</b><span>{ targets }</span></div>
        </div>
    }
}

fn failure(lab: &Lab, FailureLabel { machine, at, text }: FailureLabel) -> Html {
    let style = format!("left:{}px;top:{}px", whole(at.x), whole(at.y));
    let is_above_card = lab.player().run().layout().data.contains(&machine) && at.y <= lab.plan().rect(machine).y;
    let class = if is_above_card { "failed above-card" } else { "failed" };
    html! { <span {class} {style} key={machine.number()} data-testid={format!("failed-{}", machine.number())}>{ text }</span> }
}

/// Returns the style of a picture that is scaled down within a page. Its margins take back the space that it doesn't fill.
fn scaled_style(lab: &Lab) -> String {
    let (height, unused) = (whole(lab.plan().height), whole((lab.plan().height * (1.0 - lab.scale())).ceil()));
    format!(
        "--k:{};flex:none;width:calc(100%/var(--k));height:{height}px;margin:0 calc(100% - 100%/var(--k)) -{unused}px 0;\
         transform:scale(var(--k));transform-origin:0 0",
        fixed(lab.scale(), 3)
    )
}
