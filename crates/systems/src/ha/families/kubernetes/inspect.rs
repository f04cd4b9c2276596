//! Inspection of a Kubernetes cluster for captions, the stage and tests. Its processes never use this.

use ha_lab_sim::{MachineId, Micros, Status, World};

use super::{Cluster, Container, ControlPlane, Kubelet, Pod, Timer};
use crate::ha::Ha;

/// Returns the control plane's process, if it has one.
pub fn control_plane(world: &World<Ha>) -> Option<&ControlPlane> {
    world.machine(world.config().layout.service.control_plane?).process()?.get()
}

/// Returns what the control plane believes, or has on its disk while it is down.
pub fn cluster(world: &World<Ha>) -> Option<&Cluster> {
    let stored = || world.machine(world.config().layout.service.control_plane?).disk().image().cluster.as_deref();
    control_plane(world).map(ControlPlane::cluster).or_else(stored)
}

/// Returns a pod's container, if its kubelet runs and has been told of it.
pub fn container<'a>(world: &'a World<Ha>, pod: &Pod) -> Option<&'a Container> {
    let kubelet: &Kubelet = world.machine(pod.node?).process()?.get()?;
    kubelet.container(pod.spec.machine).filter(|container| container.spec == pod.spec)
}

/// Whether a machine is an app machine that no pod has now.
pub fn is_free_slot(world: &World<Ha>, machine: MachineId) -> bool {
    world.config().layout.is_pod(machine) && cluster(world).is_some_and(|cluster| cluster.pod(machine).is_none())
}

/// Returns the pods to which any running proxy sends requests.
pub fn endpoints(world: &World<Ha>) -> Vec<MachineId> {
    let layout = &world.config().layout;
    let proxies = || layout.entry_points().iter().filter_map(|id| world.machine(*id).process()?.balancer());
    let used = layout
        .service
        .apps
        .iter()
        .enumerate()
        .filter(|(index, _)| proxies().any(|it| it.sends_to(&it.backends()[*index])));
    used.map(|(_, pod)| *pod).collect()
}

/// Whether a node's kubelet runs, and has a network path to and from the control plane.
pub fn can_report(world: &World<Ha>, node: MachineId) -> bool {
    let is_connected = |other| world.network().passes(node, other) && world.network().passes(other, node);
    world.machine(node).status() == Status::Up && world.config().layout.service.control_plane.is_some_and(is_connected)
}

/// Returns the time until one of a machine's timers expires, and the timer's whole duration.
pub fn time_left(world: &World<Ha>, machine: MachineId, timer: Timer) -> Option<(Micros, Micros)> {
    let machine = world.machine(machine);
    let armed = machine.timers().iter().find(|armed| armed.timer == timer.into())?;
    Some((armed.deadline.since(machine.local(world.now())), armed.deadline.since(armed.set_at)))
}

/// Returns the time until a ready node becomes `NotReady`, unless it renews its Lease.
pub fn not_ready_in(world: &World<Ha>, node: MachineId) -> Option<Micros> {
    let (process, machine) = (control_plane(world)?, world.config().layout.service.control_plane?);
    let index = process.cluster().nodes.iter().position(|known| known.machine == node && known.is_ready)?;
    let now = world.machine(machine).local(world.now());
    Some(process.not_ready_at(index, now.after(time_left(world, machine, Timer::Monitor)?.0)).since(now))
}
