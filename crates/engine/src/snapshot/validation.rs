//! Converts snapshot errors to validation problems with paths, for lessons and the command line.

use ha_lab_typed::Path;
use serde_json::{Value, json};

use super::{MAX_BYTES, MAX_TIME_US, SnapshotError, VERSION};
use crate::player::{SessionError, limits};
use crate::scenario::{Actual, Advice, Expected, MAX_SAFE_INTEGER, Mismatch, Problems, presets};

impl SnapshotError {
    /// Converts the error to problems. `found` is quoted when no specific field is at fault.
    pub fn problems(&self, found: String) -> Problems {
        let found = if found.is_empty() { Actual::Missing } else { Actual::Literal(found) };
        let (path, actual, expected) = match self {
            Self::TooLong => ("", Actual::LargerFile, Expected::Bytes(MAX_BYTES)),
            Self::Damaged => ("", found, Expected::Advice(Advice::WholeLink)),
            Self::Newer(newer) => ("", Actual::literal(newer), Expected::Advice(Advice::Newer { reads: VERSION })),
            Self::Unknown(name) => {
                let names = presets().iter().map(|preset| preset.name.to_owned()).collect();
                ("of", Actual::json(&name.as_str().into()), Expected::OneOf(names))
            }
            Self::Session(SessionError::Scenario(problems)) => return problems.clone(),
            Self::Session(SessionError::NotJson | SessionError::Field(_)) => {
                ("", found, Expected::Advice(Advice::InOrder))
            }
        };
        Mismatch::at(Path::of(path), actual, expected).into()
    }
}

/// Checks that the time, seed and action lists are within their limits.
pub(super) fn check(document: &Value) -> Result<(), SnapshotError> {
    let mut problems = Vec::new();
    let mut report = |path: &str, expected| {
        problems.push(Mismatch::at(Path::of(path), Actual::field(document.get(path)), expected));
    };
    for (field, max, may_be_missing) in [("at", MAX_TIME_US, false), ("seed", MAX_SAFE_INTEGER.unsigned_abs(), true)] {
        let value = &document[field];
        if !(value.as_u64().is_some_and(|number| number <= max) || may_be_missing && value.is_null()) {
            report(field, Expected::Number { min: 0, max: max.cast_signed() });
        }
    }
    for list in ["did", "undone"] {
        match &document[list] {
            Value::Null => {}
            Value::Array(actions) if actions.len() <= limits::ACTIONS => {}
            Value::Array(_) => report(list, Expected::List(Some(limits::ACTIONS))),
            _ => report(list, Expected::List(None)),
        }
    }
    Problems::check(problems).map_err(|problems| SessionError::Scenario(problems).into())
}

/// Converts an action list to the session format.
pub(super) fn actions(list: &Value) -> Value {
    let actions = list.as_array().into_iter().flatten();
    actions.map(|action| json!({ "at_us": action[0], "do": action[1] })).collect()
}

/// Rewrites error paths from the session format to the snapshot format. Built-in scenarios are valid, so any scenario
/// error must be in `but`.
pub(super) fn with_snapshot_paths(error: SessionError) -> SessionError {
    let SessionError::Scenario(mut problems) = error else { return error };
    for problem in &mut problems.0 {
        let path = &problem.path;
        let strip_list = |list: &str| path.strip_prefix(list).filter(|rest| rest.starts_with('['));
        let in_list = |rest: &str| rest.replacen("].do", "][1]", 1).replacen("].at_us", "][0]", 1);
        problem.path = match (strip_list("actions"), strip_list("undone")) {
            (Some(rest), _) => format!("did{}", in_list(rest)),
            (_, Some(rest)) => format!("undone{}", in_list(rest)),
            _ => format!("but.{path}"),
        };
    }
    SessionError::Scenario(problems)
}
