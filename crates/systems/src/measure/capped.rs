//! A list with a limit that is cheap to clone, and cheap to keep in many versions.

use std::ops::Deref;
use std::rc::Rc;

/// Keeps the newest items, at most `limit`. Clones share the items until one of them changes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Capped<T> {
    items: Rc<Vec<T>>,
    /// The number of items dropped.
    dropped: usize,
    limit: usize,
}

/// Items in one chunk of an archived list.
const CHUNK: usize = 64;

/// An archived list, in chunks that its versions share.
#[derive(Clone, Debug)]
pub(super) struct Archive<T> {
    dropped: usize,
    chunks: Vec<Rc<[T]>>,
}

impl<T: Clone> Capped<T> {
    /// Creates a list. A quarter of `limit` must be a whole number of chunks.
    pub(super) fn new(limit: usize) -> Self {
        assert!((limit / 4).is_multiple_of(CHUNK), "a quarter of the limit must be a multiple of the chunk size");
        Self { items: Rc::default(), dropped: 0, limit }
    }

    /// Appends an item, and returns how many old ones were dropped. A quarter is dropped at a time, so that a full list
    /// isn't shifted for every new item.
    pub(super) fn push(&mut self, item: T) -> usize {
        let items = Rc::make_mut(&mut self.items);
        let dropped = if items.len() < self.limit { 0 } else { self.limit / 4 };
        items.drain(..dropped);
        items.push(item);
        self.dropped += dropped;
        dropped
    }

    pub(super) fn items_mut(&mut self) -> &mut [T] {
        Rc::<Vec<T>>::make_mut(&mut self.items)
    }

    /// Removes an item.
    pub(super) fn remove(&mut self, position: usize) -> T {
        Rc::make_mut(&mut self.items).remove(position)
    }

    /// Removes the newest item.
    pub(super) fn pop(&mut self) -> Option<T> {
        Rc::make_mut(&mut self.items).pop()
    }

    /// Moves all items into an archive, sharing equal chunks with an earlier version.
    pub(super) fn archive(&mut self, earlier: Option<&Archive<T>>) -> Archive<T>
    where
        T: PartialEq,
    {
        let items = std::mem::take(&mut self.items);
        let earlier_chunk = |position: usize| -> Option<&Rc<[T]>> {
            let earlier = earlier?;
            earlier.chunks.get((self.dropped / CHUNK + position).checked_sub(earlier.dropped / CHUNK)?)
        };
        let chunk = |(position, items): (usize, &[T])| match earlier_chunk(position) {
            Some(earlier_chunk) if **earlier_chunk == *items => Rc::clone(earlier_chunk),
            _ => items.into(),
        };
        Archive { dropped: self.dropped, chunks: items.chunks(CHUNK).enumerate().map(chunk).collect() }
    }

    /// Restores the items from an archive.
    pub(super) fn restore(&mut self, chunks: &Archive<T>) {
        self.items = Rc::new(chunks.chunks.iter().flat_map(|chunk| chunk.iter().cloned()).collect());
        self.dropped = chunks.dropped;
    }
}

impl<T> Deref for Capped<T> {
    type Target = [T];

    fn deref(&self) -> &[T] {
        &self.items
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn archived_versions_share_equal_chunks() {
        let mut list = Capped::new(4 * CHUNK);
        let mut versions: Vec<(Capped<usize>, Archive<usize>)> = Vec::new();
        for item in 0..20 * CHUNK {
            list.push(item);
            if item % 7 == 0 {
                let earlier = versions.last().map(|(_, chunks)| chunks);
                let chunks = list.clone().archive(earlier);
                versions.push((list.clone(), chunks));
            }
        }
        for (expected, chunks) in &versions {
            let mut restored = list.clone();
            restored.restore(chunks);
            assert_eq!(restored, *expected);
        }
        // Only the last chunk of a version differs from the previous version.
        let all = versions.iter().flat_map(|(_, chunks)| &chunks.chunks);
        let mut memory: Vec<*const usize> = all.map(|chunk| chunk.as_ptr()).collect();
        memory.sort_unstable();
        memory.dedup();
        assert!(memory.len() <= versions.len() + 20, "{} chunks for {} versions", memory.len(), versions.len());
    }
}
