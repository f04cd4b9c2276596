//! The user's writes and reads of [their own value](crate::ha::own_value), and what became of them.

use ha_lab_sim::{MachineId, SimTime};

use crate::ha::message::{Brief, Kind, Pos, RequestId};
use crate::ha::note::{Note, Outcome};
use crate::ha::own_value::{KEY, OwnRequest, Sum};

/// What became of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OperationState {
    /// It has no answer yet.
    Pending,
    /// It failed, and had no effect.
    Failed,
    /// A write that may or may not have taken effect.
    Unknown,
    /// The client was told that the write is saved.
    Acknowledged,
    /// It was acknowledged, and two masters disagree about it.
    Disputed,
    /// It was acknowledged, and the only master lacks it.
    Lost,
    /// It was lost, and a later master has it.
    Restored,
    /// The read returned a current value.
    Served,
    /// The read missed a write that had been acknowledged before it began.
    Stale,
}

impl OperationState {
    /// Whether this is a write that the client was told is saved.
    pub fn is_acknowledged(self) -> bool {
        matches!(self, Self::Acknowledged | Self::Disputed | Self::Lost | Self::Restored)
    }
}

/// A write or read of `x`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation {
    /// When it was sent.
    pub at: SimTime,
    /// When it ended for the client.
    pub ended: Option<SimTime>,
    /// The client group's index.
    pub client_group: u8,
    /// What was asked.
    pub request: OwnRequest,
    /// The number of the write, or of the write whose value a read returned. It is 0 for the initial value.
    pub value: Option<u8>,
    /// If any node takes writes: the value that a write has made, or all that a read has returned.
    pub values: Vec<Sum>,
    /// The data node or cache node that served it, or else the data node that it was last sent to.
    pub node: Option<MachineId>,
    /// What became of it.
    pub state: OperationState,
    /// Whether the last node that answered refused it, because that isn't the master.
    pub is_refused: bool,
    /// The answers that its node got and needed, if that gave it up without a quorum.
    pub missed_quorum: Option<(u8, u8)>,
    /// A write's log positions, each with the node that had it first. A retry can add a second one.
    pub entries: Vec<(Pos, MachineId)>,
    /// If a read went back in time, the index of the last read that had returned a newer value before this one began.
    pub went_back_from: Option<usize>,
    version: Pos,
    served_by: Option<MachineId>,
    /// Whether it was acknowledged without waiting, and then never reached a log.
    is_dropped: bool,
}

/// All operations of a run, oldest first. [`MAX_REQUESTS`](crate::ha::own_value::MAX_REQUESTS) limits them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Operations(pub(super) Vec<Operation>);

impl Operations {
    fn find(&mut self, request: Option<OwnRequest>) -> Option<&mut Operation> {
        let request = request?;
        self.0.iter_mut().rfind(|operation| operation.request == request)
    }

    /// Returns the value that was written at a position.
    pub(super) fn value_at(&self, version: Pos) -> u8 {
        let write = self.0.iter().rfind(|write| write.entries.iter().any(|(pos, _)| *pos == version));
        write.map_or(0, |write| write.request.number)
    }

    /// Returns whether a finished read was stale, if it is the user's.
    pub(super) fn is_stale(&mut self, id: RequestId) -> Option<bool> {
        Some(self.find(id.own())?.state == OperationState::Stale)
    }

    /// Records a request to a machine that stores data, or its answer.
    pub(super) fn message(&mut self, node: MachineId, brief: &Brief) {
        let Some(operation) = self.find(OwnRequest::of_ordinal(brief.number)).filter(|it| it.ended.is_none()) else {
            return;
        };
        match brief.kind {
            Kind::Done => operation.served_by = Some(node),
            kind => (operation.node, operation.is_refused) = (Some(node), kind == Kind::NotMaster),
        }
    }

    #[inline]
    pub(super) fn note(&mut self, at: SimTime, machine: MachineId, note: &Note) {
        match *note {
            Note::Issued { id, key: KEY, .. } => self.issued(at, id),
            Note::Finished { id, key: KEY, outcome, version, .. } => self.finished(at, id, outcome, version),
            Note::Logged { id, pos } => {
                if let Some(write) =
                    self.find(id.own()).filter(|write| write.entries.iter().all(|(known, _)| *known != pos))
                {
                    write.entries.push((pos, machine));
                }
            }
            Note::Produced { id, version: None, .. } => {
                self.find(id.own()).into_iter().for_each(|write| write.is_dropped = true);
            }
            _ => {}
        }
    }

    fn issued(&mut self, at: SimTime, id: RequestId) {
        self.0.extend(id.own().map(|request| Operation {
            at,
            ended: None,
            client_group: id.client_group,
            request,
            value: (!request.is_read).then_some(request.number),
            values: Vec::new(),
            missed_quorum: None,
            node: request.node,
            state: OperationState::Pending,
            is_refused: false,
            entries: Vec::new(),
            went_back_from: None,
            version: Pos::default(),
            served_by: None,
            is_dropped: false,
        }));
    }

    fn finished(&mut self, at: SimTime, id: RequestId, outcome: Outcome, version: Pos) {
        let Some(began) = self.find(id.own()).map(|operation| operation.at) else { return };
        let (value, is_stale) = (self.value_at(version), self.is_overwritten(version, began));
        let newer_read = self.newer_read(version, began);
        let Some(operation) = self.find(id.own()) else { return };
        (operation.ended, operation.version) = (Some(at), version);
        operation.state = match (outcome, operation.request.is_read) {
            (Outcome::Done, false) => OperationState::Acknowledged,
            (Outcome::Done, true) if is_stale => OperationState::Stale,
            (Outcome::Done, true) => OperationState::Served,
            (Outcome::Unknown, false) => OperationState::Unknown,
            _ => OperationState::Failed,
        };
        if outcome == Outcome::Done {
            (operation.node, operation.value) = (operation.served_by, operation.value.or(Some(value)));
            operation.went_back_from = newer_read.filter(|_| operation.request.is_read);
        }
    }

