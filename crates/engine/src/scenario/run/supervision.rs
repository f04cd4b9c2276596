//! The machines' supervisors at work: they restart crashed processes, back off or give up in a crash loop, and probe liveness.
//!
//! A supervisor is local to its machine, so it looks at the process directly instead of sending messages.

use ha_lab_sim::{Fault, Machine, MachineId, Micros, Origin, SimTime, Sink, Status};
use ha_lab_systems::ha::kubernetes::restart::BackOff;
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::pool::Worker;
use ha_lab_systems::ha::{Ha, Node};

use super::super::document::Class;
use super::super::supervisor::{POLL_US, Supervisor};
use super::super::wiring;
use super::Run;

/// The state of all supervisors.
#[derive(Clone, Debug)]
pub(super) struct Supervision {
    options: Supervisor,
    /// By machine.
    watched: Vec<Watched>,
}

/// What a supervisor remembers about its process.
#[derive(Clone, Copy, Debug, Default)]
struct Watched {
    /// Whether the process was stopped on purpose, or the supervisor has given up.
    is_left_down: bool,
    restart_at: Option<SimTime>,
    back_off: BackOff,
    /// The restarts in the start limit's current period, and when that began.
    starts: u8,
    period_began: SimTime,
    probe_at: Option<SimTime>,
    failed_probes: u8,
}

impl Supervision {
    pub(super) fn new(options: Supervisor) -> Self {
        Self { options, watched: vec![Watched::default(); ha_lab_sim::limits::MACHINES] }
    }

    /// Takes note of an operator's stop or start. A start also clears the history, like `systemctl reset-failed`.
    pub(super) fn observe(&mut self, origin: Origin, fault: &Fault<Ha>) {
        match *fault {
            Fault::Command(machine, Command::Stop) => self.watched[machine.index()].is_left_down = true,
            Fault::Restart(machine) | Fault::Command(machine, Command::ServiceStart)
                if origin != Origin::Supervisor =>
            {
                self.watched[machine.index()] = Watched::default();
            }
            _ => {}
        }
    }

    /// Returns what a machine's supervisor does now.
    fn check(&mut self, now: SimTime, id: MachineId, machine: &Machine<Ha>) -> Option<Fault<Ha>> {
        let watched = &mut self.watched[id.index()];
        let keepalived = machine.process().and_then(Node::keepalived);
        let start = match machine.status() {
            _ if watched.is_left_down => return None,
            Status::Crashed => Fault::Restart(id),
            Status::Up if keepalived.is_some_and(|keepalived| !keepalived.is_program_up()) => {
                Fault::Command(id, Command::ServiceStart)
            }
            Status::Up | Status::Frozen => {
                return watched.fails_liveness(&self.options, now, machine).then_some(Fault::ProcessCrash(id));
            }
            Status::Starting | Status::Down | Status::Booting => return None,
        };
        match watched.restart_at {
            None => watched.plan_restart(&self.options, now).map(|report| Fault::Command(id, report)),
            Some(_) => watched.restart_at.take_if(|at| *at <= now).map(|_| start),
        }
    }
}

impl Watched {
    /// Decides when a process that has just been found dead is restarted. Returns the trace's record of a crash loop.
    fn plan_restart(&mut self, options: &Supervisor, now: SimTime) -> Option<Command> {
        let by_probe = options.liveness_probe.is_some_and(|probe| self.failed_probes >= probe.failures);
        (self.probe_at, self.failed_probes) = (None, 0);
        if let Some(limit) = options.start_limit {
            if self.starts == 0 || now.since(self.period_began) > limit.within_us {
                (self.starts, self.period_began) = (0, now);
            }
            if self.starts == limit.starts {
                self.is_left_down = true;
                return Some(Command::GiveUp);
            }
            self.starts += 1;
        }
        let delay_us = self.back_off.exited(now.us(), by_probe, |earlier| options.delay_us(earlier));
        self.restart_at = Some(now.after(delay_us));
        (delay_us > options.delay_us(0)).then_some(Command::BackOff((delay_us / 1_000) as u32))
    }

    /// Runs the liveness probe if it is due, and returns whether it has failed too often.
    fn fails_liveness(&mut self, options: &Supervisor, now: SimTime, machine: &Machine<Ha>) -> bool {
        let Some(probe) = options.liveness_probe else { return false };
        if *self.probe_at.get_or_insert(now.after(probe.period_us)) > now {
            return false;
        }
        self.probe_at = Some(now.after(probe.period_us));
        let serves = |process: &Node| !process.is_gray() && !process.worker().is_some_and(Worker::overflows);
        let is_alive = machine.status() == Status::Up && machine.process().is_some_and(serves);
        self.failed_probes = if is_alive { 0 } else { self.failed_probes + 1 };
        self.failed_probes >= probe.failures
    }
}

impl Run {
    /// Returns the longest time until a supervisor restarts a process that has crashed, or that fails its liveness probe.
    pub(crate) fn supervisor_us(&self, id: MachineId) -> Option<Micros> {
        let supervision =
            self.supervision.as_ref().filter(|_| wiring::members(self.layout(), Class::All).contains(&id))?;
        let (watched, options) = (supervision.watched[id.index()], supervision.options);
        let left_us = match self.world.machine(id).status() {
            _ if watched.is_left_down => return None,
            Status::Crashed => watched.restart_at.map_or(0, |at| at.since(self.now())),
            Status::Up | Status::Frozen => {
                let probe = options.liveness_probe?;
                let next_us = watched.probe_at.map_or(probe.period_us, |at| at.since(self.now()));
                next_us + u64::from(probe.failures.saturating_sub(watched.failed_probes + 1)) * probe.period_us
            }
            Status::Starting | Status::Down | Status::Booting => return None,
        };
        Some(left_us + POLL_US)
    }

    /// Lets every supervisor look at its process.
    #[cold]
    pub(super) fn supervise(&mut self, sink: &mut dyn Sink<Ha>) {
        let now = self.now();
        for id in wiring::members(self.layout(), Class::All) {
            let machine = self.world.machine(id);
            if let Some(fault) = self.supervision.as_mut().and_then(|supervision| supervision.check(now, id, machine)) {
                self.apply(Origin::Supervisor, fault, sink);
            }
        }
    }
}
