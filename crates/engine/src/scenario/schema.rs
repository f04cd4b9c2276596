//! Generates `docs/scenario.schema.json` from the types, their doc comments and the range tables. Compiled only for
//! tests.

use std::borrow::Cow;

use ha_lab_systems::ha::action::{Action, Menu, Target};
use ha_lab_systems::ha::limits;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde_json::{Value, json};

use super::Scenario;
use super::ranges::{LENGTHS, RANGES, STANDBYS};
use super::words::{MAX_WORD_CHARS, Term, Words};

/// The path of the checked-in schema.
const FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/scenario.schema.json");

impl JsonSchema for Words {
    fn schema_name() -> Cow<'static, str> {
        "Words".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        let text = |description| json!({"description": description, "type": "string", "maxLength": MAX_WORD_CHARS});
        let forms = json!({"en": text("English."), "zh": text("Chinese."), "plural": text("The English plural, if it is irregular.")});
        json_schema!({
            "type": "object",
            "propertyNames": {"enum": Term::NAMES.as_slice()},
            "additionalProperties": {"anyOf": [
                text("One word for both languages."),
                {"type": "object", "properties": forms, "additionalProperties": false},
            ]},
        })
    }
}

fn schema() -> Value {
    let mut schema = schemars::generate::SchemaSettings::draft2020_12()
        .with(|settings| settings.inline_subschemas = false)
        .into_generator()
        .into_root_schema_for::<Scenario>()
        .to_value();
    schema["$id"] = json!("https://ha-lab.example/scenario.schema.json");
    schema["title"] = json!("HA Lab scenario, version 1");
    schema["required"] = json!(["version"]);
    for range in RANGES {
        for subschema in pointers_to(&schema, range.path) {
            let subschema = schema.pointer_mut(&subschema).unwrap();
            subschema["minimum"] = json!(if range.path == STANDBYS { 0 } else { range.min });
            subschema["maximum"] = json!(range.max);
            subschema.as_object_mut().unwrap().remove("format");
        }
    }
    for length in LENGTHS {
        for subschema in pointers_to(&schema, length.path) {
            let subschema = schema.pointer_mut(&subschema).unwrap();
            let keyword = if subschema["type"] == json!("string") { "maxLength" } else { "maxItems" };
            // Fields that share a type, such as `Text`, get the highest of their limits.
            subschema[keyword] = json!(subschema[keyword].as_u64().max(json!(length.max).as_u64()));
        }
    }
    let pointers = [
        ("node", limits::SEATS),
        ("proxy", limits::PROXIES),
        ("site", limits::CLIENT_GROUPS),
        ("balancer", limits::LOAD_BALANCERS),
    ];
    for (subschema, count) in pointers {
        let pointer = one_step(&schema, "/$defs/Target", subschema).pop().unwrap();
        let subschema = schema.pointer_mut(&pointer).unwrap();
        subschema["maximum"] = json!(count - 1);
        subschema.as_object_mut().unwrap().remove("format");
    }
    schema
}

/// Returns pointers to the subschemas for the field at `path`. A pair has two.
fn pointers_to(schema: &Value, path: &str) -> Vec<String> {
    let steps = path.split('.').flat_map(|part| {
        let lists = part.matches("[]").count();
        std::iter::once(part.trim_end_matches("[]")).chain(std::iter::repeat_n("[]", lists))
    });
    let pointers = steps.fold(vec![String::new()], |pointers, step| {
        pointers.iter().flat_map(|subschema| one_step(schema, subschema, step)).collect()
    });
    assert!(!pointers.is_empty(), "the schema has no {path}");
    pointers.iter().map(|subschema| resolve(schema, subschema)).collect()
}

/// Follows references.
fn resolve(schema: &Value, pointer: &str) -> String {
    let subschema = schema.pointer(pointer).unwrap();
    subschema["$ref"].as_str().map_or_else(|| pointer.to_owned(), |to| resolve(schema, to.trim_start_matches('#')))
}

fn one_step(schema: &Value, pointer: &str, step: &str) -> Vec<String> {
    let pointer = resolve(schema, pointer);
    let subschema = schema.pointer(&pointer).unwrap();
    if step == "[]" {
        let pair = subschema["prefixItems"].as_array().map_or(0, Vec::len);
        if pair > 0 {
            return (0..pair).map(|index| format!("{pointer}/prefixItems/{index}")).collect();
        }
        return subschema.get("items").map(|_| format!("{pointer}/items")).into_iter().collect();
    }
    if subschema["properties"].get(step).is_some() {
        return vec![format!("{pointer}/properties/{step}")];
    }
    let either = ["oneOf", "anyOf"].into_iter().flat_map(|either| {
        let count = subschema[either].as_array().map_or(0, Vec::len);
        (0..count).map(move |index| format!("{either}/{index}"))
    });
    either.flat_map(|either| one_step(schema, &format!("{pointer}/{either}"), step)).collect()
}

/// Calls `visit` for every object in the schema.
fn walk(value: &Value, at: &str, visit: &mut impl FnMut(&str, &Value)) {
    visit(at, value);
    match value {
        Value::Object(fields) => fields.iter().for_each(|(key, field)| walk(field, &format!("{at}/{key}"), visit)),
        Value::Array(items) => {
            items.iter().enumerate().for_each(|(index, item)| walk(item, &format!("{at}/{index}"), visit));
        }
        _ => {}
    }
}

#[test]
fn the_documented_schema_matches_the_types() {
    let mut generated = serde_json::to_string_pretty(&schema()).unwrap();
    generated.push('\n');
    if ha_lab_test_support::is_updating() {
        std::fs::write(FILE, &generated).unwrap();
    }
    let checked_in = std::fs::read_to_string(FILE).unwrap_or_default();
    assert!(
        checked_in == generated,
        "docs/scenario.schema.json is out of date; regenerate it with HALAB_UPDATE=1 cargo test --lib schema"
    );
}

#[test]
fn every_number_of_the_format_has_a_range() {
    walk(&schema(), "", &mut |at, part| {
        let is_number = part["type"] == json!("integer") || part["type"] == json!(["integer", "null"]);
        assert!(!is_number || part["maximum"].is_i64(), "no range for the number at {at}");
    });
}

#[test]
fn every_field_has_a_description() {
    walk(&schema(), "", &mut |at, part| {
        for (name, field) in part["properties"].as_object().into_iter().flatten() {
            let option = part["required"] == json!([name]) && !part["description"].is_null();
            assert!(option || !field["description"].is_null(), "{at}: no description of {name}");
        }
    });
}

#[test]
fn every_action_is_listed() {
    let menu = Menu { zones: 2, shards: 1, ..Menu::of(Target::Master) };
    let listed = Action::listed(menu).into_iter().map(|(_, amounts)| serde_json::to_value(&amounts[0]).unwrap());
    let mut listed: Vec<_> =
        listed.map(|variant| variant.as_str().map_or_else(|| key(&variant), str::to_owned)).collect();
    let schema = schemars::schema_for!(Action).to_value();
    let variants = schema["oneOf"].as_array().unwrap();
    let plain = |variant: &Value| variant["const"].as_str().or(variant["enum"][0].as_str()).map(str::to_owned);
    let mut known: Vec<_> =
        variants.iter().map(|variant| plain(variant).unwrap_or_else(|| key(&variant["properties"]))).collect();
    listed.sort();
    known.sort();
    assert_eq!(listed, known);
}

fn key(object: &Value) -> String {
    object.as_object().unwrap().keys().next().unwrap().clone()
}
