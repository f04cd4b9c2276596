//! The controls that rename and remove a machine, in its menu.

use ha_lab_engine::scenario::Action;
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Part;
use ha_lab_text::action_label;
use ha_lab_view::edit::membership_change;
use yew::{Html, InputEvent, SubmitEvent, html};

use super::{Editor, Msg};
use crate::core::{Effect, Lab, Link};
use crate::widgets::button::Button;
use crate::widgets::form::input_value;

const ERROR_ID: &str = "name-error";

pub fn items(editor: &Editor, lab: &Lab, machine: MachineId, link: &Link<Msg>) -> Html {
    let t = lab.lang().edit();
    let membership = membership_change(lab.player(), machine).map(|action| {
        let label = action_label(lab.lang(), &action);
        let text = match action {
            Action::RemoveMember { .. } => t.leave_ensemble,
            Action::AddMember { .. } => t.join_ensemble,
            _ => label.name,
        };
        Button { test_id: "menu-membership".into(), text, title: label.explain, ..Button::default() }
            .html(&link.effects, Effect::Act(action))
    });
    let remove = Button { test_id: "menu-remove".into(), text: t.remove, title: t.remove_explain, ..Button::default() };
    let oninput = link.reform(|event: InputEvent| Msg::Type(input_value(&event)));
    let onsubmit = link.reform(move |event: SubmitEvent| {
        event.prevent_default();
        Msg::Rename(machine)
    });
    let value = editor.typed.clone().unwrap_or_else(|| lab.names().heading(lab.lang(), machine));
    let is_invalid = editor.error.is_some();
    html! {
        <>
            <hr />
            <form class="rename" {onsubmit}>
                <input type="text" data-testid="menu-name" aria-label={t.name} autocomplete="off" autocapitalize="off" spellcheck="false"
                    aria-invalid={is_invalid.then_some("true")} aria-describedby={is_invalid.then_some(ERROR_ID)} {value} {oninput} />
                <button type="submit" data-testid="menu-rename">{ t.rename }</button>
                if let Some(error) = &editor.error { <p id={ERROR_ID} role="alert" data-testid={ERROR_ID}>{ error.clone() }</p> }
            </form>
            { membership }
            if let (Part::Data(index), None) = (lab.part(machine), &lab.plan().service) { { remove.html(link, Msg::Remove(index)) } }
        </>
    }
}
