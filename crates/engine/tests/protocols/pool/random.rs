//! Random faults in random pools. Invariants are checked every 10 ms, and the pool must recover after the repair.
//!
//! `HALAB_SEED=7 cargo test --test protocols pool::random -- --include-ignored` replays one seed.

use ha_lab_engine::scenario::{Action, Ejection, Retries, RetryBudget, Service, Strategy, Target, WarmUp};
use ha_lab_sim::{Domain, Rng};
use ha_lab_systems::ha::pool::health::most_ejected;
use ha_lab_systems::ha::pool::inspect;
use ha_lab_test_support::sampling::{sample_or, seeds};

use super::{Builder, MS, S, builder, node};

const HEALED_MS: u64 = 6_000;
/// Ejections, slow starts and queues have ended by this time.
const RECOVERED_MS: u64 = 12_000;
const END_MS: u64 = 14_000;

fn with_random_faults(seed: u64) -> Builder {
    let mut rng = Rng::keyed(seed, Domain::Step, 0, 0);
    let mut draw = |n: u64| rng.below(n);
    let nodes = 1 + draw(8) as u8;
    let mut builder = builder().with(|pool| {
        pool.nodes = nodes;
        let strategies = [
            Strategy::RoundRobin,
            Strategy::Weighted,
            Strategy::Random,
            Strategy::LeastConnections,
            Strategy::TwoChoices,
            Strategy::ConsistentHash,
        ];
        pool.balancer.strategy = strategies[draw(6) as usize];
        if pool.balancer.strategy == Strategy::Weighted {
            pool.balancer.weights = (0..draw(u64::from(nodes) + 1)).map(|index| 1 + index as u32).collect();
        }
        pool.balancer.balancers = 1 + draw(2) as u8;
        if draw(4) == 0 {
            pool.balancer.check = None;
        } else {
            pool.balancer.check.as_mut().unwrap().deep = draw(2) == 0;
        }
        let ejection =
            Ejection { failures: 1 + draw(5) as u8, base_us: 300 * MS, share_permille: 250 * draw(5) as u32 };
        pool.balancer.ejection = (draw(2) == 0).then_some(ejection);
        let budget = RetryBudget { share_permille: 100 * draw(5) as u32, burst: draw(20) as u16 };
        let budget = (draw(2) == 0).then_some(budget);
        let retries = Retries { most: 1 + draw(7) as u8, writes: draw(2) == 0, budget, ..Retries::default() };
        pool.balancer.retries = (draw(3) > 0).then_some(retries);
        pool.balancer.slow_start_us = [0, S][draw(2) as usize];
        pool.worker.service = [Service::Fixed, Service::Exponential][draw(2) as usize];
        pool.worker.servers = 1 + draw(4) as u8;
        pool.worker.queue = draw(30) as u16;
        pool.worker.warm_up = (draw(2) == 0).then_some(WarmUp { lasts_us: S, permille: 4_000 });
    });
    builder.0.seed = seed;
    builder.0.clients.mean_gap_us = Some(100 * MS + 20 * MS * draw(4));
    builder.0.clients.attempts = 1 + draw(2) as u8;
    let balancers =
        if let ha_lab_engine::scenario::Setup::Pool(pool) = &builder.0.system { pool.balancer.balancers } else { 1 };
    for _ in 0..2 + draw(10) {
        let at = 500 + draw(HEALED_MS - 500);
        let on = if draw(5) == 0 {
            Target::Balancer(draw(u64::from(balancers)) as u8)
        } else {
            node(draw(u64::from(nodes)) as u8)
        };
        let worker = node(draw(u64::from(nodes)) as u8);
        let client_group = Target::ClientGroup(draw(2) as u8);
        builder = builder.at(
            at,
            match draw(14) {
                0 => Action::ProcessCrash { on },
                1 => Action::MachineCrash { on },
                2 => Action::Restart { on },
                3 => Action::Freeze { on },
                4 => Action::Thaw { on },
                5 => Action::Slow { on: worker, permille: 1_000 + 1_000 * draw(30) as u32 },
                6 => Action::Gray { on: worker, hang: draw(2) == 0 },
                7 => Action::Recover { on: worker },
                8 => Action::Drain { on: worker },
                9 => Action::Ready { on: worker },
                10 => Action::Cut { from: on, to: client_group, both_ways: draw(2) == 0 },
                11 => Action::Partition { groups: vec![vec![client_group], vec![on]] },
                12 => Action::Load { permille: 500 * draw(12) as u32 },
                _ => Action::BadRelease,
            },
        );
    }
    builder = builder.at(HEALED_MS, Action::Heal).at(HEALED_MS, Action::RollBack);
    builder = builder.at(HEALED_MS, Action::Load { permille: 1_000 });
    for index in 0..nodes {
        let on = node(index);
        builder = builder.at(HEALED_MS, Action::Thaw { on }).at(HEALED_MS, Action::Restart { on });
        builder = builder.at(HEALED_MS, Action::Slow { on, permille: 1_000 });
    }
    for index in 0..balancers {
        let on = Target::Balancer(index);
        builder = builder.at(HEALED_MS, Action::Thaw { on }).at(HEALED_MS, Action::Restart { on });
    }
    for index in 0..nodes {
        // Wait until every balancer runs, so that each gets the command.
        builder = builder.at(HEALED_MS + 1_000, Action::Ready { on: node(index) });
    }
    builder
}

