//! Options of a service's tiers, shared by the scenario format and the running processes.

use ha_lab_sim::Micros;
use serde::{Deserialize, Serialize};

use super::tier::Tier;
use crate::ha::kubernetes::KubernetesConfig;
use crate::ha::limits;
use crate::ha::options::{DAY, Field, HOUR, HasOptions, MS, SECOND, Unit, flag, ms, number, part, seconds, up_to};
use crate::ha::pool::{BalancerConfig, Service, WorkerConfig};
use crate::ha::protection::{Bulkhead, CallPolicy, RateLimit};

/// The tiers in front of the data system.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Tiers"))]
#[serde(default, deny_unknown_fields)]
pub struct ServiceConfig {
    /// The load balancers in front of the app servers. With `null`, clients call the app servers directly, in turn.
    pub load_balancers: Option<BalancerConfig>,
    /// The app servers.
    pub app: AppConfig,
    /// A look-aside cache, which the app servers try before they read from the data system. With `null`, there is no cache.
    pub cache: Option<CacheConfig>,
    /// A non-critical service that the app servers call. With `null`, there is none.
    pub dependency: Option<DependencyConfig>,
    /// The Kubernetes cluster on which the app servers run as pods. With `null`, each app server is a machine of its own.
    pub kubernetes: Option<KubernetesConfig>,
}

impl HasOptions for ServiceConfig {
    const OPTIONS: &'static [Field] = &[
        part::<BalancerConfig>("load_balancers"),
        part::<AppConfig>("app"),
        part::<CacheConfig>("cache"),
        part::<DependencyConfig>("dependency"),
        part::<KubernetesConfig>("kubernetes"),
    ];
}

impl ServiceConfig {
    /// Returns the number of a tier's machines, up to its limit. It is 0 for a tier that these options don't describe.
    pub(super) fn machines(&self, tier: Tier) -> usize {
        let (count, most) = match tier {
            Tier::LoadBalancers => (self.load_balancers.as_ref().map(|tier| tier.balancers), limits::LOAD_BALANCERS),
            Tier::Kubernetes => (self.kubernetes.map(|cluster| cluster.nodes), limits::KUBERNETES_NODES),
            Tier::Apps if self.kubernetes.is_some() => return limits::APPS,
            Tier::Apps => (Some(self.app.nodes), limits::APPS),
            Tier::Dependency => (self.dependency.map(|_| 1), 1),
            Tier::Cache => (self.cache.map(|cache| cache.nodes), limits::CACHES),
            Tier::Clients | Tier::Ingress | Tier::Router | Tier::Database => return 0,
        };
        usize::from(count.unwrap_or(0)).min(most)
    }

    /// Returns the option that counts a tier's machines, and its limit.
    pub fn count_mut(&mut self, tier: Tier) -> Option<(&mut u8, usize)> {
        match tier {
            Tier::LoadBalancers => Some((&mut self.load_balancers.as_mut()?.balancers, limits::LOAD_BALANCERS)),
            Tier::Kubernetes => Some((&mut self.kubernetes.as_mut()?.nodes, limits::KUBERNETES_NODES)),
            Tier::Apps => Some((&mut self.app.nodes, limits::APPS)),
            Tier::Cache => Some((&mut self.cache.as_mut()?.nodes, limits::CACHES)),
            Tier::Clients | Tier::Ingress | Tier::Dependency | Tier::Router | Tier::Database => None,
        }
    }

    /// Returns how the app servers call a tier, if they do.
    pub fn call_policy(&self, tier: Tier) -> Option<CallPolicy> {
        match tier {
            Tier::Dependency => Some(self.dependency?.call),
            Tier::Cache => Some(self.cache?.call),
            Tier::Database => Some(self.app.database_policy()),
            Tier::Clients | Tier::Ingress | Tier::LoadBalancers | Tier::Apps | Tier::Router | Tier::Kubernetes => None,
        }
    }
}

/// The app servers. A request occupies one of a server's threads (`worker.servers`) until all of its calls have returned.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "App"))]
#[serde(default, deny_unknown_fields)]
pub struct AppConfig {
    /// The number of app servers.
    pub nodes: u8,
    /// The capacity of each app server.
    pub worker: WorkerConfig,
    /// The size of each app server's pool of database connections. If all are in use, a request waits for one for up to
    /// `database.timeout_us`.
    pub connections: u16,
    /// The timeouts, retries and limits of the app servers' calls to the data system.
    pub database: CallPolicy,
    /// What the app servers do when a call fails.
    pub fallbacks: Fallbacks,
}

impl Default for AppConfig {
    fn default() -> Self {
        Self {
            nodes: 3,
            worker: WorkerConfig::default(),
            connections: 10,
            database: CallPolicy::default(),
            fallbacks: Fallbacks::default(),
        }
    }
}

impl HasOptions for AppConfig {
    const OPTIONS: &'static [Field] = &[
        up_to("nodes", 1, limits::APPS),
        part::<WorkerConfig>("worker"),
        up_to("connections", 1, limits::SERVERS as usize),
        part::<CallPolicy>("database"),
        part::<Fallbacks>("fallbacks"),
    ];
}

impl AppConfig {
    /// Returns the policy for calls to the data system. The connection pool is its bulkhead, unless that is smaller.
    pub fn database_policy(&self) -> CallPolicy {
        let pool = Bulkhead { calls: self.connections, wait_us: self.database.timeout_us };
        let smaller = self.database.bulkhead.filter(|bulkhead| bulkhead.calls <= pool.calls);
        CallPolicy { bulkhead: smaller.or(Some(pool)), ..self.database }
    }
}

