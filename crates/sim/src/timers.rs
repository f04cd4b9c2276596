//! A machine's active timers.
//!
//! A caller has a timer for each request in flight, so a backlog means thousands of them. A short list is searched, and a long
//! one gets an index.

use super::machine::ArmedTimer;
use super::system::StableHash;

/// The number of timers above which the list is indexed.
const INDEXED_ABOVE: usize = 64;

/// The active timers, at most one for each identifier.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Timers<T> {
    armed: Vec<ArmedTimer<T>>,
    /// Either empty, or sorted with an entry for each timer: the hash of its identifier, and its position in `armed`.
    index: Vec<(u32, u32)>,
}

impl<T: Copy + Eq + StableHash> Timers<T> {
    pub(super) fn new() -> Self {
        Self { armed: Vec::new(), index: Vec::new() }
    }

    pub(super) fn as_slice(&self) -> &[ArmedTimer<T>] {
        &self.armed
    }

    /// Returns all timers. Their identifiers must not be changed.
    pub(super) fn as_mut_slice(&mut self) -> &mut [ArmedTimer<T>] {
        &mut self.armed
    }

    pub(super) fn position(&self, timer: T) -> Option<usize> {
        if self.index.is_empty() {
            return self.armed.iter().position(|armed| armed.timer == timer);
        }
        let hash = hash(timer);
        let alike = self.index[self.rank((hash, 0))..].iter().take_while(|entry| entry.0 == hash);
        alike.map(|entry| entry.1 as usize).find(|position| self.armed[*position].timer == timer)
    }

    pub(super) fn get_mut(&mut self, timer: T) -> Option<&mut ArmedTimer<T>> {
        self.position(timer).map(|position| &mut self.armed[position])
    }

    /// Adds a timer whose identifier is not in the list.
    pub(super) fn push(&mut self, armed: ArmedTimer<T>) {
        self.armed.push(armed);
        if !self.index.is_empty() || self.armed.len() > INDEXED_ABOVE {
            (self.index.len()..self.armed.len()).for_each(|position| self.add_to_index(position));
        }
    }

    /// Removes a timer. A short list keeps its order, in which timers fire that a clock jump makes due together.
    pub(super) fn remove(&mut self, position: usize) -> ArmedTimer<T> {
        if self.index.is_empty() { self.armed.remove(position) } else { self.swap_remove(position) }
    }

    /// Removes a timer, and moves the last one to its position.
    pub(super) fn swap_remove(&mut self, position: usize) -> ArmedTimer<T> {
        if self.index.is_empty() {
            return self.armed.swap_remove(position);
        }
        let last = self.armed.len() - 1;
        self.index.remove(self.rank(self.entry(position)));
        if position < last {
            self.index.remove(self.rank(self.entry(last)));
        }
        let removed = self.armed.swap_remove(position);
        if last < INDEXED_ABOVE / 2 {
            self.index = Vec::new();
        } else if position < last {
            self.add_to_index(position);
        }
        removed
    }

    fn entry(&self, position: usize) -> (u32, u32) {
        (hash(self.armed[position].timer), position as u32)
    }

    /// Returns the number of smaller entries in the index.
    fn rank(&self, entry: (u32, u32)) -> usize {
        self.index.partition_point(|other| *other < entry)
    }

    fn add_to_index(&mut self, position: usize) {
        let entry = self.entry(position);
        self.index.insert(self.rank(entry), entry);
    }
}

fn hash(timer: impl StableHash + Copy) -> u32 {
    let mut hash = 0_u64;
    timer.words(&mut |word| hash = (hash ^ word).wrapping_mul(0x9e37_79b9_7f4a_7c15));
    (hash >> 32) as u32
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::queue::Queue;
    use crate::{Domain, LocalTime, Rng, SimTime};

    /// An identifier that shares its hash with two others.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    struct Id(u64);

    impl StableHash for Id {
        fn words(&self, sink: &mut impl FnMut(u64)) {
            sink(self.0 / 3);
        }
    }

    #[test]
    fn timers_are_found_while_the_list_grows_and_shrinks() {
        let mut rng = Rng::keyed(1, Domain::Timer, 0, 0);
        let (mut timers, mut expected) = (Timers::new(), BTreeSet::new());
        let (at, due) = (LocalTime::default(), Queue::<()>::new().reserve(SimTime::ZERO));
        for step in 0..20_000 {
            let id = rng.below(200);
            let position = timers.position(Id(id));
            assert_eq!(position.map(|position| timers.as_slice()[position].timer.0), expected.get(&id).copied());
            match (position, step / 1_000 % 2 == 0) {
                (None, true) => {
                    timers.push(ArmedTimer {
                        timer: Id(id),
                        set_at: at,
                        deadline: at,
                        generation: 0,
                        due,
                        entry: None,
                    });
                    expected.insert(id);
                }
                (Some(position), false) => {
                    let removed =
                        if id.is_multiple_of(2) { timers.remove(position) } else { timers.swap_remove(position) };
                    assert!(expected.remove(&removed.timer.0));
                }
                _ => {}
            }
        }
    }
}
