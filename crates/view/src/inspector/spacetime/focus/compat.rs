//! The released filter for an outage's key messages. The lab shows those in the [sequence figure](crate::sequence).

use ha_lab_engine::player::Player;
use ha_lab_sim::{Event, MachineId, SimTime};
use ha_lab_systems::ha::message::Kind;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::sort;

use super::Focus;
use crate::inspector::spacetime::{Category, Delivery, Message, Spacetime};

/// How many failed messages of each category are shown between two machines. The later ones only repeat them.
const FAILURES_SHOWN: usize = 2;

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
    pub(in crate::inspector::spacetime) fn shows(&self, order: u64) -> Option<bool> {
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
        self.show_last_outage(player);
        if let Some(focus) = &mut self.focus {
            focus.filter = Some(Self::find_key_messages);
        }
        self.filter(player);
    }

    /// Shows the messages that [`Self::show_key_messages`] hid.
    pub fn show_all_messages(&mut self) {
        (self.focus, self.folds.only) = (None, None);
    }

    fn find_key_messages(&mut self, player: &Player, focus: &Focus) {
        let (from, until) = focus.range;
        let messages: Vec<&Message> =
            self.tape.messages().filter(|message| message.end >= from && message.left <= until).collect();
        let ends = |message: &&Message| [message.sent.map(|(_, order)| order), message.ended].into_iter().flatten();
        let all = || messages.iter().flat_map(ends);
        let mut events: Vec<u64> = key_messages(player, focus, &messages).iter().flat_map(ends).collect();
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
