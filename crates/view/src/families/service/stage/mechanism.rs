//! Which mechanisms the cards of a tier show.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Config;
use ha_lab_systems::ha::config::SystemKind;
use ha_lab_systems::ha::ingress::Ingress;
use ha_lab_systems::ha::pool::WorkerConfig;
use ha_lab_systems::ha::protection::CallPolicy;
use ha_lab_systems::ha::service::{Hop, Tier};

use super::ServiceStage;

impl ServiceStage {
    /// Returns the machines that have workers.
    pub(crate) fn with_workers(&self) -> &[MachineId] {
        let column = self.columns.iter().find(|column| column.mechanisms.contains(&Mechanism::Workers));
        column.map_or(&[], |column| &column.machines)
    }
}

/// A part of a machine that is drawn on its card.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Mechanism {
    Workers,
    Queue,
    /// The token bucket of the calls on a hop, or else of the machine's own requests.
    Bucket(Option<Hop>),
    Breaker(Hop),
    /// A bulkhead, or the connection pool.
    Bulkhead(Hop),
    RetryBudget,
    /// What retries add to the load.
    Retries,
    VrrpPriority,
    ArpEntry,
    DnsEntry,
    CacheEntries,
    /// The response time of the dependency.
    Latency,
    /// The load and the queue of a data node.
    Backlog,
}

impl Mechanism {
    /// Whether it has shapes besides its text.
    pub(super) fn has_marks(self) -> bool {
        !matches!(self, Self::Retries | Self::VrrpPriority | Self::ArpEntry)
    }

    /// Returns the mechanisms that a tier has, the most important first.
    pub(crate) fn of(config: &Config, tier: Tier) -> Vec<Self> {
        let (layout, service) = (&config.layout, config.service.as_ref());
        let mut all = Vec::new();
        let is_entry = layout.entry_points().first().is_some_and(|first| layout.tier(layout.part(*first)) == tier);
        match (&config.ingress, tier) {
            (Some(Ingress::Keepalived(_)), Tier::Clients) => all.push(Self::ArpEntry),
            (Some(Ingress::Dns(_)), Tier::Clients) => all.push(Self::DnsEntry),
            (Some(Ingress::Keepalived(_)), _) if is_entry => all.push(Self::VrrpPriority),
            _ => {}
        }
        match (tier, &config.system, service) {
            (Tier::Clients, ..) => {
                all.extend(config.clients.retry_budget.map(|_| Self::RetryBudget));
                all.extend(of_caller(Hop::Service, config.clients.call_policy()));
                all.push(Self::Retries);
            }
            (Tier::LoadBalancers, ..) => all.extend(
                config.load_balancers().into_iter().flat_map(|options| of_caller(Hop::Backends, options.call_policy())),
            ),
            (Tier::Apps, SystemKind::Pool(pool), _) if !layout.is_direct_pool || pool.dependency.is_some() => {
                all.extend(of_server(pool.worker));
                all.extend(pool.dependency.into_iter().flat_map(|options| of_caller(Hop::Dependency, options.call)));
            }
            (Tier::Apps, _, Some(service)) => {
                let app = service.app;
                all.extend(of_server(app.worker));
                let sides = Tier::sides().filter_map(|side| side.descriptor().side_hop.zip(service.call_policy(side)));
                all.extend(sides.flat_map(|(hop, policy)| of_caller(hop, policy)));
                // A pool with a connection for every worker never limits anything.
                let is_pool_small = app.connections < u16::from(app.worker.servers);
                all.extend(of_caller(Hop::Database, if is_pool_small { app.database_policy() } else { app.database }));
            }
            (Tier::Dependency, ..) => all.push(Self::Latency),
            (Tier::Cache, ..) => all.push(Self::CacheEntries),
            (Tier::Database, ..) => all.push(Self::Backlog),
            _ => {}
        }
        all
    }
}

fn of_server(worker: WorkerConfig) -> impl Iterator<Item = Mechanism> {
    [
        Some(Mechanism::Workers),
        (worker.queue > 0).then_some(Mechanism::Queue),
        worker.rate_limit.map(|_| Mechanism::Bucket(None)),
    ]
    .into_iter()
    .flatten()
}

fn of_caller(hop: Hop, policy: CallPolicy) -> impl Iterator<Item = Mechanism> {
    [
        policy.circuit_breaker.map(|_| Mechanism::Breaker(hop)),
        policy.bulkhead.map(|_| Mechanism::Bulkhead(hop)),
        policy.rate_limit.map(|_| Mechanism::Bucket(Some(hop))),
    ]
    .into_iter()
    .flatten()
}
