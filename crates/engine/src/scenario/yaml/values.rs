//! Converts a YAML value to the JSON of the field that it sets, using that field's type.

use ha_lab_typed::Path;
use ha_lab_typed::yaml::{Content, Entry, Node};
use serde_json::{Map, Value, json};

use super::compile::Compiler;
use super::event;
use super::machines::normalized;
use super::mistake::{MistakeKind, Noun, Unsupported, Wanted, summary};
use super::schema::{Names, Type, is_optional, names_in, type_of, when_on};
use super::units::{Unit, field_of, short_key, without_unit};
use crate::families::kubernetes::yaml as kubernetes;
use crate::scenario::to_value;

/// The usual terms for fields that have other names in JSON.
pub(super) const ALIASES: [(&str, &str); 3] =
    [("workers", "servers"), ("service_time", "service_us"), ("rate", "per_second")];

/// Other names that are read but never written, without their separators. Those of the circuit breaker are Resilience4j's.
const OTHER_NAMES: [(&str, &str); 8] = [
    ("retries", "attempts"),
    ("maxattempts", "attempts"),
    ("jitter", "full_jitter"),
    (FAILURE_RATE, "failure_permille"),
    ("slidingwindowsize", "window"),
    ("minimumnumberofcalls", "minimum_calls"),
    ("waitdurationinopenstate", "open_us"),
    ("permittednumberofcallsinhalfopenstate", "trial_calls"),
];
const FAILURE_RATE: &str = "failureratethreshold";

/// Options that can be given as one value, and the field that it sets: `bulkhead: 4` is `bulkhead: {calls: 4}`.
const MAIN_FIELDS: [(&str, &str); 5] = [
    ("rate_limit", "per_second"),
    ("bulkhead", "calls"),
    ("max_connections", "calls"),
    ("retries", "most"),
    ("retry_budget", "share_permille"),
];

/// Returns the field that a single value sets in the object at `path`.
pub(super) fn main_field(path: &Path) -> Option<&'static str> {
    let field = MAIN_FIELDS.iter().find(|(option, _)| *option == field_of(path)).map(|(_, field)| *field);
    field.filter(|field| names_in(path).contains(field))
}

/// Whether a value turns an optional feature off.
pub(super) fn is_off(node: &Node) -> bool {
    node.is_null() || node.flag() == Some(false) || node.text() == Some("none")
}

/// Returns the field that a key names, with or without its unit.
pub(crate) fn field_named(key: &str, fields: Names) -> Option<&'static str> {
    let key = key.to_lowercase().replace(['-', ' '], "_");
    let exact = fields.iter().find(|field| **field == key);
    let by_alias = || fields.iter().find(|field| ALIASES.contains(&(key.as_str(), field)));
    let by_other_name = || fields.iter().find(|field| OTHER_NAMES.contains(&(normalized(&key).as_str(), field)));
    let short = || fields.iter().find(|field| without_unit(field) == key);
    exact
        .or_else(short)
        .or_else(by_alias)
        .or_else(by_other_name)
        .copied()
        .or_else(|| kubernetes::field_called(&key, fields))
}

/// Whether a key counts retries, and its field the attempts, which include the first one.
pub(super) fn counts_retries(key: &str, path: &Path) -> bool {
    field_of(path) == "attempts" && key.eq_ignore_ascii_case("retries")
}

/// Reads the number for the field at `path`.
fn number(key: &str, text: &str, path: &Path) -> Result<i64, MistakeKind> {
    // Resilience4j takes a percentage from 1 to 100, without its sign.
    let is_percent = normalized(key) == FAILURE_RATE && text.parse::<f32>().is_ok_and(|percent| percent >= 1.0);
    let is_seconds = kubernetes::is_in_seconds(key) && text.ends_with(|ch: char| ch.is_numeric());
    let suffix = if is_percent {
        "%"
    } else if is_seconds {
        "s"
    } else {
        ""
    };
    let number = Unit::of(field_of(path)).read(key, &format!("{text}{suffix}"))?;
    Ok(number.saturating_add(counts_retries(key, path).into()))
}

