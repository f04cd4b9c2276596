//! Pairs with imperfect failover: imperfect coverage, undetected standby failures and failback.

use super::failover::{HOUR_S, UU, with_approximation};
use super::{Theory, steady_outputs, summary};
use crate::chain::Chain;
use crate::decimal;
use crate::fields::{Fields, HasFields};
use crate::outputs::{Outputs, YEAR_HOURS};
use crate::steady::SteadyState;

/// A failover that succeeds automatically with probability `coverage`, and otherwise waits for an operator (`UC`). All delays are
/// exponential. The failed node's repair runs meanwhile and ends the outage if it finishes first.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Coverage {
    /// Mean up time of a node, in hours.
    pub mttf_hours: f64,
    /// Mean repair time of a node, in hours.
    pub mttr_hours: f64,
    /// Mean length of an automatic failover, in seconds.
    pub failover_mean_seconds: f64,
    /// Probability that the automatic failover works.
    pub coverage: f64,
    /// Mean length of a manual failover, in seconds.
    pub manual_failover_mean_seconds: f64,
    /// How many nodes can be repaired at once.
    pub crews: u32,
}

impl HasFields for Coverage {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.hours("mttf_hours", &mut self.mttf_hours);
        visitor.hours("mttr_hours", &mut self.mttr_hours);
        visitor.seconds("failover_mean_seconds", &mut self.failover_mean_seconds);
        visitor.probability("coverage", &mut self.coverage);
        visitor.seconds("manual_failover_mean_seconds", &mut self.manual_failover_mean_seconds);
        visitor.count("crews", &mut self.crews, (1, 2));
    }
}

impl Theory for Coverage {
    fn chain(&self) -> Option<Chain> {
        let (failure_rate, repair_rate) = (1.0 / self.mttf_hours, 1.0 / self.mttr_hours);
        let mut chain = Chain::new();
        let [both_up, automatic, one_up] = [chain.up("UU"), chain.down("FO"), chain.up("U1")];
        let [manual, both_down] = [chain.down("UC"), chain.down("DD")];
        chain.arc(both_up, automatic, self.coverage * failure_rate);
        chain.arc(both_up, one_up, failure_rate);
        chain.arc(both_up, manual, decimal::complement(self.coverage) * failure_rate);
        chain.arc(automatic, one_up, HOUR_S / self.failover_mean_seconds);
        chain.arc(manual, one_up, HOUR_S / self.manual_failover_mean_seconds);
        for waiting in [automatic, manual] {
            chain.arc(waiting, both_down, failure_rate);
            chain.arc(waiting, both_up, repair_rate);
        }
        chain.arc(one_up, both_up, repair_rate);
        chain.arc(one_up, both_down, failure_rate);
        chain.arc(both_down, one_up, f64::from(self.crews) * repair_rate);
        Some(chain)
    }

    fn outputs(&self) -> Outputs {
        let chain = self.chain().unwrap_or_default();
        let steady = SteadyState::of(&chain);
        let started = self.coverage * steady.probability(UU) / self.mttf_hours;
        let completed = steady.probability(1) * HOUR_S / self.failover_mean_seconds;
        let outputs = summary(&chain, &steady)
            .number("failovers_started_per_year_365d", YEAR_HOURS * started)
            .number("failovers_completed_per_year_365d", YEAR_HOURS * completed);
        let uncovered = decimal::complement(self.coverage);
        let outage_s = self.coverage * self.failover_mean_seconds + uncovered * self.manual_failover_mean_seconds;
        with_approximation(outputs, outage_s / HOUR_S, self.mttf_hours, self.mttr_hours, steady.availability().down)
    }
}

