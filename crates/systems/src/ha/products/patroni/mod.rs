//! Patroni 4: an agent beside each PostgreSQL. Function names in comments are those of its `ha.py`.
//!
//! The agent's loop runs whenever its lease has been renewed. It reads [the keys](crate::ha::manager::registry::patroni), and then:
//!
//! - `database`: restarts a PostgreSQL that is down.
//! - `race`: if the leader lock is free, takes it unless another node is a better primary.
//! - `sync`: on the primary, chooses the synchronous standbys.
//! - `handover`: gives the lock up, for a switchover or a stop.
//! - `failsafe`: without the DCS, demotes the primary, unless all members answer.
//!
//! `restart` has the operator's restart of PostgreSQL, and `wal_receiver` a replica's delay after a restart of its primary.
//! `unattended` has a PostgreSQL whose agent has stopped, and `postgresql` what the agent does to its data node.
//!
//! `rest` has the calls between agents. As in Patroni, the loop doesn't run while it waits for those, or sleeps.

mod database;
mod failsafe;
mod handover;
pub(super) mod postgresql;
mod race;
mod rest;
mod restart;
mod sync;
mod unattended;
mod wait;
mod wal_receiver;

pub use database::Database;
use ha_lab_sim::{Input, LocalTime, Micros, Outbox, System};
pub(in crate::ha) use handover::candidates;
pub use race::Ineligible;
pub use rest::{Call, STATUS_TIMEOUT_US, Status};
pub(in crate::ha) use sync::initial_sync_key;

use crate::ha::config::Config;
use crate::ha::manager::Agent as Options;
use crate::ha::manager::registry::patroni::{FailoverKey, KeyWrite};
use crate::ha::manager::registry::{Registrar, RegistrarUpdate, Registry, RegistryCommand, Revision, Shard};
use crate::ha::master_standby::DataNode;
use crate::ha::message::{Command, Message, Timer};
use crate::ha::shards::ShardLane;
use crate::ha::system::Ha;
use crate::ha::vocabulary::node_set::bits;

const SECOND_US: Micros = 1_000_000;
/// The longest time that a loop computes. It is an assumption, and decides a race between equal replicas.
const WORK_US: Micros = 20_000;

/// The state of one node's agent.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(in crate::ha) struct Agent {
    options: Options,
    me: u8,
    process: unattended::Process,
    pub database: Database,
    /// Whether the operator has ordered the latest start of the database.
    is_restart_ordered: bool,
    lost_connection: Option<wal_receiver::LostConnection>,
    pub ineligible: Option<Ineligible>,
    awaited: Option<Awaited>,
    /// Whether the loop should run as soon as it can.
    is_due: bool,
    /// The watched keys, as last seen: the leader with its token, the operator's request, and the leader's position.
    watched: Option<(Option<u8>, Revision, Option<FailoverKey>, u32)>,
    /// The members when there last was a leader, as a bit set.
    old_members: u8,
    /// The token under which the agent has given up the lock.
    released: Option<Revision>,
    pub is_stopping: bool,
    survey: rest::Survey,
    standbys: sync::Standbys,
    failsafe: failsafe::Failsafe,
}

/// What the agent waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Awaited {
    /// The answers of other agents.
    Survey(rest::Purpose),
    /// The loop's own work before it races for the lock.
    Race,
    /// The next poll of a promotion.
    Promotion,
    /// New synchronous standbys have time to catch up.
    Confirmation,
    /// The primary's PostgreSQL has ended all sessions, and sends the rest of its WAL.
    Flush(handover::Flush),
    /// The primary's PostgreSQL shuts down.
    Shutdown,
    /// The other nodes have time to take the lock that this one has released.
    Yielding,
    /// A synchronous standby that is stopping or restarting waits to be replaced, until this time.
    Replacement(LocalTime),
}

/// An agent during one step.
pub(in crate::ha) struct Patroni<'a> {
    pub agent: &'a mut Agent,
    pub node: &'a mut DataNode,
    pub registrar: &'a mut Registrar,
    pub config: &'a Config,
    pub now: LocalTime,
    pub out: &'a mut Outbox<Ha>,
}

impl Agent {
    pub fn new(options: Options, me: u8) -> Self {
        Self { options, me, ..Self::default() }
    }

