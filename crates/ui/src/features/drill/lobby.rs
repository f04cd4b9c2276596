//! The screens before a drill: choosing one, a teacher's link, and the student number for an assignment.

use ha_lab_drill::{Address, Error, LEVELS, Ticket, text};
use ha_lab_engine::lesson::{Student, limits};
use ha_lab_text::Lang;
use web_sys::HtmlInputElement;
use yew::{Event, FocusEvent, Html, InputEvent, KeyboardEvent, TargetCast as _, html};

use super::{Fields, Msg, button, heading, history, paragraph, row, section};
use crate::browser;
use crate::core::{Effect, Lab, Link};
use crate::widgets::button::Button;
use crate::widgets::form::{input_value, selected_index};
use crate::widgets::public_address;

pub fn view(fields: &Fields, lab: &Lab, link: &Link<Msg>) -> Html {
    let (lang, w) = (lab.lang(), text::page(lab.lang()));
    let met = history::causes_met();
    let any = |level: u8| {
        let start =
            button(&format!("drill-level-{level}"), "", text::level(lang, level)).html(link, Msg::OpenAny(level));
        row(
            "d-level",
            vec![
                start,
                paragraph("", text::level_description(lang, level)),
                history::progress(level, &met, lang, link),
            ],
        )
    };
    let level_button = |(index, level): (usize, u8)| {
        let test_id = format!("drill-choose-level-{level}");
        Button { pressed: Some(index == fields.level), ..button(&test_id, "", text::level(lang, level)) }
            .html(link, Msg::Level(index))
    };
    let level = LEVELS[fields.level];
    let number = Student::new("", &fields.drill_number).number.parse().ok();
    let by_number = number.map(|number| Address::Drill(Ticket::newest(number, level)));
    let by_number = start_form("drill-number", w.number, &fields.drill_number, Msg::DrillNumber, by_number, lang, link);
    screen(vec![
        heading(w.headline),
        paragraph("d-intro", w.intro),
        row("d-buttons", vec![button("drill-guided", "primary", w.guided).html(link, Msg::Open(Address::Guided))]),
        row("d-levels", LEVELS.map(any).into()),
        history::view(lang, link),
        html! {
            <details data-testid="drill-teachers">
                <summary>{ w.for_teachers }</summary>
                { section("drill-levels", w.level, vec![row("d-buttons", LEVELS.into_iter().enumerate().map(level_button).collect())]) }
                { section("drill-by-number", w.by_number, vec![by_number]) }
                { section("drill-assign", w.class_link, class(fields, lab, link)) }
            </details>
        },
    ])
}

/// Renders the choice of a cause for a class, its link, and the command that grades it.
fn class(fields: &Fields, lab: &Lab, link: &Link<Msg>) -> Vec<Html> {
    let (lang, w, any) = (lab.lang(), text::page(lab.lang()), Ticket::newest(fields.assignment, LEVELS[fields.level]));
    let kinds = any.built_in_kinds();
    let chosen = fields.class_cause.and_then(|index| any.next_with(&|kind| kind.name == kinds[index].name));
    let (Ticket { number, level, generator, .. }, flag) =
        chosen.clone().map_or((any.clone(), ""), |it| (it, " --same-cause"));
    let command = format!(
        "halab judge drill hand-ins.zip --assignment {number} --level {level} --generator {generator}{flag} -o grades.csv"
    );
    let options = [w.any_cause].into_iter().chain(kinds.iter().map(|kind| text::localized(lang, &kind.title)));
    let onchange = link.reform(|event: Event| Msg::ClassCause(selected_index(&event).checked_sub(1)));
    let index = fields.class_cause.map_or(0, |index| index + 1).to_string();
    vec![
        html! {
            <label class="d-field">
                { w.class_cause }
                <select data-testid="drill-class-cause" data-index={index} {onchange}>
                    { for options.map(|option| html! { <option>{ option }</option> }) }
                </select>
            </label>
        },
        link_field(
            "drill-class",
            w.class_link,
            &chosen.map_or(Address::Assignment(any), Address::SameCause),
            lab,
            link,
        ),
        paragraph("", w.class_explain),
        html! { <code data-testid="drill-class-command">{ command }</code> },
    ]
}

pub fn assignment(ticket: &Ticket, has_one_cause: bool, fields: &Fields, lang: Lang, link: &Link<Msg>) -> Html {
    let (w, student) = (text::page(lang), Student::new("", &fields.student_number));
    let own = if has_one_cause { ticket.for_student_with_same_cause(&student) } else { ticket.for_student(&student) };
    let address = (!student.number.is_empty()).then_some(Address::Drill(own));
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
    let url = browser::public_url() + address.fragment().as_str();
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
