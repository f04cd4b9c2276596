//! What the last step did, from the servers' own notes.

use ha_lab_engine::player::{Player, RecordedEvent};
use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::{Event, Fault, MachineId};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::Message as AnyMessage;
use ha_lab_systems::ha::paper_raft::{Message, Note, Role, Rpc, note_of};
use ha_lab_text::families::paper_raft::board::{self as say, texts};
use ha_lab_text::families::paper_raft::violation;
use ha_lab_text::{Lang, Names, action_among, event, unable_among};

/// The most sentences in the list.
const MAX_SENTENCES: usize = 24;
/// The number of key events that the list has while the run plays by itself.
const RECENT_EVENTS: usize = 6;

/// The sentence above the stage, and the list beside it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Narration {
    /// What matters most.
    pub headline: String,
    /// Whether that is a violation, or a step that couldn't be done.
    pub is_alarm: bool,
    /// What happened, oldest first.
    pub happened: Vec<String>,
}

impl Narration {
    /// Describes the last step of a run by hand, or else the latest key events.
    pub fn of(player: &Player, names: &Names, lang: Lang) -> Self {
        let is_by_hand = player.scenario().is_by_hand();
        let mut records: Vec<&RecordedEvent> = if is_by_hand {
            let last = player.recent_events().next_back().map(|record| record.at);
            player.recent_events().rev().take_while(|record| Some(record.at) == last).collect()
        } else {
            player.key_events().iter().rev().filter(|record| weight(record).is_some()).take(RECENT_EVENTS).collect()
        };
        records.reverse();
        let mut told: Vec<(u8, &RecordedEvent)> =
            records.into_iter().filter_map(|it| Some((weight(it)?, it))).collect();
        let main = told.iter().max_by_key(|(weight, record)| (is_by_hand.then_some(*weight), record.order)).copied();
        // One step can deliver a whole election, and what the winner does next.
        let is_win = |record: &&RecordedEvent| matches!(note_of(&record.event), Some(Note::Wins { .. }));
        let win = told
            .iter()
            .map(|(_, record)| *record)
            .rfind(is_win)
            .filter(|win| main.is_some_and(|it| it.1.order > win.order));
        let main_sentences = |record: &RecordedEvent| {
            let both =
                win.filter(|_| is_by_hand).into_iter().chain([record]).map(|it| sentence(&it.event, names, lang));
            both.collect::<Vec<_>>().join(if lang == Lang::En { " " } else { "" })
        };
        if told.len() > 1 {
            told.retain(|(weight, _)| *weight > 0);
        }
        if told.len() > MAX_SENTENCES {
            told.retain(|(_, record)| note_of(&record.event).is_none_or(|note| note.is_key()));
        }
        let hidden = told.len().saturating_sub(MAX_SENTENCES);
        let sentences = told[hidden..].iter().map(|(_, record)| sentence(&record.event, names, lang));
        let mut happened: Vec<String> =
            (hidden > 0).then(|| say::earlier(lang, hidden)).into_iter().chain(sentences).collect();
        happened.dedup();
        let alarm = (player.run().raft_violation().map(|it| say::ends_the_run(lang, &violation(lang, it, names))))
            .or_else(|| failed_step(player, names, lang));
        let is_about_votes = |record: &RecordedEvent| {
            matches!(note_of(&record.event), Some(Note::CountsVote { .. }))
                || matches!(record.event, Event::Lost { .. })
        };
        let may_end_election = !is_by_hand
            || player
                .recent_events()
                .rev()
                .take_while(|it| Some(it.at) == main.map(|main| main.1.at))
                .any(is_about_votes);
        let start = || match player.scenario().paper_raft().and_then(|raft| Some((raft.leader?, raft.first_term()))) {
            Some((leader, term)) => say::starts_as_leader(lang, &names.target(lang, leader), term),
            None if is_by_hand && player.next_step().is_some() => texts(lang).start_with_steps.to_owned(),
            None if is_by_hand => texts(lang).start_by_hand.to_owned(),
            None => texts(lang).start.to_owned(),
        };
        let headline = (alarm.clone().or_else(|| may_end_election.then(|| stalemate(player, names, lang)).flatten()))
            .unwrap_or_else(|| main.map_or_else(start, |(_, record)| main_sentences(record)));
        Self { headline, is_alarm: alarm.is_some(), happened }
    }
}

