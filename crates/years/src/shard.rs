//! Splits a study across machines and merges their results.
//!
//! Shard `i` of `n` runs every `n`th chunk, starting with the `i`th. Its result file identifies the study, so [`merge`]
//! can reject mismatched, duplicate and missing shards. The merged result is bit-for-bit that of an unsplit study.

use ha_lab_engine::scenario::{Problems, read_as};
use serde::{Deserialize, Serialize};

use super::document::check;
use super::model::SystemModel;
use super::rare::RareTally;
use super::tally::Tally;
use super::{CHUNK_YEARS, ModelError, Study, limits};
use crate::progress::Progress;

/// Version of the format of shards.
pub const FORMAT: u32 = 4;

/// One shard of a study.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Shard {
    /// The shard's number, starting at 1.
    pub number: u64,
    /// The total number of shards.
    pub of: u64,
}

impl Shard {
    /// The only shard of an unsplit study.
    pub const WHOLE: Self = Self { number: 1, of: 1 };

    /// Returns shard `number` of `of`, or `None` if either is out of range.
    pub fn new(number: u64, of: u64) -> Option<Self> {
        let exists = (1..=limits::SHARDS).contains(&of) && (1..=of).contains(&number);
        exists.then_some(Self { number, of })
    }

    /// Returns this shard's chunk numbers, out of `all` chunks.
    pub fn chunks(self, all: u64) -> impl Iterator<Item = u64> {
        (self.number - 1..all).step_by(self.of as usize)
    }
}

/// A shard's result, with the study it belongs to.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ShardResult {
    /// Version of this format.
    pub format: u32,
    /// Version of the engine that ran it.
    pub engine_version: String,
    /// The system model.
    #[serde(rename = "plant")]
    pub system_model: SystemModel,
    /// The system model's fingerprint.
    #[serde(rename = "plant_digest")]
    pub model_digest: String,
    /// Seed of the study.
    pub seed: u64,
    /// Years of the whole study.
    pub years: u64,
    /// The shard that was run.
    pub shard: Shard,
    /// The number of chunks in the shard.
    pub chunks: u64,
    /// The totals of those chunks.
    pub tally: Tally,
    /// The importance sampling totals, if sampling was used.
    pub rare: Option<RareTally>,
    /// The report of `--timings`, if the model was built from a scenario with a preset. `halab merge` repeats it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub timings: Option<serde_json::Value>,
}

impl ShardResult {
    /// Runs a shard on `threads` threads, with importance sampling if `rare` is set or outages turn out to be rare.
    pub fn run(study: &Study, shard: Shard, threads: usize, rare: bool) -> Result<Self, ModelError> {
        let part = Self::run_watched(study, shard, threads, rare, &Progress::default())?;
        Ok(part.expect("not cancelled"))
    }

    /// Like [`Self::run`], with cancellation. A cancelled unsplit study becomes a shorter study of the completed
    /// chunks. A cancelled shard yields `None`.
    pub fn run_watched(
        study: &Study,
        shard: Shard,
        threads: usize,
        rare: bool,
        progress: &Progress,
    ) -> Result<Option<Self>, ModelError> {
        let chunks = shard.chunks(study.chunks()).count() as u64;
        progress.expect(if rare { 2 * chunks } else { chunks });
        let rare = rare || study.is_rare()?;
        progress.expect(if rare { 2 * chunks } else { chunks });
        let (tally, done) = study.run_watched(shard, threads, progress)?;
        if done < chunks && (done == 0 || shard != Shard::WHOLE) {
            return Ok(None);
        }
        let mut sampled = None;
        if rare && done == chunks {
            let (tally, rare_done) = study.run_rare_watched(shard, threads, progress)?;
            sampled = (rare_done == chunks).then_some(tally);
            if sampled.is_none() && shard != Shard::WHOLE {
                return Ok(None);
            }
        }
        Ok(Some(Self {
            format: FORMAT,
            engine_version: env!("CARGO_PKG_VERSION").to_owned(),
            system_model: study.system_model.clone(),
            model_digest: study.system_model.digest(),
            seed: study.seed,
            years: if done < chunks { done * CHUNK_YEARS } else { study.years },
            shard,
            chunks: done,
            tally,
            rare: sampled,
            timings: None,
        }))
    }

    /// Serializes the part as JSON with a trailing newline.
    pub fn to_json(&self) -> String {
        // Serializing numbers, strings and lists can't fail.
        serde_json::to_string_pretty(self).unwrap_or_default() + "\n"
    }

