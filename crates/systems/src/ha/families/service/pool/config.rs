//! Options of a pool, shared by the scenario format and the running balancers and workers. The default timings are
//! slowed down so that you can watch.

use ha_lab_sim::Micros;
use serde::{Deserialize, Serialize};

use super::budget::RetryBudget;
use crate::ha::limits;
use crate::ha::options::{
    Field, HOUR, HasOptions, MS, SECOND, Unit, count, fields, flag, length, ms, number, part, seconds, up_to,
};
use crate::ha::protection::{Bulkhead, CallPolicy, CircuitBreaker, RateLimit};
use crate::ha::service::{DependencyConfig, Failure};

/// Options of a pool: stateless workers behind a balancer.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Pool"))]
#[serde(default, deny_unknown_fields)]
pub struct PoolConfig {
    /// The number of workers.
    pub nodes: u8,
    /// How requests are distributed, and how failing workers are handled.
    pub balancer: BalancerConfig,
    /// The capacity of each worker.
    pub worker: WorkerConfig,
    /// A non-critical service that the workers call. With `null`, there is none.
    pub dependency: Option<DependencyConfig>,
    /// Whether a request continues without the dependency if the call to it fails.
    pub skip_dependency: bool,
}

impl Default for PoolConfig {
    fn default() -> Self {
        let (balancer, worker) = (BalancerConfig::default(), WorkerConfig::default());
        Self { nodes: 3, balancer, worker, dependency: None, skip_dependency: false }
    }
}

impl HasOptions for PoolConfig {
    const OPTIONS: &'static [Field] = &[
        up_to("nodes", 1, limits::POOL),
        part::<BalancerConfig>("balancer"),
        part::<WorkerConfig>("worker"),
        part::<DependencyConfig>("dependency"),
        flag("skip_dependency"),
    ];
}

impl PoolConfig {
    /// Returns the workers' options with a service time that includes the dependency's, as a mean over all requests.
    pub fn worker_with_dependency(&self) -> WorkerConfig {
        let call_us =
            |dependency: DependencyConfig| dependency.worker.service_us * u64::from(dependency.share_permille) / 1_000;
        WorkerConfig { service_us: self.worker.service_us + self.dependency.map_or(0, call_us), ..self.worker }
    }

    /// Returns how many requests `workers` workers can serve in `in_us`, in thousandths.
    pub(crate) fn capacity_milli(&self, workers: usize, in_us: Micros) -> u64 {
        let servers = workers as u64 * u64::from(self.worker.servers);
        servers * 1_000 * in_us / self.worker.service_us.max(1)
    }
}

/// Options of the balancer.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Balancer"))]
#[serde(default, deny_unknown_fields)]
pub struct BalancerConfig {
    /// The load balancer software to simulate, with its own terms and its rules for health checks and retries. With
    /// `null`, the load balancer is a generic one.
    pub product: Option<BalancerProduct>,
    /// The number of load balancers. Without an `ingress`, a client switches to the next one when its load balancer
    /// doesn't respond.
    pub balancers: u8,
    /// How the load balancer picks a worker for each request.
    pub strategy: Strategy,
    /// The workers' weights for the strategy `weighted`. Unlisted workers have weight 1.
    pub weights: Vec<u32>,
    /// Active health checks of the workers. `null` turns them off.
    pub check: Option<Check>,
    /// Takes a worker out of rotation for a while when its requests keep failing (outlier detection). `null` turns it off.
    pub ejection: Option<Ejection>,
    /// nginx's passive health check, which is an alternative to `ejection`. `null` turns it off.
    pub passive_check: Option<PassiveCheck>,
    /// The panic threshold, in thousandths. If the share of healthy workers falls below it, the load balancer ignores
    /// their health and uses all of them (Envoy: `healthy_panic_threshold`, whose default is 50%). 0 turns panic mode
    /// off.
    pub panic_permille: u32,
    /// How the load balancer retries failed requests. With `null`, it never retries.
    pub retries: Option<Retries>,
    /// The balancer's timeout for a worker's response.
    pub timeout_us: Micros,
    /// How long the load balancer waits for a connection to a worker whose machine is down or cut off. A value above
    /// `timeout_us` takes effect only if `product` is set. With `null`, only `timeout_us` applies.
    pub connect_timeout_us: Option<Micros>,
    /// Limits the concurrent requests to each worker, and how long a request waits when every worker is at that limit
    /// (HAProxy: `maxconn` and `timeout queue`; nginx: `max_conns`). With `null`, there is no limit.
    pub max_connections: Option<Bulkhead>,
    /// How long a worker that returns to rotation takes to ramp up from 10% to its full share of the requests. With 0,
    /// it gets its full share at once.
    pub slow_start_us: Micros,
    /// The last N workers are backup servers, which get requests only while no other worker is available.
    pub backups: u8,
    /// Whether the load balancer uses only the nearest available workers. It prefers its own zone, and then its own region.
    pub prefer_local: bool,
    /// The time limit for all attempts of a request together. The deadline is passed on to the workers. With `null`,
    /// only the client's deadline applies, if it has one.
    pub deadline_us: Option<Micros>,
    /// A circuit breaker, which rejects all requests while too many fail. It covers all workers together. `null` turns it off.
    pub circuit_breaker: Option<CircuitBreaker>,
    /// Limits how many requests each load balancer handles at a time. With `null`, there is no limit.
    pub bulkhead: Option<Bulkhead>,
    /// Limits how many requests each load balancer accepts per second (nginx: `limit_req`). With `null`, there is no limit.
    pub rate_limit: Option<RateLimit>,
}

