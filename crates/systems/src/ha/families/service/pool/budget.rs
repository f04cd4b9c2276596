//! The retry budget, which limits retries to a share of the requests.
//!
//! The budget is a token bucket, as in Finagle's `RetryBudget`. Each request deposits a fraction of a token, each retry
//! withdraws a whole one, and the bucket has a maximum size. The invariant is that in any period, retries ≤ burst +
//! share × requests. Without a budget, a pool gets more work the more of it fails.

use serde::{Deserialize, Serialize};

use crate::ha::options::{Field, HasOptions, Unit, count, number};

/// A retry budget: a token bucket that requests fill and retries empty.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct RetryBudget {
    /// Retries allowed per thousand requests.
    pub share_permille: u32,
    /// The size of the bucket: how many unused retries the caller can save up. The bucket starts full.
    pub burst: u16,
}

/// Finagle's share.
impl Default for RetryBudget {
    fn default() -> Self {
        Self { share_permille: 200, burst: 10 }
    }
}

impl HasOptions for RetryBudget {
    const OPTIONS: &'static [Field] = &[number("share_permille", 0, 10_000, Unit::Permille), count("burst", 0, 10_000)];
}

/// The current contents of the token bucket.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct RetryTokens {
    budget: RetryBudget,
    milli: u32,
    /// Whether a retry has been refused, and the bucket has not been half full since.
    exhausted: bool,
}

/// The result of asking for a retry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Grant {
    /// The retry is allowed.
    Given,
    /// The retry is refused, for the first time since the bucket was half full.
    RunOut,
    /// The retry is refused.
    Refused,
}

impl RetryTokens {
    /// Creates a full bucket.
    pub fn new(budget: RetryBudget) -> Self {
        Self { budget, milli: u32::from(budget.burst) * 1_000, exhausted: false }
    }

    /// Deposits a request's share. Returns true if retries were stopped and now resume.
    pub(crate) fn deposit(&mut self) -> bool {
        let max_milli = u32::from(self.budget.burst) * 1_000;
        self.milli = self.milli.saturating_add(self.budget.share_permille).min(max_milli);
        let resumes = self.exhausted && self.milli > 0 && self.milli * 2 >= max_milli;
        self.exhausted &= !resumes;
        resumes
    }

    /// Asks for a retry.
    pub(crate) fn withdraw(&mut self) -> Grant {
        if self.has_one() {
            self.milli -= 1_000;
            return Grant::Given;
        }
        if std::mem::replace(&mut self.exhausted, true) { Grant::Refused } else { Grant::RunOut }
    }

    /// Whether a retry could be made now.
    pub(crate) fn has_one(self) -> bool {
        self.milli >= 1_000
    }

    /// Returns the number of whole tokens left.
    pub fn left(self) -> u32 {
        self.milli / 1_000
    }

    /// Whether retries are stopped, since one was refused.
    pub fn is_spent(self) -> bool {
        self.exhausted
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_sim::{Domain, Rng};

    use super::*;

    #[test]
    fn retries_never_exceed_the_burst_and_the_share_of_the_requests() {
        for seed in 0..200 {
            let mut rng = Rng::keyed(seed, Domain::Step, 0, 0);
            let budget = RetryBudget { share_permille: rng.below(600) as u32, burst: rng.below(30) as u16 };
            let mut tokens = RetryTokens::new(budget);
            let (mut requests, mut retries) = (0_u64, 0_u64);
            for _ in 0..5_000 {
                if rng.below(3) == 0 {
                    tokens.deposit();
                    requests += 1;
                } else {
                    retries += u64::from(tokens.withdraw() == Grant::Given);
                }
                let max_milli = u64::from(budget.burst) * 1_000 + u64::from(budget.share_permille) * requests;
                assert!(
                    retries * 1_000 <= max_milli,
                    "seed {seed}: {retries} retries for {requests} requests, {budget:?}"
                );
            }
        }
    }

    #[test]
    fn exhaustion_is_reported_once_until_the_bucket_is_half_full() {
        let mut tokens = RetryTokens::new(RetryBudget { share_permille: 500, burst: 2 });
        assert_eq!([0; 4].map(|_| tokens.withdraw()), [Grant::Given, Grant::Given, Grant::RunOut, Grant::Refused]);
        assert!(!tokens.deposit(), "half a token");
        assert!(tokens.deposit(), "the bucket is half full");
        assert_eq!(tokens.withdraw(), Grant::Given);
        assert_eq!(tokens.withdraw(), Grant::RunOut);
    }
}
