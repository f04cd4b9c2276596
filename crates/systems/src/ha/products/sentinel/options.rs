//! Options of Redis Sentinel, shared by the scenario format and the running Sentinels and servers.

use ha_lab_sim::Micros;
use serde::{Deserialize, Serialize};

use super::Persistence;
use crate::ha::limits;
use crate::ha::options::{DAY, Field, HOUR, HasOptions, MS, count, ms, part, seconds, up_to};

/// Sentinels that monitor the master and its standbys, and run failovers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Sentinels {
    /// The number of Sentinels, each on its own machine.
    pub count: u8,
    /// How many Sentinels must agree that the master is down. To carry out the failover, a Sentinel also needs the
    /// votes of a majority of all Sentinels.
    pub quorum: u8,
    /// A node that hasn't replied for this long is considered down (`down-after-milliseconds`).
    pub down_after_us: Micros,
    /// The timeout of each step of a failover (`failover-timeout`). A Sentinel waits twice this long before it tries
    /// another failover.
    pub failover_timeout_us: Micros,
    /// How many standbys resync with the new master at a time (`parallel-syncs`).
    pub parallel_syncs: u8,
    /// The interval at which a Sentinel sends `INFO` to a standby in normal operation. Until a standby has finished its
    /// first sync, a real Sentinel asks it every second.
    pub info_us: Micros,
    /// How many standbys must be connected for the master to accept writes. With `null`, the `min_replicas` of
    /// `master_standby` applies, if it is set.
    pub min_replicas: Option<MinReplicas>,
    /// What the Redis nodes save to disk. With `null`, they save every write, as with `appendonly yes` and `appendfsync always`.
    pub persistence: Option<Persistence>,
    /// How long the transfer in a full resync takes, and how many writes the master buffers meanwhile.
    pub full_sync: FullSync,
}

impl Default for Sentinels {
    fn default() -> Self {
        Self {
            count: 3,
            quorum: 2,
            down_after_us: 3_000_000,
            failover_timeout_us: 20_000_000,
            parallel_syncs: 1,
            info_us: 10_000_000,
            min_replicas: None,
            persistence: None,
            full_sync: FullSync::default(),
        }
    }
}

impl HasOptions for Sentinels {
    const OPTIONS: &'static [Field] = &[
        up_to("count", 1, limits::ENSEMBLE),
        up_to("quorum", 1, limits::ENSEMBLE),
        ms("down_after_us", MS, HOUR),
        seconds("failover_timeout_us", MS, DAY),
        up_to("parallel_syncs", 1, limits::DATA_NODES - 1),
        seconds("info_us", MS, HOUR),
        part::<MinReplicas>("min_replicas"),
        part::<Persistence>("persistence"),
        part::<FullSync>("full_sync"),
    ];
}

/// The standbys that a master needs in order to accept writes. This bounds the writes that a partitioned master loses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct MinReplicas {
    /// The minimum number of standbys (`min-replicas-to-write`).
    pub to_write: u8,
    /// A standby counts as connected only if it has replied to the master within this time (`min-replicas-max-lag`).
    pub max_lag_us: Micros,
}

impl Default for MinReplicas {
    fn default() -> Self {
        Self { to_write: 1, max_lag_us: 10_000_000 }
    }
}

impl HasOptions for MinReplicas {
    const OPTIONS: &'static [Field] = &[up_to("to_write", 1, limits::DATA_NODES - 1), seconds("max_lag_us", MS, HOUR)];
}

/// The transfer of a snapshot to a standby. The master buffers the writes that it takes meanwhile
/// (`client-output-buffer-limit replica`). If they exceed a limit, the full resync starts again.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct FullSync {
    /// How long it takes to save, send and load the snapshot. The transfer begins after `copy_us`.
    pub transfer_us: Micros,
    /// The number of buffered writes at which the master gives up at once. 0 means no limit.
    pub hard_limit_writes: u32,
    /// The number of buffered writes at which the master gives up after `soft_limit_us`. 0 means no limit.
    pub soft_limit_writes: u32,
    /// How long the buffer may stay at or above the soft limit.
    pub soft_limit_us: Micros,
}

impl HasOptions for FullSync {
    const OPTIONS: &'static [Field] = &[
        seconds("transfer_us", 0, DAY),
        count("hard_limit_writes", 0, 1_000_000_000),
        count("soft_limit_writes", 0, 1_000_000_000),
        seconds("soft_limit_us", 0, DAY),
    ];
}
