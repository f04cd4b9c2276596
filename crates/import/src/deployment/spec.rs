//! Reads one Deployment into the model's options, and keeps what the review needs to change its manifests.

use ha_lab_systems::ha::kubernetes::{Deployment, PodCount, Strategy};
use ha_lab_systems::ha::limits::APPS;
use serde_json::{Value as Json, json};

use super::edit::to_json;
use super::record::{DAY_S, HOUR_S, Record, invalid};
use super::{DeploymentNote, DeploymentProblem, container, fields, product, scheduling};
use crate::resource::{Field, Resource, ResourceId};

use crate::{Choice, Defect, ImportError};

/// The keys of a volume that keeps no data.
const EPHEMERAL: [&str; 8] =
    ["name", "configMap", "secret", "emptyDir", "projected", "downwardAPI", "ephemeral", "image"];
/// Parts of the names of labels and annotations that add a container.
const INJECTORS: [&str; 4] = ["istio.io/inject", "linkerd.io/inject", "-inject", "dapr.io/enabled"];

/// A Deployment that has been read.
pub(super) struct Spec {
    pub replicas: u8,
    pub options: Deployment,
    pub containers: Choice,
    pub has_service: bool,
    pub defects: Vec<Defect>,
    pub record: Record,
    pub workload: Workload,
}

/// Where a Deployment's settings are, and what limits the changes to them.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Workload {
    /// The name by which it is picked.
    pub name: String,
    pub deployment: ResourceId,
    pub budgets: Vec<ResourceId>,
    /// The autoscaler, and whether its `maxReplicas` is 1.
    pub autoscaler: Option<(ResourceId, bool)>,
    pub container: usize,
    /// The index of the toleration that has `tolerationSeconds` for an unreachable node.
    pub toleration: Option<usize>,
    pub port: Option<String>,
    /// Whether any container has a readiness probe, or the pod a readiness gate.
    pub has_readiness: bool,
    pub has_hook: bool,
    pub is_stateful: bool,
    /// A budget for the pods that allows one eviction at a time.
    pub new_budget: Option<Json>,
}

pub(super) fn read(
    name: String,
    deployment: &Resource,
    all: &[Resource],
    pick: &[String],
) -> Result<Spec, ImportError> {
    let (root, mut record) = (deployment.root(), Record::default());
    let containers = root.items("spec.template.spec.containers");
    let pod = root.get("spec.template.spec").filter(|_| containers.iter().any(|each| each.get("image").is_some()));
    let has_labels = root.stated("spec.selector").or(root.stated("spec.template.metadata.labels")).is_some();
    let pod = pod.filter(|_| has_labels).ok_or_else(|| DeploymentProblem::Incomplete.at(root.place()))?;
    record.outline(deployment, pod)?;
    let related = record.related(deployment, all);
    let names: Vec<String> = containers.iter().map(|each| format!("container/{}", each.text("name"))).collect();
    let picked = names.iter().position(|name| pick.contains(name));
    let chosen = picked.unwrap_or_else(|| container::main_index(&containers, &related.services));
    let (main, autoscaler) = (containers[chosen], related.autoscalers.first().copied());

    let mut options = Deployment::default();
    record.strategy(root, &mut options)?;
    let replicas = record.replicas(root, autoscaler, &options)?;
    options.min_ready_us = record.seconds("minReadySeconds", root.get("spec.minReadySeconds"), 0, HOUR_S)?;
    let deadline = root.get("spec.progressDeadlineSeconds").filter(|seconds| seconds.value() != "0");
    let deadline_us = record.seconds("progressDeadlineSeconds", deadline, options.deadline_us(), DAY_S)?;
    options.progress_deadline_us = Some(deadline_us).filter(|us| *us != options.deadline_us());
    record.containers(&containers, chosen)?;
    options.startup_probe = record.probe(main, "startupProbe")?;
    options.readiness_probe = record.probe(main, "readinessProbe")?;
    options.liveness_probe = record.probe(main, "livenessProbe")?;
    options.pre_stop_us = record.pre_stop(main)?;
    let grace = "terminationGracePeriodSeconds";
    options.termination_grace_period_us =
        record.seconds(grace, pod.get(grace), options.termination_grace_period_us, DAY_S)?;
    options.toleration_us = record.toleration(pod)?;
    options.pod_anti_affinity = record.anti_affinity(deployment, pod)?.or(record.host_port(pod));
    options.topology_spread = record.spread(deployment, pod)?;
    options.disruption_budget = record.budget(&related.budgets)?;
    record.services(&related.services)?;

    let workload = Workload {
        name,
        deployment: deployment.id.clone(),
        budgets: related.budgets.iter().map(|budget| budget.id.clone()).collect(),
        autoscaler: autoscaler.map(|own| (own.id.clone(), own.root().text("spec.maxReplicas") == "1")),
        container: chosen,
        toleration: scheduling::toleration_index(pod)
            .filter(|at| pod.items("tolerations")[*at].get("tolerationSeconds").is_some()),
        port: container::port(main, &related.services),
        has_readiness: pod.stated("readinessGates").is_some()
            || containers.iter().any(|each| each.stated("readinessProbe").is_some()),
        has_hook: main.stated("lifecycle.preStop").is_some(),
        is_stateful: record.storage(pod, &containers),
        new_budget: new_budget(deployment),
    };
    let containers = Choice { product: product(), names, chosen };
    let defects = super::validation::defects(deployment, &related);
    Ok(Spec { defects, replicas, options, containers, has_service: !related.services.is_empty(), record, workload })
}