impl BalancerConfig {
    /// Returns how the balancer calls its workers.
    pub fn call_policy(&self) -> CallPolicy {
        let Self { timeout_us, deadline_us, circuit_breaker, bulkhead, rate_limit, .. } = *self;
        let Retries { most, budget, backoff_us, full_jitter, .. } =
            self.retries.unwrap_or(Retries { most: 0, budget: None, ..Retries::default() });
        CallPolicy {
            timeout_us,
            deadline_us,
            attempts: most.saturating_add(1),
            backoff_us,
            full_jitter,
            retry_budget: budget,
            circuit_breaker,
            bulkhead,
            rate_limit,
        }
    }
}

impl Default for BalancerConfig {
    fn default() -> Self {
        Self {
            product: None,
            balancers: 1,
            strategy: Strategy::RoundRobin,
            weights: Vec::new(),
            check: Some(Check::default()),
            ejection: None,
            passive_check: None,
            panic_permille: 0,
            retries: Some(Retries::default()),
            timeout_us: 1_500_000,
            connect_timeout_us: None,
            max_connections: None,
            slow_start_us: 0,
            backups: 0,
            prefer_local: false,
            deadline_us: None,
            circuit_breaker: None,
            bulkhead: None,
            rate_limit: None,
        }
    }
}

impl HasOptions for BalancerConfig {
    const OPTIONS: &'static [Field] = &[
        fields("product", &[]),
        up_to("balancers", 1, limits::LOAD_BALANCERS),
        length("weights", limits::APPS),
        count("weights[]", 1, 1_000),
        part::<Check>("check"),
        part::<Ejection>("ejection"),
        part::<PassiveCheck>("passive_check"),
        number("panic_permille", 0, 1_000, Unit::Permille),
        part::<Retries>("retries"),
        ms("timeout_us", MS, HOUR),
        ms("connect_timeout_us", MS, HOUR).or_none(500_000),
        part::<Bulkhead>("max_connections"),
        seconds("slow_start_us", 0, HOUR),
        up_to("backups", 0, limits::APPS - 1),
        flag("prefer_local"),
        CallPolicy::DEADLINE,
        part::<CircuitBreaker>("circuit_breaker"),
        part::<Bulkhead>("bulkhead"),
        part::<RateLimit>("rate_limit"),
    ];
}

/// The software of a load balancer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum BalancerProduct {
    /// nginx.
    Nginx,
    /// HAProxy.
    Haproxy,
}

impl BalancerProduct {
    /// Returns the name for people, which is the same in every language.
    pub fn title(self) -> &'static str {
        match self {
            Self::Nginx => "nginx",
            Self::Haproxy => "HAProxy",
        }
    }
}

/// How a worker is picked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Strategy {
    /// Each worker in turn.
    RoundRobin,
    /// Each worker in turn, in proportion to its weight.
    // This is nginx's smooth weighted round robin.
    Weighted,
    /// A random worker.
    Random,
    /// The worker with the fewest requests in flight.
    LeastConnections,
    /// Of two random workers, the one with fewer requests in flight.
    // Mitzenmacher 2001.
    TwoChoices,
    /// Consistent hashing: a key always goes to the same worker, as long as that worker is available.
    // Karger et al. 1997.
    ConsistentHash,
}

