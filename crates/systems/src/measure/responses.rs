//! Response times: from a request to its successful response, including all retries.
//!
//! [`Responses`] is a histogram whose buckets are at most 0.8% wide, so quantiles are accurate to 0.4% however long the
//! run.

use ha_lab_sim::Micros;

/// Buckets per doubling.
const BUCKETS_PER_DOUBLING: u64 = 128;

/// A histogram of response times.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Responses {
    /// The non-empty buckets and their counts, in order.
    counts: Vec<(u16, u32)>,
}

/// The median and 99th percentile of response times.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Response {
    /// The median.
    pub median_us: Micros,
    /// The 99th percentile.
    pub p99_us: Micros,
}

fn bucket_of(us: Micros) -> u16 {
    let doublings = (us / BUCKETS_PER_DOUBLING).checked_ilog2().map_or(0, |log| u64::from(log) + 1);
    let step = doublings.saturating_sub(1);
    (doublings * BUCKETS_PER_DOUBLING + (us >> step) % BUCKETS_PER_DOUBLING) as u16
}

/// Returns the midpoint of a bucket.
fn midpoint(bucket: u16) -> Micros {
    let (doublings, position) = (u64::from(bucket) / BUCKETS_PER_DOUBLING, u64::from(bucket) % BUCKETS_PER_DOUBLING);
    if doublings == 0 {
        return position;
    }
    let step = doublings - 1;
    ((BUCKETS_PER_DOUBLING + position) << step) + (1 << step) / 2
}

impl Responses {
    /// Counts one response time.
    pub fn add(&mut self, us: Micros) {
        let bucket = bucket_of(us);
        match self.counts.binary_search_by_key(&bucket, |(bucket, _)| *bucket) {
            Ok(position) => self.counts[position].1 = self.counts[position].1.saturating_add(1),
            Err(position) => self.counts.insert(position, (bucket, 1)),
        }
    }

    /// Merges two histograms.
    #[must_use]
    pub fn plus(mut self, other: &Self) -> Self {
        for (bucket, count) in &other.counts {
            match self.counts.binary_search_by_key(bucket, |(bucket, _)| *bucket) {
                Ok(position) => self.counts[position].1 = self.counts[position].1.saturating_add(*count),
                Err(position) => self.counts.insert(position, (*bucket, *count)),
            }
        }
        self
    }

    /// Returns the median and 99th percentile, or `None` without samples.
    pub fn percentiles(&self) -> Option<Response> {
        let all: u64 = self.counts.iter().map(|(_, count)| u64::from(*count)).sum();
        let quantile = |percent: u64| {
            let rank = (all * percent).div_ceil(100);
            let mut seen = 0;
            let bucket = self.counts.iter().find(|(_, count)| {
                seen += u64::from(*count);
                seen >= rank
            });
            bucket.map(|(bucket, _)| midpoint(*bucket))
        };
        if all == 0 { None } else { Some(Response { median_us: quantile(50)?, p99_us: quantile(99)? }) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_time_is_within_half_a_percent_of_its_bucket_midpoint() {
        let mut last = 0;
        for us in (0..100_000).chain((17..47).map(|log| (1 << log) - 1)).chain((17..47).map(|log| 1 << log)) {
            let rounded = midpoint(bucket_of(us));
            assert!(rounded.abs_diff(us) * 250 <= us, "{us} counts as {rounded}");
            if us < 100_000 {
                assert!(bucket_of(us) >= last, "{us}");
                last = bucket_of(us);
            }
        }
    }

    #[test]
    fn the_99th_percentile_shows_the_slow_tail() {
        let mut responses = Responses::default();
        assert_eq!(responses.percentiles(), None);
        (0..98).for_each(|_| responses.add(4_000));
        (0..2).for_each(|_| responses.add(3_000_000));
        let metrics = responses.percentiles().expect("there are samples");
        assert!(metrics.median_us.abs_diff(4_000) < 20, "{metrics:?}");
        assert!(metrics.p99_us.abs_diff(3_000_000) < 15_000, "{metrics:?}");
        let both = responses.clone().plus(&responses);
        assert_eq!(both.percentiles(), responses.percentiles());
    }
}
