//! Fast leader election.
//!
//! A looking member starts a new *round*: it votes for itself and notifies all others. A vote names a candidate, its last zxid
//! and the epoch of its history; votes are ranked by (epoch, zxid, machine ID). A member adopts any better vote in its round and
//! notifies the others again, and it joins any later round that it hears of. Once a quorum shares its vote, it waits
//! `finalizeWait` for a better one, then leads or follows.
//!
//! A notification is lost if its connection closes or its receiver is not looking yet. Notifications are resent when a connection
//! is replaced, as when two members connect to each other at once, and after silence, with exponential backoff. A member replies
//! with its own vote if the sender is in an earlier round or if it already has a leader.
//!
//! A late member finds the others leading and following. It joins them if a quorum names the same leader *and* that leader itself
//! reports that it is leading. Otherwise members that have not noticed a leader's crash would re-elect it repeatedly.

use std::collections::BTreeMap;

use ha_lab_sim::{MachineId, Micros};
use serde::Serialize;

use super::io::{Outbox, Timer};
use super::members::{Configuration, Members};
use super::message::Message;
use super::note::{LeaderDiscovery, Note};
use super::zxid::Zxid;
use super::{Core, Service, Transition};

/// Why a member looks for a leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
#[repr(u8)]
pub enum LookingReason {
    /// The member has just started.
    Started = 1,
    /// Following: the connection to the leader was closed.
    LeaderClosed = 2,
    /// Following: the leader was silent for `syncLimit` ticks (`initLimit` before synchronisation).
    LeaderSilent = 3,
    /// Following: the elected leader is not leading.
    LeaderRefused = 4,
    /// Following: the leader's epoch is older than the accepted epoch.
    OldEpoch = 5,
    /// Following: the leader sent a transaction out of order.
    OutOfOrder = 6,
    /// Leading: no quorum followed within `initLimit` ticks.
    NoQuorum = 7,
    /// Leading: the quorum of followers is lost.
    QuorumLost = 8,
    /// Leading: the counters of the epoch are used up.
    Rollover = 9,
    /// The disk failed.
    DiskFailed = 10,
    /// The leader was removed from the ensemble and has designated its successor.
    Removed = 11,
    /// Looking: the member learned of a newer configuration.
    NewMembers = 12,
}

/// A vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Vote {
    /// The candidate.
    pub leader: MachineId,
    /// The candidate's last zxid.
    pub zxid: Zxid,
    /// The epoch of the candidate's history; once the leader is established, its new epoch.
    pub peer_epoch: u32,
    /// The round in which the vote was cast (`electionEpoch`).
    pub round: u32,
    /// Whether the candidate is eligible: a current or pending member in its own view. This is part of the vote so that members
    /// with different configurations rank the vote the same way.
    pub stands: bool,
}

impl Vote {
    fn beats(&self, other: &Self) -> bool {
        let rank = |vote: &Self| (vote.stands, vote.peer_epoch, vote.zxid, vote.leader);
        rank(self) > rank(other)
    }
}

/// The role of a notification's sender.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[repr(u8)]
pub enum PeerState {
    /// Electing.
    Looking = 0,
    /// Following a leader.
    Following = 1,
    /// Leading.
    Leading = 2,
}

/// An election message: a vote and the sender's role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Notification {
    /// The vote.
    pub vote: Vote,
    /// The sender's role.
    pub state: PeerState,
    /// The newest configuration that the sender knows to be committed.
    pub configuration: Configuration,
}

impl Notification {
    /// Whether two notifications support the same leader. Members that have left the election need only agree on leader and
    /// epoch, because zxid and round can differ within one ensemble (ZOOKEEPER-1732).
    fn agrees(&self, other: &Self) -> bool {
        if self.state == PeerState::Looking || other.state == PeerState::Looking {
            self.vote == other.vote
        } else {
            self.vote.leader == other.vote.leader && self.vote.peer_epoch == other.vote.peer_epoch
        }
    }
}

/// The newest notification of each member.
pub type Ballots = BTreeMap<MachineId, Notification>;

