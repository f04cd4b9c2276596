//! The state machine of a data node in a master-standby system.
//!
//! ```text
//!            silence             agreed          fenced            started
//!  Standby ──────────▶ Candidate ──────▶ Fencing ──────▶ Promoting ──────▶ Master
//!     ▲                    │                                                  │
//!     └──── heard again ───┘◀───── newer epoch, lease lost, handed over ──────┘
//! ```
//!
//! - `standby`: receives heartbeats, follows the log, and detects the master's failure.
//! - `apply`: applies the log on a standby, and replays the rest of it in a promotion.
//! - `candidate`: requests votes, or pages the operator.
//! - `promotion`: fences the old master, and starts serving.
//! - `master`: heartbeats, lease, in-sync set, switchover.
//! - `replication`: sends the log, tracks each standby's progress, and acknowledges writes.
//! - `disk`: writes the log, and recovers from failed writes.
//! - `page_cache`: syncs the log only now and then.
//! - `resync`: partial and full resyncs of a standby that has missed writes, or whose data is unusable.
//! - `address`: how clients find the master.
//! - `serve`: client requests, health checks, backups, gray failures, and poison writes.
//! - `shared_storage`: shared storage, which replaces replication.
//! - `managed`: a cluster manager chooses the master, which replaces elections.
//! - `scripted`: the user's program chooses the master.
//! - `shutdown`: an orderly stop, and how the other nodes react to it.
//! - `wait`: what the node is waiting for, for explanations.
//! - `reasons`: why it has decided what it did, for sequence figures.
//!
//! This is the generic protocol. Where Redis, MySQL, PostgreSQL or Kafka differ, it calls `products::hooks`.
//!
//! Invariants: each epoch belongs to one node (derived from its number), a vote is on disk before it is sent, and a
//! master acknowledges a write only when its replication mode is satisfied.

mod address;
mod apply;
mod candidate;
mod disk;
mod machines;
mod managed;
mod master;
mod page_cache;
mod promotion;
mod reasons;
mod replication;
mod resync;
mod scripted;
mod serve;
mod shared_storage;
mod shutdown;
mod standby;
mod wait;

use std::rc::Rc;

use apply::Applier;
pub use apply::ApplyLag;
pub use candidate::Candidate;
use candidate::Election;
pub(in crate::ha) use candidate::data_nodes_of;
use disk::Disk;
use ha_lab_sim::{CloseReason, Input, LocalTime, MachineId, Micros, Outbox, Rng};
pub(super) use machines::Machines;
pub(in crate::ha) use managed::ManagerUpdate;
use managed::Ownership;
pub use master::{Master, Peer};
pub use promotion::{Fencing, Promotion, Stage};
pub use resync::Rebuild;
pub use scripted::Scripted;
pub use shared_storage::Stored;
use shutdown::Shutdown;
use standby::Standby;

use crate::ha::config::Config;
use crate::ha::inspect::Role;
use crate::ha::manager::LogRef;
use crate::ha::message::{Command, Message, Pos, Snapshot, Timer};
use crate::ha::note::Deferral;
use crate::ha::parts::detector::Detector;
use crate::ha::parts::durable::Durable;
use crate::ha::parts::gray::Gray;
pub use crate::ha::parts::gray::GrayFailure;
use crate::ha::parts::log::Log;
use crate::ha::parts::shutdown::Stop;
use crate::ha::parts::voter::{AfterSync, VoteRequest, Voter};
use crate::ha::product::Hold;
pub use crate::ha::products::hooks::expel_detection;
use crate::ha::products::hooks::{self, ProductState};
use crate::ha::program::Program;
use crate::ha::shape::{Decider, Masters, Shape};
use crate::ha::system::Ha;
use crate::ha::wait::{Query, Wait};

/// Returns the shape of a master with standbys, or of a single node if nothing decides on a failover.
pub const fn shape(decider: Decider) -> Shape {
    Shape { stores_data: true, masters: Masters::One, decider, has_balancers: false, has_clients: true }
}

