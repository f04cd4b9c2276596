//! Reconfiguration, from the proposal until the old configuration is dropped. See `members` for the quorum rules.
//!
//! 1. The leader refuses it if another is pending, or if no quorum of the new members is synchronised.
//! 2. It is broadcast like any transaction, and commits when quorums of both the old and the new members have it on disk.
//! 3. A member that delivers it switches to the new configuration and records the commit on disk.
//! 4. A removed leader designates its successor in the same step, so no election is needed.
//!
//! A member that missed the change learns the new configuration during an election, and restarts the election with it.

use ha_lab_sim::MachineId;

use super::durable::Write;
use super::election::Vote;
use super::io::{Outbox, Refusal};
use super::leader::Leading;
use super::members::{Configuration, Members, Voters};
use super::message::Message;
use super::note::{LeaderDiscovery, Note};
use super::zxid::Zxid;
use super::{Core, Service, Transition};

/// A smaller ensemble has no member to take over. ZooKeeper also refuses it, unless `standaloneEnabled` is off.
const MIN_MEMBERS: u32 = 2;

impl<A: Service> Core<A> {
    /// Returns the voters in this member's view.
    pub(super) fn voters(&self) -> Voters {
        let latest = self.storage.ahead();
        let (newest, previous) = latest.log.configurations();
        let initial = Configuration { version: Zxid::ZERO, members: self.config.members };
        let newest = newest.unwrap_or(initial);
        let is_committed = newest.version <= latest.in_force.max(latest.log.snapshot().zxid);
        let known = if is_committed { newest } else { previous.unwrap_or(initial) };
        let current = self.learned_configuration.filter(|learned| learned.version > known.version).unwrap_or(known);
        Voters { now: current, next: (newest.version > current.version).then_some(newest) }
    }

    /// Records a committed configuration reported by a peer. Returns whether it is newer.
    pub(super) fn learn_configuration(&mut self, configuration: Configuration) -> bool {
        let is_newer = configuration.version > self.voters().now.version;
        if is_newer {
            self.learned_configuration = Some(configuration);
        }
        is_newer
    }

    /// Activates a reconfiguration that has just been delivered, if any.
    pub(super) fn activate_configuration(&mut self, out: &mut Outbox<A>) {
        let latest = self.storage.ahead();
        let known = latest.in_force.max(latest.log.snapshot().zxid);
        let Some(current) = latest.log.configuration_at(self.delivered).filter(|current| current.version > known)
        else {
            return;
        };
        self.storage.write(Write::InForce(current.version), out);
        out.note(Note::Reconfigured { members: current.members });
    }

    /// Whether this member's epoch acknowledgement may count for a leader that is not established yet. A server that was added
    /// later and has never synchronised may have lost earlier promises with a previous disk.
    pub(super) fn may_ack_epoch(&self) -> bool {
        let latest = self.storage.ahead();
        let initial = latest.log.snapshot().configuration.map_or(self.config.members, |first| first.members);
        latest.current_epoch > 0 || initial.contains(self.me)
    }

    /// Switches to the successor that the old leader designated.
    pub(super) fn follow_designated(&mut self, leader: MachineId) -> Transition {
        self.vote = Vote { leader, zxid: self.storage.history().last(), stands: true, ..self.vote };
        self.elected(LeaderDiscovery::Designated)
    }
}

impl Leading {
    /// Returns the reason to refuse a reconfiguration to `members`, if any.
    pub(super) fn reconfig_refusal<A: Service>(&self, core: &Core<A>, members: Members) -> Option<Refusal> {
        let voters = core.voters();
        if voters.next.is_some() {
            Some(Refusal::ReconfigInProgress)
        } else if members == voters.now.members || members.len() < MIN_MEMBERS {
            Some(Refusal::BadMembers)
        } else if !members.has_quorum(self.synced_members(core)) {
            Some(Refusal::NewConfigNoQuorum)
        } else {
            None
        }
    }

    /// If the leader was removed, hands over to the member that has acknowledged the most of its log.
    pub(super) fn hand_over<A: Service>(&self, core: &mut Core<A>, out: &mut Outbox<A>) -> Transition {
        let members = core.voters().now.members;
        if members.contains(core.me) {
            return Transition::Stay;
        }
        let candidates = self.learners.iter().filter(|(id, learner)| members.contains(**id) && learner.counts());
        let (successor, _) = candidates
            .max_by_key(|(id, learner)| (learner.acked, **id))
            .expect("a quorum of the new members is in sync");
        for (id, _) in self.learners.iter().filter(|(_, learner)| learner.is_forwarded_to()) {
            out.send(*id, Message::Designate(*successor));
        }
        core.follow_designated(*successor)
    }
}
