//! What a master and a node of a leaderless store share: the disk, gray failures, health checks and answers to clients.

use std::collections::VecDeque;
use std::rc::Rc;

use ha_lab_sim::{Input, MachineId, Micros, Outbox, Ticket};

use super::journal::Record;
use super::version::newest;
use super::{Conflicts, Note, Store, Update, Version, VersionVector, values_of};
use crate::ha::families::Boot;
use crate::ha::message::{Answer, Command, Message, OpKind, RequestId};
use crate::ha::parts::gray::Gray;
use crate::ha::service::Hop;
use crate::ha::{Config, GrayFailure, Ha, Write};

/// A client's request that waits for its answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Request {
    pub from: MachineId,
    pub id: RequestId,
    pub attempt: u8,
}

impl Request {
    pub fn answer(self, answer: Answer, out: &mut Outbox<Ha>) {
        out.stream(self.from, Message::Response { id: self.id, attempt: self.attempt, answer, epoch: 0 });
    }

    /// Answers a read with these versions.
    pub fn serve(self, versions: &[Rc<Version>], rule: Conflicts, out: &mut Outbox<Ha>) {
        if rule.keeps_every_write() && !self.id.is_probe {
            VersionVector::of_versions(versions)
                .ids()
                .for_each(|upto| out.note(Note::Returns { id: self.id, upto }.into()));
        }
        if let Some(read) = self.id.own() {
            for value in values_of(versions, rule) {
                out.note(Note::Value { number: read.number, is_read: true, value }.into());
            }
        }
        self.answer(Answer::Done(newest(versions).map_or_default(|version| version.id)), out);
    }
}

/// A node's copy of its disk, and the updates on their way there. `Then` is what the node does after one.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Replica<Then> {
    pub config: Rc<Config>,
    pub me: MachineId,
    /// `None` on a new disk.
    pub store: Option<Rc<Store>>,
    /// The number of disks that the node has had, with the present one.
    pub disk: u32,
    pub gray: Gray,
    /// Whether the program has crashed, while keepalived runs on. Only the disk still completes its writes.
    pub is_down: bool,
    pending: VecDeque<(Ticket, Update, Then)>,
    /// The data of a new disk, until that has it.
    installing: Option<(Ticket, Rc<Store>)>,
}

impl<Then: Default> Replica<Then> {
    pub fn new(Boot { config, machine, durable, .. }: Boot<'_>) -> Self {
        let store = durable.multi_writer.clone();
        Self {
            config: Rc::clone(config),
            me: machine,
            disk: store.as_ref().map_or(durable.epoch + 1, |store| store.disk),
            store,
            gray: Gray::new(durable),
            is_down: false,
            pending: VecDeque::new(),
            installing: None,
        }
    }

    /// Returns the other data nodes.
    pub fn peers(&self) -> impl Iterator<Item = MachineId> + use<Then> {
        let me = self.me;
        (0..self.config.layout.data.len()).map(MachineId::from_index).filter(move |node| *node != me)
    }

    /// Returns [`Program::callees`](crate::ha::Program::callees). Behind an ingress, the node is the data system's first caller.
    pub fn callees(&self) -> Vec<(Hop, Vec<MachineId>)> {
        Vec::from_iter(self.config.layout.is_data_an_entry.then(|| (Hop::Database, Vec::new())))
    }

    pub fn cost_us(&self, message: &Message) -> Micros {
        match message {
            Message::Request { op, .. } if op.kind == OpKind::Read => self.config.nodes.read_us,
            Message::Request { .. } => self.config.nodes.write_us,
            _ => 0,
        }
    }

    /// Writes the data of a new disk, unless that is under way.
    pub fn install(&mut self, store: Store, out: &mut Outbox<Ha>) -> bool {
        let is_needed = self.store.is_none() && self.installing.is_none();
        if is_needed {
            let store = Rc::new(store);
            self.installing = Some((out.persist(Write::MultiWriterStore(Rc::clone(&store))), store));
        }
        is_needed
    }

    pub fn persist(&mut self, update: Update, then: Then, out: &mut Outbox<Ha>) {
        self.pending.push_back((out.persist(Write::MultiWriter(Box::new(update.clone()))), update, then));
    }

    /// Applies the oldest update that is on the disk. Returns what follows it, and the write that it has taken.
    pub fn next_synced(&mut self, synced: Ticket, out: &mut Outbox<Ha>) -> Option<(Then, Option<Record>)> {
        if let Some((_, store)) = self.installing.take_if(|(ticket, _)| *ticket <= synced) {
            store.report_all(&mut |note| out.note(note.into()));
            self.store = Some(store);
        }
        let (_, update, then) = self.pending.pop_front_if(|(ticket, ..)| *ticket <= synced)?;
        let record = Rc::make_mut(self.store.as_mut()?).apply(&update, &mut |note| out.note(note.into()));
        if let Some(Record { version, .. }) = &record
            && let Some(write) = version.request
        {
            out.note(Note::Value { number: write.number, is_read: false, value: version.value }.into());
        }
        Some((then, record))
    }

    /// Forgets an update that the disk has refused, and returns what would have followed it.
    pub fn failed(&mut self, failed: Ticket) -> Option<Then> {
        self.installing.take_if(|(ticket, _)| *ticket == failed);
        let position = self.pending.iter().position(|(ticket, ..)| *ticket == failed)?;
        self.pending.remove(position).map(|(.., then)| then)
    }

    /// Handles what doesn't depend on the system. Returns whether that was all there is to do.
    pub fn intercepts(&mut self, input: &Input<Ha>, out: &mut Outbox<Ha>) -> bool {
        let trouble = self.gray.trouble;
        match *input {
            Input::Start => {
                self.gray.start(out);
                self.store.iter().for_each(|store| store.report_all(&mut |note| out.note(note.into())));
                return false;
            }
            Input::Command(command @ (Command::ServiceCrash | Command::ServiceStart)) => {
                self.is_down = command == Command::ServiceCrash;
                self.pending.iter_mut().for_each(|(.., then)| *then = Then::default());
                return false;
            }
            Input::Message { .. } | Input::Timer(_) | Input::Closed { .. } if self.is_down => {}
            Input::Command(command) => {
                self.gray.command(command, out, |write, out| _ = out.persist(write));
                return false;
            }
            Input::Message { body: Message::Check { deep: true, .. } | Message::Request { .. }, .. }
                if trouble == GrayFailure::Hangs => {}
            Input::Message { from, body: Message::Check { round, deep }, .. } => {
                let well = self.store.is_some() && (!deep || trouble == GrayFailure::None);
                out.datagram(from, Message::CheckReply { round, master: well, epoch: 0, well });
            }
            Input::Message { from, body: Message::Request { id, attempt, .. }, .. } => match (&self.store, trouble) {
                (None, _) => Request { from, id, attempt }.answer(Answer::Refused, out),
                (_, GrayFailure::Fails) => Request { from, id, attempt }.answer(Answer::Failed, out),
                _ => return false,
            },
            _ => return false,
        }
        true
    }
}
