//! The texts about what the import and the studies return, in English and Chinese.
//!
//! They follow the rules of [`ha_lab_text`], which depends on neither, so that it compiles beside them.

pub mod choose;
pub mod evaluate;
pub mod import;
pub mod judge;
pub mod predict;
pub mod review;
pub mod series;
#[cfg(test)]
mod tests;
pub mod weak_spots;
