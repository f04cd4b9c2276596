//! One setting of a product: its unit, its default, and its values as people type them.
//!
//! A parsed value is JSON. Times are in microseconds, and fractions in parts per million.

use std::collections::BTreeMap;

use ha_lab_systems::ha::limits::{DATA_NODES, SAVE_POINTS};
use ha_lab_typed::{AmountError, Bare, NumberError, Stored};
use serde::Deserialize;
use serde_json::Value;

use super::super::advice::time_text;
use super::super::document::Text;
use super::super::ranges::range_of;
use super::super::timings::{Status, text_or_pair};
use super::{SettingProblem, is_same_name};

const MEGABYTE: u64 = 1 << 20;
/// The value of a size without a limit. Only a setting with this default accepts it.
pub(super) const UNLIMITED: &str = "unlimited";

/// A setting under the product's own name.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Setting {
    /// The name in the product's configuration, such as `loop_wait`.
    pub name: String,
    /// Other accepted names, such as those of older versions.
    #[serde(default)]
    pub aliases: Vec<String>,
    /// The kind of value, and what a bare number means.
    pub unit: Unit,
    /// The default: a value, or a formula of other settings such as `1.2 × token`.
    default: String,
    /// The limits, where they are narrower than those of `fields`.
    #[serde(default)]
    min: Option<String>,
    #[serde(default)]
    max: Option<String>,
    /// Whether a larger value counts as the largest, because no run could tell them apart.
    #[serde(default)]
    is_capped: bool,
    /// The condition under which the setting has an effect: `NAME = VALUE` or `NAME ≠ VALUE`.
    #[serde(default)]
    pub needs: Option<String>,
    /// The scenario fields that hold the value. Empty if the product's `combined` functions map it.
    #[serde(default)]
    pub(super) fields: Vec<String>,
    /// What the fields count in, such as 8192 bytes per write.
    #[serde(default)]
    step: Option<u64>,
    /// What the fields hold for each choice, or for `false` and `true`.
    #[serde(default)]
    stored: Vec<Value>,
    /// Other spellings of choices, such as `-1` for `all`.
    #[serde(default)]
    synonyms: BTreeMap<String, String>,
    /// Whether the nodes may have different values, which are written as a list in brackets.
    #[serde(default)]
    pub per_node: bool,
    /// What the setting does in the simulation.
    pub help: Text,
    /// The source of the default.
    #[serde(deserialize_with = "text_or_pair")]
    pub source: Text,
    /// How well the default is verified.
    #[serde(default = "verified")]
    pub status: Status,
}

fn verified() -> Status {
    Status::Verified
}

/// The kind of value that a setting takes.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Unit {
    /// A time; a bare number is in milliseconds.
    Milliseconds,
    /// A time; a bare number is in seconds.
    Seconds,
    /// A time; a bare number is in minutes.
    Minutes,
    /// A whole number.
    Count,
    /// A whole number of ticks.
    Ticks,
    /// A size; a bare number is in bytes.
    Bytes,
    /// A size; a bare number is in megabytes.
    Megabytes,
    /// A number from 0 to 1.
    Fraction,
    /// `true` or `false`.
    Flag,
    /// One of these words.
    OneOf(Vec<String>),
    /// A whole number for each node, separated by commas or spaces.
    PerNode,
    /// Some of these words, separated by spaces or commas.
    SomeOf(Vec<String>),
    /// A whole number that may be negative.
    Signed,
    /// Some of the nodes: their letters, or a number for the last ones.
    Nodes,
    /// Pairs of a time in seconds and a number of writes, or `""` for none.
    SavePoints,
    /// Two sizes and a number of seconds, which may follow the class `replica`.
    BufferLimit,
}

impl Unit {
    /// Returns a time's symbol and its length in microseconds.
    pub fn time(&self) -> Option<(&'static str, u64)> {
        match self {
            Self::Milliseconds => Some(("ms", 1_000)),
            Self::Seconds => Some(("s", 1_000_000)),
            Self::Minutes => Some(("min", 60_000_000)),
            _ => None,
        }
    }
}

