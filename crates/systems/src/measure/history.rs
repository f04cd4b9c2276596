//! The history of the data: which writes were acknowledged, and which of them were lost.
//!
//! Every promotion starts a *branch*: the inherited log, followed by the new master's entries. One branch is the tip of
//! the surviving log. Following the branch points back from it gives that log, and an acknowledged write that is not on
//! it is lost.
//!
//! ```text
//! branch 1  ──●──●──●──●──●        ●: acknowledged
//!                   └─ base of branch 2
//! branch 2           ──●──●        the last two writes of branch 1 are lost
//! ```
//!
//! If the newer epoch always wins, the newest epoch's log survives. If two masters can coexist and rank decides between
//! them, it is the log of the most recent master that is still active. That master's writes then count again, and the
//! other's are lost, so lost writes must be remembered.
//!
//! This relies on an invariant of the protocols: each epoch belongs to one node, so no two are ever master in the same
//! one.

use std::cmp::Ordering;
use std::collections::VecDeque;
use std::rc::Rc;

use ha_lab_sim::{MachineId, SimTime};
use litemap::LiteMap;

use super::ack_times::AckTimes;
use super::limits;
use super::loss_log::{LossLog, Part};
use crate::ha::message::{Pos, RequestId};

/// A bitmap of the writes at [`limits::PAGE_PLACES`] consecutive log indexes of one branch.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Page {
    /// The first index.
    first: u32,
    count: u32,
    /// One bit per index.
    bits: Vec<u64>,
}

impl Page {
    fn new(first: u32) -> Self {
        Self { first, count: 0, bits: vec![0; limits::PAGE_PLACES as usize / 64] }
    }

    /// Sets an index's bit. Returns whether it was clear.
    fn set(&mut self, index: u32) -> bool {
        let position = (index - self.first) as usize;
        let word = &mut self.bits[position / 64];
        let bit = 1 << (position % 64);
        let is_new = *word & bit == 0;
        self.count += u32::from(is_new);
        *word |= bit;
        is_new
    }

    /// Counts the writes at indexes up to `last`.
    fn upto(&self, last: u32) -> u32 {
        let keep = last.saturating_add(1).saturating_sub(self.first);
        if keep >= limits::PAGE_PLACES {
            return self.count;
        }
        let words = self.bits.iter().zip((0_u32..).step_by(64)).take_while(|(_, start)| *start < keep);
        let ones = words.map(|(word, start)| match keep - start {
            kept @ 0..64 => (word & ((1 << kept) - 1)).count_ones(),
            _ => word.count_ones(),
        });
        ones.sum()
    }
}

/// The writes of one branch, by log index.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct WriteSet {
    /// The pages, in order.
    pages: Vec<Rc<Page>>,
    /// The number of writes before the first page, whose indexes are no longer kept.
    old: u64,
}

impl WriteSet {
    /// Sets an index's bit. Returns whether it was clear, and whether a page was added.
    fn set(&mut self, index: u32) -> (bool, bool) {
        let first = index / limits::PAGE_PLACES * limits::PAGE_PLACES;
        let found = self.pages.binary_search_by_key(&first, |page| page.first);
        let position = found.unwrap_or_else(|position| {
            self.pages.insert(position, Rc::new(Page::new(first)));
            position
        });
        (Rc::make_mut(&mut self.pages[position]).set(index), found.is_err())
    }

    /// Counts the writes up to `last`, on a branch that starts after `base`.
    ///
    /// Old writes, whose indexes are no longer kept, all count if the first of them does.
    fn upto(&self, base: u32, last: u32) -> u64 {
        let old = if last > base { self.old } else { 0 };
        old + self.pages.iter().map(|page| u64::from(page.upto(last))).sum::<u64>()
    }

    /// Replaces up to `max_pages` pages with a count of their writes up to `last`. Returns the number of pages removed.
    fn compact(&mut self, max_pages: usize, last: u32) -> usize {
        let removed = max_pages.min(self.pages.len());
        self.old += self.pages.drain(..removed).map(|page| u64::from(page.upto(last))).sum::<u64>();
        removed
    }
}

