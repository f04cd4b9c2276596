//! The reasons for a member's decisions, for sequence figures. The cores' notes say why a role changes, and their state says
//! whose answers were counted.

use ha_lab_sim::{MachineId, Outbox};

use super::super::raft::{Note as RaftNote, RoleChangeReason as Why};
use super::super::registry::{self, RegistryCommand};
use super::super::service::LoggedCommand;
use super::super::zab::{LeaderDiscovery, LearnerPhase, LookingReason, Note as ZabNote, Vote};
use super::raft::{Stage, StateBeforeStep};
use super::{Core, Member};
use crate::ha::decision::{Decision, Explain as _, Reason, Role};
use crate::ha::note::StepDown;
use crate::ha::system::Ha;
use crate::ha::topic::Topic;

/// What a Zab member knew before a step.
pub(super) struct ZabBeforeStep {
    vote: Vote,
    /// The members that shared its vote, including itself.
    supporters: Vec<MachineId>,
}

impl Member {
    fn others(&self) -> impl Iterator<Item = MachineId> {
        self.members().into_iter().filter(|member| *member != self.me)
    }

    /// Returns the silence of the leader that this member has followed last.
    fn leaders_silence(&self) -> Option<Reason> {
        let (leader, _) = self.followed.filter(|(_, epoch)| *epoch == self.epoch)?;
        Some(Reason::Silence(leader, Topic::LeaderHeartbeat, None))
    }

    /// Reports why the leader has stepped down. `newer` is the epoch that it has heard of, and from whom.
    pub(super) fn explain_step_down(&self, why: StepDown, newer: Option<(MachineId, u32)>, out: &mut Outbox<Ha>) {
        out.means(|| {
            if why == StepDown::Handover && self.config.resigns_before_handover() {
                return (Decision::Implied(Role::StepsDown), Vec::new());
            }
            let newer = newer.filter(|_| why == StepDown::NewerEpoch);
            let reasons = match newer {
                Some((from, epoch)) => vec![Reason::Input, Reason::Learned(from, Decision::Campaigns { epoch })],
                None if why == StepDown::NoQuorum => {
                    self.others().map(|other| Reason::Unanswered(other, Topic::LeaderHeartbeat)).collect()
                }
                None => Vec::new(),
            };
            (Decision::StepsDown { why, epoch: self.epoch, newer: newer.map(|(_, epoch)| epoch) }, reasons)
        });
    }

    /// Reports that the leader is about to tell its successor to campaign, if a real one has stepped down by then.
    pub(super) fn explain_handover(&self, out: &mut Outbox<Ha>) {
        if self.config.resigns_before_handover() {
            out.decides(|| (Decision::Resigns, Vec::new()));
        }
    }

    /// Reports that the leader starts to serve.
    pub(super) fn explain_takeover(&self, epoch: u32, out: &mut Outbox<Ha>) {
        out.means(|| {
            let mut reasons = vec![Reason::Own(Role::Wins)];
            if let Core::Zab(core) = &self.core {
                for (follower, _) in core.zab.learners().filter(|(_, it)| it.phase == LearnerPhase::Serving) {
                    reasons.extend([
                        Reason::Told(follower, Topic::Join),
                        Reason::Answer(follower, Topic::NewEpoch, None),
                        Reason::Asked(follower, Topic::Catchup),
                        Reason::Answer(follower, Topic::NewLeader, None),
                    ]);
                }
            }
            (Decision::TakesOver { epoch }, reasons)
        });
    }

