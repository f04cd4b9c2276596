//! An independent check of beliefs, which reads process state without this module's helpers.

use ha_lab_sim::{MachineId, Status, World};
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::{Ha, Node};

use crate::explain::{ActualState, Belief, StopReason};

/// Returns the machine that a process believes to be its master or leader.
fn master_of(process: &Node) -> Option<MachineId> {
    let of_node = process.data().and_then(|node| node.voter().master);
    of_node.or_else(|| process.member()?.leader()).or_else(|| Some(process.sentinel()?.master()))
}

pub fn leads(process: &Node) -> bool {
    process.leads().is_some() || process.data_nodes().any(|node| node.as_master().is_some())
}

fn check_state(
    world: &World<Ha>,
    observers: &[MachineId],
    subject: MachineId,
    state: ActualState,
) -> Result<(), String> {
    let machine = world.machine(subject);
    let status = machine.status();
    let is_cut = |observer: MachineId| {
        let passes = |from: MachineId, to: MachineId| from == to || world.network().passes(from, to);
        !passes(observer, subject) || !passes(subject, observer)
    };
    let holds = match state {
        ActualState::Gone(StopReason::Down) => matches!(status, Status::Down | Status::Crashed),
        ActualState::Gone(StopReason::Frozen) => status == Status::Frozen,
        ActualState::Gone(StopReason::Starting) => matches!(status, Status::Starting | Status::Booting),
        ActualState::CutOff => status == Status::Up && observers.iter().all(|observer| is_cut(*observer)),
        ActualState::Queued => {
            status == Status::Up
                && machine.process().and_then(Node::holder).is_some_and(|it| it.owns().next().is_none())
        }
        // It is correct to follow a member that has just been elected.
        ActualState::NotMaster => {
            status == Status::Up
                && !machine.process().is_some_and(|process| leads(process) || process.role() == Role::Elected)
        }
    };
    if holds { Ok(()) } else { Err(format!("{subject:?} is {status:?}")) }
}

/// Checks that a reported belief matches the processes' actual state.
pub fn check(world: &World<Ha>, belief: &Belief) -> Result<(), String> {
    let process = |id: MachineId| world.machine(id).process();
    match belief {
        Belief::Follow { who: believer, about: subject, reality: state, .. } => {
            if let Some(other) = believer.iter().find(|id| process(**id).and_then(master_of) != Some(*subject)) {
                return Err(format!("{other:?} follows another machine"));
            }
            check_state(world, believer, *subject, *state)
        }
        Belief::Rule { who: believer, over: replaced_by, hears: quorum, .. } => {
            if !process(*believer).is_some_and(leads) {
                return Err("the machine is not a master".into());
            }
            match replaced_by {
                Some((successor, _)) if process(*successor).is_some_and(leads) => Ok(()),
                Some((successor, _)) => Err(format!("{successor:?} does not lead")),
                None if quorum.is_some_and(|(reachable, needed)| reachable < needed) => Ok(()),
                None => Err("the master has a quorum and no successor".into()),
            }
        }
        Belief::Ask { who: believer, about: subject, reality: state } => {
            let tiers = &world.config().layout.service;
            let calls_apps =
                !tiers.apps.is_empty() && tiers.load_balancers.is_empty() && world.config().ingress.is_none();
            let sends_to_target = |id: MachineId| match process(id) {
                // With nothing in front of the app servers, a client calls each in turn.
                Some(it) if it.client().is_some() && calls_apps => tiers.apps.contains(subject),
                Some(it) => it.balancer().is_some() || (0..8).any(|shard| it.write_target(shard) == Some(*subject)),
                None => false,
            };
            if let Some(other) = believer.iter().find(|id| !sends_to_target(**id)) {
                return Err(format!("{other:?} sends requests to another machine"));
            }
            check_state(world, believer, *subject, *state)
        }
        Belief::Miss { who: believer, about: subject, .. } => {
            let watches_another = |id: &&MachineId| {
                process(**id).and_then(Node::sentinel).is_some_and(|it| it.memory().master != *subject)
            };
            if let Some(other) = believer.iter().find(watches_another) {
                return Err(format!("{other:?} suspects another machine"));
            }
            let machine = world.machine(*subject);
            let is_up = machine.status() == Status::Up;
            if is_up { Ok(()) } else { Err(format!("the suspected master is {:?}", machine.status())) }
        }
        Belief::Lease { worker, reality: state, .. } => {
            let is_up = |id: &MachineId| world.machine(*id).status() == Status::Up;
            let members: Vec<MachineId> = world.config().members().iter().copied().filter(is_up).collect();
            check_state(world, &members, *worker, *state)
        }
        Belief::Healthy { who: believer, .. } => {
            if process(*believer).is_some_and(Node::is_gray) {
                Ok(())
            } else {
                Err("the machine has no gray failure".into())
            }
        }
    }
}
