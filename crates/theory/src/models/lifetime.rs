//! The lifetime of a block diagram without repair, for parts with any lifetime distribution.
//!
//! Without repair, the system's reliability at any time follows from that of its parts, as for availability. Only the mean
//! lifetime needs an integral.

use super::Theory;
use super::quorum::how_many_up;
use super::single::{Constant, Distribution, Lognormal, Mean, Weibull};
use crate::fields::{Fields, HasFields};
use crate::limits;
use crate::outputs::{Outputs, Value};
use crate::problem::{Range, ValidationError};
use crate::share::Share;

/// A part, or a group of them.
#[derive(Clone, Debug, PartialEq)]
pub struct LifetimeBlock {
    /// The name of the part or group.
    pub name: String,
    /// Its lifetime distribution or children.
    pub kind: LifetimeKind,
}

/// What determines the lifetime of a part or group.
#[derive(Clone, Debug, PartialEq)]
pub enum LifetimeKind {
    /// A part with this lifetime distribution.
    Part(Distribution),
    /// A series group, which needs all children.
    Series(Vec<LifetimeBlock>),
    /// A parallel group, which needs some of its children.
    Parallel {
        /// The number of children required.
        needed: u32,
        /// The children.
        pieces: Vec<LifetimeBlock>,
    },
}

/// A diagram and the times at which to evaluate its reliability.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Lifetime {
    /// The outermost block.
    pub block: LifetimeBlock,
    /// Hours since everything was new.
    pub t_hours: Vec<f64>,
}

impl Default for LifetimeBlock {
    fn default() -> Self {
        Self { name: String::new(), kind: LifetimeKind::Part(Distribution::default()) }
    }
}

impl Distribution {
    /// Returns the survival function: the probability of lasting longer than `hours`.
    pub fn survives(&self, hours: f64) -> Share {
        let decay = |exponent: f64| Share { up: libm::exp(-exponent), down: -libm::expm1(-exponent) };
        match self {
            Self::Exponential(Mean { mean_hours }) => decay(hours / mean_hours),
            Self::Weibull(Weibull { shape, scale_hours }) => decay(libm::pow(hours / scale_hours, *shape)),
            Self::Constant(Constant { hours: end }) if hours < *end => Share { up: 1.0, down: 0.0 },
            Self::Constant(_) => Share { up: 0.0, down: 1.0 },
            Self::Lognormal(Lognormal { mu_ln_hours, sigma }) => {
                let z = (libm::log(hours) - mu_ln_hours) / sigma / std::f64::consts::SQRT_2;
                Share { up: libm::erfc(z) / 2.0, down: libm::erfc(-z) / 2.0 }
            }
        }
    }
}

impl LifetimeBlock {
    /// Returns the probability of still working after `hours`.
    pub fn survives(&self, hours: f64) -> Share {
        let (pieces, needed) = match &self.kind {
            LifetimeKind::Part(distribution) => return distribution.survives(hours),
            LifetimeKind::Series(pieces) => (pieces, pieces.len()),
            LifetimeKind::Parallel { needed, pieces } => (pieces, *needed as usize),
        };
        let survival = how_many_up(pieces.iter().map(|child| child.survives(hours)));
        let (too_few, enough) = survival.split_at(needed.min(survival.len()));
        Share { up: enough.iter().sum(), down: too_few.iter().sum() }
    }

    /// Returns the mean lifetime in hours: the integral of the survival function.
    pub fn mean_hours(&self) -> f64 {
        // Integrate over log time, because lifetimes span many orders of magnitude.
        let integrand = |log: f64| self.survives(libm::exp(log)).up * libm::exp(log);
        let mut bounds: Vec<f64> = (-48..=75).map(f64::from).collect();
        self.collect_discontinuities(&mut bounds);
        bounds.sort_by(f64::total_cmp);
        let intervals: Vec<_> = bounds
            .windows(2)
            .map(|bounds| ((bounds[0], bounds[1]), gauss_legendre(&integrand, bounds[0], bounds[1])))
            .collect();
        let estimate: f64 = intervals.iter().map(|(_, area)| area).sum();
        intervals.into_iter().map(|(bounds, whole)| integrate(&integrand, bounds, whole, 1e-13 * estimate, 40)).sum()
    }

