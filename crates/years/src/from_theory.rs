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
        Model::Single(params) => build(1, 1, 1, hours(params.mttf_hours), hours(params.mttr_hours), None),
        Model::Renewal(params) => {
            build(1, 1, 1, convert_distribution(&params.uptime), convert_distribution(&params.repair), None)
        }
        Model::PairHot(params) => pair(params.mttf_hours, params.mttr_hours, params.crews, None),
        Model::PairUnequal(params) => {
            let crews = params.crews.unwrap_or(2);
            let each = [&params.master, &params.slave].map(node_distributions).to_vec();
            Ok(SystemModel { each, ..pair(params.master.mttf_hours, params.master.mttr_hours, crews, None)? })
        }
        Model::Series(params) => series(params),
        Model::PairCold(params) | Model::PairWarm(params) => {
            let instant = with_dormancy(FailoverConfig::lasting(Distribution::none()), params.dormancy_factor);
            pair(params.mttf_hours, params.mttr_hours, params.crews, Some(instant))
        }
        Model::PairFailover(params) => {
            pair(params.mttf_hours, params.mttr_hours, params.crews, Some(failover_of(params)?))
        }
        Model::PairConstant(params) | Model::PairHeartbeat(params) => {
            let us = |seconds: f64| (seconds * SECOND_US).round() as Micros;
            let times = match params.delay {
                Delay::Constant { failover_seconds } => Distribution::Constant { us: us(failover_seconds) },
                Delay::Heartbeat { heartbeat_seconds, timeout_seconds, promote_seconds } => Distribution::Uniform {
                    lo_us: us(timeout_seconds - heartbeat_seconds + promote_seconds),
                    hi_us: us(timeout_seconds + promote_seconds),
                },
            };
            pair(params.mttf_hours, params.mttr_hours, params.crews, Some(FailoverConfig::lasting(times)))
        }
        Model::PairCoverage(params) => {
            let failover = FailoverConfig {
                covered_ppm: ppm(params.coverage)?,
                by_hand: seconds(params.manual_failover_mean_seconds),
                ..FailoverConfig::lasting(seconds(params.failover_mean_seconds))
            };
            pair(params.mttf_hours, params.mttr_hours, params.crews, Some(failover))
        }
        Model::PairLatent(params) => {
            let unseen_until = Some(hours(params.standby_test_mean_hours));
            let failover =
                FailoverConfig { unseen_until, ..FailoverConfig::lasting(seconds(params.failover_mean_seconds)) };
            pair(params.mttf_hours, params.mttr_hours, params.crews, Some(failover))
        }
        Model::PairFailback(params) => {
            let failback =
                Failback { wait: hours(params.failback_wait_mean_hours), takes: seconds(params.failback_mean_seconds) };
            let failover = FailoverConfig {
                failback: Some(failback),
                ..FailoverConfig::lasting(seconds(params.failover_mean_seconds))
            };
            pair(params.mttf_hours, params.mttr_hours, 2, Some(failover))
        }
        Model::KOfN(KOfN::Alike(params)) => {
            let system =
                build(params.n, params.k, params.crews, hours(params.mttf_hours), hours(params.mttr_hours), None)?;
            Ok(SystemModel { rest_while_down: !params.failures_while_down, ..system })
        }
        Model::KOfN(KOfN::Different(_)) => Err(unsupported(
            "params.node_availability",
            "a list",
            "n, mttf_hours and mttr_hours instead: what is simulated are times",
        )),
        Model::QuorumLeader(params) => {
            let election = seconds(params.election_mean_seconds);
            let failover = FailoverConfig {
                restart: Some(election.clone()),
                repaired_serves: false,
                ..FailoverConfig::lasting(election)
            };
            build(params.n, params.k, params.crews, hours(params.mttf_hours), hours(params.mttr_hours), Some(failover))
        }
        Model::ManagedCluster(params) => Ok(managed(params)),
        Model::LoadShared(params) => {
            let system = build(
                params.n,
                1,
                params.crews,
                hours(params.mttf_hours_at_full_strength),
                hours(params.mttr_hours),
                None,
            )?;
            Ok(SystemModel { stress: params.gamma, ..system })
        }
        other => {
            let known = SIMULATED.iter().map(|name| (*name).to_owned()).collect();
            let expected = Expected::OneOf(known);
            Err(Mismatch::at(Path::of("params.model"), Actual::json(&other.name().into()), expected).into())
        }
    }
}

