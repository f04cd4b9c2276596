//! A worker whose database runs under an agent: which inputs the agent takes, and when the database may take over.

use std::rc::Rc;

use ha_lab_sim::{Input, LocalTime, Outbox};

use super::super::agent::Database;
use super::Worker;
use crate::ha::manager::registry::RegistrarUpdate;
use crate::ha::message::{Answer, Command, Message, Timer};
use crate::ha::system::Ha;

impl Worker {
    /// Returns the state of the database process. Without an agent it runs as long as the worker does.
    pub fn database(&self) -> Database {
        self.agent.as_ref().map_or(Database::Running, |agent| agent.database)
    }

    /// Returns how many writes the database is behind, if that keeps it from being promoted.
    pub fn excess_lag(&self) -> Option<u32> {
        self.agent.as_ref()?.excess_lag(self.node(0)?, self.registrar.map())
    }

    /// Whether the data node may be told that it owns its shard.
    pub(super) fn may_take_over(&self) -> bool {
        self.database() == Database::Running && self.excess_lag().is_none()
    }

    /// Returns true if the input is for the agent, or for a database that is down.
    pub(super) fn agent_handles(&mut self, now: LocalTime, input: &Input<Ha>, out: &mut Outbox<Ha>) -> bool {
        let Some(agent) = &mut self.agent else { return false };
        let is_down = agent.database != Database::Running;
        match *input {
            Input::Command(Command::DatabaseCrash) => {
                agent.database_crashed(out);
                self.with_node(0, out, |node, out| node.crash(now, out));
            }
            Input::Timer(Timer::DatabaseStart) => {
                agent.database_started(out);
                self.apply_registrar_update(now, RegistrarUpdate { map: true, ..RegistrarUpdate::default() }, out);
            }
            // Patroni's `/primary` reports who holds the lock, whatever the state of the database (`api.py`: `do_GET`).
            Input::Message { from, body: Message::Check { round, .. }, .. } => {
                let Some(epoch) = self.lock_without_master().or(is_down.then_some(0)) else { return false };
                out.datagram(from, Message::CheckReply { round, master: epoch > 0, epoch, well: epoch > 0 });
            }
            Input::Message { from, body: Message::Request { id, attempt, .. }, .. } if is_down => {
                out.stream(from, Message::Response { id, attempt, answer: Answer::NotMaster(None), epoch: 0 });
            }
            Input::Message { body: Message::Shard(..) | Message::WhoHas, .. } if is_down => {}
            _ => return false,
        }
        true
    }

    /// Returns the token of the lock, if the agent holds it and the database is not master yet.
    fn lock_without_master(&self) -> Option<u32> {
        let (lease, _) = self.registrar.claim()?;
        let map = self.registrar.map();
        let shard = map.shard(0).filter(|shard| shard.owner == Some(self.index) && lease <= map.revision())?;
        self.node(0)?.as_master().is_none().then_some(shard.token)
    }

    /// Lets the agent report to the manager, and run its loop if `is_loop`.
    pub(super) fn supervise(&mut self, now: LocalTime, is_loop: bool, out: &mut Outbox<Ha>) {
        let (Some(agent), Some(Some(node))) = (&mut self.agent, self.nodes.first()) else { return };
        let map = Rc::clone(self.registrar.map());
        let position = if is_loop { agent.run_loop(now, node, &map, out) } else { None };
        // After a restart the watch replays old revisions, which say nothing about the present.
        if self.registrar.claim().is_some_and(|(lease, _)| lease <= map.revision()) {
            for order in position.into_iter().chain(agent.report(node, &map, is_loop, out)) {
                self.registrar.ask(order, out);
            }
        }
    }
}