/// The state of a member during an election. Its vote is in `Core`, because the vote outlives the election.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Looking {
    /// Votes of this round (`recvset`).
    pub(super) received: Ballots,
    /// Notifications from members that have a leader, from any round (`outofelection`).
    pub(super) settled: Ballots,
    /// The interval before notifications are resent.
    notify_us: Micros,
    /// Whether a quorum shares this member's vote and `finalizeWait` is running.
    finalizing: bool,
}

impl Looking {
    /// Whether a quorum shares this member's vote.
    pub(super) fn is_finalizing(&self) -> bool {
        self.finalizing
    }

    /// Starts a new round.
    pub(super) fn start<A: Service>(core: &mut Core<A>, out: &mut Outbox<A>) -> Self {
        core.vote = Vote { round: core.vote.round.saturating_add(1), ..core.own_vote() };
        let mut looking = Self {
            received: Ballots::new(),
            settled: Ballots::new(),
            notify_us: core.config.notify_first_us,
            finalizing: false,
        };
        looking.vote(core, core.vote, out);
        looking.await_finalize(core, out);
        looking
    }

    pub(super) fn on_notification<A: Service>(
        &mut self,
        core: &mut Core<A>,
        from: MachineId,
        incoming: Notification,
        out: &mut Outbox<A>,
    ) -> Transition {
        if core.learn_configuration(incoming.configuration) {
            return Transition::Look(LookingReason::NewMembers);
        }
        let looking = incoming.state == PeerState::Looking;
        if looking && incoming.vote.round < core.vote.round {
            out.send(from, core.notification(PeerState::Looking));
        }
        if self.finalizing {
            // As in ZooKeeper, only a better vote matters during `finalizeWait`. Unlike there, other votes do not extend the
            // wait, or a member that keeps sending could stop this one from ever finishing.
            if !incoming.vote.beats(&core.vote) {
                return Transition::Stay;
            }
            self.finalizing = false;
            out.cancel_timer(Timer::Finalize);
        }
        out.set_timer(Timer::Notify, self.notify_us);
        if looking { self.on_vote(core, from, incoming, out) } else { self.on_settled(core, from, incoming) }
    }

    /// Handles a notification from a member that is also looking.
    fn on_vote<A: Service>(
        &mut self,
        core: &mut Core<A>,
        from: MachineId,
        incoming: Notification,
        out: &mut Outbox<A>,
    ) -> Transition {
        if incoming.vote.round < core.vote.round {
            return Transition::Stay;
        }
        if incoming.vote.round > core.vote.round {
            self.received.clear();
            let own = Vote { round: incoming.vote.round, ..core.own_vote() };
            self.vote(core, if incoming.vote.beats(&own) { incoming.vote } else { own }, out);
        } else if incoming.vote.beats(&core.vote) {
            self.vote(core, incoming.vote, out);
        }
        let is_new = self.received.insert(from, incoming).is_none();
        if is_new && !core.voters().all().contains(from) {
            // The sender is not a voter, so it gets no notifications unless it asks.
            out.send(from, core.notification(PeerState::Looking));
        }
        self.await_finalize(core, out);
        Transition::Stay
    }

    /// Handles a notification from a member that already has a leader.
    fn on_settled<A: Service>(&mut self, core: &mut Core<A>, from: MachineId, incoming: Notification) -> Transition {
        let mut joins = false;
        if incoming.vote.round == core.vote.round {
            self.received.insert(from, incoming);
            joins = confirms_leader(core, &self.received, &incoming);
        }
        self.settled.insert(from, incoming);
        if joins || confirms_leader(core, &self.settled, &incoming) {
            core.vote = incoming.vote;
            return core.elected(LeaderDiscovery::Joined);
        }
        Transition::Stay
    }

    /// Resends the vote after a connection reset, which may have lost the last message (`SendWorker`).
    pub(super) fn on_reset<A: Service>(&self, core: &Core<A>, peer: MachineId, out: &mut Outbox<A>) {
        if self.received.contains_key(&core.me) {
            out.send(peer, core.notification(PeerState::Looking));
        }
    }

