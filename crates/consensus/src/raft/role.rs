//! Server roles and their role-specific state (§3.3).

use std::collections::VecDeque;

use ha_lab_sim::MachineId;

/// The role of a server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    /// Responds to candidates and the leader.
    Follower,
    /// Runs a pre-vote (§9.6), still in its old term.
    PreCandidate(Ballots),
    /// Requests votes.
    Candidate(Ballots),
    /// Appends entries and replicates them.
    Leader(Box<Leader>),
}

/// The votes of one campaign; bit *i* is machine *i*.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ballots {
    /// The servers that granted their vote.
    pub granted: u32,
    /// The servers that refused their vote.
    pub refused: u32,
    /// Whether the leader requested the campaign (§3.10).
    pub transfer: bool,
}

/// The leader's volatile state.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Leader {
    /// The replication progress of each follower.
    pub progress: Followers,
    /// Bit *i* is set if machine *i* has responded since the last quorum check (§6.2).
    pub heard: u32,
    /// Counts the rounds of heartbeats.
    pub round: u32,
    /// Pending reads (§6.4), oldest first.
    pub reads: VecDeque<Read>,
    /// The leadership transfer in progress, if any (§3.10).
    pub transfer: Option<Transfer>,
    /// A new server that catches up before it becomes a voter (§4.2.1).
    pub catch_up: Option<CatchUp>,
}

/// Each follower's progress, ordered by machine ID. With so few followers, a vector is faster to search than a tree.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Followers(Vec<(MachineId, Progress)>);

impl Followers {
    /// Returns a follower's progress.
    pub fn get(&self, machine: MachineId) -> Option<&Progress> {
        self.0.iter().find(|(follower, _)| *follower == machine).map(|(_, progress)| progress)
    }

    /// Returns a follower's progress mutably.
    #[inline]
    pub(super) fn get_mut(&mut self, machine: MachineId) -> Option<&mut Progress> {
        self.0.iter_mut().find(|(follower, _)| *follower == machine).map(|(_, progress)| progress)
    }

    /// Returns the follower at this position.
    pub(super) fn machine(&self, position: usize) -> Option<MachineId> {
        self.0.get(position).map(|(follower, _)| *follower)
    }

    /// Iterates over the followers and their progress.
    pub fn iter(&self) -> impl Iterator<Item = (MachineId, &Progress)> {
        self.0.iter().map(|(follower, progress)| (*follower, progress))
    }

    /// Sets the followers to `wanted`. Existing ones keep their progress; `new` initialises the others.
    pub(super) fn set_members(
        &mut self,
        wanted: impl Iterator<Item = MachineId>,
        mut new: impl FnMut(MachineId) -> Progress,
    ) {
        let mut previous = std::mem::take(&mut self.0);
        self.0 = wanted
            .map(|machine| {
                let existing = previous.iter().position(|(follower, _)| *follower == machine);
                (machine, existing.map_or_else(|| new(machine), |existing| previous.swap_remove(existing).1))
            })
            .collect();
        self.0.sort_unstable_by_key(|(follower, _)| *follower);
    }
}

/// The replication progress of one follower.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Progress {
    /// The highest index known to match the leader's log on the follower's disk.
    pub matched: u32,
    /// The next entry to send.
    pub next: u32,
    /// The newest round of heartbeats that it has answered.
    pub acked_round: u32,
    /// The flow control state.
    pub flow: Flow,
}

/// How a leader sends to one follower (§10.2.1; etcd-raft's `tracker.StateType`).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Flow {
    /// The match point is unknown: one append at a time, until one is accepted.
    Probe {
        /// Whether an append is in flight.
        waits: bool,
    },
    /// The match point is known: appends are pipelined.
    Replicate {
        /// The last index of each append in flight.
        inflight: VecDeque<u32>,
    },
    /// A snapshot is in flight.
    Snapshot {
        /// The snapshot's last index.
        index: u32,
        /// Heartbeats answered since it was sent. After several, the snapshot counts as lost.
        beats: u8,
    },
}

/// A read that waits at the leader.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Read {
    /// The requesting follower, or `None` for a local read.
    pub from: Option<MachineId>,
    /// The read's ID.
    pub ctx: u64,
    /// The read index and the heartbeat round that must confirm leadership. `None` until an entry of the leader's own term is
    /// committed.
    pub asked: Option<(u32, u32)>,
}

/// A transfer of leadership.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Transfer {
    /// The successor.
    pub to: MachineId,
    /// Whether the successor has caught up and was sent `TimeoutNow`.
    pub told: bool,
}

/// A new server that is catching up to become a voter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct CatchUp {
    /// The new server.
    pub server: MachineId,
    /// The round, from 1.
    pub round: u8,
    /// The index that ends the round: the leader's last index when the round began.
    pub goal: u32,
    /// Election timeouts that this round has taken.
    pub late: u8,
}

impl Progress {
    pub(super) fn probing(next: u32) -> Self {
        Self { matched: 0, next, acked_round: 0, flow: Flow::Probe { waits: false } }
    }

    /// Whether sending to this follower is paused.
    pub(super) fn is_paused(&self, max_inflight: usize) -> bool {
        match &self.flow {
            Flow::Probe { waits } => *waits,
            Flow::Replicate { inflight } => inflight.len() >= max_inflight,
            Flow::Snapshot { .. } => true,
        }
    }

    /// Records an acknowledgement up to `matched`.
    #[inline]
    pub(super) fn accepted(&mut self, matched: u32) {
        self.matched = self.matched.max(matched);
        let next_index = self.matched + 1;
        match &mut self.flow {
            Flow::Probe { .. } => self.replicate_from(next_index),
            Flow::Snapshot { index, .. } if self.matched >= *index => self.replicate_from(next_index),
            Flow::Snapshot { .. } => {}
            Flow::Replicate { inflight } => {
                while inflight.front().is_some_and(|sent| *sent <= matched) {
                    inflight.pop_front();
                }
                self.next = self.next.max(next_index);
            }
        }
    }

    /// Records a rejection at `prev`; no index after `hint` can match. Returns false for a stale rejection.
    pub(super) fn refused(&mut self, prev: u32, hint: u32) -> bool {
        match self.flow {
            // A stale response to an earlier append.
            Flow::Replicate { .. } if prev <= self.matched => return false,
            Flow::Probe { .. } if prev + 1 != self.next => return false,
            Flow::Snapshot { .. } => return false,
            // An append was lost or reordered, so resume from the last known match.
            Flow::Replicate { .. } => self.next = self.matched + 1,
            Flow::Probe { .. } => self.next = (hint + 1).min(prev).max(self.matched + 1),
        }
        self.flow = Flow::Probe { waits: false };
        true
    }

    /// Records a heartbeat reply and unblocks sending, because earlier messages may be lost.
    pub(super) fn on_heartbeat_reply(&mut self, round: u32, max_inflight: usize, max_beats: u8) {
        self.acked_round = self.acked_round.max(round);
        match &mut self.flow {
            Flow::Probe { waits } => *waits = false,
            Flow::Replicate { inflight } => {
                if inflight.len() >= max_inflight {
                    inflight.pop_front();
                }
            }
            Flow::Snapshot { beats, .. } => {
                *beats += 1;
                if *beats >= max_beats {
                    self.next = self.matched + 1;
                    self.flow = Flow::Probe { waits: false };
                }
            }
        }
    }

    fn replicate_from(&mut self, next: u32) {
        self.next = next;
        self.flow = Flow::Replicate { inflight: VecDeque::new() };
    }
}
