//! What each machine holds, and how it takes part in replication and in reads.

use ha_lab_engine::explain::can_communicate;
use ha_lab_engine::player::Player;
use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::config::ReplicationMode;
use ha_lab_systems::ha::inspect::{Role, current_master, log_of};
use ha_lab_systems::ha::manager::{LogRef, Member};
use ha_lab_systems::ha::master_standby::DataNode;
use ha_lab_systems::ha::{Ha, Node, own_value};
use ha_lab_systems::measure::{Operation, OperationState};
use ha_lab_text::{Lang, Names, data as say};

use crate::stage::Tag;
use crate::stage::card::node::{Health, NodeView, only_node};

/// A machine's copy of the data, or of the first shard.
#[derive(Clone, Copy)]
pub(super) struct Replica<'a> {
    pub machine: MachineId,
    pub log: LogRef<'a>,
    /// The last index that it knows to be committed, if it runs.
    pub committed: Option<u32>,
    /// The last index on its disk, and the last that it has applied.
    pub synced: u32,
    pub applied: u32,
}

pub(super) fn replicas(world: &World<Ha>) -> Vec<Replica<'_>> {
    let (config, layout) = (world.config(), &world.config().layout);
    let replica = |id: &MachineId| {
        let (log, process) = (log_of(world.machine(*id)), world.machine(*id).process());
        let (node, member) = (process.and_then(only_node), process.and_then(Node::member));
        let has_copy = match layout.storage {
            Some(storage) => *id == storage || process.and_then(Node::masters).is_some(),
            None => config.shards() == 1 || node.is_some() || process.is_none() && log.last_index() > 0,
        };
        let disk = world.machine(*id).disk().image();
        let stored = disk.shards.first().unwrap_or(disk).applied;
        has_copy.then(|| Replica {
            synced: node.map_or(u32::MAX, DataNode::synced_index),
            applied: node.map(DataNode::applied_index).or(stored).unwrap_or(u32::MAX),
            machine: *id,
            log,
            committed: node.map(DataNode::committed).or(member.map(Member::committed)),
        })
    };
    layout.data.iter().chain(&layout.storage).filter_map(replica).collect()
}

/// Returns the node that has an acknowledged write, if no other has it.
pub(crate) fn only_copy(world: &World<Ha>, write: &Operation) -> Option<MachineId> {
    if write.state != OperationState::Acknowledged || world.config().layout.storage.is_some() {
        return None;
    }
    let has_it = |log: LogRef| {
        write.entries.iter().any(|(pos, _)| pos.index < log.base_index() || log.pos(pos.index) == Some(*pos))
    };
    let mut copies = replicas(world).into_iter().filter(|replica| has_it(replica.log));
    copies.next().filter(|_| copies.next().is_none()).map(|replica| replica.machine)
}

/// Returns the value of `x` on a machine, once the user has written it. It is amber if a later write was acknowledged.
pub(crate) fn value_tag(player: &Player, machine: MachineId, lang: Lang, names: &Names) -> Option<Tag> {
    let (world, recorder) = (player.world(), player.metrics_recorder());
    recorder.operations().iter().find(|operation| !operation.request.is_read)?;
    let process = world.machine(machine).process();
    let value = if let Some(cache) = process.and_then(Node::cache) {
        recorder.own_value(cache.own_version(world.machine(machine).local(world.now()))?)
    } else {
        let Replica { log, applied, .. } = replicas(world).into_iter().find(|replica| replica.machine == machine)?;
        // A node shows what a read would return.
        let of_master =
            process.and_then(only_node).filter(|node| node.as_master().is_some()).map(DataNode::acknowledged);
        let last = of_master.or(process.and_then(Node::member).map(Member::committed)).unwrap_or(applied);
        let newest = log.newest_first().filter(|(pos, _)| pos.index <= last).find_map(|(_, entry)| entry.own_value());
        newest.unwrap_or_else(|| recorder.own_value(log.compacted_own_version()))
    };
    let is_old = recorder.operations().iter().any(|write| write.state.is_acknowledged() && write.value > Some(value));
    Some(Tag { text: names.short_assignment(lang, value), ink: if is_old { "--warn" } else { "--ink" } })
}

