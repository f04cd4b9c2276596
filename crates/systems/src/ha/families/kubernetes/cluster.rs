//! The objects that the control plane stores. They are what it believes, which may no longer be true.

use ha_lab_sim::{LocalTime, MachineId, Outbox};

use super::progress::Progress;
use super::{Note, Release, Unschedulable, options, replica_set, scheduler};
use crate::ha::{Config, Ha};

/// The nodes, the Deployment, its replica sets and its pods.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Cluster {
    /// The nodes, by index.
    pub nodes: Vec<ClusterNode>,
    /// The pods, oldest first.
    pub pods: Vec<Pod>,
    /// The replica sets, oldest first. There is always one.
    pub replica_sets: Vec<ReplicaSet>,
    /// The number of pods that the Deployment asks for.
    pub replicas: u8,
    /// Whether a rollout is in progress.
    pub is_rolling_out: bool,
    /// Whether a pod is missing because all app machines are taken.
    pub is_out_of_slots: bool,
    /// The pods that were removed without a grace period. Each keeps its machine until its kubelet has stopped it.
    pub(super) orphans: Vec<Pod>,
    pub(super) progress: Progress,
    pub(super) next_uid: u32,
    /// The index of the app machine to try next. Taking them in turn keeps a name or a stale endpoint from being reused soon.
    pub(super) next_slot: usize,
}

/// A node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ClusterNode {
    /// Its machine.
    pub machine: MachineId,
    /// Its zone.
    pub zone: Option<u8>,
    /// Whether its condition is Ready.
    pub is_ready: bool,
    /// Whether it has the taint `unreachable:NoExecute`.
    pub is_tainted: bool,
    /// Whether it takes no new pods.
    pub is_cordoned: bool,
    /// Whether a drain is waiting for its pods to go.
    pub is_draining: bool,
}

/// The properties of a pod that never change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct PodSpec {
    /// Its app machine.
    pub machine: MachineId,
    /// The number that tells it from the machine's other pods.
    pub(crate) uid: u32,
    /// The version of the app, from 1.
    pub version: u32,
    /// How that version behaves.
    pub release: Release,
}

/// A pod.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Pod {
    /// Its identity and version.
    pub spec: PodSpec,
    /// The node to which it is bound.
    pub node: Option<MachineId>,
    /// Why no node takes it.
    pub unschedulable: Option<Unschedulable>,
    /// Whether its kubelet has started it. Until then its phase is Pending.
    pub has_started: bool,
    /// Since when it has been ready.
    pub ready_since: Option<LocalTime>,
    /// Whether it has been ready for `minReadySeconds`.
    pub is_available: bool,
    /// Whether it has been deleted, and waits for its kubelet to confirm that.
    pub is_terminating: bool,
    /// How often its container has been restarted.
    pub restarts: u16,
    /// When its container last started, by the node's clock. `None` if that was not during the run.
    pub(super) started_at: Option<LocalTime>,
}

impl Pod {
    /// Whether it is ready and not terminating.
    pub fn is_healthy(&self) -> bool {
        self.ready_since.is_some() && !self.is_terminating
    }
}

/// The pods of one version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ReplicaSet {
    /// The version of the app, from 1.
    pub version: u32,
    /// Its place in the rollout history. An undo gives an old version a new revision.
    pub revision: u32,
    /// How the version behaves.
    pub release: Release,
    /// The number of pods that it asks for.
    pub replicas: u8,
}

/// A pod to which the proxies send requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Endpoint {
    /// The pod's machine.
    pub pod: MachineId,
    /// Its node.
    pub node: MachineId,
}

