//! The situations that a caption describes.

use ha_lab_sim::{MachineId, Micros};
use ha_lab_systems::ha::pool::inspect::Load;
use ha_lab_systems::ha::shape::Decider;

use crate::explain::chain::Defect;
use crate::explain::{Belief, Condition, Reason};

/// What the system is doing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Situation {
    /// Nothing is wrong. This node is the master, and those are its standbys.
    Healthy(MachineId, Vec<MachineId>),
    /// No machine has a problem, in a system without a single master.
    Running,
    /// A machine has a wrong view of another.
    Mistaken(Belief),
    /// These two nodes can acknowledge conflicting writes.
    SplitBrain([MachineId; 2]),
    /// The only node isn't running.
    NoStandby(MachineId),
    /// Too few voters are up to elect a master.
    NoMajority {
        /// The voters that are up.
        up: usize,
        /// All voters.
        voters: usize,
    },
    /// There is no master, and no candidate yet. This is who has to choose one.
    Vacant(Decider),
    /// No node is primary, and Patroni's agents have to take the leader lock.
    LeaderRace,
    /// There is no master, and the real program's rules exclude this node and the others.
    Held(MachineId, ha_lab_systems::ha::product::Hold),
    /// These nodes are requesting votes.
    Campaign(Vec<MachineId>),
    /// This node was chosen, and waits until the old master can't write.
    Fencing(MachineId),
    /// This node was chosen, and first applies the writes that it had only received.
    Replaying {
        /// The node.
        node: MachineId,
        /// The writes that were left when it began.
        writes: u32,
        /// How long they take in all.
        takes_us: Micros,
    },
    /// This node was chosen, and is being promoted.
    Promoting(MachineId),
    /// The operator has ordered this node's promotion, without an election.
    PromotingByHand(MachineId),
    /// This node is the new master, and requests don't all reach it yet.
    Redirecting(MachineId),
    /// This node is the new master, and requests are routed to it again.
    Resuming(MachineId),
    /// This master has no lease, and is in failsafe mode. It can't reach those standbys.
    Failsafe(MachineId, Vec<MachineId>),
    /// This node has stepped down from failsafe mode, and the manager still can't choose a master.
    FailsafeEnded(MachineId),
    /// The last incident is over. Requests failed for this long in all, and this node took over, if any did.
    Recovered(Micros, Option<MachineId>),
    /// What matters most is happening in a service's tiers or zones.
    Tiers(Condition),
    /// The data system has a new master, but retries keep the app servers overloaded.
    RetryStormAfterFailover,
    /// Enough voters are up, but no side of a partition has a majority of them.
    NoSideHasMajority,
    /// Requests fail for this reason.
    Failing(Reason),
    /// These machines have this fault.
    Faulty(Defect, Vec<MachineId>),
    /// A pool's load is above its capacity.
    PoolOverloaded(Load),
}
