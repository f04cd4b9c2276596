//! How much of each tier's capacity the load uses, from mean times and without queueing.
//!
//! | tier | its capacity is limited by |
//! | --- | --- |
//! | load balancers | their rate limit |
//! | app servers | their workers, which a request keeps during all of its calls; their database connections; their rate limit |
//! | dependency, cache, pool | their workers and their rate limit |
//! | data nodes | the busiest node, which serves one request at a time |
//!
//! Probes use no capacity, and retries are left out.

use ha_lab_engine::scenario::{Durability, Router, Scenario, Theory};
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Config;
use ha_lab_systems::ha::ingress::Ingress;
use ha_lab_systems::ha::pool::WorkerConfig;
use ha_lab_systems::ha::protection::RateLimit;
use ha_lab_systems::ha::service::{CacheConfig, ServiceConfig, Tier};
use ha_lab_systems::ha::shape::Decider;

use super::failover::Latencies;
use super::{Series, midpoint_us};

/// The load on a tier, as a share of its capacity.
#[derive(Clone, Copy, Debug, PartialEq, serde::Serialize)]
pub struct Utilization {
    /// The tier.
    pub part: Series,
    /// The load divided by the capacity. From 1 on, the tier is overloaded.
    pub share: f64,
}

/// Returns the utilization of each tier that has a capacity, while all machines are up. It is empty if there is no load.
pub fn utilization(scenario: &Scenario) -> Vec<Utilization> {
    Load::of(scenario).utilization(None)
}

/// Returns the busiest tier, if it is overloaded while all machines are up.
pub fn overloaded(scenario: &Scenario) -> Option<Utilization> {
    utilization(scenario).into_iter().filter(|tier| tier.share >= 1.0).max_by(|a, b| a.share.total_cmp(&b.share))
}

/// A scenario's load.
pub(super) struct Load<'a> {
    scenario: &'a Scenario,
    config: Config,
    times: Latencies,
    reads_per_us: f64,
    writes_per_us: f64,
    /// The share of reads that the cache answers while all its nodes are up.
    hit_ratio: f64,
}

impl<'a> Load<'a> {
    pub(super) fn of(scenario: &'a Scenario) -> Self {
        let clients = &scenario.clients;
        let per_us = clients.mean_gap_us.map_or(0.0, |gap_us| f64::from(clients.client_groups) / gap_us.max(1) as f64);
        let reads_per_us = per_us * f64::from(clients.read_permille.min(1_000)) / 1e3;
        let writes_per_us = (per_us - reads_per_us).max(0.0);
        let cache = scenario.service.as_ref().and_then(|service| service.cache);
        let hit_ratio = cache.map_or(0.0, |cache| hit_ratio(&cache, reads_per_us, writes_per_us));
        let (config, times) = (scenario.config(scenario.seed), Latencies::of(scenario));
        Self { scenario, config, times, reads_per_us, writes_per_us, hit_ratio }
    }

    fn per_us(&self) -> f64 {
        self.reads_per_us + self.writes_per_us
    }

    /// Returns the utilization of the tiers, without one machine of the tier `short` if that has several.
    fn utilization(&self, short: Option<Series>) -> Vec<Utilization> {
        let up = |part, machines: usize| (machines - usize::from(short == Some(part) && machines > 1)).max(1) as f64;
        let (machines, mut tiers) = (&self.config.layout.service, Vec::new());
        let caches = machines.caches.len().saturating_sub((short == Some(Series::Cache)).into());
        let hit_ratio = self.hit_ratio_with(caches);
        if let Some(service) = &self.scenario.service {
            let mut apps = machines.apps.len();
            let has_one_active = self.scenario.ingress.as_ref().and_then(Ingress::vrrp).is_some();
            if let Some(options) = &service.load_balancers {
                let active = if has_one_active { 1 } else { machines.load_balancers.len() };
                let share = limited(self.per_us(), options.rate_limit) / up(Series::LoadBalancers, active);
                tiers.push((Series::LoadBalancers, share));
                apps = apps.saturating_sub(options.backups.into());
            } else if has_one_active {
                apps = 1;
            }
            tiers.push((Series::Apps, self.busy_apps_with(service, hit_ratio) / up(Series::Apps, apps)));
        }
        tiers.extend(Tier::sides().filter_map(|tier| self.side_tier(tier, caches)));
        tiers.push((Series::Nodes, self.database(hit_ratio, up(Series::Nodes, self.config.layout.data.len()))));
        tiers.into_iter().filter(|(_, share)| *share > 0.0).map(|(part, share)| Utilization { part, share }).collect()
    }

    /// Returns the utilization of a tier that the app servers call besides the data system, while `caches` cache nodes are up.
    fn side_tier(&self, tier: Tier, caches: usize) -> Option<(Series, f64)> {
        match tier {
            Tier::Dependency => {
                let options = self.scenario.dependency().filter(|_| !self.scenario.skips_dependency())?;
                let calls_per_us = self.per_us() * f64::from(options.share_permille) / 1e3;
                Some((Series::Dependency, busy(calls_per_us, &options.worker)))
            }
            Tier::Cache => {
                let cache = self.scenario.service.as_ref()?.cache.filter(|_| caches > 0)?;
                let lookups = self.reads_per_us * cache.service_us as f64;
                Some((Series::Cache, lookups.max(limited(self.reads_per_us, cache.rate_limit)) / caches as f64))
            }
            Tier::Clients
            | Tier::Ingress
            | Tier::LoadBalancers
            | Tier::Apps
            | Tier::Router
            | Tier::Database
            | Tier::Kubernetes => None,
        }
    }

