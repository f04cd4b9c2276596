//! A replayed window of a run, annotated with the event that triggered each step, which the trace doesn't record.

use std::collections::VecDeque;

use ha_lab_sim::{Event, MachineId, Output, SimTime, Sink, Ticket};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::Timer;
use litemap::LiteMap;

use super::limits;
use crate::player::{Player, RecordedEvent};

/// An event and its trigger.
#[derive(Clone, Copy, Debug)]
pub(super) struct Heard {
    pub(super) told: RecordedEvent,
    /// The number of the triggering event. For a timer or disk write, this is the event whose handler started it.
    pub(super) cause: Option<u64>,
}

/// The events of a replayed window, oldest first.
#[derive(Debug, Default)]
pub(super) struct Account {
    heard: VecDeque<Heard>,
    /// The number of the last event requested.
    until: u64,
    /// The last event that each machine handled.
    answers: LiteMap<MachineId, u64>,
    timers: LiteMap<(MachineId, Timer), u64>,
    writes: std::collections::BTreeMap<(MachineId, Ticket), u64>,
    /// Machines that another machine has powered on or off.
    powers: LiteMap<MachineId, u64>,
    /// Connections that the first machine has closed to the second.
    closed: LiteMap<(MachineId, MachineId), u64>,
}

impl Account {
    /// Replays the run up to event number `until`. Keeps events from the checkpoint before `from` on, since causes are
    /// often slightly earlier.
    pub(super) fn of(player: &Player, from: SimTime, until: u64) -> Self {
        let mut account = Self { until, ..Self::default() };
        player.tell_again(from, (SimTime::NEVER, until), &mut account);
        account
    }

    /// Whether a new replay would add nothing between `from` and event number `order`.
    pub(super) fn covers(&self, from: SimTime, order: u64) -> bool {
        let Some(first) = self.heard.front().filter(|_| self.get(order).is_some()) else { return false };
        let is_full = self.heard.len() == limits::KEPT;
        first.told.order == 0 || first.told.at <= from || is_full && order == self.until
    }

    /// Returns the event with this number, if it is in the window.
    pub(super) fn get(&self, order: u64) -> Option<&Heard> {
        let first = self.heard.front()?.told.order;
        self.heard.get(usize::try_from(order.checked_sub(first)?).ok()?)
    }

    /// Returns the events before number `order`, newest first.
    pub(super) fn before(&self, order: u64) -> impl Iterator<Item = &Heard> {
        let first = self.heard.front().map_or(0, |heard| heard.told.order);
        let count = order.saturating_sub(first).min(self.heard.len() as u64);
        self.heard.range(..count as usize).rev()
    }

    /// Returns the events from number `order` on, oldest first.
    pub(super) fn since(&self, order: u64) -> impl Iterator<Item = &Heard> {
        let first = self.heard.front().map_or(0, |heard| heard.told.order);
        let skipped = order.saturating_sub(first).min(self.heard.len() as u64);
        self.heard.range(skipped as usize..)
    }

    /// Returns the number of the first event in the window.
    pub(super) fn begins(&self) -> u64 {
        self.heard.front().map_or(0, |heard| heard.told.order)
    }

    fn cause(&mut self, event: &Event<Ha>) -> Option<u64> {
        match *event {
            Event::Sent { from, to, .. } => {
                // The operating system rejects messages to a machine that has no process.
                let refuses = |last: &&Heard| matches!(last.told.event, Event::Lost { to: by, from: whom, .. } if (by, whom) == (from, to));
                let refused = self.heard.back().filter(refuses).map(|last| last.told.order);
                refused.or_else(|| self.answers.get(&from).copied())
            }
            Event::Note { machine, .. } => self.answers.get(&machine).copied(),
            Event::Fired { machine, timer } => self.timers.remove(&(machine, timer)),
            Event::Synced { machine, ticket } => {
                let written = self.writes.range((machine, Ticket::FIRST)..=(machine, ticket));
                let last = written.last().map(|(_, cause)| *cause);
                self.writes.retain(|(whose, write), _| *whose != machine || *write > ticket);
                last
            }
            Event::Fault { fault, .. } => fault.machine().and_then(|machine| self.powers.remove(&machine)),
            Event::Closed { machine, peer, .. } => self.closed.remove(&(peer, machine)),
            _ => None,
        }
    }
}

impl Sink<Ha> for Account {
    fn event(&mut self, at: SimTime, order: u64, event: &Event<Ha>) {
        let cause = self.cause(event);
        if self.heard.len() == limits::KEPT {
            self.heard.pop_front();
        }
        self.heard.push_back(Heard { told: RecordedEvent { at, order, event: *event }, cause });
    }

    fn answer(&mut self, machine: MachineId, cause: u64, effects: &[Output<Ha>]) {
        self.answers.insert(machine, cause);
        for effect in effects {
            let _known = match *effect {
                Output::SetTimer(timer, ..) | Output::Work(timer, _) => self.timers.insert((machine, timer), cause),
                Output::Persist(ticket, _) => self.writes.insert((machine, ticket), cause),
                Output::PowerOff(target) | Output::PowerOn(target) => self.powers.insert(target, cause),
                Output::Close(peer) => self.closed.insert((machine, peer), cause),
                _ => None,
            };
        }
    }
}
