//! The event `set KEY=VALUE`. Its keys and values are those of the YAML form, as with `--set`.

use ha_lab_typed::Path;
use ha_lab_typed::json::shorten;
use serde_json::Value;

use super::super::assignment::read_value;
use super::super::compile::top_level_name;
use super::super::mistake::{MistakeKind, Noun, Unsupported, Wanted};
use super::super::schema::names_in;
use super::super::section::{SERVICE_TIERS, Section};
use super::super::units::{Unit, short_key};
use super::super::values::field_named;
use crate::scenario::{Action, Expected, Setting, SettingValue, range_of, settings};

const EXAMPLE: &str = "set clients.attempts=1";

/// Parses a line that starts with `set`. A mapping gives one action for each of its keys.
pub(super) fn parse(line: &str, is_pool: bool) -> Result<Vec<Action>, MistakeKind> {
    let usage = || MistakeKind::Usage { found: shorten(line), example: EXAMPLE.to_owned() };
    let (_, assignment) = line.trim().split_once(char::is_whitespace).ok_or_else(usage)?;
    let (keys, text) =
        assignment.trim().split_once(|ch: char| ch.is_whitespace() || "=＝".contains(ch)).ok_or_else(usage)?;
    let text = text.trim_start_matches([' ', '=', '＝']);
    let text = text.strip_prefix("to ").unwrap_or(text);
    if text.contains(" for ") {
        return Err(MistakeKind::NoUndo("set".to_owned()));
    }
    if text.is_empty() || text.contains('=') {
        return Err(usage());
    }
    let path = path_of(keys, is_pool).ok_or_else(|| unknown(keys, is_pool))?;
    let mut actions = Vec::new();
    add_actions(&path, &read_value(&path, keys, text)?, (keys, text), &mut actions)?;
    Ok(actions)
}

fn add_actions(
    path: &Path,
    value: &Value,
    typed @ (keys, text): (&str, &str),
    actions: &mut Vec<Action>,
) -> Result<(), MistakeKind> {
    if let Some(fields) = value.as_object().filter(|fields| !fields.is_empty()) {
        return fields.iter().try_for_each(|(name, value)| add_actions(&path.key(name), value, typed, actions));
    }
    let counts_apps = [true, false].iter().any(|is_pool| Section::of("app", *is_pool).path.key("nodes") == *path);
    if let Some(range) = range_of(&path.to_string()).filter(|_| counts_apps) {
        let count = value.as_i64().filter(|count| (range.min..=range.max).contains(count));
        actions.push(Action::Scale {
            apps: count.ok_or_else(|| MistakeKind::range(keys, text, path, range.min, range.max))? as u8,
        });
        return Ok(());
    }
    let option = Setting::at(&path.to_string()).ok_or_else(|| Unsupported::FixedOption(shorten(keys)))?;
    let to = settings::from_json(option, value);
    settings::to_json(option, to).map_err(|expected| match expected {
        Expected::Number { min, max } => MistakeKind::range(keys, text, path, min, max),
        _ => MistakeKind::value(keys, text, Wanted::Flag),
    })?;
    actions.push(Action::Set { option, to });
    Ok(())
}

/// Returns the JSON field that a path of keys names.
pub(in super::super) fn path_of(keys: &str, is_pool: bool) -> Option<Path> {
    // A pool's only fallback is one of its own fields.
    let mut keys = keys.split('.').filter(|key| !is_pool || *key != "fallbacks");
    let first = top_level_name(keys.next()?)?;
    let start = if SERVICE_TIERS.contains(&first) {
        let section = Section::of(first, is_pool);
        let key = keys.next().filter(|key| !["nodes", "replicas"].contains(key)).or(section.count)?;
        section
            .field(key)
            .or_else(|| crate::families::kubernetes::yaml::deployment_field(key).filter(|_| first == "app"))?
    } else {
        Path::default().key(field_named(first, names_in(&Path::default()))?)
    };
    keys.try_fold(start, |path, key| Some(path.key(field_named(key, names_in(&path))?)))
}

fn unknown(keys: &str, is_pool: bool) -> MistakeKind {
    const COMMON: [&str; 5] =
        ["clients.attempts", "clients.timeout", "app.nodes", "app.rate_limit", "dependency.bulkhead"];
    let section = keys.split('.').next().unwrap_or_default();
    let all: Vec<String> =
        Setting::all().map(|setting| keys_of(setting, is_pool)).filter(|known| known.starts_with(section)).collect();
    MistakeKind::unknown_among(Noun::Key, keys, &all.iter().map(String::as_str).collect::<Vec<_>>(), &COMMON)
}

/// Returns the shortest keys for a setting.
fn keys_of(setting: Setting, is_pool: bool) -> String {
    let path = Path::of(setting.path());
    let (parent, field) = setting.path().rsplit_once('.').unwrap_or_default();
    let mut sections =
        ["load_balancers", "dependency", "app", "cache"].into_iter().map(|key| Section::of(key, is_pool));
    let in_section = sections.find_map(|section| {
        let inner = parent.strip_prefix(&section.path.to_string())?;
        let without_part = section.parts.iter().find_map(|part| inner.strip_prefix('.')?.strip_prefix(part));
        let mut candidates = without_part.into_iter().chain([inner]).map(|inner| format!("{}{inner}", section.key));
        candidates.find(|keys| path_of(&format!("{keys}.{field}"), is_pool).as_ref() == Some(&path))
    });
    let key = if field == "servers" { "workers" } else { short_key(field, names_in(&path.parent())) };
    format!("{}.{key}", in_section.as_deref().unwrap_or(parent))
}

/// Returns the line for an action, if it is written with `set`.
pub(in crate::scenario::yaml) fn write(action: &Action, is_pool: bool) -> Option<String> {
    let (keys, value) = match *action {
        Action::Scale { apps } => ("app.nodes".to_owned(), apps.to_string()),
        Action::Set { option, to: SettingValue::Number(number) } => {
            (keys_of(option, is_pool), Unit::of(option.field().name).write(number.into()))
        }
        Action::Set { option, to } => {
            (keys_of(option, is_pool), if to == SettingValue::Switch(true) { "on" } else { "off" }.to_owned())
        }
        _ => return None,
    };
    Some(format!("set {keys}={value}"))
}
