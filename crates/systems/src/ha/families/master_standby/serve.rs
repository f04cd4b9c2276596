//! Client requests, health checks, backups, and the failures of a node that still responds.

use std::rc::Rc;

use ha_lab_sim::{LocalTime, MachineId, Outbox};

use super::replication::WaitingRead;
use super::{DataNode, State};
use crate::ha::GrayFailure;
use crate::ha::config::{ReplicationMode, Router};
use crate::ha::limits::may_wait;
use crate::ha::message::{Answer, Message, Op, OpKind, RequestId, Timer};
use crate::ha::note::{Note, StepDown};
use crate::ha::parts::durable::Write;
use crate::ha::parts::log::Log;
use crate::ha::parts::voter::AfterSync;
use crate::ha::products::hooks;
use crate::ha::system::Ha;

/// The heartbeat rounds within which a running standby connects to a new master.
const LINK_ROUNDS: u32 = 2;

impl DataNode {
    #[expect(clippy::too_many_arguments, reason = "the fields of the message")]
    pub(super) fn request(
        &mut self,
        now: LocalTime,
        from: MachineId,
        id: RequestId,
        attempt: u8,
        op: Op,
        epoch: u32,
        out: &mut Outbox<Ha>,
    ) {
        let answer = match self.gray.trouble {
            _ if self.config.router == Router::Vip
                && !self.has_address()
                && !self.reads_here(id, op)
                && id.direct_node().is_none() =>
            {
                return;
            }
            _ if self.refuses_clients() => Some(Answer::NotMaster(None)),
            GrayFailure::Hangs => return,
            GrayFailure::Fails => Some(Answer::Failed),
            GrayFailure::None => self.try_request(now, from, id, attempt, op, epoch, out),
        };
        if let Some(answer) = answer {
            let epoch = self.master_epoch();
            out.stream(from, Message::Response { id, attempt, answer, epoch });
        }
    }

    /// Whether clients send `op` directly to this node rather than to the master's address.
    fn reads_here(&self, id: RequestId, op: Op) -> bool {
        let is_spread = self.config.spreads_reads();
        op.kind == OpKind::Read && (is_spread || id.direct_node().is_some() && self.config.serves_direct_reads())
    }

    /// Returns the answer to a request, or `None` if the request has to wait.
    #[expect(clippy::too_many_arguments, reason = "the fields of the message")]
    fn try_request(
        &mut self,
        now: LocalTime,
        from: MachineId,
        id: RequestId,
        attempt: u8,
        op: Op,
        epoch: u32,
        out: &mut Outbox<Ha>,
    ) -> Option<Answer> {
        if let Some(own_epoch) = self.as_master().map(|master| master.epoch) {
            if self.config.nodes.fencing.epochs && epoch > own_epoch {
                // The client has seen a newer master.
                self.election.newest_epoch = self.election.newest_epoch.max(epoch);
                self.step_down(now, StepDown::NewerEpoch, out);
            } else if !self.holds_lease(now) {
                self.lease_timer(now, out);
            }
        }
        let State::Master(master) = &self.state else { return Some(self.answer_as_standby(id, op, out)) };
        if self.poisoned {
            return Some(Answer::Failed);
        }
        if !self.holds_lease(now) {
            return Some(Answer::NotMaster(None));
        }
        if op.kind == OpKind::Read {
            return self.read(WaitingRead { key: op.key, id, attempt, from }, out);
        }
        if master.switching_to.is_some() || self.shutdown.stopping {
            return Some(Answer::NotMaster(None));
        }
        if self.cannot_write() || master.short_of_standbys {
            return Some(Answer::Failed);
        }
        if !may_wait(id, master.waiting.iter().map(|write| write.id), out) {
            return Some(Answer::Failed);
        }
        if attempt > 0 && self.is_managed() && self.on_client_retry(from, id, attempt, out) {
            return None;
        }
        self.propose_write(now, from, id, attempt, op, out);
        None
    }

    /// Serves a read. A new master doesn't know which inherited writes are committed. If the replication mode
    /// guarantees that a value once read is never lost, reads of those writes wait for the master's first own entry, as
    /// in Raft (Ongaro §6.4). Asynchronous replication gives no such guarantee, so the master returns what it has.
    fn read(&mut self, read: WaitingRead, out: &mut Outbox<Ha>) -> Option<Answer> {
        let version = hooks::read(self, read.id, read.key, out);
        let is_synchronous = self.config.nodes.replication.mode != ReplicationMode::Async && self.storage().is_none();
        let (committed, has_agent) = (self.committed, hooks::agent_sets_standbys(self));
        match &mut self.state {
            State::Master(master) if is_synchronous && !master.degraded && version.index > committed => {
                // The probes' key nearly always has such a write, and the users' keys rarely do. Without a standby, it is
                // never committed, and the probes' timeouts would close the users' connections.
                // With fewer reads, blocked writes close them anyway.
                let mostly_reads = self.config.clients.read_permille > 500;
                let skips_wait = has_agent || mostly_reads && master.round > LINK_ROUNDS;
                if read.id.is_probe && skips_wait && !master.peers.iter().any(|peer| peer.linked) {
                    return Some(Answer::Done(self.log.version(read.key, committed)));
                }
                if !may_wait(read.id, master.reads.iter().map(|read| read.id), out) {
                    return Some(Answer::Failed);
                }
                master.reads.push(read);
                None
            }
            _ => Some(Answer::Done(version)),
        }
    }