/// Names a step as the stage's buttons do.
pub fn step_name(action: &Action, names: &Names, lang: Lang) -> String {
    let (t, name) = (texts(lang), |target: Target| names.target(lang, target));
    let on_link = |verb: &str, from, to, position: u16| match position {
        0 => format!("{verb} {} → {}", name(from), name(to)),
        _ => format!("{verb} {} → {} (position {position})", name(from), name(to)),
    };
    match *action {
        Action::FireTimer { on } => format!("{} {}", t.time_out, name(on)),
        Action::MachineCrash { on } => format!("{} {}", t.kill, name(on)),
        Action::Restart { on } => format!("{} {}", t.restart, name(on)),
        Action::Deliver { from, to, position } => on_link(t.deliver, from, to, position),
        Action::DropMessage { from, to, position } => on_link(t.drop, from, to, position),
        Action::Duplicate { from, to, position } => on_link(t.duplicate, from, to, position),
        Action::DeliverAll => t.deliver_all.to_owned(),
        _ => action_among(lang, action, names),
    }
}

/// Returns how much an event says about its step, or `None` if it isn't told. One of weight 0 is told only if it is alone.
fn weight(record: &RecordedEvent) -> Option<u8> {
    Some(match record.event {
        Event::Note { .. } => match note_of(&record.event)? {
            Note::Commits { .. } => 9,
            Note::CannotCommit { .. } => 7,
            Note::Wins { .. } => 6,
            Note::AdoptsTerm { steps_down: true, .. } | Note::Yields { .. } => 4,
            Note::Deletes { .. } => 8,
            Note::AdoptsTerm { .. } | Note::IgnoresVote { .. } | Note::IgnoresReply { .. } => 1,
            Note::HasEntries { .. } | Note::Matches { .. } => 2,
            Note::RefusesVote { .. } | Note::GrantsVote { .. } | Note::RefusesEntries { .. } | Note::Appends { .. } => {
                5
            }
            _ => 3,
        },
        Event::Lost { .. } => 1,
        Event::Fault { fault: Fault::DeliverAll, .. } => 0,
        // The events that follow say more.
        Event::Fault {
            fault: Fault::Command(..) | Fault::Deliver { .. } | Fault::DropMessage { .. } | Fault::Restart(_),
            ..
        } => return None,
        Event::Fault { .. } => 3,
        _ => return None,
    })
}

/// Describes a decision, a fault or a lost message.
pub fn sentence(what: &Event<Ha>, names: &Names, lang: Lang) -> String {
    let name = |id: MachineId| names.name(lang, id);
    match *what {
        Event::Lost { from, to, why, .. } => say::lost(lang, &name(from), &name(to), why),
        Event::Fault { fault, .. } => match fault {
            Fault::MachineCrash(id) | Fault::ProcessCrash(id) | Fault::PowerLoss(id) => say::crashes(lang, &name(id)),
            Fault::Duplicate { from, to, .. } => say::duplicated(lang, &name(from), &name(to)),
            Fault::DeliverAll => texts(lang).none_to_deliver.to_owned(),
            Fault::Partition(1..) => texts(lang).partitioned.to_owned(),
            Fault::Heal => texts(lang).healed.to_owned(),
            _ => event(lang, what, names),
        },
        _ => event(lang, what, names),
    }
}

/// Describes a step of the scenario that couldn't be done, unless something has happened since.
fn failed_step(player: &Player, names: &Names, lang: Lang) -> Option<String> {
    let step = player
        .run()
        .skipped()
        .last()
        .filter(|step| player.recent_events().next_back().is_none_or(|it| it.at <= step.at))?;
    Some(say::failed_step(lang, &step_name(&step.action, names, lang), &unable_among(lang, &step.why, names)))
}

/// Describes the newest term's election, if all of its messages have arrived or are lost, and nobody has won.
fn stalemate(player: &Player, names: &Names, lang: Lang) -> Option<String> {
    let world = player.world();
    let servers = || world.machines().filter_map(|(id, machine)| Some((id, machine.process()?.paper_server()?)));
    let newest = servers().map(|(_, server)| server.term()).max()?;
    let is_open = world.datagrams().any(|(.., message)| match message {
        AnyMessage::PaperRaft(Message { term, rpc }) => {
            *term == newest && matches!(rpc, Rpc::RequestVote { .. } | Rpc::RequestVoteReply { .. })
        }
        _ => false,
    });
    let is_won = player
        .key_events()
        .iter()
        .rev()
        .any(|it| matches!(note_of(&it.event), Some(Note::Wins { term, .. }) if term == newest));
    let candidates =
        servers().filter(|(_, server)| server.term() == newest).filter_map(|(id, server)| match server.role {
            Role::Candidate { votes } => Some((id, votes.count_ones())),
            _ => None,
        });
    match candidates.collect::<Vec<_>>()[..] {
        _ if is_open || is_won => None,
        [] => None,
        [(id, votes)] => {
            Some(say::lost_election(lang, &names.name(lang, id), newest, votes, world.config().layout.majority()))
        }
        ref all => Some(say::split_vote(lang, &names.list(lang, all.iter().map(|(id, _)| *id)), newest)),
    }
}
