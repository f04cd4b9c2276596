//! k-of-n systems, such as majority quorums, with and without leader election.

use std::iter::zip;

use super::failover::HOUR_S;
use super::{Theory, steady_outputs, summary};
use crate::chain::Chain;
use crate::fields::{Fields, HasFields};
use crate::limits;
use crate::outputs::{Outputs, YEAR_HOURS};
use crate::problem::Range;
use crate::share::Share;
use crate::steady::SteadyState;

/// Returns the range 1 to `n`, or to the limit if `n` is itself invalid.
pub(super) fn up_to(n: u32) -> (u32, u32) {
    (1, if n == 0 { limits::NODES } else { n })
}

/// `k` of `n` equal nodes must be up. With a crew for each: A = Σ C(n,i) pⁱ(1−p)ⁿ⁻ⁱ for i ≥ k.
#[derive(Clone, Debug, PartialEq)]
pub struct IdenticalNodes {
    /// How many nodes there are.
    pub n: u32,
    /// How many must be up.
    pub k: u32,
    /// Mean up time of a node, in hours.
    pub mttf_hours: f64,
    /// Mean repair time of a node, in hours.
    pub mttr_hours: f64,
    /// How many nodes can be repaired at once.
    pub crews: u32,
    /// Whether nodes go on failing while too few are up.
    pub failures_while_down: bool,
}

/// `k` of these independent nodes, each with its own availability, must be up.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct DistinctNodes {
    /// The nodes' availabilities.
    pub nodes: Vec<Share>,
    /// How many must be up.
    pub k: u32,
}

/// `k` out of `n`.
#[derive(Clone, Debug, PartialEq)]
pub enum KOfN {
    /// Nodes with the same times.
    Alike(IdenticalNodes),
    /// Nodes with availabilities of their own.
    Different(DistinctNodes),
}

impl Default for KOfN {
    fn default() -> Self {
        let empty =
            IdenticalNodes { n: 0, k: 0, mttf_hours: 0.0, mttr_hours: 0.0, crews: 0, failures_while_down: true };
        Self::Alike(empty)
    }
}

/// Returns the distribution of the number of nodes that are up, for independent nodes.
pub fn how_many_up(nodes: impl Iterator<Item = Share>) -> Vec<f64> {
    let mut up = vec![1.0];
    for node in nodes {
        let with = [0.0].into_iter().chain(up.iter().map(|p| p * node.up));
        let without = up.iter().map(|p| p * node.down).chain([0.0]);
        up = zip(with, without).map(|(with, without)| with + without).collect();
    }
    up
}

/// Returns the probability that exactly `up` nodes are up.
pub fn exactly(probabilities: &[f64], up: usize) -> f64 {
    probabilities.get(up).copied().unwrap_or(0.0)
}

impl DistinctNodes {
    /// Returns the probability that at least `k` nodes are up. It adds one node at a time, which needs no subtraction.
    pub fn availability(&self) -> Share {
        let up = how_many_up(self.nodes.iter().copied());
        let (too_few, enough) = up.split_at((self.k as usize).min(up.len()));
        Share { up: enough.iter().sum(), down: too_few.iter().sum() }
    }
}

impl HasFields for KOfN {
    fn fields(&mut self, visitor: &mut Fields) {
        if visitor.has("node_availability") {
            *self = Self::Different(DistinctNodes::default());
        }
        match self {
            Self::Alike(identical) => {
                visitor.count("n", &mut identical.n, (1, limits::NODES));
                visitor.count("k", &mut identical.k, up_to(identical.n));
                visitor.hours("mttf_hours", &mut identical.mttf_hours);
                visitor.hours("mttr_hours", &mut identical.mttr_hours);
                visitor.count("crews", &mut identical.crews, up_to(identical.n));
                visitor.flag("failures_while_down", &mut identical.failures_while_down);
            }
            Self::Different(distinct) => {
                visitor.availabilities("node_availability", &mut distinct.nodes, limits::NODES as usize);
                visitor.count("k", &mut distinct.k, up_to(distinct.nodes.len() as u32));
            }
        }
    }
}

