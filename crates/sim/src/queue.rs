//! The event queue: ordered by time, then by order of entry (first in, first out).
//!
//! A timing wheel (Varghese and Lauck 1987). The next two seconds are divided into buckets, each a short sorted list, so
//! insertion costs the same with ten messages in flight as with a thousand. Later events wait in one sorted overflow list. Both
//! hold only indices into a slab, so an event never moves until it is popped.

use super::time::SimTime;

/// The time span of a bucket.
const BUCKET_US: u64 = 2_048;
/// The number of buckets. Kept small because every checkpoint copies the wheel.
const BUCKETS: usize = 1_024;
/// Words with one bit for each bucket.
const WORDS: usize = BUCKETS / 64;
/// The null slab index.
const NONE: u32 = u32::MAX;

/// A position in the queue: time, then insertion order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Position {
    pub(super) at: SimTime,
    order: u64,
}

impl Position {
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
    position: Position,
    /// The next entry in the bucket's circular list; [`NONE`] for an entry in the overflow list.
    next: u32,
}

/// The queue of pending events.
#[derive(Clone, Debug)]
pub(super) struct Queue<T> {
    slab: Vec<Option<T>>,
    /// One per slab entry.
    slots: Vec<Slot>,
    free: Vec<u32>,
    /// The last entry of each bucket, because most insertions append.
    tails: Box<[u32; BUCKETS]>,
    /// A bitmap of the non-empty buckets.
    occupied: [u64; WORDS],
    /// The start of the wheel: the tick of the last popped event.
    tick: u64,
    /// The overflow list: entries that were beyond the wheel when inserted, soonest last.
    overflow: Vec<u32>,
    /// The entry to pop next.
    head: u32,
    next_order: u64,
}

impl<T> Queue<T> {
    pub(super) fn new() -> Self {
        Self {
            slab: Vec::new(),
            slots: Vec::new(),
            free: Vec::new(),
            tails: Box::new([NONE; BUCKETS]),
            occupied: [0; WORDS],
            tick: 0,
            overflow: Vec::new(),
            head: NONE,
            next_order: 0,
        }
    }

    #[inline(always)]
    pub(super) fn push(&mut self, at: SimTime, event: T) {
        let position = self.reserve(at);
        self.push_at(position, event);
    }

    /// Reserves the next position at this time, for an event that may be inserted later.
    pub(super) fn reserve(&mut self, at: SimTime) -> Position {
        let position = Position { at, order: self.next_order };
        self.next_order += 1;
        position
    }

    /// Inserts at a reserved position that has not passed yet. Inlined so that the event is built in place.
    #[inline(always)]
    pub(super) fn push_at(&mut self, position: Position, event: T) {
        let entry = self.allocate(position);
        self.slab[entry as usize].get_or_insert(event);
    }

    /// Allocates an empty slab entry and queues it at this position.
    fn allocate(&mut self, position: Position) -> u32 {
        let entry = self.free.pop().unwrap_or_else(|| {
            self.slab.push(None);
            self.slots.push(Slot { position, next: NONE });
            u32::try_from(self.slab.len() - 1).expect("the number of pending events is bounded")
        });
        let next = if position.tick().wrapping_sub(self.tick) < BUCKETS as u64 {
            self.link(entry, position)
        } else {
            let index = self.overflow.partition_point(|other| self.slot(*other).position > position);
            self.overflow.insert(index, entry);
            NONE
        };
        self.slots[entry as usize] = Slot { position, next };
        if self.is_before(position, self.head) {
            self.head = entry;
        }
        entry
    }

    /// Links an entry into its bucket and returns its successor.
    fn link(&mut self, entry: u32, position: Position) -> u32 {
        let bucket = bucket_of(position.tick());
        let mut before = self.tails[bucket];
        if before == NONE {
            self.tails[bucket] = entry;
            self.occupied[bucket / 64] |= 1 << (bucket % 64);
            return entry;
        }
        if self.slot(before).position < position {
            self.tails[bucket] = entry;
        } else {
            before = self.last_before(position, before);
        }
        std::mem::replace(&mut self.slots[before as usize].next, entry)
    }

