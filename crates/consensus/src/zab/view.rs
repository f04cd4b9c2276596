//! Accessors for a member's state, used by the page.

use ha_lab_sim::MachineId;

use super::follower::FollowerPhase;
use super::leader::{LeaderPhase, Learner};
use super::log::TxnLog;
use super::{Ballots, Config, PeerState, Role, Service, Storage, Vote, Voters, Zab, Zxid};

/// The role and phase of a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// Shutting down the server after losing the leader or the quorum, before an election.
    Stopping,
    /// Looking for a leader.
    Looking,
    /// Following a leader.
    Following {
        /// The leader.
        leader: MachineId,
        /// The follower's phase.
        phase: FollowerPhase,
    },
    /// Leading.
    Leading {
        /// The leader's phase.
        phase: LeaderPhase,
    },
    /// Exited after a disk failure, or not started yet.
    Halted,
}

impl<A: Service> Zab<A> {
    /// Returns the member's role and phase.
    pub fn state(&self) -> State {
        match &self.role {
            Role::Stopping(_) => State::Stopping,
            Role::Looking(_) => State::Looking,
            Role::Following(following) => State::Following { leader: following.leader, phase: following.phase },
            Role::Leading(leading) => State::Leading { phase: leading.phase },
            Role::Halted => State::Halted,
        }
    }

    pub(super) fn peer_state(&self) -> PeerState {
        match &self.role {
            Role::Looking(_) | Role::Halted => PeerState::Looking,
            Role::Stopping(_) | Role::Following(_) => PeerState::Following,
            Role::Leading(_) => PeerState::Leading,
        }
    }

    /// Whether the member is serving: up to date as far as it can tell, and accepting transactions.
    pub fn serves(&self) -> bool {
        match &self.role {
            Role::Following(following) => following.serves(),
            Role::Leading(leading) => leading.serves(),
            Role::Stopping(_) | Role::Looking(_) | Role::Halted => false,
        }
    }

    /// Returns the leader in this member's view, possibly itself.
    pub fn leader(&self) -> Option<MachineId> {
        match &self.role {
            Role::Following(following) => Some(following.leader),
            Role::Leading(_) => Some(self.core.me),
            Role::Stopping(_) | Role::Looking(_) | Role::Halted => None,
        }
    }

    /// Returns the current leader's epoch, or 0 if there is no leader or it has no epoch yet.
    pub fn epoch(&self) -> u32 {
        match &self.role {
            Role::Following(following) => following.epoch,
            Role::Leading(leading) if leading.has_epoch() => leading.epoch,
            _ => 0,
        }
    }

    /// Whether a quorum shares the member's vote and it is only waiting for a better one.
    pub fn is_finalizing(&self) -> bool {
        matches!(&self.role, Role::Looking(looking) if looking.is_finalizing())
    }

    /// Returns the member's ID.
    pub fn me(&self) -> MachineId {
        self.core.me
    }

    /// Returns the static configuration.
    pub fn config(&self) -> &Config {
        &self.core.config
    }

    /// Returns the voters in this member's view.
    pub fn voters(&self) -> Voters {
        self.core.voters()
    }

    /// Returns the member's vote, or the winning vote once it has a leader.
    pub fn vote(&self) -> Vote {
        self.core.vote
    }

    /// Returns the election round.
    pub fn round(&self) -> u32 {
        self.core.vote.round
    }

    /// Returns this round's notifications, including the member's own. `None` unless looking.
    pub fn received(&self) -> Option<&Ballots> {
        if let Role::Looking(looking) = &self.role { Some(&looking.received) } else { None }
    }

    /// Returns the notifications from members that have a leader. `None` unless looking.
    pub fn settled(&self) -> Option<&Ballots> {
        if let Role::Looking(looking) = &self.role { Some(&looking.settled) } else { None }
    }

    /// Returns the epochs and the log, both synced and pending.
    pub fn storage(&self) -> &Storage<A> {
        &self.core.storage
    }

    /// Returns the last zxid in the log.
    pub fn last(&self) -> Zxid {
        self.core.storage.history().last()
    }

    /// The last transaction that is delivered here. A leader delivers what it commits, at once.
    pub fn delivered(&self) -> Zxid {
        self.core.delivered
    }

    /// Returns the last acknowledged zxid. `None` unless following.
    pub fn acked(&self) -> Option<Zxid> {
        if let Role::Following(following) = &self.role { Some(following.acked) } else { None }
    }

    /// Returns the followers. Empty unless leading.
    pub fn learners(&self) -> impl Iterator<Item = (MachineId, &Learner)> {
        let learners = if let Role::Leading(leading) = &self.role { Some(&leading.learners) } else { None };
        learners.into_iter().flatten().map(|(id, learner)| (*id, learner))
    }

    /// Shares the memory of equal chunks with another log. The contents do not change.
    pub fn share_log(&mut self, other: &TxnLog<A>) {
        self.core.storage.share_log(other);
    }

    /// Returns the data for the next ping reply, for the embedder to add to.
    pub fn touched(&mut self) -> &mut A::Touched {
        &mut self.core.touched
    }
}
