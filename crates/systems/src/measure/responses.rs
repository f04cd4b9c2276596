//! Response times: from a request to its successful response, including all retries.
//!
//! [`Responses`] is a histogram whose buckets are at most 0.8% wide, so quantiles are accurate to 0.4% however long the
//! run.

use ha_lab_sim::Micros;

/// Buckets per doubling.
const CLASSES: u64 = 128;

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

fn class(us: Micros) -> u16 {
    let doublings = (us / CLASSES).checked_ilog2().map_or(0, |log| u64::from(log) + 1);
    let step = doublings.saturating_sub(1);
    (doublings * CLASSES + (us >> step) % CLASSES) as u16
}

/// Returns the midpoint of a bucket.
fn middle(class: u16) -> Micros {
    let (doublings, place) = (u64::from(class) / CLASSES, u64::from(class) % CLASSES);
    if doublings == 0 {
        return place;
    }
    let step = doublings - 1;
    ((CLASSES + place) << step) + (1 << step) / 2
}

impl Responses {
    pub(super) fn add(&mut self, us: Micros) {
        let class = class(us);
        match self.counts.binary_search_by_key(&class, |(class, _)| *class) {
            Ok(place) => self.counts[place].1 = self.counts[place].1.saturating_add(1),
            Err(place) => self.counts.insert(place, (class, 1)),
        }
    }

    /// Merges two histograms.
    #[must_use]
    pub fn plus(mut self, other: &Self) -> Self {
        for (class, count) in &other.counts {
            match self.counts.binary_search_by_key(class, |(class, _)| *class) {
                Ok(place) => self.counts[place].1 = self.counts[place].1.saturating_add(*count),
                Err(place) => self.counts.insert(place, (*class, *count)),
            }
        }
        self
    }

    /// Returns the median and 99th percentile, or `None` without samples.
    pub fn figures(&self) -> Option<Response> {
        let all: u64 = self.counts.iter().map(|(_, count)| u64::from(*count)).sum();
        let quantile = |percent: u64| {
            let wanted = (all * percent).div_ceil(100);
            let mut seen = 0;
            let class = self.counts.iter().find(|(_, count)| {
                seen += u64::from(*count);
                seen >= wanted
            });
            class.map(|(class, _)| middle(*class))
        };
        if all == 0 { None } else { Some(Response { median_us: quantile(50)?, p99_us: quantile(99)? }) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_time_is_within_half_a_percent_of_the_middle_of_its_class() {
        let mut last = 0;
        for us in (0..100_000).chain((17..47).map(|log| (1 << log) - 1)).chain((17..47).map(|log| 1 << log)) {
            let there = middle(class(us));
            assert!(there.abs_diff(us) * 250 <= us, "{us} counts as {there}");
            if us < 100_000 {
                assert!(class(us) >= last, "{us}");
                last = class(us);
            }
        }
    }

    #[test]
    fn the_slowest_hundredth_stands_apart() {
        let mut responses = Responses::default();
        assert_eq!(responses.figures(), None);
        (0..98).for_each(|_| responses.add(4_000));
        (0..2).for_each(|_| responses.add(3_000_000));
        let figures = responses.figures().expect("there were some");
        assert!(figures.median_us.abs_diff(4_000) < 20, "{figures:?}");
        assert!(figures.p99_us.abs_diff(3_000_000) < 15_000, "{figures:?}");
        let both = responses.clone().plus(&responses);
        assert_eq!(both.figures(), responses.figures());
    }
}
