//! Steps: how long they take, and when their effects are released.

use ha_lab_sim::{Event, Fault, Status};

use crate::received;
use crate::scripted::{A, B, C, Harness, MS, Note, Op};

#[test]
fn simultaneous_events_run_in_fifo_order() {
    let mut harness = Harness::new(1, 3, 1, 1);
    harness.command(A, Op::Datagram { to: C, number: 1 }).command(B, Op::Datagram { to: C, number: 2 });
    harness.command(A, Op::Datagram { to: C, number: 3 }).until(10);
    assert_eq!(harness.received(C), [1, 2, 3]);
}

#[test]
fn the_effects_of_a_step_are_applied_when_it_ends() {
    let mut harness = Harness::new(1, 2, 1, 1);
    harness.slow_command(A, Op::Datagram { to: B, number: 7 }, 10 * MS).until(10);
    assert_eq!(harness.received(B).len(), 0);
    assert!(harness.trace.iter().any(|(at, e)| matches!(e, Event::Sent { .. }) && at.us() == 10 * MS));
    harness.until(11);
    assert_eq!(harness.when(B, received(A, 7)), Some(11 * MS));
}

#[test]
fn a_slow_machine_takes_longer_for_the_same_step() {
    let mut harness = Harness::new(1, 2, 1, 1);
    harness.fault(Fault::Slow(A, 3_000)).slow_command(A, Op::Datagram { to: B, number: 7 }, 10 * MS).until(100);
    assert_eq!(harness.when(B, received(A, 7)), Some(31 * MS));
}

#[test]
fn a_freeze_during_a_step_delays_its_effects_until_the_thaw() {
    let mut harness = Harness::new(1, 2, 1, 1);
    harness.slow_command(A, Op::Datagram { to: B, number: 7 }, 10 * MS).until(5).fault(Fault::Freeze(A)).until(500);
    assert_eq!(harness.received(B).len(), 0);
    harness.fault(Fault::Thaw(A)).until(600);
    assert_eq!(harness.when(B, received(A, 7)), Some(501 * MS), "decided at 0 ms, on the wire at 500 ms");
}

#[test]
fn a_short_freeze_does_not_shorten_the_step() {
    let mut harness = Harness::new(1, 2, 1, 1);
    harness.slow_command(A, Op::Datagram { to: B, number: 7 }, 10 * MS).until(2).fault(Fault::Freeze(A));
    harness.until(4).fault(Fault::Thaw(A)).until(100);
    assert_eq!(harness.when(B, received(A, 7)), Some(11 * MS));
}

#[test]
fn a_thawed_machine_processes_its_queued_inputs() {
    let mut harness = Harness::new(1, 2, 1, 1);
    harness.command(B, Op::Timer { id: 1, lo: 10_000, hi: 10_000 }).fault(Fault::Freeze(B));
    harness.command(A, Op::Datagram { to: B, number: 7 }).until(300).fault(Fault::Thaw(B)).until(301);
    let note: Vec<Note> = harness.notes(B).into_iter().map(|(_, note)| note).collect();
    assert_eq!(note[1..], [received(A, 7), Note::Fired { id: 1, local_us: 300 * MS }]);
}

#[test]
fn steps_that_a_crash_interrupts_have_no_effect() {
    let mut harness = Harness::new(1, 2, 1, 1);
    harness.slow_command(A, Op::Datagram { to: B, number: 7 }, 10 * MS).until(5).fault(Fault::ProcessCrash(A));
    harness.fault(Fault::Restart(A)).until(1_000);
    assert_eq!(harness.received(B).len(), 0);
    assert_eq!(harness.world.machine(A).status(), Status::Up);
}

#[test]
fn a_step_that_powers_off_its_own_machine_has_no_other_effect() {
    let mut harness = Harness::new(1, 2, 1, 1);
    harness.command(A, Op::PowerOff { target: A }).until(10);
    assert_eq!(harness.notes(A), []);
    assert_eq!(harness.world.machine(A).status(), Status::Down);
}
