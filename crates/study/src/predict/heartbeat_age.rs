//! The mean time since a leader's last message, at the time the leader fails.
//!
//! Followers' timeouts run from that message, so its age is subtracted from the detection time. A leader sends
//! heartbeats at a fixed interval, plus one message when a request is proposed and another when it is committed. At a
//! random time, the age exceeds `a` if none of these sources sent a message within `a`, and the mean is the integral of
//! that probability. With heartbeats alone, it is half the interval.

/// The sources of a leader's messages.
#[derive(Clone, Copy, Debug)]
pub(super) struct Words {
    /// The heartbeat interval.
    pub pace_us: f64,
    /// The probe interval, or infinity if there are no probes.
    pub canary_us: f64,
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
const NEVER: f64 = 40.0;

impl Words {
    /// Returns traffic that consists only of heartbeats.
    pub(super) fn paced(pace_us: f64) -> Self {
        let canary_us = f64::INFINITY;
        Self { pace_us, canary_us, write_rate: 0.0, read_rate: 0.0, commit_us: 0.0 }
    }

    /// Returns the mean age of the last message.
    pub(super) fn age_us(&self) -> f64 {
        // With frequent requests, longer gaps are negligible.
        let users = NEVER / (self.write_rate + self.read_rate);
        let longest = self.pace_us.min(self.canary_us).min(users);
        let step = longest / f64::from(STEPS);
        (0..STEPS).map(|index| self.silent_for((f64::from(index) + 0.5) * step) * step).sum()
    }

    /// Returns the probability that no message was sent for `us`.
    fn silent_for(&self, us: f64) -> f64 {
        let paced = (1.0 - us / self.pace_us).max(0.0);
        let canaries = if self.canary_us.is_finite() {
            let commit = self.commit_us % self.canary_us;
            ((commit - us).max(0.0) + (self.canary_us - commit - us).max(0.0)) / self.canary_us
        } else {
            1.0
        };
        let users = self.write_rate * (us + us.min(self.commit_us)) + self.read_rate * us;
        paced * canaries * libm::exp(-users)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn of_a_pace_half_has_passed() {
        assert!((Words::paced(1e6).age_us() - 5e5).abs() < 1.0);
    }

    #[test]
    fn a_commit_halfway_between_two_canaries_halves_it() {
        let words = Words { canary_us: 5e5, commit_us: 2.5e5, ..Words::paced(1e12) };
        assert!((words.age_us() / 1.25e5 - 1.0).abs() < 1e-3, "{}", words.age_us());
        // Two independent sources with the same interval give a third of it.
        let two = Words { canary_us: 5e5, ..Words::paced(5e5) };
        assert!((two.age_us() / (5e5 / 3.0) - 1.0).abs() < 1e-3, "{}", two.age_us());
    }

    #[test]
    fn users_who_write_all_the_time_leave_no_silence() {
        let words = Words { write_rate: 1e-5, ..Words::paced(1e8) };
        assert!((words.age_us() / 1e5 - 1.0).abs() < 0.01, "{}", words.age_us());
    }
}
