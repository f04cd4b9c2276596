//! Shows the last outage with only the messages that decided it, and replays messages that are no longer in memory.

use ha_lab_engine::explain::Incident;
use ha_lab_engine::player::Player;
use ha_lab_sim::{Event, MachineId, Micros, SimTime};
use ha_lab_systems::ha::message::Kind;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::sort;

use super::message_log::{Category, Delivery, MAX_REPLAYED, Message};
use super::{Spacetime, Spacing};

/// How many failed messages of each category are shown between two machines. The later ones only repeat them.
const FAILURES_SHOWN: usize = 2;

/// The outage that the diagram is focused on.
#[derive(Clone, Copy, Debug)]
pub(super) struct Focus {
    /// When the outage started.
    started: SimTime,
    /// The machine that its fault hit, if it hit only one.
    failed: Option<MachineId>,
    /// The time range that is filtered. It has no end while the outage is ongoing.
    range: (SimTime, SimTime),
    branch: u32,
}

/// The messages that decided an outage.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct KeyMessages {
    /// The event numbers in which all other messages are hidden.
    range: (u64, u64),
    /// The numbers of the messages' events, sorted.
    events: Vec<u64>,
}

impl KeyMessages {
    /// Whether an event is shown, or `None` if it is outside the outage.
    pub(super) fn shows(&self, order: u64) -> Option<bool> {
        (self.range.0..=self.range.1).contains(&order).then(|| self.events.binary_search(&order).is_ok())
    }
}

impl Spacetime {
    /// Whether there is an outage for [`Self::show_key_messages`] to show.
    pub fn has_outage(player: &Player) -> bool {
        let latest = player.explored_metrics_recorder().latest_incident(player.explored());
        latest.is_some_and(|latest| latest.number > 1 || latest.started <= player.now())
    }

    /// Scrolls to the last outage, and hides the messages that didn't decide it. Does nothing if there has been none.
    pub fn show_key_messages(&mut self, player: &Player) {
        let Some(outage) = Incident::last_explored(player) else { return };
        self.space(player, Spacing::Time);
        let length_us = outage.until.since(outage.started);
        let usual_us = super::initial_range_us(player);
        let margin_us = (length_us / 6).max(usual_us / 12);
        let from = SimTime::from_us(outage.started.us().saturating_sub(margin_us));
        let until = outage.until.after(if outage.is_ongoing { margin_us.max(usual_us / 2) } else { margin_us / 2 });
        self.axis.per_px = until.since(from).max(1_000) as f64 / self.axis.height;
        (self.axis.top, self.axis.follows) = (from.us() as f64, outage.is_ongoing);
        self.focus = Some(Focus {
            started: outage.started,
            failed: outage.nearest_fault(player).and_then(|(_, fault)| fault.machine()),
            range: (from, if outage.is_ongoing { SimTime::NEVER } else { until }),
            branch: player.branch(),
        });
        self.recall(player);
        self.follow(player);
        self.filter(player);
    }

    /// Shows the messages that [`Self::show_key_messages`] hid.
    pub fn show_all_messages(&mut self) {
        (self.focus, self.folds.only) = (None, None);
    }

    /// Scrolls to the start of the focused outage, if there is one.
    pub(super) fn scroll_to_focus(&mut self) {
        if let Some(focus) = self.focus.filter(|_| !self.axis.follows) {
            self.axis.top = self.unit_at(focus.range.0);
        }
    }

    /// Shows the focused outage from its start if the playhead has jumped back into it.
    pub(super) fn return_to_focus(&mut self, player: &Player) {
        let focus = self.focus.filter(|focus| (focus.range.0..=focus.range.1).contains(&player.now()));
        if let Some(focus) = focus.filter(|_| self.axis.y(self.head(player)) < 0.0) {
            self.axis.top = self.unit_at(focus.range.0);
        }
    }

