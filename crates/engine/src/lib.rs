//! Scenario loading, playback and analysis. The web UI and the studies build on this crate.
//!
//! `a → b` says that `a` may use `b`, and whatever `b` may use:
//!
//! ```text
//! lesson → snapshot → player → scenario
//! event_chain → sequence → player
//!           explain → player
//!           compare → player
//! ```

pub mod causes;
pub mod compare;
pub mod event_chain;
pub mod explain;
pub mod families;
pub mod lesson;
pub mod player;
pub mod scenario;
pub mod sequence;
pub mod snapshot;
