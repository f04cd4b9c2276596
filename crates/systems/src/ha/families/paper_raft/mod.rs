//! The Raft of the paper as a system: each machine runs a [`Server`], and there is nothing else.
//!
//! The servers are the only machines, so a server's ID is its machine's index. A client's request is a command to the leader.

mod options;

use std::borrow::Cow;
use std::rc::Rc;
use std::sync::Arc;

pub use ha_lab_consensus::paper::{
    Command as EntryCommand, Entry, Id, MAX_SERVERS, Message, Mismatch, Note, Persistent, Refusal, Role, Rpc,
    SafetyMonitor, Server, Violation,
};
use ha_lab_consensus::paper::{Effect, Input as ServerInput};
use ha_lab_sim::{Event, Input, LocalTime, MachineId, Outbox, Rng, World};

pub use self::options::{PaperRaft, SafetyRule};
use super::{Boot, OwnMessage, OwnNote, Processes};
use crate::ha::config::SystemKind;
use crate::ha::manager::raft;
use crate::ha::message::{Brief, Command, Kind, Timer};
use crate::ha::parts::early_timer::EarlyTimer;
use crate::ha::program::Program;
use crate::ha::shape::{Decider, Masters};
use crate::ha::topic::{Purpose, Topic, answers, says};
use crate::ha::{self, Config, Durable, Ha, Node, Shape, Write, inspect};

/// The most entries in a log.
pub const MAX_ENTRIES: usize = 99;
/// The number of messages in flight from which no step by hand may add more.
pub const MAX_MESSAGES: usize = 500;

/// The system's general properties.
pub const SHAPE: Shape = Shape {
    stores_data: true,
    masters: Masters::One,
    decider: Decider::Members,
    has_balancers: false,
    has_clients: false,
};

const ELECTION: Timer = Timer::Raft(raft::Timer::Election);
const HEARTBEAT: Timer = Timer::Raft(raft::Timer::Heartbeat);

impl Config {
    /// Returns the options of the paper's Raft, if that is the system.
    pub fn paper_raft(&self) -> Option<&Arc<PaperRaft>> {
        if let SystemKind::PaperRaft(options) = &self.system { Some(options) } else { None }
    }
}

/// The servers.
pub(super) struct Servers;

impl Processes for Servers {
    fn boot(&self, Boot { config, machine, durable, first }: Boot<'_>) -> Option<Box<dyn Program>> {
        Some(Box::new(Process::new(config.paper_raft()?, machine, durable, first)))
    }
}

/// A server's process.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Process {
    options: Arc<PaperRaft>,
    server: Server,
    /// What it says when it starts, unless that is the first time.
    restart: Option<Note>,
}

impl Process {
    fn new(options: &Arc<PaperRaft>, machine: MachineId, disk: &Durable, first: bool) -> Self {
        let saved = disk.paper_raft.as_deref().cloned().unwrap_or_else(|| options.initial(machine.number()));
        let before = Server::new(machine.number(), options.servers, options.rules(), saved);
        let mut server = if first { before.clone() } else { before.clone().restarted() };
        if first && options.is_first_leader(server.id) {
            server.lead();
        }
        let restart = (!first).then(|| Note::Restarts {
            term: server.term(),
            forgot_vote: server.persistent.voted_for != before.persistent.voted_for,
            forgot_log: server.persistent.log != before.persistent.log,
        });
        Self { options: Arc::clone(options), server, restart }
    }

    /// Returns the timer of its role.
    fn timer(&self) -> Timer {
        if matches!(self.server.role, Role::Leader { .. }) { HEARTBEAT } else { ELECTION }
    }

    fn reset_timer(&self, out: &mut Outbox<Ha>) {
        let PaperRaft { by_hand: false, heartbeat_us, election_lo_us, election_hi_us, .. } = *self.options else {
            return;
        };
        if self.timer() == HEARTBEAT {
            out.cancel_timer(ELECTION);
            out.set_timer(HEARTBEAT, heartbeat_us, heartbeat_us);
        } else {
            out.cancel_timer(HEARTBEAT);
            out.set_timer(ELECTION, election_lo_us, election_hi_us);
        }
    }
}

