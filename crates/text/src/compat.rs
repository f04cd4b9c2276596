//! Released names of items that have been renamed. New code uses the current names.
//!
//! Enums are re-exported, because a type alias would break `use Enum::Variant`.

#[doc(hidden)]
pub use crate::summary::summary as tale;
#[doc(hidden)]
pub use crate::{
    AffectedClients as Whom, MemberActivity as Membership, NodeActivity as Doing, SystemRoles as Cast,
    Terminology as Dialect,
};

#[doc(hidden)]
#[deprecated = "use `MetricLabels`"]
pub type Figures = crate::MetricLabels;

#[doc(hidden)]
#[deprecated = "use `RunSummary`"]
pub type Tale = crate::RunSummary;

#[doc(hidden)]
#[deprecated = "use `calculator`"]
pub mod numbers {
    pub use crate::calculator::*;
}
