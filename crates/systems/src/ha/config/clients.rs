//! Options of the clients, shared by the scenario format and the running clients.

use ha_lab_sim::Micros;
use serde::{Deserialize, Serialize};

use crate::ha::limits;
use crate::ha::options::{DAY, Field, HOUR, HasOptions, MS, Unit, count, flag, is_off, ms, number, part, up_to};
use crate::ha::pool::RetryBudget;
use crate::ha::protection::{Bulkhead, CallPolicy, CircuitBreaker, RateLimit};

const MEAN_GAP_US: Micros = 800_000;
const PROBE_INTERVAL_US: Micros = 50_000;

/// The clients and their workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Clients"))]
#[serde(default, deny_unknown_fields)]
pub struct ClientConfig {
    /// The number of client groups.
    pub sites: u8,
    /// Mean time between two requests of one client group (a Poisson process); `null`: no requests.
    pub mean_gap_us: Option<Micros>,
    /// Reads per thousand requests.
    pub read_permille: u32,
    /// Whether reads may go to any node that serves them, not only to the master.
    pub reads_anywhere: bool,
    /// Whether users are sharded by home region: each client group uses only the shards whose first owner is nearest to it.
    #[serde(skip_serializing_if = "is_off")]
    pub home_shards: bool,
    /// The timeout of one attempt.
    pub timeout_us: Micros,
    /// Attempts per request, including the first.
    pub attempts: u8,
    /// Backoff before the second attempt. It doubles with each further attempt.
    pub backoff_us: Micros,
    /// Interval between probes; `null`: no probes, and so no time-based availability.
    pub canary_us: Option<Micros>,
    /// The limit on a client group's retries; `null`: no limit.
    pub retry_budget: Option<RetryBudget>,
    /// Whether the delay is drawn between 0 and the backoff. Otherwise up to half the backoff is added to it.
    #[serde(skip_serializing_if = "is_off")]
    pub full_jitter: bool,
    /// The time limit for all attempts together. It is passed on, so that a service drops requests that nobody waits for;
    /// `null`: none.
    #[serde(skip_serializing_if = "is_off")]
    pub deadline_us: Option<Micros>,
    /// Stops a client group's requests while too many fail; `null`: none.
    #[serde(skip_serializing_if = "is_off")]
    pub circuit_breaker: Option<CircuitBreaker>,
    /// The limit on a client group's concurrent requests; `null`: no limit.
    #[serde(skip_serializing_if = "is_off")]
    pub bulkhead: Option<Bulkhead>,
    /// The limit on a client group's requests per second; `null`: no limit.
    #[serde(skip_serializing_if = "is_off")]
    pub rate_limit: Option<RateLimit>,
}

impl ClientConfig {
    /// Returns how a client group calls the service.
    pub fn call_policy(&self) -> CallPolicy {
        let Self { timeout_us, attempts, backoff_us, retry_budget, .. } = *self;
        let Self { full_jitter, deadline_us, circuit_breaker, bulkhead, rate_limit, .. } = *self;
        CallPolicy {
            timeout_us,
            deadline_us,
            attempts,
            backoff_us,
            full_jitter,
            retry_budget,
            circuit_breaker,
            bulkhead,
            rate_limit,
        }
    }
}

impl Default for ClientConfig {
    fn default() -> Self {
        Self {
            sites: 2,
            mean_gap_us: Some(MEAN_GAP_US),
            read_permille: 500,
            reads_anywhere: false,
            home_shards: false,
            timeout_us: 2_500_000,
            attempts: 2,
            backoff_us: 500_000,
            canary_us: Some(PROBE_INTERVAL_US),
            retry_budget: None,
            full_jitter: false,
            deadline_us: None,
            circuit_breaker: None,
            bulkhead: None,
            rate_limit: None,
        }
    }
}

impl HasOptions for ClientConfig {
    const OPTIONS: &'static [Field] = &[
        up_to("sites", 1, limits::SITES),
        ms("mean_gap_us", MS, DAY).or_none(MEAN_GAP_US),
        number("read_permille", 0, 1_000, Unit::Permille),
        flag("reads_anywhere"),
        flag("home_shards"),
        ms("timeout_us", MS, HOUR),
        count("attempts", 1, 20),
        ms("backoff_us", 0, HOUR),
        ms("canary_us", MS, HOUR).or_none(PROBE_INTERVAL_US),
        part::<RetryBudget>("retry_budget"),
        flag("full_jitter"),
        CallPolicy::DEADLINE,
        part::<CircuitBreaker>("circuit_breaker"),
        part::<Bulkhead>("bulkhead"),
        part::<RateLimit>("rate_limit"),
    ];
}
