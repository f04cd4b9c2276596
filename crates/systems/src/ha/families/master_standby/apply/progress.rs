//! How far a standby has applied its log, and when it gets further.
//!
//! Workers take the writes in order, and each is free again once its write and all earlier ones are applied, as with MySQL's
//! `replica_preserve_commit_order`. Writes never conflict. Probes take no time, but wait for their turn and for the delay.

use std::collections::VecDeque;

use ha_lab_sim::{LocalTime, Micros};

use crate::ha::message::Entry;
use crate::ha::parts::log::Log;

/// How fast one standby applies writes.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pace {
    pub write_us: Micros,
    pub workers: usize,
    pub delay_us: Micros,
}

impl Pace {
    fn cost_us(self, entry: &Entry) -> Micros {
        match entry.large_us() {
            0 if entry.is_write() => self.write_us,
            large_us => large_us,
        }
    }
}

/// A position in the log, and the work after it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Progress {
    /// The last index that a worker has taken.
    taken: u32,
    /// The index of each worker's write, and when it is done, in the order of the log.
    running: VecDeque<(u32, LocalTime)>,
}

impl Progress {
    /// Creates the progress of a standby that has applied the log up to `index`, and is idle.
    pub(super) fn at(index: u32) -> Self {
        Self { taken: index, running: VecDeque::new() }
    }

    /// Returns the last index applied.
    pub(super) fn applied(&self) -> u32 {
        self.running.front().map_or(self.taken, |(index, _)| index - 1)
    }

    /// Forgets the entries after `index`.
    pub(super) fn truncate(&mut self, index: u32) {
        self.taken = self.taken.min(index);
        self.running.retain(|(running, _)| *running <= index);
    }

    /// Counts the entries up to `index` as applied.
    pub(super) fn skip_to(&mut self, index: u32) {
        self.taken = self.taken.max(index);
        self.running.retain(|(running, _)| *running > index);
    }

    /// Applies what is done at `now`, and gives the free workers their next writes. Returns when there is more to do.
    pub(super) fn advance(&mut self, log: &Log, pace: Pace, now: LocalTime) -> Option<LocalTime> {
        while self.running.pop_front_if(|(_, done)| *done <= now).is_some() {}
        let mut due = None;
        while let Some(entry) = log.get(self.taken + 1) {
            // Without a delay, the master's clock doesn't matter.
            let wait_us = if pace.delay_us == 0 { 0 } else { entry.until_age_us(now, pace.delay_us) };
            let cost_us = pace.cost_us(entry);
            due = (wait_us > 0).then(|| now.after(wait_us));
            if due.is_some() || cost_us > 0 && self.running.len() == pace.workers {
                break;
            }
            self.taken += 1;
            if cost_us > 0 {
                self.running.push_back((self.taken, now.after(cost_us)));
            }
        }
        due.into_iter().chain(self.running.front().map(|(_, done)| *done)).min()
    }

    /// Returns the time of each further step if no entry is added, with the last index applied then. The first is at `now`.
    pub(super) fn forecast(mut self, log: &Log, pace: Pace, now: LocalTime) -> impl Iterator<Item = (LocalTime, u32)> {
        let mut next = Some(now);
        std::iter::from_fn(move || {
            let at = next?;
            next = self.advance(log, pace, at);
            Some((at, self.applied()))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ha::message::{Op, OpKind, RequestId};

    const SECOND: Micros = 1_000_000;

    /// Returns when each entry is applied, in seconds. `w` is a write, `p` a probe, and `L` a write that takes 10 s.
    fn seconds(entries: &str, write_s: u64, workers: usize, delay_s: u64) -> Vec<u64> {
        let mut log = Log::default();
        for kind in entries.chars() {
            let id = RequestId { is_probe: kind == 'p', ..RequestId::default() };
            let ordinary = Entry::new(1, Some(id), Op { kind: OpKind::Write, key: 0 });
            log.push(if kind == 'L' { Entry::large(1, 10_000) } else { ordinary });
        }
        let pace = Pace { write_us: write_s * SECOND, workers, delay_us: delay_s * SECOND };
        let steps: Vec<_> = Progress::at(0).forecast(&log, pace, LocalTime::from_us(0)).collect();
        let time = |index| steps.iter().find(|(_, applied)| *applied >= index).unwrap().0.us() / SECOND;
        (1..=log.last_index()).map(time).collect()
    }

    #[test]
    fn workers_share_the_writes_and_probes_only_wait() {
        assert_eq!(seconds("pwpww", 1, 1, 0), [0, 1, 1, 2, 3]);
        assert_eq!(seconds("wwwpww", 1, 2, 0), [1, 1, 2, 2, 2, 3]);
    }

    #[test]
    fn a_large_write_holds_back_later_ones_whatever_the_number_of_workers() {
        assert_eq!(seconds("Lwww", 1, 3, 0), [10, 10, 10, 11]);
        assert_eq!(seconds("wLw", 0, 1, 0), [0, 10, 10]);
    }

    #[test]
    fn a_delay_counts_from_the_write_and_not_from_the_previous_one() {
        assert_eq!(seconds("pww", 1, 1, 60), [60, 61, 62]);
    }
}
