//! Fetches the files in `assets/texts` on demand.
//!
//! The browser and `assets/offline.js` cache them. For a page that can't fetch (it was opened from disk, or has no access to its own
//! origin), the build packs them into the page's script.

use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::js_sys::{Function, Promise, Reflect};

use crate::browser;

/// The name of the global function that unpacks the inline texts.
const UNPACK_FUNCTION: &str = "haLabTexts";

/// Loads a text by its file name, such as `glossary.json`. The callback gets `None` if all attempts fail.
pub fn load(name: &'static str, callback: impl FnOnce(Option<String>) + 'static) {
    browser::with_retries(move || async move { get(name).await.ok()?.as_string() }, callback);
}

async fn get(name: &str) -> Result<JsValue, JsValue> {
    let window = browser::window();
    if let Ok(unpack) = Reflect::get(&window, &UNPACK_FUNCTION.into())?.dyn_into::<Function>() {
        let all = unpack.call0(&JsValue::NULL)?.dyn_into::<Promise>()?.await?;
        return Reflect::get(&all, &name.into());
    }
    let response: JsValue = window.fetch_with_str(&url(name)).await?;
    if Reflect::get(&response, &"ok".into())? != true {
        return Err(JsValue::NULL);
    }
    Reflect::get(&response, &"text".into())?.dyn_into::<Function>()?.call0(&response)?.dyn_into::<Promise>()?.await
}

/// Returns the name under which a text is shipped. `tools/page` adds a checksum and renames `.md` to `.txt`; Trunk does neither.
fn url(name: &str) -> String {
    let meta = browser::document().query_selector("meta[name=ha-lab-texts]").ok().flatten();
    let checksum = meta.and_then(|meta| meta.get_attribute("content")).unwrap_or_default();
    let (stem, extension) = name.split_once('.').unwrap_or((name, ""));
    match extension.strip_suffix(".md") {
        Some(language) if !checksum.is_empty() => format!("{stem}{checksum}.{language}.txt"),
        _ => format!("{stem}{checksum}.{extension}"),
    }
}
