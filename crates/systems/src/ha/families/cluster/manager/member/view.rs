//! Read-only accessors of a member, for the visualization, target selection, tests, and its own replies.

use ha_lab_sim::MachineId;

use super::super::disk::MemberDisk;
use super::super::entries::LogRef;
use super::super::raft;
use super::super::raft::{Role as RaftRole, Timer as RaftTimer};
use super::super::service::{Cmd, Ensemble, State};
use super::super::zab::{LeaderPhase, State as ZabState, Timer as ZabTimer, Zab};
use super::{Core, Member};
use crate::ha::GrayFailure;
use crate::ha::config::Config;
use crate::ha::inspect::Role;
use crate::ha::message::{EnsembleStatus, Pos, Timer};

/// The protocol core of a member.
#[derive(Clone, Copy, Debug)]
pub enum CoreRef<'a> {
    /// Raft.
    Raft(&'a raft::Raft<Cmd>),
    /// Zab.
    Zab(&'a Zab<Ensemble>),
}

impl Member {
    /// Returns the static configuration.
    pub fn config(&self) -> &Config {
        &self.config
    }

    /// Returns the protocol core.
    pub fn inside(&self) -> CoreRef<'_> {
        match &self.core {
            Core::Raft(core) => CoreRef::Raft(&core.raft),
            Core::Zab(core) => CoreRef::Zab(&core.zab),
        }
    }

    /// Returns the log.
    pub fn log(&self) -> LogRef<'_> {
        match &self.core {
            Core::Raft(core) => LogRef::Raft(core.raft.log()),
            Core::Zab(core) => LogRef::Zab(core.zab.storage().history()),
        }
    }

    /// Returns the last index that this member knows to be committed, which it has also applied.
    pub fn committed(&self) -> u32 {
        self.state.applied
    }

    /// Returns the last log index on disk.
    pub fn synced_index(&self) -> u32 {
        match &self.core {
            Core::Raft(core) => core.raft.synced_index(),
            Core::Zab(core) => LogRef::Zab(&core.zab.storage().stable().log).last_index(),
        }
    }

    /// Returns the leader according to this member, which may be itself.
    pub fn leader(&self) -> Option<MachineId> {
        match &self.core {
            Core::Raft(core) => core.raft.leader(),
            Core::Zab(core) => core.zab.leader(),
        }
    }

    /// Returns the leader to redirect clients to, if it is another member.
    pub(in crate::ha) fn hint(&self) -> Option<MachineId> {
        self.leader().filter(|leader| *leader != self.me)
    }

    /// Returns the current term, or the newest accepted epoch.
    pub fn term(&self) -> u32 {
        match &self.core {
            Core::Raft(core) => core.raft.term(),
            Core::Zab(core) => core.zab.storage().ahead().accepted_epoch,
        }
    }

    /// Returns the term or epoch in which this member believes that it leads. Another may have been elected since.
    pub fn leads(&self) -> Option<u32> {
        match &self.core {
            Core::Raft(core) => core.raft.is_leader().then(|| core.raft.term()),
            Core::Zab(core) => match core.zab.state() {
                ZabState::Leading { phase: LeaderPhase::Broadcasting } => Some(core.zab.epoch()),
                _ => None,
            },
        }
    }

    /// Returns the term or epoch in which this member accepts writes as leader.
    pub fn serves_as_leader(&self) -> Option<u32> {
        self.leadership
            .filter(|leadership| leadership.serves && leadership.handing_to.is_none())
            .map(|leadership| leadership.epoch)
    }

    /// Returns the target of a leadership transfer in progress.
    pub fn handing_to(&self) -> Option<MachineId> {
        self.leadership.and_then(|leadership| leadership.handing_to)
    }

    /// Whether the member can serve reads. With Zab, only an established leader or follower can.
    pub fn may_read(&self) -> bool {
        match &self.core {
            Core::Raft(_) => !self.outside,
            Core::Zab(core) => !self.outside && core.zab.serves(),
        }
    }

    /// Whether the member takes no part because its disk was wiped.
    pub fn is_outside(&self) -> bool {
        self.outside
    }

    /// Whether the member could continue as a single-member ensemble: it has its data, and is like etcd.
    pub fn can_stand_alone(&self) -> bool {
        match &self.core {
            Core::Raft(core) => !self.outside && core.raft.configuration().1.contains(self.me),
            Core::Zab(_) => false,
        }
    }

    /// Returns the number of client writes that wait for their commit.
    pub fn waiting_writes(&self) -> usize {
        self.writes.len() + self.forwarded.len()
    }

    /// Returns the number of reads that wait for the core.
    pub fn waiting_reads(&self) -> usize {
        self.reads.len()
    }

    /// Returns the applied state.
    pub fn applied(&self) -> &State {
        &self.state
    }

    /// Whether a poison write prevents the member from serving.
    pub fn is_poisoned(&self) -> bool {
        self.state.poisoned
    }

    /// Returns the member's current gray failure, if any.
    pub fn trouble(&self) -> GrayFailure {
        self.gray.trouble
    }

    /// Returns how many other members are known to have the entry at `at`.
    pub(super) fn replicas_of(&self, at: Pos) -> u8 {
        let others = match &self.core {
            Core::Raft(core) => core
                .raft
                .as_leader()
                .map(|leader| leader.progress.iter().filter(|(_, progress)| progress.matched >= at.index).count()),
            Core::Zab(core) if matches!(core.zab.state(), ZabState::Leading { .. }) => {
                let log = core.zab.storage().history();
                let behind = LogRef::Zab(log).last_index() - at.index;
                let record = log.len().checked_sub(behind + 1).and_then(|position| log.get(position));
                record.map(|record| core.zab.learners().filter(|(_, learner)| learner.acked >= record.zxid).count())
            }
            Core::Zab(_) => None,
        };
        others.map_or(self.quorum() - 1, |others| others as u8)
    }

    /// Returns the most up-to-date follower.
    pub(super) fn successor(&self) -> Option<MachineId> {
        match &self.core {
            Core::Raft(core) => {
                let progress = &core.raft.as_leader()?.progress;
                progress
                    .iter()
                    .max_by_key(|(id, progress)| (progress.matched, std::cmp::Reverse(*id)))
                    .map(|(id, _)| id)
            }
            Core::Zab(core) => core
                .zab
                .learners()
                .max_by_key(|(id, learner)| (learner.acked, std::cmp::Reverse(*id)))
                .map(|(id, _)| id),
        }
    }

    /// Whether a server is a voter, or may still be one because its removal is not committed.
    pub fn may_be_member(&self, server: MachineId) -> bool {
        match &self.core {
            Core::Raft(core) => {
                core.raft.configuration().1.contains(server) || core.raft.committed_members().contains(server)
            }
            Core::Zab(core) => core.zab.voters().all().contains(server),
        }
    }

    /// Returns the ensemble's term, commit position and membership, as this member sees them.
    pub fn standing(&self) -> EnsembleStatus {
        let epoch = match &self.core {
            Core::Raft(core) => core.raft.term(),
            Core::Zab(core) => core.zab.epoch(),
        };
        let committed = self.log().pos(self.committed()).unwrap_or_default();
        let members = self.members().iter().fold(0, |bits, member| bits | 1 << member.number());
        EnsembleStatus { epoch, committed, members }
    }

    /// Returns the voters in this member's newest configuration.
    pub fn members(&self) -> Vec<MachineId> {
        match &self.core {
            Core::Raft(core) => core.raft.configuration().1.voters().collect(),
            Core::Zab(core) => core.zab.voters().newest().iter().collect(),
        }
    }

    pub(super) fn is_member(&self) -> bool {
        match &self.core {
            Core::Raft(core) => core.raft.configuration().1.contains(self.me),
            Core::Zab(core) => core.zab.voters().newest().contains(self.me),
        }
    }

    /// Returns the member's current role.
    pub fn role(&self) -> Role {
        if self.outside || !self.is_member() {
            return Role::Outside;
        }
        match &self.core {
            _ if self.handing_to().is_some() => Role::SteppingDown,
            Core::Raft(core) => match core.raft.role() {
                RaftRole::Follower => Role::Follower,
                RaftRole::PreCandidate(_) => Role::PreCandidate,
                RaftRole::Candidate(_) => Role::Candidate,
                RaftRole::Leader(_) => self.as_leader(),
            },
            Core::Zab(core) => match core.zab.state() {
                ZabState::Stopping | ZabState::Looking => Role::Looking,
                ZabState::Following { .. } if core.zab.serves() => Role::Follower,
                ZabState::Following { .. } => Role::Joining,
                ZabState::Leading { .. } => self.as_leader(),
                ZabState::Halted => Role::Halted,
            },
        }
    }

    fn as_leader(&self) -> Role {
        if self.leadership.is_some_and(|leadership| leadership.serves) { Role::Leader } else { Role::Elected }
    }

    /// Returns the timer for the next event that the member waits for.
    pub fn countdown(&self) -> Timer {
        match &self.core {
            Core::Raft(core) if core.raft.is_leader() => Timer::Raft(RaftTimer::Heartbeat),
            Core::Raft(_) => Timer::Raft(RaftTimer::Election),
            Core::Zab(core) => Timer::Zab(match core.zab.state() {
                ZabState::Looking if core.zab.is_finalizing() => ZabTimer::Finalize,
                ZabState::Stopping | ZabState::Looking => ZabTimer::Notify,
                ZabState::Following { .. } => ZabTimer::Silence,
                ZabState::Leading { phase: LeaderPhase::Broadcasting } => ZabTimer::HalfTick,
                ZabState::Leading { .. } => ZabTimer::Stage,
                ZabState::Halted => ZabTimer::Restart,
            }),
        }
    }

    /// Shares memory with the equal parts of the log on disk, without changing the contents.
    pub(in crate::ha) fn share_log(&mut self, disk: &MemberDisk) {
        match (&mut self.core, disk) {
            (Core::Raft(core), MemberDisk::Raft(disk)) => core.raft.share_log(&disk.log),
            (Core::Zab(core), MemberDisk::Zab(disk)) => core.zab.share_log(&disk.log),
            _ => {}
        }
    }
}
