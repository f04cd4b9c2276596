//! A small WebDriver client for Chromium, Firefox and WebKitGTK, used by the page builder and the end-to-end tests.
//!
//! [`Browser`] is the entry point. `HALAB_BROWSER` selects `chromium` (the default), `firefox` or `webkit`, and
//! `CHROMEDRIVER`, `CHROME` and `FIREFOX` override the paths of the programs. Firefox needs a Unix shell, and WebKit also Xvfb.
//!
//! The WebDriver crates need an async runtime, and lack what the tests rely on: exact viewport sizes, media emulation
//! and the console log. Each browser provides those in its own way, in a module of its own.

mod browser;
mod chromium;
mod driver;
mod firefox;
pub mod key;
mod marionette;
pub mod pace;
mod process;
mod viewport;
mod webkit;

pub use browser::{Browser, Handle, SETTLE};
pub use driver::Kind;
pub use viewport::{DESKTOP, FRAME, PHONE, Size};
pub use webkit::COLLECT_ERRORS;

/// Returns an environment variable whose name begins with `HALAB_`. The released prefix `HA_LAB_` works too.
pub fn variable(name: &str) -> Option<String> {
    std::env::var(name).or_else(|_| std::env::var(name.replacen("HALAB_", "HA_LAB_", 1))).ok()
}