/// What an app server does instead of failing a request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Fallbacks {
    /// Whether the app server answers with an expired cache entry when a read from the data system fails.
    pub stale_cache: bool,
    /// How long an app server stays in read-only mode after a write has failed. In that mode it rejects writes at once,
    /// so they don't use up the capacity that reads need. `null` turns this fallback off.
    pub read_only_us: Option<Micros>,
    /// Whether a request continues without the dependency if the call to it fails.
    pub skip_dependency: bool,
}

impl HasOptions for Fallbacks {
    const OPTIONS: &'static [Field] =
        &[flag("stale_cache"), seconds("read_only_us", MS, HOUR).or_none(5_000_000), flag("skip_dependency")];
}

/// A look-aside cache: a read that misses goes to the data system and fills the cache, and a write deletes the entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Cache"))]
#[serde(default, deny_unknown_fields)]
pub struct CacheConfig {
    /// The number of cache nodes.
    pub nodes: u8,
    /// The number of distinct items that clients read and write.
    pub items: u16,
    /// How unevenly requests are spread over the items: the exponent of a Zipf distribution, in thousandths. With 0,
    /// all items are equally popular.
    pub skew_permille: u32,
    /// The time to live of an entry.
    pub ttl_us: Micros,
    /// The largest share by which an entry's TTL is shortened at random, in thousandths. This jitter keeps entries from
    /// expiring together.
    pub ttl_jitter_permille: u32,
    /// How items are assigned to cache nodes.
    pub hashing: Hashing,
    /// The cache's contents when the run starts.
    pub start: CacheStart,
    /// Whether an app server combines concurrent cache misses for the same item into one read from the data system
    /// (request coalescing).
    pub coalesce: bool,
    /// How many items an empty cache node loads from the data system before it serves lookups. It loads them one at a
    /// time, the most popular first.
    pub warm_up_items: u16,
    /// How long an app server stops using a cache node after a call to that node has failed.
    pub eject_us: Micros,
    /// The time that a lookup takes.
    pub service_us: Micros,
    /// Limits how many lookups each cache node accepts per second. With `null`, there is no limit.
    pub rate_limit: Option<RateLimit>,
    /// The timeouts, retries and limits of the app servers' calls to the cache. A failed call counts as a cache miss.
    pub call: CallPolicy,
}

impl Default for CacheConfig {
    fn default() -> Self {
        Self {
            nodes: 1,
            items: 200,
            skew_permille: 1_000,
            ttl_us: 60_000_000,
            ttl_jitter_permille: 0,
            hashing: Hashing::Consistent,
            start: CacheStart::Steady,
            coalesce: false,
            warm_up_items: 0,
            eject_us: 5_000_000,
            service_us: 200,
            rate_limit: None,
            call: CallPolicy::default(),
        }
    }
}

impl HasOptions for CacheConfig {
    const OPTIONS: &'static [Field] = &[
        up_to("nodes", 1, limits::CACHES),
        up_to("items", 1, limits::ITEMS),
        number("skew_permille", 0, 3_000, Unit::Milli),
        seconds("ttl_us", MS, 365 * DAY),
        number("ttl_jitter_permille", 0, 1_000, Unit::Permille),
        flag("coalesce"),
        up_to("warm_up_items", 0, limits::ITEMS),
        seconds("eject_us", 0, HOUR),
        ms("service_us", 1, 10 * SECOND),
        part::<RateLimit>("rate_limit"),
        part::<CallPolicy>("call"),
    ];
}

impl CacheConfig {
    /// Returns the capacity of a node, which serves one lookup at a time, like Redis.
    pub(super) fn worker(&self) -> WorkerConfig {
        let Self { service_us, rate_limit, .. } = *self;
        let service = Service::Fixed;
        WorkerConfig { service_us, service, servers: 1, queue: limits::QUEUE, rate_limit, ..WorkerConfig::default() }
    }
}

/// How items are assigned to cache nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Hashing {
    /// An item goes to the node given by its number modulo the number of available nodes. Losing a node moves most items.
    Modulo,
    /// Items are placed on a hash ring (consistent hashing). Losing a node moves only that node's items.
    Consistent,
}

/// The cache's contents when the run starts. A node that restarts is always empty.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum CacheStart {
    /// Every item is cached, and the entries have random ages.
    Steady,
    /// Every item has just been loaded, so the entries expire together unless their TTLs have jitter.
    Preloaded,
    /// The cache is empty.
    Cold,
}

/// A non-critical service, such as recommendations, that the app servers call before they read or write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Dependency"))]
#[serde(default, deny_unknown_fields)]
pub struct DependencyConfig {
    /// The share of requests that call the dependency, in thousandths.
    pub share_permille: u32,
    /// The dependency's capacity.
    pub worker: WorkerConfig,
    /// The timeouts, retries and limits of calls to the dependency.
    pub call: CallPolicy,
}

impl Default for DependencyConfig {
    fn default() -> Self {
        Self { share_permille: 300, worker: WorkerConfig::default(), call: CallPolicy::default() }
    }
}

impl HasOptions for DependencyConfig {
    const OPTIONS: &'static [Field] = &[
        number("share_permille", 0, 1_000, Unit::Permille),
        part::<WorkerConfig>("worker"),
        part::<CallPolicy>("call"),
    ];
}
