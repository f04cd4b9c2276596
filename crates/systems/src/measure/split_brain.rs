//! Split brain: two nodes are *able to acknowledge* conflicting writes at one instant.
//!
//! A node is able to if it is running, believes that it is master, accepts writes, and has as many followers as its
//! replication mode needs. With shared storage, the storage must be running, reachable, and not reject the node. Two
//! nodes that merely both believe that they are master are only a *dual master*.

use ha_lab_sim::{MachineId, Micros, SimTime, Status};

use super::capped::Capped;
use super::limits;
use super::service::{State, StateChange};
use crate::ha::Config;
use crate::ha::config::{Fallback, ReplicationMode};
use crate::ha::limits::{SEATS, SHARDS};
use crate::ha::message::InSync;
use crate::ha::shape::Decider;
use crate::sort;

/// Two nodes that were able to acknowledge conflicting writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SplitBrain {
    /// The shard, or 0 if there is only one.
    pub shard: u8,
    /// When the split brain began.
    pub from: SimTime,
    /// When it ended. `None` while it lasts.
    pub until: Option<SimTime>,
    /// The two nodes, the one with the older epoch first.
    pub nodes: [MachineId; 2],
    /// Their epochs.
    pub epochs: [u32; 2],
}

/// Overlays split brains on a timeline. A split brain outranks every other state except a complete outage.
pub(super) fn overlay_on(timeline: &[StateChange], splits: &[SplitBrain]) -> Vec<StateChange> {
    let never = SimTime::from_us(u64::MAX);
    let ends = splits.iter().map(|split| split.until.unwrap_or(never));
    let mut boundaries: Vec<SimTime> = timeline.iter().map(|change| change.from).collect();
    boundaries.extend(splits.iter().map(|split| split.from).chain(ends.clone().filter(|end| *end != never)));
    sort::by_key(&mut boundaries, |at| *at);
    let mut changes = timeline.iter().copied().peekable();
    let mut splits = splits.iter().zip(ends).peekable();
    let (mut service, mut split_until) = (State::Up, SimTime::ZERO);
    let mut merged: Vec<StateChange> = Vec::with_capacity(timeline.len());
    for at in boundaries {
        while let Some(change) = changes.next_if(|change| change.from <= at) {
            service = change.state;
        }
        while let Some((_, end)) = splits.next_if(|(split, _)| split.from <= at) {
            split_until = split_until.max(end);
        }
        let state = if at < split_until && service != State::Down { State::SplitBrain } else { service };
        if merged.last().is_none_or(|last| last.state != state) {
            merged.push(StateChange { from: at, state });
        }
    }
    merged
}

/// The split brains of all shards.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct SplitBrains {
    pub(super) list: Capped<SplitBrain>,
    /// Each shard's current split brain.
    open: [Option<SplitBrain>; SHARDS as usize],
    count: u32,
    closed_us: Micros,
}

impl SplitBrains {
    pub(super) fn new() -> Self {
        Self { list: Capped::new(limits::SPLIT_BRAINS), open: [None; SHARDS as usize], count: 0, closed_us: 0 }
    }

    /// Updates a shard's current split brain, which may be none.
    pub(super) fn follow(&mut self, at: SimTime, shard: u8, current: Option<SplitBrain>) {
        let before = std::mem::replace(&mut self.open[usize::from(shard)], current);
        if before == current {
            return;
        }
        if let Some(open) = before {
            self.close(at, open);
        }
        if let Some(started) = current {
            self.list.push(started);
            self.count += 1;
        }
    }

    /// Ends a split brain. One of zero length was only an artifact of event order within an instant, and is dropped.
    fn close(&mut self, at: SimTime, open: SplitBrain) {
        let position = self.list.iter().rposition(|split| *split == open);
        if open.from == at {
            self.count -= 1;
            position.map(|position| self.list.remove(position));
        } else {
            self.closed_us += at.since(open.from);
            if let Some(position) = position {
                self.list.items_mut()[position].until = Some(at);
            }
        }
    }

    pub(super) fn list(&self) -> &[SplitBrain] {
        &self.list
    }

    pub(super) fn count(&self) -> u32 {
        self.count
    }

    pub(super) fn split_us(&self, now: SimTime) -> Micros {
        self.closed_us + self.open.iter().flatten().map(|open| now.since(open.from)).sum::<Micros>()
    }
}

