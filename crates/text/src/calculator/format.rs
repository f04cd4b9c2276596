//! Formatting of the calculator's results and input errors. Availabilities keep enough digits to tell seven nines from
//! eight, and are never rounded up.

use ha_lab_theory::explore::Amount;
use ha_lab_theory::{Kind, Share, ValidationError};
use ha_lab_typed::NumberError;

use crate::forms::problem::syntax_error;
use crate::{Lang, no_text};

/// The largest number of nines that is displayed.
const MAX_NINES: f64 = 13.0;

/// Formats a number with `count` significant digits, in scientific notation if it is very large or very small.
///
/// ```
/// use ha_lab_text::calculator::digits;
///
/// assert_eq!(digits(8760.0, 3), "8760");
/// assert_eq!(digits(0.000_123_4, 3), "0.000123");
/// assert_eq!(digits(1.5e-9, 3), "1.5 × 10⁻⁹");
/// ```
pub fn digits(value: f64, count: usize) -> String {
    if !value.is_finite() {
        return "–".into();
    }
    if value == 0.0 {
        return "0".into();
    }
    let text = format!("{value:.*e}", count.saturating_sub(1));
    let rounded: f64 = text.parse().unwrap_or(value);
    // Keep every digit before the decimal point, even if there are more than `count`.
    match rounded.abs() {
        size if size >= libm::pow(10.0, count as f64 - 1.0) && size < 1e7 => return libm::round(value).to_string(),
        size if (1e-4..1e7).contains(&size) => return rounded.to_string(),
        _ => {}
    }
    let (number, power) = text.split_once('e').unwrap_or((&text, "0"));
    let number = if number.contains('.') { number.trim_end_matches('0').trim_end_matches('.') } else { number };
    format!("{number} × 10{}", superscript(power))
}

fn superscript(power: &str) -> String {
    let raised = |letter: char| match letter {
        '-' => '⁻',
        '1' => '¹',
        '2' => '²',
        '3' => '³',
        digit => char::from_u32(0x2070 + digit.to_digit(10).unwrap_or(0)).unwrap_or('⁰'),
    };
    power.chars().map(raised).collect()
}

/// Formats a share as a percentage without the sign. It is truncated three digits after the leading nines.
///
/// ```
/// use ha_lab_text::calculator::percent;
/// use ha_lab_theory::Share;
///
/// assert_eq!(percent(Share::but(1.23e-7)), "99.9999877");
/// assert_eq!(percent(Share::but(1.23e-8)), "99.99999877");
/// assert_eq!(percent(Share::but(0.0099)), "99.01");
/// assert_eq!(percent(Share { up: 0.01, down: 0.99 }), "1");
/// ```
pub fn percent(share: Share) -> String {
    if share.down >= 0.5 {
        return digits(share.up * 100.0, 3);
    }
    let nines = share.nines();
    if nines > MAX_NINES {
        return format!("100 − {}", digits(share.down * 100.0, 3));
    }
    // The text is "0.99999…", so its first two decimal places are the whole percent.
    let text = share.text();
    let mut decimals: String = text.split_once('.').map_or("0", |(_, decimals)| decimals).into();
    while decimals.len() < 2 {
        decimals.push('0');
    }
    let keep = (libm::floor(nines) as usize + 1).max(2);
    let (whole, rest) = decimals.split_at(2);
    let rest = rest.get(..keep.min(rest.len())).unwrap_or_default().trim_end_matches('0');
    let whole = whole.trim_start_matches('0');
    let whole = if whole.is_empty() { "0" } else { whole };
    if rest.is_empty() { whole.to_owned() } else { format!("{whole}.{rest}") }
}

/// Formats the availability at an axis tick, given the unavailability: "99.98 %".
pub fn axis_percent(lang: Lang, down: f64) -> String {
    let sign = lang.texts().percent_sign;
    if down >= 1.0 {
        return format!("0{sign}");
    }
    if down < 1e-9 {
        return format!("1 − {}", digits(down, 2).replace("1 × ", ""));
    }
    // A tick has one significant digit, so nothing needs truncating.
    let text = Share::but(down).text();
    let decimals = text.split_once('.').map_or("0", |(_, decimals)| decimals);
    let padded = format!("{decimals:0<2}");
    let (whole, rest) = padded.split_at(2);
    let whole = whole.trim_start_matches('0');
    let whole = if whole.is_empty() { "0" } else { whole };
    if rest.is_empty() { format!("{whole}{sign}") } else { format!("{whole}.{rest}{sign}") }
}

