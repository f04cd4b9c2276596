//! Finds the analytical model that exactly matches a system model, if there is one.
//!
//! A model matches if its Markov chain has exactly the system's transitions. That normally requires exponential
//! durations. The exceptions are a single node, and a pair whose failover time is constant or starts with a missed
//! heartbeat.

use ha_lab_sim::Micros;
use ha_lab_theory::models::{
    self, Coverage, Delay, DistinctNodes, DuringFailover, Failover, IdenticalNodes, KOfN, LatentFailure, LoadShared,
    ManagedCluster, Pair, QuorumLeader, Series, Single, Standby, TimedFailover, UnequalPair, WhileDown,
};
use ha_lab_theory::{Model, Share, limits};

use super::distribution::Distribution;
use super::from_theory;
use super::model::{Failback, FailoverConfig, Serving, SystemModel};

const HOUR_US: f64 = 3.6e9;
const SECOND_US: f64 = 1e6;
const ALWAYS_PPM: u32 = 1_000_000;

/// Returns the matching analytical model, or `None` if there is none.
pub fn model_of(system: &SystemModel) -> Option<Model> {
    let has_extra_failures =
        !system.zones.is_empty() || system.maintenance.is_some() || !system.other_causes.is_empty();
    if system.common_cause.is_some() || has_extra_failures {
        return None;
    }
    if !system.supports.is_empty() {
        return managed(system);
    }
    if !system.each.is_empty() {
        return (system.serving == Serving::Everybody).then(|| distinct_nodes(system)).flatten();
    }
    let (nodes, needed, crews) = (u32::from(system.nodes), u32::from(system.needed), u32::from(system.crews));
    let failover = match &system.serving {
        Serving::Leader(failover) => failover,
        Serving::Everybody if nodes == 1 => {
            // Only the means matter, for any distribution (renewal-reward theorem).
            let [mttf_hours, mttr_hours] = [&system.up, &system.repair].map(|times| times.mean_us() / HOUR_US);
            return Some(Model::Single(Single { mttf_hours, mttr_hours }));
        }
        Serving::Everybody => {
            let (mttf_hours, mttr_hours) = (hours(&system.up)?, hours(&system.repair)?);
            if system.stress > 0.0 {
                let shared = LoadShared {
                    n: nodes,
                    mttf_hours_at_full_strength: mttf_hours,
                    mttr_hours,
                    gamma: system.stress,
                    node_capacity: 1.0,
                    demand: 1.0,
                    crews,
                };
                return (needed == 1).then_some(Model::LoadShared(shared));
            }
            let failures_while_down = !system.rest_while_down;
            let identical = IdenticalNodes { n: nodes, k: needed, mttf_hours, mttr_hours, crews, failures_while_down };
            return Some(Model::KOfN(KOfN::Alike(identical)));
        }
    };
    let (mttf_hours, mttr_hours) = (hours(&system.up)?, hours(&system.repair)?);
    if system.stress > 0.0 || failover.in_sync || failover.witness {
        return None;
    }
    if !failover.repaired_serves {
        let election = FailoverConfig {
            restart: Some(failover.automatic.clone()),
            repaired_serves: false,
            by_hand: failover.by_hand.clone(),
            ..FailoverConfig::lasting(failover.automatic.clone())
        };
        let election_mean_seconds = seconds(&failover.automatic)?;
        let quorum = QuorumLeader { n: nodes, k: needed, mttf_hours, mttr_hours, election_mean_seconds, crews };
        return (*failover == election).then_some(Model::QuorumLeader(quorum));
    }
    if (nodes, needed) != (2, 1) {
        return None;
    }
    pair(failover, mttf_hours, mttr_hours, crews)
}

/// Returns the model for a system whose only dependency is a manager.
fn managed(system: &SystemModel) -> Option<Model> {
    let (Serving::Leader(failover), [manager]) = (&system.serving, &system.supports[..]) else { return None };
    let cluster = ManagedCluster {
        copies: system.nodes.into(),
        members: manager.nodes.into(),
        mttf_hours: hours(&system.up)?,
        mttr_hours: hours(&system.repair)?,
        lease_mean_seconds: seconds(manager.goes_on.as_ref()?)?,
        promotion_mean_seconds: seconds(failover.restart.as_ref()?)?,
        election_mean_seconds: seconds(&manager.takeover)?,
    };
    (cluster.copies.max(cluster.members) <= limits::MANAGED && from_theory::managed(&cluster) == *system)
        .then_some(Model::ManagedCluster(cluster))
}

