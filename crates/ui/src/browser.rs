//! What the browser lends the page: memory between visits, preferences, the size of things.

use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::{Document, Element, HtmlElement, Window};

/// The window.
pub fn window() -> Window {
    web_sys::window().expect("the page runs in a window")
}

/// The document.
pub fn document() -> Document {
    window().document().expect("a window shows a document")
}

/// `<html>`.
pub fn root() -> Element {
    document().document_element().expect("a document has a root")
}

/// Says that the first machine can be killed, to whatever waits for it: the second part of the program, and tests.
pub fn say_ready() {
    let _ = root().set_attribute("data-ready", "1");
}

/// Whether the page is a guest in another one; `assets/start.js` has looked.
pub fn is_guest() -> bool {
    root().has_attribute("data-embed")
}

/// The element with this id, if it is there now.
pub fn by_id(id: &str) -> Option<Element> {
    document().get_element_by_id(id)
}

/// Moves the focus to the element with this id.
pub fn focus(id: &str) {
    if let Some(element) = by_id(id).and_then(|element| element.dyn_into::<HtmlElement>().ok()) {
        let _ = element.focus();
    }
}

/// Moves the focus to an element and leaves the page where it is.
pub fn focus_in_place(element: Option<Element>) {
    if let Some(element) = element.and_then(|element| element.dyn_into::<HtmlElement>().ok()) {
        let options = web_sys::FocusOptions::new();
        options.set_prevent_scroll(true);
        let _ = element.focus_with_options(&options);
    }
}

/// After a click the keys belong to the stage again: Space plays and pauses, and does not press the same button once more.
/// What a dialog shows keeps the focus.
pub fn back_to_the_stage(from: &str) {
    let has_focus = |element: &Element| {
        element.matches(from).unwrap_or_default() && element.closest("dialog").is_ok_and(|dialog| dialog.is_none())
    };
    if document().active_element().is_some_and(|element| has_focus(&element)) {
        focus_in_place(by_id("stage"));
    }
}

/// What was kept under this name on an earlier visit. Browsers may refuse to keep anything.
pub fn kept(name: &str) -> Option<String> {
    window().local_storage().ok()??.get_item(&key(name)).ok()?
}

/// Keeps something for later visits; false if the browser refuses.
pub fn keep(name: &str, value: &str) -> bool {
    let storage = window().local_storage().ok().flatten();
    storage.is_some_and(|storage| storage.set_item(&key(name), value).is_ok())
}

/// Forgets it.
pub fn forget(name: &str) {
    if let Ok(Some(storage)) = window().local_storage() {
        let _ = storage.remove_item(&key(name));
    }
}

fn key(name: &str) -> String {
    format!("ha-lab.{name}")
}

/// What this tab has kept under this name; a reload keeps it, and no other tab has it.
pub fn tab_kept(name: &str) -> Option<String> {
    window().session_storage().ok()??.get_item(&tab_key(name)).ok()?
}

/// Keeps something for as long as this tab is open; false if the browser refuses.
pub fn tab_keep(name: &str, value: &str) -> bool {
    let storage = window().session_storage().ok().flatten();
    storage.is_some_and(|storage| storage.set_item(&tab_key(name), value).is_ok())
}

/// Forgets it.
pub fn tab_forget(name: &str) {
    if let Ok(Some(storage)) = window().session_storage() {
        let _ = storage.remove_item(&tab_key(name));
    }
}

/// Frames of one page share what their tab keeps; index.html has found out which of them this is.
fn tab_key(name: &str) -> String {
    key(&(root().get_attribute("data-frame").unwrap_or_default() + name))
}

/// A number from 0 up to 1, another one each time, however coarse the browser's clock is.
pub fn chance() -> f64 {
    web_sys::js_sys::Math::random()
}

/// Whether a media query matches now.
pub fn matches(query: &str) -> bool {
    window().match_media(query).ok().flatten().is_some_and(|list| list.matches())
}

/// Milliseconds on the browser's monotonic clock.
pub fn now_ms() -> f64 {
    window().performance().map_or(0.0, |performance| performance.now())
}

/// Width and height that the page would give the inside of an element if its own style asked for none; zeros if it is not there.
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

/// A custom property of the style sheet as it is in force now.
pub fn style_property(name: &str) -> String {
    let style = window().get_computed_style(&root()).ok().flatten();
    style.and_then(|style| style.get_property_value(name).ok()).unwrap_or_default().trim().to_owned()
}

