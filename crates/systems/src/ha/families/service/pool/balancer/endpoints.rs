//! A balancer in front of pods. Every app machine is a backend, and those that aren't endpoints count as draining.

use ha_lab_sim::{LocalTime, MachineId, Outbox};

use super::{Backend, Balancer};
use crate::ha::Ha;
use crate::ha::kubernetes::Note;
use crate::ha::message::Timer;

impl Balancer {
    /// Whether a backend is an app machine that isn't an endpoint.
    pub(super) fn is_unlisted(&self, index: usize) -> bool {
        self.endpoints.as_ref().is_some_and(|endpoints| endpoints.node_of(self.nodes[index]).is_none())
    }

    /// Returns the machine whose zone a backend is in: a pod's node, or else the backend itself.
    pub(super) fn location(&self, backend: MachineId) -> MachineId {
        self.endpoints.as_ref().and_then(|endpoints| endpoints.node_of(backend)).unwrap_or(backend)
    }

    #[cold]
    pub(super) fn apply_endpoints(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        for index in 0..self.backends.len() {
            let Backend { draining: was_unlisted, active, link, .. } = self.backends[index];
            if self.is_unlisted(index) != was_unlisted {
                // The health of the machine's last pod says nothing about its next one.
                self.backends[index] = Backend { draining: !was_unlisted, active, link, ..Backend::default() };
                out.note(Note::Endpoint { pod: self.nodes[index], on: was_unlisted }.into());
                out.cancel_timer(Timer::Ejection(index as u8));
                self.begin_slow_start(now, index);
                self.check(index, out);
            }
        }
        self.update_panic_mode(out);
    }
}
