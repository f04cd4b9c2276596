//! What the control plane is waiting for before it removes an endpoint, or has a new one.

use ha_lab_sim::MachineId;

use super::ControlPlane;
use crate::ha::kubernetes::kubelet::HEARTBEAT_TIMEOUT_US;
use crate::ha::kubernetes::{ClusterNode, Pod, Timer, options};
use crate::ha::wait::{Goal, Query, Rule, Timeout, Wait};

impl ControlPlane {
    pub(super) fn wait_for_goal(&self, query: Query<'_>) -> Wait {
        let endpoints = self.cluster.endpoints(&self.config);
        let decided = match query.goal {
            Goal::Delist(pod) => {
                endpoints.iter().find(|endpoint| endpoint.pod == pod).map_or(Wait::NOTHING, |endpoint| {
                    Wait::any([Wait::Answer(endpoint.node, query.goal), self.wait_for_not_ready(endpoint.node, query)])
                })
            }
            Goal::List => Wait::any(self.cluster.pods.iter().map(|pod| self.wait_for_pod(pod, query))),
            _ => return Wait::NOTHING,
        };
        Wait::each([decided, Wait::Disk])
    }

    fn wait_for_not_ready(&self, node: MachineId, query: Query<'_>) -> Wait {
        let next_check = query.now.after(query.left_us(Timer::Monitor.into()));
        let index = self.cluster.nodes.iter().position(|known| known.machine == node && known.is_ready);
        index.map_or(Wait::NEVER, |index| {
            let grace = Wait::Timer(Timeout::NodeGrace, self.not_ready_at(index, next_check).since(query.now));
            Wait::each([Wait::Answer(node, Goal::Reply).fails(), grace])
        })
    }

    /// Returns the wait for a node that is `NotReady` to renew its Lease. A renewal that was lost has to time out first.
    fn wait_for_lease(&self, node: MachineId) -> Wait {
        let renewal_us = options(&self.config).lease_renewal_us() + HEARTBEAT_TIMEOUT_US;
        Wait::each([Wait::Answer(node, Goal::Reply), Wait::Timer(Timeout::Reconnection, renewal_us)])
    }

    /// Returns what has to happen before a pod or its replacement is ready.
    fn wait_for_pod(&self, pod: &Pod, query: Query<'_>) -> Wait {
        let machine = pod.spec.machine;
        match pod.node.and_then(|node| self.cluster.node(node)) {
            None => {
                let failed = self.cluster.nodes.iter().filter(|node| !node.is_ready && !node.is_cordoned);
                let returns = failed.map(|node| self.wait_for_lease(node.machine));
                let cordoned = self.cluster.nodes.iter().filter(|node| node.is_cordoned);
                let cordoned = cordoned.map(|node| Wait::Refusal(node.machine, Rule::Cordoned));
                Wait::any(returns.chain([Wait::Refusal(machine, Rule::Unschedulable)]).chain(cordoned))
            }
            Some(node) if !node.is_ready => {
                let evicted = self.wait_for_eviction(*node, query).possible_if(!pod.is_terminating);
                Wait::any([self.wait_for_lease(node.machine), evicted])
            }
            // Its place or its turn may be what another pod needs.
            Some(node) if pod.is_terminating => Wait::Answer(node.machine, Goal::Restart(machine)),
            Some(node) => Wait::any([
                Wait::Answer(node.machine, Goal::Ready(machine)),
                self.wait_for_not_ready(node.machine, query),
            ]),
        }
    }

    fn wait_for_eviction(&self, node: ClusterNode, query: Query<'_>) -> Wait {
        let options = options(&self.config);
        match options.deployment.toleration_us {
            Some(_) if node.is_tainted => query.timer(Timeout::Toleration, Timer::Toleration(node.machine).into()),
            Some(toleration_us) if !self.pauses_evictions(node.zone) => {
                // The next check queues the node, and every other node may be tainted before it.
                let queue_us = self.cluster.nodes.len() as u64 * query.left_us(Timer::Taint.into());
                Wait::Timer(Timeout::Toleration, options.node_monitor_period_us + queue_us + toleration_us)
            }
            _ => Wait::Refusal(node.machine, Rule::NoEviction),
        }
    }
}
