//! Lost writes, stale reads and the agreement of the copies, in a system in which any node takes writes.
//!
//! An acknowledged write is lost once no node holds it, or a later write that had seen it. That is judged only while no write of its
//! key is on the way to a node that could still keep it.

mod acknowledged;
mod reads;

use ha_lab_sim::{MachineId, Micros, SimTime};
use litemap::LiteMap;

use self::acknowledged::Acknowledged;
use self::reads::Requests;
use crate::ha::Config;
use crate::ha::message::{OpKind, Pos, RequestId};
use crate::ha::multi_writer::{self, Conflicts, Key, MAX_MASTERS, MAX_NODES, TIMEOUT_US, VersionVector, node_of};
use crate::ha::note::{Note, Outcome};
use crate::measure::loss_log::Part;
use crate::measure::operations::Operations;

/// How long copies may differ without that being reported, because every write makes them differ for a moment.
const USUAL_LAG_US: Micros = 1_000_000;

/// One writer's writes of a key.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Writer {
    /// How many it has made.
    made: u32,
    /// How many of them each node's copy includes.
    included: [u32; MAX_NODES],
    acknowledged: Acknowledged,
}

/// The copies of a key.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Copies {
    writers: LiteMap<u32, Writer>,
    digests: [u64; MAX_NODES],
    differ_since: Option<SimTime>,
    /// The index of its last write in each master's log.
    last_index: [u32; MAX_MASTERS],
    /// The number of its writes for which a leaderless store still awaits answers, and when the last of them times out.
    unsettled: (u32, SimTime),
}

/// See the [module](self).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CopyRecorder {
    rule: Conflicts,
    /// The number of copies, which are on the first nodes.
    copies: usize,
    is_leaderless: bool,
    keys: LiteMap<Key, Copies>,
    /// How far each master has applied each other master's log.
    applied: [[u32; MAX_MASTERS]; MAX_MASTERS],
    requests: Requests,
    /// The user's writes: each one's number, key and version. A retry adds another.
    own: Vec<(u8, Key, Pos)>,
    /// The losses that the shard's recorder hasn't taken yet.
    pub(in crate::measure) lost: Vec<Part>,
}

impl CopyRecorder {
    pub(in crate::measure) fn of(config: &Config) -> Option<Box<Self>> {
        let options = config.multi_writer()?;
        Some(Box::new(Self {
            rule: options.conflicts(),
            copies: options.copies(),
            is_leaderless: options.leaderless().is_some(),
            keys: LiteMap::new(),
            applied: Default::default(),
            requests: Requests::new(config),
            own: Vec::new(),
            lost: Vec::new(),
        }))
    }

    /// Returns since when the copies of some key have differed, unless it is only the usual lag of replication.
    pub fn differ_since(&self, now: SimTime) -> Option<SimTime> {
        self.differing(now).map(|(_, since)| since).min()
    }

    /// Returns each key whose copies differ for more than the usual lag, with the time since when they have.
    pub fn differing(&self, now: SimTime) -> impl Iterator<Item = (Key, SimTime)> {
        let all = self.keys.iter().filter_map(|(key, copies)| Some((*key, copies.differ_since?)));
        all.filter(move |(_, since)| now.since(*since) >= USUAL_LAG_US)
    }

    /// Records a note. Returns whether it ends a read that is stale.
    pub(super) fn note(&mut self, at: SimTime, machine: MachineId, note: &Note, operations: &mut Operations) -> bool {
        match *note {
            Note::MultiWriter(note) => self.node_note(at, machine, note, operations),
            Note::Issued { id, kind, key } if !id.is_probe => {
                let writers = self.keys.get(&Key::Value(key)).into_iter().flat_map(|copies| copies.writers.iter());
                let ids = |count: fn(&Writer) -> u32| {
                    VersionVector::of(writers.clone().map(|(writer, it)| Pos { epoch: *writer, index: count(it) }))
                };
                match kind {
                    OpKind::Read if self.rule.keeps_every_write() => {
                        self.requests.read_issued(id, key, Some(ids(|writer| writer.acknowledged.last())));
                    }
                    OpKind::Read => self.requests.read_issued(id, key, None),
                    _ => self.requests.write_issued(id, key, ids(|writer| writer.made)),
                }
            }
            Note::Finished { id, kind: OpKind::Read, outcome, version, .. } if !id.is_probe => {
                let is_stale = self.requests.read_finished(id, version) && outcome == Outcome::Done;
                let write = self.own.iter().find(|(_, key, own)| (*key, *own) == (Key::X, version));
                operations.read_copies(id, write.map_or(0, |(number, ..)| *number), is_stale);
                return is_stale;
            }
            Note::Finished { id, outcome, version, .. } if !id.is_probe => {
                self.write_finished(at, id, (outcome == Outcome::Done).then_some(version), operations);
            }
            _ => {}
        }
        false
    }

