//! The eight levels of "Write your own failover": their faults, goals and texts, a student's progress, and hand-ins.
//!
//! `search` looks for a run that breaks a program, and `debugger` lists a run's handler calls.
//! The page and `halab judge code` run the same check, with fixed seeds, so their verdicts agree.
#![expect(missing_docs, reason = "an item has a comment only if its name doesn't say enough")]

mod cases;
mod check;
pub mod debugger;
mod hand_in;
mod level;
mod monitor;
mod progress;
pub mod search;
pub mod text;
mod trial;

pub use check::{Check, Replay, Report};
pub use hand_in::HandIn;
pub use level::Level;
pub use monitor::Harm;
pub use progress::Progress;
pub use trial::{Trial, system};
