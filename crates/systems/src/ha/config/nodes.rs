//! Options of the data nodes, shared by the scenario format and the running nodes. The defaults are those of the
//! opening scenario, slowed down a hundredfold so that you can watch.

use ha_lab_sim::Micros;
use serde::{Deserialize, Serialize};

use super::Apply;
use crate::ha::limits;
use crate::ha::manager::ManagerLease;
use crate::ha::message::{Message, OpKind};
use crate::ha::options::{
    DAY, Field, HOUR, HasOptions, MS, SECOND, Unit, count, fields, flag, length, ms, number, part, seconds, up_to,
};
use crate::ha::sentinel::{MinReplicas, Sentinels};

/// Options of a master with standbys.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct MasterStandby {
    /// The number of standbys.
    pub standbys: u8,
    /// The last N standbys are never promoted automatically. They vote and replicate like the others (Patroni:
    /// `nofailover`, Orchestrator: `must_not`).
    pub never_promoted: u8,
    /// With Redis Sentinel: the `replica-priority` of each node, in the order of the nodes. The standby with the lowest
    /// value is promoted first, but one with 0 is never promoted. Nodes that aren't listed have 100.
    pub replica_priorities: Vec<u32>,
    /// How writes are replicated, and when the master acknowledges them.
    pub replication: Replication,
    /// How many standbys must be connected for the master to accept writes. With `null`, there is no minimum. If
    /// `decision.sentinels.min_replicas` is set too, that one applies.
    pub min_replicas: Option<MinReplicas>,
    /// Whether the standbys are hot, warm or cold, and whether they serve reads.
    pub standby: Standby,
    /// How standbys apply the writes that they have received.
    pub apply: Apply,
    /// How many of its latest writes the master keeps in its log. A standby that has missed more needs a full resync. With
    /// `null`, no size is set.
    pub log_writes: Option<u32>,
    /// A node syncs its log after this many writes, or after 30 s (MySQL: `sync_binlog`). A machine failure loses the rest.
    /// With 0 or 1, it syncs every write.
    pub sync_interval_writes: u32,
    /// How a failed master is detected.
    pub detection: Detection,
    /// Who decides which standby is promoted when the master fails.
    pub decision: Decision,
    /// The rules by which an external monitor, such as MHA or orchestrator, delays or blocks a failover. They apply
    /// only if `decision` is `alone` or `majority`. With `null`, there is no monitor.
    pub monitor: Option<Monitor>,
    /// How the old master is prevented from writing.
    pub fencing: Fencing,
    /// How long a promoted node takes to start serving, once it has applied all writes that it has.
    pub recovery_us: Micros,
    /// How long a full resync from the master takes (`pg_basebackup`, MySQL's clone). A node needs one if its disk was
    /// wiped or its log has diverged. During the resync, the node can't be promoted, and writes don't wait for it.
    pub copy_us: Micros,
    /// How long after the first node (the preferred master) has returned it is automatically made master again. With
    /// `null`, there is no automatic failback.
    pub failback_after_us: Option<Micros>,
    /// With the router `vip`: the interval at which the master announces the virtual IP again (keepalived:
    /// `garp_master_refresh`). The announcement goes out with a heartbeat. With `null`, the master announces the
    /// address only when it acquires it.
    pub announce_again_us: Option<Micros>,
    /// How long a node takes to process a write.
    pub write_us: Micros,
    /// How long a node takes to process a read.
    pub read_us: Micros,
    /// Periodic backups of the data. With `null`, no backups are taken.
    pub backup: Option<Backup>,
    /// Whether the system starts without a master and has to elect one.
    pub cold_start: bool,
}

impl Default for MasterStandby {
    fn default() -> Self {
        Self {
            standbys: 2,
            never_promoted: 0,
            replica_priorities: Vec::new(),
            replication: Replication::default(),
            min_replicas: None,
            standby: Standby::default(),
            apply: Apply::default(),
            log_writes: None,
            sync_interval_writes: 0,
            detection: Detection::default(),
            decision: Decision::Majority,
            monitor: None,
            fencing: Fencing::default(),
            recovery_us: 500_000,
            copy_us: 0,
            failback_after_us: None,
            announce_again_us: None,
            write_us: 2_000,
            read_us: 1_000,
            backup: None,
            cold_start: false,
        }
    }
}

impl MasterStandby {
    pub(in crate::ha) fn replica_priority(&self, index: usize) -> u32 {
        self.replica_priorities.get(index).copied().unwrap_or(100)
    }