impl Theory for KOfN {
    /// States count the nodes that are down.
    fn chain(&self) -> Option<Chain> {
        let Self::Alike(IdenticalNodes { n, k, mttf_hours, mttr_hours, crews, failures_while_down }) = self else {
            return None;
        };
        let most_down = if *failures_while_down { *n } else { n - k + 1 };
        let mut chain = Chain::new();
        for down in 0..=most_down {
            chain.state(down.to_string().into(), n - down >= *k);
        }
        for down in 0..most_down {
            let (state, next) = (down as usize, down as usize + 1);
            chain.arc(state, next, f64::from(n - down) / mttf_hours);
            chain.arc(next, state, f64::from((down + 1).min(*crews)) / mttr_hours);
        }
        Some(chain)
    }

    fn outputs(&self) -> Outputs {
        match self {
            Self::Alike(_) => steady_outputs(&self.chain().unwrap_or_default()),
            Self::Different(distinct) => Outputs::new().share("availability", distinct.availability()),
        }
    }
}

/// A cluster that needs a majority and a leader: losing the leader, or regaining the majority, costs an election of
/// exponential length. States are (nodes up, `L` leader, `E` election, `N` too few).
#[derive(Clone, Debug, Default, PartialEq)]
pub struct QuorumLeader {
    /// How many nodes there are.
    pub n: u32,
    /// How many must be up.
    pub k: u32,
    /// Mean up time of a node, in hours.
    pub mttf_hours: f64,
    /// Mean repair time of a node, in hours.
    pub mttr_hours: f64,
    /// Mean length of an election, in seconds.
    pub election_mean_seconds: f64,
    /// How many nodes can be repaired at once.
    pub crews: u32,
}

impl HasFields for QuorumLeader {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.count("n", &mut self.n, (1, limits::NODES));
        visitor.count("k", &mut self.k, up_to(self.n));
        visitor.hours("mttf_hours", &mut self.mttf_hours);
        visitor.hours("mttr_hours", &mut self.mttr_hours);
        visitor.seconds("election_mean_seconds", &mut self.election_mean_seconds);
        visitor.count("crews", &mut self.crews, up_to(self.n));
    }
}

impl Theory for QuorumLeader {
    fn chain(&self) -> Option<Chain> {
        let Self { n, k, mttf_hours, mttr_hours, election_mean_seconds, crews } = *self;
        let mut chain = Chain::new();
        let all = chain.up(format!("({n}, 'L')"));
        let too_few: Vec<_> = (0..k).map(|up| chain.down(format!("({up}, 'N')"))).collect();
        let mut electing = Vec::new();
        let mut leading = Vec::new();
        for up in k..=n {
            electing.push(chain.down(format!("({up}, 'E')")));
            leading.push(if up == n { all } else { chain.up(format!("({up}, 'L')")) });
        }
        let failure_rate = |nodes: u32| f64::from(nodes) / mttf_hours;
        let repair = |up: u32| f64::from((n - up).min(crews)) / mttr_hours;
        // The state with one node fewer. Without a quorum, leadership does not matter.
        let below = |up: u32, states: &[usize]| match up.checked_sub(k + 1) {
            Some(index) => states[index as usize],
            None => too_few[k as usize - 1],
        };
        for up in 0..k {
            let state = too_few[up as usize];
            if up > 0 {
                chain.arc(state, too_few[up as usize - 1], failure_rate(up));
            }
            chain.arc(state, too_few.get(up as usize + 1).copied().unwrap_or(electing[0]), repair(up));
        }
        for up in k..=n {
            let index = (up - k) as usize;
            let (in_election, with_leader) = (electing[index], leading[index]);
            chain.arc(with_leader, below(up, &electing), failure_rate(1));
            chain.arc(with_leader, below(up, &leading), failure_rate(up - 1));
            chain.arc(in_election, below(up, &electing), failure_rate(up));
            chain.arc(in_election, with_leader, HOUR_S / election_mean_seconds);
            if up < n {
                chain.arc(with_leader, leading[index + 1], repair(up));
                chain.arc(in_election, electing[index + 1], repair(up));
            }
        }
        Some(chain)
    }

