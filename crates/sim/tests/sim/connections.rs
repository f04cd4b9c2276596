//! Connections: in order, loss becomes delay, and who learns of the end.

use ha_lab_sim::{CloseReason, Domain, Event, Fault, Rng, SimTime, limits};

use crate::heard;
use crate::scripted::{A, Aviary, B, C, Do, MS, Said};

/// A and B with a connection that A has opened, at 100 ms.
pub fn connected(seed: u64) -> Aviary {
    let mut aviary = Aviary::new(seed, 3, 1, 1);
    aviary.order(A, Do::Stream { to: B, number: 0 }).until(100);
    assert!(aviary.world.believes_connected(A, B) && aviary.world.believes_connected(B, A));
    aviary
}

#[test]
fn a_process_crash_closes_its_connections_at_once() {
    let mut aviary = connected(1);
    aviary.fault(Fault::ProcessCrash(B)).until(200);
    assert_eq!(aviary.closed(A), [(101 * MS, CloseReason::Reset)]);
}

#[test]
fn a_machine_crash_is_silent() {
    let mut aviary = connected(1);
    aviary.fault(Fault::MachineCrash(B)).until(100_000);
    assert_eq!(aviary.closed(A), []);
    assert!(aviary.world.believes_connected(A, B), "it has no way to know");
}

#[test]
fn who_sends_into_silence_gives_up_after_the_timeout() {
    let mut aviary = connected(1);
    aviary.fault(Fault::MachineCrash(B)).order(A, Do::Stream { to: B, number: 1 }).until(100_000);
    // 1 ms to find nobody there, then five seconds of retransmissions.
    assert_eq!(aviary.closed(A), [(5_101 * MS, CloseReason::TimedOut)]);
    assert!(!aviary.world.believes_connected(A, B));
}

#[test]
fn a_call_into_silence_gives_up_after_the_timeout() {
    let mut aviary = Aviary::new(1, 2, 1, 1);
    aviary.fault(Fault::Cut(A, B)).order(A, Do::Stream { to: B, number: 1 }).until(100_000);
    assert_eq!(aviary.closed(A), [(5_000 * MS, CloseReason::TimedOut)]);
}

#[test]
fn a_call_that_takes_nearly_as_long_as_the_timeout_is_given_up_in_time() {
    let mut aviary = Aviary::new(1, 2, 4_000, 4_000);
    aviary.fault(Fault::MachineCrash(B)).order(A, Do::Stream { to: B, number: 1 }).until(60_000);
    assert_eq!(aviary.closed(A), [(5_000 * MS, CloseReason::TimedOut)]);
    // An answer that sets out in time and meets a cut when the time is up: the call ends then, and not in the past.
    let mut aviary = Aviary::new(1, 2, 3_000, 3_000);
    aviary.order(A, Do::Stream { to: B, number: 1 }).until(4_000).fault(Fault::Cut(B, A)).until(60_000);
    assert_eq!(aviary.closed(A), [(6_000 * MS, CloseReason::TimedOut)]);
}

#[test]
fn nobody_listening_refuses_a_call_at_once() {
    let mut aviary = Aviary::new(1, 2, 1, 1);
    aviary.fault(Fault::ProcessCrash(B)).order(A, Do::Stream { to: B, number: 1 }).until(1_000);
    assert_eq!(aviary.closed(A), [(2 * MS, CloseReason::Refused)]);
}

#[test]
fn what_was_sent_before_a_crash_still_arrives_and_before_the_news_of_it() {
    for fault in [Fault::ProcessCrash(A), Fault::MachineCrash(A)] {
        let mut aviary = connected(1);
        aviary.order(A, Do::Stream { to: B, number: 1 }).fault(fault).until(200);
        assert_eq!(aviary.heard(B), [0, 1], "{fault:?}");
        let closed = aviary.closed(B);
        assert_eq!(closed.len(), usize::from(fault == Fault::ProcessCrash(A)));
        assert!(closed.iter().all(|(at, _)| *at >= aviary.when(B, heard(A, 1)).expect("it was heard")));
    }
}

#[test]
fn a_connection_keeps_the_order_whatever_the_latency() {
    let mut aviary = Aviary::new(3, 2, 1, 50);
    for number in 0..200 {
        aviary.order(A, Do::Stream { to: B, number }).until(u64::from(number));
    }
    aviary.until(2_000);
    assert_eq!(aviary.heard(B), (0..200).collect::<Vec<_>>());
}

