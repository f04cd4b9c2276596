//! What survives a crash, and the writes that change it.

use std::rc::Rc;

use ha_lab_sim::{LocalTime, MachineId, Micros};

use crate::ha::entry::{Entry, InSync, Pos, Snapshot};
use crate::ha::kubernetes::{Cluster, PodSpec, Release};
use crate::ha::manager::{Cmd, Ensemble, MemberDisk, raft, zab};
use crate::ha::parts::log::Log;
use crate::ha::{multi_writer, sentinel};

/// How long Linux leaves data in the page cache (`vm.dirty_expire_centisecs`).
pub(in crate::ha) const WRITEBACK_US: Micros = 30_000_000;

/// The durable state of one machine. Each kind of process uses its part of it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Durable {
    /// False on a wiped disk, whose node has forgotten its votes.
    pub provisioned: bool,
    /// The data.
    pub log: Log,
    /// The last log index that a standby has applied, unless it applies each entry at once.
    pub applied: Option<u32>,
    /// Whether the data is unusable until a full resync from the master.
    pub outdated: bool,
    /// The newest epoch in which the node voted or followed a master.
    pub epoch: u32,
    /// The node's vote in that epoch.
    pub voted_for: Option<MachineId>,
    /// The newest in-sync set recorded.
    pub in_sync: InSync,
    /// The last good backup; kept elsewhere, so that it outlives the disk.
    pub backup: Option<Rc<Snapshot>>,
    /// Whether a release that fails every request is installed.
    pub bad_release: bool,
    /// Whether the process crashes whenever it starts.
    pub crashes_at_start: bool,
    /// For a member of an etcd-like ensemble: whether the alarm for a full database is raised.
    pub no_space: bool,
    /// For the DNS server: the name's target and its epoch. For the operator: the last node chosen and its epoch.
    pub name: Option<(MachineId, u32)>,
    /// For a member of an ensemble: the protocol's persistent state. `None` on a wiped disk.
    pub member: Option<Box<MemberDisk>>,
    /// For a cluster's worker: the durable state of each shard.
    pub shards: Vec<Durable>,
    /// For a Sentinel: its configuration file, once written.
    pub sentinel: Option<sentinel::SavedConfig>,
    /// For a data node: until when automatic failover is blocked, by its own clock.
    pub cooldown_until: LocalTime,
    /// Whether a monitor has replaced this master, and the operator has not rejoined it.
    pub replaced: bool,
    /// The objects of the Kubernetes control plane. They have a backup, so they outlast a lost disk.
    pub cluster: Option<Rc<Cluster>>,
    /// The pod that an app machine runs, and its node.
    pub pod: Option<(PodSpec, MachineId)>,
    /// What the user's program has saved.
    pub script: Option<Rc<crate::ha::script::Disk>>,
    /// For a node that doesn't sync every write: the last log index that it has synced. Later entries are in the page cache, so
    /// they survive only a crash of the process.
    pub flushed: Option<u32>,
    /// What a server of the paper's Raft has saved since the start.
    pub paper_raft: Option<Rc<crate::ha::paper_raft::Persistent>>,
    /// The data of one of several masters, or of a node of a leaderless store.
    pub multi_writer: Option<Rc<multi_writer::Store>>,
}

