//! Durations as people, spreadsheets and monitoring tools write them.

use ha_lab_typed::{self as typed, NumberError, Quantity};

use super::column::is_in;

/// The unit of a duration that is written as a bare number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    /// Milliseconds.
    Milliseconds,
    /// Seconds.
    Seconds,
    /// Minutes.
    Minutes,
    /// Hours.
    Hours,
    /// Days.
    Days,
}

impl Unit {
    /// All units, shortest first.
    pub const ALL: &[Self] = &[Self::Milliseconds, Self::Seconds, Self::Minutes, Self::Hours, Self::Days];

    /// The length in milliseconds, and the spellings, of which the first is the symbol.
    fn definition(self) -> (u64, &'static str) {
        match self {
            Self::Milliseconds => (1, "ms msec millis millisecond milliseconds"),
            Self::Seconds => (1_000, "s sec secs second seconds ss"),
            Self::Minutes => (60_000, "min m mins minute minutes mm"),
            Self::Hours => (3_600_000, "h hr hrs hour hours hh"),
            Self::Days => (86_400_000, "d day days"),
        }
    }

    /// The symbol, such as `min`.
    pub fn symbol(self) -> &'static str {
        self.definition().1.split(' ').next().unwrap_or_default()
    }

    /// The unit with this lowercase symbol or English name.
    pub fn named(word: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|unit| is_in(unit.definition().1, word))
    }
}

/// Durations from this many seconds on are rejected: over 300 years.
const LONGEST_S: f64 = 1e10;

/// Whether a duration is a number without a unit.
pub fn is_bare(text: &str) -> bool {
    let text = without_qualifiers(text);
    text.starts_with(char::is_numeric) && !text.contains(|ch: char| ch.is_alphabetic() || ":：".contains(ch))
}

/// The thousands separator of a column of numbers: a point if all clear decimal marks are commas, as in `20,5`, and vice versa.
pub(crate) fn thousands_separator<'a>(cells: impl Iterator<Item = &'a str>) -> Option<char> {
    let (mut has_point, mut has_comma) = (false, false);
    for cell in cells {
        // A separator before exactly three digits can be either.
        let is_decimal = |mark: char| {
            cell.rsplit_once(mark).is_some_and(|(whole, rest)| {
                let digits = rest.chars().take_while(char::is_ascii_digit).count();
                digits > 0 && (digits != 3 || whole == "0" || !is_bare(cell))
            })
        };
        has_point |= is_decimal('.');
        has_comma |= is_decimal(',');
    }
    (has_point != has_comma).then_some(if has_point { ',' } else { '.' })
}

/// Whether a duration has the form `1:20`, which can mean hours or minutes.
pub(crate) fn has_two_parts(text: &str) -> bool {
    text.matches([':', '：']).count() == 1 && !text.contains(char::is_alphabetic)
}

/// Whether `1:20` means 1 min 20 s in a column with this unit. Otherwise it means 1 h 20 min, as in a spreadsheet.
pub(crate) fn is_minutes_and_seconds(unit: Option<Unit>) -> bool {
    matches!(unit, Some(Unit::Minutes | Unit::Seconds))
}

/// Whether two durations in seconds are equal, apart from rounding.
pub fn agree(a: i64, b: i64) -> bool {
    (a - b).abs() <= 60.max(a.max(b) / 10)
}

/// Parses a duration into seconds. Without a `unit`, a bare number is in minutes.
pub fn read(text: &str, unit: Option<Unit>) -> Result<i64, NumberError> {
    let invalid = || NumberError::NoNumber { found: text.trim().chars().take(24).collect() };
    let text = without_qualifiers(text);
    let seconds = if text.contains([':', '：']) {
        let clock = clock(text, unit).ok_or_else(invalid)?;
        // 35:12 is rarely 35 hours, but it can be.
        if unit.is_none() && has_two_parts(text) && clock >= 86_400.0 {
            let readings = [format!("{text}:00"), format!("0:{text}")];
            return Err(NumberError::Ambiguous { found: text.to_owned(), readings });
        }
        clock
    } else {
        let unit_us = unit.unwrap_or(Unit::Minutes).definition().0 * 1_000;
        typed::read(&with_plain_units(text), Quantity::Time { unit_us })?.to_f64() / 1e6
    };
    if (0.0..LONGEST_S).contains(&seconds) { Ok(libm::round(seconds) as i64) } else { Err(invalid()) }
}

