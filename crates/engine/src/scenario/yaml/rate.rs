//! Request rates such as `200/s`, and the interval between requests that the JSON format has instead.

use std::fmt;

use ha_lab_sim::Micros;
use ha_lab_typed::json::shorten;
use ha_lab_typed::{self as typed, NumberError, Quantity, half_width};

use super::mistake::{MistakeKind, Wanted};
use super::units::Unit;
use super::warning::WarningKind;
use crate::scenario::{Scenario, range_of};

/// A rate in thousandths, times the interval between two requests in microseconds.
const RATE_TIMES_GAP: u64 = 1_000_000_000;

/// Requests per second, in thousandths.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Rate(u64);

impl Rate {
    /// Converts a text such as `200/s`, `10r/s`, `1.5k qps` or `600次/分钟`.
    pub(super) fn read(key: &str, text: &str) -> Result<Self, MistakeKind> {
        let compact: String = text.to_lowercase().chars().filter(|ch| !ch.is_whitespace()).map(half_width).collect();
        let compact = compact.strip_prefix("每秒").map_or_else(|| compact.clone(), |rest| format!("{rest}/s"));
        let unit = compact.trim_start_matches(|ch: char| ch.is_numeric() || ".,_".contains(ch));
        let digits = &compact[..compact.len() - unit.len()];
        let number = [Quantity::Count, Quantity::Number].into_iter().find_map(|kind| typed::read(digits, kind).ok());
        if unit.is_empty() && number.is_some_and(|number| number.whole() != Some(0)) {
            return Err(MistakeKind::NoUnit { found: shorten(text), readings: vec![format!("{}/s", shorten(text))] });
        }
        let (places, unit) = unit.strip_prefix('k').map_or((3, unit), |unit| (6, unit));
        let milli = number.and_then(|number| u64::try_from(number.shifted(places).whole()?).ok());
        let rate = milli.zip(seconds_in(unit)).map(|(milli, seconds)| Self(milli.div_ceil(seconds)));
        rate.ok_or_else(|| MistakeKind::value(key, text, Wanted::Rate))
    }

    /// Returns the requests per minute, if that is a whole number.
    pub(super) fn per_minute(self) -> Option<u64> {
        let per_minute = self.0.checked_mul(60)? / 1_000;
        ((per_minute * 1_000).div_ceil(60) == self.0).then_some(per_minute)
    }

    /// Returns a warning if this rate was read from a text such as `1,500/s`, whose comma could be a decimal one.
    pub(super) fn warning(self, text: &str) -> Option<WarningKind> {
        let is_digit = |ch: &char| ch.is_numeric() || ".,".contains(*ch);
        let digits: String = text.chars().map(half_width).skip_while(|ch| !is_digit(ch)).take_while(is_digit).collect();
        matches!(typed::read(&digits, Quantity::Number), Err(NumberError::Ambiguous { .. }))
            .then(|| WarningKind::ThousandsComma { found: shorten(text), rate: self.to_string() })
    }

    /// Returns the requests per second, if that is a whole number.
    pub(super) fn whole(self) -> Option<i64> {
        self.0.is_multiple_of(1_000).then_some((self.0 / 1_000).cast_signed())
    }
}

impl fmt::Display for Rate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/s", Unit::Thousandths.write(self.0.cast_signed()))
    }
}

/// Returns the period of a rate's unit.
fn seconds_in(unit: &str) -> Option<u64> {
    if matches!(unit, "" | "rps" | "qps" | "tps") {
        return Some(1);
    }
    let (noun, period) = ["/", "per", "每"].iter().find_map(|separator| unit.split_once(separator))?;
    ["", "r", "req", "reqs", "request", "requests", "次", "个", "请求", "个请求"].contains(&noun).then_some(())?;
    match period {
        "s" | "sec" | "second" | "秒" => Some(1),
        "m" | "min" | "minute" | "分" | "分钟" => Some(60),
        "h" | "hour" | "小时" => Some(3_600),
        _ => None,
    }
}

/// The requests that a scenario's clients usually send.
#[derive(Clone, Copy)]
pub(super) struct Workload {
    client_groups: u64,
    gap_us: Option<Micros>,
}

impl Workload {
    pub(super) fn of(scenario: &Scenario) -> Self {
        Self { client_groups: scenario.clients.client_groups.max(1).into(), gap_us: scenario.clients.mean_gap_us }
    }

    pub(super) fn max_rate(self) -> Rate {
        let min_gap_us = range_of("clients.mean_gap_us").map_or(1, |range| range.min.unsigned_abs());
        Rate(self.client_groups * RATE_TIMES_GAP / min_gap_us)
    }

    /// Returns each client group's interval between requests for this total rate, or `None` for no requests.
    pub(super) fn gap_us_for(self, rate: Rate) -> Option<Micros> {
        (self.client_groups * RATE_TIMES_GAP + rate.0 / 2).checked_div(rate.0)
    }

    /// Returns the roundest rate that gives exactly this workload.
    pub(super) fn rate(self) -> Option<Rate> {
        let milli = (self.client_groups * RATE_TIMES_GAP).checked_div(self.gap_us?)?;
        let rounded = [100_000, 10_000, 1_000, 100, 1].map(|step| Rate((milli + step / 2) / step * step));
        rounded.into_iter().find(|rate| self.gap_us_for(*rate) == self.gap_us)
    }

    /// Returns a rate in thousandths of the usual one, or `None` if the clients send no requests.
    pub(super) fn permille_for(self, rate: Rate) -> Option<u64> {
        let usual = self.client_groups * RATE_TIMES_GAP / 1_000;
        Some(rate.0.saturating_mul(self.gap_us?).saturating_add(usual / 2) / usual)
    }
}