/// Active health checks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Check {
    /// The interval between two checks of a worker.
    pub interval_us: Micros,
    /// The timeout of a check.
    pub timeout_us: Micros,
    /// Consecutive failed checks before a worker is marked down.
    pub fall: u8,
    /// Consecutive successful checks before a worker is marked up again.
    pub rise: u8,
    /// Whether a check waits in the worker's queue and is served like a request (a deep check). With `false`, a check
    /// only tests that the worker responds.
    pub deep: bool,
}

/// HAProxy's fall and rise.
impl Default for Check {
    fn default() -> Self {
        Self { interval_us: 1_000_000, timeout_us: 800_000, fall: 3, rise: 2, deep: false }
    }
}

impl HasOptions for Check {
    const OPTIONS: &'static [Field] = &[
        ms("interval_us", MS, HOUR),
        ms("timeout_us", MS, HOUR),
        count("fall", 1, 100),
        count("rise", 1, 100),
        flag("deep"),
    ];
}

/// Passive ejection, as Envoy's outlier detection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Ejection {
    /// Consecutive failed requests before a worker is ejected.
    pub failures: u8,
    /// How long a worker's first ejection lasts. If it keeps being ejected, the second ejection lasts twice as long,
    /// and so on up to ten times.
    pub base_us: Micros,
    /// The maximum share of the workers that may be ejected at the same time, in thousandths. At least one worker can
    /// always be ejected.
    pub share_permille: u32,
}

/// Envoy's defaults, except for the time and the share, which are 30 s and 10% there.
impl Default for Ejection {
    fn default() -> Self {
        Self { failures: 5, base_us: 10_000_000, share_permille: 340 }
    }
}

impl HasOptions for Ejection {
    const OPTIONS: &'static [Field] =
        &[count("failures", 1, 100), seconds("base_us", MS, HOUR), number("share_permille", 0, 1_000, Unit::Permille)];
}

/// nginx's passive health check. An error response counts as a failure only if such responses are retried. If there is
/// only one worker, it is never ejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct PassiveCheck {
    /// Failed requests before a worker is ejected. The count starts again after `fail_timeout_us` without a failure.
    pub max_fails: u8,
    /// How long an ejected worker is left out after its last failure (`fail_timeout`). One request then tests whether
    /// it has recovered. As in nginx, the wait ends on the next whole second of the clock.
    pub fail_timeout_us: Micros,
}

/// nginx's defaults.
impl Default for PassiveCheck {
    fn default() -> Self {
        Self { max_fails: 1, fail_timeout_us: 10_000_000 }
    }
}

impl HasOptions for PassiveCheck {
    const OPTIONS: &'static [Field] = &[count("max_fails", 1, 100), seconds("fail_timeout_us", 0, HOUR)];
}

/// Retries of failed requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
#[expect(clippy::struct_excessive_bools, reason = "each is an option of the scenario format")]
pub struct Retries {
    /// The maximum number of retries per request.
    pub most: u8,
    /// Whether writes that may already have taken effect are retried too (nginx: `non_idempotent`).
    pub writes: bool,
    /// Limits retries to a share of the requests. With `null`, only `most` limits them.
    pub budget: Option<RetryBudget>,
    /// Retry only when the connection was refused or could not be established in time, and not after an error response,
    /// a reset or a response timeout (HAProxy: `retry-on conn-failure`).
    pub only_failed_connections: bool,
    /// Pass a worker's error response on to the client instead of retrying (nginx: `proxy_next_upstream` without `http_503`).
    pub except_error_responses: bool,
    /// Don't retry after a timeout (nginx: `proxy_next_upstream` without `timeout`).
    pub except_timeouts: bool,
    /// Don't retry a refused connection (nginx: `proxy_next_upstream` without `error`; HAProxy: `retry-on` without `conn-failure`).
    pub except_refusals: bool,
    /// Don't retry after the worker has reset the connection (nginx: `proxy_next_upstream` without `error`; HAProxy:
    /// `retry-on` without `empty-response`).
    pub except_resets: bool,
    /// If this is set, a retry goes to the same worker after this delay (HAProxy without `option redispatch`). With
    /// `null`, a retry goes to another worker.
    pub same_worker_after_us: Option<Micros>,
    /// Backoff before a retry on another worker. It doubles with each further retry.
    pub backoff_us: Micros,
    /// Whether the delay before a retry is a random time between 0 and the backoff (full jitter). With `false`, it is a
    /// random time between 1 and 1.5 times the backoff.
    pub full_jitter: bool,
}

