//! Files that are dropped on the page, and text that is pasted outside a field.

use std::convert::Infallible;

use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::js_sys::{Array, Function, Reflect};
use web_sys::{Element, Event, File, FileList};
use yew::{Callback, Html};

use crate::browser;
use crate::core::{self, Effect, Feature, Lab, Link, Slot, Slots};

/// Listens from the start, before the code that opens them has arrived.
#[derive(Default)]
pub struct Transfer;

impl Feature for Transfer {
    type Msg = Infallible;

    fn start(&mut self, lab: &Lab, link: &Link<Infallible>) {
        if !lab.is_embedded() && !lab.is_audience() {
            listen(&link.effects);
        }
    }

    fn view(&self, _: Slot, _: &Lab, _: &Link<Infallible>, _: Slots) -> Option<Html> {
        None
    }
}

fn listen(effects: &Callback<Effect>) {
    // Unless this event is cancelled, the browser leaves the page to show the file.
    browser::listen("dragover", |event| {
        let types = property(&property(&event, "dataTransfer"), "types").dyn_into::<Array>();
        if types.is_ok_and(|types| types.includes(&"Files".into(), 0)) && !is_in(&event, "input") {
            event.prevent_default();
        }
    });
    let dropped = effects.reform(|files: Vec<File>| Effect::Publish(core::Event::FilesChosen(files.into())));
    browser::listen("drop", move |event| {
        let files = property(&property(&event, "dataTransfer"), "files").dyn_into::<FileList>();
        let files = files.as_ref().map_or_default(browser::files_of);
        if !files.is_empty() && !event.default_prevented() && !is_in(&event, "input") {
            event.prevent_default();
            let Some(entries) = super::folder::entries(&property(&event, "dataTransfer")) else {
                return dropped.emit(files);
            };
            let dropped = dropped.clone();
            browser::spawn_local(async move { dropped.emit(super::folder::files(entries).await) });
        }
    });
    let pasted = effects.clone();
    browser::listen("paste", move |event| {
        let data = property(&event, "clipboardData");
        let get = property(&data, "getData").dyn_into::<Function>().ok();
        let text = get.and_then(|get| get.call1(&data, &"text/plain".into()).ok()?.as_string());
        if let Some(text) = text.filter(|text| !text.trim().is_empty() && !is_in(&event, "input, textarea")) {
            // An error opens a dialog, whose search field would get the text too.
            event.prevent_default();
            pasted.emit(Effect::Publish(core::Event::TextPasted(text.into())));
        }
    });
}

pub(super) fn property(object: &JsValue, name: &str) -> JsValue {
    Reflect::get(object, &name.into()).unwrap_or_default()
}

/// Whether the event is meant for an element that matches the selector.
fn is_in(event: &Event, selector: &str) -> bool {
    let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    target.is_some_and(|target| target.matches(selector).unwrap_or(false))
}
