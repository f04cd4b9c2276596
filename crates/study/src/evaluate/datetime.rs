//! Dates and times as people and spreadsheets write them.
//!
//! Accepted forms include `2024-03-05 14:02`, `05/03/2024 2:02 PM`, `2024年3月5日 14:02`, `5 Mar 2024` and
//! `2024-03-05T14:02:00+08:00`. In `05/03/2024`, day and month are ambiguous, so it stays [`Day::Open`] until the whole
//! file determines the [`DateOrder`].

use jiff_core::civil::{Date, UnixEpochDay};

use super::zone::Zone;

/// The seconds in a day.
pub const DAY_S: i64 = 86_400;
/// The supported years.
pub const YEARS: std::ops::RangeInclusive<u32> = 1970..=2199;
/// The number that spreadsheets store for 1970-01-01.
pub(crate) const SPREADSHEET_1970: i64 = 25_569;
/// The maximum length of a timestamp, in characters.
const MAX_CHARS: usize = 64;

/// The order of the three numbers in a date.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DateOrder {
    /// Day, month, year.
    DayFirst,
    /// Month, day, year.
    MonthFirst,
    /// Year, month, day. Applies only to two-digit years, because a four-digit year is unambiguous.
    YearFirst,
}

impl DateOrder {
    /// All orders.
    pub const ALL: [Self; 3] = [Self::DayFirst, Self::MonthFirst, Self::YearFirst];

    /// Reads three numbers in this order and returns the days since 1970, or `None` if the date doesn't exist.
    pub fn day(self, [a, b, c]: [u32; 3]) -> Option<i64> {
        let (year, month, day) = match self {
            Self::DayFirst => (c, b, a),
            Self::MonthFirst => (c, a, b),
            Self::YearFirst => (a, b, c),
        };
        // Two-digit years are in this century.
        let year = if year < 100 { 2_000 + year } else { year };
        day_of(year, month, day)
    }
}

/// A date, which may be ambiguous or incomplete.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Day {
    /// An exact date, in days since 1970.
    Known(i64),
    /// Three numbers in an unknown order.
    Open([u32; 3]),
    /// A month and a day, as in `Mar 5`.
    NoYear([u32; 2]),
    /// Two numbers in an unknown order, as in `3/5`.
    OpenNoYear([u32; 2]),
}

/// A date, a time of day, or both.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Timestamp {
    /// The day, if there is one.
    pub day: Option<Day>,
    /// Seconds since midnight, if there is a time.
    pub second: Option<i64>,
    /// The time zone, if there is one.
    pub zone: Option<Zone>,
}

impl Timestamp {
    /// Whether both can be the same time, given that one may be more precise.
    pub(crate) fn agrees_with(&self, other: &Self) -> bool {
        let utc = |timestamp: &Self| match (timestamp.day?, timestamp.zone.as_ref()?.offset_s(false)?) {
            (Day::Known(day), offset_s) => Some(day * DAY_S + timestamp.second? - offset_s),
            _ => None,
        };
        if let Some((a, b)) = utc(self).zip(utc(other)) {
            return a == b;
        }
        self.day.zip(other.day).is_none_or(|(a, b)| a == b) && self.second.zip(other.second).is_none_or(|(a, b)| a == b)
    }
}

/// Returns a date as days since 1970, if it exists.
pub(crate) fn day_of(year: u32, month: u32, day: u32) -> Option<i64> {
    if !YEARS.contains(&year) {
        return None;
    }
    let date = Date::new(i16::try_from(year).ok()?, i8::try_from(month).ok()?, i8::try_from(day).ok()?).ok()?;
    Some(date.to_unix_epoch_day().day().into())
}

/// Converts days since 1970 to year, month and day.
pub fn civil(day: i64) -> (i64, i64, i64) {
    let date = i32::try_from(day).ok().and_then(|day| UnixEpochDay::new(day).ok()).map(UnixEpochDay::to_date);
    date.map_or((0, 0, 0), |date| (date.year().into(), date.month().into(), date.day().into()))
}

/// Returns the first day of the month that contains `day`, or of the next month.
pub(crate) fn month_of(day: i64, next: bool) -> i64 {
    let date = i32::try_from(day).ok().and_then(|day| UnixEpochDay::new(day).ok()).map(UnixEpochDay::to_date);
    date.map_or(day, |date| {
        let (date, more) = if next { (date.last_of_month(), 1) } else { (date.first_of_month(), 0) };
        i64::from(date.to_unix_epoch_day().day()) + more
    })
}

