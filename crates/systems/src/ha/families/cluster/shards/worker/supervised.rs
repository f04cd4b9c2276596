//! A worker whose database runs under [Patroni's agent](crate::ha::patroni).

use ha_lab_sim::{LocalTime, Outbox};

use super::Worker;
use crate::ha::manager::registry::patroni::FailoverKey;
use crate::ha::patroni::{Database, Ineligible, Patroni, candidates};
use crate::ha::system::Ha;

impl Worker {
    /// Returns the state of the database process. Without an agent it runs as long as the worker does.
    pub fn database(&self) -> Database {
        self.agent.as_ref().map_or(Database::Running, |agent| agent.database)
    }

    /// Whether the agent has exited, and has left the database running.
    pub fn has_agent_exited(&self) -> bool {
        self.agent.as_ref().is_some_and(|agent| agent.has_exited())
    }

    /// Returns why the agent didn't take the leader lock, while that is free.
    pub fn ineligible(&self) -> Option<Ineligible> {
        self.agent.as_ref()?.ineligible
    }

    /// Returns the members that the agent has to reach in failsafe mode, as a bit set.
    pub fn failsafe_members(&self) -> Option<u8> {
        self.agent.as_ref().map(|_| self.registrar.map().failsafe_key())
    }

    /// Whether the agent rejects the operator's request for another primary.
    pub fn rejects(&self, candidate: Option<u8>, is_forced: bool) -> bool {
        let request = FailoverKey { candidate, is_forced };
        self.agent.is_some() && candidates(&self.config, self.registrar.map(), Some(request)) == 0
    }

    /// Runs a step of the agent, if there is one.
    pub(super) fn with_agent<T>(
        &mut self,
        now: LocalTime,
        out: &mut Outbox<Ha>,
        step: impl FnOnce(&mut Patroni<'_>) -> T,
    ) -> Option<T> {
        let (agent, node) = (self.agent.as_deref_mut()?, self.nodes.first_mut()?.as_deref_mut()?);
        Some(step(&mut Patroni { agent, node, registrar: &mut self.registrar, config: &self.config, now, out }))
    }
}
