//! The scheduler: filters the nodes that can take a pod, and binds it to the one that spreads the pods best. It never moves a pod.

use ha_lab_sim::{MachineId, Outbox};

use super::{Cluster, ClusterNode, KubernetesConfig, Note, Pod, PodSpec, Topology, TopologySpread, Unschedulable};
use crate::ha::Ha;
use crate::ha::parts::tie::Tie;

/// Binds the pods that have no node. Among equally good nodes, one is drawn from `seed` (`selectHost`). Without a seed it is the
/// first, so that every run starts with the same placement.
pub(super) fn schedule(cluster: &mut Cluster, options: &KubernetesConfig, seed: Option<u64>, out: &mut Outbox<Ha>) {
    for index in 0..cluster.pods.len() {
        let Pod { spec, node: None, unschedulable, .. } = cluster.pods[index] else { continue };
        let choice = choose(cluster, options, spec, seed);
        match choice {
            Ok(node) => out.note(Note::Scheduled { pod: spec.machine, node }.into()),
            Err(why) if unschedulable != Some(why) => {
                out.note(Note::FailedScheduling { pod: spec.machine, why }.into());
            }
            Err(_) => {}
        }
        (cluster.pods[index].node, cluster.pods[index].unschedulable) = (choice.ok(), choice.err());
    }
}

fn choose(
    cluster: &Cluster,
    options: &KubernetesConfig,
    spec: PodSpec,
    seed: Option<u64>,
) -> Result<MachineId, Unschedulable> {
    // The default constraints spread each replica set on its own. Between equals, the emptier node wins.
    let crowding = |&node: &ClusterNode| {
        let siblings =
            |topology| cluster.count(|pod| pod.spec.version == spec.version && is_beside(cluster, pod, node, topology));
        let tie = seed.map(|seed| Tie::Scheduler.rank(seed, spec.uid, node.machine.number().into()));
        (siblings(Topology::Node) + siblings(Topology::Zone), cluster.pods_on(node.machine).count(), tie)
    };
    let best =
        cluster.nodes.iter().copied().filter(|node| obstacle(cluster, options, *node).is_none()).min_by_key(crowding);
    let last_filter = || cluster.nodes.iter().filter_map(|node| obstacle(cluster, options, *node)).max();
    best.map(|node| node.machine).ok_or_else(|| last_filter().unwrap_or(Unschedulable::NoNode))
}

/// Returns the first filter that rules a node out.
fn obstacle(cluster: &Cluster, options: &KubernetesConfig, node: ClusterNode) -> Option<Unschedulable> {
    let is_taken = |topology| cluster.pods.iter().any(|pod| is_beside(cluster, pod, node, topology));
    let is_skewed = |TopologySpread { topology, max_skew, honor_taints }| {
        let counts = |node: &ClusterNode| !honor_taints || node.is_ready && !node.is_cordoned;
        let is_counted = |pod: &Pod| pod.node.and_then(|own| cluster.node(own)).is_some_and(counts);
        let pods = |node| cluster.count(|pod| is_counted(pod) && is_beside(cluster, pod, node, topology));
        cluster.nodes.iter().filter(|other| counts(other)).any(|other| pods(node) >= pods(*other) + max_skew)
    };
    if !node.is_ready || node.is_cordoned {
        Some(Unschedulable::NoNode)
    } else if cluster.pods_on(node.machine).count() >= options.max_pods.into() {
        Some(Unschedulable::NoRoom)
    } else if options.deployment.topology_spread.is_some_and(is_skewed) {
        Some(Unschedulable::Spread)
    } else {
        options.deployment.pod_anti_affinity.is_some_and(is_taken).then_some(Unschedulable::AntiAffinity)
    }
}

/// Whether a pod is on a node, or in its zone.
fn is_beside(cluster: &Cluster, pod: &Pod, node: ClusterNode, topology: Topology) -> bool {
    match topology {
        Topology::Node => pod.node == Some(node.machine),
        Topology::Zone => pod.node.and_then(|own| cluster.node(own)).is_some_and(|own| own.zone == node.zone),
    }
}
