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
pub use features::{Features, Group};
pub use ha_lab_script::install as install_interpreter;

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
    mount(app::linked);
}

/// Starts listening for jobs in a Web Worker, and reports that it is ready.
pub fn work() {
    install_interpreter();
    install_for_jobs();
    browser::worker::run_with(|job| Some(ha_lab_levels::search::Job::from_json(job)?.start().finish().to_json()));
}

/// Like [`work`], without the jobs that need the interpreter.
pub fn work_without_scripts() {
    install_for_jobs();
    browser::worker::run();
}

fn install_for_jobs() {
    ha_lab_engine::families::install();
    ha_lab_text::forms::setting::install();
}

/// Like [`run`], for a program that is split. `fetch` returns a group, and `fetch_work` returns [`work`].
pub fn run_split(fetch: app::Fetch, fetch_work: impl Future<Output = Option<fn()>> + 'static) {
    if web_sys::window().is_some() {
        return mount(fetch);
    }
    browser::spawn_local(async { fetch_work.await.expect("a worker's program is in one piece")() });
}

fn mount(fetch: app::Fetch) {
    // Yew overwrites a hook that is set with `std::panic::set_hook`.
    yew::set_custom_panic_hook(Box::new(|info| {
        // The application is unusable after a panic, so `assets/start.js` shows the error.
        let _ = browser::root().set_attribute("data-panic", &info.to_string());
        browser::dispatch_event("ha-lab-panic");
    }));
    let root = browser::by_id("app").expect("index.html has an element #app");
    yew::Renderer::<app::App>::with_root_and_props(root, app::Props { fetch }).render();
}
