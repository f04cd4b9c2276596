//! When the writes of one master were acknowledged, to measure lost writes in time.

use ha_lab_sim::SimTime;

use super::limits::{ACK_TIMES, EXACT_ACK_TIMES};

/// An older time may be too early by this fraction of its age.
const TOLERANCE: u64 = 32;

/// Groups of acknowledged writes, oldest first: the highest log index of each, and its first and last time. The latest
/// writes have a group each.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct AckTimes(Vec<(u32, SimTime, SimTime)>);

impl AckTimes {
    pub(super) fn record(&mut self, index: u32, at: SimTime) {
        if self.0.len() == ACK_TIMES {
            let latest = self.0.split_off(ACK_TIMES - EXACT_ACK_TIMES);
            self.0.dedup_by(|(later_index, _, end), (index, first, last)| {
                let is_close = end.since(*first) <= at.since(*end) / TOLERANCE;
                if is_close {
                    (*index, *last) = ((*index).max(*later_index), *end);
                }
                is_close
            });
            // Times that are spread over more than four orders of magnitude don't fit.
            self.0.drain(1..self.0.len().saturating_sub(ACK_TIMES - EXACT_ACK_TIMES - 64).max(1));
            self.0.extend(latest);
        }
        self.0.push((index, at, at));
    }

    /// Returns when the first and the last write with an index in `after + 1..=upto` were acknowledged.
    pub(super) fn span(&self, after: u32, upto: u32) -> Option<(SimTime, SimTime)> {
        let first = self.0.iter().find(|(index, ..)| *index > after)?.1;
        Some((first, self.0.iter().rfind(|(index, ..)| *index <= upto).map_or(first, |(.., at)| first.max(*at))))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recent_times_are_exact_and_old_ones_at_most_a_little_early() {
        let (mut times, count) = (AckTimes::default(), 200_000);
        let time = |index: u32| SimTime::from_us(u64::from(index) * 1_000);
        (1..=count).for_each(|index| times.record(index, time(index)));
        assert!(times.0.len() <= ACK_TIMES);
        for lost in [1, 2, 512, 513, 900, 5_000, 77_777, count].into_iter().chain((1..count).step_by(97)) {
            let (first, last) = times.span(count - lost, u32::MAX).unwrap();
            let (exact, measured) = (time(count).since(time(count - lost + 1)), last.since(first));
            assert!(measured >= exact && measured <= exact + exact / TOLERANCE, "{lost}: {measured} for {exact}");
            assert!(lost as usize > EXACT_ACK_TIMES || measured == exact, "{lost}");
        }
        assert_eq!(times.span(count, u32::MAX), None);
    }
}
