//! The browser application, built with Yew.
//!
//! Each module may use only the ones below it:
//!
//! | module | contains |
//! | --- | --- |
//! | `app` | the root component: the frame loop, the address bar, the keyboard, and applying effects |
//! | `features` | one folder for each feature, with its own state, messages and view. No feature imports another |
//! | `widgets` | views and helpers that several features share |
//! | `core` | the run, the selection and the layout ([`core::Lab`]), and the [`core::Feature`] trait |
//! | `browser` | wrappers for browser APIs |
//!
//! Outside the browser, the crate is compiled only for its unit tests.
#![cfg(any(target_arch = "wasm32", test))]

mod app;
mod browser;
mod core;
mod features;
mod widgets;

#[cfg(test)]
use app::headless;
pub use browser::worker::run as work;

/// Starts the application in the element `#app`.
///
/// In a Web Worker it runs [`work`] instead, because the single-file page uses one binary for both.
///
/// # Panics
///
/// If the document has no element `#app`.
pub fn run() {
    if web_sys::window().is_none() {
        return work();
    }
    mount::<true>();
}

/// Starts an embedded lab that has few controls or none. A binary that calls only this contains no other features.
///
/// # Panics
///
/// If the document has no element `#app`.
pub fn run_embed() {
    mount::<false>();
}

fn mount<const FULL: bool>() {
    // Yew overwrites a hook that is set with `std::panic::set_hook`.
    yew::set_custom_panic_hook(Box::new(|info| {
        // The application is unusable after a panic, so `assets/start.js` shows the error.
        let _ = browser::root().set_attribute("data-panic", &info.to_string());
        browser::dispatch_event("ha-lab-panic");
    }));
    let root = browser::by_id("app").expect("index.html has an element #app");
    root.set_inner_html("");
    yew::Renderer::<app::App<FULL>>::with_root(root).render();
}
