//! The notes and refusals of a Deployment. The enums are exhaustive, so that a new variant doesn't compile until it has its text.

use crate::{ImportError, Place, Problem};

/// A remark on a Deployment's manifests.
#[derive(Clone, Debug, PartialEq)]
pub enum DeploymentNote {
    /// The manifest doesn't show what an `httpGet`, `grpc` or `exec` probe tests.
    ProbeAssumed,
    /// This `preStop` hook doesn't start with a sleep of a known length.
    UnknownHook(Place),
    /// This `preStop` hook has more commands after its sleep.
    CommandsAfterSleep(Place),
    /// This autoscaler sets the replicas, so its minimum is simulated.
    Autoscaler(Place),
    /// No Service selects the pods.
    NoService,
    /// These Services, budgets and autoscalers are for other pods, or in another namespace.
    NotMatching(Vec<String>),
    /// This scheduling rule doesn't select the Deployment's pods.
    OtherPods(Place),
    /// The first resource also selects the pods of the second.
    SharedSelector(String, String),
    /// This is a second budget for the same pods.
    SecondBudget(Place),
    /// These resources are of kinds that aren't simulated.
    OtherResources(Vec<String>),
    /// The Deployment with this name can't be picked.
    Refused(String, Box<ImportError>),
    /// This volume or image suggests that the pods store data.
    Stateful(Place),
    /// The lab knows no field with this name in this position.
    UnknownField(String, Place),
    /// This setting is above the lab's limit, which was taken instead.
    Limited(String, Place),
    /// This `apiVersion` isn't `apps/v1`.
    OldApi(Place),
    /// A scheduling rule needs zones, and this many are assumed.
    Zones(usize),
    /// This many replicas have no node from the start.
    Pending(u8),
    /// This budget has neither `minAvailable` nor `maxUnavailable`.
    BudgetWithoutLimit(Place),
    /// This port is opened on the node.
    HostPort(Place),
}

/// Why a Deployment can't be imported.
#[derive(Clone, Debug, PartialEq)]
pub enum DeploymentProblem {
    /// A template decides which fields there are.
    Template,
    /// It has no image, or neither a selector nor labels, as in a patch.
    Incomplete,
    /// This field's value can't be read.
    Invalid(String),
    /// It has no replicas.
    ScaledToZero,
    /// These replicas and this surge are more pods than the lab has.
    TooManyPods(u64, u64),
    /// The user gave a start-up time, but the system is no Deployment.
    NoDeployment,
    /// The user put machines on shared hosts.
    SharedHosts,
}

impl DeploymentProblem {
    pub(super) fn at(self, place: Place) -> ImportError {
        Problem::Deployment(self).at(place)
    }
}
