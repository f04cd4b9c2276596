//! What a process is waiting for, in its own words. The engine's `explain::chain` follows these waits from machine to machine.
//!
//! A process answers from its own state and timers. Whether another machine can answer is a fact about the world, so the process
//! only names that machine, and the [`Goal`] that it needs from it. Protocols must never use this module.

use ha_lab_sim::{ArmedTimer, LocalTime, MachineId, Micros};

use crate::ha::config::Config;
use crate::ha::kubernetes::ProbeTarget;
use crate::ha::manager::registry::Revision;
use crate::ha::message::{Pos, Timer};
use crate::ha::product::Hold;
use crate::ha::service::Hop;

/// What one process needs from another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Goal {
    /// Have its own calls on this hop answered.
    Call(Hop),
    /// Serve a request, with every call that this takes. A node that isn't master has to become master first.
    Serve,
    /// Take a request, whatever happens to it in the next tier.
    Accept,
    /// Accept a connection, which the operating system does even for a frozen process.
    Connect,
    /// Pass a load balancer's health check, which may be deep.
    Check {
        /// Whether the check is deep.
        deep: bool,
    },
    /// Pass a kubelet's probe.
    Probe(ProbeTarget),
    /// Hold the virtual IP.
    Hold,
    /// Stop directing requests to this machine.
    Delist(MachineId),
    /// List any pod as an endpoint.
    List,
    /// Make this pod ready.
    Ready(MachineId),
    /// Restart this pod's container.
    Restart(MachineId),
    /// Answer a message.
    Reply,
    /// Answer a client's request, if only with an error.
    Respond,
    /// Fail a request with an error that doesn't send the client elsewhere.
    Reject,
    /// Confirm a master's log entries.
    Copy,
    /// Vote for this candidate, whose log ends here.
    Vote(MachineId, Pos),
    /// Report that it is a better master than a node whose log ends here.
    Outrank(Pos),
    /// Stop acting as master, or give up the virtual IP.
    StepDown,
    /// Make this node master.
    Promote(MachineId),
    /// Agree that this master is down.
    Suspect(MachineId),
    /// Tell clients that this node is master.
    Announce(MachineId),
    /// Keep renewing this lease.
    Keep(Revision),
    /// Renew the lease that it holds now.
    Renew,
    /// Have the ensemble's leader do a task, whichever member that is.
    Forward(Task),
    /// Do a task as the ensemble's leader.
    Lead(Task),
}

/// A task of an ensemble's leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Task {
    /// Commit a write or a command.
    Commit,
    /// Renew a lease or confirm a read, which writes nothing.
    Renew,
    /// Let the worker with this index have the shard.
    Assign(u8),
}

/// What a process has to wait for before it reaches a goal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Wait {
    /// Its own timer, for at most this long.
    Timer(Timeout, Micros),
    /// Another machine's answer.
    Answer(MachineId, Goal),
    /// A machine's progress, which doesn't depend on the link with it.
    Progress(MachineId, Goal),
    /// Another goal of its own.
    Own(Goal),
    /// The end of this machine's heartbeats.
    Silence(MachineId),
    /// A round trip to this machine within this time.
    RoundTrip(MachineId, Micros),
    /// One write to its own disk.
    Disk,
    /// One write to its own disk within this time.
    DiskWithin(Micros),
    /// Its own disk, for every request.
    DiskPerRequest,
    /// A free worker, connection or token.
    Capacity,
    /// Nothing, because a rule refuses.
    Rule(Rule),
    /// Nothing, because a rule excludes this other machine.
    Refusal(MachineId, Rule),
    /// Each of these, in order.
    Each(Vec<Wait>),
    /// This many of these.
    Quorum(usize, Vec<Wait>),
    /// The failure of this wait. It guards a timer that is otherwise reset.
    Failure(Box<Wait>),
    /// This wait, with the reason that the process gives if no timer ends it.
    Because(Holdback, Box<Wait>),
}

/// Why a machine that could take over, or vote for that, doesn't. A [`Rule`] excludes a node even if there is no master.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Holdback {
    /// It still gets this machine's heartbeats or advertisements.
    Hears(MachineId),
    /// This master still answers its pings.
    Reaches(MachineId),
    /// This master still renews its lease.
    Renewed(MachineId),
    /// This node has a newer log.
    Outranked(MachineId),
    /// It has no replica of the shard.
    NoReplica,
    /// This backup has a higher priority than the holder of the virtual IP, but may not preempt.
    NoPreempt(MachineId),
    /// This holder of the virtual IP has the highest priority even with its failed script.
    SmallWeight(MachineId),
    /// This holder of the virtual IP tracks no script.
    NoScript(MachineId),
}

