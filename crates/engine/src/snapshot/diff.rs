//! Diffs between JSON documents, themselves encoded as JSON.
//!
//! Where both documents have an object, the diff is an object with the changed fields. A replaced value is written
//! `[value]` and a removed field `[]`, so an explicit `null` is unambiguous.

use ha_lab_typed::Path;
use serde_json::{Map, Value};

use crate::scenario::{Scenario, field_without_defaults, to_value};

/// Returns the diff that turns one scenario into another, or `None` if they are equal. It leaves every default to the reader,
/// so a new option doesn't change it.
pub(super) fn of_scenarios(from: &Scenario, to: &Scenario) -> Option<Value> {
    let to = to_value(to);
    let mut diff = between(&to_value(from), &to)?;
    remove_defaults(&mut diff, &Path::default(), &to);
    Some(diff)
}

fn remove_defaults(diff: &mut Value, path: &Path, document: &Value) {
    // A session takes its seed from the document.
    let is_seed = |path: &Path| *path == Path::of("seed");
    match diff {
        Value::Object(fields) => {
            fields.iter_mut().for_each(|(name, change)| remove_defaults(change, &path.key(name), document));
        }
        Value::Array(value) if !value.is_empty() => {
            *value = field_without_defaults(document, path, is_seed).into_iter().collect();
        }
        _ => {}
    }
}

/// Returns the diff that turns `from` into `to`, or `None` if they are equal.
pub(crate) fn between(from: &Value, to: &Value) -> Option<Value> {
    if from == to {
        return None;
    }
    let (Value::Object(from), Value::Object(to)) = (from, to) else { return Some(Value::Array(vec![to.clone()])) };
    let mut fields = Map::new();
    for (name, value) in to {
        let change = match from.get(name) {
            Some(old) => between(old, value),
            None => Some(Value::Array(vec![value.clone()])),
        };
        if let Some(change) = change {
            fields.insert(name.clone(), change);
        }
    }
    for name in from.keys().filter(|name| !to.contains_key(*name)) {
        fields.insert(name.clone(), Value::Array(Vec::new()));
    }
    Some(Value::Object(fields))
}

/// Applies a diff to a document. Any invalid result is caught when the document is parsed.
pub(super) fn apply(diff: &Value, target: &mut Value) {
    match diff {
        Value::Array(value) => {
            if let Some(value) = value.first() {
                *target = value.clone();
            }
        }
        Value::Object(fields) => {
            if !target.is_object() {
                *target = Value::Object(Map::new());
            }
            let Value::Object(document) = target else { return };
            for (name, change) in fields {
                if *change == Value::Array(Vec::new()) {
                    document.remove(name);
                } else {
                    apply(change, document.entry(name.clone()).or_insert(Value::Null));
                }
            }
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn applying_a_diff_gives_the_target_document() {
        let from = json!({"system": {"pair": {"nodes": 2, "backup": null}}, "list": [1, 2], "same": {"deep": true}});
        let to = json!({"system": {"single": {"backup": null}}, "list": [1], "same": {"deep": true}, "new": null});
        let diff = between(&from, &to).expect("they differ");
        assert_eq!(diff, json!({"system": {"single": [{"backup": null}], "pair": []}, "list": [[1]], "new": [null]}));
        let mut applied = from.clone();
        apply(&diff, &mut applied);
        assert_eq!(applied, to);
        assert_eq!(between(&to, &to), None);
    }

    #[test]
    fn an_empty_or_invalid_diff_changes_nothing() {
        let mut document = json!({"a": 1});
        for invalid in [json!(null), json!(7), json!("x"), json!({})] {
            apply(&invalid, &mut document);
        }
        assert_eq!(document, json!({"a": 1}));
    }
}