/// The text without words such as "about".
fn without_qualifiers(text: &str) -> &str {
    let prefixes = ["~", "～", "≈", "about", "About", "approximately", "approx.", "approx", "ca.", "大约", "约", "近"];
    let text = text.trim();
    let text = prefixes.iter().find_map(|prefix| text.strip_prefix(prefix)).unwrap_or(text);
    text.trim_end_matches("左右").trim()
}

/// Rewrites ISO 8601, Zabbix and spoken forms with the units that [`typed::read`] accepts.
fn with_plain_units(text: &str) -> String {
    // "P1" is a priority.
    if let Some(iso) = text.strip_prefix('P').filter(|iso| iso.ends_with(char::is_alphabetic)) {
        let (date, time) = iso.split_once('T').unwrap_or((iso, ""));
        return date.replace('M', "months ") + time;
    }
    // Zabbix writes months as M and minutes as m. A lone "5M" is minutes.
    let has_months = text.split_once('M').is_some_and(|(before, after)| {
        before.ends_with(|ch: char| ch.is_ascii_digit())
            && !after.starts_with(char::is_alphabetic)
            && (before.contains('y') || after.contains(['d', 'h', 'm']))
    });
    let text = if has_months { text.replacen('M', "months", 1) } else { text.to_owned() };
    let spoken = [
        (", ", " "),
        (" and ", " "),
        ("个半小时", ".5小时"),
        ("小时半", ".5小时"),
        ("半个", "半"),
        ("半小时", "30分钟"),
    ];
    spoken.iter().fold(text, |text, (from, to)| text.replace(from, to))
}

/// Seconds in `1:20`, `1:20:00`, `1 day, 2:03:04` (Python), `1d 02:03:04` or `1.02:03:04` (.NET).
fn clock(text: &str, unit: Option<Unit>) -> Option<f64> {
    let text = text.to_lowercase().replace('：', ":");
    let (first, rest) = text.split_once(':')?;
    let (days, first) = match first.find(['d', '天', '.']) {
        Some(at) => {
            (first[..at].trim().parse::<u32>().ok()?, first[at..].trim_start_matches(|ch: char| !ch.is_numeric()))
        }
        None => (0, first),
    };
    let first = f64::from(first.trim().parse::<u32>().ok()?);
    let rest = rest.split(':').map(|part| part.trim().parse::<f64>().ok().filter(|part| (0.0..60.0).contains(part)));
    let seconds = match rest.collect::<Option<Vec<_>>>()?[..] {
        [seconds] if is_minutes_and_seconds(unit) && has_two_parts(&text) => first * 60.0 + seconds,
        [minutes] => first * 3_600.0 + minutes * 60.0,
        [minutes, seconds] => first * 3_600.0 + minutes * 60.0 + seconds,
        _ => return None,
    };
    Some(f64::from(days) * 86_400.0 + seconds)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_parse_in_many_formats() {
        for text in [
            "1h 20m",
            "01:20:00",
            "1:20",
            "80 min",
            "80",
            "1 小时 20 分钟",
            "1,333333 h",
            "0 days 01:20:00",
            "1 hrs, 20 mins",
            "1 hour and 20 minutes",
            "PT1H20M",
            "P0DT80M",
            "1H 20M",
            "80M",
            "~80 min",
            "约80分钟",
            "80分钟左右",
        ] {
            assert_eq!(read(text, None), Ok(4_800), "{text}");
        }
        for text in ["1 day, 2:03:04", "1d 02:03:04", "1.02:03:04", "P1DT2H3M4S"] {
            assert_eq!(read(text, None), Ok(93_784), "{text}");
        }
        assert_eq!(read("1M 3d 4h", None), Ok(2_865_600));
        assert_eq!((read("半小时", None), read("1个半小时", None)), (Ok(1_800), Ok(5_400)));
        assert!(matches!(read("35:12", None), Err(NumberError::Ambiguous { .. })));
        for text in ["", "long", "1:99", "-5", "a:b", "-1:20", "P1", "Pending"] {
            assert!(read(text, None).is_err(), "{text}");
        }
    }

    #[test]
    fn the_unit_of_the_column_applies_to_bare_numbers_and_to_two_parts() {
        assert_eq!(read("80", Some(Unit::Seconds)), Ok(80));
        assert_eq!(read("90000", Some(Unit::Milliseconds)), Ok(90));
        assert_eq!(read("0.5", Some(Unit::Days)), Ok(43_200));
        assert_eq!(read("35:12", Some(Unit::Minutes)), Ok(35 * 60 + 12));
        assert_eq!(read("35:12", Some(Unit::Hours)), Ok(35 * 3_600 + 12 * 60));
        assert_eq!(read("2 h", Some(Unit::Seconds)), Ok(7_200));
    }
}
