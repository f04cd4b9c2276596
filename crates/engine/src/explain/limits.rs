//! Every limit of looking ahead.

use crate::sim::Micros;

/// How far it looks at least, if nothing settles before.
pub const HORIZON_US: Micros = 60_000_000;
/// How far it looks at most, where somebody is known to take long.
pub const FAR_US: Micros = 7_200_000_000;
/// Time after such a moment that is still looked at.
pub const BEYOND_US: Micros = 10_000_000;
/// Most events of one look: a second of a browser's time at most, spread over many frames.
pub const EVENTS: u64 = 1_000_000;
/// Most turns that are remembered.
pub const TURNS: usize = 256;
/// Time between two looks at the service.
pub const STEP_US: Micros = 50_000;
/// All has settled if nothing is under way for so long, after every timer has run out or been set anew.
pub const SETTLED_US: Micros = 1_000_000;
