//! The YAML form of a scenario, which compiles to the JSON format. `docs/scenario-format.md` describes both.
//!
//! Invariants: every mistake has a line, a number that needs a unit is never given one by guessing, and [`read`] turns the text of
//! [`to_yaml`] back into the same scenario. Reading uses nothing from `write`, so a program that only reads doesn't contain it.

mod assignment;
mod balancer_product;
pub(crate) mod compile;
mod config_file;
mod event;
mod groups;
mod machine_lists;
pub(crate) mod machines;
pub(crate) mod mistake;
mod partitions;
mod rate;
mod replication;
mod router;
mod schedule;
pub(crate) mod schema;
mod section;
mod service;
mod surprises;
#[cfg(test)]
mod tests;
pub(crate) mod tier;
mod units;
mod validation;
pub(crate) mod values;
mod warning;
pub(crate) mod write;
mod zone_names;
mod zones;

pub(crate) use assignment::field_path_in;
pub use assignment::{SetError, field_path, is_top_level_key, set_key, unquoted};
pub use groups::{WrittenEvents, regroup};
use ha_lab_typed::yaml::{self, ErrorKind};
pub use mistake::{Mistake, MistakeKind, Noun, ReadError, Unsupported, Wanted};
pub use warning::{Warning, WarningKind};
pub(crate) use write::write_event;
pub use write::{assignments, to_yaml};

use self::compile::Compiler;
use self::machines::Directory;
use super::{Action, MAX_BYTES, Scenario, Target, parse};

/// Reads and validates a scenario in YAML or JSON.
///
/// ```
/// use ha_lab_engine::scenario::read;
///
/// let scenario = read("database: {nodes: [db1, db2]}\nevents:\n  - 10s: freeze db1 for 5s\n").unwrap();
/// assert_eq!(scenario.faults.scheduled[1].at_us, Some(15_000_000));
///
/// let error = read("events:\n  - 10s: kil primary\n").unwrap_err();
/// assert_eq!(error.line(), 2);
/// ```
///
/// # Errors
///
/// Returns the mistakes, each with its line.
pub fn read(text: &str) -> Result<Scenario, ReadError> {
    read_with_warnings(text).map(|(scenario, _)| scenario)
}

/// Like [`read`], but also returns the lines that have a second meaning, in the order of the text.
///
/// # Errors
///
/// Returns the mistakes, each with its line.
pub fn read_with_warnings(text: &str) -> Result<(Scenario, Vec<Warning>), ReadError> {
    if is_json(text) {
        return Ok((parse(text).map_err(|problems| validation::in_json(text, problems))?, Vec::new()));
    }
    let read_yaml = |text: &str| Compiler::of(&yaml::parse(text, MAX_BYTES)?)?.finish();
    read_yaml(text).or_else(|error| {
        if text.len() > MAX_BYTES {
            return Err(error);
        }
        // A repair that breaks a well-formed text has misjudged it.
        let is_syntax = |error: &ReadError| {
            matches!(&error.mistakes[0].kind, MistakeKind::Syntax(kind) if !matches!(kind, ErrorKind::DuplicateKey(..)))
        };
        let repaired = event::cue::repair(&event::own_value::repair(&yaml::repair(text)));
        read_yaml(&repaired).map_err(|again| if is_syntax(&again) && !is_syntax(&error) { error } else { again })
    })
}

/// Whether a text is meant as JSON rather than YAML.
pub fn is_json(text: &str) -> bool {
    text.trim_start_matches('\u{feff}').trim_start().starts_with(['{', '[', '/', '｛'])
}

/// Whether a text is clearly meant as a scenario in YAML, because one of its first lines starts with a top-level key.
pub fn is_yaml(text: &str) -> bool {
    /// Looking up a key is too slow for every line of a large file.
    const MAX_KEYS: usize = 1_000;
    let keys =
        text.trim_start_matches('\u{feff}').lines().filter_map(|line| Some(line.split_once([':', '：'])?.0.trim()));
    !is_json(text) && keys.take(MAX_KEYS).any(|key| compile::top_level_name(key).is_some())
}

/// Reads one event without its time, such as `kill etcd` or `cut A B`. A group of machines gives one action for each.
///
/// # Errors
///
/// Fails if the text isn't an event, names an unknown machine, or has a duration (`for 5s`).
pub fn read_event(text: &str, scenario: &Scenario) -> Result<Vec<Action>, ReadError> {
    let event = event::parse(text, &Directory::of(scenario))?;
    if event.end.is_some() { Err(MistakeKind::DurationWithoutTime.into()) } else { Ok(event.actions) }
}

/// Reads the name or role of one machine, such as `B`, `postgresql0` or `primary`. A data node may be one that hasn't been added yet.
///
/// # Errors
///
/// Fails if the name is unknown, or is that of a group.
pub fn read_machine(text: &str, scenario: &Scenario) -> Result<Target, ReadError> {
    Ok(Directory::of(scenario).one("machine", text)?)
}

/// Returns the machines that a name stands for. It may also be that of a group or a zone.
pub fn read_machines(text: &str, scenario: &Scenario) -> Option<Vec<Target>> {
    Directory::of(scenario).find(text)
}
