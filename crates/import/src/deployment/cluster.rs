//! Puts a Deployment on a cluster. Manifests don't describe one, so it comes from the user's answers and from defaults.

use ha_lab_engine::scenario::{self, Scenario, Target};
use ha_lab_sim::Micros;
use ha_lab_systems::ha::kubernetes::{Cluster, Topology};
use ha_lab_systems::ha::limits::KUBERNETES_NODES;

use super::record::time_text;
use super::spec::Spec;
use super::{DeploymentNote, SECOND_US, product};
use crate::{CountSource, ImportError, NodeCount, Options, Problem, Reason};

const NODES: usize = 3;
const ZONES: usize = 3;
const STARTUP_US: Micros = 5 * SECOND_US;

pub(super) fn nodes(spec: &Spec, options: &Options) -> Result<NodeCount, ImportError> {
    // Without a spare node, the assumption alone would block a rollout.
    let needed = if spec.options.pod_anti_affinity == Some(Topology::Node) { spec.replicas + 1 } else { 0 };
    let (count, source) = match options.nodes {
        Some(count) => (count, CountSource::User),
        None => (usize::from(needed).clamp(NODES, KUBERNETES_NODES), CountSource::Assumed),
    };
    let range = 1..=KUBERNETES_NODES;
    if !range.contains(&count) {
        return Err(Problem::Count(product(), count, range).into());
    }
    Ok(NodeCount { product: product(), count, range, source })
}

pub(super) fn scenario(spec: &mut Spec, nodes: &NodeCount, options: &Options) -> Result<Scenario, ImportError> {
    let Spec { replicas, options: deployment, record, .. } = spec;
    let mut lines = vec![format!("title: Kubernetes\nkubernetes: {}\napp: {{replicas: 1}}", nodes.count)];
    let topologies = [deployment.pod_anti_affinity, deployment.topology_spread.map(|spread| spread.topology)];
    if topologies.contains(&Some(Topology::Zone)) && nodes.count > 1 {
        let zones = nodes.count.min(ZONES);
        lines.push(format!("zones: {zones}"));
        record.note(DeploymentNote::Zones(zones));
    }
    let mut scenario = scenario::read(&lines.join("\n")).map_err(Problem::Scenario)?;
    let service = scenario.service.as_mut().expect("the text has an app");
    let cluster = service.kubernetes.as_mut().expect("the text has a cluster");
    deployment.startup_us = Some(options.startup_us.unwrap_or(STARTUP_US));
    (service.app.nodes, cluster.deployment) = (*replicas, *deployment);
    let defaults = [
        ("shutdownDelay", deployment.shutdown_delay_us),
        ("endpointDelay", cluster.endpoint_delay_us),
        ("node-monitor-grace-period", cluster.node_monitor_grace_period_us),
        ("node-monitor-period", cluster.node_monitor_period_us),
        ("nodeLeaseDurationSeconds", cluster.node_lease_duration_us),
    ];
    for (setting, us) in options.startup_us.is_none().then_some(("startup", STARTUP_US)).into_iter().chain(defaults) {
        record.assume(setting, &time_text(us), Reason::NotSet);
    }
    if nodes.source == CountSource::Assumed {
        scenario.machines.assumed = (1..nodes.count as u8).map(Target::KubernetesNode).collect();
    }
    // Reading it again checks the values.
    let scenario = scenario::read(&scenario.to_json()).map_err(Problem::Scenario)?;
    let pending = Cluster::initial(&scenario.config(scenario.seed)).count(|pod| pod.node.is_none());
    if pending > 0 {
        record.note(DeploymentNote::Pending(pending));
    }
    Ok(scenario)
}
