//! The scheduled actions of a run: their times, and cancelling and restoring them.
//!
//! A repair belongs to the faults before it that it undoes. It is cancelled only if all of them are, so a fault that has happened
//! is still repaired.

use std::mem::discriminant;

use ha_lab_sim::{Domain, Rng, SimTime};
use ha_lab_systems::ha::Impact;
use ha_lab_systems::sort;

use super::action::{ANY, Action};
use super::document::Scenario;

/// The time that each step of a run by hand has.
pub const STEP_US: ha_lab_sim::Micros = 1_000_000;

/// A scheduled action in a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScheduleEntry {
    /// Its index in the scenario's `faults.scheduled`.
    pub index: u16,
    /// Its time with this run's seed.
    pub at: SimTime,
    /// The action.
    pub action: Action,
    /// Whether it is cancelled.
    pub is_cancelled: bool,
}

/// The scheduled actions of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Schedule {
    /// Sorted by time.
    entries: Vec<ScheduleEntry>,
    /// The number of entries whose time has passed.
    done: usize,
}

impl Schedule {
    pub(crate) fn new(scenario: &Scenario, seed: u64) -> Self {
        let mut entries: Vec<_> = (0_u16..)
            .zip(&scenario.faults.scheduled)
            .map(|(index, scheduled)| {
                let (lo, hi) = scheduled.span_us();
                let at = SimTime::from_us(Rng::keyed(seed, Domain::Schedule, index.into(), 0).between(lo, hi));
                ScheduleEntry { index, at, action: scheduled.action.clone(), is_cancelled: false }
            })
            .collect();
        sort::by_key(&mut entries, |entry| entry.at); // stable: at one instant, in the order of the file
        Self { entries, done: 0 }
    }

    /// Returns the schedule of these actions, which are in order of time.
    pub(crate) fn of(actions: impl Iterator<Item = (SimTime, Action)>) -> Self {
        let entry = |(index, (at, action))| ScheduleEntry { index, at, action, is_cancelled: false };
        Self { entries: (0..).zip(actions).map(entry).collect(), done: 0 }
    }

    /// Returns all entries, sorted by time.
    pub(crate) fn entries(&self) -> &[ScheduleEntry] {
        &self.entries
    }

    /// Returns the entries that are still ahead, sorted by time. Cancelled ones are included.
    pub fn upcoming(&self) -> &[ScheduleEntry] {
        &self.entries[self.done..]
    }

    /// Moves past the next entry and returns it, if it is due at or before `now`.
    pub(crate) fn pop_due(&mut self, now: SimTime) -> Option<&ScheduleEntry> {
        let entry = self.entries.get(self.done).filter(|entry| entry.at <= now)?;
        self.done += 1;
        Some(entry)
    }

    /// Whether an action cancels or restores an upcoming entry. Returns `None` for actions of other kinds.
    pub(super) fn is_changed_by(&self, action: &Action) -> Option<bool> {
        let (indexes, cancels) = change_of(action)?;
        Some(self.upcoming().iter().any(|entry| entry.is_cancelled != cancels && indexes.contains(&entry.index)))
    }

    /// Applies an action that cancels or restores entries, and ignores any other.
    pub(crate) fn apply(&mut self, action: &Action) {
        let Some((indexes, cancels)) = change_of(action) else { return };
        for entry in self.entries[self.done..].iter_mut().filter(|entry| indexes.contains(&entry.index)) {
            entry.is_cancelled = cancels;
        }
    }

    /// Returns the action that cancels the remaining faults, their repairs, and the commands that follow the first of them. Returns
    /// `None` if no fault remains.
    pub(crate) fn cancel_faults(&self) -> Option<Action> {
        let repaired = self.repaired();
        let remaining =
            (self.done..self.entries.len()).filter(|at| !self.entries[*at].is_cancelled && repaired[*at].is_empty());
        let impact = |at: &usize| self.entries[*at].action.impact();
        let chosen: Vec<usize> =
            remaining.skip_while(|at| impact(at) != Impact::Harm).filter(|at| impact(at) != Impact::Repair).collect();
        (!chosen.is_empty()).then(|| self.cancel_with_repairs(chosen))
    }

    /// Returns the action that cancels the entry with this index, and the repairs that only it needs.
    pub fn cancel(&self, index: u16) -> Action {
        self.cancel_with_repairs(self.position_of(index).into_iter().collect())
    }

    /// Returns the action that restores the entry with this index, and its repairs.
    pub fn restore(&self, index: u16) -> Action {
        let position = self.position_of(index);
        let repairs = self
            .entries
            .iter()
            .zip(self.repaired())
            .filter(|(_, faults)| position.is_some_and(|at| faults.contains(&at)));
        Action::RestoreScheduled {
            entries: std::iter::once(index).chain(repairs.map(|(entry, _)| entry.index)).collect(),
        }
    }

    fn position_of(&self, index: u16) -> Option<usize> {
        self.entries.iter().position(|entry| entry.index == index)
    }

    /// Returns the action that cancels the entries at these positions, and the repairs that are left without a fault.
    fn cancel_with_repairs(&self, mut chosen: Vec<usize>) -> Action {
        for (at, faults) in self.repaired().iter().enumerate().skip(self.done) {
            let is_affected = faults.iter().any(|fault| chosen.contains(fault));
            if is_affected && faults.iter().all(|fault| chosen.contains(fault) || self.entries[*fault].is_cancelled) {
                chosen.push(at);
            }
        }
        Action::CancelScheduled { entries: chosen.into_iter().map(|at| self.entries[at].index).collect() }
    }

    /// Returns, for each entry, the positions of the earlier entries that it undoes.
    fn repaired(&self) -> Vec<Vec<usize>> {
        let mut open: Vec<usize> = Vec::new();
        let mut all = Vec::new();
        for (at, entry) in self.entries.iter().enumerate() {
            let is_repair = entry.action.impact() == Impact::Repair;
            let (undone, left): (Vec<usize>, _) =
                open.iter().partition(|fault| undoes(&entry.action, is_repair, &self.entries[**fault].action));
            open = left;
            if undone.is_empty() && !is_repair {
                open.push(at);
            }
            all.push(undone);
        }
        all
    }
}

/// Returns the indexes of the entries that an action changes, and whether it cancels rather than restores them.
fn change_of(action: &Action) -> Option<(&[u16], bool)> {
    match action {
        Action::CancelScheduled { entries } => Some((entries, true)),
        Action::RestoreScheduled { entries } => Some((entries, false)),
        _ => None,
    }
}

/// Whether `later` undoes `earlier`. A role can mean any machine: "restart the old master" undoes "crash the master".
fn undoes(later: &Action, is_repair: bool, earlier: &Action) -> bool {
    let names_role =
        |action: &Action| action.clone().row(ANY, ANY).targets.targets().iter().any(|target| !target.is_place());
    match (earlier, later) {
        (Action::Cut { .. }, Action::Heal)
        | (Action::Partition { .. }, Action::EndPartition)
        | (Action::PoisonWrite, Action::RestoreBackup { .. }) => true,
        _ => earlier.undo().is_some_and(|undo| {
            undo == *later
                || is_repair && discriminant(&undo) == discriminant(later) && (names_role(&undo) || names_role(later))
        }),
    }
}
