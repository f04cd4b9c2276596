//! Redis's persistence (`server.c`: `serverCron`, `finishShutdown`, `loadDataFromDisk`; `aof.c`: `flushAppendOnlyFile`).
//!
//! | what is left after | snapshots only | append-only file |
//! | --- | --- | --- |
//! | a crash of the process | the last snapshot | every write |
//! | a machine failure | the last snapshot | the writes up to the last sync |
//! | an orderly stop | every write, if there is a save point | every write |
//!
//! A master that restarts has a new epoch, so its replicas discard whatever it lacks. Snapshots take no time, and the file is
//! never rewritten.

use std::rc::Rc;

use ha_lab_sim::{LocalTime, Micros, Outbox, Ticket};

use super::Server;
use crate::ha::config::{Config, Decision};
use crate::ha::master_standby::{DataNode, Rebuild};
use crate::ha::message::{Entry, Timer};
use crate::ha::note::Note;
use crate::ha::parts::durable::{WRITEBACK_US, Write};
use crate::ha::parts::voter::AfterSync;
use crate::ha::sentinel::{self, Fsync, Persistence};
use crate::ha::system::Ha;

const SECOND_US: Micros = 1_000_000;

/// What has happened since a node's last snapshot.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct LastSave {
    at: LocalTime,
    /// The users' writes since then.
    changes: u32,
    /// Their number when a stop began to save them.
    changes_at_exit: Option<u32>,
}

impl Config {
    /// Returns the data nodes' persistence, unless they sync every write.
    pub fn persistence(&self) -> Option<Persistence> {
        let Decision::Sentinels(sentinels) = &self.nodes.decision else { return None };
        sentinels.persistence.filter(|options| !options.appendonly || options.appendfsync != Fsync::Always)
    }
}

fn period_us(options: Persistence) -> Micros {
    if options.appendonly && options.appendfsync == Fsync::No { WRITEBACK_US } else { SECOND_US }
}

/// Whether writes reach the disk only in snapshots.
pub(crate) fn has_only_snapshots(server: &DataNode) -> bool {
    server.config.persistence().is_some_and(|options| !options.appendonly)
}

/// Returns the number of the users' writes that are in no snapshot yet.
pub fn unsaved_writes(server: &DataNode) -> u32 {
    server.product.get::<Server>().map_or(0, |own| own.last_save.changes)
}

/// Loads the data, and starts the timer of the syncs and snapshots.
pub(crate) fn start_persistence(server: &mut DataNode, now: LocalTime, first: bool, out: &mut Outbox<Ha>) {
    let Some(options) = server.config.persistence() else { return };
    super::own_mut(server).last_save.at = now;
    if options.appendonly {
        server.disk.pending.persist(Write::Flush, AfterSync::Log(0), out);
    }
    if !first {
        out.note(Note::Sentinel(sentinel::Note::Loaded { index: server.log.last_index() }));
        // An empty replica has no replication offset to continue from.
        if server.log.last_index() == 0 && server.config.resync_us() > 0 {
            server.standby.rebuild = Rebuild::Needed;
        }
    }
    out.set_timer(Timer::Persist, 1, period_us(options));
}

/// Syncs the append-only file, or saves a snapshot if one is due.
pub(crate) fn persist_timer(server: &mut DataNode, now: LocalTime, out: &mut Outbox<Ha>) {
    let Some(options) = server.config.persistence() else { return };
    out.set_timer(Timer::Persist, period_us(options), period_us(options));
    let LastSave { at, changes, .. } = super::own(server).last_save;
    if options.appendonly {
        server.disk.pending.persist(Write::Flush, AfterSync::Log(0), out);
    } else if options.save.points().any(|point| changes >= point.changes && now.since(at) > point.after_us) {
        super::own_mut(server).last_save.at = now;
        save_snapshot(server, out);
    }
}

/// Makes the data durable before an orderly exit, and returns whether the process may exit now. With a save point it first
/// waits for the next [`Timer::Shutdown`], by which a full disk has refused the write.
pub(crate) fn persist_at_exit(server: &mut DataNode, is_timer: bool, out: &mut Outbox<Ha>) -> bool {
    let Some(options) = server.config.persistence() else { return true };
    if is_saving_for_exit(server) {
        return is_timer;
    }
    let (changes, saves) = (super::own(server).last_save.changes, options.save.points().next().is_some());
    if options.appendonly {
        server.disk.pending.persist(Write::Flush, AfterSync::Log(0), out);
    } else if saves {
        save_snapshot(server, out);
    }
    if saves {
        super::own_mut(server).last_save.changes_at_exit = Some(changes);
        out.set_timer(Timer::Shutdown, 0, 0);
    }
    !saves
}

/// Whether a stop waits for its last snapshot.
pub(crate) fn is_saving_for_exit(server: &DataNode) -> bool {
    server.product.get::<Server>().is_some_and(|own| own.last_save.changes_at_exit.is_some())
}

/// Goes on serving, because the last snapshot couldn't be written.
pub(crate) fn cancel_stop(server: &mut DataNode, ticket: Ticket, out: &mut Outbox<Ha>) {
    server.disk.pending.failed(ticket);
    super::own_mut(server).last_save.changes = super::own_mut(server).last_save.changes_at_exit.take().unwrap_or(0);
    server.shutdown.stopping = false;
    out.cancel_timer(Timer::Shutdown);
    out.note(Note::Sentinel(sentinel::Note::StopCancelled));
}

/// Counts entries that were added only in memory. A replica whose data were `replaced` has received a snapshot, which
/// overwrites its own.
pub(crate) fn keep_in_memory(server: &mut DataNode, entries: &[Entry], replaced: bool, out: &mut Outbox<Ha>) {
    let writes = entries.iter().filter(|entry| entry.request.is_some() && !entry.is_probe()).count();
    super::own_mut(server).last_save.changes = super::own(server).last_save.changes.saturating_add(writes as u32);
    server.disk.synced = server.log.last_index();
    server.log.compact(server.compactable());
    if replaced {
        write_snapshot(server, AfterSync::Log(0), out);
    }
}

fn save_snapshot(server: &mut DataNode, out: &mut Outbox<Ha>) {
    out.note(Note::Sentinel(sentinel::Note::Saved { index: server.log.last_index() }));
    write_snapshot(server, AfterSync::Log(0), out);
}

/// Replaces the data on disk with a snapshot of the whole log.
pub fn write_snapshot(server: &mut DataNode, then: AfterSync, out: &mut Outbox<Ha>) {
    super::own_mut(server).last_save.changes = 0;
    server.disk.pending.persist(Write::Replace(Rc::new(server.log.snapshot(server.log.last_index()))), then, out);
}

/// Records that a full copy from the master has replaced the data on disk too.
pub(crate) fn snapshot_received(server: &mut DataNode) {
    if let Some(own) = server.product.get_mut::<Server>() {
        own.last_save.changes = 0;
    }
}
