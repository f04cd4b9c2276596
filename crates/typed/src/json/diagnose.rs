//! Diagnoses JSON syntax errors: which mistake was made, and where. Parsers report where they gave up, which is often later.
//!
//! ```
//! use ha_lab_typed::{Cause, diagnose};
//!
//! let found = diagnose("{\n  \"版本\": 1,\n}").unwrap();
//! assert_eq!((found.line, found.column, found.cause), (2, 10, Cause::TrailingComma));
//! assert_eq!(diagnose("{\"version\": 1}"), None);
//! ```

use std::fmt;

/// A recognised mistake and its position.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Diagnosis {
    /// The line, from 1.
    pub line: usize,
    /// The column in characters, from 1.
    pub column: usize,
    /// The kind of mistake.
    pub cause: Cause,
}

/// Common mistakes in hand-written JSON.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// The document is empty.
    Empty,
    /// A comma after the last item.
    TrailingComma,
    /// No comma between two items.
    MissingComma,
    /// A comma within a number.
    CommaInNumber,
    /// A string in single quotes.
    SingleQuotes,
    /// A string in curly quotes, from a word processor or a Chinese keyboard.
    CurlyQuotes,
    /// Full-width punctuation from a Chinese keyboard.
    WideSign,
    /// A comment.
    Comment,
    /// The name of a field without quotes.
    BareName,
    /// No colon after a field name.
    MissingColon,
    /// No value where one belongs.
    MissingValue,
    /// A number in a format that JSON does not allow.
    Number,
    /// A bare word other than `true`, `false` or `null`.
    Word,
    /// An unterminated string.
    OpenText,
    /// An unescaped backslash.
    Backslash,
    /// An unclosed bracket.
    OpenBracket,
    /// A mismatched closing bracket.
    WrongBracket,
    /// Trailing characters after the document.
    Behind,
}

impl Cause {
    /// All causes.
    pub const ALL: [Self; 18] = [
        Self::Empty,
        Self::TrailingComma,
        Self::MissingComma,
        Self::CommaInNumber,
        Self::SingleQuotes,
        Self::CurlyQuotes,
        Self::WideSign,
        Self::Comment,
        Self::BareName,
        Self::MissingColon,
        Self::MissingValue,
        Self::Number,
        Self::Word,
        Self::OpenText,
        Self::Backslash,
        Self::OpenBracket,
        Self::WrongBracket,
        Self::Behind,
    ];
}

/// The English messages; `ha-lab-text` has the Chinese ones.
impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Empty => "there is nothing in it",
            Self::TrailingComma => "a comma too many: nothing follows it",
            Self::MissingComma => "a comma is missing here",
            Self::CommaInNumber => "a number has no comma in it",
            Self::SingleQuotes => "single quotes: JSON takes double ones",
            Self::CurlyQuotes => "curly quotes: JSON takes straight ones, \"…\"",
            Self::WideSign => "a Chinese punctuation mark: JSON takes the one of an English keyboard",
            Self::Comment => "a comment: JSON has none",
            Self::BareName => "the name of a field stands in double quotes",
            Self::MissingColon => "a colon is missing behind the name",
            Self::MissingValue => "a value is missing here",
            Self::Number => "no number as JSON writes it, such as 0.5 or -20",
            Self::Word => "neither a number nor true, false or null; a text stands in double quotes",
            Self::OpenText => "the text that begins here does not end",
            Self::Backslash => "a backslash in a text is written twice",
            Self::OpenBracket => "the bracket that opens here is not closed",
            Self::WrongBracket => "this bracket does not belong to the one that is open",
            Self::Behind => "something stands behind the end",
        })
    }
}

/// Returns the first recognised mistake. `None` if there is none, or if only the JSON parser can explain it.
pub fn diagnose(text: &str) -> Option<Diagnosis> {
    let chars: Vec<char> = text.trim_start_matches('\u{feff}').chars().collect();
    let scanner = Scanner { chars: &chars, at: 0, end: 0, comma: 0, open: Vec::new() };
    let (at, cause) = scanner.scan().err()?;
    let before = &chars[..at];
    let line = before.iter().filter(|ch| **ch == '\n').count() + 1;
    let column = before.iter().rev().take_while(|ch| **ch != '\n').count() + 1;
    Some(Diagnosis { line, column, cause })
}

/// Converts the parser's byte column to a character column. Lines and columns start at 1.
pub(crate) fn column_of(text: &str, line: usize, bytes: usize) -> usize {
    let line = text.lines().nth(line.saturating_sub(1)).unwrap_or_default();
    line.char_indices().take_while(|(index, _)| *index < bytes).count().max(1)
}

