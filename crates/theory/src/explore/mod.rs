//! An architecture, its inputs and its analytical results, as shown in the page's calculator.
//!
//! An [`Architecture`] lists its [`Input`]s, and [`Inputs`] holds their values, with times in seconds. They are validated one by
//! one and then as a [`Model`](super::Model), so that errors name a field. The [`Answer`] has the availability, the outage
//! frequency and each [`Cause`]'s contribution; the contributions sum to the total, because each is a sum over states of the
//! chain. [`curves`] repeats the calculation for many values of one input.
//!
//! This module adds two features to the models. Up times may be given from failure to failure ([`Basis::Mtbf`]). And a fraction β
//! of failures may have a common cause, which takes all nodes down for one repair (the β factor of IEC 61508-6): nodes fail
//! independently at (1 − β)/MTTF, and a component in series with all of them fails at β/MTTF.
//!
//! ```
//! use ha_lab_theory::explore::{Architecture, Input, Inputs};
//!
//! let mut pair = Inputs::of(Architecture::Failover);
//! let before = pair.answer().unwrap();
//! pair.set(Input::Failover, 3_600.0);
//! assert!(pair.answer().unwrap().availability.down > before.availability.down);
//! pair.set(Input::Mttr, -1.0);
//! assert_eq!(pair.answer().unwrap_err()[0].input, Some(Input::Mttr));
//! ```

mod answer;
mod architecture;
mod budget;
pub mod curves;
mod input;
mod symbol;

pub use answer::{Answer, Cause, FormulaParts, InputError, Period};
pub use architecture::{Architecture, Basis, Inputs};
pub use budget::Budget;
pub use input::{Amount, Input, Scale, Span, TIMES, Time, read, read_as};
pub use symbol::Symbol;
