//! Gray failure: a node that answers heartbeats and shallow checks, but serves no request successfully.

use ha_lab_sim::Outbox;

use crate::ha::message::Command;
use crate::ha::note::Note;
use crate::ha::parts::durable::{Durable, Write};
use crate::ha::system::Ha;

/// The gray failure of a node that still answers heartbeats.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum GrayFailure {
    /// The node is healthy.
    #[default]
    None,
    /// Every request fails.
    Fails,
    /// Requests hang.
    Hangs,
}

/// A node's gray failure, and whether its release causes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in crate::ha) struct Gray {
    pub trouble: GrayFailure,
    /// Whether the installed release is the cause, so that a restart doesn't help.
    bad_release: bool,
}

impl Gray {
    pub fn new(durable: &Durable) -> Self {
        let bad_release = durable.bad_release;
        Self { trouble: if bad_release { GrayFailure::Fails } else { GrayFailure::None }, bad_release }
    }

    /// Logs the gray failure if the node starts with a bad release.
    pub fn start(self, out: &mut Outbox<Ha>) {
        if self.bad_release {
            out.note(Note::TurnedGray { hang: false });
        }
    }

    /// Starts or ends a gray failure or a bad release. `persist` stores the release on the node's disk.
    pub fn command(&mut self, command: Command, out: &mut Outbox<Ha>, persist: impl FnOnce(Write, &mut Outbox<Ha>)) {
        let (failure, bad_release) = match command {
            Command::Gray { hang: true } => (GrayFailure::Hangs, self.bad_release),
            Command::Gray { hang: false } => (GrayFailure::Fails, self.bad_release),
            Command::BadRelease => (GrayFailure::Fails, true),
            Command::Recover => (GrayFailure::None, false),
            _ => return,
        };
        if bad_release != self.bad_release {
            persist(Write::Release { bad: bad_release }, out);
        }
        if failure != GrayFailure::None {
            out.note(Note::TurnedGray { hang: failure == GrayFailure::Hangs });
        } else if self.trouble != GrayFailure::None {
            out.note(Note::Recovered);
        }
        *self = Self { trouble: failure, bad_release };
    }
}
