//! The stage of the paper's Raft: a row for each server, and the messages in flight.

mod bodies;
pub(super) mod figure;
mod logs_form;
mod narration;
pub(super) mod sequence;
pub(super) mod size;
mod switches;

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::{MachineId, Status, World};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::Message as AnyMessage;
use ha_lab_systems::ha::paper_raft::{Message, Role, Rpc, Server, Violation, server};
use ha_lab_text::families::paper_raft::board::{self as say, texts};
use ha_lab_text::{Lang, Names};

pub use self::bodies::Bodies;
pub use self::logs_form::LogsForm;
pub use self::narration::{Narration, sentence, step_name};
pub use self::switches::{toggle_by_hand, toggle_rule};

/// The fewest columns of the logs.
const MIN_COLUMNS: u32 = 6;
/// The number of colours for terms.
pub const TERM_COLOURS: u32 = 6;

/// Everything that the stage shows of the servers and the messages.
#[derive(Clone, Debug, PartialEq)]
pub struct Board {
    /// The servers.
    pub rows: Vec<Row>,
    /// The number of log indexes to draw.
    pub columns: u32,
    /// The messages in flight, oldest first.
    pub messages: Vec<MessageCard>,
}

/// What a server is doing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the names are those on the stage")]
pub enum State {
    Follower,
    Candidate,
    Leader,
    Down,
    Frozen,
}

impl State {
    /// Returns its name in JSON and in style sheets.
    pub fn name(self) -> &'static str {
        ["follower", "candidate", "leader", "down", "frozen"][self as usize]
    }

    /// Returns its label.
    pub fn label(self, lang: Lang) -> &'static str {
        let t = texts(lang);
        [t.follower, t.candidate, t.leader, t.down, t.frozen][self as usize]
    }
}

/// One server.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    /// The server, for an action.
    pub target: Target,
    /// Its name.
    pub name: String,
    /// Its role, unless it has stopped.
    pub state: State,
    /// Its term and its vote.
    pub term: String,
    /// Its votes as a candidate, the leaders' records of it, and whom it can't reach.
    pub remarks: Vec<String>,
    /// The share of its timer that is left, unless the run is by hand.
    pub timer: Option<f64>,
    /// Its log.
    pub cells: Vec<Cell>,
    /// Whether it has a part in the violation.
    pub is_culprit: bool,
}

/// One log entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cell {
    /// Its index.
    pub index: u32,
    /// Its term.
    pub term: u32,
    /// Its command, if that is known.
    pub command: String,
    /// Whether its server knows it to be committed.
    pub is_committed: bool,
    /// Whether a leader lacks it, although it was committed.
    pub is_lost: bool,
}

/// One message in flight.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MessageCard {
    /// Its ID in the trace.
    pub id: u64,
    /// Its sender, its receiver and its RPC.
    pub title: String,
    /// Its fields.
    pub fields: String,
    /// What its receiver will compare it with.
    pub comparison: String,
    /// The index of the receiver's entry in that comparison. The log may end before it.
    pub compared_index: Option<u32>,
    /// Its receiver.
    pub to: Target,
    from: Target,
    position: u16,
}

impl MessageCard {
    /// Returns the actions that deliver, drop and duplicate it.
    pub fn actions(&self) -> [Action; 3] {
        let Self { from, to, position, .. } = *self;
        [
            Action::Deliver { from, to, position },
            Action::DropMessage { from, to, position },
            Action::Duplicate { from, to, position },
        ]
    }
}

impl Board {
    /// Describes a run of the paper's Raft at its playhead.
    pub fn of(player: &Player, names: &Names, lang: Lang) -> Self {
        let (world, violation) = (player.world(), player.run().raft_violation());
        let ids = &world.config().layout.data;
        let rows: Vec<Row> = ids.iter().filter_map(|id| row(world, *id, violation, names, lang)).collect();
        let messages = if violation.is_none() { Self::messages_of(world, names, lang) } else { Vec::new() };
        Self { columns: rows.iter().map(|row| row.cells.len() as u32).fold(MIN_COLUMNS, u32::max), rows, messages }
    }

