//! Raft's safety properties (figure 3.2 of Ongaro's dissertation), checked at every step of every server.

use std::collections::BTreeMap;

use ha_lab_consensus::raft::{Durable, Effect, Message, Note, Payload, Pos, Raft, Write};
use ha_lab_sim::MachineId;

use crate::net::Value;

#[derive(Default)]
pub struct Checks {
    /// The first violation.
    pub violation: Option<String>,
    /// The leader of each term.
    leaders: BTreeMap<u32, MachineId>,
    /// Each server's vote in each term, across crashes.
    votes: BTreeMap<(MachineId, u32), MachineId>,
    /// Every entry that was ever in a log, with the position of its predecessor.
    entries: BTreeMap<Pos, (Pos, Payload<Value>)>,
    /// The committed entries from index 1, each with the term in which it was first applied.
    pub committed: Vec<(Pos, Payload<Value>, u32)>,
    /// The commit index at the start of each read.
    reads: BTreeMap<u64, u32>,
    /// The term and last entry before the current step, if the server was the leader.
    leader_before: Option<(u32, Pos)>,
}

impl Checks {
    fn expect(&mut self, holds: bool, message: impl FnOnce() -> String) {
        if !holds && self.violation.is_none() {
            self.violation = Some(message());
        }
    }

    pub fn read_begins(&mut self, ctx: u64) {
        self.reads.insert(ctx, self.committed.len() as u32);
    }

    pub fn before(&mut self, server: &Raft<Value>) {
        self.leader_before = server.is_leader().then(|| (server.term(), server.log().last()));
    }

    /// Leader append-only: a leader never overwrites or deletes entries of its log.
    pub fn after(&mut self, server: &Raft<Value>) {
        if let Some((term, last)) = self.leader_before.take()
            && server.is_leader()
            && server.term() == term
        {
            let kept = server.log().has(last) || server.log().base() > last.index;
            self.expect(kept, || format!("leader append-only: {:?} lost {last:?} in term {term}", server.me()));
        }
    }

    pub fn effect(&mut self, server: &Raft<Value>, effect: &Effect<Value>) {
        let me = server.me();
        match effect {
            Effect::Note(Note::BecameLeader { term, last }) => self.elected(me, *term, *last, server),
            Effect::Send(candidate, Message::Vote { term, pre: false, granted: true }) => {
                let first = *self.votes.entry((me, *term)).or_insert(*candidate);
                self.expect(first == *candidate, || format!("{me:?} votes for two candidates in term {term}"));
            }
            Effect::Persist(_, Write::Entries { after, entries }) => {
                let mut before = *after;
                for (index, entry) in (after.index + 1..).zip(entries.iter()) {
                    let pos = Pos { term: entry.term, index };
                    let known = self.entries.entry(pos).or_insert_with(|| (before, entry.payload.clone()));
                    let same = *known == (before, entry.payload.clone());
                    self.expect(same, || format!("log matching: {me:?} has another entry at {pos:?}"));
                    before = pos;
                }
            }
            Effect::Committed(pos, payload) => self.applied(me, *pos, payload, server.term()),
            Effect::Restore(snapshot) => {
                let upto = snapshot.pos.index as usize;
                let last = self.committed.get(upto - 1).map(|(pos, ..)| *pos);
                let values = self.values(upto);
                let same = last == Some(snapshot.pos) && *snapshot.state == values;
                self.expect(same, || {
                    format!("{me:?} restores a state that was never committed, at {:?}", snapshot.pos)
                });
            }
            Effect::ReadReady { ctx, index } => {
                let needed = self.reads.get(ctx).copied().unwrap_or(u32::MAX);
                self.expect(*index >= needed && server.commit() >= *index, || {
                    format!("stale read: {me:?} reads at {index}, but the commit index was {needed} at the request")
                });
            }
            _ => {}
        }
    }

    /// Checks that a restarted server finds a log that once existed, and that the log is not newer than the term.
    pub fn restarts(&mut self, me: MachineId, disk: &Durable<Value>) {
        let mut before = disk.log.snapshot().pos;
        for (index, entry) in disk.log.entries() {
            let pos = Pos { term: entry.term, index };
            let same = self
                .entries
                .get(&pos)
                .is_some_and(|(prev, known_payload)| *prev == before && *known_payload == entry.payload);
            self.expect(same, || format!("log matching: {me:?} finds {pos:?} after {before:?} on its disk"));
            before = pos;
        }
        self.expect(before.term <= disk.term, || format!("{me:?} finds {before:?} on its disk in term {}", disk.term));
    }

    /// Election safety: at most one leader per term. Leader completeness: it has all entries committed in earlier
    /// terms.
    fn elected(&mut self, me: MachineId, term: u32, last: Pos, server: &Raft<Value>) {
        let first = *self.leaders.entry(term).or_insert(me);
        self.expect(first == me, || format!("election safety: {first:?} and {me:?} lead in term {term}"));
        if let Some(pos) =
            self.committed.iter().rev().find(|(.., commit_term)| *commit_term < term).map(|(pos, ..)| *pos)
        {
            let is_complete = last.index >= pos.index && (server.log().has(pos) || server.log().base() > pos.index);
            self.expect(is_complete, || format!("leader completeness: {me:?} leads in term {term} without {pos:?}"));
        }
    }

    /// State machine safety: no server applies a different entry at an index, or skips one.
    fn applied(&mut self, me: MachineId, pos: Pos, payload: &Payload<Value>, term: u32) {
        let at = pos.index as usize - 1;
        if at == self.committed.len() {
            self.committed.push((pos, payload.clone(), term));
        }
        let same =
            self.committed.get(at).is_some_and(|(known, known_payload, _)| *known == pos && known_payload == payload);
        let known = self.committed.get(at).map(|(known, ..)| *known);
        self.expect(same, || format!("state machine safety: {me:?} applies {pos:?} where {known:?} was applied"));
    }

    /// Returns the committed values up to an index.
    pub fn values(&self, upto: usize) -> Vec<u32> {
        let value = |payload: &Payload<Value>| match payload {
            Payload::Command(Value(value)) => Some(*value),
            _ => None,
        };
        self.committed.iter().take(upto).filter_map(|(_, payload, _)| value(payload)).collect()
    }
}
