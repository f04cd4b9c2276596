//! A node's kubelet: renews the Lease, runs the pods that are assigned to the node, and reports their status.
//!
//! Without the control plane, it keeps probing and restarting the containers that it has.

mod container;

use std::rc::Rc;

use ha_lab_sim::{Input, LocalTime, MachineId, Micros, Outbox, Rng};

pub use self::container::{Container, ContainerState};
use super::message::{Assigned, PodStatus};
use super::{Cluster, Message, RECONNECT_US, Timer, options, set_timer};
use crate::ha::inspect::Role;
use crate::ha::program::Program;
use crate::ha::wait::{Goal, Query, Timeout, Wait};
use crate::ha::{Config, Ha, message};

/// The time after which an unanswered renewal makes the kubelet open a new connection (`OnHeartbeatFailure`).
pub(super) const HEARTBEAT_TIMEOUT_US: Micros = 10_000_000;

/// A kubelet.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Kubelet {
    config: Rc<Config>,
    node: MachineId,
    containers: Vec<Container>,
    /// When the oldest unanswered renewal was sent.
    unanswered_since: Option<LocalTime>,
}

impl Kubelet {
    pub(in crate::ha) fn new(config: Rc<Config>, node: MachineId) -> Self {
        Self { config, node, containers: Vec::new(), unanswered_since: None }
    }

    /// Returns a pod's container.
    pub fn container(&self, pod: MachineId) -> Option<&Container> {
        self.containers.iter().find(|container| container.spec.machine == pod)
    }

    fn renew_lease(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        if self.unanswered_since.take_if(|since| now.since(*since) >= HEARTBEAT_TIMEOUT_US).is_some()
            && let Some(control_plane) = self.config.layout.service.control_plane
        {
            out.close(control_plane);
        }
        self.unanswered_since.get_or_insert(now);
        self.report(true, out);
    }

    /// Starts the new pods, and stops the deleted ones.
    fn sync(&mut self, now: LocalTime, pods: &[Assigned], out: &mut Outbox<Ha>) {
        self.containers.retain(|container| pods.iter().any(|pod| pod.spec == container.spec));
        for pod in pods {
            match self.containers.iter_mut().find(|container| container.spec == pod.spec) {
                Some(container) if pod.is_deleted => container.delete(out),
                Some(_) => {}
                None => {
                    self.containers.push(Container::admit(now, *pod, self.node, options(&self.config).deployment, out));
                }
            }
        }
    }

    fn statuses(&self) -> Vec<PodStatus> {
        self.containers.iter().map(Container::status).collect()
    }

    fn report(&self, renews_lease: bool, out: &mut Outbox<Ha>) {
        if let Some(control_plane) = self.config.layout.service.control_plane {
            out.stream(control_plane, Message::Report { renews_lease, pods: self.statuses().into() }.into());
        }
    }
}

impl Program for Kubelet {
    fn step(&mut self, now: LocalTime, input: Input<Ha>, first: bool, _: &mut Rng, out: &mut Outbox<Ha>) {
        let (options, before) = (*options(&self.config), self.statuses());
        match input {
            Input::Start if first => {
                for pod in Cluster::initial(&self.config).pods_on(self.node) {
                    self.containers.push(Container::running(pod.spec, self.node, options.deployment, out));
                }
                return out.set_timer(Timer::Lease.into(), 0, options.lease_renewal_us());
            }
            Input::Start | Input::Timer(message::Timer::Kubernetes(Timer::Lease)) => {
                set_timer(out, Timer::Lease, options.lease_renewal_us());
                return self.renew_lease(now, out);
            }
            Input::Closed { .. } => set_timer(out, Timer::Lease, RECONNECT_US.min(options.lease_renewal_us())),
            Input::Message { body: message::Message::Kubernetes(Message::Pods(ref pods)), .. } => {
                self.unanswered_since = None;
                self.sync(now, pods, out);
            }
            _ => self.containers.iter_mut().for_each(|container| container.step(now, &input, out)),
        }
        if self.statuses().iter().any(|status| !before.contains(status)) {
            self.report(false, out);
        }
    }

    fn role(&self) -> Role {
        Role::Worker
    }

    fn wait(&self, query: Query<'_>) -> Wait {
        match query.goal {
            Goal::Delist(pod) | Goal::Ready(pod) | Goal::Restart(pod) => {
                // It learns of a pod with its next renewal at the latest.
                let told = query.timer(Timeout::Reconnection, Timer::Lease.into());
                self.container(pod).map_or(told, |container| container.wait(query))
            }
            _ => Wait::NOTHING,
        }
    }
}