/// Says what a node's disk has, unless it syncs every write. A replica names its master instead, until the user writes `x`.
pub(crate) fn disk_line(
    player: &Player,
    machine: MachineId,
    is_replica: bool,
    lang: Lang,
    names: &Names,
) -> Option<String> {
    let (world, recorder) = (player.world(), player.metrics_recorder());
    let has_written = recorder.operations().iter().any(|operation| !operation.request.is_read);
    if is_replica && !has_written {
        return None;
    }
    let (options, log) = (world.config().persistence()?, &world.machine(machine).disk().image().log);
    let unsaved = world.machine(machine).process().and_then(Node::data).map_or(0, DataNode::unsaved_writes);
    let on_disk = if options.appendonly {
        say::OnDisk::AppendOnlyFile
    } else if log.last_index() == 0 {
        say::OnDisk::Nothing
    } else if has_written {
        say::OnDisk::Value(recorder.own_value(log.version(own_value::KEY, log.last_index())))
    } else if unsaved > 0 {
        say::OnDisk::Behind(unsaved)
    } else {
        say::OnDisk::Snapshot
    };
    Some(on_disk.text(lang, names))
}

/// Says how a node that isn't the master treats reads, if clients read from such nodes.
pub(crate) fn read_line(player: &Player, node: &NodeView, lang: Lang) -> Option<String> {
    let (world, config, t) = (player.world(), player.world().config(), say::texts(lang));
    let is_read =
        config.clients.reads_anywhere || player.metrics_recorder().operations().iter().any(|it| it.request.is_read);
    let master =
        (is_read && node.health == Health::Up).then(|| current_master(world))?.filter(|id| *id != node.machine)?;
    let is_cut_off = !can_communicate(world, master, node.machine);
    let serves = match world.machine(node.machine).process()?.member() {
        Some(member) => match config.ensemble()?.reads.is_local() && member.may_read() {
            false if is_cut_off => return Some(t.refuses_reads.to_owned()),
            is_local => is_local && !member.is_arbiter(node.machine) && (config.clients.reads_anywhere || is_cut_off),
        },
        None => config.serves_direct_reads() && matches!(node.role, Some(Role::Standby | Role::Suspecting)),
    };
    serves.then(|| match node.lag {
        0 => t.serves_reads.to_owned(),
        lag => format!("{} · {}", if is_cut_off { t.serves_old_data } else { t.serves_reads }, say::behind(lang, lag)),
    })
}

/// Returns how a master replicates to one standby now. That can be less than is configured.
pub(crate) fn replication(world: &World<Ha>, master: MachineId, standby: MachineId) -> Option<ReplicationMode> {
    let (config, index) = (world.config(), world.config().layout.data_index(standby)?);
    if let Some(program) = ha_lab_systems::ha::script::on(world, master) {
        let source = |id| world.machine(id).process()?.data()?.voter().master;
        let standbys = program.copies.filter(|_| [source(master), source(standby)] == [Some(master); 2])? - 1;
        return Some(if standbys == 0 { ReplicationMode::Async } else { ReplicationMode::SemiSync { standbys } });
    }
    let master =
        only_node(world.machine(master).process()?)?.as_master().filter(|_| config.layout.storage.is_none())?;
    Some(match config.nodes.replication.mode {
        _ if master.degraded => ReplicationMode::Async,
        ReplicationMode::Sync if !master.in_sync.has(index) => ReplicationMode::Async,
        ReplicationMode::SemiSync { .. } if !config.is_candidate(index) => ReplicationMode::Async,
        mode => mode,
    })
}

/// Whether there is a master that acknowledges a write only once a standby has it.
pub fn waits_for_standby(world: &World<Ha>) -> bool {
    let Some(master) = current_master(world) else { return false };
    let standbys = world.config().layout.data.iter().filter(|node| **node != master);
    standbys.filter_map(|node| replication(world, master, *node)).any(|mode| mode != ReplicationMode::Async)
}

/// Names a standby's replication. The default mode is named only once the user has written.
pub(crate) fn replication_word(
    player: &Player,
    master: MachineId,
    standby: MachineId,
    lang: Lang,
) -> Option<&'static str> {
    let t = say::texts(lang);
    match replication(player.world(), master, standby)? {
        ReplicationMode::Async => Some(t.asynchronous),
        ReplicationMode::Sync => Some(t.synchronous),
        _ => player.metrics_recorder().operations().first().map(|_| t.semi_synchronous),
    }
}
