//! Options of overload protection, shared by the scenario format and the running callers and servers.

use ha_lab_sim::Micros;
use serde::{Deserialize, Serialize};

use crate::ha::limits;
use crate::ha::options::{Field, HOUR, HasOptions, MS, Unit, count, flag, ms, number, part, seconds, up_to};
use crate::ha::pool::RetryBudget;

/// The value of a deadline when it is switched on.
pub(in crate::ha) const DEADLINE_US: Micros = 3_000_000;

/// The timeouts, retries and limits that a caller applies to its calls.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct CallPolicy {
    /// How long the caller waits for the response to one attempt.
    pub timeout_us: Micros,
    /// The time limit for all attempts of a call together. The deadline travels with the call, so servers can drop work
    /// that the caller has given up on. With `null`, only the deadline of the incoming request applies, if it has one.
    pub deadline_us: Option<Micros>,
    /// Attempts per call, including the first.
    pub attempts: u8,
    /// The backoff: how long the caller waits before its first retry. It doubles with each further retry.
    pub backoff_us: Micros,
    /// Whether the delay before a retry is a random time between 0 and the backoff (full jitter). With `false`, it is a
    /// random time between 1 and 1.5 times the backoff.
    pub full_jitter: bool,
    /// Limits retries to a share of the calls. With `null`, only `attempts` limits them.
    pub retry_budget: Option<RetryBudget>,
    /// A circuit breaker, which stops calls to a server that keeps failing. `null` turns it off.
    pub circuit_breaker: Option<CircuitBreaker>,
    /// Limits how many calls the caller has in flight. With `null`, there is no limit.
    pub bulkhead: Option<Bulkhead>,
    /// Limits how many calls the caller makes per second. With `null`, there is no limit.
    pub rate_limit: Option<RateLimit>,
}

impl CallPolicy {
    pub(in crate::ha) const DEADLINE: Field = ms("deadline_us", MS, HOUR).or_none(DEADLINE_US);
}

impl Default for CallPolicy {
    fn default() -> Self {
        Self {
            timeout_us: 2_000_000,
            deadline_us: None,
            attempts: 1,
            backoff_us: 100_000,
            full_jitter: false,
            retry_budget: None,
            circuit_breaker: None,
            bulkhead: None,
            rate_limit: None,
        }
    }
}

impl HasOptions for CallPolicy {
    const OPTIONS: &'static [Field] = &[
        ms("timeout_us", MS, HOUR),
        Self::DEADLINE,
        count("attempts", 1, 20),
        ms("backoff_us", 0, HOUR),
        flag("full_jitter"),
        part::<RetryBudget>("retry_budget"),
        part::<CircuitBreaker>("circuit_breaker"),
        part::<Bulkhead>("bulkhead"),
        part::<RateLimit>("rate_limit"),
    ];
}

/// A circuit breaker with a count-based sliding window, as in Resilience4j.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct CircuitBreaker {
    /// The failure rate at which the breaker opens, in thousandths of the calls in `window` (`failureRateThreshold`).
    pub failure_permille: u32,
    /// The number of most recent calls over which the failure rate is calculated (`slidingWindowSize`).
    pub window: u8,
    /// The number of calls needed before the breaker can open (`minimumNumberOfCalls`).
    pub minimum_calls: u8,
    /// How long the breaker stays open and rejects calls, before it lets trial calls through (`waitDurationInOpenState`).
    pub open_us: Micros,
    /// The number of trial calls that the breaker lets through while it is half-open (`permittedNumberOfCallsInHalfOpenState`).
    pub trial_calls: u8,
}

/// Quicker than Resilience4j, whose defaults are 100 calls, 60 s and 10 trial calls.
impl Default for CircuitBreaker {
    fn default() -> Self {
        Self { failure_permille: 500, window: 10, minimum_calls: 5, open_us: 3_000_000, trial_calls: 3 }
    }
}

impl HasOptions for CircuitBreaker {
    const OPTIONS: &'static [Field] = &[
        number("failure_permille", 1, 1_000, Unit::Permille),
        up_to("window", 1, limits::BREAKER_WINDOW),
        up_to("minimum_calls", 1, limits::BREAKER_WINDOW),
        seconds("open_us", MS, HOUR),
        up_to("trial_calls", 1, limits::BREAKER_WINDOW),
    ];
}

/// A limit on concurrent calls, so that one slow server can't tie up all of the caller's workers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Bulkhead {
    /// The maximum number of concurrent calls.
    pub calls: u16,
    /// How long a call waits for a free slot when the limit of `calls` is reached. With 0, the call is rejected at once.
    pub wait_us: Micros,
}

impl Default for Bulkhead {
    fn default() -> Self {
        Self { calls: 4, wait_us: 0 }
    }
}

impl HasOptions for Bulkhead {
    const OPTIONS: &'static [Field] = &[up_to("calls", 1, limits::CALLS), ms("wait_us", 0, HOUR)];
}

/// A token bucket, as nginx's `limit_req` with `nodelay`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct RateLimit {
    /// How many requests each machine allows per second.
    pub per_second: u32,
    /// How many requests each machine allows per minute. With 0, `per_second` applies instead.
    pub per_minute: u32,
    /// How many requests may arrive in a burst beyond the rate. As in nginx, the bucket holds `burst` + 1 tokens.
    pub burst: u16,
}

impl RateLimit {
    /// Returns the requests that are allowed in a minute.
    pub fn in_a_minute(self) -> u64 {
        if self.per_minute > 0 { self.per_minute.into() } else { 60 * u64::from(self.per_second.max(1)) }
    }
}

impl Default for RateLimit {
    fn default() -> Self {
        Self { per_second: 100, per_minute: 0, burst: 10 }
    }
}

impl HasOptions for RateLimit {
    const OPTIONS: &'static [Field] =
        &[count("per_second", 1, 100_000), count("per_minute", 0, 6_000_000), count("burst", 0, 10_000)];
}
