//! Ensemble configuration and timeouts. Names in parentheses are ZooKeeper's.

use ha_lab_sim::Micros;

use super::members::Members;

/// Mean processing delays during a leader change, apart from network and disk time. Actual delays vary by up to half. In
/// ZooKeeper they come from JVM warm-up. All zero means that processing takes no time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct ProcessingDelays {
    /// Shutdown time: a killed leader's process takes time to exit, and a member that has lost its leader or quorum stops its
    /// server before it starts an election. It ignores votes until then.
    pub stop_us: Micros,
    /// Extra shutdown time for the follower with the highest ID, whose JVM is cold when leaders are killed in succession.
    pub cold_us: Micros,
    /// Time a vote spends in the sender's queue. The queue holds one vote, so a newer vote replaces an older one.
    pub vote_us: Micros,
    /// Time until an elected leader accepts followers. Earlier connection attempts are refused.
    pub listen_us: Micros,
    /// Time a leader takes to start its server once a quorum is synchronised.
    pub serve_us: Micros,
}

/// The static configuration of a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Config {
    /// The initial voting members. The machine ID breaks ties in elections (`myid`).
    pub members: Members,
    /// The time unit of `init_limit` and `sync_limit` (`tickTime`).
    pub tick_us: Micros,
    /// Ticks that each stage of discovery and synchronisation may take (`initLimit`).
    pub init_limit: u32,
    /// Ticks of silence that leader and follower tolerate from each other (`syncLimit`).
    pub sync_limit: u32,
    /// How long a vote with a quorum waits for a better one (`finalizeWait`).
    pub finalize_wait_us: Micros,
    /// The initial interval for resending notifications, doubled each time (`minNotificationInterval`).
    pub notify_first_us: Micros,
    /// The maximum interval for resending notifications (`maxNotificationInterval`).
    pub notify_max_us: Micros,
    /// The number of attempts to connect to a leader that is not leading yet.
    pub connect_tries: u8,
    /// The delay between connection attempts (`leaderConnectDelayDuringRetryMs`).
    pub connect_retry_us: Micros,
    /// How long the supervisor takes to restart a member that exited on a disk failure.
    pub restart_us: Micros,
    /// The maximum number of transactions between snapshots; the minimum is half of it (`snapCount`).
    pub snapshot_every: u32,
    /// The number of recent transactions kept for sending a DIFF to a lagging follower (`commitLogCount`).
    pub log_tail: u32,
    /// The last counter of an epoch. After it, the leader steps down to force a new epoch (ZOOKEEPER-1277).
    pub last_counter: u32,
    /// Processing delays during a leader change.
    pub work: ProcessingDelays,
}

impl Config {
    /// ZooKeeper's own defaults, and `initLimit` 10 and `syncLimit` 5 from its sample configuration.
    pub fn zookeeper(members: Members) -> Self {
        Self {
            members,
            tick_us: 2_000_000,
            init_limit: 10,
            sync_limit: 5,
            finalize_wait_us: 200_000,
            notify_first_us: 200_000,
            notify_max_us: 60_000_000,
            connect_tries: 5,
            connect_retry_us: 100_000,
            restart_us: 5_000_000,
            snapshot_every: 100_000,
            log_tail: 500,
            last_counter: u32::MAX,
            work: ProcessingDelays::default(),
        }
    }

    /// Returns the timeout for one stage of discovery or synchronisation.
    pub(crate) const fn init_us(&self) -> Micros {
        self.tick_us.saturating_mul(self.init_limit as u64)
    }

    /// Returns the timeout after which a silent connection is closed.
    pub const fn sync_us(&self) -> Micros {
        self.tick_us.saturating_mul(self.sync_limit as u64)
    }
}