/// A change to the durable state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Write {
    /// Replaces the entries that follow `after`.
    Entries {
        /// The last entry that stays.
        after: Pos,
        /// The new entries.
        entries: Rc<[Entry]>,
        /// Entries up to this index may be compacted.
        committed: u32,
    },
    /// Replaces the log with a snapshot.
    Replace(Rc<Snapshot>),
    /// Sets [`Durable::applied`].
    Applied(Option<u32>),
    /// Records a promise not to follow older epochs, and the vote in this one.
    Promise {
        /// The epoch.
        epoch: u32,
        /// The vote.
        voted_for: Option<MachineId>,
    },
    /// An in-sync set.
    InSync(InSync),
    /// Marks a wiped disk as restored, so that the node may vote again.
    Provisioned,
    /// Whether a full resync from the master is needed.
    Outdated(bool),
    /// Whether the installed release is bad.
    Release {
        /// Whether the release fails every request.
        bad: bool,
    },
    /// The process crashes whenever it starts.
    CrashesAtStart,
    /// Whether the database of a member is full.
    NoSpace(bool),
    /// A backup.
    Backup(Rc<Snapshot>),
    /// Records the DNS name's target, or the node that the operator chose.
    Name(MachineId, u32),
    /// A write of a Raft member.
    Raft(raft::Write<Cmd>),
    /// A write of a Zab member.
    Zab(zab::Write<Ensemble>),
    /// The disk of a server that is to be added to an ensemble.
    NewMember(Box<MemberDisk>),
    /// A write of this shard's replica.
    Shard(u8, Box<Write>),
    /// A Sentinel's configuration file.
    Sentinel(sentinel::SavedConfig),
    /// Until when automatic failover is blocked.
    Cooldown(LocalTime),
    /// Sets [`Durable::replaced`].
    Replaced(bool),
    /// Replaces the objects of the Kubernetes control plane.
    Cluster(Rc<Cluster>),
    /// Installs a pod on this node, unless the machine has it already.
    Pod(PodSpec, MachineId),
    /// Replaces [`Durable::script`].
    Script(Rc<crate::ha::script::Disk>),
    /// Sets [`Durable::flushed`] to the end of the log.
    Flush,
    /// The whole state of a server of the paper's Raft.
    PaperRaft(Rc<crate::ha::paper_raft::Persistent>),
    /// Sets [`Durable::multi_writer`] on a new disk, and counts that disk in [`Durable::epoch`].
    MultiWriterStore(Rc<multi_writer::Store>),
    /// Changes [`Durable::multi_writer`].
    MultiWriter(Box<multi_writer::Update>),
}

impl Durable {
    /// Applies one synced write.
    pub fn apply(&mut self, write: Write) {
        match write {
            // An earlier write failed, so the preceding entries are missing. The node rewrites all of them.
            Write::Entries { after, .. } if self.log.pos(after.index) != Some(after) => {}
            Write::Entries { after, entries, committed } => {
                self.log.truncate(after.index);
                for entry in entries.iter() {
                    self.log.push(*entry);
                }
                self.flushed = self.flushed.map(|flushed| flushed.min(after.index));
                self.log.compact(self.flushed.map_or(committed, |flushed| flushed.min(committed)));
            }
            Write::Replace(snapshot) => {
                self.log = Log::from_snapshot((*snapshot).clone());
                self.flushed = self.flushed.map(|_| snapshot.pos.index);
            }
            Write::Applied(applied) => self.applied = applied,
            Write::Flush => self.flushed = Some(self.log.last_index()),
            Write::Promise { epoch, voted_for } => {
                self.epoch = epoch;
                self.voted_for = voted_for;
            }
            Write::InSync(set) => self.in_sync = self.in_sync.max(set),
            Write::Cluster(cluster) => self.cluster = Some(cluster),
            Write::Pod(spec, node) => {
                if self.pod.replace((spec, node)) != self.pod {
                    self.bad_release = spec.release == Release::Failing;
                    self.crashes_at_start = spec.release == Release::Crashing;
                }
            }
            Write::PaperRaft(state) => self.paper_raft = Some(state),
            Write::MultiWriterStore(store) => (self.epoch, self.multi_writer) = (self.epoch + 1, Some(store)),
            Write::MultiWriter(update) => {
                self.multi_writer.iter_mut().for_each(|store| crate::ha::families::update_store(store, &update));
            }
            Write::Script(disk) => self.script = Some(disk),
            Write::Provisioned => self.provisioned = true,
            Write::Outdated(outdated) => self.outdated = outdated,
            Write::Release { bad } => self.bad_release = bad,
            Write::CrashesAtStart => self.crashes_at_start = true,
            Write::NoSpace(full) => self.no_space = full,
            Write::Backup(snapshot) => self.backup = Some(snapshot),
            Write::Name(node, epoch) => self.name = Some((node, epoch)),
            Write::NewMember(disk) => self.member = Some(disk),
            Write::Sentinel(saved) => self.sentinel = Some(saved),
            Write::Replaced(replaced) => self.replaced = replaced,
            Write::Cooldown(until) => self.cooldown_until = until,
            Write::Shard(shard, write) => {
                if let Some(disk) = self.shards.get_mut(usize::from(shard)) {
                    disk.apply(*write);
                }
            }
            Write::Raft(_) | Write::Zab(_) => {
                if let Some(disk) = &mut self.member {
                    crate::ha::families::update_member(disk, write);
                }
            }
        }
    }
}