impl Setting {
    /// Returns the default as you would type it, or its formula.
    pub fn default_text(&self) -> String {
        self.default_value().map_or_else(|| self.default.clone(), |value| self.format(&value))
    }

    /// Returns the default, unless it is a formula.
    pub(super) fn default_value(&self) -> Option<Value> {
        self.parse(&self.default).ok()
    }

    /// Returns the formula, if the default depends on other settings.
    pub(super) fn default_formula(&self) -> Option<&str> {
        self.default_value().is_none().then_some(&self.default)
    }

    /// Returns the smallest and the largest value of a number.
    pub(super) fn limits(&self) -> Option<(u64, u64)> {
        let range = self.fields.iter().find_map(|field| range_of(field)).filter(|_| self.stored.is_empty());
        let limit = |written: &Option<String>, of_field: Option<i64>| match written {
            Some(text) => self.number(text).ok(),
            None => Some(of_field?.unsigned_abs() * self.step.unwrap_or(1)),
        };
        limit(&self.min, range.map(|range| range.min)).zip(limit(&self.max, range.map(|range| range.max)))
    }

    /// Parses a typed value and checks its limits.
    pub(super) fn read(&self, text: &str) -> Result<Value, SettingProblem> {
        if let Some((_, max)) = self.limits().filter(|_| self.is_capped) {
            let overflows = || !text.trim().is_empty() && text.trim().bytes().all(|byte| byte.is_ascii_digit());
            if self.number(text).map_or_else(|_| overflows(), |number| number > max) {
                return Ok(max.into());
            }
        }
        let value = self.parse(text)?;
        if self.unit == Unit::Signed {
            let range = self.fields.first().and_then(|field| range_of(field)).expect("a signed setting has a field");
            let is_valid = value.as_i64().is_some_and(|number| (range.min..=range.max).contains(&number));
            let out_of_range = || SettingProblem::OutOfRange { min: range.min.to_string(), max: range.max.to_string() };
            return is_valid.then_some(value).ok_or_else(out_of_range);
        }
        let numbers = value.as_array().map_or(std::slice::from_ref(&value), Vec::as_slice);
        match self.limits() {
            Some((min, max)) if numbers.iter().filter_map(Value::as_u64).any(|number| number < min || number > max) => {
                Err(SettingProblem::OutOfRange { min: self.format(&min.into()), max: self.format(&max.into()) })
            }
            _ => Ok(value),
        }
    }

    fn parse(&self, text: &str) -> Result<Value, SettingProblem> {
        let Some(list) =
            text.trim().strip_prefix('[').and_then(|rest| rest.strip_suffix(']')).filter(|_| self.per_node)
        else {
            return self.parse_one(text);
        };
        Ok(collapsed(list.split([',', '，']).map(|item| self.parse_one(item)).collect::<Result<_, _>>()?))
    }

