//! Where a MongoDB replica set differs from Raft: read and write concerns, and arbiters.
//!
//! With the default read concern, `local`, the primary answers reads from its own log, whatever the write concern. With
//! `w: 1`, a write that no secondary has received is rolled back after a failover. The core keeps arbiters out of
//! elections and commits. `mongodb_heartbeats` has the rules for failure detection.

use ha_lab_sim::{MachineId, Outbox};

use super::{ClientRequest, Core, Member};
use crate::ha::config::ReplicationMode;
use crate::ha::manager::config::Reads;
use crate::ha::manager::raft::Payload;
use crate::ha::manager::service::Cmd;
use crate::ha::message::{Answer, Pos};
use crate::ha::program::Program;
use crate::ha::system::Ha;

impl Member {
    #[doc(hidden)]
    pub fn is_arbiter(&self, member: MachineId) -> bool {
        matches!(&self.core, Core::Raft(core) if core.raft.config().is_arbiter(member))
    }

    pub(super) fn is_mongodb(&self) -> bool {
        self.config.runs(Program::MongoDb) && matches!(self.core, Core::Raft(_))
    }

    pub(super) fn acknowledges_early(&self) -> bool {
        self.config.cluster().is_none() && self.config.nodes.replication.mode == ReplicationMode::Async
    }

    /// Answers a read from the primary's log, or redirects it to the primary. Returns whether it did.
    pub(super) fn reads_uncommitted(&self, request: ClientRequest, out: &mut Outbox<Ha>) -> bool {
        let is_local = self.is_mongodb() && self.options().reads == Reads::Local;
        let answer = match &self.core {
            _ if self.is_arbiter(self.me) => Answer::NotMaster(self.hint()),
            Core::Raft(core) if (is_local || self.acknowledges_early()) && core.raft.is_leader() => {
                let log = core.raft.log();
                let newest = (self.state.applied + 1..=log.last().index).rev().find_map(|index| {
                    let entry = log.get(index)?;
                    let is_same_key =
                        matches!(entry.payload, Payload::Command(Cmd::Write { op, .. }) if op.key == request.key);
                    is_same_key.then_some(Pos { epoch: entry.term, index })
                });
                Answer::Done(newest.unwrap_or_else(|| self.state.version(request.key)))
            }
            // The default read preference is `primary`.
            _ if is_local && !self.config.clients.reads_anywhere => Answer::NotMaster(self.hint()),
            _ => return false,
        };
        self.answer(request, answer, out);
        true
    }
}
