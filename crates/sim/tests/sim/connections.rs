//! Connections: ordering, retransmission, and how each end learns of a close.

use ha_lab_sim::{CloseReason, Domain, Event, Fault, Rng, SimTime, limits};

use crate::received;
use crate::scripted::{A, B, C, Harness, MS, Note, Op};

/// A and B at 100 ms, with a connection that A has opened.
pub fn connected(seed: u64) -> Harness {
    let mut harness = Harness::new(seed, 3, 1, 1);
    harness.command(A, Op::Stream { to: B, number: 0 }).until(100);
    assert!(harness.world.believes_connected(A, B) && harness.world.believes_connected(B, A));
    harness
}

#[test]
fn a_process_crash_closes_its_connections_at_once() {
    let mut harness = connected(1);
    harness.fault(Fault::ProcessCrash(B)).until(200);
    assert_eq!(harness.closed(A), [(101 * MS, CloseReason::Reset)]);
}

#[test]
fn a_machine_crash_is_silent() {
    let mut harness = connected(1);
    harness.fault(Fault::MachineCrash(B)).until(100_000);
    assert_eq!(harness.closed(A), []);
    assert!(harness.world.believes_connected(A, B), "a silent crash sends no notification");
}

#[test]
fn sending_to_a_dead_machine_times_out() {
    let mut harness = connected(1);
    harness.fault(Fault::MachineCrash(B)).command(A, Op::Stream { to: B, number: 1 }).until(100_000);
    // 1 ms to reach the dead machine, then five seconds of retransmissions.
    assert_eq!(harness.closed(A), [(5_101 * MS, CloseReason::TimedOut)]);
    assert!(!harness.world.believes_connected(A, B));
}

#[test]
fn connecting_over_a_cut_link_times_out() {
    let mut harness = Harness::new(1, 2, 1, 1);
    harness.fault(Fault::Cut(A, B)).command(A, Op::Stream { to: B, number: 1 }).until(100_000);
    assert_eq!(harness.closed(A), [(5_000 * MS, CloseReason::TimedOut)]);
}

#[test]
fn a_slow_handshake_times_out_on_time() {
    let mut harness = Harness::new(1, 2, 4_000, 4_000);
    harness.fault(Fault::MachineCrash(B)).command(A, Op::Stream { to: B, number: 1 }).until(60_000);
    assert_eq!(harness.closed(A), [(5_000 * MS, CloseReason::TimedOut)]);
    // The reply leaves in time, but the link is cut while it is in flight, after the timeout. The attempt must end then, not in the past.
    let mut harness = Harness::new(1, 2, 3_000, 3_000);
    harness.command(A, Op::Stream { to: B, number: 1 }).until(4_000).fault(Fault::Cut(B, A)).until(60_000);
    assert_eq!(harness.closed(A), [(6_000 * MS, CloseReason::TimedOut)]);
}

#[test]
fn two_machines_that_connect_to_each_other_at_once_both_get_their_messages_through() {
    for seed in 0..50 {
        let mut harness = Harness::new(seed, 2, 5, 20);
        harness.command(A, Op::Streams { to: B, count: 3 }).until(seed % 5);
        harness.command(B, Op::Streams { to: A, count: 2 }).until(150);
        assert_eq!((harness.received(A), harness.received(B)), (vec![0, 1], vec![0, 1, 2]), "seed {seed}");
        harness.until(60_000);
        assert_eq!((harness.closed(A), harness.closed(B)), (vec![], vec![]), "seed {seed}");
    }
}

#[test]
fn two_machines_that_connect_over_a_cut_link_both_get_their_messages_through_when_it_heals() {
    let mut harness = Harness::new(1, 2, 1, 1);
    harness.fault(Fault::Cut(A, B)).fault(Fault::Cut(B, A)).command(A, Op::Stream { to: B, number: 1 }).until(500);
    harness.command(B, Op::Stream { to: A, number: 2 }).until(1_000).fault(Fault::Heal).until(60_000);
    assert_eq!((harness.received(A), harness.received(B)), (vec![2], vec![1]));
    assert_eq!((harness.closed(A), harness.closed(B)), (vec![], vec![]));
}

