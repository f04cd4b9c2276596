//! What a worker is waiting for before it serves a shard.

use super::Worker;
use crate::ha::manager::registry;
use crate::ha::master_standby::DataNode;
use crate::ha::message::Timer;
use crate::ha::program::Program as _;
use crate::ha::wait::{Goal, Holdback, Query, Rule, Task, Timeout, Wait};

impl Worker {
    pub(super) fn wait_for_goal(&self, query: Query<'_>) -> Wait {
        match query.goal {
            Goal::Keep(lease) => return self.registrar.wait_for_renewal(lease),
            Goal::Renew => return self.config.manager_wait(Task::Renew),
            Goal::StepDown => return self.wait_for_expiry(query),
            Goal::Check { .. } if let Some(agent) = &self.agent => return agent.wait_for_api(query),
            _ => {}
        }
        let Some(node) = self.node(query.shard) else {
            return Wait::NOTHING.possible_if(query.goal == Goal::Reply).because(Holdback::NoReplica);
        };
        let database = self.agent.as_ref().map_or(Wait::NOTHING, |agent| agent.wait_for_database(&self.config, query));
        let serves_as_replica = query.is_read && node.serves_spread_reads() && !self.broker.is_starting();
        match query.goal {
            Goal::Serve if self.has_left() => Wait::NEVER,
            Goal::Serve if node.epoch_as_master().is_some() || serves_as_replica => {
                let is_promoting = node.epoch_as_master().is_some() && node.as_master().is_none();
                let blocks_others = Wait::Rule(Rule::KeepsLease)
                    .possible_if(is_promoting && self.registrar.lease_and_expiry().is_some());
                Wait::each([database, Wait::any([node.wait(query), blocks_others, self.wait_for_drained(query)])])
            }
            Goal::Serve => Wait::each([database, self.registrar.wait_for_lease(), self.wait_for_shard(node, query)]),
            Goal::Copy | Goal::Outrank(_) => {
                Wait::each([database, self.broker.wait_for_metadata(&self.config, &self.registrar), node.wait(query)])
            }
            _ => node.wait(query),
        }
    }

    /// Returns the wait for a drained worker to come back, if the drains have left this one as the shard's only holder.
    fn wait_for_drained(&self, query: Query<'_>) -> Wait {
        let keys = self.registrar.map();
        let is_alone = keys.shard(query.shard).is_some_and(|shard| shard.holders.count_ones() < 2);
        let drained = (0..).zip(&self.config.layout.data).filter(|(index, _)| keys.is_drained(*index));
        Wait::any(drained.map(|(_, machine)| Wait::Refusal(*machine, Rule::Drained))).possible_if(is_alone)
    }

    /// Returns the time for which this worker serves its shards without another renewal.
    fn wait_for_expiry(&self, query: Query<'_>) -> Wait {
        let is_failsafe = self.config.cluster().is_some_and(|cluster| cluster.workers.lease.failsafe);
        let is_paused = self.config.agent().is_some_and(|agent| agent.pause);
        let stops = self.config.checks_claims() && !is_failsafe && !is_paused && self.owns().next().is_some();
        self.registrar
            .usable_us(query)
            .filter(|_| stops)
            .map_or(Wait::NEVER, |left_us| Wait::Timer(Timeout::StepDown, left_us))
    }

    fn wait_for_shard(&self, node: &DataNode, query: Query<'_>) -> Wait {
        if node.pending_update().is_some() {
            let recorded = Wait::Timer(Timeout::Election, self.registrar.round_us());
            return Wait::each([self.config.manager_wait(Task::Commit), recorded]);
        }
        let keys = self.registrar.map();
        let race = self.agent.as_ref().map_or(Wait::NOTHING, |agent| agent.wait_for_race(node, keys, query));
        // The TTL counts from one poll, and another ends it. With jitter, each comes after up to 2.2 pauses.
        let polls_us = self.config.poll_us().map_or(0, |pause_us| registry::ttl_us(&self.config) + pause_us * 44 / 10);
        let left_us = self.registrar.round_us() + query.left_us(Timer::Agent) + polls_us;
        Wait::each([self.config.manager_wait(Task::Assign(self.index)), race, Wait::Timer(Timeout::Election, left_us)])
    }
}
