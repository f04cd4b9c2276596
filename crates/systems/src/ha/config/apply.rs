//! Options for how standbys apply the writes that they have received.

use ha_lab_sim::Micros;
use serde::{Deserialize, Serialize};

use crate::ha::limits;
use crate::ha::options::{DAY, Field, HOUR, HasOptions, count, length, ms, seconds};

/// How standbys apply the writes that they have received. Reads on a standby see only what it has applied.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Apply {
    /// How long a standby takes to apply one write. With 0, it applies each write at once.
    pub write_us: Micros,
    /// How many writes a standby applies at a time. They still become visible in the order of the log.
    pub workers: u8,
    /// How long after the master wrote it each node may apply a write, in the order of the nodes. Nodes that aren't listed
    /// have no delay.
    pub delays_us: Vec<Micros>,
}

impl Default for Apply {
    fn default() -> Self {
        Self { write_us: 0, workers: 1, delays_us: Vec::new() }
    }
}

impl Apply {
    /// Returns the delay of a data node.
    pub fn delay_us(&self, index: usize) -> Micros {
        self.delays_us.get(index).copied().unwrap_or(0)
    }

    /// Whether any standby takes time to apply an ordinary write.
    pub fn takes_time(&self) -> bool {
        self.write_us > 0 || self.delays_us.iter().any(|delay_us| *delay_us > 0)
    }
}

impl HasOptions for Apply {
    const OPTIONS: &'static [Field] = &[
        ms("write_us", 0, HOUR),
        count("workers", 1, 64),
        length("delays_us", limits::DATA_NODES),
        seconds("delays_us[]", 0, DAY),
    ];
}
