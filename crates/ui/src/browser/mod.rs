//! Wrappers for browser APIs. Nothing here depends on the lab's state.
#![cfg_attr(test, allow(dead_code, reason = "`fake` replaces some of the wrappers"))]

mod dom;
#[cfg(test)]
pub mod fake;
mod files;
pub mod images;
mod location;
pub mod own_origin;
pub mod pool;
pub mod scorm;
mod storage;
#[cfg(not(test))]
pub mod texts;
pub mod worker;

pub use dom::*;
// A name that is listed takes precedence over the same name from a `*`.
#[cfg(test)]
pub use fake::{
    AnimationFrame, Timeout, by_id, date_text, download, focus, focused, hash, intercept, listen, matches, now_ms,
    page_url, random, request_animation_frame, root, search, set_hash, spawn_local, style_property, texts, viewport,
    wake, with_light_theme, write_address,
};
pub use files::*;
pub use location::*;
pub use storage::Storage;
#[cfg(not(test))]
pub use {
    gloo_render::{AnimationFrame, request_animation_frame},
    gloo_timers::callback::Timeout,
    yew::platform::spawn_local,
};
