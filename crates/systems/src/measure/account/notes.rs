//! Updates a shard's metrics from the processes' trace notes.

use ha_lab_sim::{MachineId, SimTime, Status};

use super::super::books::{Books, Failover};
use super::super::promotions::Promotion;
use super::super::service::{READS, WRITES};
use super::Account;
use crate::ha::Part;
use crate::ha::cluster::{raft, zab};
use crate::ha::limits::SEATS;
use crate::ha::message::{OpKind, Pos, Refusal, RequestId};
use crate::ha::note::{AgentNote, Note, Outcome, StepDown};

impl Account {
    pub(in super::super) fn note(&mut self, at: SimTime, machine: MachineId, note: &Note, books: &mut Books) {
        self.now = at;
        match *note {
            Note::Issued { id, kind, key } => self.issued(at, id, kind, key),
            Note::Finished { id, kind, key, outcome, version } => {
                if id.canary {
                    let kind = canary(kind);
                    self.sites.detector(id.site, kind).finished(at, id.ordinal, outcome == Outcome::Done);
                    self.collect(id.site, kind);
                } else if kind == OpKind::Read {
                    self.read_finished(id, outcome, version);
                } else {
                    self.write_finished(id, kind, key, outcome, version, books);
                }
            }
            Note::Acknowledged { id, .. } if id.canary => {
                self.acts_as_master(at, machine);
                let by = self.data_index(machine).map_or(machine, |node| self.seats.serves_for(node));
                self.sites.detector(id.site, WRITES).acknowledged(id.ordinal, by);
            }
            Note::Acknowledged { id, pos, .. } => {
                let stale = self.acts_as_master(at, machine);
                let beside = self.data_index(machine).is_some_and(|node| self.seats.is_beside(node));
                self.history.acknowledged(machine, id, pos, (beside, stale));
            }
            Note::Routed { to, .. } | Note::Tries { node: to } => match self.parts[machine.index()] {
                Part::Proxy(_) => self.promotions.routed_by_proxy(at, to),
                Part::Balancer(balancer) => self.promotions.routed_by_balancer(at, to, balancer),
                Part::Client(site) => self.promotions.routed_by_site(at, to, site, self.sites.count()),
                _ => {}
            },
            // A pool has no failover, so detection is when the balancer takes a worker out.
            Note::Health { up: false, .. } | Note::Ejected { .. }
                if matches!(self.parts[machine.index()], Part::Balancer(_)) =>
            {
                self.promotions.noticed(at);
                self.noticed(at, books);
            }
            _ => {
                if let Some(node) = self.data_index(machine) {
                    self.data_note(at, machine, node, note, books);
                } else if let Note::Reserved { epoch, .. } = *note {
                    self.seats.reserved(at, epoch);
                }
            }
        }
    }

    /// Records a heartbeat or acknowledgement, by which a node acts as master. Returns whether it is a stale holder.
    pub(in super::super) fn acts_as_master(&mut self, at: SimTime, machine: MachineId) -> bool {
        self.now = at;
        let Some(node) = self.data_index(machine) else { return false };
        self.seats.acts_as_master(at, node);
        self.tenure.as_mut().is_some_and(|tenure| tenure.acts(node))
    }

    /// Records that the manager found a worker's lease expired. If the worker was master, this is the detection of its
    /// failure.
    pub(in super::super) fn lease_expired(&mut self, at: SimTime, by: MachineId, worker: u8, books: &mut Books) {
        if let Some(machine) = self.machine_of(worker) {
            self.missed(at, by, machine, books);
        }
    }

    /// Records that the manager or a Sentinel suspects the master of the client data.
    pub(in super::super) fn missed(&mut self, at: SimTime, by: MachineId, machine: MachineId, books: &mut Books) {
        self.now = at;
        if self.promotions.newest().is_some_and(|(master, _)| master == machine) {
            let runs = self.statuses[machine.index()] == Some(Status::Up);
            self.promotions.lease_expired(at, machine, runs && self.faults.is_well(by, machine));
            self.noticed(at, books);
        }
    }

    /// Records that a suspected master is responding again, so that the suspicion causes no promotion.
    pub(in super::super) fn found_again(&mut self, machine: MachineId) {
        self.promotions.found_again(machine);
    }

    /// Records that a worker's lease, and with it its ownership, has been revoked.
    pub(in super::super) fn lease_revoked(&mut self, worker: u8) {
        if let Some(tenure) = &mut self.tenure {
            tenure.revoked(worker.into());
        }
    }

    /// Records that the manager has assigned the shard to a worker.
    pub(in super::super) fn assigned(&mut self, worker: u8, token: u32) {
        if let Some(tenure) = &mut self.tenure {
            tenure.assigned(worker.into(), token);
        }
    }

    /// Records that a worker keeps the shard without a lease, which is not a detected failure.
    pub(in super::super) fn spared(&mut self, worker: u8, token: u32) {
        self.assigned(worker, token);
        self.promotions.spared();
    }

