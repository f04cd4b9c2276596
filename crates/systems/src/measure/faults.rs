//! Which faults are active, and which of them broke the service.

use std::collections::VecDeque;

use super::limits;
use crate::ha::message::Command;
use crate::ha::{Ha, Impact, remedy};
use crate::sim::{Fault, MachineId, Origin, SimTime, Status};

/// A fault that was active in an incident.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FaultRef {
    /// When it was done.
    pub at: SimTime,
    /// What was done.
    pub fault: Fault<Ha>,
    /// By whom.
    pub origin: Origin,
}

impl FaultRef {
    /// More load than usual is not a fault of the system.
    pub(super) fn is_load(&self) -> bool {
        matches!(self.fault, Fault::Command(_, Command::Load(_)))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Known {
    is: FaultRef,
    /// It could break the service as it was then.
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
    /// Whether another fault, with its remedy, ends it: by undoing it, or by taking its place.
    fn ends_with(&self, new: &Fault<Ha>, remedy: Option<Fault<Ha>>) -> bool {
        match (self.is.fault, *new) {
            (Fault::Cut(..), Fault::Heal)
            | (Fault::Command(_, Command::SendPoison), Fault::Command(_, Command::Restore)) => true,
            // A machine that is told to run does not run yet.
            _ if matches!(remedy, Some(Fault::Restart(_) | Fault::Thaw(_))) => false,
            _ => remedy.is_some() && remedy == self.remedy,
        }
    }

    /// Whether it is over as soon as the machine goes on (a thaw) or is started anew, which also cures what was wrong
    /// with its process; but not what is on its disk: a bad release, or bad data.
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
    /// A fault, or its undoing, is done, to a machine that had `status` if it is done to one. `hurts`: it can
    /// break the service as it is now.
    pub(super) fn done(&mut self, is: FaultRef, status: Option<Status>, hurts: bool) {
        let FaultRef { at, fault, origin } = is;
        let remedy = remedy(&fault);
        for known in &mut self.known {
            if known.over.is_none() && known.ends_with(&fault, remedy) {
                known.over = Some(at);
            }
        }
        // On a machine of which the trace has said nothing yet, nothing runs.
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

    /// A machine runs: it was started, or it was frozen and goes on.
    pub(super) fn machine_up(&mut self, at: SimTime, machine: MachineId, thaw: bool) {
        for known in &mut self.known {
            if known.over.is_none() && known.ends_with_a_start(machine, thaw) {
                known.over = Some(at);
            }
        }
    }

    /// Forgets what is long over, and what is too much.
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

    /// The fault that came just in time to break the service, whose last good canary was issued at `last_good`
    /// and whose first failed one was issued at `issued` and completed at `completed`.
    ///
    /// The latest one between the two issues, one that can hurt before one that cannot. Failing that, the first
    /// that can hurt while the failed canary was under way.
    pub(super) fn fresh(&self, last_good: SimTime, issued: SimTime, completed: SimTime) -> Option<FaultRef> {
        let between = || self.known.iter().filter(|known| last_good < known.is.at && known.is.at <= issued);
        let under_way = || self.known.iter().filter(|known| issued < known.is.at && known.is.at <= completed);
        let found = between()
            .rfind(|known| known.hurts)
            .or_else(|| between().next_back())
            .or_else(|| under_way().find(|known| known.hurts));
        found.map(|known| known.is)
    }

    /// The latest fault that was active at `at`, or was so until shortly before.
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

    /// The rise in load that was in force at `at`.
    pub(super) fn load(&self, at: SimTime) -> Option<FaultRef> {
        let loaded =
            |known: &&Known| known.is.is_load() && known.is.at <= at && known.over.is_none_or(|over| over > at);
        self.known.iter().rfind(loaded).map(|known| known.is)
    }

    /// All that were active at some time since `from`.
    pub(super) fn active_since(&self, from: SimTime) -> impl Iterator<Item = FaultRef> {
        self.known.iter().filter(move |known| known.over.is_none_or(|over| over >= from)).map(|known| known.is)
    }

    /// The newest one.
    pub(super) fn newest(&self) -> Option<FaultRef> {
        self.known.back().map(|known| known.is)
    }

    /// Whether a cut, in either direction, or a partition parts two machines.
    pub(super) fn parts(&self, a: MachineId, b: MachineId) -> bool {
        let group = |groups: u64, m: MachineId| groups >> (2 * m.index()) & 3;
        self.known.iter().filter(|known| known.over.is_none()).any(|known| match known.is.fault {
            Fault::Cut(c, d) => (a, b) == (c, d) || (a, b) == (d, c),
            Fault::Partition(groups) => group(groups, a) != group(groups, b),
            _ => false,
        })
    }

    /// Whether nothing stands between two machines, nor ails `b`: silence of `b` is then nobody's fault.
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
