//! The address bar, the history and other windows.

use wasm_bindgen::JsValue;

use super::{Storage, window};

/// The storage key of the public address, which is empty or missing unless the user has set one.
pub const PUBLIC_ADDRESS: &str = "public-address";

/// Returns the URL's fragment, including the `#`.
pub fn hash() -> String {
    window().location().hash().unwrap_or_default()
}

/// Returns the URL's query string, including the `?`.
pub fn search() -> String {
    window().location().search().unwrap_or_default()
}

/// Returns the page's URL without the query string and the fragment.
pub fn page_url() -> String {
    let url = window().location().href().unwrap_or_default();
    url.split(['?', '#']).next().unwrap_or_default().to_owned()
}

/// Returns the base of links and QR codes for other people: the public address if the user has set one, or else [`page_url`].
///
/// Show `widgets::public_address::view` next to such links.
pub fn public_url() -> String {
    Storage::Local.get(PUBLIC_ADDRESS).filter(|address| address.starts_with("http")).unwrap_or_else(super::page_url)
}

/// Sets the URL's fragment without navigating, and returns whether the browser allowed it. `push` adds a history entry.
pub fn write_address(hash: &str, push: bool) -> bool {
    let Ok(history) = window().history() else { return false };
    let written = if push {
        history.push_state_with_url(&JsValue::NULL, "", Some(hash))
    } else {
        history.replace_state_with_url(&JsValue::NULL, "", Some(hash))
    };
    written.is_ok()
}

/// Navigates to a fragment, as a link would.
pub fn set_hash(hash: &str) {
    let _ = window().location().set_hash(hash);
}

/// Opens a URL in a new tab.
pub fn open(url: &str) {
    let _ = window().open_with_url_and_target_and_features(url, "_blank", "noopener");
}

/// Opens a popup window, which can be moved to another screen. Returns `false` if the browser blocks it.
pub fn open_popup(url: &str, name: &str) -> bool {
    window()
        .open_with_url_and_target_and_features(url, name, "popup,width=1280,height=800")
        .is_ok_and(|it| it.is_some())
}

/// Closes this window, if a script opened it.
pub fn close() {
    let _ = window().close();
}

/// Returns the decoded value of a field in the page's query.
pub fn query(name: &str) -> Option<String> {
    let search = super::search();
    let mut fields = search.trim_start_matches('?').split('&').filter_map(|field| field.split_once('='));
    Some(decode(fields.find(|(key, _)| *key == name)?.1))
}

/// Returns the name and the decoded value of each field in a query or a fragment. A field without a value has an empty one.
pub fn fields_of(text: &str) -> Vec<(String, String)> {
    let fields = text.trim_start_matches(['?', '#']).split('&').filter(|field| !field.is_empty());
    let fields = fields.map(|field| field.split_once('=').unwrap_or((field, "")));
    fields.map(|(name, value)| (name.to_owned(), decode(value))).collect()
}

fn decode(value: &str) -> String {
    let value = value.replace('+', " ");
    if cfg!(test) { value } else { js_sys::decode_uri_component(&value).map_or(value, String::from) }
}
