//! Graceful shutdown of pool workers, app servers, balancers and proxies.
//!
//! After [`Command::Stop`] the process refuses new requests, fails health checks, finishes the requests in progress and
//! exits. Real servers close their listening socket for this. The simulator multiplexes all requests to a peer on one
//! connection, so they are refused one by one, like HTTP/2 streams after a `GOAWAY`.

use ha_lab_sim::{Input, Micros, Outbox, System};

use crate::ha::message::{Answer, Command, Message, Timer};
use crate::ha::note::Note;
use crate::ha::program::Program;
use crate::ha::system::Ha;

/// The longest wait for requests in progress. A proxy has no request timeout, so it could otherwise wait forever.
const GRACE_PERIOD_US: Micros = 30_000_000;

/// How a process reacts to [`Command::Stop`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stop {
    /// It exits.
    AtOnce,
    /// It refuses new requests, and exits when it has answered the others.
    WhenIdle {
        /// Whether it has no request in progress.
        is_idle: bool,
    },
    /// It gets the command as an input.
    ByItself {
        /// Whether it has got the command.
        has_begun: bool,
    },
}

/// Whether a process is shutting down.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(in crate::ha) struct Shutdown {
    started: bool,
}

impl Shutdown {
    pub(in crate::ha) fn has_started(self) -> bool {
        self.started
    }

    /// Handles an input in place of the process if it concerns the shutdown, and returns whether it did.
    pub(in crate::ha) fn intercepts(&mut self, process: &dyn Program, input: &Input<Ha>, out: &mut Outbox<Ha>) -> bool {
        match *input {
            Input::Command(Command::Stop) => match process.stop() {
                Stop::AtOnce => out.exit(),
                Stop::ByItself { .. } => return false,
                Stop::WhenIdle { .. } if self.started => {}
                Stop::WhenIdle { .. } => {
                    self.started = true;
                    out.note(Note::ShuttingDown);
                    out.set_timer(Timer::Shutdown, GRACE_PERIOD_US, GRACE_PERIOD_US);
                    self.exit_if_idle(process, out);
                }
            },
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
    pub(in crate::ha) fn exit_if_idle(self, process: &dyn Program, out: &mut Outbox<Ha>) {
        if self.started && process.stop() == (Stop::WhenIdle { is_idle: true }) {
            out.exit_idle();
        }
    }
}
