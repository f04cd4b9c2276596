//! Giving up the leader lock: on the operator's request (`process_manual_failover_from_leader`), and at a stop (`shutdown`).

use std::cmp::Reverse;

use ha_lab_sim::{LocalTime, Micros};

use super::rest::{Purpose, Status};
use super::sync::WAL_SENDER_TIMEOUT_US;
use super::{Awaited, Patroni, SECOND_US, members, postgresql};
use crate::ha::config::Config;
use crate::ha::manager::registry::patroni::{FailoverKey, KeyWrite};
use crate::ha::manager::registry::{Registry, RegistryCommand};
use crate::ha::message::Timer;
use crate::ha::note::{Note, StepDown};
use crate::ha::parts::tie::Tie;
use crate::ha::vocabulary::node_set::{bits, indexes};

/// The time within which the agent has seen the shutdown checkpoint, and has asked the successors for their positions.
const SUCCESSOR_CHECK_US: Micros = 2 * SECOND_US;
const FLUSH_POLL_US: Micros = 20_000;

/// A shutdown that waits for a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Flush {
    why: StepDown,
    /// The members that could take over, as a bit set.
    successors: u8,
    began: LocalTime,
}

/// Returns the members that may replace the primary, as a bit set (`get_failover_candidates`).
pub(in crate::ha) fn candidates(config: &Config, keys: &Registry, request: Option<FailoverKey>) -> u8 {
    let synchronous = keys.sync_key().filter(|_| request.is_none_or(|request| !request.is_forced));
    let unnamed = if config.agent().is_some_and(|agent| agent.pause) { 0 } else { u8::MAX };
    let named = request.and_then(|request| request.candidate).map_or(unnamed, |node| 1 << node);
    let others = members(keys) & !bits(keys.shard(0).and_then(|shard| shard.owner));
    let allowed = others & named & synchronous.map_or(u8::MAX, |key| key.voters);
    bits(indexes(allowed).filter(|node| config.is_candidate((*node).into())))
}

