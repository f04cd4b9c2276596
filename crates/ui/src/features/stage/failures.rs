//! The labels that say why requests fail, at the machines where they do.

use ha_lab_systems::ha::Part;
use ha_lab_text::gist;
use ha_lab_view::failed_requests::failed_requests;
use ha_lab_view::whole;
use yew::{Html, html};

use crate::core::Lab;

/// How long a label stays after the last failure, at normal speed.
const SHOWN_US: u64 = 700_000;
const LABEL_HEIGHT: f64 = 26.0;

pub fn view(lab: &Lab) -> Html {
    // In slow motion, a label must last until the next probe fails.
    let probe_us = lab.player.world().config().clients.canary_us.unwrap_or(0);
    let window_us = (SHOWN_US * u64::from(lab.pace.speed_permille.min(10_000)) / 1_000).max(2 * probe_us);
    let labels = failed_requests(&lab.player, window_us).into_iter().map(|(machine, failure)| {
        let rect = lab.plan.rect(machine);
        // Clients are at the top edge of the picture, so their label goes below them.
        let bottom = if matches!(lab.part(machine), Part::Client(_)) { rect.bottom() + LABEL_HEIGHT } else { rect.y };
        let style = format!("left:{}px;top:{}px", whole(rect.x + rect.w / 2.0), whole(bottom));
        html! {
            <span class="failed" {style} key={machine.number()} data-testid={format!("failed-{}", machine.number())}>
                { gist::failure(lab.lang, failure, &lab.names) }
            </span>
        }
    });
    labels.collect()
}
