//! Datagrams, cuts and partitions.

use ha_lab_sim::{Event, Fault, Loss};

use crate::scripted::{A, Aviary, B, C, Do};

#[test]
fn datagrams_can_overtake_each_other() {
    let mut aviary = Aviary::new(2, 2, 1, 50);
    for number in 0..20 {
        aviary.order(A, Do::Datagram { to: B, number });
    }
    aviary.until(1_000);
    let heard = aviary.heard(B);
    assert_eq!(heard.len(), 20);
    assert!(!heard.is_sorted(), "{heard:?}");
}

#[test]
fn a_datagram_is_lost_in_the_cut_that_it_meets_on_its_way() {
    let mut aviary = Aviary::new(1, 2, 50, 50);
    aviary.order(A, Do::Datagram { to: B, number: 1 }).until(20).fault(Fault::Cut(A, B)).until(60);
    aviary.fault(Fault::Mend(A, B)).until(5_000);
    assert_eq!(aviary.heard(B).len(), 0);
    assert!(aviary.trace.iter().any(|(_, event)| matches!(event, Event::Lost { why: Loss::Cut, .. })));
}

#[test]
fn a_cut_is_one_way_and_a_partition_is_both() {
    let mut aviary = Aviary::new(1, 3, 1, 1);
    aviary.fault(Fault::Cut(A, B));
    aviary.order(A, Do::Datagram { to: B, number: 1 }).order(B, Do::Datagram { to: A, number: 2 }).until(10);
    assert_eq!((aviary.heard(A), aviary.heard(B)), (vec![2], vec![]));
    aviary.fault(Fault::Heal).fault(Fault::partition(3, |machine| u8::from(machine == C)));
    aviary.order(A, Do::Datagram { to: C, number: 3 }).order(C, Do::Datagram { to: A, number: 4 });
    aviary.order(A, Do::Datagram { to: B, number: 5 }).until(20);
    assert_eq!((aviary.heard(A), aviary.heard(B), aviary.heard(C)), (vec![2], vec![5], vec![]));
}
