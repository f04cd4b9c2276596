//! A data node as PostgreSQL, which Patroni configures, stops and demotes.

use ha_lab_sim::{LocalTime, MachineId, Outbox};

use crate::ha::config::{Config, ReplicationMode};
use crate::ha::master_standby::{DataNode, State};
use crate::ha::message::{InSync, Pos, RequestId, Timer};
use crate::ha::note::{Note, StepDown};
use crate::ha::parts::durable::Durable;
use crate::ha::parts::write_quorum::Confirmations;
use crate::ha::system::Ha;
use crate::ha::vocabulary::node_set::{bits, indexes};

/// The state of a PostgreSQL server.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Server {
    /// The confirmations that a write needs, once the agent has set them.
    standby_names: Option<Confirmations>,
    /// Whether the operator has restarted this primary, which then needs no promotion.
    restarted_as_primary: bool,
}

/// Returns the confirmations that a write needs, if an agent sets them. The node then changes no in-sync set itself.
pub fn confirmations(database: &DataNode) -> Option<Confirmations> {
    database.product.get::<Server>()?.standby_names
}

/// Returns whether PostgreSQL starts as the primary, and forgets the restart.
pub(crate) fn resumes_as_primary(database: &mut DataNode) -> bool {
    database.product.get_mut::<Server>().is_some_and(|own| std::mem::take(&mut own.restarted_as_primary))
        && database.ownership.was_last_owner
}

/// Returns `synchronous_standby_names`.
pub(crate) fn standby_names(database: &DataNode) -> Confirmations {
    own(database).standby_names.unwrap_or_default()
}

/// Sets `synchronous_standby_names`, which releases the writes that no longer have to wait.
pub(crate) fn set_standby_names(database: &mut DataNode, now: LocalTime, names: Confirmations, out: &mut Outbox<Ha>) {
    own_mut(database).standby_names = Some(names);
    note_standby_names(database, out);
    database.commit(now, out);
}

/// Shows `synchronous_standby_names` as the master's in-sync set.
pub(crate) fn note_standby_names(database: &mut DataNode, out: &mut Outbox<Ha>) {
    let names = confirmations(database).filter(|_| database.config.nodes.replication.mode != ReplicationMode::Async);
    let (State::Master(master), Some(names)) = (&mut database.state, names) else { return };
    // With `*`, any standby may confirm a write, but none is known to have them all.
    let members = if names.from == !(1 << database.index) { 0 } else { names.from } | 1 << database.index;
    if master.in_sync.members != members || master.round == 0 {
        master.in_sync = InSync { epoch: master.epoch, version: master.in_sync.version + 1, members };
        out.note(Note::InSyncSet { set: master.in_sync });
    }
    if std::mem::replace(&mut master.degraded, names.needed == 0) != master.degraded {
        out.note(Note::Degraded { on: master.degraded, needed: 1 });
    }
}

/// Sets whether PostgreSQL is in a fast shutdown, which ends all sessions at once.
pub(crate) fn set_shutting_down(database: &mut DataNode, is_on: bool) {
    database.shutdown.stopping = is_on;
}

/// Returns the replicas that are connected, as a bit set.
pub(crate) fn connected_replicas(database: &DataNode) -> u8 {
    let peers = database.as_master().into_iter().flat_map(|master| (0..).zip(&master.peers));
    bits(peers.filter(|(_, peer)| peer.linked).map(|(node, _)| node))
}

/// Returns the replicas that haven't confirmed the whole WAL, as a bit set.
pub(crate) fn lagging_replicas(database: &DataNode) -> u8 {
    let peers = database.as_master().into_iter().flat_map(|master| (0..).zip(&master.peers));
    bits(peers.filter(|(_, peer)| peer.has < database.log.last_index()).map(|(node, _)| node))
}

/// Sends the unconfirmed WAL again to those of these replicas (a bit set) whose connections have timed out. A WAL sender's
/// connection lasts until `wal_sender_timeout`, which is longer than the simulator's connection timeout.
pub(crate) fn resend_wal(database: &mut DataNode, replicas: u8, out: &mut Outbox<Ha>) {
    for node in indexes(replicas & !connected_replicas(database)).map(usize::from) {
        let State::Master(master) = &mut database.state else { return };
        let peer = &mut master.peers[node];
        (peer.linked, peer.next) = (true, peer.has + 1);
        database.send_log(node, out);
    }
}

