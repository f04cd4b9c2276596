//! Options of Raft and Zab as scenarios write them, and their conversion to each protocol's configuration.

use ha_lab_sim::{MachineId, Micros};
use serde::{Deserialize, Serialize};

use super::Wire;
use crate::ha::manager::{raft, zab};
use crate::ha::options::{Field, HOUR, HasOptions, MS, SECOND, count, flag, ms, part};

/// Options of Raft.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Etcd {
    /// The election timeout and the heartbeat interval.
    pub timing: Timing,
    /// Whether a member first checks that the others would vote for it, before it raises its term and starts an
    /// election (pre-vote).
    pub pre_vote: bool,
    /// Whether a leader steps down when it can't reach a majority. With this option, a member that still hears from a
    /// leader also refuses to vote for anyone else.
    pub check_quorum: bool,
    /// Whether unsafe membership changes are refused (`--strict-reconfig-check`). A member can then be added only while
    /// all voters are healthy, and can't be removed if the quorum needs it.
    pub strict_reconfig_check: bool,
    /// Whether a new member is a non-voting learner until it has caught up (`member add --learner`, then `promote`).
    /// With `false`, it votes at once (`member add`).
    pub learner_first: bool,
    /// Whether followers forward writes to the leader, and queue them while there is no leader. With `false`, followers
    /// reject writes.
    pub forward_writes: bool,
    /// Whether a member that has just started, and can reach the others, shortens its first election timeout
    /// (`--initial-election-tick-advance`). It applies only if `timing` is `ticks`.
    pub initial_election_tick_advance: bool,
    /// Whether a slow disk blocks a member, as in etcd. If a disk sync takes longer than a heartbeat interval, the
    /// member sends nothing and its timers pause until the sync completes. A leader with a stalled disk is therefore
    /// replaced.
    pub blocks_on_disk: bool,
    /// Whether the members exchange messages over connections or as datagrams.
    pub wire: Wire,
    /// Whether leaders send only heartbeats, and no log entries. Nothing is then committed, and the members' logs keep
    /// their differences. Use it to measure elections that only some of the members can win.
    pub withhold_entries: bool,
}

impl Default for Etcd {
    fn default() -> Self {
        Self {
            timing: Timing::default(),
            pre_vote: true,
            check_quorum: true,
            strict_reconfig_check: true,
            learner_first: true,
            forward_writes: false,
            initial_election_tick_advance: false,
            blocks_on_disk: false,
            wire: Wire::Connection,
            withhold_entries: false,
        }
    }
}

impl HasOptions for Etcd {
    const OPTIONS: &'static [Field] = &[
        part::<Timing>("timing"),
        flag("pre_vote"),
        flag("check_quorum"),
        flag("strict_reconfig_check"),
        flag("learner_first"),
        flag("forward_writes"),
        flag("initial_election_tick_advance"),
        flag("blocks_on_disk"),
        flag("withhold_entries"),
    ];
}

impl Etcd {
    /// Returns the protocol's configuration.
    pub(super) fn core(&self) -> raft::Config {
        let timing = match &self.timing {
            Timing::Ticks(ticks) => raft::Timing::Ticks {
                tick_us: ticks.tick_us,
                election_ticks: ticks.election_ticks,
                heartbeat_ticks: ticks.heartbeat_ticks,
            },
            Timing::Continuous(times) => raft::Timing::Continuous {
                election_lo_us: times.election_lo_us,
                election_hi_us: times.election_hi_us,
                heartbeat_us: times.heartbeat_us,
            },
            Timing::Hashicorp(timeouts) => raft::Timing::Hashicorp {
                heartbeat_timeout_us: timeouts.heartbeat_timeout_us,
                election_timeout_us: timeouts.election_timeout_us,
            },
        };
        raft::Config {
            timing,
            pre_vote: self.pre_vote,
            check_quorum: self.check_quorum,
            strict_reconfig_check: self.strict_reconfig_check,
            learner_first: self.learner_first,
            forwards: self.forward_writes,
            advances_ticks: self.initial_election_tick_advance,
            blocks_on_disk: self.blocks_on_disk,
            withhold_entries: self.withhold_entries,
            ..raft::Config::etcd()
        }
    }
}

/// The timeouts of a Raft member.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Timing {
    /// Time is counted in ticks, as in etcd. Each election timeout is a random number of ticks, from `election_ticks`
    /// to 2 × `election_ticks` − 1.
    Ticks(Ticks),
    /// Each election timeout is a random time between a minimum and a maximum, as in Ongaro's dissertation on Raft.
    Continuous(Continuous),
    /// The timers of hashicorp/raft (Consul, Nomad, Vault): a follower checks at random intervals when it last heard
    /// from the leader. With `check_quorum`, a follower refuses to vote until it has timed out itself.
    Hashicorp(Hashicorp),
}

impl Default for Timing {
    fn default() -> Self {
        Self::Continuous(Continuous::default())
    }
}

impl HasOptions for Timing {
    const OPTIONS: &'static [Field] =
        &[part::<Ticks>("ticks"), part::<Continuous>("continuous"), part::<Hashicorp>("hashicorp")];
}

/// Raft's timeouts, counted in ticks as in etcd.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Ticks {
    /// The tick interval (etcd: `--heartbeat-interval`).
    pub tick_us: Micros,
    /// The minimum election timeout in ticks (etcd: `--election-timeout` divided by the tick).
    pub election_ticks: u32,
    /// The heartbeat interval in ticks.
    pub heartbeat_ticks: u32,
}

impl Default for Ticks {
    fn default() -> Self {
        Self { tick_us: 100_000, election_ticks: 10, heartbeat_ticks: 1 }
    }
}

