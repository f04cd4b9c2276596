//! Actions on Kubernetes: commands to its control plane, and what a machine's faults mean for a node or a pod.

use ha_lab_sim::{Fault, MachineId};
use ha_lab_systems::ha::action::{ANY, TargetsMut};
use ha_lab_systems::ha::kubernetes::{Cluster, Command, Release, inspect};
use ha_lab_systems::ha::{Ha, message};

use super::rules as kubernetes;
use crate::scenario::{Action, ActionError, Run, Target};

impl Run {
    /// Whether an action is one of those that a group, as in `kill apps`, has scheduled for every name that a pod can have.
    pub(crate) fn is_for_all_pods(&self, action: &Action) -> bool {
        (0..self.layout().service.apps.len() as u8).all(|index| {
            let mut sibling = action.clone();
            if let TargetsMut::Machine(on) | TargetsMut::Node(on) = sibling.row(ANY, ANY).targets {
                *on = Target::App(index);
            }
            self.schedule().entries().iter().any(|entry| entry.action == sibling)
        })
    }

    /// Returns the commands of an action for the control plane, or `None` for any other action.
    pub(crate) fn kubernetes_commands(&self, action: &Action) -> Result<Option<Vec<Fault<Ha>>>, ActionError> {
        if let Some(rule) = kubernetes::broken_by(action, self.layout()) {
            return Err(ActionError::Kubernetes(rule));
        }
        let Some(cluster) = inspect::cluster(&self.world) else { return Ok(None) };
        if let TargetsMut::Machine(on) | TargetsMut::Node(on) = action.clone().row(ANY, ANY).targets
            && inspect::is_free_slot(&self.world, self.resolve(*on)?)
        {
            return Err(ActionError::NoSuchPod(*on));
        }
        let in_zone = |zone, command: fn(MachineId) -> Command| {
            self.zone(zone).map(|zone| zone.iter().copied().map(command).collect::<Vec<_>>())
        };
        let commands: Vec<Command> = match *action {
            Action::Rollout { release } => vec![Command::Rollout(release)],
            Action::BadRelease => vec![Command::Rollout(Release::Failing)],
            Action::RollBack => vec![Command::Undo],
            Action::Scale { apps } => vec![Command::Scale(apps)],
            Action::Cordon { on } => vec![Command::Cordon(self.resolve(on)?)],
            Action::DeletePod { on } => vec![Command::DeletePod(self.resolve(on)?)],
            Action::Drain { on: on @ Target::KubernetesNode(_) } => vec![Command::Drain(self.resolve(on)?)],
            Action::Ready { on: on @ Target::KubernetesNode(_) } => vec![Command::Uncordon(self.resolve(on)?)],
            // All nodes are cordoned first, so that no pod moves within the zone.
            Action::DrainZone { zone } => [in_zone(zone, Command::Cordon)?, in_zone(zone, Command::Drain)?].concat(),
            Action::ReadyZone { zone } => in_zone(zone, Command::Uncordon)?,
            _ => return Ok(None),
        };
        let control_plane = self.running(Target::ControlPlane, self.resolve(Target::ControlPlane)?)?;
        let effective = commands.into_iter().filter(|command| changes(*command, cluster));
        Ok(Some(
            effective.map(|command| Fault::Command(control_plane, message::Command::Kubernetes(command))).collect(),
        ))
    }

    /// Returns what a fault means on Kubernetes. A pod can only lose its process, and only its kubelet starts it.
    pub(crate) fn on_kubernetes(&self, fault: Fault<Ha>) -> Option<Fault<Ha>> {
        let layout = self.layout();
        match fault {
            Fault::MachineCrash(pod) | Fault::PowerLoss(pod) | Fault::WipeDisk(pod) if layout.is_pod(pod) => {
                Some(Fault::ProcessCrash(pod))
            }
            Fault::Restart(pod) if layout.is_pod(pod) => None,
            // Graceful node shutdown is off by default, so the control plane isn't told.
            Fault::Command(node, message::Command::Stop) if layout.service.kubernetes_nodes.contains(&node) => {
                Some(Fault::MachineCrash(node))
            }
            _ => Some(fault),
        }
    }
}

fn changes(command: Command, cluster: &Cluster) -> bool {
    match command {
        Command::Rollout(_) => true,
        Command::Undo => cluster.replica_sets.len() > 1,
        Command::Scale(replicas) => replicas != cluster.replicas,
        Command::Cordon(node) => cluster.node(node).is_some_and(|node| !node.is_cordoned),
        Command::Uncordon(node) => cluster.node(node).is_some_and(|node| node.is_cordoned),
        Command::Drain(node) => cluster.node(node).is_some_and(|node| !node.is_draining),
        Command::DeletePod(pod) => cluster.pod(pod).is_some_and(|pod| !pod.is_terminating),
    }
}
