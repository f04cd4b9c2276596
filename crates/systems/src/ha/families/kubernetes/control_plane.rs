//! The control plane as one process: it takes reports and commands, runs the controllers, and publishes the result.
//!
//! Invariant: kubelets and proxies are only told what is on the disk, so a crash can't give two pods the same machine.

mod wait;

use std::rc::Rc;

use ha_lab_sim::{Input, LocalTime, MachineId, Micros, Outbox, Rng, Ticket};

use super::message::{Assigned, PodStatus};
use super::node_lifecycle::{self, NodeLifecycle};
use super::{
    Cluster, Command, Message, Note, Pod, RECONNECT_US, Timer, deployment, drain, options, progress, replica_set,
    scheduler, set_timer,
};
use crate::ha::inspect::Role;
use crate::ha::program::Program;
use crate::ha::wait::{Query, Wait};
use crate::ha::{Config, Durable, Ha, Write, message};

/// The API server, etcd, the controller manager and the scheduler.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ControlPlane {
    config: Rc<Config>,
    cluster: Cluster,
    lifecycle: NodeLifecycle,
    /// The state on the disk.
    published: Rc<Cluster>,
    /// The state that is being written.
    writing: Option<(Ticket, Rc<Cluster>)>,
}

impl ControlPlane {
    #[inline(never)]
    pub(in crate::ha) fn new(config: Rc<Config>, durable: &Durable) -> Self {
        let published = durable.cluster.clone().expect("the control plane's disk has the cluster");
        Self {
            config,
            cluster: Cluster::clone(&published),
            lifecycle: NodeLifecycle::new(&published),
            published,
            writing: None,
        }
    }

    /// Returns the stored objects.
    pub fn cluster(&self) -> &Cluster {
        &self.cluster
    }

    /// Whether no more nodes of a zone are tainted, because too many have failed.
    pub fn pauses_evictions(&self, zone: Option<u8>) -> bool {
        self.lifecycle.is_paused(zone)
    }

    /// Returns the check at which a node becomes `NotReady` unless it renews its Lease, given the time of the next check.
    pub(super) fn not_ready_at(&self, index: usize, next_check: LocalTime) -> LocalTime {
        let options = options(&self.config);
        let wait_us = options.node_monitor_grace_period_us.next_multiple_of(options.node_monitor_period_us);
        self.lifecycle.seen(index).unwrap_or(next_check).after(wait_us)
    }

    fn start(&mut self, first: bool, out: &mut Outbox<Ha>) {
        let options = options(&self.config);
        out.set_timer(Timer::Monitor.into(), 0, if first { options.node_monitor_period_us } else { 0 });
        for node in &self.cluster.nodes {
            if node.is_tainted {
                node_lifecycle::start_toleration(node.machine, options, out);
            }
            if node.is_draining {
                set_timer(out, Timer::Drain(node.machine), 0);
            }
        }
        for pod in &mut self.cluster.pods {
            // The scheduler tries again, and says why it fails.
            pod.unschedulable = None;
        }
        if !first {
            self.config.layout.entry_points().iter().for_each(|proxy| self.send_endpoints(*proxy, out));
        }
    }

    fn timer(&mut self, now: LocalTime, timer: Timer, out: &mut Outbox<Ha>) {
        let options = options(&self.config);
        match timer {
            Timer::Monitor => {
                self.lifecycle.monitor(now, &mut self.cluster, options, self.config.seed, out);
                set_timer(out, Timer::Monitor, options.node_monitor_period_us);
            }
            Timer::Taint => self.lifecycle.taint(now, &mut self.cluster, options, out),
            Timer::Toleration(node) => node_lifecycle::evict(&mut self.cluster, node, out),
            Timer::Drain(node) => self.command(Command::Drain(node), out),
            Timer::Reconnect(proxy) => self.send_endpoints(proxy, out),
            _ => {}
        }
    }

    fn command(&mut self, command: Command, out: &mut Outbox<Ha>) {
        let (cluster, options) = (&mut self.cluster, &options(&self.config).deployment);
        match command {
            Command::Rollout(release) => deployment::roll_out(cluster, release),
            Command::Undo => deployment::undo(cluster),
            Command::Scale(replicas) => deployment::scale(cluster, options, replicas, out),
            Command::Cordon(node) => drain::cordon(cluster, node, true, out),
            Command::Uncordon(node) => drain::cordon(cluster, node, false, out),
            Command::Drain(node) => drain::drain(cluster, options.disruption_budget, node, out),
            Command::DeletePod(pod) => cluster.delete(pod),
        }
    }

    fn message(&mut self, now: LocalTime, from: MachineId, body: &Message, out: &mut Outbox<Ha>) {
        match body {
            Message::Report { renews_lease, pods } => {
                if *renews_lease {
                    self.lifecycle.renewed(&mut self.cluster, from, out);
                    self.send_pods(from, out);
                }
                pods.iter().for_each(|status| self.record_status(now, *status, out));
            }
            Message::Watch => self.send_endpoints(from, out),
            _ => {}
        }
    }

    fn record_status(&mut self, now: LocalTime, status: PodStatus, out: &mut Outbox<Ha>) {
        self.cluster.orphans.retain(|pod| pod.spec.uid != status.uid || !status.has_terminated);
        let Some(index) = self.cluster.pods.iter().position(|pod| pod.spec.uid == status.uid) else { return };
        let pod = &mut self.cluster.pods[index];
        (pod.has_started, pod.restarts, pod.started_at) = (true, status.restarts, status.started_at);
        pod.set_ready(now, status.is_ready, out);
        if status.has_terminated {
            out.note(Note::Removed { pod: self.cluster.pods.remove(index).spec.machine }.into());
        }
    }

