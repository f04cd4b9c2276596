//! Load balancing strategies. Each is a function of its inputs and of a keyed random number generator.
//!
//! All strategies except consistent hashing use weights. A worker in slow start has a lower weight, and weighted round
//! robin also applies the configured weights.

use std::rc::Rc;

use ha_lab_sim::{Domain, Rng};

use super::config::Strategy;
use crate::ha::entry::RequestId;

/// Points of each worker on the ring (ketama has as many).
const POINTS: u64 = 160;

/// A worker that may be picked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Candidate {
    /// The worker's index in the pool.
    pub index: u8,
    /// The worker's weight, in thousandths. Never 0.
    pub weight_milli: u32,
    /// The worker's requests in flight.
    pub active: u16,
}

impl Candidate {
    /// Whether this worker's load per weight is at most the other's. The new request is included, so that weights
    /// matter between idle workers too.
    fn is_no_busier_than(self, other: Self) -> bool {
        let load = |candidate: Self, rival: Self| (u64::from(candidate.active) + 1) * u64::from(rival.weight_milli);
        load(self, other) <= load(other, self)
    }
}

/// The state of a strategy.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Picker {
    strategy: Strategy,
    /// Smooth weighted round robin: each worker's current credit.
    credit: Vec<i64>,
    /// The worker that was picked last.
    last: u8,
    /// The hash ring: sorted points and their workers.
    ring: Rc<[(u64, u8)]>,
}

/// Returns the random number generator for one attempt of a request at a balancer.
pub(in crate::ha) fn attempt_rng(seed: u64, id: RequestId, attempt: u8, tried: u32) -> Rng {
    let request_key = u64::from(id.client_group) << 32 | u64::from(id.ordinal) | 1 << 40 | u64::from(id.is_probe) << 41;
    Rng::keyed(seed, Domain::Attempt, request_key, u64::from(attempt) << 8 | u64::from(tried))
}

/// Mixes all bits, with the finalizer of `SplitMix64`.
fn hash(word: u64) -> u64 {
    let z = word.wrapping_add(0x9e37_79b9_7f4a_7c15);
    let z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    z ^ (z >> 31)
}

impl Picker {
    /// Creates a picker for a pool of `workers` workers.
    pub fn new(strategy: Strategy, workers: usize) -> Self {
        let mut ring = Vec::new();
        if strategy == Strategy::ConsistentHash {
            let points = |worker: u8| (0..POINTS).map(move |point| (hash(u64::from(worker) << 32 | point), worker));
            ring = (0..workers as u8).flat_map(points).collect();
            ring.sort_unstable();
        }
        Self { strategy, credit: vec![0; workers], last: workers.saturating_sub(1) as u8, ring: ring.into() }
    }
    /// Makes room for workers that were added. The others keep their turns, and their places on the hash ring.
    pub(in crate::ha) fn resize(&mut self, workers: usize) {
        self.credit.resize(workers, 0);
        self.ring = Self::new(self.strategy, workers).ring;
    }

    /// Picks one of the candidates, which are sorted by index. `key` is used for consistent hashing.
    pub fn pick(&mut self, candidates: &[Candidate], key: u64, rng: &mut Rng) -> Option<u8> {
        let picked = match self.strategy {
            _ if candidates.len() < 2 => candidates.first()?.index,
            Strategy::RoundRobin | Strategy::Weighted => self.round_robin(candidates),
            Strategy::Random => weighted_random(candidates, rng).index,
            Strategy::LeastConnections => self.least_loaded(candidates),
            Strategy::TwoChoices => two_choices(candidates, rng),
            Strategy::ConsistentHash => self.consistent_hash(candidates, key),
        };
        self.last = picked;
        Some(picked)
    }

