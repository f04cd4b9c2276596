//! What a data node is waiting for: as master, to serve a request, and otherwise to become master.

use ha_lab_sim::MachineId;

use super::address::DNS_UPDATE_BEATS;
use super::promotion::FENCE_REPLY_BEATS;
use super::{DataNode, Fencing, Master, Stage, State};
use crate::ha::GrayFailure;
use crate::ha::config::{Decision, Durability, Fallback, ReplicationMode};
use crate::ha::message::Timer;
use crate::ha::note::Deferral;
use crate::ha::parts::voter::VoteRequest;
use crate::ha::product::Hold;
use crate::ha::products::hooks;
use crate::ha::vocabulary::node_set::indexes;
use crate::ha::wait::{Goal, Holdback, Query, Rule, Task, Timeout, Wait};

impl DataNode {
    pub(super) fn wait_for_goal(&self, query: Query<'_>) -> Wait {
        let is_outside = matches!(self.election.hold, Some(Hold::OutsideGroup | Hold::Replaced));
        match (query.goal, self.election.hold) {
            (Goal::Serve, _) if self.shutdown.stopping => self.wait_for_exit(query),
            (Goal::Serve, _) if query.is_read && self.as_master().is_some() => Wait::each([
                Wait::Rule(Rule::BadData).needed_if(self.poisoned),
                self.wait_for_grants().needed_if(!self.holds_lease(query.now)),
            ]),
            (Goal::Serve, _) if query.is_read && self.serves_spread_reads() => {
                let campaign = query.timer(Timeout::Election, Timer::Canvass).needed_if(self.state != State::Standby);
                Wait::each([Wait::Rule(Rule::BadData).needed_if(self.poisoned), campaign])
            }
            (Goal::Serve, _) if let Some(master) = self.as_master() => self.wait_for_commit(master, query),
            (Goal::Serve, _) => self.wait_for_promotion(query).unwrap_or_else(|| self.wait_for_decision(query)),
            (Goal::Copy | Goal::Vote(..), Some(hold)) if is_outside => Wait::Rule(Rule::Product(hold)),
            (Goal::Copy, _) if self.is_copying() => query.timer(Timeout::Restore, Timer::Restore),
            (Goal::Copy, _) if self.needs_reinit() => Wait::Rule(Rule::NeedsReinit),
            (Goal::Copy, _) => {
                Wait::each([self.wait_for_disk(), hooks::wait_for_newcomers(self), self.wait_for_apply(query)])
            }
            (Goal::Vote(..), _) if self.epoch_as_master().is_some() => self.wait_for_step_down(query),
            (Goal::Vote(candidate, last), _) => Wait::each([
                self.wait_for_suspicion(query)
                    .needed_if(matches!(self.deferral(query.now), Some((Deferral::StillConnected, _)))),
                self.voter.wait_for_vote(
                    self.would_say(candidate, VoteRequest::of_newest_epoch(hooks::learned_end(self, last))),
                    query,
                ),
                hooks::wait_for_no_preferred_member(self, query.now, candidate),
                self.wait_for_stored_vote(),
            ]),
            (Goal::Outrank(last), _) => Wait::NOTHING
                .possible_if(self.election_position() > last && self.config.is_candidate(self.index) && !is_outside),
            (Goal::Reject, _) => Wait::NOTHING.possible_if(self.gray.trouble == GrayFailure::Fails),
            (Goal::StepDown, _) => self.wait_for_step_down(query),
            (Goal::Announce(_), _) => Wait::Timer(Timeout::Dns, u64::from(DNS_UPDATE_BEATS) * self.heartbeat_us()),
            _ => Wait::NOTHING,
        }
    }

    /// Whether it is a standby that answers the reads which go to any node, between its campaigns.
    pub(in crate::ha) fn serves_spread_reads(&self) -> bool {
        self.config.spreads_reads()
            && matches!(self.state, State::Standby | State::Candidate(_))
            && self.voter.remembers
    }

    fn heartbeat_us(&self) -> u64 {
        self.config.nodes.detection.heartbeat_us
    }

    fn machines(&self, nodes: u8) -> impl Iterator<Item = MachineId> {
        indexes(nodes & !(1 << self.index)).filter_map(|node| self.config.layout.data.get(usize::from(node)).copied())
    }

    fn wait_for_disk(&self) -> Wait {
        let is_synced = self.config.nodes.replication.durability != Durability::Received;
        Wait::DiskPerRequest
            .needed_if(self.storage().is_none() && (is_synced || self.disk.read_only && self.as_master().is_some()))
    }

    fn wait_for_exit(&self, query: Query<'_>) -> Wait {
        let left_us = query.left_us(Timer::Shutdown).max(self.shutdown.deadline.since(query.now));
        Wait::Timer(Timeout::Handover, left_us).possible_if(self.as_master().is_some())
    }

