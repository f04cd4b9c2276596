//! Numbers as people type them, in English and in Chinese.
//!
//! `1,000`, `1 000`, `1'000` and `１０００` are a thousand, `99,9` is 99.9, `10万` a hundred thousand, and what the page itself
//! writes, such as `2.31 × 10⁶`, can be typed too. Times may have a unit of their own, or several: `1 h 30 min`, `2 小时`.
//! All arithmetic is decimal, so 99.9 % is exactly 0.999.
//!
//! ```
//! use ha_lab_typed::{NumberError, Quantity, read};
//!
//! const HOURS: Quantity = Quantity::Time { unit_us: 3_600_000_000 };
//! assert_eq!(read("30 min", HOURS).unwrap().whole(), Some(1_800_000_000));
//! assert_eq!(read("1,000", HOURS).unwrap(), read("1000", HOURS).unwrap());
//! assert_eq!(read("99,9", Quantity::Availability).unwrap().to_f64(), 0.999);
//! assert_eq!(read("99.", Quantity::Availability), Err(NumberError::Unfinished));
//! let Err(NumberError::Ambiguous { readings, .. }) = read("1,500", HOURS) else { panic!("is it 1.5?") };
//! assert_eq!(readings, ["1500", "1.5"]);
//! ```

mod stored;

pub use stored::{AmountError, Bare, Stored};

use crate::half_width;

/// Maximum input length, in characters.
const MAX_CHARS: usize = 64;
/// Maximum significant digits.
const MAX_DIGITS: usize = 24;

/// The kind of value that a field expects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Quantity {
    /// A whole number. A comma is a thousands separator.
    Count,
    /// A plain number.
    Number,
    /// A fraction. A bare number is a percentage, and a comma is a decimal separator, since a thousand percent is implausible.
    Share,
    /// A fraction close to 1, such as an availability. A bare number below 1, like `0.999`, is the fraction itself.
    Availability,
    /// A time. A bare number is in this unit.
    Time {
        /// The default unit, in microseconds.
        unit_us: u64,
    },
    /// A time with an explicit unit.
    Duration,
}

/// Why input is not a valid number for a field.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NumberError {
    /// The input is empty.
    Empty,
    /// The input is an incomplete number.
    Unfinished,
    /// The input is not a number.
    NoNumber {
        /// What was typed, shortened.
        found: String,
    },
    /// The input has two possible readings.
    Ambiguous {
        /// What was typed.
        found: String,
        /// An unambiguous way to type each reading.
        readings: [String; 2],
    },
    /// The unit is unknown or not valid for this field.
    Unit {
        /// The unit.
        found: String,
    },
}

/// A number in decimal digits.
#[derive(Clone, Copy, Debug, Eq)]
pub struct Decimal {
    is_negative: bool,
    digits: u128,
    /// The power of ten by which the digits are multiplied.
    power: i32,
}

impl Decimal {
    /// Returns the integer part.
    pub fn before_the_point(self) -> Option<i128> {
        let divisor = 10_u128.checked_pow(self.power.min(0).unsigned_abs());
        Self { digits: divisor.map_or(0, |divisor| self.digits / divisor), power: self.power.max(0), ..self }.whole()
    }

    /// Returns the value if it is an integer that fits.
    pub fn whole(self) -> Option<i128> {
        let Self { is_negative, digits, power } = self.normalized();
        let whole = digits.checked_mul(10_u128.checked_pow(u32::try_from(power).ok()?)?)?;
        let size = i128::try_from(whole).ok()?;
        Some(if is_negative { -size } else { size })
    }

    /// Returns the nearest `f64`.
    pub fn to_f64(self) -> f64 {
        let Self { is_negative, digits, power } = self;
        let sign = if is_negative { "-" } else { "" };
        format!("{sign}{digits}e{power}").parse().unwrap_or(f64::NAN)
    }

    /// Multiplies by `factor`. Returns `None` on overflow.
    #[must_use]
    pub fn times(self, factor: u64) -> Option<Self> {
        // Move the factor's trailing zeros into the exponent to avoid overflow.
        let factor = Self { is_negative: false, digits: factor.into(), power: 0 }.normalized();
        Some(Self { digits: self.digits.checked_mul(factor.digits)?, power: self.power + factor.power, ..self })
    }

