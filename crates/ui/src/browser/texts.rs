//! Texts on demand: the files of `assets/texts`, fetched when somebody wants to read them.
//!
//! The browser keeps them, and `assets/offline.js` as well. A page that may fetch nothing (opened from a disk, or locked out of its
//! own origin) has them packed inside of its plain script, which `tools/page` writes.

use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::js_sys::{Function, Promise, Reflect};

use crate::browser;

/// What the plain script calls the function that unpacks them all.
const INSIDE: &str = "haLabTexts";

/// Gets a text by the name of its file, such as `glossary.json`, and tells it; nothing if it cannot be had.
pub fn load(name: &'static str, tell: impl FnOnce(Option<String>) + 'static) {
    yew::platform::spawn_local(async move { tell(get(name).await.ok().and_then(|text| text.as_string())) });
}

async fn get(name: &str) -> Result<JsValue, JsValue> {
    let window = browser::window();
    if let Ok(unpack) = Reflect::get(&window, &INSIDE.into())?.dyn_into::<Function>() {
        let all = unpack.call0(&JsValue::NULL)?.dyn_into::<Promise>()?.await?;
        return Reflect::get(&all, &name.into());
    }
    let answer: JsValue = window.fetch_with_str(&address(name)).await?;
    if Reflect::get(&answer, &"ok".into())? != true {
        return Err(JsValue::NULL);
    }
    Reflect::get(&answer, &"text".into())?.dyn_into::<Function>()?.call0(&answer)?.dyn_into::<Promise>()?.await
}

/// Returns the name under which a text is shipped. `tools/page` adds a checksum and renames `.md` to `.txt`; Trunk does neither.
fn address(name: &str) -> String {
    let meta = browser::document().query_selector("meta[name=ha-lab-texts]").ok().flatten();
    let checksum = meta.and_then(|meta| meta.get_attribute("content")).unwrap_or_default();
    let (stem, end) = name.split_once('.').unwrap_or((name, ""));
    match end.strip_suffix(".md") {
        Some(language) if !checksum.is_empty() => format!("{stem}{checksum}.{language}.txt"),
        _ => format!("{stem}{checksum}.{end}"),
    }
}
