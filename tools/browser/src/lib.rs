//! Drives Chromium, Firefox and WebKitGTK over WebDriver, for the end-to-end tests.
//!
//! [`Browser`] is the entry point. `HALAB_BROWSER` selects `chromium` (the default), `firefox` or `webkit`.
//! `CHROMEDRIVER`, `CHROME`, `GECKODRIVER` and `FIREFOX` override the paths of the programs. Firefox needs a Unix shell,
//! and WebKit also Xvfb.
//!
//! WebDriver lacks exact viewport sizes, media emulation and the console log. Each browser provides those in its own
//! way, in a module of its own.

mod browser;
mod chromium;
mod driver;
mod firefox;
pub mod key;
pub mod pace;
mod process;
mod viewport;
mod webkit;

pub use browser::{Browser, Handle, SETTLE};
pub use driver::Kind;
pub use viewport::{DESKTOP, FRAME, PHONE, Size};
pub use webkit::COLLECT_ERRORS;
