//! The models, one file for each kind, and the list of them.

mod composite;
mod coverage;
mod detection;
mod failover;
mod lifetime;
mod managed;
mod nines;
mod pair;
mod quorum;
mod reliability;
mod rpo;
mod scatter;
mod series;
mod single;
mod spares;
mod succession;

pub use composite::Composite;
pub use coverage::{Coverage, Failback, LatentFailure, TwoProcessors};
pub use detection::{FalseAlarm, HeartbeatPush, Poll, RaftSplitVote, Vrrp};
pub use failover::{Delay, DuringFailover, Failover, TimedFailover, TwoStage};
use ha_lab_typed::Problem;
pub use lifetime::{Lifetime, LifetimeBlock, LifetimeKind};
pub use managed::ManagedCluster;
pub use nines::Nines;
pub use pair::{Pair, Standby, UnequalPair};
pub use quorum::{DistinctNodes, IdenticalNodes, KOfN, LoadShared, QuorumLeader};
pub(super) use quorum::{exactly, how_many_up};
pub use reliability::{Reliability, System};
pub use rpo::{Backlog, Batch, ConstantLag};
pub use scatter::{NoOutage, Run, Scatter};
pub use series::{Series, WhileDown};
pub use single::{Constant, Distribution, Lognormal, Mean, MtbfNaming, Renewal, Single, Weibull};
pub use spares::ColdSpares;
pub use succession::Succession;

use super::article::Article;
use super::chain::Chain;
use super::field_problem;
use super::fields::{Fields, HasFields};
use super::outputs::{Outputs, Value, YEAR_HOURS};
use super::problem::{Problems, ValidationError};
use super::share::Share;
use super::steady::SteadyState;

/// A model, with its parameters.
pub trait Theory: HasFields {
    /// Computes the results. The parameters must already be validated.
    fn outputs(&self) -> Outputs;

    /// Returns the model's Markov chain, if it has one, which allows transient analysis.
    fn chain(&self) -> Option<Chain> {
        None
    }
}

