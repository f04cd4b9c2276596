//! The parts that add up to a failover, each with its formula.

use ha_lab_sim::Micros;

/// A phase of an outage, as in the breakdown of a measured one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum PredictedPhase {
    /// Until the failure is detected.
    Detect,
    /// Until a new master is chosen.
    Decide,
    /// Until the old master can't write.
    Fence,
    /// Until the new master serves.
    Promote,
    /// Until requests are routed to the new master.
    Redirect,
    /// Until clients get responses again.
    Resume,
}

/// A term in the sum for a failover's duration. Times are the configured ones.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Term {
    /// Patroni's replicas wait for the silent primary's status before they take the lock.
    StatusTimeout,
    /// The heartbeat timeout, less half an interval, because the last heartbeat was sent before the failure.
    Silence {
        /// The number of missed heartbeats until the master is suspected, in thousandths.
        beats_permille: u32,
        /// The heartbeat interval.
        heartbeat_us: Micros,
    },
    /// A full timeout, for a node that has received no heartbeat since it started.
    WholeSilence {
        /// The timeout.
        limit_us: Micros,
    },
    /// The first of several election timeouts, from the leader's last message. If they are uniformly distributed, that
    /// is minimum + range / (waiting + 1).
    FirstTimeout {
        /// The minimum timeout.
        lo_us: Micros,
        /// The maximum timeout.
        hi_us: Micros,
        /// The number of followers whose timers are running.
        waiting: u32,
        /// The interval between the leader's messages, half of which has already passed.
        words_us: Micros,
    },
    /// The wait for the current or next campaign.
    NextCampaign,
    /// One-way network trips.
    Trips {
        /// The number of trips.
        count: u32,
        /// The mean one-way latency.
        one_way_us: Micros,
    },
    /// Disk syncs.
    Syncs {
        /// The number of syncs.
        count: u32,
        /// The duration of one sync.
        sync_us: Micros,
    },
    /// The first standby's random delay before it campaigns, which is a fraction of a heartbeat interval.
    Stagger {
        /// The heartbeat interval.
        heartbeat_us: Micros,
    },
    /// The window in which the other standbys can report their log positions.
    Canvass {
        /// The length of the window.
        window_us: Micros,
    },
    /// The mean cost of repeating a vote request that arrived before the voter suspected the master.
    AskedTooEarly {
        /// The probability, in thousandths.
        permille: u32,
    },
    /// The mean cost of repeating an election after a split vote.
    SplitVotes {
        /// The probability, in thousandths.
        permille: u32,
    },
    /// The mean delay when the best vote is lost and sent again. Predictions do not contain this term.
    VoteLost {
        /// How often that happens, in thousandths.
        permille: u32,
        /// The pause before the vote is sent again.
        notify_us: Micros,
    },
    /// The time from the first election timeout until a majority has timed out and a campaign succeeds (hashicorp/raft).
    MajorityTimeout,
    /// MongoDB's wait for a silent primary: by an arbiter, the new primary's catch-up phase, and the secondaries.
    MarkedDown,
    /// Processing time other than for requests.
    Work {
        /// The mean duration.
        takes_us: Micros,
    },
    /// The mean cost of a follower connecting before the leader accepts followers, and having to retry.
    CameTooEarly {
        /// The probability, in thousandths.
        permille: u32,
        /// The delay before the retry.
        retry_us: Micros,
    },
    /// The operator's reaction time.
    Operator {
        /// The minimum.
        lo_us: Micros,
        /// The maximum.
        hi_us: Micros,
    },
    /// The rest of a lease in the manager: its TTL less half a keep-alive interval.
    Lease {
        /// The lease's TTL.
        ttl_us: Micros,
        /// The keep-alive interval.
        keep_alive_us: Micros,
    },
    /// The delay because candidates only poll the lease.
    Polls {
        /// The minimum polling interval.
        poll_us: Micros,
    },
    /// Half a tick on average, because ZooKeeper-like managers expire sessions only at whole ticks.
    NextTick {
        /// The length of a tick.
        tick_us: Micros,
    },
    /// The rest of the old master's lease.
    LeaseLeft {
        /// The full length of the lease.
        length_us: Micros,
    },
    /// Powering off the old master.
    PowerOff {
        /// The duration of one attempt.
        delay_us: Micros,
        /// The probability that an attempt succeeds, in parts per million.
        success_ppm: u32,
    },
    /// ZooKeeper's wait for a better vote (`finalizeWait`).
    FinalizeWait {
        /// The length of the wait.
        wait_us: Micros,
    },
    /// Starting the service.
    StartUp {
        /// The startup time.
        start_up_us: Micros,
    },
    /// Replaying the log.
    Recovery {
        /// The recovery time.
        recovery_us: Micros,
    },
    /// Half the interval between health checks.
    NextCheck {
        /// The check interval.
        check_us: Micros,
    },
    /// The consecutive health checks that a node must pass to get traffic.
    Rise {
        /// The number of checks.
        checks: u32,
        /// The check interval.
        check_us: Micros,
    },
    /// The time in which requests are still routed to the old master.
    OldRoute,
    /// The time until the DNS caches of most client groups have expired.
    Caches {
        /// The record's TTL.
        ttl_us: Micros,
        /// The number of client groups.
        client_groups: u32,
    },
    /// Clients trying one node after another.
    AskAround {
        /// The number of nodes.
        nodes: u32,
    },
    /// Clients waiting for a request to time out.
    Timeout {
        /// The request timeout.
        timeout_us: Micros,
    },
    /// Half the interval between probes.
    NextProbe {
        /// The probe interval.
        probe_us: Micros,
    },
    /// The wait for a standby to replicate from the new master, which needs it for writes.
    Followers,
    /// The wait for a Sentinel's next ping, which is sent once a second.
    NextPing,
    /// The time that a Sentinel waits for a reply.
    Owed {
        /// `down-after-milliseconds`.
        down_after_us: Micros,
    },
    /// Ticks of a Sentinel's timer. It acts only on a tick.
    Looks {
        /// The number of ticks.
        count: u32,
    },
    /// The wait for the leading Sentinel's next `INFO` to the new master.
    NextInfo,
    /// The wait for the hello message that informs the other Sentinels.
    Hello,
    /// Writes waiting for the failed node until it has rebooted and rejoined.
    Returns,
    /// Writes waiting for the failed node until the new master continues without it.
    GivenUp {
        /// The time after which the master continues without it.
        after_us: Micros,
    },
    /// The write itself.
    Write {
        /// The service time.
        service_us: Micros,
    },
}

