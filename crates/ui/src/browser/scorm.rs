//! Finding and calling the `API` object of a SCORM 1.2 learning platform.

use js_sys::{Array, Function, Reflect};
use wasm_bindgen::{JsCast as _, JsValue};

/// The number of nested frames that are searched.
const MAX_DEPTH: usize = 16;

/// Returns a function that calls the platform, which is in a window around this one or around the one that opened it.
pub fn find_api() -> Option<impl Fn(&str, &[&str]) -> String> {
    let ancestors =
        |start: Option<JsValue>| std::iter::successors(start, |window| object(window, "parent")).take(MAX_DEPTH);
    let own: JsValue = super::window().into();
    let opener = object(&own, "top").and_then(|top| object(&top, "opener"));
    let api = ancestors(Some(own)).chain(ancestors(opener)).find_map(|window| object(&window, "API"))?;
    Some(move |function: &str, arguments: &[&str]| call(&api, function, arguments).unwrap_or_default())
}

/// Returns a property that is an object. Reading it fails in a window of another origin.
fn object(owner: &JsValue, name: &str) -> Option<JsValue> {
    Reflect::get(owner, &name.into()).ok().filter(JsValue::is_object)
}

fn call(api: &JsValue, function: &str, arguments: &[&str]) -> Option<String> {
    let function: Function = Reflect::get(api, &function.into()).ok()?.dyn_into().ok()?;
    let arguments: Array = arguments.iter().map(|argument| JsValue::from_str(argument)).collect();
    let result = Reflect::apply(&function, api, &arguments).ok()?;
    // The standard asks for strings, but some platforms return booleans and numbers.
    let number = || result.as_f64().map(|number| number.to_string());
    result.as_string().or_else(|| result.as_bool().map(|is_true| is_true.to_string())).or_else(number)
}
