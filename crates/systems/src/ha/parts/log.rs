//! The replicated log of a data node: a snapshot of what came before, and the newest entries.

use ha_lab_consensus::chunks::{CHUNK, Chunks};

use crate::ha::entry::{Entry, OpKind, Pos, Snapshot};
use crate::ha::limits;

/// A log that keeps its newest entries and compacts older ones into a snapshot.
///
/// Only committed entries may be compacted, because the others may still be truncated.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Log {
    base: Snapshot,
    entries: Chunks<Entry>,
}

impl Default for Log {
    fn default() -> Self {
        Self::from_snapshot(Snapshot {
            pos: Pos::default(),
            versions: [Pos::default(); limits::KEYS],
            poisoned: false,
            probes: 0,
            own_version: Pos::default(),
        })
    }
}

impl Log {
    /// Creates a log that starts after a snapshot.
    pub(crate) fn from_snapshot(base: Snapshot) -> Self {
        let entries = Chunks::behind(base.pos.index);
        Self { base, entries }
    }

    /// Returns the position of the last entry.
    pub fn last(&self) -> Pos {
        self.pos(self.last_index()).expect("the last index has a position")
    }

    /// Returns the index of the last entry.
    pub fn last_index(&self) -> u32 {
        self.entries.last()
    }

    /// Returns the index of the last compacted entry.
    pub fn base_index(&self) -> u32 {
        self.base.pos.index
    }

    /// Returns the position of the last compacted entry.
    pub fn base(&self) -> Pos {
        self.base.pos
    }

    /// Returns the entry at `index`, unless it is missing or compacted.
    pub fn get(&self, index: u32) -> Option<&Entry> {
        self.entries.get(index)
    }

    /// Returns the position at `index`, if the log has it.
    pub fn pos(&self, index: u32) -> Option<Pos> {
        if index == self.base.pos.index {
            return Some(self.base.pos);
        }
        self.get(index).map(|entry| Pos { epoch: entry.epoch, index })
    }

    /// Returns up to [`limits::BATCH`] entries after `index`, or `None` if some of them are compacted.
    pub(crate) fn batch_after(&self, index: u32) -> Option<Vec<Entry>> {
        let kept = self.base.pos.index..=self.last_index();
        let upto = self.last_index().min(index.saturating_add(limits::BATCH as u32));
        kept.contains(&index).then(|| (index + 1..=upto).filter_map(|index| self.get(index).copied()).collect())
    }

    /// Returns the uncompacted entries with their positions, oldest first.
    pub fn entries(&self) -> impl DoubleEndedIterator<Item = (Pos, &Entry)> {
        self.entries.iter().map(|(index, entry)| (Pos { epoch: entry.epoch, index }, entry))
    }

    /// Appends an entry and returns its position.
    pub fn push(&mut self, entry: Entry) -> Pos {
        Pos { epoch: entry.epoch, index: self.entries.push(entry) }
    }

    /// Removes all entries after `index` and returns their number.
    pub fn truncate(&mut self, index: u32) -> u32 {
        self.entries.truncate(index)
    }

    /// Compacts the oldest entries, up to `index` at most and a chunk at a time, so that about [`limits::LOG_TAIL`]
    /// remain.
    pub fn compact(&mut self, index: u32) {
        while self.entries.len() as usize >= limits::LOG_TAIL + CHUNK as usize && self.base.pos.index + CHUNK <= index {
            let until = self.base.pos.index + CHUNK;
            for (index, entry) in self.entries.iter().take(CHUNK as usize) {
                let pos = Pos { epoch: entry.epoch, index };
                self.base.pos = pos;
                apply(&mut self.base, pos, entry);
            }
            self.entries.drop_through(until);
        }
    }

    /// Shares memory with the equal entries of `other`, without changing the contents. Entries replicated across nodes
    /// and disks are then stored once.
    pub fn share(&mut self, other: &Self) {
        self.entries.share(&other.entries);
    }

    /// Returns the memory ranges of the entries; see [`Chunks::memory`].
    pub fn memory(&self) -> impl Iterator<Item = (usize, usize)> {
        self.entries.memory()
    }

    /// Returns the data as of `index`, which must not be before the compacted position.
    pub fn snapshot(&self, index: u32) -> Snapshot {
        assert!(index >= self.base.pos.index, "the index has been compacted");
        let mut snapshot = self.base.clone();
        for (pos, entry) in self.entries().take_while(|(pos, _)| pos.index <= index) {
            snapshot.pos = pos;
            apply(&mut snapshot, pos, entry);
        }
        snapshot
    }

    /// Returns the number of entries up to `index` that aren't probes. It is too low for an index that has been compacted.
    pub(in crate::ha) fn writes_until(&self, index: u32) -> u32 {
        let probes = self.entries().filter(|(pos, entry)| pos.index <= index && entry.is_probe()).count() as u32;
        index.saturating_sub(self.base.probes + probes)
    }

