//! The address bar, the history and other windows.

use wasm_bindgen::JsValue;

use super::window;

/// The part of the address behind `#`, with it.
pub fn hash() -> String {
    window().location().hash().unwrap_or_default()
}

/// The part of the address behind `?`, with it.
pub fn search() -> String {
    window().location().search().unwrap_or_default()
}

/// The address of the page without what stands behind `?` and `#`.
pub fn page_url() -> String {
    let address = window().location().href().unwrap_or_default();
    address.split(['?', '#']).next().unwrap_or_default().to_owned()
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

/// Goes to another part of the page, as a link would.
pub fn set_hash(hash: &str) {
    let _ = window().location().set_hash(hash);
}

/// Opens a page of its own.
pub fn open(address: &str) {
    let _ = window().open_with_url_and_target_and_features(address, "_blank", "noopener");
}

/// Opens a window beside this one, which can be put on another screen; false if the browser does not let the page do it.
pub fn open_popup(address: &str, name: &str) -> bool {
    window()
        .open_with_url_and_target_and_features(address, name, "popup,width=1280,height=800")
        .is_ok_and(|it| it.is_some())
}

/// Closes this window, if a script has opened it.
pub fn close() {
    let _ = window().close();
}

/// Returns the decoded value of a field in the page's query.
pub fn query(name: &str) -> Option<String> {
    let search = search();
    let mut fields = search.trim_start_matches('?').split('&').filter_map(|field| field.split_once('='));
    let value = fields.find(|(known, _)| *known == name)?.1.replace('+', " ");
    Some(js_sys::decode_uri_component(&value).map_or(value, String::from))
}
