//! Default timings of real systems, with their sources and how far the simulator can model them.
//!
//! Each preset is derived from a [product table](super::products). It overlays a scenario and changes only the fields it
//! sets. A manager preset applies to the scenario's existing ensemble, which keeps its members and whatever it manages. A preset
//! for a tier that a service has replaces that tier's options. Values not confirmed in the system's own sources are marked.

use std::sync::LazyLock;

use ha_lab_typed::Path;
use serde::{Deserialize, Deserializer};
use serde_json::{Value, json};

use super::changes::is_other_choice;
use super::document::Text;
use super::products::{Product, product, products};

/// The defaults of one real system.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Timing {
    /// The name used on the command line.
    pub name: String,
    /// The real system that has these defaults.
    pub of: String,
    /// Whether the model covers all of the system's failover options, rather than only some timings.
    pub complete: bool,
    /// The scenario fields to set.
    pub settings: Value,
    /// Fields of `system.pool.balancer`. A pool has no router, so it gets these instead of the `router` in `settings`.
    #[serde(default)]
    pub balancer: Option<Value>,
    /// The values as given in the system's sources.
    pub values: Vec<Sourced>,
    /// What the model leaves out.
    pub leaves_out: Text,
}

/// A default value with its source.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Sourced {
    /// The parameter's name in the real system.
    #[serde(deserialize_with = "text_or_pair")]
    pub what: Text,
    /// The default value.
    #[serde(deserialize_with = "text_or_pair")]
    pub value: Text,
    /// The source of the value.
    #[serde(deserialize_with = "text_or_pair")]
    pub source: Text,
    /// How well the value is verified.
    pub status: Status,
}

/// How well a value is verified.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Status {
    /// Found in the system's own source code or documentation.
    Verified,
    /// Found in a secondary source.
    Secondary,
    /// From memory, or assumed.
    Unverified,
}

/// Deserializes either one string for both languages (names and numbers) or a translated pair (prose).
pub(super) fn text_or_pair<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Text, D::Error> {
    #[derive(Deserialize)]
    #[serde(untagged)]
    enum Written {
        Same(String),
        Two(Text),
    }
    Ok(match Written::deserialize(deserializer)? {
        Written::Same(same) => Text { en: same.clone(), zh: same },
        Written::Two(text) => text,
    })
}

/// Returns all timing presets, in the order of the products.
pub fn timings() -> &'static [Timing] {
    static ALL: LazyLock<Vec<Timing>> = LazyLock::new(|| products().iter().map(Product::preset).collect());
    &ALL
}

/// JSON pointers to the objects that can contain a manager ensemble, each with the ensemble's field name.
const MANAGED: [(&str, &str); 2] =
    [("/system/cluster", "manager"), ("/system/master_standby/decision/manager", "ensemble")];

impl Timing {
    /// Returns the document with this preset applied.
    pub fn over(&self, document: &Value) -> Value {
        let (mut changed, mut settings) = (document.clone(), self.settings.clone());
        if let Some(product) = product(&self.name).filter(|product| product.tier_in(document).is_some())
            && let Value::Object(settings) = &mut settings
        {
            changed = product.install(document);
            settings.retain(|part, _| !["system", "router"].contains(&part.as_str()));
        }
        if let Some(manager) = self.settings.pointer("/system/cluster/manager")
            && let Some((pointer, field)) = MANAGED.iter().find(|(pointer, _)| document.pointer(pointer).is_some())
            && let (Some(Value::Object(managed)), Value::Object(settings)) =
                (changed.pointer_mut(pointer), &mut settings)
        {
            let at = Path::of(&pointer.replace('/', ".")).key(field);
            merge(manager, managed.entry(*field).or_insert(Value::Null), &at);
            settings.retain(|part, _| !["system", "router"].contains(&part.as_str()));
        }
        if let (Some(balancer), Some(Value::Object(pool)), Value::Object(settings)) =
            (&self.balancer, changed.pointer_mut("/system/pool"), &mut settings)
        {
            merge(balancer, pool.entry("balancer").or_insert(Value::Null), &Path::of("system.pool.balancer"));
            settings.remove("router");
        }
        merge(&settings, &mut changed, &Path::default());
        changed
    }
}

/// Returns the document with the field at `path` set, as in `clients.timeout_us` or `faults.scheduled[0].at_us`. If the path
/// leads through another choice than the document has, that choice is replaced. A list item that doesn't exist becomes an
/// unknown field, which validation reports.
#[must_use]
pub fn set(document: &Value, path: &str, value: Value) -> Value {
    let mut changed = document.clone();
    set_in(&mut changed, path, value);
    changed
}

