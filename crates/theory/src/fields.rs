//! A visitor over a model's fields, which reads them from JSON or only validates them.
//!
//! Each model declares its fields and ranges once. Values from a document and from a slider go through the same checks, and all
//! errors are reported together.

use ha_lab_typed::json::quote;
use ha_lab_typed::{Path, Problem};
use serde_json::{Map, Value as Json};

use super::problem::{Kind, Problems, Range, ValidationError};
use super::share::Share;
use super::{decimal, field_problem, limits};

/// The field visitor.
#[derive(Debug)]
pub struct Fields<'a> {
    /// The document, or `None` if the current values are validated.
    document: Option<&'a Map<String, Json>>,
    path: Path,
    known: Vec<&'static str>,
    problems: Problems,
}

/// The value that a document gives for a field.
enum FieldValue<'a> {
    /// The field's JSON value.
    Json(&'a Json),
    /// The field is absent.
    Missing,
    /// There is no document, so the current value is validated.
    Checked,
}

/// A part of a model that has fields of its own.
pub trait HasFields: Default {
    /// Visits its fields.
    fn fields(&mut self, visitor: &mut Fields);
}

impl<'a> Fields<'a> {
    /// Reads the fields from a document.
    pub fn reading(document: &'a Map<String, Json>, path: &str) -> Self {
        Self::new(Some(document), Path::of(path))
    }

    /// Validates the fields' current values.
    pub fn checking(path: &str) -> Self {
        Self::new(None, Path::of(path))
    }

    fn new(document: Option<&'a Map<String, Json>>, path: Path) -> Self {
        Self { document, path, known: Vec::new(), problems: Vec::new() }
    }

    /// Returns all errors, including unknown fields in the document.
    pub fn problems(self) -> Vec<field_problem::Problem> {
        field_problem::convert(self.finish())
    }

    pub(crate) fn finish(mut self) -> Problems {
        for name in self.document.into_iter().flat_map(Map::keys) {
            if !self.known.contains(&name.as_str()) {
                let mtbf = name.contains("mtbf") && self.known.contains(&"mttf_hours");
                let kind =
                    if mtbf { ValidationError::Mtbf } else { ValidationError::Unknown { known: self.known.clone() } };
                self.wrong(name, kind);
            }
        }
        self.problems.truncate(limits::PROBLEMS);
        self.problems
    }

