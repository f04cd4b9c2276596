//! Finds a Kubernetes cluster's state by comparing what is true with what its control plane and its proxies believe.

mod state;

use ha_lab_sim::{MachineId, Status, World};
use ha_lab_systems::ha::kubernetes::{
    Cluster, ClusterNode, ContainerState, Deployment, Pod, ProbeTarget, Release, Strategy, inspect,
};
use ha_lab_systems::ha::{Ha, Node};

pub use self::state::{ClusterState, Silence};
use crate::explain::can_communicate;

/// Returns the state of the cluster, and whether it makes requests fail.
pub fn cluster_state(world: &World<Ha>) -> Option<(ClusterState, bool)> {
    let (cluster, deployment) = (inspect::cluster(world)?, &world.config().kubernetes()?.deployment);
    let endpoints = inspect::endpoints(world);
    let failing = endpoints.iter().copied().filter(|pod| !pod_serves(world, *pod)).collect();
    let facts = Facts { world, cluster, deployment, endpoints, failing };
    let state = (facts.without_control_plane())
        .or_else(|| facts.of_failing_endpoint())
        .or_else(|| facts.of_restarts())
        .or_else(|| facts.of_nodes())
        .or_else(|| facts.of_changes())
        .unwrap_or_else(|| facts.settled());
    Some((state, !state.is_settled() && (facts.endpoints.is_empty() || !facts.failing.is_empty())))
}

/// Whether a pod would answer a request from a proxy.
pub fn pod_serves(world: &World<Ha>, pod: MachineId) -> bool {
    let is_reached = world.config().layout.entry_points().iter().any(|proxy| can_communicate(world, *proxy, pod));
    is_reached && world.machine(pod).process().is_some_and(|process| !process.is_gray())
}

struct Facts<'a> {
    world: &'a World<Ha>,
    cluster: &'a Cluster,
    deployment: &'a Deployment,
    /// The pods that get requests.
    endpoints: Vec<MachineId>,
    /// Those of them that don't serve.
    failing: Vec<MachineId>,
}