    /// Parses a shard's result file.
    ///
    /// # Errors
    ///
    /// Fails if the file is malformed, inconsistent, or from another engine version.
    pub fn read(text: &str) -> Result<Self, MergeError> {
        let part: Self = read_as(text, limits::SHARD_BYTES)?;
        let differs = |field, found: &dyn ToString, expected: &dyn ToString| {
            Err(MergeError::Itself { field, found: found.to_string(), expected: expected.to_string() })
        };
        if part.format != FORMAT {
            return differs("format", &part.format, &FORMAT);
        }
        if part.engine_version != env!("CARGO_PKG_VERSION") {
            return differs("engine_version", &part.engine_version, &env!("CARGO_PKG_VERSION"));
        }
        check(&part.system_model)?;
        if part.model_digest != part.system_model.digest() {
            return differs("plant_digest", &part.model_digest, &part.system_model.digest());
        }
        if !(1..=limits::YEARS).contains(&part.years) {
            return differs("years", &part.years, &format!("from 1 to {}", limits::YEARS));
        }
        if Shard::new(part.shard.number, part.shard.of).is_none() {
            let expected = format!("from 1 to {}, of at most {}", part.shard.of, limits::SHARDS);
            return differs("shard", &part.shard, &expected);
        }
        let all = part.study().chunks();
        if part.chunks != part.shard.chunks(all).count() as u64 {
            return differs("chunks", &part.chunks, &part.shard.chunks(all).count());
        }
        let years: u64 = part.shard.chunks(all).map(|chunk| (part.years - chunk * CHUNK_YEARS).min(CHUNK_YEARS)).sum();
        if part.tally.years != years || part.tally.years_in_buckets() != Some(years) {
            return differs("tally.years", &part.tally.years, &years);
        }
        let is_ours = |chunk: u64| part.shard.chunks(all).any(|ours| ours == chunk);
        if !part.tally.is_plausible() || part.tally.longest.is_some_and(|longest| !is_ours(longest.chunk)) {
            return differs(
                "tally",
                &"counts that are impossible for this number of years",
                &"what 'halab years' has written",
            );
        }
        if let Some(rare) = &part.rare
            && (rare.unfinished > part.chunks || rare.cycles > years || (rare.unfinished == 0 && rare.cycles != years))
        {
            return differs("rare.cycles", &rare.cycles, &years);
        }
        Ok(part)
    }

    /// Returns the study that this part belongs to.
    pub fn study(&self) -> Study<'_> {
        Study { system_model: &self.system_model, seed: self.seed, years: self.years }
    }
}

impl std::fmt::Display for Shard {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}/{}", self.number, self.of)
    }
}

/// The reason shards can't be merged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MergeError {
    /// The file is not a valid shard result.
    #[error("{0}")]
    NoShard(#[from] Problems),
    /// The file is inconsistent, or from another engine version.
    #[error("{field}: found {found}; expected {expected}")]
    Itself {
        /// The field.
        field: &'static str,
        /// The value found.
        found: String,
        /// The value expected.
        expected: String,
    },
    /// A shard belongs to a different study than the first.
    #[error("{field}: found {found}; the first shard has {first}")]
    Other {
        /// The index of the offending part.
        which: usize,
        /// The field.
        field: &'static str,
        /// The value found.
        found: String,
        /// The value in the first part.
        first: String,
    },
    /// Two shards contain the same chunk.
    #[error("shard {shard}: has chunk {chunk}, which shard {before} has too")]
    Doubled {
        /// The index of the offending part.
        which: usize,
        /// The later shard.
        shard: Shard,
        /// The earlier shard.
        before: Shard,
        /// The chunk.
        chunk: u64,
    },
    /// Some chunks are in no shard.
    #[error("chunks: {missing} of {all} are missing, the first is {first}; shard {shard} would have it")]
    Missing {
        /// The number of missing chunks.
        missing: usize,
        /// The total number of chunks.
        all: u64,
        /// The first missing chunk.
        first: u64,
        /// The shard that would contain it, assuming the first shard's split.
        shard: Shard,
    },
    /// No shards were given.
    #[error("found no shard; expected at least one")]
    Nothing,
}

/// Merges the parts of one study.
///
/// # Errors
///
/// Fails if a part differs from the first in its study or sampling, or if chunks are duplicated or missing.
pub fn merge(parts: &[ShardResult]) -> Result<(Tally, Option<RareTally>), MergeError> {
    let first = parts.first().ok_or(MergeError::Nothing)?;
    let all = first.study().chunks();
    let mut owners: Vec<Option<Shard>> = vec![None; all as usize];
    let mut sum = Tally::default();
    let mut rare = first.rare.as_ref().map(|_| RareTally::default());
    for (which, part) in parts.iter().enumerate() {
        let other = |field, found: &dyn ToString, first: &dyn ToString| {
            Err(MergeError::Other { which, field, found: found.to_string(), first: first.to_string() })
        };
        if part.system_model != first.system_model {
            return other("plant_digest", &part.model_digest, &first.model_digest);
        }
        if part.seed != first.seed {
            return other("seed", &part.seed, &first.seed);
        }
        if part.years != first.years {
            return other("years", &part.years, &first.years);
        }
        let sampled = |rare: bool| if rare { "some" } else { "none" };
        if part.rare.is_some() != rare.is_some() {
            return other("rare", &sampled(part.rare.is_some()), &sampled(rare.is_some()));
        }
        for chunk in part.shard.chunks(all) {
            if let Some(before) = owners[chunk as usize].replace(part.shard) {
                return Err(MergeError::Doubled { which, shard: part.shard, before, chunk });
            }
        }
        sum.add(&part.tally);
        if let (Some(rare), Some(more)) = (&mut rare, &part.rare) {
            rare.add(more);
        }
    }
    let Some(gap) = owners.iter().position(Option::is_none) else { return Ok((sum, rare)) };
    let missing = owners.iter().filter(|owner| owner.is_none()).count();
    let of = first.shard.of;
    Err(MergeError::Missing { missing, all, first: gap as u64, shard: Shard { number: gap as u64 % of + 1, of } })
}
