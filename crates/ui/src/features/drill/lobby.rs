//! The screens before a drill: choosing one, a teacher's link, and the student number for an assignment.

use ha_lab_drill::{Address, Attempt, Error, LEVELS, Ticket, text};
use ha_lab_engine::lesson::{Student, limits};
use ha_lab_text::Lang;
use web_sys::HtmlInputElement;
use yew::{FocusEvent, Html, InputEvent, KeyboardEvent, TargetCast as _, html};

use super::{Fields, Msg, attempts, button, heading, paragraph, row, section};
use crate::browser;
use crate::core::{Effect, Lab, Link};
use crate::widgets::button::Button;
use crate::widgets::form::input_value;
use crate::widgets::public_address;

pub fn view(fields: &Fields, lab: &Lab, link: &Link<Msg>) -> Html {
    let (lang, w) = (lab.lang(), text::page(lab.lang()));
    let any = |level: u8| {
        let start =
            button(&format!("drill-level-{level}"), "", text::level(lang, level)).html(link, Msg::OpenAny(level));
        row("d-level", vec![start, paragraph("", text::level_description(lang, level))])
    };
    let level_button = |(index, level): (usize, u8)| {
        let test_id = format!("drill-choose-level-{level}");
        Button { pressed: Some(index == fields.level), ..button(&test_id, "", text::level(lang, level)) }
            .html(link, Msg::Level(index))
    };
    let level = LEVELS[fields.level];
    let number = Student::new("", &fields.drill_number).number.parse().ok();
    let by_number = number.map(|number| Address::Drill(Ticket::new(number, level)));
    let by_number = start_form("drill-number", w.number, &fields.drill_number, Msg::DrillNumber, by_number, lang, link);
    let command =
        format!("halab judge drill hand-ins.zip --assignment {} --level {level} -o grades.csv", fields.assignment);
    let class = vec![
        link_field("drill-class", w.class_link, &Address::Assignment(Ticket::new(fields.assignment, level)), lab, link),
        paragraph("", w.class_explain),
        html! { <code>{ command }</code> },
    ];
    screen(vec![
        heading(w.headline),
        paragraph("d-intro", w.intro),
        row("d-buttons", vec![button("drill-guided", "primary", w.guided).html(link, Msg::Open(Address::Guided))]),
        row("d-levels", LEVELS.map(any).into()),
        history(lang, link),
        html! {
            <details data-testid="drill-teachers">
                <summary>{ w.for_teachers }</summary>
                { section("drill-levels", w.level, vec![row("d-buttons", LEVELS.into_iter().enumerate().map(level_button).collect())]) }
                { section("drill-by-number", w.by_number, vec![by_number]) }
                { section("drill-assign", w.class_link, class) }
            </details>
        },
    ])
}

/// Lists the drills that the player has begun.
fn history(lang: Lang, link: &Link<Msg>) -> Html {
    let w = text::page(lang);
    let entry = |(attempt, score): (Attempt, Option<u64>)| {
        let ticket = attempt.ticket;
        let mut state = score.map_or_else(|| w.unfinished.to_owned(), |score| format!("{score} / 100"));
        if attempts::is_homework(&ticket) {
            state = text::labelled(lang, w.homework, &state);
        }
        let id = format!("drill-attempt-{}", ticket.number);
        let (title, address) = if ticket == Ticket::guided() {
            (w.guided_title.to_owned(), Address::Guided)
        } else {
            (text::title(lang, &ticket), Address::Drill(ticket))
        };
        row("d-buttons", vec![button(&id, "", &title).html(link, Msg::Open(address)), paragraph("", &state)])
    };
    let entries: Vec<Html> = attempts::list().into_iter().map(entry).collect();
    html! { if !entries.is_empty() { { section("drill-history", w.your_drills, entries) } } }
}

pub fn assignment(ticket: &Ticket, fields: &Fields, lang: Lang, link: &Link<Msg>) -> Html {
    let (w, student) = (text::page(lang), Student::new("", &fields.student_number));
    let address = (!student.number.is_empty()).then(|| Address::Drill(ticket.for_student(&student)));
    let form = start_form(
        "drill-student",
        lang.homework().number,
        &fields.student_number,
        Msg::StudentNumber,
        address,
        lang,
        link,
    );
    screen(vec![heading(w.assignment), paragraph("d-intro", w.intro), paragraph("", w.assignment_explain), form])
}

pub fn failure(error: &Error, lang: Lang) -> Html {
    screen(vec![heading(text::page(lang).cannot_open), paragraph("d-warning", text::localized(lang, &error.message))])
}

fn screen(content: Vec<Html>) -> Html {
    html! { <main class="d-page" data-testid="drill-lobby">{ row("d-lobby", content) }</main> }
}

/// Renders a field, and a button that opens `address`. Enter does the same.
fn start_form(
    id: &'static str,
    label: &'static str,
    value: &str,
    changed: fn(String) -> Msg,
    address: Option<Address>,
    lang: Lang,
    link: &Link<Msg>,
) -> Html {
    let start =
        Button { disabled: address.is_none(), ..button(&format!("{id}-start"), "primary", text::page(lang).start) };
    let start = start.html(link, Msg::Open(address.clone().unwrap_or(Address::Home)));
    let messages = link.messages.clone();
    let onkeydown = move |event: KeyboardEvent| {
        if let Some(address) = address.as_ref().filter(|_| event.key() == "Enter") {
            messages.emit(Msg::Open(address.clone()));
        }
    };
    html! { <div class="d-buttons" {onkeydown}>{ field(id, label, value, changed, link) }{ start }</div> }
}

pub fn field(id: &'static str, label: &'static str, value: &str, changed: fn(String) -> Msg, link: &Link<Msg>) -> Html {
    let oninput = link.reform(move |event: InputEvent| changed(input_value(&event)));
    html! {
        <label class="d-field">
            { label }
            <input type="text" data-testid={id} value={value.to_owned()} maxlength={limits::NAME.to_string()}
                spellcheck="false" {oninput} />
        </label>
    }
}

/// Renders a link for other people, with a button that copies it.
pub fn link_field(id: &str, label: &'static str, address: &Address, lab: &Lab, link: &Link<Msg>) -> Html {
    let url = browser::public_url() + &address.fragment();
    let onfocus = |event: FocusEvent| event.target_unchecked_into::<HtmlInputElement>().select();
    html! {
        <>
            <div class="d-link">
                <input type="text" readonly=true value={url.clone()} aria-label={label} data-testid={format!("{id}-link")} {onfocus} />
                { button(&format!("{id}-copy"), "", lab.lang().texts().link_copy).html(&link.effects, Effect::CopyLink(url)) }
            </div>
            { public_address::view(lab, &link.effects) }
        </>
    }
}
