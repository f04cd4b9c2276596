//! What a run says while it plays: its caption, and the explanation of its state.

pub mod caption;
pub(crate) mod condition;
pub mod explain;
pub(crate) mod intervention;
pub mod lag;
pub mod limit;
