//! The seeds whose scenarios are known to violate a rule, each with its cause. Any other violation fails its test, and so does
//! a seed here that passes. The lists are complete for `HALAB_TIMES=1`.

use crate::waits::rules::{COUNTDOWN, EXISTS, MATTERS, NAMED, OTHERS, STUCK, TIMER_ENDS};

/// Seeds that violate a rule for the same cause.
pub struct KnownFailure {
    pub rule: &'static str,
    pub cause: &'static str,
    pub seeds: &'static [u64],
}

pub const KNOWN_FAILURES: &[KnownFailure] = &[
    // Chains of waits
    KnownFailure {
        rule: MATTERS,
        cause: "The chain names a fault whose repair can't help, because a disk is wiped or the manager is full.",
        seeds: &[6, 9, 34],
    },
    KnownFailure {
        rule: MATTERS,
        cause: "With all three nodes faulty, the chain names each, although restarting the first master doesn't help.",
        seeds: &[100_008],
    },
    KnownFailure {
        rule: MATTERS,
        cause: "The chain calls a failure permanent that hits only the clients who happen to try the dead or gray app server.",
        seeds: &[100_034],
    },
    KnownFailure {
        rule: STUCK,
        cause: "The chain calls a failure permanent that hits only the clients who happen to try the dead or gray app server.",
        seeds: &[100_028, 100_034],
    },
    KnownFailure {
        rule: OTHERS,
        cause: "The chain calls a failure permanent that hits only the clients who happen to try the dead or gray app server.",
        seeds: &[100_028],
    },
    KnownFailure {
        rule: STUCK,
        cause: "With 95 % reads, the few writes of the trial miss the failing shard.",
        seeds: &[100_002],
    },
    KnownFailure {
        rule: OTHERS,
        cause: "With 95 % reads, the few writes of the trial miss the failing shard.",
        seeds: &[100_002],
    },
    KnownFailure {
        rule: STUCK,
        cause: "Requests later stop before they reach the database, so no chain has the gray master.",
        seeds: &[100_032],
    },
    KnownFailure {
        rule: OTHERS,
        cause: "With two masters, the chain names only the one that the client tries, although the other's repair also helps.",
        seeds: &[300_001],
    },
    KnownFailure {
        rule: NAMED,
        cause: "After the repairs, some requests still fail for a reason that has no chain, such as a rate limit.",
        seeds: &[100_020, 100_027],
    },
    KnownFailure {
        rule: TIMER_ENDS,
        cause: "The same timer starts again when it ends, because its fault is still there.",
        seeds: &[100_015, 100_022, 300_009, 1_100_008],
    },
    KnownFailure {
        rule: COUNTDOWN,
        cause: "Requests get through before the DNS answer or the ejection expires, by a way that the chain lacks.",
        seeds: &[21, 600_003],
    },
    KnownFailure {
        rule: EXISTS,
        cause: "Only reads lack their quorum, and the chains follow writes.",
        seeds: &[300_002],
    },
    KnownFailure {
        rule: EXISTS,
        cause: "A full queue rejects some requests, and no chain reports that.",
        seeds: &[600_000],
    },
    // Sentences
    KnownFailure {
        rule: "phase: the master lacks a replica",
        cause: "A leaderless store's missing quorum gets the phase of a master that waits for its standby.",
        seeds: &[300_002],
    },
    KnownFailure {
        rule: "phase: requests were lost on their way",
        cause: "Requests that reach a gray master among several count as lost on their way.",
        seeds: &[300_009],
    },
    KnownFailure {
        rule: "they still send requests to it",
        cause: "The caption goes by a load balancer's list of backends, and not by the requests that it has sent.",
        seeds: &[100_018],
    },
    // Why?
    KnownFailure {
        rule: "the first line has at most two sentences",
        cause: "The step-down or the deciding setting is a third sentence.",
        seeds: &[500_000, 500_002, 500_004],
    },
    KnownFailure {
        rule: "the causes alone keep the downtime",
        cause: "No cause is found when an isolation ends during a partition that lasts.",
        seeds: &[21],
    },
    KnownFailure {
        rule: "the causes do less without any one of them",
        cause: "A full disk counts as a cause because it spoils a later restart, which the rule deletes too.",
        seeds: &[8],
    },
    // Lagging standbys
    KnownFailure {
        rule: "every cell of the grid matches its node's log",
        cause: "After a forced promotion under Redis, the old master's write is drawn as committed.",
        seeds: &[500_009],
    },
    KnownFailure {
        rule: "without a fault and below capacity, every request is served",
        cause: "Commits wait for an applier that is slower than the load, which the rule's capacity leaves out.",
        seeds: &[500_010],
    },
    KnownFailure {
        rule: "the RTO bracket reaches from the crash to the new master's first writes",
        cause: "Commits wait for a delayed standby, so the first one ends long after the bracket.",
        seeds: &[500_155],
    },
];
