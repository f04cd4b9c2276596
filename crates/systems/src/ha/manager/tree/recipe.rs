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
use crate::ha::message::{self, Message as Any};
use crate::ha::note;
use crate::ha::system::Ha;

/// Keep-alives without a reply after which a request is retried.
const PATIENCE: u8 = 2;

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
    with: Option<(Session, MachineId)>,
    /// The newest log index that the candidate has seen applied.
    applied: u32,
    /// Keep-alives since the last request.
    waited: u8,
}

/// A candidate's step in the recipe.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Step {
    /// No session, or a request was rejected. The next keep-alive starts over.
    Out,
    /// Waiting for the reply to the request with this number.
    Asked(u32, Wants),
    /// Waiting for a watch on this node to fire.
    Waits(Path),
    /// Acting as coordinator.
    Leads,
}

/// The purpose of a pending request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Wants {
    /// List the children of `/election`.
    Children,
    /// Create `/election`, or the candidate's own node.
    Node,
    /// Check and watch the preceding node.
    Before(Path),
    /// Record this candidate as coordinator.
    Office,
}

impl Contender {
    /// Creates a candidate that has not started yet.
    pub fn new(recipe: Recipe, worker: u8) -> Self {
        Self { recipe, worker, step: Step::Out, node: None, with: None, applied: 0, waited: 0 }
    }

    /// Whether this candidate believes that it is the coordinator.
    pub fn leads(&self) -> bool {
        self.step == Step::Leads
    }

    /// Returns the candidate's node.
    pub fn node(&self) -> Option<Path> {
        self.node
    }

    /// Returns the node that the candidate is watching.
    pub fn waits_for(&self) -> Option<Path> {
        if let Step::Waits(path) = self.step { Some(path) } else { None }
    }

    /// Processes an input, after the worker's registrar has done so.
    pub fn step(&mut self, input: &Input<Ha>, news: RegistrarUpdate, registrar: &mut Registrar, out: &mut Outbox<Ha>) {
        let with = registrar.claim().map(|(lease, _)| ((self.worker, lease), registrar.member()));
        let session = |with: Option<(Session, MachineId)>| with.map(|(session, _)| session);
        if news.lost || session(with) != session(self.with) {
            self.withdraw(out);
        }
        if with != self.with {
            self.with = with;
            if self.node.is_some() {
                // The member has changed, and the watches stayed with the old one.
                return self.look_again(registrar, out);
            }
        }
        match input {
            Input::Message { from, body: Any::Registry(body), .. } if *from == registrar.member() => {
                self.hear(body, registrar, out);
            }
            Input::Timer(message::Timer::Registry(Timer::KeepAlive)) => self.beat(registrar, out),
            _ => {}
        }
    }

    fn note(said: Note, out: &mut Outbox<Ha>) {
        out.note(note::Note::Registry(said));
    }

    /// Leaves the election, because the session and its node are gone.
    fn withdraw(&mut self, out: &mut Outbox<Ha>) {
        if let (true, Some(node)) = (self.leads(), self.node) {
            Self::note(Note::Coordinates { node, on: false }, out);
        }
        (self.step, self.node) = (Step::Out, None);
    }

    fn beat(&mut self, registrar: &mut Registrar, out: &mut Outbox<Ha>) {
        match self.step {
            Step::Out => self.ask_children(registrar, out),
            Step::Asked(..) => {
                self.waited += 1;
                if self.waited >= PATIENCE {
                    self.ask_children(registrar, out);
                }
            }
            Step::Waits(_) | Step::Leads => {}
        }
    }

    fn asked(&mut self, number: u32, wants: Wants) {
        (self.step, self.waited) = (Step::Asked(number, wants), 0);
    }

    fn ask_children(&mut self, registrar: &mut Registrar, out: &mut Outbox<Ha>) {
        if self.with.is_none() {
            self.step = Step::Out;
            return;
        }
        let watch = self.recipe == Recipe::WatchAll;
        let number = registrar.look((Path::ELECTION, ReadKind::Children), watch, self.applied, out);
        self.asked(number, Wants::Children);
    }

    /// Lists the children again, which also renews the naive recipe's watch. A coordinator stays one, whatever the
    /// reply.
    fn look_again(&mut self, registrar: &mut Registrar, out: &mut Outbox<Ha>) {
        let leads = self.leads();
        self.ask_children(registrar, out);
        if leads {
            self.step = Step::Leads;
        }
    }

