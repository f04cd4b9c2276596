//! The code that runs in a Web Worker. It answers each job message with one result message.

use ha_lab_study::WorkerMessage;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

/// Starts listening for jobs, and reports that the worker is ready.
pub fn run() {
    run_with(|_| None);
}

/// Like [`run`], but first offers each job to `answer`.
pub fn run_with(answer: fn(&str) -> Option<String>) {
    // This comes first, because a worker that panics otherwise stops silently.
    std::panic::set_hook(Box::new(|info| post(&WorkerMessage::Broken(info.to_string()).to_json())));
    let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |message: MessageEvent| {
        let job = message.data().as_string().unwrap_or_default();
        post(&answer(&job).unwrap_or_else(|| WorkerMessage::to(&job).to_json()));
    });
    scope().set_onmessage(Some(on_message.as_ref().unchecked_ref()));
    on_message.forget();
    post(&WorkerMessage::Ready.to_json());
}

fn scope() -> DedicatedWorkerGlobalScope {
    web_sys::js_sys::global().unchecked_into()
}

fn post(message: &str) {
    let _ = scope().post_message(&JsValue::from_str(message));
}
