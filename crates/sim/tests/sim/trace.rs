//! The trace hash: equal runs have equal hashes, and any difference changes it.

use ha_lab_sim::echo::{self, Echo, EchoConfig};
use ha_lab_sim::{Fault, SimTime, TraceHash, World};

use crate::scripted::{A, B, C, Harness, Op};

fn greet(seed: u64, us: u64) -> (World<Echo>, TraceHash) {
    let config = EchoConfig { period_us: 50_000, cost_us: 300, connected: seed.is_multiple_of(2) };
    let mut world = World::new(seed, echo::two_machines_with(config, 50_000));
    let mut hash = TraceHash::new(seed);
    world.start(&mut hash);
    world.run_until(SimTime::from_us(us), &mut hash);
    (world, hash)
}

#[test]
fn two_runs_of_the_same_seed_are_the_same_run() {
    for seed in 0..20 {
        assert_eq!(greet(seed, 10_000_000).1, greet(seed, 10_000_000).1);
        assert_ne!(greet(seed, 10_000_000).1, greet(seed + 1, 10_000_000).1);
    }
}

#[test]
fn the_hash_covers_the_seed() {
    assert_ne!(TraceHash::new(1), TraceHash::new(2));
}

#[test]
fn the_hash_covers_every_event() {
    use ha_lab_sim::Sink;
    let mut harness = Harness::new(1, 3, 1, 20);
    harness.command(A, Op::Streams { to: B, count: 3 }).command(B, Op::Datagram { to: C, number: 4 });
    harness.command(C, Op::Persist { number: 1 }).until(500).fault(Fault::MachineCrash(B)).until(1_000);
    let hash_without = |skip: usize| {
        let mut hash = TraceHash::new(1);
        for (order, (at, event)) in harness.trace.iter().enumerate().filter(|(order, _)| *order != skip) {
            hash.event(*at, order as u64, event);
        }
        hash
    };
    assert_eq!(hash_without(usize::MAX), harness.hash);
    for skip in 0..harness.trace.len() {
        assert_ne!(hash_without(skip), harness.hash, "event {skip}");
    }
}

#[test]
fn a_world_runs_the_same_at_once_or_event_by_event() {
    let (_, at_once) = greet(3, 5_000_000);
    let (mut world, mut hash) = greet(3, 0);
    while world.next_at().is_some_and(|at| at <= SimTime::from_us(5_000_000)) {
        assert!(world.advance(&mut hash));
    }
    assert_eq!(hash, at_once);
}

#[test]
fn a_cloned_world_continues_like_the_original() {
    for seed in 0..10 {
        let (mut original, mut hash) = greet(seed, 3_210_000);
        let (mut copy, mut copied_hash) = (original.clone(), hash);
        copy.run_until(SimTime::from_us(20_000_000), &mut copied_hash);
        original.run_until(SimTime::from_us(20_000_000), &mut hash);
        assert_eq!(hash, copied_hash);
        assert_eq!(hash, greet(seed, 20_000_000).1);
    }
}
