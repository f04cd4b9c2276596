//! Long-term availability simulation: nodes fail and are repaired over many years, with failover times drawn from
//! measurements.
//!
//! A study is split into chunks of ten thousand years. Each chunk starts with everything up, and its random numbers
//! depend only on the seed and the chunk number. Its result is a [`Tally`] of integers, and tallies are summed, so the
//! output is byte-identical however the chunks are spread over threads, workers or machines.
//!
//! The states are those of `theory`'s Markov chains, but durations can have any distribution. If all are exponential,
//! the two must agree, which `crates/study/tests/study/years.rs` checks.
//!
//! A [`SystemModel`] is parsed from a document ([`read_system_model`]) or built from an analytical model
//! ([`system_model_of`]); [`model_of`] converts back. Each shard of a study yields a [`ShardResult`], [`merge`]
//! combines them, and a [`Report`] holds the results. `docs/years.md` describes the formats.
//!
//! `ha-lab-study` exports all of this as its module `years`. It is a crate of its own so that the tests can optimize it
//! without the rest of the studies.
//!
//! ```
//! use ha_lab_years::{SystemModel, Serving, Study, FailoverConfig, Distribution};
//!
//! let hour_us = 3_600_000_000;
//! let exponential = |mean_us| Distribution::Exponential { mean_us };
//! let failover = Serving::Leader(FailoverConfig::lasting(exponential(30_000_000)));
//! let pair = SystemModel::of(2, 1, exponential(1_000 * hour_us), exponential(10 * hour_us), failover);
//! let study = Study { system_model: &pair, seed: 1, years: 20_000 };
//! let tally = study.run(2).unwrap();
//! assert_eq!(tally, study.run(1).unwrap(), "the same on one core and on two");
//! assert!((8.5..9.0).contains(&(tally.outages as f64 / 20_000.0)), "outages per year");
//! ```

mod dependency;
mod diagram;
mod distribution;
mod document;
mod engine;
mod estimate;
mod exact_sum;
mod from_theory;
mod history;
pub mod limits;
mod model;
pub mod progress;
mod rare;
mod report;
mod shard;
mod tally;
mod to_theory;

pub use dependency::{Dependency, DependencyKind};
pub use diagram::{
    Diagram, DiagramError, DiagramReport, DiagramStudy, DiagramTally, ExactResults, UnsupportedBlock, UnsupportedReason,
};
pub(crate) use distribution::ChunkRng;
pub use distribution::Distribution;
pub use document::{ReadError, read_diagram, read_system_model};
pub use estimate::{Estimate, poisson_bounds};
pub use exact_sum::ExactSum;
pub use from_theory::system_model_of;
pub use history::{Event, EventKind, History};
pub use model::{
    Failback, FailoverConfig, Failure, Maintenance, ModelError, NODES, NodeDistributions, Serving, SystemModel, Zone,
};
pub use rare::{RareEstimate, RareTally};
pub use report::{AnalyticalResults, Report};
pub use shard::{MergeError, Shard, ShardResult, merge};
pub use tally::{CAUSES, Cause, Cycles, SimulatedOutage, Tally, YEAR_US};
pub use to_theory::model_of;

use self::progress::{Progress, parallel_sum};

/// The number of years in a chunk. The last chunk may be shorter.
pub(crate) const CHUNK_YEARS: u64 = 10_000;

/// A long-term study of a system model.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Study<'a> {
    /// The system model to simulate.
    pub system_model: &'a SystemModel,
    /// Seed of all chunks.
    pub seed: u64,
    /// The number of years, at most [`limits::YEARS`].
    pub years: u64,
}

impl<'a> Study<'a> {
    /// Returns the number of chunks.
    pub fn chunks(&self) -> u64 {
        self.years.min(limits::YEARS).div_ceil(CHUNK_YEARS)
    }

    /// Simulates one chunk.
    pub fn chunk(&self, number: u64) -> Result<Tally, ModelError> {
        self.system_model.check()?;
        Ok(engine::simulate(self.system_model, self.years_of(number), number, ChunkRng::new(self.seed, number)))
    }

    /// Returns the number of years in a chunk, or 0 if it doesn't exist.
    pub fn years_of(&self, chunk: u64) -> u64 {
        self.years.min(limits::YEARS).saturating_sub(chunk.saturating_mul(CHUNK_YEARS)).min(CHUNK_YEARS)
    }

