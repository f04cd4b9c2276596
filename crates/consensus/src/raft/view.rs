//! Accessors for a server's state.

use ha_lab_sim::MachineId;

use super::log::{Command, Log};
use super::members::{Members, machines};
use super::role::{Leader, Role};
use super::{Config, Raft};

impl<C: Command> Raft<C> {
    /// Returns the server's ID.
    pub fn me(&self) -> MachineId {
        self.me
    }

    /// Returns the static configuration.
    pub fn config(&self) -> &Config {
        &self.config
    }

    /// Returns the role and its state.
    pub fn role(&self) -> &Role {
        &self.role
    }

    /// Whether this server considers itself the leader. Another may have been elected since.
    pub fn is_leader(&self) -> bool {
        matches!(self.role, Role::Leader(_))
    }

    /// Returns the leader's state: follower progress, pending reads, and any transfer or catch-up.
    pub fn as_leader(&self) -> Option<&Leader> {
        match &self.role {
            Role::Leader(leader) => Some(leader),
            _ => None,
        }
    }

    /// Returns the latest term that the server has seen.
    pub fn term(&self) -> u32 {
        self.term
    }

    /// Returns the candidate that the server voted for in this term.
    pub fn vote(&self) -> Option<MachineId> {
        self.vote
    }

    /// Returns the leader of this term, if known.
    pub fn leader(&self) -> Option<MachineId> {
        self.leader
    }

    /// Returns the commit index. It is also the applied index, because committed entries go to the state machine at once.
    pub fn commit(&self) -> u32 {
        self.commit
    }

    /// Returns the log, including unsynced entries.
    pub fn log(&self) -> &Log<C> {
        &self.log
    }

    /// Shares the memory of equal chunks with another log. The contents do not change.
    pub fn share_log(&mut self, other: &Log<C>) {
        self.log.share(other);
    }

    /// Returns the last log index on disk.
    pub fn synced_index(&self) -> u32 {
        self.persister.synced()
    }

    /// Returns the latest configuration in the log and its index.
    pub fn configuration(&self) -> (u32, Members) {
        self.log.members()
    }

    /// Returns the latest configuration known to be committed.
    pub fn committed_members(&self) -> Members {
        let (at, members) = self.log.members();
        self.log.members_before().filter(|_| at > self.commit).unwrap_or(members)
    }

    /// Returns the servers that have granted their vote in the current campaign.
    pub fn votes(&self) -> impl Iterator<Item = MachineId> {
        machines(match &self.role {
            Role::PreCandidate(ballots) | Role::Candidate(ballots) => ballots.granted,
            Role::Follower | Role::Leader(_) => 0,
        })
    }

    /// Returns the number of pending reads, both as leader and forwarded.
    pub fn pending_reads(&self) -> usize {
        self.forwarded_reads.len() + self.as_leader().map_or(0, |leader| leader.reads.len())
    }

    /// Whether the disk has failed, so that the server does not participate until its state is rewritten.
    pub fn is_stuck(&self) -> bool {
        self.persister.has_failed()
    }
}
