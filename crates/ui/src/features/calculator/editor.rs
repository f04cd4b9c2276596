//! The block diagram's editor: the selected block's fields, the edit buttons, files, and storage between visits.

use ha_lab_text::{Label, Lang, calculator as i18n};
use ha_lab_theory::blocks::{BlockPath, Kind};
use ha_lab_theory::explore::{Amount, Basis, Input};
use ha_lab_theory::limits;
use ha_lab_typed::NoText;
use ha_lab_view::calculator::blocks::{Direction, Edit, Editor, Example, PartKind};
use ha_lab_view::calculator::{Calculator, Field};
use ha_lab_view::export::file_name;
use web_sys::HtmlInputElement;
use yew::{Event, Html, InputEvent, KeyboardEvent, MouseEvent, TargetCast as _, html};

use super::{Msg, diagram, fields};
use crate::browser::{self, Document, Store};
use crate::core::{Lab, Link};
use crate::widgets::file_text;
use crate::widgets::form::{input_value, selected_index};

/// The messages of the diagram's editor.
#[derive(Clone)]
pub enum EditorMsg {
    /// Selects this block.
    Select(BlockPath),
    /// Selects the next block in this direction.
    MoveSelection(Direction),
    /// Edits the selected block.
    Edit(Edit),
    Undo,
    Redo,
    /// Replaces the diagram with an example.
    LoadExample(Example),
    /// The text of an opened file, or why it couldn't be read.
    OpenFile(Result<String, NoText>),
    /// Moves the focus to the selected block's fields.
    FocusFields,
    /// Moves the focus back to the diagram.
    FocusDiagram,
}

/// The local storage key of the diagram.
const STORAGE_KEY: &str = "blocks";
/// The size of the largest file that can be opened.
const MAX_FILE_BYTES: usize = 1 << 20;

/// Switches to the block diagram. The first time, it restores the stored one.
pub fn open(calculator: &mut Calculator, lang: Lang) {
    let stored = Store::Local.get(STORAGE_KEY).filter(|_| !calculator.has_board());
    calculator.compose(lang);
    if let (Some(stored), Some(editor)) = (stored, calculator.board_mut()) {
        editor.resume(&stored);
    }
}

/// Whether a diagram of the user's is stored.
pub fn has_stored() -> bool {
    Store::Local.get(STORAGE_KEY).is_some()
}

/// Returns the diagram's document. It reports only later changes, because [`open`] reads what is stored now.
pub fn document() -> Document {
    let mut document = Document::new(STORAGE_KEY);
    document.read();
    document
}

pub fn update(calculator: &mut Calculator, msg: EditorMsg, lang: Lang) {
    let Some(editor) = calculator.board_mut() else { return };
    let mut focus_diagram = false;
    match msg {
        EditorMsg::Select(path) => editor.look(path),
        EditorMsg::MoveSelection(direction) => {
            editor.walk(direction);
            focus_diagram = true;
        }
        EditorMsg::Edit(edit) => {
            // If the removed block had the focus, the block that is selected next gets it.
            focus_diagram = edit == Edit::Remove && browser::focused().is_some_and(|element| element.tag_name() == "g");
            editor.act(&edit);
        }
        EditorMsg::Undo => editor.undo(),
        EditorMsg::Redo => editor.redo(),
        EditorMsg::LoadExample(example) => editor.begin_again(example, lang),
        EditorMsg::OpenFile(Ok(text)) => editor.open(Some(&text)),
        EditorMsg::OpenFile(Err(error)) => editor.refuse(error),
        EditorMsg::FocusFields => focus_fields(),
        EditorMsg::FocusDiagram => focus_diagram = true,
    }
    if focus_diagram {
        diagram::focus_after_render();
    }
}

/// Moves the focus to the selected block's first field.
pub fn focus_fields() {
    browser::focus("b-name");
}

/// Renders a button that uses `aria-disabled`, so that it keeps the focus when it becomes disabled.
pub fn button(name: &'static str, test_id: &'static str, is_enabled: bool, msg: EditorMsg, link: &Link<Msg>) -> Html {
    let link = link.clone();
    let onclick = move |event: MouseEvent| {
        event.stop_propagation();
        if is_enabled {
            link.emit(Msg::Editor(msg.clone()));
        }
    };
    html! {
        <button type="button" class="small-text" data-testid={test_id} aria-disabled={(!is_enabled).then_some("true")} {onclick}>
            { name }
        </button>
    }
}