/// A period in which a node believes that it is master.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Mastership {
    epoch: u32,
    takes_writes: bool,
    /// Whether too few standbys are connected for it to accept writes (`min-replicas-to-write`).
    short_of_standbys: bool,
    /// The standbys that the user's program waits for.
    awaited: u8,
    /// Whether it continues without standbys.
    degraded: bool,
    /// Whether it has been frozen, and has not yet shown by acting that its lease is still valid.
    unproven: bool,
    /// The period's sequence number among all nodes.
    number: u32,
}

/// What the metrics recorder knows of a data node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct NodeView {
    running: bool,
    mastership: Option<Mastership>,
    /// The last master that the node followed, and its epoch.
    followed: Option<(MachineId, u32)>,
    /// Whether the node still accepts that master's entries.
    follows: bool,
    /// Whether the node is in a full resync, and so confirms nothing.
    resyncing: bool,
    /// The source of the node's log: the last master that it followed or was.
    log_of: Option<MachineId>,
    /// Whether the node's disk has data of the shard.
    has_data: bool,
    in_sync: Option<InSync>,
}

/// What the metrics recorder knows of the shared storage.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Volume {
    running: bool,
    /// The epoch of the newest reservation.
    reserved: u32,
    /// Bit *i*: data node *i* cannot reach it.
    cut_off: u8,
}

/// Tracks which nodes believe that they are master, and which follow them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct NodeViews {
    shard: u8,
    data: Vec<MachineId>,
    /// Bit *i*: data node *i* can be promoted automatically.
    candidates: u8,
    /// Whether the nodes are an ensemble, whose write quorum grows with it.
    is_ensemble: bool,
    mode: ReplicationMode,
    degrades: bool,
    leased: bool,
    /// Whether a node that has promised a newer epoch rejects masters of older ones.
    epochs: bool,
    views: [NodeView; SEATS],
    /// The shared storage, if there is one.
    volume: Option<Volume>,
    /// The newest in-sync set that any master has had recorded.
    in_sync: InSync,
    /// The number of promotions so far.
    promotions: u32,
    /// The current split brain.
    open: Option<SplitBrain>,
}

impl NodeViews {
    pub(super) fn new(config: &Config, shard: u8) -> Self {
        let data = config.layout.data.clone();
        let holders = config.first_holders(shard);
        let candidates =
            (0..data.len()).filter(|index| config.is_candidate(*index)).fold(0, |set, index| set | 1 << index);
        Self {
            shard,
            data,
            candidates,
            is_ensemble: config.shape().decider == Decider::Members,
            mode: config.nodes.replication.mode,
            degrades: matches!(config.nodes.replication.fallback, Fallback::Degrade { .. }),
            leased: config.nodes.fencing.lease.is_some() || config.checks_claims() || config.is_scripted(),
            epochs: config.nodes.fencing.epochs,
            views: [NodeView::default(); SEATS],
            volume: config.layout.storage.map(|_| Volume::default()),
            in_sync: InSync { epoch: 0, version: 0, members: holders },
            promotions: 0,
            open: None,
        }
    }

    /// Starts tracking a data node that was added.
    pub(super) fn add(&mut self, node: MachineId) {
        self.candidates |= 1 << self.data.len();
        self.data.push(node);
        if self.is_ensemble {
            self.mode = ReplicationMode::SemiSync { standbys: (self.data.len() / 2) as u8 };
        }
    }

    pub(super) fn status(&mut self, at: SimTime, node: usize, status: Status) {
        let view = &mut self.views[node];
        view.running = status == Status::Up;
        if let (Status::Frozen, Some(mastership), true) = (status, &mut view.mastership, self.leased) {
            mastership.unproven = true;
        }
        if !status.has_process() {
            view.mastership = None;
            (view.follows, view.resyncing) = (false, false);
        }
        self.update(at);
    }

    pub(super) fn storage_status(&mut self, at: SimTime, status: Status) {
        if let Some(volume) = &mut self.volume {
            volume.running = status == Status::Up;
        }
        self.update(at);
    }

    /// Records that the shared storage now rejects older epochs.
    pub(super) fn reserved(&mut self, at: SimTime, epoch: u32) {
        if let Some(volume) = &mut self.volume {
            volume.reserved = volume.reserved.max(epoch);
        }
        self.update(at);
    }

    /// Records which data nodes (a bit set) cannot reach the shared storage.
    pub(super) fn cut_off(&mut self, at: SimTime, nodes: u8) {
        if let Some(volume) = &mut self.volume {
            volume.cut_off = nodes;
        }
        self.update(at);
    }