    /// Returns the uncompacted entries after `index`, oldest first.
    pub fn entries_after(&self, index: u32) -> impl Iterator<Item = &Entry> {
        (index.max(self.base_index()) + 1..=self.last_index()).filter_map(|index| self.get(index))
    }

    /// Returns the number of writes after `index`, without probes. Every compacted entry counts as a write.
    pub fn writes_after(&self, index: u32) -> u32 {
        self.base_index().saturating_sub(index)
            + self.entries_after(index).filter(|entry| entry.is_write()).count() as u32
    }

    /// Returns the newest version of `key` among the entries up to `index`.
    pub fn version(&self, key: u8, index: u32) -> Pos {
        let writes_key = |entry: &Entry| entry.request.is_some() && entry.op.key == key;
        (self.base.pos.index + 1..=index.min(self.last_index()))
            .rev()
            .find(|index| self.get(*index).is_some_and(writes_key))
            .and_then(|index| self.pos(index))
            .unwrap_or(*self.base.versions.get(usize::from(key)).unwrap_or(&self.base.own_version))
    }

    /// Returns the first poison write up to `index`, if there is one. The position is exact only until it is compacted.
    pub fn poison(&self, index: u32) -> Option<Pos> {
        if self.base.poisoned {
            return Some(self.base.pos);
        }
        self.entries()
            .take_while(|(pos, _)| pos.index <= index)
            .find(|(_, entry)| entry.op.kind == OpKind::Poison)
            .map(|(pos, _)| pos)
    }
}

/// Applies one entry to the data.
fn apply(snapshot: &mut Snapshot, pos: Pos, entry: &Entry) {
    if entry.request.is_some() {
        *snapshot.versions.get_mut(usize::from(entry.op.key)).unwrap_or(&mut snapshot.own_version) = pos;
    }
    snapshot.poisoned |= entry.op.kind == OpKind::Poison;
    snapshot.probes += u32::from(entry.is_probe());
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ha::entry::{Op, RequestId};

    fn write(epoch: u32, key: u8) -> Entry {
        let op = Op { kind: OpKind::Write, key };
        Entry::new(epoch, Some(RequestId::default()), op)
    }

    #[test]
    fn compaction_does_not_change_reads() {
        let mut log = Log::default();
        let end = 3 * limits::LOG_TAIL as u32 + 5;
        for i in 0..end {
            log.push(write(1 + i / 700, (i % 7) as u8));
        }
        let before: Vec<_> = (0..7).map(|key| log.version(key, end)).collect();
        let snapshot = log.snapshot(end);
        log.compact(end);
        assert!((limits::LOG_TAIL..limits::LOG_TAIL + CHUNK as usize).contains(&log.entries().count()));
        assert_eq!(log.last_index(), end);
        assert_eq!(log.snapshot(end), snapshot);
        assert_eq!((0..7).map(|key| log.version(key, end)).collect::<Vec<_>>(), before);
    }

    #[test]
    fn logs_with_the_same_entries_are_equal() {
        let (mut once, mut twice) = (Log::default(), Log::default());
        for i in 0..300_u32 {
            once.push(write(1, (i % 5) as u8));
            twice.push(write(1, (i % 5) as u8));
            if i % 90 == 89 {
                let shared = twice.clone();
                for _ in 0..70 {
                    twice.push(write(2, 9));
                }
                assert_eq!(twice.truncate(i + 1), 70);
                assert_eq!(twice, shared, "truncated entries don't affect equality");
            }
        }
        assert_eq!(once, twice);
        assert_eq!(once.batch_after(250).expect("the entries are retained").len(), 50);
        assert!(once.batch_after(301).is_none());
    }

    #[test]
    fn sharing_chunks_does_not_change_the_contents() {
        let (mut ahead, mut behind) = (Log::default(), Log::default());
        let end = limits::LOG_TAIL as u32 + 200;
        for i in 0..end {
            ahead.push(write(1, (i % 5) as u8));
            behind.push(write(if i < end - 100 { 1 } else { 2 }, (i % 5) as u8));
        }
        ahead.compact(end);
        let before = behind.clone();
        behind.share(&ahead);
        assert_eq!(behind, before);
        let shared = behind.entries.shared_with(&ahead.entries);
        let equal_chunks = (end - 100) / CHUNK - ahead.base_index() / CHUNK;
        assert_eq!(shared, equal_chunks as usize, "all equal chunks are shared");
    }

    #[test]
    fn truncation_restores_older_versions() {
        let mut log = Log::default();
        log.push(write(1, 3));
        let kept = log.last();
        log.push(write(1, 3));
        assert_eq!(log.truncate(kept.index), 1);
        assert_eq!(log.version(3, u32::MAX), kept);
    }
}
