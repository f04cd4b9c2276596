//! Kubernetes 1.34: one Deployment behind a Service. Its pods are the service's app servers.
//!
//! | process | does | learns from |
//! | --- | --- | --- |
//! | [`ControlPlane`] | stores the [`Cluster`], and runs the controllers and the scheduler | the kubelets' reports |
//! | [`Kubelet`] | starts, probes, restarts and stops the containers on its node | the pods assigned to it, and its probes |
//! | a proxy | sends requests to the endpoints, like any load balancer | the endpoints, after a delay |
//!
//! Each pod has one of the twelve app machines from its creation until its kubelet confirms that it has stopped. That machine is a
//! guest of the pod's node, so it shares the node's faults and links.

mod cluster;
mod config;
mod control_plane;
mod deployment;
mod drain;
pub mod inspect;
mod kubelet;
mod message;
mod node_lifecycle;
mod note;
mod probe;
mod progress;
mod proxy;
mod replica_set;
pub mod restart;
mod scheduler;

pub use cluster::{Cluster, ClusterNode, Endpoint, Pod, PodSpec, ReplicaSet};
pub use config::{
    Deployment, DisruptionBudget, KubernetesConfig, PodCount, Probe, ProbeTarget, Release, Strategy, Topology,
    TopologySpread,
};
pub use control_plane::ControlPlane;
pub use kubelet::{Container, ContainerState, Kubelet};
pub use message::{Command, Message, Timer};
pub use note::{Note, Unschedulable};
pub use probe::ProbeKind;
pub(in crate::ha) use proxy::{EndpointWatch, kube_proxy};

use std::rc::Rc;

use ha_lab_sim::{MachineId, Micros, Outbox};

use super::service::pool::Balancer;
use super::{Boot, Processes};
use crate::ha::{Config, Durable, Ha, Part, Program};

/// The wait before a lost connection to or from the control plane is opened again.
const RECONNECT_US: Micros = 1_000_000;

impl Config {
    /// Returns the options of the Kubernetes cluster, if the app servers are pods.
    pub fn kubernetes(&self) -> Option<&KubernetesConfig> {
        self.service.as_ref()?.kubernetes.as_ref()
    }
}

/// The control plane, the kubelets and the Service's proxy. The pods are the service's app servers.
pub(super) struct Components;

impl Processes for Components {
    fn boot(&self, Boot { config, machine, durable, first }: Boot<'_>) -> Option<Box<dyn Program>> {
        let shared = Rc::clone(config);
        Some(match config.layout.part(machine) {
            Part::KubernetesNode(_) => Box::new(Kubelet::new(shared, machine)),
            Part::ControlPlane => Box::new(ControlPlane::new(shared, durable)),
            Part::KubernetesService => Box::new(Balancer::new(shared, machine, first)),
            _ => return None,
        })
    }

    fn provision(&self, config: &Rc<Config>, machine: MachineId, disk: &mut Durable) {
        let cluster = Cluster::initial(config);
        disk.pod = cluster.pod(machine).and_then(|pod| Some((pod.spec, pod.node?)));
        disk.cluster = (config.layout.service.control_plane == Some(machine)).then(|| Rc::new(cluster));
    }
}

fn options(config: &Config) -> &KubernetesConfig {
    config.kubernetes().expect("this process is booted only on Kubernetes")
}

fn set_timer(out: &mut Outbox<Ha>, timer: Timer, wait_us: Micros) {
    out.set_timer(timer.into(), wait_us, wait_us);
}
