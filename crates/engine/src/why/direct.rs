//! Finds an event's direct cause from the simulator's rule that each step handles exactly one input.

use ha_lab_sim::{Event, Fault, Loss, MachineId, Origin, Retention, SimTime, Status};
use ha_lab_systems::ha::cluster::{raft, registry, zab};
use ha_lab_systems::ha::message::Timer;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::{Ha, Impact};

use super::CauseKind;
use super::walk::{Came, Walk};
use super::window::Heard;

/// The purpose of a timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Wait {
    /// A periodic timer.
    Beat,
    /// Processing time or a deliberate delay.
    Pause,
    /// A timeout while waiting for another machine.
    Patience,
}

impl Wait {
    pub(super) fn of(timer: Timer) -> Self {
        use raft::Timer as R;
        use registry::Timer as G;
        use zab::Timer as Z;
        match timer {
            Timer::Shard(_, timer) => Self::of(timer.plain()),
            Timer::Heartbeat
            | Timer::Backup
            | Timer::Check(_)
            | Timer::Arrival
            | Timer::Canary
            | Timer::Ttl
            | Timer::Tally
            | Timer::Sentinel
            | Timer::Raft(R::Heartbeat)
            | Timer::Zab(Z::HalfTick | Z::Notify)
            | Timer::Registry(G::KeepAlive | G::Tick | G::Look) => Self::Beat,
            Timer::Silence
            | Timer::Lease
            | Timer::Degrade
            | Timer::Switchover
            | Timer::CheckTimeout(_)
            | Timer::Request(_)
            | Timer::Upstream(_)
            | Timer::Passed
            | Timer::Shutdown
            | Timer::Session(_)
            | Timer::Raft(R::Election | R::Lease | R::Quorum | R::Transfer)
            | Timer::Zab(Z::Silence | Z::Stage)
            | Timer::Registry(G::Claim | G::Lease(_) | G::Retry) => Self::Patience,
            _ => Self::Pause,
        }
    }
}

