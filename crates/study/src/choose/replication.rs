//! How a design replicates, read from the scenario that is simulated.

use ha_lab_engine::scenario::{Decision, Fallback, ReplicationMode, Scenario, Theory};
use ha_lab_sim::Micros;

/// Which nodes have a write when it is acknowledged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// The only copy.
    None,
    /// The master; standbys follow later.
    Async,
    /// The master and some of the standbys.
    SemiSync,
    /// The master and all standbys that may be promoted.
    Sync,
    /// A majority of the members.
    Majority,
}

impl Mode {
    /// The name in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::None => "none",
            Self::Async => "async",
            Self::SemiSync => "semi_sync",
            Self::Sync => "sync",
            Self::Majority => "majority",
        }
    }
}

/// The replication mode of a design, and its fallback.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Replication {
    /// The mode while all nodes are up.
    pub mode: Mode,
    /// What a write does when too few replicas answer; `None` if it never waits for one.
    pub fallback: Option<Fallback>,
}

impl Replication {
    pub(super) fn of(scenario: &Scenario) -> Self {
        let pair = match scenario.system.theory() {
            Theory::Failover(pair) => pair,
            Theory::Quorum(_) => return Self { mode: Mode::Majority, fallback: Some(Fallback::Strict) },
            _ => return Self { mode: Mode::None, fallback: None },
        };
        let (fallback, votes) = (pair.replication.fallback, pair.decision == Decision::Majority);
        let mode = match pair.replication.mode {
            ReplicationMode::SharedStorage => return Self { mode: Mode::None, fallback: None },
            ReplicationMode::Async => return Self { mode: Mode::Async, fallback: None },
            ReplicationMode::SemiSync { standbys }
                if votes && fallback == Fallback::Strict && 2 * standbys >= pair.standbys =>
            {
                Mode::Majority
            }
            ReplicationMode::SemiSync { .. } => Mode::SemiSync,
            ReplicationMode::Sync => Mode::Sync,
        };
        Self { mode, fallback: Some(fallback) }
    }

    /// How long a write waits before the master falls back to asynchronous replication, if it ever does.
    pub fn async_after_us(self) -> Option<Micros> {
        match self.fallback? {
            Fallback::Degrade { after_us } => Some(after_us),
            Fallback::Strict => None,
        }
    }

    /// Whether every acknowledged write is on at least two machines.
    pub(super) fn always_replicates(self) -> bool {
        self.fallback == Some(Fallback::Strict)
    }
}