/// A token of a timestamp.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Token {
    /// A number and its digit count.
    Number(u32, usize),
    Word(String),
    Sign(char),
}

const MONTHS: [&str; 12] = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
const WEEKDAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
/// Words that carry no information, such as ordinal suffixes.
const FILLER_WORDS: [&str; 10] = ["st", "nd", "rd", "th", "of", "at", "t", "h", "hrs", "uhr"];

/// Parses a date, a time of day or both.
pub fn read(text: &str) -> Option<Timestamp> {
    let text = text.trim();
    if text.is_empty() || text.chars().count() > MAX_CHARS {
        return None;
    }
    if let Some(timestamp) = parse_serial(text) {
        return Some(timestamp);
    }
    let mut reader = Reader { tokens: tokens(text)?, at: 0, numbers: Vec::new(), ..Reader::default() };
    reader.read_tokens()?;
    reader.finish(text)
}

/// Splits a cell such as `14:00-14:30` or `2024-03-05 23:50 ~ 2024-03-06 00:10` into start and end.
pub fn range(text: &str) -> Option<(Timestamp, Timestamp)> {
    if text.len() > 3 * MAX_CHARS {
        return None;
    }
    let text = text.replace("次日", "");
    let split = |separator: &str, at: usize| {
        let (left, right) = (&text[..at], &text[at + separator.len()..]);
        let is_hyphen = separator == "-";
        // Hyphens also separate the parts of a date, so this one has to follow a time.
        if is_hyphen && !left.contains([':', '：', '点', '时']) {
            return None;
        }
        let (mut from, mut to) = (read(left)?, read(right)?);
        // In 2024-03-05T14:00:00-05:00 the hyphen begins an offset.
        let is_offset = from.day.is_some()
            && to.day.is_none()
            && (left.contains('T') || left.matches(':').count() != right.matches(':').count());
        if from.second.is_some() != to.second.is_some() || is_hyphen && is_offset {
            return None;
        }
        // "2:00-2:30 PM" says PM once.
        if !left.contains(char::is_alphabetic) && right.to_lowercase().contains("pm") {
            from.second = from
                .second
                .map(|second| second + DAY_S / 2)
                .filter(|second| Some(*second) <= to.second)
                .or(from.second);
        }
        // So does "下午2:00-2:30".
        if left.contains(['下', '晚']) && !right.contains(char::is_alphabetic) {
            to.second = to
                .second
                .map(|second| second + DAY_S / 2)
                .filter(|second| Some(*second) >= from.second && *second < DAY_S)
                .or(to.second);
        }
        Some((from, to))
    };
    let separators = ["~", "～", "至", "到", "→", "—", "–", " to ", " - ", "--", "-"];
    separators.iter().find_map(|separator| text.match_indices(separator).find_map(|(at, _)| split(separator, at)))
}

/// The timestamp in a cell, or the start of the range in it.
pub fn start_of(text: &str) -> Option<Timestamp> {
    range(text).map(|(from, _)| from).or_else(|| read(text))
}

/// Parses Unix time in seconds or milliseconds, or a spreadsheet's serial date in days since 1900.
fn parse_serial(text: &str) -> Option<Timestamp> {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    if !whole.bytes().chain(fraction.bytes()).all(|digit| digit.is_ascii_digit()) {
        return None;
    }
    let number: i64 = whole.parse().ok()?;
    let known = |at: i64| {
        Some(Timestamp {
            day: Some(Day::Known(at.div_euclid(DAY_S))),
            second: Some(at.rem_euclid(DAY_S)),
            zone: Some(Zone::Offset(0)),
        })
    };
    match whole.len() {
        10 => known(number),
        13 if fraction.is_empty() => known(number / 1_000),
        5 if (SPREADSHEET_1970..=109_574).contains(&number) => {
            let share: f64 = format!("0.{fraction}0").parse().ok()?;
            let second = libm::round(share * DAY_S as f64) as i64;
            Some(Timestamp { day: Some(Day::Known(number - SPREADSHEET_1970)), second: Some(second), zone: None })
        }
        _ => None,
    }
}