    fn update_availability(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let min_ready_us = options(&self.config).deployment.min_ready_us;
        let left_us = |pod: &Pod| -> Option<Micros> { Some(min_ready_us.saturating_sub(now.since(pod.ready_since?))) };
        for pod in &mut self.cluster.pods {
            pod.is_available |= left_us(pod) == Some(0);
        }
        if let Some(wait_us) = self.cluster.pods.iter().filter(|pod| !pod.is_available).filter_map(left_us).min() {
            set_timer(out, Timer::MinReady, wait_us);
        }
    }

    /// Runs the controllers until none has anything to do. Each round moves the replica sets towards their final sizes.
    fn reconcile(&mut self, out: &mut Outbox<Ha>) {
        let (cluster, options) = (&mut self.cluster, options(&self.config));
        loop {
            let before = cluster.clone();
            replica_set::reconcile(cluster, &self.config, out);
            if options.deployment.termination_grace_period_us == 0 {
                cluster.remove_terminating(out);
            }
            scheduler::schedule(cluster, options, Some(self.config.seed), out);
            deployment::reconcile(cluster, &options.deployment, out);
            if *cluster == before {
                return drain::finish(cluster, out);
            }
        }
    }

    /// Tells the kubelets and the proxies what a synced write has changed for them.
    fn publish(&mut self, synced: Ticket, out: &mut Outbox<Ha>) {
        let Some((_, written)) = self.writing.take_if(|(ticket, _)| *ticket <= synced) else { return };
        let before = std::mem::replace(&mut self.published, written);
        for node in &self.config.layout.service.kubernetes_nodes {
            // The kubelet itself has reported when its containers started.
            let news =
                |cluster| assigned(cluster, *node).into_iter().map(|pod| (pod.spec, pod.is_deleted, pod.restarts));
            if !news(&self.published).eq(news(&before)) {
                self.send_pods(*node, out);
            }
        }
        if self.published.endpoints(&self.config) != before.endpoints(&self.config) {
            self.config.layout.entry_points().iter().for_each(|proxy| self.send_endpoints(*proxy, out));
        }
    }

    fn send_pods(&self, node: MachineId, out: &mut Outbox<Ha>) {
        let mut pods = assigned(&self.published, node);
        // A restarted kubelet must not stop a removed pod again, because its machine may have another one by then.
        pods.retain(|assigned| {
            self.cluster.pods.iter().chain(&self.cluster.orphans).any(|pod| pod.spec == assigned.spec)
        });
        out.stream(node, Message::Pods(pods.into()).into());
    }

    fn send_endpoints(&self, proxy: MachineId, out: &mut Outbox<Ha>) {
        out.stream(proxy, Message::Endpoints(self.published.endpoints(&self.config).into()).into());
    }
}

impl Program for ControlPlane {
    fn step(&mut self, now: LocalTime, input: Input<Ha>, first: bool, _: &mut Rng, out: &mut Outbox<Ha>) {
        match input {
            Input::Start => self.start(first, out),
            Input::Timer(message::Timer::Kubernetes(timer)) => self.timer(now, timer, out),
            Input::Command(message::Command::Kubernetes(command)) => self.command(command, out),
            Input::Message { from, body: message::Message::Kubernetes(ref body), .. } => {
                self.message(now, from, body, out);
            }
            Input::Synced(ticket) => self.publish(ticket, out),
            // The next check of the nodes writes again.
            Input::WriteFailed(_) => return self.writing = None,
            Input::Closed { peer, .. } if self.config.layout.entry_points().contains(&peer) => {
                set_timer(out, Timer::Reconnect(peer), RECONNECT_US);
            }
            _ => return,
        }
        self.update_availability(now, out);
        self.reconcile(out);
        progress::check(now, &mut self.cluster, options(&self.config), out);
        if self.writing.is_none() && self.cluster != *self.published {
            let cluster = Rc::new(self.cluster.clone());
            self.writing = Some((out.persist(Write::Cluster(Rc::clone(&cluster))), cluster));
        }
    }

    fn role(&self) -> Role {
        Role::ControlPlane
    }

    fn wait(&self, query: Query<'_>) -> Wait {
        self.wait_for_goal(query)
    }
}

impl Pod {
    pub(super) fn set_ready(&mut self, now: LocalTime, is_ready: bool, out: &mut Outbox<Ha>) {
        if self.ready_since.is_some() != is_ready {
            (self.ready_since, self.is_available) = (is_ready.then_some(now), false);
            if !self.is_terminating {
                out.note(Note::PodReady { pod: self.spec.machine, on: is_ready }.into());
            }
        }
    }
}

fn assigned(cluster: &Cluster, node: MachineId) -> Vec<Assigned> {
    let assigned = |pod: &Pod| Assigned {
        spec: pod.spec,
        is_deleted: pod.is_terminating,
        has_started: pod.has_started,
        restarts: pod.restarts,
        started_at: pod.started_at,
    };
    cluster.pods.iter().chain(&cluster.orphans).filter(|pod| pod.node == Some(node)).map(assigned).collect()
}
