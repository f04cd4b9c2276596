//! The transaction log of one member: a snapshot of the delivered state, and the newest transactions.
//!
//! ```text
//!   floor          snapshot        committed       last
//!     |───────────────|────────────────|────────────|
//!      kept for DIFF    replayed after   may still be
//!      only             a restart        truncated
//! ```
//!
//! A snapshot contains only delivered transactions. Some transactions before it are kept so that a slightly lagging member can be
//! sent a DIFF; a member behind the floor is sent the snapshot. Transactions are stored in chunks that clones share, so simulator
//! checkpoints are cheap.

use std::collections::VecDeque;
use std::rc::Rc;

use super::Service;
use super::members::Configuration;
use super::zxid::Zxid;

/// Transactions in one chunk.
const CHUNK: usize = 32;

/// A transaction and its zxid.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Record<A: Service> {
    /// The transaction's zxid.
    pub zxid: Zxid,
    /// The transaction.
    pub txn: A::Txn,
}

/// The state after all transactions up to a zxid.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Snapshot<A: Service> {
    /// The last transaction that is in it.
    pub zxid: Zxid,
    /// The members, if they have changed since the ensemble was set up.
    pub configuration: Option<Configuration>,
    /// The state.
    pub state: Rc<A::State>,
}

impl<A: Service> Default for Snapshot<A> {
    fn default() -> Self {
        Self { zxid: Zxid::ZERO, configuration: None, state: Rc::default() }
    }
}

/// The log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct TxnLog<A: Service> {
    snapshot: Snapshot<A>,
    /// The transaction before the first that is kept.
    floor: Zxid,
    /// Every chunk but the last is full.
    chunks: VecDeque<Rc<Vec<Record<A>>>>,
    len: u32,
    /// The reconfigurations after the snapshot.
    changes: Vec<Configuration>,
}

impl<A: Service> Default for TxnLog<A> {
    fn default() -> Self {
        Self::from_snapshot(Snapshot::default())
    }
}

impl<A: Service> TxnLog<A> {
    /// Creates a log that starts after a snapshot.
    pub fn from_snapshot(snapshot: Snapshot<A>) -> Self {
        Self { floor: snapshot.zxid, snapshot, chunks: VecDeque::new(), len: 0, changes: Vec::new() }
    }

    /// The newest snapshot.
    pub fn snapshot(&self) -> &Snapshot<A> {
        &self.snapshot
    }

    /// The transaction before the first that is kept.
    pub fn floor(&self) -> Zxid {
        self.floor
    }

    /// The last transaction.
    pub fn last(&self) -> Zxid {
        self.chunks.back().and_then(|chunk| chunk.last()).map_or(self.floor, |record| record.zxid)
    }

    /// Returns the number of retained transactions.
    pub fn len(&self) -> u32 {
        self.len
    }

    /// Whether the log has only a snapshot.
    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Returns the newest configuration and the previous one. `None` means the initial configuration.
    pub fn configurations(&self) -> (Option<Configuration>, Option<Configuration>) {
        match self.changes[..] {
            [] => (self.snapshot.configuration, None),
            [newest] => (Some(newest), self.snapshot.configuration),
            [.., before, newest] => (Some(newest), Some(before)),
        }
    }

    /// Returns the configuration at `zxid`, which must not be before the snapshot.
    pub(crate) fn configuration_at(&self, zxid: Zxid) -> Option<Configuration> {
        self.changes.iter().rfind(|change| change.version <= zxid).copied().or(self.snapshot.configuration)
    }

    /// Iterates over the retained transactions after `zxid`, oldest first.
    pub fn after(&self, zxid: Zxid) -> impl Iterator<Item = &Record<A>> {
        let first = self.chunks.partition_point(|chunk| chunk.last().is_some_and(|record| record.zxid <= zxid));
        self.chunks.range(first..).flat_map(|chunk| chunk.iter()).skip_while(move |record| record.zxid <= zxid)
    }

