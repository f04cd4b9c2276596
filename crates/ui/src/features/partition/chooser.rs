//! The dialog in which the user chooses the two sides of a partition.

use ha_lab_sim::MachineId;
use ha_lab_text::stage::partition::move_to;
use ha_lab_view::stage::partition::Heading;
use yew::{Html, html};

use super::areas::tone;
use super::{Msg, STYLES};
use crate::core::{Effect, Lab, Link, Slots};
use crate::widgets::button::{Button, on};
use crate::widgets::dialog;
use crate::widgets::icons::Icon;
use crate::widgets::styles::Styles;

/// Renders the dialog.
pub fn view(sides: &[Vec<MachineId>; 2], lab: &Lab, link: &Link<Msg>, slots: Slots) -> Html {
    let t = lab.lang().partition();
    let rows = sides[0].len().max(sides[1].len());
    let boxes = sides.iter().enumerate().map(|(index, side)| {
        let heading = Heading::of_side(lab.player().world(), index, side, lab.lang());
        html! {
            <p class={format!("choice-side of-side {}", tone(&heading))} role="status"
                style={format!("grid-area:1/{}/{}", index + 1, rows + 3)} data-testid={format!("split-side-{}", index + 1)}>
                { heading.text }
            </p>
        }
    });
    // A button changes only its place in the grid, so it keeps the focus.
    let buttons = lab.names().hosts().map(|machine| {
        let side = usize::from(sides[1].contains(&machine));
        let row = sides[side].iter().take_while(|other| **other != machine).count();
        let name = lab.names().heading(lab.lang(), machine);
        html! {
            <button type="button" style={format!("grid-area:{}/{}", row + 2, side + 1)}
                data-testid={format!("split-move-{}", machine.number())}
                aria-label={move_to(lab.lang(), &name, (side + 1, 2 - side))} onclick={on(link, Msg::Move(machine))}>
                { (side == 1).then(|| Icon::Left.sized(14)) }
                if lab.master() == Some(machine) { { Icon::Crown.sized(14) } }
                <span>{ name.clone() }</span>
                if !lab.player().world().machine(machine).status().has_process() { <small>{ lab.lang().texts().down_word }</small> }
                { (side == 0).then(|| Icon::Right.sized(14)) }
            </button>
        }
    });
    let is_one_sided = sides.iter().any(Vec::is_empty);
    let cancel = Button { text: t.cancel, ..Button::default() };
    let confirm = Button {
        test_id: "split".into(),
        class: "primary",
        text: t.confirm,
        disabled: is_one_sided,
        ..Button::default()
    };
    let body = html! { <div class="body"><Styles css={STYLES} /><div class="choice-sides">{ for boxes }{ for buttons }</div></div> };
    let footer = html! {
        <div class="dialog-foot">
            <p class="grow" role="status">
                if is_one_sided { { t.empty_side } } else { <span class="for-mouse">{ t.drag_tip }</span> }
            </p>
            { cancel.html(&link.effects, Effect::CloseDialog) }
            { confirm.html(link, Msg::Split) }
        </div>
    };
    let content =
        dialog::Content { class: "slim", title: t.split, description: t.explain, body, footer, has_changes: false };
    content.html(lab, &link.effects, slots)
}