    /// Whether the agent's own process runs. Its database can run without it.
    pub fn is_running(&self) -> bool {
        self.process == unattended::Process::Running
    }

    /// Whether the agent has exited, and hasn't been started again.
    pub fn has_exited(&self) -> bool {
        self.process == unattended::Process::Stopped
    }

    fn is_flushing(&self) -> bool {
        matches!(self.awaited, Some(Awaited::Flush(_)))
    }

    /// Whether the agent has been told to stop, and its primary is still sending WAL.
    fn is_stopping_primary(&self) -> bool {
        self.is_stopping && self.is_flushing()
    }

    /// Returns the record that the database acts on: it is primary exactly if the record names it.
    pub(crate) fn visible_record(&self, shard: Shard, node: &DataNode, now: LocalTime) -> Shard {
        let keeps_role = shard.owner.is_none() && (self.options.pause || self.failsafe.keeps_role(now));
        let may_lead =
            self.is_serving() && self.released != Some(shard.token) && (!self.is_stopping || self.is_flushing());
        match node.as_master() {
            Some(master) if keeps_role && master.epoch == shard.token => Shard { owner: Some(self.me), ..shard },
            _ => Shard { owner: shard.owner.filter(|owner| *owner != self.me || may_lead), ..shard },
        }
    }
}

/// Returns the nodes that have a member key, as a bit set.
fn members(keys: &Registry) -> u8 {
    bits(keys.workers().map(|(worker, _)| worker))
}

