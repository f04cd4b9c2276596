//! The inputs: a slider and a field for each, its unit, and what is wrong with it.

use ha_lab_text::Label;
use ha_lab_text::numbers::{architecture, input, unit, wrong};
use ha_lab_theory::explore::{Amount, Architecture, Basis, TIMES};
use ha_lab_view::calculator::{Calculator, Field, STEPS};
use yew::{Event, Html, InputEvent, html};

use super::{Msg, editor};
use crate::core::{Lab, Link};
use crate::widgets::form::{input_value, selected_index};
use crate::widgets::styles::class_list;
use crate::widgets::terms::terms;
use crate::widgets::text::colon;

/// Which architecture, and its inputs.
pub fn inputs(lab: &Lab, desk: &Calculator, link: &Link<Msg>) -> Html {
    let (lang, w) = (lab.lang, lab.lang.numbers());
    let here = desk.inputs.architecture;
    let board = desk.board();
    let place = Architecture::ALL.iter().position(|one| *one == here && board.is_none());
    // The diagram of blocks stands behind all architectures.
    let place = place.unwrap_or(Architecture::ALL.len());
    let choose = link.clone();
    let onchange = move |event: Event| {
        let wish = Architecture::ALL.get(selected_index(&event)).map_or(Msg::Compose, |one| Msg::Choose(*one));
        choose.emit(wish);
    };
    let count = link.clone();
    let onbasis = move |event: Event| {
        let basis = if selected_index(&event) == 0 { Basis::Mttf } else { Basis::Mtbf };
        count.emit(Msg::Basis(basis));
    };
    let mtbf = desk.inputs.basis == Basis::Mtbf;
    html! {
        <section class="n-inputs" aria-label={w.inputs}>
            <label class="n-label" for="n-architecture">{ w.architecture }</label>
            <select id="n-architecture" class="n-wide" data-testid="n-architecture" data-index={place.to_string()} {onchange}>
                { for Architecture::ALL.iter().map(|one| html! {
                    <option selected={*one == here && board.is_none()}>{ architecture(lang, *one).name }</option>
                }) }
                <option selected={board.is_some()}>{ w.b_composite }</option>
            </select>
            <p class="fine">{ if board.is_some() { w.b_composite_explain } else { architecture(lang, here).explain } }</p>
            if let Some(board) = board {
                { editor::fields(lab, desk, board, link) }
            } else {
            <label class="n-label" for="n-basis">{ w.basis }</label>
            <select id="n-basis" class="n-wide" data-testid="n-basis" data-index={usize::from(mtbf).to_string()} onchange={onbasis}>
                <option selected={!mtbf}>{ w.basis_mttf }</option>
                <option selected={mtbf}>{ w.basis_mtbf }</option>
            </select>
            <div class="n-fields">
                { for here.inputs().iter().map(|one| {
                    row(lab, desk, Field::Input(*one), input(lang, *one, desk.inputs.basis), true, link)
                }) }
            </div>
            }
        </section>
    }
}

/// A field with its name, and with a slider if wanted.
pub fn row(lab: &Lab, desk: &Calculator, field: Field, label: Label, slider: bool, link: &Link<Msg>) -> Html {
    let (lang, w) = (lab.lang, lab.lang.numbers());
    let entry = desk.entry(field);
    let id = format!("n-{}", field.name());
    let problem = entry.wrong.as_ref().map(|what| wrong(lang, what, field.amount()));
    let wrong_id = format!("{id}-wrong");
    let on_type = link.clone();
    let oninput = move |event: InputEvent| on_type.emit(Msg::Type(field, input_value(&event)));
    let on_unit = link.clone();
    let onchange = move |event: Event| on_unit.emit(Msg::Unit(field, selected_index(&event)));
    let on_slide = link.clone();
    let onslide = move |event: InputEvent| {
        let step = input_value(&event).parse().unwrap_or(0);
        on_slide.emit(Msg::Slide(field, step));
    };
    let measure = match field.amount() {
        Amount::Time => {
            let place = TIMES.iter().position(|time| *time == entry.unit).unwrap_or(0);
            html! {
                <select data-testid={format!("{id}-unit")} data-index={place.to_string()} {onchange}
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
        <div class={class_list(&[("n-field", true), ("slides", slider)])} key={field.name()}>
            <label for={id.clone()} title={label.explain}>{ terms(lab, label.name) }</label>
            <div class="n-entry">
                <input type="text" inputmode="decimal" autocomplete="off" spellcheck="false" id={id.clone()}
                    data-testid={id.clone()} value={entry.text.clone()} aria-invalid={problem.is_some().then_some("true")}
                    aria-describedby={problem.is_some().then(|| wrong_id.clone())} {oninput} />
                { measure }
            </div>
            if slider {
                <input type="range" min="0" max={STEPS.to_string()} step="1" data-testid={format!("{id}-slider")}
                    value={entry.place(desk.nodes()).to_string()} oninput={onslide}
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
