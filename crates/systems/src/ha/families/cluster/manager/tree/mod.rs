//! A minimal version of ZooKeeper's tree of nodes, and the leader election recipe built on it.
//!
//! 1. A client creates, sets and deletes nodes (*znodes*). Each operation goes through the log, so every member has the
//!    same tree. A node has a parent, data (a number here), and a version that an operation may require.
//! 2. A *sequential* node gets a unique number from its parent. An *ephemeral* node has no children, and is deleted in
//!    the same step in which its session ends.
//! 3. A member answers reads from its applied state. A read may set a *watch*, which fires once, at that member, when
//!    the result changes ([`Watches`]).
//! 4. In the recipe ([`Contender`]), each candidate creates an ephemeral sequential node, and the lowest number becomes
//!    coordinator. Every other candidate watches the node before its own or, in the naive variant, all nodes, which
//!    causes the herd effect.
//!
//! Invariants: every node but the root has a parent, every ephemeral node has a live session, and a parent never reuses
//! a sequence number.
//!
//! The [`registry`](super::registry) of workers and shards has its own commands and its own watch. In ZooKeeper it
//! would be stored in znodes too.
//!
//! ```
//! use ha_lab_systems::ha::manager::tree::{Mode, Op, Path, Tree};
//! use ha_lab_systems::ha::message::Pos;
//!
//! let (mut tree, at) = (Tree::default(), Pos { epoch: 1, index: 1 });
//! let create = |path, mode| Op::Create { path, mode, data: 0 };
//! tree.apply(at, (0, 1), create(Path::ELECTION, Mode::Persistent)).unwrap();
//! let mine = tree.apply(at, (0, 1), create(Path::CANDIDATE, Mode::EphemeralSequential)).unwrap();
//! assert_eq!(mine.number(), Some(0));
//! // Worker 0's session ends, which deletes its ephemeral node.
//! tree.close_sessions(|_| false);
//! assert_eq!((tree.get(mine), tree.get(Path::ELECTION).unwrap().children), (None, 0));
//! ```

mod path;
mod recipe;
#[cfg(test)]
mod tests;
mod watches;

use std::collections::BTreeMap;
use std::rc::Rc;

pub use path::{Path, PathComponent};
pub use recipe::{Contender, Recipe};
use serde::Serialize;
pub use watches::Event;
pub(crate) use watches::Watches;

use super::registry::{Registry, Revision};
use crate::ha::config::Config;
use crate::ha::entry::Pos;
use crate::ha::limits::ZNODES;

/// A session: a worker and its lease.
pub type Session = (u8, Revision);

/// All znodes at some log index.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Tree {
    nodes: BTreeMap<Path, Znode>,
}

/// A node, as ZooKeeper's `Stat` has it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Znode {
    /// The node's data.
    pub data: u32,
    /// Where in the log it was created (`czxid`).
    pub(crate) created: Pos,
    /// Where in the log its data was last set (`mzxid`).
    pub modified: Pos,
    /// How many times its data was set (`dataVersion`).
    pub version: u32,
    /// How many children it has (`numChildren`).
    pub children: u32,
    /// How many children it has ever had, which is the next sequence number.
    pub(crate) ever: u32,
    /// The session that owns it, if it is ephemeral (`ephemeralOwner`).
    pub owner: Option<Session>,
}

/// Whether a node is ephemeral, and whether it is sequential (ZooKeeper's `CreateMode`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Mode {
    /// The node stays until it is deleted.
    Persistent,
    /// Persistent, with a sequence number.
    PersistentSequential,
    /// The node is deleted when its session ends.
    Ephemeral,
    /// Ephemeral, with a sequence number.
    EphemeralSequential,
}

/// An operation on the tree.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    /// Creates a node.
    Create {
        /// The path. A sequential node gets its number appended.
        path: Path,
        /// The kind of node.
        mode: Mode,
        /// The initial data.
        data: u32,
    },
    /// Sets a node's data.
    Set {
        /// The node's path.
        path: Path,
        /// The new data.
        data: u32,
        /// The version that the node must have, if any.
        version: Option<u32>,
    },
    /// Deletes a node.
    Delete {
        /// The node's path.
        path: Path,
        /// The version that the node must have, if any.
        version: Option<u32>,
    },
}

