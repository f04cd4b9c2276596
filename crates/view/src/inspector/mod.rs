//! The views under Details: the space-time diagram, state machines, the log and the facts about a tier.

mod kubernetes;
pub mod log_folding;
pub mod selection;
pub mod spacetime;
pub(crate) mod state_diagram;
pub(crate) mod state_machine;
pub mod tier_facts;
