//! Predicted: from a scenario to a model of [`theory`](ha_lab_theory), its exact answer, and what that rests on.
//!
//! What a failover should last is added up from the configured times, part by part ([`Step`]): how long until somebody
//! notices, decides, has fenced the old master, has opened, and until the clients are there. With that, the failures and the
//! repairs, the system is a chain ([`Succession`], or `k` of `n`); the router stands in series. `docs/models.md` ("From a
//! scenario to its model") derives each part.
//!
//! Nothing is simulated here. So what a run shows can be held against it: [`Observed`] has the interval, and where the two
//! part, a [`CheckedAssumption`] should be broken. Some are broken by the scenario itself, others by what happened in the run.
//!
//! ```
//! use ha_lab_engine::scenario::{parse, preset};
//! use ha_lab_study::predict::{Prediction, Rates};
//!
//! let crash = parse(preset("crash").unwrap().json).unwrap();
//! let monthly = Rates { mttf_us: 30.0 * 86_400e6, mttr_us: 600e6 };
//! let prediction = Prediction::of(&crash, monthly);
//! assert!(prediction.by_hand, "nothing fails by chance in it");
//! assert!((4e6..6e6).contains(&prediction.failover_us().unwrap()), "four to six seconds, as its times are for the eye");
//! assert!(prediction.availability.nines() > 5.0);
//! ```

mod assumption;
mod cluster;
mod election;
mod failover;
mod heartbeat_age;
mod observed;
mod pool;
mod race;
mod rates;
mod sentinel;
mod step;
#[cfg(test)]
mod tests;

pub use assumption::{Assumption, CheckedAssumption, Violation};
pub use cluster::election_us;
use ha_lab_engine::scenario::{Action, Class, Decision, Scenario, Target, Theory};
use ha_lab_sim::Micros;
use ha_lab_systems::ha::shape::Decider;
use ha_lab_theory::models::Succession;
use ha_lab_theory::{Chain, Share, SteadyState, YEAR_HOURS};
pub use observed::{Observed, Verdict, Z_95};
pub use rates::Rates;
pub use step::{Part, Phase, Step, Term};

pub use crate::compat::predict::*;

/// Microseconds of an hour.
pub(super) const HOUR_US: f64 = 3_600e6;

/// Which model of theory a scenario is.
#[derive(Clone, Debug, PartialEq)]
pub enum Model {
    /// One node: up, or in repair.
    Single(Succession),
    /// A master and those who take over.
    Failover(Succession),
    /// A majority, and a leader that it elects.
    Quorum(Succession),
    /// So many of so many, without a leader.
    KOfN {
        /// How many there are.
        nodes: u32,
        /// How many must be up.
        needed: u32,
    },
    /// Shards that a manager gives to workers; a shard is as available as its holders, and as the manager.
    Shards {
        /// One shard's holders.
        holders: Succession,
        /// How many shards there are.
        shards: u32,
    },
}

impl Model {
    /// The leader and those who may succeed it, if there is one.
    pub fn succession(&self) -> Option<&Succession> {
        match self {
            Self::Single(one) | Self::Failover(one) | Self::Quorum(one) | Self::Shards { holders: one, .. } => {
                Some(one)
            }
            Self::KOfN { .. } => None,
        }
    }

    /// How many services there are, each with outages of its own.
    fn shards(&self) -> f64 {
        if let Self::Shards { shards, .. } = self { f64::from(*shards) } else { 1.0 }
    }
}

/// A part of the whole that must be up, with its own availability.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct InSeries {
    /// Which.
    pub part: Series,
    /// How much of the time it is up.
    pub share: Share,
    /// How often it fails, per hour; of shards, one of them.
    pub outages_per_hour: f64,
}

/// What stands in series.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Series {
    /// The nodes that serve.
    Nodes,
    /// The proxies or balancers.
    Router,
    /// The storage that all nodes share.
    Storage,
    /// The manager ensemble.
    Manager,
}

/// What theory says of a scenario.
#[derive(Clone, Debug, PartialEq)]
pub struct Prediction {
    /// By which model.
    pub model: Model,
    /// Nothing fails by chance in the scenario: the rates are assumed ones.
    pub by_hand: bool,
    /// How long a node is up and down, on average.
    pub rates: Rates,
    /// The parts of a failover, in order; none where nobody takes over.
    pub failover: Vec<Step>,
    /// The parts of the way back after too few were up.
    pub again: Vec<Step>,
    /// How long an outage lasts before a canary shows it; the outages that are observed are so much shorter.
    pub unseen_us: f64,
    /// What must be up, each with its own availability.
    pub series: Vec<InSeries>,
    /// How much of the time the service is up, and down.
    pub availability: Share,
    /// Outages in a year of 365 days; those of all shards, as the ledger counts them.
    pub outages_per_year: f64,
    /// What it rests on, and what of that is broken by the scenario.
    pub premises: Vec<CheckedAssumption>,
}

/// A system without its surroundings: what the different architectures come to.
pub(super) struct System {
    pub(super) model: Model,
    pub(super) failover: Vec<Step>,
    pub(super) again: Vec<Step>,
    pub(super) unseen_us: f64,
    pub(super) share: Share,
    pub(super) outages_per_hour: f64,
    pub(super) manager: Option<InSeries>,
}