impl Walk<'_> {
    /// Returns an event's role in the chain and its cause.
    pub(super) fn came(&self, heard: &Heard) -> Came {
        let told = &heard.told;
        match told.event {
            Event::Fault { origin: Origin::Hand, .. } => Came::end(CauseKind::ByHand),
            Event::Fault { origin: Origin::Schedule | Origin::Random, .. } => Came::end(CauseKind::Fault),
            Event::Machine { machine, status, .. } => self.machine(heard, machine, status),
            Event::Note { machine, lane, note } => self.known(heard, (machine, lane), &note),
            Event::Sent { .. } | Event::Fault { origin: Origin::Process, .. } => {
                Came::by(CauseKind::Did, self.step(heard))
            }
            Event::Arrived { id, from, brief, .. } => {
                let Some(sent) = self.sent(id, told.order) else {
                    return Came::earlier(CauseKind::Arrived { sent: told.at });
                };
                let refused = self.refused(from, &sent, brief.kind);
                Came::by(CauseKind::Arrived { sent: sent.told.at }, refused.or_else(|| self.step(&sent)))
            }
            Event::Lost { from, to, why, .. } => Came::by(CauseKind::Lost, self.lost((from, to), why, told.order)),
            Event::Held { from, to, .. } | Event::Resent { from, to, .. } => {
                Came::by(CauseKind::Lost, self.lost((from, to), Loss::Cut, told.order))
            }
            Event::Opened { machine, peer } => {
                // The connection was enabled by whichever machine came up last.
                Came::by(CauseKind::Connection, self.up(machine, told.order).max(self.up(peer, told.order)))
            }
            Event::Closed { machine, peer, .. } => {
                let began = SimTime::from_us(told.at.us().saturating_sub(super::limits::CONNECTION_US));
                let stopped = self.stopped(peer, began, told.order);
                let closed = || heard.cause.map(|cause| self.said_in(peer, cause, told.order));
                let silent = || self.silent(machine, peer, began, told.order);
                Came::by(CauseKind::Connection, stopped.or_else(closed).or_else(silent))
            }
            Event::Synced { machine, .. } => {
                Came::by(CauseKind::Synced, heard.cause.map(|cause| self.said_in(machine, cause, told.order)))
            }
            Event::Fired { machine, timer } => self.fired(heard, machine, timer),
        }
    }

    /// Returns the last key note in the step that produced the event, or else that step's trigger.
    pub(super) fn step(&self, heard: &Heard) -> Option<u64> {
        let cause = heard.cause?;
        Some(heard.told.event.machine().map_or(cause, |machine| self.said_in(machine, cause, heard.told.order)))
    }

    /// Returns the last key note that `machine` emitted before event `before` while handling event `cause`, or else
    /// `cause`.
    pub(super) fn said_in(&self, machine: MachineId, cause: u64, before: u64) -> u64 {
        let answers = self.account.since(cause).take_while(|heard| heard.told.order < before);
        let of_step = answers.filter(|heard| heard.cause == Some(cause) && heard.told.event.machine() == Some(machine));
        let said = of_step.filter(|heard| matches!(heard.told.event, Event::Note { .. }));
        let said = said.filter(|heard| heard.told.event.tier() == Retention::Story).last();
        said.map_or(cause, |said| said.told.order)
    }

    /// Returns the event that sent a message.
    pub(super) fn sent(&self, id: u64, before: u64) -> Option<Heard> {
        let is_it = |heard: &&Heard| matches!(heard.told.event, Event::Sent { id: sent, .. } if sent == id);
        self.account.before(before).find(is_it).copied()
    }

    fn machine(&self, heard: &Heard, machine: MachineId, status: Status) -> Came {
        let told = &heard.told;
        let mut earlier = self.story(told.order);
        let is_his = |event: &Event<Ha>| match event {
            Event::Fault { fault, .. } => fault.machine() == Some(machine) && !matches!(fault, Fault::Command(..)),
            Event::Machine { machine: which, .. } => *which == machine,
            _ => false,
        };
        let led = earlier.find(|told| is_his(&told.event));
        match led {
            // The machine was up from the start.
            None => Came::end(CauseKind::Start),
            // A process that exits by itself does so during a step.
            Some(led) if status == Status::Crashed && matches!(led.event, Event::Machine { .. }) => {
                let last = self.account.before(told.order).find(|heard| heard.told.event.machine() == Some(machine));
                Came::by(CauseKind::Machine, last.map(|last| last.told.order))
            }
            Some(led) => Came::by(CauseKind::Machine, Some(led.order)),
        }
    }

    /// Returns the event in which a machine last came up.
    pub(super) fn up(&self, machine: MachineId, before: u64) -> Option<u64> {
        let is_up = |event: &Event<Ha>| matches!(event, Event::Machine { machine: which, status: Status::Up, .. } if *which == machine);
        self.story(before).find(|told| is_up(&told.event)).map(|told| told.order)
    }

    fn fired(&self, heard: &Heard, machine: MachineId, timer: Timer) -> Came {
        let before = heard.told.order;
        let Some(armed) = heard.cause else { return Came::earlier(CauseKind::Did) };
        let since = self.find(armed).map_or(heard.told.at, |armed| armed.told.at);
        match Wait::of(timer) {
            Wait::Beat => Came::by(CauseKind::Did, self.office(machine, before).or_else(|| self.up(machine, before))),
            Wait::Pause => Came::by(CauseKind::Waited { since }, Some(self.said_in(machine, armed, before))),
            Wait::Patience => self.gave_up(heard, armed, machine, timer),
        }
    }

    /// Returns the last event since startup in which a machine took on a leading or monitoring role.
    fn office(&self, machine: MachineId, before: u64) -> Option<u64> {
        let took = |note: &Note| {
            matches!(
                note,
                Note::BecameMaster { .. }
                    | Note::Decided { .. }
                    | Note::Fenced { .. }
                    | Note::Sentinel(_)
                    | Note::Raft(raft::Note::BecameLeader { .. })
                    | Note::Zab(zab::Note::Looking { .. } | zab::Note::Established { leading: true, .. })
            )
        };
        let up = self.up(machine, before);
        let said =
            |event: &Event<Ha>| matches!(event, Event::Note { machine: by, note, .. } if *by == machine && took(note));
        let said = self.story(before).take_while(|told| Some(told.order) > up).find(|told| said(&told.event));
        said.map(|told| told.order)
    }

    /// Returns the cause of a message loss.
    fn lost(&self, (from, to): (MachineId, MachineId), why: Loss, before: u64) -> Option<u64> {
        let stopped = || self.stopped(to, SimTime::NEVER, before);
        match why {
            Loss::Down => stopped().or_else(|| self.trouble(&[to], before)),
            Loss::Cut => self.parted((from, to), before).or_else(stopped),
            Loss::Random => self.trouble_between((from, to), before),
            Loss::Overflow | Loss::Closed => {
                self.parted((from, to), before).or_else(stopped).or_else(|| self.trouble(&[to], before))
            }
        }
    }

    /// Returns the cut or partition that separates two machines.
    pub(super) fn parted(&self, (from, to): (MachineId, MachineId), before: u64) -> Option<u64> {
        let pair = [(from, to), (to, from)];
        let group = |groups: u64, machine: MachineId| groups >> (2 * machine.index()) & 3;
        for told in self.story(before) {
            let Event::Fault { fault, .. } = told.event else { continue };
            match fault {
                Fault::Cut(a, b) if pair.contains(&(a, b)) => return Some(told.order),
                Fault::Partition(groups) if group(groups, from) != group(groups, to) => return Some(told.order),
                Fault::Mend(a, b) if (a, b) == (from, to) => return None,
                Fault::Partition(_) | Fault::Heal => return None,
                _ => {}
            }
        }
        None
    }

    /// Returns the last loss or delay fault on the link between two machines, unless it was reverted.
    fn trouble_between(&self, (from, to): (MachineId, MachineId), before: u64) -> Option<u64> {
        let pair = [(from, to), (to, from)];
        let is_it = |fault: &Fault<Ha>| matches!(*fault, Fault::Loss(a, b, _) | Fault::Delay(a, b, ..) if pair.contains(&(a, b)));
        let faults = self.story(before).filter_map(|told| match told.event {
            Event::Fault { fault, .. } if is_it(&fault) => Some((told.order, fault)),
            _ => None,
        });
        faults.take(1).find(|(_, fault)| Impact::of(fault) == Impact::Harm).map(|(order, _)| order)
    }
}