    /// Whether `zxid` is the floor or a retained transaction, so that a history ending there is a prefix of this one.
    pub fn contains(&self, zxid: Zxid) -> bool {
        if zxid == self.floor {
            return true;
        }
        let at = self.chunks.partition_point(|chunk| chunk.last().is_some_and(|record| record.zxid < zxid));
        let found = self.chunks.get(at).map(|chunk| chunk.binary_search_by_key(&zxid, |record| record.zxid));
        matches!(found, Some(Ok(_)))
    }

    /// Returns the retained transaction at a position, 0 being the oldest.
    pub fn get(&self, position: u32) -> Option<&Record<A>> {
        self.chunks.get(position as usize / CHUNK)?.get(position as usize % CHUNK)
    }

    /// Returns the number of retained transactions up to and including `zxid`.
    pub fn place_behind(&self, zxid: Zxid) -> u32 {
        let chunk_count = self.chunks.partition_point(|chunk| chunk.first().is_some_and(|record| record.zxid <= zxid));
        let Some(last) = chunk_count.checked_sub(1) else { return 0 };
        (last * CHUNK + self.chunks[last].partition_point(|record| record.zxid <= zxid)) as u32
    }

    /// Shares the memory of equal chunks with `other`. The contents do not change.
    pub fn share(&mut self, other: &Self) {
        for chunk in &mut self.chunks {
            let first = chunk.first().map(|record| record.zxid);
            let matching = first.and_then(|first| {
                let at = other.chunks.partition_point(|chunk| chunk.last().is_some_and(|record| record.zxid < first));
                other.chunks.get(at)
            });
            if let Some(matching) = matching.filter(|matching| !Rc::ptr_eq(chunk, matching) && chunk == *matching) {
                *chunk = Rc::clone(matching);
            }
        }
    }

    /// Returns the address and size in bytes of each chunk. Shared chunks have the same address.
    pub fn memory(&self) -> impl Iterator<Item = (usize, usize)> {
        self.chunks.iter().map(|chunk| (Rc::as_ptr(chunk).addr(), chunk.capacity() * size_of::<Record<A>>()))
    }

    /// Appends a transaction.
    pub fn push(&mut self, record: Record<A>) {
        debug_assert!(record.zxid > self.last(), "{:?} is not after {:?}", record.zxid, self.last());
        if let Some(members) = A::members(&record.txn) {
            self.changes.push(Configuration { version: record.zxid, members });
        }
        match self.chunks.back_mut() {
            Some(chunk) if chunk.len() < CHUNK => Rc::make_mut(chunk).push(record),
            _ => {
                let mut chunk = Vec::with_capacity(CHUNK);
                chunk.push(record);
                self.chunks.push_back(Rc::new(chunk));
            }
        }
        self.len += 1;
    }

    /// Removes the transactions after `to` and returns their number.
    pub fn truncate(&mut self, to: Zxid) -> u32 {
        let before = self.len;
        self.changes.retain(|change| change.version <= to);
        while let Some(chunk) = self.chunks.back_mut() {
            let keep = chunk.partition_point(|record| record.zxid <= to);
            self.len -= (chunk.len() - keep) as u32;
            if keep == chunk.len() {
                break;
            }
            if keep > 0 {
                Rc::make_mut(chunk).truncate(keep);
                break;
            }
            self.chunks.pop_back();
        }
        before - self.len
    }