    /// Reports the decisions behind a note of the Raft core.
    pub(super) fn explain_raft(&self, note: RaftNote, before: &StateBeforeStep, out: &mut Outbox<Ha>) {
        let answers = |topic, epoch| {
            let has_voted = |voter: &MachineId| before.votes >> voter.index() & 1 == 1 || before.from == Some(*voter);
            let answers = self.others().filter(has_voted).map(|voter| Reason::Answer(voter, topic, Some(epoch)));
            answers.chain([Reason::Own(Role::Asks)]).collect()
        };
        let (campaign, why) = match note {
            RaftNote::BecamePreCandidate { why, .. } => (Decision::Implied(Role::Asks), why),
            RaftNote::BecameCandidate { term, why } => (Decision::Campaigns { epoch: term }, why),
            RaftNote::BecameLeader { term, .. } => {
                let (votes, voters) = (self.quorum(), self.members().len() as u8);
                return out
                    .decides(|| (Decision::Wins { epoch: Some(term), votes, voters }, answers(Topic::Vote, term)));
            }
            // A pre-vote that another candidate overtakes has cost nothing.
            RaftNote::BecameFollower { why, .. } if before.stage == Stage::Candidate || why == Why::Refused => {
                return self.explain_defeat(before, out);
            }
            RaftNote::VoteRefused { candidate, why, pre: false, .. } => {
                return out.decides(|| (Decision::RefusesVote { candidate, why }, Vec::new()));
            }
            _ => return,
        };
        let reason = match (why, before.stage) {
            (Why::PreVoteWon, _) => {
                out.decides(|| (Decision::Implied(Role::Agrees), answers(Topic::PreVote, before.term + 1)));
                Reason::Own(Role::Agrees)
            }
            (Why::Timeout, Stage::Follower) => {
                // The timer of a shortened timeout has only run for the rest of it.
                let is_shortened = matches!(&self.core, Core::Raft(core) if core.ticker.has_advanced());
                let timer = (!is_shortened || self.leaders_silence().is_some()).then_some(Reason::Timer);
                let reasons = timer.into_iter().chain(self.leaders_silence());
                out.decides(|| (Decision::ElectionTimeout, reasons.collect()));
                Reason::Own(Role::Suspects)
            }
            (Why::Timeout, _) => {
                self.explain_defeat(before, out);
                Reason::Own(Role::Suspects)
            }
            _ => Reason::Input,
        };
        out.decides(|| (campaign, vec![reason]));
    }

    fn explain_defeat(&self, before: &StateBeforeStep, out: &mut Outbox<Ha>) {
        out.decides(|| {
            let is_pre_vote = before.stage == Stage::PreCandidate;
            let topic = if is_pre_vote { Topic::PreVote } else { Topic::Vote };
            let (epoch, votes) = (before.term + u32::from(is_pre_vote), before.votes.count_ones() as u8);
            // Until its own vote is on disk, it has asked nobody.
            let asked = self.others().filter(|_| votes > 0).map(|voter| Reason::Asked(voter, topic));
            let decision = Decision::Loses { epoch, is_pre_vote, votes, needed: self.quorum() };
            (decision, asked.chain([Reason::Own(Role::Asks)]).collect())
        });
    }

    /// Returns the state of the Zab core's election.
    pub(super) fn zab_election(&self) -> Option<ZabBeforeStep> {
        let Core::Zab(core) = &self.core else { return None };
        let vote = core.zab.vote();
        let received = core.zab.received().into_iter().flatten();
        Some(ZabBeforeStep {
            vote,
            supporters: received.filter(|(_, it)| it.vote == vote).map(|(id, _)| *id).collect(),
        })
    }

    /// Reports that a quorum shares this member's vote, or that it sends its vote again because none does.
    pub(super) fn explain_support(&self, has_quorum: bool, out: &mut Outbox<Ha>) {
        let Some(ZabBeforeStep { supporters, .. }) = self.zab_election().filter(|it| !it.supporters.is_empty()) else {
            return;
        };
        out.decides(|| {
            let reason = |other| {
                if supporters.contains(&other) {
                    Some(Reason::Told(other, Topic::Vote))
                } else {
                    (!has_quorum).then_some(Reason::Asked(other, Topic::Vote))
                }
            };
            let decision = if has_quorum {
                Decision::Implied(Role::Agrees)
            } else {
                Decision::LacksVotes { votes: supporters.len() as u8, needed: self.quorum() }
            };
            (decision, self.others().filter_map(reason).chain([Reason::Own(Role::Asks)]).collect())
        });
    }