    /// Builds a report from the tallies of any subset of chunks. Returns `None` if they cover no years.
    pub fn report<'t>(&self, tallies: impl IntoIterator<Item = &'t Tally>) -> Option<Report<'a>> {
        let mut sum = Tally::default();
        tallies.into_iter().for_each(|tally| sum.add(tally));
        Report::of(*self, sum)
    }

    /// Returns the history of an outage, such as [`Tally::longest`], by rerunning its chunk.
    pub fn history(&self, outage: SimulatedOutage) -> Result<History, ModelError> {
        self.system_model.check()?;
        let chunk = engine::Chunk::new(self.system_model, outage.chunk, ChunkRng::new(self.seed, outage.chunk));
        Ok(history::history(chunk, outage))
    }

    /// Runs importance sampling for one chunk, with one biased and one unbiased cycle for each of its years.
    ///
    /// # Errors
    ///
    /// [`ModelError::Memory`] if not all times are exponential.
    pub fn rare_chunk(&self, number: u64) -> Result<RareTally, ModelError> {
        self.system_model.check()?;
        if !self.system_model.is_markovian() {
            return Err(ModelError::Memory);
        }
        Ok(rare::simulate(self.system_model, self.years_of(number), ChunkRng::new(!self.seed, number)))
    }

    /// Whether importance sampling is both needed and possible. It is needed if the first chunk has fewer than 3
    /// effective outages, or too few to reach 30 in the whole study. The answer is the same for every shard.
    pub fn is_rare(&self) -> Result<bool, ModelError> {
        if !self.system_model.is_markovian() || self.years == 0 {
            return Ok(false);
        }
        Ok(self.is_rare_after(&self.chunk(0)?))
    }

    /// Like [`Self::is_rare`], given the first chunk's tally.
    pub fn is_rare_after(&self, first: &Tally) -> bool {
        let wanted = estimate::MIN_OUTAGES * self.years_of(0) as f64 / self.years.max(1) as f64;
        let effective = Estimate::of(self.system_model, first).map_or(0.0, |estimate| estimate.effective_outages);
        self.system_model.is_markovian() && effective < wanted.max(3.0)
    }

    /// Simulates all chunks on `threads` threads.
    pub fn run(&self, threads: usize) -> Result<Tally, ModelError> {
        self.run_shard(Shard::WHOLE, threads)
    }

    /// Simulates one shard's chunks on `threads` threads.
    pub(crate) fn run_shard(&self, shard: Shard, threads: usize) -> Result<Tally, ModelError> {
        Ok(self.run_watched(shard, threads, &Progress::default())?.0)
    }

    /// Like [`Self::run_shard`], with cancellation. Also returns the number of chunks completed, which form a prefix.
    pub fn run_watched(&self, shard: Shard, threads: usize, progress: &Progress) -> Result<(Tally, u64), ModelError> {
        self.system_model.check()?;
        self.sum_chunks(shard, threads, progress, |number| self.chunk(number), |sum, more| sum.add(&more))
    }

    /// Runs importance sampling for one shard on `threads` threads.
    pub fn run_rare_shard(&self, shard: Shard, threads: usize) -> Result<RareTally, ModelError> {
        Ok(self.run_rare_watched(shard, threads, &Progress::default())?.0)
    }

    /// Like [`Self::run_rare_shard`], with cancellation. Also returns the number of chunks completed, which form a
    /// prefix.
    pub(crate) fn run_rare_watched(
        &self,
        shard: Shard,
        threads: usize,
        progress: &Progress,
    ) -> Result<(RareTally, u64), ModelError> {
        self.system_model.check()?;
        self.sum_chunks(shard, threads, progress, |number| self.rare_chunk(number), |sum, more| sum.add(&more))
    }

    fn sum_chunks<T: Default + Send>(
        &self,
        shard: Shard,
        threads: usize,
        progress: &Progress,
        chunk: impl Fn(u64) -> Result<T, ModelError> + Sync,
        add: impl Fn(&mut T, T) + Sync,
    ) -> Result<(T, u64), ModelError> {
        let count = shard.chunks(self.chunks()).count() as u64;
        parallel_sum(count, threads, progress, |piece| chunk(shard.number - 1 + piece * shard.of), add)
    }
}
