//! Tracks which faults are active, and which of them caused an outage.

use std::collections::VecDeque;

use ha_lab_sim::{Fault, MachineId, Origin, Scope, SimTime, Status};

use super::limits;
use crate::ha::message::Command;
use crate::ha::{Ha, Impact, is_momentary, remedy};

/// A fault that was active in an outage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FaultRef {
    /// When the fault was injected.
    pub at: SimTime,
    /// The fault.
    pub fault: Fault<Ha>,
    /// Who injected it.
    pub origin: Origin,
}

impl FaultRef {
    /// Whether this is a change of load, which is not a fault of the system.
    pub(super) fn is_load(&self) -> bool {
        matches!(self.fault, Fault::Command(_, Command::Load(_)))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct TrackedFault {
    fault: FaultRef,
    /// Whether the fault could break the service at the time.
    harmful: bool,
    remedy: Option<Fault<Ha>>,
    ended: Option<SimTime>,
}

/// The faults that are active, and those that were until recently.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Faults {
    tracked: VecDeque<TrackedFault>,
    /// When a rate limit, load shedding or a full queue last rejected a request.
    pub(super) overloaded_at: Option<SimTime>,
}

impl TrackedFault {
    /// Whether another fault, with its remedy, ends this one by undoing or replacing it.
    fn ends_with(&self, new: &Fault<Ha>, remedy: Option<Fault<Ha>>) -> bool {
        match (self.fault.fault, *new) {
            (Fault::Cut(..) | Fault::CutBetween(..), Fault::Heal)
            | (Fault::Command(_, Command::SendPoison), Fault::Command(_, Command::Restore)) => true,
            // A zone may have gained a node since it was cut off.
            (Fault::CutBetween(a, b), Fault::MendBetween(c, d)) => (a & c, b & d) == (a, b),
            // A machine that is told to start isn't running yet.
            _ if matches!(remedy, Some(Fault::Restart(_) | Fault::Thaw(_))) => false,
            _ => remedy.is_some() && remedy == self.remedy,
        }
    }

    /// Whether the fault ends when the machine thaws or restarts. A restart also cures faults of the process, but not
    /// those on disk: a bad release, or bad data.
    fn ends_on_restart(&self, machine: MachineId, thaw: bool) -> bool {
        match (self.fault.fault, self.remedy) {
            (
                Fault::Command(_, Command::BadRelease | Command::CrashLoop | Command::SendPoison | Command::NoSpace(_)),
                _,
            ) => false,
            (_, Some(Fault::Thaw(m))) => m == machine,
            (Fault::Command(m, _), _) | (_, Some(Fault::Restart(m))) => m == machine && !thaw,
            _ => false,
        }
    }
}

impl Faults {
    /// Records a fault or its repair. `status` is that of the target machine, if there is one. `harmful` says whether the
    /// fault can break the service in its current state.
    pub(super) fn record(&mut self, injected: FaultRef, status: Option<Status>, harmful: bool) {
        let FaultRef { at, fault, origin } = injected;
        let remedy = remedy(&fault);
        for tracked in &mut self.tracked {
            if tracked.ended.is_none() && tracked.ends_with(&fault, remedy) {
                tracked.ended = Some(at);
            }
        }
        // A machine that hasn't appeared in the trace yet runs nothing.
        let status = status.unwrap_or(Status::Crashed);
        let has_no_effect = match fault {
            // A bad release waits on the disk of a node that is down.
            Fault::Command(_, Command::BadRelease | Command::NoSpace(_)) => false,
            Fault::Command(..) => !status.has_process(),
            _ => !fault.changes(status),
        };
        if origin == Origin::Process || has_no_effect || Impact::of(&fault) != Impact::Harm {
            return;
        }
        self.prune(at);
        self.tracked.push_back(TrackedFault {
            fault: injected,
            harmful,
            remedy,
            ended: is_momentary(&fault).then_some(at),
        });
    }

    /// Records that a machine has started or thawed.
    pub(super) fn machine_up(&mut self, at: SimTime, machine: MachineId, thaw: bool) {
        for tracked in &mut self.tracked {
            if tracked.ended.is_none() && tracked.ends_on_restart(machine, thaw) {
                tracked.ended = Some(at);
            }
        }
    }

    /// Drops faults that ended long ago, and the oldest if the list is full.
    fn prune(&mut self, now: SimTime) {
        let jump = |fault: &Fault<Ha>| matches!(fault, Fault::ClockJump(..));
        self.tracked.retain(|tracked| {
            let ended_at = tracked.ended.or(jump(&tracked.fault.fault).then_some(tracked.fault.at));
            ended_at.is_none_or(|ended_at| now.since(ended_at) <= limits::CAUSE_WINDOW_US)
        });
        if self.tracked.len() == limits::FAULTS {
            let oldest_ended = self.tracked.iter().position(|tracked| tracked.ended.is_some()).unwrap_or(0);
            self.tracked.remove(oldest_ended);
        }
    }

