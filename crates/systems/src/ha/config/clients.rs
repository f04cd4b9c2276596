//! Options of the clients, shared by the scenario format and the running clients.

use ha_lab_sim::Micros;
use serde::{Deserialize, Serialize};

use crate::ha::limits;
use crate::ha::options::{DAY, Field, HOUR, HasOptions, MS, Unit, count, flag, ms, number, part, up_to};
use crate::ha::pool::RetryBudget;
use crate::ha::protection::{Bulkhead, CallPolicy, CircuitBreaker, RateLimit};

const MEAN_GAP_US: Micros = 800_000;
const PROBE_INTERVAL_US: Micros = 50_000;

/// The clients and their workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Clients"))]
#[serde(default, deny_unknown_fields)]
pub struct ClientConfig {
    /// The number of client groups. Each group is one machine in the simulation, and sends its own stream of requests.
    #[serde(rename = "sites")]
    pub client_groups: u8,
    /// The mean time between two requests of one client group. Requests arrive at random, as a Poisson process. With
    /// `null`, clients send no requests.
    pub mean_gap_us: Option<Micros>,
    /// The share of requests that are reads, in thousandths. The rest are writes.
    pub read_permille: u32,
    /// Whether reads may go to any node that serves them, not only to the master.
    pub reads_anywhere: bool,
    /// Whether users are sharded by home region. Each client group then uses only the shards that are nearest to it,
    /// judged by where their owners are at the start of the run.
    pub home_shards: bool,
    /// How long the caller waits for the response to one attempt.
    pub timeout_us: Micros,
    /// Attempts per request, including the first.
    pub attempts: u8,
    /// The backoff: how long the caller waits before its first retry. It doubles with each further retry.
    pub backoff_us: Micros,
    /// The interval between probes: synthetic reads and writes that each client group sends to measure when the service
    /// is up. With `null`, there are no probes, and only the users' requests measure the availability.
    #[serde(rename = "canary_us")]
    pub probe_us: Option<Micros>,
    /// Whether probes write even if all requests are reads. Their writes then enter the logs, and can decide an election.
    #[serde(rename = "canary_writes")]
    pub always_probes_writes: bool,
    /// Limits each client group's retries to a share of its requests. With `null`, only `attempts` limits them.
    pub retry_budget: Option<RetryBudget>,
    /// Whether the delay before a retry is a random time between 0 and the backoff (full jitter). With `false`, it is a
    /// random time between 1 and 1.5 times the backoff.
    pub full_jitter: bool,
    /// The time limit for all attempts of a request together. The deadline travels with the request, so a service can
    /// drop requests that the client has given up on. With `null`, there is no deadline.
    pub deadline_us: Option<Micros>,
    /// A circuit breaker, which stops a client group from sending requests while too many of them fail. `null` turns it off.
    pub circuit_breaker: Option<CircuitBreaker>,
    /// Limits how many requests each client group has in flight. With `null`, there is no limit.
    pub bulkhead: Option<Bulkhead>,
    /// Limits how many requests each client group sends per second. With `null`, there is no limit.
    pub rate_limit: Option<RateLimit>,
}

impl ClientConfig {
    /// Whether probes write as well as read.
    pub fn probes_writes(&self) -> bool {
        self.read_permille < 1_000 || self.always_probes_writes
    }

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
            client_groups: 2,
            mean_gap_us: Some(MEAN_GAP_US),
            read_permille: 500,
            reads_anywhere: false,
            home_shards: false,
            timeout_us: 2_500_000,
            attempts: 2,
            backoff_us: 500_000,
            probe_us: Some(PROBE_INTERVAL_US),
            always_probes_writes: false,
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
        up_to("sites", 1, limits::CLIENT_GROUPS),
        ms("mean_gap_us", MS, DAY).or_none(MEAN_GAP_US),
        number("read_permille", 0, 1_000, Unit::Permille),
        flag("reads_anywhere"),
        flag("home_shards"),
        ms("timeout_us", MS, HOUR),
        count("attempts", 1, 20),
        ms("backoff_us", 0, HOUR),
        ms("canary_us", MS, HOUR).or_none(PROBE_INTERVAL_US),
        flag("canary_writes"),
        part::<RetryBudget>("retry_budget"),
        flag("full_jitter"),
        CallPolicy::DEADLINE,
        part::<CircuitBreaker>("circuit_breaker"),
        part::<Bulkhead>("bulkhead"),
        part::<RateLimit>("rate_limit"),
    ];
}