/// The role of a data node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// Follows a master, or waits for one.
    Standby,
    /// Running an election.
    Candidate(Candidate),
    /// Chosen as master, and making sure that the old master cannot write.
    Fencing(Fencing),
    /// Replaying the log and starting the service.
    Promoting(Promotion),
    /// Accepting writes.
    Master(Box<Master>),
    /// Restoring a backup. A former master keeps sending heartbeats, which the number counts.
    Restoring(Rc<Snapshot>, u32),
}

/// A master or standby.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct DataNode {
    pub(in crate::ha) config: Rc<Config>,
    pub(in crate::ha) me: MachineId,
    pub(in crate::ha) index: usize,
    /// Bit *i*: data node *i* holds a replica of this data. All do, unless a manager places replicas.
    pub(in crate::ha) holders: u8,

    pub(in crate::ha) state: State,
    pub(in crate::ha) voter: Voter,
    pub(in crate::ha) election: Election,
    pub(in crate::ha) standby: Standby,
    pub(in crate::ha) ownership: Ownership,
    pub(in crate::ha) shutdown: Shutdown,

    pub(in crate::ha) log: Log,
    /// The last index known to be committed.
    pub(in crate::ha) committed: u32,
    /// The user's delayed write. Its master replicates nothing from there on, until the delay is over.
    delayed_write: Option<Pos>,
    pub(in crate::ha) disk: Disk,
    pub(in crate::ha) applier: Applier,

    gray: Gray,
    poisoned: bool,

    script: Option<Box<Scripted>>,
    pub(in crate::ha) product: ProductState,
}

impl DataNode {
    pub(in crate::ha) fn new(config: Rc<Config>, me: MachineId, index: usize, durable: &Durable) -> Self {
        let log = durable.log.clone();
        let (last, applier) = (log.last(), Applier::new(durable));
        Self {
            me,
            index,
            holders: ((1_u16 << config.layout.data.len()) - 1) as u8,
            state: State::Standby,
            voter: Voter::new(durable),
            election: Election {
                newest_epoch: durable.epoch.max(last.epoch),
                hold: durable.replaced.then_some(Hold::Replaced),
                ..Election::default()
            },
            standby: Standby {
                matched: log.base_index(),
                rebuild: if durable.outdated { Rebuild::Needed } else { Rebuild::None },
                ..Standby::default()
            },
            ownership: Ownership::new(durable.voted_for == Some(me)),
            shutdown: Shutdown::default(),
            committed: log.base_index(),
            delayed_write: None,
            disk: Disk::new(durable),
            gray: Gray::new(durable),
            poisoned: log.poison(applier.applied().unwrap_or(last.index)).is_some(),
            applier,
            script: config.is_scripted().then(|| Box::new(Scripted::new(durable))),
            product: ProductState::new(&config, durable),
            config,
            log,
        }
    }

    /// Handles an input as the built-in protocol does.
    pub(in crate::ha) fn handle_input(&mut self, now: LocalTime, input: Input<Ha>, first: bool, out: &mut Outbox<Ha>) {
        let stop_timed_out = matches!(input, Input::Timer(Timer::Shutdown)) && !hooks::extends_stop(self, now, out);
        match input {
            _ if hooks::takes_input(self, now, &input, out) => {}
            Input::Start => self.start(now, first, out),
            Input::Message { from, body, .. } => self.message(now, from, body, out),
            Input::Timer(timer) => self.timer(now, timer, out),
            Input::Synced(ticket) => self.synced(now, ticket, out),
            Input::WriteFailed(ticket) => self.write_failed(ticket, out),
            Input::Opened { .. } => {}
            Input::Closed { peer, reason } => self.closed(now, peer, reason, out),
            Input::Command(command) => self.command(now, command, out),
        }
        if self.config.nodes.sync_interval_writes > 1 {
            self.sync_log_if_due(now, self.shutdown.stopping, out);
        }
        self.exit_if_stopped(now, stop_timed_out, out);
    }

