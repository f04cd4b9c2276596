//! Opening and saving files, the clipboard, and printing.

use ha_lab_typed::{Found, NoText, max_file_bytes, text_within};
use js_sys::Uint8Array;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::{FileList, FileReader, HtmlElement, HtmlInputElement};

use super::{document, window};

/// Returns the files of a list.
pub fn files_of(list: &FileList) -> Vec<web_sys::File> {
    (0..list.length()).filter_map(|index| list.get(index)).collect()
}

/// Returns the files that the user chose, and clears the input so that they can open the same file again after editing it.
pub fn take_files(input: &HtmlInputElement) -> Vec<web_sys::File> {
    let files = input.files().as_ref().map_or_default(files_of);
    input.set_value("");
    files
}

/// Reads a text of at most `limit` bytes, and passes it to the callback. A larger file isn't read.
pub fn read_text(file: &web_sys::File, limit: usize, callback: impl FnOnce(Result<Found, NoText>) + 'static) {
    if file.size() > max_file_bytes(limit) as f64 {
        return callback(Err(NoText::TooLarge { limit }));
    }
    read_bytes(file, max_file_bytes(limit), move |bytes| callback(bytes.and_then(|bytes| text_within(&bytes, limit))));
}

/// Reads the first `max_bytes` of a file.
pub fn read_bytes(file: &web_sys::File, max_bytes: usize, callback: impl FnOnce(Result<Vec<u8>, NoText>) + 'static) {
    let part = file.slice_with_f64_and_f64(0.0, max_bytes as f64);
    let (Ok(part), Ok(reader)) = (part, FileReader::new()) else { return callback(Err(NoText::Unreadable)) };
    let done = reader.clone();
    let on_load_end = Closure::once_into_js(move || {
        let bytes = done.result().ok().filter(|bytes| !bytes.is_null()).map(|bytes| Uint8Array::new(&bytes).to_vec());
        callback(bytes.ok_or(NoText::Unreadable));
    });
    reader.set_onloadend(Some(on_load_end.unchecked_ref()));
    let _ = reader.read_as_array_buffer(&part);
}

/// Downloads a URL as a file with this name.
pub fn download(name: &str, url: &str) {
    let link = document().create_element("a").ok().and_then(|link| link.dyn_into::<HtmlElement>().ok());
    if let Some(link) = link {
        let _ = link.set_attribute("download", name);
        let _ = link.set_attribute("href", url);
        link.click();
    }
}

/// Returns a data URL for a text.
pub fn data_url(media_type: &str, text: &str) -> String {
    let mut url = format!("data:{media_type};charset=utf-8,");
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

/// Copies a text to the clipboard. Resolves to `false` if the browser refuses.
pub fn copy(text: &str) -> impl Future<Output = bool> + use<> {
    let navigator: JsValue = window().navigator().into();
    let has_clipboard =
        web_sys::js_sys::Reflect::get(&navigator, &"clipboard".into()).is_ok_and(|found| found.is_object());
    // Browsers allow this only during the click, so it must not wait until the future is polled.
    let pending = has_clipboard.then(|| window().navigator().clipboard().write_text(text));
    let is_copied = !has_clipboard && copy_selection(text).is_ok_and(|done| done.is_truthy());
    async move {
        match pending {
            Some(promise) => promise.await.is_ok(),
            None => is_copied,
        }
    }
}

/// Copies a text by selecting it in a temporary field. Pages over plain HTTP, as on a classroom network, have no clipboard API.
fn copy_selection(text: &str) -> Result<JsValue, JsValue> {
    let document = document();
    let (focused, field) = (document.active_element(), document.create_element("textarea")?);
    // Nothing outside a modal dialog can be selected.
    let parent = document.query_selector("dialog[open]")?.unwrap_or_else(super::dom::root);
    field.set_attribute("class", "sr")?;
    field.set_text_content(Some(text));
    parent.append_child(&field)?;
    super::focus_in_place(Some(field.clone()));
    field.unchecked_ref::<web_sys::HtmlTextAreaElement>().select();
    let command: js_sys::Function = js_sys::Reflect::get(&document, &"execCommand".into())?.dyn_into()?;
    let is_copied = command.call1(&document, &"copy".into());
    field.remove();
    super::focus_in_place(focused);
    is_copied
}

pub fn print() {
    let _ = window().print();
}

/// Calls the listener with `true` before the page is laid out for printing, and with `false` afterwards.
pub fn on_print(listener: impl Fn(bool) + Clone + 'static) {
    for (name, is_printing) in [("beforeprint", true), ("afterprint", false)] {
        let listener = listener.clone();
        super::listen(name, move |_| listener(is_printing));
    }
    // Some ways of printing change only the media type.
    if let Ok(Some(query)) = window().match_media("print") {
        let on_change = Closure::<dyn Fn()>::new(move || listener(super::matches("print")));
        query.set_onchange(Some(on_change.into_js_value().unchecked_ref()));
    }
}
