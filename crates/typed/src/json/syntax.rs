//! JSON syntax errors, with their kind and position.

use std::fmt;

use super::diagnose::{Cause, Diagnosis, column_of, diagnose};

/// The reason a text is not valid JSON. Displays the reason in English, without the position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SyntaxError {
    /// The position of the mistake.
    pub position: Position,
    /// The kind of mistake.
    pub kind: SyntaxErrorKind,
    message: String,
}

/// A position in a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Position {
    /// The line, from 1.
    pub line: usize,
    /// The column in characters, from 1.
    pub column: usize,
}

/// The kind of a syntax error. The enum is exhaustive, so that a new kind doesn't compile until it is translated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SyntaxErrorKind {
    /// A common mistake in hand-written JSON.
    Mistake(Cause),
    /// Lists and objects are nested too deeply.
    TooDeep,
    /// A number doesn't fit an `f64`.
    NumberOutOfRange,
    /// A string contains a control character.
    ControlCharacter,
    /// A string contains an invalid `\u` escape.
    InvalidEscape,
    /// Any other character that JSON doesn't allow here, such as a non-breaking space.
    UnexpectedCharacter,
}

impl SyntaxError {
    /// Explains why `serde_json` rejected `text`.
    pub(super) fn new(text: &str, error: &serde_json::Error) -> Self {
        if let Some(Diagnosis { line, column, cause }) = diagnose(text) {
            let kind = SyntaxErrorKind::Mistake(cause);
            return Self { position: Position { line, column }, kind, message: cause.to_string() };
        }
        let message = error.to_string().split(" at line ").next().unwrap_or_default().to_owned();
        // `serde_json` exposes its error code only as a message. The test below fails if the messages change.
        let kind = match message.as_str() {
            "recursion limit exceeded" => SyntaxErrorKind::TooDeep,
            "number out of range" => SyntaxErrorKind::NumberOutOfRange,
            other if other.starts_with("control character") => SyntaxErrorKind::ControlCharacter,
            other if other.contains("escape") => SyntaxErrorKind::InvalidEscape,
            _ => SyntaxErrorKind::UnexpectedCharacter,
        };
        let position = Position { line: error.line(), column: column_of(text, error.line(), error.column()) };
        Self { position, kind, message }
    }

    /// Returns the line of `text` that contains the mistake.
    pub fn line_in<'a>(&self, text: &'a str) -> &'a str {
        text.lines().nth(self.position.line.saturating_sub(1)).unwrap_or_default()
    }
}

impl fmt::Display for SyntaxError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}, column {}", self.line, self.column)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_syntax_error_has_its_kind() {
        for (text, kind) in [
            ("[1,]", SyntaxErrorKind::Mistake(Cause::TrailingComma)),
            (&"[".repeat(200), SyntaxErrorKind::TooDeep),
            ("[1e999]", SyntaxErrorKind::NumberOutOfRange),
            ("[\"a\tb\"]", SyntaxErrorKind::ControlCharacter),
            (r#"["\u12zz"]"#, SyntaxErrorKind::InvalidEscape),
            (r#"["\ud800 "]"#, SyntaxErrorKind::InvalidEscape),
            (r#"["\udc00"]"#, SyntaxErrorKind::InvalidEscape),
            ("[1,\u{a0}2]", SyntaxErrorKind::UnexpectedCharacter),
        ] {
            let error = serde_json::from_str::<serde_json::Value>(text).unwrap_err();
            assert_eq!(SyntaxError::new(text, &error).kind, kind, "{text}");
        }
    }
}
