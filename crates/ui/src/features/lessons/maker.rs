//! A lesson that is made on the page: a list of moments, with what is said and asked at each.

use ha_lab_engine::lesson::{ForecastKind, Question, Step, limits};
use ha_lab_sim::SimTime;
use ha_lab_text::{Lang, clock};
use ha_lab_view::lesson::{Draft, Edit, Field, MissingPart, either, letter};
use ha_lab_view::number_input::NumberInput;
use wasm_bindgen::JsCast as _;
use web_sys::HtmlTextAreaElement;
use yew::{Html, InputEvent, html};

use super::{Lessons, Msg, STYLE};
use crate::core::{Lab, Link};
use crate::widgets::button::{Button, on};
use crate::widgets::form::selected_index;
use crate::widgets::icons::Icon;
use crate::widgets::number_field::NumberField;
use crate::widgets::styles::{Styles, class_list};
use crate::widgets::text::{localized, problem_item};

/// The dialog's inside, and its foot.
pub fn body(state: &Lessons, lab: &Lab, link: &Link<Msg>) -> (Html, Html) {
    let w = lab.lang.lesson();
    let draft = &state.draft;
    let steps = &draft.lesson.steps;
    let body = html! {
        <div class="body maker">
            <Styles css={STYLE} />
            { missing(lab, state) }
            { field(lab, draft, Field::Title, w.title, 1, link) }
            <ol class="m-steps" data-testid="maker-steps">
                { for steps.iter().enumerate().map(|(at, step)| entry(lab, draft, at, step, link)) }
            </ol>
            if steps.is_empty() { <p class="m-empty">{ w.nothing_yet }</p> }
            { field(lab, draft, Field::About, w.about, 2, link) }
        </div>
    };
    let button = |test_id: &str, text, class, disabled, wish| {
        Button { test_id: test_id.to_owned(), class, text, disabled, ..Button::default() }.html(link, wish)
    };
    let none = steps.is_empty();
    let footer = html! {
        <div class="dialog-foot">
            { button("lesson-add", w.add, "", false, Msg::Add) }
            if draft.has_dropped() { { button("maker-put-back", w.put_back, "quiet", false, Msg::Edit(Edit::PutBack)) } }
            <span class="grow"></span>
            { button("maker-fresh", w.fresh, "quiet", none, Msg::Fresh) }
            { button("maker-try", w.try_it, "", none, Msg::Try) }
            { button("maker-save", w.save, "primary", none, Msg::Save) }
        </div>
    };
    (body, footer)
}

/// What has to be there before the lesson can be saved.
fn missing(lab: &Lab, state: &Lessons) -> Html {
    if state.missing.is_empty() {
        return html! {};
    }
    let gaps = MissingPart::all(&state.draft.lesson);
    html! {
        <div class="error" role="alert" data-testid="maker-missing">
            <h3>{ lab.lang.lesson().missing }</h3>
            if gaps.is_empty() {
                <ul>{ for state.missing.iter().map(|problem| problem_item(lab, problem)) }</ul>
            } else {
                <ul class="m-gaps">{ for gaps.into_iter().map(|gap| html! { <li>{ gap.text(lab.lang) }</li> }) }</ul>
            }
        </div>
    }
}

/// A text in both languages; the page's own first.
fn field(lab: &Lab, draft: &Draft, field: Field, label: &'static str, rows: u32, link: &Link<Msg>) -> Html {
    let w = lab.lang.lesson();
    let Some(both) = draft.text(field) else { return html! {} };
    let one = |lang: Lang| {
        let (name, typed) = match lang {
            Lang::En => (w.en, &both.en),
            Lang::Zh => (w.zh, &both.zh),
        };
        let link = link.clone();
        let oninput = move |event: InputEvent| {
            let area = event.target().and_then(|target| target.dyn_into::<HtmlTextAreaElement>().ok());
            let typed = area.map(|area| area.value()).unwrap_or_default();
            link.emit(Msg::Edit(Edit::Type(field, lang, typed)));
        };
        html! {
            <textarea rows={rows.to_string()} lang={lang.tag()} aria-label={format!("{label} ({name})")} placeholder={name}
                maxlength={field.longest().to_string()} value={typed.clone()} data-testid={test_id(field, lang)} {oninput} />
        }
    };
    html! {
        <div class="m-field"><span>{ label }</span><div>{ one(lab.lang) }{ one(lab.lang.other()) }</div></div>
    }
}

/// The hook of a field.
fn test_id(field: Field, lang: Lang) -> String {
    let lang = if lang == Lang::En { "en" } else { "zh" };
    match field {
        Field::Title => format!("maker-title-{lang}"),
        Field::About => format!("maker-about-{lang}"),
        Field::Text(at) => format!("maker-text-{at}-{lang}"),
        Field::Notes(at) => format!("maker-notes-{at}-{lang}"),
        Field::Ask(at) => format!("maker-ask-{at}-{lang}"),
        Field::Choice(at, choice) => format!("maker-choice-{at}-{choice}-{lang}"),
        Field::Why(at, choice) => format!("maker-why-{at}-{choice}-{lang}"),
    }
}

