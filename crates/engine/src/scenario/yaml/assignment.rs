//! Sets one key of a document, as `--set KEY=VALUE` does.
//!
//! Invariant: a JSON field with a JSON value means what it means in JSON. Every other key and value is read as in YAML.

use ha_lab_typed::yaml::{self, Content, Node};
use ha_lab_typed::{AmountError, Bare, Path, Step, Stored};
use serde_json::Value;

use super::compile::{Compiler, is_service_path, top_level_name};
use super::event::setting;
use super::mistake::{MistakeKind, ReadError};
use super::schema::{Type, accepts, names_in, type_of};
use super::section::{INGRESSES, SERVICE_TIERS, Section};
use super::tier::options_path;
use super::units::{Unit, field_of};
use super::values::field_named;
use super::warning::Warning;
use crate::scenario::timings::set;
use crate::scenario::{MAX_BYTES, Scenario, Setup};

/// Why a key can't be set.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SetError {
    /// The key or the value has a mistake, as it would in YAML.
    Yaml(ReadError),
    /// The value of a JSON field whose name ends in a unit is no amount.
    Amount {
        /// The field's path.
        path: String,
        /// The value.
        found: String,
        /// What the field counts.
        stored: Stored,
        /// What is wrong.
        error: Box<AmountError>,
    },
}

/// Whether a scenario in YAML or JSON can have this key at its top level.
pub fn is_top_level_key(key: &str) -> bool {
    top_level_name(key).is_some()
}

/// Returns the JSON field that a path of keys names, such as `clients.timeout_us` for `clients.timeout`.
pub fn field_path(keys: &str) -> Option<Path> {
    let typed = Some(Path::of(keys)).filter(|typed| typed.to_string() == keys)?;
    typed.0.iter().try_fold(Path::default(), |path, step| match step {
        Step::Key(key) => {
            let key = if path.0.is_empty() { top_level_name(key)? } else { key };
            Some(path.key(field_named(key, names_in(&path))?))
        }
        Step::Index(index) => Some(path.index(*index)),
    })
}

/// Returns the JSON field that a path of keys names in a scenario, such as `system.master_standby.standbys` for
/// `database.nodes`. A product's own settings have none.
pub(crate) fn field_path_in(scenario: &Scenario, keys: &str) -> Option<Path> {
    let (first, rest) = keys.split_once('.').unwrap_or((keys, ""));
    let is_pool = matches!(scenario.system, Setup::Pool(_));
    let start = match top_level_name(first)? {
        "database" | "pool" if rest == "nodes" => return Some(Path::of(scenario.system.options().node_option()?.path)),
        "database" | "pool" => options_path(scenario.system.name()),
        tier if SERVICE_TIERS.contains(&tier) && !rest.is_empty() => return setting::path_of(keys, is_pool),
        name if SERVICE_TIERS.contains(&name) || INGRESSES.contains(&name) => Section::of(name, is_pool).path,
        _ => return field_path(keys),
    };
    rest.split_terminator('.').try_fold(start, |path, key| Some(path.key(field_named(key, names_in(&path))?)))
}

/// Returns a document with one key set, such as `until` to `30s`. The result isn't validated, and may have an unknown field.
///
/// # Errors
///
/// Fails if the value doesn't suit the key.
pub fn set_key(document: &Value, keys: &str, text: &str) -> Result<(Value, Vec<Warning>), SetError> {
    let first = keys.split(['.', '[']).next().and_then(top_level_name);
    if is_service_path(keys) || first.is_some_and(|name| !names_in(&Path::default()).contains(&name)) {
        let compiler = set_own_key(document, keys, &unquoted(text)).map_err(SetError::Yaml)?;
        return Ok((compiler.document, compiler.warnings));
    }
    let mut json = serde_json::from_str(text).unwrap_or_else(|_| text.trim().into());
    let as_json = convert_units(keys, &mut json).map(|()| (set(document, keys, json.clone()), Vec::new()));
    let Some(path) = field_path(keys) else { return as_json };
    let is_json_field = path.to_string() == keys;
    if is_json_field && as_json.is_ok() && accepts(&path, json) {
        return as_json;
    }
    set_field(document, &path, keys, text).or_else(|error| {
        // These messages name the field's own unit.
        if is_json_field && type_of(&path) == Type::Number { as_json } else { Err(SetError::Yaml(error)) }
    })
}

/// Returns a value without the quotes of a JSON string.
pub fn unquoted(text: &str) -> String {
    serde_json::from_str(text).unwrap_or_else(|_| text.trim().to_owned())
}

/// Sets a key that only the YAML form has, by compiling a text with that key alone.
pub(super) fn set_own_key(document: &Value, keys: &str, text: &str) -> Result<Compiler, ReadError> {
    let keys: Vec<String> = keys.split('.').enumerate().map(|(depth, key)| format!("{:depth$}{key}:", "")).collect();
    Compiler::over(document, &yaml::parse(&format!("{} {text}", keys.join("\n")), MAX_BYTES)?)
}

fn set_field(document: &Value, path: &Path, keys: &str, text: &str) -> Result<(Value, Vec<Warning>), ReadError> {
    let mut compiler = Compiler::new(document.clone(), None);
    let value = compiler.value(field_of(&Path::of(keys)), &node_of(text.trim())?, path);
    let warnings = compiler.without_mistakes()?.warnings;
    Ok((set(document, &path.to_string(), value.unwrap_or_default()), warnings))
}

/// Returns the JSON for the field at `path`, or the first mistake.
pub(super) fn read_value(path: &Path, keys: &str, text: &str) -> Result<Value, MistakeKind> {
    let (document, _) =
        set_field(&serde_json::json!({}), path, keys, text).map_err(|mut error| error.mistakes.swap_remove(0).kind)?;
    Ok(path.get(&document).cloned().unwrap_or_default())
}

/// Parses a list, a mapping or a quoted text. Anything else is one plain value, even if it has a colon or a `#`.
fn node_of(text: &str) -> Result<Node, ReadError> {
    if text.starts_with(['[', '{', '"', '\'']) {
        return Ok(yaml::parse(text, MAX_BYTES)?);
    }
    let mut node = yaml::parse("plain", MAX_BYTES)?;
    node.content = if text.is_empty() { Content::Empty } else { Content::Plain(text.to_owned()) };
    Ok(node)
}

/// Replaces every string in a field that has a unit by its number, also inside lists and objects.
fn convert_units(path: &str, value: &mut Value) -> Result<(), SetError> {
    match value {
        Value::String(text) => {
            let stored = Unit::of(field_of(&Path::of(path))).stored();
            if stored != Stored::Count {
                let invalid = |error| SetError::Amount {
                    path: path.to_owned(),
                    found: text.clone(),
                    stored,
                    error: Box::new(error),
                };
                *value = stored.read(text, Bare::Steps(1)).map_err(invalid)?.into();
            }
            Ok(())
        }
        Value::Array(items) => items.iter_mut().try_for_each(|item| convert_units(path, item)),
        Value::Object(fields) => {
            fields.iter_mut().try_for_each(|(name, field)| convert_units(&format!("{path}.{name}"), field))
        }
        _ => Ok(()),
    }
}
