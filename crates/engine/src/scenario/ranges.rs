//! The range of every number, and the length of every list and text.
//!
//! Each type declares its limits next to its fields ([`HasOptions`]). This module flattens them into tables keyed by
//! full path, for the parser and the JSON Schema.

use std::ops::Deref;
use std::slice::Iter;
use std::sync::LazyLock;

use ha_lab_systems::ha::options::{Field, FieldType, HOUR, HasOptions};
use ha_lab_systems::ha::own_value::MAX_LABEL_CHARS;
use ha_lab_typed::{Path, Problem, json};
use serde_json::Value;

use super::action::Setting;
use super::document::Scenario;
use super::options::is_readable;
use super::problem::{Actual, Expected, Mismatch, Rule};
use super::settings;

/// The inclusive range of a numeric field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Range {
    /// The field's path; `[]` matches any list index.
    pub path: &'static str,
    /// The minimum.
    pub min: i64,
    /// The maximum.
    pub max: i64,
}

/// The maximum length of a list (in items) or a string (in characters).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Length {
    /// The field's path; `[]` matches any list index.
    pub path: &'static str,
    /// The maximum length.
    pub max: usize,
}

/// 2⁵³ − 1, the largest integer that every JSON parser preserves exactly.
pub(crate) const MAX_SAFE_INTEGER: i64 = (1 << 53) - 1;
/// The maximum duration of a run.
pub(super) const LONGEST: i64 = 1_000 * HOUR;

/// The path prefix of scheduled actions. Recurring actions have the same ranges.
const ACTION: &str = "faults.scheduled[].do.";

/// The range of every numeric field.
pub const RANGES: Table<Range> = Table(|| &ALL.0);
/// The maximum length of every list and string that has no other bound.
pub const LENGTHS: Table<Length> = Table(|| &ALL.1);

/// A lazily initialized table that dereferences to a slice.
#[derive(Clone, Copy, Debug)]
pub struct Table<T: 'static>(fn() -> &'static [T]);

impl<T> Deref for Table<T> {
    type Target = [T];

    fn deref(&self) -> &[T] {
        (self.0)()
    }
}

impl<T> IntoIterator for Table<T> {
    type Item = &'static T;
    type IntoIter = Iter<'static, T>;

    fn into_iter(self) -> Self::IntoIter {
        (self.0)().iter()
    }
}

static ALL: LazyLock<(Vec<Range>, Vec<Length>)> = LazyLock::new(|| {
    let mut all = (Vec::new(), Vec::new());
    collect(Scenario::OPTIONS, "", &mut all);
    all
});

fn collect(fields: &[Field], parent: &str, all: &mut (Vec<Range>, Vec<Length>)) {
    for Field { name, holds, .. } in fields {
        let path = format!("{parent}{name}");
        match *holds {
            FieldType::Number { min, max, .. } => all.0.push(Range { path: path.leak(), min, max }),
            FieldType::Length(max) => all.1.push(Length { path: path.leak(), max }),
            FieldType::Part(inner) => collect(inner, &format!("{path}."), all),
            FieldType::Flag => {}
        }
    }
}

/// Returns the range of a numeric field. `path` may have indexes where the table has `[]`.
pub fn range_of(path: &str) -> Option<Range> {
    let mut plain = String::with_capacity(path.len());
    let mut inside = false;
    for ch in path.chars() {
        inside = match ch {
            '[' => true,
            ']' => false,
            _ if inside => continue,
            _ => false,
        };
        plain.push(ch);
    }
    RANGES.iter().copied().find(|range| range.path == plain)
}

/// The field that may be 0, although its range begins at 1: see [`in_document`].
pub(super) const STANDBYS: &str = "system.master_standby.standbys";

/// Returns a range as it applies to a document. A master that holds a manager's lease by itself needs no standby: unlike a
/// `single_node`, it stops serving when it can't renew the lease.
pub(super) fn in_document(range: Range, document: &Value) -> Range {
    let lease = || &document["system"]["master_standby"]["decision"]["manager"];
    let allows_none = range.path == STANDBYS && lease().is_object() && lease()["agent"].is_null();
    if allows_none { Range { min: 0, ..range } } else { range }
}

