//! What is watched beside a moment: the same seed, actions and playhead in another scenario.
//!
//! It stands in the moment's text under `with`, as a difference from the moment's own scenario or from a ready one, whichever is
//! shorter: "the same, but synchronous" takes a few letters. Who does not know that field still opens the moment.

use serde_json::{Map, Value, json};

use super::{Moment, MomentError, Origin, difference, link, ready_made, wrong};
use crate::player::{Session, SessionError};
use crate::scenario::{Action, Problems, Scenario, to_value};
use crate::sim::SimTime;

/// The other side of a comparison.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Beside {
    /// What is played there.
    pub scenario: Scenario,
    /// What could be done by hand only there, in order of time: to a machine, for example, that the other side has not.
    pub only: Vec<(SimTime, Action)>,
}

/// The field of a moment's text in which it stands.
const WITH: &str = "with";

impl Moment {
    /// As a word for an address, with what is watched beside it.
    pub fn to_link_beside(&self, origin: &Origin, beside: &Beside) -> String {
        let mut text = self.to_map(origin);
        let mut with = Map::new();
        if let Some(but) = difference::between(&to_value(&self.session.scenario), &to_value(&beside.scenario)) {
            with.insert("but".into(), but);
        }
        let Origin(ready) = Origin::of(&beside.scenario);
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

impl Beside {
    /// What a word of an address has beside its moment; none if there is nothing.
    ///
    /// # Errors
    ///
    /// Says what is wrong with it.
    pub fn from_link(word: &str) -> Result<Option<Self>, MomentError> {
        let document = serde_json::from_str(&link::unpack(word)?).map_err(|_| MomentError::Damaged)?;
        Self::from_value(&document)
    }

    /// The same of a document that has been read.
    ///
    /// # Errors
    ///
    /// Says what is wrong with it.
    pub fn from_value(document: &Value) -> Result<Option<Self>, MomentError> {
        let moment = Moment::from_value(document)?;
        if !document[WITH].is_object() {
            return Ok(None);
        }
        let with = &document[WITH];
        let base = match with["of"].as_str() {
            Some(name) => ready_made(name)?,
            None => moment.session.scenario,
        };
        let mut scenario = to_value(&base);
        difference::lay(&with["but"], &mut scenario);
        let session = json!({
            "seed": 0, "now_us": 0, "scenario": scenario, "undone": [], "actions": wrong::actions(&with["did"]),
        });
        let session = Session::from_json(&session.to_string()).map_err(in_with)?;
        Ok(Some(Self { scenario: session.scenario, only: session.actions }))
    }
}

/// Its problems, with the places that they have in the moment.
fn in_with(error: SessionError) -> SessionError {
    let SessionError::Scenario(Problems(mut problems)) = wrong::in_moment(error) else {
        return SessionError::Field(WITH);
    };
    for problem in &mut problems {
        problem.path = format!("{WITH}.{}", problem.path);
    }
    SessionError::Scenario(Problems(problems))
}