/// A step in the list, with its fields if it is the open one.
fn entry(lab: &Lab, draft: &Draft, at: usize, step: &Step, link: &Link<Msg>) -> Html {
    let w = lab.lang.lesson();
    let edit = |edit| Msg::Edit(edit);
    let is_open = draft.open == Some(at);
    let said = [&step.text, &step.notes].map(|text| either(lab.lang, text)).into_iter().find(|text| !text.is_empty());
    let asked = step.question.as_ref().map(|question| either(lab.lang, &question.ask));
    let title = localized(lab.lang, &step.moment.session.scenario.title);
    let said = said.or(asked).filter(|said| !said.is_empty()).unwrap_or(title).to_owned();
    let plays_on = at.checked_sub(1).is_some_and(|before| step.is_ahead_of(&draft.lesson.steps[before]));
    let tool = |test_id: &str, icon, title, disabled, what| {
        Button {
            test_id: format!("{test_id}-{at}"),
            class: "quiet icon",
            icon: Some(icon),
            title,
            disabled,
            ..Button::default()
        }
        .html(link, edit(what))
    };
    html! {
        <li key={at} class={class_list(&[("open", is_open)])}>
            <div class="m-row">
                <button type="button" class="quiet m-what" aria-expanded={is_open.to_string()} data-testid={format!("maker-step-{at}")}
                    onclick={on(link, edit(Edit::Open(at)))}>
                    <b>{ at + 1 }</b><time>{ clock(step.moment.session.now.us()) }</time><span>{ said }</span>
                    if plays_on { <em>{ w.pause_point }</em> }
                </button>
                { tool("maker-up", Icon::Up, w.up, at == 0, Edit::Move(at, false)) }
                { tool("maker-down", Icon::Down, w.down, at + 1 == draft.lesson.steps.len(), Edit::Move(at, true)) }
                { tool("maker-drop", Icon::Cross, w.drop, false, Edit::Drop(at)) }
            </div>
            if is_open {
                { field(lab, draft, Field::Text(at), w.text, 2, link) }
                { field(lab, draft, Field::Notes(at), w.notes, 2, link) }
                if let Some(question) = &step.question { { asks(lab, draft, at, question, link) } }
                { Button { test_id: format!("maker-asks-{at}"), class: "small-text",
                    text: if step.question.is_some() { w.no_question } else { w.ask }, ..Button::default() }
                    .html(link, edit(Edit::Asks(at))) }
            }
        </li>
    }
}

/// The question of a step, with its answers.
fn asks(lab: &Lab, draft: &Draft, at: usize, question: &Question, link: &Link<Msg>) -> Html {
    let w = lab.lang.lesson();
    let edit = |edit| Msg::Edit(edit);
    if question.forecast.is_some() {
        return html! {
            <div class="m-asks">
                { kind(lab, draft, at, question, link) }
                { field(lab, draft, Field::Ask(at), w.question, 1, link) }
                { field(lab, draft, Field::Why(at, 0), w.why, 1, link) }
            </div>
        };
    }
    let choices = question.choices.iter().enumerate().map(|(place, choice)| {
        let name = letter(place);
        let right = link.clone();
        html! {
            <li key={place}>
                <div class="m-row">
                    <b class="l-letter" data-letter={name.to_string()}>{ name.to_string() }</b>
                    <label><input type="checkbox" checked={choice.right} data-testid={format!("maker-right-{at}-{place}")}
                        onchange={move |_| right.emit(Msg::Edit(Edit::Right(at, place)))} />{ w.is_right }</label>
                    <span class="grow"></span>
                    { Button { class: "quiet icon", icon: Some(Icon::Cross), title: w.drop_choice,
                        disabled: question.choices.len() <= limits::CHOICES.0,
                        ..Button::default() }.html(link, edit(Edit::DropChoice(at, place))) }
                </div>
                { field(lab, draft, Field::Choice(at, place), w.choice, 1, link) }
                { field(lab, draft, Field::Why(at, place), w.why, 1, link) }
            </li>
        }
    });
    html! {
        <div class="m-asks">
            { kind(lab, draft, at, question, link) }
            { field(lab, draft, Field::Ask(at), w.question, 1, link) }
            <ol>{ for choices }</ol>
            { Button { test_id: format!("maker-more-{at}"), class: "small-text", text: w.more_choices,
                disabled: question.choices.len() >= limits::CHOICES.1,
                ..Button::default() }.html(link, edit(Edit::MoreChoices(at))) }
        </div>
    }
}

/// How it is answered; and when, if the run answers.
fn kind(lab: &Lab, draft: &Draft, at: usize, question: &Question, link: &Link<Msg>) -> Html {
    let f = lab.lang.forecast();
    let kinds =
        [None, Some(ForecastKind::Master), Some(ForecastKind::MasterOrNobody), Some(ForecastKind::Availability)];
    let names = [f.by_choice, f.by_master, f.by_master_or_nobody, f.by_drawing];
    let of = question.forecast.as_ref().map(|forecast| forecast.of);
    let here = kinds.iter().position(|kind| *kind == of).unwrap_or_default();
    let now = draft.lesson.steps.get(at).map_or(SimTime::ZERO, |step| step.moment.session.now);
    let picks = link.clone();
    let onchange = move |event: yew::Event| {
        let of = kinds.get(selected_index(&event)).copied().flatten();
        picks.emit(Msg::Edit(Edit::Foresee(at, of)));
    };
    let on_input = link.reform(move |text| Msg::Edit(Edit::After(at, text)));
    html! {
        <p class="m-row">
            <label>{ f.kind }
                <select data-testid={format!("maker-kind-{at}")} data-index={here.to_string()} {onchange}>
                    { for names.iter().enumerate().map(|(place, name)| html! { <option selected={place == here}>{ *name }</option> }) }
                </select>
            </label>
            if let Some(forecast) = &question.forecast {
                <label>{ f.after }
                    <NumberField id={format!("maker-after-{at}")} label={f.after.to_owned()} lang={lab.lang} {on_input}
                        input={NumberInput::WAIT} value={((forecast.until.since(now) / 10_000) as f64 / 1e2).to_string()} />
                </label>
            }
        </p>
    }
}
