//! Connects a standby to the node that its program follows, whatever their epochs are.

use std::rc::Rc;

use ha_lab_sim::{LocalTime, MachineId, Micros, Outbox};

use super::super::{DataNode, State};
use crate::ha::Ha;
use crate::ha::message::{Message, Pos};
use crate::ha::note::Note;
use crate::ha::script::{self, TICK_US};

impl DataNode {
    /// Accepts entries only from this node, or from none.
    pub(super) fn set_source(&mut self, source: Option<MachineId>, out: &mut Outbox<Ha>) {
        (self.voter.master, self.voter.master_epoch, self.voter.suspects) = (source, 0, false);
        self.request_entries(out);
    }

    fn request_entries(&mut self, out: &mut Outbox<Ha>) {
        if let Some(source) = self.voter.master.filter(|_| !self.shutdown.stopping) {
            self.program().waited_ticks = 0;
            let (epoch, last, base) = (self.voter.master_epoch, self.log.last(), self.log.base_index());
            out.stream(source, Message::Follow { epoch, last, base, needs_log: false });
        }
    }

    /// Returns how long replication may be idle before it counts as broken.
    pub(super) fn idle_limit_us(&self) -> Micros {
        10 * TICK_US + 2 * self.config.vote_round_trip_us
    }

    pub(super) fn reconnect_if_idle(&mut self, out: &mut Outbox<Ha>) {
        let is_idle = self.program().waited_ticks * TICK_US > self.idle_limit_us();
        if let Some(source) = self.voter.master.filter(|_| is_idle && self.state == State::Standby) {
            out.time_out_if_stalled(source);
            self.request_entries(out);
        }
    }

    pub(super) fn invite_standbys(&mut self, out: &mut Outbox<Ha>) {
        for node in self.config.layout.data.clone() {
            if node != self.me {
                self.send_labels(node, false, out);
            }
        }
    }

    fn send_labels(&mut self, to: MachineId, is_reply: bool, out: &mut Outbox<Ha>) {
        let (epoch, labels) = (self.voter.epoch, Rc::clone(&self.program().labels));
        out.stream(to, Message::Script(Box::new(script::Message::Labels { epoch, labels, is_reply })));
    }

    pub(super) fn on_labels(
        &mut self,
        master: MachineId,
        epoch: u32,
        labels: &[(u32, u32)],
        is_reply: bool,
        out: &mut Outbox<Ha>,
    ) {
        self.election.newest_epoch = self.election.newest_epoch.max(epoch);
        if self.voter.master != Some(master) || self.voter.master_epoch == epoch {
            return;
        }
        self.program().add_labels(labels, out);
        (self.voter.master_epoch, self.standby.caught_up) = (epoch, false);
        // A wrong program may have committed entries that this master lacks.
        (self.standby.matched, self.committed) = (self.log.base_index(), self.log.base_index());
        out.note(Note::Follows { master, epoch });
        if !is_reply {
            self.request_entries(out);
        }
    }

    /// Returns whether a message needs no further handling.
    pub(super) fn handles_replication(
        &mut self,
        now: LocalTime,
        from: MachineId,
        body: &Message,
        out: &mut Outbox<Ha>,
    ) -> bool {
        match *body {
            Message::Follow { last, base, .. } if self.as_master().is_some() => {
                self.send_labels(from, true, out);
                self.follow(now, from, self.voter.epoch, last, base, out);
            }
            // The epoch 0 tells the sender to stop.
            Message::Append { epoch, .. } | Message::Copy { epoch, .. }
                if (self.voter.master, self.voter.master_epoch) != (Some(from), epoch) =>
            {
                if self.voter.master != Some(from) {
                    out.stream(from, Message::AppendRefused { epoch: 0, last: Pos::default(), base: 0 });
                }
            }
            Message::Append { epoch, before, ref entries, committed } => {
                self.append(now, from, epoch, before, entries, committed, out);
                self.notice_caught_up(Pos { epoch, index: committed }, out);
                if !self.shutdown.stopping {
                    self.program().waited_ticks = 0;
                }
            }
            Message::AppendRefused { epoch: 0, .. } => {
                if let (State::Master(master), Some(index)) = (&mut self.state, self.config.layout.data_index(from)) {
                    master.peers[index].linked = false;
                }
            }
            _ => return false,
        }
        true
    }
}
