//! The comparison stored with a snapshot: another scenario with the same seed, actions and playhead.
//!
//! It is stored in the `with` field as a diff against the snapshot's scenario or a built-in one, whichever is shorter,
//! so "the same, but synchronous" takes only a few characters. Readers that don't support the field can still open the
//! snapshot.

use ha_lab_sim::SimTime;
use serde_json::{Map, Value, json};

use super::{PresetDiff, Snapshot, SnapshotError, diff, link, ready_made, validation};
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
    pub fn to_link_beside(&self, origin: &PresetDiff, beside: &ComparedRun) -> String {
        let mut text = self.to_map(origin);
        let mut with = Map::new();
        if let Some(but) = diff::between(&to_value(&self.session.scenario), &to_value(&beside.scenario)) {
            with.insert("but".into(), but);
        }
        let PresetDiff(ready) = PresetDiff::of(&beside.scenario);
        let length = |fields: &Map<String, Value>| json!(fields).to_string().len();
        if ready.contains_key("of") && length(&ready) < length(&with) {
            with = ready;
        }
        if !beside.only.is_empty() {
            let actions = beside.only.iter().map(|(at, action)| json!([at.us(), to_value(action)])).collect();
            with.insert("did".into(), actions);
        }
        text.insert(WITH.into(), Value::Object(with));
        link::pack(&Value::Object(text).to_string())
    }
}

impl ComparedRun {
    /// Returns the comparison in an encoded link, or `None` if there is none.
    ///
    /// # Errors
    ///
    /// Fails if the link is damaged or its contents are invalid.
    pub fn from_link(word: &str) -> Result<Option<Self>, SnapshotError> {
        let document = serde_json::from_str(&link::unpack(word)?).map_err(|_| SnapshotError::Damaged)?;
        Self::from_value(&document)
    }

    /// Like [`Self::from_link`], for an already parsed document.
    ///
    /// # Errors
    ///
    /// Fails if the snapshot or the comparison is invalid.
    pub fn from_value(document: &Value) -> Result<Option<Self>, SnapshotError> {
        let moment = Snapshot::from_value(document)?;
        if !document[WITH].is_object() {
            return Ok(None);
        }
        let with = &document[WITH];
        let base = match with["of"].as_str() {
            Some(name) => ready_made(name)?,
            None => moment.session.scenario,
        };
        let mut scenario = to_value(&base);
        diff::lay(&with["but"], &mut scenario);
        let session = json!({
            "seed": 0, "now_us": 0, "scenario": scenario, "undone": [], "actions": validation::actions(&with["did"]),
        });
        let session = Session::from_json(&session.to_string()).map_err(in_with)?;
        Ok(Some(Self { scenario: session.scenario, only: session.actions }))
    }
}

/// Rewrites error paths to point into the snapshot's `with` field.
fn in_with(error: SessionError) -> SessionError {
    let SessionError::Scenario(Problems(mut problems)) = validation::in_moment(error) else {
        return SessionError::Field(WITH);
    };
    for problem in &mut problems {
        problem.path = format!("{WITH}.{}", problem.path);
    }
    SessionError::Scenario(Problems(problems))
}
