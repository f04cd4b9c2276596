//! Converts an analytical model to the equivalent system model.
//!
//! Only exact equivalents are simulated, with the same states, repair order and failure behavior. Times are rounded to
//! the microsecond, and the coverage must be a whole number of parts per million.

use ha_lab_engine::scenario::{Actual, Expected, Mismatch, Problem};
use ha_lab_sim::Micros;
use ha_lab_theory::Model;
use ha_lab_theory::models::{self, Delay, DuringFailover, Failover, KOfN, ManagedCluster, Series, Single, WhileDown};
use ha_lab_typed::Path;

use super::dependency::{Dependency, DependencyKind};
use super::distribution::Distribution;
use super::model::{Failback, FailoverConfig, NODES, NodeDistributions, Serving, SystemModel};

const HOUR_US: f64 = 3.6e9;
const SECOND_US: f64 = 1e6;

/// The models that can be simulated.
const SIMULATED: [&str; 17] = [
    "single",
    "renewal",
    "series",
    "pair-hot",
    "pair-hot-unequal",
    "pair-cold",
    "pair-warm",
    "pair-failover",
    "pair-failover-constant",
    "pair-failover-heartbeat",
    "pair-coverage",
    "pair-latent-standby",
    "pair-failback",
    "k-of-n",
    "quorum-leader",
    "load-shared",
    "managed-cluster",
];

/// Returns the system model for a validated analytical model, or why there is none.
pub fn system_model_of(model: &Model) -> Result<SystemModel, Problem> {
    let pair = |mttf, mttr, crews, failover| build(2, 1, crews, exponential(mttf), exponential(mttr), failover);
    let hours = |hours: f64| exponential(hours);
    match model {
        Model::Single(it) => build(1, 1, 1, hours(it.mttf_hours), hours(it.mttr_hours), None),
        Model::Renewal(it) => build(1, 1, 1, convert_distribution(&it.uptime), convert_distribution(&it.repair), None),
        Model::PairHot(it) => pair(it.mttf_hours, it.mttr_hours, it.crews, None),
        Model::PairUnequal(it) => {
            let crews = it.crews.unwrap_or(2);
            let each = [&it.master, &it.slave].map(node_distributions).to_vec();
            Ok(SystemModel { each, ..pair(it.master.mttf_hours, it.master.mttr_hours, crews, None)? })
        }
        Model::Series(it) => series(it),
        Model::PairCold(it) | Model::PairWarm(it) => {
            let at_once = with_dormancy(FailoverConfig::lasting(Distribution::none()), it.dormancy_factor);
            pair(it.mttf_hours, it.mttr_hours, it.crews, Some(at_once))
        }
        Model::PairFailover(it) => pair(it.mttf_hours, it.mttr_hours, it.crews, Some(failover_of(it)?)),
        Model::PairConstant(it) | Model::PairHeartbeat(it) => {
            let us = |seconds: f64| (seconds * SECOND_US).round() as Micros;
            let times = match it.delay {
                Delay::Constant { failover_seconds } => Distribution::Constant { us: us(failover_seconds) },
                Delay::Heartbeat { heartbeat_seconds, timeout_seconds, promote_seconds } => Distribution::Uniform {
                    lo_us: us(timeout_seconds - heartbeat_seconds + promote_seconds),
                    hi_us: us(timeout_seconds + promote_seconds),
                },
            };
            pair(it.mttf_hours, it.mttr_hours, it.crews, Some(FailoverConfig::lasting(times)))
        }
        Model::PairCoverage(it) => {
            let failover = FailoverConfig {
                covered_ppm: ppm(it.coverage)?,
                by_hand: seconds(it.manual_failover_mean_seconds),
                ..FailoverConfig::lasting(seconds(it.failover_mean_seconds))
            };
            pair(it.mttf_hours, it.mttr_hours, it.crews, Some(failover))
        }
        Model::PairLatent(it) => {
            let unseen_until = Some(hours(it.standby_test_mean_hours));
            let failover =
                FailoverConfig { unseen_until, ..FailoverConfig::lasting(seconds(it.failover_mean_seconds)) };
            pair(it.mttf_hours, it.mttr_hours, it.crews, Some(failover))
        }
        Model::PairFailback(it) => {
            let failback =
                Failback { wait: hours(it.failback_wait_mean_hours), takes: seconds(it.failback_mean_seconds) };
            let failover = FailoverConfig {
                failback: Some(failback),
                ..FailoverConfig::lasting(seconds(it.failover_mean_seconds))
            };
            pair(it.mttf_hours, it.mttr_hours, 2, Some(failover))
        }
        Model::KOfN(KOfN::Alike(it)) => {
            let system = build(it.n, it.k, it.crews, hours(it.mttf_hours), hours(it.mttr_hours), None)?;
            Ok(SystemModel { rest_while_down: !it.failures_while_down, ..system })
        }
        Model::KOfN(KOfN::Different(_)) => Err(unsupported(
            "params.node_availability",
            "a list",
            "n, mttf_hours and mttr_hours instead: what is simulated are times",
        )),
        Model::QuorumLeader(it) => {
            let election = seconds(it.election_mean_seconds);
            let failover = FailoverConfig {
                restart: Some(election.clone()),
                repaired_serves: false,
                ..FailoverConfig::lasting(election)
            };
            build(it.n, it.k, it.crews, hours(it.mttf_hours), hours(it.mttr_hours), Some(failover))
        }
        Model::ManagedCluster(it) => Ok(managed(it)),
        Model::LoadShared(it) => {
            let system = build(it.n, 1, it.crews, hours(it.mttf_hours_at_full_strength), hours(it.mttr_hours), None)?;
            Ok(SystemModel { stress: it.gamma, ..system })
        }
        other => {
            let known = SIMULATED.iter().map(|name| (*name).to_owned()).collect();
            let expected = Expected::OneOf(known);
            Err(Mismatch::at(Path::of("params.model"), Actual::json(&other.name().into()), expected).into())
        }
    }
}

