//! A pair whose failover takes time, during which the service is down.
//!
//! States: `UU` both up, `FO` failing over (the master is down, the standby is not serving yet), `U1` one serves and the other is
//! in repair, `DD` both down. A master repaired during the failover resumes its role ("resume"), and a standby failure during it
//! leaves both down. The textbook approximation ignores this race and is slightly pessimistic.

use super::{Theory, steady_outputs, summary};
use crate::chain::{Chain, State};
use crate::fields::{Fields, HasFields};
use crate::outputs::{Outputs, YEAR_HOURS};
use crate::problem::Range;
use crate::steady::SteadyState;
use crate::{decimal, limits};

/// Seconds of an hour.
pub const HOUR_S: f64 = 3_600.0;

/// Indices of the states in which failovers start and run.
pub(super) const UU: State = 0;
const FO: State = 1;

/// Adds the textbook approximation U ≈ (mean failover outage) / (MTTF + MTTR) + u² and its relative error.
pub(super) fn with_approximation(
    outputs: Outputs,
    mean_outage_hours: f64,
    mttf_hours: f64,
    mttr_hours: f64,
    exact: f64,
) -> Outputs {
    let cycle = mttf_hours + mttr_hours;
    let unavailability = mean_outage_hours / cycle + (mttr_hours / cycle) * (mttr_hours / cycle);
    outputs
        .number("classroom_approx_unavailability", unavailability)
        .number("classroom_approx_rel_error", (unavailability - exact) / exact)
}

/// Whether a failed master can come back while its standby is still being promoted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum DuringFailover {
    /// Its repair goes on, and if it is back first it serves again.
    #[default]
    Resume,
    /// Its repair begins when the failover is over.
    NoRepair,
}

/// A pair with an exponential failover delay that always succeeds.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Failover {
    /// Mean up time of a node that serves, in hours.
    pub mttf_hours: f64,
    /// Mean repair time of a node, in hours.
    pub mttr_hours: f64,
    /// Mean time from the failure of the master until the standby serves, in seconds.
    pub failover_mean_seconds: f64,
    /// How many nodes can be repaired at once.
    pub crews: u32,
    /// Whether the failed master is repaired during the failover.
    pub during: DuringFailover,
    /// Failure rate of the standby divided by the master's; 1 by default.
    pub dormancy_factor: Option<f64>,
    /// Mean time to restart the service on the first repaired node after both were down; instant by default.
    pub restart_mean_seconds: Option<f64>,
}

impl HasFields for Failover {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.hours("mttf_hours", &mut self.mttf_hours);
        visitor.hours("mttr_hours", &mut self.mttr_hours);
        visitor.seconds("failover_mean_seconds", &mut self.failover_mean_seconds);
        visitor.only("coverage", 1.0);
        visitor.count("crews", &mut self.crews, (1, 2));
        let words = [("resume", DuringFailover::Resume), ("norepair", DuringFailover::NoRepair)];
        visitor.word("repair_during_failover", &mut self.during, false, &words);
        visitor.optional_number("dormancy_factor", &mut self.dormancy_factor, Range::closed("", (0.0, 1.0)));
        let seconds = Range::closed("seconds", limits::SECONDS);
        visitor.optional_number("restart_mean_seconds", &mut self.restart_mean_seconds, seconds);
    }
}

impl Theory for Failover {
    fn chain(&self) -> Option<Chain> {
        let (failure_rate, repair_rate) = (1.0 / self.mttf_hours, 1.0 / self.mttr_hours);
        let standby_failure_rate = self.dormancy_factor.unwrap_or(1.0) * failure_rate;
        let mut chain = Chain::new();
        let [uu, fo, u1, dd] = [chain.up("UU"), chain.down("FO"), chain.up("U1"), chain.down("DD")];
        chain.arc(uu, fo, failure_rate);
        chain.arc(uu, u1, standby_failure_rate);
        chain.arc(fo, u1, HOUR_S / self.failover_mean_seconds);
        chain.arc(fo, dd, standby_failure_rate);
        if self.during == DuringFailover::Resume {
            chain.arc(fo, uu, repair_rate);
        }
        chain.arc(u1, uu, repair_rate);
        chain.arc(u1, dd, failure_rate);
        let repairs = f64::from(self.crews) * repair_rate;
        if let Some(restart_s) = self.restart_mean_seconds {
            let restart = chain.down("RS");
            chain.arc(dd, restart, repairs);
            chain.arc(restart, u1, HOUR_S / restart_s);
            chain.arc(restart, dd, failure_rate);
            chain.arc(restart, uu, repair_rate);
        } else {
            chain.arc(dd, u1, repairs);
        }
        Some(chain)
    }

