//! Limits of the lookahead.

use ha_lab_sim::Micros;

/// The minimum horizon, unless the system settles earlier.
pub(crate) const HORIZON_US: Micros = 60_000_000;
/// The longest timer that can extend the horizon.
pub(crate) const LONGEST_TIMER_US: Micros = 7_200_000_000;
/// The extra time simulated after a long timer fires.
pub(crate) const AFTER_TIMER_US: Micros = 10_000_000;
/// The maximum number of events per lookahead: at most a second in a browser, spread over many frames.
pub const EVENTS: u64 = 1_000_000;
/// The maximum number of key events recorded.
pub(crate) const KEY_EVENTS: usize = 256;
/// The interval between checks of the service state.
pub const STEP_US: Micros = 50_000;
/// How long the system must stay quiet to count as settled, after every timer has fired or been reset.
pub const SETTLED_US: Micros = 1_000_000;