    fn write_finished(&mut self, at: SimTime, id: RequestId, version: Option<Pos>, operations: &mut Operations) {
        let (Some(key), Some(version)) = (self.requests.write_finished(id, version.is_some()), version) else { return };
        self.writer(key, version).acknowledged.add(version.index, at);
        self.judge(at, key, None, operations);
    }

    fn writer(&mut self, key: Key, version: Pos) -> &mut Writer {
        let writer = self.keys.entry(key).or_default().writers.entry(version.epoch).or_default();
        writer.made = writer.made.max(version.index);
        writer
    }

    fn node_note(&mut self, at: SimTime, machine: MachineId, note: multi_writer::Note, operations: &mut Operations) {
        use multi_writer::Note as N;
        match note {
            N::Took { id, key, version, index } => {
                self.requests.taken(id, key);
                self.own.extend(id.own().map(|write| (write.number, key, version)));
                self.writer(key, version);
                let copies = self.keys.entry(key).or_default();
                if self.is_leaderless {
                    let (count, until) = copies.unsettled;
                    copies.unsettled = (if at < until { count + 1 } else { 1 }, at.after(TIMEOUT_US));
                } else {
                    copies.last_index[machine.index()] = index;
                }
            }
            N::Includes { key, upto } => self.writer(key, upto).included[machine.index()] = upto.index,
            N::Holds { key, digest } => {
                self.set_digest(at, key, machine, digest);
                self.judge(at, key, None, operations);
            }
            N::Settled { key } => {
                let (count, _) = &mut self.keys.entry(key).or_default().unsettled;
                *count = count.saturating_sub(1);
                self.judge(at, key, None, operations);
            }
            N::Applied { from, index } => {
                let before = std::mem::replace(&mut self.applied[machine.index()][from.index()], index);
                let has_arrived = |copies: &Copies| (before + 1..=index).contains(&copies.last_index[from.index()]);
                let keys: Vec<Key> =
                    self.keys.iter().filter(|(_, copies)| has_arrived(copies)).map(|(key, _)| *key).collect();
                for key in keys {
                    self.judge(at, key, None, operations);
                }
            }
            N::LacksQuorum { request, answered, needed } => {
                operations.miss_quorum(request, answered.count_ones() as u8, needed);
            }
            N::Returns { id, upto } => self.requests.returned(id, upto),
            N::Value { number, is_read, value } => operations.add_value(number, is_read, value),
            _ => {}
        }
    }

    fn set_digest(&mut self, at: SimTime, key: Key, node: MachineId, digest: u64) {
        let Copies { digests, differ_since, .. } = self.keys.entry(key).or_default();
        digests[node.index()] = digest;
        let differ = digests[..self.copies].iter().any(|other| *other != digests[0]);
        *differ_since = differ_since.or(Some(at)).filter(|_| differ);
    }

    /// Records that a data node has lost its disk.
    pub(super) fn wiped(&mut self, at: SimTime, node: MachineId, operations: &mut Operations) {
        let index = node.index();
        if !self.is_leaderless {
            self.applied[index] = Default::default();
            self.applied.iter_mut().for_each(|applied| applied[index] = 0);
        }
        for key in self.keys.keys().copied().collect::<Vec<_>>() {
            let copies = self.keys.entry(key).or_default();
            copies.last_index.get_mut(index).into_iter().for_each(|last| *last = 0);
            copies.writers.iter_mut().for_each(|(_, writer)| writer.included[index] = 0);
            self.set_digest(at, key, node, 0);
            self.judge(at, key, Some(node), operations);
        }
    }

    /// Finds the writes of a key that are lost. Those of a master that has just lost its disk can't be on their way any more.
    fn judge(&mut self, at: SimTime, key: Key, wiped: Option<MachineId>, operations: &mut Operations) {
        let Some(copies) = self.keys.get_mut(&key) else { return };
        let is_unapplied = |from: usize| {
            (0..self.copies).any(|node| node != from && self.applied[node][from] < copies.last_index[from])
        };
        let is_on_its_way = match self.rule {
            _ if self.is_leaderless => copies.unsettled.0 > 0 && at < copies.unsettled.1,
            Conflicts::ApplyOnArrival => (0..self.copies).any(is_unapplied),
            _ => false,
        };
        for (id, writer) in copies.writers.iter_mut() {
            let kept = Pos { epoch: *id, index: writer.included.into_iter().max().unwrap_or(0) };
            writer.acknowledged.settle(writer.included[..self.copies].iter().copied().min().unwrap_or(0));
            if is_on_its_way && (self.is_leaderless || wiped != Some(node_of(kept))) {
                continue;
            }
            let Some((writes, span)) = writer.acknowledged.cut(kept.index) else { continue };
            self.lost.push(Part { branch: None, master: None, writes, span: Some(span) });
            let own = self
                .own
                .iter()
                .filter(|(_, of, version)| *of == key && version.epoch == *id && version.index > kept.index);
            own.for_each(|(number, _, version)| operations.lose(*number, *version));
        }
    }
}
