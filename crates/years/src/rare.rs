//! Rare-event simulation by importance sampling with balanced failure biasing.
//!
//! If all durations are exponential, the model is a Markov chain, and the cycles between fully healthy states are
//! independent. Every second cycle is biased: until too few nodes are up, half of the transitions are failures, all
//! equally likely (Shahabuddin, *Management Science* 40, 1994). Its downtime is weighted by the likelihood ratio. The
//! cycle length is estimated from the unbiased cycles (Goyal and others, *IEEE Transactions on Computers* 41, 1992;
//! Heidelberger, *ACM TOMACS* 5, 1995). Holding times aren't sampled: each state lasts for its mean.
//!
//! Transitions use the engine's own code. Weights are floats, but their sums are exact ([`ExactSum`]), so the result is
//! byte-identical for any sharding.

use serde::{Deserialize, Serialize};

use super::distribution::ChunkRng;
use super::engine::{Chunk, CoverageDraw, NextEvent};
use super::exact_sum::ExactSum;
use super::limits;
use super::model::SystemModel;
use super::tally::{ALL_CAUSES, CAUSES, Cause, YEAR_US};

/// The biased probability that the next transition is a failure, when a repair is also possible.
const FAILURE_BIAS: f64 = 0.5;

/// The totals over equal numbers of biased and unbiased cycles.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RareTally {
    /// The number of cycles of each kind.
    pub cycles: u64,
    /// The number of chunks that exceeded [`limits::RARE_EVENTS`] because the system is almost never fully healthy.
    pub unfinished: u64,
    /// The weighted downtime in microseconds, by cause in the order of [`ALL_CAUSES`].
    pub down_us: [ExactSum; CAUSES],
    /// The sum of squared weighted downtimes.
    pub down_squared: ExactSum,
    /// Weighted number of outages.
    pub outages: ExactSum,
    /// The sum of squared weighted outage counts.
    pub outages_squared: ExactSum,
    /// The total length of the unbiased cycles, in microseconds.
    pub length_us: ExactSum,
    /// The sum of squared lengths.
    pub length_squared: ExactSum,
}

/// The estimates from importance sampling.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct RareEstimate {
    /// The fraction of time that the service is down.
    pub unavailability: f64,
    /// The standard error of the unavailability.
    pub standard_error: f64,
    /// Outages per year of 365 days.
    pub outages_per_year: f64,
    /// The standard error of the outage rate.
    pub outages_error: f64,
    /// The effective number of cycles with downtime: (Σ WD)² / Σ (WD)².
    pub effective_outages: f64,
}

impl RareTally {
    /// Adds another tally to this one.
    pub fn add(&mut self, other: &Self) {
        self.cycles += other.cycles;
        self.unfinished += other.unfinished;
        for (sum, more) in self.down_us.iter_mut().zip(&other.down_us) {
            sum.add_sum(more);
        }
        self.down_squared.add_sum(&other.down_squared);
        self.outages.add_sum(&other.outages);
        self.outages_squared.add_sum(&other.outages_squared);
        self.length_us.add_sum(&other.length_us);
        self.length_squared.add_sum(&other.length_squared);
    }

    /// Returns the estimates, or `None` if the effective sample is too small or a chunk didn't finish.
    pub fn estimate(&self) -> Option<RareEstimate> {
        if self.cycles < 2 || self.unfinished > 0 {
            return None;
        }
        let count = self.cycles as f64;
        let down: f64 = self.down_us.iter().map(ExactSum::value).sum();
        let length = self.length_us.value();
        let squared = self.down_squared.value();
        // The variance of a mean, in units of the mean length.
        let variance =
            |sum: f64, squared: f64| (squared / count - (sum / count) * (sum / count)).max(0.0) / (count - 1.0);
        let length_variance = variance(length, self.length_squared.value());
        let error = |sum: f64, squared: f64| {
            let ratio = sum / length;
            (variance(sum, squared) + ratio * ratio * length_variance).sqrt() * count / length
        };
        let effective_outages = if squared > 0.0 { down * down / squared } else { 0.0 };
        let per_year = YEAR_US as f64;
        let outages = self.outages.value();
        (effective_outages >= super::estimate::MIN_OUTAGES).then(|| RareEstimate {
            unavailability: down / length,
            standard_error: error(down, squared),
            outages_per_year: outages / length * per_year,
            outages_error: error(outages, self.outages_squared.value()) * per_year,
            effective_outages,
        })
    }

    /// Returns each cause of downtime with its fraction.
    pub fn causes(&self) -> impl Iterator<Item = (Cause, f64)> {
        let down = self.down_us.each_ref().map(ExactSum::value);
        let all: f64 = down.iter().sum();
        ALL_CAUSES.into_iter().zip(down).filter(|(_, us)| *us > 0.0).map(move |(cause, us)| (cause, us / all))
    }
}