#[test]
fn a_simultaneous_open_times_out_if_the_other_machine_dies() {
    for (dead, alive) in [(A, B), (B, A)] {
        let mut harness = Harness::new(1, 2, 10, 10);
        harness.command(A, Op::Stream { to: B, number: 1 }).command(B, Op::Stream { to: A, number: 2 });
        harness.fault(Fault::MachineCrash(dead)).until(60_000);
        assert_eq!(harness.closed(alive), [(5_000 * MS, CloseReason::TimedOut)]);
    }
}

#[test]
fn connecting_to_a_dead_process_is_refused_at_once() {
    let mut harness = Harness::new(1, 2, 1, 1);
    harness.fault(Fault::ProcessCrash(B)).command(A, Op::Stream { to: B, number: 1 }).until(1_000);
    assert_eq!(harness.closed(A), [(2 * MS, CloseReason::Refused)]);
}

#[test]
fn a_handshake_whose_refusal_is_lost_is_repeated() {
    // The link is cut before the refusal is sent, or while it is under way.
    for cut_ms in [5, 15] {
        let mut harness = Harness::new(1, 2, 10, 10);
        harness.fault(Fault::ProcessCrash(B)).command(A, Op::Stream { to: B, number: 1 }).until(cut_ms);
        harness.fault(Fault::Cut(B, A)).until(60_000);
        assert!(matches!(harness.closed(A)[..], [(_, CloseReason::TimedOut)]), "{cut_ms}");
    }
}

#[test]
fn messages_sent_before_a_crash_arrive_before_the_reset() {
    for fault in [Fault::ProcessCrash(A), Fault::MachineCrash(A)] {
        let mut harness = connected(1);
        harness.command(A, Op::Stream { to: B, number: 1 }).fault(fault).until(200);
        assert_eq!(harness.received(B), [0, 1], "{fault:?}");
        let closed = harness.closed(B);
        assert_eq!(closed.len(), usize::from(fault == Fault::ProcessCrash(A)));
        assert!(closed.iter().all(|(at, _)| *at >= harness.when(B, received(A, 1)).expect("the message was received")));
    }
}

#[test]
fn a_connection_keeps_the_order_whatever_the_latency() {
    let mut harness = Harness::new(3, 2, 1, 50);
    for number in 0..200 {
        harness.command(A, Op::Stream { to: B, number }).until(u64::from(number));
    }
    harness.until(2_000);
    assert_eq!(harness.received(B), (0..200).collect::<Vec<_>>());
}

#[test]
fn on_a_connection_loss_becomes_delay() {
    let mut harness = Harness::new(3, 2, 1, 1);
    harness.fault(Fault::Loss(A, B, 300_000)).command(A, Op::Streams { to: B, count: 100 }).until(60_000);
    assert_eq!(harness.received(B), (0..100).collect::<Vec<_>>());
    let last = harness.when(B, received(A, 99)).expect("the message was received");
    assert!(last >= limits::RETRANSMIT_FIRST_US, "a hundred segments, three in ten lost: {last} µs");
}

#[test]
fn a_link_that_stops_losing_delivers_the_next_retransmission() {
    let mut harness = connected(1);
    harness.fault(Fault::Loss(A, B, 1_000_000)).command(A, Op::Streams { to: B, count: 3 }).until(1_000);
    harness.fault(Fault::Loss(A, B, 0)).until(4_000);
    // The segments are lost at 100, 300 and 700 ms. The retransmission at 1,500 ms sees the link's current state.
    assert_eq!(harness.received(B), [0, 0, 1, 2]);
    assert_eq!(harness.when(B, received(A, 2)), Some(1_501 * MS));
}

