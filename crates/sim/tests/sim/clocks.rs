//! Local clocks and the timers that run on them.

use ha_lab_sim::Fault;

use crate::scripted::{A, Aviary, Do, MS, Said};

#[test]
fn a_fast_clock_fires_early_and_a_slow_one_late() {
    for (ppb, expected) in [(250_000_000, 800 * MS), (0, 1_000 * MS), (-200_000_000, 1_250 * MS)] {
        let mut aviary = Aviary::new(1, 1, 1, 1);
        aviary.fault(Fault::ClockRate(A, ppb)).order(A, Do::Timer { id: 1, lo: 1_000_000, hi: 1_000_000 });
        aviary.until(5_000);
        assert_eq!(aviary.when(A, Said::Fired { id: 1, local_us: 1_000 * MS }), Some(expected), "{ppb} ppb");
    }
}

#[test]
fn a_change_of_rate_moves_the_timers_that_run() {
    let mut aviary = Aviary::new(1, 1, 1, 1);
    aviary.order(A, Do::Timer { id: 1, lo: 1_000_000, hi: 1_000_000 }).until(500);
    aviary.fault(Fault::ClockRate(A, 1_000_000_000)).until(5_000);
    assert_eq!(aviary.when(A, Said::Fired { id: 1, local_us: 1_000 * MS }), Some(750 * MS));
}

#[test]
fn a_jump_of_the_clock_moves_the_timers_that_run() {
    let jump = |by_ms: i64| {
        let mut aviary = Aviary::new(1, 1, 1, 1);
        aviary.order(A, Do::Timer { id: 1, lo: 1_000_000, hi: 1_000_000 }).until(500);
        aviary.fault(Fault::ClockJump(A, by_ms * 1_000)).until(5_000);
        let fired = |said: &Said| matches!(said, Said::Fired { .. });
        aviary.said(A).into_iter().filter(|(_, said)| fired(said)).map(|(at, _)| at).collect::<Vec<_>>()
    };
    assert_eq!(jump(200), [800 * MS]);
    assert_eq!(jump(-200), [1_200 * MS]);
    assert_eq!(jump(10_000), [500 * MS], "whoever jumps over a deadline meets it at once");
}

#[test]
fn a_timer_that_was_set_anew_or_forgotten_does_not_fire() {
    let mut aviary = Aviary::new(1, 1, 1, 1);
    aviary.order(A, Do::Timer { id: 1, lo: 10_000, hi: 10_000 }).order(A, Do::Timer { id: 2, lo: 10_000, hi: 10_000 });
    aviary.until(5).order(A, Do::Timer { id: 1, lo: 10_000, hi: 10_000 }).order(A, Do::Cancel { id: 2 }).until(100);
    let fired: Vec<_> = aviary.said(A).into_iter().filter(|(_, said)| matches!(said, Said::Fired { .. })).collect();
    assert_eq!(fired, [(15 * MS, Said::Fired { id: 1, local_us: 15 * MS })]);
}

#[test]
fn a_timer_that_ran_out_behind_a_step_which_sets_it_anew_does_not_fire() {
    // It runs out at 10 ms while the machine is busy; the step that ends at 12 ms sets it anew.
    let mut aviary = Aviary::new(1, 1, 1, 1);
    aviary.order(A, Do::Timer { id: 1, lo: 10_000, hi: 10_000 }).until(5);
    aviary.slow_order(A, Do::Timer { id: 1, lo: 50_000, hi: 50_000 }, 7 * MS).until(200);
    let fired: Vec<_> = aviary.said(A).into_iter().filter(|(_, said)| matches!(said, Said::Fired { .. })).collect();
    assert_eq!(fired, [(62 * MS, Said::Fired { id: 1, local_us: 62 * MS })]);
}

#[test]
fn timers_die_with_their_process() {
    let mut aviary = Aviary::new(1, 1, 1, 1);
    aviary.order(A, Do::Timer { id: 1, lo: 50_000, hi: 50_000 }).fault(Fault::ProcessCrash(A)).fault(Fault::Restart(A));
    aviary.until(1_000);
    assert!(aviary.said(A).iter().all(|(_, said)| !matches!(said, Said::Fired { .. })));
}

#[test]
fn a_timer_falls_anywhere_in_its_range() {
    let mut aviary = Aviary::new(4, 1, 1, 1);
    for round in 0..200_u64 {
        aviary.order(A, Do::Timer { id: 1, lo: 10_000, hi: 20_000 }).until((round + 1) * 100);
    }
    let fired = |(at, said): (u64, Said)| matches!(said, Said::Fired { .. }).then_some(at % (100 * MS));
    let waits: Vec<u64> = aviary.said(A).into_iter().filter_map(fired).collect();
    assert_eq!(waits.len(), 200);
    assert!(waits.iter().all(|wait| (10 * MS..=20 * MS).contains(wait)));
    assert!(waits.iter().any(|wait| *wait < 12 * MS) && waits.iter().any(|wait| *wait > 18 * MS));
}