/// Formats the number of nines, truncated to two decimal places.
pub fn nines(lang: Lang, share: Share) -> String {
    let cut = libm::floor(share.nines().max(0.0) * 100.0 + 1e-9) / 100.0;
    let text = format!("{cut:.2}");
    say!(lang, "{text} nines", "{text} 个 9")
}

/// Formats a duration with three significant digits, in the most readable unit.
///
/// ```
/// use ha_lab_text::{Lang, calculator::time};
///
/// assert_eq!(time(Lang::En, 3_348.0), "55.8 min");
/// assert_eq!(time(Lang::En, 3_597.5), "1 h");
/// assert_eq!(time(Lang::Zh, 0.0042), "4.2 毫秒");
/// assert_eq!(time(Lang::En, 7.3e13), "2.31 × 10⁶ years");
/// ```
pub fn time(lang: Lang, seconds: f64) -> String {
    if seconds.is_nan() {
        return digits(seconds, 0);
    }
    let (unit, en, zh) = match seconds {
        s if s < 1e-3 => (1e-6, "µs", "微秒"),
        s if s < 0.9995 => (1e-3, "ms", "毫秒"),
        s if s < 59.95 => (1.0, "s", "秒"),
        s if s < 3_597.0 => (60.0, "min", "分钟"),
        s if s < 48.0 * 3_600.0 => (3_600.0, "h", "小时"),
        s if s < 730.0 * 86_400.0 => (86_400.0, "days", "天"),
        _ => (31_536_000.0, "years", "年"),
    };
    // A time that rounds up to the next unit is "1 h", not "0.999 h".
    let amount = if seconds < 1e-3 { seconds / unit } else { (seconds / unit).max(1.0) };
    let number = if amount >= 1e5 && unit > 1e7 { scientific(amount) } else { digits(amount, 3) };
    say!(lang, "{number} {en}", "{number} {zh}")
}

fn scientific(value: f64) -> String {
    let text = format!("{value:.2e}");
    let (number, power) = text.split_once('e').unwrap_or((&text, "0"));
    format!("{number} × 10{}", superscript(power))
}

/// Like [`axis_number`], but with `more` additional digits, for ticks that would otherwise look the same.
pub fn tick_number(value: f64, more: usize) -> String {
    if value != 0.0 && !(1e-3..1e5).contains(&value.abs()) {
        let text = format!("{value:.more$e}");
        let (number, power) = text.split_once('e').unwrap_or((&text, "0"));
        let number = if more > 0 { number.trim_end_matches('0').trim_end_matches('.') } else { number };
        let power = superscript(power);
        return if number == "1" { format!("10{power}") } else { format!("{number}·10{power}") };
    }
    digits(value, 3 + more)
}

/// Explains what the article's formula actually computes.
pub fn verdict(lang: Lang, result: Share) -> String {
    let number = digits(result.up * 100.0, 3);
    say!(
        lang,
        "This formula actually gives the probability, here {number} %, that the standby fails before the master. It \
         says nothing about downtime: it ignores repairs, a better standby lowers it, and two equal nodes always \
         give 50 %.",
        "它真正算出的是：备节点先于主节点故障的概率，此处为 {number}%。它只反映故障的先后，与停机多久无关：式中没有修复时间，备节点越可靠，结果反而越低；两个相同的节点永远得到 50%。"
    )
}

/// Formats a share as a percentage with `figures` significant digits: "6.01 %".
pub fn share(lang: Lang, share: f64, figures: usize) -> String {
    let sign = if share.is_nan() { "" } else { lang.texts().percent_sign };
    format!("{}{sign}", digits(share * 100.0, figures))
}

