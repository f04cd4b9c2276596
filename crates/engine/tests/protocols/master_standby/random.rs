//! Properties over random fault schedules, for every architecture. `./dev prove` tries far more of them.

use ha_lab_engine::scenario::{Action, Scenario, Setup};
use ha_lab_test_support::sampling::{on_all_cores, seeds};

use super::schedules::{Cell, Decider, EVERYTHING, observe, report, stormy};

/// Found by long searches. 54,808: a master whose disk was full shrank the in-sync set to itself and died; the others had more
/// of its log than it, refused it for that, and could not be master themselves.
const FOUND: [u64; 1] = [54_808];

/// Whatever the architecture and whatever happens: no epoch begins twice, the same place in two logs holds the
/// same entry, nobody is told that something was done which no master said, and every request ends in time. And
/// when everything is healed and started again, there is a master before long, and everybody is served.
///
/// The last does not hold where nodes decide alone and can shoot: they may shoot each other for ever, or until none
/// is left (see the fence race and the fence loop in `lessons`).
#[test]
fn what_holds_in_every_architecture_and_what_was_broken_heals() {
    on_all_cores(seeds(2_000), holds);
}

#[test]
fn what_was_found_once_stays_mended() {
    FOUND.into_iter().for_each(holds);
}

/// The same with orderly stops in place of crashes, and masters that don't wait for the nodes they have fenced.
#[test]
fn the_same_holds_with_orderly_stops() {
    on_all_cores(seeds(400), |seed| {
        holds_after(seed, |scenario| {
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

fn holds(seed: u64) {
    holds_after(seed, |_| {});
}

fn holds_after(seed: u64, change: impl Fn(&mut Scenario)) {
    let cells = Cell::all();
    let cell = cells[(seed % cells.len() as u64) as usize];
    let heals = cell.decider != Decider::Alone || !cell.fence.stonith();
    let wrong = |scenario: &Scenario| {
        let mut record = observe(scenario);
        if heals && record.wrong.is_empty() {
            record.check_liveness(scenario);
        }
        record.wrong
    };
    let mut scenario = stormy(cell, seed, EVERYTHING);
    change(&mut scenario);
    let found = wrong(&scenario);
    if !found.is_empty() {
        report(&format!("{cell:?}: {found:?}"), &scenario, &|scenario| !wrong(scenario).is_empty());
    }
}