/// Why an operation failed, with ZooKeeper's error names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Error {
    /// The node or its parent doesn't exist.
    NoNode,
    /// The node already exists.
    NodeExists,
    /// The node has a different version.
    BadVersion,
    /// The node has children.
    NotEmpty,
    /// The parent is ephemeral.
    NoChildrenForEphemerals,
    /// The tree has reached the lab's limit on nodes.
    Full,
}

/// A change to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Change {
    /// The node was created.
    Created {
        /// The worker whose session owns the node, if it is ephemeral.
        owner: Option<u8>,
    },
    /// The node's data was set.
    Set {
        /// The new version.
        version: u32,
    },
    /// The node was deleted.
    Deleted,
}

/// The kind of read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ReadKind {
    /// Whether the node exists (`exists`).
    Exists,
    /// The node's children (`getChildren`).
    Children,
}

/// The result of reading a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ReadResult {
    /// The member's last applied index. The client avoids members that have applied less.
    pub applied: u32,
    /// The node, if there is one.
    pub node: Option<Znode>,
    /// The node's children, if they were requested, each with its session.
    pub children: Vec<(Path, Option<Session>)>,
}

impl Default for Tree {
    fn default() -> Self {
        Self { nodes: BTreeMap::from([(Path::ROOT, Znode::default())]) }
    }
}

impl Op {
    /// Returns the path that the operation applies to.
    pub fn path(self) -> Path {
        match self {
            Self::Create { path, .. } | Self::Set { path, .. } | Self::Delete { path, .. } => path,
        }
    }
}

impl Change {
    /// Encodes the change as one number, for the trace.
    pub(super) fn code(self) -> u64 {
        match self {
            Self::Created { owner } => 1 | owner.map_or(0, |owner| u64::from(owner) + 1) << 8,
            Self::Set { version } => 2 | u64::from(version) << 8,
            Self::Deleted => 3,
        }
    }
}

impl Mode {
    fn is_ephemeral(self) -> bool {
        matches!(self, Self::Ephemeral | Self::EphemeralSequential)
    }

    fn is_sequential(self) -> bool {
        matches!(self, Self::PersistentSequential | Self::EphemeralSequential)
    }
}

impl Znode {
    /// Returns the child version reported to clients. ZooKeeper counts only creations, and derives the rest
    /// (`DataNode.copyStat`).
    pub(crate) fn child_version(&self) -> u32 {
        2 * self.ever - self.children
    }
}

impl Tree {
    /// Returns the initial tree: empty or, after a warm start, with an election that worker A has won.
    pub fn provision(config: &Config) -> Rc<Self> {
        let mut tree = Self::default();
        if config.cluster().is_some_and(|cluster| cluster.workers.election != super::Election::None)
            && !config.cold_start
        {
            let at = Pos::default();
            let registry = Registry::provision(config);
            let registered: Vec<Session> =
                registry.workers().map(|(worker, registration)| (worker, registration.lease)).collect();
            let created = registered.iter().try_for_each(|session| {
                let create_parent = Op::Create { path: Path::ELECTION, mode: Mode::Persistent, data: 0 };
                let create_candidate = Op::Create { path: Path::CANDIDATE, mode: Mode::EphemeralSequential, data: 0 };
                let _exists = tree.apply(at, *session, create_parent);
                tree.apply(at, *session, create_candidate).map(|_| ())
            });
            assert!(created.is_ok() || !cfg!(checked), "there is room for all workers");
        }
        Rc::new(tree)
    }

    /// Applies a session's operation at log position `at`. Returns the path, including any sequence number.
    ///
    /// # Errors
    /// If the operation fails. The tree is then unchanged.
    pub fn apply(&mut self, at: Pos, by: Session, op: Op) -> Result<Path, Error> {
        match op {
            Op::Create { path, mode, data } => self.create(at, path, (mode, data), by),
            Op::Set { path, data, version } => {
                let node = self.node_at_version(path, version)?;
                (node.data, node.modified, node.version) = (data, at, node.version + 1);
                Ok(path)
            }
            Op::Delete { path, version } => {
                if self.node_at_version(path, version)?.children > 0 {
                    return Err(Error::NotEmpty);
                }
                self.remove(path);
                Ok(path)
            }
        }
    }