/// Returns a sentence that says what is wrong with a field and which values it accepts.
pub fn wrong(lang: Lang, error: &ValidationError, amount: Amount) -> String {
    let show = |value: f64| {
        let sign = if value < 0.0 { "−" } else { "" };
        let size = match amount {
            _ if value.is_infinite() => "∞".into(),
            Amount::Time if value != 0.0 => time(lang, value.abs()),
            Amount::Share => share(lang, value.abs(), 6),
            _ => digits(value.abs(), 6),
        };
        format!("{sign}{size}")
    };
    // Chinese has a space after digits, but not between Han characters.
    let show = |value: f64| {
        let text = show(value);
        let ends_in_words = text.ends_with(|last: char| ('\u{4e00}'..='\u{9fff}').contains(&last));
        if lang == Lang::En || ends_in_words { text } else { text + " " }
    };
    match error {
        ValidationError::Range { found, expected } => {
            let (found, from, to) = (show(*found), show(expected.from), show(expected.to));
            if expected.closed {
                say!(
                    lang,
                    "{found} is out of range. Enter {from} to {to}.",
                    "{found}超出范围：应在 {from}到 {to}之间。"
                )
            } else {
                let to = to.trim_end();
                say!(
                    lang,
                    "{found} is out of range. Enter more than {from} and less than {to}.",
                    "{found}超出范围：应大于 {from}且小于 {to}。"
                )
            }
        }
        ValidationError::Order { found, limit, .. } => {
            let (found, limit) = (show(*found), show(*limit));
            let limit = limit.trim_end();
            say!(
                lang,
                "The MTTR must be shorter than the MTBF, but {found} is not less than {limit}.",
                "MTTR 必须短于 MTBF，但 {found}不小于 {limit}。"
            )
        }
        ValidationError::Kind { found, expected: Kind::Whole } => {
            say!(lang, "{found} is not a whole number.", "{found} 不是整数。")
        }
        ValidationError::Kind { found, .. } if found.is_empty() => {
            words!(lang, "Enter a number.", "请填写数字。").into()
        }
        ValidationError::Kind { found, expected: Kind::Number } => {
            say!(lang, "“{found}” is not a number.", "“{found}”不是数字。")
        }
        ValidationError::Typed(reason) => not_read(lang, reason),
        ValidationError::NoText(reason) => no_text(lang, *reason),
        ValidationError::Digits => words!(
            lang,
            "The result is too close to 0 or 1 to calculate accurately. Use fewer nodes or less extreme times.",
            "结果过于接近 0 或 1，无法保证数字准确；请减少节点或采用不那么极端的时间。"
        )
        .into(),
        other => file_error(lang, other),
    }
}

/// Returns a sentence that says why the input can't be read as a number.
pub fn not_read(lang: Lang, reason: &NumberError) -> String {
    match reason {
        NumberError::Empty => words!(lang, "Enter a number.", "请填写数字。").into(),
        NumberError::Unfinished => words!(lang, "The number is incomplete.", "数字还没有输完。").into(),
        NumberError::NoNumber { found } => say!(lang, "“{found}” is not a number.", "“{found}”不是数字。"),
        NumberError::Ambiguous { found, readings: [one, other] } => say!(
            lang,
            "“{found}” could mean {one} or {other}. Enter one of them.",
            "“{found}”可能是 {one}，也可能是 {other}，请改写成其中一种。"
        ),
        NumberError::Unit { found } => say!(lang, "“{found}” is not a valid unit here.", "此处不能用“{found}”作单位。"),
    }
}

/// Describes the errors that occur only in files.
fn file_error(lang: Lang, problem: &ValidationError) -> String {
    match problem {
        ValidationError::Missing => words!(lang, "This field is required.", "缺少此项。").into(),
        ValidationError::Twice => words!(lang, "This field appears twice.", "该字段重复出现。").into(),
        ValidationError::Unknown { known } => {
            let known = known.join(", ");
            say!(lang, "Unknown field. The valid fields are: {known}.", "没有这个字段；可用的有：{known}。")
        }
        ValidationError::Mtbf => words!(
            lang,
            "Enter the mean uptime (mttf_hours), not an MTBF.",
            "这里需要平均无故障时间 mttf_hours，而不是 MTBF。"
        )
        .into(),
        ValidationError::Kind { found, expected } => {
            let valid = kind(lang, *expected);
            say!(lang, "Found {found}; expected {valid}.", "这里是 {found}，应为{valid}。")
        }
        ValidationError::Word { found, known } => {
            let known = known.join(", ");
            say!(lang, "Found {found}; expected one of {known}.", "这里是 {found}，应为以下之一：{known}。")
        }
        ValidationError::Items { found, most: max } => {
            say!(lang, "Found {found} items; expected 1 to {max}.", "共 {found} 项，应为 1 到 {max} 项。")
        }
        ValidationError::Deep { found, most: max } => say!(
            lang,
            "Found {found} levels of nested blocks; at most {max} are allowed.",
            "模块嵌套了 {found} 层，最多 {max} 层。"
        ),
        ValidationError::Long { found, most: max } => {
            say!(lang, "Found {found} characters; at most {max} are allowed.", "共 {found} 个字符，最多 {max} 个。")
        }
        ValidationError::Family { found, right: valid } => {
            let valid = valid.join(", ");
            say!(lang, "This file contains {found}; expected {valid}.", "该文件的内容是 {found}，应为 {valid}。")
        }
        ValidationError::Syntax { error, field } => {
            let reason = syntax_error(lang, error, field.as_deref());
            say!(lang, "This is not JSON: {reason}.", "这不是 JSON：{reason}。")
        }
        ValidationError::TooLarge { max_bytes } => {
            say!(lang, "This is not JSON: longer than {max_bytes} bytes.", "这不是 JSON：文档过长。")
        }
        // The caller translates these. They are listed so that a new variant doesn't compile without a translation.
        ValidationError::Range { .. }
        | ValidationError::Order { .. }
        | ValidationError::Typed(_)
        | ValidationError::NoText(_)
        | ValidationError::Digits => problem.to_string(),
    }
}

