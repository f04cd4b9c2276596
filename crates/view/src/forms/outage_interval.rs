//! The input field for the assumed time between outages. Invalid input keeps the last valid value.

use ha_lab_sim::Micros;
use ha_lab_typed::{self as typed, Decimal, Quantity};

/// A unit of time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IntervalUnit {
    /// Hours.
    Hour,
    /// Days.
    Day,
    /// Months of 30 days.
    Month,
}

impl IntervalUnit {
    /// All units, shortest first.
    pub const ALL: [Self; 3] = [Self::Hour, Self::Day, Self::Month];

    /// Returns the unit's length.
    pub fn us(self) -> Micros {
        match self {
            Self::Hour => 3_600_000_000,
            Self::Day => 86_400_000_000,
            Self::Month => 30 * 86_400_000_000,
        }
    }
}

/// The maximum value, in the selected unit.
const MAX_UNITS: u64 = 100_000;
/// The minimum value is the selected unit divided by this.
const MIN_DIVISOR: u64 = 100;

/// The field for the time from one outage to the next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OutageInterval {
    /// The text as typed.
    pub text: String,
    /// The selected unit.
    pub unit: IntervalUnit,
    /// The last valid value.
    pub every_us: Micros,
    /// Whether the text is invalid.
    pub wrong: bool,
}

impl Default for OutageInterval {
    fn default() -> Self {
        Self { text: "30".into(), unit: IntervalUnit::Day, every_us: 30 * IntervalUnit::Day.us(), wrong: false }
    }
}

impl OutageInterval {
    /// Sets the text.
    pub fn typed(&mut self, text: String) {
        self.text = text;
        self.read();
    }

    /// Selects a unit by its index.
    pub fn measured_in(&mut self, index: usize) {
        self.unit = IntervalUnit::ALL[index.min(IntervalUnit::ALL.len() - 1)];
        self.read();
    }

    fn read(&mut self) {
        let unit_us = self.unit.us();
        let every_us = typed::read(&self.text, Quantity::Time { unit_us }).ok().and_then(Decimal::before_the_point);
        let every_us = every_us.and_then(|us| Micros::try_from(us).ok());
        let every_us = every_us.filter(|us| (unit_us / MIN_DIVISOR..=unit_us * MAX_UNITS).contains(us));
        self.wrong = every_us.is_none();
        self.every_us = every_us.unwrap_or(self.every_us);
    }

    /// Serializes the field for browser storage. Returns `None` if it is invalid.
    pub fn kept(&self) -> Option<String> {
        let index = IntervalUnit::ALL.iter().position(|unit| *unit == self.unit)?;
        (!self.wrong).then(|| format!("{index} {}", self.text.trim()))
    }

    /// Parses a stored field. Returns `None` if it is invalid.
    pub fn from_kept(stored: &str) -> Option<Self> {
        let (index, text) = stored.split_once(' ')?;
        let mut interval = Self { unit: *IntervalUnit::ALL.get(index.parse::<usize>().ok()?)?, ..Self::default() };
        interval.typed(text.to_owned());
        (!interval.wrong).then_some(interval)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_input_keeps_the_last_valid_value() {
        let mut interval = OutageInterval::default();
        interval.typed("2.5".into());
        assert_eq!((interval.every_us, interval.wrong), (216_000_000_000, false));
        for text in ["", "0", "-3", "many", "1.2.3", "100001", "2.", "1,500"] {
            interval.typed(text.into());
            assert_eq!((interval.every_us, interval.wrong, interval.kept()), (216_000_000_000, true, None), "'{text}'");
        }
        interval.typed("12 小时".into());
        assert_eq!((interval.every_us, interval.wrong), (43_200_000_000, false));
        interval.typed(" 4 ".into());
        interval.measured_in(2);
        assert_eq!(interval.every_us, 4 * 30 * 86_400_000_000);
    }

    #[test]
    fn the_field_round_trips_through_storage() {
        let mut interval = OutageInterval::default();
        interval.measured_in(0);
        interval.typed("12.25".into());
        assert_eq!(OutageInterval::from_kept(&interval.kept().unwrap()), Some(interval));
        for stored in ["", "9 1", "1 x", "1"] {
            assert_eq!(OutageInterval::from_kept(stored), None, "'{stored}'");
        }
    }
}