    /// Records a heartbeat or acknowledgement, which shows that the node considers its lease valid.
    pub(super) fn acts_as_master(&mut self, at: SimTime, node: usize) {
        if let Some(mastership) = &mut self.views[node].mastership
            && std::mem::take(&mut mastership.unproven)
        {
            self.update(at);
        }
    }

    pub(super) fn became_master(&mut self, at: SimTime, node: usize, epoch: u32) {
        self.promotions += 1;
        let view = &mut self.views[node];
        view.mastership = Some(Mastership {
            epoch,
            takes_writes: true,
            short_of_standbys: false,
            degraded: false,
            unproven: false,
            awaited: 0,
            number: self.promotions,
        });
        (view.follows, view.has_data) = (false, true);
        view.log_of = Some(self.data[node]);
        self.update(at);
    }

    pub(super) fn stepped_down(&mut self, at: SimTime, node: usize) {
        self.views[node].mastership = None;
        self.update(at);
    }

    /// Records that the master stops accepting writes for a switchover, or resumes.
    pub(super) fn takes_writes(&mut self, at: SimTime, node: usize, takes: bool) {
        if let Some(mastership) = &mut self.views[node].mastership {
            mastership.takes_writes = takes;
        }
        self.update(at);
    }

    /// Records the copies with which a program acknowledges writes, or that it acknowledges none.
    pub(super) fn needs_copies(&mut self, at: SimTime, node: usize, copies: Option<u8>) {
        if let Some(mastership) = &mut self.views[node].mastership {
            mastership.awaited = copies.map_or(u8::MAX, |copies| copies - 1);
        }
        self.update(at);
    }

    pub(super) fn short_of_standbys(&mut self, at: SimTime, node: usize, on: bool) {
        if let Some(mastership) = &mut self.views[node].mastership {
            mastership.short_of_standbys = on;
        }
        self.update(at);
    }

    pub(super) fn degraded(&mut self, at: SimTime, node: usize, on: bool) {
        if let Some(mastership) = &mut self.views[node].mastership {
            mastership.degraded = on;
        }
        self.update(at);
    }

    pub(super) fn in_sync(&mut self, at: SimTime, node: usize, set: InSync) {
        self.views[node].in_sync = Some(set);
        self.in_sync = self.in_sync.max(set);
        self.update(at);
    }

    pub(super) fn follows(&mut self, at: SimTime, node: usize, master: MachineId, epoch: u32) {
        let view = &mut self.views[node];
        view.followed = Some((master, epoch));
        view.follows = true;
        view.log_of = Some(master);
        view.mastership = None;
        self.update(at);
    }

    /// Records that a node hears its master again. With epoch fencing, that can only be one that it hasn't rejected.
    pub(super) fn trusts(&mut self, at: SimTime, node: usize, master: MachineId) {
        let view = &mut self.views[node];
        view.follows |= view.mastership.is_none() && view.followed.is_some_and(|(followed, _)| followed == master);
        self.update(at);
    }

    /// Records a node's vote, for a candidate or for itself. With epoch fencing, it then rejects masters of older
    /// epochs.
    pub(super) fn voted(&mut self, at: SimTime, node: usize, epoch: u32) {
        let view = &mut self.views[node];
        if self.epochs && view.followed.is_some_and(|(_, followed)| followed < epoch) {
            view.follows = false;
        }
        self.update(at);
    }

    /// Records that a node accepts no entries, because it is being promoted or restores a backup.
    pub(super) fn rejects_entries(&mut self, at: SimTime, node: usize) {
        self.views[node].follows = false;
        self.update(at);
    }

    pub(super) fn is_master(&self, node: usize) -> bool {
        self.views[node].mastership.is_some()
    }

    /// Returns the node on whose behalf this one answers clients: itself if it is master, or else its leader, which
    /// committed what it acknowledges.
    pub(super) fn serves_for(&self, node: usize) -> MachineId {
        let view = &self.views[node];
        let leader = view.followed.filter(|_| view.mastership.is_none() && view.follows).map(|(leader, _)| leader);
        leader.unwrap_or(self.data[node])
    }

    /// Returns the most recently promoted of the running nodes that believe they are master, with its epoch.
    pub(super) fn newest_master(&self) -> Option<(MachineId, u32)> {
        let running = self.views.iter().zip(&self.data).filter(|(view, _)| view.running);
        let newest =
            running.filter_map(|(view, machine)| Some((view.mastership?, *machine))).max_by_key(|(r, _)| r.number)?;
        Some((newest.1, newest.0.epoch))
    }

