//! What a run of the paper's Raft remembers about its past: its elections and commits, and the entries that a majority had.

use std::any::Any;

use ha_lab_sim::{Fault, MachineId, World};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::paper_raft::{SafetyMonitor, Server, Violation, leader, server};

use crate::families::Referee;
use crate::lesson::Metric;
use crate::scenario::{Action, ActionError, Run};

/// See the [module](self).
#[derive(Clone, Debug, Default)]
pub(in crate::families) struct RaftReferee {
    safety: SafetyMonitor,
    /// For each index, the term of the last entry that a majority had there.
    majority_log: Vec<u32>,
    /// How often a majority has got another entry at such an index.
    overwritten: u64,
}

impl RaftReferee {
    /// Looks at the servers. Only a message elects a leader or copies an entry, so this needn't follow an action.
    fn look(&mut self, world: &World<Ha>) {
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

impl Referee for RaftReferee {
    fn boxed_clone(&self) -> Box<dyn Referee> {
        Box::new(self.clone())
    }

    fn ends_run(&mut self, world: &World<Ha>) -> bool {
        self.look(world);
        self.safety.violation().is_some()
    }

    fn fault(&self, run: &Run, action: &Action) -> Result<Option<Fault<Ha>>, ActionError> {
        run.raft_step(action)
    }

    fn master(&self, world: &World<Ha>) -> Option<MachineId> {
        leader(world)
    }

    fn metric(&self, world: &World<Ha>, metric: Metric) -> Option<u64> {
        let servers = || world.config().layout.data.iter().filter_map(|id| server(world, *id));
        Some(match metric {
            Metric::Term => servers().map(|server| server.term()).max()?.into(),
            Metric::CommitIndex => servers().map(|server| server.commit_index).max()?.into(),
            Metric::MatchingLogs => {
                let leader = leader(world).and_then(|id| server(world, id));
                let matching =
                    |leader: &Server| servers().filter(|it| it.persistent.log == leader.persistent.log).count();
                leader.as_deref().map_or(0, matching) as u64
            }
            Metric::OverwrittenEntries => self.overwritten,
            Metric::Violations => self.safety.violation().is_some().into(),
            _ => return None,
        })
    }
}

impl Run {
    /// Returns the property of the paper's Raft whose violation has ended the run.
    pub fn raft_violation(&self) -> Option<Violation> {
        (self.referee()? as &dyn Any).downcast_ref::<RaftReferee>()?.safety.violation()
    }
}
