//! What the caption says at the playhead, and how far a failover has come.
//!
//! Both are read from the state of the machines and from the service's status, so they hold for any settings.

use ha_lab_engine::explain::{ActualState, Belief, Quorum, beliefs, troubles};
use ha_lab_engine::player::Player;
use ha_lab_sim::{Event, MachineId, SimTime, Status, World};
use ha_lab_systems::ha::inspect::{Role, current_master};
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::shape::{Decider, Masters};
use ha_lab_systems::ha::{Ha, Impact as FaultImpact, Node};
use ha_lab_text::caption::{Caption, Impact, Situation, Step};

use super::current_routes;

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

/// The latest period in which the service wasn't up.
#[derive(Clone, Copy)]
struct Period {
    started: SimTime,
    ended: Option<SimTime>,
}

impl Narration {
    /// Narrates the run at the playhead.
    pub fn of(player: &Player) -> Self {
        let (world, recorder) = (player.world(), player.metrics_recorder());
        let (impact, period) = service(player);
        let beliefs = beliefs(world);
        let (situation, current) = if let Some(split) = recorder.split_brain_now() {
            (Situation::SplitBrain(split.nodes), None)
        } else if let Some((situation, step)) = failover(player, &beliefs, period) {
            (situation, step)
        } else if let Some(belief) = beliefs.into_iter().next() {
            (Situation::Mistaken(belief), None)
        } else {
            (recovery(player, impact, period).unwrap_or_else(|| steady_state(world)), None)
        };
        let has_failed_over = matches!(situation, Situation::Recovered(_, Some(_)));
        let progress =
            (current.is_some() || has_failed_over).then(|| Progress { steps: steps(world, current), current });
        // Right after the master is lost, the status doesn't show it yet.
        let impact =
            if impact == Impact::Up && (current.is_some() || recorder.is_unsure()) { Impact::Unknown } else { impact };
        Self { caption: Caption::new(situation, impact, recorder.lost()), progress }
    }
}

fn service(player: &Player) -> (Impact, Option<Period>) {
    use ha_lab_systems::measure::Health;
    let recorder = player.metrics_recorder();
    let impact = if recorder.service(player.now()).writes == Health::Up { Impact::Up } else { Impact::Down };
    (impact, recorder.incidents().last().map(|it| Period { started: it.started, ended: it.ended }))
}

fn steps(world: &World<Ha>, current: Option<Step>) -> Vec<Step> {
    let fencing = &world.config().nodes.fencing;
    let fences = current == Some(Step::Fence)
        || world.config().ensemble().is_none() && (fencing.stonith.is_some() || fencing.lease.is_some());
    let all = [Step::Failure, Step::Detect, Step::Elect, Step::Fence, Step::Promote, Step::Redirect];
    all.into_iter().filter(|step| fences || *step != Step::Fence).collect()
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

/// Returns the failover in progress and its step, or why there can't be one.
fn failover(player: &Player, beliefs: &[Belief], period: Option<Period>) -> Option<(Situation, Option<Step>)> {
    let world = player.world();
    let (layout, shape) = (&world.config().layout, world.config().shape());
    if shape.masters == Masters::Nobody || !with_role(world, &[Role::Restoring]).is_empty() {
        return None;
    }
    if shape.decider == Decider::Nobody {
        return running(world, layout.data[0]).is_none().then(|| (Situation::NoStandby(layout.data[0]), None));
    }
    if let Some(&node) = with_role(world, &[Role::Promoting, Role::Elected]).first() {
        return Some((Situation::Promoting(node), Some(Step::Promote)));
    }
    if let Some(&node) = with_role(world, &[Role::Fencing]).first() {
        return Some((Situation::Fencing(node), Some(Step::Fence)));
    }
    let open = period.filter(|period| period.ended.is_none());
    if !lacks_master(world) {
        // A master that is running may be cut off, or may be new.
        return match promoted_since(player, open?.started) {
            Some((at, master)) => redirection(player, at, master),
            None => before_promotion(world, beliefs),
        };
    }
    let no_majority = Quorum::of(world).filter(|quorum| quorum.is_lost());
    let no_majority =
        no_majority.map(|Quorum { voters, up }| (Situation::NoMajority { up, voters }, Some(Step::Elect)));
    let is_all_down = layout.data.iter().all(|id| running(world, *id).is_none());
    let vacant = (!is_all_down).then_some((Situation::Vacant(shape.decider), Some(Step::Elect)));
    match before_promotion(world, beliefs) {
        undetected @ Some((_, Some(Step::Detect))) => undetected,
        campaign => no_majority.or(campaign).or(vacant),
    }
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
fn redirection(player: &Player, promoted_at: SimTime, master: MachineId) -> Option<(Situation, Option<Step>)> {
    let world = player.world();
    let is_routed = world.config().shards() > 1 || current_routes(world).iter().all(|(_, to)| *to == Some(master));
    let is_recent = player.now().since(promoted_at) <= 2 * world.config().clients.timeout_us;
    (!is_routed || is_recent).then_some((Situation::Redirecting(master), Some(Step::Redirect)))
}

/// Returns the last promotion of a data node since a time.
fn promoted_since(player: &Player, since: SimTime) -> Option<(SimTime, MachineId)> {
    let data = &player.world().config().layout.data;
    let recent = player.story().iter().rev().take_while(|record| record.at >= since && record.at > SimTime::ZERO);
    recent.into_iter().find_map(|record| match record.event {
        Event::Note { machine, note: Note::BecameMaster { .. }, .. } if data.contains(&machine) => {
            Some((record.at, machine))
        }
        _ => None,
    })
}

/// Returns the outcome of the last incident, until the next fault.
fn recovery(player: &Player, impact: Impact, period: Option<Period>) -> Option<Situation> {
    let (started, ended) =
        period.filter(|_| impact == Impact::Up).and_then(|period| Some((period.started, period.ended?)))?;
    let mut later = player.story().iter().rev().take_while(|record| record.at > ended);
    if later.any(
        |record| matches!(&record.event, Event::Fault { fault, .. } if FaultImpact::of(fault) == FaultImpact::Harm),
    ) {
        return None;
    }
    let failovers = player.metrics_recorder().failovers();
    let successor = failovers.last().filter(|failover| failover.at >= started).map(|failover| failover.to);
    Some(Situation::Recovered(ended.since(started), successor))
}

fn steady_state(world: &World<Ha>) -> Situation {
    if let Some(trouble) = troubles(world).into_iter().next() {
        return Situation::Trouble(trouble);
    }
    match current_master(world).filter(|_| world.config().shape().masters == Masters::One) {
        Some(master) => {
            let others = with_role(world, &[Role::Standby, Role::Follower]);
            let voters = ha_lab_engine::explain::configuration(world).filter(|_| !world.config().shape().is_managed());
            let is_member = |id: &MachineId| voters.as_ref().is_none_or(|voters| voters.contains(id));
            Situation::Healthy(master, others.into_iter().filter(is_member).collect())
        }
        None => Situation::Running,
    }
}
