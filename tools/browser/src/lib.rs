//! A small WebDriver client for headless Chromium and Firefox, used by the page builder and the end-to-end tests.
//!
//! [`Browser`] is the entry point. `HA_LAB_BROWSER` selects `chromium` (the default) or `firefox`, and `CHROMEDRIVER`,
//! `CHROME` and `FIREFOX` override the paths of the programs. Starting Firefox needs a Unix shell.
//!
//! The WebDriver crates need an async runtime, and lack what the tests rely on: exact viewport sizes, media emulation
//! and the console log. Each browser provides those in its own way, in the modules `chromium` and `firefox`.

mod browser;
mod chromium;
mod driver;
mod firefox;
pub mod key;
mod marionette;
pub mod pace;
mod process;
mod viewport;

pub use browser::{Browser, Handle, SETTLE};
pub use viewport::{DESKTOP, FRAME, PHONE, Size};