    /// Records that a node of the system has detected the outage.
    fn noticed(&mut self, at: SimTime, books: &mut Books) {
        self.amend(books, |incident| {
            incident.noticed.get_or_insert(at);
        });
    }

    /// Updates the shard's ownership from a note, if a manager assigns it.
    fn follow_tenure(&mut self, node: usize, note: &Note) {
        let Some(tenure) = &mut self.tenure else { return };
        match *note {
            Note::Decided { epoch, .. } | Note::BecameMaster { epoch, .. } => tenure.taken_up(node, epoch),
            Note::SteppedDown { .. } | Note::Follows { .. } => tenure.stopped(node),
            _ => {}
        }
    }

    fn data_note(&mut self, at: SimTime, machine: MachineId, node: usize, note: &Note, books: &mut Books) {
        self.follow_tenure(node, note);
        match *note {
            // A master that suspects and fences a standby is not starting a promotion.
            Note::Suspected { .. } if self.seats.is_master(node) => {}
            // Under a manager, a node's own suspicion leads to no promotion.
            Note::Suspected { .. } | Note::NoMaster { .. } if self.tenure.is_some() => {}
            Note::MasterStopped { .. } => {
                self.promotions.suspected(at, node, false);
                self.noticed(at, books);
            }
            Note::Agent(AgentNote::Crashed) => {
                self.promotions.given_up(node);
                self.seats.turns_away(at, node);
            }
            // A restart in place counts as repair. A failover begins only when the agent gives the restart up.
            Note::Agent(AgentNote::ReleasesLock) => {
                self.promotions.lease_expired(at, machine, false);
                self.noticed(at, books);
            }
            Note::Agent(AgentNote::Started) => {
                self.faults.machine_up(at, machine, false);
                self.promotions.machine_up(at, node);
            }
            Note::Suspected { master, .. } => {
                let runs = self.statuses[master.index()] == Some(Status::Up);
                self.promotions.suspected(at, node, runs && self.faults.is_well(machine, master));
                self.noticed(at, books);
            }
            Note::NoMaster { .. } => self.promotions.suspected(at, node, false),
            Note::Trusted { master } => {
                self.promotions.given_up(node);
                self.seats.trusts(at, node, master);
            }
            Note::Canvassing { epoch, .. } | Note::Voted { epoch, why: Refusal::None, .. } => {
                self.seats.promised(at, node, epoch);
            }
            Note::Decided { .. } => {
                self.promotions.decided(at, node);
                self.seats.turns_away(at, node);
            }
            Note::Fenced { by, .. } => self.promotions.fenced(at, node, by),
            Note::BecameMaster { epoch, base, .. } => self.became_master(at, machine, (node, epoch, base), books),
            Note::SteppedDown { why, .. } => {
                self.seats.stepped_down(at, node);
                if !matches!(why, StepDown::Outranked | StepDown::Restore) {
                    self.look_for_log(); // otherwise it may become master again at once
                }
            }
            Note::Follows { master, epoch } => {
                if self.has_sentinels {
                    self.undo_failover(at, machine, (master, epoch), books);
                }
                self.promotions.given_up(node);
                self.seats.follows(at, node, master, epoch);
                if !self.fences {
                    self.seats.has_data(node, true); // members of an ensemble get data as they follow
                }
                self.look_for_log();
            }
            Note::Copying { .. } => self.seats.copies(at, node, true),
            Note::CaughtUp { .. } | Note::Copied { .. } => {
                self.seats.has_data(node, true);
                self.seats.copies(at, node, false);
            }
            Note::Raft(raft::Note::BecameLeader { term, last }) => {
                let base = Pos { epoch: last.term, index: last.index };
                self.history.begun(machine, term, base, self.seats.log_of(node));
            }
            Note::Zab(zab::Note::EpochAccepted { epoch }) => self.seats.promised(at, node, epoch),
            Note::Repeated { twice, .. } => self.writes.repeated += u64::from(twice),
            Note::InSyncSet { set } => self.seats.in_sync(at, node, set),
            Note::Degraded { on, .. } => self.seats.degraded(at, node, on),
            Note::ShortOfStandbys { on } => self.seats.short_of_standbys(at, node, on),
            Note::Restoring { .. } => self.seats.turns_away(at, node),
            Note::SwitchoverBegan { to } => {
                self.promotions.switchover(at, to);
                self.seats.takes_writes(at, node, false);
            }
            Note::SwitchoverFailed { .. } => {
                self.promotions.switchover_failed();
                self.seats.takes_writes(at, node, true);
            }
            _ => {}
        }
    }