/// The token that the scanner expects next.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Next {
    /// A value.
    Value,
    /// The first item of a list, or its end.
    Item,
    /// The first field of an object, or its end.
    Field,
    /// The name of a further field.
    Name,
    /// The colon after a field name.
    Colon,
    /// A comma or a closing bracket.
    More,
}

/// The position and kind of a mistake.
type Mistake = (usize, Cause);

struct Scanner<'a> {
    chars: &'a [char],
    at: usize,
    /// The position after the last token.
    end: usize,
    /// The position of the last comma between two items.
    comma: usize,
    /// The open brackets and their positions.
    open: Vec<(char, usize)>,
}

impl Scanner<'_> {
    fn scan(mut self) -> Result<(), Mistake> {
        let mut next = Next::Value;
        loop {
            while self.chars.get(self.at).is_some_and(|ch| ch.is_whitespace()) {
                self.at += 1;
            }
            let Some(&ch) = self.chars.get(self.at) else {
                return match self.open.last() {
                    Some((_, opened)) => Err((*opened, Cause::OpenBracket)),
                    None if next == Next::Value => Err((0, Cause::Empty)),
                    None => Ok(()),
                };
            };
            next = self.step(next, ch)?;
            self.end = self.at;
        }
    }

    /// Reads one token and returns what may follow it.
    fn step(&mut self, next: Next, ch: char) -> Result<Next, Mistake> {
        let start = self.at;
        let fail = |cause| Err((start, cause));
        match ch {
            '\'' => return fail(Cause::SingleQuotes),
            '“' | '”' | '„' | '‘' | '’' | '«' | '»' | '「' | '」' | '＂' => {
                return fail(Cause::CurlyQuotes);
            }
            '，' | '：' | '；' | '、' | '。' | '｛' | '｝' | '［' | '］' | '【' | '】' => {
                return fail(Cause::WideSign);
            }
            '/' | '#' => return fail(Cause::Comment),
            _ => {}
        }
        let closes = "]}".contains(ch);
        match next {
            Next::More if self.open.is_empty() => fail(Cause::Behind),
            Next::More if ch == ',' => {
                (self.comma, self.at) = (start, start + 1);
                let in_object = self.open.last().is_some_and(|(bracket, _)| *bracket == '{');
                Ok(if in_object { Next::Name } else { Next::Value })
            }
            Next::More | Next::Item | Next::Field if closes => match self.open.pop() {
                Some(('{', _)) if ch == '}' => Ok(self.advance(Next::More)),
                Some(('[', _)) if ch == ']' => Ok(self.advance(Next::More)),
                _ => fail(Cause::WrongBracket),
            },
            Next::More => Err((self.end, Cause::MissingComma)),
            Next::Field | Next::Name if ch == '"' => self.text().map(|()| Next::Colon),
            Next::Name if closes => Err((self.comma, Cause::TrailingComma)),
            Next::Name if ch.is_ascii_digit() && self.is_in_a_number() => Err((self.comma, Cause::CommaInNumber)),
            Next::Field | Next::Name => fail(Cause::BareName),
            Next::Colon if ch == ':' => Ok(self.advance(Next::Value)),
            Next::Colon => Err((self.end, Cause::MissingColon)),
            Next::Value if closes && self.end == self.comma + 1 && self.comma > 0 => {
                Err((self.comma, Cause::TrailingComma))
            }
            Next::Value | Next::Item => self.value(ch),
        }
    }

    fn advance(&mut self, next: Next) -> Next {
        self.at += 1;
        next
    }

    fn value(&mut self, ch: char) -> Result<Next, Mistake> {
        let start = self.at;
        match ch {
            // Stop here: the JSON parser rejects this depth anyway.
            '{' | '[' if self.open.len() > 127 => {
                self.at = self.chars.len();
                self.open.clear();
                Ok(Next::More)
            }
            '{' | '[' => {
                self.open.push((ch, start));
                Ok(self.advance(if ch == '{' { Next::Field } else { Next::Item }))
            }
            '"' => self.text().map(|()| Next::More),
            ',' | ':' | ']' | '}' => Err((start, Cause::MissingValue)),
            _ => {
                let rest = self.chars[start..].iter();
                let word: String = rest.take_while(|ch| ch.is_alphanumeric() || "+-._".contains(**ch)).collect();
                self.at += word.chars().count().max(1);
                match word.as_str() {
                    "true" | "false" | "null" => Ok(Next::More),
                    word if is_number(word) => Ok(Next::More),
                    word if word.starts_with(|first: char| first.is_ascii_digit() || "+-.".contains(first)) => {
                        Err((start, Cause::Number))
                    }
                    _ => Err((start, Cause::Word)),
                }
            }
        }
    }

    /// Whether the last comma is directly between two digits, as in 1,000.
    fn is_in_a_number(&self) -> bool {
        let before = self.comma.checked_sub(1).map(|index| self.chars[index]);
        self.at == self.comma + 1 && before.is_some_and(|ch| ch.is_ascii_digit())
    }

    /// Reads a double-quoted string at the current position.
    fn text(&mut self) -> Result<(), Mistake> {
        let from = self.at;
        self.at += 1;
        loop {
            let ch = self.chars.get(self.at).copied();
            self.at += 1;
            match ch {
                Some('"') => return Ok(()),
                Some('\\') => {
                    if !self.chars.get(self.at).is_some_and(|ch| "\"\\/bfnrtu".contains(*ch)) {
                        return Err((self.at - 1, Cause::Backslash));
                    }
                    self.at += 1;
                }
                None | Some('\n' | '\r') => return Err((from, Cause::OpenText)),
                Some(_) => {}
            }
        }
    }
}