fn tokens(text: &str) -> Option<Vec<Token>> {
    let mut tokens: Vec<Token> = Vec::new();
    // A spaced hyphen marks a range, not a single timestamp.
    if text.contains(" - ") {
        return None;
    }
    let text = text.chars().map(normalize).collect::<String>().replace("a.m", "am").replace("p.m", "pm");
    let mut chars = text.chars().peekable();
    while let Some(ch) = chars.next() {
        match ch {
            '0'..='9' => {
                let mut digits = String::from(ch);
                while let Some(digit) = chars.next_if(char::is_ascii_digit) {
                    digits.push(digit);
                }
                match digits.len() {
                    // 20240305 and 20240305140211.
                    8 | 14 => {
                        let parts = [0..4, 4..6, 6..8, 8..10, 10..12, 12..14];
                        for (index, part) in parts.into_iter().enumerate().filter(|(_, part)| part.end <= digits.len())
                        {
                            if index > 3 {
                                tokens.push(Token::Sign(':'));
                            }
                            tokens.push(Token::Number(digits[part.clone()].parse().ok()?, part.len()));
                        }
                    }
                    // 140211, after the T in ISO 8601's basic format.
                    6 | 4 if tokens.last() == Some(&Token::Word("t".into())) => {
                        for from in (0..digits.len()).step_by(2) {
                            if from > 0 {
                                tokens.push(Token::Sign(':'));
                            }
                            tokens.push(Token::Number(digits[from..from + 2].parse().ok()?, 2));
                        }
                    }
                    length => tokens.push(Token::Number(digits.parse().ok()?, length)),
                }
            }
            // The Chinese words for parts of the day come before the time.
            '上' | '早' | '凌' => tokens.push(Token::Word("morning".into())),
            '下' | '晚' | '傍' => {
                chars.next_if_eq(&'上');
                tokens.push(Token::Word("evening".into()));
            }
            '中' => tokens.push(Token::Word("noon".into())),
            '午' | '晨' | '日' | '号' | '秒' | '整' => {}
            '年' | '月' => tokens.push(Token::Sign('-')),
            '时' | '点' | '分' => tokens.push(Token::Sign(':')),
            '星' | '周' => {
                // 星期二, 周二.
                chars.next_if_eq(&'期');
                chars.next_if(|day| "一二三四五六日天".contains(*day));
            }
            ch if ch.is_ascii_alphabetic() => {
                let mut word = String::from(ch);
                while let Some(ch) = chars.next_if(char::is_ascii_alphabetic) {
                    word.push(ch);
                }
                tokens.push(Token::Word(word));
            }
            ch if ch.is_whitespace() => {}
            ':' | '+' | '-' | '/' | '.' | ',' | '(' | ')' => tokens.push(Token::Sign(ch)),
            _ => return None,
        }
    }
    Some(tokens)
}

/// Converts to lowercase, and maps full-width and variant characters to their common form.
fn normalize(ch: char) -> char {
    match ha_lab_typed::half_width(ch) {
        '−' | '–' => '-',
        '時' => '时',
        '點' => '点',
        other => other.to_ascii_lowercase(),
    }
}

#[derive(Default)]
struct Reader {
    tokens: Vec<Token>,
    at: usize,
    /// The numbers of the date, each with its digit count.
    numbers: Vec<(u32, usize)>,
    month: Option<u32>,
    second: Option<i64>,
    meridiem: Option<&'static str>,
    zone: Option<Zone>,
    has_dots: bool,
}

impl Reader {
    fn sign(&mut self, signs: &str) -> Option<char> {
        let Some(Token::Sign(sign)) = self.tokens.get(self.at) else { return None };
        let sign = Some(*sign).filter(|sign| signs.contains(*sign))?;
        self.at += 1;
        Some(sign)
    }

    fn number(&mut self) -> Option<(u32, usize)> {
        let Some(Token::Number(number, length)) = self.tokens.get(self.at) else { return None };
        self.at += 1;
        Some((*number, *length))
    }

