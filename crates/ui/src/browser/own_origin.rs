//! Fetching a file from the page's own origin, with a limit on its size. No request goes to another origin, even after a redirect.

use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::Response;
use web_sys::js_sys::{Array, Function, JSON, Promise, Reflect, Uint8Array};

use super::window;

/// Why a file couldn't be fetched.
#[derive(Clone, Copy, Debug)]
pub enum FetchError {
    /// The server redirects to another origin.
    Redirected,
    Unreachable,
    Status(u16),
}

/// Returns the page's origin, which is `null` on a disk and in a sandbox.
pub fn origin() -> String {
    window().origin()
}

/// Returns a file's bytes. It stops reading once it has `max_bytes`.
pub async fn fetch(address: &str, max_bytes: usize) -> Result<Vec<u8>, FetchError> {
    let Ok(response) = request(address, "follow").await else {
        // Browsers report a refused redirect like a network error. A request that doesn't follow it tells them apart.
        return Err(if request(address, "manual").await.is_ok() {
            FetchError::Redirected
        } else {
            FetchError::Unreachable
        });
    };
    if !response.ok() {
        return Err(FetchError::Status(response.status()));
    }
    read(&response, max_bytes).await.map_err(|_| FetchError::Unreachable)
}

async fn request(address: &str, redirect: &str) -> Result<Response, JsValue> {
    let options = JSON::parse(&format!(r#"{{"mode": "same-origin", "cache": "no-cache", "redirect": "{redirect}"}}"#))?;
    call(&window(), "fetch", &Array::of2(&address.into(), &options))?.dyn_into::<Promise>()?.await?.dyn_into()
}

async fn read(response: &Response, max_bytes: usize) -> Result<Vec<u8>, JsValue> {
    let reader = call(&Reflect::get(response, &"body".into())?, "getReader", &Array::new())?;
    let mut bytes = Vec::new();
    while bytes.len() < max_bytes {
        let chunk: JsValue = call(&reader, "read", &Array::new())?.dyn_into::<Promise>()?.await?;
        let Ok(part) = Reflect::get(&chunk, &"value".into())?.dyn_into::<Uint8Array>() else { return Ok(bytes) };
        bytes.extend(part.to_vec());
    }
    call(&reader, "cancel", &Array::new())?;
    Ok(bytes)
}

fn call(object: &JsValue, method: &str, arguments: &Array) -> Result<JsValue, JsValue> {
    Reflect::get(object, &method.into())?.dyn_into::<Function>()?.apply(object, arguments)
}
