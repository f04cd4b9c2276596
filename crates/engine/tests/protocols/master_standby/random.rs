//! Safety and liveness under random fault schedules, for every architecture.

use ha_lab_engine::scenario::{Action, Scenario, Setup};
use ha_lab_test_support::sampling::{on_all_cores, sample_or, seeds};

use super::schedules::{Cell, Decider, EVERYTHING, HEALED_US, observe, report, with_random_faults};

/// Regression seeds. In 54,808, a master with a full disk shrinks the in-sync set to itself and crashes. The other
/// nodes have more of its log, but must not reject it for that, because they can't become master themselves.
const REGRESSION_SEEDS: [u64; 1] = [54_808];

/// In every architecture, no epoch begins twice, logs match, every success that a client sees was acknowledged by a
/// master, and every request ends in time. After the repair, there is a master and all clients are served.
///
/// Liveness is not checked where nodes decide alone and use STONITH: they may fence each other forever, or until none
/// is left (see [`super::stonith`]).
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_architecture_is_safe_and_live() {
    on_all_cores(seeds(sample_or(400, 2_000)), assert_safe_and_live);
}

#[test]
fn regression_seeds_pass() {
    REGRESSION_SEEDS.into_iter().for_each(assert_safe_and_live);
}

/// Uses orderly stops instead of crashes, and masters that don't wait for the nodes they have fenced.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_architecture_is_safe_and_live_with_orderly_stops() {
    on_all_cores(seeds(sample_or(100, 400)), |seed| {
        assert_safe_and_live_with(seed, |scenario| {
            for fault in &mut scenario.faults.scheduled {
                if let Action::ProcessCrash { on } | Action::MachineCrash { on } = fault.action {
                    fault.action = Action::Stop { on };
                }
            }
            if let Setup::MasterStandby(system) = &mut scenario.system
                && let Some(stonith) = &mut system.fencing.stonith
            {
                stonith.exclude_fenced = true;
            }
        });
    });
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_architecture_is_safe_and_live_with_added_nodes() {
    on_all_cores(seeds(sample_or(150, 1_000)), |seed| {
        assert_safe_and_live_with(seed, |scenario| crate::grow::add_nodes(scenario, HEALED_US));
    });
}

fn assert_safe_and_live(seed: u64) {
    assert_safe_and_live_with(seed, |_| {});
}

fn assert_safe_and_live_with(seed: u64, change: impl Fn(&mut Scenario)) {
    let cells = Cell::all();
    let cell = cells[(seed % cells.len() as u64) as usize];
    let heals = cell.decider != Decider::Alone || !cell.fence.stonith();
    let violations = |scenario: &Scenario| {
        let mut record = observe(scenario);
        if heals && record.violations.is_empty() {
            record.check_liveness(scenario);
        }
        record.violations
    };
    let mut scenario = with_random_faults(cell, seed, EVERYTHING);
    change(&mut scenario);
    let found = violations(&scenario);
    if !found.is_empty() {
        report(&format!("{cell:?}: {found:?}"), &scenario, &|scenario| !violations(scenario).is_empty());
    }
}
