//! The outlines of machines that an import assumed.

use yew::{Html, html};

use crate::core::Lab;
use crate::widgets::styles::position_style;

pub fn view(lab: &Lab) -> Html {
    if lab.player().scenario().machines.assumed.is_empty() { Html::default() } else { outlines(lab) }
}

fn outlines(lab: &Lab) -> Html {
    let outline = |rect| {
        html! {
            <div class="assumed" style={position_style(rect)} data-testid="assumed"><span>{ lab.lang().texts().assumed }</span></div>
        }
    };
    ha_lab_view::stage::assumed::outlines(lab.player(), lab.plan()).into_iter().map(outline).collect()
}