impl Holdback {
    /// Returns the machine that it is about.
    pub fn machine(self) -> Option<MachineId> {
        match self {
            Self::Hears(id)
            | Self::Reaches(id)
            | Self::Renewed(id)
            | Self::Outranked(id)
            | Self::NoPreempt(id)
            | Self::SmallWeight(id)
            | Self::NoScript(id) => Some(id),
            Self::NoReplica => None,
        }
    }
}

/// What a timer measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Timeout {
    /// The silence after which a master counts as failed.
    Detection,
    /// The timeout of a standby's connection, which a monitor waits for too.
    Connection,
    /// The lease of a worker that doesn't renew it.
    Lease,
    /// The time for which a master continues without a majority.
    StepDown,
    /// A round of an election, or of a race for a lock.
    Election,
    /// The pause after an earlier failover, or an attempt at one.
    Cooldown,
    /// The time for which a replica accepts a primary whose failsafe check it has answered.
    Failsafe,
    /// A Sentinel's TILT mode.
    Tilt,
    /// The operator's reaction.
    Operator,
    /// A fencing device's work, or the old master's lease.
    Fencing,
    /// The writes that a promoted standby applies before it serves.
    Replay,
    /// The writes that a standby applies before it confirms a later one.
    Apply,
    /// The start of the new master's service.
    Promotion,
    /// A switchover or an orderly stop.
    Handover,
    /// The time for which a master waits for a standby.
    Replication,
    /// The messages that record a new in-sync set.
    Recording,
    /// A full resync, or the restore of a backup.
    Restore,
    /// The start of a machine or process.
    Start,
    /// A supervisor's delay before it restarts a process.
    Supervisor,
    /// The next attempt to reach the manager.
    Reconnection,
    /// The health checks of a proxy, a load balancer or DNS.
    HealthCheck,
    /// The DNS record or its cached copy.
    Dns,
    /// The timeout after which a caller tries another machine.
    Request,
    /// The silence after which a backup takes the virtual IP.
    Vrrp,
    /// The runs of keepalived's tracked script.
    TrackScript,
    /// An ARP entry.
    Arp,
    /// The failed requests after which a load balancer ejects a server.
    Outlier,
    /// A server's ejection.
    Ejection,
    /// An open circuit breaker.
    Breaker,
    /// An app server's read-only mode.
    ReadOnly,
    /// The silence after which a Kubernetes node is `NotReady`.
    NodeGrace,
    /// The time for which pods stay on such a node.
    Toleration,
    /// The way of new endpoints to a proxy.
    Endpoints,
    /// A kubelet's probes.
    Probe,
    /// A kubelet's back-off before it restarts a container.
    BackOff,
}

impl Timeout {
    /// Whether its time is known in advance. The others state the worst case of messages, checks or retries.
    pub fn is_countdown(self) -> bool {
        !matches!(
            self,
            Self::Apply
                | Self::Election
                | Self::Fencing
                | Self::Handover
                | Self::HealthCheck
                | Self::Outlier
                | Self::Probe
                | Self::Promotion
                | Self::Reconnection
                | Self::Recording
                | Self::Replication
                | Self::Request
        )
    }
}

/// Why a process refuses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rule {
    /// It may lack acknowledged writes.
    NotInSync,
    /// It has lost its disk, or needs a full resync.
    NoData,
    /// Only the operator may promote it.
    Barred,
    /// It has applied a poison write.
    BadData,
    /// The manager's database has reached its quota.
    NoSpace,
    /// A rule of the real program.
    Product(Hold),
    /// It has been drained.
    Drained,
    /// keepalived keeps the virtual IP, although its program is down.
    KeepsAddress,
    /// This Kubernetes node takes no pods.
    Cordoned,
    /// No node can take this pod.
    Unschedulable,
    /// The pods of this failed node are not evicted.
    NoEviction,
    /// It keeps the lease, although it can't finish its promotion.
    KeepsLease,
    /// The master waits for it to apply writes, but it is paused.
    ApplyPaused,
    /// The master waits for it to apply writes, but that takes longer than clients wait.
    SlowApply,
    /// It has missed more than the master's log keeps, and only the operator starts a full resync.
    NeedsReinit,
}