    fn wait_for_commit(&self, master: &Master, query: Query<'_>) -> Wait {
        let copies = self.wait_for_copies(master);
        let degraded = Wait::each([copies.clone().fails(), self.wait_for_fewer_standbys(master, query)]);
        Wait::each([
            Wait::Rule(Rule::BadData).needed_if(self.poisoned),
            query.timer(Timeout::Handover, Timer::Switchover).needed_if(master.switching_to.is_some()),
            self.wait_for_grants().needed_if(!self.holds_lease(query.now)),
            self.wait_for_disk(),
            self.storage().map_or(Wait::NOTHING, |storage| Wait::Answer(storage, Goal::Copy)),
            hooks::wait_for_exchange(self, query).unwrap_or_else(|| self.wait_for_minimum(master)),
            Wait::any([copies, degraded]),
        ])
    }

    fn wait_for_copies(&self, master: &Master) -> Wait {
        let confirmations = self.confirmations(master);
        Wait::answers(confirmations.needed.into(), self.machines(confirmations.from), Goal::Copy)
    }

    /// Returns what a master that rejects or blocks writes for lack of standbys waits for.
    fn wait_for_minimum(&self, master: &Master) -> Wait {
        if !master.short_of_standbys && !self.confirmations(master).is_blocked {
            return Wait::NOTHING;
        }
        let in_sync = self.config.cluster().map_or(0, |cluster| cluster.workers.min_in_sync).max(2) - 1;
        let needed = self.config.min_replicas().map_or(in_sync, |minimum| minimum.to_write);
        Wait::each([
            Wait::answers(needed.into(), self.machines(self.holders), Goal::Copy),
            self.wait_for_record().needed_if(self.config.agrees_in_sync()),
            // A standby that can answer is heard within the failure timeout, but may need a full resync.
            Wait::Timer(Timeout::Reconnection, self.silence_limit_us() + self.config.resync_us()),
        ])
    }

    /// Returns what has to happen before writes no longer wait for a standby that doesn't answer.
    fn wait_for_fewer_standbys(&self, master: &Master, query: Query<'_>) -> Wait {
        let replication = self.config.nodes.replication;
        let is_strict = replication.fallback == Fallback::Strict;
        let has_one = Wait::answers(1, self.machines(self.holders), Goal::Copy).needed_if(is_strict);
        if hooks::agent_sets_standbys(self) {
            return Wait::each([has_one, self.wait_for_record(), self.config.wait_for_other_standbys()]);
        }
        if hooks::owns_in_sync_set(self) || self.config.write_quorum().timeout().is_none() {
            return Wait::NEVER;
        }
        let left_us = query.left_us(Timer::Degrade);
        let lag_check_us = hooks::extra_timeout_us(self, query.now.after(left_us));
        let recorded =
            Wait::each([has_one, self.wait_for_record()]).needed_if(replication.mode == ReplicationMode::Sync);
        let timeout = match master.proposed {
            // The proposal is repeated with each heartbeat.
            Some(_) => Wait::Timer(Timeout::Recording, self.heartbeat_us()),
            None => Wait::Timer(Timeout::Replication, left_us + lag_check_us.unwrap_or(0)),
        };
        // The first write that waits starts the timer.
        Wait::each([recorded, timeout.needed_if(!master.waiting.is_empty())])
    }

    /// Returns the wait for a new in-sync set to be recorded.
    fn wait_for_record(&self) -> Wait {
        let needed = if self.config.votes() { self.config.layout.majority() - 1 } else { self.recorders().len() };
        let in_manager = self.config.manager_wait(Task::Commit).needed_if(self.is_managed());
        Wait::each([in_manager, Wait::answers(needed, self.recorders(), Goal::Reply)])
    }

    fn wait_for_grants(&self) -> Wait {
        let needed = self.config.layout.majority() - 1;
        Wait::answers(needed, self.other_voters(), Goal::Reply).needed_if(!self.is_managed())
    }

    fn wait_for_step_down(&self, query: Query<'_>) -> Wait {
        match &self.state {
            State::Standby | State::Candidate(_) => Wait::NOTHING,
            _ if self.shutdown.stopping => self.wait_for_exit(query),
            State::Master(_) if hooks::skips_heartbeat(self, query.now) => Wait::NOTHING,
            State::Master(master) if master.lease_until.is_some() => {
                Wait::each([self.wait_for_grants().fails(), query.timer(Timeout::StepDown, Timer::Lease)])
            }
            _ => Wait::NEVER,
        }
    }

    /// Returns what a node that has been chosen waits for.
    pub(in crate::ha) fn wait_for_promotion(&self, query: Query<'_>) -> Option<Wait> {
        Some(match &self.state {
            State::Fencing(fencing) => self.wait_for_fencing(fencing, query),
            State::Promoting(promotion) if promotion.stage == Stage::Replaying => {
                let start_us = self.config.nodes.standby.start_up_us + self.config.nodes.recovery_us;
                Wait::each([query.timer(Timeout::Replay, Timer::Recovery), Wait::Timer(Timeout::Promotion, start_us)])
            }
            State::Promoting(promotion) => {
                // On shared storage, the recovery's timer is set only once the log has been read.
                let is_unread = matches!(promotion.stage, Stage::Starting | Stage::Reading);
                let left_us = if is_unread { self.config.nodes.recovery_us } else { 0 };
                let mounted = self.storage().map_or(Wait::NOTHING, |storage| Wait::Answer(storage, Goal::Reply));
                let started = Wait::Timer(Timeout::Promotion, query.left_us(Timer::Recovery) + left_us);
                Wait::each([mounted, Wait::Disk.needed_if(self.election.own_epoch < promotion.epoch), started])
            }
            State::Restoring(..) => query.timer(Timeout::Restore, Timer::Restore),
            State::Standby | State::Candidate(_) | State::Master(_) => return None,
        })
    }