#[test]
fn on_a_connection_loss_becomes_delay() {
    let mut aviary = Aviary::new(3, 2, 1, 1);
    aviary.fault(Fault::Loss(A, B, 300_000)).order(A, Do::Streams { to: B, count: 100 }).until(60_000);
    assert_eq!(aviary.heard(B), (0..100).collect::<Vec<_>>());
    let last = aviary.when(B, heard(A, 99)).expect("it was heard");
    assert!(last >= limits::RETRANSMIT_FIRST_US, "a hundred segments, three in ten lost: {last} µs");
}

#[test]
fn a_link_that_no_longer_loses_anything_carries_at_the_next_retransmission() {
    let mut aviary = connected(1);
    aviary.fault(Fault::Loss(A, B, 1_000_000)).order(A, Do::Streams { to: B, count: 3 }).until(1_000);
    aviary.fault(Fault::Loss(A, B, 0)).until(4_000);
    // Lost at 100, 300 and 700 ms; how it fares at 1,500 ms is up to the link as it is then.
    assert_eq!(aviary.heard(B), [0, 0, 1, 2]);
    assert_eq!(aviary.when(B, heard(A, 2)), Some(1_501 * MS));
}

#[test]
fn whatever_a_link_does_a_connection_keeps_the_order_and_leaves_nothing_out() {
    for seed in 0..200 {
        let mut aviary = Aviary::new(seed, 2, 1, 1);
        let mut rng = Rng::keyed(seed, Domain::Step, 9, 0);
        for number in 0..400 {
            aviary.order(A, Do::Stream { to: B, number });
            match rng.between(0, 19) {
                0 => aviary.fault(Fault::Cut(A, B)),
                1 => aviary.fault(Fault::Cut(B, A)),
                2..=5 => aviary.fault(Fault::Mend(A, B)).fault(Fault::Mend(B, A)),
                6 => aviary.fault(Fault::Loss(A, B, 500_000)).fault(Fault::Loss(B, A, 300_000)),
                7..=9 => aviary.fault(Fault::Loss(A, B, 0)).fault(Fault::Loss(B, A, 0)),
                // More than the first pause: what was sent again competes with what is still under way.
                10 => aviary.fault(Fault::Delay(A, B, 5_000, 900_000)),
                _ => &mut aviary,
            };
            let pause = rng.between(0, 40);
            aviary.until(aviary.world.now().us() / MS + pause);
        }
        aviary.fault(Fault::Heal).until(100_000);
        let heard = aviary.heard(B);
        assert!(heard.is_sorted_by(|earlier, later| earlier < later), "seed {seed}: {heard:?}");
        if aviary.closed(A).is_empty() && aviary.closed(B).is_empty() {
            assert_eq!(heard.len(), 400, "seed {seed}");
        }
    }
}

#[test]
fn a_link_that_loses_everything_ends_its_connections_by_timeout() {
    let mut aviary = connected(1);
    aviary.fault(Fault::Loss(A, B, 1_000_000)).order(A, Do::Streams { to: B, count: 3 }).until(60_000);
    assert_eq!(aviary.closed(A), [(5_100 * MS, CloseReason::TimedOut)]);
    assert_eq!(aviary.heard(B), [0]);
    aviary.order(A, Do::Stream { to: B, number: 9 }).until(120_000);
    assert_eq!(aviary.closed(A)[1..], [(65_000 * MS, CloseReason::TimedOut)], "nor can a new one be opened");
}

#[test]
fn a_cut_connection_stalls_and_resumes_by_retransmission() {
    let mut aviary = connected(1);
    aviary.fault(Fault::Cut(A, B)).order(A, Do::Streams { to: B, count: 3 }).until(1_000);
    assert_eq!(aviary.heard(B), [0]);
    aviary.fault(Fault::Mend(A, B)).until(4_000);
    assert_eq!(aviary.heard(B), [0, 0, 1, 2]);
    // Retransmissions after 200, 600 and 1400 ms; the third finds the link mended.
    assert_eq!(aviary.when(B, heard(A, 2)), Some(1_501 * MS));
    assert_eq!(aviary.closed(A), []);
}

