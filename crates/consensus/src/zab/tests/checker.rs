//! The invariant checker, run on every delivery and whenever a leader is established.
//!
//! | property | how it is checked |
//! | --- | --- |
//! | integrity | what is delivered was broadcast, and appears in the history once |
//! | total order, agreement, prefix | all members' deliveries are a prefix of one history; so are snapshots |
//! | local primary order | the transactions of an epoch are its leader's proposals, from the first, without gaps |
//! | global primary order | zxids only grow |
//! | primary integrity | a leader is established only after it delivered all of older epochs that any member ever delivers |
//! | one leader | no other member is established in its epoch |
//! | durability | what is delivered first is on the disks of a quorum; so is the epoch of an established leader |

use std::collections::{BTreeMap, BTreeSet};

use super::net::{Lab, id};
use crate::zab::{Durable, Members, Service, Zxid};

/// One delivered transaction.
pub type Applied = (Zxid, u32);

/// The invariant checker, which observes all members.
#[derive(Clone, Debug, Default)]
pub struct Checker {
    /// The longest history that any member has delivered.
    pub history: Vec<Applied>,
    delivered: BTreeSet<u32>,
    broadcast: BTreeSet<u32>,
    proposals: BTreeMap<u32, Vec<u32>>,
    /// For each epoch, its leader and how many transactions that leader had delivered.
    established: BTreeMap<u32, (usize, usize)>,
    /// The voting members according to the history so far.
    members: Members,
    /// The number of reconfigurations.
    pub changes: u32,
    /// The first violation.
    pub violation: Option<String>,
}

impl Checker {
    /// Creates a checker for an ensemble with these members.
    pub fn new(members: Members) -> Self {
        Self { members, ..Self::default() }
    }

    fn check(&mut self, holds: bool, message: impl FnOnce() -> String) {
        if !holds && self.violation.is_none() {
            self.violation = Some(message());
        }
    }

    /// Returns the number of established leaders.
    pub fn epochs(&self) -> usize {
        self.established.len()
    }

    pub(crate) fn on_broadcast(&mut self, value: u32) {
        let new = self.broadcast.insert(value);
        self.check(new, || format!("the test broadcasts {value} twice"));
    }

    pub(crate) fn on_proposed(&mut self, zxid: Zxid, value: u32) {
        let proposals = self.proposals.entry(zxid.epoch()).or_default();
        proposals.push(value);
        let holds = proposals.len() == zxid.counter() as usize;
        self.check(holds, || format!("{zxid:?} is not the next proposal of its epoch"));
    }

    /// Checks a delivery by `node`, which had delivered `before` transactions.
    pub(crate) fn on_delivered(&mut self, node: usize, before: usize, applied: Applied, disks: &[&Durable<Lab>]) {
        if let Some(known) = self.history.get(before).copied() {
            return self.check(known == applied, || {
                format!("order: member {node} delivers {applied:?} where another delivered {known:?}")
            });
        }
        let (zxid, value) = applied;
        self.check(before == self.history.len(), || format!("gap: member {node} delivers {applied:?}"));
        let last = self.history.last().map_or(Zxid::ZERO, |(zxid, _)| *zxid);
        self.check(zxid > last, || format!("global primary order: {zxid:?} after {last:?}"));
        let was_broadcast = self.broadcast.contains(&value) && self.delivered.insert(value);
        self.check(was_broadcast, || format!("integrity: {applied:?} was not broadcast, or is delivered twice"));
        let first = if zxid.epoch() == last.epoch() { last.counter() + 1 } else { 1 };
        let proposed = self.proposals.get(&zxid.epoch()).and_then(|all| all.get(zxid.counter() as usize - 1)).copied();
        let in_order = zxid.counter() == first && proposed == Some(value);
        self.check(in_order, || format!("local primary order: {applied:?} after {last:?}, proposed {proposed:?}"));
        let newer = self.established.range(zxid.epoch() + 1..).find(|(_, (_, upto))| *upto <= before);
        let newer = newer.map(|(epoch, _)| *epoch);
        self.check(newer.is_none(), || format!("primary integrity: {applied:?} is missed by the leader of {newer:?}"));
        let synced = members_where(disks, |disk| contains(disk, zxid));
        let members = Lab::members(&value).unwrap_or(self.members);
        let safe = members.has_quorum(synced) && self.members.has_quorum(synced);
        self.check(safe, || format!("durability: {applied:?} is committed with {synced:?}"));
        self.changes += u32::from(members != self.members);
        self.members = members;
        self.history.push(applied);
    }

    pub(crate) fn on_installed(&mut self, node: usize, state: &[Applied]) {
        let holds = self.history.get(..state.len()) == Some(state);
        self.check(holds, || format!("prefix: member {node} installs a state that is not a prefix of the history"));
    }

    /// Checks the establishment of `node` as leader of `epoch`, after it delivered `upto` transactions.
    pub(crate) fn on_established(&mut self, node: usize, epoch: u32, upto: usize, disks: &[&Durable<Lab>]) {
        let other = self.established.insert(epoch, (node, upto));
        self.check(other.is_none(), || format!("one leader: {node} and {other:?} are established in epoch {epoch}"));
        let missed = self.history.get(upto..).and_then(|rest| rest.iter().find(|(zxid, _)| zxid.epoch() < epoch));
        let missed = missed.copied();
        self.check(missed.is_none(), || {
            format!("primary integrity: {node} is established in epoch {epoch} without {missed:?}")
        });
        let persisted = members_where(disks, |disk| disk.accepted_epoch >= epoch && disk.current_epoch >= epoch);
        let safe = self.members.has_quorum(persisted);
        self.check(safe, || format!("durability: epoch {epoch} is on {persisted:?} only"));
    }
}

fn members_where(disks: &[&Durable<Lab>], predicate: impl Fn(&Durable<Lab>) -> bool) -> Members {
    Members::of(disks.iter().zip(0..).filter(|(disk, _)| predicate(disk)).map(|(_, node)| id(node)))
}

fn contains(disk: &Durable<Lab>, zxid: Zxid) -> bool {
    disk.log.contains(zxid) || disk.log.snapshot().zxid >= zxid
}
