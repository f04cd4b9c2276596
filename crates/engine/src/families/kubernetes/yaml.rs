//! Kubernetes' own names and forms for its settings, and the keys of a Deployment under `app`.

use ha_lab_typed::Path;
use ha_lab_typed::yaml::{Entry, Node};
use serde_json::{Value, json};

use crate::scenario::yaml::compile::Compiler;
use crate::scenario::yaml::machines::normalized;
use crate::scenario::yaml::mistake::{MistakeKind, summary};
use crate::scenario::yaml::schema::{Names, names_in};
use crate::scenario::yaml::values::field_named;

pub(crate) const DEPLOYMENT: &str = "service.kubernetes.deployment";
/// The variants of a number or a percentage of pods.
pub(crate) const POD_COUNT: Names = &["pods", "share_permille"];
/// The default length of a run, which covers the replacement of a dead node's pods.
pub(crate) const UNTIL_US: u64 = 480_000_000;

/// Each name with its field or variant. A field is written with its first name.
const NAMES: &[(&str, &str)] = &[
    ("maxPods", "max_pods"),
    ("podsPerNode", "max_pods"),
    ("node-monitor-grace-period", "node_monitor_grace_period_us"),
    ("node-monitor-period", "node_monitor_period_us"),
    ("nodeLeaseDurationSeconds", "node_lease_duration_us"),
    ("node-eviction-rate", "node_eviction_rate_milli"),
    ("unhealthy-zone-threshold", "unhealthy_zone_threshold_milli"),
    ("endpointDelay", "endpoint_delay_us"),
    ("startup", "startup_us"),
    ("startupTime", "startup_us"),
    ("startupProbe", "startup_probe"),
    ("readinessProbe", "readiness_probe"),
    ("livenessProbe", "liveness_probe"),
    ("RollingUpdate", "rolling_update"),
    ("Recreate", "recreate"),
    ("maxSurge", "max_surge"),
    ("maxUnavailable", "max_unavailable"),
    ("minReadySeconds", "min_ready_us"),
    ("progressDeadlineSeconds", "progress_deadline_us"),
    ("preStop", "pre_stop_us"),
    ("shutdownDelay", "shutdown_delay_us"),
    ("terminationGracePeriodSeconds", "termination_grace_period_us"),
    ("tolerationSeconds", "toleration_us"),
    ("podAntiAffinity", "pod_anti_affinity"),
    ("antiAffinity", "pod_anti_affinity"),
    ("topologySpread", "topology_spread"),
    ("topologyKey", "topology"),
    ("maxSkew", "max_skew"),
    ("honorTaints", "honor_taints"),
    ("podDisruptionBudget", "disruption_budget"),
    ("disruptionBudget", "disruption_budget"),
    ("pdb", "disruption_budget"),
    ("minAvailable", "min_available"),
    ("alwaysEvictUnhealthy", "always_evict_unhealthy"),
    ("initialDelaySeconds", "initial_delay_us"),
    ("periodSeconds", "period_us"),
    ("timeoutSeconds", "timeout_us"),
    ("failureThreshold", "failure_threshold"),
    ("successThreshold", "success_threshold"),
    ("dependsOn", "depends_on"),
];

/// Returns the field that has this name in Kubernetes.
pub(crate) fn field_called(key: &str, fields: Names) -> Option<&'static str> {
    NAMES
        .iter()
        .find(|(name, field)| fields.contains(field) && normalized(name) == normalized(key))
        .map(|(_, field)| *field)
}

/// Returns Kubernetes' name for a field or variant of the object at `path`, if that is a part of the cluster.
pub(crate) fn name_of(path: &Path, field: &str) -> Option<&'static str> {
    let (name, _) = NAMES.iter().find(|(_, known)| *known == field)?;
    path.to_string().starts_with("service.kubernetes").then_some(name)
}

/// Whether a key takes a bare number of seconds.
pub(crate) fn is_in_seconds(key: &str) -> bool {
    key.to_lowercase().ends_with("seconds")
}

/// Returns the Deployment's field for a key under `app`.
pub(crate) fn deployment_field(key: &str) -> Option<Path> {
    let path = Path::of(DEPLOYMENT);
    match field_called(key, &["min_available"]) {
        Some(field) => Some(path.key("disruption_budget").key(field)),
        None => Some(path.key(field_named(key, names_in(&path))?)),
    }
}

/// Returns the entries of a Deployment, with those that a manifest nests in `strategy` beside the others.
pub(crate) fn flattened(entries: &[Entry]) -> Vec<Entry> {
    let flatten = |entry: &Entry| match (normalized(&entry.key).as_str(), entry.value.entries()) {
        ("strategy" | "rollingupdate", Some(inner)) => flattened(inner),
        ("type", None) => {
            let mut strategy = entry.clone();
            strategy.key = "strategy".into();
            vec![strategy]
        }
        _ => vec![entry.clone()],
    };
    entries.iter().flat_map(flatten).collect()
}

impl Compiler {
    /// Reads `2` or `25%`.
    pub(crate) fn pod_count(&mut self, key: &str, node: &Node, path: &Path) -> Option<Value> {
        let variant = POD_COUNT[usize::from(summary(node).ends_with(['%', '％']))];
        Some(json!({ variant: self.value(key, node, &path.key(variant))? }))
    }
}

impl MistakeKind {
    pub(crate) fn needs_kubernetes(key: &str) -> Self {
        Self::Needs(key.to_owned(), "kubernetes: {nodes: 3}")
    }
}