    fn read_tokens(&mut self) -> Option<()> {
        while let Some(token) = self.tokens.get(self.at).cloned() {
            self.at += 1;
            match token {
                Token::Number(number, length) => {
                    let is_time = self.tokens.get(self.at) == Some(&Token::Sign(':'));
                    let has_meridiem =
                        matches!(self.tokens.get(self.at), Some(Token::Word(word)) if word == "am" || word == "pm");
                    if self.second.is_none() && (is_time || has_meridiem) {
                        self.time(number)?;
                    } else {
                        self.numbers.push((number, length));
                    }
                }
                Token::Word(word) => self.word(&word)?,
                Token::Sign('.') => self.has_dots = true,
                Token::Sign(_) => {}
            }
        }
        Some(())
    }

    /// Parses the rest of a time of day, given its hour.
    fn time(&mut self, hour: u32) -> Option<()> {
        let (mut minute, mut second) = (0, 0);
        if self.sign(":").is_some() {
            minute = self.number().map_or(0, |(minute, _)| minute);
            if self.sign(":").is_some() {
                second = self.number().map_or(0, |(second, _)| second);
                let from = self.at;
                // Skip fractions of a second: .123 or ,123.
                if self.sign(".,").is_some() && self.number().is_none_or(|(_, length)| length < 3) {
                    self.at = from;
                }
            }
        }
        if hour > 24 || minute > 59 || second > 60 {
            return None;
        }
        self.second = Some(i64::from(hour) * 3_600 + i64::from(minute) * 60 + i64::from(second));
        self.zone()
    }

    /// Parses an optional UTC offset: +08:00, +0800 or +8.
    fn zone(&mut self) -> Option<()> {
        let from = self.at;
        let Some(sign) = self.sign("+-") else { return Some(()) };
        let Some((number, length)) = self.number() else {
            self.at = from;
            return Some(());
        };
        let (hours, minutes) = if length > 2 { (number / 100, number % 100) } else { (number, 0) };
        let minutes = if self.sign(":").is_some() { self.number()?.0 } else { minutes };
        let offset_s = i64::from(hours) * 3_600 + i64::from(minutes) * 60;
        self.zone = Some(Zone::Offset(if sign == '-' { -offset_s } else { offset_s }));
        (hours <= 14 && minutes < 60).then_some(())
    }

    fn word(&mut self, word: &str) -> Option<()> {
        let index_in = |names: &[&str]| names.iter().position(|name| word.starts_with(name));
        match word {
            "am" | "morning" => self.meridiem = Some("am"),
            "pm" | "evening" => self.meridiem = Some("pm"),
            "noon" => self.meridiem = Some("noon"),
            "z" | "utc" | "gmt" => {
                self.zone = Some(Zone::Offset(0));
                self.zone()?;
            }
            _ if FILLER_WORDS.contains(&word) => {}
            _ if index_in(&WEEKDAYS).is_some() => {}
            _ => match index_in(&MONTHS) {
                Some(month) if self.month.is_none() => self.month = u32::try_from(month + 1).ok(),
                // An offset is more precise than the abbreviation after it.
                _ if self.second.is_some() && (2..=5).contains(&word.len()) => {
                    self.zone.get_or_insert_with(|| Zone::Name(word.to_owned()));
                }
                _ => return None,
            },
        }
        Some(())
    }

