//! What a scheduled or manual action hit. The run doesn't keep this, so that its checkpoints stay small.

use ha_lab_sim::{Fault, MachineId, Origin, Scope, SimTime, Sink};
use ha_lab_systems::ha::Ha;

use super::super::action::{ANY, TargetsMut};
use super::{Action, Run, Target};

/// An action that was applied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AppliedAction {
    /// When it was applied.
    pub at: SimTime,
    /// Whether it was scheduled or manual.
    pub origin: Origin,
    /// The action as it was written.
    pub action: Action,
    /// The action with a machine for each role. A partition lists all machines.
    pub resolved: Action,
    /// The machines that it names, or else those that it acts on. For a partition, those outside the first group.
    pub machines: Vec<MachineId>,
}

impl Run {
    /// Like [`Self::run_until`], but also lists the scheduled actions that are applied.
    pub fn run_and_list(&mut self, until: SimTime, sink: &mut impl Sink<Ha>, applied: &mut Vec<AppliedAction>) {
        while let Some(at) = self.plan.next_at().filter(|at| *at <= until) {
            self.run_world_until(at, sink);
            // On a tie, scheduled actions come first.
            let due = self.schedule().upcoming().first().filter(|entry| entry.at == at && !entry.is_cancelled);
            applied.extend(due.and_then(|entry| self.would_hit(Origin::Schedule, &entry.action)));
            self.next_planned(sink);
        }
        self.run_until(until, sink);
    }

    /// Returns what an action would hit now, or `None` if it can't be applied.
    pub fn would_hit(&self, origin: Origin, action: &Action) -> Option<AppliedAction> {
        let faults = self.faults_that_change(origin, action).ok()?;
        let mut resolved = action.clone();
        self.resolve_roles(&mut resolved).ok()?;
        let all = || (0..self.layout().machines()).map(MachineId::from_index);
        let candidates: Vec<MachineId> = match (resolved.row(ANY, ANY).targets, &faults[..]) {
            (TargetsMut::Groups(groups), [partition]) => {
                let first = self.resolve(*groups.first()?.first()?).ok()?;
                let others =
                    all().filter(|machine| !partition.separates(first, *machine) && !self.layout().is_pod(*machine));
                groups[0] = others.map(|machine| Target::of(self.layout(), machine)).collect();
                all().filter(|machine| partition.separates(first, *machine)).collect()
            }
            (TargetsMut::ZoneLink(first, second), _) => [self.zone(first).ok()?, self.zone(second).ok()?].concat(),
            (targets, _) => match &targets.targets()[..] {
                [] => faults.iter().flat_map(machines_of).collect(),
                targets => targets.iter().filter_map(|target| self.resolve(**target).ok()).collect(),
            },
        };
        let mut machines = Vec::new();
        for machine in candidates {
            machines.extend(Some(machine).filter(|machine| !machines.contains(machine)));
        }
        Some(AppliedAction { at: self.now(), origin, action: action.clone(), resolved, machines })
    }
}

fn machines_of(fault: &Fault<Ha>) -> Vec<MachineId> {
    match fault.scope() {
        Scope::Machine(on) => vec![on],
        Scope::Way(first, second) | Scope::Link(first, second) => vec![first, second],
        Scope::Network => Vec::new(),
    }
}
