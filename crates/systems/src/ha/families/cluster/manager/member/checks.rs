//! The election timeout of a hashicorp/raft follower (`raft.go`, `runFollower`).
//!
//! Heartbeats don't reset its timer. The timer fires every one to two heartbeat timeouts, and the follower campaigns if its last
//! contact is then older than one. Instead of simulating the checks that pass, the member computes the first one that would fail.

use ha_lab_sim::{Domain, LocalTime, MachineId, Micros, Rng};

/// The schedule of one follower's checks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Checks {
    /// The first check that fails unless there is another contact. In the past if the schedule has not begun.
    failing: LocalTime,
}

impl Checks {
    /// Records a contact, and returns the time until the first check that would fail.
    pub(super) fn contact(&mut self, now: LocalTime, timeout_us: Micros, (seed, me): (u64, MachineId)) -> Micros {
        if self.failing.since(now) < timeout_us {
            let passed = self.failing.max(now);
            let mut rng = Rng::keyed(seed, Domain::Tick, me.number().into(), passed.us());
            self.failing = passed.after(timeout_us + rng.below(timeout_us));
        }
        self.failing.since(now)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TIMEOUT_US: Micros = 1_000_000;

    /// At a random moment, the next of a series of checks U(1, 2) apart is E[X²] / 2E[X] = 7/9 away on average.
    #[test]
    fn a_follower_times_out_after_one_to_three_timeouts_and_16_ninths_on_average() {
        let mut checks = Checks::default();
        let rng_key = (7, MachineId::from_index(1));
        let contact = |beat: u64| checks.contact(LocalTime::from_us(beat * 50_000), TIMEOUT_US, rng_key);
        let waits: Vec<Micros> = (0..100_000).map(contact).collect();
        assert!(waits.iter().all(|us| (TIMEOUT_US..3 * TIMEOUT_US).contains(us)));
        let mean_us = waits.iter().sum::<Micros>() / 100_000;
        assert!(mean_us.abs_diff(16 * TIMEOUT_US / 9) < 15_000, "{mean_us}");
    }
}
