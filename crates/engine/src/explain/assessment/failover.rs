//! Finds how far the data system's failover has come.

use ha_lab_sim::{Event, Fault, MachineId, SimTime};
use ha_lab_systems::ha::inspect::{Role, current_master};
use ha_lab_systems::ha::manager::registry;
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::note::{LagNote, Note, StepDown};
use ha_lab_systems::ha::shape::Decider;

use super::{Facts, Situation};
use crate::explain::chain::{Chain, HeldBack, is_master};
use crate::explain::history::{before, events_after, is_harm};
use crate::explain::quorum::running;
use crate::explain::roles::{lacks_master, with_role};
use crate::explain::{Condition, Quorum, WaitPhase, can_communicate, lacks_majority};
use crate::families::cluster::explain::{has_failsafe_mode, in_failsafe_mode};
use crate::player::{Player, RecordedEvent};
use ha_lab_systems::ha::sentinel;
use ha_lab_systems::sort;

impl Facts<'_> {
    /// Returns the phase of the failover that is in progress. `chain` is that of the calls to the data system, if they wait.
    pub(super) fn stage(&self, chain: Option<&Chain>) -> Option<WaitPhase> {
        let is_by_hand = |node| is_promoted_by_hand(self.player, node);
        if self.world.config().shape().decider == Decider::Nobody
            || with_role(self.world, &[Role::Promoting]).into_iter().any(is_by_hand)
        {
            return None;
        }
        let Some(chain) = chain else { return self.takeover().as_ref().and_then(phase_of) };
        match chain.phase(self.world) {
            WaitPhase::Detection | WaitPhase::ElectionTimeout | WaitPhase::LeaseExpiry => Some(WaitPhase::Detection),
            WaitPhase::Election | WaitPhase::Operator | WaitPhase::Monitor => Some(WaitPhase::Election),
            WaitPhase::Redirection => self.new_master(chain).map(|_| WaitPhase::Redirection),
            WaitPhase::Breaker | WaitPhase::ReadOnly | WaitPhase::Replica => {
                let is_routed = |new| chain.master(self.world) == Some(new);
                self.new_master(chain)
                    .map(|new| if is_routed(new) { WaitPhase::FirstWrite } else { WaitPhase::Redirection })
            }
            phase @ (WaitPhase::Handover | WaitPhase::Fencing | WaitPhase::Replay | WaitPhase::Promotion) => {
                Some(phase)
            }
            _ => None,
        }
    }

    /// Returns why there is no failover, unless one is in progress or has just happened.
    pub(super) fn held_back(&self, chain: &Chain, situation: &Situation) -> Option<HeldBack> {
        let has_failover = phase_of(situation).is_some() || self.new_master(chain).is_some();
        chain.held_back(self.player.run()).filter(|_| !has_failover)
    }

    /// Returns the stage of a takeover for which no request waits, as when the old master is slow or still serves.
    pub(super) fn takeover(&self) -> Option<Situation> {
        let first = |roles| with_role(self.world, roles).first().copied();
        self.world.config().shape().has_roles().then_some(())?;
        (first(&[Role::Promoting, Role::Elected]).map(|node| self.promoting(node)))
            .or_else(|| first(&[Role::Fencing]).map(Situation::Fencing))
            .or_else(|| self.resuming())
            .or_else(|| self.campaign().filter(|_| self.open_since().is_some() || lacks_master(self.world)))
    }

    pub(super) fn campaign(&self) -> Option<Situation> {
        let candidates = with_role(self.world, &[Role::Candidate, Role::PreCandidate, Role::Looking]);
        (!candidates.is_empty()).then_some(Situation::Campaign(candidates))
    }

    /// Returns the candidates of the last election, if there were several, all have had their answers, and none has won.
    pub(super) fn split_vote(&self) -> Option<Vec<MachineId>> {
        let mut bids = Vec::new();
        for record in events_after(self.player, self.open_since()?) {
            match record.event {
                Event::Note {
                    machine,
                    note: Note::Canvassing { epoch, .. } | Note::Sentinel(sentinel::Note::TriesFailover { epoch, .. }),
                    ..
                } => {
                    bids.push((record.at, machine, epoch));
                }
                Event::Note { note: Note::Decided { .. } | Note::Sentinel(sentinel::Note::Elected { .. }), .. }
                | Event::Fault { .. } => break,
                _ => {}
            }
        }
        let &(last, _, newest) = bids.first()?;
        let candidates =
            sort::distinct(bids.iter().filter(|(.., epoch)| *epoch == newest).map(|(_, machine, _)| *machine));
        // A vote takes a round trip and a disk sync at both ends.
        let syncs = self.world.machines().filter(|(id, _)| !self.world.config().layout.clients.contains(id));
        let sync_us = syncs.map(|(_, machine)| machine.disk().sync_us()).max().unwrap_or(0);
        let is_over =
            self.player.now().since(last) > 3 * (self.player.scenario().network.between_nodes.hi_us + sync_us);
        let are_connected = candidates.iter().all(|other| can_communicate(self.world, candidates[0], *other));
        (candidates.len() > 1 && is_over && are_connected && !lacks_majority(self.world)).then_some(candidates)
    }

    pub(super) fn promoting(&self, node: MachineId) -> Situation {
        if self.world.config().shape().decider == Decider::Nobody {
            Situation::Tiers(Condition::Starting(vec![node]))
        } else if let Some(replay) = self.replaying(node) {
            replay
        } else if is_promoted_by_hand(self.player, node) {
            Situation::PromotingByHand(node)
        } else {
            Situation::Promoting(node)
        }
    }

    /// Returns the replay of a node that has been chosen, while it lasts.
    pub(super) fn replaying(&self, node: MachineId) -> Option<Situation> {
        self.world.machine(node).process()?.data_nodes().find(|data| data.is_replaying())?;
        events_after(self.player, SimTime::ZERO).find_map(|record| match record.event {
            Event::Note { machine, note: Note::Lag(LagNote::Replaying { writes, takes_us }), .. }
                if machine == node =>
            {
                Some(Situation::Replaying { node, writes, takes_us })
            }
            _ => None,
        })
    }

    /// Returns the node that was chosen as the master of a chain's shard.
    pub(super) fn chosen(&self, chain: &Chain) -> Option<MachineId> {
        let is_for_shard = |id: &MachineId| {
            let worker = running(self.world, *id).and_then(|process| process.holder());
            worker.is_none_or(|worker| worker.node(chain.shard).is_some_and(|node| node.role() == Role::Promoting))
        };
        with_role(self.world, &[Role::Promoting, Role::Elected]).into_iter().find(is_for_shard)
    }

    /// Returns the new master to which requests have just been routed, while the incident is still open.
    pub(super) fn resuming(&self) -> Option<Situation> {
        let is_recent = events_after(self.player, self.recently()).any(|record| {
            matches!(record.event, Event::Note { note: Note::BecameMaster { .. } | Note::Routed { .. }, .. })
        });
        let master = self.promoted_since(self.open_since()?).next();
        master.filter(|master| is_recent && running(self.world, *master).is_some()).map(Situation::Resuming)
    }

    /// Returns the master of a chain's shard, if it has taken over just now or in the incident that is open.
    pub(super) fn new_master(&self, chain: &Chain) -> Option<MachineId> {
        let since = self.open_since().unwrap_or(self.recently()).min(self.recently());
        self.promoted_since(since).find(|id| is_master(self.world, *id, chain.shard))
    }

    fn open_since(&self) -> Option<SimTime> {
        self.incident.filter(|incident| incident.ended.is_none()).map(|incident| incident.started)
    }

    fn recently(&self) -> SimTime {
        before(self.player, 2 * self.world.config().clients.timeout_us)
    }

    /// Returns the data nodes that have become master after a time, the latest first.
    fn promoted_since(&self, at: SimTime) -> impl Iterator<Item = MachineId> {
        let has_roles = self.world.config().shape().decider != Decider::Nobody;
        events_after(self.player, at).filter_map(move |record| match record.event {
            Event::Note { machine, note: Note::BecameMaster { .. }, .. } if has_roles => {
                self.world.config().layout.data_index(machine).map(|_| machine)
            }
            _ => None,
        })
    }
}

