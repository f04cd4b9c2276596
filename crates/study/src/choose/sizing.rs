//! Sizing for an availability target: how many replicas it takes, and how fast failover has to be.

use ha_lab_theory::SteadyState;
use ha_lab_theory::models::Succession;

use crate::predict::Rates;

/// A number of replicas, and the longest failover with which they meet the target.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Sizing {
    /// The number of machines that hold the data.
    pub copies: u32,
    /// Whether a majority must be up. Otherwise one is enough, and an external system chooses the master.
    pub by_majority: bool,
    /// The longest acceptable failover in seconds, or `None` if no failover is fast enough.
    pub failover_s: Option<f64>,
}

/// The range of failover times that is searched, in seconds.
const RANGE_S: (f64, f64) = (0.1, 86_400.0);

/// Returns the longest acceptable failover for each common number of replicas. A single machine has no failover, so it
/// meets the target either with any failover time or with none.
pub fn sizings(objective: f64, rates: Rates) -> Vec<Sizing> {
    let all = [(1, false), (2, false), (3, false), (3, true), (5, true), (7, true)];
    all.map(|(copies, by_majority)| Sizing {
        copies,
        by_majority,
        failover_s: longest_failover_s(copies, by_majority, objective, rates),
    })
    .into()
}

fn longest_failover_s(copies: u32, by_majority: bool, objective: f64, rates: Rates) -> Option<f64> {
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
    // Bisect to 0.1%, which is finer than any real setting.
    while slow / fast > 1.001 {
        let middle = (slow * fast).sqrt();
        *if is_enough(middle) { &mut fast } else { &mut slow } = middle;
    }
    Some(fast)
}
