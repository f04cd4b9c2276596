//! Each draw has its own key.

use ha_lab_sim::Fault;

use crate::scripted::{A, Aviary, B, C, Do, Said};

/// When each of ten datagrams from A to B arrives, if it does.
fn fates(disturb: impl Fn(&mut Aviary, u32)) -> Vec<(u64, Said)> {
    let mut aviary = Aviary::new(9, 3, 1, 50);
    aviary.fault(Fault::Loss(A, B, 400_000));
    for number in 0..50 {
        disturb(&mut aviary, number);
        aviary.order(A, Do::Datagram { to: B, number }).until(u64::from(number) * 100);
    }
    let heard = |said: &Said| matches!(said, Said::Heard { from: A, .. });
    aviary.until(10_000).said(B).into_iter().filter(|(_, said)| heard(said)).collect()
}

#[test]
fn what_others_do_does_not_change_a_links_fate() {
    let alone = fates(|_, _| {});
    assert!((15..45).contains(&alone.len()), "{}", alone.len());
    let disturbed = fates(|aviary, number| {
        aviary.order(C, Do::Datagram { to: B, number: 1_000 }).order(B, Do::Datagram { to: A, number: 2_000 });
        aviary.order(A, Do::Timer { id: 1, lo: 1, hi: 50_000 });
        if number % 7 == 3 {
            aviary.fault(Fault::MachineCrash(C)).fault(Fault::Restart(C));
        }
    });
    assert_eq!(alone, disturbed);
}

#[test]
fn a_worse_link_loses_more_of_the_same_messages() {
    // The fate of a message is drawn once: what a good link loses, a bad one loses too.
    let arrived = |ppm: u32| -> Vec<u32> {
        let mut aviary = Aviary::new(9, 2, 1, 1);
        aviary.fault(Fault::Loss(A, B, ppm));
        (0..100).for_each(|number| {
            aviary.order(A, Do::Datagram { to: B, number });
        });
        aviary.until(100);
        aviary.heard(B)
    };
    let (good, bad) = (arrived(100_000), arrived(500_000));
    assert!(bad.len() < good.len() && bad.iter().all(|number| good.contains(number)));
}
