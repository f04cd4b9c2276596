//! Tracks machines and faults, and the start, end and cause of the resulting outages.

use std::mem::discriminant;
use std::rc::Rc;

use ha_lab_sim::{Fault, MachineId, Micros, Origin, SimTime, Status};

use super::super::faults::FaultRef;
use super::super::limits;
use super::super::outage::{Cause, ProbeOutage, Remedy};
use super::super::phases::Phases;
use super::super::probe::{Failure, Transition};
use super::super::records::Records;
use super::super::service::{Onset, ServiceTransition};
use super::{OpenOutage, ShardRecorder};
use crate::ha::Impact;
use crate::ha::config::ReplicationMode;
use crate::ha::message::Command;
use crate::ha::{Function, Ha, Part};

impl ShardRecorder {
    pub(super) fn data_index(&self, machine: MachineId) -> Option<usize> {
        match self.parts[machine.index()] {
            Part::Data(index) => Some(index.into()),
            _ => None,
        }
    }

    /// Returns a worker's machine, by index.
    pub(super) fn machine_of(&self, worker: u8) -> Option<MachineId> {
        self.parts.iter().position(|part| *part == Part::Data(worker)).map(MachineId::from_index)
    }

    pub(in super::super) fn machine(&mut self, at: SimTime, machine: MachineId, status: Status) {
        self.now = at;
        let before = self.statuses[machine.index()].replace(status);
        if status == Status::Up {
            self.faults.machine_up(at, machine, before == Some(Status::Frozen));
        }
        match self.parts[machine.index()] {
            Part::Data(node) => {
                let node = usize::from(node);
                if status == Status::Up && before != Some(Status::Frozen) {
                    self.promotions.machine_up(at, node);
                } else if !status.has_process() {
                    self.promotions.reset_attempt(node);
                    if let Some(ownership) = &mut self.ownership {
                        ownership.stopped(node);
                    }
                }
                self.nodes.status(at, node, status);
                self.choose_surviving_log();
            }
            Part::Client(client_group) if status != Status::Up => {
                self.groups.drop_pending(client_group);
                if !status.has_process() {
                    self.history.drop_requests_of(client_group);
                    self.operations.abandon(at, client_group);
                }
            }
            Part::Storage => self.nodes.storage_status(at, status),
            _ => {}
        }
    }

    /// Records a wiped disk. If it held the last copy, all data is lost.
    fn wiped(&mut self, machine: MachineId) {
        let has_shared_storage = self.parts.contains(&Part::Storage);
        let is_last = match self.data_index(machine) {
            Some(node) if !has_shared_storage => {
                self.nodes.has_data(node, false);
                !self.nodes.any_data()
            }
            _ => self.parts[machine.index()] == Part::Storage,
        };
        if is_last {
            self.history.wiped();
        }
    }

    /// Updates which data nodes cannot reach the shared storage.
    fn update_storage_access(&mut self, at: SimTime) {
        let Some(storage) = self.parts.iter().position(|part| *part == Part::Storage) else { return };
        let storage = MachineId::from_index(storage);
        let parts = self.parts.iter().enumerate();
        let cut_off = parts.filter_map(|(machine, part)| match *part {
            Part::Data(node) if self.faults.separates(MachineId::from_index(machine), storage) => Some(1 << node),
            _ => None,
        });
        let cut_off = cut_off.fold(0, |all, node: u8| all | node);
        self.nodes.cut_off(at, cut_off);
    }

    pub(in super::super) fn fault(&mut self, at: SimTime, origin: Origin, fault: &Fault<Ha>, records: &mut Records) {
        self.now = at;
        let status = fault.machine().and_then(|machine| self.statuses[machine.index()]);
        let newest = self.faults.newest();
        let harmful = self.can_cause_outage(fault);
        self.faults.record(FaultRef { at, fault: *fault, origin }, status, harmful);
        if let Fault::Command(
            _,
            Command::Promote
            | Command::Switchover(_)
            | Command::Drain(_)
            | Command::Leave
            | Command::RemoveMember(_)
            | Command::Kubernetes(_),
        ) = fault
            && !matches!(fault, Fault::Command(_, Command::Kubernetes(_)) if Impact::of(fault) == Impact::Harm)
        {
            self.promotions.record_request(at);
        }
        if let Fault::WipeDisk(machine) = *fault {
            self.wiped(machine);
        }
        self.update_storage_access(at);
        let added = self.faults.newest().filter(|_| self.faults.newest() != newest);
        if let Some(added) = added {
            self.update_outage(records, |outage| {
                if outage.faults.len() < limits::OUTAGE_FAULTS {
                    outage.faults.push(added);
                }
            });
        }
    }

