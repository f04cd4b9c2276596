//! Datagrams, cuts and partitions.

use ha_lab_sim::{Event, Fault, Loss};

use crate::scripted::{A, B, C, Harness, Op};

#[test]
fn datagrams_can_overtake_each_other() {
    let mut harness = Harness::new(2, 2, 1, 50);
    for number in 0..20 {
        harness.command(A, Op::Datagram { to: B, number });
    }
    harness.until(1_000);
    let received = harness.received(B);
    assert_eq!(received.len(), 20);
    assert!(!received.is_sorted(), "{received:?}");
}

#[test]
fn a_datagram_in_flight_when_the_link_is_cut_is_lost() {
    let mut harness = Harness::new(1, 2, 50, 50);
    harness.command(A, Op::Datagram { to: B, number: 1 }).until(20).fault(Fault::Cut(A, B)).until(60);
    harness.fault(Fault::Mend(A, B)).until(5_000);
    assert_eq!(harness.received(B).len(), 0);
    assert!(harness.trace.iter().any(|(_, event)| matches!(event, Event::Lost { why: Loss::Cut, .. })));
}

#[test]
fn a_cut_is_one_way_and_a_partition_is_both() {
    let mut harness = Harness::new(1, 3, 1, 1);
    harness.fault(Fault::Cut(A, B));
    harness.command(A, Op::Datagram { to: B, number: 1 }).command(B, Op::Datagram { to: A, number: 2 }).until(10);
    assert_eq!((harness.received(A), harness.received(B)), (vec![2], vec![]));
    harness.fault(Fault::Heal).fault(Fault::partition(3, |machine| u8::from(machine == C)));
    harness.command(A, Op::Datagram { to: C, number: 3 }).command(C, Op::Datagram { to: A, number: 4 });
    harness.command(A, Op::Datagram { to: B, number: 5 }).until(20);
    assert_eq!((harness.received(A), harness.received(B), harness.received(C)), (vec![2], vec![5], vec![]));
}

#[test]
fn only_the_dropped_datagram_is_lost() {
    let mut harness = Harness::new(1, 2, 50, 50);
    for number in 0..3 {
        harness.command(A, Op::Datagram { to: B, number });
    }
    harness.until(20);
    assert_eq!((harness.world.drop_fault(A, B, 3), harness.world.drop_fault(B, A, 0)), (None, None));
    let fault = harness.world.drop_fault(A, B, 1).expect("three are in flight");
    assert!(matches!(fault, Fault::DropMessage { retransmits: false, .. }));
    harness.fault(fault).until(5_000);
    assert_eq!(harness.received(B), [0, 2]);
    assert!(harness.trace.iter().any(|(_, event)| matches!(event, Event::Lost { why: Loss::Dropped, .. })));
}
