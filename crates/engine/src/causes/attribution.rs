//! Tells which action is behind the end of a chain of waits.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::wait::Rule;

use super::{Causes, Script};
use crate::explain::chain::{Defect, End};
use crate::explain::defects;
use crate::player::Player;
use crate::scenario::{Action, AppliedAction, Target};

/// What has brought an end about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    /// The cause with this index in the [`Script`].
    Cause(usize),
    /// An action that isn't a cause.
    Bystander,
    /// The system itself, or a random fault.
    NoAction,
}

impl Script {
    /// Returns the faults that the causes have left at the playhead of `state`, each with the index of its cause.
    pub fn faults_of(&self, causes: &Causes, state: &Player) -> Vec<(usize, End)> {
        let all = defects(state.world());
        let ends =
            all.iter().flat_map(|(defect, machines)| machines.iter().map(|machine| End::Fault(*machine, *defect)));
        ends.filter_map(|end| {
            if let Source::Cause(index) = self.source(end, causes, state) { Some((index, end)) } else { None }
        })
        .collect()
    }

    /// Returns the source of an end that a chain has at the playhead of `state`.
    pub fn source(&self, end: End, causes: &Causes, state: &Player) -> Source {
        let among = |matches: &dyn Fn(&AppliedAction) -> bool| {
            let is_behind = |index: &usize| self.is_in_effect(*index, state.now()) && matches(&self.actions[*index]);
            let cause = causes.needed.iter().map(|cause| cause.index).find(is_behind);
            cause.map(Source::Cause).or_else(|| self.changes().find(is_behind).map(|_| Source::Bystander))
        };
        // A process can also exit because of another fault of its machine, such as a full disk.
        let indirect = || match end {
            End::Fault(machine, Defect::Down) => among(&|applied| applied.machines == [machine]),
            _ => None,
        };
        among(&|applied| produces(applied, end, state)).or_else(indirect).unwrap_or(Source::NoAction)
    }
}

fn produces(applied: &AppliedAction, end: End, state: &Player) -> bool {
    let (action, hits) = (&applied.resolved, end.machines().iter().all(|machine| applied.machines.contains(machine)));
    match (end, action) {
        (End::Fault(one, Defect::Cut(other)), Action::Partition { groups }) => {
            let side = |id: MachineId| groups.iter().position(|it| it.contains(&Target::of(state.run().layout(), id)));
            side(one) != side(other)
        }
        (End::Fault(machine, Defect::Isolated), Action::Partition { groups }) => {
            groups.contains(&vec![Target::of(state.run().layout(), machine)])
        }
        (End::Fault(pod, Defect::Gray | Defect::Down), Action::Rollout { .. } | Action::BadRelease)
            if state.run().layout().is_pod(pod) =>
        {
            true
        }
        (End::Rule(_, Rule::BadData), Action::PoisonWrite)
        | (End::Rule(_, Rule::NoSpace), Action::ManagerFull { .. })
        | (End::Rule(_, Rule::Drained | Rule::Cordoned), Action::DrainZone { .. }) => true,
        (End::Rule(_, Rule::Drained | Rule::Cordoned), Action::Drain { .. } | Action::Cordon { .. })
        | (End::Rule(_, Rule::NoData), Action::WipeDisk { .. } | Action::Reinit { .. })
        | (End::Rule(_, Rule::ApplyPaused), Action::PauseApply { .. })
        | (End::Fault(_, Defect::Frozen), Action::Freeze { .. })
        | (End::Fault(_, Defect::Slow), Action::Slow { .. })
        | (End::Fault(_, Defect::Gray), Action::Gray { .. } | Action::BadRelease | Action::BadCanary { .. })
        | (End::Fault(_, Defect::DiskFull), Action::DiskFull { .. })
        | (End::Fault(_, Defect::DiskSlow), Action::SlowDisk { .. })
        | (End::Fault(_, Defect::Cut(_)), Action::Cut { .. } | Action::CutZones { .. })
        | (End::Fault(_, Defect::Lossy(_)), Action::Loss { .. })
        | (End::Fault(_, Defect::Delayed(_)), Action::Delay { .. }) => hits,
        (End::Fault(_, Defect::Down | Defect::ProgramDown | Defect::AgentDown), _) => {
            hits && matches!(action.undo(), Some(Action::Restart { .. } | Action::ZoneUp { .. }))
        }
        _ => false,
    }
}
