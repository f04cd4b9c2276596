//! MHA's check before a failover: every replica has to be alive (`ServerManager.pm`: `validate_num_alive_servers`).
//!
//! If one isn't, the manager exits, and only the operator can promote a replica. The pre-vote stands in for the check.
//! [`mysql`](super::mysql) has the rules that it shares with orchestrator.

use ha_lab_sim::{MachineId, Outbox};

use crate::ha::decision::{Decision, Explain as _, Reason, Role};
use crate::ha::master_standby::{Candidate, DataNode};
use crate::ha::note::Note;
use crate::ha::product::{Hold, ProductKind};
use crate::ha::system::Ha;

/// Returns a replica that hasn't answered the check.
pub(crate) fn dead_replica(server: &DataNode, candidate: &Candidate) -> Option<MachineId> {
    let master = server.voter.master.filter(|_| server.config.runs(ProductKind::Mha) && candidate.pre)?;
    let mut nodes = server.config.layout.data.iter().copied().enumerate();
    let is_awaited = |node| node != master && !server.config.layout.is_learner(node);
    nodes.find(|(index, node)| candidate.logs >> index & 1 == 0 && is_awaited(*node)).map(|(_, node)| node)
}

/// Aborts the failover if the check has ended without a replica, and returns whether it did.
pub(crate) fn aborts_failover(server: &mut DataNode, candidate: &Candidate, out: &mut Outbox<Ha>) -> bool {
    server.election.hold = dead_replica(server, candidate).map(Hold::DeadReplica);
    let Some(hold) = server.election.hold else { return false };
    out.note(Note::Held(hold));
    out.means(|| (Decision::Holds(hold), vec![Reason::Own(Role::Suspects)]));
    true
}