    /// Unlinks an entry from its bucket, where it follows `before`.
    fn unlink(&mut self, bucket: usize, before: u32, entry: u32) {
        if before == entry {
            self.tails[bucket] = NONE;
            self.occupied[bucket / 64] &= !(1 << (bucket % 64));
            return;
        }
        self.slots[before as usize].next = self.slot(entry).next;
        if self.tails[bucket] == entry {
            self.tails[bucket] = before;
        }
    }

    /// Returns the bucket's last entry before `position`, or `tail` if there is none. `tail` must not be before `position`.
    fn last_before(&self, position: Position, tail: u32) -> u32 {
        let mut before = tail;
        while self.slot(self.slot(before).next).position < position {
            before = self.slot(before).next;
        }
        before
    }

    fn slot(&self, entry: u32) -> &Slot {
        &self.slots[entry as usize]
    }

    /// Whether `position` comes before the entry's position. Every position comes before [`NONE`].
    fn is_before(&self, position: Position, entry: u32) -> bool {
        self.slots.get(entry as usize).is_none_or(|slot| position < slot.position)
    }

    fn find_head(&self) -> u32 {
        let on_wheel = self.first_bucket().map_or(NONE, |bucket| self.slot(self.tails[bucket]).next);
        let overflow = self.overflow.last().copied();
        overflow.filter(|entry| self.is_before(self.slot(*entry).position, on_wheel)).unwrap_or(on_wheel)
    }

    /// Returns the first non-empty bucket, scanning once around the wheel from its start.
    fn first_bucket(&self) -> Option<usize> {
        let from = bucket_of(self.tick);
        let remaining = self.occupied[from / 64] >> (from % 64);
        if remaining != 0 {
            return Some(from + remaining.trailing_zeros() as usize);
        }
        let word = (0..WORDS).map(|step| (from / 64 + 1 + step) % WORDS).find(|word| self.occupied[*word] != 0)?;
        Some(word * 64 + self.occupied[word].trailing_zeros() as usize)
    }

    /// Returns the number of pending events.
    pub(super) fn len(&self) -> usize {
        self.slab.len() - self.free.len()
    }

    /// Returns the time of the next event.
    pub(super) fn next_at(&self) -> Option<SimTime> {
        self.slots.get(self.head as usize).map(|slot| slot.position.at)
    }

    #[inline]
    pub(super) fn pop(&mut self) -> Option<(Position, T)> {
        let entry = self.head;
        let Slot { position, next } = *self.slots.get(entry as usize)?;
        if next == NONE {
            self.overflow.pop();
        } else {
            let bucket = bucket_of(position.tick());
            self.unlink(bucket, self.tails[bucket], entry);
        }
        self.tick = self.tick.max(position.tick());
        self.head = self.find_head();
        self.free.push(entry);
        let event = self.slab[entry as usize].take().expect("a queued event is in the slab");
        Some((position, event))
    }

    /// Cancels the event at this position.
    pub(super) fn remove(&mut self, position: Position) {
        let Some(entry) = self.take_from_wheel(position).or_else(|| self.take_from_overflow(position)) else { return };
        self.slab[entry as usize] = None;
        self.free.push(entry);
        if entry == self.head {
            self.head = self.find_head();
        }
    }

    /// Cancels and returns the event that matches. At most one may match, because the order of the search is arbitrary.
    pub(super) fn take(&mut self, matches: impl Fn(&T) -> bool) -> Option<T> {
        let entry = self.slab.iter().position(|event| event.as_ref().is_some_and(&matches))?;
        let event = self.slab[entry].take();
        self.remove(self.slots[entry].position);
        event
    }

    fn take_from_wheel(&mut self, position: Position) -> Option<u32> {
        let bucket = bucket_of(position.tick());
        let tail = Some(self.tails[bucket]).filter(|tail| *tail != NONE && self.slot(*tail).position >= position)?;
        let before = self.last_before(position, tail);
        let entry = Some(self.slot(before).next).filter(|entry| self.slot(*entry).position == position)?;
        self.unlink(bucket, before, entry);
        Some(entry)
    }

    fn take_from_overflow(&mut self, position: Position) -> Option<u32> {
        let index = self.overflow.binary_search_by(|entry| position.cmp(&self.slot(*entry).position)).ok()?;
        Some(self.overflow.remove(index))
    }