    /// Whether a node's own setting keeps it from being promoted.
    pub(in crate::ha) fn excludes(&self, index: usize) -> bool {
        match &self.decision {
            Decision::Manager(lease) => lease.agent.is_some_and(|agent| agent.nofailover.has(index)),
            Decision::Sentinels(_) => self.replica_priority(index) == 0,
            _ => false,
        }
    }

    /// Returns the number of standbys that are never promoted automatically, for any reason.
    pub fn excluded_standbys(&self) -> u8 {
        let is_paused = self.agent().is_some_and(|agent| agent.pause);
        let is_never_synchronous = |index| {
            self.replication.mode == ReplicationMode::Sync && self.agent().is_some_and(|agent| agent.nosync.has(index))
        };
        let others = 1..=usize::from(self.standbys.saturating_sub(self.never_promoted));
        self.standbys
            - others.filter(|index| !is_paused && !self.excludes(*index) && !is_never_synchronous(*index)).count() as u8
    }

    /// Returns the agent that supervises each node's database, if there is one.
    pub fn agent(&self) -> Option<crate::ha::manager::Agent> {
        if let Decision::Manager(lease) = &self.decision { lease.agent } else { None }
    }
}

impl HasOptions for MasterStandby {
    const OPTIONS: &'static [Field] = &[
        up_to("standbys", 1, limits::DATA_NODES - 1),
        up_to("never_promoted", 0, limits::DATA_NODES - 1),
        length("replica_priorities", limits::DATA_NODES),
        count("replica_priorities[]", 0, 1_000_000),
        part::<Replication>("replication"),
        part::<MinReplicas>("min_replicas"),
        part::<Standby>("standby"),
        part::<Apply>("apply"),
        count("log_writes", 0, 1_000_000_000).or_none(100),
        count("sync_interval_writes", 0, 1_000_000_000),
        part::<Detection>("detection"),
        part::<Decision>("decision"),
        part::<Monitor>("monitor"),
        part::<Fencing>("fencing"),
        ms("recovery_us", 0, HOUR),
        seconds("copy_us", 0, DAY),
        seconds("failback_after_us", 0, DAY).or_none(5_000_000),
        seconds("announce_again_us", MS, DAY).or_none(10_000_000),
        ms("write_us", 0, 10 * SECOND),
        ms("read_us", 0, 10 * SECOND),
        part::<Backup>("backup"),
        flag("cold_start"),
    ];
}

/// When a write is acknowledged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Replication {
    /// Which nodes must have a write before the master acknowledges it.
    pub mode: ReplicationMode,
    /// Whether a node confirms a write once it has received it, synced it to its disk, or also applied it.
    pub durability: Durability,
    /// What the master does when too few standbys confirm a write.
    pub fallback: Fallback,
}

impl Default for Replication {
    fn default() -> Self {
        Self {
            mode: ReplicationMode::SemiSync { standbys: 1 },
            durability: Durability::Synced,
            fallback: Fallback::Strict,
        }
    }
}

impl HasOptions for Replication {
    const OPTIONS: &'static [Field] = &[part::<ReplicationMode>("mode"), part::<Fallback>("fallback")];
}

/// Which nodes must have a write before it is acknowledged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum ReplicationMode {
    /// Only the master. It acknowledges a write without waiting for any standby.
    Async,
    /// The master and some of the standbys.
    SemiSync {
        /// The number of standbys that must confirm each write.
        standbys: u8,
    },
    /// The master and every standby in the in-sync set, which is the recorded list of standbys that are up to date.
    Sync,
    /// The storage (SAN or NAS) that all data nodes share. Nothing is replicated: the master writes to the storage, and
    /// a promoted standby reads from it.
    SharedStorage,
}

impl HasOptions for ReplicationMode {
    const OPTIONS: &'static [Field] = &[fields("semi_sync", &[up_to("standbys", 1, limits::DATA_NODES - 1)])];
}

/// How a failed master is detected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Detection {
    /// The master's heartbeat interval.
    pub heartbeat_us: Micros,
    /// The rule by which a standby decides that a silent master has failed.
    pub limit: SilenceLimit,
}

impl Default for Detection {
    fn default() -> Self {
        Self { heartbeat_us: 1_000_000, limit: SilenceLimit::Missed { heartbeats: default_missed() } }
    }
}

impl HasOptions for Detection {
    const OPTIONS: &'static [Field] = &[ms("heartbeat_us", MS, 600 * SECOND), part::<SilenceLimit>("limit")];
}

