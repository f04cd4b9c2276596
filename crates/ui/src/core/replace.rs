//! Replacing the run without losing the user's work: undo brings it back, and so does leaving a lesson.

use ha_lab_engine::player::Session;
use ha_lab_engine::scenario::Scenario;
use ha_lab_engine::snapshot::Snapshot;

use super::edits::Edits;
use super::{Event, Lab, is_builtin};

/// A run that the lab no longer shows, with its undo history.
pub(super) struct SetAside {
    session: Session,
    edits: Edits,
}

impl Lab {
    /// Returns the run as a session. During a seek, its time is the seek's target.
    pub fn session(&self) -> Session {
        Session { now: self.destination(), ..self.player.session() }
    }

    /// Whether replacing the run would lose something of the user's.
    fn has_work(&self) -> bool {
        let is_lessons = self.edits.actions_of_lesson == Some(self.player.actions().len());
        self.has_edits() || self.suspended.is_some() || !is_lessons && !is_builtin(&self.player.session())
    }

    /// Returns the user's run, if it has work of theirs. During a lesson or an excursion, that is the one from before.
    pub fn own_run(&self) -> Option<Session> {
        let current = || (!self.env.is_lesson && self.has_work()).then(|| self.session());
        self.before_lesson().or(self.suspended.as_deref()).cloned().or_else(current)
    }

    /// Returns the scenarios that undo, redo and the end of an excursion can return to.
    pub fn kept_scenarios(&self) -> impl Iterator<Item = &Scenario> {
        self.edits.scenarios().chain(self.suspended.iter().map(|session| &session.scenario))
    }

    /// Takes the user's run: the current one, or the one from before an excursion.
    fn set_aside(&mut self) -> SetAside {
        match self.suspended.take() {
            Some(session) => SetAside { session: *session, edits: std::mem::take(&mut self.suspended_edits) },
            None => SetAside { session: self.session(), edits: std::mem::take(&mut self.edits) },
        }
    }

    /// Makes a run that was set aside the next step to undo.
    fn record(&mut self, SetAside { session, edits }: SetAside, title: &str, starts_over: bool) {
        self.edits = edits;
        self.record_replaced(session, title, starts_over);
    }

    /// Starts a scenario. Undo returns to the current run, if that has work of the user's.
    pub fn open_scenario(&mut self, scenario: Scenario) {
        self.open_other(|lab| lab.load(scenario));
    }

    /// Like [`Self::open_scenario`], for the snapshot of a link or a file.
    pub fn open_shared(&mut self, snapshot: Snapshot) {
        self.open_other(|lab| lab.open_snapshot(snapshot));
    }

    fn open_other(&mut self, open: impl FnOnce(&mut Self)) {
        let previous = (self.before_lesson.is_some() || self.has_work()).then(|| self.set_aside());
        open(self);
        if let Some(previous) = previous {
            self.record(previous, self.lang.own_systems().opening_scenario, true);
        }
    }

    /// Starts a scenario. Undo returns to the current run, and calls the step by this title.
    pub fn load_undoably(&mut self, scenario: Scenario, title: &str) {
        let previous = self.set_aside();
        self.load(scenario);
        self.record(previous, title, true);
    }

    /// Opens a session. After several in a row with the same title, one undo returns to the run from before the first.
    pub fn browse(&mut self, session: Session, title: &str) {
        let first = self.take_replaced_by(title);
        let SetAside { session: current, edits } = self.set_aside();
        self.resume(session);
        self.record(SetAside { session: first.unwrap_or(current), edits }, title, true);
    }

    /// Lets undo return to the run that this tab had before it loaded a link, if that has work of the user's.
    pub fn opened_after(&mut self, previous: Session) {
        let is_same = previous.scenario == *self.player.scenario() && previous.actions == self.player.actions();
        if !is_same && !is_builtin(&previous) {
            self.record_replaced(previous, self.lang.own_systems().opening_scenario, true);
        }
    }

    /// Reports a session that an earlier release has saved.
    pub fn restored_unlisted(&mut self, session: Session) {
        self.events.push(Event::UnlistedSession(Box::new(session)));
    }

    /// Runs a change that replaces the run with one that has other settings, and records it for undo.
    pub(super) fn change_settings(&mut self, change: impl FnOnce(&mut Self)) {
        let (scenario, is_excursion) = (Box::new(self.player.scenario().clone()), self.suspended.is_some());
        let previous = self.set_aside();
        change(self);
        self.record(previous, self.lang.own_systems().changing_settings, is_excursion);
        self.events.push(Event::SystemChanged(Some(scenario)));
    }

