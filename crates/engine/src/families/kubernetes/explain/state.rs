//! What a Kubernetes cluster can be doing, as far as its users would notice.

use ha_lab_sim::{MachineId, Micros};
use ha_lab_systems::ha::kubernetes::{ProbeKind, ProbeTarget, Unschedulable};

use crate::explain::WaitPhase;

/// Why a node doesn't renew its Lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Silence {
    /// The machine is down.
    Dead,
    /// The machine is frozen.
    Frozen,
    /// It can't reach the control plane.
    CutOff,
    /// Only its kubelet is down.
    NoKubelet,
}

/// The most important thing that is happening in a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClusterState {
    /// A silent node still counts as ready. It has this many failing endpoints, out of this many in all.
    Undetected(MachineId, Silence, [u8; 2]),
    /// This node is `NotReady`, but the proxies still use its pods.
    RemovingEndpoints(MachineId),
    /// This `NotReady` node keeps its pods for this long, or forever.
    Tolerating(MachineId, Option<Micros>),
    /// Too many nodes are `NotReady` for any more evictions.
    EvictionsPaused,
    /// A pod has no node. It may replace one of this failed node's.
    Pending(Unschedulable, Option<MachineId>),
    /// A pod can't be created within the simulator's limit.
    OutOfSlots,
    /// Pods are starting, perhaps in place of this failed node's.
    Starting(Option<MachineId>),
    /// This failed node's pods have been replaced.
    Replaced(MachineId),
    /// The control plane isn't running. This pod or node has failed, and still gets requests.
    NoControlPlane(Option<MachineId>),
    /// The proxies still use a pod that has stopped, or isn't ready.
    StaleEndpoint,
    /// A pod without a readiness probe gets requests while it starts.
    ReadyTooEarly,
    /// This pod fails its requests, but counts as ready. `true`: a probe will notice.
    FailingPod(MachineId, bool),
    /// The pods of this version keep crashing. `true`: they have no probe that would keep them from counting as ready.
    CrashLoop(u32, bool),
    /// This probe has containers restarted. `true`: they never finish starting.
    KilledByProbe(ProbeKind, bool),
    /// Running pods fail a readiness probe that depends on this.
    Unready(ProbeTarget),
    /// The old pods are stopping, before any new one starts.
    Recreating,
    /// This version is being rolled out.
    RollingOut(u32),
    /// This version's pods don't become ready, so the old ones stay.
    RolloutStuck(u32),
    /// The disruption budget refuses to evict a pod from this node.
    DrainBlocked(MachineId),
    /// This node is being drained.
    Draining(MachineId),
    /// This node takes no new pods.
    Cordoned(MachineId),
    /// All of several replicas are on this node.
    OnOneNode(MachineId),
    /// This many pods of this version are ready.
    Healthy(u8, u32),
}

impl ClusterState {
    /// Whether Kubernetes has nothing left to do.
    pub fn is_settled(self) -> bool {
        matches!(self, Self::Replaced(_) | Self::Cordoned(_) | Self::OnOneNode(_) | Self::Healthy(..))
    }

    /// Whether a timeout or a start-up ends the state, so that nobody has to act.
    pub fn ends_with_timer(self) -> bool {
        matches!(
            self,
            Self::Undetected(..)
                | Self::RemovingEndpoints(_)
                | Self::Tolerating(_, Some(_))
                | Self::Starting(_)
                | Self::FailingPod(_, true)
        )
    }

    /// Returns what requests that fail in this state are waiting for.
    pub(crate) fn wait(self) -> WaitPhase {
        match self {
            Self::Undetected(..) => WaitPhase::NodeNotReady,
            Self::RemovingEndpoints(_) | Self::StaleEndpoint => WaitPhase::Endpoints,
            Self::Tolerating(..) => WaitPhase::Toleration,
            Self::EvictionsPaused | Self::Pending(..) | Self::OutOfSlots => WaitPhase::Scheduling,
            Self::NoControlPlane(_) => WaitPhase::ControlPlane,
            Self::FailingPod(..) => WaitPhase::FailingPod,
            Self::CrashLoop(..) | Self::RolloutStuck(_) => WaitPhase::CrashLoop,
            Self::KilledByProbe(..) => WaitPhase::Liveness,
            Self::Unready(_) => WaitPhase::Readiness,
            _ => WaitPhase::PodStart,
        }
    }

    /// Returns the node or pod that the state is about.
    pub fn machine(self) -> Option<MachineId> {
        match self {
            Self::Undetected(machine, ..)
            | Self::RemovingEndpoints(machine)
            | Self::Tolerating(machine, _)
            | Self::Replaced(machine)
            | Self::FailingPod(machine, _)
            | Self::DrainBlocked(machine)
            | Self::Draining(machine)
            | Self::Cordoned(machine)
            | Self::OnOneNode(machine) => Some(machine),
            Self::Starting(machine) | Self::NoControlPlane(machine) => machine,
            _ => None,
        }
    }
}
