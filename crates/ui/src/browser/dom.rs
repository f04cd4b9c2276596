//! The document: elements, focus, sizes, styles and events.

use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::{Document, Element, HtmlElement, Window};

pub fn window() -> Window {
    web_sys::window().expect("the page runs in a window")
}

pub fn document() -> Document {
    window().document().expect("a window shows a document")
}

/// Returns the `<html>` element.
pub fn root() -> Element {
    document().document_element().expect("a document has a root")
}

pub fn by_id(id: &str) -> Option<Element> {
    document().get_element_by_id(id)
}

/// Returns the element that has the focus.
pub fn focused() -> Option<Element> {
    document().active_element()
}

/// Moves the focus to the element with this id.
pub fn focus(id: &str) {
    if let Some(element) = by_id(id).and_then(|element| element.dyn_into::<HtmlElement>().ok()) {
        let _ = element.focus();
    }
}

/// Focuses an element without scrolling.
pub fn focus_in_place(element: Option<Element>) {
    if let Some(element) = element.and_then(|element| element.dyn_into::<HtmlElement>().ok()) {
        let options = web_sys::FocusOptions::new();
        options.set_prevent_scroll(true);
        let _ = element.focus_with_options(&options);
    }
}

/// Moves the focus to the stage if the focused element matches `selector` and is not in a dialog.
///
/// After a click, Space then toggles playback instead of pressing the same button again.
pub fn refocus_stage(selector: &str) {
    let has_focus = |element: &Element| {
        element.matches(selector).unwrap_or_default() && element.closest("dialog").is_ok_and(|dialog| dialog.is_none())
    };
    if focused().is_some_and(|element| has_focus(&element)) {
        focus_in_place(by_id("stage"));
    }
}

/// Returns a random number in `0..1`. Unlike the browser's coarse clock, it differs on every call.
pub fn random() -> f64 {
    web_sys::js_sys::Math::random()
}

/// Whether a media query matches now.
pub fn matches(query: &str) -> bool {
    window().match_media(query).ok().flatten().is_some_and(|list| list.matches())
}

/// Returns the inner width and height that an element has without its inline style, or zeros if it doesn't exist.
pub fn free_size_of(id: &str) -> (f64, f64) {
    let Some(element) = by_id(id) else { return (0.0, 0.0) };
    let style = element.get_attribute("style");
    let _ = element.remove_attribute("style");
    let (width, height) = (element.client_width(), element.client_height());
    if let Some(style) = style {
        let _ = element.set_attribute("style", &style);
    }
    (f64::from(width), f64::from(height))
}

/// Returns the computed value of a CSS custom property.
pub fn style_property(name: &str) -> String {
    let style = window().get_computed_style(&root()).ok().flatten();
    style.and_then(|style| style.get_property_value(name).ok()).unwrap_or_default().trim().to_owned()
}

/// Runs a function with the light theme applied, for example to read the colours for printing.
pub fn with_light_theme<T>(read: impl FnOnce() -> T) -> T {
    let theme = root().get_attribute("data-theme").unwrap_or_default();
    let _ = root().set_attribute("data-theme", "light");
    let result = read();
    let _ = root().set_attribute("data-theme", &theme);
    result
}

/// Dispatches an event on the window.
pub fn dispatch_event(name: &str) {
    if let Ok(event) = web_sys::Event::new(name) {
        let _ = window().dispatch_event(&event);
    }
}

/// The event that starts the frame loop if it has stopped. `assets/start.js` sends it too.
pub const WAKE_EVENT: &str = "ha-lab-wake";

/// Requests a frame from outside the app, without changing its state.
pub fn wake() {
    dispatch_event(WAKE_EVENT);
}

/// Returns the width and height of the viewport.
pub fn viewport() -> (f64, f64) {
    let number = |value: Result<JsValue, JsValue>| value.ok().and_then(|value| value.as_f64()).unwrap_or_default();
    (number(window().inner_width()), number(window().inner_height()))
}

/// Adds an event listener to the window for the lifetime of the page.
pub fn listen(name: &str, listener: impl FnMut(web_sys::Event) + 'static) {
    let closure = wasm_bindgen::closure::Closure::<dyn FnMut(web_sys::Event)>::new(listener);
    let _ =
        window().add_event_listener_with_callback(name, closure.as_ref().unchecked_ref::<JsValue>().unchecked_ref());
    closure.forget();
}

/// Returns the browser's monotonic clock, in milliseconds.
pub fn now_ms() -> f64 {
    window().performance().map_or(0.0, |performance| performance.now())
}

/// Returns the time since 1970, in milliseconds. In unit tests, time stands still.
pub fn unix_ms() -> u64 {
    if cfg!(test) { 0 } else { js_sys::Date::now() as u64 }
}

/// Formats a time since 1970 in the user's time zone, for the language with this tag.
pub fn date_text(unix_ms: u64, lang: &str) -> String {
    let options = js_sys::JSON::parse(r#"{"dateStyle": "medium", "timeStyle": "short"}"#).unwrap_or_default();
    js_sys::Date::new(&(unix_ms as f64).into()).to_locale_string(lang, &options).into()
}

/// Like [`listen`], but the listener runs before those of any element, and can keep the event from them.
pub fn intercept(name: &str, listener: impl FnMut(web_sys::Event) + 'static) {
    let closure = wasm_bindgen::closure::Closure::<dyn FnMut(web_sys::Event)>::new(listener);
    let _ = window().add_event_listener_with_callback_and_bool(name, closure.as_ref().unchecked_ref(), true);
    closure.forget();
}

/// Whether an element with the attribute `popover` is shown.
pub fn has_open_popover() -> bool {
    matches!(document().query_selector(":popover-open"), Ok(Some(_)))
}
