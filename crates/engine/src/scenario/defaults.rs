//! Adds the defaults to a scenario's document, which a form needs, or removes them, which keeps links and YAML short.

use ha_lab_typed::{Path, Step, json};
use serde_json::{Value, json};

use super::document::Scenario;
use super::parse::parse_lenient;
use super::timings::merge;
use super::write::to_value;

/// Returns the document with every default written out, and without the fields that can't be read.
pub(super) fn complete(document: &Value) -> Value {
    to_value(&parse_lenient(document))
}

/// Returns the document with a default for every field that it lacks. Invalid values stay.
pub fn with_defaults(document: &Value) -> Value {
    let mut filled = complete(document);
    merge(document, &mut filled, &Path::default());
    filled
}

/// Returns a field of a complete document without the defaults in it, or `None` if it can be left out as a whole. Lists stay
/// whole, and so do the fields that `is_kept` selects.
pub(crate) fn field_without_defaults(document: &Value, field: &Path, is_kept: fn(&Path) -> bool) -> Option<Value> {
    let Some(Step::Key(name)) = field.0.first() else { return None };
    // The sections' defaults don't depend on each other, so reading one is enough.
    let mut section = json!({ name.as_str(): document[name] });
    let read = |section: &Value| json::deserialize::<Scenario>(section).ok();
    let wanted = read(&section);
    let is_in_list = |path: &Path| path.0.iter().any(|step| matches!(step, Step::Index(_)));
    prune_field(&mut section, field, &|path, smaller| !is_in_list(path) && !is_kept(path) && read(smaller) == wanted);
    field.get_mut(&mut section).map(Value::take)
}

/// Returns a scenario's document without its defaults, except in the fields that `is_kept` selects.
pub(crate) fn without_defaults(scenario: &Scenario, is_kept: fn(&Path) -> bool) -> Value {
    let document = to_value(scenario);
    let mut short = json!({ "version": scenario.version });
    for name in document.as_object().into_iter().flat_map(serde_json::Map::keys) {
        if let Some(section) = field_without_defaults(&document, &Path::of(name), is_kept) {
            short[name] = section;
        }
    }
    short
}

/// Removes every field below `path` that `is_needless` selects. It gets the field's path, and the document without the field.
pub(super) fn prune(document: &mut Value, path: &Path, is_needless: &dyn Fn(&Path, &Value) -> bool) {
    match path.get(document) {
        Some(Value::Array(items)) => {
            (0..items.len()).for_each(|index| prune(document, &path.index(index), is_needless));
        }
        Some(Value::Object(fields)) => {
            let fields: Vec<Path> = fields.keys().map(|name| path.key(name)).collect();
            for field in &fields {
                prune_field(document, field, is_needless);
            }
        }
        _ => {}
    }
}

fn prune_field(document: &mut Value, field: &Path, is_needless: &dyn Fn(&Path, &Value) -> bool) {
    let (Some(Step::Key(name)), parent) = (field.0.last(), field.parent()) else { return };
    let Some(value) = parent.get_mut(document).and_then(|parent| parent.as_object_mut()?.remove(name)) else { return };
    if !is_needless(field, document)
        && let Some(parent) = parent.get_mut(document)
    {
        parent[name] = value;
        prune(document, field, is_needless);
    }
}

#[cfg(test)]
mod tests {
    use super::super::{parse, presets, read};
    use super::*;

    #[test]
    fn a_scenario_is_the_same_without_its_defaults() {
        for preset in presets() {
            let scenario = preset.scenario();
            let short = without_defaults(&scenario, |_| false);
            assert_eq!(parse(&short.to_string()).as_ref(), Ok(&scenario), "{}", preset.name);
            assert_eq!(with_defaults(&short), to_value(&scenario), "{}", preset.name);
        }
    }

    #[test]
    fn only_what_differs_from_the_defaults_is_left() {
        let scenario = read("seed: 7\ndatabase: {type: cluster, members: 5}").unwrap();
        let short = without_defaults(&scenario, |_| false);
        assert_eq!((&short["seed"], &short["system"]["cluster"]["members"]), (&7.into(), &5.into()));
        assert_eq!((short.get("faults"), short["system"]["cluster"].get("arbiters")), (None, None));
    }

    #[test]
    fn an_invalid_document_keeps_its_values() {
        let filled = with_defaults(&json!({"system": {"master_standby": {"copy_us": "soon"}}, "typo": 1}));
        let nodes = &filled["system"]["master_standby"];
        assert_eq!(
            (&nodes["copy_us"], &nodes["never_promoted"], &filled["typo"]),
            (&"soon".into(), &0.into(), &1.into())
        );
        assert_eq!(with_defaults(&json!({"system": {"clutser": {}}}))["system"], json!({"clutser": {}}));
    }
}