    /// Adds each candidate's weight to its credit, picks the highest credit, and subtracts the total weight from it.
    /// Equal weights give plain round robin, and weights 5, 1, 1 give the order a a b a c a a.
    fn round_robin(&mut self, candidates: &[Candidate]) -> u8 {
        let mut sum = 0;
        for candidate in candidates {
            self.credit[usize::from(candidate.index)] += i64::from(candidate.weight_milli);
            sum += i64::from(candidate.weight_milli);
        }
        let best = |candidate: &&Candidate| (self.credit[usize::from(candidate.index)], u8::MAX - candidate.index);
        let picked = candidates.iter().max_by_key(best).expect("there is a candidate").index;
        self.credit[usize::from(picked)] -= sum;
        picked
    }

    /// Picks the least loaded candidate, breaking ties round-robin.
    fn least_loaded(&self, candidates: &[Candidate]) -> u8 {
        let is_least = |worker: &&Candidate| candidates.iter().all(|other| worker.is_no_busier_than(*other));
        let least = || candidates.iter().filter(is_least).map(|candidate| candidate.index);
        least().find(|index| *index > self.last).or_else(|| least().next()).unwrap_or(candidates[0].index)
    }

    fn consistent_hash(&self, candidates: &[Candidate], key: u64) -> u8 {
        let is_candidate = |worker: u8| candidates.iter().any(|candidate| candidate.index == worker);
        self.on_ring(key, is_candidate).unwrap_or(candidates[0].index)
    }

    /// Returns the first available worker at or after the key's position on the ring, so that removing a worker moves only its
    /// keys.
    pub(in crate::ha) fn on_ring(&self, key: u64, is_available: impl Fn(u8) -> bool) -> Option<u8> {
        let position = hash(key ^ 0x6b65_7973_6b65_7973); // hash keys differently from ring points
        let from = self.ring.partition_point(|(point, _)| *point < position);
        let clockwise = self.ring[from..].iter().chain(&self.ring[..from]);
        clockwise.map(|(_, worker)| *worker).find(|worker| is_available(*worker))
    }
}

/// Draws a random candidate, in proportion to its weight.
fn weighted_random<'a>(
    candidates: impl IntoIterator<Item = &'a Candidate, IntoIter: Clone>,
    rng: &mut Rng,
) -> Candidate {
    let candidates = candidates.into_iter();
    let sum = candidates.clone().map(|candidate| u64::from(candidate.weight_milli)).sum::<u64>().max(1);
    let mut left = rng.below(sum);
    for candidate in candidates.clone() {
        match left.checked_sub(u64::from(candidate.weight_milli)) {
            Some(rest) => left = rest,
            None => return *candidate,
        }
    }
    *candidates.last().expect("there is a candidate")
}

