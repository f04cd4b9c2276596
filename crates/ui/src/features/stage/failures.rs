//! The labels that say why requests fail, at the machines where they do.

use ha_lab_systems::ha::Part;
use ha_lab_text::gist;
use ha_lab_view::failed_requests::{failed_requests, window_us};
use ha_lab_view::whole;
use yew::{Html, html};

use crate::core::Lab;

const LABEL_HEIGHT: f64 = 26.0;

pub fn view(lab: &Lab) -> Html {
    let window_us = window_us(lab.player(), lab.pace().speed_permille);
    let labels = failed_requests(lab.player(), window_us).into_iter().map(|(machine, failure)| {
        let rect = lab.plan().rect(machine);
        // Clients are at the top edge of the picture, so their label goes below them.
        let bottom = if matches!(lab.part(machine), Part::Client(_)) { rect.bottom() + LABEL_HEIGHT } else { rect.y };
        let style = format!("left:{}px;top:{}px", whole(rect.x + rect.w / 2.0), whole(bottom));
        html! {
            <span class="failed" {style} key={machine.number()} data-testid={format!("failed-{}", machine.number())}>
                { gist::failure(lab.lang(), failure, lab.names()) }
            </span>
        }
    });
    labels.collect()
}
