//! ZooKeeper's leader election recipe, by which the workers elect a coordinator.
//!
//! 1. Each worker creates an ephemeral sequential node under `/election`, and lists the children.
//! 2. **The lowest number becomes coordinator.** It writes its name to the parent's data, conditional on the version
//!    that it saw.
//! 3. **Each other worker watches the node before its own.** When a node is deleted, only its successor wakes. It lists
//!    the children again, because the deleted node may not have been the coordinator's.
//! 4. The naive variant ([`Recipe::WatchAll`]) watches the parent's children, so every change wakes all workers. That
//!    is the *herd effect*.
//! 5. A worker that switches members, or gets no reply for two keep-alives, lists the children again. That reveals any
//!    operation whose reply was lost, and a duplicate node is deleted.
//! 6. A worker that loses its session stops coordinating, and starts over with a new session.
//!
//! Two workers can briefly both believe that they are coordinator, like the owners of a shard: a session ends at the
//! manager first, and at the worker only when its own clock expires it or it is told.

use ha_lab_sim::{Input, MachineId, Outbox};

use super::super::registry::{Message, Note, Outcome, Registrar, RegistrarUpdate, RegistryCommand, Timer};
use super::{Event, Mode, Op, Path, ReadKind, ReadResult, Session};
use crate::ha::message::{self, Message as HaMessage};
use crate::ha::note;
use crate::ha::system::Ha;

/// Keep-alives without a reply after which a request is retried.
const RETRY_AFTER_KEEP_ALIVES: u8 = 2;

/// What the candidates watch while they wait.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Recipe {
    /// Each watches the node before its own.
    WatchPredecessor,
    /// All watch the parent's children.
    WatchAll,
}

/// A candidate for coordinator.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Contender {
    recipe: Recipe,
    worker: u8,
    step: Step,
    /// The candidate's node, as last seen.
    node: Option<Path>,
    /// The session and the member to which the current step belongs.
    session: Option<(Session, MachineId)>,
    /// The newest log index that the candidate has seen applied.
    applied: u32,
    /// Keep-alives since the last request.
    waited: u8,
}

/// A candidate's step in the recipe.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Step {
    /// No session, or a request was rejected. The next keep-alive starts over.
    Idle,
    /// Waiting for the reply to the request with this number.
    Requested(u32, Purpose),
    /// Waiting for a watch on this node to fire.
    Watching(Path),
    /// Acting as coordinator.
    Leading,
}

/// The purpose of a pending request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Purpose {
    /// List the children of `/election`.
    ListChildren,
    /// Create `/election`, or the candidate's own node.
    CreateNode,
    /// Check and watch the preceding node.
    WatchPredecessor(Path),
    /// Record this candidate as coordinator.
    RecordLeader,
}

impl Contender {
    /// Creates a candidate that has not started yet.
    pub fn new(recipe: Recipe, worker: u8) -> Self {
        Self { recipe, worker, step: Step::Idle, node: None, session: None, applied: 0, waited: 0 }
    }

    /// Whether this candidate believes that it is the coordinator.
    pub fn leads(&self) -> bool {
        self.step == Step::Leading
    }

    /// Returns the candidate's node.
    pub fn node(&self) -> Option<Path> {
        self.node
    }

    /// Returns the node that the candidate is watching.
    pub fn waits_for(&self) -> Option<Path> {
        if let Step::Watching(path) = self.step { Some(path) } else { None }
    }

    /// Processes an input, after the worker's registrar has done so.
    pub fn step(
        &mut self,
        input: &Input<Ha>,
        update: RegistrarUpdate,
        registrar: &mut Registrar,
        out: &mut Outbox<Ha>,
    ) {
        let connection = registrar.lease_and_expiry().map(|(lease, _)| ((self.worker, lease), registrar.member()));
        let session = |connection: Option<(Session, MachineId)>| connection.map(|(session, _)| session);
        if update.lost || session(connection) != session(self.session) {
            self.withdraw(out);
        }
        if connection != self.session {
            self.session = connection;
            if self.node.is_some() {
                // The member has changed, and the watches stayed with the old one.
                return self.list_children_again(registrar, out);
            }
        }
        match input {
            Input::Message { from, body: HaMessage::Registry(body), .. } if *from == registrar.member() => {
                self.on_message(body, registrar, out);
            }
            Input::Timer(message::Timer::Registry(Timer::KeepAlive)) => self.on_keep_alive(registrar, out),
            _ => {}
        }
    }

    fn note(note: Note, out: &mut Outbox<Ha>) {
        out.note(note::Note::Registry(note));
    }

    /// Leaves the election, because the session and its node are gone.
    fn withdraw(&mut self, out: &mut Outbox<Ha>) {
        if let (true, Some(node)) = (self.leads(), self.node) {
            Self::note(Note::Coordinates { node, on: false }, out);
        }
        (self.step, self.node) = (Step::Idle, None);
    }

    fn on_keep_alive(&mut self, registrar: &mut Registrar, out: &mut Outbox<Ha>) {
        match self.step {
            Step::Idle => self.list_children(registrar, out),
            Step::Requested(..) => {
                self.waited += 1;
                if self.waited >= RETRY_AFTER_KEEP_ALIVES {
                    self.list_children(registrar, out);
                }
            }
            Step::Watching(_) | Step::Leading => {}
        }
    }

    fn await_reply(&mut self, number: u32, purpose: Purpose) {
        (self.step, self.waited) = (Step::Requested(number, purpose), 0);
    }

