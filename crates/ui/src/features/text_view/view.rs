//! Renders the text view: the text with line numbers, its mistakes and warnings, and examples.

use ha_lab_text::{mistake_with_line, warning_with_line};
use ha_lab_view::forms::scenario_text::{EXAMPLE, ScenarioText};
use web_sys::HtmlTextAreaElement;
use yew::{Html, InputEvent, TargetCast as _, html};

use super::{FIELD, Msg};
use crate::core::{Lab, Link};
use crate::widgets::button::Button;
use crate::widgets::styles::Styles;

const STYLES: &str = include_str!("../../../../../assets/styles/text-view.css");
pub const PANEL: &str = "text-view";
/// The maximum number of lines that get a number.
const MAX_LINES: usize = 1_000;

pub fn section(editor: &ScenarioText, lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang().text_view();
    let button = |test_id: &str, text| Button { test_id: test_id.to_owned(), text, ..Button::default() };
    html! {
        <>
            <Styles css={STYLES} />
            <section class="text-view" id={PANEL} data-testid={PANEL} aria-labelledby="text-view-title" tabindex="-1">
                <div class="text-view-head">
                    <h2 id="text-view-title">{ t.title }</h2>
                    { button("text-copy", t.copy).html(link, Msg::Copy) }
                    { button("text-save", t.save).html(link, Msg::Save) }
                </div>
                { field(editor, link) }
                <div class="text-view-status" id="text-view-status" data-testid="text-status" role="status">
                    { status(editor, lab, link) }
                </div>
                <details>
                    <summary>{ t.examples }</summary>
                    <pre tabindex="0">{ EXAMPLE }</pre>
                </details>
            </section>
        </>
    }
}

/// Renders the field over an invisible copy of its text. The copy wraps in the same places, so it can carry line numbers and marks.
fn field(editor: &ScenarioText, link: &Link<Msg>) -> Html {
    let mistakes = editor.error().map_or(&[][..], |error| &error.mistakes);
    let lines = editor.text().split('\n').zip(1..=MAX_LINES).map(|(text, line)| {
        let mistaken = mistakes.iter().any(|mistake| mistake.line == line).then_some("mistaken");
        let ambiguous = editor.warnings().iter().any(|warning| warning.line == line).then_some("ambiguous");
        html! { <div class={mistaken.or(ambiguous)}><span>{ text }</span></div> }
    });
    let oninput = link.reform(|event: InputEvent| {
        Msg::Typed(event.target_unchecked_into::<HtmlTextAreaElement>().value(), event.data())
    });
    html! {
        <div class="text-view-field">
            <div class="text-view-lines" aria-hidden="true">{ for lines }</div>
            <textarea id={FIELD} data-testid={FIELD} value={editor.text().to_owned()} {oninput} spellcheck="false" autocapitalize="off"
                autocomplete="off" aria-labelledby="text-view-title" aria-describedby="text-view-status"
                aria-invalid={(!mistakes.is_empty()).to_string()} />
        </div>
    }
}

fn status(editor: &ScenarioText, lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang().text_view();
    let button = |test_id: &str, text: &str, msg| {
        Button { test_id: test_id.to_owned(), text, ..Button::default() }.html(link, msg)
    };
    let Some(error) = editor.error() else {
        let warnings = editor.warnings().iter().map(|warning| {
            html! { <li>{ button("text-warning", &warning_with_line(lab.lang(), warning), Msg::SelectLine(warning.line)) }</li> }
        });
        return html! {
            <>
                if !editor.warnings().is_empty() { <ul class="ambiguous">{ for warnings }</ul> }
                <p>{ t.applied }</p>
                if editor.can_restore() { { button("text-restore", t.restore, Msg::Restore) } }
            </>
        };
    };
    let mistakes = error.mistakes.iter().map(|mistake| {
        html! { <li>{ button("text-mistake", &mistake_with_line(lab.lang(), mistake), Msg::SelectLine(mistake.line)) }</li> }
    });
    html! {
        <>
            <ul>{ for mistakes }</ul>
            <p>{ if editor.is_outdated() { t.outdated } else { t.not_applied } }</p>
            { button("text-revert", t.revert, Msg::Revert) }
        </>
    }
}
