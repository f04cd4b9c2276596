//! Leader election (§3.4), with pre-vote (§9.6) and protection from disruptive servers (§4.2.3).
//!
//! A pre-vote compares logs. As in etcd, a voter that has a current leader also refuses only if check-quorum is on. With the
//! timers of hashicorp/raft it refuses until its own election timeout, so a majority has to time out before any candidate wins.
//!
//! A newer term alone does not reset the election timer, except with tick-based timing, as in etcd. This is needed to match the
//! published election times (`crates/study/tests/study/elections.rs`).

use ha_lab_sim::MachineId;

use super::io::{Effect, Outbox};
use super::log::{Command, Payload, Pos};
use super::members::bit;
use super::message::{Message, Timer};
use super::note::{Note, Refusal, RoleChangeReason};
use super::role::{Ballots, Leader, Progress, Role};
use super::transfer::end_transfer;
use super::{Raft, Timing, members};

/// A vote request.
#[derive(Clone, Copy)]
pub(super) struct VoteRequest {
    pub(super) term: u32,
    pub(super) last: Pos,
    pub(super) pre: bool,
    pub(super) transfer: bool,
}

impl<C: Command> Raft<C> {
    /// Starts the server as a follower (§3.4).
    pub(super) fn start(&mut self, out: &mut Outbox<C>) {
        self.become_follower(self.term, None, RoleChangeReason::Started, out);
        if self.config.advances_ticks && matches!(self.config.timing, Timing::Ticks { .. }) {
            for other in self.members().everyone().filter(|other| *other != self.me) {
                out.send(other, Message::Hello { term: self.term, answer: false });
            }
            out.push(Effect::Reaches(0));
        }
    }

    /// Handles `Hello` from a server that has started or is replying to this one.
    pub(super) fn on_hello(&mut self, from: MachineId, answer: bool, out: &mut Outbox<C>) {
        if !answer {
            out.send(from, Message::Hello { term: self.term, answer: true });
        }
        self.reached_peers |= bit(from);
        out.push(Effect::Reaches(self.reached_peers.count_ones()));
    }

    /// Makes this server the leader at the start of the run, without an election. Every server's disk, including its own, must
    /// record a vote for it in this term.
    pub(super) fn bootstrap_as_leader(&mut self, out: &mut Outbox<C>) {
        assert!(
            self.vote == Some(self.me) && self.members().is_voter(self.me),
            "a bootstrapped leader must be a voter that voted for itself"
        );
        self.become_leader(out);
    }

    /// Starts a new campaign, because no leader was heard or the last campaign failed.
    pub(super) fn election_timeout(&mut self, out: &mut Outbox<C>) {
        self.arm_election(out);
        if self.keeps_leader_until_timeout() && self.role == Role::Follower {
            // A server that may not campaign must become free to vote, too.
            self.forget_leader(out);
        }
        self.campaign(RoleChangeReason::Timeout, out);
    }

    pub(super) fn campaign(&mut self, why: RoleChangeReason, out: &mut Outbox<C>) {
        if self.is_leader() || !self.may_campaign() {
            return;
        }
        if self.config.pre_vote {
            self.become_pre_candidate(why, out);
        } else {
            self.become_candidate(why, false, out);
        }
    }

    /// Whether this server may campaign. Voters may, and so may a removed server until it knows that its removal is committed,
    /// because the others may still need it (§4.2.2). A server whose log is behind its `floor` may not, because its configuration
    /// is out of date.
    pub(super) fn may_campaign(&self) -> bool {
        let (index, members) = self.log.members();
        let was_voter = || self.log.members_before().is_some_and(|before| before.is_voter(self.me));
        !self.config.is_arbiter(self.me)
            && self.log.last() >= self.floor
            && (members.is_voter(self.me) || (index > self.commit && was_voter()))
    }

    /// §9.6: starts a pre-vote, without incrementing the term.
    fn become_pre_candidate(&mut self, why: RoleChangeReason, out: &mut Outbox<C>) {
        self.forget_leader(out);
        self.role = Role::PreCandidate(Ballots { granted: bit(self.me), ..Ballots::default() });
        out.note(Note::BecamePreCandidate { term: self.term, why });
        self.arm_election(out);
        self.send_vote_requests(
            VoteRequest { term: self.term + 1, last: self.log.last(), pre: true, transfer: false },
            out,
        );
        self.tally_votes(out);
    }

    /// §3.4: increments the term and votes for itself. Vote requests are sent only after this is on disk; otherwise the server
    /// could crash and campaign again in the same term with a shorter log.
    pub(super) fn become_candidate(&mut self, why: RoleChangeReason, transfer: bool, out: &mut Outbox<C>) {
        self.forget_leader(out);
        self.term += 1;
        self.vote = Some(self.me);
        self.role = Role::Candidate(Ballots { transfer, ..Ballots::default() });
        out.note(Note::BecameCandidate { term: self.term, why });
        self.arm_election(out);
        self.request_votes_after_sync(out);
    }

