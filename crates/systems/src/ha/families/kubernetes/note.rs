//! The trace notes of Kubernetes, and the reasons that it gives for them in its events.

use ha_lab_sim::{MachineId, Micros, StableHash};
use serde::Serialize;

use super::ProbeKind;
use crate::ha::decision::Decision;
use crate::ha::families::OwnNote;
use crate::ha::note;

/// Why the scheduler finds no node, in the order of its filters.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Unschedulable {
    /// Every node is `NotReady` or cordoned.
    NoNode,
    /// The other nodes are full.
    NoRoom,
    /// The spread constraint rules out the others.
    Spread,
    /// The anti-affinity rules out the others.
    AntiAffinity,
}

/// What the control plane, a kubelet or a proxy has done.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
#[allow(missing_docs, reason = "each variant's comment covers its fields")]
pub enum Note {
    /// A node hasn't renewed its Lease within the grace period.
    NodeNotReady { node: MachineId },
    /// A node reports again.
    NodeReady { node: MachineId },
    /// A node gets or loses the taint `unreachable:NoExecute`.
    Tainted { node: MachineId, on: bool },
    /// A node is cordoned or uncordoned.
    Cordoned { node: MachineId, on: bool },
    /// The last pod of a draining node is gone.
    Drained { node: MachineId },
    /// A pod is deleted because its toleration has ended.
    TaintEviction { pod: MachineId, node: MachineId },
    /// A drain deletes a pod.
    Evicted { pod: MachineId, node: MachineId },
    /// The disruption budget keeps a drain from deleting a pod.
    EvictionRefused { pod: MachineId, node: MachineId },
    /// A version's replica set is resized.
    Scaled { version: u32, from: u8, to: u8 },
    /// All replicas have this version, and are available.
    RolledOut { version: u32 },
    /// The rollout of this version has made no progress within its deadline.
    ProgressDeadlineExceeded { version: u32 },
    /// A replica set creates a pod.
    Created { pod: MachineId, version: u32 },
    /// A replica set deletes a pod.
    Deleted { pod: MachineId },
    /// A terminating pod is gone.
    Removed { pod: MachineId },
    /// A pod is bound to a node.
    Scheduled { pod: MachineId, node: MachineId },
    /// A pod stays Pending.
    FailedScheduling { pod: MachineId, why: Unschedulable },
    /// The control plane records that a pod is ready, or no longer is.
    PodReady { pod: MachineId, on: bool },
    /// A kubelet starts a container.
    Started { pod: MachineId },
    /// A probe has reached its failure threshold.
    Unhealthy { pod: MachineId, probe: ProbeKind, failures: u16 },
    /// A kubelet begins to stop a container.
    Killing { pod: MachineId },
    /// A kubelet waits before it restarts a container.
    BackOff { pod: MachineId, for_us: Micros },
    /// A proxy starts or stops sending requests to a pod.
    Endpoint { pod: MachineId, on: bool },
}

impl Note {
    /// Returns the reason, the node or pod that it is about, and the other fields as one number.
    fn row(self) -> (&'static str, Option<MachineId>, u64) {
        match self {
            Self::NodeNotReady { node } => ("NodeNotReady", Some(node), 0),
            Self::NodeReady { node } => ("NodeReady", Some(node), 0),
            Self::Tainted { node, on } => (if on { "Tainted" } else { "Untainted" }, Some(node), 0),
            Self::Cordoned { node, on } => (if on { "NodeNotSchedulable" } else { "NodeSchedulable" }, Some(node), 0),
            Self::Drained { node } => ("Drained", Some(node), 0),
            Self::TaintEviction { pod, node } => ("TaintManagerEviction", Some(pod), node.number().into()),
            Self::Evicted { pod, node } => ("EvictionByEvictionAPI", Some(pod), node.number().into()),
            Self::EvictionRefused { pod, node } => ("DisruptionBudget", Some(pod), node.number().into()),
            Self::Scaled { version, to, .. } => ("ScalingReplicaSet", None, u64::from(version) << 8 | u64::from(to)),
            Self::RolledOut { version } => ("NewReplicaSetAvailable", None, version.into()),
            Self::ProgressDeadlineExceeded { version } => ("ProgressDeadlineExceeded", None, version.into()),
            Self::Created { pod, version } => ("SuccessfulCreate", Some(pod), version.into()),
            Self::Deleted { pod } => ("SuccessfulDelete", Some(pod), 0),
            Self::Removed { pod } => ("Removed", Some(pod), 0),
            Self::Scheduled { pod, node } => ("Scheduled", Some(pod), node.number().into()),
            Self::FailedScheduling { pod, why } => ("FailedScheduling", Some(pod), why as u64),
            Self::PodReady { pod, on } => (if on { "PodReady" } else { "PodNotReady" }, Some(pod), 0),
            Self::Started { pod } => ("Started", Some(pod), 0),
            Self::Unhealthy { pod, probe, .. } => ("Unhealthy", Some(pod), probe as u64),
            Self::Killing { pod } => ("Killing", Some(pod), 0),
            Self::BackOff { pod, for_us } => ("BackOff", Some(pod), for_us),
            Self::Endpoint { pod, on } => (if on { "EndpointAdded" } else { "EndpointRemoved" }, Some(pod), 0),
        }
    }

    /// Returns the reason in Kubernetes' event or condition. `docs/kubernetes.md` lists those that only the lab has.
    pub fn reason(self) -> &'static str {
        self.row().0
    }

    /// Returns the node or pod that the note is about, or `None` for the Deployment.
    pub fn object(self) -> Option<MachineId> {
        self.row().1
    }
}

impl StableHash for Note {
    fn words(&self, sink: &mut impl FnMut(u64)) {
        let (reason, object, detail) = self.row();
        reason.bytes().chain(object.map(MachineId::number)).map(u64::from).chain([detail]).for_each(sink);
    }
}

impl From<Note> for note::Note {
    fn from(note: Note) -> Self {
        Self::Kubernetes(note)
    }
}

impl OwnNote for Note {
    /// The rest of a pod's life has no sequence figure.
    fn decision(&self) -> Option<Decision> {
        let Self::Unhealthy { pod, probe, failures } = *self else { return None };
        (probe != ProbeKind::Readiness).then_some(Decision::KillsContainer { pod, probe, failures })
    }
}
