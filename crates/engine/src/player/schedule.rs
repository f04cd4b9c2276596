//! The user's changes to the schedule: when a fault cancels it, and what the changes mean for another scenario.

use std::borrow::Cow;

use ha_lab_sim::SimTime;
use ha_lab_systems::ha::Impact;

use super::Player;
use crate::scenario::{Action, Scenario, Schedule, Scheduled};

impl Player {
    /// Returns the action that cancels the remaining scheduled faults, if the user's actions from index `first` on should do that.
    ///
    /// They should if they include a fault, unless an earlier fault has cancelled the schedule or the user has restored it.
    pub fn cancellation_after(&self, first: usize) -> Option<Action> {
        let (earlier, new) = self.actions[..self.done].split_at_checked(first)?;
        let is_restored = earlier.iter().any(|(_, action)| matches!(action, Action::RestoreScheduled { .. }));
        let is_decided = is_restored || earlier.windows(2).any(|pair| Self::is_cancellation_by(&pair[0], &pair[1]));
        let cancels = !is_decided && new.iter().any(|(_, action)| is_lasting_fault(action));
        if cancels { self.run.schedule().cancel_faults() } else { None }
    }

    /// Whether two consecutive actions are a fault and the cancellation that it caused.
    pub fn is_cancellation_by(fault: &(SimTime, Action), next: &(SimTime, Action)) -> bool {
        fault.0 == next.0 && matches!(next.1, Action::CancelScheduled { .. }) && is_lasting_fault(&fault.1)
    }

    /// Returns the user's actions for a run of another scenario, whose schedule may be numbered differently.
    pub fn actions_for(&self, other: &Scenario) -> Cow<'_, [(SimTime, Action)]> {
        if other.faults.scheduled == self.scenario.faults.scheduled {
            Cow::Borrowed(&self.actions)
        } else {
            Cow::Owned(translated(&self.actions, &self.scenario.faults.scheduled, &other.faults.scheduled))
        }
    }

    /// Returns the scenario's schedule without the entries that the user has cancelled.
    pub(super) fn remaining_schedule(&self) -> Vec<Scheduled> {
        let mut schedule = Schedule::new(&self.scenario, self.seed);
        for (at, action) in &self.actions {
            while schedule.pop_due(*at).is_some() {}
            schedule.apply(action);
        }
        let all = &self.scenario.faults.scheduled;
        let entry_of = |index: usize| schedule.entries().iter().find(|entry| usize::from(entry.index) == index);
        let kept: Vec<_> = (0..all.len()).filter_map(entry_of).filter(|entry| !entry.is_cancelled).collect();
        let new_index = |old: u16| (0..).zip(&kept).find_map(|(new, entry)| (entry.index == old).then_some(new));
        let remaining = (0..).zip(&kept).map(|(new, entry)| {
            let action = renumbered(&entry.action, new_index);
            // A random time depends on the entry's index, so an entry that moves keeps the time of this run.
            if new == entry.index {
                Scheduled { action, ..all[usize::from(new)].clone() }
            } else {
                Scheduled::at(entry.at.us(), action)
            }
        });
        remaining.collect()
    }
}

/// Whether an action is a fault that leaves something broken. Dropping a message or firing a timer doesn't.
fn is_lasting_fault(action: &Action) -> bool {
    !matches!(action, Action::DropMessage { .. } | Action::FireTimer { .. }) && action.impact() == Impact::Harm
}

/// Whether an action cancels or restores scheduled actions.
pub(crate) fn changes_schedule(action: &Action) -> bool {
    matches!(action, Action::CancelScheduled { .. } | Action::RestoreScheduled { .. })
}

/// Translates actions from one schedule to another. Changes to entries that the new schedule lacks are left out.
pub(super) fn translated(
    actions: &[(SimTime, Action)],
    old: &[Scheduled],
    new: &[Scheduled],
) -> Vec<(SimTime, Action)> {
    let new_index = |index: u16| {
        let index = usize::from(index);
        let entry = old.get(index)?;
        let duplicates = old[..index].iter().filter(|earlier| *earlier == entry).count();
        let same = (0..new.len()).filter(|at| new[*at] == *entry).nth(duplicates);
        // An entry whose action was edited is recognized by its index and its time.
        let is_edited = |other: &Scheduled| other.span_us() == entry.span_us() && !old.contains(other);
        u16::try_from(same.or_else(|| new.get(index).is_some_and(is_edited).then_some(index))?).ok()
    };
    let is_empty = |action: &Action| match action {
        Action::CancelScheduled { entries } | Action::RestoreScheduled { entries } => entries.is_empty(),
        _ => false,
    };
    let actions = actions.iter().map(|(at, action)| (*at, renumbered(action, new_index)));
    actions.filter(|(_, action)| !is_empty(action)).collect()
}

fn renumbered(action: &Action, new_index: impl Fn(u16) -> Option<u16>) -> Action {
    let mut action = action.clone();
    if let Action::CancelScheduled { entries } | Action::RestoreScheduled { entries } = &mut action {
        *entries = entries.iter().copied().filter_map(new_index).collect();
    }
    action
}
