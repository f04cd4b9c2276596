//! The architectures, their inputs, and the models that they map to.

use super::answer::InputError;
use super::input::Input;
use crate::decimal;
use crate::models::{
    Coverage, Failback, Failover, IdenticalNodes, KOfN, LatentFailure, LoadShared, ManagedCluster, Model, Pair,
    QuorumLeader, Series, Single, Standby, WhileDown,
};
use crate::problem::ValidationError;

const HOUR_S: f64 = 3_600.0;

/// The architecture of a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Architecture {
    /// One node.
    Single,
    /// Three parts, all of them needed.
    Series,
    /// Two nodes of which one is enough, with a failover that takes no time.
    Pair,
    /// A pair whose failover takes time.
    Failover,
    /// A pair whose failover works only sometimes.
    Coverage,
    /// A pair whose standby can fail undetected.
    Latent,
    /// A pair that goes back to its preferred master.
    Failback,
    /// At least k of n nodes are required.
    KOfN,
    /// A majority with a leader.
    Quorum,
    /// Nodes that share a load.
    Pool,
    /// Data nodes, and a cluster manager that decides which of them serves.
    Managed,
}

/// Whether up times are given as MTTF or as MTBF.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Basis {
    /// Mean up times.
    #[default]
    Mttf,
    /// Mean times from failure to failure: up time and repair.
    Mtbf,
}

impl Architecture {
    /// All architectures, simplest first.
    pub const ALL: [Self; 11] = [
        Self::Single,
        Self::Series,
        Self::Pair,
        Self::Failover,
        Self::Coverage,
        Self::Latent,
        Self::Failback,
        Self::KOfN,
        Self::Quorum,
        Self::Pool,
        Self::Managed,
    ];

    /// Returns the architecture's inputs in display order.
    pub fn inputs(self) -> &'static [Input] {
        use Input as I;
        match self {
            Self::Single => &[I::Mttf, I::Mttr],
            Self::Series => &[I::Mttf, I::Mttr, I::Mttf2, I::Mttr2, I::Mttf3, I::Mttr3],
            Self::Pair => &[I::Mttf, I::Mttr, I::Dormancy, I::Crews, I::CommonCause],
            Self::Failover => &[I::Mttf, I::Mttr, I::Failover, I::Dormancy, I::Crews, I::CommonCause],
            Self::Coverage => &[I::Mttf, I::Mttr, I::Failover, I::Coverage, I::Manual, I::Crews, I::CommonCause],
            Self::Latent => &[I::Mttf, I::Mttr, I::Failover, I::Test, I::Crews, I::CommonCause],
            Self::Failback => &[I::Mttf, I::Mttr, I::Failover, I::Wait, I::Failback, I::CommonCause],
            Self::KOfN => &[I::Nodes, I::Needed, I::Mttf, I::Mttr, I::Crews, I::CommonCause],
            Self::Quorum => &[I::Nodes, I::Mttf, I::Mttr, I::Election, I::Crews, I::CommonCause],
            Self::Pool => &[I::Nodes, I::Demand, I::Mttf, I::Mttr, I::Gamma, I::Crews, I::CommonCause],
            Self::Managed => {
                &[I::Copies, I::Members, I::Mttf, I::Mttr, I::Lease, I::Promotion, I::Election, I::CommonCause]
            }
        }
    }

    /// Returns the model's name, a language-independent identifier for tests and files.
    pub fn name(self) -> &'static str {
        match self {
            Self::Single => "single",
            Self::Series => "series",
            Self::Pair => "pair",
            Self::Failover => "pair-failover",
            Self::Coverage => "pair-coverage",
            Self::Latent => "pair-latent-standby",
            Self::Failback => "pair-failback",
            Self::KOfN => "k-of-n",
            Self::Quorum => "quorum-leader",
            Self::Pool => "load-shared",
            Self::Managed => "managed-cluster",
        }
    }

    /// Whether the number of nodes is configurable.
    pub fn has_nodes(self) -> bool {
        self.inputs().contains(&Input::Nodes) || self == Self::Managed
    }
}

/// An architecture with values for its inputs.
#[derive(Clone, Debug, PartialEq)]
pub struct Inputs {
    /// How the service is built.
    pub architecture: Architecture,
    /// Whether up times are given as MTTF or as MTBF.
    pub basis: Basis,
    values: [f64; Input::COUNT],
}

impl Inputs {
    /// Returns the default inputs of an architecture.
    pub fn of(architecture: Architecture) -> Self {
        let mut inputs = Self { architecture, basis: Basis::Mttf, values: [0.0; Input::COUNT] };
        // Set the inputs of every architecture, because the user may switch to another.
        for other in Architecture::ALL {
            for input in other.inputs() {
                inputs.set(*input, input.start());
            }
        }
        inputs
    }

    /// The value of an input, times in seconds.
    pub fn get(&self, input: Input) -> f64 {
        self.values[input as usize]
    }

    /// Sets an input without validating it.
    pub fn set(&mut self, input: Input, value: f64) {
        self.values[input as usize] = value;
    }

    /// Returns the number of nodes; for a managed cluster, the number of data nodes.
    pub fn nodes(&self) -> u32 {
        match self.architecture {
            Architecture::Managed => self.get(Input::Copies) as u32,
            architecture if architecture.has_nodes() => self.get(Input::Nodes) as u32,
            _ => 2,
        }
    }

