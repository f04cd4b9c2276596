//! Predictions for a pool, which needs enough workers and its balancer. There is no failover: a dead worker fails
//! single requests until it is detected, and that is not an outage.

use ha_lab_engine::scenario::{Pool, Scenario};
use ha_lab_sim::Micros;
use ha_lab_theory::Chain;

use super::failover::Latencies;
use super::step::{Part, Phase, Step, Term, steps, sum_us, trips};
use super::{HOUR_US, Model, Rates, SystemPrediction, solve_steady_state};

/// Predicts a pool behind its balancer.
pub(super) fn pool(scenario: &Scenario, pool: &Pool, rates: Rates) -> SystemPrediction {
    let times = Latencies::of(scenario);
    let nodes = u32::from(pool.nodes.max(1));
    let needed = needed(scenario, pool).clamp(1, nodes);
    // After an outage, a worker that returns has to pass its health checks.
    let mut waits = Vec::new();
    if let Some(check) = &pool.balancer.check {
        let every_us = check.interval_us + (2.0 * times.node_us) as Micros;
        let (checks, check_us) = (u32::from(check.rise.max(1)), every_us);
        waits.push(Part { term: Term::Rise { checks, check_us }, us: (f64::from(checks) - 0.5) * check_us as f64 });
    }
    waits.push(trips(2, times.node_us));
    let again = steps([
        Step::new(Phase::Redirect, waits),
        Step::new(Phase::Resume, [times.next_probe(), trips(2, times.node_us), trips(2, times.client_us)]),
    ]);
    let unseen_us = times.unseen_us(2.0 * times.client_us + 2.0 * times.node_us);
    let (failure_rate, repair_rate) = (HOUR_US / rates.mttf_us, HOUR_US / rates.mttr_us);
    let rejoin_rate = HOUR_US / (sum_us(&again) - unseen_us).max(1.0);
    let mut chain = Chain::new();
    // One state for each number of workers down, plus one in which enough are up but not yet in rotation.
    let down: Vec<_> = (0..=nodes).map(|down| chain.state(down.to_string().into(), nodes - down >= needed)).collect();
    let rejoining = chain.down("rises");
    for failed in 0..nodes {
        let (current, next) = (down[failed as usize], down[failed as usize + 1]);
        chain.arc(current, next, f64::from(nodes - failed) * failure_rate);
        let repairs = f64::from(failed + 1) * repair_rate;
        let just_enough = nodes - failed == needed;
        chain.arc(next, if just_enough { rejoining } else { current }, repairs);
    }
    let just_enough_up = down[(nodes - needed) as usize];
    chain.arc(rejoining, just_enough_up, rejoin_rate);
    chain.arc(rejoining, down[(nodes - needed) as usize + 1], f64::from(needed) * failure_rate);
    let (share, outages_per_hour) = solve_steady_state(&chain);
    let model = Model::KOfN { nodes, needed };
    SystemPrediction { model, failover: Vec::new(), again, unseen_us, share, outages_per_hour, manager: None }
}

/// Returns the number of workers that the load needs.
fn needed(scenario: &Scenario, pool: &Pool) -> u32 {
    let Some(gap_us) = scenario.clients.mean_gap_us.filter(|gap| *gap > 0) else { return 1 };
    let demand_per_us = f64::from(scenario.clients.sites.max(1)) / gap_us as f64;
    let capacity_per_us = f64::from(pool.worker.servers.max(1)) / pool.worker.service_us.max(1) as f64;
    libm::ceil(demand_per_us / capacity_per_us - 1e-9).max(1.0) as u32
}