/// Like [`set`], in place.
pub(super) fn set_in(document: &mut Value, path: &str, value: Value) {
    let (item, rest) = path.split_at(path.rfind(']').map_or(0, |end| end + 1));
    let at = Path::of(item);
    let is_item = at.to_string() == item && (rest.is_empty() || rest.starts_with('.'));
    let nested = |path: &str, value| path.rsplit('.').fold(value, |inner, name| json!({ name: inner }));
    match at.get_mut(document).filter(|_| is_item && !item.is_empty()) {
        Some(target) if rest.is_empty() => merge(&value, target, &at),
        Some(target) => merge(&nested(&rest[1..], value), target, &at),
        None => merge(&nested(path, value), document, &Path::default()),
    }
}

/// Merges `settings` into `target`, the value at the path `at`: objects field by field, everything else whole. A choice that
/// differs is replaced together with its options.
pub(super) fn merge(settings: &Value, target: &mut Value, at: &Path) {
    match (settings, target) {
        (Value::Object(settings), Value::Object(target)) if !is_other_choice(settings, target, at) => {
            for (name, value) in settings {
                merge(value, target.entry(name.clone()).or_insert(Value::Null), &at.key(name));
            }
        }
        (settings, target) => *target = settings.clone(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{Scenario, parse, presets, to_text, to_value};

    #[test]
    fn every_preset_applies_to_the_default_scenario_and_is_idempotent() {
        let document = to_value(&Scenario::default());
        for timing in timings() {
            let applied = timing.over(&document);
            let scenario = parse(&to_text(&applied)).unwrap_or_else(|problems| panic!("{}: {problems}", timing.name));
            assert_ne!(scenario, Scenario::default(), "{}", timing.name);
            assert!(!scenario.view.eye_times, "{}: real timings are not slowed down", timing.name);
            assert_eq!(timing.over(&applied), applied, "{}: applying it twice changes nothing", timing.name);
        }
    }

    #[test]
    fn every_preset_has_sources_and_lists_what_is_not_modeled() {
        for (timing, product) in timings().iter().zip(products()) {
            assert!(!timing.values.is_empty() && !timing.leaves_out.en.is_empty() && !timing.leaves_out.zh.is_empty());
            for Sourced { what, value, source, .. } in &timing.values {
                assert!(!source.en.is_empty() && !value.en.is_empty(), "{}: {}", timing.name, what.en);
                let is_setting = |text: &Text| {
                    product
                        .setting(&what.en)
                        .is_some_and(|setting| [setting.name.clone(), setting.default_text()].contains(&text.en))
                };
                for text in [what, value].into_iter().filter(|text| !is_setting(text)) {
                    // Outside the name and the default of a setting, two adjacent words indicate untranslated English.
                    let words: Vec<&str> = text.zh.split(' ').collect();
                    let is_word = |word: &&str| word.len() > 2 && word.chars().all(|ch| ch.is_ascii_lowercase());
                    assert!(!words.windows(2).any(|pair| pair.iter().all(is_word)), "{}", text.zh);
                }
            }
        }
    }

    #[test]
    fn a_manager_preset_keeps_the_layout() {
        for name in ["worker-crash", "manager-down", "leader-crash", "failsafe"] {
            let scenario = parse(presets().iter().find(|preset| preset.name == name).unwrap().json).unwrap();
            for timing in timings().iter().filter(|timing| timing.settings.pointer("/system/cluster").is_some()) {
                let applied = parse(&to_text(&timing.over(&to_value(&scenario))))
                    .unwrap_or_else(|problems| panic!("{} over {name}:\n{problems}", timing.name));
                assert_ne!(applied.system, scenario.system, "{} over {name}", timing.name);
                assert_eq!(applied.config(1).layout, scenario.config(1).layout, "{} over {name}", timing.name);
            }
        }
    }

    #[test]
    fn a_group_with_one_option_is_not_mistaken_for_a_choice() {
        let document = serde_json::json!({"version": 1, "clients": {"sites": 1}, "router": {"dns": {}}});
        assert_eq!(set(&document, "clients.attempts", 3.into())["clients"]["sites"], 1);
        assert_eq!(set(&document, "router.proxy.fall", 3.into())["router"].get("dns"), None);
    }

    #[test]
    fn a_preset_keeps_the_fields_that_it_does_not_set() {
        let preset = presets().iter().find(|preset| preset.name == "crash").unwrap();
        let scenario = parse(preset.json).unwrap();
        let haproxy = timings().iter().find(|timing| timing.name == "haproxy").unwrap();
        let applied = parse(&to_text(&haproxy.over(&to_value(&scenario)))).unwrap();
        assert_eq!(
            (&applied.system, &applied.faults, &applied.title),
            (&scenario.system, &scenario.faults, &scenario.title)
        );
        assert_ne!(applied.router, scenario.router);
    }
}
