//! The event queue: ordered by time, then by order of entry (first in, first out).
//!
//! A timing wheel (Varghese and Lauck 1987). The next two seconds are divided into buckets, each a short sorted list, so
//! insertion costs the same with ten messages in flight as with a thousand. Later events wait in one sorted overflow list. Both
//! hold only indices into a slab (`shelves`), so an event never moves until it is popped.

use super::time::SimTime;

/// How long a bucket lasts.
const BUCKET_US: u64 = 2_048;
/// The number of buckets. Kept small because every checkpoint copies the wheel.
const BUCKETS: usize = 1_024;
/// Words with one bit for each bucket.
const WORDS: usize = BUCKETS / 64;
/// The null slab index.
const NONE: u32 = u32::MAX;

/// A position in the queue: time, then insertion order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Place {
    pub(super) at: SimTime,
    order: u64,
}

impl Place {
    /// Returns the number of whole bucket intervals since time zero.
    #[inline]
    fn tick(self) -> u64 {
        self.at.us() / BUCKET_US
    }
}

#[inline]
fn bucket_of(tick: u64) -> usize {
    (tick % BUCKETS as u64) as usize
}

/// The queue position and list link of a slab entry.
#[derive(Clone, Copy, Debug)]
struct Slot {
    place: Place,
    /// The next entry in the bucket's circular list; [`NONE`] for an entry in the overflow list.
    next: u32,
}

/// The queue of pending events.
#[derive(Clone, Debug)]
pub(super) struct Queue<T> {
    shelves: Vec<Option<T>>,
    /// One per slab entry.
    slots: Vec<Slot>,
    empty: Vec<u32>,
    /// The last entry of each bucket, because most insertions append.
    tails: Box<[u32; BUCKETS]>,
    /// Which buckets hold anything.
    filled: [u64; WORDS],
    /// The start of the wheel: the tick of the last popped event.
    tick: u64,
    /// The overflow list: entries that were beyond the wheel when inserted, soonest last.
    beyond: Vec<u32>,
    /// The entry to pop next.
    soonest: u32,
    next_order: u64,
}

impl<T> Queue<T> {
    pub(super) fn new() -> Self {
        Self {
            shelves: Vec::new(),
            slots: Vec::new(),
            empty: Vec::new(),
            tails: Box::new([NONE; BUCKETS]),
            filled: [0; WORDS],
            tick: 0,
            beyond: Vec::new(),
            soonest: NONE,
            next_order: 0,
        }
    }

    #[inline(always)]
    pub(super) fn push(&mut self, at: SimTime, what: T) {
        let place = self.reserve(at);
        self.push_at(place, what);
    }

    /// Reserves the next position at this time, for an event that may be inserted later.
    pub(super) fn reserve(&mut self, at: SimTime) -> Place {
        let place = Place { at, order: self.next_order };
        self.next_order += 1;
        place
    }

    /// Inserts at a reserved position that has not passed yet. Inlined so that the event is built in place.
    #[inline(always)]
    pub(super) fn push_at(&mut self, place: Place, what: T) {
        let shelf = self.line_up(place);
        self.shelves[shelf as usize].get_or_insert(what);
    }

    /// Allocates an empty slab entry and queues it at this position.
    fn line_up(&mut self, place: Place) -> u32 {
        let shelf = self.empty.pop().unwrap_or_else(|| {
            self.shelves.push(None);
            self.slots.push(Slot { place, next: NONE });
            u32::try_from(self.shelves.len() - 1).expect("everything that is due comes from a buffer with a limit")
        });
        let next = if place.tick().wrapping_sub(self.tick) < BUCKETS as u64 {
            self.link(shelf, place)
        } else {
            let later = self.beyond.partition_point(|other| self.slot(*other).place > place);
            self.beyond.insert(later, shelf);
            NONE
        };
        self.slots[shelf as usize] = Slot { place, next };
        if self.is_before(place, self.soonest) {
            self.soonest = shelf;
        }
        shelf
    }

