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
    against: u8,
    round: u32,
    /// Whether a check is outstanding.
    open: bool,
}

impl Default for Checks {
    /// A worker counts as healthy until checks say otherwise, as in HAProxy.
    fn default() -> Self {
        Self { up: true, against: 0, round: 0, open: false }
    }
}

impl Checks {
    /// Whether the worker is marked up.
    pub fn is_up(self) -> bool {
        self.up
    }

    /// Returns the number of consecutive checks that contradicted the current state.
    pub fn against(self) -> u8 {
        self.against
    }

    /// Starts the next check and returns its number.
    pub(super) fn ask(&mut self) -> u32 {
        self.round += 1;
        self.open = true;
        self.round
    }

    /// Records a reply. Returns false if it is late or a duplicate.
    pub(super) fn answered(&mut self, round: u32) -> bool {
        self.round == round && std::mem::take(&mut self.open)
    }

    /// Times out the outstanding check. Returns false if it was already answered.
    pub(super) fn missed(&mut self) -> bool {
        std::mem::take(&mut self.open)
    }

    /// Counts one check. Returns true if the worker's state changes.
    pub(super) fn judge(&mut self, well: bool, check: Check) -> bool {
        turns(&mut self.up, &mut self.against, well, check.fall, check.rise)
    }
}

/// Counts one check for or against a state. Returns true if enough consecutive checks have flipped it.
pub(in crate::ha) fn turns(state: &mut bool, against: &mut u8, says: bool, fall: u8, rise: u8) -> bool {
    *against = if says == *state { 0 } else { against.saturating_add(1) };
    let turns = *against >= if says { rise } else { fall }.max(1);
    if turns {
        (*state, *against) = (says, 0);
    }
    turns
}

/// A worker's outlier detection state, based on its responses.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Outlier {
    /// Consecutive failed requests.
    failures: u8,
    /// The number of ejections, reduced by one for each probation that the worker passes.
    ejections: u8,
    out: bool,
}

impl Outlier {
    /// Whether the worker is ejected.
    pub fn is_out(self) -> bool {
        self.out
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
    pub(in crate::ha) fn judge(&mut self, done: bool, has_room: bool, ejection: Ejection) -> Option<(u8, Micros)> {
        (self.count(done, ejection) && has_room).then(|| {
            let failures = self.failures;
            (failures, self.eject(ejection))
        })
    }

    /// Counts one request. Returns true if the worker has too many consecutive failures.
    fn count(&mut self, done: bool, ejection: Ejection) -> bool {
        self.failures = if done { 0 } else { self.failures.saturating_add(1) };
        !self.out && self.failures >= ejection.failures
    }

    /// Ejects the worker, and returns for how long.
    fn eject(&mut self, ejection: Ejection) -> Micros {
        self.out = true;
        self.failures = 0;
        self.ejections = (self.ejections + 1).min(EJECTIONS);
        self.pause_us(ejection)
    }

    /// Ends an ejection, or the probation after it. Returns true if the worker comes back now.
    pub(in crate::ha) fn time_is_up(&mut self) -> bool {
        if std::mem::take(&mut self.out) {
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
    fn three_bad_checks_in_a_row_take_a_worker_out_and_two_good_ones_in_again() {
        let mut checks = Checks::default();
        let turns = [false, false, true, false, false, false, true, false, true, true].map(|well| {
            checks.ask();
            checks.judge(well, CHECK)
        });
        let expected = [false, false, false, false, false, true, false, false, false, true];
        assert_eq!(turns, expected);
        assert!(checks.is_up());
    }

    #[test]
    fn a_late_answer_does_not_count() {
        let mut checks = Checks::default();
        let first = checks.ask();
        assert!(checks.missed());
        assert!(!checks.answered(first), "it was given up");
        let second = checks.ask();
        assert!(!checks.answered(first) && checks.answered(second) && !checks.answered(second));
    }

    #[test]
    fn each_ejection_lasts_longer_and_doing_well_is_forgiven() {
        let mut outlier = Outlier::default();
        for _ in 0..4 {
            assert!(!outlier.count(false, EJECTION));
        }
        assert!(outlier.count(false, EJECTION));
        assert_eq!(outlier.eject(EJECTION), 30);
        assert!(!outlier.count(false, EJECTION), "what was under way does not count twice");
        assert!(outlier.time_is_up());
        assert_eq!(outlier.eject(EJECTION), 60);
        assert!(outlier.time_is_up() && !outlier.time_is_up() && !outlier.time_is_up());
        assert_eq!(outlier.pause_us(EJECTION), 0, "forgiven");
    }

    #[test]
    fn a_tenth_of_a_small_pool_is_one() {
        assert_eq!([1, 3, 8, 10, 29].map(|workers| most_ejected(workers, EJECTION)), [1, 1, 1, 1, 2]);
    }
}
