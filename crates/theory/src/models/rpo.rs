//! The recovery point: the writes that asynchronous replication loses when the master fails.

use super::Theory;
use crate::fields::{Fields, HasFields};
use crate::outputs::Outputs;

/// A constant replication lag L, with writes arriving as a Poisson process at rate w. The number lost is Poisson(w·L).
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ConstantLag {
    /// How far the standby is behind, in seconds.
    pub lag_seconds: f64,
    /// Writes per second.
    pub writes_per_second: f64,
}

impl HasFields for ConstantLag {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.seconds("lag_seconds", &mut self.lag_seconds);
        visitor.per_second("writes_per_second", &mut self.writes_per_second);
    }
}

impl Theory for ConstantLag {
    fn outputs(&self) -> Outputs {
        let lost = self.writes_per_second * self.lag_seconds;
        Outputs::new()
            .number("mean_lost_writes", lost)
            .number("std_lost_writes", lost.sqrt())
            .number("prob_zero_loss", libm::exp(-lost))
    }
}

/// Log shipping in batches. A crash is uniform between two batches, so the last U(0, batch) + transfer seconds are
/// lost.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Batch {
    /// Time from one batch to the next, in seconds.
    pub batch_seconds: f64,
    /// How long a batch is on its way, in seconds.
    pub transfer_seconds: f64,
    /// Writes per second.
    pub writes_per_second: f64,
}

impl HasFields for Batch {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.seconds("batch_seconds", &mut self.batch_seconds);
        visitor.seconds("transfer_seconds", &mut self.transfer_seconds);
        visitor.per_second("writes_per_second", &mut self.writes_per_second);
    }
}

impl Theory for Batch {
    fn outputs(&self) -> Outputs {
        let mean_s = self.batch_seconds / 2.0 + self.transfer_seconds;
        Outputs::new()
            .number("mean_loss_window_seconds", mean_s)
            .number("max_loss_window_seconds", self.batch_seconds + self.transfer_seconds)
            .number("mean_lost_writes", mean_s * self.writes_per_second)
    }
}

/// An M/M/1 queue: writes arrive as a Poisson process, and the standby applies them one at a time in exponential time.
/// With ρ = w/μ, the mean backlog is ρ/(1−ρ). It is unbounded at ρ = 1, so writes must arrive more slowly than they are
/// applied.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Backlog {
    /// Writes per second.
    pub writes_per_second: f64,
    /// Writes that the standby could apply per second.
    pub apply_per_second: f64,
}

impl HasFields for Backlog {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.per_second("writes_per_second", &mut self.writes_per_second);
        visitor.per_second("apply_per_second", &mut self.apply_per_second);
        visitor.below("writes_per_second", self.writes_per_second, "apply_per_second", self.apply_per_second);
    }
}

impl Theory for Backlog {
    fn outputs(&self) -> Outputs {
        let spare = self.apply_per_second - self.writes_per_second;
        Outputs::new()
            .number("mean_backlog_writes", self.writes_per_second / spare)
            .number("prob_backlog_zero", spare / self.apply_per_second)
            .number("mean_lag_seconds", 1.0 / spare)
    }
}
