//! The candidate role: requests votes, waits out its election window, or pages the operator.
//!
//! A majority election has two rounds. The first is a pre-vote (Ongaro §9.6), so that a partitioned node doesn't raise
//! the epoch and depose a healthy master when it returns. A node that decides alone runs two rounds only after a boot,
//! and only with `wait_for_all`: the first round checks that all other nodes are up.

use ha_lab_sim::{LocalTime, MachineId, Micros, Outbox};

use super::promotion::Stage;
use super::{DataNode, Decided, State};
use crate::ha::config::{Config, Decision};
use crate::ha::decision::{self, Explain as _, Reason, Role};
use crate::ha::message::{InSync, Message, Pos, Refusal, Timer};
use crate::ha::note::{Note, Stale};
use crate::ha::parts::durable::Write;
use crate::ha::parts::voter::{AfterSync, Respondent, VoteRequest};
use crate::ha::product::Hold;
use crate::ha::products::hooks;
use crate::ha::system::Ha;
use crate::ha::vocabulary::node_set::bits;

/// What a node keeps from one election to the next, apart from its votes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(in crate::ha) struct Election {
    /// The newest epoch seen, whether or not this node voted in it.
    pub newest_epoch: u32,
    /// The newest epoch for which this node's vote for itself is on disk.
    pub(super) own_epoch: u32,
    /// Whether this node has just booted, and must hear from all others before it decides alone.
    pub(super) waits_for_all: bool,
    /// Whether a vote has arrived after its round had timed out, since there last was a master.
    pub(super) votes_are_late: bool,
    /// The last stale message that was logged as rejected: sender, epoch and kind.
    pub(super) refused: Option<(MachineId, u32, Stale)>,
    /// Why the product's own rules keep this node from starting an election.
    pub hold: Option<Hold>,
}

/// The state of an election in progress.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Candidate {
    /// The epoch for which votes are requested.
    pub epoch: u32,
    /// Whether this round is a pre-vote.
    pub pre: bool,
    /// The epoch of the master that handed over to this node, or 0 if there was no handover.
    pub handover: u32,
    /// Bit *i*: machine *i* has granted its vote.
    pub votes: u32,
    /// Bit *i*: the log of data node *i* is known.
    pub logs: u32,
    /// Whether a better candidate is known.
    pub better: bool,
    /// The longest time for which an old master's lease may still be valid.
    pub lease_left_us: Micros,
    /// Bit *i*: data node *i* may be master, according to the voters that granted their vote.
    pub rivals: u8,
}

/// A voter's reply.
#[derive(Clone, Copy)]
pub(super) struct VoteReply {
    pub(super) epoch: u32,
    pub(super) pre: bool,
    pub(super) why: Refusal,
    pub(super) last: Option<Pos>,
    pub(super) lease_left_us: Micros,
    pub(super) in_sync: InSync,
    pub(super) may_be_master: u8,
}

/// Converts a bit set of machines to one of data nodes.
pub(in crate::ha) fn data_nodes_of(config: &Config, machines: u32) -> u8 {
    bits((0..).zip(&config.layout.data).filter(|(_, id)| machines >> id.index() & 1 == 1).map(|(node, _)| node))
}

impl DataNode {
    /// Returns the number of votes that an election needs.
    pub fn majority(&self) -> usize {
        hooks::electorate(self).map_or_else(|| self.config.layout.majority(), |(_, needed)| needed)
    }

    /// Whether this node counts a voter's vote.
    pub fn is_voter(&self, machine: MachineId) -> bool {
        self.count_voters(1 << machine.index()) == 1
    }

    /// Returns how many votes a bit set of machines has.
    pub(super) fn count_voters(&self, machines: u32) -> usize {
        let voting = |(voters, _): (u8, usize)| (data_nodes_of(&self.config, machines) & voters).into();
        hooks::electorate(self).map_or(machines, voting).count_ones() as usize
    }