/// Simulates `cycles` biased and `cycles` unbiased cycles.
pub(super) fn simulate(model: &SystemModel, cycles: u64, rng: ChunkRng) -> RareTally {
    let mut sampler = Sampler { chunk: Chunk::new(model, 0, rng), transitions: Vec::new(), events: 0 };
    let mut tally = RareTally::default();
    for _ in 0..cycles {
        let (Some(biased), Some(plain)) = (sampler.cycle(true), sampler.cycle(false)) else {
            tally.unfinished = 1;
            break;
        };
        tally.cycles += 1;
        let down: f64 = biased.down_us.iter().sum();
        for (sum, more) in tally.down_us.iter_mut().zip(biased.down_us) {
            sum.add(more);
        }
        tally.down_squared.add(down * down);
        tally.outages.add(biased.outages);
        tally.outages_squared.add(biased.outages * biased.outages);
        tally.length_us.add(plain.length_us);
        tally.length_squared.add(plain.length_us * plain.length_us);
    }
    tally
}

/// The result of one cycle.
#[derive(Default)]
struct Cycle {
    length_us: f64,
    down_us: [f64; CAUSES],
    outages: f64,
}

/// A possible transition, its rate per microsecond, and whether it is a failure.
#[derive(Clone, Copy, Debug)]
pub(super) struct Transition {
    pub(super) next: NextEvent,
    pub(super) per_us: f64,
    pub(super) fails: bool,
}

struct Sampler<'a> {
    chunk: Chunk<'a>,
    transitions: Vec<Transition>,
    events: u64,
}

impl Sampler<'_> {
    /// Simulates from one fully healthy state to the next. Returns `None` if the event limit is exceeded.
    fn cycle(&mut self, biased: bool) -> Option<Cycle> {
        let mut cycle = Cycle::default();
        let (mut weight, mut too_few) = (1.0, false);
        let first_cycle = self.chunk.cycles();
        while self.chunk.cycles() == first_cycle {
            self.events += 1;
            if self.events > limits::RARE_EVENTS {
                return None;
            }
            self.chunk.transitions(&mut self.transitions);
            let total_rate: f64 = self.transitions.iter().map(|transition| transition.per_us).sum();
            let holding_us = 1.0 / total_rate;
            cycle.length_us += holding_us;
            if let Some(cause) = self.chunk.cause() {
                cycle.down_us[cause as usize] += weight * holding_us;
            }
            too_few |= !self.chunk.is_enough();
            let outages = self.chunk.outages();
            let biases = biased && !too_few;
            let (chosen, bias) = if biases { self.choose_biased(total_rate) } else { (self.choose(total_rate), 1.0) };
            weight /= bias;
            weight *= self.chunk.with_coverage_bias(biases, |chunk| chunk.apply(chosen));
            cycle.outages += weight * (self.chunk.outages() - outages) as f64;
        }
        Some(cycle)
    }

    /// Picks a transition in proportion to its rate.
    fn choose(&mut self, total_rate: f64) -> NextEvent {
        let at = self.chunk.uniform() * total_rate;
        pick(&self.transitions, at, |_| true)
    }

    /// Picks a transition with failure biasing, and returns the factor by which that raised its probability.
    fn choose_biased(&mut self, total_rate: f64) -> (NextEvent, f64) {
        let failures = self.transitions.iter().filter(|transition| transition.fails).count();
        let repairs: f64 =
            self.transitions.iter().filter(|transition| !transition.fails).map(|transition| transition.per_us).sum();
        let share = match (failures, repairs > 0.0) {
            (0, _) => return (self.choose(total_rate), 1.0),
            (_, false) => 1.0,
            _ => FAILURE_BIAS,
        };
        if self.chunk.uniform() < share {
            let each = share / failures as f64;
            let index = (self.chunk.uniform() * failures as f64) as usize;
            let failure = self.transitions.iter().filter(|transition| transition.fails).nth(index.min(failures - 1));
            // There is at least one.
            failure.map_or((NextEvent::Service, 1.0), |transition| {
                (transition.next, each / (transition.per_us / total_rate))
            })
        } else {
            let at = self.chunk.uniform() * repairs;
            (pick(&self.transitions, at, |transition| !transition.fails), (1.0 - share) / (repairs / total_rate))
        }
    }
}

/// Returns the transition at cumulative rate `at`, among those that `filter` selects.
fn pick(transitions: &[Transition], at: f64, filter: impl Fn(&Transition) -> bool) -> NextEvent {
    let mut remaining = at;
    let mut last = NextEvent::Service;
    for transition in transitions.iter().filter(|transition| filter(transition)) {
        last = transition.next;
        remaining -= transition.per_us;
        if remaining < 0.0 {
            break;
        }
    }
    last
}

/// Returns the likelihood ratio of a biased coverage draw, for [`Chunk::with_coverage_bias`].
pub(super) fn likelihood_ratio(draw: CoverageDraw, covered_ppm: u32) -> f64 {
    let covered = f64::from(covered_ppm) / 1e6;
    match draw {
        CoverageDraw::Unbiased | CoverageDraw::Biased => 1.0,
        CoverageDraw::Drawn(true) => covered / 0.5,
        CoverageDraw::Drawn(false) => (1.0 - covered) / 0.5,
    }
}