    /// Returns an input as a mean up time in hours. An MTBF must already be validated as longer than the repair time.
    pub fn up_hours(&self, input: Input) -> f64 {
        let given = self.get(input);
        match self.basis {
            Basis::Mttf => given / HOUR_S,
            Basis::Mtbf => (given - self.get(input.repair())) / HOUR_S,
        }
    }

    /// The value of a time in hours.
    pub fn hours(&self, input: Input) -> f64 {
        self.get(input) / HOUR_S
    }

    /// Returns the number of repair crews, capped at the number of nodes.
    pub fn crews(&self) -> u32 {
        (self.get(Input::Crews) as u32).min(self.nodes())
    }

    /// The share of failures that take all nodes down.
    pub fn common_cause(&self) -> f64 {
        if self.architecture.inputs().contains(&Input::CommonCause) { self.get(Input::CommonCause) } else { 0.0 }
    }

    /// Validates each input separately.
    pub(super) fn input_errors(&self) -> Vec<InputError> {
        let mut errors = Vec::new();
        for &input in self.architecture.inputs() {
            let found = self.get(input);
            if let Err(error) = input.check(found) {
                errors.push(InputError { input: Some(input), wrong: error });
            } else if self.basis == Basis::Mtbf && input.is_up_time() && found <= self.get(input.repair()) {
                let limit = self.get(input.repair());
                let error = ValidationError::Order { found: limit, other: input.name(), limit: found, or_equal: false };
                errors.push(InputError { input: Some(input.repair()), wrong: error });
            }
        }
        errors
    }

    /// Returns the model of independent node failures and the series component for common-cause failures, if any. The inputs must
    /// already have been validated by `answer`.
    pub fn in_series(&self) -> (Model, Option<Single>) {
        let beta = self.common_cause();
        (self.model(1.0 / decimal::complement(beta)), (beta > 0.0).then(|| self.common_part(beta)))
    }

    /// Builds the model, with the nodes' up time multiplied by `factor`.
    pub(super) fn model(&self, factor: f64) -> Model {
        let (mttf_hours, mttr_hours) = (self.up_hours(Input::Mttf) * factor, self.hours(Input::Mttr));
        let (crews, n) = (self.crews(), self.nodes());
        let failover_mean_seconds = self.get(Input::Failover);
        match self.architecture {
            Architecture::Single => Model::Single(Single { mttf_hours, mttr_hours }),
            Architecture::Series => {
                let components = [Input::Mttf, Input::Mttf2, Input::Mttf3]
                    .map(|up| Single { mttf_hours: self.up_hours(up), mttr_hours: self.hours(up.repair()) });
                Model::Series(Series { components: components.to_vec(), while_down: WhileDown::Ageing })
            }
            Architecture::Pair => {
                let dormancy_factor = self.get(Input::Dormancy);
                Model::PairWarm(Pair { standby: Standby::Warm, mttf_hours, mttr_hours, dormancy_factor, crews })
            }
            Architecture::Failover => Model::PairFailover(Failover {
                mttf_hours,
                mttr_hours,
                failover_mean_seconds,
                crews,
                dormancy_factor: Some(self.get(Input::Dormancy)),
                ..Failover::default()
            }),
            Architecture::Coverage => Model::PairCoverage(Coverage {
                mttf_hours,
                mttr_hours,
                failover_mean_seconds,
                coverage: self.get(Input::Coverage),
                manual_failover_mean_seconds: self.get(Input::Manual),
                crews,
            }),
            Architecture::Latent => Model::PairLatent(LatentFailure {
                mttf_hours,
                mttr_hours,
                failover_mean_seconds,
                standby_test_mean_hours: self.hours(Input::Test),
                crews,
            }),
            Architecture::Failback => Model::PairFailback(Failback {
                mttf_hours,
                mttr_hours,
                failover_mean_seconds,
                failback_wait_mean_hours: self.hours(Input::Wait),
                failback_mean_seconds: self.get(Input::Failback),
            }),
            Architecture::KOfN => Model::KOfN(KOfN::Alike(IdenticalNodes {
                n,
                k: self.get(Input::Needed) as u32,
                mttf_hours,
                mttr_hours,
                crews,
                failures_while_down: true,
            })),
            Architecture::Quorum => Model::QuorumLeader(QuorumLeader {
                n,
                k: n / 2 + 1,
                mttf_hours,
                mttr_hours,
                election_mean_seconds: self.get(Input::Election),
                crews,
            }),
            Architecture::Pool => Model::LoadShared(LoadShared {
                n,
                mttf_hours_at_full_strength: mttf_hours,
                mttr_hours,
                gamma: self.get(Input::Gamma),
                node_capacity: 1.0,
                demand: self.get(Input::Demand),
                crews,
            }),
            Architecture::Managed => Model::ManagedCluster(ManagedCluster {
                copies: n,
                members: self.get(Input::Members) as u32,
                mttf_hours,
                mttr_hours,
                lease_mean_seconds: self.get(Input::Lease),
                promotion_mean_seconds: self.get(Input::Promotion),
                election_mean_seconds: self.get(Input::Election),
            }),
        }
    }
}
