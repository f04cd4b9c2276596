//! Disks: when a write is durable, and what each kind of crash loses.

use ha_lab_sim::{Event, Fault, MachineId, Status};

use crate::scripted::{A, Harness, MS, Note, Op, Scripted};

fn durable(harness: &Harness, machine: MachineId) -> u32 {
    *harness.world.machine(machine).disk().image()
}

#[test]
fn a_write_is_durable_when_its_sync_completes() {
    let mut harness = Harness::new(1, 1, 1, 1);
    harness.command(A, Op::Persist { number: 5 }).until(1);
    assert_eq!((durable(&harness, A), harness.world.machine(A).disk().unsynced()), (0, 1));
    harness.until(2);
    assert_eq!(durable(&harness, A), 5);
    assert_eq!(harness.when(A, Note::Synced { ticket: 1 }), Some(2 * MS));
}

#[test]
fn queued_writes_are_synced_together() {
    let mut harness = Harness::new(1, 1, 1, 1);
    harness.command(A, Op::Persist { number: 1 }).until(1);
    harness.command(A, Op::Persist { number: 2 }).command(A, Op::Persist { number: 3 }).until(10);
    let synced: Vec<_> = harness.notes(A).into_iter().filter(|(_, note)| matches!(note, Note::Synced { .. })).collect();
    assert_eq!(synced, [(2 * MS, Note::Synced { ticket: 1 }), (4 * MS, Note::Synced { ticket: 3 })]);
}

#[test]
fn a_power_loss_loses_unsynced_writes_and_a_process_crash_keeps_them() {
    // One write at the device, one in the queue behind it.
    let after = |fault: Fault<Scripted>| {
        let mut harness = Harness::new(1, 1, 1, 1);
        harness.command(A, Op::Persist { number: 1 }).until(1).command(A, Op::Persist { number: 2 }).fault(fault);
        harness.fault(Fault::Restart(A)).until(100);
        let lost = harness.trace.iter().find_map(|(_, event)| match event {
            Event::Machine { status: Status::Down | Status::Crashed, lost_writes, .. } => Some(*lost_writes),
            _ => None,
        });
        (durable(&harness, A), lost)
    };
    assert_eq!(after(Fault::ProcessCrash(A)), (2, Some(0)), "the operating system writes everything out");
    assert_eq!(after(Fault::MachineCrash(A)), (1, Some(1)), "the sync in progress completes");
    assert_eq!(after(Fault::PowerLoss(A)), (0, Some(2)), "both writes are lost");
}

#[test]
fn a_wiped_disk_is_empty_and_its_machine_is_down() {
    let mut harness = Harness::new(1, 1, 1, 1);
    harness.command(A, Op::Persist { number: 5 }).until(10).fault(Fault::WipeDisk(A)).until(20);
    assert_eq!((durable(&harness, A), harness.world.machine(A).status()), (0, Status::Down));
    harness.fault(Fault::Restart(A)).until(100);
    assert_eq!((durable(&harness, A), harness.world.machine(A).status()), (0, Status::Up));
}

#[test]
fn on_a_full_disk_writes_fail() {
    let mut harness = Harness::new(1, 1, 1, 1);
    harness.fault(Fault::DiskFull(A, true)).command(A, Op::Persist { number: 5 }).until(10);
    assert_eq!(harness.when(A, Note::Failed { ticket: 1 }), Some(0));
    harness.fault(Fault::DiskFull(A, false)).command(A, Op::Persist { number: 6 }).until(20);
    assert_eq!(harness.when(A, Note::Synced { ticket: 2 }), Some(12 * MS));
    assert_eq!(durable(&harness, A), 6);
}

#[test]
fn a_slow_disk_takes_longer() {
    let mut harness = Harness::new(1, 1, 1, 1);
    harness.fault(Fault::SlowDisk(A, 5_000)).command(A, Op::Persist { number: 5 }).until(100);
    assert_eq!(harness.when(A, Note::Synced { ticket: 1 }), Some(10 * MS));
}