#[test]
fn a_connection_delivers_everything_in_order_under_random_link_faults() {
    for seed in 0..200 {
        let mut harness = Harness::new(seed, 2, 1, 1);
        let mut rng = Rng::keyed(seed, Domain::Step, 9, 0);
        for number in 0..400 {
            harness.command(A, Op::Stream { to: B, number });
            match rng.between(0, 19) {
                0 => harness.fault(Fault::Cut(A, B)),
                1 => harness.fault(Fault::Cut(B, A)),
                2..=5 => harness.fault(Fault::Mend(A, B)).fault(Fault::Mend(B, A)),
                6 => harness.fault(Fault::Loss(A, B, 500_000)).fault(Fault::Loss(B, A, 300_000)),
                7..=9 => harness.fault(Fault::Loss(A, B, 0)).fault(Fault::Loss(B, A, 0)),
                // Longer than the first retransmission timeout, so retransmissions race with segments in flight.
                10 => harness.fault(Fault::Delay(A, B, 5_000, 900_000)),
                _ => &mut harness,
            };
            let pause = rng.between(0, 40);
            harness.until(harness.world.now().us() / MS + pause);
        }
        harness.fault(Fault::Heal).until(100_000);
        let received = harness.received(B);
        assert!(received.is_sorted_by(|earlier, later| earlier < later), "seed {seed}: {received:?}");
        if harness.closed(A).is_empty() && harness.closed(B).is_empty() {
            assert_eq!(received.len(), 400, "seed {seed}");
        }
    }
}

#[test]
fn a_link_that_loses_everything_ends_its_connections_by_timeout() {
    let mut harness = connected(1);
    harness.fault(Fault::Loss(A, B, 1_000_000)).command(A, Op::Streams { to: B, count: 3 }).until(60_000);
    assert_eq!(harness.closed(A), [(5_100 * MS, CloseReason::TimedOut)]);
    assert_eq!(harness.received(B), [0]);
    harness.command(A, Op::Stream { to: B, number: 9 }).until(120_000);
    assert_eq!(harness.closed(A)[1..], [(65_000 * MS, CloseReason::TimedOut)], "a new connection times out too");
}

#[test]
fn a_cut_connection_stalls_and_resumes_by_retransmission() {
    let mut harness = connected(1);
    harness.fault(Fault::Cut(A, B)).command(A, Op::Streams { to: B, count: 3 }).until(1_000);
    assert_eq!(harness.received(B), [0]);
    harness.fault(Fault::Mend(A, B)).until(4_000);
    assert_eq!(harness.received(B), [0, 0, 1, 2]);
    // Retransmissions after 200, 600 and 1400 ms; the third finds the link restored.
    assert_eq!(harness.when(B, received(A, 2)), Some(1_501 * MS));
    assert_eq!(harness.closed(A), []);
}

#[test]
fn a_segment_in_flight_when_the_link_is_cut_is_retransmitted() {
    let mut harness = Harness::new(1, 2, 50, 50);
    harness.command(A, Op::Stream { to: B, number: 0 }).until(1_000);
    harness.command(A, Op::Stream { to: B, number: 1 }).until(1_020).fault(Fault::Cut(A, B)).until(1_100);
    harness.fault(Fault::Mend(A, B)).until(3_000);
    assert_eq!(harness.when(B, received(A, 1)), Some(1_300 * MS), "lost at 1050, resent at 1250, 50 ms in flight");
}

#[test]
fn a_retransmitted_segment_is_not_overtaken() {
    let mut harness = Harness::new(1, 2, 10, 10);
    harness
        .command(A, Op::Stream { to: B, number: 0 })
        .until(100)
        .command(A, Op::Stream { to: B, number: 1 })
        .until(105);
    harness.fault(Fault::Cut(A, B)).command(A, Op::Stream { to: B, number: 2 }).until(120);
    harness.command(A, Op::Stream { to: B, number: 3 }).fault(Fault::Mend(A, B)).until(10_000);
    assert_eq!(harness.received(B), [0, 1, 2, 3]);
}

