//! A step, and when its effects leave.

use ha_lab_sim::{Event, Fault, Status};

use crate::heard;
use crate::scripted::{A, Aviary, B, C, Do, MS, Said};

#[test]
fn what_happens_in_the_same_microsecond_happens_first_in_first_out() {
    let mut aviary = Aviary::new(1, 3, 1, 1);
    aviary.order(A, Do::Datagram { to: C, number: 1 }).order(B, Do::Datagram { to: C, number: 2 });
    aviary.order(A, Do::Datagram { to: C, number: 3 }).until(10);
    assert_eq!(aviary.heard(C), [1, 2, 3]);
}

#[test]
fn the_effects_of_a_step_leave_at_its_end() {
    let mut aviary = Aviary::new(1, 2, 1, 1);
    aviary.slow_order(A, Do::Datagram { to: B, number: 7 }, 10 * MS).until(10);
    assert_eq!(aviary.heard(B).len(), 0);
    assert!(aviary.trace.iter().any(|(at, e)| matches!(e, Event::Sent { .. }) && at.us() == 10 * MS));
    aviary.until(11);
    assert_eq!(aviary.when(B, heard(A, 7)), Some(11 * MS));
}

#[test]
fn a_slow_machine_takes_longer_for_the_same_step() {
    let mut aviary = Aviary::new(1, 2, 1, 1);
    aviary.fault(Fault::Slow(A, 3_000)).slow_order(A, Do::Datagram { to: B, number: 7 }, 10 * MS).until(100);
    assert_eq!(aviary.when(B, heard(A, 7)), Some(31 * MS));
}

#[test]
fn a_freeze_in_mid_step_holds_the_effects_back_and_the_thaw_lets_them_go() {
    let mut aviary = Aviary::new(1, 2, 1, 1);
    aviary.slow_order(A, Do::Datagram { to: B, number: 7 }, 10 * MS).until(5).fault(Fault::Freeze(A)).until(500);
    assert_eq!(aviary.heard(B).len(), 0);
    aviary.fault(Fault::Thaw(A)).until(600);
    assert_eq!(aviary.when(B, heard(A, 7)), Some(501 * MS), "decided at 0 ms, on the wire at 500 ms");
}

#[test]
fn a_short_freeze_does_not_shorten_the_step() {
    let mut aviary = Aviary::new(1, 2, 1, 1);
    aviary.slow_order(A, Do::Datagram { to: B, number: 7 }, 10 * MS).until(2).fault(Fault::Freeze(A));
    aviary.until(4).fault(Fault::Thaw(A)).until(100);
    assert_eq!(aviary.when(B, heard(A, 7)), Some(11 * MS));
}

#[test]
fn a_frozen_machine_wakes_up_to_all_that_waits_for_it() {
    let mut aviary = Aviary::new(1, 2, 1, 1);
    aviary.order(B, Do::Timer { id: 1, lo: 10_000, hi: 10_000 }).fault(Fault::Freeze(B));
    aviary.order(A, Do::Datagram { to: B, number: 7 }).until(300).fault(Fault::Thaw(B)).until(301);
    let said: Vec<Said> = aviary.said(B).into_iter().map(|(_, said)| said).collect();
    assert_eq!(said[1..], [heard(A, 7), Said::Fired { id: 1, local_us: 300 * MS }]);
}

#[test]
fn steps_that_a_crash_interrupts_have_no_effect() {
    let mut aviary = Aviary::new(1, 2, 1, 1);
    aviary.slow_order(A, Do::Datagram { to: B, number: 7 }, 10 * MS).until(5).fault(Fault::ProcessCrash(A));
    aviary.fault(Fault::Restart(A)).until(1_000);
    assert_eq!(aviary.heard(B).len(), 0);
    assert_eq!(aviary.world.machine(A).status(), Status::Up);
}

#[test]
fn who_cuts_its_own_power_says_nothing_more() {
    let mut aviary = Aviary::new(1, 2, 1, 1);
    aviary.order(A, Do::PowerOff { target: A }).until(10);
    assert_eq!(aviary.said(A), []);
    assert_eq!(aviary.world.machine(A).status(), Status::Down);
}
