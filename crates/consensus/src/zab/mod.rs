//! Zab, ZooKeeper's atomic broadcast protocol: one leader at a time orders transactions, and every member delivers the same
//! transactions in the same order.
//!
//! The phases and their modules:
//!
//! 1. [`election`]: members vote until a quorum agrees on the member with the newest history.
//! 2. [`leader`], [`follower`]: *discovery*. The elected leader collects the accepted epochs of a quorum and gets a quorum to
//!    accept a newer one. From then on no older leader can commit.
//! 3. `synchronise`: *synchronisation*. Followers adopt the leader's history. Once a quorum has it on disk, all of it is
//!    committed and the leader is *established*.
//! 4. `broadcast`: *broadcast*. A proposal is committed when a quorum has it on disk.
//! 5. `members`, `reconfig`: membership and reconfiguration.
//!
//! These invariants hold under crashes, partitions, delays and the loss of unsynced writes:
//!
//! - at most one leader is established in an epoch;
//! - all members deliver gap-free prefixes of one history, which contains only proposed transactions;
//! - a leader's proposals are delivered in the order proposed, after those of older epochs;
//! - a transaction that any member has delivered is never lost.
//!
//! The implementation follows ZooKeeper 3.8 (`FastLeaderElection`, `Leader`, `Learner`, `LearnerHandler`); the reasoning is in
//! Junqueira, Reed and Serafini, "Zab: High-performance broadcast for primary-backup systems" (DSN 2011). Where ZooKeeper
//! acknowledges before a write is durable (ZOOKEEPER-3911, -4643, -4646), it follows the paper instead. Non-voting followers
//! exist as in `reconfig`; observers are not modelled.
//!
//! A member is a pure step function. Election and replication share one connection per pair of members. The embedder owns the
//! applied state, sessions and clients, and defines their types in a [`Service`].
//!
//! ```
//! use ha_lab_consensus::zab::{Config, Durable, Effect, Input, Members, Outbox, Service, Timer, Zab};
//! use ha_lab_sim::{MachineId, Ticket};
//!
//! /// Transactions are numbers, and the state is their sum.
//! #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
//! struct Sum;
//! impl Service for Sum {
//!     type Txn = u64;
//!     type State = u64;
//!     type Touched = ();
//! }
//!
//! // A single member elects itself, and waits for the disk before each acknowledgement.
//! let me = MachineId::from_index(0);
//! let mut durable = Durable::<Sum>::default();
//! let mut zab = Zab::new(Config::zookeeper(Members::of([me])), me, &durable);
//! let mut inputs = vec![Input::Start, Input::Timer(Timer::Finalize)];
//! let (mut ticket, mut sum) = (Ticket::FIRST, 0);
//! while !inputs.is_empty() {
//!     let mut out = Outbox::new(ticket);
//!     zab.step(inputs.remove(0), &mut out);
//!     let (effects, next) = out.into_parts();
//!     ticket = next;
//!     for effect in effects {
//!         match effect {
//!             Effect::Persist(ticket, write) => {
//!                 durable.apply(write);
//!                 inputs.push(Input::Synced(ticket));
//!             }
//!             Effect::ServiceStarted { leading: true, .. } => inputs.push(Input::Propose(42)),
//!             Effect::Delivered { txn, .. } => sum += txn,
//!             _ => {}
//!         }
//!     }
//! }
//! assert_eq!((sum, durable.current_epoch), (42, 1));
//! ```

mod broadcast;
mod config;
mod durable;
pub mod election;
pub mod follower;
mod io;
pub mod leader;
pub mod limits;
mod log;
mod members;
mod message;
mod note;
mod reconfig;
mod synchronise;
mod view;
mod zxid;

#[cfg(test)]
mod tests;

use std::fmt::Debug;
use std::hash::Hash;

pub use config::{Config, ProcessingDelays};
pub use durable::{Durable, Storage, Write};
use election::Looking;
pub use election::{Ballots, LookingReason, Notification, PeerState, Vote};
pub use follower::FollowerPhase;
use follower::Following;
use ha_lab_sim::{CloseReason, Domain, MachineId, Rng, Ticket};
pub use io::{Effect, Input, Outbox, Refusal, Timer};
use leader::Leading;
pub use leader::{LeaderPhase, Learner, LearnerPhase};
pub use log::{Record, Snapshot, TxnLog};
pub use members::{Configuration, Members, Voters};
pub use message::{Brief, Kind, Message};
pub use note::{DropReason, LeaderDiscovery, Note, SyncMode};
pub use view::State;
pub use zxid::Zxid;

