//! Tests of number parsing.

use super::*;

const HOURS: Quantity = Quantity::Time { unit_us: 3_600_000_000 };

#[track_caller]
fn assert_all_parse_to(expected: f64, quantity: Quantity, texts: &[&str]) {
    for text in texts {
        let read = read(text, quantity).unwrap_or_else(|error| panic!("'{text}' as {quantity:?}: {error:?}"));
        assert_eq!(read.to_f64().to_bits(), expected.to_bits(), "'{text}' as {quantity:?} is {read:?}");
    }
}

#[test]
fn a_thousand_is_written_in_many_ways() {
    let thousand = [
        "1000",
        " 1000 ",
        "+1000",
        "1,000",
        "1 000",
        "1'000",
        "1’000",
        "1_000",
        "1\u{a0}000",
        "1\u{202f}000",
        "1\u{2009}000",
        "１０００",
        "１，０００",
        "1e3",
        "1E3",
        "1e+3",
        "10e2",
        "1 × 10³",
        "1x10^3",
        "1k",
        "1 thousand",
        "1千",
        "0.1万",
        "1000.0",
        "1000,0",
    ];
    assert_all_parse_to(1_000.0, Quantity::Number, &thousand);
    assert_all_parse_to(3.6e12, HOURS, &thousand);
    assert_all_parse_to(
        1_000_000.0,
        Quantity::Count,
        &["1,000,000", "1.000.000", "1 000 000", "1e6", "100万", "1 million"],
    );
    assert_all_parse_to(1_234.5, Quantity::Number, &["1,234.5", "1.234,5", "1 234,5", "1'234.50"]);
    assert_all_parse_to(-0.5, Quantity::Number, &["-.5", "−0.5", "－０．５", "-0,5"]);
}

#[test]
fn a_share_is_in_percent_unless_it_says_otherwise() {
    let high = ["99.9", "99,9", "99.9%", "99.9 %", "９９．９", "９９。９％", "99.9 percent", "999‰", "99.90"];
    assert_all_parse_to(0.999, Quantity::Share, &high);
    assert_all_parse_to(0.999, Quantity::Availability, &high);
    assert_all_parse_to(0.999, Quantity::Availability, &["0.999", "0,999", ".999"]);
    assert_all_parse_to(0.999_999_877, Quantity::Availability, &["99.999 987 7", "99.9999877"]);
    assert_all_parse_to(0.005, Quantity::Share, &["0.5", "0.5%", "5000 ppm"]);
    assert_all_parse_to(0.005, Quantity::Availability, &["0.5%"]);
}

#[test]
fn a_time_may_have_a_unit() {
    let half_an_hour =
        ["0.5", "0,5", "30 min", "30min", "30 minutes", "30m", "1800 s", "30 分钟", "30分", "0.5小时", "３０ ｍｉｎ"];
    assert_all_parse_to(1.8e9, HOURS, &half_an_hour);
    assert_all_parse_to(1.8e9, Quantity::Duration, &half_an_hour[2..]);
    assert_all_parse_to(5.0e5, HOURS, &["500 ms", "500毫秒", "0.5 s", "500,000 us"]);
    assert_all_parse_to(7.2e9, HOURS, &["2 h", "2 小时", "2 hours", "2H", "2 个小时", "1 h 60 min"]);
    assert_all_parse_to(8.64e11, HOURS, &["10 days", "10 天", "10天", "10d", "1 week 3 days"]);
    assert_all_parse_to(5.4e9, HOURS, &["1 h 30 min", "1h30m", "1小时30分", "1.5 hour"]);
    assert_all_parse_to(3.6e14, HOURS, &["10万", "10 万小时", "10万小时", "100k hours", "100,000 h"]);
    assert_all_parse_to(3.1536e13, HOURS, &["1 year", "1年", "365 days"]);
}

#[test]
fn ambiguous_input_returns_both_readings() {
    for (text, quantity, first, second) in [
        ("1,500", HOURS, "1500", "1.5"),
        ("8,760 h", HOURS, "8760", "8.76"),
        ("12,345", Quantity::Number, "12345", "12.345"),
        ("1", Quantity::Availability, "1%", "100%"),
    ] {
        let Err(NumberError::Ambiguous { found, readings }) = read(text, quantity) else {
            panic!("'{text}' should be ambiguous")
        };
        assert_eq!((found.as_str(), readings.each_ref().map(String::as_str)), (text, [first, second]));
        assert!(
            readings.iter().all(|reading| read(reading, quantity).is_ok()),
            "'{text}': each reading must be unambiguous"
        );
    }
    // If only one reading is plausible, it is used.
    assert_all_parse_to(0.999_99, Quantity::Availability, &["99,999"]);
    assert_all_parse_to(0.125, Quantity::Number, &["0,125"]);
    assert_all_parse_to(1_500.0, Quantity::Count, &["1,500"]);
}

/// A prefix of a number is not mistaken for a smaller number, where the two can be distinguished.
#[test]
fn an_incomplete_number_is_refused() {
    for (whole, unfinished) in [
        ("1,000", &["1,", "1,0", "1,00"][..]),
        ("1 000", &["1 0", "1 00"]),
        ("1'000", &["1'", "1'0", "1'00"]),
        ("99.9", &["99."]),
        ("1e3", &["1e"]),
        ("1e-3", &["1e", "1e-"]),
        ("-5", &["-"]),
        ("30 min", &["30 mi"]),
        ("2 小时", &["2 小"]),
        ("1 h 30 min", &["1 h 3", "1 h 30", "1 h 30 mi"]),
        (".5", &["."]),
    ] {
        for text in unfinished {
            assert!(whole.starts_with(text) && read(whole, HOURS).is_ok());
            assert_eq!(read(text, HOURS), Err(NumberError::Unfinished), "'{text}'");
        }
    }
}

