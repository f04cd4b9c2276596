//! What the user fills in: the settings, actions, numbers and the scenario as text.

pub mod actions;
pub(crate) mod lag_form;
pub(crate) mod machines;
pub mod number_input;
pub mod outage_interval;
pub mod pasted;
mod persistence;
pub mod scenario_text;
pub(crate) mod schedule;
pub mod settings;
pub(crate) mod targets;
