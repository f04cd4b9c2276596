//! The interface of a process, and what all processes share: their shutdown, keepalived beside them, and crash loops.

use std::any::Any;
use std::hash::{Hash, Hasher};
use std::rc::Rc;

use ha_lab_sim::{Input, LocalTime, MachineId, Micros, Outbox, Process, Rng};

use super::families::{self, Boot, Listed};
use super::ingress::Keepalived;
use super::inspect::Role;
use super::manager::LogRef;
use super::message::{Command, Message, Timer};
use super::parts::early_timer::EarlyTimer;
use super::parts::shutdown::{Shutdown, Stop};
use super::service::Hop;
use super::wait::{Goal, Query, Timeout, Wait};
use super::{Config, GrayFailure, Ha, Write};

/// What a machine runs: a state machine, and its answers to those who inspect it.
///
/// Only `step` and `reconfigure` change it. The defaults describe a process that has no part in the matter.
pub trait Program: Listed {
    /// Handles one input. `first` is true until the machine restarts.
    fn step(&mut self, now: LocalTime, input: Input<Ha>, first: bool, rng: &mut Rng, out: &mut Outbox<Ha>);

    /// Switches to a configuration with more machines or voters, or with other settings.
    fn reconfigure(&mut self, _config: Rc<Config>, _now: LocalTime) {}

    /// Returns how long it takes to handle a message.
    fn cost_us(&self, _message: &Message) -> Micros {
        0
    }

    /// Returns how it reacts to [`Command::Stop`].
    fn stop(&self) -> Stop {
        Stop::AtOnce
    }

    /// Returns its current role.
    fn role(&self) -> Role;

    /// Returns the current epoch, as far as it knows.
    fn epoch(&self) -> u32 {
        0
    }

    /// Returns the epoch in which it believes that it is master of the client data, or of their first shard.
    fn masters(&self) -> Option<u32> {
        None
    }

    /// Returns its in-memory log, if it holds client data.
    fn client_log(&self) -> Option<LogRef<'_>> {
        None
    }

    /// Returns its gray failure: it looks healthy, but requests fail or hang.
    fn trouble(&self) -> GrayFailure {
        GrayFailure::None
    }

    /// Returns the timer for the next event that it waits for.
    fn countdown(&self) -> Option<Timer> {
        None
    }

    /// Returns what [`Command::FireTimer`] can fire.
    fn early_timer(&self) -> EarlyTimer {
        EarlyTimer::IfArmed
    }

    /// Returns what it has to wait for, to reach a goal.
    fn wait(&self, _query: Query<'_>) -> Wait {
        Wait::NOTHING
    }

    /// Returns the hops on which it passes requests on, each with the machines that get them now.
    fn callees(&self) -> Vec<(Hop, Vec<MachineId>)> {
        Vec::new()
    }

    /// Returns the machine to which it sends a shard's writes.
    fn write_target(&self, _shard: u8) -> Option<MachineId> {
        None
    }
}

/// A machine's process. It dereferences to its [`Program`].
pub struct Node {
    pub(super) program: Box<dyn Program>,
    shared: Shared,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Shared {
    first: bool,
    crashes_at_start: bool,
    shutdown: Shutdown,
    keepalived: Option<Box<Keepalived>>,
}

impl Node {
    pub(super) fn boot(boot: Boot<'_>) -> Self {
        let Boot { config, machine, durable, first } = boot;
        let program =
            families::of_system(config).find_map(|family| family.boot(boot)).expect("every machine has a family");
        let (crashes_at_start, keepalived) = (durable.crashes_at_start, Keepalived::on(config, machine).map(Box::new));
        Self { program, shared: Shared { first, crashes_at_start, shutdown: Shutdown::default(), keepalived } }
    }

    /// Returns its program, if that is a `P`.
    pub fn get<P: Program>(&self) -> Option<&P> {
        (&*self.program as &dyn Any).downcast_ref()
    }

    pub(super) fn get_mut<P: Program>(&mut self) -> Option<&mut P> {
        (&mut *self.program as &mut dyn Any).downcast_mut()
    }

    /// Returns keepalived, if it runs beside this process.
    pub fn keepalived(&self) -> Option<&Keepalived> {
        self.shared.keepalived.as_deref()
    }

    /// Returns its current role.
    pub fn role(&self) -> Role {
        self.program.role()
    }

    /// Returns the current epoch, as far as it knows.
    pub fn epoch(&self) -> u32 {
        self.program.epoch()
    }

    /// Returns the epoch in which it believes that it is master of the client data, or of their first shard.
    pub fn masters(&self) -> Option<u32> {
        self.program.masters()
    }

    /// Returns its in-memory log, if it holds client data.
    pub fn log(&self) -> Option<LogRef<'_>> {
        self.program.client_log()
    }

    /// Whether it has a gray failure: it looks healthy, but requests fail or hang.
    pub fn is_gray(&self) -> bool {
        self.program.trouble() != GrayFailure::None
    }

    /// Whether it has been told to stop, and hasn't exited yet.
    pub fn is_stopping(&self) -> bool {
        self.shared.shutdown.has_started() || self.program.stop() == Stop::ByItself { has_begun: true }
    }

    /// Returns what it has to wait for, together with keepalived and its shutdown.
    pub fn wait(&self, query: Query<'_>) -> Wait {
        let takes_request =
            matches!(query.goal, Goal::Serve | Goal::Accept | Goal::Respond | Goal::Check { .. } | Goal::Probe(_));
        match self.keepalived() {
            Some(keepalived) if matches!(query.goal, Goal::Hold | Goal::StepDown) => keepalived.wait(query),
            _ if takes_request && self.shared.shutdown.has_started() => query.timer(Timeout::Handover, Timer::Shutdown),
            _ => self.program.wait(query),
        }
    }
}

impl Process<Ha> for Node {
    fn step(&mut self, now: LocalTime, mut input: Input<Ha>, rng: &mut Rng, out: &mut Outbox<Ha>) {
        let (program, Shared { first, crashes_at_start, shutdown, keepalived }) =
            (&mut *self.program, &mut self.shared);
        match input {
            Input::Command(Command::FireTimer(timer)) => match EarlyTimer::fire(program, timer, out) {
                Some(early) => input = early,
                None => return,
            },
            Input::Command(Command::CrashLoop) => {
                out.persist(Write::CrashesAtStart);
                return out.exit();
            }
            _ => {}
        }
        if *crashes_at_start {
            return out.exit();
        }
        if keepalived.as_mut().is_some_and(|keepalived| keepalived.intercepts(now, &input, *first, out))
            || shutdown.intercepts(program, &input, out)
        {
            return;
        }
        program.step(now, input, *first, rng, out);
        shutdown.exit_if_idle(program, out);
    }
}

impl std::ops::Deref for Node {
    type Target = dyn Program;

    fn deref(&self) -> &Self::Target {
        &*self.program
    }
}

impl Clone for Node {
    fn clone(&self) -> Self {
        Self { program: self.program.boxed_clone(), shared: self.shared.clone() }
    }
}

impl PartialEq for Node {
    fn eq(&self, other: &Self) -> bool {
        self.shared == other.shared && families::Typed::of(self) == families::Typed::of(other)
    }
}

impl Eq for Node {}

impl Hash for Node {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (&self.shared, families::Typed::of(self)).hash(state);
    }
}

impl std::fmt::Debug for Node {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("Node").field(&families::Typed::of(self)).field(&self.shared).finish()
    }
}
