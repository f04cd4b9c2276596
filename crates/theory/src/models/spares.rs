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
    fn fields(&mut self, at: &mut Fields) {
        at.count("k", &mut self.k, (1, limits::NODES - 1));
        at.count("spares", &mut self.spares, (1, limits::NODES - self.k.clamp(1, limits::NODES - 1)));
        at.hours("mttf_hours", &mut self.mttf_hours);
        at.hours("mttr_hours", &mut self.mttr_hours);
        at.count("crews", &mut self.crews, (1, limits::NODES));
        at.optional_number(
            "start_mean_seconds",
            &mut self.start_mean_seconds,
            Range::closed("seconds", limits::SECONDS),
        );
    }
}

impl Theory for ColdSpares {
    /// States count the failed nodes and record whether a spare is starting.
    fn chain(&self) -> Option<Chain> {
        let (fails, repair) = (1.0 / self.mttf_hours, 1.0 / self.mttr_hours);
        let starts = self.start_mean_seconds.map(|seconds| HOUR_S / seconds);
        // With one more broken there may be no spare to start.
        let one_more = |broken: u32| (broken + 1, starts.is_some() && broken < self.spares);
        let describe = |(broken, starting): (u32, bool)| {
            let name = if starting { format!("{broken}_starting") } else { broken.to_string() };
            (name, !starting && broken <= self.spares)
        };
        let next = |(broken, starting): (u32, bool)| {
            let mut arcs = Vec::new();
            let runs = if broken > self.spares { 0 } else { self.k - u32::from(starting) };
            if runs > 0 {
                arcs.push((one_more(broken), f64::from(runs) * fails));
            }
            if let Some(starts) = starts.filter(|_| starting) {
                arcs.push(((broken, false), starts));
            }
            if broken > 0 {
                let waits = starting || starts.is_some() && broken > self.spares;
                arcs.push(((broken - 1, waits), f64::from(broken.min(self.crews)) * repair));
            }
            arcs
        };
        Some(Chain::explore((0, false), describe, next))
    }

    fn outputs(&self) -> Outputs {
        steady_outputs(&self.chain().unwrap_or_default())
    }
}
