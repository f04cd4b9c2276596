//! An independent check of beliefs, which reads process state without this module's helpers.

use ha_lab_sim::{MachineId, Status, World};
use ha_lab_systems::ha::inspect::Role;
use ha_lab_systems::ha::{Ha, Node, NodeKind};

use crate::explain::{ActualState, Belief, StopReason};

/// Returns the machine that a process believes to be its master or leader.
fn master_of(process: &Node) -> Option<MachineId> {
    match &process.kind {
        NodeKind::Data(node) => node.voter().master,
        NodeKind::Member(member) => member.leader(),
        NodeKind::Sentinel(sentinel) => Some(sentinel.master()),
        _ => None,
    }
}

pub fn leads(process: &Node) -> bool {
    process.leads().is_some() || process.data_nodes().any(|node| node.as_master().is_some())
}

fn check_state(world: &World<Ha>, who: &[MachineId], whom: MachineId, state: ActualState) -> Result<(), String> {
    let machine = world.machine(whom);
    let status = machine.status();
    let is_cut = |one: MachineId| {
        let passes = |from: MachineId, to: MachineId| from == to || world.network().passes(from, to);
        !passes(one, whom) || !passes(whom, one)
    };
    let holds = match state {
        ActualState::Gone(StopReason::Down) => matches!(status, Status::Down | Status::Crashed),
        ActualState::Gone(StopReason::Frozen) => status == Status::Frozen,
        ActualState::Gone(StopReason::Starting) => matches!(status, Status::Starting | Status::Booting),
        ActualState::CutOff => status == Status::Up && who.iter().all(|one| is_cut(*one)),
        // It is correct to follow a member that has just been elected.
        ActualState::NotMaster => {
            status == Status::Up && !machine.process().is_some_and(|it| leads(it) || it.role() == Role::Elected)
        }
    };
    if holds { Ok(()) } else { Err(format!("{whom:?} is {status:?}")) }
}

/// Checks that a reported belief matches the processes' actual state.
pub fn check(world: &World<Ha>, belief: &Belief) -> Result<(), String> {
    let process = |id: MachineId| world.machine(id).process();
    match belief {
        Belief::Follow { who, whom, reality: state, .. } => {
            if let Some(other) = who.iter().find(|id| process(**id).and_then(master_of) != Some(*whom)) {
                return Err(format!("{other:?} follows somebody else"));
            }
            check_state(world, who, *whom, *state)
        }
        Belief::Rule { who, over, hears, .. } => {
            if !process(*who).is_some_and(leads) {
                return Err("it does not lead".into());
            }
            match over {
                Some((by, _)) if process(*by).is_some_and(leads) => Ok(()),
                Some((by, _)) => Err(format!("{by:?} does not lead")),
                None if hears.is_some_and(|(heard, needed)| heard < needed) => Ok(()),
                None => Err("it has every reason to".into()),
            }
        }
        Belief::Ask { who, whom, reality: state } => {
            let asks = |id: MachineId| match process(id).map(|process| &process.kind) {
                Some(NodeKind::Client(client)) => client.next_hop() == Some(*whom),
                Some(NodeKind::Proxy(proxy)) => proxy.target() == Some(*whom),
                Some(NodeKind::Gateway(gateway)) => (0..8).any(|shard| gateway.route(shard) == Some(*whom)),
                Some(NodeKind::Balancer(_)) => true,
                _ => false,
            };
            if let Some(other) = who.iter().find(|id| !asks(**id)) {
                return Err(format!("{other:?} asks somebody else"));
            }
            check_state(world, who, *whom, *state)
        }
        Belief::Miss { who, whom, .. } => {
            let watches_another = |id: &&MachineId| match process(**id).map(|process| &process.kind) {
                Some(NodeKind::Sentinel(sentinel)) => sentinel.memory().master != *whom,
                _ => false,
            };
            if let Some(other) = who.iter().find(watches_another) {
                return Err(format!("{other:?} misses somebody else"));
            }
            let machine = world.machine(*whom);
            let lives = machine.status() == Status::Up;
            if lives { Ok(()) } else { Err(format!("it is {:?}", machine.status())) }
        }
        Belief::Claim { worker, reality: state, .. } => {
            let runs = |id: &MachineId| world.machine(*id).status() == Status::Up;
            let members: Vec<MachineId> = world.config().members().iter().copied().filter(runs).collect();
            check_state(world, &members, *worker, *state)
        }
        Belief::Healthy { who, .. } => {
            if process(*who).is_some_and(Node::is_gray) {
                Ok(())
            } else {
                Err("it is well".into())
            }
        }
    }
}
