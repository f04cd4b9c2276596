//! The one-shot watches that clients have set at one member.
//!
//! Watches are local to the member and not replicated. A client that switches members sets them again.

use std::collections::BTreeSet;

use ha_lab_sim::MachineId;
use serde::Serialize;

use super::{Path, ReadKind, Tree};

/// The event that a watch reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Event {
    /// The node was created.
    Created,
    /// The node's data was set.
    Changed,
    /// The node was deleted.
    Deleted,
    /// The node's children changed.
    Children,
}

/// The watches set at one member.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Watches {
    /// Set by `exists`: fire when the node is created, changed or deleted.
    nodes: BTreeSet<(Path, MachineId)>,
    /// Set by `getChildren`: fire when a child is created or deleted.
    children: BTreeSet<(Path, MachineId)>,
}

impl Watches {
    /// Sets a client's watch on a read.
    pub fn set(&mut self, client: MachineId, path: Path, read_kind: ReadKind) {
        match read_kind {
            ReadKind::Exists => self.nodes.insert((path, client)),
            ReadKind::Children => self.children.insert((path, client)),
        };
    }

    /// Removes a disconnected client's watches.
    pub fn forget(&mut self, client: MachineId) {
        self.nodes.retain(|(_, watcher)| *watcher != client);
        self.children.retain(|(_, watcher)| *watcher != client);
    }

    /// Returns the number of watches on this node.
    pub fn on(&self, path: Path) -> usize {
        self.nodes.iter().chain(&self.children).filter(|(watched, _)| *watched == path).count()
    }

    /// Returns the nodes that a client watches.
    pub(in crate::ha) fn of(&self, client: MachineId) -> impl Iterator<Item = Path> {
        self.nodes.iter().chain(&self.children).filter(move |(_, watcher)| *watcher == client).map(|(path, _)| *path)
    }

    /// Removes and returns the watches that a change of the tree fires.
    pub fn fire(&mut self, before: &Tree, after: &Tree) -> Vec<(MachineId, Path, Event)> {
        let mut fired = Vec::new();
        self.nodes.retain(|(path, client)| {
            let event = match (before.get(*path), after.get(*path)) {
                (None, Some(_)) => Event::Created,
                (Some(_), None) => Event::Deleted,
                (Some(old), Some(new)) if old.modified != new.modified || old.version != new.version => Event::Changed,
                _ => return true,
            };
            fired.push((*client, *path, event));
            false
        });
        self.children.retain(|(path, client)| {
            let event = match (before.get(*path), after.get(*path)) {
                (Some(_), None) => Event::Deleted,
                (Some(old), Some(new)) if old.child_version() != new.child_version() => Event::Children,
                _ => return true,
            };
            fired.push((*client, *path, event));
            false
        });
        fired
    }
}
