//! Proposes changes to a Deployment's manifests, each with the disruption that should show its effect.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_study::faults::FollowUp;
use ha_lab_systems::ha::kubernetes::{Deployment, PodCount, Release, Strategy};

use serde_json::{Value as Json, json};

use super::{Assumption, Experiment, Topic};
use crate::deployment::edit::{self, NEW_ITEM};
use crate::deployment::{self, SECOND_US, UNREACHABLE, Workload};
use crate::resource::ResourceId;
use crate::{CountSource, File, Import, Reason, diff};

/// The first node has the most pods.
const NODE_FAILURE: Action = Action::MachineCrash { on: Target::KubernetesNode(0) };
const DRAIN: Action = Action::Drain { on: Target::KubernetesNode(0) };
const ROLLOUT: Action = Action::Rollout { release: Release::Working };
/// The disruptions whose cost every review of a Deployment shows.
pub(super) const DISRUPTIONS: [Action; 3] = [NODE_FAILURE, DRAIN, ROLLOUT];

const PRE_STOP_S: u64 = 5;
const PROBE_PERIOD_S: u64 = 5;
const TOLERATION_S: u64 = 30;
/// The port of a new probe, if the manifests name none.
const PORT: &str = "8080";

/// What is wrong with a Deployment. The enum is exhaustive, so that a new variant doesn't compile until it has its text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DeploymentTopic {
    /// There is one replica.
    OneReplica,
    /// A dead node's pods are replaced late, or never.
    LongToleration,
    /// A pod gets requests before it has started.
    NoReadiness,
    /// A pod gets requests after it has stopped.
    NoPreStop,
    /// Both, in which case a hook alone would hardly help.
    NoReadinessOrPreStop,
    /// A probe restarts the container before the app has started.
    SlowStart,
    /// The strategy lets a rollout stop all pods at once.
    AllAtOnce,
    /// A rollout can neither schedule a new pod nor remove an old one.
    RolloutBlocked,
    /// Drains evict pods before their replacements are ready.
    NoBudget,
    /// The budget allows no eviction.
    DrainBlocked,
}

#[derive(Clone)]
enum Change<'a> {
    Set(&'a ResourceId, String, Json),
    Add(&'a Json),
}

type Proposal<'a> = (DeploymentTopic, Action, Vec<Change<'a>>);

struct Reviewer<'a> {
    import: &'a Import,
    workload: &'a Workload,
    options: &'a Deployment,
    replicas: u8,
}

/// Returns the experiments, or `None` if the import is no Deployment.
pub(super) fn experiments(import: &Import) -> Option<Vec<Experiment>> {
    let (options, replicas) = (&import.scenario.kubernetes()?.deployment, import.scenario.service.as_ref()?.app.nodes);
    let reviewer = Reviewer { import, workload: import.workload.as_ref()?, options, replicas };
    let proposals = [
        reviewer.second_replica().map(|changes| (DeploymentTopic::OneReplica, NODE_FAILURE, changes)),
        reviewer.toleration(),
        reviewer.startup_probe(),
        reviewer.strategy(),
        reviewer.handover(),
        reviewer.budget(),
    ];
    Some(proposals.into_iter().flatten().filter_map(|proposal| reviewer.experiment(proposal)).collect())
}

