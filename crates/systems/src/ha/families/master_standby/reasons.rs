//! The reasons for a data node's decisions, for sequence figures.

use ha_lab_sim::{MachineId, Micros, Outbox};

use super::promotion::Stage;
use super::{Candidate, DataNode, Fencing, State};
use crate::ha::config::Config;
use crate::ha::decision::{Decision, Explain as _, Reason, Role};
use crate::ha::note::{FencedBy, StepDown};
use crate::ha::products::hooks;
use crate::ha::system::Ha;
use crate::ha::topic::Topic;
use crate::ha::vocabulary::node_set::indexes;

/// The start-up time from which that has a row of its own.
const NOTABLE_START_UP_US: Micros = 2_000_000;

impl Candidate {
    fn topic(&self) -> Topic {
        if self.pre { Topic::PreVote } else { Topic::Vote }
    }
}

impl DataNode {
    /// Reports that a round has a majority.
    pub(super) fn explain_majority(&self, candidate: &Candidate, out: &mut Outbox<Ha>) {
        out.decides(|| {
            let has_voted = |voter: &MachineId| candidate.votes >> voter.index() & 1 == 1;
            let answer = |voter| Reason::Answer(voter, candidate.topic(), Some(candidate.epoch));
            let answers = self.other_voters().into_iter().filter(has_voted).map(answer);
            let voters = self.config.layout.voters().filter(|voter| self.is_voter(*voter)).count() as u8;
            let promotion = hooks::promotion_behind_vote(self);
            let decision = if candidate.pre {
                Decision::Implied(Role::Agrees)
            } else if candidate.handover != 0 && !self.config.has_messages_on(Topic::Vote) && promotion.is_none() {
                // A group swaps the roles without a new view.
                Decision::Implied(Role::Wins)
            } else if hooks::resumes_after_restart(self) {
                // Nobody has to decide that.
                return (Decision::Implied(Role::Wins), Vec::new());
            } else if let Some(promotion) = promotion {
                promotion
            } else {
                Decision::Wins { epoch: Some(candidate.epoch), votes: self.count_voters(candidate.votes) as u8, voters }
            };
            (decision, answers.chain([Reason::Own(Role::Asks)]).collect())
        });
    }

    /// Reports the start of a round.
    pub(super) fn explain_campaign(&self, (epoch, pre): (u32, bool), handover: u32, out: &mut Outbox<Ha>) {
        out.decides(|| {
            let reason = match handover {
                0 if self.config.votes() && !pre => Reason::Own(Role::Agrees),
                0 => Reason::Own(Role::Suspects),
                _ => Reason::Input,
            };
            (if pre { Decision::Implied(Role::Asks) } else { Decision::Campaigns { epoch } }, vec![reason])
        });
    }

    /// Reports that a round has ended without a majority.
    pub(super) fn explain_defeat(&self, candidate: &Candidate, out: &mut Outbox<Ha>) {
        if hooks::promotion_behind_vote(self).is_some() {
            return;
        }
        out.decides(|| {
            if !self.config.votes() {
                return (Decision::Yields, vec![Reason::Own(Role::Asks)]);
            }
            let asked = self.other_voters().into_iter().map(|voter| Reason::Asked(voter, candidate.topic()));
            let (votes, needed) = (self.count_voters(candidate.votes) as u8, self.majority() as u8);
            let decision = Decision::Loses { epoch: candidate.epoch, is_pre_vote: candidate.pre, votes, needed };
            (decision, asked.chain([Reason::Own(Role::Asks)]).collect())
        });
    }

    /// Reports that this step's input has made the node take over.
    pub(in crate::ha) fn explain_order(out: &mut Outbox<Ha>) {
        out.decides(|| (Decision::Implied(Role::Wins), vec![Reason::Input]));
    }

    /// Reports that the manager has made this node the owner.
    pub(super) fn explain_assignment(&self, token: u32, out: &mut Outbox<Ha>) {
        out.decides(|| {
            let manager = self.config.members()[0];
            let mut reasons = self.config.manager_news();
            reasons.push(Reason::Learned(manager, Decision::Assigns { to: self.me, token }));
            (Decision::Implied(Role::Wins), reasons)
        });
    }

