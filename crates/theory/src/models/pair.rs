//! Two redundant nodes with instant, perfect failover: the upper bound on what redundancy can give.

use super::single::Single;
use super::{Theory, steady_outputs, up_and_down};
use crate::chain::Chain;
use crate::fields::{Fields, HasFields};
use crate::outputs::Outputs;
use crate::problem::Range;

/// The kind of standby.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Standby {
    /// Runs and fails at the same rate as the master.
    #[default]
    Hot,
    /// Fails less often than the master.
    Warm,
    /// Switched off, and cannot fail.
    Cold,
}

/// Two identical nodes with exponential times. With r = MTTR/MTTF, α = `dormancy_factor` and one crew: A = (1 + (1+α)r)
/// / (1 + (1+α)r + (1+α)r²).
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Pair {
    /// The kind of standby.
    pub standby: Standby,
    /// Mean up time of a node that serves, in hours.
    pub mttf_hours: f64,
    /// Mean repair time of a node, in hours.
    pub mttr_hours: f64,
    /// Failure rate of the standby divided by the master's: 1 hot, 0 cold; given for warm ones only.
    pub dormancy_factor: f64,
    /// How many nodes can be repaired at once.
    pub crews: u32,
}

impl Pair {
    /// Creates a pair with all times zero.
    pub fn with(standby: Standby) -> Self {
        Self { standby, dormancy_factor: if standby == Standby::Hot { 1.0 } else { 0.0 }, ..Self::default() }
    }
}

impl HasFields for Pair {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.hours("mttf_hours", &mut self.mttf_hours);
        visitor.hours("mttr_hours", &mut self.mttr_hours);
        visitor.count("crews", &mut self.crews, (1, 2));
        match self.standby {
            Standby::Hot => visitor.only("dormancy_factor", 1.0),
            Standby::Cold => visitor.only("dormancy_factor", 0.0),
            Standby::Warm => {
                visitor.number("dormancy_factor", &mut self.dormancy_factor, Range::closed("", (0.0, 1.0)));
            }
        }
    }
}

impl Theory for Pair {
    /// States count the nodes that are down.
    fn chain(&self) -> Option<Chain> {
        let (failure_rate, repair_rate) = (1.0 / self.mttf_hours, 1.0 / self.mttr_hours);
        let mut chain = Chain::new();
        let [none_down, one_down, both_down] = [chain.up("0"), chain.up("1"), chain.down("2")];
        chain.arc(none_down, one_down, (1.0 + self.dormancy_factor) * failure_rate);
        chain.arc(one_down, none_down, repair_rate);
        chain.arc(one_down, both_down, failure_rate);
        chain.arc(both_down, one_down, f64::from(self.crews) * repair_rate);
        Some(chain)
    }

    fn outputs(&self) -> Outputs {
        steady_outputs(&self.chain().unwrap_or_default())
    }
}

/// Two different nodes, both running. Each has its own repair crew unless `crews` is 1, in which case repairs are first come,
/// first served.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct UnequalPair {
    /// The master.
    pub master: Single,
    /// The standby.
    pub slave: Single,
    /// How many nodes can be repaired at once. If omitted, the closed form 1 − U·U is used.
    pub crews: Option<u32>,
}

impl HasFields for UnequalPair {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.part("master", &mut self.master);
        visitor.part("slave", &mut self.slave);
        visitor.optional_count("crews", &mut self.crews, (1, 2));
        visitor.word("discipline", &mut (), false, &[("FCFS", ())]);
    }
}

impl Theory for UnequalPair {
    fn chain(&self) -> Option<Chain> {
        let [master_failure, slave_failure] = [1.0 / self.master.mttf_hours, 1.0 / self.slave.mttf_hours];
        let [master_repair, slave_repair] = [1.0 / self.master.mttr_hours, 1.0 / self.slave.mttr_hours];
        let mut chain = Chain::new();
        let [both_up, slave, master] = [chain.up("MS"), chain.up("S"), chain.up("M")];
        chain.arc(both_up, slave, master_failure);
        chain.arc(both_up, master, slave_failure);
        chain.arc(slave, both_up, master_repair);
        chain.arc(master, both_up, slave_repair);
        if self.crews == Some(1) {
            let [m_first, s_first] = [chain.down("DD_m_first"), chain.down("DD_s_first")];
            chain.arc(slave, m_first, slave_failure);
            chain.arc(master, s_first, master_failure);
            chain.arc(m_first, master, master_repair);
            chain.arc(s_first, slave, slave_repair);
        } else {
            let both_down = chain.down("DD");
            chain.arc(slave, both_down, slave_failure);
            chain.arc(master, both_down, master_failure);
            chain.arc(both_down, master, master_repair);
            chain.arc(both_down, slave, slave_repair);
        }
        Some(chain)
    }

    fn outputs(&self) -> Outputs {
        if self.crews.is_some() {
            return steady_outputs(&self.chain().unwrap_or_default());
        }
        // The nodes are independent, so an outage lasts until the first repair.
        let availability = self.master.availability().or(self.slave.availability());
        up_and_down(availability, availability.down * (1.0 / self.master.mttr_hours + 1.0 / self.slave.mttr_hours))
    }
}
