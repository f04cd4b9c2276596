//! Wrappers for browser APIs. Nothing here depends on the lab's state.
#![cfg_attr(not(target_arch = "wasm32"), allow(dead_code, reason = "`fake` replaces some of the wrappers"))]

mod busy;
mod dom;
#[cfg(not(target_arch = "wasm32"))]
pub mod fake;
mod files;
pub mod images;
mod location;
pub mod own_origin;
pub mod pool;
mod retry;
pub mod scorm;
pub mod store;
#[cfg(target_arch = "wasm32")]
pub mod texts;
pub mod worker;

pub use busy::BusyControl;
pub use dom::*;
// A name that is listed takes precedence over the same name from a `*`.
#[cfg(not(target_arch = "wasm32"))]
pub use fake::{
    AnimationFrame, Timeout, by_id, date_text, dispatch_event, download, focus, focused, hash, history_state,
    intercept, listen, matches, now_ms, page_url, random, request_animation_frame, root, search, set_hash, spawn_local,
    style_property, texts, viewport, wake, with_light_theme, write_history,
};
pub use files::*;
pub use location::*;
pub use retry::with_retries;
pub use store::{Document, STUDENT_KEY, Store};
#[cfg(target_arch = "wasm32")]
pub use {
    gloo_render::{AnimationFrame, request_animation_frame},
    gloo_timers::callback::Timeout,
    yew::platform::spawn_local,
};