    /// Starts an election, or ends a round whose time is up.
    pub(super) fn election_timer(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        match (&self.state, &self.config.nodes.decision) {
            (State::Standby, Decision::Operator { .. }) | (State::Fencing(_), _) => self.page_operator(out),
            (State::Standby, Decision::Majority) if self.voter.suspects => self.request_votes(now, true, 0, out),
            (State::Standby, Decision::Alone { .. }) if self.voter.suspects => {
                self.request_votes(now, self.election.waits_for_all, 0, out);
            }
            (State::Candidate(candidate), Decision::Alone { .. }) if candidate.pre => {
                let all_nodes = (1 << self.config.layout.data.len()) - 1;
                self.election.waits_for_all = candidate.logs != all_nodes;
                self.state = State::Standby;
                let heartbeat_us = self.config.nodes.detection.heartbeat_us;
                let pause = if self.election.waits_for_all { heartbeat_us } else { 0 };
                out.set_timer(Timer::Canvass, pause, 2 * pause);
            }
            (State::Candidate(candidate), Decision::Alone { .. }) if !candidate.better => {
                let decided = Decided { lease_left_us: candidate.lease_left_us, ..Decided::default() };
                out.decides(|| (decision::Decision::Implied(Role::Wins), vec![Reason::Own(Role::Asks)]));
                self.decided(now, candidate.epoch, 1, 1, decided, out);
            }
            (State::Candidate(_), _) => self.election_failed(out),
            _ => {}
        }
    }

    fn election_failed(&mut self, out: &mut Outbox<Ha>) {
        let State::Candidate(candidate) = std::mem::replace(&mut self.state, State::Standby) else { return };
        if hooks::aborts_failover(self, &candidate, out) {
            return;
        }
        let needed = if self.config.votes() { self.majority() as u8 } else { 1 };
        let votes = candidate.votes.count_ones() as u8;
        out.note(Note::CanvassFailed { epoch: candidate.epoch, votes, needed });
        self.explain_defeat(&candidate, out);
        let heartbeat_us = self.config.nodes.detection.heartbeat_us;
        self.voter.suspects = true;
        out.set_timer(Timer::Canvass, heartbeat_us, 2 * heartbeat_us);
    }

    /// Sends a vote request to every voter.
    pub(super) fn request_votes(&mut self, now: LocalTime, pre: bool, handover: u32, out: &mut Outbox<Ha>) {
        hooks::round_begins(self, now);
        let epoch = self.next_epoch();
        let last = self.election_position();
        let lease_left_us = if handover == 0 { self.voter.lease_left_us(now) } else { 0 };
        let me = 1 << self.me.index();
        self.state = State::Candidate(Candidate {
            epoch,
            pre,
            handover,
            votes: if pre { me } else { 0 },
            logs: 1 << self.index,
            better: false,
            lease_left_us,
            rivals: self.voter.may_be_master,
        });
        self.explain_campaign((epoch, pre), handover, out);
        if !pre {
            out.note(Note::Canvassing { epoch, last });
            self.vote_for_self(epoch, out);
        }
        for voter in self.other_voters() {
            out.datagram(voter, Message::Canvass { epoch, last, handover, pre });
        }
        let round_us = self.election_round_us();
        let (lo, hi) = match self.config.nodes.decision {
            Decision::Alone { canvass_us } => (canvass_us, canvass_us),
            Decision::Majority
            | Decision::Operator { .. }
            | Decision::Manager(_)
            | Decision::Sentinels(_)
            | Decision::Script(_) => (round_us, round_us + round_us / 2),
        };
        out.set_timer(Timer::Canvass, lo, hi);
        self.end_election_if_complete(out);
        // A product may leave this node as the only voter.
        if hooks::electorate(self).is_some() {
            self.count_votes(now, out);
        }
    }

    /// Returns how long a round of an election waits for votes: one heartbeat interval, unless a vote takes longer. Once a fault
    /// has made votes late, it waits for the whole failure detection timeout, as in Raft.
    pub(super) fn election_round_us(&self) -> Micros {
        let usual_us = self.config.nodes.detection.heartbeat_us.max(self.config.vote_round_trip_us);
        if self.election.votes_are_late { self.silence_limit_us().max(2 * usual_us) } else { usual_us }
    }

    /// Whether a reply belongs to a round of the current election that has timed out.
    fn is_late(&self, reply: VoteReply) -> bool {
        match &self.state {
            State::Standby => self.voter.suspects && self.voter.chosen.is_none(),
            State::Candidate(candidate) => candidate.pre && reply.epoch < candidate.epoch,
            _ => false,
        }
    }