    fn start(&mut self, now: LocalTime, first: bool, out: &mut Outbox<Ha>) {
        self.voter.detector = Detector::new(now);
        self.schedule_backup(out);
        self.gray.start(out);
        self.start_applier(now, out);
        // Under a manager, the node waits for its assignment.
        if hooks::start(self, now, first, out) || self.is_managed() {
            return;
        }
        if first && !self.config.cold_start {
            // A warm start: the first data node has been master all along, in epoch 1.
            if self.index == 0 {
                self.become_master(now, self.voter.epoch, 0, out);
            } else {
                let master = self.config.layout.data[0];
                self.heard_from_master(now, master, self.voter.epoch, out);
                self.voter.grant_lease(&self.config, now, self.voter.epoch);
            }
            return;
        }
        self.election.waits_for_all =
            self.config.duels() && self.config.nodes.fencing.stonith.is_some_and(|stonith| stonith.wait_for_all);
        if !first {
            self.voter.forget_grant(&self.config, now);
        }
        if self.is_alone() && self.voter.remembers {
            return self.decided(now, self.next_epoch(), 1, 1, Decided::default(), out);
        }
        let limit = self.silence_limit_us();
        out.set_timer(Timer::Silence, limit, limit);
        if !first && hooks::resumes_after_restart(self) {
            self.voter.suspects = true;
            self.start_failover(now, out);
        }
    }

    fn message(&mut self, now: LocalTime, from: MachineId, body: Message, out: &mut Outbox<Ha>) {
        match body {
            Message::Request { id, attempt, op, epoch, .. } => self.request(now, from, id, attempt, op, epoch, out),
            Message::Check { round, deep } => self.check(from, round, deep, out),
            Message::Stopping { epoch } => self.peer_stops(now, from, epoch, out),
            // The stop announcement overtook this heartbeat.
            Message::Heartbeat { epoch, .. } if epoch == self.voter.stopped_epoch => {}
            Message::Heartbeat { epoch, open: false, .. } => self.preparing(now, from, epoch, out),
            Message::Heartbeat { epoch, round, last, committed, .. } => {
                self.heartbeat(now, from, epoch, round, last, committed, out);
            }
            Message::HeartbeatReply { epoch, round, granted } => {
                self.heartbeat_reply(now, from, epoch, granted.then_some(round), out);
            }
            Message::Follow { epoch, last, base, needs_log } => {
                if !needs_log || self.offers_partial_resync(from, epoch, last, out) {
                    self.follow(now, from, epoch, last, base, out);
                }
            }
            Message::LogRemoved { epoch, missed } => self.on_log_removed(from, epoch, missed, out),
            Message::Append { epoch, before, entries, committed } => {
                self.append(now, from, epoch, before, &entries, committed, out);
            }
            Message::AppendReply { epoch, received, synced } => {
                self.append_reply(now, from, epoch, received, synced, out);
            }
            Message::AppendRefused { epoch, last, base } => self.append_refused(now, from, epoch, last, base, out),
            Message::Copy { epoch, snapshot, committed } => self.copy(now, from, epoch, &snapshot, committed, out),
            Message::Mounted { epoch, log } => self.mounted(now, epoch, &log, out),
            Message::Canvass { epoch, last, handover, pre } => {
                self.on_vote_request(now, from, VoteRequest { epoch, last, handover, pre }, out);
            }
            Message::Ballot { epoch, pre, why, promised, last, lease_left_us, in_sync, may_be_master } => {
                self.election.newest_epoch = self.election.newest_epoch.max(promised);
                let reply = candidate::VoteReply { epoch, pre, why, last, lease_left_us, in_sync, may_be_master };
                self.on_vote_reply(now, from, reply, out);
            }
            Message::SetInSync { epoch, set } => self.voter.record(from, epoch, set, &mut self.disk.pending, out),
            Message::InSyncRecorded { epoch, set } => self.in_sync_recorded(now, from, epoch, set, out),
            Message::Handover { epoch, last } => self.on_handover(now, from, epoch, last, out),
            Message::FenceReply { target, epoch, order, confirmed } => {
                self.fence_reply(now, target, epoch, order, confirmed, out);
            }
            Message::WhoHas => self.on_arp_request(from, out),
            Message::Promote { epoch, order, fenced, may_be_master } => {
                self.on_operator_order(now, (from, order), epoch, fenced, may_be_master, out);
            }
            _ => {}
        }
    }

