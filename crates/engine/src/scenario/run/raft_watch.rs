//! What a run of the paper's Raft remembers about its past: its elections and commits, and the entries that a majority had.

use ha_lab_sim::World;
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::paper_raft::{SafetyMonitor, Violation, server};

use super::Run;

/// See the [module](self).
#[derive(Clone, Debug, Default)]
pub(super) struct RaftWatch {
    safety: SafetyMonitor,
    /// For each index, the term of the last entry that a majority had there.
    majority_log: Vec<u32>,
    /// How often a majority has got another entry at such an index.
    overwritten: u64,
}

impl RaftWatch {
    /// Looks at the servers. Only a message elects a leader or copies an entry, so this needn't follow an action.
    pub(super) fn observe(&mut self, world: &World<Ha>) {
        for running in world.machines().filter_map(|(_, machine)| machine.process()?.paper_server()) {
            self.safety.observe(running);
        }
        let layout = &world.config().layout;
        let servers: Vec<_> = layout.data.iter().filter_map(|id| server(world, *id)).collect();
        for index in 1.. {
            let terms = || servers.iter().filter_map(|server| server.persistent.term_at(index));
            let Some(term) = terms().find(|term| terms().filter(|other| other == term).count() >= layout.majority())
            else {
                return;
            };
            match self.majority_log.get_mut(index as usize - 1) {
                Some(known) => self.overwritten += u64::from(std::mem::replace(known, term) != term),
                None => self.majority_log.push(term),
            }
        }
    }
}

impl Run {
    /// Returns the property of the paper's Raft whose violation has ended the run.
    pub fn raft_violation(&self) -> Option<Violation> {
        self.raft.as_ref()?.safety.violation()
    }

    /// Returns the number of entries that were on a majority, until a majority had another entry in their place.
    pub(crate) fn overwritten_entries(&self) -> u64 {
        self.raft.as_ref().map_or(0, |watch| watch.overwritten)
    }
}