/// The types that an embedder provides.
pub trait Service: Copy + Eq + Hash + Debug + 'static {
    /// The transaction type.
    type Txn: Clone + Eq + Hash + Debug;
    /// The replicated state, stored in snapshots.
    type State: Clone + Eq + Hash + Debug + Default;
    /// The data that a follower collects between pings, such as its active sessions.
    type Touched: Clone + Eq + Hash + Debug + Default;

    /// Returns the new voting members if the transaction is a reconfiguration.
    fn members(_txn: &Self::Txn) -> Option<Members> {
        None
    }
}

/// One member.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Zab<A: Service> {
    core: Core<A>,
    role: Role,
}

/// The role of a member.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Role {
    /// Shutting down the server after losing the leader or the quorum.
    Stopping(LookingReason),
    /// Looking for a leader.
    Looking(Looking),
    /// Following a leader.
    Following(Following),
    /// Leading.
    Leading(Leading),
    /// Exited, and waiting for a restart.
    Halted,
}

/// The state that a member keeps across roles.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Core<A: Service> {
    config: Config,
    me: MachineId,
    storage: Storage<A>,
    /// The last transaction that was delivered, or was in an installed snapshot.
    delivered: Zxid,
    /// Transactions delivered since the last snapshot was due.
    since_snapshot: u32,
    /// The number of transactions after which the next snapshot is due.
    snapshot_after: u32,
    /// The member's vote while looking, otherwise the winning vote. Its round is the election clock.
    vote: Vote,
    /// The data that the embedder has collected for the next ping.
    touched: A::Touched,
    /// A committed configuration learned from a peer and not yet known from the local log.
    learned_configuration: Option<Configuration>,
}

/// A role transition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Transition {
    Stay,
    Look(LookingReason),
    Lead(LeaderDiscovery),
    Follow(LeaderDiscovery),
    Halt,
}

/// Returns the next snapshot interval: between half of `snapCount` and all of it, so that members don't snapshot at the same time
/// (`SyncRequestProcessor.shouldSnapshot`).
fn snapshot_after(config: &Config, me: MachineId, zxid: Zxid) -> u32 {
    let half = config.snapshot_every / 2;
    let mut rng = Rng::keyed(zxid.word(), Domain::Step, me.number().into(), 0);
    config.snapshot_every - half + rng.below(u64::from(half) + 1) as u32
}

impl<A: Service> Core<A> {
    /// Delivers the transactions up to `committed`.
    fn deliver(&mut self, committed: Zxid, out: &mut Outbox<A>) {
        let before = self.delivered;
        for record in self.storage.history().after(before).take_while(|record| record.zxid <= committed) {
            self.delivered = record.zxid;
            out.push(Effect::Delivered { zxid: record.zxid, txn: record.txn.clone() });
            self.since_snapshot += 1;
            let is_due = self.since_snapshot >= self.snapshot_after;
            if is_due {
                self.since_snapshot = 0;
                self.snapshot_after = snapshot_after(&self.config, self.me, record.zxid);
                out.note(Note::SnapshotTaken { upto: record.zxid });
            }
            if is_due || self.since_snapshot.is_multiple_of(limits::FOLD_TRANSACTIONS) {
                out.push(Effect::CheckpointDue { zxid: record.zxid });
            }
        }
        if self.delivered > before {
            out.note(Note::Delivered { upto: self.delivered });
            self.activate_configuration(out);
        }
    }

    /// Resets the embedder's state to the newest snapshot.
    fn install_snapshot(&mut self, out: &mut Outbox<A>) {
        let snapshot = self.storage.history().snapshot().clone();
        self.delivered = snapshot.zxid;
        self.since_snapshot = 0;
        out.push(Effect::InstallSnapshot(snapshot));
    }
}

impl<A: Service> Zab<A> {
    /// Creates a member from its durable state. It does nothing before [`Input::Start`].
    pub fn new(config: Config, me: MachineId, durable: &Durable<A>) -> Self {
        assert!(config.members.len() as usize <= limits::ENSEMBLE, "an ensemble has 1 to 7 members");
        let core = Core {
            snapshot_after: snapshot_after(&config, me, Zxid::ZERO),
            config,
            me,
            storage: Storage::new(durable),
            delivered: Zxid::ZERO,
            since_snapshot: 0,
            vote: Vote { leader: me, zxid: Zxid::ZERO, peer_epoch: 0, round: 0, stands: true },
            touched: A::Touched::default(),
            learned_configuration: None,
        };
        Self { core, role: Role::Halted }
    }