    /// Nodes that fence each other track membership, and don't wait for one that has left (Corosync forms a new membership
    /// at once). Without fencing the whole wait applies, as the skew time does in VRRP.
    fn end_election_if_complete(&self, out: &mut Outbox<Ha>) {
        let State::Candidate(candidate) = &self.state else { return };
        let all_nodes = (1 << self.config.layout.data.len()) - 1;
        if self.config.duels()
            && self.voter.master_has_stopped()
            && candidate.logs | u32::from(self.shutdown.absent) == all_nodes
        {
            out.set_timer(Timer::Canvass, 0, 0);
        }
    }

    /// Votes for this node. The vote counts once it is on disk.
    pub(super) fn vote_for_self(&mut self, epoch: u32, out: &mut Outbox<Ha>) {
        self.voter.epoch = epoch;
        self.voter.voted_for = Some(self.me);
        let promise = Write::Promise { epoch, voted_for: Some(self.me) };
        self.disk.pending.persist(promise, AfterSync::OwnVote(epoch), out);
    }

    pub(super) fn own_vote(&mut self, now: LocalTime, epoch: u32, out: &mut Outbox<Ha>) {
        self.election.own_epoch = self.election.own_epoch.max(epoch);
        if let State::Promoting(promotion) = &self.state
            && promotion.stage == Stage::Recovered
        {
            return self.recovered(now, out);
        }
        if let State::Candidate(candidate) = &mut self.state
            && candidate.epoch == epoch
            && !candidate.pre
        {
            candidate.votes |= 1 << self.me.index();
            self.count_votes(now, out);
        }
    }

    fn respondent(&self) -> Respondent {
        let busy =
            matches!(self.state, State::Master(_) | State::Promoting(_) | State::Fencing(_) | State::Restoring(..));
        // Extra entries on a node outside the agreed in-sync set were never acknowledged, so its log doesn't count.
        let log_counts = !self.config.agrees_in_sync() || self.voter.in_sync.has(self.index);
        let yields = !self.config.is_candidate(self.index);
        Respondent { last: log_counts.then(|| self.election_position()), busy, yields }
    }

    /// Returns how this node would answer a vote request now, for inspection.
    pub(crate) fn would_say(&self, candidate: MachineId, request: VoteRequest) -> Refusal {
        self.voter.consider(&self.config, candidate, request, self.respondent())
    }

    /// Handles a vote request.
    pub(super) fn on_vote_request(
        &mut self,
        now: LocalTime,
        from: MachineId,
        request: VoteRequest,
        out: &mut Outbox<Ha>,
    ) {
        self.election.newest_epoch = self.election.newest_epoch.max(request.epoch);
        if let Some(index) = self.config.layout.data_index(from) {
            self.shutdown.absent &= !(1 << index);
        }
        let me = self.respondent();
        self.voter.answer(&self.config, now, from, request, me, &mut self.disk.pending, out);
        if let (true, State::Candidate(candidate)) = (self.voter.chosen == Some(from), &self.state) {
            if !candidate.pre {
                self.explain_defeat(candidate, out);
            }
            self.state = State::Standby; // it voted for the other candidate
        }
    }

    pub(super) fn on_vote_reply(&mut self, now: LocalTime, from: MachineId, reply: VoteReply, out: &mut Outbox<Ha>) {
        self.election.votes_are_late |= self.config.votes() && reply.why == Refusal::None && self.is_late(reply);
        let own_last = self.election_position();
        let State::Candidate(candidate) = &mut self.state else { return };
        if candidate.epoch != reply.epoch || candidate.pre != reply.pre || self.config.layout.is_learner(from) {
            return;
        }
        self.voter.in_sync = self.voter.in_sync.max(reply.in_sync);
        // A voter that refuses may still have granted a lease, and a node that decides alone must wait for it to
        // expire.
        if candidate.handover == 0 && (reply.why == Refusal::None || !self.config.votes()) {
            candidate.lease_left_us = candidate.lease_left_us.max(reply.lease_left_us);
        }
        if let (Some(last), Some(index)) = (reply.last, self.config.layout.data_index(from)) {
            candidate.logs |= 1 << index;
            candidate.better |= last > own_last && self.config.is_candidate(index);
        }
        match reply.why {
            Refusal::None => {
                candidate.votes |= 1 << from.index();
                candidate.rivals |= reply.may_be_master;
            }
            Refusal::AlreadyVoted | Refusal::NotInSync => candidate.better = true,
            Refusal::HearsMaster | Refusal::Leads | Refusal::Waits | Refusal::BehindMe | Refusal::Amnesia => {}
        }
        self.end_election_if_complete(out);
        self.count_votes(now, out);
    }

