//! The replicated state machine: the commands in the log, and the state that they produce.
//!
//! Every member applies the same commands in the same order, and so reaches the same state. A client that gets no
//! answer retries, possibly at another leader, so a write may appear in the log twice. The state remembers each client
//! group's recent requests. With idempotency keys, the duplicate changes nothing and is answered with the original's
//! position (Ongaro §6.3).

use std::rc::Rc;

use litemap::LiteMap;

use super::registry::{CommandId, MostUpToDate, Outcome, Registry, RegistryCommand, Revision, ShardReports};
use super::tree::{self, Session, Tree};
use super::{raft, zab};
use crate::ha::config::Config;
use crate::ha::entry::{Op, OpKind, Pos, RequestId};
use crate::ha::limits::{CLIENT_GROUPS, KEYS, REMEMBERED};
use crate::ha::own_value;

/// The command in a log entry.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Cmd {
    /// A client's write.
    Write {
        /// The request that the entry carries out. `None` for an entry of the initial log.
        request: Option<RequestId>,
        /// The operation.
        op: Op,
    },
    /// A registry command. These are rare, so they are behind a pointer to keep other commands small.
    Order(Rc<LoggedCommand>),
    /// Zab: the new set of voters. Raft handles membership entries outside the state machine.
    Members(zab::Members),
}

/// A registry command as stored in the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct LoggedCommand {
    /// The client to reply to. `None` if the leader issued the command itself.
    pub ask: Option<CommandId>,
    /// The change.
    pub order: RegistryCommand,
    /// The leader's view of the workers' logs when it proposed the command, so that all members place shards
    /// identically.
    pub ahead: MostUpToDate,
}

impl Cmd {
    /// Returns the client request that this command carries out, if any.
    pub fn request(&self) -> Option<RequestId> {
        match self {
            Self::Write { request, .. } => *request,
            Self::Order(_) | Self::Members(_) => None,
        }
    }
}

impl raft::Command for Cmd {
    type State = Rc<State>;
}

/// Supplies the lab's types to Zab.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Ensemble;

impl zab::Service for Ensemble {
    type Txn = Cmd;
    type State = State;
    /// The sessions that sent keep-alives, by worker and lease, with their log positions.
    type Touched = LiteMap<(u8, Revision), ShardReports>;

    fn members(txn: &Cmd) -> Option<zab::Members> {
        if let Cmd::Members(members) = txn { Some(*members) } else { None }
    }
}

/// The state machine at some log index.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct State {
    /// The index of the last applied entry.
    pub applied: u32,
    /// Where the newest version of each key was written.
    versions: [Pos; KEYS],
    /// Where each client group's recent requests were first applied. Probes are never retried.
    seen: [LiteMap<u32, Pos>; CLIENT_GROUPS],
    /// Where each write of the user's own value was applied, oldest first. These are always idempotent.
    own_writes: Vec<(RequestId, Pos)>,
    /// Whether a poison write has been applied, which prevents the member from serving.
    pub poisoned: bool,
    /// The cluster's registry. Empty if the ensemble holds the data itself.
    pub registry: Rc<Registry>,
    /// A ZooKeeper-like manager's tree of nodes.
    pub tree: Rc<Tree>,
}

/// The result of applying an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Applied {
    /// The write's position, as reported to its client.
    pub version: Pos,
    /// Where the same request was applied before, if it was.
    pub before: Option<Pos>,
}

impl State {
    /// Returns the state before the first entry.
    pub fn provision(config: &Config) -> Self {
        Self { registry: Rc::new(Registry::provision(config)), tree: Tree::provision(config), ..Self::default() }
    }

    /// Applies the registry command at `pos`.
    pub(crate) fn carry_out(&mut self, pos: Pos, logged: LoggedCommand) -> Outcome {
        self.applied = pos.index;
        if let RegistryCommand::Tree { by: session, op } = logged.order {
            return self.change_tree(pos, session, op);
        }
        let outcome = Rc::make_mut(&mut self.registry).apply_asked(logged.ask, logged.order, logged.ahead);
        let registry = &self.registry;
        let is_alive = |(worker, lease): Session| registry.has_lease(worker, lease);
        if self.tree.has_orphans(is_alive) {
            Rc::make_mut(&mut self.tree).close_sessions(is_alive);
        }
        outcome
    }

