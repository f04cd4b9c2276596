//! The world's machines: starting, crashing, freezing.

use super::{Origin, Scheduled, World};
use crate::MachineId;
use crate::connection::{CloseReason, Pair};
use crate::machine::{Machine, Status};
use crate::system::{Input, System};
use crate::trace::{Event, Sink};

impl<S: System> World<S> {
    pub(super) fn set_status(&mut self, id: MachineId, status: Status, lost_writes: usize, sink: &mut impl Sink<S>) {
        self.machines[id.index()].status = status;
        let lost_writes = u32::try_from(lost_writes).expect("the disk queue has a limit");
        self.emit(sink, Event::Machine { machine: id, status, lost_writes });
    }

    pub(super) fn start_process(&mut self, id: MachineId, first: bool, sink: &mut impl Sink<S>) {
        let machine = &mut self.machines[id.index()];
        machine.process = Some(S::boot(&self.config, id, machine.disk.image(), first));
        self.set_status(id, Status::Up, 0, sink);
        self.deliver(id, Input::Start, sink);
        if self.network.host(id).is_some_and(|host| self.machines[host.index()].status == Status::Frozen) {
            self.freeze(id, sink);
        }
    }

    /// Returns the time until the process of a machine that is booting or starting runs.
    pub fn start_left_us(&self, id: MachineId) -> crate::Micros {
        let own = &self.machines[id.index()];
        let next = self.queue.iter().find(|(_, event)| {
            matches!(event, Scheduled::Starts { machine, incarnation } if (*machine, *incarnation) == (id, own.incarnation))
        });
        next.map_or(0, |(at, _)| at.since(self.now)) + if own.status == Status::Booting { own.spec.start_us } else { 0 }
    }

    pub(super) fn finish_start(&mut self, id: MachineId, incarnation: u32, sink: &mut impl Sink<S>) {
        let machine = &self.machines[id.index()];
        if machine.incarnation != incarnation {
            return;
        }
        let start_us = machine.spec.start_us;
        match machine.status {
            Status::Booting if start_us > 0 => {
                self.set_status(id, Status::Starting, 0, sink);
                self.queue.push(self.now.after(start_us), Scheduled::Starts { machine: id, incarnation });
            }
            Status::Booting | Status::Starting => self.start_process(id, false, sink),
            _ => {}
        }
    }

    pub(super) fn restart(&mut self, id: MachineId, sink: &mut impl Sink<S>) {
        let machine = &self.machines[id.index()];
        let incarnation = machine.incarnation;
        let (status, wait) = match machine.status {
            Status::Crashed => (Status::Starting, machine.spec.start_us),
            Status::Down => (Status::Booting, machine.spec.boot_us),
            _ => return,
        };
        self.set_status(id, status, 0, sink);
        if wait == 0 {
            self.finish_start(id, incarnation, sink);
        } else {
            self.queue.push(self.now.after(wait), Scheduled::Starts { machine: id, incarnation });
        }
    }

    /// Whether a restart reboots the machine. A manual or scheduled restart reboots a frozen machine; a random repair or a
    /// fencing device that restores power only starts a stopped one.
    pub(crate) fn reboots(&self, origin: Origin, id: MachineId) -> bool {
        self.machines[id.index()].status == Status::Frozen && matches!(origin, Origin::Hand | Origin::Schedule)
    }

    /// Every connection of a machine: (pair, connection id).
    pub(super) fn connections_of(&self, id: MachineId) -> Vec<(Pair, u64)> {
        self.connections.of_machine(id).map(|(pair, connection)| (pair, connection.id)).collect()
    }

    pub(super) fn crash_process(&mut self, id: MachineId, sink: &mut impl Sink<S>) {
        if !self.machines[id.index()].status.has_process() {
            return;
        }
        for (pair, connection) in self.connections_of(id) {
            self.send_close(connection, id, pair.other(id), CloseReason::Reset);
            self.discard_end(pair, pair.side(id), sink);
        }
        let machine = &mut self.machines[id.index()];
        machine.disk.flush();
        machine.clear_volatile_state();
        self.set_status(id, Status::Crashed, 0, sink);
        self.report_exit(id, sink);
    }

    pub(super) fn crash_machine(
        &mut self,
        id: MachineId,
        drop_writes: impl Fn(&mut Machine<S>) -> usize,
        sink: &mut impl Sink<S>,
    ) {
        if self.machines[id.index()].status == Status::Down {
            drop_writes(&mut self.machines[id.index()]);
            return;
        }
        for stopped in self.with_guests(id) {
            // A guest that has exited has nothing left to lose, but it no longer refuses connections.
            if stopped != id && matches!(self.machines[stopped.index()].status, Status::Crashed | Status::Down) {
                self.machines[stopped.index()].status = Status::Down;
                continue;
            }
            for (pair, _) in self.connections_of(stopped) {
                self.discard_end(pair, pair.side(stopped), sink);
            }
            let machine = &mut self.machines[stopped.index()];
            let lost = drop_writes(machine);
            machine.clear_volatile_state();
            self.set_status(stopped, Status::Down, lost, sink);
        }
    }

    pub(super) fn freeze(&mut self, machine: MachineId, sink: &mut impl Sink<S>) {
        for id in self.with_guests(machine) {
            if self.machines[id.index()].status == Status::Up {
                self.set_status(id, Status::Frozen, 0, sink);
            }
        }
    }

    pub(super) fn thaw(&mut self, id: MachineId, sink: &mut impl Sink<S>) {
        if self.machines[id.index()].status != Status::Frozen {
            return;
        }
        self.set_status(id, Status::Up, 0, sink);
        let incarnation = self.machines[id.index()].incarnation;
        match &self.machines[id.index()].held {
            // The machine froze in mid-step, so that step's effects are applied now.
            Some(held) if held.ends <= self.now => self.step_ends(id, incarnation, sink),
            Some(_) => {}
            None => self.run_steps(id, sink),
        }
    }
}