    fn count_votes(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let State::Candidate(candidate) = &self.state else { return };
        let needed = self.majority();
        if !self.config.votes()
            || self.count_voters(candidate.votes) < needed
            || hooks::needs_more_votes(self, candidate)
        {
            return;
        }
        if self.config.agrees_in_sync() && !self.voter.in_sync.has(self.index) {
            return;
        }
        self.explain_majority(candidate, out);
        if candidate.pre {
            return self.request_votes(now, false, 0, out);
        }
        let decided =
            Decided { handover: candidate.handover != 0, lease_left_us: candidate.lease_left_us, ..Decided::default() };
        let (epoch, votes) = (candidate.epoch, candidate.votes.count_ones() as u8);
        self.decided(now, epoch, votes, needed as u8, decided, out);
    }

    /// Pages the operator to choose a master or power off a node, and repeats the page until someone acts.
    pub(super) fn page_operator(&mut self, out: &mut Outbox<Ha>) {
        let Some(operator) = self.config.layout.operator else { return };
        let epoch = self.voter.master_epoch;
        let targets = if let State::Fencing(state) = &self.state { state.targets as u8 } else { 0 };
        let newest = self.election.newest_epoch.max(self.voter.epoch);
        out.decides(|| (decision::Decision::Implied(Role::Asks), vec![Reason::Own(Role::Suspects)]));
        out.datagram(operator, Message::Page { epoch, newest, last: self.log.last(), targets });
        let heartbeat_us = self.config.nodes.detection.heartbeat_us;
        out.set_timer(Timer::Canvass, heartbeat_us, heartbeat_us);
    }

    /// Handles the operator's response to a page.
    pub(super) fn on_operator_order(
        &mut self,
        now: LocalTime,
        (operator, order): (MachineId, u32),
        epoch: u32,
        fenced: bool,
        may_be_master: u8,
        out: &mut Outbox<Ha>,
    ) {
        self.election.newest_epoch = self.election.newest_epoch.max(epoch);
        let recovered = self.state == State::Standby && !self.voter.suspects;
        if self.voter.remembers && !recovered {
            self.promote_manually(
                now,
                Decided { fenced, may_be_master: Some(may_be_master), ..Decided::default() },
                out,
            );
        } else if !fenced {
            out.stream(operator, Message::Decline { order });
        }
    }

    /// Handles a manual promotion, regardless of whether this node suspects the master.
    pub(super) fn promote_manually(&mut self, now: LocalTime, decided: Decided, out: &mut Outbox<Ha>) {
        match &self.state {
            State::Standby | State::Candidate(_) => {
                let lease_left_us = self.voter.lease_left_us(now);
                let decided = Decided { lease_left_us, ..decided };
                Self::explain_order(out);
                self.decided(now, self.next_epoch(), 1, 1, decided, out);
            }
            State::Fencing(_) if decided.fenced => self.fenced_by_operator(now, out),
            _ => {}
        }
    }

    /// Handles a handover: the master has stepped down and asks this node to take over.
    pub(super) fn on_handover(&mut self, now: LocalTime, from: MachineId, epoch: u32, last: Pos, out: &mut Outbox<Ha>) {
        let follows = self.voter.master == Some(from) && epoch == self.voter.master_epoch;
        let complete = self.storage().is_some() || self.log.last() == last;
        if !follows || self.state != State::Standby || !self.voter.remembers || !complete {
            return;
        }
        if self.config.votes() {
            self.request_votes(now, false, epoch, out);
        } else {
            let decided = Decided { handover: true, ..Decided::default() };
            Self::explain_order(out);
            self.decided(now, self.next_epoch(), 1, 1, decided, out);
        }
    }
}