    fn answer_as_standby(&mut self, id: RequestId, op: Op, out: &mut Outbox<Ha>) -> Answer {
        if (self.reads_here(id, op) || hooks::is_demoted(self) && op.kind == OpKind::Read)
            && self.state == State::Standby
            && self.voter.remembers
        {
            if self.poisoned {
                return Answer::Failed;
            }
            return Answer::Done(hooks::read(self, id, op.key, out));
        }
        // A program may follow a dead node for ever.
        Answer::NotMaster(
            self.voter.master.filter(|master| *master != self.me && !self.voter.suspects && self.script.is_none()),
        )
    }

    /// Returns the epoch of the newest known master. An epoch in which this node has only voted has no master yet.
    fn master_epoch(&self) -> u32 {
        self.as_master().map_or(self.voter.master_epoch, |master| master.epoch)
    }

    /// Whether a request would succeed now.
    pub(in crate::ha) fn is_healthy(&self) -> bool {
        self.gray.trouble == GrayFailure::None && !self.poisoned && !self.cannot_write()
    }

    pub(super) fn check(&mut self, from: MachineId, round: u32, deep: bool, out: &mut Outbox<Ha>) {
        if self.refuses_clients() && !self.is_managed() {
            return out.datagram(from, Message::CheckReply { round, master: false, epoch: 0, well: false });
        }
        if deep && self.gray.trouble == GrayFailure::Hangs {
            return; // a deep check hangs like a request
        }
        let master =
            matches!(&self.state, State::Master(master) if master.switching_to.is_none()) && self.is_allowed_to_serve();
        let healthy = (!deep || self.is_healthy()) && !hooks::fails_checks(self);
        let epoch = self.master_epoch();
        out.datagram(from, Message::CheckReply { round, master, epoch, well: healthy });
    }

    // ---- backups -------------------------------------------------------------------------------------

    pub(super) fn schedule_backup(&self, out: &mut Outbox<Ha>) {
        if let Some(backup) = self.config.nodes.backup {
            out.set_timer(Timer::Backup, backup.every_us, backup.every_us);
        }
    }

    pub(super) fn take_backup(&mut self, out: &mut Outbox<Ha>) {
        self.schedule_backup(out);
        let upto = self.committed.min(self.applied_index()).max(self.log.base_index());
        if !self.poisoned && self.voter.remembers && upto > 0 {
            let snapshot = Rc::new(self.log.snapshot(upto));
            self.disk.backup = Some(Rc::clone(&snapshot));
            out.note(Note::BackedUp { pos: snapshot.pos });
            self.disk.pending.persist(Write::Backup(snapshot), AfterSync::Log(0), out);
        }
    }

    /// Restores the last good backup on the operator's command. Later writes are lost.
    pub(super) fn restore(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let (Some(snapshot), Some(backup)) = (self.disk.backup.clone(), self.config.nodes.backup) else { return };
        let was_master = self.as_master().is_some();
        self.step_down(now, StepDown::Restore, out);
        if was_master {
            // Keep sending heartbeats, so that the standbys wait instead of failing over.
            self.voter.master = Some(self.me);
            out.set_timer(Timer::Heartbeat, 0, 0);
        }
        out.cancel_timer(Timer::Silence);
        out.cancel_timer(Timer::Canvass);
        out.note(Note::Restoring { pos: snapshot.pos, takes_us: backup.restore_us });
        out.set_timer(Timer::Restore, backup.restore_us, backup.restore_us);
        self.state = State::Restoring(snapshot, 0);
    }

    pub(super) fn restored(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let State::Restoring(snapshot, _) = &self.state else { return };
        let snapshot = Rc::clone(snapshot);
        let has_address = self.has_address();
        self.apply_all(out);
        self.log = Log::from_snapshot((*snapshot).clone());
        self.disk.pending.truncate_log(0);
        self.disk.synced = 0;
        // Writes after the backup are gone and no longer committed. The new log starts at the backup.
        self.committed = self.log.last_index();
        self.poisoned = false;
        self.disk.pending.persist(Write::Replace(snapshot), AfterSync::Log(self.log.last_index()), out);
        self.renew_epoch(now, has_address, out);
    }
}
