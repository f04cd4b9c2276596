//! Scenario loading, playback and analysis. The web UI and the studies build on this crate.
//!
//! `a → b` says that `a` may use `b`, and whatever `b` may use:
//!
//! ```text
//! lesson → snapshot → player → scenario
//! sequence → event_chain → player
//!           explain → player
//!           compare → player
//! ```

// Released paths. New code names the crate.
#[doc(hidden)]
pub use {
    ha_lab_sim as sim, ha_lab_systems::ha, ha_lab_systems::measure, ha_lab_systems::sort, ha_lab_theory as theory,
    ha_lab_typed as typed,
};

#[doc(hidden)]
pub mod causes;
pub mod compare;
mod compat;
pub mod event_chain;
pub mod explain;
pub mod lesson;
pub mod player;
pub mod scenario;
#[doc(hidden)]
pub mod sequence;
pub mod snapshot;

#[doc(hidden)]
#[deprecated = "use `snapshot`"]
pub mod moment {
    pub use crate::snapshot::*;
}

#[doc(hidden)]
#[deprecated = "use `event_chain`"]
pub mod why {
    pub use crate::event_chain::*;
}