/// The two processors of the textbooks (Trivedi, *Probability and Statistics with Reliability, Queuing, and Computer
/// Science Applications*, chapter 8): a failure that is not covered takes both down for a reboot, in which nothing fails.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct TwoProcessors {
    /// Mean up time of a processor, in hours.
    pub mttf_hours: f64,
    /// Mean repair time of a processor, in hours.
    pub mttr_hours: f64,
    /// Probability that a failure is covered.
    pub coverage: f64,
    /// Mean length of a reboot, in hours.
    pub reboot_mean_hours: f64,
    /// How many processors can be repaired at once.
    pub crews: u32,
}

impl HasFields for TwoProcessors {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.hours("mttf_hours", &mut self.mttf_hours);
        visitor.hours("mttr_hours", &mut self.mttr_hours);
        visitor.probability("coverage", &mut self.coverage);
        visitor.hours("reboot_mean_hours", &mut self.reboot_mean_hours);
        visitor.count("crews", &mut self.crews, (1, 2));
    }
}

impl Theory for TwoProcessors {
    fn chain(&self) -> Option<Chain> {
        let (failure_rate, repair_rate) = (1.0 / self.mttf_hours, 1.0 / self.mttr_hours);
        let mut chain = Chain::new();
        let [both_up, one_up, reboot, both_down] = [chain.up("2"), chain.up("1"), chain.down("1c"), chain.down("0")];
        chain.arc(both_up, one_up, 2.0 * self.coverage * failure_rate);
        chain.arc(both_up, reboot, 2.0 * decimal::complement(self.coverage) * failure_rate);
        chain.arc(reboot, one_up, 1.0 / self.reboot_mean_hours);
        chain.arc(one_up, both_up, repair_rate);
        chain.arc(one_up, both_down, failure_rate);
        chain.arc(both_down, one_up, f64::from(self.crews) * repair_rate);
        Some(chain)
    }

    fn outputs(&self) -> Outputs {
        steady_outputs(&self.chain().unwrap_or_default())
    }
}

/// A standby that fails undetected (`UL`) until a test, or a failover that needs it (`DL`), reveals the failure.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct LatentFailure {
    /// Mean up time of a node, in hours.
    pub mttf_hours: f64,
    /// Mean repair time of a node, in hours.
    pub mttr_hours: f64,
    /// Mean length of a failover, also of one that fails, in seconds.
    pub failover_mean_seconds: f64,
    /// Mean time from the standby's failure until a test finds it, in hours.
    pub standby_test_mean_hours: f64,
    /// How many nodes can be repaired at once.
    pub crews: u32,
}

impl HasFields for LatentFailure {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.hours("mttf_hours", &mut self.mttf_hours);
        visitor.hours("mttr_hours", &mut self.mttr_hours);
        visitor.seconds("failover_mean_seconds", &mut self.failover_mean_seconds);
        visitor.hours("standby_test_mean_hours", &mut self.standby_test_mean_hours);
        visitor.count("crews", &mut self.crews, (1, 2));
    }
}

impl Theory for LatentFailure {
    fn chain(&self) -> Option<Chain> {
        let (failure_rate, repair_rate) = (1.0 / self.mttf_hours, 1.0 / self.mttr_hours);
        let failover = HOUR_S / self.failover_mean_seconds;
        let mut chain = Chain::new();
        let [both_up, failing_over, latent] = [chain.up("UU"), chain.down("FO"), chain.up("UL")];
        let [one_up, failed_failover, both_down] = [chain.up("U1"), chain.down("DL"), chain.down("DD")];
        chain.arc(both_up, failing_over, failure_rate);
        chain.arc(both_up, latent, failure_rate);
        chain.arc(latent, one_up, 1.0 / self.standby_test_mean_hours);
        chain.arc(latent, failed_failover, failure_rate);
        chain.arc(failed_failover, both_down, failover);
        chain.arc(failed_failover, latent, repair_rate);
        chain.arc(failing_over, one_up, failover);
        chain.arc(failing_over, failed_failover, failure_rate);
        chain.arc(failing_over, both_up, repair_rate);
        chain.arc(one_up, both_up, repair_rate);
        chain.arc(one_up, both_down, failure_rate);
        chain.arc(both_down, one_up, f64::from(self.crews) * repair_rate);
        Some(chain)
    }

