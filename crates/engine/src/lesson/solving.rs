//! The settings that an author attaches to a challenge, to prove that it can be solved.

use ha_lab_typed::Path;
use serde_json::{Map, Value};

use super::{Challenge, Step};
use crate::scenario::{
    Actual, Advice, Expected, Mismatch, Problems, Scenario, SetError, field_path_in, parse, set_key, to_text, to_value,
};

/// New values for settings, each named as in a challenge's `free`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SolvingSettings(pub(super) Map<String, Value>);

impl SolvingSettings {
    /// Returns the free settings in which a solution differs from the step's scenario.
    pub fn of(step: &Step, solution: &Scenario) -> Self {
        let [start, solution] = [&step.snapshot.session.scenario, solution].map(to_value);
        let mut settings = Self::default();
        for path in step.challenge.iter().flat_map(|challenge| &challenge.free) {
            let pointer = format!("/{}", path.replace('.', "/"));
            if let Some((before, after)) = start.pointer(&pointer).zip(solution.pointer(&pointer)) {
                settings.add_differences(path, before, after);
            }
        }
        settings
    }

    fn add_differences(&mut self, path: &str, before: &Value, after: &Value) {
        match (before, after) {
            _ if before == after => {}
            (Value::Object(before), Value::Object(after)) if before.keys().eq(after.keys()) => {
                for (name, value) in after {
                    self.add_differences(&format!("{path}.{name}"), &before[name], value);
                }
            }
            _ => _ = self.0.insert(path.to_owned(), after.clone()),
        }
    }

    /// Whether no setting is attached.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the scenario with these settings.
    ///
    /// # Errors
    ///
    /// Fails if a name is unknown, or a value is invalid.
    pub fn apply(&self, scenario: &Scenario) -> Result<Scenario, Problems> {
        let mut document = to_value(scenario);
        for (keys, value) in &self.0 {
            let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
            (document, _) = set_key(&document, keys, &text).map_err(|error| match error {
                SetError::Yaml(error) => Problems::from(error),
                SetError::Amount { .. } => {
                    Mismatch::at(Path::of(keys), Actual::json(value), Expected::Advice(Advice::SettingValue)).into()
                }
            })?;
        }
        parse(&to_text(&document))
    }
}

impl Step {
    /// Returns the attached settings that the challenge doesn't let its reader change.
    pub fn locked_settings(&self) -> Vec<&str> {
        let Some(Challenge { free, solved_by, .. }) = &self.challenge else { return Vec::new() };
        let is_locked = |keys: &&str| {
            let path = field_path_in(&self.snapshot.session.scenario, keys)
                .map_or_else(|| (*keys).into(), |it| it.to_string());
            // One of them contains the other.
            let overlaps = |free: &String| free.split('.').zip(path.split('.')).all(|(one, other)| one == other);
            !free.iter().any(overlaps)
        };
        solved_by.0.keys().map(String::as_str).filter(is_locked).collect()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::lesson::{Edition, Lesson};
    use crate::scenario::read;
    use crate::scenario::timings::set;

    fn lesson(solved_by: &Value) -> Result<Lesson, Problems> {
        let free = ["database.replication", "database.nodes", "clients.timeout"];
        let challenge = json!({ "goal": { "lost_writes": 0 }, "free": free, "solved_by": solved_by });
        let steps = json!([{ "moment": { "scenario": "database: 3" }, "challenge": challenge }]);
        Lesson::parse(&json!({ "lesson": 9, "steps": steps }).to_string())
    }

    #[test]
    fn settings_are_written_as_in_yaml_and_students_do_not_get_them() {
        let settings = json!({ "database.replication.mode": "sync", "database.nodes": 5, "clients.timeout": "3s" });
        let lesson = lesson(&settings).unwrap();
        let step = &lesson.steps[0];
        let solution = step.challenge.as_ref().unwrap().solved_by.apply(&step.snapshot.session.scenario).unwrap();
        let expected = read("database: {nodes: 5, replication: {mode: sync}}\nclients: {timeout: 3s}").unwrap();
        assert_eq!((&solution.system, &solution.clients), (&expected.system, &expected.clients));
        assert!(step.locked_settings().is_empty());
        assert_eq!(Lesson::parse(&lesson.edition(Edition::WithSolutions).to_json()).as_ref(), Ok(&lesson));
        assert!(!lesson.edition(Edition::Students).to_json().contains("solved_by"));
    }

    #[test]
    fn a_wrong_setting_is_reported() {
        for settings in [json!({ "database.mode": "sync" }), json!({ "clients.timeout": "soon" }), json!(["sync"])] {
            assert!(lesson(&settings).unwrap_err().0[0].path.starts_with("steps[0].challenge.solved_by"), "{settings}");
        }
        let locked = lesson(&json!({ "database.detection.heartbeat": "100ms" })).unwrap();
        assert_eq!(locked.steps[0].locked_settings(), ["database.detection.heartbeat"]);
    }

    #[test]
    fn the_solutions_of_the_course_can_be_attached() {
        let course = Lesson::from_prose(include_str!("../../../../assets/course/8-challenges.en.md"), "").unwrap();
        let solutions: Value = serde_json::from_str(include_str!("../../../../tests/data/challenges.json")).unwrap();
        let challenges = course.steps.iter().filter(|step| step.challenge.is_some());
        for (step, known) in challenges.zip(solutions.as_array().unwrap()) {
            let start = &step.snapshot.session.scenario;
            let right = known["right"].as_object().unwrap().iter();
            let document = right.fold(to_value(start), |document, (path, value)| set(&document, path, value.clone()));
            let solution = parse(&to_text(&document)).unwrap();
            let settings = SolvingSettings::of(step, &solution);
            assert_eq!(settings.apply(start), Ok(solution), "{}: {settings:?}", known["challenge"]);
        }
    }
}