impl Facts<'_> {
    fn status(&self, machine: MachineId) -> Status {
        self.world.machine(machine).status()
    }

    fn active(&self) -> impl Iterator<Item = &Pod> {
        self.cluster.pods.iter().filter(|pod| !pod.is_terminating)
    }

    fn node(&self, matches: &dyn Fn(&ClusterNode) -> bool) -> Option<&ClusterNode> {
        self.cluster.nodes.iter().find(|node| matches(node))
    }

    fn is_unprobed(&self) -> bool {
        self.deployment.readiness_probe.or(self.deployment.startup_probe).is_none()
    }

    fn without_control_plane(&self) -> Option<ClusterState> {
        let is_down = self.status(self.world.config().layout.service.control_plane?) != Status::Up;
        let dead_node = |pod| self.world.network().host(pod).filter(|node| self.status(*node) == Status::Down);
        is_down.then(|| ClusterState::NoControlPlane(self.failing.first().map(|pod| dead_node(*pod).unwrap_or(*pod))))
    }

    fn of_failing_endpoint(&self) -> Option<ClusterState> {
        let machine = *self.failing.first()?;
        let Some(pod) = self.cluster.pod(machine) else { return Some(ClusterState::StaleEndpoint) };
        let node = self.cluster.node(pod.node?)?;
        Some(match self.status(machine) {
            _ if !node.is_ready => ClusterState::RemovingEndpoints(node.machine),
            _ if let Some(state) = self.undetected(*node).or_else(|| self.restarts_of(pod)) => state,
            Status::Starting if self.is_unprobed() => ClusterState::ReadyTooEarly,
            Status::Up | Status::Frozen if pod.is_healthy() => {
                ClusterState::FailingPod(machine, self.will_notice(machine))
            }
            _ => ClusterState::StaleEndpoint,
        })
    }

    /// Whether a probe fails on a pod that runs but doesn't serve.
    fn will_notice(&self, pod: MachineId) -> bool {
        let is_broken =
            self.status(pod) == Status::Frozen || self.world.machine(pod).process().is_some_and(Node::is_gray);
        let probes = [self.deployment.readiness_probe, self.deployment.liveness_probe];
        is_broken && probes.iter().flatten().any(|probe| probe.depends_on != ProbeTarget::Port)
    }

    fn undetected(&self, node: ClusterNode) -> Option<ClusterState> {
        let silence = match self.status(node.machine) {
            _ if !node.is_ready || inspect::can_report(self.world, node.machine) => return None,
            Status::Up => Silence::CutOff,
            Status::Frozen => Silence::Frozen,
            Status::Crashed | Status::Starting => Silence::NoKubelet,
            Status::Down | Status::Booting => Silence::Dead,
        };
        let failing = self.cluster.pods_on(node.machine).filter(|pod| self.failing.contains(&pod.spec.machine)).count();
        // A load balancer has checks and retries of its own, so only the Service gives each endpoint the same share.
        let failing = self.world.config().layout.service.kubernetes_service.map_or(0, |_| failing);
        Some(ClusterState::Undetected(node.machine, silence, [failing as u8, self.endpoints.len() as u8]))
    }

    fn of_restarts(&self) -> Option<ClusterState> {
        self.active().find_map(|pod| self.restarts_of(pod))
    }

    /// Returns why a pod's container keeps being restarted, or runs without becoming ready.
    fn restarts_of(&self, pod: &Pod) -> Option<ClusterState> {
        let (container, machine) = (inspect::container(self.world, pod)?, self.world.machine(pod.spec.machine));
        let is_running = machine.status().has_process() && container.state == ContainerState::Running;
        let has_old_pods = self.active().any(|other| other.spec.version != pod.spec.version && other.is_healthy());
        let is_rolling_out = self.cluster.is_rolling_out && pod.spec.version == self.cluster.current().version;
        let crashes = container.state == ContainerState::BackOff
            || container.restarts > 0 && machine.disk().image().crashes_at_start;
        let is_unready =
            is_running && !container.is_ready() && (container.was_ready || pod.spec.release == Release::Failing);
        match container.killed_by {
            _ if pod.is_terminating => None,
            Some(probe) if !is_running => Some(ClusterState::KilledByProbe(
                probe,
                !container.has_answered && pod.spec.release == Release::Working,
            )),
            _ if (crashes || is_unready) && is_rolling_out && has_old_pods && !self.is_unprobed() => {
                Some(ClusterState::RolloutStuck(pod.spec.version))
            }
            _ if crashes => Some(ClusterState::CrashLoop(
                pod.spec.version,
                self.is_unprobed() && pod.spec.release == Release::Crashing,
            )),
            _ => self
                .deployment
                .readiness_probe
                .filter(|_| is_unready)
                .map(|probe| ClusterState::Unready(probe.depends_on)),
        }
    }

    fn of_nodes(&self) -> Option<ClusterState> {
        let holding = self.node(&|node| !node.is_ready && self.active().any(|pod| pod.node == Some(node.machine)));
        let waiting = |node: &ClusterNode| {
            let is_paused =
                !node.is_tainted && inspect::control_plane(self.world).is_some_and(|it| it.pauses_evictions(node.zone));
            if is_paused {
                ClusterState::EvictionsPaused
            } else {
                ClusterState::Tolerating(node.machine, self.deployment.toleration_us)
            }
        };
        // A node without pods is not why the Service has no endpoints.
        let matters =
            |node: &&ClusterNode| !self.endpoints.is_empty() || self.active().any(|pod| pod.node == Some(node.machine));
        self.cluster.nodes.iter().filter(matters).find_map(|node| self.undetected(*node)).or(holding.map(waiting))
    }

    /// Returns a failed node whose pods have been evicted.
    fn evicted_node(&self) -> Option<MachineId> {
        Some(self.node(&|node| !node.is_ready && self.cluster.pods_on(node.machine).next().is_some())?.machine)
    }

    /// Returns the state of a rollout, a drain or a replacement.
    fn of_changes(&self) -> Option<ClusterState> {
        let (cluster, current) = (self.cluster, self.cluster.current());
        // A pod that is ready may not have reached the proxies yet.
        let is_starting = self.active().any(|pod| !pod.is_healthy() || !self.is_listed(pod));
        let is_refused =
            |pod: &Pod| self.deployment.disruption_budget.is_some_and(|budget| !cluster.may_evict(budget, pod));
        Some(match self.node(&|node| node.is_draining).map(|node| node.machine) {
            _ if let Some(why) = self.active().find_map(|pod| pod.unschedulable) => {
                ClusterState::Pending(why, self.evicted_node())
            }
            _ if cluster.is_rolling_out && self.deployment.strategy == Strategy::Recreate => ClusterState::Recreating,
            _ if cluster.is_rolling_out => ClusterState::RollingOut(current.version),
            _ if cluster.is_out_of_slots => ClusterState::OutOfSlots,
            Some(node) if !is_starting && self.active().any(|pod| pod.node == Some(node) && is_refused(pod)) => {
                ClusterState::DrainBlocked(node)
            }
            Some(node) => ClusterState::Draining(node),
            None => return is_starting.then(|| ClusterState::Starting(self.evicted_node())),
        })
    }

    /// Whether every running proxy has a pod among its endpoints, whatever its own health checks say.
    fn is_listed(&self, pod: &Pod) -> bool {
        let proxies = self
            .world
            .config()
            .layout
            .entry_points()
            .iter()
            .filter_map(|id| self.world.machine(*id).process()?.balancer());
        proxies
            .flat_map(|proxy| proxy.nodes().iter().zip(proxy.backends()))
            .all(|(id, backend)| *id != pod.spec.machine || !backend.draining)
    }

    fn settled(&self) -> ClusterState {
        let Cluster { replicas, ref nodes, .. } = *self.cluster;
        let has_all = |node: &ClusterNode| {
            replicas > 1 && nodes.len() > 1 && self.active().all(|pod| pod.node == Some(node.machine))
        };
        (self.evicted_node().map(ClusterState::Replaced))
            .or_else(|| Some(ClusterState::Cordoned(self.node(&|node| node.is_cordoned)?.machine)))
            .or_else(|| Some(ClusterState::OnOneNode(self.node(&has_all)?.machine)))
            .unwrap_or(ClusterState::Healthy(replicas, self.cluster.current().version))
    }
}
