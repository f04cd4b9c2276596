//! The messages, timers and commands of Kubernetes.

use std::rc::Rc;

use ha_lab_sim::{LocalTime, MachineId};
use serde::Serialize;

use super::{Endpoint, PodSpec, ProbeKind, ProbeTarget, Release};
use crate::ha::families::OwnMessage;
use crate::ha::message::Brief;
use crate::ha::message::{self, Kind};
use crate::ha::topic::{Purpose, Topic, says};

/// A message. Lists are complete, so a later one makes up for any that was lost with its connection.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// From a kubelet to the control plane.
    Report {
        /// Whether it renews the node's Lease.
        renews_lease: bool,
        /// The status of the node's pods.
        pods: Rc<[PodStatus]>,
    },
    /// The pods that a kubelet should have.
    Pods(Rc<[Assigned]>),
    /// A proxy that has restarted asks for the endpoints.
    Watch,
    /// The Service's endpoints.
    Endpoints(Rc<[Endpoint]>),
    /// A kubelet's probe, which is answered like a health check.
    Probe {
        /// Its sequence number.
        round: u32,
        /// What it tests.
        target: ProbeTarget,
    },
    /// The container runtime tells the kubelet that the sender's process has ended.
    Exited,
}

/// A pod, as its kubelet reports it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct PodStatus {
    pub(super) uid: u32,
    pub(super) is_ready: bool,
    pub(super) restarts: u16,
    pub(super) started_at: Option<LocalTime>,
    pub(super) has_terminated: bool,
}

/// A pod, as its kubelet is told of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Assigned {
    pub(super) spec: PodSpec,
    pub(super) is_deleted: bool,
    pub(super) has_started: bool,
    pub(super) restarts: u16,
    pub(super) started_at: Option<LocalTime>,
}

impl From<Message> for message::Message {
    fn from(message: Message) -> Self {
        Self::Kubernetes(message)
    }
}

/// A timer of the control plane, a kubelet or a proxy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Timer {
    /// The next check of the nodes' Leases.
    Monitor,
    /// The eviction rate allows the next taint.
    Taint,
    /// The toleration of this node's pods ends.
    Toleration(MachineId),
    /// The drain of this node retries its evictions.
    Drain(MachineId),
    /// A pod has been ready for `minReadySeconds`.
    MinReady,
    /// The connection with this machine is opened again.
    Reconnect(MachineId),
    /// An update of the endpoints takes effect.
    Endpoints,
    /// The next renewal of the node's Lease.
    Lease,
    /// The next probe of this pod.
    Probe(MachineId, ProbeKind),
    /// The timeout of this pod's probe.
    ProbeTimeout(MachineId, ProbeKind),
    /// This pod's back-off ends.
    Restart(MachineId),
    /// This pod's app reacts to SIGTERM.
    Stop(MachineId),
    /// This pod's grace period ends.
    Kill(MachineId),
    /// The rollout's progress deadline.
    Progress,
}

impl Timer {
    /// Returns the timer's encoding for the trace hash.
    pub(in crate::ha) fn code(self) -> u64 {
        let about = |tag: u64, machine: MachineId| tag | u64::from(machine.number()) << 8;
        match self {
            Self::Monitor => 1,
            Self::Taint => 2,
            Self::Toleration(node) => about(3, node),
            Self::Drain(node) => about(4, node),
            Self::MinReady => 5,
            Self::Reconnect(peer) => about(6, peer),
            Self::Endpoints => 7,
            Self::Lease => 8,
            Self::Probe(pod, kind) => about(9, pod) | (kind as u64) << 16,
            Self::ProbeTimeout(pod, kind) => about(10, pod) | (kind as u64) << 16,
            Self::Restart(pod) => about(11, pod),
            Self::Stop(pod) => about(12, pod),
            Self::Kill(pod) => about(13, pod),
            Self::Progress => 14,
        }
    }
}

impl From<Timer> for message::Timer {
    fn from(timer: Timer) -> Self {
        Self::Kubernetes(timer)
    }
}

/// An operator's command to the control plane.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Command {
    /// Roll out a new version.
    Rollout(Release),
    /// Return to the previous revision.
    Undo,
    /// Set the number of replicas.
    Scale(u8),
    /// Put no new pods on this node.
    Cordon(MachineId),
    /// Put new pods on this node again.
    Uncordon(MachineId),
    /// Cordon this node, and evict its pods.
    Drain(MachineId),
    /// Delete this pod, whatever the disruption budget says.
    DeletePod(MachineId),
}

impl Command {
    /// Returns the node or pod that the command names.
    pub fn subject(self) -> Option<MachineId> {
        match self {
            Self::Cordon(machine) | Self::Uncordon(machine) | Self::Drain(machine) | Self::DeletePod(machine) => {
                Some(machine)
            }
            Self::Rollout(_) | Self::Undo | Self::Scale(_) => None,
        }
    }

    /// Returns the command's encoding for the trace hash.
    pub(in crate::ha) fn code(self) -> u64 {
        let (tag, detail) = match self {
            Self::Rollout(release) => (1, release as u8),
            Self::Undo => (2, 0),
            Self::Scale(replicas) => (3, replicas),
            Self::Cordon(node) => (4, node.number()),
            Self::Uncordon(node) => (5, node.number()),
            Self::Drain(node) => (6, node.number()),
            Self::DeletePod(pod) => (7, pod.number()),
        };
        tag | u64::from(detail) << 8
    }
}

impl OwnMessage for Message {
    fn brief(&self) -> Brief {
        let (kind, number) = match self {
            Self::Report { renews_lease: true, pods } => (Kind::NodeLease, pods.len() as u32),
            Self::Report { pods, .. } => (Kind::PodStatus, pods.len() as u32),
            Self::Pods(pods) => (Kind::Pods, pods.len() as u32),
            Self::Watch => (Kind::Watch, 0),
            Self::Endpoints(endpoints) => (Kind::Endpoints, endpoints.len() as u32),
            Self::Probe { round, .. } => (Kind::Check, *round),
            Self::Exited => (Kind::Exited, 0),
        };
        Brief { kind, is_probe: false, epoch: 0, number, encoded_detail: 0, lane: 0 }
    }

    fn topic(&self) -> Purpose {
        says(Topic::Routine)
    }
}
