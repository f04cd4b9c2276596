//! The agent's supervision of PostgreSQL (`recover`, `handle_starting_instance`).
//!
//! A primary that has crashed is restarted in place, and keeps the lock. The agent releases the lock only if that takes
//! longer than the start timeout, and a replica can take over.

use ha_lab_sim::{Input, LocalTime};

use super::rest::Purpose;
use super::{Agent, Awaited, Ineligible, Patroni, candidates, postgresql};
use crate::ha::master_standby::DataNode;
use crate::ha::message::{Answer, Command, Message, OpKind, Timer};
use crate::ha::note::{AgentNote, Note, StepDown};
use crate::ha::system::Ha;

/// The state of a database process under an agent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Database {
    /// The process is running.
    #[default]
    Running,
    /// The process has died, and the agent has not restarted it yet.
    Crashed,
    /// The agent has been restarting it since this time.
    Restarting(LocalTime),
}

impl Agent {
    /// Whether PostgreSQL accepts connections.
    pub(super) fn is_serving(&self) -> bool {
        self.database == Database::Running && !matches!(self.awaited, Some(Awaited::Shutdown | Awaited::Yielding))
    }
}

impl Patroni<'_> {
    /// Returns true if the input starts or ends the database, or finds it down.
    pub(super) fn handles_for_database(&mut self, input: &Input<Ha>) -> bool {
        let is_down = !self.agent.is_serving();
        match *input {
            Input::Command(Command::DatabaseCrash) => {
                (self.agent.database, self.agent.is_restart_ordered) = (Database::Crashed, false);
                self.out.cancel_timer(Timer::DatabaseStart);
                self.out.note(Note::Agent(AgentNote::Crashed));
                self.with_node(|node, now, out| postgresql::halt(node, now, StepDown::DatabaseCrashed, out));
            }
            Input::Timer(Timer::DatabaseStart) => {
                self.agent.database = Database::Running;
                self.out.note(Note::Agent(AgentNote::Started));
                self.with_node(DataNode::apply_log);
                self.wake();
            }
            // `/primary` reports who holds the lock, whatever the state of the database (`api.py`: `do_GET`).
            Input::Message { from, body: Message::Check { round, .. }, .. }
                if is_down || self.has_lock() && self.node.as_master().is_none() =>
            {
                let epoch = if self.has_lock() { self.lock().token } else { 0 };
                self.out.datagram(from, Message::CheckReply { round, master: epoch > 0, epoch, well: epoch > 0 });
            }
            Input::Message { from, body: Message::Request { id, attempt, .. }, .. } if is_down => {
                self.out.stream(from, Message::Response { id, attempt, answer: Answer::NotMaster(None), epoch: 0 });
            }
            // PostgreSQL starts read-only if the agent finds its own name in the lock, and is then promoted.
            Input::Message { from, body: Message::Request { id, attempt, op, .. }, .. }
                if op.kind == OpKind::Read
                    && self.has_lock()
                    && let Some((version, epoch)) = postgresql::read_before_promotion(self.node, id, op.key) =>
            {
                self.out.stream(from, Message::Response { id, attempt, answer: Answer::Done(version), epoch });
            }
            Input::Message { body: Message::Shard(..) | Message::WhoHas, .. }
            | Input::Command(Command::PauseApply | Command::ResumeApply)
                if is_down => {}
            _ => return false,
        }
        true
    }

    /// Runs the loop while the database is down.
    pub(super) fn recover(&mut self) {
        let options = self.agent.options;
        if options.pause && !matches!(self.agent.database, Database::Restarting(_)) {
            if self.has_lock() {
                self.release_lock();
            } else if self.lock().owner.is_none() {
                self.decline(Ineligible::Paused);
            }
            return;
        }
        if self.agent.database == Database::Crashed {
            self.agent.database = Database::Restarting(self.now);
            self.out.note(Note::Agent(AgentNote::Restarting { takes_us: options.restart_us }));
            self.out.set_timer(Timer::DatabaseStart, options.restart_us, options.restart_us);
            if self.start_timeout_us() > 0 {
                self.explain_restart();
            }
        }
        if let Database::Restarting(since) = self.agent.database
            && !options.pause
            && self.has_lock()
            && (self.agent.is_restart_ordered || !self.considers_handover())
            && self.now.since(since) >= self.start_timeout_us()
        {
            self.begin_survey(Purpose::StartTimeout, candidates(self.config, self.keys(), None));
        }
    }

    /// Ends the survey after the start timeout.
    pub(super) fn fail_over_if_possible(&mut self) {
        if self.has_lock() && self.agent.database != Database::Running && self.successor(None).is_some() {
            self.out.note(Note::Agent(AgentNote::ReleasesLock));
            self.release_lock();
        }
    }
}
