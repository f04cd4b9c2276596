//! The page: Yew components, the frame loop, and what the browser lends them. Only built for the browser.
//!
//! [`App`](app::App) holds the whole state ([`lab::Lab`]) and receives every wish of the visitor as a message. A
//! frame plays the engine for at most 8 ms, paints what moves on a canvas, and asks for a rendering of figures
//! and texts at most ten times a second. Everything is a function of the lab: `stage`, `panel`, `timeline` and
//! `dialogs` only draw.
#![cfg(target_arch = "wasm32")]

mod app;
mod browser;
mod chosen;
mod cluster;
mod code;
mod compare;
mod dialogs;
mod embed;
mod entry;
mod explain;
mod guide;
mod icons;
mod inspector;
mod keys;
mod lab;
mod legend;
mod lesson;
mod log;
mod msg;
mod node_card;
mod numbers;
mod paint;
mod panel;
mod parts;
mod pool;
mod predict;
mod said;
mod settings;
mod share;
mod spacetime;
mod stage;
mod styles;
mod texts;
mod timeline;
mod timings;
mod work;
mod workers;
mod years;

pub use work::run as work;

/// Takes over the shell in `index.html`. In a worker there is none: a page in one file has one program for both.
///
/// # Panics
///
/// If the document has no element `#app`.
pub fn run() {
    if web_sys::window().is_none() {
        return work();
    }
    // Yew's own hook would take the place of one that is set in another way.
    yew::set_custom_panic_hook(Box::new(|info| {
        // Nothing of the program can be relied on any more: the shell's own script writes what is to be said.
        let _ = browser::root().set_attribute("data-panic", &info.to_string());
        browser::announce("ha-lab-panic");
    }));
    let root = browser::by_id("app").expect("index.html has an element #app");
    root.set_inner_html("");
    yew::Renderer::<app::App>::with_root(root).render();
}