    fn became_master(
        &mut self,
        at: SimTime,
        machine: MachineId,
        (node, epoch, base): (usize, u32, Pos),
        books: &mut Books,
    ) {
        let inherited = self.seats.log_of(node);
        let replaced = self.promotions.newest().is_some_and(|(master, _)| master != machine);
        if self.has_sentinels && replaced && self.promotions.decided_at_start(node) {
            // Redis restarts in the role that it had. That makes a second master, but is no failover.
            self.promotions.given_up(node);
            self.history.begun(machine, epoch, base, inherited);
            return self.seats.became_master(at, node, epoch);
        }
        let promotion = self.promotions.became_master(at, node, machine, epoch, self.sites.count());
        if self.has_sentinels {
            self.promotions.set_newest(machine, epoch);
        }
        let lost = self.history.promoted((machine, epoch), base, inherited, self.by_epoch && !self.has_sentinels);
        self.seats.became_master(at, node, epoch);
        let lost = self.has_lost(lost);
        if epoch > 1 {
            self.record_failover(&promotion, lost, books);
        }
    }

    /// Handles a Sentinel turning the current master into a replica of an older one that is still running. This happens
    /// when the Sentinel that led a failover dies before it has told the others.
    fn undo_failover(&mut self, at: SimTime, demoted: MachineId, (to, epoch): (MachineId, u32), books: &mut Books) {
        let was_current = self.promotions.newest().is_some_and(|(master, _)| master == demoted);
        let Some(node) = self.data_index(to).filter(|node| was_current && self.seats.is_master(*node)) else { return };
        let promotion = self.promotions.became_master(at, node, to, epoch, self.sites.count());
        self.promotions.set_newest(to, epoch);
        let lost = self.history.left_to(to, epoch);
        let lost = self.has_lost(lost);
        self.record_failover(&promotion, lost, books);
    }

    /// Records a promotion as a failover, unless the same node was master before.
    fn record_failover(&self, promotion: &Promotion, lost: u64, books: &mut Books) {
        let Promotion { at, epoch, from, to, planned, .. } = *promotion;
        if from.is_none_or(|from| from == to) {
            return;
        }
        let shard = self.shard;
        books.failed_over(Failover { shard, at, epoch, from, to, planned, outage: None, lost });
        if let Some(open) = &self.open {
            let since = self.related_since(open.incident.fault_at, open.incident.started);
            books.link_failovers(shard, open.number, since, at);
        }
    }

    /// Records the writes lost by a change of the surviving log, if there was one, and returns their number.
    pub(super) fn has_lost(&mut self, by_another_log: Option<u64>) -> u64 {
        if let Some(lost) = by_another_log {
            self.worst_loss = self.worst_loss.max(self.lost_now);
            self.lost_now = lost;
        }
        by_another_log.unwrap_or(0)
    }

    /// Switches to the remaining master's log when one of two masters has stopped.
    pub(super) fn look_for_log(&mut self) {
        if let (false, Some((master, epoch))) = (self.by_epoch, self.seats.ruler()) {
            let lost = self.history.left_to(master, epoch);
            self.has_lost(lost);
        }
    }

    /// Records which data nodes (a bit set) hold the shard from now on.
    pub(in super::super) fn placed(&mut self, holders: u8) {
        for node in (0..SEATS).filter(|node| holders >> node & 1 == 0) {
            self.seats.has_data(node, false);
        }
    }

    fn issued(&mut self, at: SimTime, id: RequestId, kind: OpKind, key: u8) {
        if id.canary {
            self.sites.detector(id.site, canary(kind)).issued(at, id.ordinal);
        } else if kind != OpKind::Poison {
            self.history.issued(at, id, key);
        }
    }

    fn answered(&mut self, id: RequestId, kind: usize) {
        if let Some(issued) = self.history.issued_at(id) {
            self.responses[kind].add(self.now.since(issued));
        }
    }

    fn read_finished(&mut self, id: RequestId, outcome: Outcome, version: Pos) {
        if outcome == Outcome::Done {
            self.answered(id, READS);
            self.reads.served += 1;
            self.reads.stale += u64::from(self.history.read(id, version));
        } else {
            self.reads.failed += 1;
            self.history.forget(id);
        }
    }

    fn write_finished(
        &mut self,
        id: RequestId,
        kind: OpKind,
        key: u8,
        outcome: Outcome,
        version: Pos,
        books: &mut Books,
    ) {
        match outcome {
            Outcome::Done => self.writes.acked += 1,
            Outcome::Failed => self.writes.failed += 1,
            Outcome::Unknown => self.writes.unknown += 1,
        }
        if outcome != Outcome::Done || kind == OpKind::Poison {
            // A lost poison write doesn't count as data loss.
            self.history.forget(id);
            return;
        }
        self.answered(id, WRITES);
        self.writes.by_stale_holders += u64::from(self.history.is_by_stale_holder(id, version));
        if self.history.written(id, key, version) {
            self.lost_now += 1;
            books.lost_by(self.shard, self.history.leader());
        }
    }
}

/// Returns the index of a kind of probe.
fn canary(kind: OpKind) -> usize {
    if kind == OpKind::Read { READS } else { WRITES }
}
