//! Graceful shutdown of pool workers, app servers, balancers and proxies.
//!
//! After [`Command::Stop`] the process refuses new requests, fails health checks, finishes the requests in progress and
//! exits. Real servers close their listening socket for this. The simulator multiplexes all requests to a peer on one
//! connection, so they are refused one by one, like HTTP/2 streams after a `GOAWAY`.

use ha_lab_sim::{Input, Micros, Outbox, System};

use crate::ha::message::{Answer, Command, Message, Timer};
use crate::ha::note::Note;
use crate::ha::system::{Ha, Node, NodeKind};

/// The longest wait for requests in progress. A proxy has no request timeout, so it could otherwise wait forever.
const GRACE_PERIOD_US: Micros = 30_000_000;

/// Whether a process is shutting down.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(in crate::ha) struct Shutdown {
    started: bool,
}

impl Node {
    /// Whether the process has been told to stop, and hasn't exited yet.
    pub fn is_stopping(&self) -> bool {
        match &self.kind {
            NodeKind::Data(node) => node.is_stopping(),
            NodeKind::Holder(worker) => worker.is_stopping(),
            NodeKind::Member(member) => member.is_stopping(),
            _ => self.shutdown.started,
        }
    }
}

impl Shutdown {
    pub(in crate::ha) fn has_started(self) -> bool {
        self.started
    }

    /// Handles an input in place of the process if it concerns the shutdown, and returns whether it did.
    pub(in crate::ha) fn intercepts(&mut self, process: &NodeKind, input: &Input<Ha>, out: &mut Outbox<Ha>) -> bool {
        match *input {
            Input::Command(Command::Stop) if is_idle(process).is_some() => {
                if !std::mem::replace(&mut self.started, true) {
                    out.note(Note::ShuttingDown);
                    out.set_timer(Timer::Shutdown, GRACE_PERIOD_US, GRACE_PERIOD_US);
                    self.exit_if_idle(process, out);
                }
            }
            _ if !self.started => return false,
            Input::Timer(Timer::Shutdown) => out.exit(),
            Input::Message { from, body: Message::Request { id, attempt, .. }, .. } => {
                out.stream(from, Message::Response { id, attempt, answer: Answer::Refused, epoch: 0 });
            }
            Input::Message { from, ref body, .. } => {
                let Some(failed_check) = Ha::refusal(body) else { return false };
                out.datagram(from, failed_check);
            }
            _ => return false,
        }
        true
    }

    /// Ends the process if it is shutting down and has answered every request that it accepted.
    pub(in crate::ha) fn exit_if_idle(self, process: &NodeKind, out: &mut Outbox<Ha>) {
        if self.started && is_idle(process) == Some(true) {
            out.exit_idle();
        }
    }
}

/// Whether a process has no request in progress; `None` for the kinds of process that stop in another way.
fn is_idle(process: &NodeKind) -> Option<bool> {
    match process {
        NodeKind::Worker(worker) => Some(worker.is_idle()),
        NodeKind::App(app) => Some(app.worker().is_idle()),
        NodeKind::Balancer(balancer) => Some(balancer.is_idle()),
        NodeKind::Gateway(gateway) => Some(gateway.open_requests() == 0),
        NodeKind::Proxy(proxy) => Some(proxy.open_requests() == 0),
        _ => None,
    }
}
