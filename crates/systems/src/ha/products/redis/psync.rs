//! Whether a Redis replica can continue from its offset (`replication.c`: `masterTryPartialResynchronization`).
//!
//! A snapshot has the replication ID and offset, but an append-only file has neither (`server.c`: `loadDataFromDisk`). A node that
//! starts from one has its data and a new ID. As a replica it needs a full resync, and as a master it makes its replicas do one.

use ha_lab_sim::{MachineId, Outbox};

use super::Server;
use crate::ha::config::Decision;
use crate::ha::master_standby::{DataNode, Rebuild};
use crate::ha::message::Message;
use crate::ha::sentinel;
use crate::ha::system::Ha;

const ALL: u8 = u8::MAX;

/// Gives a restarted node a new replication ID, if it has loaded an append-only file.
pub(crate) fn forget_offset(server: &mut DataNode) {
    let Decision::Sentinels(sentinels) = &server.config.nodes.decision else { return };
    // Without the option, Redis has `appendfsync always`.
    if sentinels.persistence.map_or(super::runs(&server.config), |options| options.appendonly) {
        super::own_mut(server).strangers = ALL;
    }
}

/// Whether no other node has this one's replication ID.
pub(crate) fn lacks_offset(server: &DataNode) -> bool {
    strangers(server) == ALL
}

/// Returns `slave_repl_offset`, by which the Sentinels rank the replicas. Without an offset, Redis reports 1.
pub(crate) fn replication_offset(server: &DataNode) -> u32 {
    server.log.last_index().min(if lacks_offset(server) { 1 } else { u32::MAX })
}

/// Records the end of the simulated connection. Unless that `is_closed` for Redis too, the master's output buffer keeps what the
/// replica misses, and the backlog doesn't matter.
pub(crate) fn connection_ended(server: &mut DataNode, is_closed: bool) {
    super::own_mut(server).is_disconnected |= is_closed;
}

/// Whether the connection that this node opens is a new one for Redis too.
pub(crate) fn has_reconnected(server: &mut DataNode) -> bool {
    server.product.get_mut::<Server>().is_none_or(|own| std::mem::take(&mut own.is_disconnected))
}

/// Whether a replica doesn't know this master's ID.
pub(crate) fn needs_full_resync(server: &DataNode, replica: MachineId) -> bool {
    server.config.layout.data_index(replica).is_some_and(|index| strangers(server) >> index & 1 == 1)
}

/// Tells a replica that asks to continue that it can't, if it doesn't know this master's ID.
pub(crate) fn refuse_partial_resync(server: &DataNode, index: usize, out: &mut Outbox<Ha>) {
    let replica = server.config.layout.data[index];
    if needs_full_resync(server, replica) && server.config.resync_us() > 0 {
        out.stream(replica, Message::Sentinel(sentinel::Message::FullResync));
    }
}

/// Makes the master's next entries start a full resync.
pub(crate) fn need_full_resync(server: &mut DataNode) {
    if server.standby.rebuild == Rebuild::None && server.config.resync_us() > 0 {
        server.standby.rebuild = Rebuild::Needed;
    }
}

/// Records that a replica has confirmed this master's entries, and so knows its ID.
pub(crate) fn replica_synced(server: &mut DataNode, index: usize) {
    if let Some(own) = server.product.get_mut::<Server>() {
        own.strangers &= !(1 << index);
    }
}

/// Takes over the master's replication ID, with its entries or its snapshot.
pub(crate) fn adopt_id(server: &mut DataNode) {
    if let Some(own) = server.product.get_mut::<Server>() {
        own.strangers = 0;
    }
}

fn strangers(server: &DataNode) -> u8 {
    server.product.get::<Server>().map_or(0, |own| own.strangers)
}