/// Renders the buttons that edit the selected block.
pub fn edit_buttons(editor: &Editor, lab: &Lab, link: &Link<Msg>) -> Html {
    let w = lab.lang().numbers();
    let all = [
        (w.b_after, "b-after", Edit::After(editor.fresh_name(w.b_new))),
        (w.b_beside, "b-beside", Edit::Beside),
        (w.b_group, "b-group", Edit::Group),
        (w.b_ungroup, "b-ungroup", Edit::Ungroup),
        (w.b_earlier, "b-earlier", Edit::Earlier),
        (w.b_later, "b-later", Edit::Later),
        (w.b_remove, "b-remove", Edit::Remove),
    ];
    html! {
        <div class="b-acts" role="group" aria-label={w.b_selected}>
            { button(w.b_edit, "b-edit", editor.here().is_some(), EditorMsg::FocusFields, link) }
            { for all.into_iter().map(|(name, test_id, edit)| button(name, test_id, editor.can(&edit), EditorMsg::Edit(edit), link)) }
        </div>
    }
}

/// Renders the selected block's fields, and the file controls.
pub fn fields(calculator: &Calculator, editor: &Editor, lab: &Lab, link: &Link<Msg>) -> Html {
    let (lang, w) = (lab.lang(), lab.lang().numbers());
    let on_escape = link.clone();
    let onkeydown = move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            event.stop_propagation();
            on_escape.emit(Msg::Editor(EditorMsg::FocusDiagram));
        }
    };
    html! {
        <div class="b-edit" {onkeydown}>
            <div class="n-title">
                <h2>{ w.b_selected }</h2>
                { button(w.b_back, "b-back", editor.here().is_some(), EditorMsg::FocusDiagram, link) }
            </div>
            if let Some(block) = editor.here() {
                { name_input(lab, &block.name, link) }
                { kind_selector(editor, lab, &block.kind, link) }
                <div class="n-fields b-fields">
                    { for editor.entries.iter().map(|entry| {
                        fields::row(calculator, lab, entry.field, label(lang, editor, entry.field), true, link)
                    }) }
                </div>
            } else {
                <p class="fine">{ w.b_none }</p>
            }
            { file_controls(editor, lab, link) }
        </div>
    }
}

/// Returns the label of a field of the selected block.
pub fn label(lang: Lang, editor: &Editor, field: Field) -> Label {
    let w = lang.numbers();
    let of_part = |name: &'static str, input: Input| Label { name, ..i18n::input(lang, input, Basis::Mttf) };
    match (field, editor.is()) {
        (Field::Availability, _) => Label { name: w.b_known_availability, explain: w.b_known_explain },
        // These times are those of the whole part, so their labels don't mention a node.
        (Field::Input(Input::Mttf), Some(PartKind::Part)) => of_part("MTTF", Input::Mttf),
        (Field::Input(Input::Mttr), Some(PartKind::Part | PartKind::Known)) => of_part("MTTR", Input::Mttr),
        (Field::Input(input), _) => i18n::input(lang, input, Basis::Mttf),
        _ => Label { name: "", explain: "" },
    }
}

fn name_input(lab: &Lab, value: &str, link: &Link<Msg>) -> Html {
    let w = lab.lang().numbers();
    let link = link.clone();
    let oninput = move |event: InputEvent| link.emit(Msg::Editor(EditorMsg::Edit(Edit::Rename(input_value(&event)))));
    html! {
        <>
            <label class="n-label" for="b-name">{ w.b_name }</label>
            <input type="text" class="n-wide b-name-field" id="b-name" data-testid="b-name" autocomplete="off" spellcheck="false"
                maxlength={limits::NAME_CHARS.to_string()} value={value.to_owned()} {oninput} />
        </>
    }
}

