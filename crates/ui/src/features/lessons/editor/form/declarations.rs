//! The editor's fields for what a step shows: its time, its panels, the selected machine and the calculator's model.

use ha_lab_engine::lesson::{Panel, Step};
use ha_lab_view::forms::number_input::NumberInput;
use ha_lab_view::lesson::{Declaration, Draft, Edit};
use yew::{Callback, Html, html};

use super::super::picker::{SEQUENCE_PANELS, panel_checkbox};
use super::{Msg, edit, rounded, text_of};
use crate::core::{Lab, Link};
use crate::widgets::button::Button;
use crate::widgets::form::selected_index;
use crate::widgets::number_field::NumberField;
use crate::widgets::text::problem_item;

pub fn view(lab: &Lab, draft: &Draft, index: usize, step: &Step, link: &Link<Msg>) -> Html {
    let w = lab.lang().lesson();
    let declare = link.reform(move |declaration| edit(Edit::Declare(index, declaration)));
    let shown = step.panels();
    let others = Panel::ALL.iter().filter(|panel| !SEQUENCE_PANELS.contains(panel));
    html! {
        <>
            <p class="m-row m-add">
                <label>{ w.step_time }
                    <NumberField id={format!("maker-at-{index}")} label={w.step_time} lang={lab.lang()} input={NumberInput::LESSON_TIME}
                        value={rounded(step.snapshot.session.now)} on_input={link.reform(move |text| edit(Edit::At(index, text)))} />
                </label>
            </p>
            <fieldset class="m-field m-panels">
                <legend>{ w.panels }</legend>
                { for others.map(|panel| panel_checkbox(lab, index, step, *panel, link)) }
                if step.show.is_some() {
                    { Button { class: "quiet small-text", text: w.default_panels, ..Button::default() }
                        .html(link, edit(Edit::Declare(index, Declaration::DefaultPanels))) }
                }
                { machine_selector(lab, index, step, &declare) }
            </fieldset>
            if shown.contains(&Panel::Calculator) { { model_field(lab, draft, index, &declare) } }
        </>
    }
}

fn machine_selector(lab: &Lab, index: usize, step: &Step, declare: &Callback<Declaration>) -> Html {
    let (targets, names): (Vec<_>, Vec<_>) = step.machines().into_iter().unzip();
    // The first option selects nothing.
    let selected = targets.iter().position(|target| Some(*target) == step.select).map_or(0, |position| position + 1);
    let onchange = declare.reform(move |event: yew::Event| {
        Declaration::Select(selected_index(&event).checked_sub(1).and_then(|position| targets.get(position).copied()))
    });
    let names = std::iter::once(lab.lang().texts().none.to_owned()).chain(names);
    html! {
        <label>{ lab.lang().lesson().selected_machine }
            <select data-testid={format!("maker-select-{index}")} data-index={selected.to_string()} {onchange}>
                { for names.enumerate().map(|(option, name)| html! { <option selected={option == selected}>{ name }</option> }) }
            </select>
        </label>
    }
}

fn model_field(lab: &Lab, draft: &Draft, index: usize, declare: &Callback<Declaration>) -> Html {
    const EXAMPLE: &str = r#"{"family": "single", "params": {"model": "single", "mttf_hours": 720, "mttr_hours": 1}}"#;
    let (value, problems) = draft.model();
    html! {
        <>
            <label class="m-field m-model">{ lab.lang().lesson().model }
                <textarea rows="2" spellcheck="false" placeholder={EXAMPLE} {value} data-testid={format!("maker-model-{index}")}
                    oninput={declare.reform(|event| Declaration::Model(text_of(&event)))} />
            </label>
            if !problems.is_empty() {
                <div class="error" role="status"><ul>{ for problems.iter().map(|problem| problem_item(lab, problem)) }</ul></div>
            }
        </>
    }
}
