//! The second run of a comparison: the same seed, clients and actions, with other settings.
//!
//! After every frame and every message, the twin is brought to the first run's actions and time. Code that moves or undoes the
//! first run therefore doesn't need to know about the second.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Scenario};
use ha_lab_engine::snapshot::ComparedRun;
use ha_lab_sim::{MachineId, SimTime};
use ha_lab_systems::ha::Part;
use ha_lab_systems::sort;
use ha_lab_text::Lang;
use ha_lab_view::results::compare::Alternative;
use ha_lab_view::stage::layout::Link;

use super::{Dialog, Effect, Environment, Event, Excursion, Lab, MainView, Mode};

/// How much of the first run's past a new twin simulates at once. The rest is simulated when the playhead gets there.
const CATCH_UP_US: u64 = 600_000_000;

/// How long after a fault a comparison opens. A failover with a product's default timeouts is over by then.
const AFTERMATH_US: u64 = 45_000_000;

/// The second run of a comparison.
pub struct Twin {
    /// The run, with the layout of its stage.
    pub lab: Lab,
    /// The actions that could be applied only to this run.
    own_actions: Vec<(SimTime, Action)>,
    /// The name under which its change was suggested, in that language.
    pub suggested_as: Option<(Lang, String)>,
    /// The playhead before and after the comparison jumped to its result.
    jump: Option<(SimTime, SimTime)>,
}

impl Twin {
    fn new(first: &Lab, ComparedRun { scenario, only }: ComparedRun) -> Self {
        let mut player = Player::with_seed(scenario, first.player.seed());
        player.seek(SimTime::ZERO);
        let until = first.player.explored().min(SimTime::from_us(CATCH_UP_US));
        let shared = first.player.actions_for(player.scenario());
        player.follow(first.player.seed(), &merged(&shared, &only), until);
        let env = Environment { mode: Mode::Standalone, ..first.env };
        let lab = Lab { is_twin: true, hint: false, ..Lab::new(player, first.pace.clone(), first.lang, env) };
        Self { lab, own_actions: only, suggested_as: None, jump: None }
    }

    /// Returns the twin as a snapshot stores it.
    pub fn snapshot(&self) -> ComparedRun {
        ComparedRun { scenario: self.lab.player.scenario().clone(), only: self.own_actions.clone() }
    }

    pub fn own_actions(&self) -> &[(SimTime, Action)] {
        &self.own_actions
    }

    pub(super) fn has_own_actions(&self) -> bool {
        !self.own_actions.is_empty()
    }

    fn follow(&mut self, first: &Lab) {
        let lab = &mut self.lab;
        lab.lang = first.lang;
        lab.pace.clone_from(&first.pace);
        (lab.step_drawing, lab.shows_whole) = (first.step_drawing.clone(), first.shows_whole);
        if let Some(machine) = lab.machine_for(first.part(first.selected)) {
            lab.selected = machine;
        }
        let (seed, now) = (first.player.seed(), first.player.now());
        let shared = first.player.actions_for(lab.player.scenario());
        if self.own_actions.is_empty() {
            lab.player.follow(seed, &shared, now);
        } else {
            lab.player.follow(seed, &merged(&shared, &self.own_actions), now);
        }
        lab.follow_machines();
        // Features react only to the events of the first run.
        lab.events.clear();
    }
}

/// Merges two lists of actions by time. At the same time, the shared actions come first.
fn merged(shared: &[(SimTime, Action)], own: &[(SimTime, Action)]) -> Vec<(SimTime, Action)> {
    let mut all = [shared, own].concat();
    sort::by_key(&mut all, |(at, _)| *at);
    all
}

/// Returns a time that shows the result of the latest fault or action, or else of the next scheduled one.
fn result_time(player: &Player) -> Option<SimTime> {
    let last_fault =
        player.key_events().iter().rev().find(|record| matches!(record.event, ha_lab_sim::Event::Fault { .. }));
    let last_action = player.actions()[..player.actions_done()].last().map(|(at, _)| *at);
    let next = player.run().schedule().upcoming().iter().find(|entry| !entry.is_cancelled).map(|entry| entry.at);
    let cause = last_fault.map(|record| record.at).max(last_action).or(next.filter(|at| at.us() < CATCH_UP_US))?;
    Some(cause.after(AFTERMATH_US).min(ha_lab_view::export::embed::end(player)).max(player.now()))
}

impl Lab {
    /// Whether this run's stage is one of two.
    pub fn is_half(&self) -> bool {
        self.is_twin || self.twin.is_some()
    }

    /// Returns the ID of an element of this run's stage, which differs between the two stages of a comparison.
    pub fn id(&self, name: &str) -> String {
        if self.is_twin { format!("{name}-beside") } else { name.to_owned() }
    }

    /// Sets or removes the second run, without moving the first.
    pub fn set_twin(&mut self, twin: Option<ComparedRun>) {
        self.twin = twin.map(|twin| Box::new(Twin::new(self, twin)));
        self.sync_twin();
        self.events.push(Event::TwinChanged);
        self.update_plan();
    }

    /// Brings the second run, if there is one, to this run's actions and time.
    pub fn sync_twin(&mut self) {
        if let Some(mut twin) = self.twin.take() {
            twin.follow(self);
            self.twin = Some(twin);
        }
    }

