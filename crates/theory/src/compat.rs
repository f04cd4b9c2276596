//! The names that released versions exported. Each public module re-exports its part of this file.

mod problem;

pub use problem::Problem;
pub(crate) use problem::convert;

pub mod root {
    #[doc(hidden)]
    pub use crate::SteadyState as Steady;
    #[doc(hidden)]
    pub use crate::ValidationError as Wrong;

    #[doc(hidden)]
    #[deprecated = "use `TransientState`"]
    pub type Moment = crate::TransientState;
}

pub mod blocks {
    #[doc(hidden)]
    pub use crate::blocks::to_request as written;

    #[doc(hidden)]
    #[deprecated = "use `BlockPath`"]
    pub type Spot = crate::blocks::BlockPath;
    #[doc(hidden)]
    #[deprecated = "use `KnownPart`"]
    pub type Known = crate::blocks::KnownPart;
    #[doc(hidden)]
    #[deprecated = "use `BlockError`"]
    pub type Refusal = crate::blocks::BlockError;
    #[doc(hidden)]
    #[deprecated = "use `RankedBlock`"]
    pub type Ranked = crate::blocks::RankedBlock;
}

pub mod explore {
    #[doc(hidden)]
    #[deprecated = "use `InputError`"]
    pub type Complaint = crate::explore::InputError;
    #[doc(hidden)]
    #[deprecated = "use `FormulaParts`"]
    pub type Parts = crate::explore::FormulaParts;
}

pub mod models {
    #[doc(hidden)]
    pub use crate::models::LifetimeKind as Lives;

    #[doc(hidden)]
    #[deprecated = "use `LifetimeBlock`"]
    pub type Piece = crate::models::LifetimeBlock;
    #[doc(hidden)]
    #[deprecated = "use `IdenticalNodes`"]
    pub type Alike = crate::models::IdenticalNodes;
    #[doc(hidden)]
    #[deprecated = "use `DistinctNodes`"]
    pub type Different = crate::models::DistinctNodes;
    #[doc(hidden)]
    #[deprecated = "use `UnequalPair`"]
    pub type Unequal = crate::models::UnequalPair;
    #[doc(hidden)]
    #[deprecated = "use `LatentFailure`"]
    pub type Latent = crate::models::LatentFailure;
    #[doc(hidden)]
    #[deprecated = "use `TimedFailover`"]
    pub type Timed = crate::models::TimedFailover;
}
