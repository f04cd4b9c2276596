//! Failure detection: detection time and false alarms.

use super::Theory;
use super::quorum::up_to;
use crate::fields::{Fields, HasFields};
use crate::limits;
use crate::outputs::Outputs;

/// A node sends a heartbeat every period and is declared dead after a timeout without one. A crash is uniform within the period,
/// so detection takes timeout − U(0, period). Network delay is ignored.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct HeartbeatPush {
    /// The period, in seconds.
    pub heartbeat_seconds: f64,
    /// The timeout, in seconds; at least the period.
    pub timeout_seconds: f64,
}

impl HasFields for HeartbeatPush {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.seconds("heartbeat_seconds", &mut self.heartbeat_seconds);
        visitor.seconds("timeout_seconds", &mut self.timeout_seconds);
        visitor.not_above("heartbeat_seconds", self.heartbeat_seconds, "timeout_seconds", self.timeout_seconds);
    }
}

impl Theory for HeartbeatPush {
    fn outputs(&self) -> Outputs {
        Outputs::new()
            .number("min_seconds", self.timeout_seconds - self.heartbeat_seconds)
            .number("mean_seconds", self.timeout_seconds - self.heartbeat_seconds / 2.0)
            .number("max_seconds", self.timeout_seconds)
    }
}

/// A health checker probes every interval and declares the node dead after `fall` consecutive failures. Detection takes U(0,
/// interval) + (fall − 1)·interval + timeout.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Poll {
    /// Time from one probe to the next, in seconds.
    pub interval_seconds: f64,
    /// How long a probe waits for its answer, in seconds.
    pub probe_timeout_seconds: f64,
    /// Failures in a row.
    pub fall: u32,
}

impl HasFields for Poll {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.seconds("interval_seconds", &mut self.interval_seconds);
        visitor.seconds("probe_timeout_seconds", &mut self.probe_timeout_seconds);
        visitor.count("fall", &mut self.fall, (1, limits::MISSES));
    }
}

impl Theory for Poll {
    fn outputs(&self) -> Outputs {
        let after = |intervals: f64| intervals * self.interval_seconds + self.probe_timeout_seconds;
        let fall = f64::from(self.fall);
        Outputs::new()
            .number("min_seconds", after(fall - 1.0))
            .number("mean_seconds", after(fall - 0.5))
            .number("max_seconds", after(fall))
    }
}

/// The mean number of heartbeats until m in a row are lost, with independent losses (Feller, *An Introduction to Probability
/// Theory*, XIII.7): (p⁻ᵐ − 1) / (1 − p) = p⁻¹ + p⁻² + … + p⁻ᵐ.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct FalseAlarm {
    /// Chance that a heartbeat is lost.
    pub loss_probability: f64,
    /// Losses in a row that raise the alarm.
    pub misses: u32,
    /// The period, in seconds.
    pub heartbeat_seconds: f64,
}

impl HasFields for FalseAlarm {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.chance("loss_probability", &mut self.loss_probability);
        visitor.count("misses", &mut self.misses, (1, limits::MISSES));
        visitor.seconds("heartbeat_seconds", &mut self.heartbeat_seconds);
    }
}

impl Theory for FalseAlarm {
    fn outputs(&self) -> Outputs {
        let heartbeats = (0..self.misses).fold(0.0, |sum, _| (sum + 1.0) / self.loss_probability);
        Outputs::new().number("mean_heartbeats", heartbeats).number("mean_seconds", heartbeats * self.heartbeat_seconds)
    }
}

/// VRRP's `Master_Down_Interval` (RFC 5798 §6.1): three advertisement intervals plus a skew that favours higher priorities.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Vrrp {
    /// Time from one advertisement to the next, in seconds.
    pub advert_int_seconds: f64,
    /// Priority of the backup.
    pub priority: u32,
    /// The protocol version: 2 (RFC 3768, the default) or 3, whose skew grows with the interval.
    pub version: Option<u32>,
}

impl HasFields for Vrrp {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.seconds("advert_int_seconds", &mut self.advert_int_seconds);
        visitor.count("priority", &mut self.priority, (1, 255));
        visitor.optional_count("version", &mut self.version, (2, 3));
    }
}

impl Theory for Vrrp {
    fn outputs(&self) -> Outputs {
        let unit_s = if self.version == Some(3) { self.advert_int_seconds } else { 1.0 };
        let skew_s = f64::from(256 - self.priority) * unit_s / 256.0;
        Outputs::new().number("seconds", 3.0 * self.advert_int_seconds + skew_s)
    }
}

/// Split votes in Raft (Ongaro's dissertation, chapter 9). Assumes timeouts drawn from [1, 2] in units of their range, timers
/// reset together, a fixed one-way latency and no disk. The vote splits when enough servers time out within one latency of the
/// first that no candidate can win a majority.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RaftSplitVote {
    /// Voters of the cluster.
    pub n: u32,
    /// Voters that are up: at least a majority.
    pub available: u32,
    /// One-way latency, divided by the range from which timeouts are drawn.
    pub latency: f64,
}

impl RaftSplitVote {
    /// Returns the probability that the vote splits, and its complement.
    fn split(&self) -> (f64, f64) {
        let (s, l) = (self.available, self.latency);
        // This many simultaneous timeouts split the vote.
        let threshold = s - self.n / 2;
        let (mut split, mut won) = (0.0, 0.0);
        let mut binomial = 1.0;
        for simultaneous in 0..=s {
            let l_power = libm::pow(l, f64::from(simultaneous));
            let probability = binomial * l_power * libm::pow(1.0 - l, f64::from(s - simultaneous));
            *if simultaneous >= threshold { &mut split } else { &mut won } += probability;
            binomial = binomial * f64::from(s - simultaneous) / f64::from(simultaneous + 1);
        }
        (split, won)
    }
}

impl HasFields for RaftSplitVote {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.count("n", &mut self.n, (1, limits::NODES));
        visitor.count("available", &mut self.available, (self.n / 2 + 1, up_to(self.n).1));
        visitor.chance("one_way_latency_over_timeout_range", &mut self.latency);
    }
}

impl Theory for RaftSplitVote {
    fn outputs(&self) -> Outputs {
        let (split, won) = self.split();
        let first = 1.0 / f64::from(self.available + 1);
        Outputs::new()
            .number("split_vote_probability", split)
            .number("expected_first_timeout_in_range", first)
            .number("expected_election_time_in_range_units", (1.0 + first + self.latency) / won + self.latency - 0.25)
    }
}