fn new_budget(deployment: &Resource) -> Option<Json> {
    let root = deployment.root();
    let by_labels = || Some(json!({ "matchLabels": to_json(root.stated("spec.template.metadata.labels")?.node) }));
    let selector = root.stated("spec.selector").map(|own| to_json(own.node)).or_else(by_labels)?;
    let mut metadata = json!({ "name": deployment.name() });
    if let Some(namespace) = root.stated("metadata.namespace") {
        metadata["namespace"] = namespace.value().into();
    }
    let spec = json!({ "maxUnavailable": 1, "selector": selector });
    Some(json!({ "apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": metadata, "spec": spec }))
}

impl Record {
    /// Checks the fields from the resource down to the pod.
    fn outline(&mut self, deployment: &Resource, pod: Field) -> Result<(), ImportError> {
        let root = deployment.root();
        self.used("Deployment", deployment.name(), root);
        if let Some(version) = root.get("apiVersion").filter(|version| version.value() != "apps/v1") {
            self.note(DeploymentNote::OldApi(version.place()));
        }

        let metadata = root.get("spec.template.metadata").into_iter().flat_map(Field::entries);
        for (key, field) in metadata.flat_map(|(_, mapping)| mapping.entries()) {
            if INJECTORS.iter().any(|end| key.ends_with(end)) && !matches!(field.value(), "false" | "disabled") {
                self.unmodelled(key, field);
            }
        }
        self.check("Deployment", Some(root), &fields::RESOURCE)?;
        self.check("spec", root.get("spec"), &fields::DEPLOYMENT)?;
        self.check("template", root.get("spec.template"), &fields::TEMPLATE)?;
        self.check("pod", Some(pod), &fields::POD)
    }

    fn strategy(&mut self, root: Field, options: &mut Deployment) -> Result<(), ImportError> {
        let (kind, rolling) = (root.stated("spec.strategy.type"), root.stated("spec.strategy.rollingUpdate"));
        self.check("strategy", root.get("spec.strategy"), &fields::STRATEGY)?;
        self.check("rollingUpdate", rolling, &fields::ROLLING_UPDATE)?;
        match self.text("strategy", kind, "RollingUpdate", "").to_lowercase().as_str() {
            "recreate" => options.strategy = Strategy::Recreate,
            "rollingupdate" => {
                for (key, count) in
                    [("maxSurge", &mut options.max_surge), ("maxUnavailable", &mut options.max_unavailable)]
                {
                    *count = self.pods(key, rolling.and_then(|rolling| rolling.get(key)), "25%")?;
                }
                if options.max_surge.is_zero() && options.max_unavailable.is_zero() {
                    options.max_unavailable = PodCount::Pods(1);
                }
            }
            _ => return Err(invalid("strategy.type", kind.unwrap_or(root))),
        }
        Ok(())
    }

    fn replicas(
        &mut self,
        root: Field,
        autoscaler: Option<&Resource>,
        options: &Deployment,
    ) -> Result<u8, ImportError> {
        let mut field = root.get("spec.replicas");
        if let Some(autoscaler) = autoscaler.map(Resource::root) {
            self.note(DeploymentNote::Autoscaler(autoscaler.place()));
            self.unmodelled("HorizontalPodAutoscaler", autoscaler);
            field = autoscaler.get("spec.minReplicas");
        }
        let replicas = self.number("replicas", field, 1, u32::MAX.into(), "")?;
        let surge = match (options.strategy, options.max_surge) {
            (Strategy::RollingUpdate, PodCount::Pods(pods)) => pods.into(),
            (Strategy::RollingUpdate, PodCount::SharePermille(share)) => (replicas * u64::from(share)).div_ceil(1_000),
            _ => 0,
        };
        let place = field.unwrap_or(root).place();
        match replicas {
            0 => Err(DeploymentProblem::ScaledToZero.at(place)),
            _ if replicas + surge > APPS as u64 => Err(DeploymentProblem::TooManyPods(replicas, surge).at(place)),
            _ => Ok(replicas as u8),
        }
    }

    /// Lists the volumes that outlive a pod, and returns whether the pods seem to store data.
    fn storage(&mut self, pod: Field, containers: &[Field]) -> bool {
        let mut sign = containers.iter().find(|each| container::keeps_data(**each)).and_then(|each| each.get("image"));
        for (key, field) in
            pod.items("volumes").into_iter().flat_map(Field::entries).filter(|(key, _)| !EPHEMERAL.contains(key))
        {
            self.unmodelled(&format!("volumes.{key}"), field);
            let is_system =
                ["/etc/", "/usr/", "/var/log", "/var/run/"].iter().any(|path| field.text("path").starts_with(path));
            sign = sign.or((!is_system && field.text("readOnly") != "true").then_some(field));
        }
        if let Some(sign) = sign {
            self.note(DeploymentNote::Stateful(sign.place()));
        }
        sign.is_some()
    }
}
