//! Texts of the views under Details: the log, the space-time diagram, state machines and the facts about a tier.

pub mod log;
pub mod spacetime;
pub mod tier_facts;
pub(crate) mod transition;