#[test]
fn other_text_is_refused() {
    for text in [
        "many",
        "1.2.3",
        "1,2,3",
        "1 2 h",
        "0x1F",
        "--1",
        "1-2",
        "inf",
        "NaN",
        "1 h 2 h",
        "1 min 1 h",
        "1,0000",
        "1:30",
    ] {
        let found = read(text, HOURS);
        assert!(matches!(found, Err(NumberError::NoNumber { .. } | NumberError::Unit { .. })), "'{text}': {found:?}");
    }
    assert_eq!(read("  ", HOURS), Err(NumberError::Empty));
    assert_eq!(
        read("5", Quantity::Duration),
        Err(NumberError::NoNumber { found: "5".into() }),
        "a duration needs a unit"
    );
    for (text, quantity, unit) in [("30 kg", HOURS, "kg"), ("30%", HOURS, "%"), ("3 h", Quantity::Count, "h")] {
        assert_eq!(read(text, quantity), Err(NumberError::Unit { found: unit.into() }));
    }
    assert!(read(&"9".repeat(1_000), HOURS).is_err());
    assert_eq!(read("1e999", Quantity::Number).map(Decimal::to_f64), Ok(f64::INFINITY));
}

#[test]
fn whole_numbers_are_exact() {
    let whole = |text| read(text, HOURS).unwrap().whole();
    assert_eq!(whole("0.000000001"), None, "3.6 µs");
    assert_eq!(read("0.000000001", HOURS).unwrap().before_the_point(), Some(3));
    assert_eq!(whole("0.1"), Some(360_000_000));
    assert_eq!(read("9007199254740993", Quantity::Count).unwrap().whole(), Some((1 << 53) + 1));
    assert_eq!(read("1e40", Quantity::Count).unwrap().whole(), None);
    assert_eq!(read("1e-40", Quantity::Count).unwrap().before_the_point(), Some(0));
}

/// A generator that needs no crate: `SplitMix64`.
struct Rng(u64);

impl Rng {
    fn below(&mut self, limit: u64) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (mixed ^ (mixed >> 31)) % limit
    }

    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len() as u64) as usize]
    }
}

/// In any notation, a number parses to its value or is reported as ambiguous with one correct reading.
#[test]
fn any_number_can_be_written_in_any_way() {
    for seed in 0..20_000 {
        let mut rng = Rng(seed);
        let digits = rng.below(9) as u32 + 1;
        let whole = rng.below(10_u64.pow(digits));
        let part = (0..rng.below(5)).map(|_| rng.pick(&['0', '1', '5', '9'])).collect::<String>();
        let separator = rng.pick(&["", "", ",", " ", "'", "\u{a0}", "\u{202f}"]);
        // A decimal comma followed only by zeros would be read as a thousands separator.
        let all_zeros = part.chars().all(|digit| digit == '0');
        let point = if separator == "," || all_zeros { "." } else { rng.pick(&[".", ","]) };
        let mut text = String::new();
        for (index, digit) in whole.to_string().chars().enumerate() {
            let left = whole.to_string().len() - index;
            if index > 0 && left.is_multiple_of(3) {
                text.push_str(separator);
            }
            text.push(digit);
        }
        if !part.is_empty() {
            text = text + point + &part;
        }
        if rng.below(4) == 0 {
            text = text
                .chars()
                .map(|ch| if ch.is_ascii_digit() { char::from_u32(ch as u32 + 0xfee0).unwrap() } else { ch })
                .collect();
        }
        let plain = format!("{whole}.{part}0");
        // The unit marks the number as complete.
        match read(&format!("{text} h"), HOURS) {
            Ok(found) => assert_eq!(found, read(&plain, HOURS).unwrap(), "seed {seed}: '{text}'"),
            Err(NumberError::Ambiguous { readings, .. }) => {
                let has_expected = readings.iter().any(|reading| read(reading, HOURS) == read(&plain, HOURS));
                assert!(has_expected, "seed {seed}: '{text}' is none of {readings:?}");
            }
            Err(other) => panic!("seed {seed}: '{text}': {other:?}"),
        }
    }
}

/// Any input is parsed or rejected, without a panic.
#[test]
fn no_input_panics() {
    let chars: Vec<char> = "0159.,' -+eE%‰×x^³hms年天万百kµİ９．。：\u{a0}\t/".chars().collect();
    let quantity =
        [Quantity::Count, Quantity::Number, Quantity::Share, Quantity::Availability, HOURS, Quantity::Duration];
    for seed in 0..100_000 {
        let mut rng = Rng(seed);
        let text: String = (0..rng.below(9)).map(|_| rng.pick(&chars)).collect();
        if let Ok(number) = read(&text, rng.pick(&quantity)) {
            let _ = (number.whole(), number.before_the_point());
            assert!(!number.to_f64().is_nan(), "seed {seed}: '{text}'");
        }
    }
}