    fn wait_for_fencing(&self, fencing: &Fencing, query: Query<'_>) -> Wait {
        let Some(stonith) = self.config.nodes.fencing.stonith.filter(|_| fencing.targets != 0) else {
            return query.timer(Timeout::Fencing, Timer::LeaseWait);
        };
        let tries = u64::from(u32::from(stonith.tries).saturating_sub(fencing.order));
        match query.left_us(Timer::Fence) + tries * (stonith.delay_us + FENCE_REPLY_BEATS * self.heartbeat_us()) {
            0 => self.wait_for_operator(),
            left_us => Wait::Timer(Timeout::Fencing, left_us),
        }
    }

    fn wait_for_operator(&self) -> Wait {
        Wait::answers(1, self.config.layout.operator, Goal::Promote(self.me))
    }

    /// Returns the wait for a failure of every node whose log is newer.
    pub(in crate::ha) fn wait_for_no_better_node(&self) -> Wait {
        let is_older = |node| {
            Wait::Answer(node, Goal::Outrank(self.election_position())).fails().because(Holdback::Outranked(node))
        };
        Wait::each(self.machines(self.holders).map(is_older))
    }

    fn wait_for_suspicion(&self, query: Query<'_>) -> Wait {
        match (self.deferral(query.now), self.voter.master) {
            (Some((Deferral::StillConnected, left_us)), Some(master)) => {
                Wait::each([Wait::Silence(master), Wait::Timer(Timeout::Connection, left_us)])
            }
            _ => self.voter.wait_for_timeout(query),
        }
    }

    /// Returns what a standby waits for before it is chosen.
    fn wait_for_decision(&self, query: Query<'_>) -> Wait {
        let layout = &self.config.layout;
        if let Some(order) = hooks::wait_for_order(self) {
            return order;
        }
        let is_in_sync = !self.config.agrees_in_sync() || self.voter.in_sync.has(self.index);
        let pause = self.deferral(query.now).filter(|(why, _)| *why == Deferral::Cooldown);
        // A node that has just started listens for a master first.
        let next = if query.left_us(Timer::Canvass) > 0 { Timer::Canvass } else { Timer::Silence };
        // That timer starts a campaign or ends a round. Two rounds follow: the pre-vote and the vote.
        let election = |round_us: u64| Wait::Timer(Timeout::Election, query.left_us(next) + 2 * round_us);
        let decision = match self.config.nodes.decision {
            Decision::Operator { .. } => self.wait_for_operator(),
            Decision::Alone { canvass_us } => Wait::each([
                Wait::answers(layout.data.len() - 1, self.machines(self.holders), Goal::Reply)
                    .needed_if(self.election.waits_for_all),
                self.wait_for_no_better_node(),
                Wait::Disk,
                election(canvass_us),
            ]),
            Decision::Majority => {
                Wait::each([self.wait_for_votes(), self.wait_for_stored_vote(), election(self.election_round_us())])
            }
            Decision::Manager(_) | Decision::Sentinels(_) | Decision::Script(_) => Wait::NEVER,
        };
        Wait::each([
            self.wait_for_suspicion(query).needed_if(self.state == State::Standby),
            Wait::Rule(Rule::NoData).needed_if(!self.voter.remembers || self.is_outdated()),
            Wait::Rule(Rule::Barred).needed_if(!self.config.is_candidate(self.index)),
            self.election.hold.map_or(Wait::NOTHING, |hold| Wait::Rule(Rule::Product(hold))),
            Wait::Rule(Rule::NotInSync).needed_if(!is_in_sync),
            pause.map_or(Wait::NOTHING, |(_, left_us)| Wait::Timer(Timeout::Cooldown, left_us)),
            decision,
        ])
    }

    /// Returns the wait for a vote to be synced before the next election replaces it. Late votes make a round this long.
    fn wait_for_stored_vote(&self) -> Wait {
        Wait::DiskWithin(self.silence_limit_us().max(2 * self.election_round_us()))
    }

    fn wait_for_votes(&self) -> Wait {
        let voters = self.other_voters().into_iter().filter(|voter| self.is_voter(*voter));
        let needed = self.majority() - usize::from(self.is_voter(self.me));
        let votes = Wait::answers(needed, voters, Goal::Vote(self.me, self.election_position()));
        Wait::any([votes, hooks::wait_without_majority(self)])
    }
}