#[test]
fn a_segment_that_meets_the_cut_on_its_way_is_sent_again() {
    let mut aviary = Aviary::new(1, 2, 50, 50);
    aviary.order(A, Do::Stream { to: B, number: 0 }).until(1_000);
    aviary.order(A, Do::Stream { to: B, number: 1 }).until(1_020).fault(Fault::Cut(A, B)).until(1_100);
    aviary.fault(Fault::Mend(A, B)).until(3_000);
    assert_eq!(aviary.when(B, heard(A, 1)), Some(1_300 * MS), "lost at 1050, again at 1250, 50 ms on its way");
}

#[test]
fn a_segment_that_meets_the_cut_on_its_way_stays_before_those_that_were_sent_after_it() {
    let mut aviary = Aviary::new(1, 2, 10, 10);
    aviary.order(A, Do::Stream { to: B, number: 0 }).until(100).order(A, Do::Stream { to: B, number: 1 }).until(105);
    aviary.fault(Fault::Cut(A, B)).order(A, Do::Stream { to: B, number: 2 }).until(120);
    aviary.order(A, Do::Stream { to: B, number: 3 }).fault(Fault::Mend(A, B)).until(10_000);
    assert_eq!(aviary.heard(B), [0, 1, 2, 3]);
}

#[test]
fn when_a_segment_arrives_is_told_as_it_sets_out() {
    let mut aviary = connected(1);
    aviary.order(A, Do::Stream { to: B, number: 1 }).until(200).fault(Fault::Cut(A, B));
    aviary.order(A, Do::Stream { to: B, number: 2 }).until(300).fault(Fault::Mend(A, B)).until(1_000);
    let told: Vec<_> = aviary
        .trace
        .iter()
        .filter_map(|(at, event)| match event {
            Event::Sent { id, arrives, .. } | Event::Resent { id, arrives, .. } => Some((at.us(), *id, Some(*arrives))),
            Event::Held { id, .. } => Some((at.us(), *id, None)),
            _ => None,
        })
        .collect();
    let due = |at_ms| Some(SimTime::from_us(at_ms * MS));
    let never = Some(SimTime::NEVER);
    let expected = [
        (0, 0, never), // it waits for the handshake
        (0, 0, None),
        (2 * MS, 0, due(3)),
        (100 * MS, 1, due(101)), // told once
        (200 * MS, 2, never),    // it waits for the link
        (200 * MS, 2, None),
        (400 * MS, 2, due(401)),
    ];
    assert_eq!(told, expected);
}

#[test]
fn a_half_open_connection_is_reset_when_something_is_sent_on_it() {
    let mut aviary = connected(1);
    aviary.fault(Fault::MachineCrash(B)).fault(Fault::Restart(B)).until(1_000);
    assert!(aviary.world.believes_connected(A, B) && !aviary.world.believes_connected(B, A));
    aviary.order(A, Do::Stream { to: B, number: 1 }).until(2_000);
    assert_eq!(aviary.closed(A), [(1_002 * MS, CloseReason::Reset)]);
    aviary.order(A, Do::Stream { to: B, number: 2 }).until(3_000);
    assert_eq!(aviary.heard(B), [0, 2], "what was sent on the dead connection is lost, a new one works");
}

#[test]
fn who_was_replaced_while_it_was_down_learns_of_it_from_the_new_connection() {
    let mut aviary = connected(1);
    aviary.fault(Fault::MachineCrash(B)).fault(Fault::Restart(B)).until(1_000);
    aviary.order(B, Do::Stream { to: A, number: 5 }).until(2_000);
    assert_eq!(aviary.closed(A), [(1_001 * MS, CloseReason::Reset)]);
    assert_eq!(aviary.heard(A), [5]);
    aviary.order(A, Do::Stream { to: B, number: 6 }).until(3_000);
    assert_eq!(aviary.heard(B), [0, 6]);
}

#[test]
fn who_closes_a_connection_is_not_told_and_the_other_end_is() {
    let mut aviary = connected(1);
    aviary.order(A, Do::Stream { to: B, number: 1 }).order(A, Do::Close { to: B }).until(200);
    assert_eq!(aviary.closed(A), []);
    assert_eq!(aviary.closed(B), [(101 * MS, CloseReason::Reset)]);
    assert_eq!(aviary.heard(B), [0, 1], "what was sent before the close arrives before it");
}

