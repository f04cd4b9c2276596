//! Walks back from an event through its causes to a root cause.

use ha_lab_sim::{Event, MachineId, SimTime, Status};
use ha_lab_systems::ha::message::Timer;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::{Config, Ha, Impact};

use super::timeout::concerns;
use super::window::{Account, Heard};
use super::{Cause, CauseKind, limits, shorten};
use crate::player::{Player, RecordedEvent};

/// A replay window, plus the player for looking up earlier events.
pub(super) struct Walk<'a> {
    pub(super) account: &'a Account,
    pub(super) config: &'a Config,
    player: &'a Player,
}

/// The cause of an event.
pub(super) struct Came {
    /// How the event led to the next one.
    pub(super) how: CauseKind,
    /// Other contributing events.
    pub(super) aside: Vec<u64>,
    /// The event's direct cause, or `None` at the end of the chain.
    pub(super) from: Option<u64>,
    /// Whether the cause lies before the replay window.
    pub(super) earlier: bool,
}

impl Came {
    pub(super) fn end(how: CauseKind) -> Self {
        Self { how, aside: Vec::new(), from: None, earlier: false }
    }

    pub(super) fn by(how: CauseKind, from: Option<u64>) -> Self {
        Self { from, ..Self::end(how) }
    }

    pub(super) fn earlier(how: CauseKind) -> Self {
        Self { earlier: true, ..Self::end(how) }
    }
}

/// A search for causes. Replaying is the slow part, so one window is reused for many events.
pub(super) struct Search<'a> {
    player: &'a Player,
    account: Account,
}

impl<'a> Search<'a> {
    pub(super) fn new(player: &'a Player) -> Self {
        Self { player, account: Account::default() }
    }

    /// Returns the causal chain of event number `order`.
    pub(super) fn back(&mut self, order: u64) -> Vec<Cause> {
        let player = self.player;
        let Some(mut at) = when(player, order) else { return Vec::new() };
        let mut links = Vec::new();
        let (mut order, mut width) = (order, 0);
        while let Some(stretch_us) = limits::STRETCHES_US.get(width) {
            let from = SimTime::from_us(at.us().saturating_sub(*stretch_us));
            if !self.account.covers(from, order) {
                self.account = Account::of(player, from, order);
            }
            let is_last = self.account.begins() == 0 || width + 1 == limits::STRETCHES_US.len();
            let walk = Walk { account: &self.account, config: player.world().config(), player };
            let Some(open) = walk.back(order, is_last, &mut links) else { break };
            // Continue from there, with a longer window if this one made no progress.
            width = if open.order == order { width + 1 } else { 0 };
            (at, order) = (open.at, open.order);
        }
        shorten::short(links)
    }
}

/// Returns the time of an event, or of the last key event before it if the exact time is unknown.
fn when(player: &Player, order: u64) -> Option<SimTime> {
    let in_ring = player.wire().rev().find(|told| told.order <= order).filter(|told| told.order == order);
    let story = player.story().iter().chain(player.story_ahead());
    let in_story = story.rev().find(|told| told.order <= order);
    in_ring.or(in_story).map(|told| told.at)
}

impl Walk<'_> {
    /// Appends links going back from event number `order`. Unless `is_last`, returns the event whose cause lies before
    /// the window.
    fn back(&self, order: u64, is_last: bool, links: &mut Vec<Cause>) -> Option<RecordedEvent> {
        let mut here = self.find(order)?;
        while links.len() < limits::STEPS {
            let came = self.came(&here);
            if came.earlier && !is_last {
                return Some(here.told);
            }
            let known = links.len();
            links.push(cause(&here, came.how));
            for aside in came.aside {
                self.beside(aside, links);
            }
            if matches!(came.how, CauseKind::Fault | CauseKind::ByHand | CauseKind::Request | CauseKind::Start) {
                return None;
            }
            let is_before = |from: &u64| *from < here.told.order;
            let mut from = came.from.filter(is_before).or_else(|| self.last_resort(&here));
            if is_request_due(&here.told.event) {
                from = self.made_possible(links).or(from);
            }
            let next = from.and_then(|from| self.find(from));
            if next.is_none() && from.is_some() && !is_last {
                links.truncate(known);
                return Some(here.told);
            }
            here = next?;
        }
        None
    }

    /// Appends a contributing event and, if it is a machine status change, its cause.
    fn beside(&self, order: u64, links: &mut Vec<Cause>) {
        let mut next = self.find(order);
        while let Some(here) = next {
            let came = self.came(&here);
            links.push(cause(&here, came.how));
            let from = came.from.filter(|from| came.how == CauseKind::Machine && *from < here.told.order);
            next = from.and_then(|from| self.find(from));
        }
    }

    /// Returns the last fault or repair on a request's path. Clients send requests constantly, so a new outcome is
    /// explained by what changed on the path.
    fn made_possible(&self, links: &[Cause]) -> Option<u64> {
        let is_turn = |link: &&Cause| matches!(link.event, Event::Note { .. });
        let turn = links.iter().rfind(is_turn).or(links.first())?.order;
        let mut way: Vec<MachineId> = Vec::new();
        for link in links.iter().rev().take_while(|link| link.order <= turn) {
            way.extend(link.event.machine().filter(|machine| !way.contains(machine)));
        }
        let opens = |event: &Event<Ha>| match event {
            Event::Machine { machine, status: Status::Up, .. }
            | Event::Note {
                machine,
                note: Note::BecameMaster { .. } | Note::Routed { .. } | Note::Health { up: true, .. },
                ..
            } => way.contains(machine),
            Event::Fault { fault, .. } => Impact::of(fault) == Impact::Repair && concerns(fault, &way),
            _ => false,
        };
        let opened = self.story(turn).take_while(|told| told.at > SimTime::ZERO).find(|told| opens(&told.event));
        opened.map(|told| told.order).max(self.trouble(&way, turn))
    }

    /// Finds an event in the window, or among the key events outside it.
    pub(super) fn find(&self, order: u64) -> Option<Heard> {
        let of_story = || {
            let told = self.story(order + 1).next().filter(|told| told.order == order)?;
            Some(Heard { told: *told, cause: None })
        };
        self.account.get(order).copied().or_else(of_story)
    }

    /// Returns the key events before number `order`, newest first.
    pub(super) fn story(&self, order: u64) -> impl Iterator<Item = &RecordedEvent> {
        let story = self.player.story().iter().chain(self.player.story_ahead());
        story.rev().skip_while(move |told| told.order >= order)
    }

    /// Returns the event in which a machine stopped, if it is down at event number `order` or came back only after
    /// `since`.
    pub(super) fn stopped(&self, machine: MachineId, since: SimTime, order: u64) -> Option<u64> {
        let mut first = None;
        for told in self.story(order) {
            let Event::Machine { machine: which, status, .. } = told.event else { continue };
            match status {
                _ if which != machine => {}
                Status::Up if first.is_some() || told.at <= since => break,
                Status::Up => {}
                _ => first = Some(told.order),
            }
        }
        first
    }
}

/// Whether the event is a client's request timer, which has no cause but the passage of time.
fn is_request_due(event: &Event<Ha>) -> bool {
    matches!(event, Event::Fired { timer: Timer::Canary | Timer::Arrival, .. })
}

fn cause(heard: &Heard, how: CauseKind) -> Cause {
    let RecordedEvent { at, order, event } = heard.told;
    Cause { at, order, event, how }
}