    fn finish(self, text: &str) -> Option<Timestamp> {
        // Checked against a leap year.
        let no_year = |month, day| day_of(2_000, month, day).map(|_| Day::NoYear([month, day]));
        let second = match (self.second, self.meridiem) {
            (Some(second), Some("pm")) if second < 12 * 3_600 => Some(second + 12 * 3_600),
            // 12:05 AM is five past midnight, and 中午 1:05 past noon.
            (Some(second), Some("am")) if (12 * 3_600..13 * 3_600).contains(&second) => Some(second - 12 * 3_600),
            (Some(second), Some("noon")) if second < 3 * 3_600 => Some(second + 12 * 3_600),
            (second, _) => second,
        };
        let day = match (self.month, &self.numbers[..]) {
            (None, []) => None,
            (None, [(year, 4), (month, _), (day, _)]) => Some(Day::Known(day_of(*year, *month, *day)?)),
            (None, [(year, 2), (month, _), (day, _)]) if text.contains('年') => {
                Some(Day::Known(day_of(2_000 + *year, *month, *day)?))
            }
            // Locales that separate with dots put the day first.
            (None, [(day, 1..=2), (month, 1..=2), (year, 4)]) if self.has_dots => {
                Some(Day::Known(day_of(*year, *month, *day)?))
            }
            (None, [(a, 1..=2), (b, 1..=2), (c, 2 | 4)]) => Some(Day::Open([*a, *b, *c])),
            (Some(month), [(year, 4), (day, 1..=2)] | [(day, 1..=2), (year, 4)]) => {
                Some(Day::Known(day_of(*year, month, *day)?))
            }
            (Some(month), [(day, 1..=2), (year, 2)]) => Some(Day::Known(day_of(2_000 + *year, month, *day)?)),
            (Some(month), [(day, 1..=2)]) => Some(no_year(month, *day)?),
            (None, [(month, 1..=2), (day, 1..=2)]) if text.contains('月') => Some(no_year(*month, *day)?),
            // Without a slash or a time, two numbers are more likely a decimal or a range.
            (None, [(a, 1..=2), (b, 1..=2)]) if text.contains('/') || second.is_some() => {
                no_year(*a, *b).or(no_year(*b, *a))?;
                Some(Day::OpenNoYear([*a, *b]))
            }
            _ => return None,
        };
        (day.is_some() || second.is_some()).then_some(Timestamp { day, second, zone: self.zone })
    }
}

/// The reason the date order of a file can't be determined.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum DateOrderError {
    /// Several orders are possible. Holds the index of the first ambiguous date, and the day it means in each order.
    Open(usize, Vec<(DateOrder, i64)>),
    /// No order fits all dates.
    None,
}

/// The longest plausible span of a list in days, used to find which number is a two-digit year.
const MAX_SPAN_DAYS: i64 = 3 * 365;

