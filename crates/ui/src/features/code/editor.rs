//! The code editor: a transparent text area over a coloured copy of its text.
//!
//! The browser handles selection, undo and input methods. Only indentation is added.

use std::cell::Cell;

use ha_lab_script::tokens::{Kind, tokens};
use ha_lab_systems::ha::script::MAX_CHARACTERS;
use wasm_bindgen::JsCast as _;
use web_sys::{HtmlDocument, HtmlTextAreaElement};
use yew::{Html, InputEvent, KeyboardEvent, TargetCast as _, html};

use super::Msg;
use crate::browser;
use crate::core::Link;

const FIELD: &str = "code-text";
const SCROLLER: &str = "code-editor";
const MARK: &str = "code-mark";
const INDENT: &str = "    ";
/// The `keyCode` of a key that an input method has taken. Safari sets no `isComposing` on the last one.
const COMPOSITION_KEY: u32 = 229;

thread_local! {
    /// Whether Tab indents. It moves the focus until the user has clicked or typed in the editor, and after Escape.
    static TAKES_TAB: Cell<bool> = const { Cell::new(false) };
}

/// The lines that stand out.
#[derive(Clone, Copy)]
pub struct Marks<'a> {
    pub line: Option<u16>,
    /// Whether that line has done harm. Otherwise a handler has returned there.
    pub is_harm: bool,
    pub ran: &'a [u16],
}

pub fn view(source: &str, marks: Marks, label: &'static str, link: &Link<Msg>) -> Html {
    let mut lines = vec![Vec::new()];
    // A text that is too long to run stays plain.
    let (coloured, rest) =
        source.split_at(source.char_indices().nth(MAX_CHARACTERS).map_or(source.len(), |(end, _)| end));
    let tokens: Vec<_> = tokens(coloured).collect();
    for run in tokens.chunk_by(|one, other| class(one.kind) == class(other.kind)) {
        for (index, text) in run.iter().map(|token| token.text).collect::<String>().split('\n').enumerate() {
            lines.extend((index > 0).then(Vec::new));
            if let Some(line) = lines.last_mut().filter(|_| !text.is_empty()) {
                line.push(html! { <span class={class(run[0].kind)}>{ text }</span> });
            }
        }
    }
    if let Some(line) = lines.last_mut() {
        line.push(rest.into());
    }
    let lines = lines.into_iter().zip(1..).map(|(spans, number)| {
        let id = (marks.line == Some(number)).then_some(MARK);
        let class =
            if id.is_some() && marks.is_harm { None } else { marks.ran.contains(&number).then_some("code-ran") };
        html! { <div {id} {class} data-testid={id}>{ for spans }</div> }
    });
    let oninput =
        link.reform(|event: InputEvent| Msg::Typed(event.target_unchecked_into::<HtmlTextAreaElement>().value()));
    let link = link.clone();
    let onkeydown = move |event: KeyboardEvent| {
        if let Some(msg) = on_key(&event) {
            link.emit(msg);
        }
    };
    html! {
        <div class="text-view-field" id={SCROLLER}>
            <div class="text-view-lines" aria-hidden="true" translate="no">{ for lines }</div>
            <textarea id={FIELD} data-testid={FIELD} value={source.to_owned()} {oninput} {onkeydown} onclick={|_| TAKES_TAB.set(true)}
                onblur={|_| TAKES_TAB.set(false)} spellcheck="false" autocapitalize="off" autocomplete="off" autocorrect="off"
                aria-label={label} aria-describedby="code-keys code-verdict" />
        </div>
    }
}

fn class(kind: Kind) -> Option<&'static str> {
    match kind {
        Kind::Comment => Some("code-comment"),
        Kind::Text => Some("code-string"),
        Kind::Number => Some("code-number"),
        Kind::Keyword => Some("code-keyword"),
        Kind::Space | Kind::Name | Kind::Symbol => None,
    }
}

fn on_key(event: &KeyboardEvent) -> Option<Msg> {
    let (key, field) = (event.key(), event.target_unchecked_into::<HtmlTextAreaElement>());
    if event.is_composing() || event.key_code() == COMPOSITION_KEY || key == "Shift" || key == "Tab" && !TAKES_TAB.get()
    {
        return None;
    }
    TAKES_TAB.set(key != "Escape");
    if event.ctrl_key() || event.meta_key() || key == "Escape" {
        if matches!(key.as_str(), "Enter" | "Escape") {
            event.prevent_default();
        }
        return (key == "Enter").then_some(Msg::Check);
    }
    let units: Vec<u16> = field.value().encode_utf16().collect();
    let (start, end) = (field.selection_start().ok()?? as usize, field.selection_end().ok()?? as usize);
    let line_start = units.get(..start)?.iter().rposition(|unit| *unit == u16::from(b'\n')).map_or(0, |at| at + 1);
    let [before, selected] = [&units[line_start..start], units.get(start..end)?].map(String::from_utf16_lossy);
    let text = indented(&key, event.shift_key(), &before, &selected)?;
    event.prevent_default();
    // Unlike setting the value, a command can be undone.
    let (from, command) = (line_start as u32, if text.is_empty() { "delete" } else { "insertText" });
    if text != [before, selected].concat() {
        field.set_selection_range(from, end as u32).ok()?;
        browser::document()
            .unchecked_into::<HtmlDocument>()
            .exec_command_with_show_ui_and_value(command, false, &text)
            .ok()?;
    }
    if key == "Tab" && start < end {
        field.set_selection_range(from, from + text.encode_utf16().count() as u32).ok()?;
    }
    None
}

/// Returns what a key turns the selection and the start of its line into, if it changes the indentation.
fn indented(key: &str, shift: bool, before: &str, selected: &str) -> Option<String> {
    let margin = |line: &str| line.len() - line.trim_start_matches([' ', '\t']).len();
    let outdent = |line: &str| line[margin(line).min(INDENT.len())..].to_owned();
    let lines = [before, selected].concat();
    Some(match key {
        "Enter" => {
            [before, "\n", &before[..margin(before)], if before.trim_end().ends_with('{') { INDENT } else { "" }]
                .concat()
        }
        "}" if before.trim().is_empty() => outdent(before) + key,
        "Tab" if shift => lines.split_inclusive('\n').map(outdent).collect(),
        "Tab" if selected.is_empty() => lines + INDENT,
        "Tab" => lines.split_inclusive('\n').flat_map(|line| [INDENT, line]).collect(),
        _ => return None,
    })
}

/// Returns the editor's height in pixels, if it is on the page.
pub fn height() -> Option<i32> {
    browser::by_id(SCROLLER).map(|scroller| scroller.client_height())
}

/// Scrolls the editor, but not the page, until the marked line is in view.
pub fn scroll_to_mark() {
    let Some((mark, scroller)) = browser::by_id(MARK).zip(browser::by_id(SCROLLER)) else { return };
    let (line, frame) = (mark.get_bounding_client_rect(), scroller.get_bounding_client_rect());
    if line.top() < frame.top() || line.bottom() > frame.bottom() {
        scroller.scroll_by_with_x_and_y(0.0, line.top() - frame.top() - frame.height() / 2.0);
    }
}
