//! What a run says while it plays, and how fast it plays.

pub mod captions;
pub mod narration;
