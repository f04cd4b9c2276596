//! Machines that run on another machine, like the containers on a node.
//!
//! A guest uses its host's network links, and crashes, freezes and slows down with it. It keeps running if only the host's process
//! ends.

use super::{MachineId, World};
use crate::{GuestOrder, Input, Sink, Status, System};

impl<S: System> World<S> {
    /// Returns a machine, followed by those that run on it or last ran on it.
    pub(super) fn with_guests(&self, host: MachineId) -> Vec<MachineId> {
        let guests = self.machines().map(|(id, _)| id).filter(|id| self.network.host(*id) == Some(host));
        [host].into_iter().chain(guests).collect()
    }

    #[cold]
    pub(super) fn order_guest(
        &mut self,
        host: MachineId,
        guest: MachineId,
        order: GuestOrder<S>,
        sink: &mut impl Sink<S>,
    ) {
        self.network.set_host(guest, host);
        let status = self.machines[guest.index()].status;
        match order {
            GuestOrder::Start(_) | GuestOrder::Inspect if status.has_process() || status == Status::Starting => {}
            GuestOrder::Inspect => self.report_exit(guest, sink),
            GuestOrder::Start(write) => {
                let slow_permille = self.machines[host.index()].slow_permille;
                let machine = &mut self.machines[guest.index()];
                S::write(machine.disk.image_mut(), write);
                // A guest has no operating system to boot.
                (machine.status, machine.slow_permille) = (Status::Crashed, slow_permille);
                self.restart(guest, sink);
            }
            GuestOrder::Signal(command) if status.has_process() => {
                self.deliver(guest, Input::Command(command), sink);
            }
            _ if status.has_process() => self.crash_process(guest, sink),
            GuestOrder::Signal(_) | GuestOrder::Kill => {
                if status != Status::Crashed {
                    self.machines[guest.index()].clear_volatile_state();
                    self.set_status(guest, Status::Crashed, 0, sink);
                }
                self.report_exit(guest, sink);
            }
        }
    }

    /// Tells a guest's host that the guest's process has ended.
    pub(super) fn report_exit(&mut self, guest: MachineId, sink: &mut impl Sink<S>) {
        if let Some((host, notice)) = self.network.host(guest).zip(S::exit_notice()) {
            self.send_datagram(guest, host, notice, sink);
        }
    }
}
