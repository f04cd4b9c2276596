//! Shared storage: there is nothing to replicate, and no second copy.

use ha_lab_engine::scenario::{Action, Decision, Durability, Fencing, ReplicationMode, Router, Run, Target};
use ha_lab_sim::{MachineId, SimTime};
use ha_lab_systems::ha::note::{Note, Stale};
use ha_lab_systems::measure::MetricsRecorder;

use super::fixture::{A, B, Builder, C, builder, crash};
use super::schedules::{Cell, Decider, EVERYTHING, Fence, MS, Route, S, Writes, observe, with_random_faults};

fn shared() -> Builder {
    builder().with(|system| system.replication.mode = ReplicationMode::SharedStorage)
}

/// Runs the scenario and returns its metrics.
fn record_metrics(builder: &Builder, until_ms: u64) -> MetricsRecorder {
    let mut run = Run::new(&builder.0, builder.0.seed);
    let mut recorder = MetricsRecorder::new(run.world().config());
    run.start(&mut recorder);
    run.run_until(SimTime::from_us(until_ms * MS), &mut recorder);
    recorder
}

#[test]
fn a_standby_holds_nothing_and_finds_everything_on_the_storage() {
    let observed = shared().at(3_000, crash(Target::Node(0))).run(8_000);
    let masters: Vec<_> = observed.promotions().into_iter().map(|(_, id)| id).collect();
    assert_eq!(masters, [A, B]);
    let (read, pos) = observed
        .notes
        .iter()
        .find_map(|(at, _, note)| if let Note::Mounted { pos } = note { Some((*at, *pos)) } else { None })
        .expect("the new master reads the storage");
    assert!(pos.epoch == 1 && pos.index > 30, "{pos:?} at {read}");
    let c = observed.run.world().machine(C).process().and_then(|process| process.data()).expect("C runs");
    assert_eq!(c.log_end().index, 0, "a standby holds no data");
    assert!(observed.record.lost().is_empty());
    assert!(observed.writes_done(5_000, 8_000) > 20, "writes succeed after the failover");
}

#[test]
fn the_storage_is_a_single_point_of_failure() {
    let builder = shared().at(3_000, crash(Target::Storage)).at(6_000, Action::Restart { on: Target::Storage });
    let observed = builder.run(9_000);
    assert_eq!(observed.promotions().len(), 1, "no failover");
    assert_eq!(observed.writes_done(3_100, 6_000), 0, "no write succeeds without the storage");
    assert!(observed.writes_done(7_500, 9_000) > 10, "writes resume when the storage is back");
    assert!(observed.record.lost().is_empty());
    let recorder = record_metrics(&builder, 9_000);
    let [outage] = recorder.outages() else { panic!("one outage, not {:?}", recorder.outages()) };
    assert_eq!(outage.fault_at, Some(SimTime::from_us(3_000 * MS)), "the storage fault caused the outage");
}

#[test]
fn a_new_master_waits_for_the_storage() {
    let builder = shared().at(3_000, crash(Target::Node(0))).at(3_000, crash(Target::Storage));
    let observed = builder.at(6_000, Action::Restart { on: Target::Storage }).run(9_000);
    let [(_, A), (promoted_at, B)] = observed.promotions()[..] else { panic!("{:?}", observed.promotions()) };
    assert!(promoted_at > 6_300 * MS, "the promotion waits for the storage: {promoted_at}");
    assert!(observed.record.lost().is_empty());
}

#[test]
fn a_slow_storage_makes_every_write_slow() {
    let slow = Action::SlowDisk { on: Target::Storage, permille: 300_000 };
    let observed = shared().at(3_000, slow).run(6_000);
    let (before, after) = (observed.writes_done(1_000, 3_000), observed.writes_done(4_000, 6_000));
    assert!(after > 0 && observed.promotions().len() == 1, "{before} and {after}");
    let waiting = |node: MachineId| {
        let process = observed.run.world().machine(node).process().expect("A runs");
        process.data().and_then(|node| node.as_master()).expect("A is master").waiting.len()
    };
    assert!(waiting(A) > 3, "writes pile up behind the disk");
}

#[test]
fn a_full_storage_blocks_writes_until_space_is_freed() {
    let full = |full| Action::DiskFull { on: Target::Storage, full };
    let observed = shared().at(3_000, full(true)).at(5_000, full(false)).run(8_000);
    assert_eq!(observed.writes_done(3_100, 5_000), 0);
    assert!(observed.writes_done(5_500, 8_000) > 20);
    assert_eq!(observed.promotions().len(), 1);
}