    /// Takes one input and puts its effects into `out`.
    pub fn step(&mut self, input: Input<A>, out: &mut Outbox<A>) {
        let next = match input {
            Input::Start => return self.start(out),
            Input::Established { leader, epoch } => return self.start_established(leader, epoch, out),
            Input::Message { from, body } => self.on_message(from, body, out),
            Input::Timer(timer) => self.on_timer(timer, out),
            Input::Synced(ticket) => self.on_synced(ticket, out),
            Input::WriteFailed(ticket) => {
                let failed = self.core.storage.failed(ticket);
                if failed && self.role != Role::Halted { Transition::Halt } else { Transition::Stay }
            }
            // Nothing to do: the end that opened the connection sends first.
            Input::Opened { .. } => Transition::Stay,
            Input::Closed { peer, reason } => self.on_closed(peer, reason, out),
            Input::Propose(txn) => self.propose(txn, out),
            Input::Sync(ctx) => self.sync(ctx, out),
            Input::Checkpoint { zxid, state } => {
                assert!(zxid <= self.core.delivered, "a snapshot contains only delivered transactions");
                let keep = self.core.config.log_tail;
                let configuration = self.core.storage.ahead().log.configuration_at(zxid);
                let snapshot = Snapshot { zxid, configuration, state };
                self.core.storage.write(Write::Checkpoint { snapshot, keep }, out);
                Transition::Stay
            }
        };
        self.transition(next, out);
    }

    /// Starts the member, or restarts it after a halt.
    fn start(&mut self, out: &mut Outbox<A>) {
        self.core.storage.recover();
        self.core.touched = A::Touched::default();
        self.core.install_snapshot(out);
        self.become_looking(LookingReason::Started, out);
    }

    /// Starts the member in an established ensemble, as if UPTODATE had reached every follower.
    fn start_established(&mut self, leader: MachineId, epoch: u32, out: &mut Outbox<A>) {
        let latest = self.core.storage.ahead();
        assert!((latest.accepted_epoch, latest.current_epoch) == (epoch, epoch), "the epoch is not on disk");
        self.core.vote = Vote { leader, zxid: latest.log.last(), peer_epoch: epoch, round: 1, stands: true };
        self.core.install_snapshot(out);
        self.role = if leader == self.core.me {
            Role::Leading(Leading::established(&mut self.core, epoch, out))
        } else {
            Role::Following(Following::established(&mut self.core, leader, epoch, out))
        };
    }

    fn on_message(&mut self, from: MachineId, body: Message<A>, out: &mut Outbox<A>) -> Transition {
        if from == self.core.me {
            return Transition::Stay;
        }
        if self.role == Role::Halted {
            out.close(from);
            return Transition::Stay;
        }
        match (&mut self.role, body) {
            (Role::Looking(looking), Message::Notification(notification)) => {
                looking.on_notification(&mut self.core, from, notification, out)
            }
            (_, Message::Notification(notification)) => {
                if notification.state == PeerState::Looking {
                    out.send(from, self.core.notification(self.peer_state()));
                }
                Transition::Stay
            }
            (Role::Leading(leading), body) => leading.on_message(&mut self.core, from, body, out),
            (_, Message::FollowerInfo { .. }) => {
                out.send(from, Message::Refused);
                Transition::Stay
            }
            (Role::Following(following), body) if following.leader == from => {
                following.on_message(&mut self.core, body, out)
            }
            _ => Transition::Stay,
        }
    }

    fn on_timer(&mut self, timer: Timer, out: &mut Outbox<A>) -> Transition {
        match &mut self.role {
            Role::Looking(looking) => looking.on_timer(&self.core, timer, out),
            Role::Following(following) => following.on_timer(&self.core, timer, out),
            Role::Leading(leading) => leading.on_timer(&mut self.core, timer, out),
            Role::Stopping(why) if timer == Timer::Restart => {
                let why = *why;
                self.start_election(why, out);
                Transition::Stay
            }
            Role::Stopping(_) => Transition::Stay,
            Role::Halted => {
                if timer == Timer::Restart {
                    self.start(out);
                }
                Transition::Stay
            }
        }
    }

    fn on_synced(&mut self, ticket: Ticket, out: &mut Outbox<A>) -> Transition {
        self.core.storage.synced(ticket);
        match &mut self.role {
            Role::Following(following) => following.on_synced(&self.core, ticket, out),
            Role::Leading(leading) => return leading.on_synced(&mut self.core, ticket, out),
            Role::Stopping(_) | Role::Looking(_) | Role::Halted => {}
        }
        Transition::Stay
    }

