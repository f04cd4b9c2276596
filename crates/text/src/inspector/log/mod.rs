//! The log message for each event of a trace, and the names of the faults, messages and roles in it.

pub(crate) mod agent;
pub(crate) mod event;
pub(crate) mod fault;
pub(crate) mod fault_phrases;
pub(crate) mod invariant;
pub(crate) mod message;
pub(crate) mod note;
pub mod product_rules;
pub mod quoted;
pub(crate) mod sentinel;
pub(crate) mod znodes;