    /// Reports that the node ignores the entries of this step.
    pub(in crate::ha) fn explain_ignored_copy(&self, from: MachineId, out: &mut Outbox<Ha>) {
        out.decides(|| {
            let decision = if self.config.standbys_disconnect() && self.voter.master != Some(from) {
                Decision::HasDisconnected { master: from }
            } else {
                Decision::IgnoresCopy { is_master: self.as_master().is_some() }
            };
            (decision, Vec::new())
        });
    }

    /// Reports that a new in-sync set lacks a member of the old one. Unless this node has proposed that, the manager has.
    pub(super) fn explain_exclusion(config: &Config, removed: u8, is_proposed: bool, out: &mut Outbox<Ha>) {
        let Some(worker) = indexes(removed).next() else { return };
        out.means(|| {
            let manager = config.members().first().filter(|_| !is_proposed);
            let expiry = manager.map(|manager| Reason::Learned(*manager, Decision::ExpiresLease { worker }));
            (Decision::Excludes { standby: config.layout.data[usize::from(worker)] }, expiry.into_iter().collect())
        });
    }

    /// Reports that the timer of a promotion has run out, if that has waited for a replay, or for a cold standby to start.
    pub(super) fn explain_end_of_stage(&self, out: &mut Outbox<Ha>) {
        let State::Promoting(promotion) = &self.state else { return };
        let is_starting = promotion.stage == Stage::Starting || self.storage().is_none();
        if promotion.stage == Stage::Replaying {
            out.decides(|| (Decision::Replays, vec![Reason::Timer, Reason::Own(Role::Wins)]));
        } else if is_starting && self.config.nodes.standby.start_up_us >= NOTABLE_START_UP_US {
            out.decides(|| (Decision::StartsUp, vec![Reason::Timer, Reason::Own(Role::Wins)]));
        }
    }

    /// Reports how the old master was stopped.
    pub(super) fn explain_fencing(&self, fencing: &Fencing, by: FencedBy, out: &mut Outbox<Ha>) {
        out.decides(|| {
            let chosen = Reason::Own(Role::Wins);
            match (by, self.config.layout.fencer) {
                (FencedBy::PowerCut, Some(fencer)) => {
                    (Decision::Implied(Role::Wins), vec![Reason::Answer(fencer, Topic::Fence, None), chosen])
                }
                (FencedBy::Operator, _) => (Decision::Fences, vec![Reason::Input, chosen]),
                (FencedBy::Lease, _) if fencing.decided.lease_left_us > 0 => {
                    (Decision::OutwaitsLease, vec![Reason::Timer, chosen])
                }
                _ => (Decision::Implied(Role::Wins), vec![chosen]),
            }
        });
    }

    /// Reports that a request to the fencing device has failed.
    pub(super) fn explain_fencing_failure(fencer: Option<MachineId>, out: &mut Outbox<Ha>) {
        let asked = fencer.map(|fencer| Reason::Asked(fencer, Topic::Fence));
        out.means(|| (Decision::FailsToFence, asked.into_iter().chain([Reason::Own(Role::Wins)]).collect()));
    }

    /// Reports why the master of `epoch` has stepped down.
    pub(super) fn explain_step_down(&self, epoch: u32, why: StepDown, out: &mut Outbox<Ha>) {
        out.means(|| {
            let unanswered =
                |peers: Vec<MachineId>, topic| peers.into_iter().map(|it| Reason::Unanswered(it, topic)).collect();
            let reasons = match why {
                StepDown::NewerEpoch | StepDown::Outranked | StepDown::Replaced => vec![Reason::Input],
                StepDown::LeaseLost | StepDown::RenewalFailed if self.is_managed() => {
                    unanswered(vec![self.config.members()[0]], Topic::KeepAlive)
                }
                StepDown::LeaseLost => unanswered(self.other_voters(), Topic::Heartbeat),
                _ => Vec::new(),
            };
            let newer =
                Some(self.election.newest_epoch).filter(|newest| why == StepDown::NewerEpoch && *newest > epoch);
            (Decision::StepsDown { why, epoch, newer }, reasons)
        });
    }
}
