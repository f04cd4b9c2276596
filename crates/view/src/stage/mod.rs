//! The stage.

pub mod assumed;
pub mod card;
pub mod database;
pub mod failed_requests;
pub(crate) mod layout;
pub mod legend;
pub(crate) mod marks;
pub mod messages;
pub mod partition;
pub mod rates;
pub mod service;
pub mod spotlight;