    /// Replays the visible range if its messages are no longer in the player's buffer. A very long range is replayed only in part, and
    /// only if it shows the focused outage. Returns whether the log was replaced.
    pub fn recall(&mut self, player: &Player) -> bool {
        if self.axis.spacing == Spacing::Order {
            return false;
        }
        let from = self.moment(0.0);
        let until = self.moment(self.axis.height).min(player.explored());
        let Some((first, last)) = player.whole_wire().next().zip(player.whole_wire().next_back()) else { return false };
        let is_at_end = last.order + 1 >= player.world().events() && player.now() >= until;
        if from >= until || (first.order == 0 || first.at <= from) && (until <= last.at || is_at_end) {
            return self.tape.stop_replaying();
        }
        if self.tape.has_replayed(player, from, until) {
            return false;
        }
        let event_us = last.at.since(first.at) as f64 / player.whole_wire().len() as f64;
        let (length_us, capacity_us) = (until.since(from), (event_us * MAX_REPLAYED as f64) as Micros);
        if length_us > capacity_us
            && self.focus.is_none_or(|focus| from.after(1) < focus.range.0 || from > focus.range.1)
        {
            return self.tape.stop_replaying();
        }
        // The margins let you scroll a little without another replay.
        let margin_us = (capacity_us.saturating_sub(length_us) / 2).min(length_us);
        self.tape.replay(player, SimTime::from_us(from.us().saturating_sub(margin_us)), until.after(margin_us));
        self.finds = if self.query.is_empty() { Vec::new() } else { self.query.all(player, &self.tape) };
        self.filter(player);
        true
    }

    /// Finds the key messages of the focused outage in the log. An action in the past ends the focus.
    pub(super) fn filter(&mut self, player: &Player) {
        let Some(focus) = self.focus else { return };
        if focus.branch != player.branch() {
            self.axis.follows = true;
            return self.show_all_messages();
        }
        let (from, until) = focus.range;
        let messages: Vec<&Message> =
            self.tape.messages().filter(|message| message.end >= from && message.left <= until).collect();
        let ends = |message: &&Message| [message.sent.map(|(_, order)| order), message.ended].into_iter().flatten();
        let all = || messages.iter().flat_map(ends);
        let mut events: Vec<u64> = key_messages(player, &focus, &messages).iter().flat_map(ends).collect();
        sort::by_key(&mut events, |order| *order);
        self.folds.only = Some(KeyMessages { range: (all().min().unwrap_or(0), all().max().unwrap_or(0)), events });
    }
}

/// Returns the votes, the messages that caused a key event or were sent because of one, the failed machine's last heartbeats, and the
/// first failures.
fn key_messages<'a>(player: &Player, focus: &Focus, messages: &[&'a Message]) -> Vec<&'a Message> {
    let decisions: Vec<(SimTime, MachineId)> = (player.story().iter().chain(player.story_ahead()))
        .filter(|record| (focus.started..=focus.range.1).contains(&record.at))
        .filter_map(|record| match record.event {
            Event::Note { note: Note::CaughtUp { .. }, .. } => None,
            Event::Note { machine, .. } => Some((record.at, machine)),
            _ => None,
        })
        .collect();
    let decides = |at: SimTime, machine: MachineId| {
        let same_time = &decisions[decisions.partition_point(|(other, _)| *other < at)..];
        same_time.iter().take_while(|(other, _)| *other == at).any(|(_, other)| *other == machine)
    };
    let first_decision = decisions.first().map_or(SimTime::NEVER, |(at, _)| *at);
    let route = |message: &Message| (message.from, message.to, message.family);
    let (mut key, mut failures, mut last_heartbeats) = (Vec::new(), Vec::new(), Vec::<&Message>::new());
    for message in messages.iter().copied().filter(|message| message.family != Category::Probe) {
        let has_arrived = message.fate == Delivery::Arrived;
        let has_failed =
            matches!(message.fate, Delivery::Lost(_) | Delivery::Held) || message.brief.kind == Kind::Failed;
        if message.left < focus.started && has_arrived {
            if message.family == Category::Pulse && Some(message.from) == focus.failed {
                last_heartbeats.retain(|earlier| earlier.to != message.to);
                last_heartbeats.push(message);
            }
        } else if has_failed {
            // What the nodes send to a failed machine once they have noticed its failure decides nothing.
            let is_lost_vote = message.family == Category::Vote && Some(message.to) != focus.failed;
            let is_telling = message.family == Category::Request || message.left < first_decision || is_lost_vote;
            let is_routine = message.left < focus.started
                || message.family == Category::Replication && Some(message.to) == focus.failed;
            if is_telling
                && !is_routine
                && failures.iter().filter(|other| **other == route(message)).count() < FAILURES_SHOWN
            {
                failures.push(route(message));
                key.push(message);
            }
        } else if has_arrived
            && (message.family == Category::Vote
                || decides(message.end, message.to)
                || message.family != Category::Request && decides(message.left, message.from))
        {
            key.push(message);
        }
    }
    key.extend(last_heartbeats);
    key
}