/// Determines the date order of a file. A single date with a day above 12 decides for all. A two-digit year is taken to
/// be the number that varies least.
pub(crate) fn order_of(dates: &[[u32; 3]]) -> Result<DateOrder, DateOrderError> {
    let days = |order: DateOrder| dates.iter().map(|date| order.day(*date)).collect::<Option<Vec<_>>>();
    let span = |days: &[i64]| days.iter().max().unwrap_or(&0) - days.iter().min().unwrap_or(&0);
    let has_long_years = dates.iter().any(|date| date[2] > 99);
    let orders = DateOrder::ALL.into_iter().filter(|order| !has_long_years || *order != DateOrder::YearFirst);
    let mut candidates: Vec<_> = orders.filter_map(|order| Some((order, days(order)?))).collect();
    if candidates.iter().any(|(_, days)| span(days) <= MAX_SPAN_DAYS) && dates.len() > 2 {
        candidates.retain(|(_, days)| span(days) <= MAX_SPAN_DAYS);
    }
    let Some((first, known)) = candidates.first() else { return Err(DateOrderError::None) };
    let differs = |index: &usize| candidates.iter().any(|(_, days)| days[*index] != known[*index]);
    match (0..dates.len()).find(differs) {
        Some(index) => {
            Err(DateOrderError::Open(index, candidates.iter().map(|(order, days)| (*order, days[index])).collect()))
        }
        None => Ok(*first),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(text: &str) -> Option<(i64, i64, i64, i64)> {
        let timestamp = read(text)?;
        let Some(Day::Known(day)) = timestamp.day else { return None };
        let second = timestamp.second.unwrap_or(0);
        Some((civil(day).0 * 10_000 + civil(day).1 * 100 + civil(day).2, second / 3_600, second / 60 % 60, second % 60))
    }

    #[test]
    fn dates_parse_in_many_formats() {
        for text in [
            "2024-03-05 14:02",
            "2024/3/5 14:02",
            "2024.03.05 14:02",
            "2024年3月5日 14:02",
            "2024年3月5日下午2点02分",
            "２０２４－３－５　１４：０２",
            "24年3月5日 14时02分",
            "2024-03-05T14:02:00Z",
            "2024-03-05T14:02:00.123+08:00",
            "2024-03-05 14:02:00,123",
            "20240305T140200Z",
            "20240305140200",
            "5 Mar 2024 14:02",
            "5 March 2024, 2:02 PM",
            "Mar 5, 2024 2:02 p.m.",
            "Tue, 05 Mar 2024 14:02:00 GMT",
            "Tuesday 5th of March 2024 at 14:02",
            "05.03.2024 14:02",
            "2024-03-05 14:02 (周二)",
            "2024-03-05 14:02 CET",
            "1709647320",
            "1709647320000",
            "45356.584722",
        ] {
            assert_eq!(at(text), Some((20_240_305, 14, 2, 0)), "{text}");
        }
        assert_eq!(at("2024-02-29"), Some((20_240_229, 0, 0, 0)));
        assert_eq!(at("5 Mar 2024 12:05 AM"), Some((20_240_305, 0, 5, 0)));
        for text in
            ["", "disk", "80", "2023-02-29", "2024-13-01", "2024-03-05 25:00", "Total 2024", "3月5日", "1:20:99"]
        {
            assert_eq!(at(text), None, "{text}");
        }
    }

    #[test]
    fn an_offset_is_kept() {
        assert_eq!(read("2024-03-05T14:02:00+08:00").unwrap().zone, Some(Zone::Offset(8 * 3_600)));
        assert_eq!(read("2024-03-05 14:02 -0330").unwrap().zone, Some(Zone::Offset(-12_600)));
        assert_eq!(read("2024-03-05 14:02 UTC+8").unwrap().zone, Some(Zone::Offset(8 * 3_600)));
        assert_eq!(read("2024-03-05 14:02").unwrap().zone, None);
    }

    #[test]
    fn the_date_order_is_decided_by_the_whole_file() {
        let order = |dates: &[&str]| {
            let dates = dates.iter().map(|text| match read(text).unwrap().day {
                Some(Day::Open(date)) => date,
                other => panic!("{text}: {other:?}"),
            });
            order_of(&dates.collect::<Vec<_>>())
        };
        assert_eq!(order(&["05/03/2024 14:02", "17/03/2024"]), Ok(DateOrder::DayFirst));
        assert_eq!(order(&["3/5/2024", "3/17/2024"]), Ok(DateOrder::MonthFirst));
        assert_eq!(order(&["17/03/2024", "3/17/2024"]), Err(DateOrderError::None));
        assert_eq!(order(&["5/5/2024"]), Ok(DateOrder::DayFirst), "either way it is the same day");
        let Err(DateOrderError::Open(1, readings)) = order(&["5/5/2024", "05/03/2024"]) else {
            panic!("expected an ambiguous date")
        };
        let days: Vec<_> = readings.iter().map(|(order, day)| (*order, civil(*day))).collect();
        assert_eq!(days, [(DateOrder::DayFirst, (2024, 3, 5)), (DateOrder::MonthFirst, (2024, 5, 3))]);
        // A year of two digits is the one that hardly changes.
        assert_eq!(order(&["25/03/24", "02/04/24", "14/11/24"]), Ok(DateOrder::DayFirst));
        assert_eq!(order(&["24-03-25", "24-04-02", "24-11-14"]), Ok(DateOrder::YearFirst));
    }

    #[test]
    fn a_range_is_distinguished_from_an_offset() {
        let minutes = |text| range(text).map(|(from, to)| (from.second.unwrap() / 60, to.second.unwrap() / 60));
        for text in [
            "14:00-14:30",
            "14:00 ~ 14:30",
            "14:00至14:30",
            "2:00–2:30 PM",
            "下午2:00-2:30",
            "2024-03-05 14:00-14:30",
            "2024-03-05 14:00 - 2024-03-05 14:30",
            "2024-03-05 14:00-2024-03-05 14:30",
        ] {
            assert_eq!(minutes(text), Some((840, 870)), "{text}");
        }
        for text in
            ["2024-03-05T14:00-05:00", "2024-03-05 14:00:00-05:00", "2024-03-05 14:00", "2024-03-05", "5-Mar-24"]
        {
            assert_eq!(range(text), None, "{text}");
        }
    }

    #[test]
    fn month_boundaries_follow_the_calendar() {
        let day = |year, month, day| day_of(year, month, day).unwrap();
        assert_eq!(month_of(day(2024, 2, 10), true), day(2024, 3, 1));
        assert_eq!(month_of(day(2023, 2, 10), true), day(2023, 3, 1));
        assert_eq!(month_of(day(2024, 12, 31), true), day(2025, 1, 1));
        assert_eq!(month_of(day(2024, 12, 31), false), day(2024, 12, 1));
    }
}
