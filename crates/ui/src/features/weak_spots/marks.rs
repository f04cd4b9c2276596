//! The badges that mark weak spots on the stage.

use ha_lab_view::drawing::fixed::whole;
use ha_lab_view::results::weak_spots::{WeakSpot, weak_spots};
use ha_lab_view::text::weak_spots::subject;
use yew::{Html, html};

use crate::core::Lab;
use crate::widgets::weak_spots::{Search, badge};

/// Renders a badge on each weak spot that the stage shows.
pub fn view(search: &Search, lab: &Lab) -> Html {
    let mark = |spot: WeakSpot| {
        let at = spot.anchor(lab.player().run(), lab.plan())?;
        let style = format!("left:{}px;top:{}px", whole(at.x), whole(at.y));
        let badge = badge(lab, spot.is_single_point, Some(subject(lab.lang(), &spot.run.fault, lab.names())));
        Some(html! { <div class="ws-mark" {style} data-testid="weak-spot">{ badge }</div> })
    };
    weak_spots(&search.rows).into_iter().filter_map(mark).collect()
}