    /// Moves the decimal point `places` to the right.
    #[must_use]
    pub fn shifted(self, places: i32) -> Self {
        Self { power: self.power + places, ..self }
    }

    fn plus(self, other: Self) -> Option<Self> {
        let power = self.power.min(other.power);
        let scaled =
            |decimal: Self| decimal.digits.checked_mul(10_u128.checked_pow((decimal.power - power).unsigned_abs())?);
        Some(Self { digits: scaled(self)?.checked_add(scaled(other)?)?, power, ..self })
    }

    /// Removes trailing zeros from the digits.
    fn normalized(self) -> Self {
        let Self { mut digits, mut power, .. } = self;
        while digits > 0 && digits.is_multiple_of(10) {
            (digits, power) = (digits / 10, power + 1);
        }
        if digits == 0 { Self { is_negative: false, digits, power: 0 } } else { Self { digits, power, ..self } }
    }
}

impl PartialEq for Decimal {
    fn eq(&self, other: &Self) -> bool {
        let parts = |decimal: &Self| {
            let decimal = decimal.normalized();
            (decimal.is_negative, decimal.digits, decimal.power)
        };
        parts(self) == parts(other)
    }
}

/// Units of time with their names, in microseconds.
const TIME_UNITS: [(u64, &[&str]); 9] = [
    (1, &["us", "µs", "μs", "usec", "microseconds", "微秒"]),
    (1_000, &["ms", "msec", "milliseconds", "毫秒"]),
    (1_000_000, &["s", "sec", "secs", "seconds", "秒", "秒钟"]),
    (60_000_000, &["m", "min", "mins", "minutes", "分", "分钟"]),
    (3_600_000_000, &["h", "hr", "hrs", "hours", "时", "小时", "个小时"]),
    (86_400_000_000, &["d", "days", "天", "日"]),
    (7 * 86_400_000_000, &["w", "wk", "weeks", "周", "星期"]),
    (30 * 86_400_000_000, &["months", "月", "个月"]),
    (365 * 86_400_000_000, &["y", "yr", "yrs", "years", "年"]),
];
/// Units for fractions, with their powers of ten.
const FRACTION_UNITS: [(i32, &[&str]); 3] = [(-2, &["%", "percent"]), (-3, &["‰"]), (-6, &["ppm"])];
/// Names of powers of ten.
const POWERS: [(i32, &[&str]); 5] = [
    (3, &["k", "thousand", "千"]),
    (4, &["万", "萬"]),
    (6, &["million", "百万"]),
    (8, &["亿", "億"]),
    (9, &["billion"]),
];
/// Suffixes allowed after a factor, as in `2x`.
const FACTORS: [&str; 3] = ["x", "×", "倍"];

/// Whether `typed` is obviously the same number as `written`: `30.0` is `30`, but `30 min` is not.
pub fn is_clearly(typed: &str, written: &str) -> bool {
    let number = |text: &str| text.trim().parse::<f64>().ok();
    typed.trim() == written || number(typed).is_some_and(|typed| number(written) == Some(typed))
}

/// Parses typed input. Shares become numbers from 0 to 1, and times become microseconds.
///
/// # Errors
///
/// If the input is empty, invalid, incomplete or ambiguous.
pub fn read(text: &str, quantity: Quantity) -> Result<Decimal, NumberError> {
    let chars: Vec<char> = text.trim().chars().map(normalize).collect();
    if chars.is_empty() {
        return Err(NumberError::Empty);
    }
    let found = || text.trim().chars().take(24).collect::<String>();
    let reader = Reader { chars: &chars, at: 0, quantity };
    reader.parse().map_err(|error| match error {
        NumberError::NoNumber { .. } => NumberError::NoNumber { found: found() },
        NumberError::Ambiguous { readings, .. } => NumberError::Ambiguous { found: found(), readings },
        other => other,
    })
}

/// Normalises look-alike characters: full-width forms, spaces, apostrophes, minus signs and the Chinese full stop.
fn normalize(ch: char) -> char {
    match half_width(ch) {
        '。' => '.',
        '’' | '‘' | 'ʼ' | '_' => '\'',
        '−' | '–' => '-',
        other if other.is_whitespace() => ' ',
        other => other,
    }
}

