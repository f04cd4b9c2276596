//! Firing a process's timer ahead of its deadline.

use ha_lab_sim::{Input, Machine, Outbox, Status};

use crate::ha::message::{Command, Timer};
use crate::ha::program::Program;
use crate::ha::system::Ha;

/// What [`Command::FireTimer`] can fire in a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EarlyTimer {
    /// The timer of its countdown, if that is set. The process handles it like any other timer.
    IfArmed,
    /// The same timer, even if it isn't set.
    Always,
    /// A deadline that the process compares with its clock, such as a Sentinel's `down-after-milliseconds`. The process gets
    /// the command as an input.
    Deadline(Option<Timer>),
}

/// Returns the timer that `fire_timer` would fire on this machine: the one that its countdown shows.
pub fn timer_to_fire(machine: &Machine<Ha>) -> Option<Timer> {
    let process = machine.process().filter(|_| machine.status() == Status::Up)?;
    match process.early_timer() {
        EarlyTimer::IfArmed => {
            process.countdown().filter(|timer| machine.timers().iter().any(|armed| armed.timer == *timer))
        }
        EarlyTimer::Always => process.countdown(),
        EarlyTimer::Deadline(timer) => timer,
    }
}

impl EarlyTimer {
    /// Returns the input with which a process handles [`Command::FireTimer`]. Returns `None` if the process has stopped waiting for
    /// the timer while the command was queued.
    #[cold]
    pub(in crate::ha) fn fire(process: &dyn Program, timer: Timer, out: &mut Outbox<Ha>) -> Option<Input<Ha>> {
        if matches!(process.early_timer(), Self::Deadline(_)) {
            return Some(Input::Command(Command::FireTimer(timer)));
        }
        (process.countdown() == Some(timer)).then(|| {
            out.cancel_timer(timer);
            Input::Timer(timer)
        })
    }
}
