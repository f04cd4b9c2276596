//! A data node whose role is chosen by the user's program.
//!
//! The node sends no heartbeats, detects no failures, holds no elections and compares no epochs. It calls the program's handlers,
//! carries out their effects, and copies the log from the node that the program follows. After an error, it ignores all input.

mod disk;
mod following;

use ha_lab_sim::{Input, LocalTime, Outbox, Rng};

use self::disk::Saving;
use super::{DataNode, State};
use crate::ha::message::{Command, Message, Timer};
use crate::ha::note::{Note, StepDown};
use crate::ha::parts::durable::Durable;
use crate::ha::script::{self, Call, Disk, Effect, EpochLabels, Fields, Handler, Memory, Reply, RoleChange, TICK_US};
use crate::ha::{Confirmations, Ha};

/// The state of a node's program.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Scripted {
    /// Its variables, saved values and output.
    pub memory: Memory,
    /// The `now()` at which each variable last changed.
    pub changed_ms: Vec<u64>,
    /// What has stopped it.
    pub error: Option<script::Error>,
    /// Whether the node is master, and `may_serve` was true.
    pub serves: bool,
    /// The fewest copies for which `may_acknowledge` was true.
    pub copies: Option<u8>,
    /// Whether each of those two answers still holds.
    is_current: [bool; 2],
    /// The epoch of the last promotion that has been announced.
    announced: u32,
    labels: EpochLabels,
    saving: Saving,
    /// The ticks since the last entry arrived, or since the node began to stop.
    waited_ticks: u64,
    has_called_stop: bool,
}

impl Scripted {
    pub(super) fn new(durable: &Durable) -> Self {
        let Disk { saved, labels } = durable.script.as_deref().cloned().unwrap_or_default();
        Self { memory: Memory { saved, ..Memory::default() }, labels, ..Self::default() }
    }

    fn note_changes(&mut self, before: &Fields, now_ms: u64) {
        let changed_ms = |(name, value): &(_, _)| {
            let old = before.binary_search_by(|(other, _)| other.cmp(name)).ok().filter(|old| before[*old].1 == *value);
            old.map_or(now_ms, |old| self.changed_ms[old])
        };
        self.changed_ms = self.memory.variables.iter().map(changed_ms).collect();
    }

    pub(super) fn confirmations(&self, standbys: u8) -> Confirmations {
        Confirmations {
            from: standbys,
            needed: self.copies.map_or(0, |copies| copies - 1),
            is_blocked: self.copies.is_none(),
        }
    }
}

/// The surroundings of one step.
struct Step<'a> {
    now: LocalTime,
    rng: &'a mut Rng,
    out: &'a mut Outbox<Ha>,
}

type Outcome<T = ()> = Result<T, script::Error>;

impl DataNode {
    /// Returns the state of the user's program, if one runs.
    pub(crate) fn scripted(&self) -> Option<&Scripted> {
        self.script.as_deref()
    }

    /// Returns what `last_entry()` returns on a node with a program: the program's epoch and the index.
    pub fn last_entry(&self) -> Option<(u32, u32)> {
        let last = self.log.last();
        Some((self.scripted()?.label(last.epoch), last.index))
    }

    pub(super) fn is_allowed_to_serve(&self) -> bool {
        self.scripted().is_none_or(|program| program.serves)
    }

    fn program(&mut self) -> &mut Scripted {
        self.script.as_mut().expect("only a node with a program gets here")
    }

    #[cold]
    pub(super) fn step_scripted(
        &mut self,
        now: LocalTime,
        input: Input<Ha>,
        first: bool,
        rng: &mut Rng,
        out: &mut Outbox<Ha>,
    ) {
        if self.program().error.is_none()
            && let Err(error) = self.dispatch(input, first, &mut Step { now, rng, out })
        {
            out.note(Note::Script(script::Note::Failed { line: error.line }));
            self.program().error = Some(error);
        }
    }

    fn dispatch(&mut self, input: Input<Ha>, first: bool, step: &mut Step) -> Outcome {
        match input {
            Input::Start => self.start_program(first, step)?,
            Input::Timer(Timer::Script) => self.tick(step)?,
            Input::Command(Command::Stop) if self.shutdown.stopping => {}
            Input::Command(Command::Stop) => (self.shutdown.stopping, self.program().waited_ticks) = (true, 0),
            Input::Message { from, body: Message::Script(message), .. } => match *message {
                script::Message::Own { value, newest_epoch, .. } => {
                    self.election.newest_epoch = self.election.newest_epoch.max(newest_epoch);
                    if let Some(sender) = self.config.layout.data_index(from) {
                        self.handle(Handler::Message(sender as u8, value), step)?;
                    }
                }
                script::Message::Labels { epoch, labels, is_reply } => {
                    self.on_labels(from, epoch, &labels, is_reply, step.out);
                }
            },
            Input::Message { from, ref body, .. } if self.handles_replication(step.now, from, body, step.out) => {}
            input => {
                self.program().saving.observe(&input, step.out);
                self.ask_permissions(step)?;
                self.handle_input(step.now, input, first, step.out);
            }
        }
        if let Some(epoch) = self.as_master().map(|master| master.epoch)
            && epoch != self.program().announced
        {
            self.ask_permissions(step)?;
        }
        if self.program().has_called_stop && self.program().saving.is_idle() {
            self.step_down(step.now, StepDown::Stopped, step.out);
            step.out.exit();
        }
        Ok(())
    }