    /// Keeps the user's run until the lesson that is about to replace it ends.
    pub fn begin_lesson(&mut self) {
        if self.notice() == Some(self.lang.own_systems().is_back) {
            self.dismiss();
        }
        // After a reload, the run is still that of an earlier lesson.
        let is_kept = self.before_lesson.is_some() && !self.has_edits();
        if !is_kept && self.has_work() {
            self.before_lesson = Some(Box::new(self.set_aside()));
        }
        // The first step may continue this run, but not with its settings.
        (self.pace.slow_at_faults, self.shows_handles) = (false, false);
        if !self.is_embedded() {
            self.reset_speed(self.player.scenario().view.speed_permille);
        }
    }

    /// Keeps the lesson's run, and lets undo return to the user's.
    pub fn end_lesson(&mut self) {
        match self.before_lesson.take() {
            Some(previous) => {
                self.suspended = None;
                self.record(*previous, self.lang.own_systems().opening_lesson, true);
            }
            None => self.edits.actions_of_lesson = Some(self.player.actions().len()),
        }
    }

    /// Returns to the user's run, unless they had none, or have opened another one during the lesson.
    pub fn leave_lesson(&mut self) {
        let returns = self.before_lesson.is_some() && !self.has_edits();
        self.end_lesson();
        if returns && self.undo_edit() {
            self.notify(self.lang.own_systems().is_back);
        }
    }

    /// Returns the run that leaving the lesson returns to.
    pub fn before_lesson(&self) -> Option<&Session> {
        self.before_lesson.as_ref().map(|previous| &previous.session)
    }

    /// Sets that run after a reload.
    pub fn restore_before_lesson(&mut self, session: Session) {
        self.before_lesson = Some(Box::new(SetAside { session, edits: Edits::default() }));
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{Action, Target};
    use ha_lab_sim::SimTime;
    use ha_lab_view::edit::Edit;
    use ha_lab_view::edit::build::Template;

    use super::*;
    use crate::core::Excursion;

    fn other() -> Scenario {
        Lab::with_builtin("split-brain").player.scenario().clone()
    }

    /// Returns the snapshot of a link that has an action of its own.
    fn link() -> Snapshot {
        let mut lab = Lab::with_builtin("split-brain");
        lab.act(Action::MachineCrash { on: Target::Node(1) });
        lab.snapshot()
    }

    fn replay(lab: &mut Lab) {
        lab.start_excursion(Excursion { scenario: other(), at: SimTime::ZERO, outage: None });
    }

    #[test]
    fn one_undo_takes_back_whatever_replaces_the_users_system() {
        let replacements: [fn(&mut Lab); 11] = [
            |lab| [link().session, Session::of(other())].into_iter().for_each(|session| lab.browse(session, "Looking")),
            |lab| lab.open_scenario(other()),
            |lab| lab.open_shared(link()),
            |lab| lab.load_undoably(other(), "Importing"),
            |lab| lab.reconfigure(other()),
            |lab| lab.edit(Edit::start_from(Template::EtcdCluster.scenario(), lab.lang)),
            replay,
            |lab| {
                lab.compare_with(other());
                lab.seek(SimTime::ZERO);
                lab.keep_run(1);
            },
            |lab| {
                replay(lab);
                lab.open_scenario(Scenario::default());
            },
            |lab| {
                replay(lab);
                lab.load_undoably(Scenario::default(), "Importing");
            },
            |lab| {
                lab.begin_lesson();
                lab.resume(link().session);
                lab.end_lesson();
            },
        ];
        for (index, replace) in replacements.into_iter().enumerate() {
            let mut lab = Lab::with_own_service();
            lab.act(Action::MachineCrash { on: Target::App(0) });
            let own = lab.session();
            replace(&mut lab);
            assert_ne!(*lab.player.scenario(), own.scenario, "{index}");
            lab.undo();
            assert!(lab.session() == own, "{index}");
            // The earlier history is there too: the fault, the zone and the template.
            (0..3).for_each(|_| lab.undo());
            assert!(is_builtin(&lab.session()) && !lab.can_undo(), "{index}");
        }
    }

    #[test]
    fn an_untouched_built_in_scenario_is_not_worth_an_undo_step() {
        let mut lab = Lab::with_builtin("crash");
        lab.open_scenario(other());
        lab.opened_after(Session::of(Scenario::default()));
        assert!(!lab.can_undo());
    }

    #[test]
    fn undo_returns_from_a_link_that_reloaded_the_page() {
        let (own, mut lab) = (Lab::with_own_service().session(), Lab::with_builtin("crash"));
        lab.opened_after(own.clone());
        lab.undo();
        assert_eq!(*lab.player.scenario(), own.scenario);
        assert_eq!(lab.pace.speed_permille, own.scenario.view.speed_permille);
    }
}