    /// Links an entry into its bucket and returns its successor.
    fn link(&mut self, shelf: u32, place: Place) -> u32 {
        let bucket = bucket_of(place.tick());
        let mut before = self.tails[bucket];
        if before == NONE {
            self.tails[bucket] = shelf;
            self.filled[bucket / 64] |= 1 << (bucket % 64);
            return shelf;
        }
        if self.slot(before).place < place {
            self.tails[bucket] = shelf;
        } else {
            before = self.last_before(place, before);
        }
        std::mem::replace(&mut self.slots[before as usize].next, shelf)
    }

    /// Unlinks an entry from its bucket, where it follows `before`.
    fn unlink(&mut self, bucket: usize, before: u32, shelf: u32) {
        if before == shelf {
            self.tails[bucket] = NONE;
            self.filled[bucket / 64] &= !(1 << (bucket % 64));
            return;
        }
        self.slots[before as usize].next = self.slot(shelf).next;
        if self.tails[bucket] == shelf {
            self.tails[bucket] = before;
        }
    }

    /// Returns the bucket's last entry before `place`, or `tail` if there is none. `tail` must not be before `place`.
    fn last_before(&self, place: Place, tail: u32) -> u32 {
        let mut before = tail;
        while self.slot(self.slot(before).next).place < place {
            before = self.slot(before).next;
        }
        before
    }

    fn slot(&self, shelf: u32) -> &Slot {
        &self.slots[shelf as usize]
    }

    /// Whether `place` comes before the entry's position. Every position comes before [`NONE`].
    fn is_before(&self, place: Place, shelf: u32) -> bool {
        self.slots.get(shelf as usize).is_none_or(|slot| place < slot.place)
    }

    fn find_soonest(&self) -> u32 {
        let on_wheel = self.first_bucket().map_or(NONE, |bucket| self.slot(self.tails[bucket]).next);
        let beyond = self.beyond.last().copied();
        beyond.filter(|shelf| self.is_before(self.slot(*shelf).place, on_wheel)).unwrap_or(on_wheel)
    }

    /// Returns the first non-empty bucket, scanning once around the wheel from its start.
    fn first_bucket(&self) -> Option<usize> {
        let from = bucket_of(self.tick);
        let ahead = self.filled[from / 64] >> (from % 64);
        if ahead != 0 {
            return Some(from + ahead.trailing_zeros() as usize);
        }
        let word = (0..WORDS).map(|step| (from / 64 + 1 + step) % WORDS).find(|word| self.filled[*word] != 0)?;
        Some(word * 64 + self.filled[word].trailing_zeros() as usize)
    }

    /// Returns the number of pending events.
    pub(super) fn len(&self) -> usize {
        self.shelves.len() - self.empty.len()
    }

    /// Returns the time of the next event.
    pub(super) fn next_at(&self) -> Option<SimTime> {
        self.slots.get(self.soonest as usize).map(|slot| slot.place.at)
    }

    #[inline]
    pub(super) fn pop(&mut self) -> Option<(Place, T)> {
        let shelf = self.soonest;
        let Slot { place, next } = *self.slots.get(shelf as usize)?;
        if next == NONE {
            self.beyond.pop();
        } else {
            let bucket = bucket_of(place.tick());
            self.unlink(bucket, self.tails[bucket], shelf);
        }
        self.tick = self.tick.max(place.tick());
        self.soonest = self.find_soonest();
        self.empty.push(shelf);
        let what = self.shelves[shelf as usize].take().expect("what is in line lies on its shelf");
        Some((place, what))
    }

    /// Cancels the event at this position.
    pub(super) fn remove(&mut self, place: Place) {
        let Some(shelf) = self.take_from_wheel(place).or_else(|| self.take_from_beyond(place)) else { return };
        self.shelves[shelf as usize] = None;
        self.empty.push(shelf);
        if shelf == self.soonest {
            self.soonest = self.find_soonest();
        }
    }

    fn take_from_wheel(&mut self, place: Place) -> Option<u32> {
        let bucket = bucket_of(place.tick());
        let tail = Some(self.tails[bucket]).filter(|tail| *tail != NONE && self.slot(*tail).place >= place)?;
        let before = self.last_before(place, tail);
        let shelf = Some(self.slot(before).next).filter(|shelf| self.slot(*shelf).place == place)?;
        self.unlink(bucket, before, shelf);
        Some(shelf)
    }

    fn take_from_beyond(&mut self, place: Place) -> Option<u32> {
        let index = self.beyond.binary_search_by(|shelf| place.cmp(&self.slot(*shelf).place)).ok()?;
        Some(self.beyond.remove(index))
    }

