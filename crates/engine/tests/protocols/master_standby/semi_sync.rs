//! The quorum rule of semi-synchronous replication.

use ha_lab_engine::scenario::{Action, ReplicationMode, Scenario, Setup, Target};
use ha_lab_test_support::sampling::{sample_or, times};

use super::schedules::{Cell, Decider, EVERYTHING, Fence, Route, Writes, observe, report, with_random_faults};

/// Whether acknowledging standbys + standby logs read at promotion > standbys, for the majority that reads the fewest
/// logs.
fn quorums_intersect(standbys: u8, acknowledging: u8) -> bool {
    let data = standbys + 1;
    let witness = u8::from(data.is_multiple_of(2));
    let majority = u8::midpoint(data, witness) + 1;
    // The master's own copy and vote count on both sides.
    acknowledging + 1 + (majority - witness) > data
}

fn with_acknowledging(standbys: u8, acknowledging: u8, seed: u64) -> Scenario {
    let cell = Cell { writes: Writes::TooFew, decider: Decider::Majority, fence: Fence::Epochs, route: Route::Direct };
    let mut scenario = with_random_faults(cell, seed, EVERYTHING);
    let Setup::MasterStandby(system) = &mut scenario.system else { unreachable!() };
    system.standbys = standbys;
    system.replication.mode = ReplicationMode::SemiSync { standbys: acknowledging };
    // Drop the actions on nodes that this system doesn't have.
    let exists = |target: &Target| !matches!(target, Target::Node(node) if *node > standbys);
    scenario.faults.scheduled.retain_mut(|scheduled| match &mut scheduled.action {
        Action::Partition { groups } => {
            for group in groups.iter_mut() {
                group.retain(exists);
            }
            groups.retain(|group| !group.is_empty());
            groups.len() > 1
        }
        Action::Cut { from, to, .. } | Action::Mend { from, to, .. } => exists(from) && exists(to),
        Action::Loss { between, .. } | Action::Delay { between, .. } => exists(&between.0) && exists(&between.1),
        Action::ProcessCrash { on }
        | Action::MachineCrash { on }
        | Action::PowerLoss { on }
        | Action::Restart { on }
        | Action::Freeze { on }
        | Action::Thaw { on }
        | Action::SlowDisk { on, .. }
        | Action::DiskFull { on, .. }
        | Action::ClockRate { on, .. } => exists(on),
        _ => true,
    });
    scenario
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn writes_are_lost_exactly_when_the_quorums_do_not_intersect() {
    for standbys in 1..=4 {
        for acknowledging in 1..=standbys {
            let loses = |scenario: &Scenario| !observe(scenario).lost().is_empty();
            let seeds = if quorums_intersect(standbys, acknowledging) { times(sample_or(15, 60)) } else { 3_000 };
            let found = (0..seeds).map(|seed| with_acknowledging(standbys, acknowledging, seed)).find(|s| loses(s));
            match (quorums_intersect(standbys, acknowledging), found) {
                (true, Some(scenario)) => {
                    report(
                        &format!("{acknowledging} of {standbys}: a write is lost although the quorums intersect"),
                        &scenario,
                        &loses,
                    );
                }
                (false, None) => panic!("{acknowledging} of {standbys}: no schedule with a loss was found"),
                _ => {}
            }
        }
    }
}
