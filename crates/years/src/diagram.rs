//! Long-term simulation of a reliability block diagram, in which each leaf block is a separate system model.
//!
//! Blocks are independent, so each model runs with its own random number generator. The diagram processes their outages
//! and recoveries in time order and updates which groups are up. While the whole system is down, it attributes the
//! downtime to the critical blocks: those whose recovery alone would restore it. That corresponds to the fraction of
//! downtime that `theory` says would vanish without the block's failures.
//!
//! The first model uses the same random numbers as it would alone, so a one-block diagram matches that model's study.
//! Years are treated as independent, because with many blocks the system is almost never fully healthy.
//!
//! ```
//! use ha_lab_years::{Diagram, DiagramStudy};
//! use ha_lab_theory::blocks::Block;
//!
//! let row = Block::series("", vec![Block::part("web", 900.0, 1.0), Block::part("database", 900.0, 9.0)]);
//! let diagram = Diagram::of(&row).unwrap();
//! let study = DiagramStudy { diagram: &diagram, seed: 1, years: 1_000 };
//! let report = study.report(study.run(1).unwrap(), &(&row.answer().unwrap()).into()).unwrap();
//! let (low, high) = report.interval().unwrap();
//! assert!((low..high).contains(&report.exact.down));
//! assert!(report.of_downtime(2) > 0.85, "the database causes most of the downtime");
//! ```

mod chunk;
mod report;

use ha_lab_theory::Share;
use ha_lab_theory::blocks::{Block, BlockPath, Kind, KnownPart};
use ha_lab_theory::explore::Inputs;
use ha_lab_theory::models::{Model, Single};
use serde::{Deserialize, Serialize};

use self::chunk::DiagramChunk;
pub use self::report::{DiagramReport, ExactResults};
use super::estimate::Estimate;
use super::from_theory::system_model_of;
use super::model::{ModelError, SystemModel};
use super::tally::{Tally, YEAR_US, digits_of_list};
use super::{CHUNK_YEARS, limits};
use crate::progress::{Progress, parallel_sum};

/// A reliability block diagram: a system model, or a k-of-n group of diagrams.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Diagram {
    /// A single system model.
    #[serde(rename = "plant")]
    SystemModel(Box<SystemModel>),
    /// A group in which `needed` blocks must be up.
    Of {
        /// The number of blocks that must be up.
        needed: u32,
        /// The blocks in the group.
        blocks: Vec<Self>,
    },
}

/// The reason a block can't be simulated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UnsupportedReason {
    /// The block has more nodes than a system model supports.
    Nodes,
    /// The coverage isn't a whole number of parts per million.
    Coverage,
    /// The block's durations are too short or too long.
    Times,
    /// The block gives only its availability, so outage durations are unknown.
    Length,
    /// Any other reason.
    Other,
}

/// A block that cannot be simulated.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnsupportedBlock {
    /// The block's location in the diagram.
    pub spot: BlockPath,
    /// The reason.
    pub why: UnsupportedReason,
}

/// The reason a diagram is invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DiagramError {
    /// One of its system models is invalid.
    #[error("{0}")]
    SystemModel(#[from] ModelError),
    /// Groups that need more blocks than they have, or none.
    #[error("needed: expected from 1 to the number of blocks")]
    Needed,
    /// Too many blocks.
    #[error("blocks: expected at most 300")]
    Blocks,
}

/// A long-term study of a diagram.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct DiagramStudy<'a> {
    /// The diagram to simulate.
    pub diagram: &'a Diagram,
    /// Seed of all chunks.
    pub seed: u64,
    /// The number of years, at most [`limits::YEARS`].
    pub years: u64,
}

/// The totals of a diagram's simulation.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DiagramTally {
    /// The totals for the whole system. Downtime takes the cause of the first critical block, or `TooFew` if there is
    /// none.
    pub whole: Tally,
    /// The downtime during which each block was critical, with blocks in preorder.
    #[serde(with = "digits_of_list")]
    pub hung_us: Vec<u128>,
}

/// Builds the system model for an analytical model.
fn checked_model(model: &Model) -> Result<SystemModel, UnsupportedReason> {
    let system = system_model_of(model).map_err(|problem| match problem.path.as_str() {
        "params.n" => UnsupportedReason::Nodes,
        "params.coverage" => UnsupportedReason::Coverage,
        _ => UnsupportedReason::Other,
    })?;
    match system.check() {
        Ok(()) => Ok(system),
        Err(ModelError::Times) => Err(UnsupportedReason::Times),
        Err(_) => Err(UnsupportedReason::Other),
    }
}

