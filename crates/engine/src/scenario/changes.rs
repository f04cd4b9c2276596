//! The differences between two scenario documents, such as before and after a preset is applied.

use ha_lab_systems::sort;
use ha_lab_typed::json::{self, DeserializeError, SchemaError};
use ha_lab_typed::{Path, Step};
use serde_json::{Map, Value, json};

use super::document::Scenario;
use super::parse::parse_lenient;
use super::write::to_value;

/// A field whose value was replaced.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    /// The field, such as `system.master_standby.replication.mode`. It is `system` if the kind of system changed.
    pub path: String,
    /// The old value as it was written, or else its default. Null for an option that was off.
    pub from: Value,
    /// The new value.
    pub to: Value,
    /// Whether the old value was written in the document, rather than a default.
    pub was_written: bool,
    /// Whether the field selects one of several alternatives, each with its own options.
    pub is_choice: bool,
}

/// Returns every field that has another value in `after` than in `before`, defaults included. A choice that was replaced is
/// one change, together with its options. Neither document has to be valid.
///
/// ```
/// use ha_lab_engine::scenario::changes;
/// use serde_json::json;
///
/// let all = changes(&json!({"version": 1, "router": "vip"}), &json!({"version": 1, "router": "discovery"}));
/// assert_eq!((all.len(), all[0].path.as_str(), &all[0].from), (1, "router", &json!("vip")));
/// ```
pub fn changes(before: &Value, after: &Value) -> Vec<Change> {
    let mut found = Vec::new();
    let [from, to] = [before, after].map(|document| to_value(&parse_lenient(document)));
    compare(&from, &to, &Path::default(), &mut |at, from, to| {
        let written = at.get(before);
        found.push(Change {
            path: at.to_string(),
            from: written.unwrap_or(from).clone(),
            to: to.clone(),
            was_written: written.is_some(),
            is_choice: is_choice(at),
        });
    });
    found
}

fn compare(from: &Value, to: &Value, at: &Path, differs: &mut dyn FnMut(&Path, &Value, &Value)) {
    match (from, to) {
        (Value::Object(old), Value::Object(new)) if !is_other_choice(old, new, at) => {
            for name in sort::distinct(old.keys().chain(new.keys())) {
                compare(&from[name], &to[name], &at.key(name), differs);
            }
        }
        _ if from != to => differs(at, from, to),
        _ => {}
    }
}

/// Whether two objects select different alternatives of the choice at this path.
pub(super) fn is_other_choice(first: &Map<String, Value>, second: &Map<String, Value>, at: &Path) -> bool {
    first.len() == 1 && second.len() == 1 && first.keys().next() != second.keys().next() && is_choice(at)
}

/// Whether the field is an enum. In JSON, a struct with one field looks the same, so this asks the reader: it answers an
/// unknown name with a list of variants only for an enum.
fn is_choice(at: &Path) -> bool {
    let probe = at.0.iter().rev().fold(Value::from(""), |inner, step| match step {
        Step::Key(name) => json!({ name.as_str(): inner }),
        Step::Index(_) => Value::Array(vec![inner]),
    });
    let problem = json::deserialize::<Scenario>(&probe).map_err(DeserializeError::into_problem);
    problem.is_err_and(|problem| matches!(problem.kind, SchemaError::UnknownVariant(_)) && problem.path == *at)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn an_explicit_default_is_not_a_change() {
        assert_eq!(changes(&json!({"version": 1}), &json!({"version": 1, "clients": {"sites": 2}})), []);
    }

    #[test]
    fn written_values_are_distinguished_from_defaults() {
        let before = json!({"version": 1, "system": {"pool": {"nodes": 3}}});
        let after = json!({"version": 1, "seed": 7, "system": {"single_node": {}}});
        let found = changes(&before, &after);
        let [seed, system] = &found[..] else { panic!("{found:#?}") };
        assert_eq!((&*seed.path, &seed.from, &seed.to), ("seed", &json!(1), &json!(7)));
        assert!(!seed.was_written && !seed.is_choice);
        assert_eq!((&*system.path, &system.from), ("system", &before["system"]));
        assert!(system.was_written && system.is_choice);
    }
}
