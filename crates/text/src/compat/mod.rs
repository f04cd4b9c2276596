//! Released code that the lab no longer uses, and the released names of what has been renamed. `tests/tidy`
//! keeps our code from using the old paths of modules.
//!
//! Enums are re-exported, because a type alias would break `use Enum::Variant`.

pub(crate) mod cards;
pub(crate) mod diagnosis;
mod flat;
mod objective;
pub(crate) mod obstacle;
mod summary;

pub use self::flat::*;
pub use self::objective::objective_missed;
#[doc(hidden)]
pub use self::summary::summary as tale;
pub use self::summary::{AffectedClients, Data, RunSummary, Service, summary};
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
