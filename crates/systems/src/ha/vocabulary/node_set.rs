//! A set of data nodes, as an option.

use serde::{Deserialize, Serialize};

/// A set of data nodes. A scenario lists their indexes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(from = "Vec<u8>", into = "Vec<u8>")]
pub struct NodeSet(pub(in crate::ha) u8);

impl NodeSet {
    /// Returns the set after a node has been removed from the system, which renumbers those after it.
    #[must_use]
    pub fn without(self, node: u8) -> Self {
        Self(bits(indexes(self.0).filter(|index| *index != node).map(|index| index - u8::from(index > node))))
    }

    /// Whether the set has the node with this index.
    pub fn has(self, index: usize) -> bool {
        indexes(self.0).any(|member| usize::from(member) == index)
    }
}

/// An index that doesn't fit becomes the largest one, which validation then rejects.
impl From<Vec<u8>> for NodeSet {
    fn from(indexes: Vec<u8>) -> Self {
        Self(bits(indexes.into_iter().map(|index| index.min(7))))
    }
}

impl From<NodeSet> for Vec<u8> {
    fn from(set: NodeSet) -> Self {
        indexes(set.0).collect()
    }
}

/// Returns the members of a bit set, in ascending order.
pub(in crate::ha) fn indexes(set: u8) -> impl Iterator<Item = u8> + Clone {
    (0..8).filter(move |index| set >> index & 1 == 1)
}

/// Returns the bit set of these indexes.
pub(in crate::ha) fn bits(indexes: impl IntoIterator<Item = u8>) -> u8 {
    indexes.into_iter().fold(0, |set, index| set | 1 << index)
}
