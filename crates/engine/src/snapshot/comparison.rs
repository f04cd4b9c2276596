//! The comparison stored with a snapshot: another scenario with the same seed, actions and playhead.
//!
//! It is stored in the `with` field as a diff against the snapshot's scenario or a built-in one, whichever is shorter,
//! so "the same, but synchronous" takes only a few characters.

use ha_lab_sim::SimTime;
use serde_json::{Map, Value, json};

use super::{PresetDiff, Snapshot, SnapshotError, built_in_scenario, diff, link, validation};
use crate::player::{Session, SessionError};
use crate::scenario::{Action, Problems, Scenario, to_value};

/// The other side of a comparison.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ComparedRun {
    /// The scenario to compare with.
    pub scenario: Scenario,
    /// User actions that apply only to this side, such as those on a machine that the other side lacks, sorted by time.
    pub only: Vec<(SimTime, Action)>,
}

/// The snapshot field that holds the comparison.
const WITH: &str = "with";

impl Snapshot {
    /// Encodes the snapshot and its comparison for use in a URL.
    pub fn to_link_beside(&self, preset_diff: &PresetDiff, compared: &ComparedRun) -> String {
        let mut document = self.to_map(preset_diff);
        let mut with = Map::new();
        if let Some(changes) = diff::of_scenarios(&self.session.scenario, &compared.scenario) {
            with.insert("but".into(), changes);
        }
        let PresetDiff(built_in) = PresetDiff::of(&compared.scenario);
        let length = |fields: &Map<String, Value>| json!(fields).to_string().len();
        if built_in.contains_key("of") && length(&built_in) < length(&with) {
            with = built_in;
        }
        if !compared.only.is_empty() {
            let actions = compared.only.iter().map(|(at, action)| json!([at.us(), to_value(action)])).collect();
            with.insert("did".into(), actions);
        }
        document.insert(WITH.into(), Value::Object(with));
        link::pack(&Value::Object(document).to_string())
    }
}

impl ComparedRun {
    /// Returns the comparison in an encoded link, or `None` if there is none.
    ///
    /// # Errors
    ///
    /// Fails if the link is damaged or its contents are invalid.
    pub fn from_link(link: &str) -> Result<Option<Self>, SnapshotError> {
        let document = serde_json::from_str(&link::unpack(link)?).map_err(|_| SnapshotError::Damaged)?;
        Self::from_value(&document)
    }

    /// Like [`Self::from_link`], for an already parsed document.
    ///
    /// # Errors
    ///
    /// Fails if the snapshot or the comparison is invalid.
    pub fn from_value(document: &Value) -> Result<Option<Self>, SnapshotError> {
        let snapshot = Snapshot::from_value(document)?;
        if !document[WITH].is_object() {
            return Ok(None);
        }
        let with = &document[WITH];
        let base = match with["of"].as_str() {
            Some(name) => built_in_scenario(name)?,
            None => snapshot.session.scenario,
        };
        let mut scenario = to_value(&base);
        diff::apply(&with["but"], &mut scenario);
        let session = json!({
            "seed": 0, "now_us": 0, "scenario": scenario, "undone": [], "actions": validation::actions(&with["did"]),
        });
        let session = Session::from_json(&session.to_string()).map_err(with_comparison_paths)?;
        Ok(Some(Self { scenario: session.scenario, only: session.actions }))
    }
}

/// Rewrites error paths to point into the snapshot's `with` field.
fn with_comparison_paths(error: SessionError) -> SessionError {
    let SessionError::Scenario(Problems(mut problems)) = validation::with_snapshot_paths(error) else {
        return SessionError::Field(WITH);
    };
    for problem in &mut problems {
        problem.path = format!("{WITH}.{}", problem.path);
    }
    SessionError::Scenario(Problems(problems))
}