/// When a silent master is suspected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum SilenceLimit {
    /// A standby suspects the master after a number of missed heartbeats.
    Missed {
        /// Consecutive missed heartbeats.
        #[serde(default = "default_missed")]
        heartbeats: u32,
    },
    /// A standby suspects the master when the value of a phi accrual failure detector (Hayashibara et al. 2004) reaches
    /// a threshold.
    Phi {
        /// The threshold for phi, in thousandths. 8000 is a phi of 8, which is Akka's default.
        #[serde(default = "default_phi_milli")]
        threshold_milli: u32,
    },
}

impl HasOptions for SilenceLimit {
    const OPTIONS: &'static [Field] = &[
        fields("missed", &[count("heartbeats", 1, 1_000)]),
        fields("phi", &[number("threshold_milli", 100, 100_000, Unit::Milli)]),
    ];
}

/// Who decides on a promotion.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Decision {
    /// A standby promotes itself, without a vote.
    Alone {
        /// How long a standby waits for the other standbys to report their log positions, before it promotes itself.
        #[serde(default = "default_canvass_us")]
        canvass_us: Micros,
    },
    /// A standby needs the votes of a majority of all voters, including those that are down. The voters are the data
    /// nodes. If their number is even, the lab adds a witness.
    Majority,
    /// A human operator promotes a standby, after a random reaction time.
    Operator {
        /// The operator's shortest reaction time.
        #[serde(default = "default_reaction_lo_us")]
        reaction_lo_us: Micros,
        /// The operator's longest reaction time.
        #[serde(default = "default_reaction_hi_us")]
        reaction_hi_us: Micros,
    },
    /// The master is the node that holds a lease in a manager (etcd or ZooKeeper).
    Manager(ManagerLease),
    /// Redis Sentinels choose the new master, and clients ask them for its address. The old master is not fenced.
    Sentinels(Sentinels),
    /// Your own failover program decides. The value is its source code in Rhai, which runs on every node.
    Script(String),
}

impl HasOptions for Decision {
    const OPTIONS: &'static [Field] = &[
        fields("alone", &[ms("canvass_us", 0, HOUR)]),
        fields("operator", &[seconds("reaction_lo_us", 0, DAY), seconds("reaction_hi_us", 0, DAY)]),
        part::<ManagerLease>("manager"),
        part::<Sentinels>("sentinels"),
        length("script", crate::ha::script::MAX_CHARACTERS),
    ];
}

/// The rules by which an external monitor, such as MHA or orchestrator, delays or blocks a failover. The monitor isn't
/// told when a master shuts down gracefully, and notices only when its checks fail.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Monitor {
    /// How long automatic failover is blocked after a failover (MHA: `last_failover_minute`, orchestrator:
    /// `RecoveryPeriodBlockSeconds`).
    pub cooldown_us: Micros,
    /// Makes a failover wait until the standbys confirm the master's failure. They do so when their connection to it is
    /// closed, or has been silent for this long (MySQL: `slave_net_timeout`). With 0, no confirmation is needed.
    pub replica_timeout_us: Micros,
    /// With orchestrator: whether a promotion waits until the new master has applied all that it has received
    /// (`DelayMasterPromotionIfSQLThreadNotUpToDate`). Otherwise it discards what is left. MHA always waits.
    pub waits_for_replay: bool,
}

impl HasOptions for Monitor {
    const OPTIONS: &'static [Field] =
        &[seconds("cooldown_us", 0, 7 * DAY), seconds("replica_timeout_us", 0, HOUR), flag("waits_for_replay")];
}

/// How the old master is prevented from writing. The methods can be combined.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Fencing {
    /// A fencing device that powers off the old master before a standby takes over (STONITH). `null` turns it off.
    pub stonith: Option<Stonith>,
    /// A lease that the master has to keep renewing in order to accept writes. `null` turns it off.
    pub lease: Option<Lease>,
    /// Whether nodes reject the old master's messages once they have seen a newer epoch. The epoch is a number that
    /// increases with each new master.
    pub epochs: bool,
}

impl Default for Fencing {
    fn default() -> Self {
        Self { stonith: None, lease: None, epochs: true }
    }
}

impl HasOptions for Fencing {
    const OPTIONS: &'static [Field] = &[part::<Stonith>("stonith"), part::<Lease>("lease"), flag("epochs")];
}

const fn default_missed() -> u32 {
    3
}

const fn default_phi_milli() -> u32 {
    8_000
}

const fn default_canvass_us() -> Micros {
    1_000_000
}

const fn default_reaction_lo_us() -> Micros {
    5_000_000
}

const fn default_reaction_hi_us() -> Micros {
    15_000_000
}

/// How durable a write must be on a node before that node confirms it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Durability {
    /// A write counts as soon as it is in the node's memory.
    Received,
    /// A write counts once it has been synced to the node's disk.
    Synced,
    /// A write counts once it is on the node's disk, and the node has applied it, so that its reads see it.
    Applied,
}