    /// Whether a tier is overloaded with all machines up, or after a single failure whose overload the model leaves out.
    pub(super) fn exceeds_capacity(&self) -> bool {
        let spare_cache = (self.caches_needed() < self.config.layout.service.caches.len()).then_some(Series::Cache);
        [None, Some(Series::LoadBalancers), Some(Series::Nodes), spare_cache]
            .into_iter()
            .any(|short| self.utilization(short).iter().any(|tier| tier.share >= 1.0))
    }

    /// Returns the utilization of the busiest data node, while `nodes` of them are up.
    fn database(&self, hit_ratio: f64, nodes: f64) -> f64 {
        let reads_per_us = self.reads_per_us * (1.0 - hit_ratio);
        if let Theory::KOfN(pool) = self.scenario.system.theory() {
            return busy(reads_per_us + self.writes_per_us, &pool.worker_with_dependency())
                / if self.config.layout.is_direct_pool { 1.0 } else { nodes };
        }
        let shards = f64::from(self.config.shards().max(1));
        let owned = libm::ceil(shards / nodes) / shards;
        let read = if self.config.clients.reads_anywhere { 1.0 / nodes } else { owned };
        reads_per_us * self.config.nodes.read_us as f64 * read
            + self.writes_per_us * self.config.nodes.write_us as f64 * owned
    }

    /// Returns the hit ratio with this many cache nodes up. A dead node's items move to the others only if it is ejected.
    fn hit_ratio_with(&self, up: usize) -> f64 {
        let cache = self.scenario.service.as_ref().and_then(|service| service.cache);
        cache.map_or(0.0, |cache| {
            let reachable = if cache.eject_us > 0 { up.min(1) as f64 } else { up as f64 / f64::from(cache.nodes) };
            self.hit_ratio * reachable
        })
    }

    /// Returns the number of cache nodes without which the database is overloaded. It is 0 if the cache makes no such difference.
    pub(super) fn caches_needed(&self) -> usize {
        let nodes = self.config.layout.data.len().max(1) as f64;
        let is_enough = |up: &usize| self.database(self.hit_ratio_with(*up), nodes) < 1.0;
        (0..=self.config.layout.service.caches.len()).find(is_enough).unwrap_or(0)
    }

    /// Returns the number of app servers that the load keeps busy.
    pub(super) fn busy_apps(&self, service: &ServiceConfig) -> f64 {
        self.busy_apps_with(service, self.hit_ratio)
    }

    fn busy_apps_with(&self, service: &ServiceConfig, hit_ratio: f64) -> f64 {
        let app = &service.app;
        let workers = self.busy_workers(service, hit_ratio) / f64::from(app.worker.servers.max(1));
        let connections = app.database_policy().bulkhead.map_or(app.connections, |bulkhead| bulkhead.calls);
        let connections = self.database_calls(hit_ratio) / f64::from(connections.max(1));
        workers.max(connections).max(limited(self.per_us(), app.worker.rate_limit))
    }

    /// Returns the mean number of requests that hold a worker of an app server.
    fn busy_workers(&self, service: &ServiceConfig, hit_ratio: f64) -> f64 {
        let lookup_us = service.cache.map_or(0.0, |cache| 2.0 * self.times.client_us + cache.service_us as f64);
        self.per_us() * self.app_us(service) + self.reads_per_us * lookup_us + self.database_calls(hit_ratio)
    }

    /// Returns the mean time that a request spends in an app server and its dependency.
    fn app_us(&self, service: &ServiceConfig) -> f64 {
        let machines = &self.config.layout.service;
        let trip_us = self.times.client_us + self.distance_us(&machines.apps, machines.dependency.as_slice());
        let dependency_us = service.dependency.map_or(0.0, |options| {
            f64::from(options.share_permille) / 1e3 * (2.0 * trip_us + options.worker.service_us as f64)
        });
        service.app.worker.service_us as f64 + dependency_us
    }

    /// Returns the mean latency that zones add between two groups of machines.
    fn distance_us(&self, from: &[MachineId], to: &[MachineId]) -> f64 {
        let between = |from: MachineId, to: MachineId| {
            let (geography, placement) = (self.scenario.network.geography.as_ref()?, self.config.placement.as_ref()?);
            Some(geography.latency_us(placement.zone(from)?, placement.zone(to)?))
        };
        let sum_us: u64 = from.iter().flat_map(|from| to.iter().filter_map(|to| between(*from, *to))).sum();
        sum_us as f64 / (from.len() * to.len()).max(1) as f64
    }

