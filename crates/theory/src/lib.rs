//! Analytical models of availability, reliability, failure detection and data loss, as closed forms and Markov chains.
//!
//! Each [`Model`] declares its parameters with their units, validates them and computes its results. All chains share the solvers
//! for the steady state ([`SteadyState`]), for a point in time ([`TransientState`]) and for the time to first failure ([`reliability`]).
//! Unavailability is computed without subtraction, so it keeps full precision however many nines the availability has.
//!
//! MTTF is the mean up time and MTTR the mean down time. MTBF, from failure to failure, is their sum, and is an input only where
//! the name says so. `docs/models.md` describes every model with its assumptions and source. This crate does not depend on the
//! simulation, so each can be checked against the other.
//!
//! ```
//! use ha_lab_theory::models::{Failover, Model};
//!
//! let mut pair = Model::PairFailover(Failover {
//!     mttf_hours: 1000.0,
//!     mttr_hours: 10.0,
//!     failover_mean_seconds: 30.0,
//!     crews: 2,
//!     ..Failover::default()
//! });
//! let minutes = pair.solve().unwrap().get("downtime_minutes_per_year_365d").cloned();
//! assert_eq!(format!("{minutes:.1?}"), "Some(Number(55.8))");
//! ```

pub mod article;
pub mod blocks;
pub mod chain;
mod decimal;
pub mod explore;
mod field_problem;
mod fields;
mod gamma;
pub mod limits;
pub mod models;
mod outputs;
mod problem;
mod request;
mod share;
mod steady;
mod transient;

pub use chain::Chain;
pub use decimal::complement;
pub use field_problem::Problem;
pub use fields::{Fields, HasFields};
pub use gamma::gamma_quantile;
pub use models::Model;
pub use outputs::{Outputs, Value, YEAR_HOURS};
pub use problem::{Kind, Range, ValidationError};
pub use request::{Request, answer, beside_params};
pub use share::Share;
pub use steady::{SteadyState, mean_hours_to_failure};
pub use transient::{TransientState, reliability};
