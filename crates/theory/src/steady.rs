//! The steady state of a chain, by the algorithm of Grassmann, Taksar and Heyman (GTH, *Operations Research* 33, 1985): Gaussian
//! elimination without subtraction, so the rarest state is as precise as the most common.

use super::chain::{Chain, State, divide};
use super::share::Share;

/// The steady-state distribution of a chain.
#[derive(Clone, Debug)]
pub struct SteadyState<'a> {
    chain: &'a Chain,
    probabilities: Vec<f64>,
}

impl<'a> SteadyState<'a> {
    /// Solves a chain. Every state must lead back to the first.
    pub fn of(chain: &'a Chain) -> Self {
        Self { chain, probabilities: stationary(chain) }
    }

    /// Returns the steady-state probability of a state.
    pub fn probability(&self, state: State) -> f64 {
        self.probabilities[state]
    }

    /// Returns the availability and the unavailability, each summed separately.
    pub fn availability(&self) -> Share {
        let sum =
            |up| (0..self.chain.len()).filter(|s| self.chain.is_up(*s) == up).map(|s| self.probabilities[s]).sum();
        Share { up: sum(true), down: sum(false) }
    }

    /// Returns the rate of transitions from up to down.
    pub fn outages_per_hour(&self) -> f64 {
        let is_failure = |(from, to): (State, State)| self.chain.is_up(from) && !self.chain.is_up(to);
        let arcs = self.chain.arcs().iter().filter(|(from, to, _)| is_failure((*from, *to)));
        arcs.map(|(from, _, per_hour)| self.probabilities[*from] * per_hour).sum()
    }

    /// Mean time from the end of an outage to the next: the MTTF of the service.
    pub(crate) fn mean_up_hours(&self) -> f64 {
        self.availability().up / self.outages_per_hour()
    }

    /// Mean length of an outage: the MTTR of the service.
    pub(crate) fn mean_down_hours(&self) -> f64 {
        self.availability().down / self.outages_per_hour()
    }
}

/// Returns the mean time from the start to the first failure. The failed state is made to return to the start after one hour; the
/// ratio of up to down probability is then the mean time in hours, at GTH's full precision.
pub fn mean_hours_to_failure(chain: &Chain) -> f64 {
    let mut cyclic = chain.until_failure();
    let failed = cyclic.len() - 1;
    cyclic.arc(failed, 0, 1.0);
    let probabilities = stationary(&cyclic);
    probabilities[..failed].iter().sum::<f64>() / probabilities[failed]
}

fn stationary(chain: &Chain) -> Vec<f64> {
    let mut rates = chain.rates().rows;
    // Eliminate states from the last, redirecting transitions into each one to its successors.
    for last in (1..chain.len()).rev() {
        let (above, below) = rates.split_at_mut(last);
        let outgoing = &below[0][..last];
        let exit_rate: f64 = outgoing.iter().sum();
        assert!(exit_rate > 0.0, "'{}' does not lead back to the first state", chain.name(last));
        for row in above {
            let share = row[last] / exit_rate;
            row[last] = share;
            // This also updates the diagonal, which is never read.
            for (rate, outgoing) in row.iter_mut().zip(outgoing) {
                *rate += share * outgoing;
            }
        }
    }
    // Back-substitute, starting at the second state.
    let mut weights = vec![1.0];
    for state in 1..chain.len() {
        let weight: f64 = weights.iter().zip(&rates).map(|(weight, row)| weight * row[state]).sum();
        weights.push(weight);
        // Rescale, or a hundred nodes that are rarely up would overflow.
        if weight > 1e100 {
            divide(&mut weights, weight);
        }
    }
    let total: f64 = weights.iter().sum();
    divide(&mut weights, total);
    weights
}
