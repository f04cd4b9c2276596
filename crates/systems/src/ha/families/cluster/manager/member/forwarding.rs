//! Write forwarding by a Raft member that isn't leader, as in etcd (`Config::forwards`).
//!
//! The member forwards writes to the leader that it knows. If that leader is dead, they are silently lost. Without a
//! leader, they are queued until there is one. This member answers the client when it has applied the write, or after
//! etcd's request timeout (`config.go`, `ReqTimeout`).

use ha_lab_sim::{LocalTime, Micros, Outbox};

use super::super::raft::{Config, Input};
use super::super::service::Cmd;
use super::{ClientRequest, Core, Member};
use crate::ha::limits::may_wait;
use crate::ha::message::{Answer, Op, Pos, Timer};
use crate::ha::system::Ha;

/// The part of the request timeout for queueing, computation and disk latency. Two election timeouts are added.
const QUEUES_US: Micros = 5_000_000;

/// A write that is queued or forwarded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct ForwardedWrite {
    request: ClientRequest,
    op: Op,
    since: LocalTime,
    /// Whether the write has been sent to a leader.
    sent: bool,
}

fn request_timeout_us(config: &Config) -> Micros {
    QUEUES_US + 2 * config.timing.base_us()
}

impl Member {
    /// Tracks a write that this member cannot propose. `sent` says whether it has been forwarded to a leader.
    pub(super) fn track_forwarded(&mut self, now: LocalTime, request: ClientRequest, sent: bool, out: &mut Outbox<Ha>) {
        if !may_wait(request.id, self.forwarded.iter().map(|write| write.request.id), out) {
            return self.answer(request, Answer::Failed, out);
        }
        if self.forwarded.is_empty() {
            let request_timeout_us = request_timeout_us(&self.raft_config());
            out.set_timer(Timer::Passed, request_timeout_us, request_timeout_us);
        }
        let op = Op { kind: request.kind, key: request.key };
        self.forwarded.push_back(ForwardedWrite { request, op, since: now, sent });
    }

    /// Forwards the queued writes once there is a leader. Queued writes are always the newest.
    pub(super) fn forward_queued(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        if self.forwarded.back().is_none_or(|newest| newest.sent) || !self.has_leader() {
            return;
        }
        let mut commands = Vec::new();
        for write in self.forwarded.iter_mut().filter(|write| !write.sent) {
            write.sent = true;
            commands.push(Cmd::Write { request: Some(write.request.id), op: write.op });
        }
        for command in commands {
            self.step_raft(now, Input::Propose(command), None, out);
        }
    }

    /// Acknowledges a forwarded write that has just been applied.
    pub(super) fn acknowledge_forwarded(&mut self, cmd: &Cmd, at: Pos, version: Pos, out: &mut Outbox<Ha>) {
        let Some(id) = cmd.request().filter(|_| !self.forwarded.is_empty()) else { return };
        while let Some(position) = self.forwarded.iter().position(|write| write.request.id == id) {
            if let Some(write) = self.forwarded.remove(position) {
                self.acknowledge(write.request, at, version, out);
            }
        }
    }

    /// Fails the writes that have timed out.
    pub(super) fn expire_forwarded(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let Core::Raft(_) = self.core else { return };
        let request_timeout_us = request_timeout_us(&self.raft_config());
        while let Some(write) = self.forwarded.pop_front_if(|write| now.since(write.since) >= request_timeout_us) {
            self.answer(write.request, Answer::Unknown, out);
        }
        if let Some(oldest) = self.forwarded.front() {
            let left_us = request_timeout_us - now.since(oldest.since);
            out.set_timer(Timer::Passed, left_us, left_us);
        }
    }
}
