//! The frame of a modal dialog.

use wasm_bindgen::JsCast as _;
use web_sys::HtmlDialogElement;
use yew::{Callback, Event, Html, MouseEvent, TargetCast as _, html};

use crate::browser;
use crate::core::{Effect, Lab, Slot, Slots};
use crate::widgets::button::Button;
use crate::widgets::icons::Icon;
use crate::widgets::loading;

/// The id of a dialog's search field, if it has one.
pub const SEARCH: &str = "dialog-search";

/// The content of a dialog.
#[derive(Default)]
pub struct Content<'a> {
    /// Classes of the `<dialog>` element.
    pub class: &'static str,
    pub title: &'a str,
    /// A sentence below the title.
    pub description: &'a str,
    pub body: Html,
    pub footer: Html,
    /// Whether closing would discard the user's input. A click on the backdrop then doesn't close the dialog.
    pub has_changes: bool,
}

impl Content<'_> {
    /// Renders the dialog.
    pub fn html(self, lab: &Lab, effects: &Callback<Effect>, slots: Slots) -> Html {
        let Self { class, title, description, body, footer, has_changes } = self;
        let close = effects.clone();
        let oncancel = move |event: Event| {
            event.prevent_default();
            close.emit(Effect::CloseTopmost);
        };
        let close = effects.clone();
        let onmousedown = move |event: MouseEvent| {
            // A click on the backdrop has the dialog itself as its target.
            if !has_changes && event.target_dyn_into::<HtmlDialogElement>().is_some() {
                close.emit(Effect::CloseTopmost);
            }
        };
        let close = Button {
            class: "quiet icon",
            test_id: "close".into(),
            icon: Some(Icon::Cross),
            title: lab.lang().texts().close,
            ..Button::default()
        };
        html! {
            <dialog id="dialog" {class} aria-label={title.to_owned()} data-testid="dialog" {oncancel} {onmousedown}>
                <div class="dialog-head">
                    <div><h2>{ title.to_owned() }</h2>if !description.is_empty() { <p>{ description.to_owned() }</p> }</div>
                    { close.html(effects, Effect::CloseTopmost) }
                </div>
                { body }
                { footer }
                { slots.top(Slot::Popover) }
                { loading::notice(lab, effects) }
            </dialog>
        }
    }
}

/// Returns the open dialog, if there is one.
pub fn current(lab: &Lab, slots: Slots) -> Option<Html> {
    slots.top(Slot::Dialog(lab.dialog()?))
}

/// Returns everything that lies above a page. While a dialog is open, the popover and the loading notice are inside it.
pub fn overlays(lab: &Lab, slots: Slots) -> Html {
    html! {
        <>
            { slots.top(Slot::Menu) }
            { current(lab, slots) }
            if lab.dialog().is_none() { { slots.top(Slot::Popover) }{ loading::notice(lab, slots.effects()) } }
            { slots.top(Slot::Banner) }
        </>
    }
}

/// Shows the dialog that has just been rendered as a modal, which moves the focus into it.
pub fn show_modal() {
    let dialog = browser::by_id("dialog").and_then(|element| element.dyn_into::<HtmlDialogElement>().ok());
    let Some(dialog) = dialog else { return };
    if !dialog.open() {
        let _ = dialog.show_modal();
    }
    focus_search_once();
}

/// Focuses the dialog's search field once, when it first appears. On a touch screen it doesn't, because the on-screen keyboard would
/// hide the list.
fn focus_search_once() {
    const OFFERED: &str = "data-offered";
    let Some(field) = browser::by_id(SEARCH).filter(|field| !field.has_attribute(OFFERED)) else { return };
    let _ = field.set_attribute(OFFERED, "");
    if !browser::matches("(pointer: coarse)") {
        browser::focus(SEARCH);
    }
}