    fn outputs(&self) -> Outputs {
        let chain = self.chain().unwrap_or_default();
        let steady = SteadyState::of(&chain);
        let failover_hours = self.failover_mean_seconds / HOUR_S;
        let outputs = summary(&chain, &steady)
            .number("failovers_started_per_year_365d", YEAR_HOURS * steady.probability(UU) / self.mttf_hours)
            .number("failovers_completed_per_year_365d", YEAR_HOURS * steady.probability(FO) / failover_hours);
        let is_basic = self.dormancy_factor.is_none_or(|factor| factor >= 1.0) && self.restart_mean_seconds.is_none();
        if !is_basic || self.during == DuringFailover::NoRepair {
            return outputs;
        }
        with_approximation(outputs, failover_hours, self.mttf_hours, self.mttr_hours, steady.availability().down)
    }
}

/// A failover in two exponential stages: detection, then promotion.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct TwoStage {
    /// Mean up time of a node, in hours.
    pub mttf_hours: f64,
    /// Mean repair time of a node, in hours.
    pub mttr_hours: f64,
    /// Mean time until the failure is noticed, in seconds.
    pub detect_mean_seconds: f64,
    /// Mean time from there until the standby serves, in seconds.
    pub promote_mean_seconds: f64,
    /// How many nodes can be repaired at once.
    pub crews: u32,
}

impl HasFields for TwoStage {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.hours("mttf_hours", &mut self.mttf_hours);
        visitor.hours("mttr_hours", &mut self.mttr_hours);
        visitor.seconds("detect_mean_seconds", &mut self.detect_mean_seconds);
        visitor.seconds("promote_mean_seconds", &mut self.promote_mean_seconds);
        visitor.only("coverage", 1.0);
        visitor.count("crews", &mut self.crews, (1, 2));
    }
}

impl Theory for TwoStage {
    fn chain(&self) -> Option<Chain> {
        let (failure_rate, repair_rate) = (1.0 / self.mttf_hours, 1.0 / self.mttr_hours);
        let mut chain = Chain::new();
        let [both_up, detecting, one_up] = [chain.up("UU"), chain.down("DE"), chain.up("U1")];
        let [promoting, both_down] = [chain.down("FO"), chain.down("DD")];
        chain.arc(both_up, detecting, failure_rate);
        chain.arc(both_up, one_up, failure_rate);
        chain.arc(detecting, promoting, HOUR_S / self.detect_mean_seconds);
        chain.arc(promoting, one_up, HOUR_S / self.promote_mean_seconds);
        for stage in [detecting, promoting] {
            chain.arc(stage, both_down, failure_rate);
            chain.arc(stage, both_up, repair_rate);
        }
        chain.arc(one_up, both_up, repair_rate);
        chain.arc(one_up, both_down, failure_rate);
        chain.arc(both_down, one_up, f64::from(self.crews) * repair_rate);
        Some(chain)
    }

    fn outputs(&self) -> Outputs {
        let chain = self.chain().unwrap_or_default();
        let steady = SteadyState::of(&chain);
        summary(&chain, &steady)
            .number("failovers_started_per_year_365d", YEAR_HOURS * steady.probability(UU) / self.mttf_hours)
    }
}

/// A non-exponential failover delay.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Delay {
    /// A constant delay.
    Constant {
        /// In seconds.
        failover_seconds: f64,
    },
    /// Heartbeat detection, which takes timeout − U(0, period), followed by the promotion.
    Heartbeat {
        /// The heartbeat's period, in seconds.
        heartbeat_seconds: f64,
        /// The heartbeat timeout, in seconds.
        timeout_seconds: f64,
        /// The constant promotion time, in seconds.
        promote_seconds: f64,
    },
}

