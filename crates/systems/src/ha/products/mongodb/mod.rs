//! Where a MongoDB replica set differs from Raft: read and write concerns, and arbiters.
//!
//! With the default read concern, `local`, a member answers reads from its own log, whatever the write concern. With
//! `majority`, it answers from what is committed. A `linearizable` read waits for a no-op write to reach a majority. With
//! `w: 1`, a write that no secondary has received is rolled back after a failover. The core keeps arbiters out of
//! elections and commits. `heartbeats` has the rules for failure detection, and `shutdown` those for a stop.

pub mod heartbeats;
pub mod shutdown;

use ha_lab_sim::{LocalTime, MachineId, Outbox};

use crate::ha::config::{Config, ReplicationMode, Router};
use crate::ha::limits::may_wait;
use crate::ha::manager::Cmd;
use crate::ha::manager::Reads;
use crate::ha::manager::member::{ClientRequest, Core, Member};
use crate::ha::manager::raft::{Input, Message, Payload};
use crate::ha::message::{Answer, Op, OpKind, Pos, RequestId, Timer};
use crate::ha::own_value::DELAY_US;
use crate::ha::product::ProductKind;
use crate::ha::system::Ha;

/// The most messages that a delayed write holds back. Raft tolerates the loss of the others.
const HELD: usize = 1_024;

/// The state of a member of a replica set.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Server {
    heartbeats: heartbeats::Heartbeats,
    /// The entries that are held back while the user's write is delayed.
    delayed: Option<Vec<(MachineId, Message<Cmd>)>>,
}

/// Whether the members run MongoDB.
pub fn runs(config: &Config) -> bool {
    config.runs(ProductKind::MongoDb)
}

/// Whether the clients use MongoDB's driver, which finds the primary by asking the members.
pub(crate) fn has_driver(config: &Config) -> bool {
    runs(config) && config.router == Router::Discovery
}

/// Whether this is a member of a replica set.
pub(crate) fn is_mongodb(server: &Member) -> bool {
    runs(&server.config) && matches!(server.core, Core::Raft(_))
}

/// Whether the write concern is `w: 1`.
pub(crate) fn acknowledges_early(server: &Member) -> bool {
    server.config.cluster().is_none() && server.config.nodes.replication.mode == ReplicationMode::Async
}

/// Handles a read according to the read concern. Returns false if this is not a replica set.
pub(crate) fn read_from_replica_set(
    server: &mut Member,
    now: LocalTime,
    request: ClientRequest,
    out: &mut Outbox<Ha>,
) -> bool {
    if !is_mongodb(server) && !acknowledges_early(server) && !server.is_arbiter(server.me) {
        return false;
    }
    let (is_primary, concern) = (server.leadership.is_some(), server.options().reads);
    // The default read preference is `primary`, but a direct connection overrides it.
    let allows_secondary = concern.is_local()
        && (server.config.clients.reads_anywhere || request.id.direct_node().is_some() || !is_mongodb(server));
    let answer = match concern {
        _ if server.is_arbiter(server.me) || !is_primary && !allows_secondary => Answer::NotMaster(server.hint()),
        Reads::Local => {
            Answer::Done(uncommitted_version(server, request.key).unwrap_or(server.state.version(request.key)))
        }
        Reads::Majority => Answer::Done(server.state.version(request.key)),
        Reads::Linearizable if may_wait(request.id, server.writes.iter().map(|write| write.request.id), out) => {
            let no_op = Cmd::Write { request: None, op: Op { kind: OpKind::Read, key: 0 } };
            server.step_raft(now, Input::Propose(no_op), Some(request), out);
            return true;
        }
        Reads::Linearizable => Answer::Failed,
    };
    server.answer(request, answer, out);
    true
}

fn uncommitted_version(server: &Member, key: u8) -> Option<Pos> {
    let Core::Raft(core) = &server.core else { return None };
    let log = core.raft.log();
    (server.state.applied + 1..=log.last().index).rev().find_map(|index| {
        let entry = log.get(index)?;
        let is_same_key = matches!(entry.payload, Payload::Command(Cmd::Write { op, .. }) if op.key == key);
        is_same_key.then_some(Pos { epoch: entry.term, index })
    })
}

/// Pauses replication if this is the user's delayed write, and the primary doesn't wait for a majority.
pub(crate) fn begin_delay(server: &mut Member, id: RequestId, out: &mut Outbox<Ha>) {
    let is_delayed = id.own().is_some_and(|request| request.is_delayed);
    if is_delayed && acknowledges_early(server) && server.leadership.is_some() && server.mongodb.delayed.is_none() {
        server.mongodb.delayed = Some(Vec::new());
        out.set_timer(Timer::DelayedWrite, DELAY_US, DELAY_US);
    }
}

/// Holds back a message with entries while replication is paused. Returns whether it did.
pub fn delays(server: &mut Member, to: MachineId, message: &Message<Cmd>) -> bool {
    let (Some(held), Message::Append { .. }) = (&mut server.mongodb.delayed, message) else { return false };
    if held.len() < HELD {
        held.push((to, message.clone()));
    }
    true
}

/// Sends the entries that were held back.
pub(crate) fn end_delay(server: &mut Member, now: LocalTime, out: &mut Outbox<Ha>) {
    for (to, message) in server.mongodb.delayed.take().unwrap_or_default() {
        server.send_raft(now, to, message, out);
    }
}
