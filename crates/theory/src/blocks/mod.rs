//! Composite systems as user-defined reliability block diagrams.
//!
//! A [`Block`] is a part (with mean times or a known availability), one of the [`Architecture`]s with its own nodes, a series of
//! blocks that are all required, or a parallel group of which k are required. Blocks are independent: they fail, age and are
//! repaired regardless of the others, even while the system is down. A part that is drawn twice is two parts.
//!
//! [`Block::answer`] computes, in this order and without subtraction: each part's availability; each group's, by adding one block
//! at a time to the distribution of the number that are up; the outage frequency (the sum over parts of failure frequency times
//! the probability that the part is critical: Birnbaum 1969); and each block's contribution. For the last, the system is solved
//! again with the block always up, which keeps full precision.
//!
//! ```
//! use ha_lab_theory::blocks::Block;
//!
//! let shop = Block::series("shop", vec![
//!     Block::parallel("balancers", 1, vec![Block::part("one", 1_000.0, 10.0), Block::part("two", 1_000.0, 10.0)]),
//!     Block::part("database", 1_000.0, 1.0),
//! ]);
//! let answer = shop.answer().unwrap();
//! assert_eq!(answer.blocks[answer.weakest].name, "database");
//! assert_eq!(format!("{:.5}", answer.availability.up), "0.99890");
//! ```

mod answer;
mod document;
mod unrepaired;

pub use answer::{Answer, BlockError, RankedBlock};
pub(super) use document::check_size;
pub use document::to_request;

use super::explore::{Architecture, Inputs};
use super::models::Single;
use super::share::Share;

/// The path to a block: child indices from the outermost block, whose own path is empty.
pub type BlockPath = Vec<usize>;

/// A block with its name, which may be empty.
#[derive(Clone, Debug, PartialEq)]
pub struct Block {
    /// The block's name.
    pub name: String,
    /// The block's kind and contents.
    pub kind: Kind,
}

/// A part whose availability is known.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct KnownPart {
    /// The part's availability.
    pub availability: Share,
    /// The mean down time in hours, or 0 if unknown. Availability alone does not determine the failure frequency.
    pub mttr_hours: f64,
}

/// The kind of a block.
#[derive(Clone, Debug, PartialEq)]
pub enum Kind {
    /// A part with its mean up and down time.
    Part(Single),
    /// A part whose availability is known.
    Known(KnownPart),
    /// An architecture with nodes of its own.
    Built(Box<Inputs>),
    /// Blocks in series: all are required.
    Series(Vec<Block>),
    /// Blocks in parallel.
    Parallel {
        /// How many of them are needed.
        needed: u32,
        /// The blocks.
        blocks: Vec<Block>,
    },
}

/// The architectures that a block may be. One node and a series are blocks themselves.
pub const ARCHITECTURES: [Architecture; 9] = [
    Architecture::Pair,
    Architecture::Failover,
    Architecture::Coverage,
    Architecture::Latent,
    Architecture::Failback,
    Architecture::KOfN,
    Architecture::Quorum,
    Architecture::Pool,
    Architecture::Managed,
];

impl Default for Block {
    fn default() -> Self {
        Self { name: String::new(), kind: Kind::Part(Single::default()) }
    }
}

impl Block {
    /// A part with its mean times.
    pub fn part(name: &str, mttf_hours: f64, mttr_hours: f64) -> Self {
        Self { name: name.to_owned(), kind: Kind::Part(Single { mttf_hours, mttr_hours }) }
    }

    /// Creates a series group: all blocks are required.
    pub fn series(name: &str, blocks: Vec<Self>) -> Self {
        Self { name: name.to_owned(), kind: Kind::Series(blocks) }
    }

    /// Creates a parallel group that requires `needed` of its blocks.
    pub fn parallel(name: &str, needed: u32, blocks: Vec<Self>) -> Self {
        Self { name: name.to_owned(), kind: Kind::Parallel { needed, blocks } }
    }

    /// An architecture with nodes of its own.
    pub fn built(name: &str, inputs: Inputs) -> Self {
        Self { name: name.to_owned(), kind: Kind::Built(Box::new(inputs)) }
    }

    /// Returns the child blocks; empty for a part.
    pub fn blocks(&self) -> &[Self] {
        match &self.kind {
            Kind::Series(blocks) | Kind::Parallel { blocks, .. } => blocks,
            _ => &[],
        }
    }

    /// Returns the child blocks mutably; `None` for a part.
    pub fn blocks_mut(&mut self) -> Option<&mut Vec<Self>> {
        match &mut self.kind {
            Kind::Series(blocks) | Kind::Parallel { blocks, .. } => Some(blocks),
            _ => None,
        }
    }

    /// Whether it is a group of blocks.
    pub fn is_group(&self) -> bool {
        matches!(self.kind, Kind::Series(_) | Kind::Parallel { .. })
    }

    /// How many of its blocks must be up.
    pub fn needed(&self) -> usize {
        match &self.kind {
            Kind::Series(blocks) => blocks.len(),
            Kind::Parallel { needed, .. } => *needed as usize,
            _ => 1,
        }
    }

    /// Returns the block at a path.
    pub fn at(&self, path: &[usize]) -> Option<&Self> {
        path.iter().try_fold(self, |block, index| block.blocks().get(*index))
    }

    /// Returns the block at a path mutably.
    pub fn at_mut(&mut self, path: &[usize]) -> Option<&mut Self> {
        path.iter().try_fold(self, |block, index| block.blocks_mut()?.get_mut(*index))
    }

    /// Returns the number of blocks, including groups and this one.
    pub fn count(&self) -> usize {
        1 + self.blocks().iter().map(Self::count).sum::<usize>()
    }

    /// Returns the nesting depth, starting at 1.
    pub fn depth(&self) -> usize {
        1 + self.blocks().iter().map(Self::depth).max().unwrap_or(0)
    }
}
