//! Explains timeouts by finding which message didn't arrive, and why.

use ha_lab_sim::{Event, Fault, MachineId, Scope, SimTime, Status};
use ha_lab_systems::ha::message::{Brief, Command, Kind, Timer};
use ha_lab_systems::ha::{Ha, Impact, remedy};
use ha_lab_systems::sort;

use super::CauseKind;
use super::walk::{Link, Walk};
use super::window::Replayed;

impl Walk<'_> {
    /// Explains a timeout without reported reasons. It waits for the machines that the step which set it, that of event number
    /// `armed`, has heard or written to. Returns `None` if nothing has silenced them.
    pub(super) fn timeout_cause(
        &self,
        replayed: &Replayed,
        armed: u64,
        machine: MachineId,
        timer: Timer,
    ) -> Option<Link> {
        let before = replayed.record.order;
        let Some(input) = self.window.get(armed) else { return Some(Link::earlier(CauseKind::Did)) };
        let mut peers = if let Event::Arrived { from, .. } = input.record.event { vec![from] } else { Vec::new() };
        for sent in
            self.window.since(armed).take_while(|it| it.record.order < before).filter(|it| it.cause == Some(armed))
        {
            let Event::Sent { to, brief, .. } = sent.record.event else { continue };
            if is_request(brief.kind) && matches!(timer, Timer::Request(_) | Timer::Upstream(_) | Timer::Passed) {
                let kind = CauseKind::Missing { from: to, since: input.record.at, last: None };
                return Some(Link::by(kind, self.unanswered(*sent, before)));
            }
            peers.push(to);
        }
        peers.retain(|peer| *peer != machine && !self.config.layout.clients.contains(peer));
        self.silence_cause(replayed, machine, &peers).filter(|link| link.earlier || link.from.is_some())
    }

    /// Explains why `machine` stopped hearing from `others`, choosing the one with the most recent known cause.
    pub(crate) fn silence_cause(&self, replayed: &Replayed, machine: MachineId, others: &[MachineId]) -> Option<Link> {
        let before = replayed.record.order;
        let mut silent: Vec<_> = others
            .iter()
            .map(|other| {
                let last = self.last_message(machine, *other, before);
                let since = last.map_or(SimTime::ZERO, |last| last.record.at);
                (self.silence_reason(machine, *other, since, before), since, *other, last.map(|last| last.record.order))
            })
            .collect();
        sort::by_key(&mut silent, |(reason, since, ..)| (*reason, *since));
        let (reason, since, from, last) = silent.pop()?;
        if last.is_none() && self.window.first_order() > 0 {
            return Some(Link::earlier(CauseKind::Did)); // its last message is before the replay window
        }
        let kind = CauseKind::Missing { from, since, last };
        // Losing a majority takes more than one silent machine.
        let contributing = silent.iter().filter_map(|(reason, ..)| *reason).collect();
        Some(Link { contributing, ..Link::by(kind, reason) })
    }

    /// Returns the last message from `other` to `machine`, ignoring client traffic.
    fn last_message(&self, machine: MachineId, other: MachineId, before: u64) -> Option<Replayed> {
        let is_message = |replayed: &&Replayed| match replayed.record.event {
            Event::Arrived { from, to, brief, .. } => from == other && to == machine && !is_traffic(&brief),
            _ => false,
        };
        self.window.before(before).find(is_message).copied()
    }

    /// Returns the reason `machine` hasn't heard from `other` since `since`.
    pub(super) fn silence_reason(
        &self,
        machine: MachineId,
        other: MachineId,
        since: SimTime,
        before: u64,
    ) -> Option<u64> {
        // The last message may have been sent before the sender stopped.
        let sent_at = SimTime::from_us(since.us().saturating_sub(super::limits::IN_FLIGHT_US));
        self.stopped(other, sent_at, before)
            .or_else(|| self.partitioned_by((other, machine), before))
            .or_else(|| self.stopped(machine, since, before))
            .or_else(|| self.lost_since((other, machine), since, before))
            .or_else(|| self.unrepaired_fault(&[other, machine], before))
    }

    /// Returns the first message lost between two machines since `since`.
    fn lost_since(&self, (a, b): (MachineId, MachineId), since: SimTime, before: u64) -> Option<u64> {
        let lost = self.window.before(before).take_while(|replayed| replayed.record.at >= since);
        let lost = lost.filter(|replayed| match replayed.record.event {
            Event::Lost { from, to, .. } => (from, to) == (a, b) || (from, to) == (b, a),
            _ => false,
        });
        lost.last().map(|lost| lost.record.order)
    }

    /// Follows an unanswered request hop by hop to find where it stalled.
    fn unanswered(&self, mut sent: Replayed, before: u64) -> Option<u64> {
        for _ in 0..super::limits::HOPS {
            let Event::Sent { id, from, to, brief, .. } = sent.record.event else { return None };
            let mut after = self.window.since(sent.record.order).take_while(|replayed| replayed.record.order < before);
            let delivery = after.find(|replayed| match replayed.record.event {
                Event::Arrived { id: message_id, .. } | Event::Lost { id: message_id, .. } => message_id == id,
                _ => false,
            });
            let Some(delivery) = delivery else { return self.silence_reason(from, to, sent.record.at, before) };
            if matches!(delivery.record.event, Event::Lost { .. }) {
                return Some(delivery.record.order);
            }
            // An app server makes its calls in later steps, one after another, and waits for the last.
            let is_app = self.config.layout.service.apps.contains(&to);
            let mut calls = after.filter(|replayed| match replayed.record.event {
                Event::Sent { from, brief: next, .. } => {
                    from == to
                        && (replayed.cause == Some(delivery.record.order) || is_app && next.is_probe == brief.is_probe)
                        && is_request(next.kind)
                        && next.number == brief.number
                }
                _ => false,
            });
            let forwarded = if is_app { calls.last() } else { calls.next() };
            let Some(forwarded) = forwarded else {
                return self
                    .stopped(to, sent.record.at, before)
                    .or_else(|| self.unrepaired_fault(&[&self.config.layout.data[..], &[to]].concat(), before))
                    .or_else(|| self.last_change(to, before));
            };
            sent = *forwarded;
        }
        None
    }

    /// Returns why a machine rejected a request, if it did so itself rather than relaying a failure.
    pub(super) fn refused(&self, machine: MachineId, sent: &Replayed, kind: Kind) -> Option<u64> {
        if !matches!(kind, Kind::Failed | Kind::NotMaster) {
            return None;
        }
        let trigger = self.find(sent.cause?)?;
        let is_own = matches!(trigger.record.event, Event::Arrived { brief, .. } if is_request(brief.kind));
        let reason = || {
            self.last_change(machine, sent.record.order)
                .or_else(|| self.unrepaired_fault(&[machine], sent.record.order))
        };
        is_own.then(reason).flatten()
    }

    /// Returns the last unrepaired fault on one of these machines or on the network.
    pub(crate) fn unrepaired_fault(&self, machines: &[MachineId], before: u64) -> Option<u64> {
        let mut repairs = Vec::new();
        let mut started = Vec::new();
        for record in self.key_events(before) {
            match record.event {
                Event::Fault { fault, .. } if Impact::of(&fault) == Impact::Harm => {
                    let is_over = ha_lab_systems::ha::is_momentary(&fault)
                        || remedy(&fault).is_some_and(|remedy| repairs.contains(&remedy))
                        || matches!(fault, Fault::Cut(..) | Fault::CutBetween(..)) && repairs.contains(&Fault::Heal)
                        || matches!(fault, Fault::Partition(_)) && repairs.contains(&Fault::Partition(0))
                        || repaired_by_restart(&fault).is_some_and(|machine| started.contains(&machine));
                    if !is_over && concerns(&fault, machines) {
                        return Some(record.order);
                    }
                }
                Event::Fault { fault, .. } => repairs.push(fault),
                Event::Machine { machine, status: Status::Up, .. } => started.push(machine),
                _ => {}
            }
        }
        None
    }

    /// Returns a fallback cause: any unrepaired fault, or else the machine's startup.
    pub(super) fn fallback_cause(&self, replayed: &Replayed) -> Option<u64> {
        let before = replayed.record.order;
        let machine = match replayed.record.event {
            Event::Lost { from, .. } => Some(from),
            event => event.machine(),
        };
        self.unrepaired_fault(&[], before).or_else(|| machine.and_then(|machine| self.up(machine, before)))
    }
}