/// Returns the model for non-identical nodes that all serve.
fn distinct_nodes(system: &SystemModel) -> Option<Model> {
    let nodes = 0..system.nodes;
    let times = |node| (system.up_of(node), system.repair_of(node, 0));
    if system.stress > 0.0 {
        return None;
    }
    let node = |node| Some(Single { mttf_hours: hours(times(node).0)?, mttr_hours: hours(times(node).1)? });
    if system.rest_while_down {
        // Nodes don't fail while another is down, so one crew is enough.
        let components = nodes.map(node).collect::<Option<Vec<_>>>()?;
        let series = Series { components, while_down: WhileDown::Frozen };
        return (system.needed == system.nodes).then_some(Model::Series(series));
    }
    if system.crews == system.nodes {
        // The nodes are independent, so only their means matter.
        let share = |node| Share::of_times(times(node).0.mean_us(), times(node).1.mean_us());
        let distinct_nodes = DistinctNodes { nodes: nodes.map(share).collect(), k: system.needed.into() };
        return Some(Model::KOfN(KOfN::Different(distinct_nodes)));
    }
    let unequal = UnequalPair { master: node(0)?, slave: node(1)?, crews: Some(1) };
    ((system.nodes, system.needed) == (2, 1)).then_some(Model::PairUnequal(unequal))
}

fn pair(config: &FailoverConfig, mttf_hours: f64, mttr_hours: f64, crews: u32) -> Option<Model> {
    let FailoverConfig { automatic, by_hand, covered_ppm, restart, repair_waits, failback, cold, unseen_until, .. } =
        config;
    let covered = *covered_ppm == ALWAYS_PPM;
    let dormancy_factor = if *cold { 0.0 } else { config.dormancy_factor };
    let hot = dormancy_factor >= 1.0;
    let has_no_options = failback.is_none() && unseen_until.is_none() && restart.is_none() && !repair_waits;
    if *automatic == Distribution::none() {
        let standby = if *cold { Standby::Cold } else { Standby::Warm };
        let pair = Pair { standby, mttf_hours, mttr_hours, dormancy_factor, crews };
        let model = if *cold { Model::PairCold(pair) } else { Model::PairWarm(pair) };
        return (has_no_options && covered).then_some(model);
    }
    // The models below support none of these additional options.
    let plain = restart.is_none() && !repair_waits && hot;
    match (failback, unseen_until) {
        (Some(Failback { wait, takes }), None) if plain && covered && crews == 2 => {
            let failback = models::Failback {
                mttf_hours,
                mttr_hours,
                failover_mean_seconds: seconds(automatic)?,
                failback_wait_mean_hours: hours(wait)?,
                failback_mean_seconds: seconds(takes)?,
            };
            Some(Model::PairFailback(failback))
        }
        (None, Some(test)) if plain && covered => {
            let (failover_mean_seconds, standby_test_mean_hours) = (seconds(automatic)?, hours(test)?);
            let latent =
                LatentFailure { mttf_hours, mttr_hours, failover_mean_seconds, standby_test_mean_hours, crews };
            Some(Model::PairLatent(latent))
        }
        (None, None) if plain && !covered => {
            let coverage = Coverage {
                mttf_hours,
                mttr_hours,
                failover_mean_seconds: seconds(automatic)?,
                coverage: f64::from(*covered_ppm) / f64::from(ALWAYS_PPM),
                manual_failover_mean_seconds: seconds(by_hand)?,
                crews,
            };
            Some(Model::PairCoverage(coverage))
        }
        (None, None) if covered => match *automatic {
            Distribution::Constant { us } if plain => {
                let delay = Delay::Constant { failover_seconds: us as f64 / SECOND_US };
                Some(Model::PairConstant(TimedFailover { mttf_hours, mttr_hours, delay, crews }))
            }
            Distribution::Uniform { lo_us, hi_us } if plain => Some(Model::PairHeartbeat(TimedFailover {
                mttf_hours,
                mttr_hours,
                delay: heartbeat(lo_us, hi_us),
                crews,
            })),
            // A restarting node fails at the standby rate here, but at the leader's rate in the Markov chain.
            _ if !hot && restart.is_some() => None,
            _ => {
                let during = if *repair_waits { DuringFailover::NoRepair } else { DuringFailover::Resume };
                let restart_mean_seconds = match restart {
                    Some(restart) => Some(seconds(restart)?),
                    None => None,
                };
                let failover = Failover {
                    mttf_hours,
                    mttr_hours,
                    failover_mean_seconds: seconds(automatic)?,
                    crews,
                    during,
                    dormancy_factor: (!hot).then_some(dormancy_factor),
                    restart_mean_seconds,
                };
                Some(Model::PairFailover(failover))
            }
        },
        _ => None,
    }
}

/// Splits a uniform failover time into heartbeat detection and promotion, which gets half of the minimum.
fn heartbeat(lo_us: Micros, hi_us: Micros) -> Delay {
    let promote_us = lo_us as f64 / 2.0;
    Delay::Heartbeat {
        heartbeat_seconds: (hi_us - lo_us) as f64 / SECOND_US,
        timeout_seconds: (hi_us as f64 - promote_us) / SECOND_US,
        promote_seconds: promote_us / SECOND_US,
    }
}

/// Returns the mean in hours if the distribution is exponential.
fn hours(times: &Distribution) -> Option<f64> {
    times.has_no_memory().then(|| times.mean_us() / HOUR_US)
}

fn seconds(times: &Distribution) -> Option<f64> {
    times.has_no_memory().then(|| times.mean_us() / SECOND_US)
}
