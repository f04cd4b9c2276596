//! Units: the document counts in microseconds and parts in a million, people do not.

use ha_lab_systems::ha::options;
use ha_lab_text::numbers::not_read;
use ha_lab_text::{Lang, Texts, number_between};
use ha_lab_typed::{self as typed, Unread, Wanted};
use serde_json::{Value, json};

/// How people read and type the numbers of the document. A type of this crate, because its public methods need the texts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    /// As it is.
    Count,
    /// Microseconds in milliseconds.
    Ms,
    /// Microseconds in seconds.
    Seconds,
    /// Parts in a million in per cent.
    Ppm,
    /// Parts in a million of what is nearly all, such as an availability.
    Availability,
    /// Thousandths in per cent.
    Permille,
    /// Thousandths as a number.
    Milli,
    /// Thousandths as so many times.
    Times,
    /// Parts in a billion in milliseconds gained each second.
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
    /// Units of the document in one that is shown.
    pub fn scale(self) -> u64 {
        match self {
            Self::Count => 1,
            Self::Ms | Self::Milli | Self::Times => 1_000,
            Self::Seconds | Self::Drift => 1_000_000,
            Self::Ppm | Self::Availability => 10_000,
            Self::Permille => 10,
        }
    }

    /// What stands behind the number.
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

    /// The number as it is shown, exactly.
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
        // Without its sign, 0.9 would be nine tenths.
        let is_small = self == Self::Availability && number > 0 && parts <= scale;
        format!("{text}{}", if is_small { "%" } else { "" })
    }

    /// A range of the document's numbers, as it is said at the field.
    pub fn between(self, (min, max): (i64, i64), lang: Lang) -> String {
        let shown = |number: i64| self.show(&json!(number));
        number_between(lang, &shown(min), &shown(max), self.name(lang.texts()))
    }

    /// The number that was typed; what is none stays a text, for the reader to complain about.
    pub fn read(self, text: &str) -> Value {
        let (wanted, places) = wanted(self);
        // A part of a unit is no whole number of them: 1.5 standbys are none, 1.5 ms are.
        let number = typed::read(text, wanted).ok().and_then(|number| number.shifted(places).whole());
        number.and_then(|number| i64::try_from(number).ok()).map_or_else(|| json!(text), |number| json!(number))
    }

    /// What was understood, if the text is another than the one that is shown for it.
    pub fn understood(self, text: &str) -> Option<String> {
        let shown = self.read(text).is_number().then(|| self.show(&self.read(text)))?;
        (!typed::is_clearly(text, &shown)).then_some(shown)
    }

    /// Why a text is no number, if that is more than a wrong number: it can mean two things, or is not finished.
    pub fn not_read(self, text: &str, lang: Lang) -> Option<String> {
        let why = typed::read(text, wanted(self).0).err()?;
        (!matches!(why, Unread::Empty | Unread::NoNumber { .. })).then(|| not_read(lang, &why))
    }
}

/// What can be typed, and by how many places what is read is moved to be in the document's unit.
fn wanted(unit: Unit) -> (Wanted, i32) {
    match unit {
        Unit::Count => (Wanted::Count, 0),
        Unit::Ms | Unit::Seconds => (Wanted::Time { unit_us: unit.scale() }, 0),
        Unit::Ppm => (Wanted::Share, 6),
        Unit::Availability => (Wanted::Availability, 6),
        Unit::Permille => (Wanted::Share, 3),
        Unit::Milli | Unit::Times => (Wanted::Number, 3),
        Unit::Drift => (Wanted::Number, 6),
    }
}
