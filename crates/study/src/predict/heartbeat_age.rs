//! The mean time since a leader's last message, at the time the leader fails.
//!
//! Followers' timeouts run from that message, so its age is subtracted from the detection time. A leader sends
//! heartbeats at a fixed interval, plus one message when a request is proposed and another when it is committed. At a
//! random time, the age exceeds `a` if none of these sources sent a message within `a`, and the mean is the integral of
//! that probability. With heartbeats alone, it is half the interval.

/// The sources of a leader's messages.
#[derive(Clone, Copy, Debug)]
pub(super) struct LeaderTraffic {
    /// The heartbeat interval.
    pub heartbeat_us: f64,
    /// The probe interval, or infinity if there are no probes.
    pub probe_us: f64,
    /// Client writes per microsecond.
    pub write_rate: f64,
    /// Client reads per microsecond, if reads make the leader send a message.
    pub read_rate: f64,
    /// The time from a proposal to its commit message.
    pub commit_us: f64,
}

/// The number of integration steps.
const STEPS: u32 = 1_000;
/// The longest gap between requests to consider, in mean gaps. A longer one has probability e⁻⁴⁰.
const MAX_GAPS: f64 = 40.0;

impl LeaderTraffic {
    /// Returns traffic that consists only of heartbeats.
    pub(super) fn heartbeats_only(heartbeat_us: f64) -> Self {
        let probe_us = f64::INFINITY;
        Self { heartbeat_us, probe_us, write_rate: 0.0, read_rate: 0.0, commit_us: 0.0 }
    }

    /// Returns the mean age of the last message.
    pub(super) fn age_us(&self) -> f64 {
        // With frequent requests, longer gaps are negligible.
        let users = MAX_GAPS / (self.write_rate + self.read_rate);
        let longest = self.heartbeat_us.min(self.probe_us).min(users);
        let step = longest / f64::from(STEPS);
        (0..STEPS).map(|index| self.silence_probability((f64::from(index) + 0.5) * step) * step).sum()
    }

    /// Returns the probability that no message was sent for `us`.
    fn silence_probability(&self, us: f64) -> f64 {
        let heartbeats = (1.0 - us / self.heartbeat_us).max(0.0);
        let probes = if self.probe_us.is_finite() {
            let commit = self.commit_us % self.probe_us;
            ((commit - us).max(0.0) + (self.probe_us - commit - us).max(0.0)) / self.probe_us
        } else {
            1.0
        };
        let users = self.write_rate * (us + us.min(self.commit_us)) + self.read_rate * us;
        heartbeats * probes * libm::exp(-users)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn heartbeats_alone_give_half_the_interval() {
        assert!((LeaderTraffic::heartbeats_only(1e6).age_us() - 5e5).abs() < 1.0);
    }

    #[test]
    fn a_commit_halfway_between_two_probes_halves_the_age() {
        let traffic = LeaderTraffic { probe_us: 5e5, commit_us: 2.5e5, ..LeaderTraffic::heartbeats_only(1e12) };
        assert!((traffic.age_us() / 1.25e5 - 1.0).abs() < 1e-3, "{}", traffic.age_us());
        // Two independent sources with the same interval give a third of it.
        let two = LeaderTraffic { probe_us: 5e5, ..LeaderTraffic::heartbeats_only(5e5) };
        assert!((two.age_us() / (5e5 / 3.0) - 1.0).abs() < 1e-3, "{}", two.age_us());
    }

    #[test]
    fn frequent_writes_give_their_mean_gap() {
        let traffic = LeaderTraffic { write_rate: 1e-5, ..LeaderTraffic::heartbeats_only(1e8) };
        assert!((traffic.age_us() / 1e5 - 1.0).abs() < 0.01, "{}", traffic.age_us());
    }
}
