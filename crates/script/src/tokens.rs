//! Splits any text into tokens, for colours and for hints about code that Rhai can't parse.
#![expect(missing_docs, reason = "an item has a comment only if its name doesn't say enough")]

const KEYWORDS: [&str; 17] = [
    "fn", "let", "const", "if", "else", "for", "in", "while", "loop", "switch", "break", "continue", "return", "throw",
    "true", "false", "this",
];

/// The kind of a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Space,
    Comment,
    Text,
    Number,
    Keyword,
    Name,
    /// Any other single character.
    Symbol,
}

/// A piece of a program.
#[derive(Clone, Copy, Debug)]
pub struct Token<'a> {
    pub kind: Kind,
    pub text: &'a str,
    /// The line on which it starts, counted from 1.
    pub line: u16,
}

/// Returns the tokens, which together are the whole text.
pub fn tokens(mut rest: &str) -> impl Iterator<Item = Token<'_>> {
    let mut line = 1_u16;
    std::iter::from_fn(move || {
        let word = || rest.find(|it: char| !it.is_ascii_alphanumeric() && it != '_');
        let (kind, end) = match rest.chars().next()? {
            _ if rest.starts_with("//") => (Kind::Comment, rest.find('\n')),
            _ if rest.starts_with("/*") => (Kind::Comment, end_of_comment(rest)),
            quote @ ('"' | '\'' | '`') => (Kind::Text, end_of_text(rest, quote)),
            '0'..='9' => (Kind::Number, word()),
            'a'..='z' | 'A'..='Z' | '_' => (Kind::Name, word()),
            first if first.is_ascii_whitespace() => (Kind::Space, rest.find(|it: char| !it.is_ascii_whitespace())),
            first => (Kind::Symbol, Some(first.len_utf8())),
        };
        let (text, after) = rest.split_at(end.unwrap_or(rest.len()));
        let token = Token { kind: if KEYWORDS.contains(&text) { Kind::Keyword } else { kind }, text, line };
        (rest, line) = (after, line.saturating_add(text.matches('\n').count() as u16));
        Some(token)
    })
}

/// Returns the tokens without spaces and comments.
pub fn code(source: &str) -> impl Iterator<Item = Token<'_>> {
    tokens(source).filter(|token| !matches!(token.kind, Kind::Space | Kind::Comment))
}

fn end_of_text(text: &str, quote: char) -> Option<usize> {
    let mut is_escaped = false;
    let ends = |it: char| {
        let was_escaped = std::mem::replace(&mut is_escaped, it == '\\' && quote != '`');
        is_escaped &= !was_escaped;
        !was_escaped && (it == quote || it == '\n' && quote != '`')
    };
    Some(text[1..].find(ends)? + 2)
}

/// Rhai's block comments nest.
fn end_of_comment(text: &str) -> Option<usize> {
    let (mut end, mut depth) = (2, 1);
    while depth > 0 {
        (end, depth) = match text.as_bytes().get(end..end + 2)? {
            b"/*" => (end + 2, depth + 1),
            b"*/" => (end + 2, depth - 1),
            _ => (end + 1, depth),
        };
    }
    Some(end)
}
