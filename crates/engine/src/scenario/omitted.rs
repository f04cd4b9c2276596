//! Restores the options that a saved scenario omits while they are off, so that older releases can read it.

use ha_lab_systems::ha::config::Apply;
use ha_lab_systems::ha::options::{Field, FieldType, HasOptions};
use ha_lab_systems::ha::sentinel::FullSync;
use serde::Serialize;
use serde_json::Value;

use super::document::Scenario;
use super::parse::parse_lenient;
use super::write::{to_value, to_value_with_omitted};

/// Adds every option that is omitted because it is off, so that an editor has a value to show and change.
///
/// The document may be invalid or incomplete. Options in lists and in missing objects are not added.
pub fn add_omitted_options(document: &mut Value) {
    let scenario = parse_lenient(document);
    add_all(document, &to_value(&scenario), &scenario);
}

/// Returns the document with every default written out, and without the fields that can't be read.
pub(super) fn complete(document: &Value) -> Value {
    let scenario = parse_lenient(document);
    let saved = to_value(&scenario);
    let mut complete = saved.clone();
    add_all(&mut complete, &saved, &scenario);
    complete
}

/// Adds the options that `saved`, the written form of `scenario`, omits.
fn add_all(document: &mut Value, saved: &Value, scenario: &Scenario) {
    let has_links = document["view"].get("links").is_some();
    add(document, saved, &to_value_with_omitted(scenario), Scenario::OPTIONS);
    // Unlike other lists, an empty one turns `links` on.
    if let Some(view) = document.get_mut("view").and_then(Value::as_object_mut).filter(|_| !has_links) {
        view.remove("links");
    }
}

/// An option is omitted if it is in `complete` but not in `saved`.
fn add(document: &mut Value, saved: &Value, complete: &Value, options: &[Field]) {
    let Some(fields) = document.as_object_mut() else { return };
    for option in options.iter().filter(|option| complete.get(option.name).is_some()) {
        let Some(saved) = saved.get(option.name) else {
            fields.entry(option.name).or_insert_with(|| off(option));
            continue;
        };
        if let (FieldType::Part(inner), Some(part)) = (option.holds, fields.get_mut(option.name)) {
            add(part, saved, &complete[option.name], inner);
        }
    }
}

/// Returns the value of an option that is off.
fn off(option: &Field) -> Value {
    match option.holds {
        FieldType::Flag => false.into(),
        FieldType::Number { .. } if option.when_on.is_none() => 0.into(),
        FieldType::Length(_) => Value::Array(Vec::new()),
        // These two are omitted while they have their defaults, and are never null.
        FieldType::Part(inner) if option.name == "apply" => with_omitted(&Apply::default(), inner),
        FieldType::Part(inner) if option.name == "full_sync" => with_omitted(&FullSync::default(), inner),
        FieldType::Number { .. } | FieldType::Part(_) => Value::Null,
    }
}

fn with_omitted(part: &impl Serialize, options: &[Field]) -> Value {
    let mut value = to_value(part);
    add(&mut value, &to_value(part), &to_value_with_omitted(part), options);
    value
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::super::{parse, presets};
    use super::*;

    #[test]
    fn omitted_options_are_added_without_changing_the_scenario() {
        for preset in presets() {
            let mut scenario = parse(preset.json).unwrap();
            scenario.faults.scheduled.clear();
            let mut document = to_value(&scenario);
            add_omitted_options(&mut document);
            assert_eq!(parse(&document.to_string()).as_ref(), Ok(&scenario), "{}", preset.name);
            let mut complete = to_value_with_omitted(&scenario);
            // The vocabulary is not an option that a form switches on.
            for value in [&mut document, &mut complete] {
                value.as_object_mut().unwrap().retain(|name, _| !["product", "words"].contains(&name.as_str()));
            }
            // Without `logs`, the run decides, so it isn't off.
            for value in [&mut document, &mut complete] {
                value["view"].as_object_mut().unwrap().remove("logs");
            }
            complete["view"].as_object_mut().unwrap().remove("control");
            complete["view"].as_object_mut().unwrap().remove("sequence");
            complete["view"].as_object_mut().unwrap().remove("links");
            assert_eq!(count_fields(&document), count_fields(&complete), "{}", preset.name);
        }
    }

    fn count_fields(value: &Value) -> usize {
        let inner =
            |(name, value): (&String, _)| if name == "apply" || name == "full_sync" { 0 } else { count_fields(value) };
        value.as_object().map_or(0, |fields| fields.len() + fields.iter().map(inner).sum::<usize>())
    }

    #[test]
    fn an_invalid_document_keeps_its_values() {
        let mut document = json!({"system": {"master_standby": {"copy_us": "soon"}}, "machines": {}, "clients": {}});
        add_omitted_options(&mut document);
        let nodes = json!({
            "copy_us": "soon", "never_promoted": 0, "min_replicas": null, "monitor": null, "replica_priorities": [],
            "apply": {"write_us": 0, "workers": 1, "delays_us": []}, "log_writes": null, "sync_interval_writes": 0,
        });
        assert_eq!(document["system"], json!({"master_standby": nodes}));
        assert_eq!(document["machines"], json!({"names": [], "assumed": [], "supervisor": null}));
        assert_eq!((document.get("service"), document.get("network")), (Some(&Value::Null), None));
    }
}
