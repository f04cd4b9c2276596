//! The drawn system, as HTML and SVG. `view::database_stage` decides what it shows. Moving messages are on a canvas above.

use ha_lab_view::database_stage::Logs;
use ha_lab_view::{fixed, whole};
use yew::{Callback, Html, html};

use super::alarms::{alarm, hint};
use super::{card, frame, service, small_card, wires};
use crate::core::{Effect, Lab, Slot, Slots};

/// Renders the system, and the canvas for its messages.
pub fn view(lab: &Lab, effects: &Callback<Effect>, slots: Slots) -> Html {
    let picture = if lab.plan().service.is_some() { service::view } else { database };
    // Outside a lesson, a picture in a single column scrolls with the page.
    if lab.env().is_lesson || lab.plan().service.is_some() && !lab.env().narrow {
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

fn database(lab: &Lab, style: String, effects: &Callback<Effect>, slots: Slots) -> Html {
    let picture = lab.picture();
    let logs = match (lab.shows_logs(), lab.details()) {
        (true, _) => Logs::Always,
        (false, true) => Logs::ExceptInElections,
        _ => Logs::Hidden,
    };
    html! {
        <div class="picture" id={lab.id("picture")} {style}>
            { slots.top(Slot::PictureGround).unwrap_or_default() }
            { wires::view(lab, &picture, effects) }
            <canvas id={lab.id("canvas")} aria-hidden="true"></canvas>
            { for lab.plan().places.iter().filter_map(|place| picture.small_card(place))
                .map(|each| small_card::view(lab, each, effects)) }
            { for lab.plan().hubs.iter().map(|hub| small_card::hub(&picture, hub)) }
            <>{ for picture.cards(logs).into_iter().map(|each| card::view(lab, each, effects)) }</>
            { super::assumed::view(lab) }
            { slots.all(Slot::PictureMarks) }
            if !lab.env().narrow { { alarm(lab, effects) } }
            { hint(lab) }
        </div>
    }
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
