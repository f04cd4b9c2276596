//! The badges that mark weak spots, on the stage and in the table.

use ha_lab_text::faults::subject;
use ha_lab_view::weak_spots::{WeakSpot, weak_spots};
use ha_lab_view::whole;
use yew::{Html, html};

use super::search::Search;
use crate::core::Lab;
use crate::widgets::styles::class_list;

/// Renders a badge on each weak spot that the stage shows.
pub fn view(search: &Search, lab: &Lab) -> Html {
    let mark = |spot: WeakSpot| {
        let at = spot.anchor(lab.player.run(), &lab.plan)?;
        let style = format!("left:{}px;top:{}px", whole(at.x), whole(at.y));
        let badge = badge(lab, spot.is_single_point, Some(subject(lab.lang, &spot.run.fault, &lab.names)));
        Some(html! { <div class="ws-mark" {style} data-testid="weak-spot">{ badge }</div> })
    };
    weak_spots(&search.rows).into_iter().filter_map(mark).collect()
}

/// Renders a badge. On the stage, its accessible name includes the machine, zone or link that it is on.
pub fn badge(lab: &Lab, is_single_point: bool, subject: Option<String>) -> Html {
    let t = lab.lang.faults();
    let (short, long) =
        if is_single_point { (t.single_point_short, t.single_point) } else { (t.degrades_short, t.degrades) };
    let label = subject.map_or_else(|| long.to_owned(), |subject| format!("{subject} · {long}"));
    let class = class_list(&[("ws-badge", true), ("single", is_single_point)]);
    html! { <span {class} role="img" aria-label={label} title={long}>{ short }</span> }
}
