//! The search for weak spots and its table, which "Find the weak spots" and the review of an import share.

mod search;
mod table;

use ha_lab_view::text::weak_spots::FaultTexts;
use yew::{Html, html};

pub use self::search::Search;
pub use self::table::Table;
use crate::core::{Lab, Link};
use crate::widgets::button::Button;
use crate::widgets::icons::Icon;
use crate::widgets::styles::{Styles, class_list};

/// The id of the element that opened the last run, which can take the focus back.
pub const OPENED: &str = "opened-run";

/// Mounts the style sheet of everything in this module.
pub fn styles() -> Html {
    html! { <Styles css={include_str!("../../../../../assets/styles/weak-spots.css")} /> }
}

/// Renders a badge. On the stage, its accessible name includes the machine, zone or link that it is on.
pub fn badge(lab: &Lab, is_single_point: bool, subject: Option<String>) -> Html {
    let t = FaultTexts::of(lab.lang());
    let (short, long) =
        if is_single_point { (t.single_point_short, t.single_point) } else { (t.degrades_short, t.degrades) };
    let label = subject.map_or_else(|| long.to_owned(), |subject| format!("{subject} · {long}"));
    let class = class_list(&[("ws-badge", true), ("single", is_single_point)]);
    html! { <span {class} role="img" aria-label={label} title={long}>{ short }</span> }
}

/// Renders the button that returns from a run to the dialog that opened it, and the run's result.
pub fn way_back<M: Clone + 'static>(id: &str, text: &str, result: String, link: &Link<M>, back: M) -> Html {
    let button =
        Button { test_id: format!("{id}-back"), class: "primary", icon: Some(Icon::Left), text, ..Button::default() };
    html! {
        <p class="ws-back">{ styles() }{ button.html(link, back) }<span data-testid={format!("{id}-result")}>{ result }</span></p>
    }
}