    fn timer(&mut self, now: LocalTime, timer: Timer, out: &mut Outbox<Ha>) {
        match timer {
            Timer::Heartbeat => self.heartbeat_timer(now, out),
            Timer::Silence => self.on_master_timeout(now, out),
            Timer::Canvass => self.election_timer(now, out),
            Timer::Lease => self.lease_timer(now, out),
            Timer::LeaseWait => self.lease_waited(now, out),
            Timer::Fence => self.fence_timer(now, out),
            Timer::Recovery => {
                self.explain_end_of_stage(out);
                self.recovered(now, out);
            }
            Timer::Apply => self.apply_log(now, out),
            Timer::Degrade => self.degrade(now, out),
            Timer::Failback => self.failback(now, out),
            Timer::Switchover => self.switchover_failed(now, out),
            Timer::Backup => self.take_backup(out),
            Timer::Restore if self.state == State::Standby => self.resync_copied(out),
            Timer::Restore => self.restored(now, out),
            Timer::DiskRetry => self.retry_disk(out),
            Timer::DelayedWrite => self.end_delay(out),
            _ => {}
        }
    }

    fn command(&mut self, now: LocalTime, command: Command, out: &mut Outbox<Ha>) {
        match command {
            Command::Promote if self.is_managed() => {}
            Command::Promote => self.promote_manually(now, Decided::default(), out),
            Command::Switchover(to) => self.switchover(now, to, out),
            Command::Restore => self.restore(now, out),
            // The master may hold a lease that only the previous voters have granted.
            Command::BecomeVoter => self.voter.forget_grant(&self.config, now),
            Command::Stop => self.stop(now, out),
            Command::PauseApply => self.pause_apply(out),
            Command::ResumeApply => self.resume_apply(now, out),
            Command::LargeWrite(apply_ms) => self.commit_large_write(now, apply_ms, out),
            Command::Reinit => self.request_full_resync(out),
            _ => self.gray.command(command, out, |write, out| self.disk.pending.persist(write, AfterSync::Log(0), out)),
        }
    }

    fn closed(&mut self, now: LocalTime, peer: MachineId, reason: CloseReason, out: &mut Outbox<Ha>) {
        if Some(peer) == self.storage() {
            if let State::Master(master) = &mut self.state {
                master.stored.next = master.stored.has + 1;
            }
        } else if let (State::Master(master), Some(index)) = (&mut self.state, self.config.layout.data_index(peer)) {
            master.peers[index].linked = false;
            master.joining &= !(1 << index);
            master.failback_armed &= index != 0;
        } else if self.voter.master == Some(peer) {
            self.abort_resync();
            hooks::disconnected(self, now, reason, out);
            self.standby.linked = false;
        }
    }

    /// Whether this is the only data node, with nobody to ask and nobody to fence.
    fn is_alone(&self) -> bool {
        self.config.layout.data.len() == 1 && !self.is_managed()
    }

    pub(in crate::ha) fn silence_limit_us(&self) -> Micros {
        self.voter.detector.limit_us(&self.config.nodes.detection)
    }

    /// Returns this node's smallest epoch that is newer than every epoch it has seen.
    pub(in crate::ha) fn next_epoch(&self) -> u32 {
        self.config.layout.epoch_after(self.election.newest_epoch.max(self.voter.epoch), self.index)
    }

    /// Returns every voter and learner except this node.
    pub(in crate::ha) fn other_voters(&self) -> Vec<MachineId> {
        if self.is_managed() {
            return self.other_holders();
        }
        if self.script.is_some() {
            return Vec::new();
        }
        let layout = &self.config.layout;
        layout
            .data
            .iter()
            .copied()
            .chain(layout.witness.filter(|_| !hooks::ignores_witness(self)))
            .filter(|voter| *voter != self.me)
            .collect()
    }

    // ---- inspection ----------------------------------------------------------------------------------

    /// Returns the static configuration.
    pub fn config(&self) -> &Config {
        &self.config
    }

    /// Returns the node's current role.
    pub fn state(&self) -> &State {
        &self.state
    }

    /// Returns the node's view of the master, and its votes.
    pub fn voter(&self) -> &Voter {
        &self.voter
    }

    pub(in crate::ha) fn log_mut(&mut self) -> &mut Log {
        &mut self.log
    }

    /// Returns why the product's own rules keep this node from starting an election.
    pub fn hold(&self) -> Option<Hold> {
        self.election.hold
    }

