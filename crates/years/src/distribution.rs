//! Probability distributions for uptimes, repairs and failovers, in microseconds.

use ha_lab_sim::Micros;
use rand::Rng;
use rand_xoshiro::Xoshiro256PlusPlus;
use rand_xoshiro::rand_core::SeedableRng;
use serde::{Deserialize, Serialize};

/// The longest duration ever drawn: ten thousand years.
pub(super) const LONGEST_US: f64 = 3.2e17;

/// A distribution of durations.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Distribution {
    /// Exponential (memoryless).
    Exponential {
        /// The mean.
        mean_us: Micros,
    },
    /// A constant duration.
    Constant {
        /// The duration.
        us: Micros,
    },
    /// Uniform over a range.
    Uniform {
        /// The minimum.
        lo_us: Micros,
        /// The maximum, which must not be below the minimum.
        hi_us: Micros,
    },
    /// Weibull, which models wear-out (shape above 1) or infant mortality (shape below 1).
    Weibull {
        /// The shape parameter.
        shape: f64,
        /// The scale parameter. 63% of durations are shorter.
        scale_us: Micros,
    },
    /// Lognormal: usually short, occasionally very long.
    Lognormal {
        /// The median.
        median_us: Micros,
        /// Standard deviation of the logarithm.
        sigma: f64,
    },
    /// A random pick from these samples, such as failover times measured with the message-level simulator.
    Empirical(Vec<Micros>),
}

impl Distribution {
    /// Returns an invalid placeholder for a distribution that the document omits.
    pub(super) fn missing() -> Self {
        Self::Uniform { lo_us: Micros::MAX, hi_us: 0 }
    }

    /// Returns a constant duration of zero.
    pub(super) fn none() -> Self {
        Self::Constant { us: 0 }
    }

    /// Whether the distribution is memoryless, so the remaining time doesn't depend on the elapsed time.
    pub fn has_no_memory(&self) -> bool {
        matches!(self, Self::Exponential { .. })
    }

    /// Whether the distribution is exponential or always zero, as a Markov chain requires.
    pub(super) fn is_markovian(&self) -> bool {
        matches!(self, Self::Exponential { .. } | Self::Constant { us: 0 })
    }

    /// Returns the mean, in microseconds.
    pub fn mean_us(&self) -> f64 {
        match self {
            Self::Exponential { mean_us: us } | Self::Constant { us } => *us as f64,
            Self::Uniform { lo_us, hi_us } => f64::midpoint(*lo_us as f64, *hi_us as f64),
            Self::Weibull { shape, scale_us } => *scale_us as f64 * libm::tgamma(1.0 + 1.0 / shape),
            Self::Lognormal { median_us, sigma } => *median_us as f64 * libm::exp(sigma * sigma / 2.0),
            Self::Empirical(list) => list.iter().map(|us| *us as f64).sum::<f64>() / list.len() as f64,
        }
    }

    /// Whether the parameters are valid and within limits.
    pub fn is_possible(&self) -> bool {
        let fits = |us: Micros| (us as f64) < LONGEST_US;
        match self {
            Self::Exponential { mean_us } => *mean_us > 0 && fits(*mean_us),
            Self::Constant { us } => fits(*us),
            Self::Uniform { lo_us, hi_us } => lo_us <= hi_us && fits(*hi_us),
            Self::Weibull { shape, scale_us } => (0.1..=100.0).contains(shape) && *scale_us > 0 && fits(*scale_us),
            Self::Lognormal { median_us, sigma } => (0.0..=5.0).contains(sigma) && *median_us > 0 && fits(*median_us),
            Self::Empirical(list) => !list.is_empty() && list.iter().all(|us| fits(*us)),
        }
    }
}

/// The random number generator of one chunk.
#[derive(Debug)]
pub(crate) struct ChunkRng {
    bits: Xoshiro256PlusPlus,
    ziggurat: Ziggurat,
}

