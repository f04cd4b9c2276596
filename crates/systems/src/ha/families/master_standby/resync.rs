//! Full resync from the master, when copying takes time: `pg_basebackup`, MySQL's clone.
//!
//! A node whose disk was wiped, or whose log has diverged from the master's, needs a full copy. Until the copy is
//! complete, even across restarts, it confirms no writes and does not run for election. It still votes, based on its
//! old log. If the master fails or is replaced meanwhile, the copy starts over.

use ha_lab_sim::{MachineId, Outbox};

use super::{DataNode, State};
use crate::ha::limits::LOG_TAIL;
use crate::ha::message::{Message, Snapshot, Timer};
use crate::ha::note::Note;
use crate::ha::parts::durable::Write;
use crate::ha::parts::voter::AfterSync;
use crate::ha::system::Ha;

/// The progress of a full resync.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Rebuild {
    /// No resync is needed.
    #[default]
    None,
    /// The local data is unusable, and no master is sending a copy.
    Needed,
    /// The copy is in progress.
    UnderWay,
    /// The copy has arrived. The master's next message completes the resync.
    Done,
}

impl DataNode {
    /// Starts a full resync if necessary. Returns true while it is in progress, when other data from the master is
    /// useless.
    pub(super) fn resync_if_needed(&mut self, master: MachineId, out: &mut Outbox<Ha>) -> bool {
        let copy_us = self.config.nodes.copy_us;
        if copy_us == 0 || self.standby.rebuild == Rebuild::Done {
            return false;
        }
        if self.standby.rebuild == Rebuild::None {
            self.disk.pending.persist(Write::Outdated(true), AfterSync::Log(0), out);
        }
        if self.standby.rebuild != Rebuild::UnderWay {
            self.standby.rebuild = Rebuild::UnderWay;
            out.note(Note::Copying { from: master, takes_us: copy_us });
            out.set_timer(Timer::Restore, copy_us, copy_us);
        }
        true
    }

    /// Whether the master would still have the entries that this node lacks, if probes hadn't filled its log.
    pub(super) fn is_within_retention(&self, snapshot: &Snapshot) -> bool {
        let last = self.log.last();
        let missing = (snapshot.pos.index - snapshot.probes).saturating_sub(self.log.writes_until(last.index));
        !self.is_outdated() && last.epoch == snapshot.pos.epoch && (missing as usize) < LOG_TAIL
    }

    /// Finishes copying the data as of the start of the resync. Normal replication sends the rest.
    pub(super) fn resync_copied(&mut self, out: &mut Outbox<Ha>) {
        if let (Rebuild::UnderWay, State::Standby, Some(master)) =
            (self.standby.rebuild, &self.state, self.voter.master)
        {
            self.standby.rebuild = Rebuild::Done;
            let epoch = self.voter.master_epoch;
            out.stream(master, Message::Follow { epoch, last: self.log.last(), base: self.log.base_index() });
        }
    }

    /// Aborts the resync because its source has failed or is no longer master.
    pub(in crate::ha) fn abort_resync(&mut self) {
        if self.standby.rebuild != Rebuild::None {
            self.standby.rebuild = Rebuild::Needed;
        }
    }

    /// Marks the data as usable: it was copied from the master, or this node is master now.
    pub(super) fn end_resync(&mut self, out: &mut Outbox<Ha>) {
        if std::mem::take(&mut self.standby.rebuild) != Rebuild::None {
            self.disk.pending.persist(Write::Outdated(false), AfterSync::Log(0), out);
        }
    }

    /// Whether a full resync is in progress.
    pub fn is_copying(&self) -> bool {
        self.standby.rebuild == Rebuild::UnderWay
    }

    /// Whether the node is unusable until it completes a full resync.
    pub fn is_outdated(&self) -> bool {
        self.standby.rebuild != Rebuild::None
    }
}
