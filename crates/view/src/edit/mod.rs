//! Editing the system on the stage: adding, removing and renaming nodes, the quick settings, and building a service.
//!
//! What a running system can do is an [`Action`](ha_lab_engine::scenario::Action). Everything else is an [`Edit`] of the
//! scenario, which is always valid.

pub mod build;
pub mod manager;
mod names;
mod nodes;
mod quick;
mod renumber;
#[cfg(test)]
mod tests;

use ha_lab_engine::player::{Player, Session};
use ha_lab_engine::scenario::{NameOf, Problem, Scenario, to_yaml};
use ha_lab_sim::{Event, Micros, Origin, SimTime};
use ha_lab_systems::ha::Impact;
use ha_lab_text::{Lang, carried_over, edit, expected_of_field, location, should_be};
pub use names::rename;
pub use nodes::{Addition, add_action, add_label, add_node, membership_change, remove_node};
pub(crate) use quick::quick_names;
pub use quick::{QuickSelect, QuickSetting, quick_settings};
pub(crate) use renumber::forget_missing_machines;

/// How long before a fault its replay starts.
const LEAD_US: Micros = 1_000_000;

/// A change to the scenario.
#[derive(Clone, Debug)]
pub struct Edit {
    /// The new state.
    pub change: Change,
    /// The edit's name, for undo and redo.
    pub title: String,
    /// The notice to show; may be empty.
    pub notice: String,
    /// Whether the edit starts another system, instead of changing the current one.
    pub starts_over: bool,
}

/// What an [`Edit`] replaces.
#[derive(Clone, Debug)]
pub enum Change {
    /// The machines' names. The run goes on.
    Names(Vec<NameOf>),
    /// The whole run.
    Run(Box<Session>),
}

impl Edit {
    /// Returns an edit that runs a typed scenario, whose events include the user's actions. It resumes just before the change takes
    /// effect, or at the same time if that is still ahead.
    pub fn typed(player: &Player, scenario: Scenario, lang: Lang) -> Self {
        let old = player.as_scenario();
        let (before, after) = (&old.faults.scheduled, &scenario.faults.scheduled);
        let changed = before.iter().chain(after).filter(|event| !before.contains(event) || !after.contains(event));
        let first_change = changed.map(|event| SimTime::from_us(event.span_us().0)).filter(|at| *at <= player.now());
        let is_other_system =
            (old.config(old.seed), &old.network) != (scenario.config(scenario.seed), &scenario.network);
        let replayed = first_change.chain(last_fault(player).filter(|_| is_other_system)).min();
        let now = replayed.map_or(player.now(), |at| SimTime::from_us(at.us().saturating_sub(LEAD_US)));
        let title = lang.text_view().edit_title.to_owned();
        let starts_over = is_rewritten(player.scenario(), &scenario);
        let change = Change::Run(Box::new(Session { now, ..Session::of(scenario) }));
        Self { change, title, notice: String::new(), starts_over }
    }

    /// Returns an edit that runs the scenario with other settings and the same actions.
    pub fn of_settings(player: &Player, scenario: Scenario, lang: Lang) -> Self {
        Self::replay(player, player, scenario, lang, lang.own_systems().changing_settings.to_owned(), "")
    }

    /// Returns an edit that runs another scenario with the `actions` player's actions. It resumes just before the last fault that
    /// `player` has shown, so that you see the difference, or else at the same time.
    fn replay(
        player: &Player,
        actions: &Player,
        mut scenario: Scenario,
        lang: Lang,
        title: String,
        done: &str,
    ) -> Self {
        forget_outdated_texts(&mut scenario, player.scenario());
        let carried = actions.carry_over(scenario);
        let fault_at = last_fault(player);
        let now = fault_at.map_or(player.now(), |at| SimTime::from_us(at.us().saturating_sub(LEAD_US)));
        let replayed = edit::replayed(lang, fault_at.is_some(), fault_at.and_then(|at| incident_us(player, at)));
        let dropped = carried_over(lang, 0, &carried.dropped);
        let notice = [done, &replayed, &dropped].join(if lang == Lang::En { " " } else { "" }).trim().to_owned();
        Self {
            change: Change::Run(Box::new(Session { now, ..carried.player.session() })),
            title,
            notice,
            starts_over: false,
        }
    }
}

/// Clears a built-in scenario's or a template's title and description, if an edit has made them untrue.
pub fn forget_outdated_texts(scenario: &mut Scenario, before: &Scenario) {
    scenario.forget_story_of(before);
    build::forget_template_of(scenario, before);
}

/// Returns a single machine without faults, to build a system from.
pub fn blank_scenario() -> Scenario {
    build::one_machine()
}

/// Whether a typed scenario was written over the old one: several lines of the old one's text are gone, and at least a third.
fn is_rewritten(old: &Scenario, new: &Scenario) -> bool {
    const SEVERAL: usize = 3;
    let (old, new) = (to_yaml(old), to_yaml(new));
    let gone = old.lines().filter(|line| !new.lines().any(|kept| kept == *line)).count();
    gone >= SEVERAL.max(old.lines().count().div_ceil(3))
}

/// Describes a validation error in one line.
fn problem_text(problem: &Problem, lang: Lang) -> String {
    format!("{}: {}", location(lang, problem), should_be(lang, &expected_of_field(lang, &problem.expected)))
}

/// Returns the time of the last injected fault up to the playhead.
fn last_fault(player: &Player) -> Option<SimTime> {
    let is_fault = |event: &Event<_>| match event {
        Event::Fault { origin: Origin::Hand | Origin::Schedule, fault } => Impact::of(fault) == Impact::Harm,
        _ => false,
    };
    player.key_events().iter().rfind(|recorded| is_fault(&recorded.event)).map(|recorded| recorded.at)
}

/// Returns the duration of the incident that followed the fault at this time, if it has ended.
fn incident_us(player: &Player, fault_at: SimTime) -> Option<Micros> {
    let incident = ha_lab_engine::explain::main_incident(player)?;
    Some(incident.length_us()).filter(|us| *us > 0 && incident.ended.is_some_and(|ended| ended > fault_at))
}
