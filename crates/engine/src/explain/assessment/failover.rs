//! Finds how far the data system's failover has come.

use ha_lab_sim::{Event, Fault, MachineId, SimTime, World};
use ha_lab_systems::ha::inspect::{Role, current_master};
use ha_lab_systems::ha::manager::registry;
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::note::{Note, StepDown};
use ha_lab_systems::ha::product::Hold;
use ha_lab_systems::ha::shape::Decider;
use ha_lab_systems::ha::{Ha, NodeKind, sentinel};
use ha_lab_systems::measure::ServiceIncident;

use super::Situation;
use crate::explain::blocker::{lacks_master, with_role};
use crate::explain::history::{before, events_after, harmed_since, is_harm};
use crate::explain::manager::{has_failsafe_mode, in_failsafe_mode};
use crate::explain::obstacle::all_held;
use crate::explain::quorum::{lacks_majority, running};
use crate::explain::{ActualState, Belief, Quorum, can_communicate};
use crate::player::{Player, RecordedEvent};

/// Returns the stage of the failover that is in progress.
pub(super) fn progress(player: &Player, beliefs: &[Belief], incident: Option<ServiceIncident>) -> Option<Situation> {
    let world = player.world();
    let (data, shape) = (&world.config().layout.data, world.config().shape());
    if shape.decider == Decider::Nobody || !with_role(world, &[Role::Restoring]).is_empty() {
        return None;
    }
    if let Some(&node) = with_role(world, &[Role::Promoting, Role::Elected]).first() {
        let is_by_hand = is_promoted_by_hand(player, node);
        return Some(if is_by_hand { Situation::PromotingByHand(node) } else { Situation::Promoting(node) });
    }
    if let Some(&node) = with_role(world, &[Role::Fencing]).first() {
        return Some(Situation::Fencing(node));
    }
    let open = incident.filter(|incident| incident.ended.is_none());
    let has_master = !lacks_master(world);
    // A master that is running may be cut off, or may be new.
    if has_master && let Some(master) = new_master(player, open?.started) {
        return redirection(player, master);
    }
    let candidates = with_role(world, &[Role::Candidate, Role::PreCandidate, Role::Looking]);
    if !candidates.is_empty() {
        return Some(Situation::Campaign(candidates));
    }
    let is_undetected = |belief: &&Belief| match belief {
        Belief::Follow { whom, reality, .. } => data.contains(whom) && *reality != ActualState::NotMaster,
        Belief::Claim { manager, .. } => manager.is_some(),
        _ => false,
    };
    let is_vacant = !has_master && data.iter().any(|id| running(world, *id).is_some());
    let undetected = beliefs.iter().find(is_undetected).cloned().map(Situation::Mistaken);
    let vacant =
        if world.config().agent().is_some() { Situation::LeaderRace } else { Situation::Vacant(shape.decider) };
    let held = all_held(world)
        .or_else(|| unfit_replica(player, open?.started))
        .filter(|_| is_vacant)
        .map(|(node, hold)| Situation::Held(node, hold));
    held.or(undetected).or(is_vacant.then_some(vacant))
}

/// Returns a replica that is running, if the Sentinels have found none to promote since `since`.
fn unfit_replica(player: &Player, since: SimTime) -> Option<(MachineId, Hold)> {
    let aborted = Note::Sentinel(sentinel::Note::Aborted { why: sentinel::Abort::NoGoodReplica });
    events_after(player, since).find(|record| matches!(record.event, Event::Note { note, .. } if note == aborted))?;
    let world = player.world();
    let replica = world.config().layout.data.iter().find(|id| running(world, **id).is_some())?;
    Some((*replica, Hold::NoGoodReplica))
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
    let mut changes = player.story().iter().rev().filter_map(|record| match record.event {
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
    let decision = player.story().iter().rfind(is_decision);
    decision.is_some_and(|decision| player.story().iter().any(|record| record.at == decision.at && is_command(record)))
}

/// Returns the stage after a promotion, while requests are on their way to the new master or go elsewhere.
fn redirection(player: &Player, master: MachineId) -> Option<Situation> {
    let world = player.world();
    let is_reached =
        |(from, to): &(MachineId, Option<MachineId>)| *to == Some(master) && can_communicate(world, *from, master);
    let is_routed = world.config().shards() > 1 || routes_to_master(world).iter().all(is_reached);
    let is_recent = events_after(player, before(player, 2 * world.config().clients.timeout_us)).any(|record| {
        matches!(record.event, Event::Note { note: Note::BecameMaster { .. } | Note::Routed { .. }, .. })
    });
    let situation = if is_routed { Situation::Resuming(master) } else { Situation::Redirecting(master) };
    (!is_routed || is_recent).then_some(situation)
}

/// Returns the data node that was promoted last, after a time, unless a later fault has cut it off. The failover is then over, and
/// the next one may have begun.
fn new_master(player: &Player, at: SimTime) -> Option<MachineId> {
    let world = player.world();
    let data = &world.config().layout.data;
    let (promoted_at, master) = events_after(player, at).find_map(|record| match record.event {
        Event::Note { machine, note: Note::BecameMaster { .. }, .. } if data.contains(&machine) => {
            Some((record.at, machine))
        }
        _ => None,
    })?;
    let is_cut_off = || {
        let reaches = |id: &MachineId| running(world, *id).is_none() || can_communicate(world, *id, master);
        let senders = routes_to_master(world);
        lacks_majority(world) || !data.iter().all(reaches) || !senders.iter().all(|(sender, _)| reaches(sender))
    };
    (!harmed_since(player, promoted_at) || !is_cut_off()).then_some(master)
}

/// Returns the machines that have to find a new master, each with the node that it sends writes to.
fn routes_to_master(world: &World<Ha>) -> Vec<(MachineId, Option<MachineId>)> {
    let layout = &world.config().layout;
    let route = |id: MachineId| match &running(world, id)?.kind {
        NodeKind::Proxy(proxy) => Some((id, proxy.target())),
        NodeKind::Gateway(gateway) => Some((id, gateway.route(0))),
        NodeKind::App(app) => Some((id, app.next_hop())),
        NodeKind::Client(client) => Some((id, client.route())),
        _ => None,
    };
    let senders =
        if layout.fronts().is_empty() { layout.database_callers().collect() } else { layout.fronts().to_vec() };
    senders.into_iter().filter_map(route).collect()
}
