//! What a picture draws of a system. A scenario's `view` and a lesson's step choose it in the same way.

use serde::{Deserialize, Serialize};

use super::Target;

/// How much the cards show in embedded labs, figures and clips.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Cards {
    /// Each card shows the machine's name, role and state, and one detail, such as a running timer or a candidate's votes.
    #[default]
    Full,
    /// Each card shows only the machine's name and role. This also turns on `plain`, and hides the lab's own captions.
    Minimal,
    /// The picture shows the nodes that compete for a lock in the manager, with a padlock on the holder and an arrow
    /// for each watch.
    Lock,
}

impl Cards {
    /// All kinds.
    pub const ALL: [Self; 3] = [Self::Full, Self::Minimal, Self::Lock];

    #[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
    pub(crate) fn is_full(&self) -> bool {
        *self == Self::Full
    }
}

/// Where an embedded lab or a lesson's step shows the sequence diagram.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum SequencePlace {
    /// Beside the picture of the system, or below it on a narrow screen.
    Beside,
    /// In place of the picture of the system.
    Alone,
}

/// A part of the picture that isn't a machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum StagePart {
    /// The manager's servers. The table of what the manager stores is still drawn.
    ManagerServers,
    /// The rows of the manager's table that show which nodes have a live lease.
    Leases,
    /// The rows of the manager's table that show the master, or the owner of each shard.
    Owners,
    /// The rows of the manager's table that show who is waiting for a lock.
    Queue,
    /// The shards and their replicas, on the cards of the workers and the load balancers.
    Shards,
    /// Only the shards' other replicas. Each shard is still drawn on its owner.
    Copies,
    /// The fencing tokens.
    Tokens,
}

impl StagePart {
    /// All parts.
    pub const ALL: [Self; 7] =
        [Self::ManagerServers, Self::Leases, Self::Owners, Self::Queue, Self::Shards, Self::Copies, Self::Tokens];
}

/// An author's choice of what is drawn. The default is the whole system.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Drawing {
    /// The machines that are left out.
    pub hide: Vec<Target>,
    /// The other parts that are left out.
    pub hide_parts: Vec<StagePart>,
    /// The kind of cards.
    pub cards: Cards,
    /// Whether the links have labels and arrowheads.
    pub has_labels: bool,
}

impl Drawing {
    /// Whether it is the picture of the full lab.
    pub fn is_whole(&self) -> bool {
        *self == Self::default()
    }

    /// Whether it leaves out a machine or a part.
    pub fn hides_anything(&self) -> bool {
        !self.hide.is_empty() || !self.hide_parts.is_empty()
    }

    /// Returns the same kind of picture with nothing left out.
    #[must_use]
    pub fn without_hiding(&self) -> Self {
        Self { cards: self.cards, has_labels: self.has_labels, ..Self::default() }
    }
}