/// Returns the phase that a stage of a failover belongs to.
pub(super) fn phase_of(situation: &Situation) -> Option<WaitPhase> {
    Some(match situation {
        Situation::Campaign(_) => WaitPhase::Election,
        Situation::Fencing(_) => WaitPhase::Fencing,
        Situation::Replaying { .. } => WaitPhase::Replay,
        Situation::Promoting(_) | Situation::PromotingByHand(_) => WaitPhase::Promotion,
        Situation::Resuming(_) => WaitPhase::FirstWrite,
        _ => return None,
    })
}

/// Whether the change of master in progress was ordered: nothing has failed, and no master was suspected, since the one before it.
pub(super) fn is_ordered(player: &Player) -> bool {
    let recorder = player.metrics_recorder();
    // The shards of a cluster change their masters at about the same time.
    let recent = before(player, player.world().config().clients.timeout_us);
    let earlier = recorder.failovers().iter().rfind(|failover| failover.at < recent);
    !events_after(player, earlier.map_or(SimTime::ZERO, |failover| failover.at)).any(|record| match record.event {
        Event::Note { note, .. } => {
            matches!(
                note,
                Note::Suspected { .. } | Note::NoMaster { .. } | Note::Registry(registry::Note::Expired { .. })
            )
        }
        ref event => is_harm(event),
    })
}

/// Returns the master that is in failsafe mode, or the one that has left it while the manager is still down.
pub(super) fn failsafe(player: &Player) -> Option<Situation> {
    let world = player.world();
    if let Some((master, missing)) = in_failsafe_mode(world) {
        return (current_master(world) == Some(master)).then_some(Situation::Failsafe(master, missing));
    }
    Quorum::of(world).filter(|quorum| has_failsafe_mode(world) && quorum.is_lost() && lacks_master(world))?;
    let mut changes = player.key_events().iter().rev().filter_map(|record| match record.event {
        Event::Note {
            machine,
            note: note @ (Note::SteppedDown { .. } | Note::Failsafe { .. } | Note::BecameMaster { .. }),
            ..
        } if world.config().layout.data.contains(&machine) => Some((machine, note)),
        _ => None,
    });
    match (changes.next()?, changes.next()?) {
        (
            (node, Note::SteppedDown { why: StepDown::StandbyUnreachable | StepDown::LeaseLost, .. }),
            (_, Note::Failsafe { .. }),
        ) => Some(Situation::FailsafeEnded(node)),
        _ => None,
    }
}

/// Whether the node's promotion began with a command, so that there was no detection or election.
fn is_promoted_by_hand(player: &Player, node: MachineId) -> bool {
    let is_decision = |record: &&RecordedEvent| match record.event {
        Event::Note { machine, note: Note::Decided { .. }, .. } => machine == node,
        _ => false,
    };
    let is_command = |record: &RecordedEvent| match record.event {
        Event::Fault { fault: Fault::Command(machine, Command::Promote), .. } => machine == node,
        _ => false,
    };
    let decision = player.key_events().iter().rfind(is_decision);
    decision
        .is_some_and(|decision| player.key_events().iter().any(|record| record.at == decision.at && is_command(record)))
}
