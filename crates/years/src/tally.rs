//! The totals of a long-term simulation. All are integers, so merging gives the same result in any order or grouping.

use ha_lab_engine::scenario::{Actual, Expected, Mismatch, Problems, read_as};
use ha_lab_sim::Micros;
use ha_lab_typed::Path;
use serde::{Deserialize, Serialize};

use super::{CHUNK_YEARS, limits};

/// A year of 365 days.
pub const YEAR_US: Micros = 365 * 24 * 3_600 * 1_000_000;

/// Why the service was down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum Cause {
    /// An automatic failover was in progress.
    Automatic,
    /// A manual failover was in progress.
    ByHand,
    /// A failover was in progress but couldn't succeed, because the standby had a latent failure.
    InVain,
    /// The service was starting after too few nodes had been up.
    Restart,
    /// Too few nodes were up.
    TooFew,
    /// Enough nodes were up, but none was in sync.
    Stale,
    /// A failback to the preferred node was in progress.
    Failback,
    /// The leader was handing over for maintenance, or maintenance left too few nodes up.
    Maintenance,
    /// Too few nodes were up, because zones were down.
    Zone,
    /// The proxies, the balancers or another tier in front of the nodes was down.
    Router,
    /// The storage that all nodes share was down.
    Storage,
    /// The manager was down when it was needed.
    Manager,
}

impl Cause {
    /// Returns the cause's name in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::Automatic => "automatic",
            Self::ByHand => "by_hand",
            Self::InVain => "in_vain",
            Self::Restart => "restart",
            Self::TooFew => "too_few",
            Self::Stale => "stale",
            Self::Failback => "failback",
            Self::Maintenance => "maintenance",
            Self::Zone => "zone",
            Self::Router => "router",
            Self::Storage => "storage",
            Self::Manager => "manager",
        }
    }
}

/// The number of causes.
pub const CAUSES: usize = 12;

/// All causes, in the order of [`Tally::down_us`].
pub(crate) const ALL_CAUSES: [Cause; CAUSES] = [
    Cause::Automatic,
    Cause::ByHand,
    Cause::InVain,
    Cause::Restart,
    Cause::TooFew,
    Cause::Stale,
    Cause::Failback,
    Cause::Maintenance,
    Cause::Zone,
    Cause::Router,
    Cause::Storage,
    Cause::Manager,
];

/// The number of downtime histogram buckets: eight per doubling, from a microsecond to a year.
const BUCKETS: usize = 8 * 46;

/// Sums over regeneration cycles, which run from one fully healthy state to the next.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Cycles {
    /// The number of cycles.
    pub count: u64,
    /// The sum of lengths, in milliseconds.
    #[serde(with = "digits")]
    pub length_ms: u128,
    /// The sum of downtimes, in microseconds.
    #[serde(with = "digits")]
    pub down_us: u128,
    /// The sum of squared lengths.
    #[serde(with = "digits")]
    pub length_squared: u128,
    /// The sum of squared downtimes.
    #[serde(with = "digits")]
    pub down_squared: u128,
    /// The sum of length × downtime.
    #[serde(with = "digits")]
    pub length_down: u128,
    /// The number of outages that began in the cycles.
    pub outages: u64,
    /// The sum of squared outage counts.
    pub outages_squared: u64,
    /// The sum of length × outage count.
    #[serde(with = "digits")]
    pub length_outages: u128,
}

/// An outage and its location. Chunks are deterministic, so this is enough to reproduce it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SimulatedOutage {
    /// The outage's duration.
    pub length_us: Micros,
    /// The chunk in which it occurred.
    pub chunk: u64,
    /// The start time, relative to the start of the chunk.
    pub from_us: Micros,
}

impl SimulatedOutage {
    /// Returns the longer outage, or the earlier one on a tie.
    fn longer(self, other: Self) -> Self {
        let key = |outage: Self| (outage.length_us, std::cmp::Reverse((outage.chunk, outage.from_us)));
        if key(other) > key(self) { other } else { self }
    }
}

/// The totals over a number of simulated years.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Tally {
    /// The number of years.
    pub years: u64,
    /// The downtime by cause.
    #[serde(with = "digits_of_each")]
    pub down_us: [u128; CAUSES],
    /// The number of outages that began.
    pub outages: u64,
    /// The longest outage that ended within its chunk.
    pub longest: Option<SimulatedOutage>,
    /// The highest downtime in any year.
    pub worst_year_us: Micros,
    /// The number of failovers that produced a new leader.
    pub takeovers: u64,
    /// The number of node failures.
    pub failures: u64,
    /// Sums over cycles.
    pub cycles: Cycles,
    /// Sum of the squares of the downtime of a year.
    #[serde(with = "digits")]
    pub year_squared: u128,
    /// Sum of the squares of the number of outages that began in a year.
    pub year_outages_squared: u64,
    /// A histogram of yearly downtime. The first bucket counts years without any.
    #[serde(with = "buckets")]
    years_by_downtime: Vec<u64>,
}