/// Whether no other node has been the primary since this one was.
pub(crate) fn was_last_primary(database: &DataNode) -> bool {
    database.ownership.was_last_owner
}

/// Whether PostgreSQL was started without `standby.signal`, and is about to be the primary again.
pub(crate) fn starts_as_primary(database: &DataNode) -> bool {
    own(database).restarted_as_primary && database.ownership.was_last_owner
}

/// Ends the database process for a restart that doesn't change its role. One that `has_crashed` has the role of before.
pub(crate) fn restart_in_same_role(database: &mut DataNode, now: LocalTime, has_crashed: bool, out: &mut Outbox<Ha>) {
    let is_primary = database.as_master().is_some() || has_crashed && database.ownership.was_last_owner;
    halt(database, now, StepDown::Stopped, out);
    own_mut(database).restarted_as_primary = is_primary;
}

/// Returns the version and the epoch with which a restarted primary answers a read while it is being promoted again.
/// As on a master, a user's read of a write that the synchronous standbys may lack has to wait.
pub(crate) fn read_before_promotion(database: &DataNode, id: RequestId, key: u8) -> Option<(Pos, u32)> {
    let State::Promoting(promotion) = &database.state else { return None };
    let is_async = database.config.nodes.replication.mode == ReplicationMode::Async;
    let newest = database.log.version(key, database.log.last_index());
    let version = match newest {
        _ if is_async || newest.index <= database.committed => newest,
        _ if id.is_probe => database.log.version(key, database.committed),
        _ => return None,
    };
    (database.ownership.was_last_owner && database.is_healthy()).then_some((version, promotion.epoch))
}

/// Connects to a primary that has restarted, unless this node has learned of a newer one.
pub fn reconnect(database: &mut DataNode, now: LocalTime, primary: MachineId, epoch: u32, out: &mut Outbox<Ha>) {
    if database.state == State::Standby && epoch >= database.voter.epoch {
        database.heard_from_master(now, primary, epoch, out);
    }
}

/// Ends the database process while its agent keeps running. The operating system finishes its disk writes.
pub fn halt(database: &mut DataNode, now: LocalTime, why: StepDown, out: &mut Outbox<Ha>) {
    database.step_down(now, why, out);
    database.state = State::Standby;
    own_mut(database).restarted_as_primary = false;
    database.abort_resync();
    database.halt_applier(out);
    (database.voter.master, database.voter.suspects, database.standby.linked) = (None, true, false);
    for timer in [Timer::Silence, Timer::Fence, Timer::LeaseWait, Timer::Recovery, Timer::Heartbeat, Timer::Restore] {
        out.cancel_timer(timer);
    }
    for holder in database.other_holders() {
        out.close(holder);
    }
}

impl Server {
    /// Returns the state of a node that has just started, if it has an agent.
    pub(in crate::ha::products) fn start(config: &Config, _: &Durable) -> Option<Self> {
        config.agent().map(|_| Self::default())
    }
}

fn own(node: &DataNode) -> &Server {
    node.product.get().expect("the node has an agent")
}

fn own_mut(node: &mut DataNode) -> &mut Server {
    node.product.get_mut().expect("the node has an agent")
}

/// Whether an agent has demoted this primary to a read-only standby, from which clients that are still connected can read.
pub(crate) fn is_demoted(database: &DataNode) -> bool {
    database.config.agent().is_some() && database.voter.master.is_none() && database.voter.master_epoch > 0
}

/// Whether this is a primary whose database has stopped, while its agent has kept the lock with this token.
pub(crate) fn has_kept_lock(database: &DataNode, token: u32) -> bool {
    database.config.agent().is_some() && (database.voter.master_epoch == token || database.voter.epoch == token)
}

/// Whether the agent takes the lock for the node that was the last primary, so that there is nobody to fence.
pub(crate) fn replaces_itself(database: &DataNode) -> bool {
    database.config.agent().is_some() && was_last_primary(database)
}
