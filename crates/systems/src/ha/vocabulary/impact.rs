//! Classifies the faults in a trace by the table of actions: whether they cause harm, and what ends them.

use std::mem::discriminant;

use ha_lab_sim::{Fault, MachineId, Scope};

use crate::ha::action::{ANY, Action, Kind, Menu, Row, Target, USUAL};
use crate::ha::kubernetes::{self, Release};
use crate::ha::message::Command;
use crate::ha::system::Ha;

/// The effect of a fault in the trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Impact {
    /// Something breaks.
    Harm,
    /// Something is restored.
    Repair,
    /// An operator command, or another harmless change.
    Order,
}

/// Looks up a fault's kind, and the fault that undoes it on the same machines.
fn look_up(fault: &Fault<Ha>) -> Option<(Kind, Option<Fault<Ha>>)> {
    // The table has no entries for these, whose machines are only known at run time.
    match *fault {
        Fault::CutBetween(first, second) => return Some((Kind::OneOff, Some(Fault::MendBetween(first, second)))),
        Fault::Command(on, Command::Kubernetes(kubernetes::Command::Rollout(release)))
            if release != Release::Working =>
        {
            return Some((Kind::OneOff, Some(Fault::Command(on, Command::Kubernetes(kubernetes::Command::Undo)))));
        }
        Fault::MendBetween(..)
        | Fault::Command(_, Command::ServiceStart | Command::Kubernetes(kubernetes::Command::Undo)) => {
            return Some((Kind::Repair, None));
        }
        _ => {}
    }
    let (m, n) = match fault.scope() {
        Scope::Machine(m) => (m, m),
        Scope::Way(m, n) => (m, n),
        Scope::Link(m, n) => (m.min(n), m.max(n)),
        Scope::Network => (ANY, ANY),
    };
    let mut actions =
        Action::listed(Menu::of(Target::Master)).into_iter().filter_map(|(_, amounts)| amounts.into_iter().next());
    actions.find_map(|mut action| {
        let Row { kind, undo, fault: listed, .. } = action.row(m, n);
        listed.filter(|listed| is_same_kind(listed, fault))?;
        Some((kind, undo.and_then(|mut undo| undo.row(m, n).fault)))
    })
}

/// Whether two faults differ only in their target and amount.
fn is_same_kind(first: &Fault<Ha>, second: &Fault<Ha>) -> bool {
    match (first, second) {
        (Fault::Command(_, Command::Kubernetes(first)), Fault::Command(_, Command::Kubernetes(second))) => {
            discriminant(first) == discriminant(second)
        }
        (Fault::Command(_, first), Fault::Command(_, second)) => discriminant(first) == discriminant(second),
        _ => discriminant(first) == discriminant(second),
    }
}

impl Impact {
    /// Classifies a fault in the trace.
    pub fn of(fault: &Fault<Ha>) -> Self {
        match (fault, look_up(fault)) {
            // Lower load is harmless, and a partition into one group separates nothing.
            (Fault::Command(_, Command::Load(permille)), _) if *permille < USUAL => Self::Order,
            (Fault::DropMessage { .. }, _) => Self::Harm,
            (Fault::Partition(0), _) | (_, Some((Kind::Repair, _))) => Self::Repair,
            (_, Some((Kind::Parameter, Some(normal)))) if normal.detail() == fault.detail() => Self::Repair,
            (_, Some((Kind::Parameter | Kind::OneOff, _))) => Self::Harm,
            (_, Some((Kind::Order, _)) | None) => Self::Order,
        }
    }
}

impl Action {
    /// Classifies an action as a fault, a repair or a command.
    pub fn impact(&self) -> Impact {
        match self.clone().row(ANY, ANY) {
            _ if matches!(self, Self::Rollout { release } if *release != Release::Working) => Impact::Harm,
            Row { kind: Kind::Order, .. } => Impact::Order,
            Row { fault, .. } => fault.map_or(Impact::Harm, |fault| Impact::of(&fault)),
        }
    }
}

/// Whether a fault is over as soon as it is injected, and leaves nothing to repair.
pub fn is_momentary(fault: &Fault<Ha>) -> bool {
    matches!(fault, Fault::DropMessage { .. } | Fault::Command(_, Command::FireTimer(_) | Command::LargeWrite(_)))
}

/// Returns what ends a fault on the same machines. Two faults with the same remedy count as one problem, and the later
/// replaces the earlier.
pub fn remedy(fault: &Fault<Ha>) -> Option<Fault<Ha>> {
    let (kind, undo) = look_up(fault)?;
    match (kind, undo) {
        (Kind::Repair, _) => Some(*fault),
        // Another jump doesn't repair a clock jump.
        (Kind::OneOff, Some(undo)) if is_same_kind(&undo, fault) => None,
        (_, undo) => undo,
    }
}

/// Returns the machine that a fault concerns: for example the new member, rather than the leader told to add it.
pub fn about(fault: &Fault<Ha>) -> Option<MachineId> {
    match *fault {
        Fault::Command(
            _,
            Command::AddMember(machine)
            | Command::RemoveMember(machine)
            | Command::Drain(machine)
            | Command::Ready(machine),
        ) => Some(machine),
        // A shard is not a machine, and load concerns all clients.
        Fault::Command(_, Command::AcceptLoss(_) | Command::Load(_) | Command::Own(_)) => None,
        Fault::Command(_, Command::Kubernetes(command)) => command.subject(),
        _ => fault.machine(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn adding_a_member_is_not_a_fault() {
        let [leader, new] = [0, 3].map(MachineId::from_index);
        let added = Fault::Command(leader, Command::AddMember(new));
        assert_eq!((Impact::of(&added), about(&added)), (Impact::Order, Some(new)));
        assert_eq!(Impact::of(&Fault::Command(leader, Command::AcceptLoss(1))), Impact::Order);
        assert_eq!(Impact::of(&Fault::Command(leader, Command::BadRelease)), Impact::Harm);
    }

    #[test]
    fn a_setting_at_its_normal_value_is_not_a_fault() {
        let [m, n] = [0, 3].map(MachineId::from_index);
        let load = |permille| Impact::of(&Fault::Command(m, Command::Load(permille)));
        assert_eq!(
            [Impact::of(&Fault::Slow(m, 1000)), Impact::of(&Fault::Slow(m, 300))],
            [Impact::Repair, Impact::Harm]
        );
        assert_eq!(
            [Impact::of(&Fault::Loss(n, m, 0)), Impact::of(&Fault::Loss(n, m, 1))],
            [Impact::Repair, Impact::Harm]
        );
        assert_eq!(
            [load(500), load(1000), load(2000)],
            [Impact::Order, Impact::Repair, Impact::Harm],
            "less load is not a fault"
        );
    }

    #[test]
    fn faults_with_the_same_remedy_are_alike() {
        let [m, n] = [0, 3].map(MachineId::from_index);
        let remedy_of = |command| remedy(&Fault::Command(m, command));
        assert_eq!(remedy(&Fault::Delay(n, m, 5, 1)), remedy(&Fault::Delay(m, n, 0, 0)));
        assert_eq!(remedy_of(Command::Gray { hang: true }), remedy_of(Command::BadRelease));
        assert_ne!(remedy(&Fault::Cut(m, n)), remedy(&Fault::Cut(n, m)));
        assert_eq!(remedy(&Fault::ClockJump(m, 5)), None, "a second jump does not repair a clock");
    }
}
