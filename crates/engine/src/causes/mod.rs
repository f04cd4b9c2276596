//! Finds the causes of a harm, and the repairs that end it, by replaying the run with other actions.
//!
//! The searches are `async` only so that the page can spread them over frames: see [`SlicedWork`]. They are limited by simulated events,
//! so their results don't depend on how they are sliced.

mod experiment;
mod harm;
mod repairs;
mod script;
mod search;
mod sliced_work;

pub use harm::{Harm, HarmKind};
pub use repairs::{Repair, repairs};
pub use script::Script;
pub use search::{Background, CausalAction, Causes};
pub use sliced_work::{SlicedWork, pause, state_at};
