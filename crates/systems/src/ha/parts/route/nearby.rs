//! A caller's preference for the nearest proxy or replica, where zones have latencies.
//!
//! A machine that fails is left out until it passes a health check, so that the caller returns to its own zone after a repair.

use ha_lab_sim::{LocalTime, MachineId, Micros, Outbox};

use crate::ha::config::Config;
use crate::ha::message::Message;
use crate::ha::system::Ha;

/// The shortest interval between two checks of a machine that has failed.
const CHECK_US: Micros = 1_000_000;

/// The machines that a caller leaves out.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Nearby {
    caller: MachineId,
    /// Bit *i*: machine *i* has failed, and hasn't passed a check since.
    failed: u32,
    checked: LocalTime,
}

impl Nearby {
    pub fn new(caller: MachineId) -> Self {
        Self { caller, failed: 0, checked: LocalTime::default() }
    }

    pub fn failed(&mut self, machine: MachineId) {
        self.failed |= 1 << machine.index();
    }

    pub(crate) fn passed_check(&mut self, machine: MachineId) {
        self.failed &= !(1 << machine.index());
    }

    fn has_failed(&self, machine: MachineId) -> bool {
        self.failed >> machine.index() & 1 == 1
    }

    /// Checks the machines that have failed, if that is due.
    pub fn check(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        if self.failed != 0 && now.since(self.checked) >= CHECK_US {
            self.checked = now;
            for machine in (0..u32::BITS as usize).map(MachineId::from_index).filter(|id| self.has_failed(*id)) {
                out.datagram(machine, Message::Check { round: 0, deep: false });
            }
        }
    }

    /// Returns the position of the nearest of the `machines` that work. Among equals it is the first, counting cyclically from `start`.
    pub fn pick(&self, config: &Config, machines: &[MachineId], start: usize) -> usize {
        let rank = |position: &usize| {
            let machine = machines[*position];
            (self.has_failed(machine), config.distance(self.caller, machine))
        };
        (0..machines.len()).map(|step| (start + step) % machines.len()).min_by_key(rank).unwrap_or(start)
    }
}