/// Returns every range and length violation, with its path.
pub(super) fn check(document: &Value) -> Vec<Problem<Mismatch>> {
    let mut problems = Vec::new();
    let mut presence = Presence { document, absent: None };
    for range in RANGES.iter().filter(|range| presence.may_have(range.path)) {
        let range = in_document(*range, document);
        Path::visit(document, range.path, &mut |path, value| out_of_range(path, value, range, &mut problems));
    }
    Path::visit(document, &format!("{ACTION}set"), &mut |path, set| problems.extend(unsuitable_value(path, set)));
    for pattern in ["faults.scheduled[].do.write.value", "view.buttons[].do[].write.value"] {
        check_written_values(document, pattern, &mut problems);
    }
    for length in LENGTHS.iter().filter(|length| presence.may_have(length.path)) {
        Path::visit(document, length.path, &mut |path, value| {
            let expected = match value {
                Value::Array(items) if items.len() > length.max => Expected::List(Some(length.max)),
                Value::String(text) if text.chars().count() > length.max => Expected::Characters(length.max),
                _ => return,
            };
            problems.push(Mismatch::at(path.clone(), Actual::json(value), expected));
        });
    }
    problems
}

/// Skips the paths below an object that a document lacks, such as those of the other systems. They are most of a table, and
/// follow each other in it.
struct Presence<'a> {
    document: &'a Value,
    /// The start of the last path that the document lacks, up to the missing key and its dot.
    absent: Option<&'static str>,
}

impl Presence<'_> {
    fn may_have(&mut self, path: &'static str) -> bool {
        if self.absent.is_some_and(|absent| path.starts_with(absent)) {
            return false;
        }
        let (mut value, mut start) = (self.document, 0);
        for (dot, _) in path.match_indices('.') {
            value = &value[path[start..dot].trim_end_matches("[]")];
            if value.is_null() || value.as_array().is_some_and(Vec::is_empty) {
                self.absent = Some(&path[..=dot]);
                return false;
            }
            if value.is_array() {
                break;
            }
            start = dot + 1;
        }
        true
    }
}

/// Returns the range violations in an action.
pub(super) fn check_action(action: &Value) -> Vec<Problem<Mismatch>> {
    let mut problems = Vec::new();
    for (pattern, range) in RANGES.iter().filter_map(|range| Some((range.path.strip_prefix(ACTION)?, range))) {
        Path::visit(action, pattern, &mut |path, value| out_of_range(path, value, *range, &mut problems));
    }
    check_written_values(action, "write.value", &mut problems);
    problems
}

/// Whether `x` can be given this value.
pub(super) fn is_writable(value: &str) -> bool {
    is_readable(value) && value.chars().count() <= MAX_LABEL_CHARS
}

fn check_written_values(document: &Value, pattern: &str, problems: &mut Vec<Problem<Mismatch>>) {
    Path::visit(document, pattern, &mut |path, value| {
        if value.as_str().is_some_and(|text| !is_writable(text)) {
            problems.push(Mismatch::at(path.clone(), Actual::json(value), Expected::Rule(Rule::WrittenValue)));
        }
    });
}

/// Checks the value of a `set` action, whose range depends on its option.
fn unsuitable_value(path: &Path, set: &Value) -> Option<Problem<Mismatch>> {
    let (setting, to) = (Setting::at(set["option"].as_str()?)?, set.get("to")?);
    let expected = settings::to_json(setting, json::deserialize(to).ok()?).err()?;
    Some(Mismatch::at(path.key("to"), Actual::json(to), expected))
}

fn out_of_range(path: &Path, value: &Value, range: Range, problems: &mut Vec<Problem<Mismatch>>) {
    let fits = match value {
        Value::Number(number) => number.as_i64().is_some_and(|number| (range.min..=range.max).contains(&number)),
        _ => true,
    };
    if !fits {
        let expected = Expected::Number { min: range.min, max: range.max };
        problems.push(Mismatch::at(path.clone(), Actual::json(value), expected));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_range_is_found_under_the_path_of_a_field() {
        assert_eq!(range_of("clients.sites").map(|range| (range.min, range.max)), Some((1, 4)));
        assert_eq!(range_of("faults.scheduled[17].at_us").map(|range| range.min), Some(0));
        assert_eq!(range_of("title"), None);
    }
}