impl Cluster {
    /// Returns the cluster at the start of a run, in which every replica that fits is ready.
    pub fn initial(config: &Config) -> Self {
        let replicas = config.service.as_ref().map_or(0, |service| service.app.nodes);
        let node = |machine: &MachineId| ClusterNode {
            machine: *machine,
            zone: config.placement.as_ref().and_then(|placement| placement.zone(*machine)),
            is_ready: true,
            is_tainted: false,
            is_cordoned: false,
            is_draining: false,
        };
        let mut cluster = Self {
            nodes: config.layout.service.kubernetes_nodes.iter().map(node).collect(),
            pods: Vec::new(),
            replica_sets: vec![ReplicaSet { version: 1, revision: 1, release: Release::Working, replicas }],
            replicas,
            is_rolling_out: false,
            is_out_of_slots: false,
            orphans: Vec::new(),
            progress: Progress::default(),
            next_uid: 0,
            next_slot: 0,
        };
        let before_the_run = &mut Outbox::detached();
        replica_set::reconcile(&mut cluster, config, before_the_run);
        scheduler::schedule(&mut cluster, options(config), None, before_the_run);
        for pod in cluster.pods.iter_mut().filter(|pod| pod.node.is_some()) {
            (pod.has_started, pod.ready_since, pod.is_available) = (true, Some(LocalTime::default()), true);
        }
        cluster
    }

    /// Returns the pod that has an app machine.
    pub fn pod(&self, machine: MachineId) -> Option<&Pod> {
        self.pods.iter().find(|pod| pod.spec.machine == machine)
    }

    /// Returns the node on a machine.
    pub fn node(&self, machine: MachineId) -> Option<&ClusterNode> {
        self.nodes.iter().find(|node| node.machine == machine)
    }

    /// Returns the pods that are bound to a node, including terminating ones.
    pub fn pods_on(&self, node: MachineId) -> impl Iterator<Item = &Pod> {
        self.pods.iter().filter(move |pod| pod.node == Some(node))
    }

    /// Returns the number of pods that match and aren't terminating.
    pub fn count(&self, matches: impl Fn(&Pod) -> bool) -> u8 {
        self.pods.iter().filter(|pod| !pod.is_terminating && matches(pod)).count() as u8
    }

    /// Returns the replica set with the newest revision.
    pub fn current(&self) -> ReplicaSet {
        self.replica_sets[self.current_index()]
    }

    pub(super) fn current_index(&self) -> usize {
        (0..self.replica_sets.len()).max_by_key(|index| self.replica_sets[*index].revision).unwrap_or(0)
    }

    /// Returns the revision of a pod's replica set.
    pub fn revision_of(&self, pod: &Pod) -> u32 {
        self.replica_sets.iter().find(|set| set.version == pod.spec.version).map_or(1, |set| set.revision)
    }

    /// Returns the ready pods. Without any, kube-proxy falls back on those that are terminating but still serve. An
    /// ingress controller doesn't.
    pub fn endpoints(&self, config: &Config) -> Vec<Endpoint> {
        let falls_back = config.load_balancers().is_none() && !self.pods.iter().any(Pod::is_healthy);
        let pods = self.pods.iter().filter(|pod| pod.ready_since.is_some() && pod.is_terminating == falls_back);
        pods.filter_map(|pod| Some(Endpoint { pod: pod.spec.machine, node: pod.node? })).collect()
    }

    /// Whether a pod has an app machine, or may still be running on it.
    pub fn is_taken(&self, machine: MachineId) -> bool {
        self.pods.iter().chain(&self.orphans).any(|pod| pod.spec.machine == machine)
    }

    /// Removes the terminating pods without waiting for their kubelets, as the API server does if there is no grace period.
    pub(super) fn remove_terminating(&mut self, out: &mut Outbox<Ha>) {
        for pod in self.pods.extract_if(.., |pod| pod.is_terminating) {
            out.note(Note::Removed { pod: pod.spec.machine }.into());
            self.orphans.push(pod);
        }
    }

    /// Deletes a pod. One that has no node is gone at once.
    pub(super) fn delete(&mut self, machine: MachineId) {
        self.pods.retain_mut(|pod| {
            pod.is_terminating |= pod.spec.machine == machine;
            pod.node.is_some() || !pod.is_terminating
        });
    }
}
