//! Predictions for systems in which a manager chooses the master. Lease expiry replaces the heartbeat timeout, and
//! failover needs a majority of the manager.
//!
//! While nothing else fails, the service doesn't need the manager (static stability). But a lease that can't be renewed
//! expires, so a manager outage that outlasts the lease takes the service down. The manager is therefore in series,
//! counting only those outages.

use ha_lab_engine::scenario::{Class, Cluster, LeaseConfig, Manager, ManagerLease, MasterStandby, Scenario, Workers};
use ha_lab_systems::ha::config::{Config, ReplicationMode};
use ha_lab_systems::ha::manager::registry;
use ha_lab_systems::ha::patroni::STATUS_TIMEOUT_US;
use ha_lab_theory::models::Succession;

use super::election::{Election, election, quorum};
use super::failover::{
    Latencies, client_steps, detection_timeout, probe_latency_us, solve_with_helpers, stall, write, write_nodes,
};
use super::heartbeat_age::LeaderTraffic;
use super::step::{Part, PredictedPhase, Step, Term, steps, sum_us, syncs, trips};
use super::{HOUR_US, InSeries, Model, Rates, Series, SystemPrediction, agrees_in_sync, solve_steady_state};

/// Returns the mean leader election time of a manager with `members` members that holds leases with these settings.
pub(crate) fn election_us(scenario: &Scenario, manager: &Manager, members: u8, lease: &LeaseConfig) -> f64 {
    let traffic = LeaderTraffic::heartbeats_only(lease.keep_alive_us.max(1) as f64);
    let members = u32::from(members.max(1));
    let counts = (members, members.saturating_sub(1));
    election(manager, counts, &Latencies::of(scenario), traffic, scenario.network.connection_timeout_us).total_us()
}

/// The settings that a leased master and a sharded cluster have in common.
struct Managed<'a> {
    manager: &'a Manager,
    members: u32,
    lease: &'a LeaseConfig,
    nodes: u32,
    recovery_us: u64,
    start_up_us: u64,
}