    /// Frees the capacity left over from peak load, without changing the pending events or their order.
    pub(super) fn shrink(&mut self) {
        let mut compacted = Self { tick: self.tick, next_order: self.next_order, ..Self::new() };
        while let Some((position, event)) = self.pop() {
            compacted.push_at(position, event);
        }
        *self = compacted;
    }

    /// Iterates over pending events in no particular order. Sort them before you base a decision on them.
    pub(super) fn iter(&self) -> impl Iterator<Item = (SimTime, &T)> {
        self.slots.iter().zip(&self.slab).filter_map(|(slot, event)| Some((slot.position.at, event.as_ref()?)))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::{Domain, Rng};

    #[test]
    fn random_pushes_and_removals_match_a_sorted_set() {
        let revolution_us = BUCKET_US * BUCKETS as u64;
        for seed in 0..100 {
            let mut rng = Rng::keyed(seed, Domain::Timer, 0, 0);
            let (mut queue, mut sorted, mut pushed) = (Queue::new(), BTreeSet::new(), Vec::new());
            let mut now = SimTime::ZERO;
            for _ in 0..2_000 {
                match rng.below(100) {
                    0..50 => {
                        // Due now, in the same bucket, on the wheel, near its end, or several revolutions ahead.
                        let end = (revolution_us - 2 * BUCKET_US, revolution_us + BUCKET_US);
                        let ranges = [(0, 0), (0, BUCKET_US), (0, revolution_us), end, (0, 5 * revolution_us)];
                        let (lo, hi) = ranges[rng.below(5) as usize];
                        let position = queue.reserve(now.after(rng.between(lo, hi)));
                        queue.push_at(position, position);
                        sorted.insert(position);
                        pushed.push(position);
                    }
                    50..65 => {
                        // Some entries have already been popped or removed.
                        let Some(position) = pushed.iter().nth_back(rng.below(20) as usize) else { continue };
                        queue.remove(*position);
                        sorted.remove(position);
                    }
                    65 => queue.shrink(),
                    _ => {
                        let first = sorted.pop_first();
                        assert_eq!(queue.pop(), first.zip(first), "seed {seed}");
                        now = first.map_or(now, |position| position.at);
                    }
                }
                assert_eq!(queue.next_at(), sorted.first().map(|position| position.at), "seed {seed}");
            }
            assert_eq!(queue.iter().map(|(_, position)| *position).collect::<BTreeSet<_>>(), sorted, "seed {seed}");
        }
    }

    #[test]
    fn equal_times_are_first_in_first_out() {
        let mut queue = Queue::new();
        for (at, event) in [(5, 'b'), (1, 'a'), (5, 'c'), (5, 'd')] {
            queue.push(SimTime::from_us(at), event);
        }
        let order: String = std::iter::from_fn(|| queue.pop()).map(|(_, event)| event).collect();
        assert_eq!(order, "abcd");
    }

    #[test]
    fn shrink_frees_memory_after_a_burst() {
        let mut queue = Queue::new();
        for us in 0..1_000 {
            queue.push(SimTime::from_us(us), us);
        }
        for _ in 0..990 {
            queue.pop();
        }
        let mut unshrunk = queue.clone();
        queue.shrink();
        assert_eq!((unshrunk.slab.len(), queue.slab.len()), (1_000, 10));
        for queue in [&mut queue, &mut unshrunk] {
            queue.push(SimTime::from_us(995), 0);
        }
        let rest = |queue: &mut Queue<u64>| std::iter::from_fn(|| queue.pop()).collect::<Vec<_>>();
        assert_eq!(rest(&mut queue), rest(&mut unshrunk));
    }

    #[test]
    fn a_late_push_keeps_its_reserved_position() {
        let mut queue = Queue::new();
        let at = SimTime::from_us;
        let position = queue.reserve(at(5));
        queue.push(at(5), 'b');
        queue.push(at(1), 'x');
        assert_eq!(queue.pop().map(|(_, event)| event), Some('x'));
        queue.push_at(position, 'a');
        let order: String = std::iter::from_fn(|| queue.pop()).map(|(_, event)| event).collect();
        assert_eq!(order, "ab");
    }
}
