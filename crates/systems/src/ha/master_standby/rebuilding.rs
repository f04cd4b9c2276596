//! Copying all data from the master, where that takes its time: `pg_basebackup`, MySQL's clone.
//!
//! A node whose disk was wiped, or whose log has parted from the master's, begins anew with a whole copy. Until that is there
//! it confirms no write and does not stand for election, also after a restart. It still votes, by the log that it had. When the
//! master is lost meanwhile, or replaced, the copy begins again.

use super::{DataNode, State};
use crate::ha::durable::Write;
use crate::ha::message::{Message, Timer};
use crate::ha::note::Note;
use crate::ha::system::Ha;
use crate::ha::voter::Safe;
use crate::sim::{MachineId, Outbox};

/// How far a whole copy is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Rebuild {
    /// None is needed.
    #[default]
    None,
    /// Its data are of no use, and nobody sends others.
    Needed,
    /// It is under way.
    UnderWay,
    /// It is there. What the master sends next completes it.
    Done,
}

impl DataNode {
    /// The master's data are needed as a whole: true while they are on their way, and what else it sends is of no use.
    pub(super) fn rebuilds(&mut self, master: MachineId, out: &mut Outbox<Ha>) -> bool {
        let takes_us = self.config.nodes.copy_us;
        if takes_us == 0 || self.rebuild == Rebuild::Done {
            return false;
        }
        if self.rebuild == Rebuild::None {
            self.pending.persist(Write::Outdated(true), Safe::Log(0), out);
        }
        if self.rebuild != Rebuild::UnderWay {
            self.rebuild = Rebuild::UnderWay;
            out.note(Note::Copying { from: master, takes_us });
            out.set_timer(Timer::Restore, takes_us, takes_us);
        }
        true
    }

    /// Everything is copied, as it was when that began. The rest comes as to any other standby.
    pub(super) fn rebuilt(&mut self, out: &mut Outbox<Ha>) {
        if let (Rebuild::UnderWay, State::Standby, Some(master)) = (self.rebuild, &self.state, self.voter.master) {
            self.rebuild = Rebuild::Done;
            let epoch = self.voter.master_epoch;
            out.stream(master, Message::Follow { epoch, last: self.log.last(), base: self.log.base_index() });
        }
    }

    /// The master that it copies from is gone, or not the master any more.
    pub(super) fn interrupt_rebuild(&mut self) {
        if self.rebuild != Rebuild::None {
            self.rebuild = Rebuild::Needed;
        }
    }

    /// Its data are good: the master's, or its own because it is master now.
    pub(super) fn end_rebuild(&mut self, out: &mut Outbox<Ha>) {
        if std::mem::take(&mut self.rebuild) != Rebuild::None {
            self.pending.persist(Write::Outdated(false), Safe::Log(0), out);
        }
    }

    /// Whether the master's data are on their way.
    pub fn is_copying(&self) -> bool {
        self.rebuild == Rebuild::UnderWay
    }

    /// Whether all data have to be copied before it is of use.
    pub fn is_outdated(&self) -> bool {
        self.rebuild != Rebuild::None
    }
}
