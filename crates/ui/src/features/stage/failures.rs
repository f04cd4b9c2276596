//! The labels that say why requests fail, at the machines where they do.

use ha_lab_view::database_stage::FailureLabel;
use ha_lab_view::whole;
use yew::{Html, html};

use crate::core::Lab;

pub fn view(lab: &Lab) -> Html {
    let label = |FailureLabel { machine, at, text }| {
        let style = format!("left:{}px;top:{}px", whole(at.x), whole(at.y));
        let is_above_card = lab.player().run().layout().data.contains(&machine) && at.y <= lab.plan().rect(machine).y;
        let class = if is_above_card { "failed above-card" } else { "failed" };
        html! { <span {class} {style} key={machine.number()}
        data-testid={format!("failed-{}", machine.number())}>{ text }</span> }
    };
    lab.picture().failures(lab.pace().speed_permille).into_iter().map(label).collect()
}
