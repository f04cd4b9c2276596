//! Numbered slots for requests in flight. A slot's number identifies its timers.
//!
//! Neither a free slot nor a request's slot is found by looking at every request, so a step doesn't get slower in a backlog.

use std::ops::{Index, IndexMut};

use crate::ha::message::RequestId;

/// The requests in flight, by slot. Indexing panics for an empty slot.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(in crate::ha) struct Slots<T> {
    items: Vec<Option<(RequestId, T)>>,
    /// Bit *i* of word *w*: slot 64 *w* + *i* is taken.
    taken: Vec<u64>,
    /// The [`key`] of each taken slot, sorted.
    keys: Vec<u64>,
    /// How many of the slots hold probes.
    probes: usize,
}

/// Returns a number that sorts by request, then by slot.
fn key(id: RequestId, slot: usize) -> u64 {
    u64::from(id.client_group) << 49 | u64::from(id.is_probe) << 48 | u64::from(id.ordinal) << 16 | slot as u64
}

impl<T> Slots<T> {
    pub fn new() -> Self {
        Self { items: Vec::new(), taken: Vec::new(), keys: Vec::new(), probes: 0 }
    }

    pub fn is_empty(&self) -> bool {
        self.keys.is_empty()
    }

    /// Returns the number of probes if `id` is a probe, and otherwise the number of requests.
    pub(crate) fn count_like(&self, id: RequestId) -> usize {
        if id.is_probe { self.probes } else { self.keys.len() - self.probes }
    }

    /// Returns a number above every slot that is taken.
    pub fn end(&self) -> usize {
        self.items.len()
    }

    /// Returns the lowest free slot.
    pub fn free(&self) -> usize {
        let word = self.taken.iter().position(|word| *word != u64::MAX).unwrap_or(self.taken.len());
        64 * word + self.taken.get(word).map_or(0, |word| word.trailing_ones() as usize)
    }

    /// Puts a request into the slot that [`free`](Self::free) has returned.
    pub fn insert(&mut self, slot: usize, id: RequestId, item: T) {
        if slot == self.items.len() {
            self.items.push(None);
            self.taken.resize(slot / 64 + 1, 0);
        }
        self.items[slot] = Some((id, item));
        self.probes += usize::from(id.is_probe);
        self.taken[slot / 64] |= 1 << (slot % 64);
        self.keys.insert(self.rank(key(id, slot)), key(id, slot));
    }

    pub fn remove(&mut self, slot: usize) -> Option<T> {
        let (id, item) = self.items.get_mut(slot)?.take()?;
        self.probes -= usize::from(id.is_probe);
        self.taken[slot / 64] &= !(1 << (slot % 64));
        self.keys.remove(self.rank(key(id, slot)));
        // Otherwise every checkpoint would copy the empty slots of the largest backlog so far.
        while self.items.pop_if(|last| last.is_none()).is_some() {}
        Some(item)
    }

    pub fn get(&self, slot: usize) -> Option<&T> {
        self.items.get(slot)?.as_ref().map(|(_, item)| item)
    }

    pub fn get_mut(&mut self, slot: usize) -> Option<&mut T> {
        self.items.get_mut(slot)?.as_mut().map(|(_, item)| item)
    }

    /// Returns the taken slots in order, with their requests.
    pub fn iter(&self) -> impl Iterator<Item = (usize, &T)> {
        (0..self.end()).filter_map(|slot| Some((slot, self.get(slot)?)))
    }

    /// Returns the lowest slot with a matching attempt of this request.
    pub fn find(&self, id: RequestId, is_match: impl Fn(&T) -> bool) -> Option<usize> {
        let first = key(id, 0);
        let slots = self.keys[self.rank(first)..].iter().map_while(|key| u16::try_from(key - first).ok());
        slots.map(usize::from).find(|slot| is_match(&self[*slot]))
    }

    /// Returns the number of smaller keys.
    fn rank(&self, key: u64) -> usize {
        self.keys.partition_point(|other| *other < key)
    }
}

impl<T> Index<usize> for Slots<T> {
    type Output = T;

    fn index(&self, slot: usize) -> &T {
        self.get(slot).expect("the slot is taken")
    }
}

impl<T> IndexMut<usize> for Slots<T> {
    fn index_mut(&mut self, slot: usize) -> &mut T {
        self.get_mut(slot).expect("the slot is taken")
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_sim::{Domain, Rng};

    use super::*;

    #[test]
    fn slots_agree_with_a_plain_list() {
        let mut rng = Rng::keyed(1, Domain::Request, 0, 0);
        let (mut slots, mut plain) = (Slots::new(), vec![None; 1_000]);
        for _ in 0..20_000 {
            let id = RequestId {
                client_group: rng.below(2) as u8,
                ordinal: rng.below(40) as u32,
                is_probe: rng.below(2) == 0,
            };
            let attempt = rng.below(3);
            let found = slots.find(id, |own| *own == attempt);
            assert_eq!(found, plain.iter().position(|item| *item == Some((id, attempt))));
            assert_eq!(Some(slots.free()), plain.iter().position(Option::is_none));
            if let Some(slot) = found {
                assert_eq!(slots.remove(slot), plain[slot].take().map(|(_, attempt)| attempt));
            } else {
                plain[slots.free()] = Some((id, attempt));
                slots.insert(slots.free(), id, attempt);
            }
        }
        assert!(slots.end() > 128);
        for slot in 0..slots.end() {
            slots.remove(slot);
        }
        assert_eq!((slots.end(), slots.free()), (0, 0), "a backlog leaves no slots behind");
    }
}