    fn start_program(&mut self, first: bool, step: &mut Step) -> Outcome {
        self.gray.start(step.out);
        step.out.set_timer(Timer::Script, 1, TICK_US);
        if first && !self.config.cold_start && self.index < self.config.layout.initial_nodes() {
            if self.index == 0 {
                self.become_master(step.now, 1, 0, step.out);
            } else {
                self.set_source(Some(self.config.layout.data[0]), step.out);
            }
        }
        self.handle(Handler::Start, step)
    }

    fn tick(&mut self, step: &mut Step) -> Outcome {
        step.out.set_timer(Timer::Script, TICK_US, TICK_US);
        self.program().retry_save(step.out);
        self.program().waited_ticks += 1;
        if !self.shutdown.stopping {
            self.reconnect_if_idle(step.out);
            return self.handle(Handler::Tick, step);
        }
        // The standbys catch up first. The pause keeps the messages of `on_stop` from overtaking those of the last tick.
        let waited_us = self.program().waited_ticks * TICK_US;
        if self.is_flushed() && 2 * waited_us > self.config.vote_round_trip_us
            || waited_us > self.idle_limit_us() + self.extra_wait_us()
        {
            self.handle(Handler::Stop, step)?;
            self.program().has_called_stop = true;
        }
        Ok(())
    }

    fn call(&mut self, handler: Handler, step: &mut Step) -> Outcome<Reply> {
        let config = self.config.clone();
        let call = Call {
            handler,
            me: self.index as u8,
            nodes: config.layout.data.len() as u8,
            now_ms: step.now.us() / 1_000,
            is_master: self.state != State::Standby,
            last_entry: self.last_entry().unwrap_or_default(),
            seed: step.rng.word(),
        };
        script::call(config.nodes.decision.script().unwrap_or_default(), call, &mut self.program().memory)
    }

    /// Calls a handler, and carries out its effects in order.
    fn handle(&mut self, handler: Handler, step: &mut Step) -> Outcome {
        if self.program().has_called_stop {
            return Ok(());
        }
        let before = self.program().memory.variables.clone();
        let effects = self.call(handler, step)?.effects;
        self.program().note_changes(&before, step.now.us() / 1_000);
        for effect in effects {
            match effect {
                Effect::Send(node, value) => {
                    let to = self.config.layout.data[usize::from(node)];
                    let message = script::Message::own(value, self.election.newest_epoch.max(self.voter.epoch));
                    self.program().saving.send(to, Message::Script(Box::new(message)), step.out);
                }
                Effect::Save => self.program().save(step.out),
                Effect::Role(change, line) => self.change_role(change, line, step),
            }
        }
        self.program().is_current = [false; 2];
        self.ask_permissions(step)
    }

    fn change_role(&mut self, change: RoleChange, line: u16, Step { now, out, .. }: &mut Step) {
        let source =
            if let RoleChange::Follow(node) = change { Some(self.config.layout.data[usize::from(node)]) } else { None };
        let (own_epoch, last_epoch, is_standby) =
            (self.voter.epoch, self.log.last().epoch, self.state == State::Standby);
        let is_unchanged = match change {
            RoleChange::Promote(label) => {
                !is_standby && label.is_none_or(|label| label == self.program().label(own_epoch))
            }
            _ => is_standby && self.voter.master == source,
        };
        if is_unchanged {
            return;
        }
        out.note(Note::Script(script::Note::Called { change, line }));
        self.step_down(*now, StepDown::Handover, out);
        out.cancel_timer(Timer::Silence);
        (self.state, self.program().serves) = (State::Standby, false);
        self.set_source(source, out);
        if let RoleChange::Promote(label) = change {
            let (epoch, program) = (self.next_epoch(), self.program());
            program.add_labels(&[(epoch, label.unwrap_or(program.label(last_epoch)))], out);
            Self::explain_order(out);
            self.renew_epoch_as(*now, epoch, false, out);
        }
    }

    /// Brings a master's answers to `may_serve` and `may_acknowledge` up to date.
    fn ask_permissions(&mut self, step: &mut Step) -> Outcome {
        let Some(epoch) = self.as_master().map(|master| master.epoch) else { return Ok(()) };
        let Scripted { mut serves, mut copies, mut is_current, announced, .. } = *self.program();
        let before = (serves, copies, announced);
        if !is_current[0] {
            let reply = self.call(Handler::MayServe, step)?;
            (serves, is_current[0]) = (!reply.refuses, !reply.is_volatile);
        }
        if !std::mem::replace(&mut is_current[1], true) {
            for count in 1..=self.config.layout.data.len() as u8 {
                let reply = self.call(Handler::MayAcknowledge(count), step)?;
                is_current[1] &= !reply.is_volatile;
                copies = (!reply.refuses).then_some(count);
                if copies.is_some() {
                    break;
                }
            }
        }
        let program = self.program();
        (program.serves, program.copies, program.is_current, program.announced) = (serves, copies, is_current, epoch);
        if before != (serves, copies, epoch) {
            step.out.note(Note::Script(script::Note::Serves { on: serves, copies }));
            self.commit(step.now, step.out);
        }
        if announced != epoch && epoch > 1 {
            self.invite_standbys(step.out);
        }
        Ok(())
    }
}
