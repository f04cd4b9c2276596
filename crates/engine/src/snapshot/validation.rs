//! Converts snapshot errors to validation problems with paths, for lessons and the command line.

use serde_json::{Value, json};

use super::{MAX_BYTES, MAX_TIME_US, SnapshotError, VERSION};
use crate::player::{SessionError, limits};
use crate::scenario::{Advice, EXACT, Expected, Problem, Problems, presets, quote, single};

impl SnapshotError {
    /// Converts the error to problems. `found` is quoted when no specific field is at fault.
    pub fn problems(&self, found: String) -> Problems {
        match self {
            Self::TooLong => single(String::new(), "a larger file".to_owned(), Expected::Bytes(MAX_BYTES)),
            Self::Damaged => single(String::new(), found, Expected::Advice(Advice::WholeLink)),
            Self::Newer(newer) => {
                let reads = Advice::Newer { reads: VERSION };
                single(String::new(), newer.to_string(), Expected::Advice(reads))
            }
            Self::Unknown(name) => {
                let names = presets().iter().map(|preset| preset.name.to_owned()).collect();
                single("of".to_owned(), quote(&name.as_str().into()), Expected::OneOf(names))
            }
            Self::Session(SessionError::Scenario(problems)) => problems.clone(),
            Self::Session(SessionError::NotJson | SessionError::Field(_)) => {
                single(String::new(), found, Expected::Advice(Advice::InOrder))
            }
        }
    }
}

/// Checks that the time, seed and action lists are within their limits.
pub(super) fn check(document: &Value) -> Result<(), SnapshotError> {
    let mut problems = Vec::new();
    let mut complain = |path: &str, expected| {
        let found = document.get(path).map(quote).unwrap_or_default();
        problems.push(Problem { path: path.to_owned(), found, expected });
    };
    for (field, most, may_be_missing) in [("at", MAX_TIME_US, false), ("seed", EXACT.unsigned_abs(), true)] {
        let value = &document[field];
        if !(value.as_u64().is_some_and(|number| number <= most) || may_be_missing && value.is_null()) {
            complain(field, Expected::Number { min: 0, max: most.cast_signed() });
        }
    }
    for list in ["did", "undone"] {
        match &document[list] {
            Value::Null => {}
            Value::Array(actions) if actions.len() <= limits::ACTIONS => {}
            Value::Array(_) => complain(list, Expected::List(Some(limits::ACTIONS))),
            _ => complain(list, Expected::List(None)),
        }
    }
    if problems.is_empty() { Ok(()) } else { Err(SessionError::Scenario(Problems(problems)).into()) }
}

/// Converts an action list to the session format.
pub(super) fn actions(list: &Value) -> Value {
    let actions = list.as_array().into_iter().flatten();
    actions.map(|action| json!({ "at_us": action[0], "do": action[1] })).collect()
}

/// Rewrites error paths from the session format to the snapshot format. Built-in scenarios are valid, so any scenario
/// error must be in `but`.
pub(super) fn in_moment(error: SessionError) -> SessionError {
    let SessionError::Scenario(mut problems) = error else { return error };
    for problem in &mut problems.0 {
        let path = &problem.path;
        let of = |list: &str| path.strip_prefix(list).filter(|rest| rest.starts_with('['));
        let in_list = |rest: &str| rest.replacen("].do", "][1]", 1).replacen("].at_us", "][0]", 1);
        problem.path = match (of("actions"), of("undone")) {
            (Some(rest), _) => format!("did{}", in_list(rest)),
            (_, Some(rest)) => format!("undone{}", in_list(rest)),
            _ => format!("but.{path}"),
        };
    }
    SessionError::Scenario(problems)
}
