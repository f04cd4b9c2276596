//! When the lab agrees with the real program.

use std::collections::BTreeSet;
use std::fmt;
use std::ops::RangeInclusive;

use super::recorded::{Experiment, Observed};
use super::simulated::Simulation;

const SEEDS: u64 = 100;
/// A range of times is widened by a tenth, or by this if that is more.
const MARGIN_MS: u64 = 200;

/// An experiment with its runs in the lab. It has none if the lab refuses it.
pub struct Comparison<'a> {
    pub experiment: &'a Experiment,
    lab: Vec<Observed>,
}

/// Returns the primaries at the end, whether requests succeed then, and whether acknowledged writes were lost.
fn outcome(run: &Observed) -> String {
    let primaries: String = run.primaries.iter().map(|node| char::from(b'A' + *node as u8)).collect();
    format!("[{primaries}] {}{}", if run.resumes { "up" } else { "down" }, if run.lost > 0 { " lost" } else { "" })
}

fn outcomes(runs: &[Observed]) -> BTreeSet<String> {
    runs.iter().map(outcome).collect()
}

fn range(runs: &[Observed], time_ms: impl Fn(&Observed) -> u64) -> RangeInclusive<u64> {
    runs.iter().map(&time_ms).min().unwrap_or(u64::MAX)..=runs.iter().map(&time_ms).max().unwrap_or(0)
}

impl<'a> Comparison<'a> {
    /// Runs the lab. More seeds can't end an agreement, so it stops at one, unless you need `all_seeds`.
    pub fn of(experiment: &'a Experiment, all_seeds: bool) -> Self {
        let mut comparison = Self { experiment, lab: Vec::new() };
        match Simulation::of(experiment) {
            Ok(simulation) => {
                while (comparison.lab.len() as u64) < SEEDS && (all_seeds || comparison.difference().is_some()) {
                    comparison.lab.push(simulation.run(comparison.lab.len() as u64 + 1));
                }
            }
            Err(error) => println!("{}: refused: {error}", experiment.name),
        }
        comparison
    }

    /// Returns what differs first: `outcome` or `time`.
    pub fn difference(&self) -> Option<&'static str> {
        if self.has_same_outcome() { (!self.has_same_times()).then_some("time") } else { Some("outcome") }
    }

    /// Whether every real outcome occurs in the lab.
    pub fn has_same_outcome(&self) -> bool {
        outcomes(&self.experiment.runs).is_subset(&outcomes(&self.lab))
    }

    /// Whether the longest gap and the failed share of every real run are in the lab's widened ranges.
    pub fn has_same_times(&self) -> bool {
        let agrees = |time_ms: &dyn Fn(&Observed) -> u64| {
            let (low, high) = range(&self.lab, time_ms).into_inner();
            let widened = low.saturating_sub(MARGIN_MS.max(low / 10))..=high + MARGIN_MS.max(high / 10);
            self.experiment.runs.iter().all(|run| widened.contains(&time_ms(run)))
        };
        agrees(&|run| run.gap_ms) && agrees(&|run| self.failed_ms(run))
    }

    /// Whether the outcome in the lab depends on the seed.
    pub fn is_race(&self) -> bool {
        outcomes(&self.lab).len() > 1
    }

    /// Returns the range of the lab's longest gaps.
    pub fn gaps_ms(&self) -> RangeInclusive<u64> {
        range(&self.lab, |run| run.gap_ms)
    }

    /// Returns the share of failed requests, as a part of the run's length.
    fn failed_ms(&self, run: &Observed) -> u64 {
        self.experiment.until_ms * run.failed / run.sent
    }
}

impl fmt::Display for Comparison<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let events: Vec<_> = self.experiment.events.iter().map(|(ms, line)| format!("{ms} ms: {line}")).collect();
        write!(f, "{}: {} ({})", self.experiment.name, self.difference().unwrap_or("agrees"), events.join(", "))?;
        for (source, runs) in
            [("real", &self.experiment.runs), ("lab ", &self.lab)].into_iter().filter(|(_, runs)| !runs.is_empty())
        {
            let (gaps, failed) = (range(runs, |run| run.gap_ms), range(runs, |run| self.failed_ms(run)));
            write!(
                f,
                "\n  {source} {}; gap {gaps:?} ms; failed {failed:?} ms",
                Vec::from_iter(outcomes(runs)).join(" | ")
            )?;
        }
        Ok(())
    }
}