impl Wait {
    /// The goal is reached.
    pub(crate) const NOTHING: Self = Self::Each(Vec::new());
    /// This process won't reach the goal, and nothing is wrong with it.
    pub const NEVER: Self = Self::Quorum(1, Vec::new());

    pub(in crate::ha) fn each(waits: impl IntoIterator<Item = Self>) -> Self {
        Self::Each(waits.into_iter().collect())
    }

    pub(in crate::ha) fn any(waits: impl IntoIterator<Item = Self>) -> Self {
        Self::Quorum(1, waits.into_iter().collect())
    }

    /// Returns the wait for all of these at once, as when each gets a share of the requests.
    pub(in crate::ha) fn all(waits: impl IntoIterator<Item = Self>) -> Self {
        let waits: Vec<_> = waits.into_iter().collect();
        Self::Quorum(waits.len(), waits)
    }

    /// Returns the wait for answers from `needed` of these machines.
    pub(in crate::ha) fn answers(needed: usize, from: impl IntoIterator<Item = MachineId>, goal: Goal) -> Self {
        Self::Quorum(needed, from.into_iter().map(|machine| Self::Answer(machine, goal)).collect())
    }

    /// Returns this wait if it is needed, and otherwise [`Self::NOTHING`].
    pub(in crate::ha) fn needed_if(self, is_needed: bool) -> Self {
        if is_needed { self } else { Self::NOTHING }
    }

    /// Returns this wait if it is possible, and otherwise [`Self::NEVER`].
    pub(in crate::ha) fn possible_if(self, is_possible: bool) -> Self {
        if is_possible { self } else { Self::NEVER }
    }

    pub(in crate::ha) fn fails(self) -> Self {
        Self::Failure(Box::new(self))
    }

    pub(in crate::ha) fn because(self, holdback: Holdback) -> Self {
        Self::Because(holdback, Box::new(self))
    }
}

/// The question to a process.
#[derive(Clone, Copy, Debug)]
pub struct Query<'a> {
    /// What is needed from it.
    pub goal: Goal,
    /// The shard that it is needed for.
    pub shard: u8,
    /// Whether the request is a read.
    pub is_read: bool,
    /// The time on the machine's clock.
    pub now: LocalTime,
    /// The machine's timers.
    pub timers: &'a [ArmedTimer<Timer>],
}

impl Query<'_> {
    pub(in crate::ha) fn with(self, goal: Goal) -> Self {
        Self { goal, ..self }
    }

    /// Returns the time until a timer of the process or of its shard fires, or 0 if it isn't set.
    pub(in crate::ha) fn left_us(&self, timer: Timer) -> Micros {
        let is_wanted = |armed: &&ArmedTimer<Timer>| match armed.timer {
            Timer::Shard(shard, own) => shard == self.shard && own.plain() == timer,
            own => own == timer,
        };
        self.timers.iter().find(is_wanted).map_or(0, |armed| armed.deadline.since(self.now))
    }

    pub(in crate::ha) fn timer(&self, timeout: Timeout, timer: Timer) -> Wait {
        Wait::Timer(timeout, self.left_us(timer))
    }

    /// Returns the timer for `count` more health checks of a backend, each of which takes `each_us`.
    pub(in crate::ha) fn checks(&self, index: usize, count: u8, interval_us: Micros, each_us: Micros) -> Wait {
        let next_us = match self.left_us(Timer::CheckTimeout(index as u8)) {
            0 => self.left_us(Timer::Check(index as u8)),
            // The check in flight may be from before the change.
            left_us => left_us + interval_us,
        };
        Wait::Timer(Timeout::HealthCheck, next_us + u64::from(count.max(1)) * (interval_us + each_us) - interval_us)
    }
}

impl Config {
    /// Returns what a machine would still have to wait for after a repair or a start, whatever its state is then.
    pub fn wait_after_repair(&self, machine: MachineId, query: Query<'_>) -> Wait {
        let needs_role =
            matches!(query.goal, Goal::Serve | Goal::Lead(_)) && !(query.is_read && self.clients.reads_anywhere);
        let Some(index) = self.layout.data_index(machine).filter(|_| needs_role) else { return Wait::NOTHING };
        if self.shape().is_managed() {
            return self.manager_wait(Task::Assign(index as u8));
        }
        let fails_back = index == 0 && self.nodes.failback_after_us.is_some();
        let others = self.layout.data.iter().copied().filter(|node| *node != machine);
        Wait::all(others.map(Wait::Silence)).needed_if(!fails_back)
    }
}