impl ChunkRng {
    /// Creates the generator for a seed and chunk.
    pub fn new(seed: u64, chunk: u64) -> Self {
        // Seeding mixes the key's bits, so an odd multiplier is enough to separate the chunks.
        let key = seed ^ chunk.wrapping_add(1).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        Self { bits: Xoshiro256PlusPlus::seed_from_u64(key), ziggurat: Ziggurat::new() }
    }

    /// Draws a duration.
    #[inline(always)]
    pub fn draw(&mut self, distribution: &Distribution) -> Micros {
        match distribution {
            Distribution::Exponential { mean_us } => rounded(self.exponential() * *mean_us as f64),
            _ => self.draw_other(distribution),
        }
    }

    #[inline(never)]
    fn draw_other(&mut self, distribution: &Distribution) -> Micros {
        rounded(match distribution {
            Distribution::Exponential { mean_us } => self.exponential() * *mean_us as f64,
            Distribution::Constant { us } => return *us,
            Distribution::Uniform { lo_us, hi_us } => return lo_us + self.below(hi_us - lo_us + 1),
            Distribution::Weibull { shape, scale_us } => libm::pow(self.exponential(), 1.0 / shape) * *scale_us as f64,
            Distribution::Lognormal { median_us, sigma } => libm::exp(self.normal() * sigma) * *median_us as f64,
            Distribution::Empirical(list) => return list[self.below(list.len() as u64) as usize],
        })
    }

    /// Returns true with a probability of `ppm` parts per million.
    pub fn chance_ppm(&mut self, ppm: u32) -> bool {
        ppm >= 1_000_000 || self.below(1_000_000) < u64::from(ppm)
    }

    /// Returns a uniform random number in `0.0..1.0`.
    pub(super) fn uniform(&mut self) -> f64 {
        unit(self.bits.next_u64())
    }

    /// Returns a random integer below `n`, using Lemire's multiplication method.
    fn below(&mut self, n: u64) -> u64 {
        ((u128::from(self.bits.next_u64()) * u128::from(n)) >> 64) as u64
    }

    #[inline]
    fn exponential(&mut self) -> f64 {
        let bits = self.bits.next_u64();
        let layer = (bits & 0xff) as usize;
        let x = unit(bits) * self.ziggurat.x[layer];
        if x < self.ziggurat.x[layer + 1] { x } else { self.exponential_at_edge(bits) }
    }

    /// The ziggurat's slow path, for the 2% of draws that may fall outside the curve.
    #[cold]
    fn exponential_at_edge(&mut self, bits: u64) -> f64 {
        let mut bits = bits;
        loop {
            let layer = (bits & 0xff) as usize;
            let x = unit(bits) * self.ziggurat.x[layer];
            if x < self.ziggurat.x[layer + 1] {
                return x;
            }
            if layer == 0 {
                // The tail of an exponential distribution is again exponential.
                return Ziggurat::RIGHT - libm::log(1.0 - unit(self.bits.next_u64()));
            }
            let (low, high) = (self.ziggurat.height[layer], self.ziggurat.height[layer + 1]);
            if high + (low - high) * unit(self.bits.next_u64()) < libm::exp(-x) {
                return x;
            }
            bits = self.bits.next_u64();
        }
    }

    /// Returns a standard normal variate, using the Box-Muller transform.
    fn normal(&mut self) -> f64 {
        let radius = (2.0 * self.exponential()).sqrt();
        radius * libm::cos(std::f64::consts::TAU * unit(self.bits.next_u64()))
    }
}

/// Rounds to the nearest microsecond, capped at ten thousand years.
fn rounded(us: f64) -> Micros {
    // Convert through `i64`, for which processors have a single instruction.
    ((us + 0.5) as i64).min(LONGEST_US as i64).cast_unsigned()
}

/// Maps the upper bits to a float in `0.0..1.0`.
fn unit(bits: u64) -> f64 {
    (bits >> 11) as f64 / (1_u64 << 53) as f64
}

