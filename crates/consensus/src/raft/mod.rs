//! The Raft consensus protocol: one server of an ensemble that replicates a log.
//!
//! Numbers with § are sections of Ongaro's dissertation, "Consensus: Bridging Theory and Practice" (2014).
//!
//! 1. **Leader election** (`election`): a server that hears from no leader for a random timeout runs a pre-vote (§9.6), then
//!    increments the term and requests votes (§3.4). A server votes once per term, and only for a candidate whose log is at least
//!    as up to date as its own (§3.6.1).
//! 2. **Log replication** (`replication`, `follower`): the leader sends entries in parallel with its own disk write (§10.2.1),
//!    and its log wins any conflict (§3.5). An entry of the leader's own term is committed once a majority has it on disk
//!    (§3.6.2).
//! 3. **Linearizable reads** (`read`): the leader first confirms that it is still the leader (§6.4).
//! 4. **Leadership transfer** (`transfer`, §3.10), **single-server membership changes** (`change`, §4) and **log compaction**
//!    with snapshots (`snapshot`, §5).
//!
//! These invariants (§3.2) hold under crashes and lost, delayed or duplicated messages, as long as disks keep synced writes:
//!
//! - there is at most one leader per term;
//! - a leader only appends to its log;
//! - logs that have the same entry at an index are identical up to that index;
//! - a committed entry is in the log of every later leader;
//! - no two servers apply different entries at the same index.
//!
//! **State is persisted before it is acknowledged** (`persist`): votes and append responses are sent only after their writes are
//! synced.
//!
//! The server is a pure state machine without a clock. It sets timers as ranges, from which the embedder draws.
//!
//! ```
//! use ha_lab_consensus::raft::{Command, Config, Durable, Effect, Input, Members, Outbox, Raft};
//! use ha_lab_sim::MachineId;
//!
//! #[derive(Clone, PartialEq, Eq, Hash, Debug)]
//! struct Add(u32);
//! impl Command for Add {
//!     type State = u32;
//! }
//!
//! // A single server elects itself, and commits an entry as soon as it is on disk.
//! let me = MachineId::from_index(0);
//! let mut disk = Durable::<Add>::new(Members::of([me]));
//! let mut server = Raft::new(Config::paper(), me, &disk);
//! let (mut sum, mut out) = (0, Outbox::default());
//! for input in [Input::Start, Input::Campaign, Input::Propose(Add(5)), Input::Propose(Add(2))] {
//!     server.step(input, &mut out);
//!     out.each(|effect, out| match effect {
//!         Effect::Persist(id, write) => {
//!             disk.apply(write);
//!             server.step(Input::Synced(id), out);
//!         }
//!         Effect::Committed(_, ha_lab_consensus::raft::Payload::Command(Add(n))) => sum += n,
//!         _ => {}
//!     });
//! }
//! assert!(server.is_leader());
//! assert_eq!(sum, 7);
//! ```

mod change;
mod config;
mod durable;
mod election;
mod follower;
mod io;
pub mod limits;
mod log;
mod members;
mod message;
mod note;
mod persist;
mod read;
mod replication;
mod role;
mod snapshot;
mod transfer;
mod view;

use std::rc::Rc;

pub use config::{Config, Timing};
pub use durable::{Durable, Write};
use ha_lab_sim::MachineId;
pub use io::{Effect, InFlight, Input, Outbox, WriteId};
pub use log::{Command, Entry, Log, Payload, Pos, Snapshot};
pub use members::{Change, Members};
pub use message::{Brief, Kind, Message, Timer};
pub use note::{Busy, Note, Refusal, RoleChangeReason};
pub use role::{Ballots, CatchUp, Flow, Followers, Leader, Progress, Read, Role, Transfer};

/// One server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Raft<C: Command> {
    config: Config,
    me: MachineId,
    /// The latest term that the server has seen.
    term: u32,
    /// The candidate that the server voted for in this term.
    vote: Option<MachineId>,
    /// The log, including unsynced entries.
    log: Log<C>,
    /// The minimum log position assumed when voting ([`Durable::floor`]).
    floor: Pos,
    /// The commit index. Entries up to it have been passed to the state machine.
    commit: u32,
    role: Role,
    /// The leader of this term, if known.
    leader: Option<MachineId>,
    /// Whether the leader was heard within the minimum election timeout (§4.2.3).
    in_leader_lease: bool,
    /// The peers reached since startup: bit *i* is machine *i*.
    reached_peers: u32,
    /// Reads forwarded to the leader, each with its read index once known.
    forwarded_reads: Vec<(u64, Option<u32>)>,
    persister: persist::Persister<C>,
    /// A shared empty entry list. Most appends only probe or announce the commit index, and this saves their allocation.
    no_entries: Rc<[Entry<C>]>,
}