    /// Installs a newer snapshot and drops old transactions in whole chunks, keeping at least `keep` and all that are not in the
    /// snapshot.
    pub fn checkpoint(&mut self, snapshot: Snapshot<A>, keep: u32) {
        if snapshot.zxid <= self.snapshot.zxid || !self.contains(snapshot.zxid) {
            return;
        }
        self.changes.retain(|change| change.version > snapshot.zxid);
        self.snapshot = snapshot;
        while self.len >= keep.saturating_add(CHUNK as u32) {
            let last = self.chunks.front().and_then(|chunk| chunk.last()).map(|record| record.zxid);
            let Some(last) = last.filter(|last| *last <= self.snapshot.zxid) else { return };
            self.chunks.pop_front();
            self.len -= CHUNK as u32;
            self.floor = last;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use super::super::tests::Lab;
    use super::{CHUNK, Record, Snapshot, TxnLog, Zxid};

    /// Builds a log with the given number of transactions in each epoch.
    fn log(counters: &[u32]) -> TxnLog<Lab> {
        let mut log = TxnLog::default();
        for (epoch, counters) in (1..).zip(counters) {
            for counter in 1..=*counters {
                log.push(Record { zxid: Zxid::new(epoch, counter), txn: counter });
            }
        }
        log
    }

    fn snapshot(epoch: u32, counter: u32) -> Snapshot<Lab> {
        Snapshot { zxid: Zxid::new(epoch, counter), ..Snapshot::default() }
    }

    #[test]
    fn a_zxid_is_found_anywhere_in_the_log() {
        let log = log(&[100, 0, 50]);
        assert_eq!((log.len(), log.last()), (150, Zxid::new(3, 50)));
        for after in [Zxid::ZERO, Zxid::new(1, 31), Zxid::new(1, 32), Zxid::new(1, 33), Zxid::new(1, 100)] {
            let rest: Vec<_> = log.after(after).map(|record| record.zxid).collect();
            assert!(log.contains(after) && rest[0].follows(after), "{after:?}");
            assert_eq!(rest.len() as u32, 150 - after.counter());
        }
        assert_eq!(log.after(log.last()).count(), 0);
        // 1.101 was proposed, but is not in this history.
        for missing in [Zxid::new(1, 101), Zxid::new(2, 0), Zxid::new(2, 1), Zxid::new(3, 51)] {
            assert!(!log.contains(missing), "{missing:?}");
        }
    }

    #[test]
    fn positions_count_retained_transactions_and_equal_chunks_are_shared() {
        let (mut ours, other) = (log(&[40, 0, 60]), log(&[40, 0, 60]));
        let all: Vec<_> = ours.after(Zxid::ZERO).map(|record| record.zxid).collect();
        assert!(
            all.iter().zip(0..).all(|(zxid, position)| ours.get(position).is_some_and(|record| record.zxid == *zxid))
        );
        assert!(all.iter().zip(1..).all(|(zxid, after)| ours.place_behind(*zxid) == after));
        assert_eq!((ours.get(100), ours.place_behind(Zxid::ZERO)), (None, 0));
        ours.share(&other);
        assert_eq!(ours, other);
        assert!(ours.chunks.iter().zip(&other.chunks).all(|(mine, theirs)| Rc::ptr_eq(mine, theirs)));
    }

    #[test]
    fn logs_with_the_same_contents_are_equal() {
        for keep in [0, 1, 31, 32, 33, 64, 99] {
            let mut long = log(&[100]);
            assert_eq!(long.truncate(Zxid::new(1, keep)), 100 - keep);
            assert_eq!(long, log(&[keep]));
        }
    }

    #[test]
    fn transactions_after_the_snapshot_are_never_dropped() {
        let mut log = log(&[200]);
        log.checkpoint(snapshot(1, 100), 10);
        assert_eq!((log.floor(), log.len()), (Zxid::new(1, 96), 104), "whole chunks of {CHUNK}");
        assert!(log.contains(log.floor()) && !log.contains(Zxid::new(1, 95)));
        log.checkpoint(snapshot(1, 200), 50);
        assert_eq!((log.floor(), log.last()), (Zxid::new(1, 128), Zxid::new(1, 200)), "at least 50 stay");
    }

    #[test]
    fn a_snapshot_of_another_history_is_rejected() {
        let mut log = log(&[20]);
        for other in [snapshot(1, 21), snapshot(2, 1)] {
            log.checkpoint(other, 0);
            assert_eq!(log.snapshot().zxid, Zxid::ZERO);
        }
        log.checkpoint(snapshot(1, 20), 0);
        log.checkpoint(snapshot(1, 10), 0);
        assert_eq!(log.snapshot().zxid, Zxid::new(1, 20), "an older snapshot is rejected too");
    }
}
