//! Texts of the side panel and its views: the log, the space-time diagram, state machines and the facts about a tier.

pub mod log;
pub mod panel;
pub mod spacetime;
pub(crate) mod transition;