/// Returns the keys for these fields.
pub(super) fn keys_of(fields: Names) -> Vec<&'static str> {
    fields.iter().map(|field| short_key(field, fields)).collect()
}

/// Returns the keys of the object at `path`, in the order of its fields.
pub(super) fn keys_at(path: &Path) -> Vec<&'static str> {
    let fields = names_in(path);
    fields.iter().map(|field| kubernetes::name_of(path, field).unwrap_or_else(|| short_key(field, fields))).collect()
}

impl Compiler {
    /// Returns the JSON for the field at `path`, whose key was written as `key`. Reports what is invalid, and leaves it out.
    pub(crate) fn value(&mut self, key: &str, node: &Node, path: &Path) -> Option<Value> {
        self.record(path, node.line, key, summary(node));
        let kind = type_of(path);
        let is_switch = !matches!(kind, Type::Flag | Type::Text | Type::Translated | Type::Machine);
        if (node.is_null() && kind != Type::Text || is_switch && is_off(node)) && is_optional(path) {
            return Some(Value::Null);
        }
        let wrong = |wanted| Err(MistakeKind::node(key, node, wanted));
        let result = match (kind, &node.content, node.text()) {
            (Type::Text, _, Some(text)) => Ok(text.into()),
            (Type::Translated, _, Some(text)) => Ok(json!({ "en": text, "zh": text })),
            (Type::Fields(_) | Type::Translated, Content::Map(entries), _) => Ok(self.fields(entries, path)),
            (Type::Text | Type::Translated, ..) => wrong(Wanted::Text),
            (Type::Fields(_), ..) if node.flag() == Some(true) && is_optional(path) => Ok(Map::new().into()),
            (Type::Fields(_), _, Some("0")) if field_of(path) == "retries" => Ok(Value::Null),
            (Type::Fields(_), _, Some(_)) if let Some(field) = main_field(path) => {
                return Some(json!({ field: self.value(key, node, &path.key(field))? }));
            }
            (Type::Number, ..) if let Some(us) = when_on(path).filter(|_| node.flag() == Some(true)) => Ok(us.into()),
            (Type::Fields(_), ..) => wrong(Wanted::Keys(keys_at(path).first().map_or("", |key| key).to_owned())),
            (Type::Flag, ..) if key.eq_ignore_ascii_case("jitter") && is_off(node) => Err(Unsupported::NoJitter.into()),
            (Type::Flag, ..) => node.flag().map_or_else(|| wrong(Wanted::Flag), |flag| Ok(flag.into())),
            (Type::Number, ..) => number(key, summary(node), path).map(Value::from),
            (Type::List, Content::List(items), _) => Ok(self.items(key, items, path)),
            (Type::List, ..) if field_of(path) == "links" && is_optional(path) && node.flag() == Some(true) => {
                Ok(Value::Array(Vec::new()))
            }
            (Type::List, Content::Empty, _) => Ok(Value::Array(Vec::new())),
            (Type::List, _, Some(_))
                if field_of(path) == "hide_parts"
                    || matches!(type_of(&path.index(0)), Type::Machine | Type::Action) =>
            {
                Ok(self.items(key, std::slice::from_ref(node), path))
            }
            (Type::List, ..) => wrong(Wanted::List),
            (Type::Machine, _, Some(name)) => self.directory.one(key, name).map(|target| to_value(&target)),
            (Type::Action, _, Some(text)) => {
                event::parse(text, &self.directory).and_then(|event| match (&event.actions[..], event.end) {
                    ([action], None) => Ok(to_value(action)),
                    _ => wrong(Wanted::OneAction),
                })
            }
            (Type::Choice(kubernetes::POD_COUNT), _, Some(_)) => return self.pod_count(key, node, path),
            (Type::Choice(["node", "zone"]), _, Some("required" | "true" | "hostname" | "kubernetes.io/hostname")) => {
                Ok("node".into())
            }
            (Type::Choice(["node", "zone"]), _, Some("topology.kubernetes.io/zone")) => Ok("zone".into()),
            (Type::Choice(_) | Type::Machine | Type::Action, ..) => return self.choice(key, node, path),
            (Type::Nothing, ..) => Ok(Value::Null),
        };
        self.warn_of_names(node.line);
        self.check(node.line, result)
    }