impl Patroni<'_> {
    pub(super) fn request_failover(&mut self, candidate: Option<u8>, is_forced: bool) {
        self.write(KeyWrite::Failover(Some(FailoverKey { candidate, is_forced })));
        self.wake();
    }

    /// Returns the operator's request. Draining the primary is a switchover.
    fn request(&self) -> Option<FailoverKey> {
        let draining = self.lock().successor.map(|_| FailoverKey { candidate: None, is_forced: false });
        self.keys().failover_key().or(draining)
    }

    /// Surveys the candidates if the operator wants another primary. Returns whether it does.
    pub(super) fn considers_handover(&mut self) -> bool {
        let Some(request) = self.request() else { return false };
        let is_wanted = |node: &u8| request.candidate.is_some() || self.keys().is_active(*node);
        let candidates = indexes(candidates(self.config, self.keys(), Some(request))).filter(is_wanted);
        self.begin_survey(Purpose::Handover, bits(candidates));
        true
    }

    /// Returns the best replica of the last survey, if one could be promoted (`is_failover_possible`). Replicas with
    /// the same position race for the leader key.
    pub(super) fn successor(&self, named: Option<u8>) -> Option<u8> {
        let healthy = self.agent.survey.answers.iter().filter_map(|(node, status)| match *status {
            Status::Replica(end) if self.agent.excess_lag(self.node.log(), end, self.keys()).is_none() => {
                Some((end, Reverse(Tie::LeaderKey.rank(self.config.seed, self.lock().token, (*node).into())), *node))
            }
            _ => None,
        });
        let quorum = self.keys().sync_key().filter(|_| named.is_none()).map_or(0, |key| key.quorum);
        healthy.clone().max().filter(|_| healthy.count() > quorum.into()).map(|(.., node)| node)
    }

    pub(super) fn hand_over_if_possible(&mut self) {
        let Some(request) = self.request().filter(|_| self.has_lock()) else { return };
        let successor = self.successor(request.candidate);
        self.write(KeyWrite::Failover(successor.map(|_| FailoverKey { candidate: successor, ..request })));
        let target = successor.or(request.candidate).or(indexes(self.agent.survey.asked).next());
        if let Some(to) = target.map(|node| self.config.layout.data[usize::from(node)]) {
            self.out.note(if successor.is_some() {
                Note::SwitchoverBegan { to }
            } else {
                Note::SwitchoverFailed { to }
            });
        }
        if successor.is_some() {
            self.shut_down_primary(StepDown::Handover, bits(successor));
        } else {
            self.choose_standbys();
        }
    }

    /// Begins a fast shutdown. Without `successors` to hand over to, it waits for every replica.
    pub(super) fn shut_down_primary(&mut self, why: StepDown, successors: u8) {
        self.finish_shutdown(Flush { why, successors, began: self.now });
    }

    /// Whether the lock has to stay with a PostgreSQL that is shutting down. The agent checks once whether a successor has the
    /// WAL (`on_shutdown`). If none has, it waits for PostgreSQL, which exits when every replica has confirmed or timed out.
    fn awaits_replicas(&self, flush: Flush) -> bool {
        let replicas = self.agent.standbys.streaming | postgresql::connected_replicas(self.node);
        let (lagging, elapsed_us) = (postgresql::lagging_replicas(self.node), self.now.since(flush.began));
        let has_successor = elapsed_us < SUCCESSOR_CHECK_US && replicas & flush.successors & !lagging != 0;
        !has_successor && replicas & lagging != 0 && elapsed_us < WAL_SENDER_TIMEOUT_US
    }

    /// Stops PostgreSQL once its WAL is sent. The agent polls for its exit once a second (`STOP_POLLING_INTERVAL`), and sleeps
    /// another second if it sees the shutdown checkpoint first.
    pub(super) fn finish_shutdown(&mut self, flush: Flush) {
        if self.awaits_replicas(flush) {
            let streaming = self.agent.standbys.streaming;
            self.with_node(|node, _, out| postgresql::resend_wal(node, streaming, out));
            if self.agent.is_stopping {
                // The loop has ended, so the lock can expire before the wait does.
                self.registrar.let_lease_expire(self.out);
            }
            return self.wait(Awaited::Flush(flush), FLUSH_POLL_US);
        }
        if flush.why == StepDown::Stopped && !self.agent.is_stopping {
            return self.restart_database();
        }
        self.with_node(|node, now, out| node.announce_stop(now, flush.why, out));
        self.record_position();
        self.agent.awaited = Some(Awaited::Shutdown);
        self.out.set_timer(Timer::Agent, SECOND_US, 2 * SECOND_US);
    }

    /// Deletes the leader key, and sleeps for two seconds, as `demote` does.
    pub(super) fn release_lock(&mut self) {
        if self.lock().owner == Some(self.agent.me) {
            self.agent.released = Some(self.lock().token);
            self.write(KeyWrite::Release);
        }
        self.wait(Awaited::Yielding, 2 * SECOND_US);
    }

    /// Handles SIGTERM. The member key stays until it expires, and in maintenance mode so does the leader key.
    pub(super) fn stop(&mut self) {
        if self.agent.options.pause && self.agent.is_serving() && !self.agent.is_flushing() {
            return self.leave_database_running();
        }
        if std::mem::replace(&mut self.agent.is_stopping, true) {
            return;
        }
        if self.agent.options.pause || !self.has_current_keys() {
            self.out.exit();
        } else if self.has_lock() {
            self.shut_down_primary(StepDown::Stopped, candidates(self.config, self.keys(), None));
        } else {
            self.await_replacement(self.now.after(2 * self.loop_wait_us()));
        }
    }

    /// Exits or restarts PostgreSQL, once the primary no longer counts on this node (`while_not_sync_standby`).
    pub(super) fn await_replacement(&mut self, until: LocalTime) {
        let worker = self.agent.me;
        let is_awaited =
            |owner| owner != worker && self.keys().sync_key().is_some_and(|key| key.voters >> worker & 1 == 1);
        if self.now >= until || !self.lock().owner.is_some_and(is_awaited) {
            return if self.agent.is_stopping { self.out.exit() } else { self.restart_database() };
        }
        self.registrar.ask(RegistryCommand::Fitness { worker, fit: false }, self.out);
        self.wait(Awaited::Replacement(until), 2 * SECOND_US);
    }
}
