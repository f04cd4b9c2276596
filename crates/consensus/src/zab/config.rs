//! The ensemble and its time limits. Names in brackets are ZooKeeper's.

use super::members::Members;
use crate::sim::Micros;

/// What members work on while a leader is replaced, beside the network and the disk, and how long on average: the world
/// draws up to half more or less. In ZooKeeper it is a JVM that runs code for the first time. All zero: nobody needs time
/// to work.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Work {
    /// The process of a leader that was killed takes its time to end, and a member that has lost its leader, or its quorum,
    /// ends its server before it looks for another; until then it hears no votes.
    pub stop_us: Micros,
    /// The follower with the highest id takes so much longer for that: where leaders are killed in a row, its JVM is new.
    pub cold_us: Micros,
    /// A vote goes through the queues of its sender. They hold one: a newer vote takes the place of an older one.
    pub vote_us: Micros,
    /// An elected leader prepares to be followed; who comes earlier is refused.
    pub listen_us: Micros,
    /// A leader with a quorum in step starts its server.
    pub serve_us: Micros,
}

/// What every member knows from the start.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Config {
    /// Who votes until that is changed; the id of a machine is its rank among equals (`myid`).
    pub members: Members,
    /// The unit of the limits (`tickTime`).
    pub tick_us: Micros,
    /// Ticks that each stage of discovery and synchronisation may take (`initLimit`).
    pub init_limit: u32,
    /// Ticks that leader and follower may be silent to each other (`syncLimit`).
    pub sync_limit: u32,
    /// How long a vote with a quorum waits for a better one (`finalizeWait`).
    pub finalize_wait_us: Micros,
    /// First pause before notifications are sent again; it doubles (`minNotificationInterval`).
    pub notify_first_us: Micros,
    /// Longest such pause (`maxNotificationInterval`).
    pub notify_max_us: Micros,
    /// How often a follower tries to connect to a leader that does not lead yet.
    pub connect_tries: u8,
    /// Pause between two tries (`leaderConnectDelayDuringRetryMs`).
    pub connect_retry_us: Micros,
    /// How long the supervisor takes to start a member again that gave up because of its disk.
    pub restart_us: Micros,
    /// Most transactions between two snapshots, and at least half as many (`snapCount`).
    pub snapshot_every: u32,
    /// The newest transactions, which a leader sends to who lacks no more than these (`commitLogCount`).
    pub log_tail: u32,
    /// The last counter of an epoch; behind it the leader steps down, for a new epoch (ZOOKEEPER-1277).
    pub last_counter: u32,
    /// What it works on while a leader is replaced.
    pub work: Work,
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
            work: Work::default(),
        }
    }

    /// Time for one stage of discovery and synchronisation.
    pub const fn init_us(&self) -> Micros {
        self.tick_us.saturating_mul(self.init_limit as u64)
    }

    /// Silence after which a connection is given up.
    pub const fn sync_us(&self) -> Micros {
        self.tick_us.saturating_mul(self.sync_limit as u64)
    }
}