    /// The fields that have been visited.
    pub fn names(self) -> Vec<&'static str> {
        self.known
    }

    /// Whether the document has a field.
    pub fn has(&self, name: &str) -> bool {
        self.document.is_some_and(|document| document.contains_key(name))
    }

    /// Whether there are no errors so far.
    pub fn is_fine(&self) -> bool {
        self.problems.is_empty()
    }

    /// Stops reading the document, because further errors would add nothing.
    pub fn give_up(&mut self) {
        self.document = None;
    }

    /// Whether a document is being read, rather than current values validated.
    pub(crate) fn is_reading(&self) -> bool {
        self.document.is_some()
    }

    /// Accepts a field that is read elsewhere.
    pub fn known(&mut self, name: &'static str) {
        self.known.push(name);
    }

    /// A time in hours.
    pub fn hours(&mut self, name: &'static str, value: &mut f64) {
        self.number(name, value, Range::closed("hours", limits::HOURS));
    }

    /// A time in seconds.
    pub fn seconds(&mut self, name: &'static str, value: &mut f64) {
        self.number(name, value, Range::closed("seconds", limits::SECONDS));
    }

    /// A rate per second.
    pub fn per_second(&mut self, name: &'static str, value: &mut f64) {
        self.number(name, value, Range::closed("per second", limits::PER_SECOND));
    }

    /// A probability; 0 and 1 are allowed.
    pub fn probability(&mut self, name: &'static str, value: &mut f64) {
        self.number(name, value, Range::closed("", (0.0, 1.0)));
    }

    /// A probability strictly between 0 and 1.
    pub fn chance(&mut self, name: &'static str, value: &mut f64) {
        self.number(name, value, Range { unit: "", from: 0.0, to: 1.0, closed: false });
    }

    /// A number in a range.
    pub fn number(&mut self, name: &'static str, value: &mut f64, range: Range) {
        match self.lookup(name) {
            FieldValue::Json(json) => match json.as_f64() {
                Some(number) => *value = number,
                None => return self.type_error(name, json, Kind::Number),
            },
            FieldValue::Missing => return self.wrong(name, ValidationError::Missing),
            FieldValue::Checked => {}
        }
        if !range.has(*value) {
            self.wrong(name, ValidationError::Range { found: *value, expected: range });
        }
    }

    /// A number that may be left out.
    pub(crate) fn optional_number(&mut self, name: &'static str, value: &mut Option<f64>, range: Range) {
        if self.document.is_some() && self.has(name) {
            *value = Some(0.0);
        }
        match value {
            Some(value) => self.number(name, value, range),
            None => self.known(name),
        }
    }

    /// An optional number with only one valid value.
    pub fn only(&mut self, name: &'static str, expected: f64) {
        self.optional_number(name, &mut None, Range::closed("", (expected, expected)));
    }

    /// A whole number in a range.
    pub fn count(&mut self, name: &'static str, value: &mut u32, (from, to): (u32, u32)) {
        let range = Range::closed("", (f64::from(from), f64::from(to)));
        let mut number = f64::from(*value);
        let before = self.problems.len();
        self.number(name, &mut number, range);
        if self.problems.len() > before {
            return;
        }
        if number.fract() != 0.0 {
            let found = decimal::number(number);
            return self.wrong(name, ValidationError::Kind { found, expected: Kind::Whole });
        }
        *value = number as u32;
    }

    /// A whole number that may be left out.
    pub(crate) fn optional_count(&mut self, name: &'static str, value: &mut Option<u32>, range: (u32, u32)) {
        if self.document.is_some() && self.has(name) {
            *value = Some(range.0);
        }
        match value {
            Some(value) => self.count(name, value, range),
            None => self.known(name),
        }
    }

    /// An optional string of at most `most` characters.
    pub(crate) fn optional_text(&mut self, name: &'static str, value: &mut String, most: usize) {
        if let Some(json) = self.optional(name, false) {
            match json.as_str() {
                Some(text) => text.clone_into(value),
                None => return self.type_error(name, json, Kind::Text),
            }
        }
        let found = value.chars().count();
        if found > most {
            self.wrong(name, ValidationError::Long { found, most });
        }
    }

    /// One of a set of keywords. Unless `needed`, it may be omitted, which keeps the current value.
    pub fn word<T: Copy>(&mut self, name: &'static str, value: &mut T, needed: bool, words: &[(&'static str, T)]) {
        let Some(json) = self.optional(name, needed) else { return };
        if let Some((_, parsed)) = words.iter().find(|(word, _)| json.as_str() == Some(*word)) {
            *value = *parsed;
        } else {
            let known = words.iter().map(|(word, _)| *word).collect();
            self.wrong(name, ValidationError::Word { found: quote(json), known });
        }
    }

    /// A flag that is on unless the document says otherwise.
    pub fn flag(&mut self, name: &'static str, value: &mut bool) {
        let Some(json) = self.optional(name, false) else { return };
        match json.as_bool() {
            Some(flag) => *value = flag,
            None => self.type_error(name, json, Kind::Bool),
        }
    }

    /// A part with fields of its own.
    pub fn part<T: HasFields>(&mut self, name: &'static str, part: &mut T) {
        let path = self.path.key(name);
        match self.lookup(name) {
            FieldValue::Missing => self.wrong(name, ValidationError::Missing),
            FieldValue::Json(json) => self.visit_part(path, Some(json), part),
            FieldValue::Checked => self.visit_part(path, None, part),
        }
    }

    /// A list of parts, at least one.
    pub fn parts<T: HasFields>(&mut self, name: &'static str, parts: &mut Vec<T>, most: usize) {
        let items = self.list(name, parts, most);
        for (index, part) in parts.iter_mut().enumerate() {
            let path = self.path.key(name).index(index);
            self.visit_part(path, items.map(|items| &items[index]), part);
        }
    }

    /// A list of numbers, at least one.
    pub fn numbers(&mut self, name: &'static str, numbers: &mut Vec<f64>, most: usize, range: Range) {
        let items = self.list(name, numbers, most);
        for (index, number) in numbers.iter_mut().enumerate() {
            let path = self.path.key(name).index(index);
            if let Some(json) = items.map(|items| &items[index]) {
                let Some(found) = json.as_f64() else {
                    let kind = ValidationError::Kind { found: quote(json), expected: Kind::Number };
                    self.problems.push(Problem { path, kind });
                    continue;
                };
                *number = found;
            }
            if !range.has(*number) {
                self.problems.push(Problem { path, kind: ValidationError::Range { found: *number, expected: range } });
            }
        }
    }

    /// An availability: a number or a decimal text.
    pub fn availability(&mut self, name: &'static str, share: &mut Share) {
        let json = match self.lookup(name) {
            FieldValue::Missing => return self.wrong(name, ValidationError::Missing),
            FieldValue::Json(json) => Some(json),
            FieldValue::Checked => None,
        };
        let path = self.path.key(name);
        self.problems.extend(read_availability(json, share, path));
    }

    /// A list of availabilities, each a number or a decimal string, parsed exactly.
    pub fn availabilities(&mut self, name: &'static str, shares: &mut Vec<Share>, most: usize) {
        let items = self.list(name, shares, most);
        for (index, share) in shares.iter_mut().enumerate() {
            let path = self.path.key(name).index(index);
            self.problems.extend(read_availability(items.map(|items| &items[index]), share, path));
        }
    }

    /// Requires a field to be less than another.
    pub fn below(&mut self, name: &'static str, found: f64, other: &'static str, limit: f64) {
        if found >= limit && self.problems.is_empty() {
            self.wrong(name, ValidationError::Order { found, other, limit, or_equal: false });
        }
    }

    /// Requires a field not to exceed another.
    pub(crate) fn not_above(&mut self, name: &'static str, found: f64, other: &'static str, limit: f64) {
        if found > limit && self.problems.is_empty() {
            self.wrong(name, ValidationError::Order { found, other, limit, or_equal: true });
        }
    }

    /// Records an error for the current object as a whole.
    pub(crate) fn wrong_here(&mut self, kind: ValidationError) {
        self.problems.push(Problem { path: self.path.clone(), kind });
    }

    /// Returns the current object as JSON, for an error message.
    pub fn quoted(&self) -> String {
        self.document.map_or(String::new(), |document| quote(&Json::Object(document.clone())))
    }

    /// Records an error for a field.
    pub fn wrong(&mut self, name: &str, kind: ValidationError) {
        let path = self.path.key(name);
        self.problems.push(Problem { path, kind });
    }

    /// Sizes `values` for the document's list. Returns `None` if the field is not a list or has an invalid length.
    fn list<T: Default>(&mut self, name: &'static str, values: &mut Vec<T>, most: usize) -> Option<&'a Vec<Json>> {
        let items = match self.lookup(name) {
            FieldValue::Missing => {
                self.wrong(name, ValidationError::Missing);
                return None;
            }
            FieldValue::Json(Json::Array(items)) => Some(items),
            FieldValue::Json(json) => {
                self.type_error(name, json, Kind::List);
                return None;
            }
            FieldValue::Checked => None,
        };
        let found = items.map_or(values.len(), Vec::len);
        if found == 0 || found > most {
            values.clear();
            self.wrong(name, ValidationError::Items { found, most });
            return None;
        }
        if items.is_some() {
            *values = (0..found).map(|_| T::default()).collect();
        }
        items
    }

    fn visit_part<T: HasFields>(&mut self, path: Path, json: Option<&Json>, part: &mut T) {
        let mut inner = match json {
            Some(Json::Object(document)) => Fields::new(Some(document), path),
            Some(other) => {
                let kind = ValidationError::Kind { found: quote(other), expected: Kind::Object };
                return self.problems.push(Problem { path, kind });
            }
            None => Fields::new(None, path),
        };
        part.fields(&mut inner);
        self.problems.append(&mut inner.finish());
    }

    fn lookup(&mut self, name: &'static str) -> FieldValue<'a> {
        self.known.push(name);
        match self.document.map(|document| document.get(name)) {
            None => FieldValue::Checked,
            Some(None) => FieldValue::Missing,
            Some(Some(json)) => FieldValue::Json(json),
        }
    }

    fn optional(&mut self, name: &'static str, needed: bool) -> Option<&'a Json> {
        match self.lookup(name) {
            FieldValue::Json(json) => return Some(json),
            FieldValue::Missing if needed => self.wrong(name, ValidationError::Missing),
            FieldValue::Missing | FieldValue::Checked => {}
        }
        None
    }

    fn type_error(&mut self, name: &str, json: &Json, expected: Kind) {
        self.wrong(name, ValidationError::Kind { found: quote(json), expected });
    }
}

/// Parses an availability exactly. Returns the error, if any.
fn read_availability(json: Option<&Json>, share: &mut Share, path: Path) -> Option<Problem<ValidationError>> {
    if let Some(json) = json {
        let text = json.as_str().map(str::to_owned).or(json.as_f64().map(|number| number.to_string()));
        let down = text.as_deref().and_then(decimal::complement_of).and_then(|down| down.parse().ok());
        let up = text.and_then(|text| text.parse().ok());
        *share = up.zip(down).map_or(Share { up: 0.0, down: 0.0 }, |(up, down)| Share { up, down });
    }
    let is_valid = share.up > 0.0 && share.down > 0.0 && share.up <= 1.0 && share.down <= 1.0;
    let found = || json.map_or_else(|| decimal::number(share.up), quote);
    (!is_valid).then(|| Problem { path, kind: ValidationError::Kind { found: found(), expected: Kind::Availability } })
}
