//! An orderly stop (SIGTERM) of a data node, and how the other nodes react to it.
//!
//! A master stops taking writes, waits until its connected standbys have its whole log, steps down and announces that. The
//! standbys then start the failover without waiting for a timeout, a lease or a fencing device. A master no longer waits
//! for a standby that has announced its stop, as far as its replication mode allows.
//!
//! That is the generic rule. The modules in `products` say what Redis, MySQL, PostgreSQL and Kafka wait for instead.
//!
//! The announcement only saves time: a node that misses it treats the stop as a crash.

use ha_lab_sim::{LocalTime, MachineId, Micros, Outbox};

use super::{DataNode, State};
use crate::ha::config::{Fallback, ReplicationMode};
use crate::ha::message::{Message, Timer};
use crate::ha::note::{Note, StepDown};
use crate::ha::own_value;
use crate::ha::products::hooks;
use crate::ha::system::Ha;

/// The progress of a node's own stop, and which other nodes have stopped.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(in crate::ha) struct Shutdown {
    /// Whether this node is shutting down and rejecting writes.
    pub stopping: bool,
    /// When it exits whatever its standbys have, if its product has such a limit.
    pub deadline: LocalTime,
    /// Bit *i*: data node *i* is known to be off, because it announced a stop or was fenced.
    pub absent: u8,
}

impl DataNode {
    /// Handles the command to stop.
    pub(super) fn stop(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        if !std::mem::replace(&mut self.shutdown.stopping, true) && !hooks::begins_stop(self, now, out) {
            let limit = self.silence_limit_us() + self.extra_wait_us();
            out.set_timer(Timer::Shutdown, limit, limit);
        }
    }

    /// Exits if a stop has timed out, or has nothing left to wait for.
    pub(super) fn exit_if_stopped(&mut self, now: LocalTime, has_timed_out: bool, out: &mut Outbox<Ha>) {
        // Under a manager the worker exits, after it has given up its lease. A program is told first.
        if !self.shutdown.stopping || self.is_managed() || self.script.is_some() {
            return;
        }
        let is_over = has_timed_out || hooks::may_exit(self).unwrap_or_else(|| self.is_flushed());
        if is_over && !hooks::delays_exit(self, has_timed_out, out) {
            self.announce_stop(now, StepDown::Stopped, out);
            out.exit();
        }
    }

    /// Stops taking writes.
    pub(in crate::ha) fn begin_stop(&mut self) {
        self.shutdown.stopping = true;
    }

    /// Whether this node is shutting down.
    pub(in crate::ha) fn is_stopping(&self) -> bool {
        self.shutdown.stopping
    }

    /// Whether this node is shutting down, and has ended its clients' sessions. The others serve reads until they exit.
    pub fn refuses_clients(&self) -> bool {
        self.shutdown.stopping && hooks::stop_ends_sessions(self)
    }

    /// Returns how much longer than usual a stop or switchover may wait, because the user's write is being delayed.
    pub(in crate::ha) fn extra_wait_us(&self) -> Micros {
        if self.delays_replication() { own_value::DELAY_US } else { 0 }
    }

    /// Whether every write is answered, and has reached every connected standby.
    pub(in crate::ha) fn is_flushed(&self) -> bool {
        let Some(master) = self.as_master() else { return true };
        let is_behind = |peer: &super::Peer| peer.linked && peer.has < self.log.last_index();
        master.waiting.is_empty() && (self.storage().is_some() || !master.peers.iter().any(is_behind))
    }

    /// Steps down if this node is master, and tells the nodes that would otherwise wait for it.
    pub(in crate::ha) fn announce_stop(&mut self, now: LocalTime, why: StepDown, out: &mut Outbox<Ha>) {
        let is_unannounced = hooks::stops_unannounced(self, now);
        let mastership = self.as_master().map(|master| (master.epoch, master.peers.clone()));
        self.step_down(now, why, out);
        if is_unannounced {
            return;
        }
        if let Some((epoch, peers)) = mastership {
            for voter in self.other_voters() {
                // On the replication connection it arrives after the last entry.
                if self.config.layout.data_index(voter).is_some_and(|index| peers[index].linked) {
                    out.stream(voter, Message::Stopping { epoch });
                } else {
                    out.datagram(voter, Message::Stopping { epoch });
                }
            }
        } else if let Some(master) = self.voter.master.filter(|_| self.standby.linked && self.state == State::Standby) {
            out.stream(master, Message::Stopping { epoch: 0 });
        }
    }

    /// Handles another data node's stop announcement.
    pub(super) fn peer_stops(&mut self, now: LocalTime, from: MachineId, epoch: u32, out: &mut Outbox<Ha>) {
        let Some(index) = self.config.layout.data_index(from) else { return };
        match &mut self.state {
            State::Master(master) if epoch == 0 => {
                master.peers[index].linked = false;
                master.joining &= !(1 << index);
                master.shot |= 1 << index;
                self.shutdown.absent |= 1 << index;
                self.exclude_absent(now, out);
            }
            State::Standby if self.voter.master_stops(&self.config, from, epoch, out) => {
                self.shutdown.absent |= 1 << index;
                self.abort_resync();
                hooks::master_stopped(self, index);
                self.start_failover(now, out);
            }
            _ => {}
        }
    }

    /// Records that the fencing device has powered off these data nodes (a bit set).
    pub(super) fn mark_fenced(&mut self, nodes: u8) {
        if self.config.nodes.fencing.stonith.is_some_and(|stonith| stonith.exclude_fenced) {
            self.shutdown.absent |= nodes;
        }
    }

    /// Stops waiting for absent standbys at once, instead of after the replication timeout.
    pub(super) fn exclude_absent(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let (absent, is_managed) = (self.shutdown.absent, self.is_managed());
        if absent == 0 || hooks::updates_in_sync_set(self, now, out) {
            return;
        }
        let replication = self.config.nodes.replication;
        let may_be_alone = replication.fallback != Fallback::Strict;
        let Some(master) = self.as_master() else { return };
        let has_quorum = self.confirmations(master).is_met_by(|standby| absent >> standby & 1 == 0);
        let State::Master(master) = &mut self.state else { return };
        match replication.mode {
            ReplicationMode::SemiSync { standbys: needed } if may_be_alone && !master.degraded && !has_quorum => {
                master.degraded = true;
                out.note(Note::Degraded { on: true, needed });
                self.commit(now, out);
            }
            // A manager shrinks the in-sync set itself when the lease is revoked.
            ReplicationMode::Sync if !is_managed => {
                let members = master.proposed.map_or(master.in_sync, |(set, _)| set).members;
                let kept = members & !absent;
                if kept != members && self.config.write_quorum().accepts_in_sync_set(kept) {
                    self.propose_in_sync(now, kept, out);
                }
            }
            _ => {}
        }
    }
}
