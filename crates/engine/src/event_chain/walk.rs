//! Walks back from an event through its causes to a root cause.

use ha_lab_sim::{Event, Fault, MachineId, SimTime, Status};
use ha_lab_systems::ha::message::{Command, Timer};
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::{Config, Ha, Impact};

use super::shorten::Trail;
use super::timeout::concerns;
use super::window::{Replayed, Window};
use super::{Cause, CauseKind, limits};
use crate::player::{Player, RecordedEvent};

/// A replay window, plus the player for looking up earlier events.
pub(crate) struct Walk<'a> {
    pub(super) window: &'a Window,
    pub(super) config: &'a Config,
    /// Whether a longer replay would be tried for a reason that this one lacks.
    pub(super) may_extend: bool,
    player: &'a Player,
}

/// The cause of an event.
pub(crate) struct Link {
    /// How the event led to the next one.
    pub(super) how: CauseKind,
    /// Other contributing events, and those that a reported reason names.
    pub(super) contributing: Vec<u64>,
    /// The event's direct cause, or `None` at the end of the chain.
    pub(super) from: Option<u64>,
    /// Whether the cause lies before the replay window.
    pub(super) earlier: bool,
}

impl Link {
    pub(super) fn end(kind: CauseKind) -> Self {
        Self { how: kind, contributing: Vec::new(), from: None, earlier: false }
    }

    pub(super) fn by(kind: CauseKind, from: Option<u64>) -> Self {
        Self { from, ..Self::end(kind) }
    }

    pub(crate) fn did(from: u64) -> Self {
        Self::by(CauseKind::Did, Some(from))
    }

    pub(super) fn earlier(kind: CauseKind) -> Self {
        Self { earlier: true, ..Self::end(kind) }
    }
}

/// A search for causes. Replaying is the slow part, so one window is reused for many events.
pub(super) struct Search<'a> {
    player: &'a Player,
    window: Window,
}

impl<'a> Search<'a> {
    pub(super) fn new(player: &'a Player) -> Self {
        Self { player, window: Window::default() }
    }

    /// Returns the causal chain of event number `order`.
    pub(super) fn back(&mut self, order: u64) -> Vec<Cause> {
        time_of(self.player, order).map_or_else(Vec::new, |at| self.walk(at, order).shortened())
    }

    /// Returns all events on the way back from event number `order`, which is at or after `at`.
    fn walk(&mut self, mut at: SimTime, order: u64) -> Trail {
        let player = self.player;
        let mut trail = Trail::default();
        let (mut order, mut window_index) = (order, 0);
        while let Some(window_us) = limits::WINDOWS_US.get(window_index) {
            let from = SimTime::from_us(at.us().saturating_sub(*window_us));
            if !self.window.covers(from, order) {
                self.window = Window::of(player, from, order);
            }
            let is_last = self.window.first_order() == 0 || window_index + 1 == limits::WINDOWS_US.len();
            let may_extend = !is_last && *window_us < limits::REASONS_US;
            let walk = Walk { window: &self.window, config: player.world().config(), may_extend, player };
            let Some(open) = walk.back(order, is_last, &mut trail) else { break };
            // Continue from there, with a longer window if this one made no progress.
            window_index = if open.order == order { window_index + 1 } else { 0 };
            (at, order) = (open.at, open.order);
        }
        trail
    }
}

/// Returns the time of an event, or of the last key event before it if the exact time is unknown.
fn time_of(player: &Player, order: u64) -> Option<SimTime> {
    let in_ring =
        player.recent_events().rev().find(|record| record.order <= order).filter(|record| record.order == order);
    let key_events = player.key_events().iter().chain(player.key_events_ahead());
    let in_key_events = key_events.rev().find(|record| record.order <= order);
    in_ring.or(in_key_events).map(|record| record.at)
}

