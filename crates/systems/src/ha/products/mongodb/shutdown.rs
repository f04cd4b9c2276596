//! The shutdown of a member (`mongod_main.cpp`: `shutdownTask`).
//!
//! A primary first hands over to a secondary. The member then *quiesces*: it still replicates, but serves no client, and neither
//! votes nor runs for election. So the successor needs a majority without the old primary, and without an arbiter, which
//! still takes that primary for healthy.

use ha_lab_sim::{Input, LocalTime, Micros, Outbox};

use crate::ha::manager::member::Member;
use crate::ha::manager::raft::{Input as RaftInput, Message as RaftMessage, Timer as RaftTimer};
use crate::ha::message::{Message, OpKind, Timer};
use crate::ha::system::Ha;

/// The default `shutdownTimeoutMillisForSignaledShutdown`.
const QUIESCE_US: Micros = 15_000_000;

/// Whether this is a member of a replica set that is shutting down.
pub(crate) fn is_quiescing(server: &Member) -> bool {
    server.stopping && super::is_mongodb(server)
}

/// Starts the time until the exit. Returns false if this is no member of a replica set, or an arbiter, which exits at once.
pub(crate) fn begin_quiesce(server: &mut Member, out: &mut Outbox<Ha>) -> bool {
    let quiesces = super::is_mongodb(server) && !server.is_arbiter(server.me);
    if quiesces && !std::mem::replace(&mut server.stopping, true) {
        out.set_timer(Timer::Shutdown, QUIESCE_US, QUIESCE_US);
    }
    quiesces
}

/// Whether the member refuses a request because it is shutting down. It serves reads until it has handed over.
pub(crate) fn refuses(server: &Member, kind: OpKind) -> bool {
    is_quiescing(server) && (kind != OpKind::Read || server.leadership.is_none())
}

/// Whether the shutdown takes this input away from the member.
pub(crate) fn takes_input(server: &mut Member, now: LocalTime, input: &Input<Ha>, out: &mut Outbox<Ha>) -> bool {
    match *input {
        _ if !is_quiescing(server) => return false,
        Input::Timer(Timer::Shutdown) => out.exit(),
        // A primary learns the new term, and steps down.
        Input::Message { from, body: Message::Raft(RaftMessage::RequestVote { term, pre: false, .. }), .. } => {
            let body = RaftMessage::Vote { term, pre: false, granted: false };
            server.step_raft(now, RaftInput::Message { from, body }, None, out);
        }
        Input::Message {
            body: Message::Raft(RaftMessage::RequestVote { .. } | RaftMessage::TimeoutNow { .. }),
            ..
        }
        | Input::Timer(Timer::Raft(RaftTimer::Election)) => {}
        _ => return false,
    }
    true
}
