//! Writes the difference between two scenarios as arguments of `--set`.
//!
//! The short forms come first, and each is read back. Where it means something else, the JSON field takes over.

use ha_lab_typed::{Path, json};
use serde_json::Value;

use super::super::assignment::{is_top_level_key, set_key};
use super::super::section::{INGRESSES, SERVICE_TIERS, Section};
use super::super::units::{Unit, field_of, without_unit};
use crate::scenario::products::{Product, product, service_products};
use crate::scenario::timings::set;
use crate::scenario::{Scenario, Setup, changes, to_value};

/// Returns the `key=value` arguments of `--set` that turn one scenario into another, or `None` if it finds none.
pub fn assignments(before: &Scenario, after: &Scenario) -> Option<Vec<String>> {
    product_settings(before, after).or_else(|| balancer_setting(before, after)).or_else(|| fields(before, after))
}

fn scenario_of(document: &Value) -> Option<Scenario> {
    json::deserialize(document).ok()
}

/// Returns the settings of one product, if they make the whole difference.
fn product_settings(before: &Scenario, after: &Scenario) -> Option<Vec<String>> {
    let (old, new) = (to_value(before), to_value(after));
    let tables: Vec<&Product> =
        before.product.as_deref().and_then(product).into_iter().chain(service_products(&old)).collect();
    let is_unambiguous =
        |name: &str| !is_top_level_key(name) && tables.iter().filter(|table| table.has_setting(name)).count() == 1;
    tables.iter().find_map(|table| {
        let (known, readings) = (table.read(&old), table.read(&new));
        let changed =
            readings.iter().filter(|new| !known.iter().any(|old| old.setting == new.setting && old.text == new.text));
        let all: Vec<(&str, &str)> = changed.map(|reading| (&*reading.setting.name, &*reading.text)).collect();
        // One setting is enough if the product derives the others from it.
        let given = all.chunks(1).chain([&all[..]]).find(|given| {
            given.iter().all(|(name, _)| is_unambiguous(name))
                && table.apply(&old, given).is_ok_and(|applied| scenario_of(&applied.document).as_ref() == Some(after))
        })?;
        Some(given.iter().map(|(name, text)| format!("{name}={text}")).collect())
    })
}

/// Returns a setting of the load balancers' product below their key, which is its only form in a pool.
fn balancer_setting(before: &Scenario, after: &Scenario) -> Option<Vec<String>> {
    let (section, old) = (Section::of("load_balancers", false), to_value(before));
    let table = section.product(&old)?;
    let [known, readings] = [&old, &to_value(after)].map(|document| table.read(&section.in_service(document)));
    readings.iter().filter(|reading| !known.contains(reading)).find_map(|reading| {
        let key = format!("{}.{}", section.key, reading.setting.name);
        let (read, _) = set_key(&old, &key, &reading.text).ok()?;
        (scenario_of(&read)? == *after).then(|| vec![format!("{key}={}", reading.text)])
    })
}

fn fields(before: &Scenario, after: &Scenario) -> Option<Vec<String>> {
    let (mut current, wanted, mut found) = (before.clone(), to_value(after), Vec::new());
    for change in changes(&to_value(before), &wanted) {
        let (document, path) = (to_value(&current), Path::of(&change.path));
        let value = &change.to;
        current = scenario_of(&set(&document, &change.path, value.clone()))?;
        let mut spellings = short_forms(&path, value, after).into_iter().chain([(change.path, value.to_string())]);
        let (key, text) = spellings.find(|(key, text)| {
            set_key(&document, key, text).is_ok_and(|(read, _)| scenario_of(&read).as_ref() == Some(&current))
        })?;
        found.push(format!("{key}={text}"));
    }
    (current == *after).then_some(found)
}

/// Returns the keys and values that may set a field of `scenario`, the preferred ones first.
fn short_forms(path: &Path, value: &Value, scenario: &Scenario) -> Vec<(String, String)> {
    let (field, is_pool) = (path.to_string(), matches!(scenario.system, Setup::Pool(_)));
    if !is_pool && scenario.system.options().node_option().is_some_and(|nodes| field == nodes.path || field == "system")
    {
        return vec![("database.nodes".into(), scenario.layout().data.len().to_string())];
    }
    let sections =
        SERVICE_TIERS.into_iter().chain(INGRESSES).chain(["supervisor"]).map(|key| Section::of(key, is_pool));
    // A pool's other sections are inside that of its app servers.
    let in_section = sections.rev().find_map(|section| {
        let is_count = section.count.is_some_and(|count| section.path.key(count) == *path);
        let rest = if is_count { ".nodes" } else { field.strip_prefix(&section.path.to_string())? };
        Some(format!("{}{}", section.key, without_unit(rest)))
    });
    let in_database = field.strip_prefix(&format!("system.{}.", scenario.system.name())).map(without_unit);
    let is_setting = |name: &str| scenario.product.as_deref().and_then(product).is_some_and(|it| it.has_setting(name));
    let in_database = in_database.filter(|name| !is_setting(name)).map(|name| format!("database.{name}"));
    let texts = match value {
        Value::Null => vec!["off".to_owned()],
        Value::String(word) => vec![word.clone()],
        Value::Object(_) if field == "machines.supervisor" => vec!["systemd".into(), "kubernetes".into()],
        Value::Object(fields) => fields.keys().take(1).cloned().chain(["on".into()]).collect(),
        _ => vec![value.as_i64().map_or_else(|| value.to_string(), |number| Unit::of(field_of(path)).write(number))],
    };
    let keys = in_section.or(in_database).into_iter().chain([without_unit(&field).to_owned()]);
    keys.flat_map(|key| texts.iter().map(move |text| (key.clone(), text.clone()))).collect()
}
