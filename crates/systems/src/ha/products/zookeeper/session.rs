//! ZooKeeper client sessions, which a client must open at a member before its first request.
//!
//! All of a client's requests wait until its session is open. When the member stops serving or the connection closes,
//! the client must open a session elsewhere. Opening takes `session_us`; if that is 0, clients need no sessions.

use ha_lab_sim::{LocalTime, MachineId, Outbox};
use litemap::LiteMap;

use crate::ha::manager::member::{ClientRequest, Core, Member};
use crate::ha::message::{Answer, Op, RequestId, Timer};
use crate::ha::parts::gray::GrayFailure;
use crate::ha::system::Ha;

/// A request's ID, attempt number and operation.
type QueuedRequest = (RequestId, u8, Op);

/// The clients with an open or pending session on a member.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Sessions(LiteMap<MachineId, Session>);

/// The session of one client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Session {
    /// The session is being opened, and these requests wait for it.
    Opening(Vec<QueuedRequest>),
    /// The session is open.
    Open,
    /// The session is open, and the leader has confirmed it.
    Validated,
}

/// Whether a request has to wait for its client's session.
pub(crate) fn awaits_session(
    server: &mut Member,
    from: MachineId,
    request: QueuedRequest,
    out: &mut Outbox<Ha>,
) -> bool {
    let setup_us = server.options().session_us;
    if setup_us == 0 || !matches!(&server.core, Core::Zab(core) if core.zab.serves()) {
        return false;
    }
    match server.sessions.0.get_mut(&from) {
        Some(Session::Open | Session::Validated) => return false,
        Some(Session::Opening(waiting)) => waiting.push(request),
        None => {
            server.sessions.0.insert(from, Session::Opening(vec![request]));
            out.set_timer(Timer::Session(from.number()), setup_us / 2, setup_us + setup_us / 2);
        }
    }
    true
}

/// Handles the requests that have waited for a session.
pub(crate) fn session_opened(server: &mut Member, now: LocalTime, client: MachineId, out: &mut Outbox<Ha>) {
    let Some(session) = server.sessions.0.get_mut(&client) else { return };
    if let Session::Opening(waiting) = std::mem::replace(session, Session::Open) {
        for (id, attempt, op) in waiting {
            server.request(now, client, id, attempt, op, out);
        }
    }
}

/// Whether a local read has to wait for the leader, which a follower asks about each new client
/// (`Learner.validateSession`). A `sync` takes the same round trip. The user's direct reads are those of a client
/// that is already connected.
pub(crate) fn awaits_validation(server: &Member, request: ClientRequest) -> bool {
    super::runs(&server.config)
        && server.leadership.is_none()
        && request.id.direct_node().is_none()
        && server.sessions.0.get(&request.from) == Some(&Session::Open)
}

/// Whether the client has seen a newer zxid than this member's, so that it has to try another one
/// (`ZooKeeperServer.processConnectRequest`). Comparing epochs is enough: within one, a follower has caught up once it has
/// validated the session. Direct reads, and those that go to any member, have a session of their own at each.
pub(crate) fn is_behind_client(server: &Member, id: RequestId, seen_epoch: u32) -> bool {
    super::runs(&server.config)
        && seen_epoch > server.epoch
        && id.direct_node().is_none()
        && !server.config.clients.reads_anywhere
        && server.gray.trouble == GrayFailure::None
        && server.may_read()
}

/// Records that the leader has confirmed a session.
pub(crate) fn session_validated(server: &mut Member, client: MachineId) {
    if let Some(session @ Session::Open) = server.sessions.0.get_mut(&client) {
        *session = Session::Validated;
    }
}

/// Closes the session of a client whose connection has closed.
pub(crate) fn close_session(server: &mut Member, client: MachineId) {
    server.sessions.0.remove(&client);
}

/// Closes all sessions because the member has stopped serving.
pub fn close_sessions(server: &mut Member, out: &mut Outbox<Ha>) {
    for (from, session) in std::mem::take(&mut server.sessions.0) {
        let Session::Opening(waiting) = session else { continue };
        for (id, attempt, op) in waiting {
            server.answer(
                ClientRequest { from, id, attempt, key: op.key, kind: op.kind },
                Answer::NotMaster(None),
                out,
            );
        }
    }
}