/// The part of a log written by one promoted master.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Branch {
    epoch: u32,
    master: MachineId,
    /// The end of the inherited log.
    base: Pos,
    /// The branch on which `base` lies.
    parent: Option<u32>,
    /// Acknowledged writes.
    written: WriteSet,
    /// The writes that were acknowledged while another node was also master.
    during_dual_master: WriteSet,
    times: AckTimes,
}

/// An acknowledgement sent by a master.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Acknowledgement {
    pos: Pos,
    branch: u32,
    /// Whether another node was also master.
    during_dual_master: bool,
    /// Whether the master no longer owned the shard, according to the manager.
    by_stale_holder: bool,
}

/// A request in flight.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct PendingRequest {
    issued: SimTime,
    /// The newest acknowledged version of its item when it was issued.
    newest: Pos,
    acknowledged: Vec<Acknowledgement>,
}

/// The branches, and what was acknowledged on them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct History {
    /// Number of the first branch that is remembered.
    first: u32,
    branches: Vec<Rc<Branch>>,
    /// The tip of the surviving log. `None` if no copy is left, or no branch has started.
    current: Option<u32>,
    pages: usize,
    /// Acknowledged writes that are not on that log.
    lost: u64,
    /// The lost writes that were acknowledged while another node was also master.
    conflicting: u64,
    /// The lost writes by the change that lost them.
    pub(super) losses: LossLog,
    /// Newest acknowledged version of each item: each key, unless there is a cache.
    newest: Rc<Vec<Pos>>,
    /// The request, branch and index of the latest acknowledgements, for duplicates that arrive after their request has ended.
    recent: VecDeque<(RequestId, u32, u32)>,
    pending: LiteMap<RequestId, PendingRequest>,
    /// Whether a master of an older epoch can replace one of a newer epoch, and keep its own.
    pub(super) has_unordered_epochs: bool,
}

impl History {
    pub(super) fn new(has_unordered_epochs: bool) -> Self {
        Self { has_unordered_epochs, ..Self::default() }
    }

    fn branch(&self, number: u32) -> Option<&Rc<Branch>> {
        self.branches.get(number.checked_sub(self.first)? as usize)
    }

    /// Returns the newest branch of an epoch, preferring this master's if there are several.
    fn find(&self, epoch: u32, master: Option<MachineId>) -> Option<u32> {
        let number = |position: usize| self.first + position as u32;
        let is_match = |branch: &Rc<Branch>| branch.epoch == epoch && master.is_none_or(|m| m == branch.master);
        self.branches
            .iter()
            .rposition(is_match)
            .or_else(|| self.branches.iter().rposition(|branch| branch.epoch == epoch))
            .map(number)
    }

    /// Returns each remembered branch's last index on the log that ends with `newest`, or 0 if it has none there.
    fn kept(&self, newest: Option<u32>) -> Vec<u32> {
        let mut kept = vec![0; self.branches.len()];
        let mut last = u32::MAX;
        let mut at = newest;
        while let Some(position) = at.and_then(|number| number.checked_sub(self.first)) {
            kept[position as usize] = last;
            let branch = &self.branches[position as usize];
            // A branch survives only as far as all later ones inherited it.
            last = last.min(branch.base.index);
            at = branch.parent;
        }
        kept
    }

    /// Whether an index of a branch is on the surviving log.
    fn is_kept(&self, branch: u32, index: u32) -> bool {
        let mut last = u32::MAX;
        let mut at = self.current;
        while let Some(number) = at.filter(|number| *number != branch) {
            let Some(current) = self.branch(number) else { return branch < self.first };
            last = last.min(current.base.index);
            at = current.parent;
        }
        branch < self.first || at.is_some() && index <= last
    }

    /// Whether the entry that a node has at this position is on the surviving log.
    pub(super) fn keeps(&self, pos: Pos, node: MachineId) -> bool {
        self.find(pos.epoch, Some(node)).is_none_or(|branch| self.is_kept(branch, pos.index))
    }

    /// Returns the number of writes that the [`leader`](Self::leader) has acknowledged.
    pub(super) fn written_by_leader(&self) -> u64 {
        self.current.and_then(|number| self.branch(number)).map_or(0, |branch| branch.written.upto(0, u32::MAX))
    }