    fn on_closed(&mut self, peer: MachineId, reason: CloseReason, out: &mut Outbox<A>) -> Transition {
        match &mut self.role {
            Role::Following(following) if following.leader == peer => following.on_closed(&self.core, out),
            Role::Leading(leading) => {
                leading.on_closed(peer, out);
                Transition::Stay
            }
            Role::Looking(looking) if reason == CloseReason::Reset => {
                looking.on_reset(&self.core, peer, out);
                Transition::Stay
            }
            _ => Transition::Stay,
        }
    }

    fn propose(&mut self, txn: A::Txn, out: &mut Outbox<A>) -> Transition {
        match &mut self.role {
            Role::Leading(leading) => return leading.propose(&mut self.core, txn, out),
            Role::Following(following) => following.propose(txn, out),
            Role::Stopping(_) | Role::Looking(_) | Role::Halted => {
                out.push(Effect::ProposalRefused { txn, why: Refusal::NotServing });
            }
        }
        Transition::Stay
    }

    fn sync(&mut self, ctx: u64, out: &mut Outbox<A>) -> Transition {
        match &mut self.role {
            Role::Leading(leading) => leading.sync(&self.core, None, ctx, out),
            Role::Following(following) => following.sync(ctx, out),
            Role::Stopping(_) | Role::Looking(_) | Role::Halted => out.push(Effect::SyncDropped(ctx)),
        }
        Transition::Stay
    }

    fn transition(&mut self, next: Transition, out: &mut Outbox<A>) {
        match next {
            Transition::Stay => {}
            Transition::Look(why) => self.become_looking(why, out),
            Transition::Lead(how) => self.become_leader(how, out),
            Transition::Follow(how) => self.become_follower(how, out),
            Transition::Halt => self.halt(out),
        }
    }

    fn leave(&mut self, why: LookingReason, out: &mut Outbox<A>) {
        self.core.storage.abandon();
        match &mut self.role {
            Role::Following(following) => following.leave(why, out),
            Role::Leading(leading) => leading.leave(why, out),
            Role::Looking(_) => {
                out.cancel_timer(Timer::Finalize);
                out.cancel_timer(Timer::Notify);
            }
            Role::Stopping(_) | Role::Halted => {}
        }
    }

    /// Starts an election. A member that was serving shuts down its server first.
    fn become_looking(&mut self, why: LookingReason, out: &mut Outbox<A>) {
        // Most of the delay is the leader's process exiting, which is the same for all members.
        let (served, stop_us) = (self.serves(), self.core.config.work.stop_us);
        let successor = self.core.voters().all().iter().filter(|member| *member != self.core.vote.leader).max();
        let cold_us = if successor == Some(self.core.me) { self.core.config.work.cold_us } else { 0 };
        self.leave(why, out);
        if served && out.start_delay(stop_us + cold_us, stop_us / 4 + cold_us / 2) {
            self.role = Role::Stopping(why);
        } else {
            self.start_election(why, out);
        }
    }

    fn start_election(&mut self, why: LookingReason, out: &mut Outbox<A>) {
        out.note(Note::Looking { round: self.core.vote.round.saturating_add(1), why });
        self.role = Role::Looking(Looking::start(&mut self.core, out));
    }

    fn become_leader(&mut self, how: LeaderDiscovery, out: &mut Outbox<A>) {
        // Only a removed leader's designation gets here from a role other than looking.
        self.leave(LookingReason::Removed, out);
        out.note(Note::Elected { leader: self.core.me, round: self.core.vote.round, how });
        self.role = Role::Leading(Leading::start(&mut self.core, out));
    }

    fn become_follower(&mut self, how: LeaderDiscovery, out: &mut Outbox<A>) {
        // Only a removed leader's designation gets here from a role other than looking.
        self.leave(LookingReason::Removed, out);
        let leader = self.core.vote.leader;
        out.note(Note::Elected { leader, round: self.core.vote.round, how });
        self.role = Role::Following(Following::start(&self.core, leader, out));
    }

    /// Handles a disk failure. As in ZooKeeper, the server exits and a supervisor restarts it.
    fn halt(&mut self, out: &mut Outbox<A>) {
        self.leave(LookingReason::DiskFailed, out);
        out.note(Note::Halted);
        for peer in self.core.voters().all().iter().filter(|peer| *peer != self.core.me) {
            out.close(peer);
        }
        out.set_timer(Timer::Restart, self.core.config.restart_us);
        self.role = Role::Halted;
    }
}
