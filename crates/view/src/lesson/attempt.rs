//! A reader's attempt at a challenge: the settings that may be changed, and the scenario that results.

use ha_lab_engine::explain::faults;
use ha_lab_engine::lesson::Step;
use ha_lab_engine::player::{Player, Session};
use ha_lab_engine::scenario::{Scenario, parse, read_back};
use ha_lab_sim::{Micros, SimTime};
use ha_lab_study::judge::graded_scenario;
use ha_lab_systems::ha::Impact;
use ha_lab_systems::measure::ServiceIncident;
use ha_lab_text::Lang;
use serde_json::Value;

use crate::forms::settings::{self, Draft, Field, Page};

/// How far into an outage the worst run opens. By then, the clients have noticed it.
const INTO_OUTAGE_US: Micros = 3_000_000;
/// How long before its fault a graded run starts to play.
const BEFORE_FAULT_US: Micros = 2_000_000;

/// The reader's changes to a challenge's system.
#[derive(Clone, Debug, PartialEq)]
pub struct Attempt {
    draft: Draft,
    scenario: Scenario,
    is_valid: bool,
    /// The number of hints that have been revealed.
    pub hints: usize,
}

impl Attempt {
    /// Starts with the challenge's own system.
    pub fn new(step: &Step) -> Self {
        Self::of(step.snapshot.session.scenario.clone(), 0)
    }

    fn of(scenario: Scenario, hints: usize) -> Self {
        Self { draft: Draft::of(&scenario), scenario, is_valid: true, hints }
    }

    /// Serializes the last valid settings and the number of hints.
    pub fn to_text(&self) -> String {
        serde_json::json!([1, self.scenario.to_json(), self.hints]).to_string()
    }

    /// Restores an attempt. Returns `None` if the text is invalid or doesn't fit this challenge.
    pub fn from_text(step: &Step, text: &str) -> Option<Self> {
        let (1, scenario, hints): (u32, String, usize) = read_back(text).ok()? else { return None };
        Some(Self { hints, ..Self::with_solution(step, &parse(&scenario).ok()?)? })
    }

    /// Starts with the settings of a solution. Returns `None` if it doesn't fit this challenge.
    pub fn with_solution(step: &Step, solution: &Scenario) -> Option<Self> {
        Some(Self::of(graded_scenario(step, solution).ok()?, 0))
    }

    /// Returns the form's document, which may be invalid.
    pub fn draft(&self) -> &Draft {
        &self.draft
    }

    /// Returns the scenario of the last valid settings. It is both shown and graded.
    pub fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// Whether the form's settings are valid, and so are those of [`Self::scenario`].
    pub fn is_valid(&self) -> bool {
        self.is_valid
    }

    /// Sets the field at a JSON pointer.
    pub fn set(&mut self, step: &Step, pointer: &str, value: Value) {
        self.draft.set(pointer, value);
        let scenario = self.draft.scenario().and_then(|edited| graded_scenario(step, &edited).ok());
        self.is_valid = scenario.is_some();
        if let Some(scenario) = scenario {
            self.scenario = scenario;
        }
    }

    /// Returns to the challenge's own settings, and keeps the hints.
    pub fn reset(&mut self, step: &Step) {
        *self = Self { hints: self.hints, ..Self::new(step) };
    }

    /// Returns the fields that the challenge lets the reader change, by their page in the settings.
    pub fn fields(&self, step: &Step, lang: Lang) -> Vec<(Page, Vec<Field>)> {
        let free: Vec<String> =
            step.challenge.iter().flat_map(|challenge| &challenge.free).map(|path| settings::pointer(path)).collect();
        let is_free = |field: &Field| {
            free.iter()
                .filter_map(|free| field.pointer.strip_prefix(free))
                .any(|rest| rest.is_empty() || rest.starts_with('/'))
        };
        let of_page = |page| {
            (page, settings::fields(self.draft.fields(), page, lang).into_iter().filter(is_free).collect::<Vec<_>>())
        };
        Page::ALL.iter().copied().map(of_page).filter(|(_, fields)| !fields.is_empty()).collect()
    }

