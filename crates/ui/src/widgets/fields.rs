//! The fields of a settings page. List items are cards, of which one is expanded at a time.

use ha_lab_engine::scenario::{Expected, Problem};
use ha_lab_text::{Lang, about, expected, should_be};
use ha_lab_view::forms::settings::{Choice, Control, Field, Item, Unit, change_list, chosen, field_of, toggled};
use serde_json::{Value, json};
use wasm_bindgen::JsCast as _;
use web_sys::{HtmlElement, HtmlInputElement, HtmlTextAreaElement};
use yew::{Callback, Event, Html, InputEvent, MouseEvent, Properties, TargetCast as _, component, html, use_state};

use crate::browser::{self, Timeout};
use crate::core::Lab;
use crate::widgets::form::{input_value, selected_index};
use crate::widgets::icons::Icon;
use crate::widgets::styles::class_list;
use crate::widgets::terms::terms;

/// The style sheet of the fields and of the Settings tab.
pub const STYLES: &str = include_str!("../../../../assets/styles/settings.css");

/// A change in the form.
#[derive(Clone)]
pub enum Msg {
    /// Sets the value at a JSON pointer.
    Set(String, Value),
    /// Like [`Self::Set`], for a value that is still being typed.
    Type(String, Value),
    /// Expands the list item at a JSON pointer, or none.
    OpenItem(Option<String>),
}

/// Renders an error icon, with a label for screen readers.
pub fn error_icon(lab: &Lab) -> Html {
    html! { <span class="wrong mark">{ Icon::Alert.html() }<span class="sr">{ lab.lang().schedule_texts().is_wrong }</span></span> }
}

/// The context for rendering the fields of a page.
struct Form<'a> {
    lab: &'a Lab,
    fields: &'a [Field],
    draft: &'a Value,
    /// The problems, each with the index of the field that shows it.
    problems: Vec<(Option<usize>, &'a Problem)>,
    open_item: Option<&'a str>,
    link: &'a Callback<Msg>,
    beside: &'a dyn Fn(&Field) -> Html,
}

/// Returns a field's key in a list. The switch of an optional number has the same pointer and label as the number.
pub fn key(field: &Field) -> String {
    format!("{}{}{}", field.pointer, field.label.name, matches!(field.control, Control::Number { .. }))
}

/// Renders all fields of a page.
pub fn view(
    lab: &Lab,
    fields: &[Field],
    draft: (&Value, &[Problem]),
    open_item: Option<&str>,
    link: &Callback<Msg>,
) -> Html {
    view_with(lab, fields, draft, open_item, link, &|_| Html::default())
}

/// Like [`view`], with what `beside` returns after each field's control.
pub fn view_with(
    lab: &Lab,
    fields: &[Field],
    (draft, problems): (&Value, &[Problem]),
    open_item: Option<&str>,
    link: &Callback<Msg>,
    beside: &dyn Fn(&Field) -> Html,
) -> Html {
    let problems = problems.iter().map(|problem| (field_of(fields, &problem.path), problem)).collect();
    let form = Form { lab, fields, draft, problems, open_item, link, beside };
    let mut rows = Vec::new();
    let mut index = 0;
    while let Some(field) = fields.get(index) {
        let inner = fields[index + 1..].iter().take_while(|field| field.inner).count();
        if let Control::Item(item) = &field.control {
            rows.push(form.entry(index, item, inner));
            index += inner;
        } else {
            rows.push(form.row(index));
        }
        index += 1;
    }
    rows.into_iter().collect()
}

/// Describes the valid values of a field, in its unit.
fn valid_values(lab: &Lab, problem: &Problem, field: &Field) -> String {
    match (&problem.expected, &field.control) {
        (Expected::Number { min, max }, Control::Number(unit)) if *unit != Unit::Count => {
            unit.between((*min, *max), lab.lang())
        }
        (other, _) => expected(lab.lang(), other),
    }
}

/// Returns the valid values of a field as `Ok`, or the reason why its text can't be parsed as `Err`.
pub fn advice(lab: &Lab, problem: &Problem, field: &Field) -> Result<String, String> {
    let typed = serde_json::from_str::<String>(&problem.found).ok();
    match (&field.control, typed) {
        (Control::Number(unit), Some(text)) => {
            unit.not_read(&text, lab.lang()).map_or_else(|| Ok(valid_values(lab, problem, field)), Err)
        }
        _ => Ok(valid_values(lab, problem, field)),
    }
}

