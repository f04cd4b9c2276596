//! Static configuration: timeouts and optional protocol features.

use ha_lab_sim::Micros;

use super::limits;

/// A server's timeouts. Ranges are inclusive, and the embedder draws from them at random.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timing {
    /// As in the dissertation (§3.4): any time in a range.
    Continuous {
        /// The minimum election timeout; also how long a server refuses votes after hearing from a leader.
        election_lo_us: Micros,
        /// The maximum election timeout.
        election_hi_us: Micros,
        /// The heartbeat interval.
        heartbeat_us: Micros,
    },
    /// As in etcd: the clock ticks, and a server campaigns at the `n`th tick without a leader, with `n` drawn from
    /// `election_ticks..=2 * election_ticks - 1`.
    ///
    /// Counting starts anywhere between two ticks, so `n` ticks take more than `n - 1` and at most `n` intervals. With uniform
    /// `n`, this equals one uniform draw from the whole range, which is what the core requests. An ensemble member has a clock
    /// and waits for the exact tick (`member/ticks.rs`).
    Ticks {
        /// The tick interval (etcd: `--heartbeat-interval`, 100 ms).
        tick_us: Micros,
        /// The minimum election timeout in ticks (etcd: `--election-timeout` divided by the tick, 10).
        election_ticks: u32,
        /// Ticks from one heartbeat to the next (etcd: 1).
        heartbeat_ticks: u32,
    },
    /// The timers of hashicorp/raft (`raft.go`, `runFollower` and `runCandidate`).
    ///
    /// A follower checks every one to two heartbeat timeouts whether its last contact is older than one, so it campaigns
    /// after one to three. The core asks for that range; a member of an ensemble has a clock, and picks the exact check
    /// (`member/checks.rs`). With check-quorum, a follower refuses votes until it has timed out itself.
    Hashicorp {
        /// `HeartbeatTimeout`. Heartbeats are sent every one to two tenths of it.
        heartbeat_timeout_us: Micros,
        /// `ElectionTimeout`. A candidate tries again after one to two of these.
        election_timeout_us: Micros,
    },
}

/// The configuration of a server, identical across an ensemble.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Config {
    /// The election timeout and heartbeat interval.
    pub timing: Timing,
    /// Pre-vote: increment the term only if a majority would grant its vote (§9.6).
    pub pre_vote: bool,
    /// A leader that has not heard from a majority for an election timeout steps down (§6.2), and a server that has a current
    /// leader refuses to vote (§4.2.3).
    ///
    /// As in etcd, one option controls both: without the first, a leader that can send but not receive could never be deposed.
    pub check_quorum: bool,
    /// A new server joins as a non-voting learner until it has caught up (§4.2.1; `etcdctl member add --learner`, then
    /// `promote`). Otherwise it counts towards the quorum at once, even with an empty log (`etcdctl member add`).
    pub learner_first: bool,
    /// Allow membership changes only if enough voters are healthy to keep a majority (etcd's `--strict-reconfig-check`). The
    /// embedder enforces this, because it has the clock.
    pub strict_reconfig_check: bool,
    /// A starting server contacts its peers, and shortens its first election timeout if it reaches enough of them (etcd's
    /// `--initial-election-tick-advance`). Applies only to tick-based timing.
    pub advances_ticks: bool,
    /// A follower forwards proposals to the leader, if it knows one, as in etcd.
    pub forwards: bool,
    /// A server whose disk sync takes longer than a heartbeat interval sends nothing, and its timers pause, until the sync
    /// completes, as in etcd. The embedder implements this, because it has a clock.
    pub blocks_on_disk: bool,
    /// Maximum entries in one append.
    pub append_entries: u32,
    /// Maximum appends in flight to one follower.
    pub inflight: u32,
    /// A deliberate bug for tests and demonstrations: the leader answers reads without confirming its leadership with a majority
    /// (§6.4), so a deposed leader returns stale data.
    pub read_index_without_quorum: bool,
    /// For measuring elections: leaders send heartbeats but no entries, so nothing commits and logs stay different. This matches
    /// the experiments of §9.3, where only some servers could be elected.
    pub withhold_entries: bool,
    /// Bit *i*: machine *i* votes, but has no log and never leads, like an arbiter in MongoDB.
    pub arbiters: u32,
}

impl Timing {
    /// The range of the election timeout.
    #[inline]
    pub fn election_us(&self) -> (Micros, Micros) {
        match *self {
            Self::Continuous { election_lo_us, election_hi_us, .. } => (election_lo_us, election_hi_us),
            Self::Ticks { tick_us, election_ticks, .. } => {
                let ticks = Micros::from(election_ticks.max(1));
                ((ticks - 1) * tick_us + 1, (2 * ticks - 1) * tick_us)
            }
            Self::Hashicorp { heartbeat_timeout_us, .. } => (heartbeat_timeout_us, 3 * heartbeat_timeout_us),
        }
    }