    /// Starts a comparison with a scenario. It pauses on the result of a fault, and without one plays both runs from the start.
    pub fn compare_with(&mut self, scenario: Scenario) {
        self.compare_at(scenario, result_time(&self.player));
    }

    fn compare_at(&mut self, mut scenario: Scenario, result: Option<SimTime>) {
        let from = self.time_before_jump().unwrap_or(self.destination());
        scenario.forget_story_of(self.player.scenario());
        // The space-time diagram can show only one run.
        self.set_main_view(MainView::Stage);
        self.set_twin(Some(ComparedRun { scenario, only: Vec::new() }));
        if let Some(twin) = &mut self.twin {
            twin.jump = result.map(|to| (from, to));
        }
        match result {
            Some(at) => self.seek_in_background(at, None),
            None => self.seek(SimTime::ZERO),
        }
        self.dismiss();
        self.pace.playing = result.is_none();
    }

    /// Starts a comparison with a suggested change. It pauses at `at`, if the suggestion's numbers are those of that time.
    pub fn compare_with_change(&mut self, change: Alternative, at: Option<SimTime>) {
        self.compare_at(change.scenario, at.or_else(|| result_time(&self.player)));
        if let Some(twin) = &mut self.twin {
            twin.suggested_as = Some((self.lang, change.name));
        }
    }

    /// Shows two replays of this run side by side. Their actions are scheduled, so that they can differ, also in a link.
    pub fn compare_replays(&mut self, [first, second]: [Scenario; 2]) {
        let now = self.player.now();
        self.start_excursion(Excursion { scenario: first, at: SimTime::ZERO, outage: None });
        self.compare_at(second, Some(now));
    }

    /// Returns where the playhead was before the comparison, unless the user has moved it since.
    fn time_before_jump(&self) -> Option<SimTime> {
        self.twin.as_ref()?.jump.filter(|(_, to)| *to == self.destination()).map(|(from, _)| from)
    }

    /// Ends the comparison, and continues with the first (0) or the second run.
    pub fn keep_run(&mut self, index: usize) {
        let before_jump = self.time_before_jump();
        if let Some(twin) = self.twin.take().filter(|_| index > 0) {
            // Carrying over drops the shared actions that the twin had to skip.
            let player = twin.lab.player.carry_over(twin.lab.player.scenario().clone()).player;
            let (pace, now) = (self.pace.clone(), self.destination());
            self.change_settings(|lab| lab.replace_run(player));
            self.pace = pace;
            self.seek_in_background(now, None);
        } else {
            self.set_twin(None);
            // Looking at a comparison shouldn't make the outage longer.
            if let Some(from) = before_jump {
                self.pending_seek = None;
                self.jump_to(from);
            }
        }
    }

    /// Translates an effect from the second stage to the corresponding machine or link of this run.
    ///
    /// Returns `None` if nothing is left to do. A link that only the second run has is toggled there.
    pub fn translate_from_twin(&mut self, effect: Effect) -> Option<Effect> {
        let twin = &self.twin.as_ref()?.lab;
        let counterpart = |machine| self.machine_for(twin.part(machine));
        match effect {
            Effect::Act(_) => Some(effect),
            Effect::Select(machine) => {
                self.selected = counterpart(machine)?;
                None
            }
            Effect::Open(Dialog::Faults(machine)) => Some(match counterpart(machine) {
                Some(machine) => Effect::Open(Dialog::Faults(machine)),
                None => Effect::Notify(self.lang.compare().only_there.into()),
            }),
            Effect::ToggleLink(index) => {
                let ends = |lab: &Self, link: &Link| (lab.part(link.ends.0), link.ends.1.map(|end| lab.part(end)));
                let wanted = ends(twin, twin.plan.links.get(index)?);
                let here = self.plan.links.iter().position(|link| ends(self, link) == wanted);
                if here.is_none() {
                    self.toggle_twin_link(index);
                }
                here.map(Effect::ToggleLink)
            }
            _ => None,
        }
    }

    fn toggle_twin_link(&mut self, index: usize) {
        let Some(twin) = &mut self.twin else { return };
        let before = twin.lab.player.actions_done();
        twin.lab.toggle_link(index);
        twin.own_actions.extend_from_slice(twin.lab.player.actions().get(before..).unwrap_or_default());
    }

    /// Applies an action to the second run only, and returns whether that was possible. Its later own actions are dropped.
    pub(super) fn act_on_twin(&mut self, action: Action) -> bool {
        let now = self.player.now();
        let Some(twin) = self.twin.as_mut().filter(|twin| twin.lab.player.can(&action).is_ok()) else { return false };
        twin.own_actions.retain(|(at, _)| *at <= now);
        twin.own_actions.push((now, action));
        true
    }

    /// Undoes the second run's last own action if it is the latest of all, and returns whether it was.
    pub(super) fn undo_on_twin(&mut self) -> bool {
        let shared_at = self.player.actions().last().map(|(at, _)| *at);
        let Some(twin) = &mut self.twin else { return false };
        twin.own_actions.pop_if(|(at, _)| shared_at.is_none_or(|shared_at| *at >= shared_at)).is_some()
    }

    /// Returns the machine that has this part in the system.
    pub(super) fn machine_for(&self, part: Part) -> Option<MachineId> {
        let parts = self.player.world().config().layout.parts();
        parts.into_iter().find(|(_, other)| *other == part).map(|(machine, _)| machine)
    }
}