const NO_NUMBER: NumberError = NumberError::NoNumber { found: String::new() };

struct Reader<'a> {
    chars: &'a [char],
    at: usize,
    quantity: Quantity,
}

impl Reader<'_> {
    fn peek(&self) -> Option<char> {
        self.chars.get(self.at).copied()
    }

    fn skip(&mut self, matches: impl Fn(char) -> bool) -> bool {
        let found = self.peek().is_some_and(matches);
        self.at += usize::from(found);
        found
    }

    fn parse(mut self) -> Result<Decimal, NumberError> {
        if self.chars.len() > MAX_CHARS {
            return Err(NO_NUMBER);
        }
        let is_negative = self.peek() == Some('-');
        if self.skip(|ch| "+-".contains(ch)) && self.peek().is_none() {
            return Err(NumberError::Unfinished);
        }
        let (mut sum, mut last_us) = (None::<Decimal>, u64::MAX);
        loop {
            let number = self.number()?;
            let (value, unit_us) = self.with_unit(number)?;
            if sum.is_some() && unit_us == 0 {
                // "1 h 30" is an incomplete "1 h 30 min".
                return Err(NumberError::Unfinished);
            }
            // "1 h 30 min": each unit is smaller than the one before it.
            if unit_us >= last_us {
                return Err(NO_NUMBER);
            }
            last_us = unit_us;
            let value = sum.map_or(Some(value), |sum| sum.plus(value)).ok_or(NO_NUMBER)?;
            if self.peek().is_none() {
                return Ok(Decimal { is_negative, ..value });
            }
            sum = Some(value);
        }
    }

    /// Parses digits with their separators and an optional power of ten.
    fn number(&mut self) -> Result<Decimal, NumberError> {
        let from = self.at;
        while self.peek().is_some_and(|ch| ch.is_ascii_digit() || ".,' ".contains(ch)) {
            self.at += 1;
        }
        // A space belongs to the number only between digits.
        while self.at > from && self.chars[self.at - 1] == ' ' {
            self.at -= 1;
        }
        let is_last = self.at == self.chars.len();
        let number = self.digits(&self.chars[from..self.at], is_last)?;
        let power = self.power()?;
        Ok(number.shifted(power))
    }

    fn digits(&self, chars: &[char], is_last: bool) -> Result<Decimal, NumberError> {
        let point = self.point(chars, is_last)?;
        let (integer, fraction) = match point {
            Some(at) => (&chars[..at], &chars[at + 1..]),
            None => (chars, &chars[..0]),
        };
        check_groups(integer, false, is_last && point.is_none())?;
        check_groups(fraction, true, is_last)?;
        let count = |chars: &[char]| chars.iter().filter(|ch| ch.is_ascii_digit()).count();
        let digits = integer.iter().chain(fraction).filter_map(|ch| ch.to_digit(10));
        let digits: Vec<_> = digits.skip_while(|digit| *digit == 0).collect();
        if count(integer) + count(fraction) == 0 || digits.len() > MAX_DIGITS {
            return Err(if is_last && chars == ['.'] { NumberError::Unfinished } else { NO_NUMBER });
        }
        let digits = digits.into_iter().fold(0, |sum: u128, digit| sum * 10 + u128::from(digit));
        // The input length is limited, so this cannot overflow.
        let places = i32::try_from(count(fraction)).unwrap_or_default();
        Ok(Decimal { is_negative: false, digits, power: -places })
    }

    /// Finds the decimal point or comma. Other points and commas are thousands separators.
    fn point(&self, chars: &[char], is_last: bool) -> Result<Option<usize>, NumberError> {
        let count = |symbol: char| chars.iter().filter(|ch| **ch == symbol).count();
        let last = chars.iter().rposition(|ch| ".,".contains(*ch));
        let Some(at) = last else { return Ok(None) };
        if at + 1 == chars.len() {
            // "1," and "1." may still be completed; "1. h" cannot.
            return Err(if is_last { NumberError::Unfinished } else { NO_NUMBER });
        }
        let (points, commas) = (count('.'), count(','));
        if points + commas > 1 {
            let is_unique = count(chars[at]) == 1;
            return Ok(is_unique.then_some(at));
        }
        if points == 1 {
            return Ok(Some(at));
        }
        // A single comma: a thousands separator in English and Chinese, a decimal separator elsewhere.
        let (before, after) = (&chars[..at], &chars[at + 1..]);
        let begins_thousands = (1..=3).contains(&before.len()) && before[0] != '0' && count('\'') + count(' ') == 0;
        let all_zeros = after.iter().all(|digit| *digit == '0');
        match self.quantity {
            Quantity::Share | Quantity::Availability => Ok(Some(at)),
            // Possibly an incomplete 1,000.
            _ if begins_thousands && all_zeros && after.len() < 3 && is_last => Err(NumberError::Unfinished),
            Quantity::Count if after.len() < 3 && is_last => Err(NumberError::Unfinished),
            Quantity::Count => Ok(None),
            // Chinese counts in groups of four digits, but does not write them with commas.
            _ if begins_thousands && all_zeros && after.len() > 3 => Err(NO_NUMBER),
            _ if !begins_thousands || after.len() != 3 => Ok(Some(at)),
            _ if all_zeros => Ok(None),
            _ => {
                let text = |chars: &[char]| chars.iter().collect::<String>();
                let (before, after) = (text(before), text(after));
                let fraction = after.trim_end_matches('0');
                Err(NumberError::Ambiguous {
                    found: String::new(),
                    readings: [format!("{before}{after}"), format!("{before}.{fraction}")],
                })
            }
        }
    }

    /// Parses a power of ten: `e3`, `× 10⁶`, or a word for it.
    fn power(&mut self) -> Result<i32, NumberError> {
        let from = self.at;
        if self.skip(|ch| "eE".contains(ch)) {
            if let Some(power) = self.exponent()? {
                return Ok(power);
            }
            self.at = from;
        }
        self.skip(|ch| ch == ' ');
        if self.skip(|ch| "×·*xX".contains(ch)) {
            self.skip(|ch| ch == ' ');
            if self.skip(|ch| ch == '1') && self.skip(|ch| ch == '0') {
                self.skip(|ch| ch == '^');
                return self.exponent()?.ok_or(NO_NUMBER);
            }
            self.at = from;
        }
        self.skip(|ch| ch == ' ');
        let word = self.word();
        let named = |names: &[&str]| names.iter().find(|name| word == **name).map(|name| name.chars().count());
        let prefixed = |names: &[&str]| {
            let name = names.iter().find(|name| is_chinese(name) && word.starts_with(**name));
            name.map(|name| name.chars().count())
        };
        let found = POWERS.iter().find_map(|(power, names)| Some((*power, named(names).or_else(|| prefixed(names))?)));
        let Some((power, length)) = found else { return Ok(0) };
        self.at += length;
        Ok(power)
    }

    /// Parses the exponent after `e`. Returns `None` if the `e` starts a word.
    fn exponent(&mut self) -> Result<Option<i32>, NumberError> {
        let is_negative = self.peek().is_some_and(|ch| "-⁻".contains(ch));
        let signed = self.skip(|ch| "+-⁻⁺".contains(ch));
        let (mut power, mut count) = (0, 0);
        while let Some(digit) = self.peek().and_then(digit_of) {
            (power, count, self.at) = (power * 10 + digit, count + 1, self.at + 1);
            if count > 4 {
                return Err(NO_NUMBER);
            }
        }
        match count {
            0 if self.peek().is_none() => Err(NumberError::Unfinished),
            0 if signed => Err(NO_NUMBER),
            0 => Ok(None),
            _ => Ok(Some(if is_negative { -power } else { power })),
        }
    }

    /// Returns the word at the current position, in lower case.
    fn word(&self) -> String {
        let rest = self.chars[self.at..].iter();
        let word = rest.take_while(|ch| !ch.is_ascii_digit() && !" .,+-".contains(**ch));
        word.map(char::to_ascii_lowercase).collect()
    }

    /// Parses the unit. Returns the converted value and, for a time, the unit in microseconds.
    fn with_unit(&mut self, number: Decimal) -> Result<(Decimal, u64), NumberError> {
        self.skip(|ch| ch == ' ');
        let word = self.word();
        self.at += word.chars().count();
        self.skip(|ch| ch == ' ');
        let is_last = self.peek().is_none();
        if word.is_empty() {
            return if is_last { Ok((self.bare(number)?, 0)) } else { Err(NO_NUMBER) };
        }
        let is_singular = |name: &str| name.len() > 3 && Some(&*word) == name.strip_suffix('s');
        let is_named = |names: &[&str]| names.iter().any(|name| word == *name || is_singular(name));
        match self.quantity {
            Quantity::Time { .. } | Quantity::Duration => {
                if let Some((us, _)) = TIME_UNITS.iter().find(|(_, names)| is_named(names)) {
                    return Ok((number.times(*us).ok_or(NO_NUMBER)?, *us));
                }
            }
            Quantity::Share | Quantity::Availability => {
                if let Some((places, _)) = FRACTION_UNITS.iter().find(|(_, names)| is_named(names)).filter(|_| is_last)
                {
                    return Ok((number.shifted(*places), 0));
                }
            }
            Quantity::Number if is_last && FACTORS.contains(&&*word) => return Ok((number, 0)),
            Quantity::Number | Quantity::Count => {}
        }
        let has_prefix = |names: &[&str]| names.iter().any(|name| name.starts_with(&*word));
        let is_prefix = match self.quantity {
            Quantity::Time { .. } | Quantity::Duration => TIME_UNITS.iter().any(|(_, names)| has_prefix(names)),
            Quantity::Share | Quantity::Availability => FRACTION_UNITS.iter().any(|(_, names)| has_prefix(names)),
            _ => false,
        };
        let is_prefix = is_prefix || POWERS.iter().any(|(_, names)| has_prefix(names));
        Err(if is_prefix && is_last { NumberError::Unfinished } else { NumberError::Unit { found: word } })
    }

    /// Interprets a number that has no unit.
    fn bare(&self, number: Decimal) -> Result<Decimal, NumberError> {
        let one = Decimal { is_negative: false, digits: 1, power: 0 };
        match self.quantity {
            Quantity::Time { unit_us } => number.times(unit_us).ok_or(NO_NUMBER),
            Quantity::Duration => Err(NO_NUMBER),
            Quantity::Availability if number == one => {
                Err(NumberError::Ambiguous { found: String::new(), readings: ["1%".into(), "100%".into()] })
            }
            Quantity::Availability if number.to_f64() < 1.0 => Ok(number),
            Quantity::Share | Quantity::Availability => Ok(number.shifted(-2)),
            Quantity::Number | Quantity::Count => Ok(number),
        }
    }
}