/// Renders the selector for a part's kind, or for whether a group needs all of its blocks.
fn kind_selector(editor: &Editor, lab: &Lab, kind: &Kind, link: &Link<Msg>) -> Html {
    let (lang, w) = (lab.lang(), lab.lang().numbers());
    let (names, edits, current_index): (Vec<&'static str>, Vec<Edit>, usize) = if let Some(current) = editor.is() {
        let kinds = Editor::kinds();
        let names = kinds.iter().map(|kind| match kind {
            PartKind::Part => w.b_part,
            PartKind::Known => w.b_known,
            PartKind::Promised => w.b_promised,
            PartKind::Built(architecture) => i18n::architecture(lang, *architecture).name,
        });
        let current_index = kinds.iter().position(|kind| *kind == current).unwrap_or(0);
        (names.collect(), kinds.iter().map(|kind| Edit::Become(*kind)).collect(), current_index)
    } else {
        let current_index = usize::from(matches!(kind, Kind::Parallel { .. }));
        (vec![w.b_all, w.b_some], vec![Edit::AllNeeded(true), Edit::AllNeeded(false)], current_index)
    };
    let explain = match editor.is() {
        Some(PartKind::Built(architecture)) => i18n::architecture(lang, architecture).explain,
        Some(PartKind::Known) => w.b_known_explain,
        Some(PartKind::Promised) => w.b_promised_explain,
        _ => "",
    };
    let link = link.clone();
    let onchange = move |event: Event| {
        if let Some(edit) = edits.get(selected_index(&event)) {
            link.emit(Msg::Editor(EditorMsg::Edit(edit.clone())));
        }
    };
    html! {
        <>
            <label class="n-label" for="b-kind">{ w.b_kind }</label>
            <select id="b-kind" class="n-wide" data-testid="b-kind" data-index={current_index.to_string()} {onchange}>
                { for names.iter().enumerate().map(|(index, name)| html! {
                    <option selected={index == current_index}>{ *name }</option>
                }) }
            </select>
            if !explain.is_empty() { <p class="fine">{ explain }</p> }
        </>
    }
}

/// Renders the controls to save, open and reset the diagram, and the errors in the last opened file.
fn file_controls(editor: &Editor, lab: &Lab, link: &Link<Msg>) -> Html {
    let (lang, w) = (lab.lang(), lab.lang().numbers());
    let on_open = link.clone();
    let onchange = move |event: Event| {
        let input: HtmlInputElement = event.target_unchecked_into();
        if let Some(file) = input.files().and_then(|files| files.get(0)) {
            let (on_open, name) = (on_open.clone(), file.name());
            browser::read_text(&file, MAX_FILE_BYTES, move |read| {
                file_text::send(&on_open, name, read, |text| Msg::Editor(EditorMsg::OpenFile(text)));
            });
        }
        // Without this, choosing the same file again wouldn't fire a change event.
        input.set_value("");
    };
    html! {
        <div class="b-files">
            <div class="b-acts">
                <a class="button" data-testid="b-save" download={file_name::of_model("blocks", "diagram", "json")}
                    href={browser::data_url("application/json", &editor.written())}>{ w.b_save }</a>
                <label class="file">
                    <input type="file" accept=".json,application/json" data-testid="b-file" aria-label={w.b_open} {onchange} />
                    <span>{ w.b_open }</span>
                </label>
            </div>
            <div class="b-acts">
                { for [(w.b_again, "b-again", Example::Shop), (w.b_again_zones, "b-again-zones", Example::Zones)].map(
                    |(name, test_id, example)| button(name, test_id, !editor.is_example(example), EditorMsg::LoadExample(example), link)
                ) }
            </div>
            <p class="fine">{ w.b_save_explain }</p>
            if let Some(problems) = &editor.file {
                <div class="error" role="alert" data-testid="b-file-wrong">
                    <h3>{ w.b_file_bad }</h3>
                    <ul>{ for problems.iter().take(8).map(|problem| html! {
                        <li>
                            if !problem.field.is_empty() { <code>{ problem.field.clone() }</code>{ " " } }
                            { i18n::wrong(lang, &problem.wrong, Amount::Factor) }
                        </li>
                    }) }</ul>
                </div>
            }
        </div>
    }
}