/// A term and its duration.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Part {
    /// The term.
    pub term: Term,
    /// Its mean duration.
    pub us: f64,
}

/// The parts of one phase.
#[derive(Clone, Debug, PartialEq)]
pub struct Step {
    /// The phase.
    pub phase: PredictedPhase,
    /// The parts in order, which add up to the phase's duration.
    pub parts: Vec<Part>,
}

impl Step {
    /// Creates a step, omitting parts that take no time.
    pub(super) fn new(phase: PredictedPhase, parts: impl IntoIterator<Item = Part>) -> Self {
        Self { phase, parts: parts.into_iter().filter(|part| part.us > 0.0).collect() }
    }

    /// Returns the mean duration.
    pub fn us(&self) -> f64 {
        self.parts.iter().map(|part| part.us).sum()
    }
}

/// Returns the total duration of the steps.
pub(super) fn sum_us(steps: &[Step]) -> f64 {
    steps.iter().map(Step::us).sum()
}

/// Collects the steps that take any time.
pub(super) fn steps(all: impl IntoIterator<Item = Step>) -> Vec<Step> {
    all.into_iter().filter(|step| step.us() > 0.0).collect()
}

/// Returns `count` one-way trips with this mean latency.
pub(super) fn trips(count: u32, one_way_us: f64) -> Part {
    Part { term: Term::Trips { count, one_way_us: one_way_us.round() as Micros }, us: f64::from(count) * one_way_us }
}

/// Returns processing time of this mean length.
pub(super) fn work(takes_us: Micros) -> Part {
    Part { term: Term::Work { takes_us }, us: takes_us as f64 }
}

/// Returns `count` disk syncs.
pub(super) fn syncs(count: u32, sync_us: Micros) -> Part {
    Part { term: Term::Syncs { count, sync_us }, us: f64::from(count) * sync_us as f64 }
}
