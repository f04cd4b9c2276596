//! The views of the side panel: the space-time diagram, state machines, the log and the facts about a tier.

pub mod log_folding;
pub mod selection;
pub mod spacetime;
pub mod state_diagram;
pub mod state_machine;