    fn outputs(&self) -> Outputs {
        let chain = self.chain().unwrap_or_default();
        let steady = SteadyState::of(&chain);
        // Every outage begins with the loss of the leader, with or without the majority.
        summary(&chain, &steady).number("leader_losses_per_year_365d", YEAR_HOURS * steady.outages_per_hour())
    }
}

/// Nodes that share the load: failures raise the survivors' failure rate by (n / nodes up) to the power γ. "Up" means that at
/// least one node is up; the fraction of demand served is reported separately.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct LoadShared {
    /// How many nodes there are.
    pub n: u32,
    /// Mean up time of a node while all are up, in hours.
    pub mttf_hours_at_full_strength: f64,
    /// Mean repair time of a node, in hours.
    pub mttr_hours: f64,
    /// The load exponent γ; 0 means that load has no effect.
    pub gamma: f64,
    /// The capacity of one node.
    pub node_capacity: f64,
    /// The demand, in the same unit.
    pub demand: f64,
    /// How many nodes can be repaired at once.
    pub crews: u32,
}

/// A rounding tolerance, so that three capacities of 0.333… meet a demand of 1.
const TOLERANCE: f64 = 1.0 + 1e-9;

impl LoadShared {
    /// Returns the fraction of demand served with `up` nodes up.
    fn served(&self, up: u32) -> Share {
        let capacity = f64::from(up) * self.node_capacity;
        if capacity * TOLERANCE >= self.demand {
            Share { up: 1.0, down: 0.0 }
        } else {
            Share { up: capacity / self.demand, down: (self.demand - capacity) / self.demand }
        }
    }

    /// Returns the mean fraction of demand served, and the fraction of time in which all of it is served.
    fn service(&self, steady: &SteadyState) -> (Share, Share) {
        let (mut on_average, mut in_full) = (Share { up: 0.0, down: 0.0 }, Share { up: 0.0, down: 0.0 });
        for down in 0..=self.n {
            let (served, probability) = (self.served(self.n - down), steady.probability(down as usize));
            on_average.up += served.up * probability;
            on_average.down += served.down * probability;
            *if served.down == 0.0 { &mut in_full.up } else { &mut in_full.down } += probability;
        }
        (on_average, in_full)
    }
}

impl HasFields for LoadShared {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.count("n", &mut self.n, (1, limits::NODES));
        visitor.hours("mttf_hours_at_full_strength", &mut self.mttf_hours_at_full_strength);
        visitor.hours("mttr_hours", &mut self.mttr_hours);
        visitor.number("gamma", &mut self.gamma, Range::closed("", (0.0, limits::GAMMA)));
        visitor.number("node_capacity", &mut self.node_capacity, Range::closed("", limits::FACTOR));
        visitor.number("demand", &mut self.demand, Range::closed("", limits::FACTOR));
        visitor.count("crews", &mut self.crews, up_to(self.n));
    }
}

impl Theory for LoadShared {
    /// States count the nodes that are down.
    fn chain(&self) -> Option<Chain> {
        let mut chain = Chain::new();
        for down in 0..=self.n {
            chain.state(down.to_string().into(), down < self.n);
        }
        for down in 0..self.n {
            let (state, next, up) = (down as usize, down as usize + 1, f64::from(self.n - down));
            let stress = libm::pow(f64::from(self.n) / up, self.gamma);
            chain.arc(state, next, up * stress / self.mttf_hours_at_full_strength);
            chain.arc(next, state, f64::from((down + 1).min(self.crews)) / self.mttr_hours);
        }
        Some(chain)
    }

    fn outputs(&self) -> Outputs {
        let chain = self.chain().unwrap_or_default();
        let steady = SteadyState::of(&chain);
        let (on_average, in_full) = self.service(&steady);
        summary(&chain, &steady)
            .share("expected_served_fraction_of_demand", on_average)
            .share("prob_full_demand_served", in_full)
            .text("availability_meaning", "at least one node up")
    }
}
