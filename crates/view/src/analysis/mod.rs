//! Explanations and advice that run simulations of their own. Nothing here is layout.

pub mod diagnosis;
pub mod review;
pub mod why;
