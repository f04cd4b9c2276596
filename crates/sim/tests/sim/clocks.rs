//! Local clocks and the timers that run on them.

use ha_lab_sim::Fault;

use crate::scripted::{A, Harness, MS, Note, Op};

#[test]
fn a_fast_clock_fires_early_and_a_slow_one_late() {
    for (ppb, expected) in [(250_000_000, 800 * MS), (0, 1_000 * MS), (-200_000_000, 1_250 * MS)] {
        let mut harness = Harness::new(1, 1, 1, 1);
        harness.fault(Fault::ClockRate(A, ppb)).command(A, Op::Timer { id: 1, lo: 1_000_000, hi: 1_000_000 });
        harness.until(5_000);
        assert_eq!(harness.when(A, Note::Fired { id: 1, local_us: 1_000 * MS }), Some(expected), "{ppb} ppb");
    }
}

#[test]
fn a_change_of_rate_moves_pending_timers() {
    let mut harness = Harness::new(1, 1, 1, 1);
    harness.command(A, Op::Timer { id: 1, lo: 1_000_000, hi: 1_000_000 }).until(500);
    harness.fault(Fault::ClockRate(A, 1_000_000_000)).until(5_000);
    assert_eq!(harness.when(A, Note::Fired { id: 1, local_us: 1_000 * MS }), Some(750 * MS));
}

#[test]
fn a_clock_jump_moves_pending_timers() {
    let jump = |by_ms: i64| {
        let mut harness = Harness::new(1, 1, 1, 1);
        harness.command(A, Op::Timer { id: 1, lo: 1_000_000, hi: 1_000_000 }).until(500);
        harness.fault(Fault::ClockJump(A, by_ms * 1_000)).until(5_000);
        let fired = |note: &Note| matches!(note, Note::Fired { .. });
        harness.notes(A).into_iter().filter(|(_, note)| fired(note)).map(|(at, _)| at).collect::<Vec<_>>()
    };
    assert_eq!(jump(200), [800 * MS]);
    assert_eq!(jump(-200), [1_200 * MS]);
    assert_eq!(jump(10_000), [500 * MS], "a jump past the deadline fires the timer at once");
}

#[test]
fn a_timer_that_was_reset_or_cancelled_does_not_fire() {
    let mut harness = Harness::new(1, 1, 1, 1);
    harness
        .command(A, Op::Timer { id: 1, lo: 10_000, hi: 10_000 })
        .command(A, Op::Timer { id: 2, lo: 10_000, hi: 10_000 });
    harness
        .until(5)
        .command(A, Op::Timer { id: 1, lo: 10_000, hi: 10_000 })
        .command(A, Op::Cancel { id: 2 })
        .until(100);
    let fired: Vec<_> = harness.notes(A).into_iter().filter(|(_, note)| matches!(note, Note::Fired { .. })).collect();
    assert_eq!(fired, [(15 * MS, Note::Fired { id: 1, local_us: 15 * MS })]);
}

#[test]
fn a_timer_that_expires_during_the_step_that_resets_it_does_not_fire() {
    // The timer expires at 10 ms, during a step that resets it and ends at 12 ms.
    let mut harness = Harness::new(1, 1, 1, 1);
    harness.command(A, Op::Timer { id: 1, lo: 10_000, hi: 10_000 }).until(5);
    harness.slow_command(A, Op::Timer { id: 1, lo: 50_000, hi: 50_000 }, 7 * MS).until(200);
    let fired: Vec<_> = harness.notes(A).into_iter().filter(|(_, note)| matches!(note, Note::Fired { .. })).collect();
    assert_eq!(fired, [(62 * MS, Note::Fired { id: 1, local_us: 62 * MS })]);
}

#[test]
fn timers_die_with_their_process() {
    let mut harness = Harness::new(1, 1, 1, 1);
    harness
        .command(A, Op::Timer { id: 1, lo: 50_000, hi: 50_000 })
        .fault(Fault::ProcessCrash(A))
        .fault(Fault::Restart(A));
    harness.until(1_000);
    assert!(harness.notes(A).iter().all(|(_, note)| !matches!(note, Note::Fired { .. })));
}

#[test]
fn a_timer_falls_anywhere_in_its_range() {
    let mut harness = Harness::new(4, 1, 1, 1);
    for round in 0..200_u64 {
        harness.command(A, Op::Timer { id: 1, lo: 10_000, hi: 20_000 }).until((round + 1) * 100);
    }
    let fired = |(at, note): (u64, Note)| matches!(note, Note::Fired { .. }).then_some(at % (100 * MS));
    let waits: Vec<u64> = harness.notes(A).into_iter().filter_map(fired).collect();
    assert_eq!(waits.len(), 200);
    assert!(waits.iter().all(|wait| (10 * MS..=20 * MS).contains(wait)));
    assert!(waits.iter().any(|wait| *wait < 12 * MS) && waits.iter().any(|wait| *wait > 18 * MS));
}