    /// Returns the number of lost writes, and how many of them were acknowledged while another node was also master.
    pub(super) fn lost(&self) -> (u64, u64) {
        (self.lost, self.conflicting)
    }

    /// Returns the current or last master of the surviving log, and its epoch.
    pub(super) fn leader(&self) -> Option<(MachineId, u32)> {
        self.branch(self.current?).map(|branch| (branch.master, branch.epoch))
    }

    /// Records a promotion. `followed` is the master whose log the node had. The node's log becomes the surviving one,
    /// unless `by_epoch` is set and a newer epoch exists. Returns whether it does.
    pub(super) fn promoted(
        &mut self,
        (master, epoch): (MachineId, u32),
        base: Pos,
        followed: Option<MachineId>,
        by_epoch: bool,
    ) -> bool {
        let number = self.start_branch(master, epoch, base, followed);
        let counts = !by_epoch || self.leader().is_none_or(|(_, newest)| epoch >= newest);
        counts && self.switch_branch(Some(number))
    }

    /// Makes an earlier master's log the surviving one. Returns false if it already was.
    pub(super) fn revert_to(&mut self, master: MachineId, epoch: u32) -> bool {
        self.switch_branch(self.find(epoch, Some(master)))
    }

    /// Records that no copy of the data is left.
    pub(super) fn wiped(&mut self) {
        self.switch_branch(None);
    }

    fn switch_branch(&mut self, newest: Option<u32>) -> bool {
        if newest == self.current {
            return false;
        }
        let (before, after) = (self.kept(self.current), self.kept(newest));
        self.current = newest;
        self.losses.begin_change();
        for ((number, branch), (before, after)) in (self.first..).zip(&self.branches).zip(before.into_iter().zip(after))
        {
            let [old_count, new_count] = [before, after].map(|last| branch.written.upto(branch.base.index, last));
            match old_count.cmp(&new_count) {
                Ordering::Greater => {
                    let (master, writes) = (Some(branch.master), old_count - new_count);
                    self.losses.lose(Part {
                        branch: Some(number),
                        master,
                        writes,
                        span: branch.times.span(after, before),
                    });
                }
                Ordering::Less => self.losses.restore(number, new_count - old_count),
                Ordering::Equal => {}
            }
            self.lost = self.lost + old_count - new_count;
            let [old_count, new_count] =
                [before, after].map(|last| branch.during_dual_master.upto(branch.base.index, last));
            self.conflicting = self.conflicting + old_count - new_count;
        }
        true
    }

    /// Starts a leader's branch and returns its number. This happens before it can acknowledge anything, because others
    /// may inherit its entries even if it never does.
    pub(super) fn start_branch(
        &mut self,
        master: MachineId,
        epoch: u32,
        base: Pos,
        followed: Option<MachineId>,
    ) -> u32 {
        let last = (self.first + self.branches.len() as u32).wrapping_sub(1);
        let is_already_started = |branch: &Rc<Branch>| {
            let is_same = (branch.master, branch.epoch, branch.base) == (master, epoch, base);
            is_same && branch.written == WriteSet::default()
        };
        if self.branches.last().is_some_and(is_already_started) {
            return last;
        }
        if self.branches.len() == limits::BRANCHES {
            let removed = limits::BRANCHES / 4;
            let pages = |branch: Rc<Branch>| branch.written.pages.len() + branch.during_dual_master.pages.len();
            self.pages -= self.branches.drain(..removed).map(pages).sum::<usize>();
            self.first += removed as u32;
        }
        let number = self.first + self.branches.len() as u32;
        let parent = self.find(base.epoch, followed);
        let (written, during_dual_master) = (WriteSet::default(), WriteSet::default());
        let times = AckTimes::default();
        self.branches.push(Rc::new(Branch { epoch, master, base, parent, written, during_dual_master, times }));
        number
    }

    pub(super) fn issued(&mut self, at: SimTime, id: RequestId, item: u16) {
        if self.pending.len() == limits::REQUESTS {
            crate::ha::limits::drop_first(&mut self.pending);
        }
        let newest = self.newest.get(usize::from(item)).copied().unwrap_or_default();
        self.pending.insert(id, PendingRequest { issued: at, newest, acknowledged: Vec::new() });
    }

