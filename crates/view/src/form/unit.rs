//! Converts between the integers of a scenario (microseconds, parts per million) and the numbers that people read and type.

use ha_lab_systems::ha::options;
use ha_lab_text::calculator::not_read;
use ha_lab_text::{Lang, Texts, number_between};
use ha_lab_typed::{self as typed, NumberError, Quantity};
use serde_json::{Value, json};

/// The unit of a number field.
///
/// It mirrors [`options::Unit`], which describes the variants. The two can't be one type, because the methods here need the texts,
/// and `ha-lab-systems` can't depend on those.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "documented on `options::Unit`")]
pub enum Unit {
    Count,
    Ms,
    Seconds,
    Ppm,
    Availability,
    Permille,
    Milli,
    Times,
    Drift,
}

impl From<options::Unit> for Unit {
    fn from(unit: options::Unit) -> Self {
        match unit {
            options::Unit::Count => Self::Count,
            options::Unit::Ms => Self::Ms,
            options::Unit::Seconds => Self::Seconds,
            options::Unit::Ppm => Self::Ppm,
            options::Unit::Availability => Self::Availability,
            options::Unit::Permille => Self::Permille,
            options::Unit::Milli => Self::Milli,
            options::Unit::Times => Self::Times,
            options::Unit::Drift => Self::Drift,
        }
    }
}

impl Unit {
    /// Returns the number of stored units in one displayed unit.
    pub fn scale(self) -> u64 {
        match self {
            Self::Count => 1,
            Self::Ms | Self::Milli | Self::Times => 1_000,
            Self::Seconds | Self::Drift => 1_000_000,
            Self::Ppm | Self::Availability => 10_000,
            Self::Permille => 10,
        }
    }

    /// Returns the unit's symbol.
    pub fn name(self, t: &Texts) -> &'static str {
        match self {
            Self::Count | Self::Milli => "",
            Self::Ms => t.unit_ms,
            Self::Seconds => t.unit_s,
            Self::Ppm | Self::Availability | Self::Permille => t.unit_percent,
            Self::Times => t.unit_times,
            Self::Drift => t.unit_drift,
        }
    }

    /// Formats a stored value without rounding.
    pub fn show(self, value: &Value) -> String {
        let number = match value {
            Value::Number(number) if number.is_i64() => number.as_i64().unwrap_or_default(),
            Value::Number(other) => return other.to_string(),
            other => return other.as_str().unwrap_or_default().to_owned(),
        };
        let (scale, parts) = (self.scale(), number.unsigned_abs());
        let digits = scale.ilog10() as usize;
        let sign = if number < 0 { "-" } else { "" };
        let text = format!("{sign}{}.{:0digits$}", parts / scale, parts % scale);
        let text = text.trim_end_matches('0').trim_end_matches('.');
        // Without a percent sign, 0.9 would be read back as 90%.
        let is_small = self == Self::Availability && number > 0 && parts <= scale;
        format!("{text}{}", if is_small { "%" } else { "" })
    }

    /// Describes a range of stored values in this unit.
    pub fn between(self, (min, max): (i64, i64), lang: Lang) -> String {
        let shown = |number: i64| self.show(&json!(number));
        number_between(lang, &shown(min), &shown(max), self.name(lang.texts()))
    }

    /// Parses typed text into a stored value. Invalid text is returned as a string, so that validation reports it.
    pub fn read(self, text: &str) -> Value {
        let (quantity, decimals) = quantity(self);
        // The stored value must be an integer: 1.5 ms is valid, but 1.5 standbys is not.
        let number = typed::read(text, quantity).ok().and_then(|number| number.shifted(decimals).whole());
        number.and_then(|number| i64::try_from(number).ok()).map_or_else(|| json!(text), |number| json!(number))
    }

    /// Returns how the text was interpreted, unless that is obvious from the text.
    pub fn understood(self, text: &str) -> Option<String> {
        let shown = self.read(text).is_number().then(|| self.show(&self.read(text)))?;
        (!typed::is_clearly(text, &shown)).then_some(shown)
    }

    /// Explains why the text is not a number, if it is ambiguous, incomplete or has an invalid unit.
    pub fn not_read(self, text: &str, lang: Lang) -> Option<String> {
        let error = typed::read(text, quantity(self).0).err()?;
        (!matches!(error, NumberError::Empty | NumberError::NoNumber { .. })).then(|| not_read(lang, &error))
    }
}

/// Returns the quantity to parse, and the decimal shift that converts it to the stored unit.
fn quantity(unit: Unit) -> (Quantity, i32) {
    match unit {
        Unit::Count => (Quantity::Count, 0),
        Unit::Ms | Unit::Seconds => (Quantity::Time { unit_us: unit.scale() }, 0),
        Unit::Ppm => (Quantity::Share, 6),
        Unit::Availability => (Quantity::Availability, 6),
        Unit::Permille => (Quantity::Share, 3),
        Unit::Milli | Unit::Times => (Quantity::Number, 3),
        Unit::Drift => (Quantity::Number, 6),
    }
}
