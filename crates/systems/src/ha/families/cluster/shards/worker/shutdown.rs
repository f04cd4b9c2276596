//! An orderly stop (SIGTERM) of a worker.
//!
//! The worker stops taking writes and waits until its standbys have its logs. It then revokes its own lease, so the manager
//! reassigns its shards at once. Each of the two waits is limited to the failure detection timeout. If the manager can't be
//! reached in that time, the lease expires as after a crash.
//!
//! A Kafka broker doesn't wait for its standbys. It asks the manager first, and keeps serving until it learns that its
//! partitions have moved.

use ha_lab_sim::{Input, LocalTime, MachineId, Outbox};

use super::Worker;
use crate::ha::config::Router;
use crate::ha::manager::registry::{self, RegistryCommand, Revision};
use crate::ha::message::{Answer, Message, Timer};
use crate::ha::note::StepDown;
use crate::ha::products::kafka::broker::controlled_shutdown_us;
use crate::ha::system::Ha;

/// The phase of an orderly stop.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Shutdown {
    /// Waiting for the standbys to catch up.
    Flushing,
    /// Waiting for the registry to show that `member` has revoked `lease`. Only a broker `is_serving` meanwhile.
    Leaving { lease: Revision, member: MachineId, is_serving: bool },
}

impl Worker {
    pub(super) fn begin_stop(&mut self, out: &mut Outbox<Ha>) {
        if self.shutdown.is_some() {
            return;
        }
        if let Some((limit_us, (lease, _))) =
            controlled_shutdown_us(&self.config).zip(self.registrar.lease_and_expiry())
        {
            self.registrar.leave(out);
            self.shutdown = Some(Shutdown::Leaving { lease, member: self.registrar.member(), is_serving: true });
            return out.set_timer(Timer::Shutdown, limit_us, limit_us);
        }
        self.shutdown = Some(Shutdown::Flushing);
        for node in self.nodes_mut() {
            node.begin_stop();
        }
        if self.is_terminating_pod() {
            for proxy in &self.config.layout.proxies {
                out.datagram(*proxy, Message::Stopping { epoch: 0 });
            }
        }
        self.limit_wait(out);
    }

    /// Whether an orderly stop has begun.
    pub(in crate::ha) fn is_stopping(&self) -> bool {
        self.shutdown.is_some() || self.agent.as_ref().is_some_and(|agent| agent.is_stopping)
    }

    /// Whether this is a pod that Kubernetes has taken out of its Service, whatever the readiness probe says.
    pub(super) fn is_terminating_pod(&self) -> bool {
        self.shutdown.is_some() && matches!(self.config.router, Router::Proxy(proxy) if proxy.node_grace_us.is_some())
    }

    /// Steps down and revokes the lease, once the standbys have caught up or the wait for them has `timed_out`.
    pub(super) fn continue_stop(&mut self, now: LocalTime, timed_out: bool, out: &mut Outbox<Ha>) {
        let is_flushed = || self.nodes.iter().flatten().all(|node| node.is_flushed());
        if self.shutdown != Some(Shutdown::Flushing) || !(timed_out || is_flushed()) {
            return;
        }
        self.stop_nodes(now, out);
        let Some((lease, _)) = self.registrar.lease_and_expiry() else { return out.exit() };
        self.registrar.leave(out);
        self.shutdown = Some(Shutdown::Leaving { lease, member: self.registrar.member(), is_serving: false });
        self.limit_wait(out);
    }

    fn stop_nodes(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        for shard in 0..self.config.shards() {
            self.with_node(shard, out, |node, out| node.announce_stop(now, StepDown::Stopped, out));
        }
    }

    /// Exits when the lease is gone, or the wait for that has timed out. Returns whether the data nodes no longer run.
    pub(super) fn finish_stop(&mut self, now: LocalTime, input: &Input<Ha>, out: &mut Outbox<Ha>) -> bool {
        let Some(Shutdown::Leaving { lease, member, is_serving }) = self.shutdown else { return false };
        let map = self.registrar.map();
        let is_over = map.revision() >= lease && !map.has_lease(self.index, lease)
            || matches!(input, Input::Timer(Timer::Shutdown));
        let has_stopped = is_over || !is_serving;
        if has_stopped && let Input::Message { from, body: Message::Request { id, attempt, .. }, .. } = *input {
            out.stream(from, Message::Response { id, attempt, answer: Answer::NotMaster(None), epoch: 0 });
        }
        // A broker repeats its request with each heartbeat.
        let is_repeated = is_serving && matches!(input, Input::Timer(Timer::Registry(registry::Timer::KeepAlive)));
        if is_over {
            if is_serving {
                self.stop_nodes(now, out);
            }
            out.exit();
        } else if is_repeated || member != self.registrar.member() {
            self.shutdown = Some(Shutdown::Leaving { lease, member: self.registrar.member(), is_serving });
            self.registrar.ask(RegistryCommand::Revoke { worker: self.index, lease }, out);
        }
        has_stopped
    }

    /// Whether only the manager's confirmation is missing. The data nodes no longer run.
    pub(super) fn has_left(&self) -> bool {
        matches!(self.shutdown, Some(Shutdown::Leaving { is_serving: false, .. }))
    }

    fn limit_wait(&self, out: &mut Outbox<Ha>) {
        let extra_us = self.nodes.iter().flatten().map(|node| node.extra_wait_us()).max().unwrap_or(0);
        let limit_us = crate::ha::Detector::default().limit_us(&self.config.nodes.detection) + extra_us;
        out.set_timer(Timer::Shutdown, limit_us, limit_us);
    }
}