impl Diagram {
    /// Converts a block and its nested blocks to a diagram.
    ///
    /// # Errors
    ///
    /// Returns the block that can't be simulated, and why.
    pub fn of(block: &Block) -> Result<Self, UnsupportedBlock> {
        let refused = |why| UnsupportedBlock { spot: BlockPath::new(), why };
        let single =
            |part: Single| checked_model(&Model::Single(part)).map(|system| Self::SystemModel(Box::new(system)));
        match &block.kind {
            Kind::Part(part) => single(part.clone()).map_err(refused),
            Kind::Known(KnownPart { mttr_hours, .. }) if *mttr_hours <= 0.0 => Err(refused(UnsupportedReason::Length)),
            Kind::Known(KnownPart { availability: Share { up, down }, mttr_hours }) => {
                single(Single { mttf_hours: mttr_hours * up / down, mttr_hours: *mttr_hours }).map_err(refused)
            }
            Kind::Built(inputs) => Self::of_inputs(inputs).map_err(refused),
            Kind::Series(_) | Kind::Parallel { .. } => {
                let blocks = block.blocks().iter().enumerate().map(|(index, child)| {
                    Self::of(child).map_err(|UnsupportedBlock { spot: mut path, why }| {
                        path.insert(0, index);
                        UnsupportedBlock { spot: path, why }
                    })
                });
                Ok(Self::Of { needed: block.needed() as u32, blocks: blocks.collect::<Result<_, _>>()? })
            }
        }
    }

    /// Converts an architecture to a diagram, with its common-cause failures as a block in series.
    ///
    /// # Errors
    ///
    /// Returns why the architecture can't be simulated.
    pub fn of_inputs(inputs: &Inputs) -> Result<Self, UnsupportedReason> {
        let (model, common) = inputs.in_series();
        let nodes = Self::SystemModel(Box::new(checked_model(&model)?));
        let Some(common) = common else { return Ok(nodes) };
        let common = Self::SystemModel(Box::new(checked_model(&Model::Single(common))?));
        Ok(Self::Of { needed: 2, blocks: vec![nodes, common] })
    }

    /// Checks that the diagram can be simulated.
    ///
    /// # Errors
    ///
    /// Returns the first problem found.
    pub fn check(&self) -> Result<(), DiagramError> {
        if self.count() > limits::BLOCKS {
            return Err(DiagramError::Blocks);
        }
        match self {
            Self::SystemModel(system) => Ok(system.check()?),
            Self::Of { needed, blocks } => {
                if !(1..=blocks.len()).contains(&(*needed as usize)) {
                    return Err(DiagramError::Needed);
                }
                blocks.iter().try_for_each(Self::check)
            }
        }
    }

    /// Returns the number of blocks, including groups and the root.
    pub fn count(&self) -> usize {
        1 + self.blocks().iter().map(Self::count).sum::<usize>()
    }

    /// Returns the child blocks. A leaf has none.
    pub fn blocks(&self) -> &[Self] {
        match self {
            Self::SystemModel(_) => &[],
            Self::Of { blocks, .. } => blocks,
        }
    }
}

impl DiagramTally {
    /// Adds another tally to this one.
    pub fn add(&mut self, other: &Self) {
        self.whole.add(&other.whole);
        self.hung_us.resize(self.hung_us.len().max(other.hung_us.len()), 0);
        for (sum, more) in self.hung_us.iter_mut().zip(&other.hung_us) {
            *sum += more;
        }
    }
}

impl<'a> DiagramStudy<'a> {
    /// Returns the number of chunks.
    pub fn chunks(&self) -> u64 {
        self.years.min(limits::YEARS).div_ceil(CHUNK_YEARS)
    }

    /// Simulates one chunk.
    ///
    /// # Errors
    ///
    /// The diagram cannot be simulated.
    pub fn chunk(&self, number: u64) -> Result<DiagramTally, DiagramError> {
        self.diagram.check()?;
        let years = self.years.min(limits::YEARS).saturating_sub(number.saturating_mul(CHUNK_YEARS)).min(CHUNK_YEARS);
        Ok(DiagramChunk::new(self.diagram, self.seed, number).run(years * YEAR_US))
    }

    /// Simulates all chunks on `threads` threads.
    ///
    /// # Errors
    ///
    /// The diagram cannot be simulated.
    pub fn run(&self, threads: usize) -> Result<DiagramTally, DiagramError> {
        Ok(self.run_watched(threads, &Progress::default())?.0)
    }

    /// Like [`Self::run`], with cancellation. Also returns the number of chunks completed, which form a prefix.
    ///
    /// # Errors
    ///
    /// The diagram cannot be simulated.
    pub fn run_watched(&self, threads: usize, progress: &Progress) -> Result<(DiagramTally, u64), DiagramError> {
        self.diagram.check()?;
        progress.expect(self.chunks());
        parallel_sum(self.chunks(), threads, progress, |number| self.chunk(number), |sum, more| sum.add(&more))
    }

    /// Builds the report. Returns `None` if no years were simulated.
    pub fn report(self, tally: DiagramTally, exact: &ExactResults) -> Option<DiagramReport<'a>> {
        let estimate = Estimate::of_years(&tally.whole)?;
        Some(DiagramReport { study: self, tally, estimate, exact: *exact })
    }
}

#[cfg(test)]
mod tests;
