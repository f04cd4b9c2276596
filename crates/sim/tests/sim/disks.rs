//! What is safe on a disk, and what a crash takes.

use ha_lab_sim::{Event, Fault, MachineId, Status};

use crate::scripted::{A, Aviary, Do, MS, Parrots, Said};

fn durable(aviary: &Aviary, machine: MachineId) -> u32 {
    *aviary.world.machine(machine).disk().image()
}

#[test]
fn a_write_is_safe_when_its_sync_comes_back() {
    let mut aviary = Aviary::new(1, 1, 1, 1);
    aviary.order(A, Do::Persist { number: 5 }).until(1);
    assert_eq!((durable(&aviary, A), aviary.world.machine(A).disk().unsynced()), (0, 1));
    aviary.until(2);
    assert_eq!(durable(&aviary, A), 5);
    assert_eq!(aviary.when(A, Said::Synced { ticket: 1 }), Some(2 * MS));
}

#[test]
fn writes_that_wait_are_synced_together() {
    let mut aviary = Aviary::new(1, 1, 1, 1);
    aviary.order(A, Do::Persist { number: 1 }).until(1);
    aviary.order(A, Do::Persist { number: 2 }).order(A, Do::Persist { number: 3 }).until(10);
    let synced: Vec<_> = aviary.said(A).into_iter().filter(|(_, said)| matches!(said, Said::Synced { .. })).collect();
    assert_eq!(synced, [(2 * MS, Said::Synced { ticket: 1 }), (4 * MS, Said::Synced { ticket: 3 })]);
}

#[test]
fn a_power_loss_loses_unsynced_writes_and_a_process_crash_keeps_them() {
    // One write at the device, one in the queue behind it.
    let after = |fault: Fault<Parrots>| {
        let mut aviary = Aviary::new(1, 1, 1, 1);
        aviary.order(A, Do::Persist { number: 1 }).until(1).order(A, Do::Persist { number: 2 }).fault(fault);
        aviary.fault(Fault::Restart(A)).until(100);
        let lost = aviary.trace.iter().find_map(|(_, event)| match event {
            Event::Machine { status: Status::Down | Status::Crashed, lost_writes, .. } => Some(*lost_writes),
            _ => None,
        });
        (durable(&aviary, A), lost)
    };
    assert_eq!(after(Fault::ProcessCrash(A)), (2, Some(0)), "the operating system writes everything out");
    assert_eq!(after(Fault::MachineCrash(A)), (1, Some(1)), "the device finishes what it has");
    assert_eq!(after(Fault::PowerLoss(A)), (0, Some(2)), "nothing is left of either");
}

#[test]
fn a_wiped_disk_is_empty_and_its_machine_is_down() {
    let mut aviary = Aviary::new(1, 1, 1, 1);
    aviary.order(A, Do::Persist { number: 5 }).until(10).fault(Fault::WipeDisk(A)).until(20);
    assert_eq!((durable(&aviary, A), aviary.world.machine(A).status()), (0, Status::Down));
    aviary.fault(Fault::Restart(A)).until(100);
    assert_eq!((durable(&aviary, A), aviary.world.machine(A).status()), (0, Status::Up));
}

#[test]
fn on_a_full_disk_writes_fail() {
    let mut aviary = Aviary::new(1, 1, 1, 1);
    aviary.fault(Fault::DiskFull(A, true)).order(A, Do::Persist { number: 5 }).until(10);
    assert_eq!(aviary.when(A, Said::Failed { ticket: 1 }), Some(0));
    aviary.fault(Fault::DiskFull(A, false)).order(A, Do::Persist { number: 6 }).until(20);
    assert_eq!(aviary.when(A, Said::Synced { ticket: 2 }), Some(12 * MS));
    assert_eq!(durable(&aviary, A), 6);
}

#[test]
fn a_slow_disk_takes_longer() {
    let mut aviary = Aviary::new(1, 1, 1, 1);
    aviary.fault(Fault::SlowDisk(A, 5_000)).order(A, Do::Persist { number: 5 }).until(100);
    assert_eq!(aviary.when(A, Said::Synced { ticket: 1 }), Some(10 * MS));
}