    /// Returns the run of the current settings, at the step's time.
    pub fn session(&self, step: &Step) -> Session {
        Session {
            scenario: self.scenario.clone(),
            actions: Vec::new(),
            undone: Vec::new(),
            ..step.snapshot.session.clone()
        }
    }
}

/// Returns the time at which a failed run is opened: in its first split brain, or else in its longest outage, or else at its end.
pub fn failure_time(scenario: &Scenario, end: SimTime) -> SimTime {
    let mut player = Player::new(scenario.clone());
    player.seek(end);
    let recorder = player.metrics_recorder();
    let split_brain = recorder.split_brains().first().map(|split| (split.from, split.until));
    let longest = recorder.service_incidents(end).into_iter().max_by_key(ServiceIncident::failing_us);
    let failure = split_brain.or(longest.map(|outage| (outage.started, outage.ended)));
    failure.map_or(end, |(from, until)| from.after((until.unwrap_or(end).since(from) / 2).min(INTO_OUTAGE_US)))
}

/// Returns the time from which a graded run is played: shortly before the last fault before its split brain or its longest outage, or else
/// before its first fault.
pub fn replay_start(scenario: &Scenario, end: SimTime) -> SimTime {
    let mut player = Player::new(scenario.clone());
    let first = player.run().schedule().upcoming().first().map(|entry| entry.at);
    player.seek(end);
    let recorder = player.metrics_recorder();
    let longest = recorder.service_incidents(end).into_iter().max_by_key(ServiceIncident::failing_us);
    let began = recorder.split_brains().first().map(|split| split.from).or(longest.map(|incident| incident.started));
    let fault = began.and_then(|began| {
        faults(&player, SimTime::ZERO, began).rfind(|(_, fault)| Impact::of(fault) != Impact::Repair)
    });
    let fault = fault.map(|(at, _)| at).or(first);
    SimTime::from_us(fault.map_or(0, |at| at.us().saturating_sub(BEFORE_FAULT_US)))
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::lesson::Lesson;
    use ha_lab_systems::measure::Level;
    use serde_json::json;

    use super::*;

    fn challenges() -> Vec<Step> {
        let en = include_str!("../../../../assets/course/8-challenges.en.md");
        let zh = include_str!("../../../../assets/course/8-challenges.zh.md");
        Lesson::from_prose(en, zh).unwrap().steps.into_iter().filter(|step| step.challenge.is_some()).collect()
    }

    #[test]
    fn every_free_setting_of_the_course_has_a_field() {
        for step in challenges() {
            let fields: Vec<Field> =
                Attempt::new(&step).fields(&step, Lang::En).into_iter().flat_map(|(_, fields)| fields).collect();
            for path in &step.challenge.as_ref().unwrap().free {
                assert!(fields.iter().any(|field| field.pointer.starts_with(&settings::pointer(path))), "{path}");
            }
            assert!(fields.iter().all(|field| !field.pointer.starts_with("/faults")));
        }
    }

    #[test]
    fn only_valid_changes_of_free_settings_reach_the_scenario_and_are_restored() {
        let step = &challenges()[2];
        let mut attempt = Attempt::new(step);
        attempt.set(step, "/seed", json!(99));
        assert_eq!(*attempt.scenario(), step.snapshot.session.scenario);
        attempt.set(step, "/router/proxy/proxies", json!(2));
        let changed = attempt.scenario().clone();
        assert_ne!(changed, step.snapshot.session.scenario);
        attempt.set(step, "/router/proxy/proxies", json!("many"));
        assert!(!attempt.is_valid());
        attempt.hints = 1;
        let restored = Attempt::from_text(step, &attempt.to_text()).unwrap();
        assert_eq!((restored.scenario(), restored.hints, restored.is_valid()), (&changed, 1, true));
        assert_eq!(Attempt::from_text(step, "[2]"), None);
    }

    #[test]
    fn a_failed_run_opens_while_the_service_is_down() {
        let scenario = &challenges()[0].snapshot.session.scenario;
        let at = failure_time(scenario, SimTime::from_us(60_000_000));
        let mut player = Player::new(scenario.clone());
        player.seek(at);
        assert_eq!(player.metrics_recorder().status(at).map(|status| status.level), Some(Level::Down));
    }
}
