//! A balancer's view of one worker's health: from active checks ([`Checks`]), and from responses ([`Outlier`]).
//!
//! The two are independent. A worker that passes shallow checks can fail every request (gray failure), and only active
//! checks can test a worker that gets no requests.

use ha_lab_sim::Micros;

use super::config::{Check, Ejection};
use crate::ha::limits::EJECTIONS;

/// Active checks of one worker.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Checks {
    up: bool,
    /// Consecutive checks that contradicted `up`.
    contrary_results: u8,
    round: u32,
    /// Whether a check is outstanding.
    outstanding: bool,
}

impl Default for Checks {
    /// A worker counts as healthy until checks say otherwise, as in HAProxy.
    fn default() -> Self {
        Self { up: true, contrary_results: 0, round: 0, outstanding: false }
    }
}

impl Checks {
    /// Whether the worker is marked up.
    pub fn is_up(self) -> bool {
        self.up
    }

    /// Returns the number of consecutive checks that contradicted the current state.
    pub fn against(self) -> u8 {
        self.contrary_results
    }

    /// Starts the next check and returns its number.
    pub(super) fn begin(&mut self) -> u32 {
        self.round += 1;
        self.outstanding = true;
        self.round
    }

    pub(super) fn awaits(self, round: u32) -> bool {
        self.round == round && self.outstanding
    }

    /// Records a reply. Returns false if it is late or a duplicate.
    pub(super) fn answered(&mut self, round: u32) -> bool {
        self.round == round && std::mem::take(&mut self.outstanding)
    }

    /// Times out the outstanding check. Returns false if it was already answered.
    pub(super) fn missed(&mut self) -> bool {
        std::mem::take(&mut self.outstanding)
    }

    /// Counts one check. Returns true if the worker's state changes.
    pub(super) fn record(&mut self, healthy: bool, check: Check) -> bool {
        crosses_threshold(&mut self.up, &mut self.contrary_results, healthy, check.fall, check.rise)
    }
}

/// Counts one check for or against a state. Returns true if enough consecutive checks have flipped it.
pub(in crate::ha) fn crosses_threshold(
    state: &mut bool,
    contrary_results: &mut u8,
    result: bool,
    fall: u8,
    rise: u8,
) -> bool {
    *contrary_results = if result == *state { 0 } else { contrary_results.saturating_add(1) };
    let changes = *contrary_results >= if result { rise } else { fall }.max(1);
    if changes {
        (*state, *contrary_results) = (result, 0);
    }
    changes
}

/// A worker's outlier detection state, based on its responses.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Outlier {
    /// Consecutive failed requests.
    failures: u8,
    /// The number of ejections, reduced by one for each probation that the worker passes.
    ejections: u8,
    ejected: bool,
}

impl Outlier {
    /// Whether the worker is ejected.
    pub fn is_out(self) -> bool {
        self.ejected
    }

    pub(super) fn set_out(&mut self, is_out: bool) {
        self.ejected = is_out;
    }

    /// Returns the number of recent ejections.
    pub fn ejections(self) -> u8 {
        self.ejections
    }

    /// Returns the number of consecutive failed requests.
    pub fn failures(self) -> u8 {
        self.failures
    }

    /// Counts one request, and ejects the worker after too many consecutive failures if `has_room`. Returns the number
    /// of failures and the ejection time in that case.
    pub(in crate::ha) fn record(
        &mut self,
        succeeded: bool,
        has_room: bool,
        ejection: Ejection,
    ) -> Option<(u8, Micros)> {
        (self.count(succeeded, ejection) && has_room).then(|| {
            let failures = self.failures;
            (failures, self.eject(ejection))
        })
    }

    /// Counts one request. Returns true if the worker has too many consecutive failures.
    fn count(&mut self, succeeded: bool, ejection: Ejection) -> bool {
        self.failures = if succeeded { 0 } else { self.failures.saturating_add(1) };
        !self.ejected && self.failures >= ejection.failures
    }

    /// Ejects the worker, and returns for how long.
    fn eject(&mut self, ejection: Ejection) -> Micros {
        self.ejected = true;
        self.failures = 0;
        self.ejections = (self.ejections + 1).min(EJECTIONS);
        self.pause_us(ejection)
    }

    /// Ends an ejection, or the probation after it. Returns true if the worker comes back now.
    pub(in crate::ha) fn period_ended(&mut self) -> bool {
        if std::mem::take(&mut self.ejected) {
            return true;
        }
        self.ejections = self.ejections.saturating_sub(1);
        false
    }

    /// Returns the length of the ejection, or of the probation after it. It is 0 once all probations are passed.
    pub(in crate::ha) fn pause_us(self, ejection: Ejection) -> Micros {
        ejection.base_us * u64::from(self.ejections)
    }
}

/// Returns how many workers of a pool may be ejected at once: the configured share, but at least one.
pub fn most_ejected(workers: usize, ejection: Ejection) -> usize {
    (workers * ejection.share_permille as usize / 1_000).max(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    const CHECK: Check = Check { interval_us: 1, timeout_us: 1, fall: 3, rise: 2, deep: false };
    const EJECTION: Ejection = Ejection { failures: 5, base_us: 30, share_permille: 100 };

    #[test]
    fn three_failed_checks_mark_a_worker_down_and_two_good_ones_mark_it_up() {
        let mut checks = Checks::default();
        let changes = [false, false, true, false, false, false, true, false, true, true].map(|healthy| {
            checks.begin();
            checks.record(healthy, CHECK)
        });
        let expected = [false, false, false, false, false, true, false, false, false, true];
        assert_eq!(changes, expected);
        assert!(checks.is_up());
    }

    #[test]
    fn a_late_answer_does_not_count() {
        let mut checks = Checks::default();
        let first = checks.begin();
        assert!(checks.missed());
        assert!(!checks.answered(first), "the check has timed out");
        let second = checks.begin();
        assert!(!checks.answered(first) && checks.answered(second) && !checks.answered(second));
    }

    #[test]
    fn ejections_get_longer_and_shorten_again_after_probation() {
        let mut outlier = Outlier::default();
        for _ in 0..4 {
            assert!(!outlier.count(false, EJECTION));
        }
        assert!(outlier.count(false, EJECTION));
        assert_eq!(outlier.eject(EJECTION), 30);
        assert!(!outlier.count(false, EJECTION), "requests in flight don't cause a second ejection");
        assert!(outlier.period_ended());
        assert_eq!(outlier.eject(EJECTION), 60);
        assert!(outlier.period_ended() && !outlier.period_ended() && !outlier.period_ended());
        assert_eq!(outlier.pause_us(EJECTION), 0, "all probations are passed");
    }

    #[test]
    fn a_small_pool_can_still_eject_one_worker() {
        assert_eq!([1, 3, 8, 10, 29].map(|workers| most_ejected(workers, EJECTION)), [1, 1, 1, 1, 2]);
    }
}