    fn create(&mut self, at: Pos, path: Path, (mode, data): (Mode, u32), by: Session) -> Result<Path, Error> {
        let parent_path = path.parent().ok_or(Error::NodeExists)?;
        let full = self.nodes.len() >= ZNODES;
        let parent = self.nodes.get_mut(&parent_path).ok_or(Error::NoNode)?;
        if parent.owner.is_some() {
            return Err(Error::NoChildrenForEphemerals);
        }
        let path = if mode.is_sequential() { path.numbered(parent.ever) } else { path };
        if self.nodes.contains_key(&path) {
            return Err(Error::NodeExists);
        }
        if full {
            return Err(Error::Full);
        }
        let parent = self.nodes.get_mut(&parent_path).ok_or(Error::NoNode)?;
        (parent.children, parent.ever) = (parent.children + 1, parent.ever + 1);
        let owner = mode.is_ephemeral().then_some(by);
        self.nodes.insert(path, Znode { data, created: at, modified: at, owner, ..Znode::default() });
        Ok(path)
    }

    /// Returns the node, if it has the required version.
    fn node_at_version(&mut self, path: Path, version: Option<u32>) -> Result<&mut Znode, Error> {
        let node = self.nodes.get_mut(&path).ok_or(Error::NoNode)?;
        if version.is_some_and(|version| version != node.version) { Err(Error::BadVersion) } else { Ok(node) }
    }

    fn remove(&mut self, path: Path) {
        // The root is never deleted.
        let Some(parent_path) = path.parent() else { return };
        if self.nodes.remove(&path).is_some()
            && let Some(parent) = self.nodes.get_mut(&parent_path)
        {
            parent.children -= 1;
        }
    }

    /// Deletes the ephemeral nodes of sessions that have ended.
    pub fn close_sessions(&mut self, is_alive: impl Fn(Session) -> bool) {
        let is_orphan = |node: &Znode| node.owner.is_some_and(|owner| !is_alive(owner));
        let orphans: Vec<Path> = self.nodes.iter().filter(|(_, node)| is_orphan(node)).map(|(path, _)| *path).collect();
        for path in orphans {
            self.remove(path);
        }
    }

    /// Whether any ephemeral node belongs to a session that has ended.
    pub(super) fn has_orphans(&self, is_alive: impl Fn(Session) -> bool) -> bool {
        self.nodes.values().any(|node| node.owner.is_some_and(|owner| !is_alive(owner)))
    }

    /// Returns a node.
    pub fn get(&self, path: Path) -> Option<&Znode> {
        self.nodes.get(&path)
    }

    /// Returns all nodes but the root, ordered by path.
    pub fn nodes(&self) -> impl Iterator<Item = (Path, &Znode)> {
        self.nodes.iter().filter(|(path, _)| **path != Path::ROOT).map(|(path, node)| (*path, node))
    }

    /// Reads a node.
    pub(super) fn read(&self, path: Path, read_kind: ReadKind, applied: u32) -> ReadResult {
        let children =
            self.nodes().filter(|(child, _)| read_kind == ReadKind::Children && child.parent() == Some(path));
        let children = children.map(|(child, node)| (child, node.owner)).collect();
        ReadResult { applied, node: self.get(path).copied(), children }
    }

    /// Returns the changes since an earlier tree.
    pub(crate) fn changes_since(&self, before: &Self) -> Vec<(Path, Change)> {
        let deleted =
            before.nodes().filter(|(path, node)| self.get(*path).is_none_or(|current| current.created != node.created));
        let mut changes: Vec<_> = deleted.map(|(path, _)| (path, Change::Deleted)).collect();
        changes.extend(self.nodes().filter_map(|(path, node)| {
            let previous = before.get(path).filter(|previous| previous.created == node.created);
            let version = node.version;
            let change = match previous {
                None => Change::Created { owner: node.owner.map(|(worker, _)| worker) },
                Some(previous) if previous.version != version => Change::Set { version },
                Some(_) => return None,
            };
            Some((path, change))
        }));
        changes
    }
}
