//! Texts for what the user fills in: the labels of options and actions, and the mistakes in a scenario.

pub(crate) mod action;
pub mod import_dialog;
pub(crate) mod labels;
pub mod mistake;
pub(crate) mod problem;
pub mod products;
pub mod scenario_text;
pub(crate) mod schedule;
pub mod setting;
pub(crate) mod warning;