/// Returns the separator between two sentences.
fn sentence_gap(lang: Lang) -> &'static str {
    match lang {
        Lang::En => " ",
        Lang::Zh => "",
    }
}

/// Returns the id of a field's element.
fn id_of(field: &Field) -> String {
    let kind = match field.control {
        Control::Item(_) => "item",
        Control::Present(_) => "has",
        _ => "",
    };
    format!("{kind}{}", field.pointer.replace('/', "-"))
}

/// Focuses an element after the next render.
fn focus_soon(id: String) {
    let focus = move || {
        if let Some(element) = browser::by_id(&id).and_then(|element| element.dyn_into::<HtmlElement>().ok()) {
            let _ = element.focus();
        }
    };
    Timeout::new(0, focus).forget();
}

impl Form<'_> {
    /// Returns the problem of the field with this index.
    fn problem(&self, index: usize) -> Option<&Problem> {
        self.problems.iter().find(|(at, _)| *at == Some(index)).map(|(_, problem)| *problem)
    }

    /// Renders a list item: its summary line, and its fields if it is expanded or one of them is invalid.
    fn entry(&self, index: usize, item: &Item, inner: usize) -> Html {
        let field = &self.fields[index];
        let (t, id) = (self.lab.lang().schedule_texts(), id_of(field));
        let fields = index + 1..=index + inner;
        let has_problem = fields.clone().any(|index| self.problem(index).is_some());
        let is_open = !item.folds || has_problem || self.open_item == Some(&field.pointer);
        let body = format!("{id}-fields");
        let toggle = {
            let (link, pointer) = (self.link.clone(), field.pointer.clone());
            move |_: MouseEvent| link.emit(Msg::OpenItem((!is_open).then(|| pointer.clone())))
        };
        let remove = {
            let (link, changed) = (self.link.clone(), change_list(self.draft, field));
            move |_: MouseEvent| {
                let Some((at, list)) = changed.clone() else { return };
                focus_soon(format!("add{}", at.replace('/', "-")));
                link.emit(Msg::OpenItem(None));
                link.emit(Msg::Set(at, list));
            }
        };
        let lead = html! { if !item.lead.is_empty() { <span class="lead">{ item.lead.clone() }</span> } };
        let title = html! { <span class="title">{ item.title.clone() }</span> };
        html! {
            <section class={class_list(&[("entry", true), ("open", is_open), ("bad", has_problem)])} key={id.clone()}
                aria-label={item.title.clone()}>
                <div class="entry-head">
                    if item.folds {
                        <button type="button" class="quiet" id={id} data-testid={format!("entry{}", field.pointer)}
                            aria-expanded={is_open.to_string()} aria-controls={is_open.then(|| body.clone())} onclick={toggle}>
                            <svg class="fold" width="12" height="12" viewBox="0 0 12 12" aria-hidden="true"><path d="M4 2l4 4-4 4" /></svg>
                            { lead }{ title }
                            if has_problem { { error_icon(self.lab) } }
                        </button>
                    } else {
                        <h2 {id} tabindex="-1">{ lead }{ title }</h2>
                    }
                    <button type="button" class="quiet icon" title={t.remove} data-testid={format!("remove{}", field.pointer)}
                        aria-label={about(self.lab.lang(), t.remove, &item.title)} onclick={remove}>{ Icon::Cross.html() }</button>
                </div>
                if is_open { <div class="entry-fields" id={body}>{ for fields.map(|index| self.row(index)) }</div> }
            </section>
        }
    }

    fn row(&self, index: usize) -> Html {
        let field = &self.fields[index];
        let lang = self.lab.lang();
        let value = self.draft.pointer(&field.pointer).cloned().unwrap_or_default();
        let id = id_of(field);
        let problem = self.problem(index);
        let explain = match &field.control {
            Control::Choice(choices) => chosen(choices, &value).map_or("", |index| choices[index].explain),
            _ => "",
        };
        let message = problem.map(|problem| {
            advice(self.lab, problem, field).map_or_else(|message| message, |valid| should_be(lang, &valid))
        });
        let wide = matches!(field.control, Control::Set(..) | Control::Text(_));
        let class = [
            ("field", true),
            ("inner", field.inner),
            ("wide", wide),
            ("list", matches!(field.control, Control::List(_))),
        ];
        let name = if matches!(field.control, Control::Set(..) | Control::List(_)) {
            html! { <span class="label" id={format!("{id}-label")}>{ terms(self.lab, field.label.name) }</span> }
        } else {
            html! { <label class="label" for={id.clone()}>{ terms(self.lab, field.label.name) }</label> }
        };
        html! {
            <div class={class_list(&class)} key={key(field)}>
                { name }
                <p class="explain">
                    { field.label.explain }
                    if !explain.is_empty() { { sentence_gap(lang) }<em>{ explain }</em> }
                </p>
                <div class="input">{ self.control(field, &value, &id, problem.is_some()) }</div>
                { (self.beside)(field) }
                if let Some(message) = message { <p class="wrong" id={format!("{id}-wrong")}>{ message }</p> }
            </div>
        }
    }

    fn control(&self, field: &Field, value: &Value, id: &str, is_invalid: bool) -> Html {
        let t = self.lab.lang().texts();
        let link = self.link.clone();
        let pointer = field.pointer.clone();
        let id = id.to_owned();
        let invalid = is_invalid.then_some("true");
        let described = is_invalid.then(|| format!("{id}-wrong"));
        match &field.control {
            Control::Number(unit) => {
                let unit = *unit;
                let onvalue = Callback::from(move |value| link.emit(Msg::Type(pointer.clone(), value)));
                html! {
                    <>
                        <Number {id} {unit} value={value.clone()} {is_invalid} {onvalue} />
                        <span class="unit">{ unit.name(t) }</span>
                    </>
                }
            }
            Control::Flag => {
                let is_on = value.as_bool().unwrap_or(false);
                let onchange = move |_: Event| link.emit(Msg::Set(pointer.clone(), json!(!is_on)));
                html! { <input type="checkbox" {id} checked={is_on} {onchange} /> }
            }
            Control::Text(is_long) => {
                let text = value.as_str().unwrap_or_default().to_owned();
                let set_text = move |text: String| link.emit(Msg::Type(pointer.clone(), json!(text)));
                if *is_long {
                    let oninput =
                        move |event: InputEvent| set_text(event.target_unchecked_into::<HtmlTextAreaElement>().value());
                    html! {
                        <textarea class="prose" rows="4" {id} value={text}
                            aria-invalid={invalid} aria-describedby={described} {oninput} />
                    }
                } else {
                    let oninput = move |event: InputEvent| set_text(input_value(&event));
                    html! {
                        <input type="text" class="prose" {id} value={text}
                            aria-invalid={invalid} aria-describedby={described} {oninput} />
                    }
                }
            }
            Control::Present(contents) => {
                let is_on = !(value.is_null() || value.as_array().is_some_and(Vec::is_empty));
                let nothing = if contents.is_array() { json!([]) } else { Value::Null };
                let next = if is_on { nothing } else { contents.clone() };
                let onchange = move |event: Event| {
                    let input: HtmlInputElement = event.target_unchecked_into();
                    input.set_checked(!is_on);
                    link.emit(Msg::Set(pointer.clone(), next.clone()));
                };
                html! { <input type="checkbox" {id} checked={is_on} {onchange} /> }
            }
            Control::Choice(choices) => choice(self.link, choices, (&pointer, value), (id, is_invalid)),
            Control::Set(choices, _) => self.set(field, choices, value, &id),
            Control::List(_) => self.add(field),
            Control::Item(_) => html! {},
        }
    }

    /// Renders a set of machines as toggle buttons.
    fn set(&self, field: &Field, choices: &[Choice], value: &Value, id: &str) -> Html {
        let has = |choice: &Choice| value.as_array().is_some_and(|set| set.contains(&choice.contents));
        html! {
            <div class="set" role="group" id={id.to_owned()} aria-labelledby={format!("{id}-label")}>
                { for choices.iter().enumerate().map(|(index, choice)| {
                    let (link, changed) = (self.link.clone(), toggled(self.draft, field, index));
                    let onclick = move |_: MouseEvent| {
                        if let Some((at, value)) = changed.clone() {
                            link.emit(Msg::Set(at, value));
                        }
                    };
                    html! {
                        <button type="button" key={index} aria-pressed={has(choice).to_string()} title={choice.explain} {onclick}>
                            { &*choice.name }
                        </button>
                    }
                }) }
            </div>
        }
    }

    /// Renders the button that appends an item to a list and expands it.
    fn add(&self, field: &Field) -> Html {
        let t = self.lab.lang().schedule_texts();
        let (link, changed) = (self.link.clone(), change_list(self.draft, field));
        let id = format!("add{}", field.pointer.replace('/', "-"));
        let disabled = changed.is_none();
        let onclick = move |_: MouseEvent| {
            let Some((at, list)) = changed.clone() else { return };
            let item = format!("{at}/{}", list.as_array().map_or(0, Vec::len).saturating_sub(1));
            focus_soon(format!("item{}", item.replace('/', "-")));
            link.emit(Msg::Set(at, list));
            link.emit(Msg::OpenItem(Some(item)));
        };
        let name = about(self.lab.lang(), t.add, field.label.name);
        html! {
            <button type="button" {id} data-testid={format!("add{}", field.pointer)} {disabled} aria-label={name} {onclick}>
                { t.add }
            </button>
        }
    }
}

