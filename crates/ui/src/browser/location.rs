//! The address bar, the history and other windows.

use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::{Element, MouseEvent};

use super::{Store, window};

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
    Store::Local.get(PUBLIC_ADDRESS).filter(|address| address.starts_with("http")).unwrap_or_else(super::page_url)
}

/// Whether the page is in a frame. A frame shares its host's history, so it never adds an entry.
fn is_framed() -> bool {
    window().top().ok().flatten().is_some_and(|top| top != window())
}

/// Returns the state of the history's current entry. An entry that a link has just made has none.
pub fn history_state() -> Option<String> {
    window().history().ok()?.state().ok()?.as_string()
}

/// Sets the history's current entry without navigating, or adds one. Returns whether the browser allowed it.
///
/// `url` is a fragment or a whole address. Without it, the address stays as it is.
pub fn write_history(state: Option<&str>, url: Option<&str>, push: bool) -> bool {
    let (Ok(history), state) = (window().history(), JsValue::from(state)) else { return false };
    let written = if push && !is_framed() {
        history.push_state_with_url(&state, "", url)
    } else {
        history.replace_state_with_url(&state, "", url)
    };
    written.is_ok()
}

/// Navigates to a fragment, as a link would.
pub fn set_hash(hash: &str) {
    let location = window().location();
    let _ = if is_framed() {
        location.replace(&format!("{}{}{hash}", page_url(), search()))
    } else {
        location.set_hash(hash)
    };
}

/// Follows a clicked link within a frame, without an entry in the host's history.
pub fn follow_link_in_frame(event: &web_sys::Event) -> Option<()> {
    let click = event.dyn_ref::<MouseEvent>().filter(|click| is_framed() && !click.default_prevented())?;
    let link =
        click.target()?.dyn_into::<Element>().ok()?.closest("a:is([href^='#'], [href^='?']):not([target])").ok()??;
    if !(click.ctrl_key() || click.meta_key() || click.shift_key()) {
        click.prevent_default();
        window().location().replace(&link.get_attribute("href")?).ok()?;
    }
    Some(())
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
