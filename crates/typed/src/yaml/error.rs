//! The reasons a text can't be read as YAML, in terms of what its author has to change.

use granit_parser::{ErrorKind as ScanErrorKind, ScanError};

/// Why a text can't be read as YAML, and where.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Error {
    /// The line, from 1.
    pub line: usize,
    /// The kind of mistake.
    pub kind: ErrorKind,
}

/// The kind of a YAML error. The enum is exhaustive, so that a new kind doesn't compile until it has its text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ErrorKind {
    /// The text has more than this many bytes.
    TooLarge(usize),
    /// Lists and mappings are nested too deeply.
    TooDeep,
    /// There are too many values, counting what each alias repeats.
    TooManyValues,
    /// A second document starts here.
    SeveralDocuments,
    /// A mapping has this key twice, the first time on this line.
    DuplicateKey(String, usize),
    /// A tab is used for indentation.
    Tab,
    /// The line doesn't line up with those around it.
    Indentation,
    /// A colon appears inside a value that has no quotes.
    ExtraColon,
    /// A key has no colon.
    MissingColon,
    /// A quoted text isn't closed, or something follows it.
    Quotes,
    /// Brackets or braces don't match.
    Brackets,
    /// A text in double quotes has an unknown escape sequence.
    Backslash,
    /// An alias has no anchor.
    UnknownAlias,
    /// A character has a special meaning here, or isn't allowed.
    SpecialCharacter,
}

impl Error {
    /// Classifies the parser's error about `text`.
    pub(super) fn of(error: &ScanError, text: &str) -> Self {
        let line = error.marker().line().clamp(1, text.lines().count().max(1));
        let is_indented_with_tab =
            |source: &str| source.chars().take_while(|ch| ch.is_whitespace()).any(|ch| ch == '\t');
        // The parser reports a tab after a value at the start of that value.
        let tab = text.lines().skip(line - 1).position(is_indented_with_tab);
        if let Some(below) = tab.filter(|below| *below == 0 || *error.kind() == ScanErrorKind::TabInPlainScalar) {
            return Self { line: line + below, kind: ErrorKind::Tab };
        }
        // The parser notices a missing bracket only at a later line, and as another error.
        if let Some(line) =
            unclosed_bracket(text, line).filter(|_| *error.kind() != ScanErrorKind::RecursionLimitExceeded)
        {
            return Self { line, kind: ErrorKind::Brackets };
        }
        let kind = match error.kind() {
            ScanErrorKind::RecursionLimitExceeded => ErrorKind::TooDeep,
            ScanErrorKind::TabNotAllowed
            | ScanErrorKind::TabInBlockIndentation
            | ScanErrorKind::TabAtBlockScalarStart
            | ScanErrorKind::TabInIndentation
            | ScanErrorKind::TabInPlainScalar
            | ScanErrorKind::InvalidMappingValueWhitespace
            | ScanErrorKind::InvalidBlockEntryWhitespace => ErrorKind::Tab,
            ScanErrorKind::MappingValueNotAllowed | ScanErrorKind::InvalidColonPlacement => {
                return Self::misplaced_colon(text, line);
            }
            ScanErrorKind::SimpleKeyExpected | ScanErrorKind::InvalidSimpleKey => ErrorKind::MissingColon,
            ScanErrorKind::UnclosedQuotedScalar
            | ScanErrorKind::InvalidQuotedScalarIndent
            | ScanErrorKind::DocumentIndicatorInQuotedScalar
            | ScanErrorKind::InvalidTrailingSingleQuotedScalar
            | ScanErrorKind::InvalidTrailingDoubleQuotedScalar => ErrorKind::Quotes,
            ScanErrorKind::UnexpectedEofFlowSequence
            | ScanErrorKind::UnexpectedEofFlowMapping
            | ScanErrorKind::UnexpectedEofImplicitFlowMapping
            | ScanErrorKind::ExpectedFlowMappingSeparator
            | ScanErrorKind::ExpectedFlowSequenceSeparator
            | ScanErrorKind::MisplacedFlowCollectionEnd
            | ScanErrorKind::MismatchedFlowCollectionEnd { .. }
            | ScanErrorKind::UnclosedFlowCollection { .. }
            | ScanErrorKind::BlockEntryInFlowCollection => ErrorKind::Brackets,
            ScanErrorKind::UnknownQuotedScalarEscape
            | ScanErrorKind::InvalidQuotedScalarHexEscape
            | ScanErrorKind::InvalidUnicodeEscape => ErrorKind::Backslash,
            ScanErrorKind::UnknownAnchor => ErrorKind::UnknownAlias,
            ScanErrorKind::InvalidIndentation
            | ScanErrorKind::ExpectedBlockMappingKey
            | ScanErrorKind::ExpectedBlockSequenceEntry
            | ScanErrorKind::BlockSequenceEntryNotAllowed
            | ScanErrorKind::ExpectedDocumentStart
            | ScanErrorKind::InvalidBlockScalarIndent => ErrorKind::Indentation,
            _ => ErrorKind::SpecialCharacter,
        };
        Self { line, kind }
    }

    /// The parser reports the same error for a second colon on a line, and for a key that continues the value of the line above.
    fn misplaced_colon(text: &str, line: usize) -> Self {
        let lines: Vec<&str> = text.lines().take(line).collect();
        let colons = |source: &str| source.matches(": ").count() + usize::from(source.trim_end().ends_with(':'));
        if lines.last().is_none_or(|source| colons(source) > 1) {
            return Self { line, kind: ErrorKind::ExtraColon };
        }
        match lines[..line - 1].iter().rposition(|source| !source.trim().is_empty()) {
            Some(above) if colons(lines[above]) == 0 => Self { line: above + 1, kind: ErrorKind::MissingColon },
            _ => Self { line, kind: ErrorKind::Indentation },
        }
    }
}

/// Returns the last line up to `line` that opens a bracket, if the text has one that is never closed.
fn unclosed_bracket(text: &str, line: usize) -> Option<usize> {
    let is_open = |source: &str| source.matches(['[', '{']).count() > source.matches([']', '}']).count();
    let open_lines = text.lines().zip(1..=line).filter(|(source, _)| is_open(source));
    open_lines.last().map(|(_, line)| line).filter(|_| is_open(text))
}
