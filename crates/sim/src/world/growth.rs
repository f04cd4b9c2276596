//! Adding a machine to a running world, and replacing the shared configuration.
//!
//! A new machine takes the next ID, so the other machines keep their IDs and their random number streams.

use super::{Fault, MachineId, Origin, World};
use crate::machine::{Machine, MachineSpec};
use crate::system::{Input, System};
use crate::trace::{Event, Sink};

impl<S: System> World<S> {
    /// Replaces the configuration of every process, and of those that start later.
    pub fn reconfigure(&mut self, config: S::Config) {
        for machine in &mut self.machines {
            if let Some(process) = &mut machine.process {
                S::reconfigure(process, &config, machine.clock.local(self.now));
            }
        }
        self.config = config;
    }

    /// Adds a machine with this disk, and starts its process. The configuration must already include it.
    ///
    /// The machine has the timings and links of `like`, without their faults, and is in the first group of a partition. The trace
    /// records `command` before any other event of the machine, and all other processes receive it.
    #[cold]
    pub fn add_machine(
        &mut self,
        origin: Origin,
        like: MachineId,
        durable: S::Durable,
        command: S::Command,
        sink: &mut impl Sink<S>,
    ) {
        let id = MachineId::from_index(self.machines.len());
        let spec = MachineSpec { clock_offset_us: 0, clock_rate_ppb: 0, ..self.machines[like.index()].spec };
        self.machines.push(Machine::new(self.seed, id, spec, durable));
        self.network.add_machine(self.seed, like);
        self.connections.add_machine();
        self.emit(sink, Event::Fault { origin, fault: Fault::Command(id, command) });
        let cause = self.last_event();
        self.start_process(id, false, sink);
        for other in (0..id.index()).map(MachineId::from_index) {
            if self.machines[other.index()].status.has_process() {
                self.deliver_with_cause(other, Input::Command(command), cause, sink);
            }
        }
    }
}