fn two_choices(candidates: &[Candidate], rng: &mut Rng) -> u8 {
    let first = weighted_random(candidates, rng);
    let second = weighted_random(candidates.iter().filter(|candidate| candidate.index != first.index), rng);
    if first.is_no_busier_than(second) { first.index } else { second.index }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ALL: [Strategy; 6] = [
        Strategy::RoundRobin,
        Strategy::Weighted,
        Strategy::Random,
        Strategy::LeastConnections,
        Strategy::TwoChoices,
        Strategy::ConsistentHash,
    ];

    fn candidates(weights: &[u32]) -> Vec<Candidate> {
        (0..).zip(weights).map(|(index, weight)| Candidate { index, weight_milli: *weight, active: 0 }).collect()
    }

    fn rng(seed: u64) -> Rng {
        Rng::keyed(seed, Domain::Attempt, 0, 0)
    }

    #[test]
    fn every_strategy_is_fair_with_instant_requests() {
        for strategy in ALL {
            let mut picker = Picker::new(strategy, 4);
            let mut counts = [0_u32; 4];
            for request in 0..40_000 {
                let picked = picker.pick(&candidates(&[1_000; 4]), request, &mut rng(request)).unwrap();
                counts[usize::from(picked)] += 1;
            }
            // Round robin is exact. Random strategies get four standard deviations of 87. A ring is inherently uneven:
            // with 160 points, a share's standard deviation is 1/√160 = 8%, and it gets three.
            let tolerance = match strategy {
                Strategy::RoundRobin | Strategy::Weighted | Strategy::LeastConnections => 0,
                Strategy::Random | Strategy::TwoChoices => 350,
                Strategy::ConsistentHash => 2_400,
            };
            assert!(counts.iter().all(|count| count.abs_diff(10_000) <= tolerance), "{strategy:?}: {counts:?}");
        }
    }

    #[test]
    fn weighted_round_robin_is_exact_and_smooth() {
        let mut picker = Picker::new(Strategy::Weighted, 3);
        let order: Vec<u8> =
            (0..7).map(|turn| picker.pick(&candidates(&[5_000, 1_000, 1_000]), 0, &mut rng(turn)).unwrap()).collect();
        assert_eq!(order, [0, 0, 1, 0, 2, 0, 0], "nginx's own example");
    }

    #[test]
    fn load_aware_strategies_avoid_busy_workers() {
        let mut pool = candidates(&[1_000; 3]);
        pool[0].active = 4;
        pool[1].active = 2;
        pool[2].active = 3;
        let mut least = Picker::new(Strategy::LeastConnections, 3);
        assert!((0..9).all(|seed| least.pick(&pool, 0, &mut rng(seed)) == Some(1)));
        let mut two = Picker::new(Strategy::TwoChoices, 3);
        let picks: Vec<_> = (0..300).map(|seed| two.pick(&pool, 0, &mut rng(seed)).unwrap()).collect();
        assert!(!picks.contains(&0), "the busiest of three loses against either of the others");
        assert!(picks.contains(&1) && picks.contains(&2));
    }

    #[test]
    fn two_choices_are_exponentially_better_than_one() {
        // Requests that never end are balls in bins: the fullest of n has log n / log log n with one choice, and log
        // log n with two (Azar et al. 1994).
        let fullest = |strategy| {
            let mut pool = candidates(&[1_000; 200]);
            let mut picker = Picker::new(strategy, 200);
            for request in 0..200 {
                let picked = picker.pick(&pool, 0, &mut rng(request)).unwrap();
                pool[usize::from(picked)].active += 1;
            }
            pool.iter().map(|candidate| candidate.active).max().unwrap()
        };
        assert!(fullest(Strategy::Random) >= 4, "{}", fullest(Strategy::Random));
        assert!(fullest(Strategy::TwoChoices) <= 3, "{}", fullest(Strategy::TwoChoices));
    }

    #[test]
    fn every_strategy_respects_weights() {
        for strategy in [Strategy::RoundRobin, Strategy::Random, Strategy::LeastConnections, Strategy::TwoChoices] {
            let mut picker = Picker::new(strategy, 3);
            let mut pool = candidates(&[1_000, 1_000, 100]);
            let mut counts = [0_u32; 3];
            for request in 0..2_100 {
                let picked = usize::from(picker.pick(&pool, 0, &mut rng(request)).unwrap());
                counts[picked] += 1;
                // Requests stay in flight for a while, so that strategies that count them have something to count.
                pool[picked].active += 1;
                if request % 21 == 20 {
                    for candidate in &mut pool {
                        candidate.active = 0;
                    }
                }
            }
            assert!(counts[2] * 3 < counts[0].min(counts[1]), "{strategy:?}: {counts:?}");
        }
    }

    #[test]
    fn removing_a_worker_moves_only_its_keys() {
        let pool = candidates(&[1_000; 5]);
        let without: Vec<_> = pool.iter().copied().filter(|candidate| candidate.index != 2).collect();
        let mut ring = Picker::new(Strategy::ConsistentHash, 5);
        let mut moved = 0;
        for key in 0..10_000 {
            let before = ring.pick(&pool, key, &mut rng(0)).unwrap();
            let after = ring.pick(&without, key, &mut rng(0)).unwrap();
            assert!(before == 2 || before == after, "key {key} moved from {before} to {after}");
            moved += u32::from(before != after);
        }
        assert!((1_400..2_600).contains(&moved), "about a fifth: {moved}");
    }
}
