//! Write forwarding by a Raft member that isn't leader, as in etcd (`Config::forwards`).
//!
//! The member forwards writes to the leader that it knows. If that leader is dead, they are silently lost. Without a
//! leader, they are queued until there is one. This member answers the client when it has applied the write, or after
//! etcd's request timeout (`config.go`, `ReqTimeout`).

use ha_lab_sim::{LocalTime, Micros, Outbox};

use super::super::raft::{Config, Input};
use super::super::service::Cmd;
use super::{Asked, Core, Member};
use crate::ha::limits::UNACKNOWLEDGED;
use crate::ha::message::{Answer, Op, Pos, Timer};
use crate::ha::system::Ha;

/// The part of the request timeout for queueing, computation and disk latency. Two election timeouts are added.
const QUEUES_US: Micros = 5_000_000;

/// A write that is queued or forwarded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Passed {
    asked: Asked,
    op: Op,
    since: LocalTime,
    /// Whether the write has been sent to a leader.
    sent: bool,
}

fn patience_us(config: &Config) -> Micros {
    QUEUES_US + 2 * config.timing.base_us()
}

impl Member {
    /// Tracks a write that this member cannot propose. `sent` says whether it has been forwarded to a leader.
    pub(super) fn pass_on(&mut self, now: LocalTime, asked: Asked, sent: bool, out: &mut Outbox<Ha>) {
        if self.passed.len() >= UNACKNOWLEDGED {
            return self.answer(asked, Answer::Failed, out);
        }
        if self.passed.is_empty() {
            let patience_us = patience_us(&self.raft_config());
            out.set_timer(Timer::Passed, patience_us, patience_us);
        }
        let op = Op { kind: asked.kind, key: asked.key };
        self.passed.push_back(Passed { asked, op, since: now, sent });
    }

    /// Forwards the queued writes once there is a leader. Queued writes are always the newest.
    pub(super) fn send_what_waits(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        if self.passed.back().is_none_or(|newest| newest.sent) || !self.has_leader() {
            return;
        }
        let mut commands = Vec::new();
        for write in self.passed.iter_mut().filter(|write| !write.sent) {
            write.sent = true;
            commands.push(Cmd::Write { request: Some(write.asked.id), op: write.op });
        }
        for command in commands {
            self.raft(now, Input::Propose(command), None, out);
        }
    }

    /// Acknowledges a forwarded write that has just been applied.
    pub(super) fn passed_is_done(&mut self, cmd: &Cmd, at: Pos, version: Pos, out: &mut Outbox<Ha>) {
        let Some(id) = cmd.request().filter(|_| !self.passed.is_empty()) else { return };
        while let Some(place) = self.passed.iter().position(|write| write.asked.id == id) {
            if let Some(write) = self.passed.remove(place) {
                self.acknowledge(write.asked, at, version, out);
            }
        }
    }

    /// Fails the writes that have timed out.
    pub(super) fn passed_is_late(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let Core::Raft(_) = self.core else { return };
        let patience_us = patience_us(&self.raft_config());
        while let Some(write) = self.passed.pop_front_if(|write| now.since(write.since) >= patience_us) {
            self.answer(write.asked, Answer::Unknown, out);
        }
        if let Some(oldest) = self.passed.front() {
            let left_us = patience_us - now.since(oldest.since);
            out.set_timer(Timer::Passed, left_us, left_us);
        }
    }
}
