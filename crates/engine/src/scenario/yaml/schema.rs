//! What a field of the JSON format holds. The answers come from the deserializer, so a new option or action needs no entry here.

use ha_lab_sim::Micros;
use ha_lab_systems::ha::options::{FieldType, HasOptions};
use ha_lab_typed::json::{self, DeserializeError, SchemaError, ValueType};
use ha_lab_typed::{Path, Problem, Step};
use serde_json::{Value, json};

use crate::scenario::Scenario;

pub(crate) type Names = &'static [&'static str];

/// The type of a field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Type {
    /// An object with these fields.
    Fields(Names),
    /// One of these variants.
    Choice(Names),
    /// The options of a variant that has none.
    Nothing,
    /// A text in both languages.
    Translated,
    Machine,
    Action,
    List,
    Text,
    Flag,
    Number,
}

/// Returns the type of the field at `path`.
pub(super) fn type_of(path: &Path) -> Type {
    // No field or variant has this name, so the error says what the field accepts.
    match error_of(path, json!({ "\0": Value::Null })).map(|problem| problem.kind) {
        Some(SchemaError::UnknownField(["en", "zh", ..])) => Type::Translated,
        Some(SchemaError::UnknownField(names)) => Type::Fields(names),
        Some(SchemaError::UnknownVariant(names)) if names.contains(&"old_master") => Type::Machine,
        Some(SchemaError::UnknownVariant(names)) if names.contains(&"heal") => Type::Action,
        Some(SchemaError::UnknownVariant(names)) => Type::Choice(names),
        Some(SchemaError::Type(ValueType::List | ValueType::Pair)) => Type::List,
        Some(SchemaError::Type(ValueType::String)) => Type::Text,
        Some(SchemaError::Type(ValueType::Bool)) => Type::Flag,
        Some(SchemaError::Type(_)) => Type::Number,
        _ => Type::Nothing,
    }
}

/// Returns the fields of the object at `path`, or the variants of the choice.
pub(crate) fn names_in(path: &Path) -> Names {
    match error_of(path, json!({ "\0": Value::Null })).map(|problem| problem.kind) {
        Some(SchemaError::UnknownField(names) | SchemaError::UnknownVariant(names)) => names,
        _ => &[],
    }
}

/// Whether `null` turns the field at `path` off.
pub(super) fn is_optional(path: &Path) -> bool {
    accepts(path, Value::Null)
}

/// Whether a value has the type of the field at `path`. An object may be incomplete.
pub(super) fn accepts(path: &Path, value: Value) -> bool {
    error_of(path, value).is_none_or(|problem| matches!(problem.kind, SchemaError::MissingField(_)))
}

/// Returns the value that an optional duration gets when it is switched on.
pub(super) fn when_on(path: &Path) -> Option<Micros> {
    let (mut options, mut when_on) = (Scenario::OPTIONS, None);
    for step in &path.0 {
        let option = options.iter().find(|option| matches!(step, Step::Key(name) if name == option.name))?;
        options = if let FieldType::Part(inner) = option.holds { inner } else { &[] };
        when_on = option.when_on;
    }
    when_on
}

/// Returns a document with only this value.
pub(super) fn nested(path: &Path, value: Value) -> Value {
    path.0.iter().rev().fold(value, |inner, step| match step {
        Step::Key(name) => json!({ name.as_str(): inner }),
        Step::Index(_) => Value::Array(vec![inner]),
    })
}

fn error_of(path: &Path, value: Value) -> Option<Problem<SchemaError>> {
    let error_in = |document: &Value| json::deserialize::<Scenario>(document).err().map(DeserializeError::into_problem);
    let mut document = nested(path, value);
    let error = error_in(&document)?;
    // The length of a pair is checked before its items.
    if let (SchemaError::Length(_), Some(Value::Array(pair))) = (&error.kind, error.path.get_mut(&mut document)) {
        pair.extend_from_within(..);
        return error_in(&document);
    }
    Some(error)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_deserializer_tells_the_type_of_each_field() {
        for (path, expected) in [
            ("title", Type::Translated),
            ("seed", Type::Number),
            ("router", Type::Choice(&["proxy", "vip", "dns", "discovery"])),
            ("router.vip", Type::Nothing),
            ("router.dns", Type::Fields(&["ttl_us"])),
            ("router.proxy.deep", Type::Flag),
            ("machines.names[3].name", Type::Text),
            ("network.zones[0]", Type::List),
            ("faults.recurring[0].do", Type::Action),
            ("faults.scheduled[0].do.loss.between[1]", Type::Machine),
            ("faults.scheduled[0].between_us[1]", Type::Number),
        ] {
            assert_eq!(type_of(&Path::of(path)), expected, "{path}");
        }
        let is_optional = |path| is_optional(&Path::of(path));
        assert!(is_optional("system.master_standby.backup") && is_optional("faults.scheduled[0].do.switchover.to"));
        assert!(!is_optional("clients") && !is_optional("seed"));
    }
}
