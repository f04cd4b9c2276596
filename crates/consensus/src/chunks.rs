//! Storage for log entries: a list that grows at the back and can be truncated at both ends.
//!
//! Entries are kept in chunks that clones share, so simulator checkpoints are cheap. Chunks end at fixed indexes, however the
//! entries arrived, so equal lists have the same layout and hash.

use std::collections::VecDeque;
use std::rc::Rc;

/// Entries in one chunk.
pub const CHUNK: u32 = 64;

/// Entries `base + 1 ..= last`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Chunks<T> {
    base: u32,
    last: u32,
    /// All but the first and the last are full.
    list: VecDeque<Rc<Vec<T>>>,
}

impl<T: Clone> Chunks<T> {
    /// Creates an empty list whose first entry will have index `base + 1`.
    pub fn behind(base: u32) -> Self {
        Self { base, last: base, list: VecDeque::new() }
    }

    /// Index before the first entry.
    pub fn base(&self) -> u32 {
        self.base
    }

    /// Index of the last entry.
    pub fn last(&self) -> u32 {
        self.last
    }

    /// Returns the number of entries.
    pub fn len(&self) -> u32 {
        self.last - self.base
    }

    /// Whether the list is empty.
    pub fn is_empty(&self) -> bool {
        self.last == self.base
    }

    /// The entry at `index`, if there is one.
    pub fn get(&self, index: u32) -> Option<&T> {
        if index <= self.base || index > self.last {
            return None;
        }
        let (chunk, offset) = self.locate(index);
        self.list[chunk].get(offset)
    }

    /// Iterates over the entries and their indexes, oldest first.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (u32, &T)> {
        let (base, skipped) = (self.base, self.base % CHUNK);
        self.list.iter().enumerate().flat_map(move |(chunk, entries)| {
            let first = if chunk == 0 { base + 1 } else { base - skipped + chunk as u32 * CHUNK + 1 };
            entries.iter().enumerate().map(move |(offset, entry)| (first + offset as u32, entry))
        })
    }

    /// Returns the positions, in `self` and in `other`, of chunks that cover the same index range.
    fn matching_chunks(&self, other: &Self) -> impl Iterator<Item = (usize, usize)> + use<T> {
        let (mine, theirs) = ((self.base / CHUNK) as usize, (other.base / CHUNK) as usize);
        let from = mine.max(theirs);
        let upto = (mine + self.list.len()).min(theirs + other.list.len());
        (from..upto).map(move |chunk| (chunk - mine, chunk - theirs))
    }

    /// Shares the memory of equal chunks with `other`. The contents do not change.
    pub fn share(&mut self, other: &Self)
    where
        T: PartialEq,
    {
        for (mine, theirs) in self.matching_chunks(other) {
            let (chunk, matching) = (&mut self.list[mine], &other.list[theirs]);
            if !Rc::ptr_eq(chunk, matching) && chunk == matching {
                *chunk = Rc::clone(matching);
            }
        }
    }

    /// Returns the address and size in bytes of each chunk. Shared chunks have the same address.
    pub fn memory(&self) -> impl Iterator<Item = (usize, usize)> {
        self.list.iter().map(|chunk| (Rc::as_ptr(chunk).addr(), chunk.capacity() * size_of::<T>()))
    }

    /// Returns the number of chunks shared with `other`.
    pub fn shared_with(&self, other: &Self) -> usize {
        self.matching_chunks(other).filter(|(mine, theirs)| Rc::ptr_eq(&self.list[*mine], &other.list[*theirs])).count()
    }

    /// Appends an entry and returns its index.
    pub fn push(&mut self, entry: T) -> u32 {
        match self.list.back_mut() {
            Some(chunk) if !self.last.is_multiple_of(CHUNK) => Rc::make_mut(chunk).push(entry),
            _ => {
                let mut chunk = Vec::with_capacity(CHUNK as usize);
                chunk.push(entry);
                self.list.push_back(Rc::new(chunk));
            }
        }
        self.last += 1;
        self.last
    }

    /// Removes the entries after `index` and returns their number.
    pub fn truncate(&mut self, index: u32) -> u32 {
        let keep = index.max(self.base);
        let dropped = self.last.saturating_sub(keep);
        if dropped == 0 {
            return 0;
        }
        if keep == self.base {
            self.list.clear();
        } else {
            let (chunk, offset) = self.locate(keep);
            self.list.truncate(chunk + 1);
            if self.list[chunk].len() > offset + 1 {
                Rc::make_mut(&mut self.list[chunk]).truncate(offset + 1);
            }
        }
        self.last = keep;
        dropped
    }

    /// Removes the entries up to and including `index`.
    pub fn drop_through(&mut self, index: u32) {
        let index = index.min(self.last);
        while self.base < index {
            let until = (self.base - self.base % CHUNK + CHUNK).min(self.last);
            if until <= index {
                self.list.pop_front();
                self.base = until;
            } else {
                let dropped = (index - self.base) as usize;
                Rc::make_mut(&mut self.list[0]).drain(..dropped);
                self.base = index;
            }
        }
    }

    /// Returns the chunk and offset of the entry at `index`.
    fn locate(&self, index: u32) -> (usize, usize) {
        let chunk = (index - 1) / CHUNK - self.base / CHUNK;
        let offset = if chunk == 0 { index - 1 - self.base } else { (index - 1) % CHUNK };
        (chunk as usize, offset as usize)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// After any truncation, the list matches a plain list and equals one built directly from the remaining entries.
    #[test]
    fn truncation_at_either_end_matches_a_plain_list() {
        for base in [0, 1, 63, 64, 65, 200] {
            for last in [base, base + 1, base + 64, base + 130] {
                let mut original = Chunks::behind(base);
                (base + 1..=last).for_each(|i| assert_eq!(original.push(i), i));
                for front in base..=last {
                    for back in [front, front + 1, last.saturating_sub(1).max(front), last] {
                        let back = back.min(last);
                        let mut truncated = original.clone();
                        truncated.drop_through(front);
                        assert_eq!(truncated.truncate(back), last - back, "{base}..{last} cut to {front}..{back}");
                        let mut expected = Chunks::behind(front);
                        (front + 1..=back).for_each(|i| assert_eq!(expected.push(i), i));
                        assert_eq!(truncated, expected, "{base}..{last} cut to {front}..{back}");
                        assert!(
                            truncated
                                .iter()
                                .map(|(index, entry)| (index, *entry))
                                .eq((front + 1..=back).map(|i| (i, i)))
                        );
                        assert!(
                            (front + 1..=back).all(|i| truncated.get(i) == Some(&i)) && truncated.get(front).is_none()
                        );
                    }
                }
            }
        }
    }
}
