//! Numbers with units. A field's name ends in its unit, as in `timeout_us`; in YAML the value carries it, as in `timeout: 2s`.

use ha_lab_typed::json::shorten;
use ha_lab_typed::{AmountError, Bare, Path, Step, Stored};

use super::mistake::{MistakeKind, Wanted};
use super::rate::Rate;

/// The unit of a numeric field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Unit {
    Count,
    Microseconds,
    /// A share with this many decimal places: 3 for per mille, 6 for ppm.
    Share(u32),
    /// A factor, in thousandths.
    Factor,
    /// A plain number, in thousandths.
    Thousandths,
    PerSecond,
}

const SUFFIXES: [(&str, Unit); 5] = [
    ("us", Unit::Microseconds),
    ("permille", Unit::Share(3)),
    ("ppm", Unit::Share(6)),
    ("ppb", Unit::Share(9)),
    ("milli", Unit::Thousandths),
];

/// Returns a field's name without its unit.
pub(super) fn without_unit(field: &str) -> &str {
    let has_unit = |(_, suffix): &(&str, &str)| SUFFIXES.iter().any(|(known, _)| known == suffix);
    field.rsplit_once('_').filter(has_unit).map_or(field, |(name, _)| name)
}

/// Returns the key for a field among `fields`: its name without the unit, unless that is ambiguous.
pub(super) fn short_key(field: &'static str, fields: &[&str]) -> &'static str {
    if field == "per_second" {
        return "rate";
    }
    let is_unique = |short: &&str| fields.iter().filter(|other| without_unit(other) == *short).count() == 1;
    Some(without_unit(field)).filter(is_unique).unwrap_or(field)
}

/// Returns the name of the field at `path`. The items of a list have the list's name.
pub(super) fn field_of(path: &Path) -> &str {
    path.0
        .iter()
        .rev()
        .find_map(|step| if let Step::Key(name) = step { Some(&**name) } else { None })
        .unwrap_or_default()
}

impl Unit {
    pub(super) fn of(field: &str) -> Self {
        match field {
            "permille" | "speed_permille" => return Self::Factor,
            "skew_permille" => return Self::Thousandths,
            "per_second" => return Self::PerSecond,
            _ => {}
        }
        let suffix = field.rsplit('_').next();
        SUFFIXES.iter().find(|(known, _)| Some(*known) == suffix).map_or(Self::Count, |(_, unit)| *unit)
    }

    /// Converts a text such as `500ms`, `5%` or `2x`. A number without a unit is refused, unless it is 0 or `key` names the unit.
    pub(super) fn read(self, key: &str, text: &str) -> Result<i64, MistakeKind> {
        let bare = match self {
            _ if Self::of(key) != Self::Count => Bare::Steps(1),
            Self::Thousandths => Bare::Steps(1_000),
            _ => Bare::Refused,
        };
        let invalid = || MistakeKind::value(key, text, self.wanted());
        match self.stored().read(text, bare) {
            Ok(number) if self != Self::PerSecond || number == 0 || bare != Bare::Refused => Ok(number),
            _ if self == Self::PerSecond => Rate::read(key, text)?.whole().ok_or_else(invalid),
            Err(AmountError::NoUnit) => {
                let suffixes: &[&str] = match self {
                    Self::Microseconds => &["s", "ms"],
                    Self::Factor => &["x", "%"],
                    _ => &["%"],
                };
                let readings = suffixes.iter().map(|suffix| format!("{}{suffix}", shorten(text))).collect();
                Err(MistakeKind::NoUnit { found: shorten(text), readings })
            }
            _ => Err(invalid()),
        }
    }

    pub(super) fn stored(self) -> Stored {
        match self {
            Self::Count | Self::PerSecond => Stored::Count,
            Self::Microseconds => Stored::Microseconds,
            Self::Share(places) => Stored::Parts(places),
            Self::Factor | Self::Thousandths => Stored::Parts(3),
        }
    }

    pub(super) fn wanted(self) -> Wanted {
        match self {
            Self::Count => Wanted::WholeNumber,
            Self::Microseconds => Wanted::Time,
            Self::Share(_) => Wanted::Percentage,
            Self::Factor => Wanted::Factor,
            Self::Thousandths => Wanted::Number,
            Self::PerSecond => Wanted::WholeRate,
        }
    }

    /// Returns the text that [`Self::read`] converts back to `number`.
    pub(super) fn write(self, number: i64) -> String {
        const MINUTE: u64 = 60_000_000;
        let size = number.unsigned_abs();
        let (size, places, suffix) = match self {
            Self::Count => (size, 0, ""),
            Self::Share(places) => (size, places - 2, "%"),
            Self::Factor => (size, 3, "x"),
            Self::Thousandths => (size, 3, ""),
            Self::PerSecond => (size, 0, "/s"),
            Self::Microseconds => match size {
                1..1_000 => (size, 0, "us"),
                1_000..1_000_000 => (size, 3, "ms"),
                _ if size >= 60 * MINUTE && size.is_multiple_of(60 * MINUTE) => (size / (60 * MINUTE), 0, "h"),
                _ if size >= 3 * MINUTE && size.is_multiple_of(MINUTE) => (size / MINUTE, 0, "m"),
                _ => (size, 6, "s"),
            },
        };
        let (sign, one) = (if number < 0 { "-" } else { "" }, 10_u64.pow(places));
        let digits = format!("{}.{:0width$}", size / one, size % one, width = places as usize);
        format!("{sign}{}{suffix}", digits.trim_end_matches('0').trim_end_matches('.'))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_is_written_with_its_unit_and_read_back() {
        for (field, number, text) in [
            ("ttl_us", 0, "0s"),
            ("ttl_us", 200, "200us"),
            ("ttl_us", 609_375, "609.375ms"),
            ("by_us", -120_000_000, "-120s"),
            ("ttl_us", 300_000_000, "5m"),
            ("ttl_us", 28_800_000_000, "8h"),
            ("loss_ppm", 5_000, "0.5%"),
            ("rate_ppb", -1, "-0.0000001%"),
            ("read_permille", 1_000, "100%"),
            ("speed_permille", 10_000, "10x"),
            ("threshold_milli", 8_500, "8.5"),
            ("sites", 100, "100"),
            ("skew_permille", 1_200, "1.2"),
            ("per_second", 100, "100/s"),
        ] {
            let unit = Unit::of(field);
            assert_eq!((unit.write(number).as_str(), unit.read(without_unit(field), text)), (text, Ok(number)));
        }
    }
}
