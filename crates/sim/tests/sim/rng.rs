//! Each random draw has its own key, so unrelated events don't affect it.

use ha_lab_sim::Fault;

use crate::scripted::{A, B, C, Harness, Note, Op};

/// Sends 50 datagrams from A to B over a lossy link, and returns those that arrive, with their times.
fn arrivals(disturb: impl Fn(&mut Harness, u32)) -> Vec<(u64, Note)> {
    let mut harness = Harness::new(9, 3, 1, 50);
    harness.fault(Fault::Loss(A, B, 400_000));
    for number in 0..50 {
        disturb(&mut harness, number);
        harness.command(A, Op::Datagram { to: B, number }).until(u64::from(number) * 100);
    }
    let received = |note: &Note| matches!(note, Note::Received { from: A, .. });
    harness.until(10_000).notes(B).into_iter().filter(|(_, note)| received(note)).collect()
}

#[test]
fn other_traffic_does_not_change_a_links_losses_and_delays() {
    let alone = arrivals(|_, _| {});
    assert!((15..45).contains(&alone.len()), "{}", alone.len());
    let disturbed = arrivals(|harness, number| {
        harness.command(C, Op::Datagram { to: B, number: 1_000 }).command(B, Op::Datagram { to: A, number: 2_000 });
        harness.command(A, Op::Timer { id: 1, lo: 1, hi: 50_000 });
        if number % 7 == 3 {
            harness.fault(Fault::MachineCrash(C)).fault(Fault::Restart(C));
        }
    });
    assert_eq!(alone, disturbed);
}

#[test]
fn a_worse_link_loses_more_of_the_same_messages() {
    // Each message has one draw, so a worse link loses every message that a better one loses.
    let arrived = |ppm: u32| -> Vec<u32> {
        let mut harness = Harness::new(9, 2, 1, 1);
        harness.fault(Fault::Loss(A, B, ppm));
        (0..100).for_each(|number| {
            harness.command(A, Op::Datagram { to: B, number });
        });
        harness.until(100);
        harness.received(B)
    };
    let (good, bad) = (arrived(100_000), arrived(500_000));
    assert!(bad.len() < good.len() && bad.iter().all(|number| good.contains(number)));
}