impl Cycles {
    /// Records a cycle.
    #[inline]
    pub fn note(&mut self, length_us: Micros, down_us: Micros, outages: u64) {
        let (length, down) = (u128::from(length_us / 1_000), u128::from(down_us));
        self.count += 1;
        self.length_ms += length;
        self.length_squared += length * length;
        if down_us > 0 {
            self.down_us += down;
            self.down_squared += down * down;
            self.length_down += length * down;
        }
        if outages > 0 {
            self.outages += outages;
            self.outages_squared += outages * outages;
            self.length_outages += length * u128::from(outages);
        }
    }
}

impl Default for Tally {
    fn default() -> Self {
        Self {
            years: 0,
            down_us: [0; CAUSES],
            outages: 0,
            longest: None,
            worst_year_us: 0,
            takeovers: 0,
            failures: 0,
            cycles: Cycles::default(),
            year_squared: 0,
            year_outages_squared: 0,
            years_by_downtime: vec![0; 1 + BUCKETS],
        }
    }
}

impl Tally {
    /// Adds another tally to this one.
    pub fn add(&mut self, other: &Self) {
        self.years += other.years;
        self.outages += other.outages;
        self.takeovers += other.takeovers;
        self.failures += other.failures;
        if let Some(outage) = other.longest {
            self.outage_over(outage);
        }
        self.worst_year_us = self.worst_year_us.max(other.worst_year_us);
        self.year_squared += other.year_squared;
        self.year_outages_squared += other.year_outages_squared;
        for (sum, more) in self.down_us.iter_mut().zip(&other.down_us) {
            *sum += more;
        }
        for (sum, more) in self.years_by_downtime.iter_mut().zip(&other.years_by_downtime) {
            *sum += more;
        }
        let (sum, more) = (&mut self.cycles, &other.cycles);
        sum.count += more.count;
        sum.length_ms += more.length_ms;
        sum.down_us += more.down_us;
        sum.length_squared += more.length_squared;
        sum.down_squared += more.down_squared;
        sum.length_down += more.length_down;
        sum.outages += more.outages;
        sum.outages_squared += more.outages_squared;
        sum.length_outages += more.length_outages;
    }

    /// Serializes the tally as one line of JSON, as sent by a worker.
    pub fn to_json(&self) -> String {
        // Serializing numbers, strings and lists can't fail.
        serde_json::to_string(self).unwrap_or_default()
    }

    /// Parses a tally sent by a worker.
    ///
    /// # Errors
    ///
    /// Fails if a field is invalid, or the totals are impossible for the number of years.
    ///
    /// ```
    /// use ha_lab_years::Tally;
    ///
    /// let nothing = Tally::default();
    /// assert_eq!(Tally::read(&nothing.to_json()).unwrap(), nothing);
    /// assert!(Tally::read(&nothing.to_json().replace("years", "ages")).is_err());
    /// ```
    pub fn read(text: &str) -> Result<Self, Problems> {
        let tally: Self = read_as(text, limits::SHARD_BYTES)?;
        if tally.years_in_buckets() == Some(tally.years) && tally.is_plausible() {
            return Ok(tally);
        }
        let expected = Expected::Other("sums that are possible for this number of years".to_owned());
        Err(Mismatch::at(Path::of("years"), Actual::literal(tally.years), expected).into())
    }

    /// Returns the duration of the longest outage, or 0 if there was none.
    pub fn longest_us(&self) -> Micros {
        self.longest.map_or(0, |outage| outage.length_us)
    }

    /// Records an outage that has ended.
    pub(super) fn outage_over(&mut self, outage: SimulatedOutage) {
        self.longest = Some(self.longest.map_or(outage, |longest| longest.longer(outage)));
    }