/// Returns the system model for lease-holding replicas and their manager.
pub(super) fn managed(it: &ManagedCluster) -> SystemModel {
    let (up, repair, lease) = (exponential(it.mttf_hours), exponential(it.mttr_hours), seconds(it.lease_mean_seconds));
    let failover = FailoverConfig {
        restart: Some(seconds(it.promotion_mean_seconds)),
        repaired_serves: false,
        ..FailoverConfig::lasting(seconds(it.lease_mean_seconds + it.promotion_mean_seconds))
    };
    let manager = Dependency {
        what: DependencyKind::Manager,
        nodes: it.members as u8,
        needed: (it.members / 2 + 1) as u8,
        up: up.clone(),
        repair: repair.clone(),
        takeover: seconds(it.election_mean_seconds),
        common_cause: None,
        goes_on: Some(lease),
    };
    let holders = SystemModel::of(it.copies as u8, 1, up, repair, Serving::Leader(failover));
    SystemModel { supports: vec![manager], ..holders }
}

/// Returns the failover settings of a pair.
fn failover_of(it: &Failover) -> Result<FailoverConfig, Problem> {
    let factor = it.dormancy_factor.unwrap_or(1.0);
    if factor < 1.0 && it.restart_mean_seconds.is_some() {
        // During a restart, the Markov chain applies the leader's failure rate, but the simulation does so only once
        // the node leads.
        let expectation = "no such field beside a dormancy_factor below 1";
        return Err(unsupported("params.restart_mean_seconds", "one", expectation));
    }
    let failover = FailoverConfig {
        repair_waits: it.during == DuringFailover::NoRepair,
        restart: it.restart_mean_seconds.map(seconds),
        ..FailoverConfig::lasting(seconds(it.failover_mean_seconds))
    };
    Ok(with_dormancy(failover, factor))
}

/// Applies a dormancy factor to the standbys.
fn with_dormancy(failover: FailoverConfig, dormancy_factor: f64) -> FailoverConfig {
    let cold = dormancy_factor <= 0.0;
    FailoverConfig { cold, dormancy_factor: if cold { 1.0 } else { dormancy_factor }, ..failover }
}

/// Returns the system model for components in series, each with its own distributions.
fn series(it: &Series) -> Result<SystemModel, Problem> {
    let count = it.components.len() as u32;
    let first = it.components.first().cloned().unwrap_or_default();
    let system = build(count, count, count, exponential(first.mttf_hours), exponential(first.mttr_hours), None)?;
    let each = it.components.iter().map(node_distributions).collect();
    Ok(SystemModel { each, rest_while_down: it.while_down == WhileDown::Frozen, ..system })
}

fn node_distributions(it: &Single) -> NodeDistributions {
    NodeDistributions { up: Some(exponential(it.mttf_hours)), repair: Some(exponential(it.mttr_hours)) }
}

fn build(
    nodes: u32,
    needed: u32,
    crews: u32,
    up: Distribution,
    repair: Distribution,
    failover: Option<FailoverConfig>,
) -> Result<SystemModel, Problem> {
    if nodes > u32::from(NODES) {
        return Err(unsupported("params.n", &nodes.to_string(), "at most 16 nodes, which is what is simulated"));
    }
    let [nodes, needed, crews] = [nodes, needed, crews].map(|count| count as u8);
    let serving = failover.map_or(Serving::Everybody, Serving::Leader);
    Ok(SystemModel { crews, ..SystemModel::of(nodes, needed, up, repair, serving) })
}

fn exponential(mean_hours: f64) -> Distribution {
    Distribution::Exponential { mean_us: (mean_hours * HOUR_US).round() as Micros }
}

fn seconds(mean: f64) -> Distribution {
    Distribution::Exponential { mean_us: (mean * SECOND_US).round() as Micros }
}

fn convert_distribution(of: &models::Distribution) -> Distribution {
    let us = |hours: f64| (hours * HOUR_US).round() as Micros;
    match of {
        models::Distribution::Exponential(it) => exponential(it.mean_hours),
        models::Distribution::Constant(it) => Distribution::Constant { us: us(it.hours) },
        models::Distribution::Weibull(it) => Distribution::Weibull { shape: it.shape, scale_us: us(it.scale_hours) },
        models::Distribution::Lognormal(it) => {
            Distribution::Lognormal { median_us: us(libm::exp(it.mu_ln_hours)), sigma: it.sigma }
        }
    }
}

/// Converts the coverage to parts per million, if that is exact.
fn ppm(coverage: f64) -> Result<u32, Problem> {
    let ppm = (coverage * 1e6).round();
    if (coverage * 1e6 - ppm).abs() > 1e-6 {
        let expectation = "at most six digits: what is simulated counts in parts of a million";
        return Err(unsupported("params.coverage", &coverage.to_string(), expectation));
    }
    Ok(ppm as u32)
}

fn unsupported(path: &str, found: &str, expectation: &str) -> Problem {
    Mismatch::at(Path::of(path), Actual::literal(found), Expected::Other(expectation.to_owned())).into()
}