    fn list_children(&mut self, registrar: &mut Registrar, out: &mut Outbox<Ha>) {
        if self.session.is_none() {
            self.step = Step::Idle;
            return;
        }
        let watch = self.recipe == Recipe::WatchAll;
        let number = registrar.look((Path::ELECTION, ReadKind::Children), watch, self.applied, out);
        self.await_reply(number, Purpose::ListChildren);
    }

    /// Lists the children again, which also renews the naive recipe's watch. A coordinator stays one, whatever the
    /// reply.
    fn list_children_again(&mut self, registrar: &mut Registrar, out: &mut Outbox<Ha>) {
        let was_leading = self.leads();
        self.list_children(registrar, out);
        if was_leading {
            self.step = Step::Leading;
        }
    }

    fn send_op(&self, op: Op, registrar: &mut Registrar, out: &mut Outbox<Ha>) -> Option<u32> {
        let (by, _) = self.session?;
        Some(registrar.order(RegistryCommand::Tree { by, op }, out))
    }

    /// Sends an operation and waits for its result.
    fn request(&mut self, op: Op, purpose: Purpose, registrar: &mut Registrar, out: &mut Outbox<Ha>) {
        if let Some(number) = self.send_op(op, registrar, out) {
            self.await_reply(number, purpose);
        }
    }

    fn on_message(&mut self, body: &Message, registrar: &mut Registrar, out: &mut Outbox<Ha>) {
        match (body, self.step) {
            (Message::Found { number, found }, step) => {
                self.applied = self.applied.max(found.applied);
                match step {
                    Step::Requested(pending, Purpose::ListChildren) if pending == *number => {
                        self.on_children(found, registrar, out);
                    }
                    Step::Requested(pending, Purpose::WatchPredecessor(predecessor)) if pending == *number => {
                        match found.node {
                            Some(_) => self.wait(predecessor, out),
                            None => self.list_children(registrar, out),
                        }
                    }
                    _ => {}
                }
            }
            (Message::Ordered { number, outcome }, Step::Requested(pending, purpose)) if pending == *number => {
                self.on_command_result(*outcome, purpose, registrar, out);
            }
            (Message::NodeFired { path, event }, _) => self.on_watch(*path, *event, registrar, out),
            _ => {}
        }
    }

    fn on_command_result(
        &mut self,
        outcome: Outcome,
        purpose: Purpose,
        registrar: &mut Registrar,
        out: &mut Outbox<Ha>,
    ) {
        match (outcome, purpose, self.node) {
            (Outcome::Done(applied), Purpose::RecordLeader, Some(node)) => {
                self.applied = self.applied.max(applied);
                self.step = Step::Leading;
                Self::note(Note::Coordinates { node, on: true }, out);
            }
            (Outcome::Done(applied), ..) => {
                self.applied = self.applied.max(applied);
                self.list_children(registrar, out);
            }
            // Another worker was faster, or the session has ended. Retry with the next keep-alive.
            (Outcome::Refused, ..) => self.step = Step::Idle,
        }
    }

    /// Handles a fired watch. In the naive recipe the coordinator wakes too.
    fn on_watch(&mut self, path: Path, event: Event, registrar: &mut Registrar, out: &mut Outbox<Ha>) {
        if self.session.is_none() {
            return;
        }
        Self::note(Note::NodeFired { path, event }, out);
        // ZooKeeper orders a client's reads after its writes. Here the candidate reads only once its writes are
        // answered.
        if !matches!(self.step, Step::Requested(_, Purpose::CreateNode | Purpose::RecordLeader)) {
            self.list_children_again(registrar, out);
        }
    }

    /// Decides the next step from the children of `/election`.
    fn on_children(&mut self, found: &ReadResult, registrar: &mut Registrar, out: &mut Outbox<Ha>) {
        let Some((session, _)) = self.session else { return };
        let Some(parent) = found.node else {
            let op = Op::Create { path: Path::ELECTION, mode: Mode::Persistent, data: 0 };
            return self.request(op, Purpose::CreateNode, registrar, out);
        };
        // The children are sorted by sequence number.
        let mut own_nodes = found.children.iter().filter(|(_, owner)| *owner == Some(session)).map(|(path, _)| *path);
        let Some(node) = own_nodes.next() else {
            let op = Op::Create { path: Path::CANDIDATE, mode: Mode::EphemeralSequential, data: 0 };
            return self.request(op, Purpose::CreateNode, registrar, out);
        };
        self.node = Some(node);
        for path in own_nodes {
            self.send_op(Op::Delete { path, version: None }, registrar, out);
        }
        match found.children.iter().map(|(path, _)| *path).take_while(|path| *path < node).last() {
            None => {
                let data = u32::from(self.worker) + 1;
                let op = Op::Set { path: Path::ELECTION, data, version: Some(parent.version) };
                self.request(op, Purpose::RecordLeader, registrar, out);
            }
            Some(_) if self.recipe == Recipe::WatchAll => self.wait(Path::ELECTION, out),
            Some(predecessor) => {
                let number = registrar.look((predecessor, ReadKind::Exists), true, self.applied, out);
                self.await_reply(number, Purpose::WatchPredecessor(predecessor));
            }
        }
    }

    fn wait(&mut self, on: Path, out: &mut Outbox<Ha>) {
        self.step = Step::Watching(on);
        Self::note(Note::Waits { on }, out);
    }
}