    /// Whether a fault can break the service in its current state. Losing a standby matters only if writes wait for it,
    /// and losing a witness, fencing device or operator has no immediate effect.
    fn can_cause_outage(&self, fault: &Fault<Ha>) -> bool {
        let Some(machine) = fault.machine() else { return true };
        match self.parts[machine.index()].descriptor().function {
            Function::Data => {
                let is_master = self.promotions.newest().is_none_or(|(master, _)| master == machine);
                is_master || self.mode != ReplicationMode::Async
            }
            Function::Decider | Function::Helper => false,
            Function::Client
            | Function::Locator
            | Function::Forwarder
            | Function::App
            | Function::SideServer
            | Function::Storage
            | Function::Host => true,
        }
    }

    /// Updates the outage in progress, if there is one.
    pub(super) fn update_outage(&mut self, records: &mut Records, change: impl FnOnce(&mut ProbeOutage)) {
        if let Some(open) = &mut self.open {
            change(Rc::make_mut(&mut open.outage));
            records.update_outage(open.number, &open.outage);
        }
    }

    /// Collects the state changes that one client group's probes show.
    pub(super) fn collect_transitions(&mut self, client_group: u8, kind: usize) {
        while let Some(transition) = self.groups.next_transition(client_group, kind) {
            let cause = match transition {
                Transition::Down(Failure { last_good, issued, completed }) => {
                    let trigger = self.faults.trigger(last_good, issued, completed);
                    (trigger, self.promotions.order_between(last_good, completed).filter(|_| trigger.is_none()))
                }
                Transition::Up(_) => (None, None),
            };
            self.groups.add(client_group, kind, transition, cause);
        }
    }

    /// Finalizes a client group's next state change, at `now`.
    pub(in super::super) fn settle_next(&mut self, now: SimTime, records: &mut Records) {
        self.now = now;
        match self.groups.settle_next() {
            Some(ServiceTransition::WentDown(at, onset)) => self.outage_begins(at, onset, records),
            Some(ServiceTransition::CameUp(at, by)) => self.outage_ends(at, by, records),
            None => {}
        }
    }

    /// Returns the earliest time of events that can relate to an outage, which is never before the end of the previous
    /// one.
    pub(super) fn related_since(&self, fault_at: Option<SimTime>, started: SimTime) -> SimTime {
        fault_at.unwrap_or(started).min(started).max(self.closed.last_end)
    }

    fn cause(&self, started: SimTime, until: SimTime, onset: &Onset) -> (Cause, Option<SimTime>) {
        if let Some(trigger) = onset.trigger {
            return (if trigger.is_load() { Cause::Overload } else { Cause::Fault }, Some(trigger.at));
        }
        let window_start = |us: Micros| SimTime::from_us(started.us().saturating_sub(us)).max(self.closed.last_end);
        let active = self.faults.active_at(started);
        let load = self.faults.load(started);
        // An order explains less than a fault that follows it, and one that is given during that fault's outage is its cure.
        let newest = active.iter().chain(&load).map(|fault| fault.at).max();
        let ordered_from = window_start(limits::ORDER_WINDOW_US).min(onset.last_good).max(newest.unwrap_or_default());
        if onset.ordered.is_some() || self.promotions.any_requested(ordered_from, newest.map_or(until, |_| started)) {
            return (Cause::Planned, None);
        }
        match (active, load) {
            (None, Some(load)) => (Cause::Overload, Some(load.at)),
            _ if self.promotions.any_false_alarm(window_start(limits::CAUSE_WINDOW_US), until) => {
                (Cause::FalseAlarm, None)
            }
            (Some(active), _) => (Cause::Fault, Some(active.at)),
            (None, None) if self.faults.overloaded_at.is_some_and(|at| started.since(at) < limits::CAUSE_WINDOW_US) => {
                (Cause::Overload, None)
            }
            (None, None) => (Cause::Unknown, None),
        }
    }

    /// Whether the master is unreachable: it isn't running, or is partitioned from another node.
    fn is_master_unreachable(&self, master: MachineId) -> bool {
        let is_running = self.statuses[master.index()] == Some(Status::Up);
        let parts = self.parts.iter().enumerate().filter(|(_, part)| matches!(part, Part::Data(_) | Part::Member(_)));
        let mut others = parts.map(|(index, _)| MachineId::from_index(index)).filter(|id| *id != master);
        others.any(|other| !is_running || self.faults.separates(master, other))
    }

    /// Whether requests can go around an outage's fault: it hit a tier in front of the data, it is still active at `at`, and
    /// another machine of that tier is up and has no fault.
    fn has_detour(&self, outage: &ProbeOutage, at: SimTime) -> bool {
        let is_faulty = |machine| self.faults.active_since(at).any(|active| active.fault.machine() == Some(machine));
        let can_replace = |other: usize, part: Part| {
            discriminant(&self.parts[other]) == discriminant(&part)
                && self.statuses[other] == Some(Status::Up)
                && !is_faulty(MachineId::from_index(other))
        };
        let causes = outage.faults.iter().filter(|fault| Some(fault.at) == outage.fault_at);
        let hit = causes.filter_map(|cause| cause.fault.machine()).filter(|machine| is_faulty(*machine));
        self.is_service
            && hit.map(|machine| self.parts[machine.index()]).any(|part| {
                matches!(part.descriptor().function, Function::Forwarder | Function::App | Function::Host)
                    && (0..self.parts.len()).any(|other| can_replace(other, part))
            })
    }

