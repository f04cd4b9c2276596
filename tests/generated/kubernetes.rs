//! The settings and events from which services on Kubernetes are generated.
//!
//! Most times are shorter than Kubernetes' defaults, so that a dead node's pods are replaced within half a minute.

use std::collections::{BTreeMap, BTreeSet};

use ha_lab_engine::scenario::to_value;
use serde_json::Value;

use crate::generator::{FIRST_KUBERNETES_SEED, generate_healthy};
use crate::options::Choice;

/// The cluster and its Deployment. The replicas are the app servers.
pub const CLUSTER: &[Choice] = &[
    (100, "kubernetes/nodes", "1 | 2 | 3 | 3 | 4"),
    (100, "kubernetes/nodeLeaseDurationSeconds", "2 | 4"),
    (85, "kubernetes/node-monitor-grace-period", "3s | 6s"),
    (80, "kubernetes/node-monitor-period", "500ms | 1s"),
    (20, "kubernetes/maxPods", "1 | 2"),
    (30, "kubernetes/node-eviction-rate", "0 | 1 | 10"),
    (15, "kubernetes/unhealthy-zone-threshold", "0.3 | 1"),
    (40, "kubernetes/endpointDelay", "0s | 200ms | 3s"),
    (50, "app/startup", "0s | 500ms | 4s"),
    (20, "app/startupProbe", "{periodSeconds: 1, failureThreshold: 10} | {periodSeconds: 1, dependsOn: port}"),
    (
        65,
        "app/readinessProbe",
        "on | {periodSeconds: 1} | {periodSeconds: 1, failureThreshold: 1, successThreshold: 2} | \
         {periodSeconds: 2, dependsOn: port} | {periodSeconds: 1, dependsOn: load} | {periodSeconds: 1, dependsOn: database}",
    ),
    (
        40,
        "app/livenessProbe",
        "{periodSeconds: 1} | {initialDelaySeconds: 5, periodSeconds: 2, timeoutSeconds: 2} | \
         {periodSeconds: 1, dependsOn: load} | {periodSeconds: 1, dependsOn: database}",
    ),
    (15, "app/strategy", "Recreate"),
    (35, "app/maxSurge", "0 | 2 | 100%"),
    (35, "app/maxUnavailable", "0 | 1 | 50%"),
    (20, "app/minReadySeconds", "2"),
    (35, "app/preStop", "500ms | 4s"),
    (20, "app/shutdownDelay", "2s"),
    (60, "app/terminationGracePeriodSeconds", "0 | 3"),
    (90, "app/tolerationSeconds", "0 | 2 | 5 | off"),
    (15, "app/podAntiAffinity", "node | zone"),
    (20, "app/topologySpread", "on | {topologyKey: zone} | {maxSkew: 2}"),
    (
        35,
        "app/pdb",
        "on | {minAvailable: 2} | {minAvailable: 100%} | {maxUnavailable: 50%, alwaysEvictUnhealthy: true}",
    ),
];

/// Options that are drawn last, with random numbers of their own, so that the seeds that tests name keep their other settings.
pub const ROLLOUTS_AND_TAINTS: &[Choice] =
    &[(20, "app/progressDeadlineSeconds", "10"), (10, "app/topologySpread", "{honorTaints: true}")];

/// The events, as in [`crate::options::EVENTS`]. `HOST` becomes the name of a Kubernetes node, and `POD` that of a pod.
pub const EVENTS: &[&str] = &[
    "kill HOST FOR",
    "kill HOST FOR",
    "kill HOST HOST FOR",
    "stop HOST FOR",
    "stop kubelet on HOST FOR",
    "freeze HOST FOR",
    "isolate HOST FOR",
    "partition HOST | control-plane FOR",
    "cut HOST control-plane FOR",
    "kill control-plane FOR",
    "freeze control-plane FOR",
    "isolate control-plane FOR",
    "kill POD",
    "freeze POD FOR",
    "delete POD",
    "rollout",
    "rollout",
    "rollout crashing",
    "rollout failing",
    "rollout undo",
    "drain HOST FOR",
    "drain HOST FOR",
    "cordon HOST FOR",
    "uncordon HOST",
    "scale app to 1",
    "scale app to 5",
    "fail ZONE FOR",
    "drain ZONE FOR",
];

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_option_of_kubernetes_is_generated() {
    fn collect(object: &Value, values: &mut BTreeMap<String, BTreeSet<String>>) {
        for (key, value) in object.as_object().into_iter().flatten() {
            values.entry(key.clone()).or_default().insert(value.to_string());
            collect(value, values);
        }
    }
    let (mut values, mut kinds) = (BTreeMap::new(), BTreeSet::new());
    for seed in (FIRST_KUBERNETES_SEED..).take(60) {
        let scenario = generate_healthy(seed).scenario().unwrap();
        collect(&to_value(scenario.kubernetes().expect("it runs on Kubernetes")), &mut values);
        kinds.insert((scenario.shape().stores_data, scenario.network.zones.is_empty()));
    }
    values.retain(|_, values| values.len() == 1);
    assert!(values.is_empty(), "these options never change: {values:?}");
    assert_eq!(kinds.len(), 4, "with and without a database and zones");
}
