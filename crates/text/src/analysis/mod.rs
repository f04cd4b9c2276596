//! Texts of the explanations and advice that come from further simulations: "Why?" and the review of an import.

pub mod advice;
pub mod why;
