//! The machines' logs: which events a real program would log, and the status codes of its answers.

use ha_lab_sim::{MachineId, SimTime};
use ha_lab_systems::ha::kubernetes::Note as KubernetesNote;
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::service::{Failure, Note as ServiceNote};

use super::Exporter;
use crate::simulation::SECOND_US;
use crate::{Group, LogLine, Machine, Message};

/// A message that repeats within this time is counted instead of logged.
pub(crate) const REPEAT_S: u32 = 10;
const MAX_LOG_LINES: usize = 200;

/// What determines the status code of a server's next error.
#[derive(Clone, Copy, Default)]
pub(crate) struct LastError {
    /// The time of its last failed call or rejection, and the status code that follows from it.
    cause: Option<(SimTime, u16)>,
    /// The status code of its last error, which a load balancer passes on.
    status: Option<u16>,
    /// Whether its program is down or shutting down, so that it refuses new connections.
    is_closed: bool,
}

impl Exporter {
    pub(super) fn log(&mut self, at: SimTime, machine: MachineId, message: Message) {
        let Some(Machine { log, .. }) = self.monitoring.machines.get_mut(machine.index()) else { return };
        if self.unreachable >> machine.index() & 1 == 1 {
            return;
        }
        let at_s = (at.us() / SECOND_US) as u32;
        let mut recent = log.iter_mut().rev().take_while(|line| line.at_s + REPEAT_S > at_s);
        // Merging a change of state into an earlier line would put it out of order.
        let is_frequent = matches!(
            message,
            Message::CallFailed(..)
                | Message::Rejected(_)
                | Message::Answered(_)
                | Message::QueryFailed
                | Message::Note(Note::QueueFull { .. } | Note::DiskFailed)
        );
        if let Some(line) = recent.find(|line| is_frequent && line.message == message) {
            line.repeats += 1;
            return;
        }
        if log.len() == MAX_LOG_LINES {
            log.remove(0);
        }
        log.push(LogLine { at_s, message, repeats: 0 });
    }

    pub(super) fn set_closed(&mut self, machine: MachineId, is_closed: bool) {
        self.errors[machine.index()].is_closed = is_closed;
    }

    /// Whether a failure that a machine sends now is a refused connection, which its program neither sees nor counts.
    pub(super) fn is_refusal(&self, at: SimTime, machine: MachineId) -> bool {
        let error = &self.errors[machine.index()];
        error.is_closed && error.cause.is_none_or(|(when, _)| when != at)
    }

    pub(super) fn log_failed_call(&mut self, at: SimTime, machine: MachineId, to: MachineId, why: Failure) {
        let status = match why {
            _ if self.group(machine) != Some(Group::Balancer) => 500,
            Failure::ErrorResponse => self.errors[to.index()].status.unwrap_or(500),
            Failure::TimedOut => 504,
            _ => 502,
        };
        self.errors[machine.index()].cause = Some((at, status));
        self.log(at, machine, Message::CallFailed(to, why));
    }

    pub(super) fn log_rejection(&mut self, at: SimTime, machine: MachineId, why: Failure) {
        let status = match why {
            Failure::RateLimited => 429,
            Failure::DeadlinePassed => 504,
            _ => 503,
        };
        self.errors[machine.index()].cause = Some((at, status));
        self.log(at, machine, Message::Rejected(why));
    }

    pub(super) fn log_answer(&mut self, at: SimTime, machine: MachineId, is_success: bool) {
        match self.group(machine) {
            Some(Group::Balancer | Group::App | Group::Pod | Group::Dependency) => {
                let error = &mut self.errors[machine.index()];
                let cause = error.cause.filter(|(when, _)| *when == at);
                let status =
                    if is_success { 200 } else { *error.status.insert(cause.map_or(500, |(_, status)| status)) };
                self.log(at, machine, Message::Answered(status));
            }
            Some(Group::Database | Group::Proxy) if !is_success => self.log(at, machine, Message::QueryFailed),
            _ => {}
        }
    }
}

/// Whether a real program would log this. A note that isn't listed stays hidden, so a new one can't give a cause away.
pub fn is_logged(note: &Note) -> bool {
    matches!(
        note,
        Note::Routed { .. }
            | Note::Health { .. }
            | Note::Suspected { .. }
            | Note::NoMaster { .. }
            | Note::Trusted { .. }
            | Note::CanvassFailed { .. }
            | Note::Decided { .. }
            | Note::BecameMaster { .. }
            | Note::SteppedDown { .. }
            | Note::Follows { .. }
            | Note::Degraded { .. }
            | Note::Rewound { .. }
            | Note::DiskFailed
            | Note::SwitchoverBegan { .. }
            | Note::SwitchoverFailed { .. }
            | Note::Ejected { .. }
            | Note::Reinstated { .. }
            | Note::Draining { .. }
            | Note::Ready { .. }
            | Note::NobodyIn
            | Note::QueueFull { .. }
            | Note::ShuttingDown
            | Note::Kubernetes(
                KubernetesNote::NodeNotReady { .. }
                    | KubernetesNote::NodeReady { .. }
                    | KubernetesNote::Cordoned { .. }
                    | KubernetesNote::Drained { .. }
                    | KubernetesNote::TaintEviction { .. }
                    | KubernetesNote::Evicted { .. }
                    | KubernetesNote::EvictionRefused { .. }
                    | KubernetesNote::Scaled { .. }
                    | KubernetesNote::RolledOut { .. }
                    | KubernetesNote::Scheduled { .. }
                    | KubernetesNote::FailedScheduling { .. }
                    | KubernetesNote::Unhealthy { .. }
                    | KubernetesNote::Killing { .. }
                    | KubernetesNote::BackOff { .. }
            )
            | Note::Service(
                ServiceNote::Breaker { .. }
                    | ServiceNote::UsesFront { .. }
                    | ServiceNote::CacheEjected { .. }
                    | ServiceNote::Vrrp { .. }
                    | ServiceNote::Program { .. }
                    | ServiceNote::OutOfMemory
            )
    )
}
