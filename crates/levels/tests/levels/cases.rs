//! The cases inject all of their faults. `Trial::act` asserts that, so these tests need debug assertions.
#![cfg(debug_assertions)]

use ha_lab_levels::{Check, Trial};

use super::solution;

#[test]
#[should_panic(expected = "the case can't apply Thaw")]
fn a_fault_that_cannot_be_applied_fails_the_tests() {
    ha_lab_script::install();
    Trial::new(solution(8), 1).thaw(0);
}

#[test]
fn every_fault_of_every_case_can_be_applied() {
    let mut check = Check::with_seeds(1, solution(8)).unwrap();
    let report = check.advance(&mut || false).unwrap();
    let (finished, all) = check.progress();
    assert_eq!((report.failed_runs, finished), (0, all));
}
