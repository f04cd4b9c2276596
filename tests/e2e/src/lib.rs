//! HA Lab's page in a real browser.
//!
//! ```no_run
//! use ha_lab_e2e::{Lab, DESKTOP};
//!
//! let lab = Lab::open("?lang=en", DESKTOP);
//! let master = lab.master();
//! lab.get(&format!("kill-{master}")).click();
//! lab.wait_until("another machine is master", || lab.master_now().is_some_and(|now| now != master));
//! lab.close();
//! ```
//!
//! - [`server`] hands out the built page, as any static host would.
//! - [`driver`] starts a browser and speaks the W3C protocol with it; `marionette` is how Firefox hears that.
//! - `keeper` holds such a program, and learns on which port it listens.
//! - [`webdriver`] does in the browser what a visitor does. What that protocol lacks is in `chromium` and `firefox`.
//! - [`lab`] knows the page: its stable hooks (`data-testid`), and how to wait for them.
//! - [`pace`] lets time in the page pass with fewer frames, and faster while a test waits.
//! - [`axe`] looks for barriers.
//!
//! Tests run side by side: each lab has its own server, and a browser that nobody else uses in the meantime.
#![allow(missing_docs, reason = "a tool of the tests: what its names say is not said twice")]

pub mod axe;
mod chromium;
pub mod driver;
mod firefox;
mod keeper;
pub mod lab;
mod marionette;
pub mod pace;
pub mod server;
pub mod webdriver;

pub use lab::{DESKTOP, FRAME, Lab, PHONE, Size};