    /// Returns the mean number of calls to the data system that are in flight.
    fn database_calls(&self, hit_ratio: f64) -> f64 {
        let read_us = self.path_us() + self.config.nodes.read_us as f64;
        self.reads_per_us * (1.0 - hit_ratio) * read_us + self.writes_per_us * self.write_us()
    }

    /// Returns the round trip from the data system's callers to a node.
    fn path_us(&self) -> f64 {
        let has_router = self.scenario.shape().has_balancers || matches!(self.scenario.router, Router::Proxy(_));
        2.0 * self.times.client_us * if has_router { 2.0 } else { 1.0 }
    }

    /// Returns the mean time of a write to the data system.
    fn write_us(&self) -> f64 {
        let (times, nodes) = (&self.times, &self.config.nodes);
        let sync_us = if nodes.replication.durability == Durability::Received { 0.0 } else { times.sync_us as f64 };
        let waits = self.config.write_quorum().standbys_awaited() > 0
            || self.scenario.shape().decider == Decider::Members && self.config.layout.data.len() > 1;
        self.path_us() + nodes.write_us as f64 + sync_us + if waits { 2.0 * times.node_us } else { 0.0 }
    }

    /// Whether a write on a new connection takes longer than its caller waits, even without queueing.
    pub(super) fn is_too_slow(&self) -> bool {
        let first_write_us = 2.0 * self.times.client_us + self.write_us();
        let to_clients = self.scenario.network.to_clients;
        let request_us = self.scenario.service.as_ref().map_or(0.0, |service| {
            4.0 * midpoint_us(to_clients.lo_us, to_clients.hi_us) + self.app_us(service) + first_write_us
        });
        first_write_us > self.times.timeout_us || request_us > self.scenario.clients.timeout_us as f64
    }

    /// Whether the clients' retries alone can keep the app servers overloaded, once an outage has filled their queues.
    pub(super) fn sustains_retry_storm(&self) -> bool {
        let clients = &self.scenario.clients;
        let attempts = if clients.retry_budget.is_some() { 1.0 } else { f64::from(clients.attempts) };
        self.scenario.service.as_ref().is_some_and(|service| {
            let is_overloaded = |tier: &Utilization| tier.part == Series::Apps && tier.share * attempts >= 1.0;
            attempts > 1.0 && self.utilization(None).iter().any(is_overloaded) && !self.apps_shed_excess(service)
        })
    }

    /// Whether overloaded app servers reject the excess and serve the rest in time.
    ///
    /// They don't if a request times out in a full queue, or if the errors make a health check or a breaker stop all traffic.
    pub(super) fn apps_shed_excess(&self, service: &ServiceConfig) -> bool {
        let (worker, clients) = (&service.app.worker, &self.scenario.clients);
        let balancers = service.load_balancers.as_ref();
        let holds_us = self.busy_workers(service, self.hit_ratio) / self.per_us().max(f64::MIN_POSITIVE);
        let queued_us = f64::from(worker.queue) * holds_us / f64::from(worker.servers.max(1));
        let waits_us = worker.shed_after_us.map_or(queued_us, |us| queued_us.min(us as f64));
        let timeout_us = balancers.map_or(clients.timeout_us, |options| options.timeout_us.min(clients.timeout_us));
        let cascades = balancers.is_some_and(|options| {
            let counts_errors = options.retries.is_some_and(|retries| !retries.except_error_responses);
            options.check.is_some_and(|check| check.deep)
                || options.ejection.is_some()
                || options.passive_check.is_some() && counts_errors
                || options.circuit_breaker.is_some()
        });
        waits_us + holds_us < timeout_us as f64 && !cascades && clients.circuit_breaker.is_none()
    }
}

/// Returns the number of machines with these workers that a load keeps busy.
pub(super) fn busy(per_us: f64, worker: &WorkerConfig) -> f64 {
    (per_us * worker.service_us as f64 / f64::from(worker.servers.max(1))).max(limited(per_us, worker.rate_limit))
}

/// Returns a load as a multiple of a rate limit, or 0 without a limit.
fn limited(per_us: f64, limit: Option<RateLimit>) -> f64 {
    limit.map_or(0.0, |limit| per_us * 60e6 / limit.in_a_minute() as f64)
}

/// Returns the steady-state share of reads that hit. An item is cached from a miss until its TTL ends or it is written.
fn hit_ratio(cache: &CacheConfig, reads_per_us: f64, writes_per_us: f64) -> f64 {
    let ttl_us = cache.ttl_us as f64 * (1.0 - f64::from(cache.ttl_jitter_permille) / 2e3);
    let skew = f64::from(cache.skew_permille) / 1e3;
    let weights: Vec<f64> = (1..=cache.items).map(|rank| libm::pow(rank.into(), -skew)).collect();
    let total: f64 = weights.iter().sum();
    let hits = |weight: &f64| {
        let (reads, writes) = (reads_per_us * weight / total, writes_per_us * weight / total);
        let cached_us = if writes > 0.0 { -libm::expm1(-writes * ttl_us) / writes } else { ttl_us };
        weight / total * reads * cached_us / (1.0 + reads * cached_us)
    };
    weights.iter().map(hits).sum()
}