    fn write(&self, number: u8) -> Option<&Operation> {
        self.0.iter().find(|write| !write.request.is_read && write.request.number == number)
    }

    /// Returns the index of the last read that returned a newer value than `version`, and had ended by `time`. As for stale reads,
    /// positions decide only between writes that overlapped.
    fn newer_read(&self, version: Pos, time: SimTime) -> Option<usize> {
        let value = self.value_at(version);
        let seen = self.write(value);
        let precedes =
            |first: &Operation, second: &Operation| first.state.is_acknowledged() && first.ended < Some(second.at);
        self.0.iter().rposition(|read| {
            let earlier =
                read.value.filter(|earlier| read.request.is_read && read.ended <= Some(time) && *earlier != value);
            earlier.and_then(|earlier| self.write(earlier)).is_some_and(|other| {
                seen.is_none_or(|seen| precedes(seen, other) || !precedes(other, seen) && version < read.version)
            })
        })
    }

    /// Whether a write that comes after `version` was acknowledged before `time`. Two masters' positions say nothing about the
    /// order of their writes, so positions decide only between writes that overlapped.
    fn is_overwritten(&self, version: Pos, time: SimTime) -> bool {
        let value = self.value_at(version);
        let seen = self.write(value);
        let is_known = |write: &&Operation| {
            write.state.is_acknowledged() && write.ended < Some(time) && write.value != Some(value)
        };
        self.0.iter().filter(is_known).any(|write| {
            seen.is_none_or(|seen| {
                let was_over = seen.state.is_acknowledged() && seen.ended < Some(write.at);
                was_over || Some(seen.at) <= write.ended && version < write.version
            })
        })
    }

    /// Adds to the [`Operation::values`] of a write or a read that is in flight.
    pub(super) fn add_value(&mut self, number: u8, is_read: bool, value: Sum) {
        let is_it =
            |it: &&mut Operation| (it.request.number, it.request.is_read) == (number, is_read) && it.ended.is_none();
        if let Some(operation) = self.0.iter_mut().rfind(is_it) {
            operation.values.retain(|known| is_read && *known != value);
            operation.values.push(value);
        }
    }

    /// Sets [`Operation::missed_quorum`].
    pub(super) fn miss_quorum(&mut self, request: OwnRequest, answers: u8, needed: u8) {
        self.find(Some(request)).into_iter().for_each(|operation| operation.missed_quorum = Some((answers, needed)));
    }

    /// Corrects a read that has just ended, in a system without a log. `write` is the number of its newest version.
    pub(super) fn read_copies(&mut self, id: RequestId, write: u8, is_stale: bool) {
        let Some(read) = self.find(id.own()).cloned() else { return };
        let is_older = |other: &Operation| {
            self.write(write).is_none_or(|seen| seen.state.is_acknowledged() && seen.ended < Some(other.at))
        };
        let is_missing =
            |number: &u8| *number != write && read.values.iter().all(|value| value.writes().all(|it| it != *number));
        let went_back_from = self.0.iter().rposition(|earlier| {
            let is_before = earlier.request.is_read && earlier.ended.is_some_and(|ended| ended <= read.at);
            is_before && earlier.value.filter(is_missing).and_then(|number| self.write(number)).is_some_and(is_older)
        });
        let Some(read) = self.find(id.own()) else { return };
        if read.state == OperationState::Failed {
            return read.values.clear();
        }
        read.state = if is_stale { OperationState::Stale } else { OperationState::Served };
        (read.value, read.went_back_from) = (Some(write), went_back_from);
    }

    /// Marks a write as lost, if it was acknowledged with this version.
    pub(super) fn lose(&mut self, number: u8, version: Pos) {
        let is_it =
            |it: &&mut Operation| it.state.is_acknowledged() && (it.request.number, it.version) == (number, version);
        self.0
            .iter_mut()
            .filter(is_it)
            .for_each(|write| (write.state, write.is_dropped) = (OperationState::Lost, true));
    }

    /// Ends the operations of a client group whose machine has stopped.
    pub(super) fn abandon(&mut self, at: SimTime, client_group: u8) {
        for operation in
            self.0.iter_mut().filter(|operation| operation.client_group == client_group && operation.ended.is_none())
        {
            operation.ended = Some(at);
            operation.state = if operation.request.is_read { OperationState::Failed } else { OperationState::Unknown };
        }
    }

    /// Updates the acknowledged writes. `state_at` says whether a log entry is acknowledged, disputed or lost.
    pub(super) fn update(&mut self, state_at: impl Fn(Pos, MachineId) -> OperationState) {
        use OperationState::{Acknowledged, Disputed, Lost, Restored};
        for write in self.0.iter_mut().filter(|write| write.state.is_acknowledged()) {
            let has = |state| write.entries.iter().any(|(pos, node)| state_at(*pos, *node) == state);
            let is_kept = has(Acknowledged) || write.entries.is_empty() && !write.is_dropped;
            write.state = match write.state {
                Lost | Restored if is_kept => Restored,
                _ if is_kept => Acknowledged,
                state if state != Lost && has(Disputed) => Disputed,
                _ => Lost,
            };
        }
    }
}
