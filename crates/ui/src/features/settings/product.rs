//! The top of the first page: the choice of a product, and its settings under its own names.

use ha_lab_engine::scenario::products::{Product, Unit, products};
use ha_lab_text::forms::products as text;
use ha_lab_text::guide::evidence;
use ha_lab_view::forms::settings::ProductField;
use yew::{Event, Html, InputEvent, html};

use super::{Editing, Msg, what_if};
use crate::core::{Lab, Link};
use crate::widgets::form::{input_value, selected_index};
use crate::widgets::text::localized;

/// The key of the choice of a product, among the settings.
pub const KEY: &str = "product";

pub fn view(lab: &Lab, editing: &Editing, link: &Link<Msg>) -> Html {
    let (t, draft, product) = (lab.lang().products(), &editing.draft, editing.draft.product());
    let selected = products().iter().position(|other| product.is_some_and(|product| product.name == other.name));
    let selected = selected.map_or(0, |index| index + 1);
    let names = std::iter::once(t.no_product).chain(products().iter().map(|product| product.title.as_str()));
    let onchange = link.reform(|event: Event| Msg::Product(selected_index(&event).checked_sub(1)));
    html! {
        <section class="product" data-testid="product" data-verbatim="">
            <div class="field">
                <label class="label" for="product">{ t.product }</label>
                <p class="explain">{ t.product_explain }</p>
                <div class="input">
                    <select id="product" data-index={selected.to_string()} {onchange}>{ options(names, selected) }</select>
                </div>
                { what_if::view(editing, (KEY, t.product), lab, link) }
            </div>
            if let Some(product) = product {
                <p class="fine">{ evidence::summary(lab.lang(), product) }</p>
                <div>{ for draft.product_fields(lab.lang()).iter().map(|field| row(lab, editing, product, field, link)) }</div>
                <p class="fine"><b>{ lab.lang().texts().timing_leaves_out }</b>{ " " }{ localized(lab.lang(), &product.leaves_out) }</p>
                <h2>{ t.lab_settings }</h2>
            }
        </section>
    }
}

fn options<'a>(names: impl Iterator<Item = &'a str>, selected: usize) -> Html {
    names.enumerate().map(|(index, name)| html! { <option selected={index == selected}>{ name }</option> }).collect()
}

fn row(lab: &Lab, editing: &Editing, product: &Product, field: &ProductField, link: &Link<Msg>) -> Html {
    let setting = field.setting;
    let id = format!("product-{}", setting.name.replace(' ', "-"));
    html! {
        <div class="field" key={id.clone()}>
            <label class="label" for={id.clone()}><code>{ setting.name.as_str() }</code></label>
            <p class="explain" id={format!("{id}-help")}>
                { localized(lab.lang(), &setting.help) }
                <em title={localized(lab.lang(), &setting.source).to_owned()}>{ text::default(lab.lang(), setting) }</em>
                <em>{ format!("({})", evidence::label(lab.lang(), product.evidence_for(setting))) }</em>
            </p>
            <div class="input">{ control(lab, field, &id, link) }</div>
            { what_if::view(editing, (&setting.name, &setting.name), lab, link) }
            <div class="message" id={format!("{id}-message")} aria-live="polite">
                if let Some(error) = &field.error { <p class="wrong">{ error.clone() }</p> }
                if let Some(note) = &field.note { <p>{ note.clone() }</p> }
            </div>
        </div>
    }
}

fn control(lab: &Lab, field: &ProductField, id: &str, link: &Link<Msg>) -> Html {
    let setting = field.setting;
    let (id, described) = (id.to_owned(), format!("{id}-help {id}-message"));
    let invalid = field.error.is_some().then_some("true");
    let set = move |text: String| Msg::Setting(&setting.name, text);
    match &setting.unit {
        Unit::Flag => {
            let is_on = field.text == "true";
            let onchange = link.reform(move |_: Event| set((!is_on).to_string()));
            html! { <input type="checkbox" {id} checked={is_on} aria-invalid={invalid} aria-describedby={described} {onchange} /> }
        }
        Unit::OneOf(choices) => {
            let selected = choices.iter().position(|choice| *choice == field.text).unwrap_or(0);
            let onchange =
                link.reform(move |event: Event| set(choices.get(selected_index(&event)).cloned().unwrap_or_default()));
            html! {
                <select {id} data-index={selected.to_string()} aria-invalid={invalid} aria-describedby={described} {onchange}>
                    { options(choices.iter().map(String::as_str), selected) }
                </select>
            }
        }
        unit => {
            let oninput = link.reform(move |event: InputEvent| set(input_value(&event)));
            html! {
                <>
                    <input type="text" autocomplete="off" class="number" {id} value={field.text.clone()}
                        aria-invalid={invalid} aria-describedby={described} {oninput} />
                    <span class="unit">{ text::unit(lab.lang(), unit) }</span>
                </>
            }
        }
    }
}