    /// Describes the messages in flight, oldest first.
    pub fn messages_of(world: &World<Ha>, names: &Names, lang: Lang) -> Vec<MessageCard> {
        let mut flights: Vec<(u64, MachineId, MachineId, &Message)> = Vec::new();
        for (id, from, to, body) in world.datagrams() {
            if let AnyMessage::PaperRaft(message) = body {
                flights.insert(flights.partition_point(|earlier| earlier.0 < id), (id, from, to, message));
            }
        }
        let card = |(at, &(id, from, to, message)): (usize, &(u64, MachineId, MachineId, &Message))| {
            let (comparison, compared_index) = comparison(&*server(world, to)?, message, names, lang);
            Some(MessageCard {
                id,
                title: format!(
                    "{} → {} {}",
                    names.name(lang, from),
                    names.name(lang, to),
                    say::rpc(lang, &message.rpc)
                ),
                fields: say::fields(message),
                comparison,
                compared_index,
                from: Target::Node(from.number()),
                to: Target::Node(to.number()),
                position: flights[..at].iter().filter(|earlier| (earlier.1, earlier.2) == (from, to)).count() as u16,
            })
        };
        flights.iter().enumerate().filter_map(card).collect()
    }
}

/// Returns a server's state, or `None` if the machine isn't one.
pub fn state(world: &World<Ha>, id: MachineId) -> Option<State> {
    Some(match (world.machine(id).status(), &server(world, id)?.role) {
        (Status::Frozen, _) => State::Frozen,
        (Status::Up, Role::Follower) => State::Follower,
        (Status::Up, Role::Candidate { .. }) => State::Candidate,
        (Status::Up, Role::Leader { .. }) => State::Leader,
        _ => State::Down,
    })
}

fn row(world: &World<Ha>, id: MachineId, violation: Option<Violation>, names: &Names, lang: Lang) -> Option<Row> {
    let (me, machine, layout) = (server(world, id)?, world.machine(id), &world.config().layout);
    let peers = || layout.data.iter().copied().filter(move |other| *other != id);
    let mut remarks = Vec::new();
    if let Role::Candidate { votes } = me.role {
        remarks.push(say::votes(lang, votes.count_ones(), layout.majority()));
    }
    for peer in peers() {
        if let Role::Leader { next_index, match_index } = &server(world, peer)?.role {
            remarks.push(say::progress(lang, &names.name(lang, peer), next_index[id.index()], match_index[id.index()]));
        }
    }
    let cut = names.list(lang, peers().filter(|peer| !world.network().passes(id, *peer)));
    remarks.extend((!cut.is_empty()).then(|| say::cut_off(lang, &cut)));
    let (culprits, lost) = match violation {
        Some(Violation::ElectionSafety { leaders, .. }) => (leaders.to_vec(), None),
        Some(Violation::LeaderCompleteness { index, entry_term, leader, .. }) => {
            (vec![leader.0], Some((index, entry_term)))
        }
        None => (Vec::new(), None),
    };
    let cells = (1..).zip(&me.persistent.log).map(|(index, entry)| Cell {
        index,
        term: entry.term,
        command: say::command(lang, entry.command, names),
        is_committed: index <= me.commit_index,
        is_lost: lost == Some((index, entry.term)),
    });
    let now = machine.local(world.now());
    let timer = machine.timers().first().filter(|_| violation.is_none() && machine.status() == Status::Up);
    Some(Row {
        target: Target::Node(id.number()),
        name: names.name(lang, id),
        state: state(world, id)?,
        term: say::term_and_vote(lang, me.term(), me.persistent.voted_for.map(|vote| names.node(vote)).as_deref()),
        remarks,
        timer: timer
            .map(|it| it.deadline.since(now.min(it.deadline)) as f64 / it.deadline.since(it.set_at).max(1) as f64),
        cells: cells.collect(),
        is_culprit: culprits.contains(&id.number()),
    })
}

fn comparison(receiver: &Server, message: &Message, names: &Names, lang: Lang) -> (String, Option<u32>) {
    let (name, term, own) = (names.node(receiver.id), receiver.term(), &receiver.persistent);
    let (text, index) = match message.rpc {
        Rpc::RequestVote { .. } => (say::compares_last(lang, &name, term, own.last()), own.last_index()),
        Rpc::AppendEntries { prev_log_index: index, .. } => {
            (say::compares_previous(lang, &name, term, index, own.term_at(index)), index)
        }
        Rpc::RequestVoteReply { .. } | Rpc::AppendEntriesReply { .. } => (say::compares_term(lang, &name, term), 0),
    };
    (text, Some(index).filter(|index| *index > 0))
}