    /// Returns the fault whose timing explains an outage. The last successful probe was issued at `last_good`, and the
    /// first failed one was issued at `issued` and completed at `completed`.
    ///
    /// That is the latest fault between the two issue times, preferring a harmful one. Otherwise it is the first
    /// harmful fault while the failed probe was in flight.
    pub(super) fn trigger(&self, last_good: SimTime, issued: SimTime, completed: SimTime) -> Option<FaultRef> {
        let between =
            || self.tracked.iter().filter(|tracked| last_good < tracked.fault.at && tracked.fault.at <= issued);
        let in_flight =
            || self.tracked.iter().filter(|tracked| issued < tracked.fault.at && tracked.fault.at <= completed);
        let found = between()
            .rfind(|tracked| tracked.harmful)
            .or_else(|| between().next_back())
            .or_else(|| in_flight().find(|tracked| tracked.harmful));
        found.map(|tracked| tracked.fault)
    }

    /// Returns the latest fault that was active at `at`, or until shortly before.
    pub(super) fn active_at(&self, at: SimTime) -> Option<FaultRef> {
        let before = || self.tracked.iter().filter(|tracked| tracked.fault.at <= at);
        let is_active =
            |tracked: &&TrackedFault| tracked.ended.is_none_or(|ended_at| ended_at > at) && !tracked.fault.is_load();
        let was_active = |tracked: &&TrackedFault| {
            tracked.ended.is_some_and(|ended_at| at.since(ended_at) <= limits::CAUSE_WINDOW_US)
                && !tracked.fault.is_load()
        };
        let is_recent_enough = |tracked: &&TrackedFault| {
            !matches!(tracked.fault.fault, Fault::ClockJump(..))
                || at.since(tracked.fault.at) <= limits::CAUSE_WINDOW_US
        };
        before()
            .filter(is_recent_enough)
            .rfind(is_active)
            .or_else(|| before().rfind(was_active))
            .map(|tracked| tracked.fault)
    }

    /// Returns the load increase in effect at `at`.
    pub(super) fn load(&self, at: SimTime) -> Option<FaultRef> {
        let loaded = |tracked: &&TrackedFault| {
            tracked.fault.is_load() && tracked.fault.at <= at && tracked.ended.is_none_or(|ended_at| ended_at > at)
        };
        self.tracked.iter().rfind(loaded).map(|tracked| tracked.fault)
    }

    /// Returns all faults that were active at some time since `from`.
    pub(super) fn active_since(&self, from: SimTime) -> impl Iterator<Item = FaultRef> {
        self.tracked
            .iter()
            .filter(move |tracked| tracked.ended.is_none_or(|ended_at| ended_at >= from))
            .map(|tracked| tracked.fault)
    }

    /// Returns the time of the latest fault that has hit a machine, or has cut it off from another.
    pub(super) fn latest_on(&self, machine: MachineId) -> Option<SimTime> {
        let hits = |fault: &Fault<Ha>| match fault.scope() {
            Scope::Machine(on) => on == machine,
            Scope::Way(a, b) | Scope::Link(a, b) => a == machine || b == machine,
            Scope::Network => true,
        };
        self.tracked.iter().rfind(|tracked| hits(&tracked.fault.fault)).map(|tracked| tracked.fault.at)
    }

    /// Records that a standby applies its log again without a command.
    pub(super) fn pause_ended(&mut self, at: SimTime, machine: MachineId) {
        for tracked in
            self.tracked.iter_mut().filter(|it| it.fault.fault == Fault::Command(machine, Command::PauseApply))
        {
            tracked.ended.get_or_insert(at);
        }
    }

    /// Returns the newest fault.
    pub(super) fn newest(&self) -> Option<FaultRef> {
        self.tracked.back().map(|tracked| tracked.fault)
    }

    /// Whether a partition, or a cut in either direction, separates two machines.
    pub(super) fn separates(&self, a: MachineId, b: MachineId) -> bool {
        self.tracked.iter().any(|tracked| tracked.ended.is_none() && tracked.fault.fault.separates(a, b))
    }

    /// Whether no fault affects `b` or its link to `a`, so that suspecting `b` is a false alarm.
    pub(super) fn is_unaffected(&self, a: MachineId, b: MachineId) -> bool {
        let is_pair = |c: MachineId, d: MachineId| (a, b) == (c, d) || (a, b) == (d, c);
        !self.tracked.iter().filter(|tracked| tracked.ended.is_none()).any(|tracked| match tracked.fault.fault {
            Fault::Loss(c, d, _) | Fault::Delay(c, d, ..) => is_pair(c, d),
            Fault::ClockJump(m, _) | Fault::ClockRate(m, _) => m == a || m == b,
            fault => fault.separates(a, b) || fault.machine() == Some(b),
        })
    }
}