    /// Requests votes once the server's own vote in `term` is durable.
    pub(super) fn request_votes(&mut self, term: u32, out: &mut Outbox<C>) {
        if let (Role::Candidate(ballots), true) = (&mut self.role, self.term == term) {
            ballots.granted |= bit(self.me);
            let transfer = ballots.transfer;
            self.send_vote_requests(VoteRequest { term: self.term, last: self.log.last(), pre: false, transfer }, out);
            self.tally_votes(out);
        }
    }

    fn send_vote_requests(&self, request: VoteRequest, out: &mut Outbox<C>) {
        let VoteRequest { term, last, pre, transfer } = request;
        for voter in self.members().voters().filter(|voter| *voter != self.me) {
            out.send(voter, Message::RequestVote { term, last, pre, transfer });
        }
    }

    /// Handles a vote request, whether or not the candidate is in this server's configuration (§4.1).
    pub(super) fn on_request_vote(&mut self, from: MachineId, request: VoteRequest, out: &mut Outbox<C>) {
        let VoteRequest { term, last, pre, transfer } = request;
        let protects_leader = self.protects_leader_from(from) && !transfer && term > self.term;
        if term > self.term && !pre && !protects_leader {
            self.become_follower(term, None, RoleChangeReason::NewerTerm, out);
        }
        let is_future_pre_vote = pre && term > self.term;
        let refusal = if protects_leader {
            Some(if self.keeps_leader_until_timeout() { Refusal::HasLeader } else { Refusal::HearsLeader })
        } else if term < self.term {
            Some(Refusal::OlderTerm)
        } else if !is_future_pre_vote && self.vote.is_some_and(|vote| vote != from) {
            Some(Refusal::AlreadyVoted)
        } else if !is_future_pre_vote && self.vote.is_none() && self.leader.is_some() {
            Some(Refusal::HasLeader)
        } else if last < self.log.last().max(self.floor) {
            Some(Refusal::BehindMe)
        } else {
            None
        };
        let Some(why) = refusal else {
            out.note(Note::VoteGranted { candidate: from, term, pre });
            if !pre {
                self.vote = Some(from);
                self.persister.term_changed();
                self.arm_election(out);
            }
            return self.send_after_sync(from, Message::Vote { term, pre, granted: true }, out);
        };
        out.note(Note::VoteRefused { candidate: from, term, pre, why });
        self.send_after_sync(from, Message::Vote { term: self.term, pre, granted: false }, out);
    }

    /// Whether this server believes that its leader is alive, and so refuses the candidate (§4.2.3).
    fn protects_leader_from(&self, candidate: MachineId) -> bool {
        if self.keeps_leader_until_timeout() {
            return self.leader.is_some_and(|leader| leader != candidate);
        }
        self.config.check_quorum && (self.is_leader() || (self.leader.is_some() && self.in_leader_lease))
    }

    /// Whether a follower protects its leader until its own election timeout, and not only for the shortest one
    /// (hashicorp/raft, `requestVote`: "rejecting vote request since we have a leader").
    fn keeps_leader_until_timeout(&self) -> bool {
        self.config.check_quorum && matches!(self.config.timing, Timing::Hashicorp { .. })
    }

    /// Handles a vote response.
    pub(super) fn on_vote_response(
        &mut self,
        from: MachineId,
        term: u32,
        pre: bool,
        granted: bool,
        out: &mut Outbox<C>,
    ) {
        // A granted pre-vote carries the requested term, not the voter's.
        if term > self.term && !(pre && granted) {
            return self.become_follower(term, None, RoleChangeReason::NewerTerm, out);
        }
        let ballots = match &mut self.role {
            Role::PreCandidate(ballots) if pre && (!granted || term == self.term + 1) => ballots,
            Role::Candidate(ballots) if !pre && term == self.term => ballots,
            _ => return,
        };
        if granted {
            ballots.granted |= bit(from);
        } else {
            ballots.refused |= bit(from);
        }
        self.tally_votes(out);
    }

    /// Ends the campaign if a majority has granted or refused its vote.
    fn tally_votes(&mut self, out: &mut Outbox<C>) {
        let members = self.members();
        match &self.role {
            Role::PreCandidate(ballots) if members.is_quorum(ballots.granted) => {
                self.become_candidate(RoleChangeReason::PreVoteWon, false, out);
            }
            Role::Candidate(ballots) if members.is_quorum(ballots.granted) => self.become_leader(out),
            Role::PreCandidate(ballots) | Role::Candidate(ballots) if members.is_quorum(ballots.refused) => {
                self.become_follower(self.term, None, RoleChangeReason::Refused, out);
            }
            _ => {}
        }
    }

