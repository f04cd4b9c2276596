//! The controls that override how an incident list is read: its sheet, the role of each column, and formats.

use ha_lab_study::evaluate::{Column, DateOrder, EvaluationError, Layout, Unit};
use ha_lab_view::calculator::evaluate::Form;
use ha_lab_view::text::evaluate as i18n;
use ha_lab_view::text::evaluate::EvaluateTexts;
use yew::{Event, Html, InputEvent, html};

use super::Msg;
use super::evaluate::EvaluateMsg;
use crate::core::{Lab, Link};
use crate::widgets::form::{input_value, selected_index};

/// Renders the controls. They expand when the list can't be read without them.
pub fn view(form: &Form, lab: &Lab, link: &Link<Msg>) -> Html {
    let (lang, t) = (lab.lang(), EvaluateTexts::of(lab.lang()));
    if form.layout.is_none() && form.sheets.is_empty() {
        return html! {};
    }
    let overrides = &form.overrides;
    let is_needed = matches!(
        form.answer,
        Some(Err(EvaluationError::NoColumns { .. } | EvaluationError::Nothing { .. } | EvaluationError::NoYear { .. }))
    );
    // Once used, they stay open, so that a field doesn't vanish while you type in it.
    let is_used = !overrides.columns.is_empty() || !overrides.year.is_empty();
    let sheets = form.sheets.clone();
    let sheet = sheets.iter().position(|name| form.layout.as_ref().is_some_and(|layout| layout.sheet == *name));
    let to_sheet = move |index: Option<usize>| EvaluateMsg::Sheet(index.map(|index| sheets[index].clone()));
    let orders = DateOrder::ALL.map(|order| i18n::order(lang, order).to_owned()).to_vec();
    let order = DateOrder::ALL.iter().position(|order| Some(*order) == overrides.order);
    let to_order = |index: Option<usize>| EvaluateMsg::DateOrder(index.map(|index| DateOrder::ALL[index]));
    let units = Unit::ALL.iter().map(|unit| i18n::unit(lang, *unit).to_owned()).collect();
    let unit = Unit::ALL.iter().position(|unit| Some(*unit) == overrides.unit);
    let to_unit = |index: Option<usize>| EvaluateMsg::Unit(index.map(|index| Unit::ALL[index]));
    let year = TextField {
        id: "e-year",
        name: t.year,
        hint: "",
        text: &overrides.year,
        error: overrides.is_year_invalid().then_some(t.year_wrong),
    };
    let zone = TextField {
        id: "e-zone",
        name: t.zone,
        hint: "UTC",
        text: &overrides.zone,
        error: overrides.is_zone_invalid().then_some(t.zone_wrong),
    };
    html! {
        <details class="e-overrides" open={is_needed || is_used} data-testid="e-overrides">
            <summary>{ t.reading }</summary>
            <div class="n-fields">
                if form.sheets.len() > 1 {
                    { select("e-sheet".into(), t.sheet, t.automatic, form.sheets.clone(), sheet, link, to_sheet) }
                }
                if let Some(layout) = &form.layout {
                    { for Column::ALL.iter().map(|role| column(lab, layout, *role, link)) }
                }
                { select("e-order".into(), t.date_order, t.automatic, orders, order, link, to_order) }
                { select("e-unit".into(), t.unit, t.automatic, units, unit, link, to_unit) }
                { year.view(link, EvaluateMsg::Year) }
                { zone.view(link, EvaluateMsg::Zone) }
            </div>
        </details>
    }
}

fn column(lab: &Lab, layout: &Layout, role: Column, link: &Link<Msg>) -> Html {
    let lang = lab.lang();
    let name = |(index, header): (usize, &String)| {
        if header.is_empty() { i18n::column(lang, index, header) } else { i18n::shorten(header, 60) }
    };
    let names = layout.headers.iter().enumerate().map(name).collect();
    let (id, label) = (format!("e-column-{}", role.key()), i18n::role(lang, role));
    select(id, label, EvaluateTexts::of(lang).not_used, names, layout.index(role), link, move |index| {
        EvaluateMsg::Column(role, index)
    })
}

/// Renders a labelled `<select>` whose first entry, `none`, selects none of the options.
pub fn select(
    id: String,
    label: &'static str,
    none: &'static str,
    options: Vec<String>,
    selected: Option<usize>,
    link: &Link<Msg>,
    to_msg: impl Fn(Option<usize>) -> EvaluateMsg + 'static,
) -> Html {
    let link = link.clone();
    let onchange = move |event: Event| link.emit(Msg::Evaluate(to_msg(selected_index(&event).checked_sub(1))));
    let position = selected.map_or(0, |index| index + 1).to_string();
    html! {
        <div class="n-field">
            <label for={id.clone()}>{ label }</label>
            <select id={id.clone()} class="e-day" data-testid={id} data-index={position} {onchange}>
                <option selected={selected.is_none()}>{ none }</option>
                { for options.into_iter().enumerate().map(|(index, name)| html! {
                    <option selected={selected == Some(index)}>{ name }</option>
                }) }
            </select>
        </div>
    }
}

/// A labelled text input with an optional error message.
pub struct TextField<'a> {
    pub id: &'static str,
    pub name: &'static str,
    pub hint: &'static str,
    pub text: &'a str,
    pub error: Option<&'static str>,
}

impl TextField<'_> {
    pub fn view(&self, link: &Link<Msg>, to_msg: impl Fn(String) -> EvaluateMsg + 'static) -> Html {
        let Self { id, name, hint, text, error } = *self;
        let error_id = format!("{id}-wrong");
        let link = link.clone();
        let oninput = move |event: InputEvent| link.emit(Msg::Evaluate(to_msg(input_value(&event))));
        html! {
            <div class="n-field">
                <label for={id}>{ name }</label>
                <input class="e-day" type="text" {id} data-testid={id} autocomplete="off" placeholder={hint} value={text.to_owned()}
                    aria-invalid={error.map(|_| "true")} aria-describedby={error.map(|_| error_id.clone())} {oninput} />
                if let Some(error) = error { <p class="wrong" id={error_id}>{ error }</p> }
            </div>
        }
    }
}
