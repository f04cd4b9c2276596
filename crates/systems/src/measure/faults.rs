//! Tracks which faults are active, and which of them caused an outage.

use std::collections::VecDeque;

use ha_lab_sim::{Fault, MachineId, Origin, SimTime, Status};

use super::limits;
use crate::ha::message::Command;
use crate::ha::{Ha, Impact, remedy};

/// A fault that was active in an incident.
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
struct Known {
    is: FaultRef,
    /// Whether the fault could break the service at the time.
    hurts: bool,
    remedy: Option<Fault<Ha>>,
    over: Option<SimTime>,
}

/// The faults that are active, and those that were until recently.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Faults {
    known: VecDeque<Known>,
}

impl Known {
    /// Whether another fault, with its remedy, ends this one by undoing or replacing it.
    fn ends_with(&self, new: &Fault<Ha>, remedy: Option<Fault<Ha>>) -> bool {
        match (self.is.fault, *new) {
            (Fault::Cut(..), Fault::Heal)
            | (Fault::Command(_, Command::SendPoison), Fault::Command(_, Command::Restore)) => true,
            // A machine that is told to start isn't running yet.
            _ if matches!(remedy, Some(Fault::Restart(_) | Fault::Thaw(_))) => false,
            _ => remedy.is_some() && remedy == self.remedy,
        }
    }

    /// Whether the fault ends when the machine thaws or restarts. A restart also cures faults of the process, but not
    /// those on disk: a bad release, or bad data.
    fn ends_with_a_start(&self, machine: MachineId, thaw: bool) -> bool {
        match (self.is.fault, self.remedy) {
            (Fault::Command(_, Command::BadRelease | Command::SendPoison | Command::NoSpace(_)), _) => false,
            (_, Some(Fault::Thaw(m))) => m == machine,
            (Fault::Command(m, _), _) | (_, Some(Fault::Restart(m))) => m == machine && !thaw,
            _ => false,
        }
    }
}

impl Faults {
    /// Records a fault or its repair. `status` is that of the target machine, if there is one. `hurts` says whether the
    /// fault can break the service in its current state.
    pub(super) fn done(&mut self, is: FaultRef, status: Option<Status>, hurts: bool) {
        let FaultRef { at, fault, origin } = is;
        let remedy = remedy(&fault);
        for known in &mut self.known {
            if known.over.is_none() && known.ends_with(&fault, remedy) {
                known.over = Some(at);
            }
        }
        // A machine that hasn't appeared in the trace yet runs nothing.
        let status = status.unwrap_or(Status::Crashed);
        let idle = match fault {
            // A bad release waits on the disk of a node that is down.
            Fault::Command(_, Command::BadRelease | Command::NoSpace(_)) => false,
            Fault::Command(..) => !status.has_process(),
            _ => !fault.changes(status),
        };
        if origin == Origin::Process || idle || Impact::of(&fault) != Impact::Harm {
            return;
        }
        self.forget(at);
        self.known.push_back(Known { is, hurts, remedy, over: None });
    }

    /// Records that a machine has started or thawed.
    pub(super) fn machine_up(&mut self, at: SimTime, machine: MachineId, thaw: bool) {
        for known in &mut self.known {
            if known.over.is_none() && known.ends_with_a_start(machine, thaw) {
                known.over = Some(at);
            }
        }
    }

    /// Drops faults that ended long ago, and the oldest if the list is full.
    fn forget(&mut self, now: SimTime) {
        let jump = |fault: &Fault<Ha>| matches!(fault, Fault::ClockJump(..));
        self.known.retain(|known| {
            let over = known.over.or(jump(&known.is.fault).then_some(known.is.at));
            over.is_none_or(|over| now.since(over) <= limits::CAUSE_WINDOW_US)
        });
        if self.known.len() == limits::FAULTS {
            let oldest_over = self.known.iter().position(|known| known.over.is_some()).unwrap_or(0);
            self.known.remove(oldest_over);
        }
    }