    /// Converts entries to the object at `path`.
    pub(crate) fn fields<'a>(&mut self, entries: impl IntoIterator<Item = &'a Entry>, path: &Path) -> Value {
        let (fields, mut object) = (names_in(path), Map::new());
        for Entry { line, key, value, .. } in entries {
            let Some(field) = field_named(key, fields) else {
                self.report(*line, || MistakeKind::unknown(Noun::Key, key, &keys_at(path)));
                continue;
            };
            let path = path.key(field);
            if object.contains_key(field) {
                let first = self.key_at(&path);
                self.report(*line, || MistakeKind::Conflict(first, key.clone()));
            }
            object.extend(self.value(key, value, &path).map(|value| (field.to_owned(), value)));
            self.record(&path, *line, key, summary(value));
        }
        object.into()
    }

    fn items(&mut self, key: &str, items: &[Node], path: &Path) -> Value {
        let item_type = type_of(&path.index(0));
        let mut list = Vec::new();
        for item in items {
            if self.is_full() {
                break;
            }
            match item.text().filter(|_| item_type == Type::Machine).and_then(|name| self.directory.find(name)) {
                Some(machines) => {
                    self.warn_of_names(item.line);
                    for machine in machines {
                        self.record(&path.index(list.len()), item.line, key, summary(item));
                        list.push(to_value(&machine));
                    }
                }
                // An event on a group of machines is one action for each.
                None if let Some(text) = item.text().filter(|_| item_type == Type::Action) => {
                    let event = event::parse(text, &self.directory).and_then(|event| {
                        if event.end.is_some() { Err(MistakeKind::DurationWithoutTime) } else { Ok(event.actions) }
                    });
                    list.extend(self.check(item.line, event).iter().flatten().map(to_value));
                }
                None => list.extend(self.value(key, item, &path.index(list.len()))),
            }
        }
        list.into()
    }

    /// Converts a variant's name, or a mapping from its name to its options.
    fn choice(&mut self, key: &str, node: &Node, path: &Path) -> Option<Value> {
        let variants = names_in(path);
        let (name, options) = match node.entries() {
            Some([first, second, ..]) => {
                self.report(second.line, || {
                    match [first, second].iter().find(|entry| field_named(&entry.key, variants).is_none()) {
                        Some(entry) => MistakeKind::unknown(Noun::Choice, &entry.key, variants),
                        None => MistakeKind::Conflict(first.key.clone(), second.key.clone()),
                    }
                });
                return None;
            }
            Some([entry]) => (entry.key.as_str(), Some(&entry.value).filter(|value| value.content != Content::Empty)),
            _ => (summary(node), None),
        };
        let variant = field_named(name, variants).ok_or_else(|| MistakeKind::unknown(Noun::Choice, name, variants));
        let variant = self.check(node.line, variant)?;
        let path = path.key(variant);
        let options = match (type_of(&path), options) {
            (Type::Nothing, None) => return Some(variant.into()),
            (Type::Nothing, Some(options)) if options.is_null() || options.entries() == Some(&[]) => {
                return Some(variant.into());
            }
            (Type::Nothing, Some(_)) => {
                return self.check(node.line, Err(MistakeKind::node(key, node, Wanted::Name(variant))));
            }
            // JSON has no default for this option, but products do.
            (_, None) if variant == "semi_sync" => json!({ "standbys": 1 }),
            (_, None) => Map::new().into(),
            (_, Some(options)) => self.value(name, options, &path)?,
        };
        Some(json!({ variant: options }))
    }
}