    /// Frees the capacity left over from peak load, without changing the pending events or their order.
    pub(super) fn shrink(&mut self) {
        let mut tight = Self { tick: self.tick, next_order: self.next_order, ..Self::new() };
        while let Some((place, what)) = self.pop() {
            tight.push_at(place, what);
        }
        *self = tight;
    }

    /// Iterates over pending events in no particular order. Use it for display only, never for decisions.
    pub(super) fn iter(&self) -> impl Iterator<Item = (SimTime, &T)> {
        self.slots.iter().zip(&self.shelves).filter_map(|(slot, what)| Some((slot.place.at, what.as_ref()?)))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::{Domain, Rng};

    #[test]
    fn whatever_enters_and_is_taken_back_all_comes_up_as_from_a_sorted_set() {
        let turn_us = BUCKET_US * BUCKETS as u64;
        for seed in 0..100 {
            let mut rng = Rng::keyed(seed, Domain::Timer, 0, 0);
            let (mut queue, mut sorted, mut ever) = (Queue::new(), BTreeSet::new(), Vec::new());
            let mut now = SimTime::ZERO;
            for _ in 0..2_000 {
                match rng.below(100) {
                    0..50 => {
                        // At once, in one bucket, on the wheel, around its end, and turns ahead.
                        let end = (turn_us - 2 * BUCKET_US, turn_us + BUCKET_US);
                        let ranges = [(0, 0), (0, BUCKET_US), (0, turn_us), end, (0, 5 * turn_us)];
                        let (lo, hi) = ranges[rng.below(5) as usize];
                        let place = queue.reserve(now.after(rng.between(lo, hi)));
                        queue.push_at(place, place);
                        sorted.insert(place);
                        ever.push(place);
                    }
                    50..65 => {
                        // Some have come up already, or were taken back before.
                        let Some(place) = ever.iter().nth_back(rng.below(20) as usize) else { continue };
                        queue.remove(*place);
                        sorted.remove(place);
                    }
                    65 => queue.shrink(),
                    _ => {
                        let first = sorted.pop_first();
                        assert_eq!(queue.pop(), first.zip(first), "seed {seed}");
                        now = first.map_or(now, |place| place.at);
                    }
                }
                assert_eq!(queue.next_at(), sorted.first().map(|place| place.at), "seed {seed}");
            }
            assert_eq!(queue.iter().map(|(_, place)| *place).collect::<BTreeSet<_>>(), sorted, "seed {seed}");
        }
    }

    #[test]
    fn equal_times_come_first_in_first_out() {
        let mut queue = Queue::new();
        for (at, what) in [(5, 'b'), (1, 'a'), (5, 'c'), (5, 'd')] {
            queue.push(SimTime::from_us(at), what);
        }
        let order: String = std::iter::from_fn(|| queue.pop()).map(|(_, what)| what).collect();
        assert_eq!(order, "abcd");
    }

    #[test]
    fn a_rush_that_is_over_takes_no_room() {
        let mut queue = Queue::new();
        for us in 0..1_000 {
            queue.push(SimTime::from_us(us), us);
        }
        for _ in 0..990 {
            queue.pop();
        }
        let mut same = queue.clone();
        queue.shrink();
        assert_eq!((same.shelves.len(), queue.shelves.len()), (1_000, 10));
        for queue in [&mut queue, &mut same] {
            queue.push(SimTime::from_us(995), 0);
        }
        let rest = |queue: &mut Queue<u64>| std::iter::from_fn(|| queue.pop()).collect::<Vec<_>>();
        assert_eq!(rest(&mut queue), rest(&mut same));
    }

    #[test]
    fn who_enters_late_still_has_the_place_that_was_reserved() {
        let mut queue = Queue::new();
        let at = SimTime::from_us;
        let place = queue.reserve(at(5));
        queue.push(at(5), 'b');
        queue.push(at(1), 'x');
        assert_eq!(queue.pop().map(|(_, what)| what), Some('x'));
        queue.push_at(place, 'a');
        let order: String = std::iter::from_fn(|| queue.pop()).map(|(_, what)| what).collect();
        assert_eq!(order, "ab");
    }
}
