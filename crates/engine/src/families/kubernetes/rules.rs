//! Validation rules for a service on Kubernetes, and for the actions on it.

use ha_lab_systems::ha::Layout;
use ha_lab_systems::ha::action::{ANY, TargetsMut};
use ha_lab_systems::ha::kubernetes::{KubernetesConfig, ProbeKind, ProbeTarget, Strategy};
use ha_lab_systems::ha::limits::APPS;

use crate::scenario::rules::Checker;
use crate::scenario::{Action, Actual, Rule, Scenario, Target};

/// What a scenario or an action on Kubernetes needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum KubernetesRule {
    /// The app servers must be pods.
    #[error("a service on Kubernetes: add kubernetes: {{nodes: 3}}")]
    NeedsKubernetes,
    /// The service must have a database.
    #[error("a service with a database: add one, such as database: 2")]
    NeedsDatabase,
    /// The replicas and the surge must fit the app machines.
    #[error("at most {APPS} pods, counting the replicas and maxSurge")]
    MostPods,
    /// A rolling update must be able to add or remove a pod.
    #[error("maxSurge or maxUnavailable above 0, so that a rollout can start")]
    RolloutCanStart,
    /// A disruption budget has one limit.
    #[error("either minAvailable or maxUnavailable")]
    OneBudgetLimit,
    /// Only a readiness probe has a success threshold.
    #[error("1, which Kubernetes requires for startup and liveness probes")]
    OneSuccess,
    /// The target must be a node.
    #[error("a Kubernetes node, such as node-1")]
    Node,
    /// The target must be a pod.
    #[error("a pod, such as app-1")]
    Pod,
    /// The target must be a machine of its own.
    #[error(
        "another machine, such as node-1: a pod has its node's zone and network, and the Service runs on every node"
    )]
    Physical,
}

impl From<KubernetesRule> for Rule {
    fn from(rule: KubernetesRule) -> Self {
        Self::Kubernetes(rule)
    }
}

impl Scenario {
    /// Returns the options of the Kubernetes cluster, if the app servers are pods.
    #[doc(hidden)]
    pub fn kubernetes(&self) -> Option<&KubernetesConfig> {
        self.service.as_ref()?.kubernetes.as_ref()
    }
}

/// Returns the rule that an action breaks, whenever it happens.
pub(crate) fn broken_by(action: &Action, layout: &Layout) -> Option<KubernetesRule> {
    if !layout.is_on_kubernetes() {
        return matches!(action, Action::Rollout { .. } | Action::Cordon { .. } | Action::DeletePod { .. })
            .then_some(KubernetesRule::NeedsKubernetes);
    }
    let is_pod = |target: &Target| matches!(target, Target::App(_));
    match (action, action.clone().row(ANY, ANY).targets) {
        (Action::Cordon { on }, _) => (!matches!(on, Target::KubernetesNode(_))).then_some(KubernetesRule::Node),
        (Action::Drain { on } | Action::Ready { on }, _) => {
            matches!(on, Target::App(_) | Target::ControlPlane | Target::KubernetesService)
                .then_some(KubernetesRule::Node)
        }
        (Action::DeletePod { on }, _) => (!is_pod(on)).then_some(KubernetesRule::Pod),
        (Action::AddNode, _) => layout.data.is_empty().then_some(KubernetesRule::NeedsDatabase),
        (Action::DropMessage { .. }, _) => None,
        (_, TargetsMut::Machine(Target::KubernetesService)) => Some(KubernetesRule::Physical),
        (_, TargetsMut::Way(from, to, _) | TargetsMut::Link((from, to))) => {
            (is_pod(from) || is_pod(to)).then_some(KubernetesRule::Physical)
        }
        // Beside a node, a pod's name does no harm.
        (_, TargetsMut::Groups(groups)) => {
            let lacks_node = |group: &Vec<Target>| {
                group.iter().any(is_pod) && !group.iter().any(|it| matches!(it, Target::KubernetesNode(_)))
            };
            groups.iter().any(lacks_node).then_some(KubernetesRule::Physical)
        }
        _ => None,
    }
}

impl Checker<'_> {
    pub(crate) fn kubernetes(&mut self) {
        let Some((service, cluster)) = self.scenario.service.as_ref().zip(self.scenario.kubernetes()) else { return };
        let (deployment, replicas) = (&cluster.deployment, service.app.nodes);
        let at = |field: &str| format!("service.kubernetes.deployment.{field}");
        let surge = deployment.surge(replicas);
        if usize::from(replicas) + usize::from(surge) > APPS {
            self.refuse(
                KubernetesRule::MostPods.into(),
                Actual::literal(format!("{replicas} + {surge}")),
                &["service.app.nodes", &at("max_surge")],
            );
        }
        if deployment.strategy == Strategy::RollingUpdate && surge == 0 && deployment.max_unavailable.is_zero() {
            self.refuse(
                KubernetesRule::RolloutCanStart.into(),
                Actual::literal(0),
                &[&at("max_unavailable"), &at("max_surge")],
            );
        }
        if deployment.disruption_budget.is_some_and(|budget| budget.min_available.and(budget.max_unavailable).is_some())
        {
            self.refuse(KubernetesRule::OneBudgetLimit.into(), Actual::Both, &[&at("disruption_budget")]);
        }
        for (kind, name) in ProbeKind::ALL.into_iter().zip(["startup_probe", "readiness_probe", "liveness_probe"]) {
            let Some(probe) = kind.of(deployment) else { continue };
            if probe.success_threshold != 1 && kind != ProbeKind::Readiness {
                self.refuse(
                    KubernetesRule::OneSuccess.into(),
                    Actual::literal(probe.success_threshold),
                    &[&(at(name) + ".success_threshold")],
                );
            }
            if probe.depends_on == ProbeTarget::Database && self.layout.data.is_empty() {
                self.refuse(
                    KubernetesRule::NeedsDatabase.into(),
                    Actual::literal("database"),
                    &[&(at(name) + ".depends_on"), "system"],
                );
            }
        }
    }

    /// Checks that a machine can be in a zone, or down at the start.
    pub(crate) fn physical(&mut self, target: Target, at: &str) {
        if self.layout.machine(target).is_some_and(|machine| !self.layout.is_physical(machine)) {
            self.refuse(KubernetesRule::Physical.into(), Actual::json(&crate::scenario::to_value(&target)), &[at]);
        }
    }
}
