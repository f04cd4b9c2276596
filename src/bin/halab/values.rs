//! Parsers for the values of options. Numbers and durations are written as in the page's input fields.
//!
//! An error says what was expected. clap adds the option's name and the value that was given.

use std::ops::RangeInclusive;

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use ha_lab_study::limits;
use ha_lab_text::{Lang, calculator};
use ha_lab_typed::{self as typed, Decimal, NumberError, Quantity};

/// The largest seed, 2⁵³ − 1: JavaScript represents every integer up to it exactly.
const MAX_SEED: u64 = (1 << 53) - 1;
/// The longest simulated time.
const MAX_RUN_HOURS: u64 = 1_000;
/// The longest MTTF or MTTR, about a thousand years.
pub const MAX_MEAN_HOURS: u64 = 10_000_000;
/// The usual lower bound of a duration, as text and in microseconds.
pub const ONE_MS: (&str, u64) = ("1ms", 1_000);

/// Parses `--seed`.
pub fn seed(text: &str) -> Result<u64, String> {
    integer(text, 0..=MAX_SEED)
}

/// Parses `--runs`.
pub fn runs(text: &str) -> Result<u64, String> {
    integer(text, 1..=limits::RUNS)
}

/// Parses `--until`, the length of a run.
pub fn until_us(text: &str) -> Result<u64, String> {
    duration_us(text, ONE_MS, MAX_RUN_HOURS)
}

/// Parses `--at`, a point in a run.
pub fn at_us(text: &str) -> Result<u64, String> {
    duration_us(text, ("0s", 0), MAX_RUN_HOURS)
}

/// Parses `--mttf` or `--mttr`.
pub fn mean_us(text: &str) -> Result<u64, String> {
    duration_us(text, ONE_MS, MAX_MEAN_HOURS)
}

/// Parses `--slo` to a fraction.
pub fn slo(text: &str) -> Result<f64, String> {
    let fraction = |share: Decimal| Some(share.to_f64()).filter(|share| *share > 0.0 && *share < 1.0);
    number(text, Quantity::Availability, "a share between 0 and 100 %, such as 99.9%", fraction)
}

/// Parses an integer in a range.
pub fn integer(text: &str, range: RangeInclusive<u64>) -> Result<u64, String> {
    let expected = format!("a whole number from {} to {}", range.start(), range.end());
    let in_range = |number: Decimal| u64::try_from(number.whole()?).ok().filter(|number| range.contains(number));
    number(text, Quantity::Count, &expected, in_range)
}

/// Parses a duration such as `500ms`, `10 min` or `1.5h` to microseconds.
pub fn duration_us(text: &str, (min_text, min_us): (&str, u64), max_hours: u64) -> Result<u64, String> {
    let expected = format!("a time from {min_text} to {max_hours}h, such as 500ms, 30s, 10m or 2h");
    let range = min_us..=max_hours * 3_600_000_000;
    let in_range = |time: Decimal| u64::try_from(time.before_the_point()?).ok().filter(|us| range.contains(us));
    number(text, Quantity::Duration, &expected, in_range)
}

/// Parses a number, which `convert` may reject. The error for an ambiguous number, such as `1,500s`, gives both readings.
pub fn number<T>(
    text: &str,
    wanted: Quantity,
    expected: &str,
    convert: impl FnOnce(Decimal) -> Option<T>,
) -> Result<T, String> {
    match typed::read(text, wanted) {
        Err(error @ NumberError::Ambiguous { .. }) => Err(calculator::not_read(Lang::En, &error)),
        result => result.ok().and_then(convert).ok_or_else(|| format!("expected {expected}")),
    }
}

/// Returns a parser that maps keywords to values. The help, the error and shell completion list the keywords.
pub fn keywords<T: Copy + Send + Sync + 'static>(
    choices: impl IntoIterator<Item = (impl Into<PossibleValue>, T)>,
) -> impl TypedValueParser<Value = T> {
    let choices: Vec<(PossibleValue, T)> = choices.into_iter().map(|(name, value)| (name.into(), value)).collect();
    PossibleValuesParser::new(choices.iter().map(|(name, _)| name.clone())).map(move |text| {
        choices.iter().find(|(name, _)| name.matches(&text, true)).expect("clap has checked the keyword").1
    })
}
