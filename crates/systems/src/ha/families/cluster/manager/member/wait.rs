//! What a member is waiting for: as leader, to commit, and otherwise to be elected.

use ha_lab_sim::{MachineId, Micros};

use super::{DNS_UPDATE_US, Member};
use crate::ha::GrayFailure;
use crate::ha::inspect::Role;
use crate::ha::manager::{Protocol, Reads};
use crate::ha::message::OpKind;
use crate::ha::products::mongodb;
use crate::ha::wait::{Goal, Query, Rule, Task, Timeout, Wait};

impl Member {
    pub(super) fn wait_for_goal(&self, query: Query<'_>) -> Wait {
        let task = if query.is_read { Task::Renew } else { Task::Commit };
        match query.goal {
            Goal::StepDown => self.wait_for_step_down(),
            Goal::Respond => Wait::NOTHING,
            Goal::Reject => Wait::NOTHING.possible_if(self.gray.trouble == GrayFailure::Fails),
            _ if self.outside => Wait::Rule(Rule::NoData),
            _ if self.role() == Role::Halted => Wait::each([Wait::Disk, query.timer(Timeout::Start, self.countdown())]),
            Goal::Serve
                if mongodb::shutdown::refuses(self, if query.is_read { OpKind::Read } else { OpKind::Write }) =>
            {
                Wait::NEVER
            }
            Goal::Lead(_) | Goal::Vote(..) if mongodb::shutdown::is_quiescing(self) && self.leadership.is_none() => {
                Wait::NEVER
            }
            Goal::Serve if self.state.poisoned => Wait::Rule(Rule::BadData),
            Goal::Serve if query.is_read && self.reads_locally() => Wait::NOTHING,
            Goal::Serve if self.forwards_writes() => self.wait_for_leader(task),
            Goal::Serve => Wait::Progress(self.me, Goal::Lead(task)),
            Goal::Forward(task) => self.wait_for_leader(task),
            Goal::Lead(task) if self.leadership.is_some() || self.role() == Role::Elected => {
                self.wait_as_leader(task, query)
            }
            Goal::Lead(_) => self.wait_for_election(query),
            Goal::Copy => Wait::DiskPerRequest.possible_if(!self.is_arbiter(self.me)),
            Goal::Vote(candidate, last) => Wait::each([
                self.wait_for_timeout(query).needed_if(self.leader() != Some(candidate)),
                Wait::Disk.possible_if(self.is_arbiter(self.me) || self.log().last() <= last),
            ]),
            Goal::Announce(_) => Wait::Timer(Timeout::Dns, DNS_UPDATE_US),
            _ => Wait::NOTHING,
        }
    }

    /// Whether it answers reads from its own state. A ZooKeeper server does that only while it has a leader.
    fn reads_locally(&self) -> bool {
        self.options().reads == Reads::Local
            && (self.leader().is_some() || matches!(self.options().protocol, Protocol::Raft(_)))
    }

    fn forwards_writes(&self) -> bool {
        !matches!(self.options().protocol, Protocol::Raft(raft) if !raft.forwards)
    }

    fn other_members(&self) -> Vec<MachineId> {
        self.members().into_iter().filter(|member| *member != self.me).collect()
    }

    /// Returns the wait for a majority, of which this member is a part.
    fn wait_for_majority(&self, goal: Goal) -> Wait {
        Wait::answers(usize::from(self.quorum()) - usize::from(self.is_member()), self.other_members(), goal)
    }

    /// Returns the longest time of one attempt at an election.
    fn election_us(&self) -> Micros {
        match self.options().protocol {
            Protocol::Raft(raft) => raft.timing.election_us().1,
            Protocol::Zab(zab) => u64::from(zab.init_limit.max(zab.sync_limit)) * zab.tick_us,
        }
    }

    fn wait_for_leader(&self, task: Task) -> Wait {
        let own = Wait::Progress(self.me, Goal::Lead(task));
        Wait::any(
            [own].into_iter().chain(self.other_members().into_iter().map(|to| Wait::Answer(to, Goal::Lead(task)))),
        )
    }

    fn wait_as_leader(&self, task: Task, query: Query<'_>) -> Wait {
        let renews_by_writing = self.config.poll_us().is_some();
        let is_serving = self.leadership.is_some_and(|leadership| leadership.serves);
        let writes = task != Task::Renew || renews_by_writing;
        let copies = if is_serving && !writes {
            self.wait_for_majority(Goal::Reply)
        } else if is_serving && mongodb::acknowledges_early(self) {
            Wait::Disk
        } else {
            let others = self.other_members().into_iter().map(|member| Wait::Answer(member, Goal::Copy));
            let copies = [Wait::DiskPerRequest].into_iter().chain(others).collect();
            Wait::each([Wait::Disk, Wait::Quorum(self.quorum().into(), copies)])
        };
        Wait::each([
            Wait::Timer(Timeout::Handover, self.election_us()).needed_if(self.handing_to().is_some() || self.stopping),
            self.wait_for_unstalled_disk(),
            copies,
            Wait::Timer(Timeout::Promotion, self.election_us()).needed_if(!is_serving),
            if let Task::Assign(worker) = task { self.wait_for_assignment(worker, query) } else { Wait::NOTHING }
                .needed_if(!self.no_space),
            Wait::Rule(Rule::NoSpace).needed_if(self.no_space && writes),
        ])
    }

    fn wait_for_step_down(&self) -> Wait {
        let checks_quorum =
            !matches!(self.options().protocol, Protocol::Raft(raft) if !raft.check_quorum) || mongodb::is_mongodb(self);
        // The next check of the quorum may still count answers from before the fault, so it takes two.
        let timeout = Wait::Timer(Timeout::StepDown, 2 * self.election_us()).possible_if(checks_quorum);
        let is_leading = self.leadership.is_some() || self.role() == Role::Elected;
        let is_stalled = self.wait_for_unstalled_disk().fails();
        Wait::any([is_stalled, Wait::each([self.wait_for_majority(Goal::Reply).fails(), timeout])])
            .needed_if(is_leading)
    }

    /// Returns the wait for syncs that end before the followers time out, if the leader sends no heartbeats during one.
    fn wait_for_unstalled_disk(&self) -> Wait {
        match self.options().protocol {
            Protocol::Raft(raft) if raft.blocks_on_disk => Wait::DiskWithin(raft.timing.election_us().0),
            _ => Wait::NOTHING,
        }
    }

    /// Returns what has to happen before this member gives up its leader.
    fn wait_for_timeout(&self, query: Query<'_>) -> Wait {
        match self.leader() {
            Some(leader) if leader == self.me => self.wait_for_step_down(),
            Some(leader) => Wait::each([Wait::Silence(leader), query.timer(Timeout::Detection, self.countdown())]),
            None => Wait::NOTHING,
        }
    }

    fn wait_for_election(&self, query: Query<'_>) -> Wait {
        Wait::each([
            Wait::NOTHING.possible_if(self.is_member() && !self.is_arbiter(self.me)),
            self.wait_for_timeout(query),
            self.wait_for_majority(Goal::Vote(self.me, self.log().last())),
            Wait::Disk,
            // The vote may be split once.
            Wait::Timer(Timeout::Election, query.left_us(self.countdown()) + self.election_us()),
        ])
    }
}
