//! Texts on the stage: cards, headings, the legend, and the terms of each kind of system.

pub mod by_hand;
pub(crate) mod card;
pub mod drawing;
pub mod gist;
pub mod legend;
pub mod links;
pub mod mechanism;
pub mod partition;
pub mod rates;
pub mod script;
pub mod tiers;