impl Walk<'_> {
    /// Appends links going back from event number `order`. Unless `is_last`, returns the event whose cause lies before
    /// the window.
    fn back(&self, order: u64, is_last: bool, Trail { links, contributing }: &mut Trail) -> Option<RecordedEvent> {
        let mut current = self.find(order)?;
        while links.len() < limits::STEPS {
            let link = self.link_of(&current);
            if link.earlier && !is_last {
                return Some(current.record);
            }
            links.push(cause(&current, link.how));
            for order in link.contributing {
                self.push_contributing(order, contributing);
            }
            if matches!(link.how, CauseKind::Fault | CauseKind::ByHand | CauseKind::Request | CauseKind::Start) {
                return None;
            }
            let is_before = |from: &u64| *from < current.record.order;
            let is_periodic = matches!(current.record.event, Event::Fired { .. }) && link.from.is_none();
            let on_path =
                (is_periodic || is_request_due(&current.record.event)).then(|| self.last_change_on_path(links));
            let from = on_path.flatten().or(link.from.filter(is_before));
            let from = from.or_else(|| self.fallback_cause(&current));
            let next = from.and_then(|from| self.find(from));
            if next.is_none() && from.is_some() && !is_last {
                links.pop();
                return Some(current.record);
            }
            current = next?;
        }
        // In a long queue every request waits for the one before it. The chain then skips to the fault that filled the queue.
        let root = self.fallback_cause(&current).and_then(|order| self.find(order))?;
        self.push_contributing(root.record.order, links);
        None
    }

    /// Appends a contributing event and, if it is a machine status change, its cause.
    fn push_contributing(&self, order: u64, links: &mut Vec<Cause>) {
        let mut next = self.find(order);
        while let Some(current) = next {
            let link = self.link_of(&current);
            links.push(cause(&current, link.how));
            let from = link.from.filter(|from| link.how == CauseKind::Machine && *from < current.record.order);
            next = from.and_then(|from| self.find(from));
        }
    }

    /// Returns the last fault, repair or command on the path of a request or a periodic message. Those are sent constantly, so a new
    /// outcome is explained by what changed on the path.
    fn last_change_on_path(&self, links: &[Cause]) -> Option<u64> {
        let is_note = |link: &&Cause| matches!(link.event, Event::Note { .. });
        let note_order = links.iter().rfind(is_note).or(links.first())?.order;
        let mut path: Vec<MachineId> = Vec::new();
        for link in links.iter().rev().take_while(|link| link.order <= note_order) {
            path.extend(link.event.machine().filter(|machine| !path.contains(machine)));
        }
        let changes_path = |event: &Event<Ha>| match event {
            Event::Machine { machine, status: Status::Up, .. }
            | Event::Note {
                machine,
                note:
                    Note::BecameMaster { .. }
                    | Note::Routed { .. }
                    | Note::Health { up: true, .. }
                    | Note::Kubernetes(ha_lab_systems::ha::kubernetes::Note::Endpoint { .. }),
                ..
            } => path.contains(machine),
            Event::Fault { fault: Fault::Command(_, Command::Own(_)), .. } => false,
            Event::Fault { fault, .. } => Impact::of(fault) != Impact::Harm && concerns(fault, &path),
            _ => false,
        };
        let changed = self
            .key_events(note_order)
            .take_while(|record| record.at > SimTime::ZERO)
            .find(|record| changes_path(&record.event));
        changed.map(|record| record.order).max(self.unrepaired_fault(&path, note_order))
    }

    /// Finds an event in the window, or among the key events outside it.
    pub(super) fn find(&self, order: u64) -> Option<Replayed> {
        let from_key_events = || {
            let record = self.key_events(order + 1).next().filter(|record| record.order == order)?;
            Some(Replayed { record: *record, cause: None })
        };
        self.window.get(order).copied().or_else(from_key_events)
    }

    /// Returns the key events before number `order`, newest first.
    pub(crate) fn key_events(&self, order: u64) -> impl Iterator<Item = &RecordedEvent> {
        let key_events = self.player.key_events().iter().chain(self.player.key_events_ahead());
        key_events.rev().skip_while(move |record| record.order >= order)
    }

    /// Returns the event in which a machine stopped, if it is down at event number `order` or came back only after
    /// `since`.
    pub(crate) fn stopped(&self, machine: MachineId, since: SimTime, order: u64) -> Option<u64> {
        let mut first = None;
        for record in self.key_events(order) {
            let Event::Machine { machine: subject, status, .. } = record.event else { continue };
            match status {
                _ if subject != machine => {}
                Status::Up if first.is_some() || record.at <= since => break,
                Status::Up => {}
                _ => first = Some(record.order),
            }
        }
        first
    }
}

/// Whether the event is a client's request timer, which has no cause but the passage of time.
fn is_request_due(event: &Event<Ha>) -> bool {
    matches!(event, Event::Fired { timer: Timer::Probe | Timer::Arrival, .. })
}

fn cause(replayed: &Replayed, kind: CauseKind) -> Cause {
    let RecordedEvent { at, order, event } = replayed.record;
    Cause { at, order, event, how: kind }
}