impl HasOptions for Ticks {
    const OPTIONS: &'static [Field] =
        &[ms("tick_us", MS, 60 * SECOND), count("election_ticks", 1, 1_000), count("heartbeat_ticks", 1, 1_000)];
}

/// Raft's timeouts, with an election timeout that is drawn at random from a range.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Continuous {
    /// Shortest election timeout.
    pub election_lo_us: Micros,
    /// Longest election timeout.
    pub election_hi_us: Micros,
    /// The heartbeat interval.
    pub heartbeat_us: Micros,
}

impl Default for Continuous {
    fn default() -> Self {
        Self { election_lo_us: 3_000_000, election_hi_us: 6_000_000, heartbeat_us: 1_000_000 }
    }
}

impl HasOptions for Continuous {
    const OPTIONS: &'static [Field] =
        &[ms("election_lo_us", MS, HOUR), ms("election_hi_us", MS, HOUR), ms("heartbeat_us", MS, HOUR)];
}

/// The timeouts of hashicorp/raft.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Hashicorp {
    /// How long the leader may be silent before a follower starts an election (`HeartbeatTimeout`). The follower checks
    /// this at random intervals of 1 to 2 times this value. The leader sends heartbeats at intervals of 0.1 to 0.2
    /// times this value.
    pub heartbeat_timeout_us: Micros,
    /// How long a candidate waits before it starts another election (`ElectionTimeout`). Each wait is random, between 1
    /// and 2 times this value.
    pub election_timeout_us: Micros,
}

impl Default for Hashicorp {
    fn default() -> Self {
        Self { heartbeat_timeout_us: 1_000_000, election_timeout_us: 1_000_000 }
    }
}

impl HasOptions for Hashicorp {
    const OPTIONS: &'static [Field] =
        &[ms("heartbeat_timeout_us", 10 * MS, HOUR), ms("election_timeout_us", 10 * MS, HOUR)];
}

/// Options of Zab, ZooKeeper's protocol. The names in parentheses are those of ZooKeeper's own settings.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Zookeeper {
    /// The length of a tick, which is the unit of `init_limit` and `sync_limit` (`tickTime`).
    pub tick_us: Micros,
    /// Ticks allowed for each step of establishing a new leader (`initLimit`).
    pub init_limit: u32,
    /// How many ticks a leader and a follower may go without hearing from each other, before they drop their connection
    /// (`syncLimit`).
    pub sync_limit: u32,
    /// How long a server waits for a vote for a better candidate, once a quorum agrees on one (`finalizeWait`).
    pub finalize_wait_us: Micros,
    /// The initial delay before a vote is sent again, which doubles each time (`minNotificationInterval`).
    pub notify_us: Micros,
    /// The delay between attempts to connect to the elected leader (`leaderConnectDelayDuringRetryMs`).
    pub connect_retry_us: Micros,
}

impl Default for Zookeeper {
    fn default() -> Self {
        Self {
            tick_us: 1_000_000,
            init_limit: 10,
            sync_limit: 3,
            finalize_wait_us: 500_000,
            notify_us: 1_000_000,
            connect_retry_us: 500_000,
        }
    }
}

impl HasOptions for Zookeeper {
    const OPTIONS: &'static [Field] = &[
        ms("tick_us", MS, 60 * SECOND),
        count("init_limit", 1, 1_000),
        count("sync_limit", 1, 1_000),
        ms("finalize_wait_us", MS, 60 * SECOND),
        ms("notify_us", MS, 60 * SECOND),
        ms("connect_retry_us", MS, 60 * SECOND),
    ];
}

impl Zookeeper {
    /// Returns the protocol's configuration.
    pub(super) fn core(&self, jvm: Jvm, founders: &[MachineId]) -> zab::Config {
        zab::Config {
            tick_us: self.tick_us,
            init_limit: self.init_limit,
            sync_limit: self.sync_limit,
            finalize_wait_us: self.finalize_wait_us,
            notify_first_us: self.notify_us,
            connect_retry_us: self.connect_retry_us,
            work: zab::ProcessingDelays {
                stop_us: jvm.stop_us,
                cold_us: jvm.cold_us,
                vote_us: jvm.vote_us,
                listen_us: jvm.listen_us,
                serve_us: jvm.serve_us,
            },
            ..zab::Config::zookeeper(zab::Members::of(founders.iter().copied()))
        }
    }
}

/// The mean time that ZooKeeper's servers take for each step of a leader change. With 0, a step takes no time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Jvm {
    /// How long a server takes to stop. It applies to a killed leader's process, and to a follower that has lost its
    /// leader and must stop serving before the election.
    pub stop_us: Micros,
    /// Extra time that the follower with the highest ID, the likely next leader, takes to stop its server. It models a
    /// JVM that hasn't warmed up yet, as in a benchmark that kills one leader after another.
    pub cold_us: Micros,
    /// How long a vote waits in the sender's queues before it is sent.
    pub vote_us: Micros,
    /// Time until an elected leader accepts followers. A follower that connects earlier is refused and retries.
    pub listen_us: Micros,
    /// How long a new leader takes to start serving, once a quorum of followers has synchronized with it.
    pub serve_us: Micros,
    /// How long a client takes to open a session with a server. With 0, clients need no sessions.
    pub session_us: Micros,
}

impl HasOptions for Jvm {
    const OPTIONS: &'static [Field] = &[
        ms("stop_us", 0, 60 * SECOND),
        ms("cold_us", 0, 60 * SECOND),
        ms("vote_us", 0, 60 * SECOND),
        ms("listen_us", 0, 60 * SECOND),
        ms("serve_us", 0, 60 * SECOND),
        ms("session_us", 0, 60 * SECOND),
    ];
}
