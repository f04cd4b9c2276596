//! Predictions for a pool, which needs enough workers and its balancer. There is no failover: a dead worker fails
//! single requests until it is detected, and that is not an outage. If the workers hold a virtual IP themselves, each
//! move of it is one.
//!
//! The model counts a shortage of workers as an outage. [`Prediction::served_share`] counts only the load that they can't carry.

use ha_lab_engine::scenario::{Pool, Scenario, Theory};
use ha_lab_sim::Micros;
use ha_lab_systems::ha::pool::{BalancerConfig, Strategy};
use ha_lab_theory::{Chain, Share};

use super::failover::Latencies;
use super::step::{Part, PredictedPhase, Step, Term, steps, sum_us, trips};
use super::tiers::{entry_takeover_us, exactly};
use super::{HOUR_US, InSeries, Model, Prediction, Rates, Series, SystemPrediction, in_series, solve_steady_state};

/// With a shorter queue, random arrivals leave an overloaded worker idle too often for it to serve at its capacity.
const MIN_QUEUE: f64 = 10.0;
/// The standard deviations by which a request's time in a full queue has to stay below the timeouts.
const DEVIATIONS: f64 = 3.0;

/// Predicts a pool behind its balancer.
pub(super) fn pool(scenario: &Scenario, pool: &Pool, rates: Rates) -> SystemPrediction {
    let times = Latencies::of(scenario);
    let nodes = u32::from(pool.nodes.max(1));
    let is_direct = scenario.layout().is_direct_pool;
    let needed = if is_direct { 1 } else { needed(scenario, pool).clamp(1, nodes) };
    // After an outage, a worker that returns has to pass its health checks.
    let mut waits = Vec::new();
    if let Some(check) = pool.balancer.check.filter(|_| !is_direct) {
        let every_us = check.interval_us + (2.0 * times.node_us) as Micros;
        let (checks, check_us) = (u32::from(check.rise.max(1)), every_us);
        waits.push(Part { term: Term::Rise { checks, check_us }, us: (f64::from(checks) - 0.5) * check_us as f64 });
    }
    waits.push(trips(2, times.node_us));
    let again = steps([
        Step::new(PredictedPhase::Redirect, waits),
        Step::new(PredictedPhase::Resume, [times.next_probe(), trips(2, times.node_us), trips(2, times.client_us)]),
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
        let moves_address = is_direct && nodes - failed > 1;
        if moves_address {
            let moving = chain.state(format!("{failed} and the holder").into(), false);
            chain.arc(current, moving, failure_rate);
            chain.arc(moving, next, HOUR_US / entry_takeover_us(scenario));
        }
        chain.arc(current, next, f64::from(nodes - failed - u32::from(moves_address)) * failure_rate);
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
    libm::ceil(busy(scenario, pool) - 1e-9).max(1.0) as u32
}

/// Returns the number of workers that the load keeps busy.
fn busy(scenario: &Scenario, pool: &Pool) -> f64 {
    let Some(gap_us) = scenario.clients.mean_gap_us.filter(|gap| *gap > 0) else { return 0.0 };
    let demand_per_us = f64::from(scenario.clients.client_groups.max(1)) / gap_us as f64;
    super::capacity::busy(demand_per_us, &pool.worker_with_dependency())
}

impl Prediction {
    /// Returns a pool's availability if a shortage of workers counts by the share of the load that they can't carry.
    ///
    /// Returns `None` for other systems, if one worker is enough or all are too few, or if overload may cost more than the excess.
    pub fn served_share(&self, scenario: &Scenario) -> Option<Share> {
        let (Theory::KOfN(pool), &Model::KOfN { nodes, needed }) = (scenario.system.theory(), &self.model) else {
            return None;
        };
        let busy = busy(scenario, pool);
        if needed < 2
            || busy >= f64::from(nodes)
            || !rejects_only_excess(scenario, pool)
            || !answers_in_time(scenario, pool)
        {
            return None;
        }
        let served: f64 = (1..needed).map(|up| exactly(up, nodes, self.rates.share()) * f64::from(up) / busy).sum();
        let adjusted = |part: &InSeries| match part.part {
            Series::Nodes => InSeries { share: Share::but((part.share.down - served).max(0.0)), ..*part },
            _ => *part,
        };
        Some(in_series(&self.series.iter().map(adjusted).collect::<Vec<_>>()).0)
    }
}

/// Whether the load is spread evenly over the workers that are up, and nothing but their queues rejects requests.
fn rejects_only_excess(scenario: &Scenario, pool: &Pool) -> bool {
    let BalancerConfig {
        product,
        balancers,
        strategy,
        check,
        retries,
        timeout_us,
        connect_timeout_us,
        slow_start_us,
        ..
    } = pool.balancer;
    // Any other option may react to the errors, or keep requests from an idle worker.
    let plain = BalancerConfig {
        product,
        balancers,
        strategy,
        check,
        retries,
        timeout_us,
        connect_timeout_us,
        slow_start_us,
        ..BalancerConfig::default()
    };
    let clients = &scenario.clients;
    pool.balancer == plain
        && strategy != Strategy::ConsistentHash
        && check.is_some_and(|check| !check.deep)
        && pool.worker.rate_limit.is_none()
        && pool.dependency.is_none()
        && clients.circuit_breaker.is_none()
        && clients.bulkhead.is_none()
        && clients.rate_limit.is_none()
}

/// Whether the queues keep overloaded workers busy, and a request that gets into one on its last attempt is answered in time.
fn answers_in_time(scenario: &Scenario, pool: &Pool) -> bool {
    let (times, clients, worker) = (Latencies::of(scenario), &scenario.clients, &pool.worker);
    let (servers, service_us) = (f64::from(worker.servers.max(1)), worker.service_us.max(1) as f64);
    let before_shedding = worker.shed_after_us.map_or(f64::INFINITY, |us| us as f64 * servers / service_us);
    let queue = f64::from(worker.queue).min(before_shedding);
    // The wait is the sum of `queue` exponential times, each with the mean `service_us / servers`.
    let deviation_us = service_us * libm::sqrt(queue / (servers * servers) + 1.0);
    let call_us = 2.0 * times.node_us + service_us * (queue / servers + 1.0) + DEVIATIONS * deviation_us;
    let by_balancer_us = pool.balancer.retries.map_or(0.0, |retries| {
        let backoff_us = retries.backoff_us.max(retries.same_worker_after_us.unwrap_or(0));
        retries_us(retries.most, 2.0 * times.node_us, backoff_us)
    });
    let path_us = 2.0 * times.client_us + by_balancer_us;
    let by_client_us =
        retries_us(clients.attempts.saturating_sub(1), path_us + 2.0 * times.node_us, clients.backoff_us);
    let allowed_us = clients.deadline_us.unwrap_or(Micros::MAX).min(clients.timeout_us) as f64;
    queue >= MIN_QUEUE && call_us < pool.balancer.timeout_us as f64 && by_client_us + path_us + call_us < allowed_us
}

/// Returns the longest time for rejected attempts and their backoffs, which double and have up to 50 % of jitter.
fn retries_us(retries: u8, rejection_us: f64, backoff_us: Micros) -> f64 {
    f64::from(retries) * rejection_us + 1.5 * backoff_us as f64 * (libm::exp2(retries.into()) - 1.0)
}