/// Whether `word` is a valid JSON number.
fn is_number(word: &str) -> bool {
    let digits = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    let (number, exponent) =
        word.split_once(['e', 'E']).map_or((word, None), |(number, exponent)| (number, Some(exponent)));
    let (integer, fraction) =
        number.split_once('.').map_or((number, None), |(integer, fraction)| (integer, Some(fraction)));
    let integer = integer.strip_prefix('-').unwrap_or(integer);
    let exponent = exponent.map(|exponent| exponent.strip_prefix(['+', '-']).unwrap_or(exponent));
    digits(integer)
        && (integer == "0" || !integer.starts_with('0'))
        && fraction.is_none_or(digits)
        && exponent.is_none_or(digits)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_mistake_is_recognised_at_its_position() {
        for (text, line, column, cause) in [
            ("", 1, 1, Cause::Empty),
            (" \n ", 1, 1, Cause::Empty),
            ("{\"version\":1,}", 1, 13, Cause::TrailingComma),
            ("{\"a\": [1, 2,\n]}", 1, 12, Cause::TrailingComma),
            ("{\"名称\": \"甲\",\n \"b\": 2,\n}", 2, 8, Cause::TrailingComma),
            ("{\"a\": 1\n \"b\": 2}", 1, 8, Cause::MissingComma),
            ("[\"a\" \"b\"]", 1, 5, Cause::MissingComma),
            ("{\"until_us\": 1,000,000}", 1, 15, Cause::CommaInNumber),
            ("{'a': 1}", 1, 2, Cause::SingleQuotes),
            ("{“a”: 1}", 1, 2, Cause::CurlyQuotes),
            ("{\"a\"： 1}", 1, 5, Cause::WideSign),
            ("{\"a\": 1， \"b\": 2}", 1, 8, Cause::WideSign),
            ("{\"a\": 1} // one", 1, 10, Cause::Comment),
            ("{\n  /* one */ \"a\": 1}", 2, 3, Cause::Comment),
            ("{a: 1}", 1, 2, Cause::BareName),
            ("{\"a\": 1, b: 2}", 1, 10, Cause::BareName),
            ("{\"a\" 1}", 1, 5, Cause::MissingColon),
            ("{\"a\" = 1}", 1, 5, Cause::MissingColon),
            ("{\"a\": , \"b\": 1}", 1, 7, Cause::MissingValue),
            ("{\"a\": }", 1, 7, Cause::MissingValue),
            ("[1, , 2]", 1, 5, Cause::MissingValue),
            ("{\"a\": .5}", 1, 7, Cause::Number),
            ("{\"a\": 007}", 1, 7, Cause::Number),
            ("{\"a\": 30min}", 1, 7, Cause::Number),
            ("{\"a\": True}", 1, 7, Cause::Word),
            ("{\"a\": majority}", 1, 7, Cause::Word),
            ("{\"a\": \"b}\n", 1, 7, Cause::OpenText),
            ("{\"a\": \"C:\\data\"}", 1, 10, Cause::Backslash),
            ("{\"a\": {\"b\": 1}", 1, 1, Cause::OpenBracket),
            ("{\"a\": [1, 2}", 1, 12, Cause::WrongBracket),
            ("{\"a\": 1}}", 1, 9, Cause::Behind),
        ] {
            assert_eq!(diagnose(text), Some(Diagnosis { line, column, cause }), "{text}");
            assert!(Cause::ALL.contains(&cause));
        }
    }

    #[test]
    fn valid_json_has_no_mistake() {
        assert_eq!(diagnose(&"[".repeat(5_000)), None, "the parser reports excessive nesting");
        for text in ["{}", "[]", "\u{feff}{\"a\": [1, -0.5e-3, true, null, {\"b\": \"\\\"// '\"}]}", "7", "[[], {}]\n"]
        {
            assert_eq!(diagnose(text), None, "{text}");
        }
    }
}