fn is_chinese(word: &str) -> bool {
    word.starts_with(|ch: char| ('\u{4e00}'..='\u{9fff}').contains(&ch))
}

/// Returns the value of a normal or superscript digit.
fn digit_of(ch: char) -> Option<i32> {
    let superscripts = ['⁰', '¹', '²', '³', '⁴', '⁵', '⁶', '⁷', '⁸', '⁹'];
    let value = ch
        .to_digit(10)
        .map(|digit| digit as usize)
        .or(superscripts.iter().position(|superscript| *superscript == ch))?;
    i32::try_from(value).ok()
}

/// Checks that separators divide the digits into groups of three. After the decimal point, groups count from the point and the
/// last may be shorter.
fn check_groups(chars: &[char], is_fraction: bool, is_last: bool) -> Result<(), NumberError> {
    let groups: Vec<usize> = chars.split(|ch| !ch.is_ascii_digit()).map(<[char]>::len).collect();
    let [first, between @ .., last] = groups.as_slice() else { return Ok(()) };
    let separators: Vec<char> = chars.iter().copied().filter(|ch| !ch.is_ascii_digit()).collect();
    let same_separator = separators.iter().all(|symbol| *symbol == separators[0]);
    let first_is_valid = if is_fraction { *first == 3 } else { (1..=3).contains(first) };
    if !same_separator || !first_is_valid || between.iter().any(|digits| *digits != 3) || *last > 3 {
        return Err(NO_NUMBER);
    }
    match (*last, is_fraction) {
        (3, _) | (1.., true) => Ok(()),
        // "1 00" is an incomplete "1 000".
        _ if is_last => Err(NumberError::Unfinished),
        _ => Err(NO_NUMBER),
    }
}

#[cfg(test)]
mod tests;
