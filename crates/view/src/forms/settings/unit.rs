//! Converts between the integers of a scenario (microseconds, parts per million) and the numbers that people read and type.

use ha_lab_systems::ha::options;
use ha_lab_text::calculator::not_read;
use ha_lab_text::{Lang, Texts, number_between};
use ha_lab_typed::{self as typed, AmountError, Bare, NumberError, Stored};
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
        self.amount(text).map_or_else(|_| json!(text), |number| json!(number))
    }

    /// Returns how the text was interpreted, unless that is obvious from the text.
    pub fn understood(self, text: &str) -> Option<String> {
        let shown = self.read(text).is_number().then(|| self.show(&self.read(text)))?;
        (!typed::is_clearly(text, &shown)).then_some(shown)
    }

    /// Explains why the text is not a number, if it is ambiguous, incomplete or has an invalid unit.
    pub fn not_read(self, text: &str, lang: Lang) -> Option<String> {
        let Err(AmountError::Number(error)) = self.amount(text) else { return None };
        (!matches!(error, NumberError::Empty | NumberError::NoNumber { .. })).then(|| not_read(lang, &error))
    }

    fn amount(self, text: &str) -> Result<i64, AmountError> {
        let shown = Bare::Steps(self.scale());
        let (stored, bare) = match self {
            Self::Count => (Stored::Count, shown),
            Self::Ms | Self::Seconds => (Stored::Microseconds, shown),
            Self::Ppm => (Stored::Parts(6), Bare::Percent),
            Self::Availability => (Stored::Parts(6), Bare::Availability),
            Self::Permille => (Stored::Parts(3), Bare::Percent),
            Self::Milli | Self::Times => (Stored::Parts(3), shown),
            Self::Drift => (Stored::Parts(9), shown),
        };
        stored.read(text, bare)
    }
}
