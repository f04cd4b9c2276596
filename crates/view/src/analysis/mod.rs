//! Explanations and advice that run simulations of their own. Nothing here is layout.

pub mod diagnosis;
pub mod review;
pub mod why;

/// Released names of items that have been renamed.
mod compat {
    #[doc(hidden)]
    pub use super::why as answer;
}
pub use compat::*;
