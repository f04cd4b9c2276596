//! What a Web Worker does: jobs come in as messages, and each is answered by one.

use ha_lab_study::WorkerMessage;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

/// Says that it has started, and hears jobs from now on.
pub fn run() {
    // Before anything can go wrong, and the only way to say so: a worker that panics stops without a word.
    std::panic::set_hook(Box::new(|info| say(&WorkerMessage::Broken(info.to_string()))));
    let heard = Closure::<dyn FnMut(MessageEvent)>::new(|message: MessageEvent| {
        let job = message.data().as_string().unwrap_or_default();
        say(&WorkerMessage::to(&job));
    });
    scope().set_onmessage(Some(heard.as_ref().unchecked_ref()));
    heard.forget();
    say(&WorkerMessage::Ready);
}

fn scope() -> DedicatedWorkerGlobalScope {
    web_sys::js_sys::global().unchecked_into()
}

fn say(word: &WorkerMessage) {
    let _ = scope().post_message(&JsValue::from_str(&word.to_json()));
}
