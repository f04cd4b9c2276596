//! A managed cluster: several nodes hold the data, and one serves under a lease from a quorum-based manager.
//!
//! The lease duration is a trade-off. When the serving node fails, the next one must wait for the lease to expire; when the
//! manager is unavailable, the serving node continues only until it expires. A short lease fails over quickly but turns brief
//! manager outages into downtime; a long one does neither.
//!
//! States are (data nodes up, their phase, members up, whether the manager has a leader). Phases: `L` one serves, `E` a failed
//! node's lease is expiring, `R` one is being promoted with no lease outstanding, `N` all data nodes are down.

use super::failover::HOUR_S;
use super::{Theory, steady_outputs};
use crate::chain::Chain;
use crate::fields::{Fields, HasFields};
use crate::limits;
use crate::outputs::Outputs;

/// Data nodes and the manager that grants one of them the lease to serve.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ManagedCluster {
    /// How many nodes hold the data.
    pub copies: u32,
    /// How many members the manager has; a majority of them must be up.
    pub members: u32,
    /// Mean up time of a machine, in hours.
    pub mttf_hours: f64,
    /// Mean repair time of a machine, in hours; there is a crew for each.
    pub mttr_hours: f64,
    /// Mean time that a lease lasts after the last keep-alive, in seconds.
    pub lease_mean_seconds: f64,
    /// Mean time from a lease's expiry until the next data node serves, in seconds.
    pub promotion_mean_seconds: f64,
    /// Mean length of an election in the manager, in seconds.
    pub election_mean_seconds: f64,
}

/// The phase of the data nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum NodesPhase {
    /// A node serves.
    Serving,
    /// The failed node's lease is expiring, and then another node is promoted.
    FailingOver,
    /// No lease is outstanding, so a node acquires one and is promoted.
    Promoting,
    /// All are down.
    AllDown,
}

/// A state of the chain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct ClusterState {
    phase: NodesPhase,
    data_nodes: u32,
    members: u32,
    has_leader: bool,
}

impl ClusterState {
    fn name(self) -> String {
        let phase = match self.phase {
            NodesPhase::Serving => 'L',
            NodesPhase::FailingOver => 'E',
            NodesPhase::Promoting => 'R',
            NodesPhase::AllDown => 'N',
        };
        let manager = if self.has_leader { 'L' } else { 'N' };
        format!("({}, '{phase}', {}, '{manager}')", self.data_nodes, self.members)
    }
}

impl ManagedCluster {
    fn majority(&self) -> u32 {
        self.members / 2 + 1
    }

    /// Returns a state's successors and their rates per hour.
    fn next(&self, state: ClusterState) -> Vec<(ClusterState, f64)> {
        let mut next = self.next_of_manager(state);
        let (failure_rate, repair_rate) = (1.0 / self.mttf_hours, 1.0 / self.mttr_hours);
        let ClusterState { phase, data_nodes, .. } = state;
        let with = |phase: NodesPhase, data_nodes: u32| ClusterState {
            phase: if data_nodes == 0 { NodesPhase::AllDown } else { phase },
            data_nodes,
            ..state
        };
        if phase == NodesPhase::Serving {
            next.push((with(NodesPhase::FailingOver, data_nodes - 1), failure_rate));
        }
        let others = if phase == NodesPhase::Serving { data_nodes - 1 } else { data_nodes };
        if others > 0 {
            next.push((with(phase, data_nodes - 1), f64::from(others) * failure_rate));
        }
        if data_nodes < self.copies {
            let after = if phase == NodesPhase::AllDown { NodesPhase::Promoting } else { phase };
            next.push((with(after, data_nodes + 1), f64::from(self.copies - data_nodes) * repair_rate));
        }
        // Only the manager gives leases, and only it renews them.
        let duration_s = match phase {
            NodesPhase::FailingOver => self.lease_mean_seconds + self.promotion_mean_seconds,
            NodesPhase::Promoting => self.promotion_mean_seconds,
            NodesPhase::Serving | NodesPhase::AllDown => self.lease_mean_seconds,
        };
        match (phase, state.has_leader) {
            (NodesPhase::FailingOver | NodesPhase::Promoting, true) => {
                next.push((with(NodesPhase::Serving, data_nodes), HOUR_S / duration_s));
            }
            (NodesPhase::Serving, false) => next.push((with(NodesPhase::Promoting, data_nodes), HOUR_S / duration_s)),
            _ => {}
        }
        next
    }

