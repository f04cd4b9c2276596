//! What the caption says at the playhead, and how far a failover has come.
//!
//! Both are read from the state of the machines and from the service's status, so they hold for any settings.

mod service;

use ha_lab_engine::explain::{ActualState, Belief, Quorum, Trouble, beliefs, can_communicate, configuration, troubles};
use ha_lab_engine::player::{Player, RecordedEvent};
use ha_lab_sim::{Event, Fault, MachineId, Micros, SimTime, Status, World};
use ha_lab_systems::ha::cluster::registry;
use ha_lab_systems::ha::inspect::{Role, current_master};
use ha_lab_systems::ha::message::Command;
use ha_lab_systems::ha::note::{Note, StepDown};
use ha_lab_systems::ha::shape::{Decider, Masters};
use ha_lab_systems::ha::{Ha, Impact as FaultImpact, Node};
use ha_lab_systems::measure::{Degradation, Level, ServiceIncident, ServiceStatus};
use ha_lab_text::caption::{Caption, Impact, Situation, Step};

use super::incident::{failing_us, main_incident};
use super::lease::Lease;
use super::nodes;
use super::quorum::lacks_majority;

/// The caption and the failover's progress.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Narration {
    /// The caption.
    pub caption: Caption,
    /// The failover that is in progress, or that ended the last incident.
    pub progress: Option<Progress>,
}

/// How far a failover has come.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Progress {
    /// The steps of a failover in this system.
    pub steps: Vec<Step>,
    /// The step in progress, or `None` if the failover is complete.
    pub current: Option<Step>,
}

impl Narration {
    /// Says only which nodes are down, or else which is the master. The page's first load has no room for more.
    pub fn outline(player: &Player) -> Self {
        let world = player.world();
        let (down, up): (Vec<_>, Vec<_>) =
            world.config().layout.data.iter().partition(|id| !world.machine(**id).status().has_process());
        let situation = match current_master(world) {
            _ if !down.is_empty() => Situation::Trouble(Trouble::Down(down)),
            Some(master) => Situation::Healthy(master, up.into_iter().filter(|id| *id != master).collect()),
            None => Situation::Running,
        };
        Self { caption: Caption::new(situation, Impact::Unknown, 0), progress: None }
    }

    /// Narrates the run at the playhead.
    #[inline(never)]
    pub fn of(player: &Player) -> Self {
        let (world, recorder) = (player.world(), player.metrics_recorder());
        let (impact, incident) = (impact(recorder.status(player.now())), main_incident(player));
        let beliefs = beliefs(world);
        let (situation, current) = if let Some(split) = recorder.split_brain_now() {
            (Situation::SplitBrain(split.nodes), None)
        } else if let Some(situation) = failsafe(player) {
            (situation, None)
        } else if let Some((situation, step)) = failover(player, &beliefs, incident) {
            (situation, step)
        } else if let Some(belief) = beliefs.into_iter().next() {
            (Situation::Mistaken(belief), None)
        } else {
            (incident.and_then(|incident| recovery(player, incident)).unwrap_or_else(|| steady_state(world)), None)
        };
        let (situation, also) = service::refine(player, situation, incident);
        let has_failed_over = matches!(situation, Situation::Recovered(_, Some(_)));
        let progress =
            (current.is_some() || has_failed_over).then(|| Progress { steps: steps(player, current), current });
        // Requests that a fault has broken may not have timed out yet.
        let is_early = current.is_some() || harmed_since(player, before(player, world.config().clients.timeout_us));
        let impact = if impact == Impact::Up && is_early && !has_failed_over { Impact::Unknown } else { impact };
        let mut caption = Caption::new(situation, impact, recorder.lost());
        caption.also = also;
        caption.has_earlier_loss = incident.is_some_and(|incident| {
            recorder.failovers().iter().any(|failover| failover.at < incident.started && failover.lost > 0)
        });
        Self { caption, progress }
    }
}

fn impact(status: Option<ServiceStatus>) -> Impact {
    let Some(status) = status else { return Impact::Unknown };
    match (status.level, status.degradation) {
        (Level::Up, _) => Impact::Up,
        (Level::Degraded, Some(Degradation::ReadsOnly)) => Impact::ReadsOnly,
        (Level::Degraded, _) => Impact::Degraded,
        (Level::Down, _) => Impact::Down,
    }
}

/// Returns the time this long before the playhead.
fn before(player: &Player, us: Micros) -> SimTime {
    SimTime::from_us(player.now().us().saturating_sub(us))
}