    /// Collects the logarithms of constant lifetimes, where the survival function is discontinuous.
    fn collect_discontinuities(&self, ends: &mut Vec<f64>) {
        if let LifetimeKind::Part(Distribution::Constant(Constant { hours })) = self.kind {
            ends.push(libm::log(hours));
        }
        self.children().iter().for_each(|child| child.collect_discontinuities(ends));
    }

    fn children(&self) -> &[Self] {
        match &self.kind {
            LifetimeKind::Part(_) => &[],
            LifetimeKind::Series(pieces) | LifetimeKind::Parallel { pieces, .. } => pieces,
        }
    }

    fn count(&self) -> usize {
        1 + self.children().iter().map(Self::count).sum::<usize>()
    }

    fn depth(&self) -> usize {
        1 + self.children().iter().map(Self::depth).max().unwrap_or(0)
    }
}

/// Integrates adaptively: bisects until the two halves agree with the whole to within `tolerance`.
fn integrate(curve: &impl Fn(f64) -> f64, (from, to): (f64, f64), whole: f64, tolerance: f64, halvings: u32) -> f64 {
    let middle = f64::midpoint(from, to);
    let (left, right) = (gauss_legendre(curve, from, middle), gauss_legendre(curve, middle, to));
    if halvings == 0 || (left + right - whole).abs() <= tolerance {
        return left + right;
    }
    integrate(curve, (from, middle), left, tolerance, halvings - 1)
        + integrate(curve, (middle, to), right, tolerance, halvings - 1)
}

/// Five-point Gauss-Legendre quadrature.
fn gauss_legendre(curve: &impl Fn(f64) -> f64, from: f64, to: f64) -> f64 {
    const POINTS: [(f64, f64); 3] = [
        (0.0, 0.568_888_888_888_888_9),
        (0.538_469_310_105_683_1, 0.478_628_670_499_366_5),
        (0.906_179_845_938_664, 0.236_926_885_056_189_1),
    ];
    let (middle, half) = (f64::midpoint(from, to), (to - from) / 2.0);
    let pair = |(point, weight): (f64, f64)| {
        let both = curve(middle - half * point) + curve(middle + half * point);
        weight * if point > 0.0 { both } else { both / 2.0 }
    };
    half * POINTS.map(pair).iter().sum::<f64>()
}

impl HasFields for LifetimeBlock {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.optional_text("name", &mut self.name, limits::NAME_CHARS);
        if visitor.has("series") {
            self.kind = LifetimeKind::Series(Vec::new());
        } else if visitor.has("parallel") {
            self.kind = LifetimeKind::Parallel { needed: 1, pieces: Vec::new() };
        }
        match &mut self.kind {
            LifetimeKind::Part(Distribution::Exponential(mean)) if visitor.has("mttf_hours") => {
                visitor.hours("mttf_hours", &mut mean.mean_hours);
            }
            LifetimeKind::Part(distribution) => visitor.part("life", distribution),
            LifetimeKind::Series(pieces) => visitor.parts("series", pieces, limits::BLOCKS),
            LifetimeKind::Parallel { needed, pieces } => {
                visitor.parts("parallel", pieces, limits::BLOCKS);
                let max = if pieces.is_empty() { limits::BLOCKS } else { pieces.len() };
                visitor.count("needed", needed, (1, max as u32));
            }
        }
    }
}

impl HasFields for Lifetime {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.part("block", &mut self.block);
        let (count, depth) = (self.block.count(), self.block.depth());
        if count > limits::BLOCKS {
            visitor.wrong("block", ValidationError::Items { found: count, most: limits::BLOCKS });
        }
        if depth > limits::BLOCK_DEPTH {
            visitor.wrong("block", ValidationError::Deep { found: depth, most: limits::BLOCK_DEPTH });
        }
        visitor.numbers("t_hours", &mut self.t_hours, limits::TIMES, Range::closed("hours", limits::HOURS));
    }
}

impl Theory for Lifetime {
    fn outputs(&self) -> Outputs {
        let rows = self.t_hours.iter().map(|&hours| {
            let survival = self.block.survives(hours);
            let row = Outputs::new().number("t_hours", hours);
            // Before a constant lifetime ends, reliability is exactly 1, which would fail a share's precision check.
            let row = if survival.down < limits::SMALLEST {
                row.number("reliability", 1.0)
            } else {
                row.share("reliability", survival)
            };
            row.number("unreliability", survival.down)
        });
        let mut outputs = Outputs::new().number("mttf_system_hours", self.block.mean_hours());
        outputs.push("table", Value::Table(rows.collect()));
        outputs
    }
}