    fn parse_one(&self, text: &str) -> Result<Value, SettingProblem> {
        let invalid = || SettingProblem::Invalid(self.unit.clone());
        let text = self.synonyms.get(text.trim()).map_or(text, String::as_str);
        match &self.unit {
            Unit::Flag => flag(text).map(Value::from).ok_or_else(invalid),
            // YAML users write `true` for a choice such as `on`.
            Unit::OneOf(choices) => choices
                .iter()
                .find(|choice| is_same_name(text, choice) || flag(text).is_some() && flag(text) == flag(choice))
                .map(|choice| choice.as_str().into())
                .ok_or_else(invalid),
            Unit::SomeOf(choices) => {
                let is_known = |item| choices.iter().any(|choice| is_same_name(item, choice));
                let chosen = choices.iter().filter(|choice| items(text).any(|item| is_same_name(item, choice)));
                let chosen: Vec<&str> = chosen.map(String::as_str).collect();
                (!chosen.is_empty() && items(text).all(is_known)).then(|| chosen.join(" ").into()).ok_or_else(invalid)
            }
            Unit::Nodes => self.number(text).map(Value::from).or_else(|_| {
                let nodes: Vec<usize> = (0..DATA_NODES)
                    .filter(|node| items(text).any(|item| item.eq_ignore_ascii_case(&letter(*node as u64))))
                    .collect();
                (!nodes.is_empty() && nodes.len() == items(text).count()).then(|| nodes.into()).ok_or_else(invalid)
            }),
            Unit::Signed => {
                let digits = text.trim().strip_prefix(['-', '−', '－']);
                let number = i64::try_from(self.number(digits.unwrap_or(text))?).map_err(|_| invalid())?;
                Ok(if digits.is_some() { -number } else { number }.into())
            }
            Unit::PerNode => {
                let mut numbers = items(text).map(|item| self.number(item)).collect::<Result<Vec<u64>, _>>()?;
                // Unlisted nodes have weight 1, so equal lists have one form.
                while self.default == "1" && numbers.last() == Some(&1) {
                    numbers.pop();
                }
                Ok(numbers.into())
            }
            Unit::SavePoints => {
                let words = items(text.trim().trim_matches(['"', '\''])).filter(|_| flag(text) != Some(false));
                let numbers = words.map(|item| self.number(item)).collect::<Result<Vec<u64>, _>>()?;
                let is_valid = |pair: &[u64]| matches!(pair, [1..=31_536_000, ..=1_000_000_000]);
                (numbers.len() <= 2 * SAVE_POINTS && numbers.chunks(2).all(is_valid))
                    .then(|| numbers.into())
                    .ok_or_else(invalid)
            }
            Unit::BufferLimit => {
                let is_class = |word: &&str| ["replica", "slave"].iter().any(|class| word.eq_ignore_ascii_case(class));
                let [hard, soft, seconds] = items(text).skip_while(is_class).collect::<Vec<_>>()[..] else {
                    return Err(invalid());
                };
                let seconds: u64 = seconds.parse().ok().filter(|seconds| *seconds <= 86_400).ok_or_else(invalid)?;
                Ok(vec![self.number(hard)?, self.number(soft)?, seconds].into())
            }
            _ if self.default == UNLIMITED && text.trim() == UNLIMITED => Ok(UNLIMITED.into()),
            // nginx's rate stays a text if it isn't a whole number per second.
            Unit::Count if let Some(digits) = text.trim().strip_suffix("r/m").filter(|_| self.name == "limit_req") => {
                let per_minute = self.number(digits)?;
                let is_too_high = self.limits().is_some_and(|(_, max)| per_minute > 60 * max);
                Ok(if per_minute % 60 == 0 || is_too_high {
                    per_minute.div_ceil(60).into()
                } else {
                    format!("{per_minute}r/m").into()
                })
            }
            _ => self.number(text).map(Value::from),
        }
    }

    fn number(&self, text: &str) -> Result<u64, SettingProblem> {
        let invalid = || SettingProblem::Invalid(self.unit.clone());
        let number = match (&self.unit, self.unit.time()) {
            (_, Some((_, unit_us))) => Stored::Microseconds.read(text, Bare::Steps(unit_us)),
            (Unit::Fraction, _) => Stored::Parts(6).read(text, Bare::Steps(1_000_000)),
            (Unit::Bytes | Unit::Megabytes | Unit::BufferLimit, _) => {
                let (digits, factor) = split_size(text);
                let bare = if self.unit == Unit::Megabytes { MEGABYTE } else { 1 };
                Stored::Count.read(digits, Bare::Steps(factor.unwrap_or(bare)))
            }
            _ => Stored::Count.read(text, Bare::Steps(1)),
        };
        match number {
            Ok(number) => u64::try_from(number).map_err(|_| invalid()),
            Err(AmountError::Number(error @ NumberError::Ambiguous { .. })) => Err(SettingProblem::Ambiguous(error)),
            Err(_) => Err(invalid()),
        }
    }