/// Returns the name of a JSON field's type.
fn kind(lang: Lang, kind: Kind) -> &'static str {
    match kind {
        Kind::Number => words!(lang, "a number", "数字"),
        Kind::Whole => words!(lang, "a whole number", "整数"),
        Kind::Bool => words!(lang, "true or false", "true 或 false"),
        Kind::Text => words!(lang, "a string", "字符串"),
        Kind::Object => words!(lang, "an object", "对象"),
        Kind::List => words!(lang, "a list", "列表"),
        Kind::Availability => words!(lang, "an availability above 0 and below 1", "大于 0 且小于 1 的可用性"),
        Kind::Distribution => words!(lang, "a distribution", "分布"),
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_theory::explore::Input;

    use super::*;

    #[test]
    fn seven_nines_differ_from_eight() {
        let format = |down| percent(Share::but(down));
        assert_eq!(format(1e-7), "99.99999");
        assert_eq!(format(1e-8), "99.999999");
        assert_eq!(format(9.99e-8), "99.99999001");
        assert_eq!(format(1.04e-6), "99.999896", "the percentage is truncated, not rounded up");
        assert_eq!(format(3.2e-20), "100 − 3.2 × 10⁻¹⁸");
        assert_eq!(format(0.4), "60");
        assert_eq!(percent(Share { up: 2.5e-9, down: 1.0 }), "2.5 × 10⁻⁷");
    }

    #[test]
    fn an_axis_has_no_more_digits_than_its_ticks() {
        let format = |down| axis_percent(Lang::En, down);
        assert_eq!(
            [1.0, 0.5, 0.1, 0.01, 0.002, 1e-7].map(format),
            ["0 %", "50 %", "90 %", "99 %", "99.8 %", "99.99999 %"]
        );
        assert_eq!(format(1e-12), "1 − 10⁻¹²");
        assert_eq!(format(5e-12), "1 − 5 × 10⁻¹²");
    }

    #[test]
    fn durations_use_the_most_readable_unit() {
        let format = |seconds| time(Lang::En, seconds);
        assert_eq!(format(31_536_000.0), "365 days");
        assert_eq!(format(86_400.0 * 3.5), "3.5 days");
        assert_eq!(format(3_600_000.0), "41.7 days");
        assert_eq!(format(2.5e-8), "0.025 µs");
        assert_eq!([1e5, 1.5e5, 2e5].map(|value| tick_number(value, 1)), ["10⁵", "1.5·10⁵", "2·10⁵"]);
    }

    #[test]
    fn input_errors_are_in_both_languages() {
        let invalid_time = Input::Mttf.check(-5.0).expect_err("negative");
        assert!(wrong(Lang::En, &invalid_time, Amount::Time).starts_with("−5 s is out of range"));
        assert!(wrong(Lang::Zh, &invalid_time, Amount::Time).contains("超出范围"));
        let (short, long) = (Input::Mttr.check(-5.0).expect_err("negative"), Input::Coverage.check(f64::INFINITY));
        assert_eq!(wrong(Lang::Zh, &short, Amount::Time), "−5 秒超出范围：应在 3.6 微秒到 1.14 × 10⁵ 年之间。");
        let long = long.expect_err("above 100%");
        assert_eq!(wrong(Lang::En, &long, Amount::Share), "∞ is out of range. Enter 0 % to 100 %.");
        let negative = Input::Nodes.check(-5.0).expect_err("negative");
        assert!(wrong(Lang::En, &negative, Amount::Count).starts_with("−5 is out of range"), "with a minus sign");
        let too_many = Input::Nodes.check(500.0).expect_err("too many");
        assert_eq!(wrong(Lang::En, &too_many, Amount::Count), "500 is out of range. Enter 1 to 101.");
        let share = Input::Coverage.check(1.5).expect_err("above 100%");
        assert_eq!(wrong(Lang::Zh, &share, Amount::Share), "150% 超出范围：应在 0% 到 100% 之间。");
    }
}