#[test]
fn the_trace_gives_a_segments_arrival_time_when_it_is_sent() {
    let mut harness = connected(1);
    harness.command(A, Op::Stream { to: B, number: 1 }).until(200).fault(Fault::Cut(A, B));
    harness.command(A, Op::Stream { to: B, number: 2 }).until(300).fault(Fault::Mend(A, B)).until(1_000);
    let announced: Vec<_> = harness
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
        (0, 0, never), // held for the handshake
        (0, 0, None),
        (2 * MS, 0, due(3)),
        (100 * MS, 1, due(101)), // announced once
        (200 * MS, 2, never),    // held while the link is cut
        (200 * MS, 2, None),
        (400 * MS, 2, due(401)),
    ];
    assert_eq!(announced, expected);
}

#[test]
fn a_half_open_connection_is_reset_when_something_is_sent_on_it() {
    let mut harness = connected(1);
    harness.fault(Fault::MachineCrash(B)).fault(Fault::Restart(B)).until(1_000);
    assert!(harness.world.believes_connected(A, B) && !harness.world.believes_connected(B, A));
    harness.command(A, Op::Stream { to: B, number: 1 }).until(2_000);
    assert_eq!(harness.closed(A), [(1_002 * MS, CloseReason::Reset)]);
    harness.command(A, Op::Stream { to: B, number: 2 }).until(3_000);
    assert_eq!(harness.received(B), [0, 2], "what was sent on the dead connection is lost, a new one works");
}

#[test]
fn a_new_connection_from_a_restarted_peer_resets_the_old_one() {
    let mut harness = connected(1);
    harness.fault(Fault::MachineCrash(B)).fault(Fault::Restart(B)).until(1_000);
    harness.command(B, Op::Stream { to: A, number: 5 }).until(2_000);
    assert_eq!(harness.closed(A), [(1_001 * MS, CloseReason::Reset)]);
    assert_eq!(harness.received(A), [5]);
    harness.command(A, Op::Stream { to: B, number: 6 }).until(3_000);
    assert_eq!(harness.received(B), [0, 6]);
}

#[test]
fn only_the_peer_is_notified_of_a_close() {
    let mut harness = connected(1);
    harness.command(A, Op::Stream { to: B, number: 1 }).command(A, Op::Close { to: B }).until(200);
    assert_eq!(harness.closed(A), []);
    assert_eq!(harness.closed(B), [(101 * MS, CloseReason::Reset)]);
    assert_eq!(harness.received(B), [0, 1], "what was sent before the close arrives before it");
}

#[test]
fn data_does_not_overtake_the_handshake() {
    // The accepting end may send at once, and latencies vary.
    for seed in 0..100 {
        let mut harness = Harness::new(seed, 2, 1, 50);
        harness.command(A, Op::Stream { to: B, number: 1 });
        while harness.when(B, Note::Opened { peer: A }).is_none() {
            let next = harness.world.next_at().expect("the handshake is in progress").us();
            harness.until_us(next);
        }
        harness.command(B, Op::Stream { to: A, number: 2 }).until(1_000);
        assert_eq!((harness.received(A), harness.received(B)), (vec![2], vec![1]), "seed {seed}");
        assert_eq!(harness.closed(A), [], "seed {seed}");
    }
}

#[test]
fn simultaneous_connects_end_in_one_connection() {
    for seed in 0..100 {
        let mut harness = Harness::new(seed, 2, 1, 50);
        harness.command(A, Op::Stream { to: B, number: 1 }).command(B, Op::Stream { to: A, number: 2 }).until(10_000);
        assert!(harness.world.believes_connected(A, B) && harness.world.believes_connected(B, A), "seed {seed}");
        assert_eq!((harness.received(A), harness.received(B)), (vec![2], vec![1]), "seed {seed}");
        assert_eq!((harness.closed(A), harness.closed(B)), (vec![], vec![]), "seed {seed}");
    }
}

