//! Limits, and what is done to the dead.

use ha_lab_sim::{CloseReason, Event, Fault, LinkSpec, Loss, MachineSpec, Status, limits};

use crate::connections::connected;
use crate::scripted::{A, Aviary, B, Do, MS, Order, Said};

#[test]
fn an_inbox_that_is_full_drops_datagrams_and_says_so() {
    let mut aviary = Aviary::new(1, 2, 1, 1);
    aviary.fault(Fault::Freeze(B));
    let sent = limits::INBOX as u32 + 10;
    for number in 0..sent {
        aviary.order(A, Do::Datagram { to: B, number });
    }
    aviary.until(10);
    assert_eq!(aviary.world.machine(B).waiting(), limits::INBOX);
    let overflows = aviary.trace.iter().filter(|(_, e)| matches!(e, Event::Lost { why: Loss::Overflow, .. })).count();
    assert_eq!(overflows, 10);
}

#[test]
fn an_inbox_that_is_full_holds_a_connection_up_and_loses_nothing_of_it() {
    let mut aviary = connected(1);
    aviary.fault(Fault::Freeze(B));
    let sent = limits::INBOX as u32 + 10;
    aviary.order(A, Do::Streams { to: B, count: sent }).until(1_000).fault(Fault::Thaw(B)).until(20_000);
    assert_eq!(aviary.heard(B)[1..], (0..sent).collect::<Vec<_>>());
}

#[test]
fn a_lane_that_is_full_breaks_its_connection_on_both_ends() {
    let mut aviary = connected(1);
    aviary.fault(Fault::Cut(A, B)).order(A, Do::Streams { to: B, count: limits::LANE as u32 }).until(200);
    assert_eq!(aviary.closed(A), []);
    aviary.fault(Fault::Mend(A, B)).order(A, Do::Stream { to: B, number: 1 }).until(300);
    assert_eq!(aviary.closed(A), [(200 * MS, CloseReason::Reset)]);
    assert_eq!(aviary.closed(B), [(201 * MS, CloseReason::Reset)]);
    let lost = aviary.trace.iter().filter(|(_, event)| matches!(event, Event::Lost { .. })).count();
    assert_eq!(lost, limits::LANE + 1);
}

#[test]
fn a_disk_queue_that_is_full_fails_writes() {
    let mut aviary = Aviary::new(1, 1, 1, 1);
    aviary.fault(Fault::SlowDisk(A, 1_000_000));
    for number in 0..limits::DISK_QUEUE as u32 + 2 {
        aviary.order(A, Do::Persist { number });
    }
    let failed: Vec<_> =
        aviary.until(1).said(A).into_iter().filter(|(_, s)| matches!(s, Said::Failed { .. })).collect();
    // The first is at the device, so one more than the queue holds fits.
    assert_eq!(failed, [(0, Said::Failed { ticket: limits::DISK_QUEUE as u64 + 2 })]);
}

#[test]
fn what_is_done_to_the_dead_changes_nothing_but_is_noted() {
    let mut aviary = Aviary::new(1, 2, 1, 1);
    aviary.fault(Fault::MachineCrash(A)).until(10);
    let before = aviary.trace.len();
    for fault in [
        Fault::ProcessCrash(A),
        Fault::MachineCrash(A),
        Fault::PowerLoss(A),
        Fault::Freeze(A),
        Fault::Thaw(A),
        Fault::Command(A, Order(Do::Nothing, 0)),
        Fault::Restart(B),
        Fault::Thaw(B),
    ] {
        aviary.fault(fault);
    }
    assert_eq!(aviary.trace.len(), before + 8);
    assert!(aviary.trace[before..].iter().all(|(_, event)| matches!(event, Event::Fault { .. })));
    aviary.order(B, Do::Datagram { to: A, number: 1 }).until(20);
    assert!(aviary.trace.iter().any(|(_, event)| matches!(event, Event::Lost { why: Loss::Down, .. })));
    aviary.fault(Fault::Restart(A)).until(100);
    assert_eq!(aviary.world.machine(A).status(), Status::Up);
}

#[test]
fn a_machine_that_crashes_while_it_boots_has_to_be_started_again() {
    let mut aviary = Aviary::new(1, 1, 1, 1);
    aviary.fault(Fault::MachineCrash(A)).fault(Fault::Restart(A)).until(5).fault(Fault::PowerLoss(A)).until(1_000);
    assert_eq!(aviary.world.machine(A).status(), Status::Down);
    aviary.fault(Fault::Restart(A)).until(2_000);
    assert_eq!(aviary.world.machine(A).status(), Status::Up);
}

#[test]
fn a_machine_that_is_down_from_the_beginning_can_be_started() {
    let spec = MachineSpec { up: false, boot_us: 10 * MS, ..MachineSpec::default() };
    let mut aviary = Aviary::with(1, spec, 1, LinkSpec { latency_lo_us: MS, latency_hi_us: MS, loss_ppm: 0 });
    aviary.until(100);
    assert_eq!(aviary.world.machine(A).status(), Status::Down);
    aviary.fault(Fault::Restart(A)).until(200);
    assert_eq!(aviary.world.machine(A).status(), Status::Up);
}
