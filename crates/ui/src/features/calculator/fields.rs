//! The calculator's inputs: each has a text field, a unit, an optional slider and a validation message.

use ha_lab_text::Label;
use ha_lab_text::calculator::{architecture, input, unit, wrong};
use ha_lab_theory::explore::{Amount, Architecture, Basis, TIMES};
use ha_lab_view::calculator::{Calculator, Field, STEPS};
use yew::{Event, Html, InputEvent, html};

use super::{Msg, editor};
use crate::core::{Lab, Link};
use crate::widgets::form::{input_value, selected_index};
use crate::widgets::styles::class_list;
use crate::widgets::terms::terms;
use crate::widgets::text::colon;

/// Renders the architecture selector, and the inputs of the selected architecture. `lab_system` goes below the selector.
pub fn inputs(calculator: &Calculator, lab_system: Html, lab: &Lab, link: &Link<Msg>) -> Html {
    let (lang, w) = (lab.lang(), lab.lang().numbers());
    let current = calculator.inputs.architecture;
    let editor = calculator.board();
    let index = Architecture::ALL.iter().position(|item| *item == current && editor.is_none());
    // The block diagram is the last option, after all architectures.
    let index = index.unwrap_or(Architecture::ALL.len());
    let on_choose = link.clone();
    let onchange = move |event: Event| {
        let msg =
            Architecture::ALL.get(selected_index(&event)).map_or(Msg::ShowDiagram, |item| Msg::Architecture(*item));
        on_choose.emit(msg);
    };
    let on_basis = link.clone();
    let onbasis = move |event: Event| {
        let basis = if selected_index(&event) == 0 { Basis::Mttf } else { Basis::Mtbf };
        on_basis.emit(Msg::Basis(basis));
    };
    let mtbf = calculator.inputs.basis == Basis::Mtbf;
    html! {
        <section class="n-inputs" aria-label={w.inputs}>
            <label class="n-label" for="n-architecture">{ w.architecture }</label>
            <select id="n-architecture" class="n-wide" data-testid="n-architecture" data-index={index.to_string()} {onchange}>
                { for Architecture::ALL.iter().map(|item| html! {
                    <option selected={*item == current && editor.is_none()}>{ architecture(lang, *item).name }</option>
                }) }
                <option selected={editor.is_some()}>{ w.b_composite }</option>
            </select>
            <p class="fine">{ if editor.is_some() { w.b_composite_explain } else { architecture(lang, current).explain } }</p>
            { lab_system }
            if let Some(editor) = editor {
                { editor::fields(calculator, editor, lab, link) }
            } else {
                <label class="n-label" for="n-basis">{ w.basis }</label>
                <select id="n-basis" class="n-wide" data-testid="n-basis" data-index={usize::from(mtbf).to_string()} onchange={onbasis}>
                    <option selected={!mtbf}>{ w.basis_mttf }</option>
                    <option selected={mtbf}>{ w.basis_mtbf }</option>
                </select>
                <div class="n-fields">
                    { for current.inputs().iter().map(|item| {
                        row(calculator, lab, Field::Input(*item), input(lang, *item, calculator.inputs.basis), true, link)
                    }) }
                </div>
            }
        </section>
    }
}

/// Renders a labelled field, with a slider if `has_slider` is set.
pub fn row(calculator: &Calculator, lab: &Lab, field: Field, label: Label, has_slider: bool, link: &Link<Msg>) -> Html {
    let (lang, w) = (lab.lang(), lab.lang().numbers());
    let entry = calculator.entry(field);
    let id = format!("n-{}", field.name());
    let problem = entry.wrong.as_ref().map(|error| wrong(lang, error, field.amount()));
    let wrong_id = format!("{id}-wrong");
    let on_type = link.clone();
    let oninput = move |event: InputEvent| on_type.emit(Msg::Text(field, input_value(&event)));
    let on_unit = link.clone();
    let onchange = move |event: Event| on_unit.emit(Msg::Unit(field, selected_index(&event)));
    let on_slide = link.clone();
    let onslide = move |event: InputEvent| {
        let step = input_value(&event).parse().unwrap_or(0);
        on_slide.emit(Msg::Slide(field, step));
    };
    let unit_control = match field.amount() {
        Amount::Time => {
            let index = TIMES.iter().position(|time| *time == entry.unit).unwrap_or(0);
            html! {
                <select data-testid={format!("{id}-unit")} data-index={index.to_string()} {onchange}
                    aria-label={format!("{}{}{}", w.unit_of, colon(lang), label.name)}>
                    { for TIMES.iter().map(|time| html! {
                        <option selected={*time == entry.unit}>{ unit(lang, *time) }</option>
                    }) }
                </select>
            }
        }
        Amount::Share => html! { <span class="n-unit">{ "%" }</span> },
        Amount::Count | Amount::Factor => html! { <span class="n-unit"></span> },
    };
    let unit_text = if field.amount() == Amount::Time { unit(lang, entry.unit) } else { "" };
    html! {
        <div class={class_list(&[("n-field", true), ("slides", has_slider)])} key={field.name()}>
            <label for={id.clone()} title={label.explain}>{ terms(lab, label.name) }</label>
            <div class="n-entry">
                <input type="text" inputmode="decimal" autocomplete="off" spellcheck="false" id={id.clone()}
                    data-testid={id.clone()} value={entry.text.clone()} aria-invalid={problem.is_some().then_some("true")}
                    aria-describedby={problem.is_some().then(|| wrong_id.clone())} {oninput} />
                { unit_control }
            </div>
            if has_slider {
                <input type="range" min="0" max={STEPS.to_string()} step="1" data-testid={format!("{id}-slider")}
                    value={entry.place(calculator.nodes()).to_string()} oninput={onslide}
                    aria-label={format!("{} ({})", label.name, w.slider)}
                    aria-valuetext={format!("{} {unit_text}", entry.text)} />
            }
            if let Some(understood) = entry.understood() {
                <output class="fine" data-testid={format!("{id}-understood")}>
                    { "= " }{ understood }{ " " }{ if field.amount() == Amount::Share { "%" } else { unit_text } }
                </output>
            }
            if let Some(problem) = problem {
                <p class="wrong" id={wrong_id.clone()} data-testid={wrong_id}>{ problem }</p>
            }
        </div>
    }
}