impl Default for Retries {
    fn default() -> Self {
        Self {
            most: 1,
            writes: false,
            budget: Some(RetryBudget::default()),
            only_failed_connections: false,
            except_error_responses: false,
            except_timeouts: false,
            except_refusals: false,
            except_resets: false,
            same_worker_after_us: None,
            backoff_us: 0,
            full_jitter: false,
        }
    }
}

impl Retries {
    /// Whether this kind of failure is never retried.
    pub(in crate::ha) fn excepts(self, why: Failure) -> bool {
        match why {
            Failure::ErrorResponse => self.except_error_responses,
            Failure::TimedOut => self.except_timeouts,
            Failure::Refused => self.except_refusals,
            Failure::ConnectionLost => self.except_resets,
            _ => false,
        }
    }
}

impl HasOptions for Retries {
    const OPTIONS: &'static [Field] = &[
        up_to("most", 1, limits::POOL - 1),
        flag("writes"),
        flag("only_failed_connections"),
        flag("except_error_responses"),
        flag("except_timeouts"),
        flag("except_refusals"),
        flag("except_resets"),
        ms("same_worker_after_us", 0, HOUR).or_none(1_000_000),
        ms("backoff_us", 0, HOUR),
        flag("full_jitter"),
        part::<RetryBudget>("budget"),
    ];
}

/// A worker's capacity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Worker"))]
#[serde(default, deny_unknown_fields)]
pub struct WorkerConfig {
    /// The mean service time of a request.
    pub service_us: Micros,
    /// The distribution of service times.
    pub service: Service,
    /// How many requests the server handles at the same time, like the size of a thread pool.
    pub servers: u8,
    /// How many requests can wait in the queue. When it is full, further requests are rejected at once.
    pub queue: u16,
    /// Makes the server slower for a while after it starts. With `null`, it runs at full speed at once.
    pub warm_up: Option<WarmUp>,
    /// Limits how many requests the server accepts per second. With `null`, there is no limit.
    pub rate_limit: Option<RateLimit>,
    /// Load shedding: a request that has waited in the queue for longer than this is rejected. With `null`, a request
    /// is served however long it has waited.
    pub shed_after_us: Option<Micros>,
    /// How long the queue may keep overflowing before the process runs out of memory and crashes. With `null`, overload
    /// never crashes the process.
    pub crash_after_us: Option<Micros>,
}

impl Default for WorkerConfig {
    fn default() -> Self {
        Self {
            service_us: 100_000,
            service: Service::Exponential,
            servers: 2,
            queue: 10,
            warm_up: None,
            rate_limit: None,
            shed_after_us: None,
            crash_after_us: None,
        }
    }
}

impl HasOptions for WorkerConfig {
    const OPTIONS: &'static [Field] = &[
        ms("service_us", 1, 10 * SECOND),
        up_to("servers", 1, limits::SERVERS as usize),
        up_to("queue", 0, limits::QUEUE as usize),
        part::<WarmUp>("warm_up"),
        part::<RateLimit>("rate_limit"),
        ms("shed_after_us", 0, HOUR).or_none(200_000),
        seconds("crash_after_us", 0, HOUR).or_none(3_000_000),
    ];
}

/// The distribution of service times.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Service {
    /// Every request takes the same time.
    Fixed,
    /// Exponential: most requests are short, and a few are long.
    Exponential,
}

/// A worker that has just been started is slow at first: its caches are empty.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct WarmUp {
    /// The duration of the warm-up.
    pub lasts_us: Micros,
    /// The service time right after the start, in thousandths of the normal service time: 5000 is five times as long.
    /// It falls linearly to normal during `lasts_us`.
    pub permille: u32,
}

impl Default for WarmUp {
    fn default() -> Self {
        Self { lasts_us: 10_000_000, permille: 5_000 }
    }
}

impl HasOptions for WarmUp {
    const OPTIONS: &'static [Field] = &[seconds("lasts_us", MS, HOUR), number("permille", 1_000, 100_000, Unit::Milli)];
}