    fn outputs(&self) -> Outputs {
        let chain = self.chain().unwrap_or_default();
        let steady = SteadyState::of(&chain);
        let per_year = |state| YEAR_HOURS * steady.probability(state) * HOUR_S / self.failover_mean_seconds;
        summary(&chain, &steady)
            .number("failed_failovers_per_year_365d", per_year(4))
            .number("failovers_completed_per_year_365d", per_year(1))
    }
}

/// A pair that fails back to its preferred master after repair, which costs a second, planned outage. States name the serving
/// node first: `MS` master with standby, `SM` the reverse, `M1` and `S1` alone, `FO` and `FO2` failing over to the standby and to
/// the master, `FB` failing back. Two repair crews.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Failback {
    /// Mean up time of a node, in hours.
    pub mttf_hours: f64,
    /// Mean repair time of a node, in hours.
    pub mttr_hours: f64,
    /// Mean length of a failover, in seconds.
    pub failover_mean_seconds: f64,
    /// Mean time from the repair until the failback starts, in hours.
    pub failback_wait_mean_hours: f64,
    /// Mean length of a failback, in seconds.
    pub failback_mean_seconds: f64,
}

impl HasFields for Failback {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.hours("mttf_hours", &mut self.mttf_hours);
        visitor.hours("mttr_hours", &mut self.mttr_hours);
        visitor.seconds("failover_mean_seconds", &mut self.failover_mean_seconds);
        visitor.hours("failback_wait_mean_hours", &mut self.failback_wait_mean_hours);
        visitor.seconds("failback_mean_seconds", &mut self.failback_mean_seconds);
        // With one crew the repair order would matter, and the states do not record it.
        visitor.count("crews", &mut 2, (2, 2));
    }
}

impl Failback {
    /// The index of `SM`: the standby serves, and the repaired master waits for failback.
    const WAITING: usize = 5;
}

impl Theory for Failback {
    fn chain(&self) -> Option<Chain> {
        let (failure_rate, repair_rate) = (1.0 / self.mttf_hours, 1.0 / self.mttr_hours);
        let (failover, failback) = (HOUR_S / self.failover_mean_seconds, HOUR_S / self.failback_mean_seconds);
        let mut chain = Chain::new();
        let [ms, to_standby, m_alone, s_alone] = [chain.up("MS"), chain.down("FO"), chain.up("M1"), chain.up("S1")];
        let [both_down, sm, failing_back, to_master] =
            [chain.down("DD"), chain.up("SM"), chain.down("FB"), chain.down("FO2")];
        // The same failure, failover and repair transitions apply whichever node is serving.
        for (both_up, failing_over, survivor, alone) in
            [(ms, to_standby, s_alone, m_alone), (sm, to_master, m_alone, s_alone)]
        {
            chain.arc(both_up, failing_over, failure_rate);
            chain.arc(both_up, alone, failure_rate);
            chain.arc(failing_over, survivor, failover);
            chain.arc(failing_over, both_down, failure_rate);
            chain.arc(failing_over, both_up, repair_rate);
            chain.arc(alone, both_up, repair_rate);
            chain.arc(alone, both_down, failure_rate);
            chain.arc(both_down, alone, repair_rate);
        }
        chain.arc(sm, failing_back, 1.0 / self.failback_wait_mean_hours);
        chain.arc(failing_back, ms, failback);
        chain.arc(failing_back, s_alone, failure_rate);
        chain.arc(failing_back, m_alone, failure_rate);
        Some(chain)
    }

    fn outputs(&self) -> Outputs {
        let chain = self.chain().unwrap_or_default();
        let steady = SteadyState::of(&chain);
        let started = steady.probability(Self::WAITING) / self.failback_wait_mean_hours;
        summary(&chain, &steady).number("failbacks_per_year_365d", YEAR_HOURS * started)
    }
}