/// The ziggurat of equal-area layers under e⁻ˣ (Marsaglia and Tsang, *Journal of Statistical Software* 5, 2000). 98% of
/// draws need no logarithm.
#[derive(Debug)]
struct Ziggurat {
    x: [f64; 257],
    height: [f64; 257],
}

impl Ziggurat {
    /// Where the lowest layer ends and the tail begins.
    const RIGHT: f64 = 7.697_117_470_131_05;
    /// The area of each layer.
    const AREA: f64 = 0.003_949_659_822_581_572;

    fn new() -> Self {
        let mut x = [0.0; 257];
        x[0] = Self::AREA / libm::exp(-Self::RIGHT);
        x[1] = Self::RIGHT;
        for layer in 2..256 {
            x[layer] = -libm::log(Self::AREA / x[layer - 1] + libm::exp(-x[layer - 1]));
        }
        Self { height: x.map(|x| libm::exp(-x)), x }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the Kolmogorov-Smirnov distance between the sample and the expected distribution.
    fn distance(draws: &mut [f64], share_below: impl Fn(f64) -> f64) -> f64 {
        draws.sort_by(f64::total_cmp);
        let count = draws.len() as f64;
        let distances =
            draws.iter().enumerate().map(|(rank, draw)| (share_below(*draw) - (rank as f64 + 0.5) / count).abs());
        distances.fold(0.0, f64::max)
    }

    #[test]
    fn samples_follow_their_distribution() {
        const DRAWS: usize = 200_000;
        // A correct generator exceeds this limit with probability 0.001.
        let limit = 1.95 / (DRAWS as f64).sqrt();
        let mut rng = ChunkRng::new(7, 0);
        let mean = 1e12;
        for (distribution, share_below) in [
            (Distribution::Exponential { mean_us: 1_000_000_000_000 }, (|t| -libm::expm1(-t)) as fn(f64) -> f64),
            (Distribution::Weibull { shape: 2.0, scale_us: 1_000_000_000_000 }, |t| -libm::expm1(-t * t)),
            (Distribution::Lognormal { median_us: 1_000_000_000_000, sigma: 0.8 }, |t| {
                libm::erfc(-libm::log(t) / 0.8 / std::f64::consts::SQRT_2) / 2.0
            }),
            (Distribution::Uniform { lo_us: 0, hi_us: 1_000_000_000_000 }, |t| t),
        ] {
            let mut draws: Vec<_> = (0..DRAWS).map(|_| rng.draw(&distribution) as f64 / mean).collect();
            let average = draws.iter().sum::<f64>() / DRAWS as f64;
            assert!((average * mean / distribution.mean_us() - 1.0).abs() < 0.01, "{distribution:?}: mean {average}");
            let distance = distance(&mut draws, share_below);
            assert!(distance < limit, "seed 7: {distribution:?} is {distance} off; {limit} allowed");
        }
    }

    #[test]
    fn constant_and_empirical_distributions_return_the_given_values() {
        let mut rng = ChunkRng::new(1, 1);
        assert_eq!(rng.draw(&Distribution::Constant { us: 5 }), 5);
        let list = Distribution::Empirical(vec![3, 7, 11]);
        let mut seen = [0; 12];
        for _ in 0..3_000 {
            seen[rng.draw(&list) as usize] += 1;
        }
        assert!(seen[3] > 900 && seen[7] > 900 && seen[11] > 900, "seed 1: {seen:?}");
        assert!((list.mean_us() - 7.0).abs() < 1e-12);
    }

    #[test]
    fn each_seed_and_chunk_has_its_own_random_numbers() {
        let first = |seed, chunk| ChunkRng::new(seed, chunk).below(u64::MAX);
        assert_ne!(first(1, 0), first(1, 1));
        assert_ne!(first(1, 0), first(2, 0));
        assert_eq!(first(1, 0), first(1, 0));
    }
}