    /// §3.4: becomes leader and appends a no-op, because entries of earlier terms commit only with one of its own (§3.6.2).
    fn become_leader(&mut self, out: &mut Outbox<C>) {
        let last = self.log.last();
        let mut leader = Box::new(Leader::default());
        let others = self.members().everyone().filter(|other| *other != self.me);
        leader.progress.set_members(others, |_| Progress::probing(last.index + 1));
        self.role = Role::Leader(leader);
        self.leader = Some(self.me);
        out.note(Note::BecameLeader { term: self.term, last });
        out.cancel_timer(Timer::Election);
        self.arm_heartbeat(out);
        if self.config.check_quorum {
            self.arm_quorum(out);
        }
        self.append(Payload::Noop, out);
        self.send_entries_to_all(out);
        if self.config.withhold_entries {
            // Normally the no-op announces the new leader.
            self.send_heartbeats(out);
        }
    }

    /// Becomes a follower in this term or a newer one (§3.3), and ends any work of the previous role.
    pub(super) fn become_follower(
        &mut self,
        term: u32,
        leader: Option<MachineId>,
        why: RoleChangeReason,
        out: &mut Outbox<C>,
    ) {
        self.forget_leader(out);
        let was_leader = self.is_leader();
        let was_follower = self.role == Role::Follower;
        if let Role::Leader(mut old) = std::mem::replace(&mut self.role, Role::Follower) {
            out.note(Note::SteppedDown { term: self.term, why });
            end_transfer(old.transfer.take(), why, out);
            self.fail_pending_reads(&mut old, out);
            for timer in [Timer::Heartbeat, Timer::Quorum, Timer::CatchUp] {
                out.cancel_timer(timer);
            }
        }
        if term > self.term {
            self.term = term;
            self.vote = None;
            self.persister.term_changed();
        }
        self.leader = leader;
        out.note(Note::BecameFollower { term: self.term, leader, why });
        // In the dissertation, only hearing from a leader or granting a vote resets the election timer (figure 3.1):
        // candidates that cannot win delay no one. etcd resets it on every newer term, and
        // hashicorp/raft when a newer term ends a campaign.
        let resets_timer = match self.config.timing {
            Timing::Continuous { .. } => false,
            Timing::Ticks { .. } => true,
            Timing::Hashicorp { .. } => !was_follower && why == RoleChangeReason::NewerTerm,
        };
        if was_leader || leader.is_some() || resets_timer || why == RoleChangeReason::Started {
            self.arm_election(out);
        }
    }

    /// Clears the known leader and fails the forwarded reads that it has not answered.
    fn forget_leader(&mut self, out: &mut Outbox<C>) {
        self.leader = None;
        if self.in_leader_lease {
            self.in_leader_lease = false;
            out.cancel_timer(Timer::Lease);
        }
        let (answered, unanswered) = self.forwarded_reads.iter().partition(|(_, index)| index.is_some());
        self.forwarded_reads = answered;
        let unanswered: Vec<_> = unanswered;
        for (ctx, _) in unanswered {
            out.push(Effect::ReadRefused { ctx, hint: None });
        }
    }

    /// Handles the term of a leader's message. Returns false, and tells the sender, if the term is stale (§3.3).
    pub(super) fn check_leader_term(&mut self, from: MachineId, term: u32, out: &mut Outbox<C>) -> bool {
        if term < self.term {
            self.send_after_sync(from, Message::AppendRefused { term: self.term, prev: 0, hint: Pos::default() }, out);
            return false;
        }
        assert!(term > self.term || !self.is_leader(), "two leaders in term {term}");
        if term > self.term {
            self.become_follower(term, Some(from), RoleChangeReason::NewerTerm, out);
        } else if self.leader != Some(from) || self.role != Role::Follower {
            self.become_follower(term, Some(from), RoleChangeReason::HeardLeader, out);
        } else {
            self.arm_election(out);
        }
        if self.config.check_quorum && !self.keeps_leader_until_timeout() {
            self.in_leader_lease = true;
            out.set_timer(Timer::Lease, self.config.timing.lease_us());
        }
        true
    }

    /// §6.2: a leader that has not heard from a majority steps down, so that its clients try another server.
    pub(super) fn check_quorum(&mut self, out: &mut Outbox<C>) {
        let members = self.members();
        if let Role::Leader(leader) = &mut self.role {
            let responders = std::mem::take(&mut leader.heard) | bit(self.me);
            if members.is_quorum(responders) {
                self.arm_quorum(out);
            } else {
                self.become_follower(self.term, None, RoleChangeReason::NoQuorum, out);
            }
        }
    }

    fn arm_quorum(&self, out: &mut Outbox<C>) {
        let us = self.config.timing.quorum_check_us();
        out.set_timer(Timer::Quorum, (us, us));
    }

    fn arm_election(&self, out: &mut Outbox<C>) {
        let timing = self.config.timing;
        out.set_timer(
            Timer::Election,
            if self.role == Role::Follower { timing.election_us() } else { timing.campaign_us() },
        );
    }

    pub(super) fn members(&self) -> members::Members {
        self.log.members().1
    }
}