    pub(super) fn on_timer<A: Service>(&mut self, core: &Core<A>, timer: Timer, out: &mut Outbox<A>) -> Transition {
        match timer {
            Timer::Restart => {
                self.send_vote(core, out);
                self.await_finalize(core, out);
                Transition::Stay
            }
            Timer::Finalize if self.finalizing => core.elected(LeaderDiscovery::Voted),
            Timer::Notify if !self.finalizing => {
                self.notify(core, out);
                self.notify_us = self.notify_us.saturating_mul(2).min(core.config.notify_max_us);
                out.set_timer(Timer::Notify, self.notify_us);
                Transition::Stay
            }
            _ => Transition::Stay,
        }
    }

    /// Casts a vote and notifies the other members.
    fn vote<A: Service>(&mut self, core: &mut Core<A>, vote: Vote, out: &mut Outbox<A>) {
        core.vote = vote;
        out.note(Note::Voted { leader: vote.leader, zxid: vote.zxid, peer_epoch: vote.peer_epoch });
        if !out.start_delay(core.config.work.vote_us, core.config.work.vote_us / 2) {
            self.send_vote(core, out);
        }
        out.set_timer(Timer::Notify, self.notify_us);
    }

    /// Sends the vote. The member's own vote counts only from this point, like any received vote.
    fn send_vote<A: Service>(&mut self, core: &Core<A>, out: &mut Outbox<A>) {
        self.received.insert(core.me, core.ballot(PeerState::Looking));
        self.notify(core, out);
    }

    /// Notifies all voters and any other server that has sent a vote.
    fn notify<A: Service>(&self, core: &Core<A>, out: &mut Outbox<A>) {
        let mut peers = core.voters().all();
        self.received.keys().for_each(|sender| peers.insert(*sender));
        for peer in peers.iter().filter(|peer| *peer != core.me) {
            out.send(peer, core.notification(PeerState::Looking));
        }
    }

    /// Starts `finalizeWait` if a quorum shares this member's vote.
    fn await_finalize<A: Service>(&mut self, core: &Core<A>, out: &mut Outbox<A>) {
        let own = core.ballot(PeerState::Looking);
        if core.voters().have_quorum(supporters(&self.received, &own)) {
            self.finalizing = true;
            out.set_timer(Timer::Finalize, core.config.finalize_wait_us);
            out.cancel_timer(Timer::Notify);
        }
    }
}

/// Returns the members whose notifications agree with `notification`.
fn supporters(ballots: &Ballots, notification: &Notification) -> Members {
    Members::of(ballots.iter().filter(|(_, ballot)| ballot.agrees(notification)).map(|(member, _)| *member))
}

/// Whether a quorum names this leader and the leader itself confirms (`checkLeader`). A pending reconfiguration that only this
/// member knows of is ignored, because the others have moved on without it.
fn confirms_leader<A: Service>(core: &Core<A>, ballots: &Ballots, incoming: &Notification) -> bool {
    let leader = incoming.vote.leader;
    let leads = if leader == core.me {
        // The others name this member as leader. That holds unless it was elected before its last restart.
        incoming.vote.round == core.vote.round
    } else {
        ballots.get(&leader).is_some_and(|ballot| ballot.state == PeerState::Leading)
    };
    leads && core.voters().now.members.has_quorum(supporters(ballots, incoming))
}

impl<A: Service> Core<A> {
    /// Returns this member's vote for itself.
    pub(super) fn own_vote(&self) -> Vote {
        let latest = self.storage.ahead();
        Vote {
            leader: self.me,
            zxid: latest.log.last(),
            peer_epoch: latest.current_epoch,
            round: self.vote.round,
            stands: self.voters().all().contains(self.me),
        }
    }

    fn ballot(&self, state: PeerState) -> Notification {
        Notification { vote: self.vote, state, configuration: self.voters().now }
    }

    pub(super) fn notification(&self, state: PeerState) -> Message<A> {
        Message::Notification(self.ballot(state))
    }

    /// Returns the transition after an election: lead or follow.
    pub(super) fn elected(&self, how: LeaderDiscovery) -> Transition {
        if self.vote.leader == self.me { Transition::Lead(how) } else { Transition::Follow(how) }
    }
}