/// What a question about the style sheet has for an answer while the page is light, as paper is.
pub fn in_the_light<T>(ask: impl FnOnce() -> T) -> T {
    let theme = root().get_attribute("data-theme").unwrap_or_default();
    let _ = root().set_attribute("data-theme", "light");
    let answer = ask();
    let _ = root().set_attribute("data-theme", &theme);
    answer
}

/// Tells the rest of the page that something happened, by an event on the window.
pub fn announce(name: &str) {
    if let Ok(event) = web_sys::Event::new(name) {
        let _ = window().dispatch_event(&event);
    }
}

/// The part of the address behind `#`, with it.
pub fn hash() -> String {
    window().location().hash().unwrap_or_default()
}

/// The part of the address behind `?`, with it.
pub fn search() -> String {
    window().location().search().unwrap_or_default()
}

/// The address of the page without what stands behind `?` and `#`.
pub fn place_of_page() -> String {
    let address = window().location().href().unwrap_or_default();
    address.split(['?', '#']).next().unwrap_or_default().to_owned()
}

/// What `%20` and its like stand for.
pub fn unescaped(text: &str) -> Option<String> {
    web_sys::js_sys::decode_uri_component(text).ok().map(String::from)
}

/// Writes the part behind `#` into the address bar, without going anywhere; as another entry of the history if it is `anew`.
/// False if the browser does not let the page do it.
pub fn write_address(hash: &str, anew: bool) -> bool {
    let Ok(history) = window().history() else { return false };
    let written = if anew {
        history.push_state_with_url(&JsValue::NULL, "", Some(hash))
    } else {
        history.replace_state_with_url(&JsValue::NULL, "", Some(hash))
    };
    written.is_ok()
}

/// Puts a text into the clipboard; false where the browser refuses, or has none for pages, as over plain HTTP.
pub fn copy(text: &str) -> impl Future<Output = bool> + use<> {
    let navigator: JsValue = window().navigator().into();
    let has_one = web_sys::js_sys::Reflect::get(&navigator, &"clipboard".into()).is_ok_and(|found| found.is_object());
    // It is asked at once: browsers allow it only during the click.
    let asked = has_one.then(|| window().navigator().clipboard().write_text(text));
    async move {
        match asked {
            Some(answer) => answer.await.is_ok(),
            None => false,
        }
    }
}

/// Opens a page of its own.
pub fn open(address: &str) {
    let _ = window().open_with_url_and_target_and_features(address, "_blank", "noopener");
}

/// Opens a window beside this one, which can be put on another screen; false if the browser does not let the page do it.
pub fn open_beside(address: &str, name: &str) -> bool {
    window()
        .open_with_url_and_target_and_features(address, name, "popup,width=1280,height=800")
        .is_ok_and(|it| it.is_some())
}

/// Closes this window, if a script has opened it.
pub fn close() {
    let _ = window().close();
}

/// Saves a file, given as an address, under this name.
pub fn download(name: &str, file: &str) {
    let link = document().create_element("a").ok().and_then(|link| link.dyn_into::<HtmlElement>().ok());
    if let Some(link) = link {
        let _ = link.set_attribute("download", name);
        let _ = link.set_attribute("href", file);
        link.click();
    }
}

/// Prints the page.
pub fn print() {
    let _ = window().print();
}

/// Goes to another part of the page, as a link would.
pub fn go_to(hash: &str) {
    let _ = window().location().set_hash(hash);
}

/// A text as a file to be downloaded, as an address; `kind` is its media type.
pub fn data_url(kind: &str, text: &str) -> String {
    let mut url = format!("data:{kind};charset=utf-8,");
    for byte in text.bytes() {
        if byte.is_ascii_alphanumeric() || b"-_.,:".contains(&byte) {
            url.push(char::from(byte));
        } else {
            const HEX: &[u8; 16] = b"0123456789ABCDEF";
            let digits = [byte >> 4, byte & 15].map(|digit| char::from(HEX[usize::from(digit)]));
            url.push('%');
            url.extend(digits);
        }
    }
    url
}

/// Width and height of what is seen of the page.
pub fn viewport() -> (f64, f64) {
    let number = |value: Result<JsValue, JsValue>| value.ok().and_then(|value| value.as_f64()).unwrap_or_default();
    (number(window().inner_width()), number(window().inner_height()))
}

/// Listens to an event of the window for as long as the page lives.
pub fn listen(name: &str, heard: impl FnMut(web_sys::Event) + 'static) {
    let closure = wasm_bindgen::closure::Closure::<dyn FnMut(web_sys::Event)>::new(heard);
    let _ =
        window().add_event_listener_with_callback(name, closure.as_ref().unchecked_ref::<JsValue>().unchecked_ref());
    closure.forget();
}