impl Managed<'_> {
    /// Returns the manager's leader election. Its only regular traffic is keep-alives.
    fn election(&self, scenario: &Scenario, times: &Latencies) -> Election {
        let traffic = LeaderTraffic::heartbeats_only(self.lease.keep_alive_us.max(1) as f64);
        let counts = (self.members, self.members.saturating_sub(1));
        election(self.manager, counts, times, traffic, scenario.network.connection_timeout_us)
    }

    /// Returns the manager as a component in series, if its members fail. Only outages that outlast a lease
    /// count, or those in which the master fails if it keeps serving without its lease.
    fn in_series(
        &self,
        scenario: &Scenario,
        times: &Latencies,
        nodes: Rates,
        assumed: Option<Rates>,
    ) -> Option<InSeries> {
        let rates = Rates::of_others(scenario, Class::Members, assumed)?;
        let election = self.election(scenario, times);
        let (takeover_us, again_us) = (election.total_us(), election.restart_total_us());
        let succession = quorum(self.members, rates, takeover_us, again_us);
        // Count only the loss of the majority, because an election alone is shorter than any lease.
        let (availability, _) = solve_steady_state(&succession.chain());
        let elections = takeover_us / rates.mttf_us;
        let no_majority = (availability.down - elections).max(0.0);
        // Without a majority, this many members are repaired in parallel.
        let missing = f64::from(self.members - self.members / 2);
        let outage_us = rates.mttr_us / missing;
        let outlasts = if self.lease.checked && !self.lease.failsafe {
            libm::exp(-(self.lease.ttl_us as f64) / outage_us)
        } else {
            outage_us / (outage_us + nodes.mttf_us)
        };
        let share = ha_lab_theory::Share::but((no_majority * outlasts).min(1.0));
        Some(InSeries { part: Series::Manager, share, outages_per_hour: share.down / outage_us * HOUR_US })
    }

    /// Returns the model, the failover and restart steps, and the undetected time. `client_steps` returns how clients
    /// reach the new owner, given the time since the old one failed.
    fn system(
        &self,
        scenario: &Scenario,
        rates: Rates,
        client_steps: impl Fn(f64) -> [Step; 2],
    ) -> (Succession, Vec<Step>, Vec<Step>, f64) {
        let times = Latencies::of(scenario);
        let (node, client, sync_us) = (times.node_us, times.client_us, times.sync_us);
        // The manager may grant a different TTL than requested.
        let (ttl_us, keep_alive_us) = (registry::ttl_us(&scenario.config(scenario.seed)), self.lease.keep_alive_us);
        let term = Term::Lease { ttl_us, keep_alive_us };
        let mut expiry = vec![Part { term, us: ttl_us as f64 - keep_alive_us as f64 / 2.0 + node }];
        if let Manager::Zookeeper(zookeeper) = self.manager {
            let tick_us = zookeeper.tick_us;
            expiry.push(Part { term: Term::NextTick { tick_us }, us: tick_us as f64 / 2.0 });
        }
        // The revocation goes through the log, and then the next owner is notified.
        let mut decided = vec![trips(2, node), syncs(1, sync_us), trips(1, node)];
        if let Some(poll_us) = self.lease.poll_us {
            let us = first_poll_after_expiry(self.nodes.saturating_sub(1).max(1)) * poll_us as f64;
            decided.push(Part { term: Term::Polls { poll_us }, us });
        }
        let config = scenario.config(scenario.seed);
        if config.agent().is_some() {
            decided.extend([Part { term: Term::StatusTimeout, us: STATUS_TIMEOUT_US as f64 }, trips(9, node)]);
        } else if self.lease.failsafe {
            // The other replicas vouch for the old master until the failsafe leases that they granted expire. Half of
            // the time that is after the manager's lease, and they report it with their next keep-alive.
            let interval_us = keep_alive_us as f64;
            let vouched_us = interval_us / 6.0 + interval_us / 2.0 / f64::from(self.nodes.max(1));
            decided.push(Part { term: Term::LeaseLeft { length_us: ttl_us }, us: vouched_us });
        }
        let decide = Step::new(PredictedPhase::Decide, decided);
        let startup = [
            Part { term: Term::StartUp { start_up_us: self.start_up_us }, us: self.start_up_us as f64 },
            Part { term: Term::Recovery { recovery_us: self.recovery_us }, us: self.recovery_us as f64 },
        ];
        let promote = Step::new(PredictedPhase::Promote, startup);
        let detect = Step::new(PredictedPhase::Detect, expiry);
        let elapsed_us = detect.us() + decide.us() + promote.us();
        let [redirect, resume] = client_steps(elapsed_us);
        let failover = steps([detect, decide.clone(), promote.clone(), redirect, resume]);
        // A node that returns has to register again.
        let registers = Step::new(PredictedPhase::Detect, [trips(3, node)]);
        let [redirect, resume] = client_steps(f64::INFINITY);
        let again = steps([registers, decide, promote, redirect, resume]);
        let unseen_us = times.unseen_us(probe_latency_us(scenario, &times, 2.0 * node));
        let measured = |us: f64| SystemPrediction::observed_seconds(us, unseen_us);
        // The master drops a silent standby from the in-sync set itself, usually long before its lease expires.
        let (limit_us, _) = detection_timeout(scenario, &config.nodes.detection, &times);
        let stall = stall(config.write_quorum(), ttl_us.min(limit_us as u64) as f64, &times);
        // Patroni replaces it only in the loop after its member key has expired.
        let stall = if config.agent().is_some() { patroni_stall(&config, ttl_us) } else { stall };
        // Copies that wait for further workers can't fail.
        let stall = stall.filter(|_| self.nodes > 1);
        let succession = Succession {
            write: write_nodes(&config),
            in_sync: agrees_in_sync(scenario),
            takeover_seconds: measured(sum_us(&failover)),
            again_seconds: measured(sum_us(&again)),
            rejoin_seconds: measured(4.0 * node + client),
            stall,
            ..rates.nodes(self.nodes)
        };
        (succession, failover, again, unseen_us)
    }
}

/// Returns how long after its expiry the first of several candidates takes a lease, on average and in retry periods.
///
/// One of a candidate's polls has to see the last renewal, and another the expiry. Each waits for the rest of an interval that is
/// drawn between 1 and 2.2 periods. The result is the mean of the shortest such sum, integrated numerically.
fn first_poll_after_expiry(candidates: u32) -> f64 {
    const STEPS: u32 = 110;
    const LONGEST: f64 = 2.2;
    let step = LONGEST / f64::from(STEPS);
    let middle = |index: u32| (f64::from(index) + 0.5) * step;
    // The rest of an interval has the density P(interval > x) / E(interval).
    let chance =
        |index: u32| ((LONGEST - middle(index)) / (LONGEST - 1.0)).min(1.0) * step / f64::midpoint(1.0, LONGEST);
    let (mut still_waits, mut mean) = (1.0, 0.0);
    for sum in 0..2 * STEPS {
        mean += step * libm::pow(still_waits, candidates.into());
        let first_waits = sum.saturating_sub(STEPS - 1)..=sum.min(STEPS - 1);
        still_waits -= first_waits.map(|first| chance(first) * chance(sum - first)).sum::<f64>();
    }
    mean
}

