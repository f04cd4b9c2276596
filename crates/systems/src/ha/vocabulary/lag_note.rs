//! The notes about a standby that is behind its master: in applying the log, or in receiving it.

use ha_lab_sim::{MachineId, Micros};
use serde::Serialize;

/// What a data node reports about replication lag.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum LagNote {
    /// The standby's reads see the log up to this index.
    Applied {
        /// The last index applied. `None` if the standby applies each entry at once from now on.
        index: Option<u32>,
    },
    /// A promotion, a new master, a full resync or the product's agent has ended the standby's pause.
    PauseEnded,
    /// The node has been chosen as master, and first applies the writes that it has.
    Replaying {
        /// The number of writes.
        writes: u32,
        /// How long this takes.
        takes_us: Micros,
    },
    /// The node has been chosen as master, and discards writes that it has received but not applied.
    Discarded {
        /// The number of writes.
        writes: u32,
    },
    /// The master's log still has what a standby has missed, so a partial resync is enough.
    PartialResync {
        /// The standby.
        standby: MachineId,
        /// The number of writes that it has missed.
        missed: u32,
    },
    /// The master's log no longer has what this standby has missed, so it needs a full resync.
    LogRemoved {
        /// The number of writes that it has missed.
        missed: u32,
        /// The number of writes that the log keeps.
        kept: u32,
        /// Whether only the operator starts that resync.
        needs_operator: bool,
    },
    /// The writes made during a full resync have overflowed the master's buffer, so the resync starts again.
    BufferOverflow {
        /// The number of writes in the buffer.
        writes: u32,
    },
}

impl LagNote {
    /// Returns the words for the trace's hash.
    pub(in crate::ha) fn words(self) -> (u64, u64) {
        let head = |kind: u64, number: u32| kind << 32 | u64::from(number);
        match self {
            Self::Applied { index } => (0, index.map_or(u64::MAX, u64::from)),
            Self::PauseEnded => (head(1, 0), 0),
            Self::Replaying { writes, takes_us } => (head(2, writes), takes_us),
            Self::Discarded { writes } => (head(3, writes), 0),
            Self::PartialResync { standby, missed } => (head(4, missed), standby.number().into()),
            Self::LogRemoved { missed, kept, needs_operator } => (head(5, missed), head(needs_operator.into(), kept)),
            Self::BufferOverflow { writes } => (head(6, writes), 0),
        }
    }
}