    /// Whether the totals are possible for the number of years, so that a file can be trusted and merged without
    /// overflow: at most a billion events a year, no more downtime than elapsed time, and no outage that outlasts its
    /// chunk.
    pub(super) fn is_plausible(&self) -> bool {
        let years = u128::from(self.years);
        let cycles = &self.cycles;
        let counts = [self.outages, self.takeovers, self.failures, cycles.count, cycles.outages];
        let sums = [
            self.year_squared,
            cycles.length_squared,
            cycles.down_squared,
            cycles.length_down,
            cycles.length_outages,
            self.year_outages_squared.into(),
            cycles.outages_squared.into(),
        ];
        let times = self.down_us.iter().chain([&cycles.down_us, &cycles.length_ms]);
        counts.iter().all(|count| u128::from(*count) <= years * 1_000_000_000)
            && sums.iter().all(|sum| *sum <= years * 10_u128.pow(29))
            && times.copied().all(|time| time <= years * u128::from(YEAR_US))
            && self.worst_year_us <= YEAR_US
            // Only an outage that ended within its chunk can be replayed.
            && self.longest.is_none_or(|longest| {
                let end_us = longest.from_us.checked_add(longest.length_us);
                end_us.is_some_and(|end_us| end_us <= CHUNK_YEARS * YEAR_US)
            })
    }

    /// Returns the number of years in the histogram, or `None` on overflow.
    pub(super) fn years_in_buckets(&self) -> Option<u64> {
        self.years_by_downtime.iter().try_fold(0_u64, |sum, count| sum.checked_add(*count))
    }

    /// Records a year's downtime and the number of outages that began in it.
    pub(super) fn year(&mut self, down_us: Micros, outages: u64) {
        self.years += 1;
        self.worst_year_us = self.worst_year_us.max(down_us);
        self.year_squared += u128::from(down_us) * u128::from(down_us);
        self.year_outages_squared += outages * outages;
        self.years_by_downtime[bucket(down_us)] += 1;
    }

    /// Records a cycle.
    pub(super) fn cycle(&mut self, length_us: Micros, down_us: Micros, outages: u64) {
        self.cycles.note(length_us, down_us, outages);
    }

    /// Returns the total downtime over all causes.
    pub fn down_in_all_us(&self) -> u128 {
        self.down_us.iter().sum()
    }

    /// Returns the number of years without any downtime.
    pub fn years_without_downtime(&self) -> u64 {
        self.years_by_downtime[0]
    }

    /// Returns a histogram of the years with downtime, as `(from, to, years)`, with `bins_per_doubling` bins per doubling
    /// (1, 2, 4 or 8). Empty bins between the first and last are included.
    pub fn years_by_downtime(&self, bins_per_doubling: usize) -> Vec<(Micros, Micros, u64)> {
        let width = (8 / bins_per_doubling.clamp(1, 8)).max(1);
        let mut bins: Vec<(Micros, Micros, u64)> = Vec::new();
        for buckets in (8..=BUCKETS).step_by(width) {
            let last = (buckets + width - 1).min(BUCKETS);
            let mut count: u64 = self.years_by_downtime[buckets..=last].iter().sum();
            if buckets == 8 {
                // Merge downtimes of a few microseconds into the first bin.
                count += self.years_by_downtime[1..8].iter().sum::<u64>();
            }
            if count > 0 || !bins.is_empty() {
                bins.push((bucket_max_us(buckets - 1) + 1, bucket_max_us(last) + 1, count));
            }
        }
        while bins.last().is_some_and(|(_, _, count)| *count == 0) {
            bins.pop();
        }
        bins
    }

    /// Returns a quantile of the yearly downtime, overestimated by at most one eighth, or `None` if there are no years.
    pub fn year_quantile_us(&self, permille: u64) -> Option<Micros> {
        let rank = (u128::from(self.years) * u128::from(permille)).div_ceil(1_000).max(1);
        let mut so_far = 0;
        let found = self.years_by_downtime.iter().position(|count| {
            so_far += u128::from(*count);
            so_far >= rank
        });
        found.map(|bucket| bucket_max_us(bucket).min(self.worst_year_us))
    }
}

/// Returns the bucket for a downtime, based on its four most significant bits.
fn bucket(us: Micros) -> usize {
    if us < 8 {
        return us as usize;
    }
    let doubling = us.ilog2() as usize;
    let eighth = (us >> (doubling - 3)) as usize & 7;
    (8 * (doubling - 2) + eighth).min(BUCKETS)
}

/// Returns the largest downtime in a bucket.
fn bucket_max_us(bucket: usize) -> Micros {
    if bucket < 8 {
        return bucket as Micros;
    }
    let (doubling, eighth) = (bucket / 8 + 2, bucket as u64 % 8);
    ((8 + eighth + 1) << (doubling - 3)) - 1
}

/// Serializes sums as strings, since they can exceed the range that every JSON parser preserves exactly.
mod digits {
    use serde::de::Error;
    use serde::{Deserialize, Deserializer, Serializer};