/// A freezes for a second, and is then cut off from the other nodes. All nodes reach the storage and some clients, and
/// standbys decide alone.
fn two_masters(epochs: bool) -> Builder {
    let builder = shared().with(|system| {
        system.decision = Decision::Alone { canvass_us: 50 * MS };
        system.fencing = Fencing { stonith: None, lease: None, epochs };
    });
    let mut builder = builder.router(Router::Vip);
    builder.0.clients.mean_gap_us = Some(20 * MS);
    let cut = |from, to| Action::Cut { from, to, both_ways: true };
    let (a, b, c) = (Target::Node(0), Target::Node(1), Target::Node(2));
    let builder = builder.at(3_000, cut(a, b)).at(3_000, cut(a, c)).at(3_000, cut(b, Target::ClientGroup(0)));
    let builder = builder.at(3_000, Action::Freeze { on: a }).at(4_000, Action::Thaw { on: a });
    builder.at(6_000, crash(a)).at(6_000, crash(b))
}

#[test]
fn without_fencing_two_masters_overwrite_each_other() {
    let builder = two_masters(false);
    let observed = builder.run(9_000);
    let overwrites =
        |by| observed.count(|_, note| matches!(note, Note::Overwritten { by: writer, .. } if *writer == by));
    assert!(overwrites(A) > 0, "A writes over what B has written");
    assert!(!observed.record.conflicts().is_empty(), "both masters acknowledged conflicting writes");
    let recorder = record_metrics(&builder, 9_000);
    let metrics = recorder.strict_metrics(SimTime::from_us(9_000 * MS));
    assert!(metrics.split_brains == 1 && metrics.writes.conflicting > 0, "{metrics:?}");
    assert!(recorder.failovers().last().expect("C takes over at last").lost > 0, "B's writes are lost");
}

#[test]
fn with_epochs_the_storage_accepts_only_one_master() {
    let builder = two_masters(true);
    let observed = builder.run(9_000);
    let refused = |note: &Note| matches!(note, Note::StaleRefused { from: A, what: Stale::Storage, .. });
    let reserved =
        observed.first(|_, note| matches!(note, Note::Reserved { node: B, .. })).expect("B reserves the storage");
    let refused = observed.first(|_, note| refused(note)).expect("A is refused");
    assert!((reserved..reserved + S).contains(&refused), "{reserved}, {refused}");
    assert!(observed.record.conflicts().is_empty() && observed.record.lost().is_empty());
    let metrics = record_metrics(&builder, 9_000).metrics(SimTime::from_us(9_000 * MS));
    assert_eq!((metrics.split_brains, metrics.writes.conflicting, metrics.writes.lost), (0, 0, 0), "{metrics:?}");
}

#[test]
fn a_master_without_the_storage_causes_no_split_brain() {
    let mut builder = two_masters(false);
    let cut = Action::Cut { from: Target::Node(0), to: Target::Storage, both_ways: true };
    builder = builder.at(3_000, cut);
    let metrics = record_metrics(&builder, 5_900).metrics(SimTime::from_us(5_900 * MS));
    assert_eq!((metrics.split_brains, metrics.writes.conflicting), (0, 0), "A can't acknowledge without the storage");
}

#[test]
fn a_write_cache_without_a_battery_loses_what_was_acknowledged() {
    let power = |durability| {
        let builder = shared().with(|system| system.replication.durability = durability);
        let slow = Action::SlowDisk { on: Target::Storage, permille: 200_000 };
        let builder = builder.at(2_000, slow).at(3_000, Action::PowerLoss { on: Target::Storage });
        builder.at(3_500, Action::Restart { on: Target::Storage }).at(5_000, crash(Target::Node(0))).run(9_000)
    };
    assert!(power(Durability::Synced).record.lost().is_empty(), "synced writes survive");
    assert!(!power(Durability::Received).record.lost().is_empty(), "cached writes are lost");
}

#[test]
fn a_switchover_reads_the_storage_and_failback_works_as_well() {
    let observed = shared().with(|system| system.failback_after_us = Some(S));
    let observed = observed.at(2_000, Action::Switchover { to: Some(Target::Node(2)) }).run(8_000);
    let masters: Vec<_> = observed.promotions().into_iter().map(|(_, id)| id).collect();
    assert_eq!(masters, [A, C, A]);
    assert!(observed.record.lost().is_empty());
}

/// Without epochs, a replaced master's late write can overwrite what its successor has just read. The storage must
/// still accept the successor's writes, although they can't be read back, or the successor would wait forever.
#[test]
fn a_new_master_is_not_blocked_by_overwritten_entries() {
    let (writes, decider) = (Writes::Shared, Decider::Alone);
    let cell = Cell { writes, decider, fence: Fence::Nothing, route: Route::Direct };
    let scenario = with_random_faults(cell, 3_772, EVERYTHING);
    let mut record = observe(&scenario);
    record.check_liveness(&scenario);
    assert_eq!(record.violations, Vec::<String>::new());
}