/// What a master does when too few standbys answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Fallback {
    /// Writes wait until enough standbys confirm them.
    Strict,
    /// After a timeout, the master stops waiting for the standbys that don't answer, and acknowledges writes without them.
    Degrade {
        /// How long the master waits for a standby before it continues without that standby.
        #[serde(default = "default_degrade_us")]
        after_us: Micros,
    },
}

impl HasOptions for Fallback {
    const OPTIONS: &'static [Field] = &[fields("degrade", &[ms("after_us", 0, 36_500 * DAY)])];
}

const fn default_degrade_us() -> Micros {
    2_000_000
}

/// A standby's readiness, and whether it serves reads.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Standby {
    /// How long a standby takes to start its service when it is promoted: 0 for a hot standby, and more for a warm or cold one.
    pub start_up_us: Micros,
    /// Whether a standby answers reads from its own, possibly stale, data.
    pub serves_reads: bool,
}

impl HasOptions for Standby {
    const OPTIONS: &'static [Field] = &[ms("start_up_us", 0, HOUR), flag("serves_reads")];
}

/// Fencing by powering off the old master (STONITH: shoot the other node in the head).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Stonith {
    /// Time from the fencing request until the power is off.
    pub delay_us: Micros,
    /// The probability that one fencing attempt succeeds, in parts per million.
    pub success_ppm: u32,
    /// How many fencing attempts may fail before the operator is paged.
    pub tries: u8,
    /// How long the operator takes to power the node off by hand, after the fencing device has failed to.
    pub operator_us: Micros,
    /// A delay that keeps two nodes from powering each other off at the same time. Before it fences, the first node
    /// doesn't wait, the second waits this long, the third twice as long, and so on.
    pub stagger_us: Micros,
    /// Whether the fencing device powers the node on again after it has powered it off.
    pub reboot: bool,
    /// Whether a node that has just booted must hear from all other nodes before it may fence or take over (Corosync:
    /// `wait_for_all`, which `two_node` turns on). It applies only if `decision` is `alone`.
    pub wait_for_all: bool,
    /// Whether the master stops waiting for a node to confirm writes as soon as it has fenced that node.
    pub exclude_fenced: bool,
}

impl Default for Stonith {
    fn default() -> Self {
        Self {
            delay_us: 1_500_000,
            success_ppm: 1_000_000,
            tries: 3,
            operator_us: 15_000_000,
            stagger_us: 0,
            reboot: true,
            wait_for_all: false,
            exclude_fenced: false,
        }
    }
}

impl HasOptions for Stonith {
    const OPTIONS: &'static [Field] = &[
        ms("delay_us", 0, HOUR),
        number("success_ppm", 0, 1_000_000, Unit::Availability),
        count("tries", 1, 100),
        seconds("operator_us", 0, DAY),
        ms("stagger_us", 0, HOUR),
        flag("reboot"),
        flag("wait_for_all"),
        flag("exclude_fenced"),
    ];
}

/// The master's lease, granted by a majority of the voters.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Lease {
    /// How long the lease lasts. The master counts from when it sent its renewal, and each voter from when it granted the renewal.
    pub length_us: Micros,
    /// The largest clock drift that the lease allows for, in parts per million. Voters wait this much longer before
    /// they treat a lease as expired.
    pub drift_ppm: u32,
}

impl Default for Lease {
    fn default() -> Self {
        Self { length_us: 3_000_000, drift_ppm: 1_000 }
    }
}

impl HasOptions for Lease {
    const OPTIONS: &'static [Field] = &[ms("length_us", MS, HOUR), number("drift_ppm", 0, 500_000, Unit::Ppm)];
}

/// Periodic backups. Unlike a replica, a backup isn't changed by later writes, so it survives a bad write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Backup {
    /// Interval between backups.
    pub every_us: Micros,
    /// Time to restore a backup.
    pub restore_us: Micros,
}

impl Default for Backup {
    fn default() -> Self {
        Self { every_us: 10_000_000, restore_us: 5_000_000 }
    }
}

impl HasOptions for Backup {
    const OPTIONS: &'static [Field] = &[seconds("every_us", MS, DAY), seconds("restore_us", 0, DAY)];
}

impl MasterStandby {
    /// Returns how long a node that holds data takes to handle a message.
    pub(in crate::ha) fn service_time_us(&self, message: &Message) -> Micros {
        match message {
            Message::Request { op, .. } if op.kind == OpKind::Read => self.read_us,
            Message::Request { .. } => self.write_us,
            _ => 0,
        }
    }
}
