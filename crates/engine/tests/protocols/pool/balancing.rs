//! Load balancing strategies, in a running system.

use ha_lab_engine::scenario::{Retries, RetryBudget, Service, Strategy};
use ha_lab_systems::ha::note::Note;

use super::{MS, Observed, S, builder, crash};

fn spread(strategy: Strategy, weights: &[u32]) -> Observed {
    let mut builder = builder().with(|pool| {
        pool.balancer.strategy = strategy;
        pool.balancer.weights = weights.to_vec();
    });
    builder.0.clients.mean_gap_us = Some(10 * MS);
    builder.run(20_000)
}

#[test]
fn every_strategy_gives_every_node_its_share() {
    for strategy in [Strategy::RoundRobin, Strategy::Random, Strategy::LeastConnections, Strategy::TwoChoices] {
        let shares = spread(strategy, &[]).shares(0, 20_000);
        let mean = shares.iter().sum::<usize>() / 3;
        // With 4,000 requests, the standard deviation of a node's share is 30.
        let tolerance = if strategy == Strategy::RoundRobin { 1 } else { 120 };
        assert!(
            mean > 1_200 && shares.iter().all(|share| share.abs_diff(mean) <= tolerance),
            "{strategy:?}: {shares:?}"
        );
    }
}

#[test]
fn weights_are_shares() {
    let shares = spread(Strategy::Weighted, &[3, 2, 1]).shares(0, 20_000);
    let sixth = shares.iter().sum::<usize>() / 6;
    let is_proportional = shares.iter().zip([3, 2, 1]).all(|(share, weight)| share.abs_diff(weight * sixth) <= 8);
    assert!(is_proportional, "{shares:?}");
}

#[test]
fn least_connections_spares_a_slow_node_and_round_robin_does_not() {
    use ha_lab_engine::scenario::Action;
    let with = |strategy| {
        let builder = builder().with(|pool| pool.balancer.strategy = strategy);
        builder.at(0, Action::Slow { on: super::node(0), permille: 10_000 }).run(10_000)
    };
    let round_robin = with(Strategy::RoundRobin);
    assert!(round_robin.ended(2_000, 10_000).1 > 20, "{:?}", round_robin.ended(2_000, 10_000));
    for strategy in [Strategy::LeastConnections, Strategy::TwoChoices] {
        let observed = with(strategy);
        let shares = observed.shares(2_000, 10_000);
        assert!(shares[0] * 2 < shares[1], "{strategy:?}: {shares:?}");
        assert!(observed.ended(2_000, 10_000).1 * 4 < round_robin.ended(2_000, 10_000).1, "{strategy:?}");
    }
}

#[test]
fn consistent_hashing_moves_only_the_keys_of_the_lost_node() {
    let hashed = |lost: bool| {
        let builder = builder().with(|pool| pool.balancer.strategy = Strategy::ConsistentHash);
        let builder = if lost { builder.at(0, crash(0)) } else { builder };
        builder.run(10_000)
    };
    let (whole, without) = (hashed(false).shares(2_000, 10_000), hashed(true).shares(2_000, 10_000));
    // Both runs have the same requests. The remaining nodes keep theirs, and share those of the lost node.
    assert!(without[0] == 0 && without[1] >= whole[1] && without[2] >= whole[2], "{whole:?} {without:?}");
    assert_eq!(whole.iter().sum::<usize>(), without.iter().sum::<usize>());
}

#[test]
fn the_balancers_retries_stay_within_their_budget() {
    let (share_permille, burst) = (100, 5);
    let builder = builder().with(|pool| {
        let budget = Some(RetryBudget { share_permille, burst });
        pool.balancer.retries = Some(Retries { most: 2, writes: true, budget, ..Retries::default() });
        pool.balancer.check = None;
        (pool.worker.service_us, pool.worker.service) = (20 * MS, Service::Exponential);
    });
    let observed = builder.at(2_000, crash(0)).at(2_000, crash(1)).run(12_000);
    let requests = observed.count(|note| matches!(note, Note::Issued { id, .. } if !id.is_probe));
    let retries = observed.balancer(0).expect("the balancer is running").retries() as usize;
    assert!(retries > 20, "{retries}");
    assert!(retries <= usize::from(burst) + requests * share_permille as usize / 1_000, "{retries} for {requests}");
    assert!(observed.sent.len() <= requests + retries);
    assert!(observed.first(|note| matches!(note, Note::RetriesStopped { on: true })).is_some_and(|at| at > 2 * S));
}