    /// Returns the breakdown of the outage in progress as if it ended at `now`. The current phase is still growing.
    pub(in super::super) fn phases_so_far(&self, now: SimTime) -> Phases {
        let Some(OpenOutage { outage, .. }) = &self.open else { return Phases::default() };
        let since = self.related_since(outage.fault_at, outage.started);
        let mut promotion = self.promotions.ending_outage(since, now, None);
        match &mut promotion {
            Some(promotion) => _ = promotion.routed.get_or_insert(now),
            None => {
                promotion = self.promotions.in_progress(since, now, self.fences, |node| self.machine_of(node as u8));
            }
        }
        if promotion.is_none() && self.has_detour(outage, now) {
            return Phases::of_detour(outage.started, now, outage.noticed);
        }
        let is_unreachable = self.promotions.newest().is_some_and(|(master, _)| self.is_master_unreachable(master));
        Phases::of(outage.started, now, promotion.as_ref(), outage.noticed.or(is_unreachable.then_some(now)))
    }

    fn outage_begins(&mut self, started: SimTime, onset: Onset, records: &mut Records) {
        let (cause, fault_at) = self.cause(started, self.now, &onset);
        let since = self.related_since(fault_at, started);
        let faults = self.faults.active_since(since).take(limits::OUTAGE_FAULTS).collect();
        let noticed = self.promotions.first_suspicion(since, self.now);
        let outage = Rc::new(ProbeOutage {
            shard: self.shard,
            cause,
            faults,
            fault_at,
            started,
            ended: None,
            promoted: None,
            remedy: None,
            phases: Phases::default(),
            noticed,
        });
        let number = records.open_outage(&outage);
        self.open = Some(OpenOutage { onset, outage, number });
        records.link_failovers(self.shard, number, since, self.now);
    }

    fn outage_ends(&mut self, ended: SimTime, by: Option<MachineId>, records: &mut Records) {
        let OpenOutage { onset, outage, number } = self.open.take().expect("an outage is open");
        let mut outage = Rc::unwrap_or_clone(outage);
        let started = outage.started;
        let since = self.related_since(outage.fault_at, started);
        if onset.trigger.is_none() && outage.cause != Cause::Planned {
            // Events after the outage began may explain it better.
            if let (cause @ (Cause::Planned | Cause::FalseAlarm), fault_at) = self.cause(started, ended, &onset) {
                (outage.cause, outage.fault_at) = (cause, fault_at);
            }
        }
        let mut promotion = self.promotions.ending_outage(since, ended, by);
        if let Some(promotion) = &mut promotion {
            promotion.routed = promotion.routed.max(self.switched_at.filter(|at| *at <= ended));
        }
        outage.faults.retain(|fault| fault.at <= ended);
        let is_crash = |fault: &super::super::FaultRef| {
            fault.at >= started
                && matches!(fault.fault, Fault::ProcessCrash(_) | Fault::MachineCrash(_) | Fault::PowerLoss(_))
        };
        // A crash that interrupts a switchover decides how long the outage lasts.
        if outage.cause == Cause::Planned && outage.faults.iter().any(is_crash) {
            outage.cause = Cause::Fault;
        }
        outage.ended = Some(ended);
        let noticed = outage.noticed.or_else(|| self.promotions.first_suspicion(since, ended));
        outage.noticed = noticed.filter(|noticed| *noticed <= ended);
        outage.promoted = promotion.map(|promotion| (promotion.to, promotion.epoch));
        let took_detour = promotion.is_none() && self.has_detour(&outage, ended);
        outage.phases = if took_detour {
            Phases::of_detour(started, ended, outage.noticed)
        } else {
            Phases::of(started, ended, promotion.as_ref(), outage.noticed)
        };
        let outage_us = ended.since(started);
        let remedy = if took_detour && outage.cause != Cause::Planned {
            if self.vip_taken_at.is_some_and(|at| at > since) { Remedy::Failover } else { Remedy::Rerouting }
        } else {
            Remedy::of(outage.cause, promotion.as_ref())
        };
        outage.remedy = Some(remedy);
        let totals = &mut self.closed.ended_by[remedy as usize];
        *totals = (totals.0 + 1, totals.1 + outage_us);
        self.closed.longest_us = self.closed.longest_us.max(outage_us);
        if promotion.map_or(outage.noticed, |promotion| promotion.suspected).is_some() {
            self.closed.detected += 1;
            self.closed.detect_us += outage.phases.detect_us;
        }
        records.update_outage(number, &Rc::new(outage));
        records.link_failovers(self.shard, number, since, ended);
        self.closed.last_end = ended;
    }
}
