//! Exposes the engine as a Markov chain for importance sampling: the possible transitions and their rates. All
//! durations are exponential here, so elapsed time is irrelevant and the clock doesn't advance.

use super::{Cause, Chunk, Distribution, FailoverConfig, NEVER, Next, Node, Running};
use crate::years::rare::{Move, weight_of};

/// How the success of an automatic failover is sampled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::years) enum Coin {
    /// With the real coverage probability.
    Honest,
    /// With probability one half.
    Even,
    /// The biased draw has been made, with this result.
    Fell(bool),
}

impl Chunk<'_> {
    /// Lists the possible transitions.
    pub(in crate::years) fn moves(&self, moves: &mut Vec<Move>) {
        moves.clear();
        for node in 0..self.plant.nodes {
            if self.timers[usize::from(node)] != NEVER {
                let (per_us, fails) = self.rate_of(node);
                moves.push(Move { next: Next::Node(node), per_us, fails });
            }
        }
        if let Some(times) = self.service_times() {
            moves.push(Move { next: Next::Service, per_us: rate(times), fails: false });
        }
        self.moves_outside(moves);
    }

    fn rate_of(&self, node: u8) -> (f64, bool) {
        let place = usize::from(node);
        match self.nodes[place] {
            Node::Up => {
                let causes = self.plant.other_causes.iter().map(|cause| rate(&cause.up));
                let fails = rate(self.plant.up_of(node)) + causes.sum::<f64>();
                let stress = self.stress.get(usize::from(self.up)).copied().unwrap_or(1.0);
                let asleep = self.awake & (1 << node) == 0;
                (fails * stress * self.dormancy.filter(|_| asleep).unwrap_or(1.0), true)
            }
            Node::Unseen => (self.takeover.and_then(|it| it.unseen_until.as_ref()).map_or(0.0, rate), false),
            _ => (rate(self.plant.repair_of(node, self.fails_of[place])), false),
        }
    }

    fn service_times(&self) -> Option<&Distribution> {
        let FailoverConfig { automatic, by_hand, restart, failback, .. } = self.takeover?;
        match self.running {
            Running::Nothing => None,
            Running::Automatic => Some(automatic),
            Running::ByHand => Some(by_hand),
            Running::Restart => restart.as_ref(),
            Running::FailbackWait => failback.as_ref().map(|it| &it.wait),
            Running::Failback => failback.as_ref().map(|it| &it.takes),
            Running::Switchover => self.plant.maintenance.as_ref().map(|it| &it.switchover),
        }
    }

    /// Runs `happens`, with failover success biased to one half if `even`. Returns the likelihood ratio.
    pub(in crate::years) fn with_coin(&mut self, even: bool, happens: impl FnOnce(&mut Self)) -> f64 {
        let covered_ppm = self.takeover.map_or(1_000_000, |takeover| takeover.covered_ppm);
        let is_open = even && (1..1_000_000).contains(&covered_ppm);
        self.coin = if is_open { Coin::Even } else { Coin::Honest };
        happens(self);
        weight_of(std::mem::replace(&mut self.coin, Coin::Honest), covered_ppm)
    }

    /// Draws whether the failover that is starting succeeds automatically.
    pub(super) fn is_covered(&mut self, covered_ppm: u32) -> bool {
        if self.coin == Coin::Honest {
            return self.dice.chance_ppm(covered_ppm);
        }
        let covered = self.dice.chance_ppm(500_000);
        self.coin = Coin::Fell(covered);
        covered
    }

    /// Returns a uniform random number in `0.0..1.0`.
    pub(in crate::years) fn toss(&mut self) -> f64 {
        self.dice.toss()
    }

    /// Returns the cause of the current outage, if any.
    pub(in crate::years) fn cause(&self) -> Option<Cause> {
        self.down
    }

    /// Whether enough nodes are up.
    pub(in crate::years) fn is_enough(&self) -> bool {
        self.up >= self.plant.needed
    }

    /// Returns the number of outages so far.
    pub(in crate::years) fn outages(&self) -> u64 {
        self.tally.outages
    }

    /// Returns the number of completed regeneration cycles.
    pub(in crate::years) fn cycles(&self) -> u64 {
        self.tally.cycles.count
    }
}

/// Returns the rate per microsecond, which is the reciprocal of the mean.
pub(super) fn rate(times: &Distribution) -> f64 {
    1.0 / times.mean_us()
}