/// Returns the system model for lease-holding replicas and their manager.
pub(super) fn managed(params: &ManagedCluster) -> SystemModel {
    let (up, repair, lease) =
        (exponential(params.mttf_hours), exponential(params.mttr_hours), seconds(params.lease_mean_seconds));
    let failover = FailoverConfig {
        restart: Some(seconds(params.promotion_mean_seconds)),
        repaired_serves: false,
        ..FailoverConfig::lasting(seconds(params.lease_mean_seconds + params.promotion_mean_seconds))
    };
    let manager = Dependency {
        what: DependencyKind::Manager,
        nodes: params.members as u8,
        needed: (params.members / 2 + 1) as u8,
        up: up.clone(),
        repair: repair.clone(),
        takeover: seconds(params.election_mean_seconds),
        common_cause: None,
        goes_on: Some(lease),
        zones: Vec::new(),
    };
    let holders = SystemModel::of(params.copies as u8, 1, up, repair, Serving::Leader(failover));
    SystemModel { supports: vec![manager], ..holders }
}

/// Returns the failover settings of a pair.
fn failover_of(params: &Failover) -> Result<FailoverConfig, Problem> {
    let factor = params.dormancy_factor.unwrap_or(1.0);
    if factor < 1.0 && params.restart_mean_seconds.is_some() {
        // During a restart, the Markov chain applies the leader's failure rate, but the simulation does so only once
        // the node leads.
        let expectation = "no such field beside a dormancy_factor below 1";
        return Err(unsupported("params.restart_mean_seconds", "one", expectation));
    }
    let failover = FailoverConfig {
        repair_waits: params.during == DuringFailover::NoRepair,
        restart: params.restart_mean_seconds.map(seconds),
        ..FailoverConfig::lasting(seconds(params.failover_mean_seconds))
    };
    Ok(with_dormancy(failover, factor))
}

/// Applies a dormancy factor to the standbys.
fn with_dormancy(failover: FailoverConfig, dormancy_factor: f64) -> FailoverConfig {
    let cold = dormancy_factor <= 0.0;
    FailoverConfig { cold, dormancy_factor: if cold { 1.0 } else { dormancy_factor }, ..failover }
}

/// Returns the system model for components in series, each with its own distributions.
fn series(params: &Series) -> Result<SystemModel, Problem> {
    let count = params.components.len() as u32;
    let first = params.components.first().cloned().unwrap_or_default();
    let system = build(count, count, count, exponential(first.mttf_hours), exponential(first.mttr_hours), None)?;
    let each = params.components.iter().map(node_distributions).collect();
    Ok(SystemModel { each, rest_while_down: params.while_down == WhileDown::Frozen, ..system })
}

fn node_distributions(params: &Single) -> NodeDistributions {
    NodeDistributions { up: Some(exponential(params.mttf_hours)), repair: Some(exponential(params.mttr_hours)) }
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

fn convert_distribution(distribution: &models::Distribution) -> Distribution {
    let us = |hours: f64| (hours * HOUR_US).round() as Micros;
    match distribution {
        models::Distribution::Exponential(params) => exponential(params.mean_hours),
        models::Distribution::Constant(params) => Distribution::Constant { us: us(params.hours) },
        models::Distribution::Weibull(params) => {
            Distribution::Weibull { shape: params.shape, scale_us: us(params.scale_hours) }
        }
        models::Distribution::Lognormal(params) => {
            Distribution::Lognormal { median_us: us(libm::exp(params.mu_ln_hours)), sigma: params.sigma }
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
