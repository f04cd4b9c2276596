//! Exposes the engine as a Markov chain for importance sampling: the possible transitions and their rates. All
//! durations are exponential here, so elapsed time is irrelevant and the clock doesn't advance.

use super::{Cause, Chunk, Distribution, FailoverConfig, NEVER, NextEvent, NodeState, ServiceTimer};
use crate::rare::{Transition, likelihood_ratio};

/// How the success of an automatic failover is sampled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CoverageDraw {
    /// With the real coverage probability.
    Unbiased,
    /// With probability one half.
    Biased,
    /// The biased draw has been made, with this result.
    Drawn(bool),
}

impl Chunk<'_> {
    /// Lists the possible transitions.
    pub(crate) fn transitions(&self, transitions: &mut Vec<Transition>) {
        transitions.clear();
        for node in 0..self.model.nodes {
            if self.timers[usize::from(node)] != NEVER {
                let (per_us, fails) = self.rate_of(node);
                transitions.push(Transition { next: NextEvent::Node(node), per_us, fails });
            }
        }
        if let Some(distribution) = self.service_times() {
            transitions.push(Transition { next: NextEvent::Service, per_us: rate(distribution), fails: false });
        }
        self.external_transitions(transitions);
    }

    fn rate_of(&self, node: u8) -> (f64, bool) {
        let index = usize::from(node);
        match self.nodes[index] {
            NodeState::Up => {
                let causes = self.model.other_causes.iter().map(|cause| rate(&cause.up));
                let failure_rate = rate(self.model.up_of(node)) + causes.sum::<f64>();
                let stress = self.stress.get(usize::from(self.up)).copied().unwrap_or(1.0);
                let is_dormant = self.active & (1 << node) == 0;
                (failure_rate * stress * self.dormancy.filter(|_| is_dormant).unwrap_or(1.0), true)
            }
            NodeState::Undetected => {
                (self.failover.and_then(|failover| failover.unseen_until.as_ref()).map_or(0.0, rate), false)
            }
            _ => (rate(self.model.repair_of(node, self.failure_mode[index])), false),
        }
    }

    fn service_times(&self) -> Option<&Distribution> {
        let FailoverConfig { automatic, by_hand, restart, failback, .. } = self.failover?;
        match self.running {
            ServiceTimer::Nothing => None,
            ServiceTimer::Automatic => Some(automatic),
            ServiceTimer::ByHand => Some(by_hand),
            ServiceTimer::Restart => restart.as_ref(),
            ServiceTimer::FailbackWait => failback.as_ref().map(|failback| &failback.wait),
            ServiceTimer::Failback => failback.as_ref().map(|failback| &failback.takes),
            ServiceTimer::Switchover => self.model.maintenance.as_ref().map(|maintenance| &maintenance.switchover),
        }
    }

    /// Runs `transition`, with failover success biased to one half if `biased`. Returns the likelihood ratio.
    pub(crate) fn with_coverage_bias(&mut self, biased: bool, transition: impl FnOnce(&mut Self)) -> f64 {
        let covered_ppm = self.failover.map_or(1_000_000, |failover| failover.covered_ppm);
        let is_biased = biased && (1..1_000_000).contains(&covered_ppm);
        self.coverage_draw = if is_biased { CoverageDraw::Biased } else { CoverageDraw::Unbiased };
        transition(self);
        likelihood_ratio(std::mem::replace(&mut self.coverage_draw, CoverageDraw::Unbiased), covered_ppm)
    }

    /// Draws whether the failover that is starting succeeds automatically.
    pub(super) fn is_covered(&mut self, covered_ppm: u32) -> bool {
        if self.coverage_draw == CoverageDraw::Unbiased {
            return self.rng.chance_ppm(covered_ppm);
        }
        let covered = self.rng.chance_ppm(500_000);
        self.coverage_draw = CoverageDraw::Drawn(covered);
        covered
    }

    /// Returns a uniform random number in `0.0..1.0`.
    pub(crate) fn uniform(&mut self) -> f64 {
        self.rng.uniform()
    }

    /// Returns the cause of the current outage, if any.
    pub(crate) fn cause(&self) -> Option<Cause> {
        self.down
    }

    /// Whether enough nodes are up.
    pub(crate) fn is_enough(&self) -> bool {
        self.up >= self.model.needed
    }

    /// Returns the number of outages so far.
    pub(crate) fn outages(&self) -> u64 {
        self.tally.outages
    }

    /// Returns the number of completed regeneration cycles.
    pub(crate) fn cycles(&self) -> u64 {
        self.tally.cycles.count
    }
}

/// Returns the rate per microsecond, which is the reciprocal of the mean.
pub(super) fn rate(distribution: &Distribution) -> f64 {
    1.0 / distribution.mean_us()
}
