//! Converts a typed amount to the integer that a field stores. YAML, `--set`, products' settings and the page's forms all use this.
//!
//! Invariant: an amount with a unit means the same everywhere. Callers choose only what a number without a unit means.

use super::{Decimal, FACTORS, FRACTION_UNITS, NumberError, Quantity, normalize, read};

/// What a field's integer counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stored {
    /// Whole things. They have no unit.
    Count,
    /// A time.
    Microseconds,
    /// A share or a factor with this many decimal places: 3 for per mille, 6 for ppm.
    Parts(u32),
}

/// What a number without a unit means.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Bare {
    /// Nothing, unless it is 0.
    Refused,
    /// It counts in steps of this many stored units.
    Steps(u64),
    /// A percentage.
    Percent,
    /// An availability, as in [`Quantity::Availability`].
    Availability,
}

/// Why a text is not an amount for a field.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AmountError {
    /// It is not a number, or has a wrong unit.
    Number(NumberError),
    /// It needs a unit.
    NoUnit,
    /// It is finer than the stored unit, or too large.
    NotWhole,
}

impl Stored {
    /// Converts a text such as `500ms`, `5%` or `2x`.
    ///
    /// # Errors
    ///
    /// If the text is not an amount of this kind, or the result is not an integer.
    pub fn read(self, text: &str, bare: Bare) -> Result<i64, AmountError> {
        let number = |quantity| read(text, quantity).map_err(AmountError::Number);
        let plain: String = text.trim().chars().map(|ch| normalize(ch).to_ascii_lowercase()).collect();
        let has_unit = |units: &[&str]| units.iter().any(|unit| plain.ends_with(unit));
        let is_factor = has_unit(&FACTORS);
        let is_share = FRACTION_UNITS.iter().any(|(_, units)| has_unit(units));
        let parts = |quantity, places: u32| number(quantity).map(|number| Some(number.shifted(places.cast_signed())));
        let amount = match (self, bare) {
            (Self::Count, Bare::Steps(step)) => number(Quantity::Count)?.times(step),
            (Self::Count, _) => Some(number(Quantity::Count)?),
            (Self::Microseconds, Bare::Steps(unit_us)) => Some(number(Quantity::Time { unit_us })?),
            (Self::Microseconds, _) if is_factor || number(Quantity::Number).is_err() => {
                Some(number(Quantity::Duration)?)
            }
            (Self::Parts(places), _) if is_factor => parts(Quantity::Number, places)?,
            (Self::Parts(places), _) if is_share || bare == Bare::Percent => parts(Quantity::Share, places)?,
            (Self::Parts(places), Bare::Availability) => parts(Quantity::Availability, places)?,
            // The stored unit has no fractions, so the comma in 1,500 isn't ambiguous.
            (_, Bare::Steps(1)) => {
                Some(number(Quantity::Number).or_else(|error| number(Quantity::Count).or(Err(error)))?)
            }
            (_, Bare::Steps(step)) => number(Quantity::Number)?.times(step),
            _ => return if number(Quantity::Number)?.whole() == Some(0) { Ok(0) } else { Err(AmountError::NoUnit) },
        };
        amount.and_then(Decimal::whole).and_then(|whole| i64::try_from(whole).ok()).ok_or(AmountError::NotWhole)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_unit_means_the_same_whatever_a_bare_number_means() {
        for bare in [Bare::Refused, Bare::Steps(1), Bare::Steps(1_000), Bare::Percent, Bare::Availability] {
            for text in
                ["5x", "5X", "5 ×", "5倍", "５ｘ", "５Ｘ", "500%", "５００％", "500 Percent", "5000‰", "5000000 PPM"]
            {
                assert_eq!(Stored::Parts(3).read(text, bare), Ok(5_000), "{text} {bare:?}");
            }
            for text in ["1.5s", "1500MS", "1s 500ms", "１．５秒"] {
                assert_eq!(Stored::Microseconds.read(text, bare), Ok(1_500_000), "{text} {bare:?}");
            }
            assert!(Stored::Microseconds.read("5x", bare).is_err() && Stored::Parts(3).read("5s", bare).is_err());
            assert_eq!(Stored::Parts(3).read("0.01%", bare), Err(AmountError::NotWhole));
        }
    }

    #[test]
    fn the_caller_says_what_a_bare_number_means() {
        for (stored, text, bare, expected) in [
            (Stored::Parts(6), "5", Bare::Percent, Ok(50_000)),
            (Stored::Parts(6), "0.999", Bare::Availability, Ok(999_000)),
            (Stored::Parts(6), "1,500", Bare::Steps(1), Ok(1_500)),
            (Stored::Parts(3), "1.5", Bare::Steps(1_000), Ok(1_500)),
            (Stored::Parts(3), "5", Bare::Refused, Err(AmountError::NoUnit)),
            (Stored::Microseconds, "5", Bare::Refused, Err(AmountError::NoUnit)),
            (Stored::Microseconds, "0", Bare::Refused, Ok(0)),
            (Stored::Microseconds, "5", Bare::Steps(1_000), Ok(5_000)),
        ] {
            assert_eq!(stored.read(text, bare), expected, "{text} {bare:?}");
        }
    }
}