impl<C: Command> Raft<C> {
    /// Creates a server from its durable state. It does nothing before [`Input::Start`]. The state machine starts from the log's
    /// snapshot; later entries are applied when the server learns again that they are committed.
    pub fn new(config: Config, me: MachineId, durable: &Durable<C>) -> Self {
        Self {
            config,
            me,
            term: durable.term,
            vote: durable.vote,
            log: durable.log.clone(),
            floor: durable.floor,
            commit: durable.log.base(),
            role: Role::Follower,
            leader: None,
            in_leader_lease: false,
            reached_peers: 0,
            forwarded_reads: Vec::new(),
            persister: persist::Persister::new(durable.log.last_index()),
            no_entries: Rc::new([]),
        }
    }

    /// Handles one input and puts its effects into `out`.
    pub fn step(&mut self, input: Input<C>, out: &mut Outbox<C>) {
        match input {
            Input::Synced(write) => self.synced(write, out),
            Input::WriteFailed(write) => self.write_failed(write, out),
            Input::Timer(Timer::Disk) => self.rewrite_state(out),
            _ if self.persister.has_failed() => self.refuse(&input, out),
            Input::Start => self.start(out),
            Input::Message { from, body } => self.message(from, body, out),
            Input::Timer(timer) => self.timer(timer, out),
            Input::Propose(command) => self.propose(command, out),
            Input::ReadIndex(ctx) => self.read_index(ctx, out),
            Input::Transfer(to) => self.transfer(to, out),
            Input::Change(change) => self.change(change, out),
            Input::TakeOffice => self.bootstrap_as_leader(out),
            Input::Campaign => self.campaign(RoleChangeReason::Told, out),
            Input::Compact { index, state } => self.compact(index, state, out),
            Input::QuorumLost => self.become_follower(self.term, None, RoleChangeReason::NoQuorum, out),
        }
        self.persist_term(out);
    }

    fn timer(&mut self, timer: Timer, out: &mut Outbox<C>) {
        match timer {
            Timer::Election => self.election_timeout(out),
            Timer::Lease => self.in_leader_lease = false,
            Timer::Heartbeat => self.heartbeat_timer(out),
            Timer::Quorum => self.check_quorum(out),
            Timer::Transfer => self.transfer_timeout(out),
            Timer::CatchUp => self.catch_up_timeout(out),
            Timer::Disk => {}
        }
    }

    fn message(&mut self, from: MachineId, body: Message<C>, out: &mut Outbox<C>) {
        match body {
            Message::RequestVote { term, last, pre, transfer } => {
                self.on_request_vote(from, election::VoteRequest { term, last, pre, transfer }, out);
            }
            Message::Vote { term, pre, granted } => self.on_vote_response(from, term, pre, granted, out),
            Message::Append { term, prev, entries, commit } => {
                if self.check_leader_term(from, term, out) {
                    self.append_entries(from, prev, entries, commit, out);
                }
            }
            Message::Heartbeat { term, commit, round } => {
                if self.check_leader_term(from, term, out) {
                    self.heartbeat(from, commit, round, out);
                }
            }
            Message::InstallSnapshot { term, snapshot } => {
                if self.check_leader_term(from, term, out) {
                    self.install_snapshot(from, snapshot, out);
                }
            }
            Message::Appended { term, matched } => {
                if self.accepts_response(from, term, out) {
                    self.on_append_accepted(from, matched, out);
                }
            }
            Message::AppendRefused { term, prev, hint } => {
                if self.accepts_response(from, term, out) {
                    self.on_append_rejected(from, prev, hint, out);
                }
            }
            Message::HeartbeatReply { term, round } => {
                if self.accepts_response(from, term, out) {
                    self.heartbeat_reply(from, round, out);
                }
            }
            Message::TimeoutNow { term } => self.timeout_now(term, out),
            Message::ReadIndex { term, ctx } => self.on_read_index_request(from, term, ctx, out),
            Message::ReadIndexReply { ctx, index, .. } => self.on_read_index_response(ctx, index, out),
            Message::Hello { answer, .. } => self.on_hello(from, answer, out),
            Message::Propose { command, .. } => self.propose(command, out),
        }
    }

    /// Whether this server is the leader of the response's term. A newer term makes it step down (§3.3).
    fn accepts_response(&mut self, from: MachineId, term: u32, out: &mut Outbox<C>) -> bool {
        if term > self.term {
            self.become_follower(term, None, RoleChangeReason::NewerTerm, out);
        }
        match &mut self.role {
            Role::Leader(leader) if term == self.term => {
                leader.heard |= members::bit(from);
                true
            }
            _ => false,
        }
    }

    /// Refuses requests while the disk has failed.
    fn refuse(&self, input: &Input<C>, out: &mut Outbox<C>) {
        match input {
            Input::Propose(_) | Input::Transfer(_) | Input::Change(_) => out.refuse(Busy::DiskFailed),
            Input::ReadIndex(ctx) => self.refuse_read(*ctx, out),
            _ => {}
        }
    }
}
