//! Formatting of durations, times, percentages and counts.

use ha_lab_sim::Micros;
use ha_lab_systems::sort;

use crate::Lang;

const MS: Micros = 1_000;
const SECOND: Micros = 1_000_000;
const MINUTE: Micros = 60 * SECOND;
const HOUR: Micros = 60 * MINUTE;
const DAY: Micros = 24 * HOUR;

/// Formats a measured duration with about three significant digits: "3.78 s", "2 min 05 s", "3.78 秒".
pub fn duration(lang: Lang, us: Micros) -> String {
    match us {
        0..MS => say!(lang, "{us} µs", "{us} 微秒"),
        MS..SECOND => {
            let value = three_digits(us, MS);
            if value == "1000" { duration(lang, SECOND) } else { say!(lang, "{value} ms", "{value} 毫秒") }
        }
        SECOND..MINUTE => {
            let value = three_digits(us, SECOND);
            if value == "60.0" { duration(lang, MINUTE) } else { say!(lang, "{value} s", "{value} 秒") }
        }
        MINUTE..HOUR => {
            let (min, s) = (us / MINUTE, us % MINUTE / SECOND);
            say!(lang, "{min} min {s:02} s", "{min} 分 {s:02} 秒")
        }
        HOUR..DAY => {
            let (h, min) = (us / HOUR, us % HOUR / MINUTE);
            say!(lang, "{h} h {min:02} min", "{h} 小时 {min:02} 分")
        }
        _ => {
            let (d, h) = (us / DAY, us % DAY / HOUR);
            say!(lang, "{d} d {h} h", "{d} 天 {h} 小时")
        }
    }
}

/// Formats `us` as a multiple of `unit`, rounded to three digits.
fn three_digits(us: Micros, unit: Micros) -> String {
    let digits = match us / unit {
        0..10 => 2,
        10..100 => 1,
        _ => 0,
    };
    decimal(us, unit, digits)
}

/// Formats `us` as a multiple of `unit`, rounded to `digits` decimal places.
fn decimal(us: Micros, unit: Micros, digits: u32) -> String {
    let scale = 10_u64.pow(digits);
    let rest = (us % unit * scale + unit / 2) / unit;
    let (whole, rest) = (us / unit + rest / scale, rest % scale);
    if digits == 0 { whole.to_string() } else { format!("{whole}.{rest:0width$}", width = digits as usize) }
}

/// Formats a configured duration exactly, without trailing zeros: "3 s", "1.5 s", "150 ms".
pub fn length(lang: Lang, us: Micros) -> String {
    let exact = |unit: Micros| {
        let text = decimal(us, unit, 6);
        text.trim_end_matches('0').trim_end_matches('.').to_owned()
    };
    match us {
        0 => words!(lang, "0 s", "0 秒").into(),
        1..MS => say!(lang, "{us} µs", "{us} 微秒"),
        MS..SECOND => {
            let value = exact(MS);
            say!(lang, "{value} ms", "{value} 毫秒")
        }
        _ if us.is_multiple_of(DAY) => {
            let value = us / DAY;
            say!(lang, "{value} d", "{value} 天")
        }
        _ if us.is_multiple_of(HOUR) => {
            let value = us / HOUR;
            say!(lang, "{value} h", "{value} 小时")
        }
        _ if us.is_multiple_of(MINUTE) => {
            let value = us / MINUTE;
            say!(lang, "{value} min", "{value} 分钟")
        }
        _ => {
            let value = exact(SECOND);
            say!(lang, "{value} s", "{value} 秒")
        }
    }
}

/// Formats a long wait in whole seconds, and a short one like [`duration`]: "40 s", "3.78 s".
pub(super) fn rounded(lang: Lang, us: Micros) -> String {
    if us < 10 * SECOND { duration(lang, us) } else { on_axis(lang, (us + SECOND / 2) / SECOND * SECOND) }
}

