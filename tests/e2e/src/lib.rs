//! Support for end-to-end tests of HA Lab's page in a real browser.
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
//! - [`lab`] is the page object: it finds elements by `data-testid` and waits for them.
//! - [`server`] serves the built page, as a static host would.
//! - [`axe`] checks accessibility.
//!
//! `ha-lab-browser` drives the browser. Tests run in parallel: each [`Lab`] has its own server and exclusive use of a
//! browser.
#![allow(missing_docs, reason = "test support with self-explanatory names")]

pub mod axe;
pub mod lab;
pub mod server;

pub use ha_lab_browser::{DESKTOP, FRAME, PHONE, Size};
pub use lab::Lab;
