//! The node lifecycle and taint eviction controllers: from a missed Lease to the eviction of a node's pods.
//!
//! Their timers are in memory, so both waits start again when the control plane restarts.

use ha_lab_sim::{LocalTime, MachineId, Micros, Outbox};

use super::{Cluster, KubernetesConfig, Note, Timer, set_timer};
use crate::ha::Ha;
use crate::ha::parts::tie::Tie;
use crate::sort;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct NodeLifecycle {
    /// For each node, the check that last saw a new Lease. `None` if the next check will see one.
    seen: Vec<Option<LocalTime>>,
    zones: Vec<Zone>,
    /// Whether no node was ready at the last check. The fault is then more likely the control plane's, so evictions pause.
    is_fully_disrupted: bool,
}

/// A zone's rate limit on taints.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Zone {
    index: Option<u8>,
    /// The indexes of the nodes that wait for their taint, in the order in which they failed.
    queue: Vec<usize>,
    /// When the next node may be tainted. `None` while the rate is zero.
    next_taint: Option<LocalTime>,
}

impl NodeLifecycle {
    pub fn new(cluster: &Cluster) -> Self {
        let zone = |index| Zone { index, queue: Vec::new(), next_taint: Some(LocalTime::default()) };
        Self {
            seen: vec![None; cluster.nodes.len()],
            zones: sort::distinct(cluster.nodes.iter().map(|node| node.zone)).into_iter().map(zone).collect(),
            is_fully_disrupted: false,
        }
    }

    pub fn seen(&self, index: usize) -> Option<LocalTime> {
        self.seen[index]
    }

    pub fn is_paused(&self, zone: Option<u8>) -> bool {
        self.zones.iter().any(|known| known.index == zone && known.next_taint.is_none())
    }

    /// Records that a node has renewed its Lease and posted its status.
    pub(crate) fn renewed(&mut self, cluster: &mut Cluster, machine: MachineId, out: &mut Outbox<Ha>) {
        for (node, seen) in cluster.nodes.iter_mut().zip(&mut self.seen).filter(|(node, _)| node.machine == machine) {
            *seen = None;
            if !std::mem::replace(&mut node.is_ready, true) {
                out.note(Note::NodeReady { node: machine }.into());
            }
        }
    }

    /// Checks every node's Lease (`monitorNodeHealth`).
    pub fn monitor(
        &mut self,
        now: LocalTime,
        cluster: &mut Cluster,
        options: &KubernetesConfig,
        seed: u64,
        out: &mut Outbox<Ha>,
    ) {
        for (node, seen) in cluster.nodes.iter_mut().zip(&mut self.seen) {
            if now.since(*seen.get_or_insert(now)) >= options.node_monitor_grace_period_us
                && std::mem::take(&mut node.is_ready)
            {
                out.note(Note::NodeNotReady { node: node.machine }.into());
                for pod in cluster.pods.iter_mut().filter(|pod| pod.node == Some(node.machine)) {
                    pod.set_ready(now, false, out);
                }
            }
        }
        let was_fully_disrupted =
            std::mem::replace(&mut self.is_fully_disrupted, cluster.nodes.iter().all(|node| !node.is_ready));
        let clears_taints = self.is_fully_disrupted && !was_fully_disrupted;
        self.zones.iter_mut().for_each(|zone| zone.queue_failed(cluster, seed));
        for node in cluster.nodes.iter_mut().filter(|node| node.is_tainted && (node.is_ready || clears_taints)) {
            node.is_tainted = false;
            out.note(Note::Tainted { node: node.machine, on: false }.into());
            out.cancel_timer(Timer::Toleration(node.machine).into());
        }
        for zone in &mut self.zones {
            // The check that pauses evictions still taints one node, as it did in every recorded run.
            zone.taint_next(now, cluster, options, out);
            zone.set_rate(now, cluster, options, self.is_fully_disrupted);
        }
        self.taint(now, cluster, options, out);
    }

    /// Taints the next node of each zone whose rate limit allows it.
    pub(crate) fn taint(
        &mut self,
        now: LocalTime,
        cluster: &mut Cluster,
        options: &KubernetesConfig,
        out: &mut Outbox<Ha>,
    ) {
        for zone in &mut self.zones {
            zone.taint_next(now, cluster, options, out);
        }
        if let Some(next) =
            self.zones.iter().filter(|zone| !zone.queue.is_empty()).filter_map(|zone| zone.next_taint).min()
        {
            set_timer(out, Timer::Taint, next.since(now));
        }
    }
}

impl Zone {
    /// Queues the nodes that this check has found, in a random order.
    fn queue_failed(&mut self, cluster: &Cluster, seed: u64) {
        let earlier = self.queue.len();
        for (index, node) in cluster.nodes.iter().enumerate().filter(|(_, node)| node.zone == self.index) {
            if !node.is_ready && !node.is_tainted && !self.queue.contains(&index) {
                self.queue.push(index);
            }
        }
        sort::by_key(&mut self.queue[earlier..], |index| Tie::NodeList.rank(seed, 0, *index as u32));
    }

    fn taint_next(&mut self, now: LocalTime, cluster: &mut Cluster, options: &KubernetesConfig, out: &mut Outbox<Ha>) {
        self.queue.retain(|index| !cluster.nodes[*index].is_ready);
        if !self.queue.is_empty() && self.next_taint.is_some_and(|at| at <= now) {
            let node = &mut cluster.nodes[self.queue.remove(0)];
            node.is_tainted = true;
            out.note(Note::Tainted { node: node.machine, on: true }.into());
            start_toleration(node.machine, options, out);
            self.next_taint = taint_interval_us(options).map(|us| now.after(us));
        }
    }

    /// Sets the zone's rate. Up to 50 nodes, an unhealthy zone's rate is zero (`handleDisruption`).
    fn set_rate(&mut self, now: LocalTime, cluster: &Cluster, options: &KubernetesConfig, is_fully_disrupted: bool) {
        let nodes = || cluster.nodes.iter().filter(|node| node.zone == self.index);
        let (all, failed) = (nodes().count() as u32, nodes().filter(|node| !node.is_ready).count() as u32);
        let is_unhealthy = (3..all).contains(&failed) && failed * 1_000 >= all * options.unhealthy_zone_threshold_milli;
        let interval_us = taint_interval_us(options).filter(|_| !is_unhealthy && !is_fully_disrupted);
        // After a pause, the limiter starts without a token.
        self.next_taint = interval_us.map(|us| self.next_taint.unwrap_or(now.after(us)));
    }
}

fn taint_interval_us(options: &KubernetesConfig) -> Option<Micros> {
    1_000_000_000_u64.checked_div(options.node_eviction_rate_milli.into())
}

pub(super) fn start_toleration(node: MachineId, options: &KubernetesConfig, out: &mut Outbox<Ha>) {
    if let Some(toleration_us) = options.deployment.toleration_us {
        set_timer(out, Timer::Toleration(node), toleration_us);
    }
}

/// Deletes the pods of a node whose taint they no longer tolerate. No disruption budget applies.
pub(super) fn evict(cluster: &mut Cluster, node: MachineId, out: &mut Outbox<Ha>) {
    for pod in cluster.pods.iter_mut().filter(|pod| pod.node == Some(node) && !pod.is_terminating) {
        pod.is_terminating = true;
        out.note(Note::TaintEviction { pod: pod.spec.machine, node }.into());
    }
}
