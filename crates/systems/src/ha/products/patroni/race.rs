//! The race for a free leader lock (`is_healthiest_node`).
//!
//! A node that may be promoted asks the others for their positions. If none is ahead, it tries to create the leader key,
//! and the first to do so wins.

use serde::Serialize;

use super::rest::{Purpose, Status};
use super::{Agent, Patroni, members};
use crate::ha::config::ReplicationMode;
use crate::ha::decision::{Decision, Explain as _, Reason, Role};
use crate::ha::manager::registry::patroni::KeyWrite;
use crate::ha::manager::registry::{Registry, Revision};
use crate::ha::note::{AgentNote, Note};
use crate::ha::parts::log::Log;
use crate::ha::product::Hold;
use crate::ha::topic::Topic;
use crate::ha::vocabulary::node_set::{bits, indexes};

/// Why an agent doesn't take the free leader lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Ineligible {
    /// The cluster is in maintenance mode.
    Paused,
    /// The node isn't a synchronous standby.
    NotSynchronous,
    /// The node isn't listed in `/failsafe`.
    NotInFailsafeKey,
    /// The node is more than `maximum_lag_on_failover` behind.
    Lagging,
    /// Another node is still primary.
    PrimaryAlive,
    /// Another node has a longer log.
    Behind,
    /// Too few voters have answered to rule out a longer log.
    NoQuorum,
}

impl Agent {
    /// Returns how many writes a position in `log` is behind the primary's last recorded one, if that exceeds the limit.
    pub(crate) fn excess_lag(&self, log: &Log, position: u32, keys: &Registry) -> Option<u32> {
        let limit = self.options.lag_limit()?;
        let behind = keys.writes().saturating_sub(log.writes_until(position));
        (behind > limit).then_some(behind)
    }
}

impl Patroni<'_> {
    pub(super) fn enter_race(&mut self) {
        self.out.decides(|| {
            let vacancy = Reason::Learned(self.config.members()[0], Decision::Vacates { shard: 0 });
            (Decision::Implied(Role::Suspects), [self.config.manager_news(), vec![vacancy]].concat())
        });
        let (worker, token) = (self.agent.me, self.lock().token);
        if self.node.as_master().is_some_and(|master| master.epoch == token) {
            return self.write(KeyWrite::Acquire { worker, is_primary: true });
        }
        let Status::Replica(position) = self.status() else { return };
        if !self.config.is_candidate(worker.into()) || self.lock().owner.is_some() {
            return;
        }
        let chosen = self.keys().failover_key().and_then(|key| key.candidate);
        if chosen == Some(worker) && !self.follows_failsafe_leader() {
            return self.write(KeyWrite::Acquire { worker, is_primary: false });
        }
        if let Some(why) = self.exclusion(position) {
            return self.decline(why);
        }
        let known = self.agent.old_members | members(self.keys()) | self.failsafe_members().unwrap_or(0);
        let in_sync = self.keys().sync_key().map_or(u8::MAX, |_| self.lock().in_sync.members);
        let rivals = indexes(known & in_sync).filter(|node| self.config.is_candidate((*node).into()));
        self.begin_survey(Purpose::Race(token), bits(rivals.chain(chosen)));
    }

    /// Returns what excludes this node, whatever the others' positions are.
    fn exclusion(&self, position: u32) -> Option<Ineligible> {
        let me = self.agent.me;
        if self.agent.options.pause {
            Some(Ineligible::Paused)
        } else if self.follows_failsafe_leader() {
            Some(Ineligible::PrimaryAlive)
        } else if self.failsafe_members().is_some_and(|members| members >> me & 1 == 0) {
            Some(Ineligible::NotInFailsafeKey)
        } else if self.config.nodes.replication.mode == ReplicationMode::Sync && !self.lock().in_sync.has(me.into()) {
            Some(Ineligible::NotSynchronous)
        } else {
            let is_lagging = self.keys().failover_key().is_none()
                && self.agent.excess_lag(self.node.log(), position, self.keys()).is_some();
            is_lagging.then_some(Ineligible::Lagging)
        }
    }

    pub(super) fn finish_race(&mut self, token: Revision) {
        let Status::Replica(position) = self.status() else { return };
        let chosen = self.keys().failover_key().and_then(|key| key.candidate);
        let is_chosen = |(node, status): &(u8, Status)| Some(*node) == chosen && *status != Status::Down;
        if self.lock().owner.is_some() || self.lock().token != token || self.agent.survey.answers.iter().any(is_chosen)
        {
            return;
        }
        let answers = self.agent.survey.answers.iter().map(|(node, _)| self.config.layout.data[usize::from(*node)]);
        let answers = answers.map(|node| Reason::Answer(node, Topic::Survey, None));
        self.out
            .decides(|| (Decision::Implied(Role::Suspects), answers.chain([Reason::Own(Role::Suspects)]).collect()));
        match self.exclusion(position).or_else(|| self.comparison(position)) {
            Some(why) => self.decline(why),
            None => self.write(KeyWrite::Acquire { worker: self.agent.me, is_primary: false }),
        }
    }

    /// Returns what the other nodes' answers have against this one (`_is_healthiest_node`).
    fn comparison(&self, position: u32) -> Option<Ineligible> {
        let (me, sync) = (self.agent.me, self.keys().sync_key());
        let mut votes = u8::from(self.lock().in_sync.has(me.into()));
        for (node, status) in &self.agent.survey.answers {
            match *status {
                Status::Primary => return Some(Ineligible::PrimaryAlive),
                Status::Replica(other) if other <= position => votes += 1,
                // What only the old primary has was never acknowledged.
                Status::Replica(_) if sync.is_none_or(|sync| sync.leader != *node) => return Some(Ineligible::Behind),
                Status::Replica(_) | Status::Down => {}
            }
        }
        sync.filter(|sync| votes <= sync.quorum && sync.leader != me).map(|_| Ineligible::NoQuorum)
    }

    /// Stays a replica, and logs the reason if it is new.
    pub(super) fn decline(&mut self, why: Ineligible) {
        if self.agent.ineligible.replace(why) != Some(why) {
            let lag = self
                .agent
                .excess_lag(self.node.log(), self.node.log_end().index, self.keys())
                .filter(|_| why == Ineligible::Lagging);
            let limit = self.agent.options.lag_limit().unwrap_or(0);
            let note =
                lag.map_or(Note::Held(Hold::Patroni(why)), |behind| Note::Agent(AgentNote::Lagging { behind, limit }));
            self.out.note(note);
            if let Some(decision) = note.decision() {
                self.out.means(|| (decision, vec![Reason::Own(Role::Suspects)]));
            }
        }
    }
}
