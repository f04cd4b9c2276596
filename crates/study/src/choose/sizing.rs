//! Backwards: for a wanted availability, how many copies, and how fast a failover has to be.

use ha_lab_theory::SteadyState;
use ha_lab_theory::models::Succession;

use crate::predict::Rates;

/// A number of copies, and how long a failover may take with them.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Sizing {
    /// How many machines hold the data.
    pub copies: u32,
    /// A majority of them has to be up; otherwise one is enough, and somebody else decides who is master.
    pub by_majority: bool,
    /// The longest failover, from the failure until another serves, in seconds. None: however fast, it is not enough.
    pub failover_s: Option<f64>,
}

/// Fastest and slowest failover that are looked at.
const RANGE_S: (f64, f64) = (0.1, 86_400.0);

/// What each number of copies asks for. A single machine has no failover: nothing, or any.
pub fn sizings(objective: f64, rates: Rates) -> Vec<Sizing> {
    let all = [(1, false), (2, false), (3, false), (3, true), (5, true), (7, true)];
    all.map(|(copies, by_majority)| Sizing {
        copies,
        by_majority,
        failover_s: slowest(copies, by_majority, objective, rates),
    })
    .into()
}

fn slowest(copies: u32, by_majority: bool, objective: f64, rates: Rates) -> Option<f64> {
    let needed = if by_majority { copies / 2 + 1 } else { 1 };
    let is_enough = |seconds: f64| {
        let succession = Succession {
            nodes: copies,
            choose: needed,
            write: needed,
            in_sync: false,
            steps_down: by_majority,
            revives: false,
            mttf_hours: rates.mttf_us / 3.6e9,
            mttr_hours: rates.mttr_us / 3.6e9,
            takeover_seconds: seconds,
            again_seconds: seconds,
            rejoin_seconds: 0.0,
            stall: None,
        };
        SteadyState::of(&succession.chain()).availability().down <= 1.0 - objective
    };
    let (mut fast, mut slow) = RANGE_S;
    if !is_enough(fast) {
        return None;
    }
    if is_enough(slow) {
        return Some(slow);
    }
    // A thousandth is more than anybody can configure.
    while slow / fast > 1.001 {
        let middle = (slow * fast).sqrt();
        *if is_enough(middle) { &mut fast } else { &mut slow } = middle;
    }
    Some(fast)
}
