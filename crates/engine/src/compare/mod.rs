//! Compares two runs: their first divergence, and their metrics side by side.
//!
//! Both runs have the same seed and user actions, so they see the same requests and faults at the same times. Their
//! messages still diverge immediately: waiting for one more replica shifts everything slightly, which teaches nothing.
//! [`DivergenceSearch`] looks for the first meaningful divergence: in a role, an outage or the outcome of a write.
//!
//! ```
//! use ha_lab_engine::compare::{DivergenceSearch, KeyEvent};
//! use ha_lab_engine::player::Session;
//! use ha_lab_engine::scenario::{parse, preset};
//! use ha_lab_sim::SimTime;
//!
//! let json = preset("async-loss").unwrap().json;
//! let sync = json.replace(r#""mode": "async""#, r#""mode": "sync""#);
//! let mut search = DivergenceSearch::new([json, &sync].map(|json| Session::of(parse(json).unwrap())));
//! search.look(SimTime::from_us(30_000_000), || false);
//!
//! // A master that waits for its standbys stops serving as soon as their links are cut.
//! let first = search.first().unwrap();
//! assert_eq!(first.of, [None, Some(KeyEvent::Down)]);
//! assert_eq!(first.at.us() / 1_000_000, 11);
//! ```

mod divergence;
mod rows;

pub use divergence::{Divergence, DivergenceSearch, KeyEvent};
pub use rows::rows_of;
pub use rows::{Metric, MetricValue, Row, side_by_side};

#[cfg(test)]
mod tests;