impl Patroni<'_> {
    /// Takes an input. Returns whether the database must not get it.
    pub fn handles(&mut self, input: &Input<Ha>, first: bool) -> bool {
        self.track_standbys(input);
        self.keep_paused_role();
        if self.delays_reconnection(input) {
            return true;
        }
        match *input {
            _ if !self.agent.is_running() => return self.handles_unattended(input),
            Input::Start => {
                self.agent.database = if first { Database::Running } else { Database::Crashed };
                self.agent.old_members = members(self.keys());
                self.inherit_standby_names();
                return false;
            }
            Input::Timer(Timer::Agent) => self.end_wait(),
            // An agent that stops closes its REST API before it shuts PostgreSQL down.
            Input::Message { from, ref body, .. }
                if self.agent.is_stopping_primary()
                    && let Some(refusal) = Ha::refusal(body) =>
            {
                self.out.datagram(from, refusal);
            }
            Input::Message { from, body: Message::Patroni(call), .. } => self.on_call(from, call),
            Input::Command(Command::Stop) => self.stop(),
            Input::Command(Command::DatabaseRestart) => self.order_restart(),
            Input::Command(Command::Promote) => self.request_failover(Some(self.agent.me), true),
            Input::Command(Command::Switchover(to)) => {
                self.request_failover(to.and_then(|to| Some(self.config.layout.data_index(to)? as u8)), false);
            }
            _ => return self.handles_for_database(input),
        }
        true
    }

    /// Reacts to the DCS, and returns what the database should learn of it.
    pub(crate) fn on_update(&mut self, update: RegistrarUpdate, is_keep_alive: bool) -> RegistrarUpdate {
        if !self.agent.is_running() {
            return update;
        }
        let lost = !self.outlasts_lease(update.lost, is_keep_alive) && update.lost;
        self.agent.is_due |= update.renewed;
        if update.map {
            self.inherit_standby_names();
        }
        if self.has_current_keys() {
            if update.map {
                self.watch();
                self.apply_sync_key();
            }
            if self.agent.awaited.is_none() && !self.agent.is_stopping && std::mem::take(&mut self.agent.is_due) {
                self.run_loop();
            }
        }
        postgresql::set_shutting_down(self.node, self.agent.is_flushing());
        RegistrarUpdate { lost, ..update }
    }

    /// Starts the loop early if a watched key has changed. So the replicas' loops follow that of a busy primary.
    fn watch(&mut self) {
        let Shard { owner, token, .. } = self.lock();
        let position = if self.has_lock() { 0 } else { self.keys().position() };
        let watched = (owner, token, self.keys().failover_key(), position);
        if owner.is_some() {
            self.agent.ineligible = None;
        }
        if self.agent.is_stopping && self.agent.awaited == Some(Awaited::Yielding) && !self.has_lock() {
            self.out.exit();
        } else if self.agent.watched.replace(watched) != Some(watched) && !self.agent.is_stopping_primary() {
            self.wake();
        }
    }

    fn wake(&mut self) {
        let is_following = self.lock().owner.is_some() && !self.has_lock();
        self.registrar.renew_now(if is_following { SECOND_US / 2 } else { 0 }, self.out);
    }

    /// Runs `_run_cycle`.
    fn run_loop(&mut self) {
        let Shard { owner, token, .. } = self.lock();
        if owner.is_some() {
            self.agent.old_members = members(self.keys());
        }
        self.allow_sync_again();
        if self.has_lock() && self.agent.released == Some(token) {
            self.write(KeyWrite::Release);
        } else if self.agent.database != Database::Running {
            self.recover();
        } else if owner.is_none() && self.agent.options.pause && postgresql::starts_as_primary(self.node) {
            self.write(KeyWrite::Acquire { worker: self.agent.me, is_primary: false });
        } else if owner.is_none() {
            self.agent.awaited = Some(Awaited::Race);
            self.out.set_timer(Timer::Agent, 0, WORK_US);
        } else if self.has_lock() && self.node.as_master().is_none() {
            self.wait(Awaited::Promotion, SECOND_US);
        } else if self.has_lock() {
            self.record_position();
            self.record_failsafe_members();
            if !self.considers_handover() {
                self.choose_standbys();
            }
        } else if self.node.is_apply_paused() && !self.agent.options.pause {
            // `handle_parameter_change` resumes any paused replay, not only one that a changed parameter has paused.
            self.with_node(|node, now, out| {
                node.end_pause(out);
                node.apply_log(now, out);
            });
        }
    }

    fn end_wait(&mut self) {
        match self.agent.awaited.take() {
            Some(Awaited::Survey(purpose)) => self.end_survey(purpose),
            Some(Awaited::Race) => self.enter_race(),
            Some(Awaited::Confirmation) => self.confirm_standbys(),
            Some(Awaited::Flush(flush)) => self.finish_shutdown(flush),
            Some(Awaited::Shutdown) => self.release_lock(),
            Some(Awaited::Replacement(until)) => self.await_replacement(until),
            Some(Awaited::Yielding) if self.agent.is_stopping => self.out.exit(),
            Some(Awaited::Promotion | Awaited::Yielding) => self.wake(),
            None => {}
        }
    }

    fn wait(&mut self, awaited: Awaited, duration_us: Micros) {
        self.agent.awaited = Some(awaited);
        self.out.set_timer(Timer::Agent, duration_us, duration_us);
    }

    /// Writes `/status`, from which the replicas compute their lag.
    fn record_position(&mut self) {
        let (token, index) = (self.lock().token, self.node.log_end().index);
        if index != self.keys().position() {
            let writes = self.node.log().writes_until(index);
            self.registrar.ask(RegistryCommand::Position { token, index, writes }, self.out);
        }
    }

    fn write(&mut self, write: KeyWrite) {
        self.registrar.ask(RegistryCommand::Patroni { token: self.lock().token, write }, self.out);
    }

    fn with_node(&mut self, action: impl FnOnce(&mut DataNode, LocalTime, &mut Outbox<Ha>)) {
        self.out.within(&ShardLane { shard: 0, config: self.config }, |out| action(self.node, self.now, out));
    }

    fn keys(&self) -> &Registry {
        self.registrar.map()
    }

    /// Whether the keys are no older than the agent's lease. After a restart, the watch replays old revisions.
    fn has_current_keys(&self) -> bool {
        self.registrar.lease_and_expiry().is_some_and(|(lease, _)| lease <= self.keys().revision())
    }

    fn lock(&self) -> Shard {
        self.keys().shard(0).copied().unwrap_or_default()
    }

    fn has_lock(&self) -> bool {
        self.has_current_keys() && self.lock().owner == Some(self.agent.me)
    }

    fn loop_wait_us(&self) -> Micros {
        self.config.cluster().map_or(0, |cluster| cluster.workers.lease.keep_alive_us)
    }
}