    pub(crate) fn serialize<S: Serializer>(sum: &u128, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(sum)
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<u128, D::Error> {
        read(&String::deserialize(deserializer)?)
    }

    pub fn read<E: Error>(text: &str) -> Result<u128, E> {
        text.parse().map_err(|_| E::custom("a whole number as a text"))
    }
}

/// Serializes a list of sums as strings.
pub(super) mod digits_of_list {
    use serde::{Deserialize, Deserializer, Serializer};

    use super::digits;

    pub(crate) fn serialize<S: Serializer>(sums: &[u128], serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(sums.iter().map(u128::to_string))
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<u128>, D::Error> {
        Vec::<String>::deserialize(deserializer)?.iter().map(|text| digits::read(text)).collect()
    }
}

/// Serializes downtime as a map from cause name to string.
mod digits_of_each {
    use std::collections::BTreeMap;

    use serde::de::Error;
    use serde::{Deserialize, Deserializer, Serializer};

    use super::{ALL_CAUSES, CAUSES, digits};

    pub(crate) fn serialize<S: Serializer>(sums: &[u128; CAUSES], serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(ALL_CAUSES.iter().zip(sums).map(|(cause, sum)| (cause.name(), sum.to_string())))
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<[u128; CAUSES], D::Error> {
        let mut given = BTreeMap::<String, String>::deserialize(deserializer)?;
        let mut sums = [0; CAUSES];
        for (cause, sum) in ALL_CAUSES.iter().zip(&mut sums) {
            let text = given.remove(cause.name()).ok_or_else(|| Error::missing_field(cause.name()))?;
            *sum = digits::read(&text)?;
        }
        if given.is_empty() { Ok(sums) } else { Err(Error::custom("no other causes than these")) }
    }
}

/// Serializes the histogram as `[bucket, years]` pairs, omitting empty buckets.
mod buckets {
    use serde::de::Error;
    use serde::{Deserialize, Deserializer, Serializer};

    use super::BUCKETS;

    pub(crate) fn serialize<S: Serializer>(years: &[u64], serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(
            years.iter().enumerate().filter(|(_, count)| **count > 0).map(|(bucket, count)| [bucket as u64, *count]),
        )
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<u64>, D::Error> {
        let mut years = vec![0; 1 + BUCKETS];
        for [bucket, count] in Vec::<[u64; 2]>::deserialize(deserializer)? {
            let index = years.get_mut(bucket as usize).ok_or_else(|| Error::custom("buckets from 0 to 368"))?;
            *index = count;
        }
        Ok(years)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_downtime_has_its_bucket() {
        let times = (0..5_000).chain((0..45).map(|power| (1 << power) + 12_345)).chain([YEAR_US]);
        for us in times {
            let bucket = bucket(us);
            assert!(bucket_max_us(bucket) >= us, "{us} in {bucket}");
            assert!(bucket == 0 || bucket_max_us(bucket - 1) < us, "{us} in {bucket}");
            assert!(bucket_max_us(bucket) as f64 <= us as f64 * 1.126, "{us}: {}", bucket_max_us(bucket));
        }
    }

    #[test]
    fn histogram_bins_are_contiguous_and_cover_every_year() {
        let mut tally = Tally::default();
        for us in [0, 0, 3, 900, 1_000, 70_000, 1 << 40, YEAR_US] {
            tally.year(us, 1);
        }
        assert_eq!(tally.years_without_downtime(), 2);
        for bins_per_doubling in [1, 2, 4, 8] {
            let bins = tally.years_by_downtime(bins_per_doubling);
            assert_eq!(bins.iter().map(|(_, _, count)| count).sum::<u64>(), 6, "{bins_per_doubling}");
            assert!(bins.windows(2).all(|two| two[0].1 == two[1].0), "{bins_per_doubling}: {bins:?}");
            assert!(bins[0].2 > 0 && bins.last().unwrap().2 > 0, "the first and last bins are not empty");
        }
        assert_eq!(Tally::default().years_by_downtime(2), []);
    }

    #[test]
    fn quantiles_are_by_nearest_rank() {
        let mut tally = Tally::default();
        assert_eq!(tally.year_quantile_us(500), None);
        for us in [0, 0, 5, 7] {
            tally.year(us, 0);
        }
        let quantiles = [0, 500, 501, 750, 751, 1_000].map(|permille| tally.year_quantile_us(permille).unwrap());
        assert_eq!(quantiles, [0, 0, 5, 5, 7, 7]);
    }
}