/// Formats a tick on a time axis exactly, in mixed units: "40 s", "1 min 10 s", "2 h 30 min".
pub fn on_axis(lang: Lang, us: Micros) -> String {
    let units = [(DAY, "d", "天"), (HOUR, "h", "小时"), (MINUTE, "min", "分"), (SECOND, "s", "秒")];
    let mut rest = us;
    let mut rendered = Vec::new();
    for (unit, en, zh) in units {
        let value = rest / unit;
        if value > 0 {
            rendered.push(say!(lang, "{value} {en}", "{value} {zh}"));
            rest %= unit;
        }
    }
    // Mixed units are used only for whole seconds.
    if rendered.len() < 2 || rest > 0 { length(lang, us) } else { rendered.join(" ") }
}

/// Formats a total and its parts in one unit, rounded so that the displayed parts add up to the displayed total.
///
/// The total comes first. Rounding uses the largest remainder method.
pub fn parts(lang: Lang, parts: &[Micros]) -> Vec<String> {
    let whole: Micros = parts.iter().sum();
    let (unit, digits) = match whole {
        0..SECOND => (MS, 0),
        SECOND..MINUTE => (SECOND, 2),
        MINUTE..HOUR => (SECOND, 0),
        _ => (MINUTE, 0),
    };
    let step = unit / 10_u64.pow(digits);
    let shown_whole = (whole + step / 2) / step;
    let mut steps: Vec<u64> = parts.iter().map(|part| part / step).collect();
    let mut order: Vec<usize> = (0..parts.len()).collect();
    sort::by_key(&mut order, |&index| std::cmp::Reverse((parts[index] % step, std::cmp::Reverse(index))));
    let missing = shown_whole.saturating_sub(steps.iter().sum()) as usize;
    for index in order.into_iter().take(missing) {
        steps[index] += 1;
    }
    let show = |steps: u64| {
        let value = decimal(steps * step, unit, digits);
        match unit {
            MS => say!(lang, "{value} ms", "{value} 毫秒"),
            SECOND => say!(lang, "{value} s", "{value} 秒"),
            _ => say!(lang, "{value} min", "{value} 分钟"),
        }
    };
    std::iter::once(shown_whole).chain(steps).map(show).collect()
}

/// Formats a time in the run like a clock: "01:01.540", with hours if there are any.
pub fn clock(us: Micros) -> String {
    let (hours, minutes, seconds, ms) = (us / HOUR, us % HOUR / MINUTE, us % MINUTE / SECOND, us % SECOND / MS);
    if hours == 0 {
        format!("{minutes:02}:{seconds:02}.{ms:03}")
    } else {
        format!("{hours}:{minutes:02}:{seconds:02}.{ms:03}")
    }
}

/// Like [`clock`], but with microseconds: "01:01.540 012".
pub fn clock_fine(us: Micros) -> String {
    format!("{} {:03}", clock(us), us % MS)
}

/// Formats a ratio as a percentage without the sign, with just enough digits to show its nines.
///
/// The distance to 100 gets two significant digits, or fewer if the sample is small. The result is truncated, so it
/// never shows a nine that wasn't reached, and shows 100 only if `good == all`. An empty sample gives "–".
pub(crate) fn percent_number(good: u64, all: u64) -> String {
    if all == 0 {
        return "–".into();
    }
    if good >= all {
        return "100".into();
    }
    let bad = u128::from(all - good);
    let all = u128::from(all);
    // Add decimal places until the distance to 100 has two significant digits: 6.14 → 2, 0.0123 → 3.
    let mut digits = 2_u32;
    while digits < 7 && bad * 100 * 10_u128.pow(digits - 1) < all {
        digits += 1;
    }
    // One failure changes the percentage by 100 / all, so much finer digits would be meaningless.
    let mut sample = 0_u32;
    while sample < 7 && 10_u128.pow(sample + 1) < all {
        sample += 1;
    }
    let digits = digits.min(sample.max(1));
    let scale = 10_u128.pow(digits);
    let scaled = u128::from(good) * 100 * scale / all;
    format!("{}.{:0width$}", scaled / scale, scaled % scale, width = digits as usize)
}