    /// Reports the decision behind a note of the Zab core.
    pub(super) fn explain_zab(&self, note: ZabNote, before: &ZabBeforeStep, out: &mut Outbox<Ha>) {
        use LookingReason as L;
        match note {
            ZabNote::LostLeader { leader, why: L::LeaderSilent } => out.decides(|| {
                (Decision::MissesLeader, vec![Reason::Timer, Reason::Silence(leader, Topic::LeaderHeartbeat, None)])
            }),
            ZabNote::LostLeader { leader, why: L::LeaderClosed } => out.decides(|| {
                (
                    Decision::LosesConnection { peer: leader },
                    vec![Reason::Silence(leader, Topic::LeaderHeartbeat, None)],
                )
            }),
            ZabNote::Looking { why: L::LeaderSilent | L::LeaderClosed, .. } => {
                out.means(|| (Decision::Implied(Role::Asks), vec![Reason::Own(Role::Suspects)]));
            }
            ZabNote::Looking { why: L::QuorumLost | L::NoQuorum, .. } => {
                out.means(|| (Decision::Implied(Role::Asks), vec![Reason::Own(Role::StepsDown)]));
            }
            ZabNote::Voted { leader, zxid, peer_epoch } if leader != self.me && leader != before.vote.leader => {
                let new = Vote { leader, zxid, peer_epoch, ..before.vote };
                out.means(|| (Decision::ChangesVote { old: before.vote, new }, vec![Reason::Input]));
            }
            ZabNote::Elected { leader, how, .. } if leader == self.me => out.means(|| {
                if how != LeaderDiscovery::Voted {
                    return (Decision::Implied(Role::Wins), vec![Reason::Input]);
                }
                let (votes, voters) = (before.supporters.len() as u8, self.members().len() as u8);
                (Decision::Wins { epoch: None, votes, voters }, vec![Reason::Own(Role::Agrees)])
            }),
            _ => {}
        }
    }

    /// Reports that a worker's lease has had no renewal for this long, if that costs it a shard or its place in an in-sync set.
    pub(super) fn explain_expiry(&self, worker: u8, lease: u32, silent_us: u64, out: &mut Outbox<Ha>) {
        let is_awaited = |shard: &registry::Shard| self.config.agent().is_none() && shard.in_sync.has(worker.into());
        let has_awaited_copy = self.config.agrees_in_sync() && self.state.registry.shards().iter().any(is_awaited);
        if self.state.registry.owned_by(worker) == 0 && !has_awaited_copy {
            return;
        }
        out.means(|| {
            let silence = Reason::Silence(self.config.layout.data[usize::from(worker)], Topic::KeepAlive, Some(lease));
            // A session ends at a tick, and has no timer of its own.
            let timer = if matches!(self.core, Core::Zab(_)) { Reason::Waited(silent_us) } else { Reason::Timer };
            (Decision::ExpiresLease { worker }, vec![timer, silence])
        });
    }

    /// Reports why a command has changed a shard's owner. `before` is the registry without that command.
    pub(super) fn explain_owner(
        &self,
        note: registry::Note,
        before: &registry::Registry,
        logged: LoggedCommand,
        out: &mut Outbox<Ha>,
    ) {
        use registry::Note as N;
        let (shard, decision) = match note {
            N::Assigned { shard, worker, token } | N::HandedOver { shard, to: worker, token, .. } => {
                (shard, Decision::Assigns { to: self.config.layout.data[usize::from(worker)], token })
            }
            N::Vacant { shard, .. } => (shard, Decision::Vacates { shard }),
            _ => return,
        };
        out.means(|| {
            let record = before.shard(shard).copied().unwrap_or_default();
            let has_expired = logged.ask.is_none() && !matches!(logged.order, RegistryCommand::AcceptLoss { .. });
            let earlier = match record.owner {
                Some(worker) => has_expired.then_some(Decision::ExpiresLease { worker }),
                None => (record.token > 0).then_some(Decision::Vacates { shard }),
            };
            let order = logged.ask.map(|ask| Reason::Told(ask.client, Topic::of_order(logged.order)));
            (decision, order.into_iter().chain(earlier.map(|it| Reason::Learned(self.me, it))).collect())
        });
        if matches!(note, N::Vacant { .. }) && self.config.agent().is_none() && self.config.poll_us().is_none() {
            out.decides(|| (Decision::FindsNoSuccessor, vec![Reason::Own(Role::Grants)]));
        }
    }
}