    /// Returns the fault whose timing explains an outage. The last successful probe was issued at `last_good`, and the
    /// first failed one was issued at `issued` and completed at `completed`.
    ///
    /// That is the latest fault between the two issue times, preferring a harmful one. Otherwise it is the first
    /// harmful fault while the failed probe was in flight.
    pub(super) fn fresh(&self, last_good: SimTime, issued: SimTime, completed: SimTime) -> Option<FaultRef> {
        let between = || self.known.iter().filter(|known| last_good < known.is.at && known.is.at <= issued);
        let under_way = || self.known.iter().filter(|known| issued < known.is.at && known.is.at <= completed);
        let found = between()
            .rfind(|known| known.hurts)
            .or_else(|| between().next_back())
            .or_else(|| under_way().find(|known| known.hurts));
        found.map(|known| known.is)
    }

    /// Returns the latest fault that was active at `at`, or until shortly before.
    pub(super) fn standing(&self, at: SimTime) -> Option<FaultRef> {
        let before = || self.known.iter().filter(|known| known.is.at <= at);
        let is_active = |known: &&Known| known.over.is_none_or(|over| over > at) && !known.is.is_load();
        let was_active = |known: &&Known| {
            known.over.is_some_and(|over| at.since(over) <= limits::CAUSE_WINDOW_US) && !known.is.is_load()
        };
        let lasts = |known: &&Known| {
            !matches!(known.is.fault, Fault::ClockJump(..)) || at.since(known.is.at) <= limits::CAUSE_WINDOW_US
        };
        before().filter(lasts).rfind(is_active).or_else(|| before().rfind(was_active)).map(|known| known.is)
    }

    /// Returns the load increase in effect at `at`.
    pub(super) fn load(&self, at: SimTime) -> Option<FaultRef> {
        let loaded =
            |known: &&Known| known.is.is_load() && known.is.at <= at && known.over.is_none_or(|over| over > at);
        self.known.iter().rfind(loaded).map(|known| known.is)
    }

    /// Returns all faults that were active at some time since `from`.
    pub(super) fn active_since(&self, from: SimTime) -> impl Iterator<Item = FaultRef> {
        self.known.iter().filter(move |known| known.over.is_none_or(|over| over >= from)).map(|known| known.is)
    }

    /// Returns the newest fault.
    pub(super) fn newest(&self) -> Option<FaultRef> {
        self.known.back().map(|known| known.is)
    }

    /// Whether a partition, or a cut in either direction, separates two machines.
    pub(super) fn parts(&self, a: MachineId, b: MachineId) -> bool {
        let group = |groups: u64, m: MachineId| groups >> (2 * m.index()) & 3;
        self.known.iter().filter(|known| known.over.is_none()).any(|known| match known.is.fault {
            Fault::Cut(c, d) => (a, b) == (c, d) || (a, b) == (d, c),
            Fault::Partition(groups) => group(groups, a) != group(groups, b),
            _ => false,
        })
    }

    /// Whether no fault affects `b` or its link to `a`, so that suspecting `b` is a false alarm.
    pub(super) fn is_well(&self, a: MachineId, b: MachineId) -> bool {
        let group = |groups: u64, m: MachineId| groups >> (2 * m.index()) & 3;
        let is_pair = |c: MachineId, d: MachineId| (a, b) == (c, d) || (a, b) == (d, c);
        !self.known.iter().filter(|known| known.over.is_none()).any(|known| match known.is.fault {
            Fault::Cut(c, d) | Fault::Loss(c, d, _) | Fault::Delay(c, d, ..) => is_pair(c, d),
            Fault::Partition(groups) => group(groups, a) != group(groups, b),
            Fault::ClockJump(m, _) | Fault::ClockRate(m, _) => m == a || m == b,
            fault => fault.machine() == Some(b),
        })
    }
}
