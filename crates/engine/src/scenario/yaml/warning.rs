//! The lines of a valid text that have a second meaning. `ha_lab_text::warning` words them.

/// A line that was read in one of two ways.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Warning {
    /// The line, from 1.
    pub line: usize,
    /// How it was read.
    pub kind: WarningKind,
}

/// How a line was read. The enum is exhaustive, so that a new variant doesn't compile until it has its text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WarningKind {
    /// `S1`, with this number, is a Sentinel as in Redis's manual, and not a client group.
    Sentinel(u8),
    /// `S1`, with this number, is a client group, because there is no such Sentinel.
    Clients(u8),
    /// Kafka's `leader` is the partition's, and not the active controller.
    PartitionLeader,
    /// The client groups are in no zone, because not every zone would get as many as the others.
    ClientsOutsideZones,
    /// A role with `for` is the machine that has it at the start.
    FirstHolder {
        /// The role, as it was typed.
        role: String,
        /// The machine.
        machine: String,
    },
    /// `unplug`, followed by this name, pulls the network cable and not the power cable.
    Unplug(String),
    /// `reboot` has no `for`, and takes this time.
    RebootTime(String),
    /// A load balancer's name is the main daemon of a machine that runs something else.
    MainDaemon {
        /// The daemon, as it was typed.
        daemon: String,
        /// The machine.
        machine: String,
    },
    /// `isolate` replaces an earlier partition, because of a role, a random time or the number of groups.
    IsolationReplaces,
    /// A switchover names this machine, but the Sentinels choose the new master.
    SentinelsChoose(String),
    /// A switchover has no effect, because Zab can't transfer leadership.
    ZabSwitchover,
    /// This product under `pool` is a leader with standbys, and not a pool.
    PoolWithLeader(String),
    /// The comma in a rate separates thousands, and isn't a decimal comma.
    ThousandsComma {
        /// The rate, as it was typed.
        found: String,
        /// The rate, as it was read.
        rate: String,
    },
    /// The manager grants another TTL than the one that the workers ask for.
    TtlAdjusted {
        /// The TTL in the scenario.
        asked_us: u64,
        /// The TTL in effect.
        granted_us: u64,
        /// Whether the manager is ZooKeeper, and not etcd.
        is_session: bool,
    },
    /// Kubernetes rejects the Deployment, because its progress deadline isn't longer than `minReadySeconds`.
    DeadlineBeforeReady {
        /// `progressDeadlineSeconds`.
        deadline_us: u64,
        /// `minReadySeconds`.
        min_ready_us: u64,
    },
    /// Several machines have keepalived's highest priority, and this one starts with the virtual IP.
    PriorityTie(String),
    /// keepalived's `state MASTER` cancels this setting.
    CancelledByState(String),
}