/// Like [`percent_number`], but with the sign: "99.95 %", or "99.95%" in Chinese.
pub fn percent(lang: Lang, good: u64, all: u64) -> String {
    let number = percent_number(good, all);
    if all == 0 { number } else { say!(lang, "{number} %", "{number}%") }
}

/// Formats parts per million as an exact percentage: "0.5 %".
pub fn ppm(lang: Lang, ppm: u32) -> String {
    let text = decimal(ppm.into(), 10_000, 4);
    let number = text.trim_end_matches('0').trim_end_matches('.');
    say!(lang, "{number} %", "{number}%")
}

/// Formats a number of nines, truncated so that it never overstates: "2.4 nines". `None` gives "–".
pub fn nines(lang: Lang, nines: Option<f64>) -> String {
    match nines {
        Some(value) if value.is_finite() => {
            let tenths = (value * 10.0) as u64;
            let (whole, tenth) = (tenths / 10, tenths % 10);
            say!(lang, "{whole}.{tenth} nines", "{whole}.{tenth} 个 9")
        }
        _ => "–".into(),
    }
}

/// Formats a factor given in thousandths: "2×", "1/10×".
pub fn times(permille: u64) -> String {
    match permille {
        0 => "0×".into(),
        1..1000 if 1000_u64.is_multiple_of(permille) => format!("1/{}×", 1000 / permille),
        _ => {
            let text = decimal(permille, 1000, 3);
            format!("{}×", text.trim_end_matches('0').trim_end_matches('.'))
        }
    }
}

