//! The rate limiter: a token bucket.
//!
//! Invariant: in any period, admitted requests ≤ 1 + burst + rate × length.

use ha_lab_sim::LocalTime;

use super::config::RateLimit;

/// One token, in the millionths that a rate per second adds each microsecond.
const TOKEN: u64 = 1_000_000;

/// A token bucket, which starts full.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct TokenBucket {
    limit: RateLimit,
    /// The tokens missing at `updated`, in millionths.
    missing: u64,
    updated: LocalTime,
}

impl TokenBucket {
    pub(super) fn new(limit: RateLimit) -> Self {
        Self { limit, missing: 0, updated: LocalTime::default() }
    }

    fn missing_at(&self, now: LocalTime) -> u64 {
        self.missing.saturating_sub(now.since(self.updated).saturating_mul(self.limit.per_second.into()))
    }

    /// Whether the bucket holds a whole token.
    pub(super) fn has_token(&self, now: LocalTime) -> bool {
        self.missing_at(now) <= u64::from(self.limit.burst) * TOKEN
    }

    pub(super) fn take(&mut self, now: LocalTime) {
        (self.missing, self.updated) = (self.missing_at(now) + TOKEN, now);
    }
}