/// Renders a `<select>`. Consecutive choices of the same group share an `<optgroup>`.
fn choice(
    link: &Callback<Msg>,
    choices: &[Choice],
    (pointer, value): (&str, &Value),
    (id, is_invalid): (String, bool),
) -> Html {
    let selected = chosen(choices, value);
    let (link, pointer) = (link.clone(), pointer.to_owned());
    let contents: Vec<Value> = choices.iter().map(|choice| choice.contents.clone()).collect();
    let onchange = move |event: Event| {
        if let Some(contents) = contents.get(selected_index(&event)) {
            link.emit(Msg::Set(pointer.clone(), contents.clone()));
        }
    };
    let mut groups: Vec<(&'static str, Vec<Html>)> = Vec::new();
    for (index, choice) in choices.iter().enumerate() {
        let option = html! { <option selected={selected == Some(index)}>{ &*choice.name }</option> };
        match groups.last_mut().filter(|(group, _)| *group == choice.group) {
            Some((_, options)) => options.push(option),
            None => groups.push((choice.group, vec![option])),
        }
    }
    let described = is_invalid.then(|| format!("{id}-wrong"));
    html! {
        <select {id} data-index={selected.unwrap_or(0).to_string()} aria-invalid={is_invalid.then_some("true")}
            aria-describedby={described} {onchange}>
            { for groups.into_iter().map(|(group, options)| if group.is_empty() {
                html! { <>{ for options }</> }
            } else {
                html! { <optgroup label={group}>{ for options }</optgroup> }
            }) }
        </select>
    }
}

#[derive(Properties, PartialEq)]
struct NumberProps {
    id: String,
    unit: Unit,
    value: Value,
    is_invalid: bool,
    onvalue: Callback<Value>,
}

/// A field for a number. It keeps the typed text while that parses to the value, so "1." doesn't turn into "1" during typing.
#[component]
fn Number(props: &NumberProps) -> Html {
    let text = use_state(String::new);
    let shown = if props.unit.read(&text) == props.value { (*text).clone() } else { props.unit.show(&props.value) };
    let (unit, onvalue) = (props.unit, props.onvalue.clone());
    let oninput = move |event: InputEvent| {
        let typed = input_value(&event);
        onvalue.emit(unit.read(&typed));
        text.set(typed);
    };
    let described = props.is_invalid.then(|| format!("{}-wrong", props.id));
    let understood = unit.understood(&shown);
    html! {
        <>
            <input type="text" inputmode="decimal" autocomplete="off" class="number" id={props.id.clone()} value={shown}
                aria-invalid={props.is_invalid.then_some("true")} aria-describedby={described} {oninput} />
            if let Some(understood) = understood { <output class="unit">{ "= " }{ understood }</output> }
        </>
    }
}
