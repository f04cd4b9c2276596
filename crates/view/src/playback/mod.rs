//! What a run says while it plays, and how fast it plays.

pub mod auto_speed;
pub mod captions;
pub mod narration;
pub(crate) mod pacing;
pub mod phases;
mod triggers;