    fn next_of_manager(&self, state: ClusterState) -> Vec<(ClusterState, f64)> {
        let (failure_rate, repair_rate) = (1.0 / self.mttf_hours, 1.0 / self.mttr_hours);
        let ClusterState { members, has_leader, .. } = state;
        let with = |members: u32, has_leader: bool| ClusterState {
            members,
            has_leader: has_leader && members >= self.majority(),
            ..state
        };
        let mut next = Vec::new();
        if has_leader {
            next.push((with(members - 1, false), failure_rate));
        }
        let others = if has_leader { members - 1 } else { members };
        if others > 0 {
            next.push((with(members - 1, has_leader), f64::from(others) * failure_rate));
        }
        if members < self.members {
            next.push((with(members + 1, has_leader), f64::from(self.members - members) * repair_rate));
        }
        if !has_leader && members >= self.majority() {
            next.push((with(members, true), HOUR_S / self.election_mean_seconds));
        }
        next
    }
}

impl HasFields for ManagedCluster {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.count("copies", &mut self.copies, (1, limits::MANAGED));
        visitor.count("members", &mut self.members, (1, limits::MANAGED));
        visitor.hours("mttf_hours", &mut self.mttf_hours);
        visitor.hours("mttr_hours", &mut self.mttr_hours);
        visitor.seconds("lease_mean_seconds", &mut self.lease_mean_seconds);
        visitor.seconds("promotion_mean_seconds", &mut self.promotion_mean_seconds);
        visitor.seconds("election_mean_seconds", &mut self.election_mean_seconds);
    }
}

impl Theory for ManagedCluster {
    fn chain(&self) -> Option<Chain> {
        let first = ClusterState {
            phase: NodesPhase::Serving,
            data_nodes: self.copies,
            members: self.members,
            has_leader: true,
        };
        let describe = |state: ClusterState| (state.name(), state.phase == NodesPhase::Serving);
        Some(Chain::explore(first, describe, |state| self.next(state)))
    }

    fn outputs(&self) -> Outputs {
        steady_outputs(&self.chain().unwrap_or_default())
    }
}

#[cfg(test)]
mod tests {
    use super::super::super::steady::SteadyState;
    use super::super::{IdenticalNodes, KOfN, QuorumLeader};
    use super::*;

    fn cluster() -> ManagedCluster {
        ManagedCluster {
            copies: 3,
            members: 3,
            mttf_hours: 1_000.0,
            mttr_hours: 10.0,
            lease_mean_seconds: 10.0,
            promotion_mean_seconds: 2.0,
            election_mean_seconds: 1.0,
        }
    }

    fn unavailability_of(theory: &impl Theory) -> f64 {
        SteadyState::of(&theory.chain().expect("a chain")).availability().down
    }

    #[test]
    fn endless_leases_block_failover_and_instant_ones_depend_on_the_manager() {
        let (years, at_once) = (1e9, 1e-6);
        let forever = ManagedCluster { lease_mean_seconds: years, ..cluster() };
        let unavailability = unavailability_of(&forever);
        // An endless lease also blocks takeover for years.
        assert!(unavailability > 0.5, "{unavailability}");
        // A lease that expires at once makes the service depend on the manager at all times.
        let steady = ManagedCluster { copies: 3, members: 1, lease_mean_seconds: 30.0, ..cluster() };
        let quick = ManagedCluster { promotion_mean_seconds: at_once, lease_mean_seconds: at_once, ..steady };
        let manager_alone = KOfN::Alike(IdenticalNodes {
            n: 1,
            k: 1,
            mttf_hours: 1_000.0,
            mttr_hours: 10.0,
            crews: 1,
            failures_while_down: true,
        });
        // With one member and no lease time, the service is down as much as the manager.
        assert!(
            (unavailability_of(&quick) / unavailability_of(&manager_alone) - 1.0).abs() < 1e-3,
            "{}",
            unavailability_of(&quick)
        );
    }

    #[test]
    fn with_a_reliable_manager_it_matches_a_leader_election() {
        // Seven members lose their majority once in a thousand years, so only the data nodes matter.
        let ours = ManagedCluster { members: 7, mttr_hours: 1.0, lease_mean_seconds: 30.0, ..cluster() };
        let data_nodes =
            QuorumLeader { n: 3, k: 1, mttf_hours: 1_000.0, mttr_hours: 1.0, election_mean_seconds: 32.0, crews: 3 };
        let (ours, data_nodes) = (unavailability_of(&ours), unavailability_of(&data_nodes));
        assert!((ours / data_nodes - 1.0).abs() < 0.01, "{ours} {data_nodes}");
    }

    /// With one-minute promotions, a manager election that outlasts the lease costs more downtime than its own duration.
    #[test]
    fn lease_duration_has_an_optimum() {
        let at = |lease_mean_seconds: f64| {
            let slow =
                ManagedCluster { promotion_mean_seconds: 60.0, election_mean_seconds: 20.0, members: 5, ..cluster() };
            unavailability_of(&ManagedCluster { lease_mean_seconds, ..slow })
        };
        let (short, optimal, long) = (at(0.01), at(20.0), at(3_600.0));
        assert!(short > 1.1 * optimal && long > 10.0 * optimal, "{short} {optimal} {long}");
    }
}