fn repaired_by_restart(fault: &Fault<Ha>) -> Option<MachineId> {
    match *fault {
        Fault::Command(
            _,
            Command::BadRelease | Command::SendPoison | Command::NoSpace(_) | Command::Load(_) | Command::LargeWrite(_),
        ) => None,
        Fault::Command(machine, _) => Some(machine),
        fault if matches!(remedy(&fault), Some(Fault::Restart(_) | Fault::Thaw(_))) => fault.machine(),
        _ => None,
    }
}

/// Whether a fault affects one of these machines. An empty list matches every fault.
pub(super) fn concerns(fault: &Fault<Ha>, machines: &[MachineId]) -> bool {
    let is_affected = |machine| machines.is_empty() || machines.contains(&machine);
    match fault.scope() {
        Scope::Machine(machine) => is_affected(machine),
        Scope::Way(a, b) | Scope::Link(a, b) => is_affected(a) || is_affected(b),
        Scope::Network => true,
    }
}

fn is_request(kind: Kind) -> bool {
    matches!(kind, Kind::ReadRequest | Kind::WriteRequest | Kind::Forward)
}

/// Whether a message is client traffic, which says nothing about who is master.
fn is_traffic(brief: &Brief) -> bool {
    brief.is_probe
        || matches!(
            brief.kind,
            Kind::ReadRequest | Kind::WriteRequest | Kind::Done | Kind::NotMaster | Kind::Failed | Kind::Miss
        )
}