fn check(seed: u64) -> Result<(), String> {
    let builder = with_random_faults(seed);
    let mut violations = None;
    let observed = builder.run_while(END_MS, |observed| {
        let options = inspect::options(observed.run.world()).expect("the system is a pool");
        for index in 0..observed.run.layout().data.len() {
            let Some(worker) = observed.worker(index) else { continue };
            let (busy, queued) = (worker.busy(), worker.queued());
            if busy > options.worker.servers || queued > options.worker.queue.max(1) {
                violations = Some(format!("{busy} servers busy, {queued} wait"));
            }
            if queued > 0 && busy < options.worker.servers {
                violations = Some(format!("{queued} wait while a server is free"));
            }
        }
        for (_, balancer) in inspect::balancers(observed.run.world()) {
            let ejected = balancer.backends().iter().filter(|backend| backend.outlier.is_out()).count();
            let max_ejected =
                options.balancer.ejection.map_or(0, |ejection| most_ejected(balancer.backends().len(), ejection));
            if ejected > max_ejected {
                violations = Some(format!("{ejected} are ejected, {max_ejected} may be"));
            }
        }
    });
    if let Some(violations) = violations {
        return Err(violations);
    }
    // The load is 20 requests per second, and each server handles 50. With a short queue, some are still rejected.
    let light = inspect::options(observed.run.world()).is_some_and(|options| options.worker.queue >= 10);
    let (done, failed) = observed.ended(RECOVERED_MS, END_MS);
    if light && (done == 0 || failed > 0) {
        return Err(format!("{failed} of {} requests fail after the repair", done + failed));
    }
    for (_, balancer) in inspect::balancers(observed.run.world()) {
        if let Some(stuck) = balancer.backends().iter().find(|backend| backend.active[0] > 60 || !backend.is_in()) {
            return Err(format!("a node is excluded, or its active requests leaked: {stuck:?}"));
        }
    }
    Ok(())
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn random_faults_keep_the_invariants_and_the_pool_recovers() {
    for seed in seeds(sample_or(50, 150)) {
        if let Err(violations) = check(seed) {
            let replay = format!("HALAB_SEED={seed} cargo test --test protocols pool::random -- --include-ignored");
            panic!("seed {seed}: {violations}\n{replay}\n{}", with_random_faults(seed).0.to_json());
        }
    }
}