/// Returns below how many nodes the loss of a standby stalls Patroni's writes, and the mean stall in seconds.
fn patroni_stall(config: &Config, ttl_us: u64) -> Option<(u32, f64)> {
    let standbys = config.nodes.standbys;
    let stall_seconds = (ttl_us + config.cluster()?.workers.lease.keep_alive_us / 2) as f64 / 1e6;
    match config.nodes.replication.mode {
        ReplicationMode::SemiSync { standbys: count } => Some((1 + u32::from(count.min(standbys)), stall_seconds)),
        ReplicationMode::Sync => {
            // Only some of the standbys are synchronous.
            let share =
                f64::from(config.agent()?.synchronous_node_count.unwrap_or(1).min(standbys)) / f64::from(standbys);
            Some((1 + u32::from(standbys), share * stall_seconds))
        }
        _ => None,
    }
}

/// Predicts a master that holds a lease in a manager.
pub(super) fn leased_master(
    scenario: &Scenario,
    pair: &MasterStandby,
    lease: &ManagerLease,
    rates: Rates,
    others: Option<Rates>,
) -> SystemPrediction {
    let MasterStandby { standbys, standby, recovery_us, .. } = pair;
    let managed = Managed {
        manager: &lease.ensemble,
        members: u32::from(lease.members.0.max(1)),
        lease: &lease.lease,
        nodes: u32::from(*standbys) + 1,
        recovery_us: *recovery_us,
        start_up_us: standby.start_up_us,
    };
    let times = Latencies::of(scenario);
    // An expired lease removes its holder from the in-sync set, so writes don't wait for the old master.
    let steps_to_owner = |elapsed_us: f64| client_steps(scenario, pair, &times, elapsed_us, None, f64::INFINITY);
    let (succession, failover, again, unseen_us) = managed.system(scenario, rates, steps_to_owner);
    let (succession, share, outages_per_hour) = solve_with_helpers(pair, &succession, None);
    let manager = managed.in_series(scenario, &times, rates, others);
    SystemPrediction {
        model: Model::Failover(succession),
        failover,
        again,
        unseen_us,
        share,
        outages_per_hour,
        manager,
    }
}

/// Predicts a sharded cluster. Each shard is as available as its replicas. The system's availability is the mean over
/// the shards, and its outages are those of all shards.
pub(super) fn shards(
    scenario: &Scenario,
    cluster: &Cluster,
    workers: &Workers,
    rates: Rates,
    others: Option<Rates>,
) -> SystemPrediction {
    let Cluster { manager, members, write_us, .. } = cluster;
    let managed = Managed {
        manager,
        members: u32::from((*members).max(1)),
        lease: &workers.lease,
        nodes: u32::from(workers.copies.clamp(1, workers.count.max(1))),
        recovery_us: workers.recovery_us,
        start_up_us: 0,
    };
    let times = Latencies::of(scenario);
    let (node, client) = (times.node_us, times.client_us);
    // The balancer learns of the new owner immediately.
    let steps_to_owner = |_: f64| {
        let request = [times.next_probe(), trips(3, node), write(*write_us), syncs(1, times.sync_us)];
        let response = [trips(1, node), trips(1, client)];
        [
            Step::new(PredictedPhase::Redirect, []),
            Step::new(PredictedPhase::Resume, request.into_iter().chain(response)),
        ]
    };
    let (holders, failover, again, unseen_us) = managed.system(scenario, rates, steps_to_owner);
    let (share, outages_per_hour) = solve_steady_state(&holders.chain());
    let shards = u32::from(workers.shards.max(1));
    let manager = managed.in_series(scenario, &times, rates, others);
    SystemPrediction {
        model: Model::Shards { holders, shards },
        failover,
        again,
        unseen_us,
        share,
        outages_per_hour,
        manager,
    }
}