    /// The range of the time after which a candidate campaigns again.
    pub(super) fn campaign_us(&self) -> (Micros, Micros) {
        match *self {
            Self::Hashicorp { election_timeout_us, .. } => (election_timeout_us, 2 * election_timeout_us),
            Self::Continuous { .. } | Self::Ticks { .. } => self.election_us(),
        }
    }

    /// Returns the range of time for which a server refuses votes after hearing from a leader.
    pub fn lease_us(&self) -> (Micros, Micros) {
        match *self {
            Self::Continuous { election_lo_us, .. } => (election_lo_us, election_lo_us),
            Self::Ticks { tick_us, election_ticks, .. } => {
                let ticks = Micros::from(election_ticks.max(1));
                ((ticks - 1) * tick_us + 1, ticks * tick_us)
            }
            Self::Hashicorp { heartbeat_timeout_us, .. } => (heartbeat_timeout_us, heartbeat_timeout_us),
        }
    }

    /// Returns the election timeout without randomisation, used for quorum checks and leadership transfers.
    pub fn base_us(&self) -> Micros {
        self.lease_us().1
    }

    /// The interval at which a leader checks for a quorum.
    pub(super) fn quorum_check_us(&self) -> Micros {
        match *self {
            // `LeaderLeaseTimeout` defaults to half of `HeartbeatTimeout`.
            Self::Hashicorp { heartbeat_timeout_us, .. } => heartbeat_timeout_us / 2,
            Self::Continuous { .. } | Self::Ticks { .. } => self.base_us(),
        }
    }

    /// The mean time from one heartbeat to the next.
    #[inline]
    pub fn heartbeat_us(&self) -> Micros {
        match *self {
            Self::Continuous { heartbeat_us, .. } => heartbeat_us,
            Self::Ticks { tick_us, heartbeat_ticks, .. } => Micros::from(heartbeat_ticks.max(1)) * tick_us,
            Self::Hashicorp { heartbeat_timeout_us, .. } => 3 * heartbeat_timeout_us / 20,
        }
    }

    /// The range of the time from one heartbeat to the next.
    #[inline]
    pub(super) fn heartbeat_range_us(&self) -> (Micros, Micros) {
        match *self {
            Self::Hashicorp { heartbeat_timeout_us, .. } => (heartbeat_timeout_us / 10, heartbeat_timeout_us / 5),
            Self::Continuous { .. } | Self::Ticks { .. } => (self.heartbeat_us(), self.heartbeat_us()),
        }
    }
}

impl Config {
    /// Whether this member only votes, and stores no data.
    pub fn is_arbiter(&self, machine: ha_lab_sim::MachineId) -> bool {
        self.arbiters >> machine.index() & 1 == 1
    }

    /// The dissertation's times (§3.4) with every protection in use.
    pub const fn paper() -> Self {
        let timing = Timing::Continuous { election_lo_us: 150_000, election_hi_us: 300_000, heartbeat_us: 50_000 };
        Self {
            timing,
            pre_vote: true,
            check_quorum: true,
            learner_first: true,
            strict_reconfig_check: false,
            advances_ticks: false,
            forwards: false,
            blocks_on_disk: false,
            append_entries: 64,
            inflight: 256,
            read_index_without_quorum: false,
            withhold_entries: false,
            arbiters: 0,
        }
    }

    /// etcd's defaults: ticks of 100 ms and an election timeout of ten ticks.
    pub const fn etcd() -> Self {
        let timing = Timing::Ticks { tick_us: 100_000, election_ticks: 10, heartbeat_ticks: 1 };
        Self { timing, inflight: 512, ..Self::paper() }
    }

    /// Returns the maximum entries in one append, at least one.
    pub(super) fn append_entries(&self) -> u32 {
        self.append_entries.clamp(1, limits::APPEND_ENTRIES)
    }

    /// Returns the maximum appends in flight to one follower, at least one.
    pub(super) fn inflight(&self) -> usize {
        self.inflight.clamp(1, limits::INFLIGHT) as usize
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn etcd_campaigns_after_nine_to_nineteen_ticks() {
        let timing = Config::etcd().timing;
        assert_eq!(timing.election_us(), (900_001, 1_900_000));
        assert_eq!((timing.lease_us(), timing.base_us()), ((900_001, 1_000_000), 1_000_000));
        assert_eq!(timing.heartbeat_us(), 100_000);
    }
}
