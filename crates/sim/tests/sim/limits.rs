//! Queue limits, and faults on machines that are down.

use ha_lab_sim::{CloseReason, Event, Fault, LinkSpec, Loss, MachineSpec, Status, limits};

use crate::connections::connected;
use crate::scripted::{A, B, Command, Harness, MS, Note, Op};

#[test]
fn a_full_inbox_drops_datagrams_and_reports_it() {
    let mut harness = Harness::new(1, 2, 1, 1);
    harness.fault(Fault::Freeze(B));
    let sent = limits::INBOX as u32 + 10;
    for number in 0..sent {
        harness.command(A, Op::Datagram { to: B, number });
    }
    harness.until(10);
    assert_eq!(harness.world.machine(B).waiting(), limits::INBOX);
    let overflows = harness.trace.iter().filter(|(_, e)| matches!(e, Event::Lost { why: Loss::Overflow, .. })).count();
    assert_eq!(overflows, 10);
}

#[test]
fn a_full_inbox_delays_a_connection_without_loss() {
    let mut harness = connected(1);
    harness.fault(Fault::Freeze(B));
    let sent = limits::INBOX as u32 + 10;
    harness.command(A, Op::Streams { to: B, count: sent }).until(1_000).fault(Fault::Thaw(B)).until(20_000);
    assert_eq!(harness.received(B)[1..], (0..sent).collect::<Vec<_>>());
}

#[test]
fn a_full_send_buffer_resets_both_ends() {
    let mut harness = connected(1);
    harness.fault(Fault::Cut(A, B)).command(A, Op::Streams { to: B, count: limits::LANE as u32 }).until(200);
    assert_eq!(harness.closed(A), []);
    harness.fault(Fault::Mend(A, B)).command(A, Op::Stream { to: B, number: 1 }).until(300);
    assert_eq!(harness.closed(A), [(200 * MS, CloseReason::Reset)]);
    assert_eq!(harness.closed(B), [(201 * MS, CloseReason::Reset)]);
    let lost = harness.trace.iter().filter(|(_, event)| matches!(event, Event::Lost { .. })).count();
    assert_eq!(lost, limits::LANE + 1);
}

#[test]
fn a_full_disk_queue_fails_writes() {
    let mut harness = Harness::new(1, 1, 1, 1);
    harness.fault(Fault::SlowDisk(A, 1_000_000));
    for number in 0..limits::DISK_QUEUE as u32 + 2 {
        harness.command(A, Op::Persist { number });
    }
    let failed: Vec<_> =
        harness.until(1).notes(A).into_iter().filter(|(_, s)| matches!(s, Note::Failed { .. })).collect();
    // The first write is at the device, so it doesn't occupy the queue.
    assert_eq!(failed, [(0, Note::Failed { ticket: limits::DISK_QUEUE as u64 + 2 })]);
}

#[test]
fn faults_without_an_effect_are_still_traced() {
    let mut harness = Harness::new(1, 2, 1, 1);
    harness.fault(Fault::MachineCrash(A)).until(10);
    let before = harness.trace.len();
    for fault in [
        Fault::ProcessCrash(A),
        Fault::MachineCrash(A),
        Fault::PowerLoss(A),
        Fault::Freeze(A),
        Fault::Thaw(A),
        Fault::Command(A, Command(Op::Nothing, 0)),
        Fault::Restart(B),
        Fault::Thaw(B),
    ] {
        harness.fault(fault);
    }
    assert_eq!(harness.trace.len(), before + 8);
    assert!(harness.trace[before..].iter().all(|(_, event)| matches!(event, Event::Fault { .. })));
    harness.command(B, Op::Datagram { to: A, number: 1 }).until(20);
    assert!(harness.trace.iter().any(|(_, event)| matches!(event, Event::Lost { why: Loss::Down, .. })));
    harness.fault(Fault::Restart(A)).until(100);
    assert_eq!(harness.world.machine(A).status(), Status::Up);
}

#[test]
fn a_machine_that_crashes_while_it_boots_has_to_be_started_again() {
    let mut harness = Harness::new(1, 1, 1, 1);
    harness.fault(Fault::MachineCrash(A)).fault(Fault::Restart(A)).until(5).fault(Fault::PowerLoss(A)).until(1_000);
    assert_eq!(harness.world.machine(A).status(), Status::Down);
    harness.fault(Fault::Restart(A)).until(2_000);
    assert_eq!(harness.world.machine(A).status(), Status::Up);
}

#[test]
fn a_machine_that_is_down_from_the_beginning_can_be_started() {
    let spec = MachineSpec { up: false, boot_us: 10 * MS, ..MachineSpec::default() };
    let mut harness = Harness::with(1, spec, 1, LinkSpec { latency_lo_us: MS, latency_hi_us: MS, loss_ppm: 0 });
    harness.until(100);
    assert_eq!(harness.world.machine(A).status(), Status::Down);
    harness.fault(Fault::Restart(A)).until(200);
    assert_eq!(harness.world.machine(A).status(), Status::Up);
}