impl Delay {
    /// Returns the probability that no event of this rate per second occurs during the delay, and its complement.
    fn survives(self, per_second: f64) -> (f64, f64) {
        match self {
            Self::Constant { failover_seconds } => {
                let x = per_second * failover_seconds;
                (libm::exp(-x), -libm::expm1(-x))
            }
            Self::Heartbeat { heartbeat_seconds, timeout_seconds, promote_seconds } => {
                let (fixed, spread) = (timeout_seconds - heartbeat_seconds + promote_seconds, heartbeat_seconds);
                let fixed_survives = libm::exp(-per_second * fixed);
                let in_spread = decimal::mean_decayed(per_second * spread);
                let interrupted = -libm::expm1(-per_second * fixed) + fixed_survives * in_spread;
                (fixed_survives * (1.0 - in_spread), interrupted)
            }
        }
    }
}

/// A pair with a non-exponential failover delay: a semi-Markov process. The steady state depends only on the mean time in `FO`
/// and its exit probabilities, so a Markov chain that matches these gives the same result.
#[derive(Clone, Debug, PartialEq)]
pub struct TimedFailover {
    /// Mean up time of a node, in hours.
    pub mttf_hours: f64,
    /// Mean repair time of a node, in hours.
    pub mttr_hours: f64,
    /// How long the failover takes.
    pub delay: Delay,
    /// How many nodes can be repaired at once.
    pub crews: u32,
}

impl TimedFailover {
    /// Creates a model with a constant delay and all times zero.
    pub fn constant() -> Self {
        Self { mttf_hours: 0.0, mttr_hours: 0.0, delay: Delay::Constant { failover_seconds: 0.0 }, crews: 0 }
    }

    /// Creates a model with heartbeat detection and all times zero.
    pub fn heartbeat() -> Self {
        let delay = Delay::Heartbeat { heartbeat_seconds: 0.0, timeout_seconds: 0.0, promote_seconds: 0.0 };
        Self { delay, ..Self::constant() }
    }
}

impl Default for TimedFailover {
    fn default() -> Self {
        Self::constant()
    }
}

impl HasFields for TimedFailover {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.hours("mttf_hours", &mut self.mttf_hours);
        visitor.hours("mttr_hours", &mut self.mttr_hours);
        match &mut self.delay {
            Delay::Constant { failover_seconds } => visitor.seconds("failover_seconds_constant", failover_seconds),
            Delay::Heartbeat { heartbeat_seconds, timeout_seconds, promote_seconds } => {
                visitor.seconds("timeout_seconds", timeout_seconds);
                visitor.seconds("heartbeat_seconds", heartbeat_seconds);
                visitor.seconds("promote_seconds", promote_seconds);
                visitor.not_above("heartbeat_seconds", *heartbeat_seconds, "timeout_seconds", *timeout_seconds);
            }
        }
        visitor.count("crews", &mut self.crews, (1, 2));
    }
}

impl Theory for TimedFailover {
    fn outputs(&self) -> Outputs {
        let (failure_rate, repair_rate) = (1.0 / self.mttf_hours, 1.0 / self.mttr_hours);
        let (survives, interrupted) = self.delay.survives((failure_rate + repair_rate) / HOUR_S);
        let mut chain = Chain::new();
        let [uu, fo, u1, dd] = [chain.up("UU"), chain.down("FO"), chain.up("U1"), chain.down("DD")];
        chain.arc(uu, fo, failure_rate);
        chain.arc(uu, u1, failure_rate);
        // Match the odds of completing against being interrupted, which happens at the sum of the two rates.
        chain.arc(fo, u1, (failure_rate + repair_rate) * survives / interrupted);
        chain.arc(fo, dd, failure_rate);
        chain.arc(fo, uu, repair_rate);
        chain.arc(u1, uu, repair_rate);
        chain.arc(u1, dd, failure_rate);
        chain.arc(dd, u1, f64::from(self.crews) * repair_rate);
        let steady = SteadyState::of(&chain);
        let mut outputs = steady_outputs(&chain);
        outputs.0.retain(|(name, _)| {
            matches!(
                &**name,
                "availability" | "unavailability" | "downtime_minutes_per_year_365d" | "state_probabilities"
            )
        });
        outputs.number("failovers_started_per_year_365d", YEAR_HOURS * steady.probability(UU) / self.mttf_hours)
    }
}
