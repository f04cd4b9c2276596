//! Machines that freeze and resume.

use ha_lab_engine::scenario::{
    Action, Distribution, Durability, Fencing, Lease, Recurring, ReplicationMode, Router, Run, Scheduled, Target,
};
use ha_lab_sim::{Event, SimTime, Status};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::note::{Note, Stale, StepDown};

use super::fixture::{A, B, Observed, builder};
use super::schedules::{MS, Route, S};

#[test]
fn a_frozen_master_wakes_up_and_is_fenced() {
    let frozen =
        builder().at(2_000, Action::Freeze { on: Target::Node(0) }).at(5_000, Action::Thaw { on: Target::Node(0) });
    let observed = frozen.run(8_000);
    assert_eq!(observed.promotions().len(), 2);
    let refused =
        |note: &Note| matches!(note, Note::StaleRefused { from: A, what: Stale::Append | Stale::Heartbeat, .. });
    assert!(observed.first(|_, note| refused(note)).is_some_and(|at| at >= 5_000 * MS));
    let stepped =
        observed.first(|m, note| m == A && matches!(note, Note::SteppedDown { why: StepDown::NewerEpoch, .. }));
    assert!(stepped.is_some_and(|at| at < 5_300 * MS));
    assert!(observed.record.lost().is_empty() && observed.record.conflicts().is_empty());
}

#[test]
fn restarting_a_frozen_machine_reboots_it() {
    let frozen = |restart| builder().at(2_000, Action::Freeze { on: Target::Node(1) }).at(3_000, restart).run(6_000);
    let observed = frozen(Action::Restart { on: Target::Node(1) });
    let status = |(_, event): &(u64, Event<Ha>)| match *event {
        Event::Machine { machine: B, status, .. } => Some(status),
        _ => None,
    };
    let statuses: Vec<Status> = observed.events.iter().filter_map(status).collect();
    assert!(statuses.starts_with(&[Status::Up, Status::Frozen, Status::Down, Status::Booting]), "{statuses:?}");
    assert_eq!((statuses.last(), observed.role(B)), (Some(&Status::Up), Some(Role::Standby)));
    let caught_up = observed.notes.iter().filter(|(_, m, note)| *m == B && matches!(note, Note::CaughtUp { .. }));
    let copied = observed.count(|m, note| m == B && matches!(note, Note::Copied { .. }));
    assert_eq!((caught_up.count(), copied), (2, 0), "the node resumes from its disk without a resync");
    assert!(
        frozen(Action::Restart { on: Target::Node(2) }).run.skipped().len() == 1,
        "restarting a running machine is skipped"
    );
}

#[test]
fn a_late_automatic_restart_does_not_reboot_a_frozen_machine() {
    // The crashed process is due to restart after a second. By then it has been restarted by hand, and its machine is
    // frozen.
    let mut builder = builder();
    builder.0.faults.recurring = vec![Recurring {
        action: Action::ProcessCrash { on: Target::Node(1) },
        mttf_us: 2 * S,
        mttr_us: S,
        distribution: Distribution::Fixed,
    }];
    let builder =
        builder.at(2_100, Action::Restart { on: Target::Node(1) }).at(2_800, Action::Freeze { on: Target::Node(1) });
    let observed = builder.run(3_500);
    assert_eq!(observed.run.world().machine(B).status(), Status::Frozen);
}

/// Freezes the master in the middle of a write that it checked under a valid lease, and thaws it long after the lease
/// has expired.
fn write_in_mid_step(route: Route) -> Observed {
    let lease = Lease { length_us: 300 * MS, drift_ppm: 1_000 };
    let mut builder = builder().with(|system| {
        system.replication.mode = ReplicationMode::Async;
        system.replication.durability = Durability::Received;
        system.fencing = Fencing { stonith: None, lease: Some(lease), epochs: true };
        system.write_us = 20 * MS;
    });
    builder.0.clients.timeout_us = 5 * S;
    (builder.0.clients.mean_gap_us, builder.0.clients.read_permille, builder.0.clients.probe_us) =
        (Some(300 * MS), 0, None);
    if route == Route::Direct {
        builder = builder.router(Router::Vip);
    }
    // Find a time at which the master is in the middle of a step.
    let mut run = Run::new(&builder.0, builder.0.seed);
    run.start(&mut ());
    run.run_until(SimTime::from_us(2 * S), &mut ());
    let in_a_write = |run: &Run| {
        let mut later = run.clone();
        later.run_until(run.now().after(15 * MS), &mut ());
        [run, &later].iter().all(|run| run.world().machine(A).is_in_step())
    };
    while !in_a_write(&run) {
        run.advance(&mut ());
    }
    let now_us = run.now().us() + 5 * MS;
    builder.0.faults.scheduled.push(Scheduled::at(now_us, Action::Freeze { on: Target::Node(0) }));
    let builder = builder.at(4_000, Action::Thaw { on: Target::Node(0) });
    builder.run(8_000)
}

#[test]
fn a_write_that_leaves_after_the_lease_ran_out_is_stopped_by_its_epoch() {
    let observed = write_in_mid_step(Route::Proxy);
    assert_eq!(observed.promotions().len(), 2);
    let late = |note: &Note| matches!(note, Note::Acknowledged { pos, .. } if pos.epoch == 1);
    let late = observed.notes.iter().find(|(at, _, note)| *at >= 4_000 * MS && late(note)).map(|(at, ..)| *at);
    assert_eq!(late, Some(4_000 * MS), "the write is acknowledged when the master resumes");
    let refused = |note: &Note| matches!(note, Note::StaleRefused { from: A, what: Stale::Response, .. });
    assert!(observed.first(|_, note| refused(note)).is_some(), "the proxy rejects the stale response");
    assert!(observed.record.conflicts().is_empty());
}

#[test]
fn without_a_proxy_the_late_write_is_acknowledged_and_lost() {
    let observed = write_in_mid_step(Route::Direct);
    assert_eq!(observed.record.conflicts().len(), 1, "a superseded master acknowledged the write");
    assert_eq!(observed.record.lost().len(), 1);
}
