//! A single node: a master without standbys, so there is no replication or failover.

use ha_lab_sim::Micros;
use ha_lab_systems::ha::config::{
    Backup, Durability, Fallback, Fencing, NodeConfig, Replication, ReplicationMode, SystemKind,
};
use ha_lab_systems::ha::options::{Field, HOUR, HasOptions, SECOND, ms, part};
use ha_lab_systems::ha::shape::{Decider, Shape};
use ha_lab_systems::ha::{self, Layout};
use serde::{Deserialize, Serialize};

use super::super::rules::Checker;
use super::{Clients, Jvm, NodeOption, ProcessConfig, Redundancy, Surroundings, System, Target, Theory};

/// Options of a single node.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct SingleNode {
    /// How durable a write must be before it is acknowledged.
    pub durability: Durability,
    /// The time a restarted node spends replaying its log before it serves requests.
    pub recovery_us: Micros,
    /// How long a node takes to process a write.
    pub write_us: Micros,
    /// How long a node takes to process a read.
    pub read_us: Micros,
    /// Periodic backups of the data. With `null`, no backups are taken.
    pub backup: Option<Backup>,
}

impl Default for SingleNode {
    fn default() -> Self {
        Self { durability: Durability::Synced, recovery_us: 500_000, write_us: 2_000, read_us: 1_000, backup: None }
    }
}

impl HasOptions for SingleNode {
    const OPTIONS: &'static [Field] = &[
        ms("recovery_us", 0, HOUR),
        ms("write_us", 0, 10 * SECOND),
        ms("read_us", 0, 10 * SECOND),
        part::<Backup>("backup"),
    ];
}

impl SingleNode {
    /// Returns the node's configuration.
    pub(crate) fn node(&self) -> NodeConfig {
        NodeConfig {
            standbys: 0,
            replication: Replication {
                mode: ReplicationMode::Async,
                durability: self.durability,
                fallback: Fallback::Strict,
            },
            fencing: Fencing { stonith: None, lease: None, epochs: false },
            recovery_us: self.recovery_us,
            write_us: self.write_us,
            read_us: self.read_us,
            backup: self.backup,
            ..NodeConfig::default()
        }
    }
}

impl System for SingleNode {
    fn shape(&self) -> Shape {
        ha::master_standby::shape(Decider::Nobody)
    }

    fn layout(&self, surroundings: Surroundings) -> Layout {
        surroundings.nodes(1)
    }

    fn process_config(&self, _: &Layout, _: Jvm) -> ProcessConfig {
        ProcessConfig {
            system: SystemKind::MasterStandby,
            nodes: self.node(),
            cold_start: false,
            reads_anywhere: false,
        }
    }

    fn check(&self, _: &mut Checker<'_>) {}

    fn redundancy(&self, _: &Clients) -> Redundancy {
        Redundancy { nodes: 1, needed: 1 }
    }

    fn node_option(&self) -> Option<NodeOption> {
        None
    }

    fn count_mut(&mut self, _: Target) -> Option<(&mut u8, usize)> {
        None
    }

    fn theory(&self) -> Theory<'_> {
        Theory::Single(self)
    }

    fn has_backups(&self) -> bool {
        self.backup.is_some()
    }
}