#[test]
fn every_message_either_arrives_on_time_or_is_lost() {
    for seed in 0..40 {
        let mut harness = Harness::new(seed, 3, 1, 40);
        let machines = [A, B, C];
        for step in 0..300_u32 {
            let at =
                |salt: u32, n: u32| (step.wrapping_mul(2_654_435_761).wrapping_add(salt * 97 + seed as u32) >> 7) % n;
            let (from, to) = (machines[at(1, 3) as usize], machines[((at(1, 3) + 1 + at(2, 2)) % 3) as usize]);
            match at(3, 16) {
                0 => harness.fault(Fault::ProcessCrash(from)),
                1 => harness.fault(Fault::MachineCrash(from)),
                2..=4 => harness.fault(Fault::Restart(from)),
                5 => harness.fault(Fault::Cut(from, to)),
                6 => harness.fault(Fault::Heal),
                7 => harness.fault(Fault::Loss(from, to, 200_000)),
                8 => harness.command(from, Op::Close { to }),
                9 => harness.fault(Fault::Freeze(from)),
                10 => harness.fault(Fault::Thaw(from)),
                11 => harness.command(from, Op::Datagram { to, number: step }),
                _ => harness.command(from, Op::Stream { to, number: step }),
            };
            harness.until(u64::from(step) * 30);
        }
        for machine in machines {
            harness.fault(Fault::Thaw(machine)).fault(Fault::Restart(machine));
        }
        harness.fault(Fault::Heal).fault(Fault::Loss(A, B, 0)).fault(Fault::Loss(B, C, 0)).fault(Fault::Loss(A, C, 0));
        harness.until(200_000);
        let mut outcomes = std::collections::BTreeMap::new();
        let mut due = std::collections::BTreeMap::new();
        for (at, event) in &harness.trace {
            match event {
                Event::Sent { id, arrives, .. } => {
                    assert!(outcomes.insert(*id, 0).is_none(), "seed {seed}: {id} sent twice");
                    due.insert(*id, *arrives);
                }
                Event::Held { id, .. } => {
                    due.insert(*id, SimTime::NEVER);
                }
                Event::Resent { id, arrives, .. } => {
                    assert_eq!(due.insert(*id, *arrives), Some(SimTime::NEVER), "seed {seed}: {id} was not held");
                }
                Event::Arrived { id, .. } | Event::Lost { id, .. } => {
                    *outcomes.get_mut(id).unwrap_or_else(|| panic!("seed {seed}: {id} was never sent")) += 1;
                    let arrived = matches!(event, Event::Arrived { .. });
                    assert!(
                        !arrived || due[id] == *at,
                        "seed {seed}: {id} arrives at {at:?}, but was due at {:?}",
                        due[id]
                    );
                }
                _ => {}
            }
        }
        let unresolved: Vec<_> = outcomes.iter().filter(|(_, outcomes)| **outcomes != 1).collect();
        assert!(unresolved.is_empty(), "seed {seed}: {unresolved:?}");
    }
}

/// Sends three messages on an open connection, which are then in flight.
fn three_in_flight() -> Harness {
    let mut harness = connected(1);
    for number in 1..=3 {
        harness.command(A, Op::Stream { to: B, number });
    }
    harness
}

#[test]
fn a_dropped_segment_is_retransmitted_and_later_ones_wait_for_it() {
    let mut harness = three_in_flight();
    let fault = harness.world.drop_fault(A, B, 1).expect("three are in flight");
    assert!(matches!(fault, Fault::DropMessage { retransmits: true, .. }));
    harness.fault(fault).until(299);
    assert_eq!(harness.received(B), [0, 1]);
    harness.until(302);
    assert_eq!(harness.received(B), [0, 1, 2, 3]);
}

#[test]
fn a_dropped_segment_of_a_dead_sender_ends_the_stream() {
    let mut harness = three_in_flight();
    harness.fault(Fault::MachineCrash(A));
    let fault = harness.world.drop_fault(A, B, 1).expect("three are in flight");
    assert!(matches!(fault, Fault::DropMessage { retransmits: false, .. }));
    harness.fault(fault).until(10_000);
    assert_eq!(harness.received(B), [0, 1]);
}
