//! Znode paths: a few fixed components, and a trailing number for sequential nodes.

use std::fmt;

use serde::Serialize;

use crate::ha::limits::ZNODE_DEPTH;

/// A path component. These are all that the lab's recipes need.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum PathComponent {
    /// `election`: the parent of all candidates. Its data names the coordinator.
    Election,
    /// `n_`: a candidate.
    Candidate,
}

/// The path of a node. Only the last component can have a number, so a sequential node has no children here. In
/// ZooKeeper a persistent one may.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Path {
    components: [Option<PathComponent>; ZNODE_DEPTH],
    number: Option<u32>,
}

impl Path {
    /// `/`.
    pub(crate) const ROOT: Self = Self { components: [None; ZNODE_DEPTH], number: None };
    /// `/election`.
    pub const ELECTION: Self = Self::ROOT.under(PathComponent::Election);
    /// `/election/n_`, to which the parent adds a number.
    pub const CANDIDATE: Self = Self::ELECTION.under(PathComponent::Candidate);

    /// Returns the path of a child.
    ///
    /// # Panics
    /// If the path would be too deep, or this one has a number.
    #[must_use]
    pub const fn under(mut self, component: PathComponent) -> Self {
        assert!(self.number.is_none());
        let mut depth = 0;
        while self.components[depth].is_some() {
            depth += 1;
        }
        self.components[depth] = Some(component);
        self
    }

    /// Returns the path with a sequence number appended.
    #[must_use]
    pub const fn numbered(self, number: u32) -> Self {
        Self { number: Some(number), ..self }
    }

    /// Returns the parent's path, or `None` for the root.
    pub fn parent(self) -> Option<Self> {
        let last = self.components.iter().rposition(Option::is_some)?;
        let mut components = self.components;
        components[last] = None;
        Some(Self { components, number: None })
    }

    /// Returns the components, starting at the root.
    pub fn words(self) -> impl Iterator<Item = PathComponent> {
        self.components.into_iter().flatten()
    }

    /// Returns the sequence number, if there is one.
    pub fn number(self) -> Option<u32> {
        self.number
    }

    /// Encodes the path as one number, for the trace.
    pub(in crate::ha::families::cluster::manager) fn code(self) -> u64 {
        let components = self
            .components
            .iter()
            .fold(0, |code, component| code << 4 | component.map_or(0, |component| component as u64 + 1));
        components << 33 | self.number.map_or(0, |number| u64::from(number) + 1)
    }
}

/// Formats the path like ZooKeeper, with a ten-digit sequence number.
impl fmt::Display for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for component in self.words() {
            f.write_str(match component {
                PathComponent::Election => "/election",
                PathComponent::Candidate => "/n_",
            })?;
        }
        match self.number {
            Some(number) => write!(f, "{number:010}"),
            None if *self == Self::ROOT => f.write_str("/"),
            None => Ok(()),
        }
    }
}

impl fmt::Debug for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}