    /// Returns when a request in flight was issued.
    pub(super) fn issued_at(&self, id: RequestId) -> Option<SimTime> {
        self.pending.get(&id).map(|request| request.issued)
    }

    /// Drops the requests of a client group whose machine has stopped, since they will never finish.
    pub(super) fn drop_requests_of(&mut self, client_group: u8) {
        self.pending.retain(|id, _| id.client_group != client_group);
    }

    /// Records that a master sent a write's acknowledgement, and whether another node was also master or it no longer
    /// owned the shard.
    pub(super) fn acknowledged(
        &mut self,
        master: MachineId,
        id: RequestId,
        pos: Pos,
        (during_dual_master, by_stale_holder): (bool, bool),
    ) {
        let Some(branch) = self.find(pos.epoch, Some(master)) else { return };
        let Some(pending) = self.pending.get_mut(&id) else { return };
        if pending.acknowledged.len() == limits::ACKNOWLEDGEMENTS {
            pending.acknowledged.remove(0);
        }
        pending.acknowledged.push(Acknowledgement { pos, branch, during_dual_master, by_stale_holder });
    }

    /// Remembers an acknowledgement, and returns whether the surviving log has an earlier one for the same request.
    pub(super) fn repeats(&mut self, master: MachineId, id: RequestId, pos: Pos) -> bool {
        let Some(branch) = self.find(pos.epoch, Some(master)) else { return false };
        let open = self
            .pending
            .get(&id)
            .into_iter()
            .flat_map(|pending| &pending.acknowledged)
            .map(|ack| (ack.branch, ack.pos.index));
        let recent = self.recent.iter().filter(|(other, ..)| *other == id).map(|(_, branch, index)| (*branch, *index));
        let repeats = open.chain(recent).any(|(first, index)| index < pos.index && self.is_kept(first, index));
        self.recent.truncate(limits::RECENT_WRITES - 1);
        self.recent.push_front((id, branch, pos.index));
        repeats && self.is_kept(branch, pos.index)
    }

    /// Records a successful read of `version`. Returns whether it was stale.
    pub(super) fn read(&mut self, id: RequestId, version: Pos) -> bool {
        self.pending.remove(&id).is_some_and(|request| request.newest > version)
    }

    /// Drops a request that failed or has an unknown outcome.
    pub(super) fn forget(&mut self, id: RequestId) {
        self.pending.remove(&id);
    }

    /// Whether a stale holder acknowledged this write in flight.
    pub(super) fn is_by_stale_holder(&self, id: RequestId, version: Pos) -> bool {
        let acknowledged =
            self.pending.get(&id).and_then(|request| request.acknowledged.iter().rfind(|ack| ack.pos == version));
        acknowledged.is_some_and(|ack| ack.by_stale_holder)
    }

    /// Records that a client received a write's acknowledgement. The write is already lost if the surviving log changed
    /// while the acknowledgement was in flight.
    pub(super) fn written(&mut self, at: SimTime, id: RequestId, item: u16, version: Pos) {
        let (newest, item) = (Rc::make_mut(&mut self.newest), usize::from(item));
        newest.resize(newest.len().max(item + 1), Pos::default());
        if version > newest[item] || self.has_unordered_epochs && version.epoch != newest[item].epoch {
            newest[item] = version;
        }
        let request = self.pending.remove(&id).unwrap_or_default();
        let acknowledged = request.acknowledged.iter().rfind(|ack| ack.pos == version);
        let Some(number) = acknowledged.map(|ack| ack.branch).or_else(|| self.find(version.epoch, None)) else {
            return;
        };
        let during_dual_master = acknowledged.is_some_and(|ack| ack.during_dual_master);
        let lost = !self.is_kept(number, version.index);
        let Some(position) = number.checked_sub(self.first) else { return };
        let branch = Rc::make_mut(&mut self.branches[position as usize]);
        let (is_new, page) = branch.written.set(version.index);
        let more = during_dual_master && branch.during_dual_master.set(version.index).1;
        self.pages += usize::from(page) + usize::from(more);
        branch.times.record(version.index, at);
        if is_new && lost {
            self.lost += 1;
            self.conflicting += u64::from(during_dual_master);
            self.losses.lose(Part {
                branch: Some(number),
                master: Some(branch.master),
                writes: 1,
                span: Some((at, at)),
            });
        }
        if self.pages > limits::PAGES {
            self.compact();
        }
    }