/// Formats an integer with thousands separators, in either language: "12,345".
pub fn count(n: u64) -> String {
    let digits = n.to_string();
    let mut text = String::with_capacity(digits.len() * 4 / 3);
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

/// Joins numbers to their units with non-breaking spaces, so that no line ends between "3.78" and "s".
pub fn unbroken(text: &str) -> String {
    let mut kept = String::with_capacity(text.len() + 8);
    let mut before = ' ';
    for (at, letter) in text.char_indices() {
        let next = || text[at + 1..].chars().next().is_some_and(|next| next.is_alphabetic() || next == '%');
        let is_in_value = || before == 'x' && text[at..].starts_with(" = ") || text[..at].ends_with("x =");
        kept.push(if letter == ' ' && (before.is_ascii_digit() && next() || is_in_value()) {
            '\u{a0}'
        } else {
            letter
        });
        before = letter;
    }
    kept
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn measured_times_have_three_significant_digits() {
        let cases = [
            (0, "0 µs", "0 微秒"),
            (850, "850 µs", "850 微秒"),
            (1_250, "1.25 ms", "1.25 毫秒"),
            (150_000, "150 ms", "150 毫秒"),
            (999_900, "1.00 s", "1.00 秒"),
            (3_784_000, "3.78 s", "3.78 秒"),
            (12_345_000, "12.3 s", "12.3 秒"),
            (59_990_000, "1 min 00 s", "1 分 00 秒"),
            (125_000_000, "2 min 05 s", "2 分 05 秒"),
            (3 * HOUR + 4 * MINUTE, "3 h 04 min", "3 小时 04 分"),
            (30 * DAY + 5 * HOUR, "30 d 5 h", "30 天 5 小时"),
        ];
        for (us, en, zh) in cases {
            assert_eq!((duration(Lang::En, us).as_str(), duration(Lang::Zh, us).as_str()), (en, zh), "{us} µs");
        }
    }

    #[test]
    fn long_waits_are_rounded_to_seconds() {
        let shown = [3_784_000, 40_425_976, 359_600_000].map(|us| rounded(Lang::En, us));
        assert_eq!(shown, ["3.78 s", "40 s", "6 min"]);
    }

    #[test]
    fn a_time_axis_counts_in_minutes_and_seconds() {
        let cases = [
            (0, "0 s", "0 秒"),
            (40 * SECOND, "40 s", "40 秒"),
            (70 * SECOND, "1 min 10 s", "1 分 10 秒"),
            (2 * MINUTE, "2 min", "2 分钟"),
            (90 * MINUTE, "1 h 30 min", "1 小时 30 分"),
            (36 * HOUR, "1 d 12 h", "1 天 12 小时"),
        ];
        for (us, en, zh) in cases {
            assert_eq!((on_axis(Lang::En, us).as_str(), on_axis(Lang::Zh, us).as_str()), (en, zh), "{us} µs");
        }
    }

    #[test]
    fn numbers_and_units_are_joined_by_non_breaking_spaces() {
        assert_eq!(unbroken("At 8 s A dies: 99.5 % of 3, 4."), "At 8\u{a0}s A dies: 99.5\u{a0}% of 3, 4.");
        assert_eq!(unbroken("第 8 秒"), "第 8\u{a0}秒");
    }

    #[test]
    fn configured_times_are_exact() {
        let cases = [
            (0, "0 s"),
            (1_500_000, "1.5 s"),
            (3 * SECOND, "3 s"),
            (2_500, "2.5 ms"),
            (90 * SECOND, "90 s"),
            (30 * MINUTE, "30 min"),
            (30 * DAY, "30 d"),
        ];
        for (us, text) in cases {
            assert_eq!(length(Lang::En, us), text);
        }
    }

    #[test]
    fn the_shown_phases_add_up_to_the_shown_outage() {
        let shown = parts(Lang::En, &[2_714_900, 328_900, 154_900, 408_000, 178_000]);
        assert_eq!(shown, ["3.78 s", "2.71 s", "0.33 s", "0.15 s", "0.41 s", "0.18 s"].map(String::from), "{shown:?}");
        assert_eq!(parts(Lang::Zh, &[0, 0]), ["0 毫秒", "0 毫秒", "0 毫秒"].map(String::from));
    }

    #[test]
    fn a_nine_is_shown_only_when_it_is_reached() {
        let format = |good, all| percent(Lang::En, good, all);
        assert_eq!(format(57_720_000, 61_500_000), "93.85 %");
        assert_eq!(format(99_999, 100_000), "99.9990 %");
        assert_eq!(format(999_989, 1_000_000), "99.9989 %", "the percentage is truncated, not rounded up");
        assert_eq!(format(1_000_000, 1_000_000), "100 %");
        assert_eq!(format(999_999_999, 1_000_000_000), "99.9999999 %", "any failure keeps it below 100%");
        assert_eq!(format(2, 3), "66.6 %", "a small sample gets few digits");
        assert_eq!(format(0, 0), "–");
        assert_eq!(format(0, 10), "0.0 %");
        assert_eq!(percent(Lang::Zh, 997, 1000), "99.70%");
    }

    #[test]
    fn clocks_show_hours_only_when_there_are_some() {
        assert_eq!(clock(61_540_012), "01:01.540");
        assert_eq!(clock_fine(61_540_012), "01:01.540 012");
        assert_eq!(clock(HOUR + MINUTE), "1:01:00.000");
    }

    #[test]
    fn speeds_and_counts_are_formatted() {
        assert_eq!(
            [1, 100, 500, 1_000, 1_500, 1_000_000].map(times),
            ["1/1000×", "1/10×", "1/2×", "1×", "1.5×", "1000×"]
        );
        assert_eq!([0, 999, 1_000, 1_234_567].map(count), ["0", "999", "1,000", "1,234,567"]);
        assert_eq!(nines(Lang::Zh, Some(2.99)), "2.9 个 9");
        assert_eq!(ppm(Lang::En, 5_000), "0.5 %");
    }
}
