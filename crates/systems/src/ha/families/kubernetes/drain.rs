//! Cordoning and draining nodes as `kubectl` does, and the disruption budget that the eviction API checks.

use ha_lab_sim::{MachineId, Micros, Outbox};

use super::{Cluster, DisruptionBudget, Note, Pod, Timer, set_timer};
use crate::ha::Ha;

/// The interval at which `kubectl drain` retries a refused eviction.
const RETRY_US: Micros = 5_000_000;

/// Cordons a node, or uncordons it, which also ends its drain.
pub(super) fn cordon(cluster: &mut Cluster, machine: MachineId, on: bool, out: &mut Outbox<Ha>) {
    for node in cluster.nodes.iter_mut().filter(|node| node.machine == machine && node.is_cordoned != on) {
        (node.is_cordoned, node.is_draining) = (on, false);
        out.note(Note::Cordoned { node: machine, on }.into());
        out.cancel_timer(Timer::Drain(machine).into());
    }
}

/// Cordons a node, and evicts those of its pods that the budget allows.
pub(super) fn drain(cluster: &mut Cluster, budget: Option<DisruptionBudget>, node: MachineId, out: &mut Outbox<Ha>) {
    cordon(cluster, node, true, out);
    cluster.nodes.iter_mut().for_each(|other| other.is_draining |= other.machine == node);
    for pod in cluster.pods_on(node).filter(|pod| !pod.is_terminating).copied().collect::<Vec<_>>() {
        if budget.is_none_or(|budget| cluster.may_evict(budget, &pod)) {
            out.note(Note::Evicted { pod: pod.spec.machine, node }.into());
            cluster.delete(pod.spec.machine);
        } else {
            out.note(Note::EvictionRefused { pod: pod.spec.machine, node }.into());
            set_timer(out, Timer::Drain(node), RETRY_US);
        }
    }
}

/// Ends the drains of the nodes that are empty.
pub(super) fn finish(cluster: &mut Cluster, out: &mut Outbox<Ha>) {
    for node in &mut cluster.nodes {
        if node.is_draining && cluster.pods.iter().all(|pod| pod.node != Some(node.machine)) {
            node.is_draining = false;
            out.note(Note::Drained { node: node.machine }.into());
            out.cancel_timer(Timer::Drain(node.machine).into());
        }
    }
}

impl Cluster {
    /// Whether a budget allows the eviction of a pod.
    pub fn may_evict(&self, budget: DisruptionBudget, pod: &Pod) -> bool {
        let (healthy, desired) = (self.count(Pod::is_healthy), budget.desired_healthy(self.replicas));
        let is_harmless = !pod.is_healthy() && (budget.always_evict_unhealthy || healthy >= desired && desired > 0);
        !pod.has_started || is_harmless || healthy > desired
    }
}
