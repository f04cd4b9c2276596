//! The texts of pools and services.

pub(crate) mod labels;
pub mod pool;
pub mod stage;
pub mod tier_facts;
