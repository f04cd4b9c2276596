//! Pools and services: their rules and actions, and what their tiers and zones are doing.

pub(crate) mod actions;
pub(crate) mod explain;
pub(crate) mod pool;
pub(crate) mod rules;