    /// Formats a value as you would type it. Times have their unit.
    pub(super) fn format(&self, value: &Value) -> String {
        match (value, value.as_u64(), self.unit.time()) {
            (_, Some(us), Some((symbol, unit_us))) if us.is_multiple_of(unit_us) => format!("{}{symbol}", us / unit_us),
            (_, Some(us), Some(_)) => time_text(us),
            (_, Some(ppm), _) if self.unit == Unit::Fraction => time_text(ppm).trim_end_matches('s').to_owned(),
            (_, Some(bytes), _) if self.unit == Unit::Megabytes && bytes.is_multiple_of(MEGABYTE) => {
                format!("{}MB", bytes / MEGABYTE)
            }
            (_, Some(bytes), _) if self.unit == Unit::Megabytes => format!("{}kB", bytes.div_ceil(1_024)),
            (Value::String(choice), ..) => choice.clone(),
            (Value::Array(items), ..) if self.per_node => {
                format!("[{}]", items.iter().map(|item| self.format(item)).collect::<Vec<_>>().join(", "))
            }
            (Value::Array(nodes), ..) if self.unit == Unit::Nodes => {
                nodes.iter().filter_map(Value::as_u64).map(letter).collect::<Vec<_>>().join(" ")
            }
            (Value::Array(items), ..) if items.is_empty() && self.unit == Unit::SavePoints => "\"\"".to_owned(),
            (Value::Array(items), ..) if items.is_empty() => "1".to_owned(),
            (Value::Array(items), ..) => items.iter().map(Value::to_string).collect::<Vec<_>>().join(" "),
            _ => value.to_string(),
        }
    }

    /// Returns every value of a flag or a choice.
    fn choices(&self) -> Vec<Value> {
        match &self.unit {
            Unit::OneOf(choices) => choices.iter().map(|choice| choice.as_str().into()).collect(),
            _ => vec![false.into(), true.into()],
        }
    }

    /// Converts a value to what its fields hold.
    pub(super) fn encode(&self, value: &Value) -> Value {
        let stored =
            self.choices().iter().zip(&self.stored).find(|(choice, _)| *choice == value).map(|(_, stored)| stored);
        let steps = value.as_u64().zip(self.step).map(|(number, step)| (number / step).into());
        stored.cloned().or(steps).unwrap_or_else(|| value.clone())
    }

    /// Converts what a field holds to a value. Returns `None` if the setting can't express it.
    pub(super) fn decode(&self, field: &Value) -> Option<Value> {
        match self.step {
            _ if !self.stored.is_empty() => self
                .choices()
                .into_iter()
                .zip(&self.stored)
                .find(|(_, stored)| *stored == field)
                .map(|(choice, _)| choice),
            Some(step) => Some(field.as_u64()?.saturating_mul(step).into()),
            None => Some(field.clone()).filter(|field| !field.is_null()),
        }
    }
}

/// Returns the value that all nodes have, or else the list.
pub(super) fn collapsed(values: Vec<Value>) -> Value {
    match values.first() {
        Some(first) if values.iter().all(|value| value == first) => first.clone(),
        _ => values.into(),
    }
}

fn letter(node: u64) -> String {
    char::from(b'A' + node as u8).into()
}

pub(super) fn items(text: &str) -> impl Iterator<Item = &str> {
    text.split([',', '，', ' ', '[', ']']).filter(|item| !item.is_empty())
}

pub(super) fn flag(text: &str) -> Option<bool> {
    match text.trim().to_ascii_lowercase().as_str() {
        "true" | "on" | "yes" | "1" => Some(true),
        "false" | "off" | "no" | "0" => Some(false),
        _ => None,
    }
}

/// Splits a size such as `16MB` into its number and the bytes per unit, if it has one. As in PostgreSQL, a kB is 1024 bytes.
fn split_size(text: &str) -> (&str, Option<u64>) {
    let digits = text.trim().trim_end_matches(|ch: char| ch.is_ascii_alphabetic());
    match text.trim()[digits.len()..].to_ascii_lowercase().as_str() {
        "b" | "bytes" => (digits, Some(1)),
        "k" | "kb" | "kib" => (digits, Some(1 << 10)),
        "m" | "mb" | "mib" => (digits, Some(1 << 20)),
        "g" | "gb" | "gib" => (digits, Some(1 << 30)),
        _ => (text, None),
    }
}
