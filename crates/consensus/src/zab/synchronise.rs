//! Synchronisation: how the leader brings a follower to its history.
//!
//! | the follower's last transaction | it is sent |
//! | --- | --- |
//! | is the leader's last committed one | DIFF, with nothing |
//! | lacks no more than the newest `commitLogCount` | DIFF, and the later transactions |
//! | is beyond it: an old leader's proposal | TRUNC back to it |
//! | lacks more | SNAP, and the transactions after the snapshot |
//! | is not in the leader's history, which continued in a newer epoch | SNAP, too: as in ZooKeeper, a log is not
//!   truncated across an epoch boundary |
//!
//! The outstanding proposals follow as ordinary proposals, then NEWLEADER. From then on the follower receives every broadcast.
//! Before the leader is established, its whole history is treated as committed here: either it will commit or the leader will
//! fail.

use ha_lab_sim::MachineId;

use super::io::Outbox;
use super::leader::{LeaderPhase, Leading, LearnerPhase};
use super::log::{Record, TxnLog};
use super::message::Message;
use super::note::{Note, SyncMode};
use super::zxid::Zxid;
use super::{Core, Service, limits};

/// Chooses how to synchronise a follower whose history ends at `follower_last` up to `upto`. ZooKeeper sends transactions from its
/// on-disk log only if they are smaller than a third of a snapshot, which the lab's few keys rule out.
pub(super) fn mode<A: Service>(log: &TxnLog<A>, tail: u32, upto: Zxid, follower_last: Zxid) -> SyncMode {
    if follower_last > upto {
        SyncMode::Trunc
    } else if log.contains(follower_last) && log.place_behind(upto) - log.place_behind(follower_last) <= tail {
        SyncMode::Diff
    } else {
        SyncMode::Snap
    }
}

impl Leading {
    /// Sends a follower the leader's history, followed by NEWLEADER.
    pub(super) fn synchronise<A: Service>(
        &mut self,
        core: &Core<A>,
        id: MachineId,
        follower_last: Zxid,
        out: &mut Outbox<A>,
    ) {
        let Some(learner) = self.learners.get_mut(&id) else { return };
        let log = core.storage.history();
        let upto = if self.phase == LeaderPhase::Broadcasting { core.delivered } else { log.last() };
        let mode = mode(log, core.config.log_tail, upto, follower_last);
        out.note(Note::Synchronising { follower: id, mode, from: follower_last });
        match mode {
            SyncMode::Diff => {
                out.send(id, Message::Diff { upto });
                send_history(log, follower_last, upto, id, out);
            }
            SyncMode::Trunc => out.send(id, Message::Trunc { upto }),
            SyncMode::Snap => {
                let snapshot = log.snapshot().clone();
                let from = snapshot.zxid;
                out.send(id, Message::Snap { snapshot, upto });
                send_history(log, from, upto, id, out);
            }
        }
        for record in log.after(upto) {
            out.send(id, Message::Propose(record.clone()));
        }
        out.send(id, Message::NewLeader { epoch: self.epoch });
        learner.phase = LearnerPhase::Synchronising;
        learner.acked = upto;
        learner.awaited_ack = log.last();
    }
}

fn send_history<A: Service>(log: &TxnLog<A>, from: Zxid, upto: Zxid, to: MachineId, out: &mut Outbox<A>) {
    let records: Vec<Record<A>> = log.after(from).take_while(|record| record.zxid <= upto).cloned().collect();
    for batch in records.chunks(limits::HISTORY_BATCH) {
        out.send(to, Message::History(batch.into()));
    }
}