impl<'a> Reviewer<'a> {
    fn set(&self, path: &str, value: Json) -> Change<'a> {
        Change::Set(&self.workload.deployment, format!("spec.{path}"), value)
    }

    fn set_in_container(&self, path: &str, value: Json) -> Change<'a> {
        self.set(&format!("template.spec.containers.{}.{path}", self.workload.container), value)
    }

    /// Returns a probe of the port, since no manifest says which path would be right.
    fn new_probe(&self) -> Json {
        let port = self.workload.port.as_deref().unwrap_or(PORT);
        json!({ "tcpSocket": { "port": port.parse::<u16>().map_or(port.into(), Json::from) }, "periodSeconds": PROBE_PERIOD_S })
    }

    fn second_replica(&self) -> Option<Vec<Change<'a>>> {
        (self.replicas == 1 && !self.workload.is_stateful).then(|| match &self.workload.autoscaler {
            Some((id, is_capped)) => {
                let paths = std::iter::once("spec.minReplicas").chain(is_capped.then_some("spec.maxReplicas"));
                paths.map(|path| Change::Set(id, path.into(), 2.into())).collect()
            }
            None => vec![self.set("replicas", 2.into())],
        })
    }

    fn toleration(&self) -> Option<Proposal<'a>> {
        let change = match self.workload.toleration {
            Some(index) => self.set(&format!("template.spec.tolerations.{index}.tolerationSeconds"), TOLERATION_S.into()),
            None => self.set(
                &format!("template.spec.tolerations.{NEW_ITEM}"),
                json!({ "key": UNREACHABLE, "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": TOLERATION_S }),
            ),
        };
        let is_long = self.options.toleration_us.is_none_or(|us| us > TOLERATION_S * SECOND_US);
        (is_long && !self.workload.is_stateful).then(|| (DeploymentTopic::LongToleration, NODE_FAILURE, vec![change]))
    }

    fn startup_probe(&self) -> Option<Proposal<'a>> {
        let (probe, startup_us) =
            (self.options.startup_probe.or(self.options.liveness_probe)?, self.options.startup_us?);
        let threshold = |period_us| Json::from((2 * startup_us).div_ceil(period_us) + 1);
        let change = if self.options.startup_probe.is_some() {
            self.set_in_container("startupProbe.failureThreshold", threshold(probe.period_us))
        } else {
            let mut new = self.new_probe();
            new["failureThreshold"] = threshold(PROBE_PERIOD_S * SECOND_US);
            self.set_in_container("startupProbe", new)
        };
        let earliest_kill_us = probe.initial_delay_us + probe.period_us * u64::from(probe.failure_threshold - 1);
        (earliest_kill_us < startup_us).then(|| (DeploymentTopic::SlowStart, ROLLOUT, vec![change]))
    }

    /// Proposes what keeps requests away from pods that are starting or stopping.
    fn handover(&self) -> Option<Proposal<'a>> {
        let needs_probe = !self.workload.has_readiness && self.options.startup_probe.is_none();
        let (topic, mut changes) = match (needs_probe, self.workload.has_hook) {
            (false, true) => return None,
            (true, true) => (DeploymentTopic::NoReadiness, Vec::new()),
            (false, false) => (DeploymentTopic::NoPreStop, self.pre_stop()),
            (true, false) => (DeploymentTopic::NoReadinessOrPreStop, self.pre_stop()),
        };
        changes.extend(needs_probe.then(|| self.set_in_container("readinessProbe", self.new_probe())));
        Some((topic, ROLLOUT, changes))
    }

    fn pre_stop(&self) -> Vec<Change<'a>> {
        let grace_s = self.options.termination_grace_period_us / SECOND_US;
        let longer = self.set("template.spec.terminationGracePeriodSeconds", (grace_s + PRE_STOP_S).into());
        let hook = self.set_in_container("lifecycle.preStop.sleep.seconds", PRE_STOP_S.into());
        (grace_s <= PRE_STOP_S).then_some(longer).into_iter().chain([hook]).collect()
    }

    fn strategy(&self) -> Option<Proposal<'a>> {
        let limit = |key: &str, pods: u8| self.set(&format!("strategy.rollingUpdate.{key}"), pods.into());
        let has_surge = self.options.surge(self.replicas) > 0;
        let stops_all = match self.options.max_unavailable {
            PodCount::Pods(pods) => pods >= self.replicas,
            share @ PodCount::SharePermille(_) => {
                share == PodCount::SharePermille(1_000) || self.replicas == 1 && !has_surge
            }
        };
        let mut changes = if self.options.strategy == Strategy::Recreate {
            vec![self.set("strategy.type", "RollingUpdate".into())]
        } else if stops_all {
            std::iter::once(limit("maxUnavailable", 0)).chain((!has_surge).then(|| limit("maxSurge", 1))).collect()
        } else {
            let proposal = (DeploymentTopic::RolloutBlocked, ROLLOUT, vec![limit("maxUnavailable", 1)]);
            return self.options.pod_anti_affinity.map(|_| proposal);
        };
        // A rolling update waits for new pods only if a probe shows when they are ready.
        changes.extend(self.handover().into_iter().flat_map(|(.., changes)| changes));
        (!self.workload.is_stateful).then_some((DeploymentTopic::AllAtOnce, ROLLOUT, changes))
    }

    fn budget(&self) -> Option<Proposal<'a>> {
        let id = match &self.workload.budgets[..] {
            [] if self.replicas > 1 => {
                return Some((DeploymentTopic::NoBudget, DRAIN, vec![Change::Add(self.workload.new_budget.as_ref()?)]));
            }
            [id] => id,
            _ => return None,
        };
        let budget =
            self.options.disruption_budget.filter(|own| own.desired_healthy(self.replicas) >= self.replicas)?;
        let (replicas, mut changes) = self.second_replica().map_or((self.replicas, Vec::new()), |changes| (2, changes));
        if budget.desired_healthy(replicas) >= replicas {
            let (path, pods) = if budget.min_available.is_some() {
                ("spec.minAvailable", replicas - 1)
            } else {
                ("spec.maxUnavailable", 1)
            };
            changes.insert(0, Change::Set(id, path.into(), pods.into()));
        }
        Some((DeploymentTopic::DrainBlocked, DRAIN, changes))
    }

    /// Returns the drains of all other nodes but the last, each just after the one before would end without a budget.
    fn further_drains(&self) -> Vec<FollowUp> {
        let gap_s = (self.options.pre_stop_us.min(self.options.termination_grace_period_us) / SECOND_US) as u16 + 1;
        let drain =
            |node: u8| FollowUp::new(gap_s * u16::from(node), Action::Drain { on: Target::KubernetesNode(node) });
        (1..self.replicas.min(self.import.nodes.count as u8 - 1)).map(drain).collect()
    }

    /// Makes the changes in the files, and imports the result.
    fn experiment(&self, (topic, fault, changes): Proposal) -> Option<Experiment> {
        let mut before = self.import.inputs.files.to_vec();
        let mut after = before.clone();
        let apply = |change: &Change| match change {
            Change::Set(id, path, value) => edit::set(&mut after, id, path, value),
            Change::Add(resource) => edit::add(&mut after, &self.workload.deployment, resource),
        };
        let edits = changes.iter().map(apply).collect::<Option<_>>()?;
        let changed = deployment::import(&after, &self.import.options).ok()??;
        if changed.workload?.deployment != self.workload.deployment || changed.scenario == self.import.scenario {
            return None;
        }
        before.extend(after[before.len()..].iter().map(|new| File::new(&new.name, "")));
        Some(Experiment {
            topic: Topic::Deployment(topic),
            product: deployment::product(),
            edits,
            systems: [self.import.scenario.clone(), changed.scenario],
            fault,
            follow_ups: if topic == DeploymentTopic::NoBudget { self.further_drains() } else { Vec::new() },
            diff: diff::unified(&before, &after),
            command: None,
            assumptions: self.assumptions(topic, &changes),
        })
    }

    fn assumptions(&self, topic: DeploymentTopic, changes: &[Change]) -> Vec<Assumption> {
        use DeploymentTopic::{NoBudget, NoPreStop, NoReadiness, NoReadinessOrPreStop, RolloutBlocked, SlowStart};
        let Import { nodes, scenario, assumed, .. } = self.import;
        let startup = self.import.startup().filter(|startup| startup.is_assumed);
        let adds_probe =
            changes.iter().any(|change| matches!(change, Change::Set(_, path, _) if path.ends_with("Probe")));
        let zones = scenario.network.zones.len();
        let own = [
            (matches!(topic, NoBudget | RolloutBlocked) && nodes.source == CountSource::Assumed)
                .then_some(Assumption::Nodes(nodes.count)),
            (topic == RolloutBlocked && zones > 0).then_some(Assumption::Zones(zones)),
            startup
                .filter(|_| matches!(topic, NoReadiness | NoReadinessOrPreStop | SlowStart | NoBudget))
                .map(|startup| Assumption::Startup(startup.us)),
            matches!(topic, NoPreStop | NoReadinessOrPreStop).then_some(Assumption::StopsAtSigterm),
            (adds_probe && self.workload.port.is_none())
                .then(|| Assumption::Setting("containerPort".into(), PORT.into())),
        ];
        let variables =
            assumed.iter().filter(|row| matches!(row.reason, Reason::Variable(..) | Reason::VariableDefault(..)));
        own.into_iter()
            .flatten()
            .chain(variables.map(|row| Assumption::Setting(row.setting.clone(), row.value.clone())))
            .collect()
    }
}