/// Returns the key events after a time, newest first.
fn events_after(player: &Player, at: SimTime) -> impl Iterator<Item = &RecordedEvent> {
    player.story().iter().rev().take_while(move |record| record.at > at)
}

fn is_harm(event: &Event<Ha>) -> bool {
    matches!(event, Event::Fault { fault, .. } if FaultImpact::of(fault) == FaultImpact::Harm)
}

fn harmed_since(player: &Player, at: SimTime) -> bool {
    events_after(player, at).any(|record| is_harm(&record.event))
}

fn steps(player: &Player, current: Option<Step>) -> Vec<Step> {
    let config = player.world().config();
    let fencing = &config.nodes.fencing;
    let mut steps = vec![Step::Failure, Step::Detect, Step::Elect, Step::Promote, Step::Redirect];
    if current != Some(Step::Detect) && is_planned(player, current) {
        steps.splice(..2, [Step::Handover]);
    } else if config.ensemble().is_none() && (fencing.stonith.is_some() || fencing.lease.is_some()) {
        steps.insert(3, Step::Fence);
    }
    if current == Some(Step::Fence) && !steps.contains(&Step::Fence) {
        steps.insert(steps.len() - 2, Step::Fence);
    }
    steps
}

/// Whether the change of master was ordered: nothing has failed, and no master was suspected, since the change before it.
#[inline(never)]
fn is_planned(player: &Player, current: Option<Step>) -> bool {
    let recorder = player.metrics_recorder();
    if current.is_none_or(|step| step == Step::Redirect) {
        return recorder.failovers().last().is_some_and(|failover| failover.planned);
    }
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

/// Returns the data nodes that are running and have one of these roles, for any shard.
fn with_role(world: &World<Ha>, roles: &[Role]) -> Vec<MachineId> {
    let has_role = |process: &Node| {
        roles.contains(&process.role()) || process.data_nodes().any(|node| roles.contains(&node.role()))
    };
    let data = world.config().layout.data.iter().copied();
    data.filter(|id| running(world, *id).is_some_and(has_role)).collect()
}

fn running(world: &World<Ha>, id: MachineId) -> Option<&Node> {
    Some(world.machine(id)).filter(|machine| machine.status() == Status::Up)?.process()
}

/// Whether a shard has no running master.
fn lacks_master(world: &World<Ha>) -> bool {
    let is_master = |process: &Node, shard| match process.holder() {
        Some(worker) => worker.node(shard).is_some_and(|node| node.as_master().is_some()),
        None => process.masters().is_some(),
    };
    let data = &world.config().layout.data;
    (0..world.config().shards())
        .any(|shard| !data.iter().any(|id| running(world, *id).is_some_and(|process| is_master(process, shard))))
}

/// Returns the master that is in failsafe mode, or the one that has left it while the manager is still down.
fn failsafe(player: &Player) -> Option<Situation> {
    let world = player.world();
    world.config().cluster().filter(|cluster| cluster.workers.claim.failsafe && world.config().shards() == 1)?;
    if let Some(master) = nodes(player).iter().find(|node| Lease::of(world, node) == Some(Lease::Failsafe)) {
        let master = master.machine;
        let is_missing =
            |id: &MachineId| *id != master && (running(world, *id).is_none() || !can_communicate(world, master, *id));
        let missing: Vec<_> = world.config().layout.data.iter().copied().filter(is_missing).collect();
        return (current_master(world) == Some(master)).then_some(Situation::Failsafe(master, missing));
    }
    Quorum::of(world).filter(|quorum| quorum.is_lost() && lacks_master(world))?;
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

/// Returns the failover in progress and its step, or why there can't be one.
fn failover(
    player: &Player,
    beliefs: &[Belief],
    incident: Option<ServiceIncident>,
) -> Option<(Situation, Option<Step>)> {
    let world = player.world();
    let (layout, shape) = (&world.config().layout, world.config().shape());
    if shape.masters == Masters::Nobody || !with_role(world, &[Role::Restoring]).is_empty() {
        return None;
    }
    if shape.decider == Decider::Nobody {
        return running(world, layout.data[0]).is_none().then(|| (Situation::NoStandby(layout.data[0]), None));
    }
    if let Some(&node) = with_role(world, &[Role::Promoting, Role::Elected]).first() {
        let by_hand = is_promoted_by_hand(player, node).then_some((Situation::PromotingByHand(node), None));
        return by_hand.or(Some((Situation::Promoting(node), Some(Step::Promote))));
    }
    if let Some(&node) = with_role(world, &[Role::Fencing]).first() {
        return Some((Situation::Fencing(node), Some(Step::Fence)));
    }
    let open = incident.filter(|incident| incident.ended.is_none());
    let has_master = !lacks_master(world);
    // A master that is running may be cut off, or may be new.
    if has_master && let Some(master) = new_master(player, open?.started) {
        return redirection(player, master);
    }
    let no_majority = match Quorum::of(world) {
        Some(quorum @ Quorum { voters, up }) if quorum.is_lost() => {
            (!has_master).then_some(Situation::NoMajority { up, voters })
        }
        _ => lacks_majority(world).then_some(Situation::NoSideHasMajority),
    };
    let no_majority = no_majority.map(|situation| (situation, Some(Step::Elect)));
    let is_all_down = layout.data.iter().all(|id| running(world, *id).is_none());
    let vacant = (!has_master && !is_all_down).then_some((Situation::Vacant(shape.decider), Some(Step::Elect)));
    match before_promotion(world, beliefs) {
        undetected @ Some((_, Some(Step::Detect))) => undetected,
        campaign => no_majority.or(campaign).or(vacant),
    }
}

/// Whether the node's promotion began with a command, so that there was no detection or election.
#[inline(never)]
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

/// Returns the election, or the machines that haven't noticed the master's failure yet.
fn before_promotion(world: &World<Ha>, beliefs: &[Belief]) -> Option<(Situation, Option<Step>)> {
    let data = &world.config().layout.data;
    let is_undetected = |belief: &&Belief| match belief {
        Belief::Follow { whom, reality, .. } => data.contains(whom) && *reality != ActualState::NotMaster,
        Belief::Claim { manager, .. } => manager.is_some(),
        _ => false,
    };
    let candidates = with_role(world, &[Role::Candidate, Role::PreCandidate, Role::Looking]);
    if candidates.is_empty() {
        beliefs.iter().find(is_undetected).map(|belief| (Situation::Mistaken(belief.clone()), Some(Step::Detect)))
    } else {
        Some((Situation::Campaign(candidates), Some(Step::Elect)))
    }
}

/// Returns the step after a promotion, while requests are on their way to the new master or go elsewhere.
fn redirection(player: &Player, master: MachineId) -> Option<(Situation, Option<Step>)> {
    let world = player.world();
    let is_reached =
        |(from, to): &(MachineId, Option<MachineId>)| *to == Some(master) && can_communicate(world, *from, master);
    let is_routed = world.config().shards() > 1 || service::routes_to_master(world).iter().all(is_reached);
    let is_recent = events_after(player, before(player, 2 * world.config().clients.timeout_us)).any(|record| {
        matches!(record.event, Event::Note { note: Note::BecameMaster { .. } | Note::Routed { .. }, .. })
    });
    let situation = if is_routed { Situation::Resuming(master) } else { Situation::Redirecting(master) };
    (!is_routed || is_recent).then_some((situation, Some(Step::Redirect)))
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
        let senders = service::routes_to_master(world);
        lacks_majority(world) || !data.iter().all(reaches) || !senders.iter().all(|(sender, _)| reaches(sender))
    };
    (!harmed_since(player, promoted_at) || !is_cut_off()).then_some(master)
}

/// Returns the outcome of the last incident, until the next fault or switchover.
fn recovery(player: &Player, incident: ServiceIncident) -> Option<Situation> {
    let ended = incident.ended.filter(|ended| !harmed_since(player, *ended))?;
    let failover = player.metrics_recorder().failovers().last().filter(|failover| failover.at >= incident.started);
    // A later switchover has nothing to do with the incident's duration, and neither has a failover that no request waited for.
    let waited_until = ended.after(player.world().config().clients.timeout_us);
    let is_over = failover.is_some_and(|failover| failover.at > if failover.planned { ended } else { waited_until });
    (!is_over).then(|| Situation::Recovered(failing_us(&incident), failover.map(|failover| failover.to)))
}

fn steady_state(world: &World<Ha>) -> Situation {
    if let Some(trouble) = troubles(world).into_iter().next() {
        return Situation::Trouble(trouble);
    }
    match current_master(world).filter(|_| world.config().shape().masters == Masters::One) {
        Some(master) => {
            let others = with_role(world, &[Role::Standby, Role::Follower]);
            let voters = configuration(world).filter(|_| !world.config().shape().is_managed());
            let is_member = |id: &MachineId| voters.as_ref().is_none_or(|voters| voters.contains(id));
            Situation::Healthy(master, others.into_iter().filter(is_member).collect())
        }
        None => Situation::Running,
    }
}
