//! Where a MongoDB replica set differs from Raft: write concern `w: 1`, and arbiters.
//!
//! With `w: 1`, the primary serves as soon as it is elected, and answers from its own log. A write that no secondary has
//! received is rolled back after a failover. The core keeps arbiters out of elections and commits.

use ha_lab_sim::{MachineId, Outbox};

use super::{ClientRequest, Core, Member};
use crate::ha::config::ReplicationMode;
use crate::ha::manager::raft::Payload;
use crate::ha::manager::service::Cmd;
use crate::ha::message::{Answer, Pos};
use crate::ha::system::Ha;

impl Member {
    #[doc(hidden)]
    pub fn is_arbiter(&self, member: MachineId) -> bool {
        matches!(&self.core, Core::Raft(core) if core.raft.config().is_arbiter(member))
    }

    pub(super) fn acknowledges_early(&self) -> bool {
        self.config.cluster().is_none() && self.config.nodes.replication.mode == ReplicationMode::Async
    }

    /// Answers a read at an arbiter, or at a primary with `w: 1`. Returns whether it did.
    pub(super) fn reads_uncommitted(&self, request: ClientRequest, out: &mut Outbox<Ha>) -> bool {
        let answer = match &self.core {
            _ if self.is_arbiter(self.me) => Answer::NotMaster(self.hint()),
            Core::Raft(core) if self.acknowledges_early() && core.raft.is_leader() => {
                let log = core.raft.log();
                let newest = (self.state.applied + 1..=log.last().index).rev().find_map(|index| {
                    let entry = log.get(index)?;
                    let is_same_key =
                        matches!(entry.payload, Payload::Command(Cmd::Write { op, .. }) if op.key == request.key);
                    is_same_key.then_some(Pos { epoch: entry.term, index })
                });
                Answer::Done(newest.unwrap_or_else(|| self.state.version(request.key)))
            }
            _ => return false,
        };
        self.answer(request, answer, out);
        true
    }
}