    /// Returns what keeps this standby from starting a failover that is otherwise due, and for how much longer.
    pub fn deferral(&self, now: LocalTime) -> Option<(Deferral, Micros)> {
        hooks::deferral(self, now)
    }

    /// Returns the log.
    pub fn log(&self) -> &Log {
        &self.log
    }

    /// Returns the position of the last log entry.
    pub fn log_end(&self) -> Pos {
        self.log.last()
    }

    /// Returns the last index that this node knows to be committed.
    pub fn committed(&self) -> u32 {
        self.committed
    }

    /// Returns the last log index on disk.
    pub fn synced_index(&self) -> u32 {
        self.disk.synced
    }

    /// Returns the node's current gray failure, if any.
    pub fn trouble(&self) -> GrayFailure {
        self.gray.trouble
    }

    /// Whether a poison write prevents the node from serving.
    pub fn is_poisoned(&self) -> bool {
        self.poisoned
    }

    /// Returns the latest backup.
    pub fn backup(&self) -> Option<&Snapshot> {
        self.disk.backup.as_deref()
    }

    /// Returns the master's state, if this node is master.
    pub fn as_master(&self) -> Option<&Master> {
        match &self.state {
            State::Master(master) => Some(master),
            _ => None,
        }
    }
}

impl Program for DataNode {
    fn reconfigure(&mut self, config: Rc<Config>, now: LocalTime) {
        let nodes = config.layout.data.len();
        if let State::Master(master) = &mut self.state {
            master.peers.resize(nodes, Peer::unlinked(self.log.last_index(), now));
        }
        if !self.is_managed() {
            self.holders = ((1_u16 << nodes) - 1) as u8;
        }
        self.config = config;
    }

    fn step(&mut self, now: LocalTime, input: Input<Ha>, first: bool, rng: &mut Rng, out: &mut Outbox<Ha>) {
        if self.script.is_some() {
            self.step_scripted(now, input, first, rng, out);
        } else {
            self.handle_input(now, input, first, out);
        }
    }

    fn cost_us(&self, message: &Message) -> Micros {
        self.config.nodes.service_time_us(message)
    }

    fn stop(&self) -> Stop {
        Stop::ByItself { has_begun: self.is_stopping() }
    }

    fn role(&self) -> Role {
        Self::role(self)
    }

    fn epoch(&self) -> u32 {
        self.as_master().map_or(self.voter.epoch, |master| master.epoch)
    }

    fn masters(&self) -> Option<u32> {
        self.as_master().map(|master| master.epoch)
    }

    fn client_log(&self) -> Option<LogRef<'_>> {
        Some(LogRef::Data(&self.log))
    }

    fn trouble(&self) -> GrayFailure {
        Self::trouble(self)
    }

    fn countdown(&self) -> Option<Timer> {
        Some(match &self.state {
            _ if self.script.is_some() => return None,
            State::Master(_) => Timer::Heartbeat,
            State::Candidate(_) => Timer::Canvass,
            State::Standby if self.is_copying() => Timer::Restore,
            State::Standby if self.voter.suspects && self.voter.master.is_some() => Timer::Canvass,
            State::Standby => Timer::Silence,
            State::Fencing(fencing) if fencing.waiting || fencing.decided.lease_left_us == 0 => Timer::Fence,
            State::Fencing(_) => Timer::LeaseWait,
            State::Promoting(_) => Timer::Recovery,
            State::Restoring(..) => Timer::Restore,
        })
    }

    fn wait(&self, query: Query<'_>) -> Wait {
        self.wait_for_goal(query)
    }
}

/// The circumstances of a promotion decision, apart from the votes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Decided {
    /// Whether the old master requested the promotion.
    pub handover: bool,
    /// Whether the operator has confirmed that the old master is off.
    pub fenced: bool,
    /// For a promotion ordered by the operator, bit *i*: the operator cannot rule out that data node *i* is master.
    pub(crate) may_be_master: Option<u8>,
    /// The number of standbys whose logs were compared, including this node.
    pub logs_read: u8,
    /// The longest time for which an old master's lease may still be valid.
    pub lease_left_us: Micros,
}