    /// Reduces the older half of the pages to counts. Writes that are lost at this point stay lost.
    fn compact(&mut self) {
        let kept = self.kept(self.current);
        let mut left = self.pages / 2;
        for (branch, last) in self.branches.iter_mut().zip(kept) {
            if left > 0 && !branch.written.pages.is_empty() {
                let branch = Rc::make_mut(branch);
                for positions in [&mut branch.written, &mut branch.during_dual_master] {
                    let removed = positions.compact(left, last);
                    self.pages -= removed;
                    left -= removed;
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const A: MachineId = MachineId::from_index(0);
    const WRITES: u32 = 5 * limits::PAGE_PLACES;

    fn long_history() -> History {
        let mut history = History::default();
        history.promoted((A, 1), Pos::default(), None, true);
        for index in 1..=WRITES {
            let id = RequestId { client_group: 0, ordinal: index, is_probe: false };
            history.written(SimTime::ZERO, id, 0, Pos { epoch: 1, index });
        }
        history.compact();
        history
    }

    #[test]
    fn compacted_writes_are_either_all_lost_or_all_kept() {
        // The promoted log ends among the writes whose indexes are still known,
        let mut history = long_history();
        let mut promoted = |epoch, index| {
            let before = history.lost;
            history.promoted((A, epoch), Pos { epoch: 1, index }, Some(A), true).then(|| history.lost - before)
        };
        assert_eq!(promoted(2, WRITES - 7), Some(7));
        // among the compacted ones,
        let old = 3 * u64::from(limits::PAGE_PLACES) - 1; // index 0 is unused
        assert_eq!(promoted(3, 1_000), Some(u64::from(WRITES - 7) - old));
        // and before all of them.
        assert_eq!(promoted(4, 0), Some(old));
        assert_eq!(history.lost(), (u64::from(WRITES), 0));
    }

    #[test]
    fn lost_writes_return_with_a_log_that_has_them() {
        let b = MachineId::from_index(1);
        let mut history = long_history();
        assert!(history.promoted((b, 2), Pos { epoch: 1, index: WRITES - 7 }, Some(A), false));
        assert_eq!((history.lost(), history.losses.largest()), ((7, 0), 7));
        assert!(history.revert_to(A, 1));
        assert_eq!((history.lost(), history.losses.largest()), ((0, 0), 0));
        history.wiped();
        assert_eq!(history.losses.largest(), u64::from(WRITES));
    }

    /// Checkpoints hold a thousand clones. Copying all branches' pages at a promotion would cost a megabyte per clone.
    #[test]
    fn a_promotion_does_not_copy_older_branches() {
        let mut history = long_history();
        for epoch in 2..50 {
            let before = history.clone();
            let index = WRITES + epoch;
            history.promoted((A, epoch), Pos { epoch: epoch - 1, index: index - 1 }, Some(A), true);
            history.written(
                SimTime::ZERO,
                RequestId { client_group: 0, ordinal: index, is_probe: false },
                0,
                Pos { epoch, index },
            );
            let mut pairs = before.branches.iter().zip(&history.branches);
            assert!(pairs.all(|(old, new)| Rc::ptr_eq(old, new)), "epoch {epoch}");
        }
    }

    #[test]
    fn a_clone_shares_unchanged_pages() {
        let history = long_history();
        let mut clone = history.clone();
        let id = RequestId { client_group: 0, ordinal: 0, is_probe: false };
        clone.written(SimTime::ZERO, id, 0, Pos { epoch: 1, index: WRITES + 1 });
        let shared = |page: &&Rc<Page>| clone.branches[0].written.pages.iter().any(|other| Rc::ptr_eq(other, page));
        let pages = &history.branches[0].written.pages;
        assert_eq!(pages.iter().filter(shared).count(), pages.len() - 1, "only the page that was written to is copied");
    }
}