/// Generates the `Model` enum, with each model's name, family and initial value.
macro_rules! models {
    ($($(#[$doc:meta])* $variant:ident($type:ty) = $name:literal in $family:literal from $empty:expr;)*) => {
        /// One of the models.
        #[derive(Clone, Debug, PartialEq)]
        pub enum Model {
            $($(#[$doc])* $variant($type),)*
        }

        impl Model {
            /// All models: name and family.
            pub const ALL: &[(&str, &str)] = &[$(($name, $family)),*];

            /// Returns the model with this name, with its parameters unset.
            pub fn named(name: &str) -> Option<Self> {
                match name {
                    $($name => Some(Self::$variant($empty)),)*
                    _ => None,
                }
            }

            /// Returns the model's name.
            pub fn name(&self) -> &'static str {
                match self {
                    $(Self::$variant(_) => $name,)*
                }
            }

            /// The family it belongs to.
            pub fn family(&self) -> &'static str {
                match self {
                    $(Self::$variant(_) => $family,)*
                }
            }

            /// Its Markov chain, if it is one.
            pub fn chain(&self) -> Option<Chain> {
                match self {
                    $(Self::$variant(model) => model.chain(),)*
                }
            }

            /// Visits its parameters.
            pub(super) fn fields(&mut self, visitor: &mut Fields) {
                match self {
                    $(Self::$variant(model) => model.fields(visitor),)*
                }
            }

            fn outputs(&self) -> Outputs {
                match self {
                    $(Self::$variant(model) => model.outputs(),)*
                }
            }
        }
    };
}

models! {
    /// One node.
    Single(Single) = "single" in "single" from Single::default();
    /// Two readings of MTBF.
    MtbfNaming(MtbfNaming) = "mtbf-naming" in "single" from MtbfNaming::default();
    /// One node with any distributions.
    Renewal(Renewal) = "renewal" in "single" from Renewal::default();
    /// Components in series.
    Series(Series) = "series" in "series" from Series::default();
    /// A pair with a running standby and a perfect failover.
    PairHot(Pair) = "pair-hot" in "hot_standby_perfect" from Pair::with(Standby::Hot);
    /// Two different nodes and a perfect failover.
    PairUnequal(UnequalPair) = "pair-hot-unequal" in "hot_standby_perfect" from UnequalPair::default();
    /// A pair whose standby is switched off.
    PairCold(Pair) = "pair-cold" in "cold_standby" from Pair::with(Standby::Cold);
    /// Several nodes, and several spares that are switched off.
    ColdSpares(ColdSpares) = "cold-spares" in "cold_standby" from ColdSpares::default();
    /// A pair whose standby fails less often.
    PairWarm(Pair) = "pair-warm" in "warm_standby" from Pair::with(Standby::Warm);
    /// A pair whose failover takes time.
    PairFailover(Failover) = "pair-failover" in "failover" from Failover::default();
    /// Detection, then promotion.
    PairTwoStage(TwoStage) = "pair-failover-two-stage" in "failover" from TwoStage::default();
    /// A failover of constant duration.
    PairConstant(TimedFailover) = "pair-failover-constant" in "failover_nonexp" from TimedFailover::constant();
    /// A failover that begins when a heartbeat is missed.
    PairHeartbeat(TimedFailover) = "pair-failover-heartbeat" in "failover_nonexp" from TimedFailover::heartbeat();
    /// A failover that is not always automatic.
    PairCoverage(Coverage) = "pair-coverage" in "coverage" from Coverage::default();
    /// The textbooks' two processors.
    TwoProcessors(TwoProcessors) = "two-processors-coverage" in "coverage" from TwoProcessors::default();
    /// A standby that fails undetected.
    PairLatent(LatentFailure) = "pair-latent-standby" in "latent_standby" from LatentFailure::default();
    /// A pair with a preferred master.
    PairFailback(Failback) = "pair-failback" in "failback" from Failback::default();
    /// At least k of n nodes are required.
    KOfN(KOfN) = "k-of-n" in "k_of_n" from KOfN::default();
    /// A majority with a leader.
    QuorumLeader(QuorumLeader) = "quorum-leader" in "quorum_leader" from QuorumLeader::default();
    /// Data nodes that serve under a lease from a manager.
    ManagedCluster(ManagedCluster) = "managed-cluster" in "managed_cluster" from ManagedCluster::default();
    /// Nodes that share the load.
    LoadShared(LoadShared) = "load-shared" in "load_shared" from LoadShared::default();
    /// A block diagram.
    Composite(Composite) = "blocks" in "composite" from Composite::default();
    /// The variation of availability between runs.
    Scatter(Scatter) = "interval-availability-scatter" in "monte_carlo_error" from Scatter::default();
    /// A run without a failure.
    NoOutage(NoOutage) = "no-outage-probability" in "monte_carlo_error" from NoOutage::default();
    /// How long one node lasts.
    LastsSingle(Reliability) = "reliability-single" in "mission_reliability" from Reliability::of(System::Single);
    /// How long two nodes last.
    LastsParallel(Reliability) = "reliability-parallel-2" in "mission_reliability" from Reliability::of(System::Parallel);
    /// How long a node with a cold standby lasts.
    LastsCold(Reliability) = "reliability-cold-2" in "mission_reliability" from Reliability::of(System::Cold);
    /// How long several nodes with cold spares last.
    LastsSpares(Reliability) = "reliability-cold-spares" in "mission_reliability"
        from Reliability::of(System::Spares { k: 0, spares: 0 });
    /// The lifetime of a block diagram without repair.
    LastsBlocks(Lifetime) = "reliability-blocks" in "mission_reliability" from Lifetime::default();
    /// The lifetime of a k-of-n system.
    LastsKOfN(Reliability) = "reliability-k-of-n" in "mission_reliability"
        from Reliability::of(System::KOfN { n: 0, k: 0 });
    /// How long two nodes last if not every failure is covered.
    LastsCoverage(Reliability) = "reliability-coverage-2" in "mission_reliability"
        from Reliability::of(System::Coverage { coverage: 0.0 });
    /// Missed heartbeats.
    HeartbeatPush(HeartbeatPush) = "heartbeat-push" in "detection" from HeartbeatPush::default();
    /// Failed probes.
    Poll(Poll) = "poll" in "detection" from Poll::default();
    /// Heartbeats lost in a row.
    FalseAlarm(FalseAlarm) = "false-alarm" in "detection" from FalseAlarm::default();
    /// Writes lost to a constant lag.
    RpoConstantLag(ConstantLag) = "rpo-constant-lag" in "rpo" from ConstantLag::default();
    /// Writes lost between two batches.
    RpoBatch(Batch) = "rpo-batch" in "rpo" from Batch::default();
    /// Writes that wait to be applied.
    RpoBacklog(Backlog) = "rpo-mm1" in "rpo" from Backlog::default();
    /// When a VRRP backup takes over.
    Vrrp(Vrrp) = "vrrp-master-down" in "timing" from Vrrp::default();
    /// The duration of a Raft election.
    RaftSplitVote(RaftSplitVote) = "raft-split-vote" in "raft_election" from RaftSplitVote::default();
    /// Downtime allowed.
    Nines(Nines) = "nines" in "nines" from Nines::default();
    /// The article's formula compared with the correct one.
    Article(Article) = "article-formula" in "critique" from Article::default();
}

impl Model {
    /// Validates the parameters and computes the results, usually for the steady state.
    pub fn solve(&mut self) -> Result<Outputs, Vec<field_problem::Problem>> {
        let mut visitor = Fields::checking("");
        self.fields(&mut visitor);
        let problems = visitor.problems();
        if problems.is_empty() { self.answer().map_err(field_problem::convert) } else { Err(problems) }
    }

    /// Computes the results for validated parameters. Fails if they lose precision.
    pub(super) fn answer(&self) -> Result<Outputs, Problems> {
        check_precision(self.outputs())
    }
}

/// Returns the results, or an error if they have lost precision.
pub(super) fn check_precision(outputs: Outputs) -> Result<Outputs, Problems> {
    if outputs.holds() { Ok(outputs) } else { Err(vec![Problem::at_root(ValidationError::Digits)]) }
}

/// Returns the steady-state results common to all chains.
fn steady_outputs(chain: &Chain) -> Outputs {
    summary(chain, &SteadyState::of(chain))
}

/// Returns the results that follow from an availability and an outage rate per hour.
fn up_and_down(availability: Share, per_hour: f64) -> Outputs {
    long_run(availability, per_hour, [availability.up / per_hour, availability.down / per_hour])
}

fn long_run(availability: Share, per_hour: f64, [up_hours, down_hours]: [f64; 2]) -> Outputs {
    Outputs::new()
        .share("availability", availability)
        .number("unavailability", availability.down)
        .number("downtime_minutes_per_year_365d", availability.down * YEAR_HOURS * 60.0)
        .number("outages_per_year_365d", per_hour * YEAR_HOURS)
        .number("mean_up_time_hours", up_hours)
        .number("mean_down_time_hours", down_hours)
}

fn summary(chain: &Chain, steady: &SteadyState) -> Outputs {
    let states = (0..chain.len()).map(|state| (chain.name(state).clone(), Value::Number(steady.probability(state))));
    let means = [steady.mean_up_hours(), steady.mean_down_hours()];
    let mut outputs = long_run(steady.availability(), steady.outages_per_hour(), means);
    outputs.push("state_probabilities", Value::Group(Outputs(states.collect())));
    outputs
}
