//! What a Sentinel is waiting for before it promotes a replica.

use ha_lab_sim::{LocalTime, MachineId};

use super::failover::ELECTION_TIMEOUT_US;
use super::instance::{HELLO_US, INFO_US, PING_US};
use super::{Failover, FailoverPhase, INITIAL_UPTIME_US, Sentinel, TILT_US};
use crate::ha::product::Hold;
use crate::ha::wait::{Goal, Holdback, Query, Rule, Timeout, Wait};

/// The time in which a Sentinel hears of a new master. It can miss one hello while it reconnects.
const NEWS_US: u64 = 2 * HELLO_US;

impl Sentinel {
    pub(super) fn wait_for_goal(&self, query: Query<'_>) -> Wait {
        let now = query.now.after(INITIAL_UPTIME_US);
        match query.goal {
            _ if self.nodes.is_empty() => Wait::Timer(Timeout::Start, 0),
            Goal::Suspect(master) if master == self.saved.master => self.wait_for_down(now),
            Goal::Suspect(_) => Wait::Timer(Timeout::Reconnection, NEWS_US),
            Goal::Promote(node) => self.wait_for_failover(now, node),
            Goal::Announce(node) if node != self.master() => {
                let others = self.others.iter().map(|other| other.machine);
                let told = Wait::each([Wait::answers(1, others, query.goal), Wait::Timer(Timeout::Request, NEWS_US)]);
                Wait::any([told, self.wait_for_failover(now, node)])
            }
            _ => Wait::NOTHING,
        }
    }

    /// Returns the wait until this Sentinel finds the master down, and acts on that.
    fn wait_for_down(&self, now: LocalTime) -> Wait {
        let (master, limit_us) = (self.node(self.saved.master), self.options().down_after_us);
        let detection = if master.report.is_master {
            // The timeout counts from the first unanswered ping.
            let left_us = master.ping_pending_since.map_or(limit_us + PING_US, |at| at.after(limit_us).since(now));
            Wait::Timer(Timeout::Detection, left_us)
        } else {
            // Redis gives a master that reports being a replica two more `INFO` periods.
            Wait::Timer(Timeout::Detection, master.role_at.after(limit_us + 2 * INFO_US).since(now))
        };
        let tilt =
            self.tilted_at.map_or(Wait::NOTHING, |at| Wait::Timer(Timeout::Tilt, at.after(TILT_US.1).since(now)));
        let is_silent = Wait::Answer(master.machine, Goal::Reply).fails().because(Holdback::Reaches(master.machine));
        Wait::each([is_silent.needed_if(master.report.is_master), detection.needed_if(!master.is_down), tilt])
    }

    fn wait_for_failover(&self, now: LocalTime, node: MachineId) -> Wait {
        let others = || self.others.iter().map(|other| other.machine);
        let votes = Wait::answers(self.votes_needed() - 1, others(), Goal::Reply);
        let Some(Failover { phase, since, .. }) = self.failover else {
            let quorum = usize::from(self.options().quorum.max(1));
            return Wait::each([
                Wait::NOTHING.possible_if(node != self.saved.master),
                self.wait_for_down(now),
                Wait::answers(quorum - 1, others(), Goal::Suspect(self.saved.master)),
                votes,
                Wait::Rule(Rule::Product(Hold::NoGoodReplica)).needed_if(!self.is_fit(now, self.node(node))),
                // It asks the others once a second: first whether they agree, and then for their votes.
                self.pause_left_us(now).map_or(Wait::Timer(Timeout::Election, 2 * PING_US), |left_us| {
                    Wait::Timer(Timeout::Cooldown, left_us)
                }),
            ]);
        };
        let abort_us = since.after(self.options().failover_timeout_us).since(now);
        match phase {
            FailoverPhase::WaitStart | FailoverPhase::Select => {
                let left_us = since.after(ELECTION_TIMEOUT_US).since(now);
                Wait::each([votes, Wait::Timer(Timeout::Election, left_us)])
            }
            FailoverPhase::Promote(chosen) | FailoverPhase::WaitPromotion(chosen) => {
                Wait::Timer(Timeout::Promotion, abort_us).possible_if(self.nodes[chosen].machine == node)
            }
            FailoverPhase::Move(new) | FailoverPhase::Update(new) => {
                let master = self.nodes[new].machine;
                let is_down = Wait::Answer(master, Goal::Reply).fails();
                // Redis ends no failover whose new master is down.
                Wait::each([is_down, Wait::Timer(Timeout::Promotion, abort_us).possible_if(!self.nodes[new].is_down)])
            }
        }
    }
}