impl System {
    /// Removes nodes that never run. The quorums keep their size.
    fn leave_out(&mut self, absent: u32) {
        let (Model::Failover(one) | Model::Quorum(one)) = &mut self.model else { return };
        if absent == 0 {
            return;
        }
        one.nodes = one.nodes.saturating_sub(absent);
        if one.nodes <= one.choose {
            self.failover.clear();
        }
        (self.share, self.outages_per_hour) = if one.nodes < one.choose.max(one.write) {
            (Share { up: 0.0, down: 1.0 }, 0.0)
        } else {
            long_run(&one.chain())
        };
    }
}

/// How many data nodes are down at the start and are never restarted by the scenario.
fn stay_down(scenario: &Scenario) -> u32 {
    let is_restarted = |on: Target| scenario.faults.scheduled.iter().any(|one| one.action == Action::Restart { on });
    let has_data = |on: Target| match on {
        Target::Node(_) => true,
        Target::Member(_) => scenario.shape().decider == Decider::Members,
        _ => false,
    };
    scenario.machines.down.iter().filter(|on| has_data(**on) && !is_restarted(**on)).count() as u32
}

impl Prediction {
    /// Of a scenario; `assumed` are the rates of its nodes if nothing fails by chance in it.
    pub fn of(scenario: &Scenario, assumed: Rates) -> Self {
        let random = Rates::of(scenario, Class::Data);
        let by_hand = random.is_none() && scenario.faults.random.is_empty();
        // Something else fails by chance, but the nodes do not.
        let rates = random.unwrap_or(if by_hand { assumed } else { Rates::NEVER });
        let mut system = match scenario.system.theory() {
            Theory::Single(single) => failover::single(scenario, single, rates),
            Theory::Failover(pair) => match &pair.decision {
                Decision::Manager(lease) => cluster::leased(scenario, pair, lease, rates),
                _ => failover::master_standby(scenario, pair, rates),
            },
            Theory::Quorum(cluster) => election::through_the_log(scenario, cluster, rates),
            Theory::Shards(cluster, workers) => cluster::shards(scenario, cluster, workers, rates),
            Theory::KOfN(pool) => pool::pool(scenario, pool, rates),
        };
        if by_hand {
            system.leave_out(stay_down(scenario));
        }
        let nodes = InSeries { part: Series::Nodes, share: system.share, outages_per_hour: system.outages_per_hour };
        let mut series = vec![nodes];
        series.extend(rates::router(scenario));
        series.extend(rates::storage(scenario));
        series.extend(system.manager);
        let (availability, outages_per_hour) = in_series(&series);
        let outages_per_year = outages_per_hour * YEAR_HOURS * system.model.shards();
        let mut prediction = Self {
            model: system.model,
            by_hand,
            rates,
            failover: system.failover,
            again: system.again,
            unseen_us: system.unseen_us,
            series,
            availability,
            outages_per_year,
            premises: Vec::new(),
        };
        prediction.premises = assumption::of(scenario, &prediction);
        prediction
    }

    /// Mean length of a failover, from the failure until clients are served again; none where nobody takes over, or where whoever
    /// does cannot write before the failed node is back.
    pub fn failover_us(&self) -> Option<f64> {
        let waits = |one: &Succession| one.write >= one.nodes && !one.revives;
        let ends = !self.model.succession().is_some_and(waits);
        (!self.failover.is_empty() && ends).then(|| step::sum_us(&self.failover))
    }

    /// Mean length of an outage, of whatever kind.
    pub fn outage_us(&self) -> Option<f64> {
        // The availability is that of one shard.
        let per_hour = self.outages_per_year / YEAR_HOURS / self.model.shards();
        (per_hour > 0.0).then(|| self.availability.down / per_hour * HOUR_US)
    }

    /// Downtime of a year of 365 days.
    pub fn downtime_us_per_year(&self) -> f64 {
        self.availability.down * YEAR_HOURS * HOUR_US
    }
}

/// Whether only members of an agreed in-sync set may lead: who was down while others wrote waits for one of them. A standby
/// that decides alone asks nobody.
pub fn agrees_in_sync(scenario: &Scenario) -> bool {
    scenario.config(scenario.seed).promotes_only_in_sync()
}

/// All of them must be up, and none cares for the others.
fn in_series(parts: &[InSeries]) -> (Share, f64) {
    let none = (Share { up: 1.0, down: 0.0 }, 0.0);
    parts.iter().fold(none, |(share, per_hour), part| {
        (share.and(part.share), per_hour * part.share.up + part.outages_per_hour * share.up)
    })
}

/// The long run of a chain: its availability, and how often it fails.
pub(super) fn long_run(chain: &Chain) -> (Share, f64) {
    let steady = SteadyState::of(chain);
    (steady.availability(), steady.outages_per_hour())
}

/// The middle of a range.
pub(super) fn middle(lo_us: Micros, hi_us: Micros) -> f64 {
    f64::midpoint(lo_us as f64, hi_us.max(lo_us) as f64)
}

/// The binomial coefficient: the number of ways to pick `k` of `n`.
fn ways(n: u32, k: u32) -> f64 {
    (0..k).map(|i| f64::from(n.saturating_sub(i)) / f64::from(i + 1)).product()
}