    /// Applies a session's change to the tree. The reply carries the log index, so that the client avoids members that
    /// have applied less.
    fn change_tree(&mut self, pos: Pos, session: Session, op: tree::Op) -> Outcome {
        if !self.registry.has_lease(session.0, session.1) {
            return Outcome::Refused;
        }
        match Rc::make_mut(&mut self.tree).apply(pos, session, op) {
            Ok(_) => Outcome::Done(pos.index),
            Err(_) => Outcome::Refused,
        }
    }

    /// Applies the write at `pos`. With `is_idempotent`, a request that was applied before is skipped.
    pub fn apply(&mut self, pos: Pos, request: Option<RequestId>, op: Op, is_idempotent: bool) -> Applied {
        self.applied = pos.index;
        let Some(id) = request else { return Applied { version: pos, before: None } };
        if op.key == own_value::KEY {
            let before = self.own_writes.iter().find(|(known, _)| *known == id).map(|(_, first)| *first);
            self.own_writes.extend(before.is_none().then_some((id, pos)));
            return Applied { version: before.unwrap_or(pos), before };
        }
        let seen = self.seen.get(usize::from(id.client_group)).filter(|_| !id.is_probe);
        let before = seen.and_then(|client_group| client_group.get(&id.ordinal)).copied();
        if let (Some(first), true) = (before, is_idempotent) {
            return Applied { version: first, before };
        }
        self.versions[usize::from(op.key)] = pos;
        self.poisoned |= op.kind == OpKind::Poison;
        if before.is_none() && !id.is_probe {
            self.remember(id, pos);
        }
        Applied { version: pos, before }
    }

    /// Advances past an entry without a command.
    pub fn skip(&mut self, pos: Pos) {
        self.applied = pos.index;
    }

    /// Returns the position of a key's newest version.
    pub fn version(&self, key: u8) -> Pos {
        self.versions.get(usize::from(key)).or(self.own_writes.last().map(|(_, pos)| pos)).copied().unwrap_or_default()
    }

    /// Whether a request is older than all that are remembered, so that it may have been applied before.
    pub(super) fn may_have_forgotten(&self, id: RequestId) -> bool {
        let client_group = self
            .seen
            .get(usize::from(id.client_group))
            .filter(|client_group| !id.is_probe && client_group.len() == REMEMBERED);
        client_group.and_then(|client_group| client_group.first()).is_some_and(|(oldest, _)| id.ordinal < *oldest)
    }

    fn remember(&mut self, id: RequestId, pos: Pos) {
        let Some(client_group) = self.seen.get_mut(usize::from(id.client_group)) else { return };
        client_group.insert(id.ordinal, pos);
        if client_group.len() > REMEMBERED {
            crate::ha::limits::drop_first(client_group);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn write(state: &mut State, index: u32, (ordinal, key): (u32, u8), is_idempotent: bool) -> Applied {
        let request = Some(RequestId { client_group: 0, ordinal, is_probe: false });
        state.apply(at(index), request, Op { kind: OpKind::Write, key }, is_idempotent)
    }

    fn at(index: u32) -> Pos {
        Pos { epoch: 1, index }
    }

    #[test]
    fn a_retried_request_is_applied_twice_unless_it_is_idempotent() {
        for is_idempotent in [true, false] {
            let mut state = State::default();
            assert_eq!(write(&mut state, 1, (7, 3), is_idempotent), Applied { version: at(1), before: None });
            write(&mut state, 2, (8, 3), is_idempotent);
            let retried = write(&mut state, 3, (7, 3), is_idempotent);
            assert_eq!(retried.before, Some(at(1)));
            // Applied a second time, it would overwrite request 8.
            assert_eq!(
                (retried.version, state.version(3)),
                if is_idempotent { (at(1), at(2)) } else { (at(3), at(3)) }
            );
        }
    }

    #[test]
    fn only_the_newest_requests_are_remembered() {
        let mut state = State::default();
        for ordinal in 0..=REMEMBERED as u32 {
            write(&mut state, 1 + ordinal, (ordinal, 0), true);
        }
        assert_eq!(write(&mut state, 900, (1, 0), true).before, Some(at(2)));
        assert_eq!(write(&mut state, 901, (0, 0), true).before, None, "the oldest request is forgotten");
    }
}
