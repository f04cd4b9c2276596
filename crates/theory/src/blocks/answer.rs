//! The availability of a block diagram and each block's contribution.

use super::{Block, BlockPath, Kind};
use crate::limits;
use crate::models::{exactly, how_many_up};
use crate::problem::ValidationError;
use crate::share::Share;

const YEAR_HOURS: f64 = super::super::YEAR_HOURS;

/// The results for a diagram.
#[derive(Clone, Debug, PartialEq)]
pub struct Answer {
    /// The system's availability.
    pub availability: Share,
    /// Outages per hour; NaN if any part is given by its availability alone.
    pub per_hour: f64,
    /// All blocks in pre-order, the outermost first.
    pub blocks: Vec<RankedBlock>,
    /// The index of the weakest block: the required block whose failures cause the most downtime. Redundant blocks count as one
    /// group.
    pub weakest: usize,
}

/// A block and its contribution to downtime.
#[derive(Clone, Debug, PartialEq)]
pub struct RankedBlock {
    /// The block's path.
    pub spot: BlockPath,
    /// Its name.
    pub name: String,
    /// The block's availability.
    pub availability: Share,
    /// The block's outages per hour.
    pub per_hour: f64,
    /// Birnbaum importance: the probability that the system is up if this block is up and down if it is down.
    pub importance: f64,
    /// The system's availability if this block never failed. The unavailability may be 0.
    pub without: Share,
    /// Criticality importance: the fraction of downtime that would vanish if this block never failed. Redundant blocks share the
    /// same downtime, so these can sum to more than 1.
    pub of_downtime: f64,
    /// The fraction of outages that start with this block's failure. Sums to 1 over all parts.
    pub of_outages: f64,
}

/// An error and the block that caused it.
#[derive(Clone, Debug, PartialEq)]
pub struct BlockError {
    /// The block.
    pub spot: BlockPath,
    /// What is wrong.
    pub wrong: ValidationError,
}

/// A block with its own results.
struct Solved<'a> {
    block: &'a Block,
    share: Share,
    per_hour: f64,
    children: Vec<Solved<'a>>,
    /// For each child, the probability that it is critical to this block.
    criticality: Vec<f64>,
}

impl Answer {
    /// Returns the number of outages per year.
    pub fn per_year(&self) -> f64 {
        self.per_hour * YEAR_HOURS
    }

    /// Mean time from the end of an outage to the next, in hours.
    pub(crate) fn mean_up_hours(&self) -> f64 {
        self.availability.up / self.per_hour
    }

    /// Mean length of an outage, in hours.
    pub(crate) fn mean_down_hours(&self) -> f64 {
        self.availability.down / self.per_hour
    }

    /// Returns the index in `blocks` of the block at this path.
    pub fn place(&self, path: &[usize]) -> Option<usize> {
        self.blocks.iter().position(|block| block.spot == path)
    }
}

impl Block {
    /// Solves the diagram. Its values must already be validated.
    pub fn answer(&self) -> Result<Answer, BlockError> {
        let solved = solve(self, &mut Vec::new())?;
        let system = solved.share;
        if system.down < limits::SMALLEST || solved.per_hour.is_infinite() {
            return Err(BlockError { spot: Vec::new(), wrong: ValidationError::Digits });
        }
        let mut blocks = Vec::new();
        solved.rank(&solved, &mut Vec::new(), 1.0, &mut blocks);
        let mut answer = Answer { availability: system, per_hour: solved.per_hour, blocks, weakest: 0 };
        answer.weakest = weakest(self, &answer);
        Ok(answer)
    }

    /// Returns the system's availability if the block at this path had availability `share`.
    pub fn with(&self, path: &[usize], share: Share) -> Option<Share> {
        self.at(path)?;
        solve(self, &mut Vec::new()).ok().map(|solved| solved.with(path, share))
    }
}

