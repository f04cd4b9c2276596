//! Cold spares, which are switched off until needed. Generalises `pair-cold` beyond two nodes.

use super::failover::HOUR_S;
use super::{Theory, steady_outputs};
use crate::chain::Chain;
use crate::fields::{Fields, HasFields};
use crate::limits;
use crate::outputs::Outputs;
use crate::problem::Range;

/// `k` equal nodes serve, and all of them are needed; `spares` more are off, and cannot fail. While too few are left,
/// nothing runs, and nothing fails.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ColdSpares {
    /// How many nodes serve.
    pub k: u32,
    /// The number of spares.
    pub spares: u32,
    /// Mean up time of a node that serves, in hours.
    pub mttf_hours: f64,
    /// Mean repair time of a node, in hours.
    pub mttr_hours: f64,
    /// How many nodes can be repaired at once.
    pub crews: u32,
    /// Mean time to start a spare, in seconds, during which the service is down. Instant if omitted.
    pub start_mean_seconds: Option<f64>,
}

impl HasFields for ColdSpares {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.count("k", &mut self.k, (1, limits::NODES - 1));
        visitor.count("spares", &mut self.spares, (1, limits::NODES - self.k.clamp(1, limits::NODES - 1)));
        visitor.hours("mttf_hours", &mut self.mttf_hours);
        visitor.hours("mttr_hours", &mut self.mttr_hours);
        visitor.count("crews", &mut self.crews, (1, limits::NODES));
        visitor.optional_number(
            "start_mean_seconds",
            &mut self.start_mean_seconds,
            Range::closed("seconds", limits::SECONDS),
        );
    }
}

impl Theory for ColdSpares {
    /// States count the failed nodes and record whether a spare is starting.
    fn chain(&self) -> Option<Chain> {
        let (failure_rate, repair_rate) = (1.0 / self.mttf_hours, 1.0 / self.mttr_hours);
        let start_rate = self.start_mean_seconds.map(|seconds| HOUR_S / seconds);
        // After another failure there may be no spare to start.
        let after_failure = |failed: u32| (failed + 1, start_rate.is_some() && failed < self.spares);
        let describe = |(failed, starting): (u32, bool)| {
            let name = if starting { format!("{failed}_starting") } else { failed.to_string() };
            (name, !starting && failed <= self.spares)
        };
        let next = |(failed, starting): (u32, bool)| {
            let mut arcs = Vec::new();
            let running = if failed > self.spares { 0 } else { self.k - u32::from(starting) };
            if running > 0 {
                arcs.push((after_failure(failed), f64::from(running) * failure_rate));
            }
            if let Some(start_rate) = start_rate.filter(|_| starting) {
                arcs.push(((failed, false), start_rate));
            }
            if failed > 0 {
                let still_starting = starting || start_rate.is_some() && failed > self.spares;
                arcs.push(((failed - 1, still_starting), f64::from(failed.min(self.crews)) * repair_rate));
            }
            arcs
        };
        Some(Chain::explore((0, false), describe, next))
    }

    fn outputs(&self) -> Outputs {
        steady_outputs(&self.chain().unwrap_or_default())
    }
}