    /// Whether another node, running or frozen, also believes that it is master.
    pub(super) fn has_other_master(&self, node: usize) -> bool {
        self.views.iter().enumerate().any(|(other, view)| other != node && view.mastership.is_some())
    }

    /// Records whether a node has data.
    pub(super) fn has_data(&mut self, node: usize, has: bool) {
        self.views[node].has_data = has;
    }

    /// Records the start or end of a node's full resync.
    pub(super) fn set_resyncing(&mut self, at: SimTime, node: usize, on: bool) {
        if std::mem::replace(&mut self.views[node].resyncing, on) != on {
            self.update(at);
        }
    }

    /// Whether any disk has data of the shard.
    pub(super) fn any_data(&self) -> bool {
        self.views.iter().any(|view| view.has_data)
    }

    /// Returns the last master whose log a node has had.
    pub(super) fn log_of(&self, node: usize) -> Option<MachineId> {
        self.views[node].log_of
    }

    /// Whether the master has the followers that its replication mode needs, or the shared storage accepts its writes.
    fn has_write_quorum(&self, node: usize, mastership: Mastership) -> bool {
        if let Some(volume) = self.volume {
            let refused = self.epochs && volume.reserved > mastership.epoch;
            return volume.running && !refused && volume.cut_off >> node & 1 == 0;
        }
        let follows = |other: &usize| {
            let view = &self.views[*other];
            view.running
                && view.follows
                && !view.resyncing
                && view.followed == Some((self.data[node], mastership.epoch))
        };
        let others = || (0..self.data.len()).filter(|other| *other != node);
        match self.mode {
            _ if mastership.short_of_standbys => false,
            _ if mastership.degraded => true,
            _ if mastership.awaited > 0 => others().filter(follows).count() >= usize::from(mastership.awaited),
            ReplicationMode::Async | ReplicationMode::SharedStorage => true,
            ReplicationMode::SemiSync { standbys: needed } => {
                let confirming = others().filter(|other| self.candidates >> other & 1 == 1 && follows(other));
                confirming.count() >= usize::from(needed)
            }
            ReplicationMode::Sync => {
                let own = self.views[node].in_sync.filter(|set| set.epoch == mastership.epoch);
                let set = own.unwrap_or(self.in_sync);
                let mut members = others().filter(|other| set.has(*other)).peekable();
                if members.peek().is_none() { self.degrades } else { members.all(|other| follows(&other)) }
            }
        }
    }

    /// Returns the nodes that are able to acknowledge writes, with their epochs.
    fn writable_masters(&self) -> impl Iterator<Item = (u32, usize)> {
        (0..self.data.len()).filter_map(|node| {
            let view = self.views[node];
            let mastership =
                view.mastership.filter(|mastership| mastership.takes_writes && !mastership.unproven && view.running)?;
            self.has_write_quorum(node, mastership).then_some((mastership.epoch, node))
        })
    }

    /// Returns the two such nodes with the newest epochs, the older one first.
    fn conflicting_pair(&self) -> Option<[(u32, usize); 2]> {
        let mut writable: Vec<_> = self.writable_masters().collect();
        sort::by_key(&mut writable, |master| *master);
        writable.last_chunk().copied()
    }

    fn update(&mut self, at: SimTime) {
        let masters = self.views.iter().filter(|view| view.mastership.is_some()).count();
        if masters < 2 && self.open.is_none() {
            return;
        }
        let pair = self.conflicting_pair();
        let nodes = pair.map(|pair| pair.map(|(_, node)| self.data[node]));
        let epochs = pair.map(|pair| pair.map(|(epoch, _)| epoch));
        if self.open.is_some_and(|open| Some(open.nodes) == nodes && Some(open.epochs) == epochs) {
            return;
        }
        let shard = self.shard;
        self.open = nodes.zip(epochs).map(|(nodes, epochs)| SplitBrain { shard, from: at, until: None, nodes, epochs });
    }

    /// Returns the current split brain, if there is one.
    pub(super) fn open(&self) -> Option<SplitBrain> {
        self.open
    }

    /// Whether two running nodes both believe that they are master.
    pub(super) fn is_dual(&self) -> bool {
        self.views.iter().filter(|view| view.running && view.mastership.is_some()).count() >= 2
    }
}
