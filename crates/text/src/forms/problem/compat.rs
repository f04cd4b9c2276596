//! Released functions that translate an English error message. They exist only for callers who have no typed error.

use ha_lab_typed::Cause;
use ha_lab_typed::json::{Position, SyntaxErrorKind};

use super::{chinese_position, chinese_syntax};
use crate::Lang;

/// Translates a problem's path if it is a line and column. Use [`location`](super::location) instead.
#[doc(hidden)]
pub fn place(lang: Lang, path: &str) -> String {
    let translated = || position(path.strip_prefix("line ")?, ", column ").filter(|_| lang == Lang::Zh);
    translated().unwrap_or_else(|| path.to_owned())
}

/// Translates the English message of a syntax error into Chinese. Use [`expected`](super::expected) instead.
#[doc(hidden)]
pub fn unread(message: &str) -> String {
    let keywords = [
        ("recursion limit", chinese_syntax(SyntaxErrorKind::TooDeep)),
        ("out of range", chinese_syntax(SyntaxErrorKind::NumberOutOfRange)),
        ("control character", chinese_syntax(SyntaxErrorKind::ControlCharacter)),
        ("escape", chinese_syntax(SyntaxErrorKind::InvalidEscape)),
        ("longer than", "文档过长"),
    ];
    let (reason, at) = message.split_once(" at line ").unwrap_or((message, ""));
    let (field, reason) = reason.split_once(": ").filter(|(field, _)| !field.contains(' ')).unwrap_or(("", reason));
    let cause = Cause::ALL.into_iter().find(|cause| cause.to_string() == reason);
    let by_keyword = || keywords.iter().find(|(english, _)| reason.contains(english)).map(|(_, chinese)| *chinese);
    let reason = cause.map(super::chinese_cause).or_else(by_keyword).unwrap_or(reason);
    let reason = if field.is_empty() { reason.to_owned() } else { format!("{field}：{reason}") };
    position(at, " column ").map(|at| format!("{at}，{reason}")).unwrap_or(reason)
}

fn position(text: &str, separator: &str) -> Option<String> {
    let (line, column) = text.split_once(separator)?;
    Some(chinese_position(Position { line: line.parse().ok()?, column: column.parse().ok()? }))
}
