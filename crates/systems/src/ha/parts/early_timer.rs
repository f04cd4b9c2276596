//! Firing a process's timer ahead of its deadline.
//!
//! Most timeouts are timers of the simulator, and the process handles an early one like any other. A Sentinel's
//! `down-after-milliseconds` and a worker's lease are deadlines that the process compares with its clock, so these two processes
//! handle [`Command::FireTimer`] themselves.

use ha_lab_sim::{Input, Machine, Outbox, Status};

use crate::ha::manager::registry;
use crate::ha::message::{Command, Timer};
use crate::ha::system::{Ha, Node, NodeKind};

/// Returns the timer that `fire_timer` would fire on this machine: the one that its countdown shows.
pub fn timer_to_fire(machine: &Machine<Ha>) -> Option<Timer> {
    let process = machine.process().filter(|_| machine.status() == Status::Up)?;
    match &process.kind {
        NodeKind::Sentinel(sentinel) => (!sentinel.is_tilted() && !sentinel.finds_down().0).then_some(Timer::Silence),
        NodeKind::Holder(worker) => (worker.config().checks_claims()
            && worker.registrar().lease_and_expiry().is_some())
        .then_some(Timer::Registry(registry::Timer::OwnLease)),
        // By hand, its timer is never set.
        NodeKind::PaperRaft(_) => process.countdown(),
        _ => process.countdown().filter(|timer| machine.timers().iter().any(|armed| armed.timer == *timer)),
    }
}

impl Node {
    /// Returns the input with which the process handles [`Command::FireTimer`]. Returns `None` if the process has stopped waiting for
    /// the timer while the command was queued.
    #[cold]
    pub(in crate::ha) fn early_timer(&self, timer: Timer, out: &mut Outbox<Ha>) -> Option<Input<Ha>> {
        if matches!(self.kind, NodeKind::Sentinel(_) | NodeKind::Holder(_)) {
            return Some(Input::Command(Command::FireTimer(timer)));
        }
        (self.countdown() == Some(timer)).then(|| {
            out.cancel_timer(timer);
            Input::Timer(timer)
        })
    }
}