impl Program for Process {
    fn step(&mut self, _: LocalTime, input: Input<Ha>, _: bool, _: &mut Rng, out: &mut Outbox<Ha>) {
        let saved = self.server.persistent.clone();
        let effects = match input {
            Input::Start => self.restart.take().map(Effect::Note).into_iter().chain([Effect::ResetTimer]).collect(),
            Input::Timer(_) => self.server.step(ServerInput::Timeout),
            Input::Message { from, body: ha::message::Message::PaperRaft(message), .. } => {
                self.server.step(ServerInput::Message(from.number(), message))
            }
            Input::Command(Command::Own(request)) => {
                let command = if request.is_read { EntryCommand::Read } else { EntryCommand::Write };
                self.server.step(ServerInput::Request(command(request.number)))
            }
            _ => return,
        };
        // The disk takes no time, so this is saved before any message arrives.
        if self.server.persistent != saved {
            out.persist(Write::PaperRaft(Rc::new(self.server.persistent.clone())));
        }
        for effect in effects {
            match effect {
                Effect::Send(to, message) => {
                    out.datagram(MachineId::from_index(to.into()), ha::message::Message::PaperRaft(message));
                }
                Effect::ResetTimer => self.reset_timer(out),
                Effect::Note(note) => out.note(ha::note::Note::PaperRaft(note)),
            }
        }
    }

    fn role(&self) -> inspect::Role {
        match self.server.role {
            Role::Follower => inspect::Role::Follower,
            Role::Candidate { .. } => inspect::Role::Candidate,
            Role::Leader { .. } => inspect::Role::Leader,
        }
    }

    fn epoch(&self) -> u32 {
        self.server.term()
    }

    fn countdown(&self) -> Option<Timer> {
        Some(self.timer())
    }

    /// By hand, its timer is never set.
    fn early_timer(&self) -> EarlyTimer {
        EarlyTimer::Always
    }
}

impl Node {
    /// Returns the server of the paper's Raft that this process is.
    pub fn paper_server(&self) -> Option<&Server> {
        Some(&self.get::<Process>()?.server)
    }
}

/// Returns a machine's server, or what it would be after a restart if the machine is down.
pub fn server(world: &World<Ha>, id: MachineId) -> Option<Cow<'_, Server>> {
    let (options, machine) = (world.config().paper_raft()?, world.machine(id));
    let restarted = || Cow::Owned(Process::new(options, id, machine.disk().image(), false).server);
    Some(machine.process().and_then(Node::paper_server).map_or_else(restarted, Cow::Borrowed))
}

/// Returns the decision that an event is.
pub fn note_of(event: &Event<Ha>) -> Option<Note> {
    if let Event::Note { note: ha::note::Note::PaperRaft(note), .. } = *event { Some(note) } else { None }
}

/// Returns the running leader with the highest term.
pub fn leader(world: &World<Ha>) -> Option<MachineId> {
    let servers = world.machines().filter_map(|(id, machine)| Some((id, machine.process()?.paper_server()?)));
    let leaders = servers.filter(|(_, server)| matches!(server.role, Role::Leader { .. }));
    leaders.max_by_key(|(_, server)| server.term()).map(|(id, _)| id)
}

impl OwnMessage for Message {
    /// It has the numbers that other systems give the same kind of message.
    fn brief(&self) -> Brief {
        let Self { term, rpc } = self;
        let (kind, number, encoded_detail) = match *rpc {
            Rpc::RequestVote { last_log_index, .. } => (Kind::Canvass, last_log_index, 0),
            Rpc::RequestVoteReply { vote_granted: true } => (Kind::VoteGranted, 0, 0),
            Rpc::RequestVoteReply { vote_granted: false } => (Kind::VoteRefused, 0, 0),
            Rpc::AppendEntries { prev_log_index, ref entries, .. } => {
                (Kind::Append, prev_log_index, entries.len() as u32)
            }
            Rpc::AppendEntriesReply { success: true, prev_log_index, entries } => {
                (Kind::AppendReply, prev_log_index + entries, prev_log_index + entries)
            }
            Rpc::AppendEntriesReply { success: false, prev_log_index, .. } => (Kind::AppendRefused, prev_log_index, 0),
        };
        Brief { kind, is_probe: false, epoch: *term, number, encoded_detail, lane: 0 }
    }

    fn topic(&self) -> Purpose {
        match self.rpc {
            Rpc::RequestVote { .. } => says(Topic::Vote),
            Rpc::RequestVoteReply { .. } => answers(Topic::Vote),
            Rpc::AppendEntries { .. } => says(Topic::Copy),
            Rpc::AppendEntriesReply { success, .. } => answers(if success { Topic::Copy } else { Topic::Rejection }),
        }
    }
}

impl OwnNote for Note {
    fn is_key(&self) -> bool {
        Self::is_key(self)
    }
}
