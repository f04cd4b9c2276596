//! Keyed random number generators.
//!
//! There is no shared generator. Each draw has its own key, such as (seed, link, message ordinal), so a machine's failures do not
//! change when a client sends one more request, and two architectures can be run with the same failures and workload.

use super::time::Micros;
use super::wide;

/// The purpose of a key. Part of the key, so that equal ordinals of different things stay independent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum Domain {
    /// (link, ordinal of the message): its loss and latency.
    Message = 1,
    /// (machine, ordinal of the timer): where in its range a timer falls.
    Timer = 2,
    /// (machine, ordinal of the step): the generator passed to a process.
    Step = 3,
    /// (machine, ordinal of the failure): time to failure and time to repair.
    Failure = 4,
    /// (client, ordinal of the request): its arrival time and operation.
    Request = 5,
    /// (request, attempt): back-off and choice of a target.
    Attempt = 6,
    /// (scheduled fault, 0): its random time.
    Schedule = 7,
    /// (machine, ordinal): whether a fencing device succeeds.
    Fence = 8,
    /// (machine, process start and role): the tick phase and the timeout in ticks.
    Tick = 9,
    /// (client, ordinal of the request): its item, and whether it calls an optional dependency.
    Item = 10,
    /// (item, time): when a cache entry expires.
    Expiry = 11,
}

/// A premixed key without its ordinal, shared by all generators of one owner and domain.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct KeyPrefix(u64);

/// A random number generator for one key.
///
/// Uses `SplitMix64`, because a key serves only a few draws and seeding is free. It is written here as `mix` of a counter because
/// a library call took a fifteenth of the run time in builds without whole-program optimisation.
#[derive(Clone, Debug)]
pub struct Rng(u64);

/// The increment of `SplitMix64`.
const GAMMA: u64 = 0x9e37_79b9_7f4a_7c15;

/// The finaliser of `SplitMix64` (Steele, Lea and Flood 2014): a bijection that scatters every bit.
#[inline]
const fn mix(word: u64) -> u64 {
    let z = word.wrapping_add(GAMMA);
    let z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    z ^ (z >> 31)
}

impl KeyPrefix {
    /// Mixes the common prefix of the keys (`seed`, `domain`, `owner`, …).
    #[inline]
    pub(super) const fn new(seed: u64, domain: Domain, owner: u64) -> Self {
        Self(mix(mix(seed ^ ((domain as u64) << 56)) ^ owner))
    }

    /// Returns the generator for this ordinal.
    #[inline]
    pub(super) fn rng(self, ordinal: u64) -> Rng {
        Rng(mix(self.0 ^ ordinal))
    }
}

impl Rng {
    /// Returns the generator for the key (`seed`, `domain`, `owner`, `ordinal`).
    #[inline]
    pub fn keyed(seed: u64, domain: Domain, owner: u64, ordinal: u64) -> Self {
        KeyPrefix::new(seed, domain, owner).rng(ordinal)
    }

    /// 64 random bits.
    #[inline]
    pub fn word(&mut self) -> u64 {
        let word = mix(self.0);
        self.0 = self.0.wrapping_add(GAMMA);
        word
    }

    /// Uniform in `0..n`, by Lemire's multiplication; the bias is below 2⁻³² for every `n` used here.
    #[inline]
    pub fn below(&mut self, n: u64) -> u64 {
        assert!(n > 0, "the range must not be empty");
        wide::product(self.word(), n).1
    }

    /// Uniform in `lo..=hi` microseconds.
    #[inline]
    pub fn between(&mut self, lo: Micros, hi: Micros) -> Micros {
        if hi <= lo { lo } else { lo + self.below((hi - lo).saturating_add(1).max(1)) }
    }

    /// True with a probability of `ppm` in a million.
    #[inline]
    pub fn chance_ppm(&mut self, ppm: u32) -> bool {
        match ppm {
            0 => false,
            1_000_000.. => true,
            _ => self.below(1_000_000) < u64::from(ppm),
        }
    }

    /// Exponential with the given mean, by inversion on `libm` (std's logarithm differs between targets).
    pub fn exponential(&mut self, mean_us: Micros) -> Micros {
        let uniform = ((self.word() >> 11) as f64 + 0.5) / (1_u64 << 53) as f64;
        let drawn = -libm::log(uniform) * mean_us as f64;
        drawn.min(9.0e18) as Micros
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_draw_depends_only_on_its_key() {
        let mut first = Rng::keyed(1, Domain::Message, 3, 9);
        let _other = Rng::keyed(1, Domain::Message, 3, 10).word();
        assert_eq!(first.word(), Rng::keyed(1, Domain::Message, 3, 9).word());
    }

    #[test]
    fn output_matches_the_reference_split_mix_64() {
        use rand::{Rng as _, SeedableRng as _};
        let (mut ours, mut theirs) = (Rng(u64::MAX - 7), rand_xoshiro::SplitMix64::seed_from_u64(u64::MAX - 7));
        for _ in 0..100 {
            assert_eq!(ours.word(), theirs.next_u64());
        }
    }

    #[test]
    fn keys_that_differ_in_one_part_are_independent() {
        let base = Rng::keyed(1, Domain::Message, 3, 9).word();
        for other in [
            Rng::keyed(2, Domain::Message, 3, 9),
            Rng::keyed(1, Domain::Timer, 3, 9),
            Rng::keyed(1, Domain::Message, 4, 9),
            Rng::keyed(1, Domain::Message, 3, 8),
        ] {
            assert_ne!(base, other.clone().word());
        }
    }

    #[test]
    fn an_exponential_has_its_mean() {
        let n = 20_000;
        let sum: u64 = (0..n).map(|i| Rng::keyed(5, Domain::Failure, 0, i).exponential(1_000_000)).sum();
        let mean = sum as f64 / n as f64;
        // Standard error is mean / √n = 0.7 %; four of them.
        assert!((mean - 1e6).abs() < 28_500.0, "seed 5: mean {mean}");
    }

    #[test]
    fn a_range_reaches_both_ends_and_nothing_else() {
        let mut seen = [0_u32; 5];
        for i in 0..500 {
            seen[(Rng::keyed(5, Domain::Timer, 0, i).between(10, 14) - 10) as usize] += 1;
        }
        assert!(seen.iter().all(|&n| n > 50), "{seen:?}");
    }
}
