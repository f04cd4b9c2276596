//! Edits of the scenario on the stage, with undo and redo, and following the machines that a run adds.

mod stored;

use ha_lab_engine::player::Session;
use ha_lab_engine::scenario::{Action, Scenario};
use ha_lab_sim::SimTime;
use ha_lab_text::{self as i18n, Names};
use ha_lab_view::edit::{Change, Edit};

use super::{Dialog, Event, Lab, Menu};

/// The maximum number of edits that can be undone.
const MAX_EDITS: usize = 50;

/// The edits of the current scenario, the most recent last.
#[derive(Default)]
pub(super) struct Edits {
    done: Vec<Record>,
    undone: Vec<Record>,
    /// The number of actions that the run had when a lesson left it behind. They aren't the user's work.
    pub actions_of_lesson: Option<usize>,
}

impl Edits {
    /// Returns the scenarios that undo and redo lead to.
    pub fn scenarios(&self) -> impl Iterator<Item = &Scenario> {
        self.done.iter().chain(&self.undone).filter_map(|record| match &record.inverse {
            Change::Run(session) => Some(&session.scenario),
            Change::Names(_) => None,
        })
    }

    fn push(&mut self, record: Record) {
        self.undone.clear();
        if self.done.len() == MAX_EDITS {
            self.done.remove(0);
        }
        self.done.push(record);
    }
}

struct Record {
    /// The change that reverts the edit, or repeats it.
    inverse: Change,
    title: String,
    /// See [`Edit::starts_over`].
    starts_over: bool,
    /// The user's last action at that time. Later actions are undone before the edit.
    after: Option<(SimTime, Action)>,
}

impl Lab {
    /// Whether the system can be edited on the stage. A lesson's text describes its own system.
    pub fn is_editable(&self) -> bool {
        self.env.is_editable(self.is_half())
    }

    /// Applies an edit.
    pub fn edit(&mut self, Edit { change, title, notice, starts_over, .. }: Edit) {
        self.keep_logs();
        let now = self.player.now();
        let record = self.apply_change(change, title, starts_over);
        self.events.extend(starts_over.then_some(Event::SystemChanged(None)));
        // A replay is there to be watched.
        self.pace.playing |= self.destination() < now;
        self.edits.push(record);
        if !notice.is_empty() {
            self.notify(notice);
        }
    }

    /// Records as an edit that the current run has replaced another one.
    pub(super) fn record_replaced(&mut self, previous: Session, title: &str, starts_over: bool) {
        let (inverse, after) = (Change::Run(Box::new(previous)), self.player.actions().last().cloned());
        self.edits.push(Record { inverse, title: title.to_owned(), starts_over, after });
    }

    fn apply_change(&mut self, change: Change, title: String, starts_over: bool) -> Record {
        let changed = (!starts_over).then(|| Event::SystemChanged(Some(Box::new(self.player.scenario().clone()))));
        let inverse = match change {
            Change::Names(names) => {
                let previous = self.player.rename(names);
                self.update_names();
                self.events.push(Event::Renamed);
                Change::Names(previous)
            }
            Change::Run(session) => {
                let previous = self.session();
                let (pace, edits) = (self.pace.clone(), std::mem::take(&mut self.edits));
                let selected = self.part(self.selected);
                self.resume(*session);
                self.selected = self.machine_for(selected).filter(|_| !starts_over).unwrap_or(self.selected);
                // Another system has its own speed.
                let speed_permille = self.pace.speed_permille;
                (self.pace, self.edits) = (pace, edits);
                if starts_over {
                    self.reset_speed(speed_permille);
                }
                Change::Run(Box::new(previous))
            }
        };
        self.events.extend(changed);
        Record { inverse, title, starts_over, after: self.player.actions().last().cloned() }
    }

    /// Returns the run that undo returns to, if the last thing that the user did was to replace it under this title.
    fn replaced_by(&self, title: &str) -> Option<&Session> {
        let last = self.edits.done.last()?;
        let Change::Run(session) = &last.inverse else { return None };
        (last.title == title && last.after.as_ref() == self.player.actions().last()).then_some(session)
    }

    /// Takes that run out of the history.
    pub(super) fn take_replaced_by(&mut self, title: &str) -> Option<Session> {
        let session = self.replaced_by(title)?.clone();
        self.edits.done.pop();
        Some(session)
    }

    pub(super) fn has_edits(&self) -> bool {
        !self.edits.done.is_empty()
    }

    /// Undoes the last edit, unless there is a later action to undo. Returns whether it did.
    pub(super) fn undo_edit(&mut self) -> bool {
        let last = self.player.actions().last();
        let Some(record) = self.edits.done.pop_if(|record| last.is_none() || last == record.after.as_ref()) else {
            return false;
        };
        let record = self.apply_change(record.inverse, record.title, record.starts_over);
        self.notify(i18n::undone(self.lang, &record.title));
        self.edits.undone.push(record);
        true
    }

    fn next_is_edit(&self) -> bool {
        self.edits.undone.last().is_some_and(|record| self.player.actions().last() == record.after.as_ref())
    }

    pub fn can_redo(&self) -> bool {
        self.player.can_redo() || self.next_is_edit()
    }

    /// Redoes an edit, if that is what was undone last. Returns whether it did.
    pub(super) fn redo_edit(&mut self) -> bool {
        let is_next = self.next_is_edit();
        let Some(record) = self.edits.undone.pop_if(|_| is_next) else { return false };
        let record = self.apply_change(record.inverse, record.title, record.starts_over);
        self.notify(i18n::redone(self.lang, &record.title));
        self.edits.done.push(record);
        true
    }

    /// Updates what depends on the machines, if the playhead has passed the addition of a node or a voter. Also updates the
    /// values of `x` in the names.
    pub fn follow_machines(&mut self) {
        let layout = self.player.run().layout();
        if self.known_nodes != (layout.machines(), layout.learners) {
            self.machines_changed();
        } else if self.names.values() != self.player.written_values() {
            self.names = Names::of_player(&self.player);
        }
    }

    fn machines_changed(&mut self) {
        let layout = self.player.run().layout();
        let machines = layout.machines();
        let has_shrunk = machines < self.known_nodes.0;
        if self.selected.index() >= machines {
            self.selected = layout.first_node();
        }
        self.menu.take_if(|menu| matches!(menu, Menu::Machine(machine) if machine.index() >= machines));
        if has_shrunk && matches!(self.dialog, Some(Dialog::Faults(_))) {
            self.set_dialog(None);
        }
        self.update_names();
    }

    fn update_names(&mut self) {
        let config = self.player.world().config();
        self.known_nodes = (config.layout.machines(), config.layout.learners);
        self.names = Names::of_player(&self.player);
        self.update_plan();
    }
}