fn solve<'a>(block: &'a Block, path: &mut BlockPath) -> Result<Solved<'a>, BlockError> {
    let leaf = |share, per_hour| Ok(Solved { block, share, per_hour, children: Vec::new(), criticality: Vec::new() });
    let refuse = |error| Err(BlockError { spot: path.clone(), wrong: error });
    match &block.kind {
        Kind::Part(part) => leaf(part.availability(), 1.0 / (part.mttf_hours + part.mttr_hours)),
        Kind::Known(known) => {
            let outage_hours = if known.mttr_hours > 0.0 { known.mttr_hours } else { f64::NAN };
            leaf(known.availability, known.availability.down / outage_hours)
        }
        Kind::Built(inputs) => match inputs.answer() {
            Ok(answer) => leaf(answer.availability, answer.outages_per_year / YEAR_HOURS),
            Err(errors) => refuse(errors.into_iter().next().map_or(ValidationError::Digits, |error| error.wrong)),
        },
        Kind::Series(_) | Kind::Parallel { .. } => {
            let (blocks, needed) = (block.blocks(), block.needed());
            if blocks.is_empty() {
                return refuse(ValidationError::Items { found: 0, most: limits::BLOCKS });
            }
            let mut children = Vec::with_capacity(blocks.len());
            for (index, block) in blocks.iter().enumerate() {
                path.push(index);
                children.push(solve(block, path)?);
                path.pop();
            }
            let shares: Vec<_> = children.iter().map(|child| child.share).collect();
            let criticality: Vec<_> = (0..shares.len())
                .map(|index| {
                    let others = shares.iter().enumerate().filter(|(other, _)| *other != index);
                    exactly(&how_many_up(others.map(|(_, share)| *share)), needed - 1)
                })
                .collect();
            let per_hour = children.iter().zip(&criticality).map(|(child, critical)| child.per_hour * critical).sum();
            Ok(Solved { block, share: at_least(shares.into_iter(), needed), per_hour, children, criticality })
        }
    }
}

/// Returns the probability that at least `needed` blocks are up.
fn at_least(shares: impl Iterator<Item = Share>, needed: usize) -> Share {
    let probabilities = how_many_up(shares);
    let (too_few, enough) = probabilities.split_at(needed.min(probabilities.len()));
    Share { up: enough.iter().sum(), down: too_few.iter().sum() }
}

impl Solved<'_> {
    /// Returns this block's availability if the descendant at this path had availability `share`.
    fn with(&self, path: &[usize], share: Share) -> Share {
        let Some((index, rest)) = path.split_first() else { return share };
        let shares = self.children.iter().enumerate();
        let shares = shares.map(|(other, child)| if other == *index { child.with(rest, share) } else { child.share });
        at_least(shares, self.block.needed())
    }

    fn rank(&self, system: &Self, path: &mut BlockPath, importance: f64, ranked: &mut Vec<RankedBlock>) {
        ranked.push(RankedBlock {
            spot: path.clone(),
            name: self.block.name.clone(),
            availability: self.share,
            per_hour: self.per_hour,
            importance,
            without: system.with(path, Share { up: 1.0, down: 0.0 }),
            of_downtime: importance * self.share.down / system.share.down,
            of_outages: importance * self.per_hour / system.per_hour,
        });
        for (index, (child, critical)) in self.children.iter().zip(&self.criticality).enumerate() {
            path.push(index);
            child.rank(system, path, importance * critical, ranked);
            path.pop();
        }
    }
}

/// Descends into the child that causes the most downtime, as long as all children are required.
fn weakest(system: &Block, answer: &Answer) -> usize {
    let (mut block, mut path) = (system, BlockPath::new());
    while block.is_group() && block.needed() == block.blocks().len() {
        let downtime_share = |index: usize| {
            let at: BlockPath = path.iter().copied().chain([index]).collect();
            answer.place(&at).map_or(0.0, |index| answer.blocks[index].of_downtime)
        };
        // On a tie, take the first.
        let worst = (0..block.blocks().len()).rev().max_by(|a, b| downtime_share(*a).total_cmp(&downtime_share(*b)));
        let Some(worst) = worst else { break };
        path.push(worst);
        block = &block.blocks()[worst];
    }
    answer.place(&path).unwrap_or(0)
}
