//! The labels that say why requests fail, at the machines where they do.

use ha_lab_view::database_stage::FailureLabel;
use ha_lab_view::whole;
use yew::{Html, html};

use crate::core::Lab;

pub fn view(lab: &Lab) -> Html {
    let label = |FailureLabel { machine, at, text }| {
        let style = format!("left:{}px;top:{}px", whole(at.x), whole(at.y));
        html! { <span class="failed" {style} key={machine.number()} data-testid={format!("failed-{}", machine.number())}>{ text }</span> }
    };
    lab.picture().failures(lab.pace().speed_permille).into_iter().map(label).collect()
}