    fn order(&self, op: Op, registrar: &mut Registrar, out: &mut Outbox<Ha>) -> Option<u32> {
        let (by, _) = self.with?;
        Some(registrar.order(RegistryCommand::Tree { by, op }, out))
    }

    /// Sends an operation and waits for its result.
    fn ask(&mut self, op: Op, wants: Wants, registrar: &mut Registrar, out: &mut Outbox<Ha>) {
        if let Some(number) = self.order(op, registrar, out) {
            self.asked(number, wants);
        }
    }

    fn hear(&mut self, body: &Message, registrar: &mut Registrar, out: &mut Outbox<Ha>) {
        match (body, self.step) {
            (Message::Found { number, found }, step) => {
                self.applied = self.applied.max(found.applied);
                match step {
                    Step::Asked(asked, Wants::Children) if asked == *number => self.sees(found, registrar, out),
                    Step::Asked(asked, Wants::Before(before)) if asked == *number => match found.node {
                        Some(_) => self.wait(before, out),
                        None => self.ask_children(registrar, out),
                    },
                    _ => {}
                }
            }
            (Message::Ordered { number, outcome }, Step::Asked(asked, wants)) if asked == *number => {
                self.ordered(*outcome, wants, registrar, out);
            }
            (Message::NodeFired { path, event }, _) => self.fired(*path, *event, registrar, out),
            _ => {}
        }
    }

    fn ordered(&mut self, outcome: Outcome, wants: Wants, registrar: &mut Registrar, out: &mut Outbox<Ha>) {
        match (outcome, wants, self.node) {
            (Outcome::Done(applied), Wants::Office, Some(node)) => {
                self.applied = self.applied.max(applied);
                self.step = Step::Leads;
                Self::note(Note::Coordinates { node, on: true }, out);
            }
            (Outcome::Done(applied), ..) => {
                self.applied = self.applied.max(applied);
                self.ask_children(registrar, out);
            }
            // Another worker was faster, or the session has ended. Retry with the next keep-alive.
            (Outcome::Refused, ..) => self.step = Step::Out,
        }
    }

    /// Handles a fired watch. In the naive recipe the coordinator wakes too.
    fn fired(&mut self, path: Path, event: Event, registrar: &mut Registrar, out: &mut Outbox<Ha>) {
        if self.with.is_none() {
            return;
        }
        Self::note(Note::NodeFired { path, event }, out);
        // ZooKeeper orders a client's reads after its writes. Here the candidate reads only once its writes are
        // answered.
        if !matches!(self.step, Step::Asked(_, Wants::Node | Wants::Office)) {
            self.look_again(registrar, out);
        }
    }

    /// Decides the next step from the children of `/election`.
    fn sees(&mut self, found: &ReadResult, registrar: &mut Registrar, out: &mut Outbox<Ha>) {
        let Some((session, _)) = self.with else { return };
        let Some(parent) = found.node else {
            let op = Op::Create { path: Path::ELECTION, mode: Mode::Persistent, data: 0 };
            return self.ask(op, Wants::Node, registrar, out);
        };
        // The children are sorted by sequence number.
        let mut mine = found.children.iter().filter(|(_, owner)| *owner == Some(session)).map(|(path, _)| *path);
        let Some(node) = mine.next() else {
            let op = Op::Create { path: Path::CANDIDATE, mode: Mode::EphemeralSequential, data: 0 };
            return self.ask(op, Wants::Node, registrar, out);
        };
        self.node = Some(node);
        for path in mine {
            self.order(Op::Delete { path, version: None }, registrar, out);
        }
        match found.children.iter().map(|(path, _)| *path).take_while(|path| *path < node).last() {
            None => {
                let data = u32::from(self.worker) + 1;
                let op = Op::Set { path: Path::ELECTION, data, version: Some(parent.version) };
                self.ask(op, Wants::Office, registrar, out);
            }
            Some(_) if self.recipe == Recipe::WatchAll => self.wait(Path::ELECTION, out),
            Some(before) => {
                let number = registrar.look((before, ReadKind::Exists), true, self.applied, out);
                self.asked(number, Wants::Before(before));
            }
        }
    }

    fn wait(&mut self, on: Path, out: &mut Outbox<Ha>) {
        self.step = Step::Waits(on);
        Self::note(Note::Waits { on }, out);
    }
}
