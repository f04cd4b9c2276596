//! Names the phase of an outage after the wait of the calls to the data system.

use ha_lab_sim::{MachineId, World};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::shape::Decider;
use ha_lab_systems::ha::wait::{Goal, Rule, Timeout};

use super::{Chain, Defect, End};
use crate::explain::quorum::is_running;
use crate::explain::{Wait, lacks_majority};

impl Chain {
    /// Returns the phase of an outage in which the calls to the data system wait like this.
    pub(in crate::explain) fn phase(&self, world: &World<Ha>) -> Wait {
        match self.timer() {
            Some((machine, timeout, _)) => self.phase_of_timer(world, machine, timeout),
            None => self.phase_without_timer(world),
        }
    }

    fn phase_of_timer(&self, world: &World<Ha>, machine: MachineId, timeout: Timeout) -> Wait {
        let (shape, layout) = (world.config().shape(), &world.config().layout);
        let is_in_manager = shape.is_managed() && layout.members.contains(&machine);
        let has_lost_router = || self.route(world).iter().any(|id| layout.fronts().contains(id) && self.has_fault(*id));
        let has_candidate = self.needs.iter().any(|need| matches!(need.goal, Goal::Vote(..)));
        match if timeout == Timeout::Connection { Timeout::Detection } else { timeout } {
            // These timers lead to no new master without a majority.
            Timeout::Detection | Timeout::StepDown | Timeout::Election | Timeout::Start
                if lacks_majority(world) && layout.data.iter().any(|id| is_running(world, *id)) =>
            {
                Wait::NoMajority
            }
            Timeout::Detection | Timeout::StepDown if has_candidate => Wait::Election,
            Timeout::Start | Timeout::Supervisor => Wait::Restart,
            Timeout::Lease => Wait::LeaseExpiry,
            Timeout::Detection | Timeout::StepDown | Timeout::Promotion | Timeout::Handover if is_in_manager => {
                Wait::Election
            }
            Timeout::Detection | Timeout::StepDown if shape.decider == Decider::Members => Wait::ElectionTimeout,
            Timeout::Detection | Timeout::StepDown => Wait::Detection,
            Timeout::Reconnection if self.needs.iter().any(|need| need.goal == Goal::Copy) => Wait::Replica,
            Timeout::Election | Timeout::Reconnection => Wait::Election,
            Timeout::Cooldown | Timeout::Tilt => Wait::Monitor,
            Timeout::Operator => Wait::Operator,
            Timeout::Fencing => Wait::Fencing,
            Timeout::Promotion => Wait::Promotion,
            Timeout::Handover => Wait::Handover,
            Timeout::Replication | Timeout::Recording => Wait::Replica,
            Timeout::Restore => Wait::Restore,
            Timeout::Request if machine == self.caller && has_lost_router() => Wait::ClientTimeout,
            Timeout::HealthCheck if self.master(world).is_none() => Wait::Detection,
            Timeout::Breaker => Wait::Breaker,
            Timeout::ReadOnly => Wait::ReadOnly,
            _ => Wait::Redirection,
        }
    }

    fn phase_without_timer(&self, world: &World<Ha>) -> Wait {
        let (layout, master) = (&world.config().layout, self.master(world));
        let has = |matches: &dyn Fn(End) -> bool| self.ends.iter().copied().any(matches);
        let has_stopped = |id: &MachineId| !is_running(world, *id) && self.has_fault(*id);
        let is_cut = has(&|end| matches!(end, End::Fault(_, Defect::Cut(_) | Defect::Delayed(_))));
        let needs_copies = self.needs.first().is_some_and(|need| need.goal == Goal::Copy);
        let has_rule = has(&|end| matches!(end, End::Rule(..)));
        // A master whose standbys are only down needs one of them, whether or not they vote.
        let needs_majority =
            !self.needs.is_empty() && (!needs_copies || is_cut || has_rule || world.config().ensemble().is_some());
        match () {
            () if has(&|end| matches!(end, End::Rule(_, Rule::BadData))) => Wait::Restore,
            () if !layout.fronts().is_empty() && layout.fronts().iter().all(has_stopped) => Wait::NoRouter,
            () if layout.storage.iter().any(has_stopped) => Wait::NoStorage,
            () if !layout.data.iter().any(|id| is_running(world, *id)) => Wait::NoNode,
            () if has(
                &|end| matches!(end, End::Fault(id, Defect::Gray | Defect::DiskFull | Defect::DiskSlow) if Some(id) == master),
            ) =>
            {
                Wait::Undetected
            }
            () if needs_majority && lacks_majority(world) => Wait::NoMajority,
            () if is_cut && !(needs_copies && self.reaches(master)) => Wait::Network,
            () if needs_copies && master.is_some() => Wait::Replica,
            () if has(&|end| matches!(end, End::Rule(_, Rule::NoSpace))) => Wait::Repair,
            () if has_rule => Wait::NoSuccessor,
            () if layout.sentinels.iter().any(has_stopped) => Wait::NoMajority,
            () if !has(
                &|end| !matches!(end, End::Fault(id, Defect::Down | Defect::Frozen) if layout.data.contains(&id)),
            ) =>
            {
                if self.needs.is_empty() {
                    Wait::NoNode
                } else {
                    Wait::NoSuccessor
                }
            }
            () => Wait::Repair,
        }
    }

    /// Whether the first need is this machine's, and the caller isn't cut off.
    fn reaches(&self, machine: Option<MachineId>) -> bool {
        self.needs.first().map(|need| need.by) == machine && !self.has_fault(self.caller)
    }

    fn has_fault(&self, machine: MachineId) -> bool {
        self.ends.iter().any(|end| matches!(end, End::Fault(..)) && end.machines().contains(&machine))
    }
}