#[test]
fn an_end_that_may_speak_is_heard_behind_the_handshake() {
    // The one who is called may speak at once, and latencies differ: its words must not overtake its answer.
    for seed in 0..100 {
        let mut aviary = Aviary::new(seed, 2, 1, 50);
        aviary.order(A, Do::Stream { to: B, number: 1 });
        while aviary.when(B, Said::Opened { peer: A }).is_none() {
            let next = aviary.world.next_at().expect("the call is under way").us();
            aviary.until_us(next);
        }
        aviary.order(B, Do::Stream { to: A, number: 2 }).until(1_000);
        assert_eq!((aviary.heard(A), aviary.heard(B)), (vec![2], vec![1]), "seed {seed}");
        assert_eq!(aviary.closed(A), [], "seed {seed}");
    }
}

#[test]
fn two_calls_that_cross_end_in_one_connection_and_nobody_waits_for_ever() {
    for seed in 0..100 {
        let mut aviary = Aviary::new(seed, 2, 1, 50);
        aviary.order(A, Do::Stream { to: B, number: 1 }).order(B, Do::Stream { to: A, number: 2 }).until(10_000);
        assert!(aviary.world.believes_connected(A, B) && aviary.world.believes_connected(B, A), "seed {seed}");
        // A's words were lost with its call, which B's replaced; A was told so.
        assert_eq!(aviary.heard(A), [2], "seed {seed}");
        assert_eq!(aviary.closed(A).len(), 1, "seed {seed}");
    }
}

#[test]
fn every_message_that_was_sent_arrives_when_it_was_due_or_is_lost_and_never_both() {
    for seed in 0..40 {
        let mut aviary = Aviary::new(seed, 3, 1, 40);
        let machines = [A, B, C];
        for step in 0..300_u32 {
            let at =
                |salt: u32, n: u32| (step.wrapping_mul(2_654_435_761).wrapping_add(salt * 97 + seed as u32) >> 7) % n;
            let (from, to) = (machines[at(1, 3) as usize], machines[((at(1, 3) + 1 + at(2, 2)) % 3) as usize]);
            match at(3, 16) {
                0 => aviary.fault(Fault::ProcessCrash(from)),
                1 => aviary.fault(Fault::MachineCrash(from)),
                2..=4 => aviary.fault(Fault::Restart(from)),
                5 => aviary.fault(Fault::Cut(from, to)),
                6 => aviary.fault(Fault::Heal),
                7 => aviary.fault(Fault::Loss(from, to, 200_000)),
                8 => aviary.order(from, Do::Close { to }),
                9 => aviary.fault(Fault::Freeze(from)),
                10 => aviary.fault(Fault::Thaw(from)),
                11 => aviary.order(from, Do::Datagram { to, number: step }),
                _ => aviary.order(from, Do::Stream { to, number: step }),
            };
            aviary.until(u64::from(step) * 30);
        }
        for machine in machines {
            aviary.fault(Fault::Thaw(machine)).fault(Fault::Restart(machine));
        }
        aviary.fault(Fault::Heal).fault(Fault::Loss(A, B, 0)).fault(Fault::Loss(B, C, 0)).fault(Fault::Loss(A, C, 0));
        aviary.until(200_000);
        let mut ends = std::collections::BTreeMap::new();
        let mut due = std::collections::BTreeMap::new();
        for (at, event) in &aviary.trace {
            match event {
                Event::Sent { id, arrives, .. } => {
                    assert!(ends.insert(*id, 0).is_none(), "seed {seed}: {id} sent twice");
                    due.insert(*id, *arrives);
                }
                Event::Held { id, .. } => {
                    due.insert(*id, SimTime::NEVER);
                }
                Event::Resent { id, arrives, .. } => {
                    assert_eq!(due.insert(*id, *arrives), Some(SimTime::NEVER), "seed {seed}: {id} was not held");
                }
                Event::Arrived { id, .. } | Event::Lost { id, .. } => {
                    *ends.get_mut(id).unwrap_or_else(|| panic!("seed {seed}: {id} was never sent")) += 1;
                    let came = matches!(event, Event::Arrived { .. });
                    assert!(!came || due[id] == *at, "seed {seed}: {id} comes at {at:?}, but was due at {:?}", due[id]);
                }
                _ => {}
            }
        }
        let odd: Vec<_> = ends.iter().filter(|(_, ends)| **ends != 1).collect();
        assert!(odd.is_empty(), "seed {seed}: {odd:?}");
    }
}
