//! Extends a random fault schedule with data nodes that are added while the faults happen.

use ha_lab_engine::scenario::{Action, Scenario, Scheduled, Target};
use ha_lab_sim::{Domain, Rng};

/// Adds up to two nodes at random times before `until_us`. Whenever the first node is repaired, they are too, because a fault that
/// is aimed at a role may hit them.
pub fn add_nodes(scenario: &mut Scenario, until_us: u64) {
    let config = scenario.config(scenario.seed);
    let initial = config.layout.data.len();
    for index in initial..config.max_nodes().min(initial + 2) {
        let on = Target::Node(index as u8);
        let repair = |scheduled: &Scheduled| {
            let action = match scheduled.action {
                Action::Restart { on: Target::Node(0) } => Action::Restart { on },
                Action::Thaw { on: Target::Node(0) } => Action::Thaw { on },
                Action::Join { on: Target::Node(0) } => Action::Join { on },
                Action::Ready { on: Target::Node(0) } => Action::Ready { on },
                Action::DiskFull { on: Target::Node(0), full: false } => Action::DiskFull { on, full: false },
                Action::SlowDisk { on: Target::Node(0), permille: 1_000 } => Action::SlowDisk { on, permille: 1_000 },
                _ => return None,
            };
            Some(Scheduled { action, ..*scheduled })
        };
        let repairs: Vec<_> = scenario.faults.scheduled.iter().filter_map(repair).collect();
        let at_us = Rng::keyed(scenario.seed, Domain::Schedule, index as u64, 1).below(until_us);
        scenario.faults.scheduled.push(Scheduled::at(at_us, Action::AddNode));
        scenario.faults.scheduled.extend(repairs);
    }
}
