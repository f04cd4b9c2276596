//! An agent that holds the leader lock and supervises the database on its machine, as Patroni does (`ha.py`: `recover`,
//! `handle_starting_instance`, `is_lagging`).
//!
//! The agent's loop runs with every keep-alive. When it finds the database dead, it restarts it in place and keeps the lock.
//! It releases the lock if that takes longer than the start timeout and a standby can take over. A database that is down or
//! too far behind is reported as unfit, and the manager doesn't choose it.

use ha_lab_sim::{LocalTime, Outbox};

use crate::ha::manager::Agent as Options;
use crate::ha::manager::registry::{Registry, RegistryCommand};
use crate::ha::master_standby::DataNode;
use crate::ha::message::Timer;
use crate::ha::note::{AgentNote, Note};
use crate::ha::system::Ha;

/// The state of a database process under an agent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Database {
    /// The process is running.
    Running,
    /// The process has died, and the agent has not noticed yet.
    Crashed,
    /// The agent has been restarting it since this time.
    Restarting(LocalTime),
}

/// The agent of one worker.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Agent {
    options: Options,
    worker: u8,
    pub(super) database: Database,
    /// Whether the start timeout has passed, so that the lock should go to a standby.
    releases: bool,
    /// The last reported fitness, until the registry shows it.
    reported: Option<bool>,
}

impl Agent {
    pub(super) fn new(options: Options, worker: u8) -> Self {
        Self { options, worker, database: Database::Running, releases: false, reported: None }
    }

    pub(super) fn database_crashed(&mut self, out: &mut Outbox<Ha>) {
        self.database = Database::Crashed;
        out.cancel_timer(Timer::DatabaseStart);
        out.note(Note::Agent(AgentNote::Crashed));
    }

    pub(super) fn database_started(&mut self, out: &mut Outbox<Ha>) {
        (self.database, self.releases) = (Database::Running, false);
        out.note(Note::Agent(AgentNote::Started));
    }

    /// Runs one iteration of the loop. Returns the command that records the master's position, if one is due.
    pub(super) fn run_loop(
        &mut self,
        now: LocalTime,
        node: &DataNode,
        registry: &Registry,
        out: &mut Outbox<Ha>,
    ) -> Option<RegistryCommand> {
        if self.database == Database::Crashed {
            let takes_us = self.options.restart_us;
            self.database = Database::Restarting(now);
            out.note(Note::Agent(AgentNote::Restarting { takes_us }));
            out.set_timer(Timer::DatabaseStart, takes_us, takes_us);
        }
        if let Database::Restarting(since) = self.database
            && now.since(since) >= self.options.primary_start_timeout_us
            && !self.releases
            && self.owns(registry)
            && registry.can_fail_over(registry.shard(0)?)
        {
            self.releases = true;
            out.note(Note::Agent(AgentNote::ReleasesLock));
        }
        let (token, index) = (node.as_master()?.epoch, node.committed());
        (self.options.maximum_lag_on_failover > 0 && index > 0 && index != registry.position())
            .then_some(RegistryCommand::Position { token, index })
    }

    /// Whether the registry names this worker as the owner.
    fn owns(&self, registry: &Registry) -> bool {
        registry.shard(0).is_some_and(|shard| shard.owner == Some(self.worker))
    }

    /// Returns how many writes the database is behind the recorded position, if that exceeds the limit.
    pub(super) fn excess_lag(&self, node: &DataNode, registry: &Registry) -> Option<u32> {
        let limit = self.options.maximum_lag_on_failover;
        let behind = registry.position().saturating_sub(node.log_end().index);
        (limit > 0 && behind > limit && node.epoch_as_master().is_none()).then_some(behind)
    }

    /// Whether the database may be, or become, master. One that is down keeps the role only if it already had it.
    pub(super) fn is_fit(&self, node: &DataNode, registry: &Registry) -> bool {
        let was_master = registry.shard(0).is_some_and(|shard| shard.token == node.voter().epoch);
        let is_available = self.database == Database::Running || self.owns(registry) && was_master && !self.releases;
        is_available && self.excess_lag(node, registry).is_none()
    }

    /// Returns the command that corrects the fitness in the registry: once, and again with `repeat` until the registry
    /// has it.
    pub(super) fn report(
        &mut self,
        node: &DataNode,
        registry: &Registry,
        repeat: bool,
        out: &mut Outbox<Ha>,
    ) -> Option<RegistryCommand> {
        let fit = self.is_fit(node, registry);
        let due = (fit != registry.is_fit(self.worker)).then_some(fit);
        let is_new = std::mem::replace(&mut self.reported, due) != due;
        if let (Some(false), true, Some(behind)) = (due, is_new, self.excess_lag(node, registry)) {
            out.note(Note::Agent(AgentNote::Lagging { behind, limit: self.options.maximum_lag_on_failover }));
        }
        due.filter(|_| is_new || repeat).map(|fit| RegistryCommand::Fitness { worker: self.worker, fit })
    }
}
