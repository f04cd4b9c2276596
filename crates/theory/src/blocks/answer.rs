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
    inside: Vec<Solved<'a>>,
    /// For each child, the probability that it is critical to this block.
    hangs_on: Vec<f64>,
}

impl Answer {
    /// Returns the number of outages per year.
    pub fn per_year(&self) -> f64 {
        self.per_hour * YEAR_HOURS
    }

    /// Mean time from the end of an outage to the next, in hours.
    pub fn mean_up_hours(&self) -> f64 {
        self.availability.up / self.per_hour
    }

    /// Mean length of an outage, in hours.
    pub fn mean_down_hours(&self) -> f64 {
        self.availability.down / self.per_hour
    }

    /// Returns the index in `blocks` of the block at this path.
    pub fn place(&self, spot: &[usize]) -> Option<usize> {
        self.blocks.iter().position(|block| block.spot == spot)
    }
}

impl Block {
    /// Solves the diagram. Its values must already be validated.
    pub fn answer(&self) -> Result<Answer, BlockError> {
        let solved = solve(self, &mut Vec::new())?;
        let whole = solved.share;
        if whole.down < limits::SMALLEST || solved.per_hour.is_infinite() {
            return Err(BlockError { spot: Vec::new(), wrong: ValidationError::Digits });
        }
        let mut blocks = Vec::new();
        solved.rank(&solved, &mut Vec::new(), 1.0, &mut blocks);
        let mut answer = Answer { availability: whole, per_hour: solved.per_hour, blocks, weakest: 0 };
        answer.weakest = weakest(self, &answer);
        Ok(answer)
    }

    /// Returns the system's availability if the block at this path had availability `share`.
    pub fn with(&self, spot: &[usize], share: Share) -> Option<Share> {
        self.at(spot)?;
        solve(self, &mut Vec::new()).ok().map(|solved| solved.with(spot, share))
    }
}

fn solve<'a>(block: &'a Block, spot: &mut BlockPath) -> Result<Solved<'a>, BlockError> {
    let leaf = |share, per_hour| Ok(Solved { block, share, per_hour, inside: Vec::new(), hangs_on: Vec::new() });
    let refuse = |wrong| Err(BlockError { spot: spot.clone(), wrong });
    match &block.kind {
        Kind::Part(part) => leaf(part.availability(), 1.0 / (part.mttf_hours + part.mttr_hours)),
        Kind::Known(known) => {
            let lasts_hours = if known.mttr_hours > 0.0 { known.mttr_hours } else { f64::NAN };
            leaf(known.availability, known.availability.down / lasts_hours)
        }
        Kind::Built(inputs) => match inputs.answer() {
            Ok(answer) => leaf(answer.availability, answer.outages_per_year / YEAR_HOURS),
            Err(complaints) => refuse(complaints.into_iter().next().map_or(ValidationError::Digits, |one| one.wrong)),
        },
        Kind::Series(_) | Kind::Parallel { .. } => {
            let (blocks, needed) = (block.blocks(), block.needed());
            if blocks.is_empty() {
                return refuse(ValidationError::Items { found: 0, most: limits::BLOCKS });
            }
            let mut inside = Vec::with_capacity(blocks.len());
            for (place, block) in blocks.iter().enumerate() {
                spot.push(place);
                inside.push(solve(block, spot)?);
                spot.pop();
            }
            let shares: Vec<_> = inside.iter().map(|one| one.share).collect();
            let hangs_on: Vec<_> = (0..shares.len())
                .map(|place| {
                    let others = shares.iter().enumerate().filter(|(other, _)| *other != place);
                    exactly(&how_many_up(others.map(|(_, share)| *share)), needed - 1)
                })
                .collect();
            let per_hour = inside.iter().zip(&hangs_on).map(|(one, hangs)| one.per_hour * hangs).sum();
            Ok(Solved { block, share: enough(shares.into_iter(), needed), per_hour, inside, hangs_on })
        }
    }
}

/// Returns the probability that at least `needed` blocks are up.
fn enough(shares: impl Iterator<Item = Share>, needed: usize) -> Share {
    let chances = how_many_up(shares);
    let (too_few, enough) = chances.split_at(needed.min(chances.len()));
    Share { up: enough.iter().sum(), down: too_few.iter().sum() }
}

impl Solved<'_> {
    /// Returns this block's availability if the descendant at this path had availability `share`.
    fn with(&self, spot: &[usize], share: Share) -> Share {
        let Some((place, rest)) = spot.split_first() else { return share };
        let shares = self.inside.iter().enumerate();
        let shares = shares.map(|(other, one)| if other == *place { one.with(rest, share) } else { one.share });
        enough(shares, self.block.needed())
    }

    fn rank(&self, whole: &Self, spot: &mut BlockPath, importance: f64, ranked: &mut Vec<RankedBlock>) {
        ranked.push(RankedBlock {
            spot: spot.clone(),
            name: self.block.name.clone(),
            availability: self.share,
            per_hour: self.per_hour,
            importance,
            without: whole.with(spot, Share { up: 1.0, down: 0.0 }),
            of_downtime: importance * self.share.down / whole.share.down,
            of_outages: importance * self.per_hour / whole.per_hour,
        });
        for (place, (one, hangs)) in self.inside.iter().zip(&self.hangs_on).enumerate() {
            spot.push(place);
            one.rank(whole, spot, importance * hangs, ranked);
            spot.pop();
        }
    }
}

/// Descends into the child that causes the most downtime, as long as all children are required.
fn weakest(whole: &Block, answer: &Answer) -> usize {
    let (mut block, mut spot) = (whole, BlockPath::new());
    while block.is_group() && block.needed() == block.blocks().len() {
        let blame = |place: usize| {
            let at: BlockPath = spot.iter().copied().chain([place]).collect();
            answer.place(&at).map_or(0.0, |place| answer.blocks[place].of_downtime)
        };
        // On a tie, take the first.
        let worst = (0..block.blocks().len()).rev().max_by(|a, b| blame(*a).total_cmp(&blame(*b)));
        let Some(worst) = worst else { break };
        spot.push(worst);
        block = &block.blocks()[worst];
    }
    answer.place(&spot).unwrap_or(0)
}
