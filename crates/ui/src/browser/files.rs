//! Opening and saving files, the clipboard, and printing.

use ha_lab_typed::{Found, NoText, table_text_of, text_of};
use js_sys::Uint8Array;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::{FileReader, HtmlElement, TextDecoder, TextDecoderOptions};

use super::{document, window};

/// Reads a file, at most so many bytes of it, and tells the text in it.
pub fn read_text(file: &web_sys::File, most: usize, tell: impl FnOnce(Result<String, NoText>) + 'static) {
    read_bytes(file, most, move |bytes| {
        tell(bytes.and_then(|bytes| decode(&bytes, most, |bytes| text_of(bytes, gb18030))));
    });
}

/// The text of a table, in the encodings that spreadsheets save. `bytes` are at most `most` bytes of the file.
pub fn table_text(bytes: &[u8], most: usize) -> Result<String, NoText> {
    decode(bytes, most, |bytes| table_text_of(bytes, gb18030))
}

fn decode(bytes: &[u8], most: usize, decoder: fn(&[u8]) -> Result<Found, NoText>) -> Result<String, NoText> {
    // A cut file may end in half a character. It is refused for its length later.
    if bytes.len() >= most {
        Ok(String::from_utf8_lossy(bytes).into_owned())
    } else {
        decoder(bytes).map(|found| found.text)
    }
}

/// Reads the first `most` bytes of a file.
pub fn read_bytes(file: &web_sys::File, most: usize, tell: impl FnOnce(Result<Vec<u8>, NoText>) + 'static) {
    let part = file.slice_with_f64_and_f64(0.0, most as f64);
    let (Ok(part), Ok(reader)) = (part, FileReader::new()) else { return tell(Err(NoText::Unreadable)) };
    let done = reader.clone();
    let heard = Closure::once_into_js(move || {
        let bytes = done.result().ok().filter(|bytes| !bytes.is_null()).map(|bytes| Uint8Array::new(&bytes).to_vec());
        tell(bytes.ok_or(NoText::Unreadable));
    });
    reader.set_onloadend(Some(heard.unchecked_ref()));
    let _ = reader.read_as_array_buffer(&part);
}

/// The browser knows this encoding, which would be a large table in the program.
fn gb18030(bytes: &[u8]) -> Option<String> {
    let options = TextDecoderOptions::new();
    options.set_fatal(true);
    let decoder = TextDecoder::new_with_label_and_options("gb18030", &options).ok()?;
    decoder.decode_with_u8_array(bytes).ok()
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

/// Prints the page.
pub fn print() {
    let _ = window().print();
}
