//! Variables and template expressions, which stand in for values in many configuration files.
//!
//! These forms are recognized: `{{ x }}` (Jinja, Go, Helm), `<%= x %>` (ERB, EJS), `${x}`, `$(x)`, `$x`, `%x%`, `%(x)s`, `@x@`,
//! `__x__` and `<x>`.

use std::collections::BTreeMap;
use std::ops::Range;

use crate::source::Source;

/// Values by the names of their variables.
pub(crate) type Variables = BTreeMap<String, String>;

/// The maximum length of a value with its variables filled in.
const MAX_VALUE_BYTES: usize = 4096;

/// The delimiters of expressions that may contain anything, such as spaces and braces.
const EXPRESSIONS: [(&str, &str); 5] = [("{{", "}}"), ("<%", "%>"), ("${", "}"), ("$(", ")"), ("%(", ")s")];
/// The delimiters of placeholders that contain only a name.
const PLACEHOLDERS: [(&str, &str); 5] = [("$", ""), ("%", "%"), ("@", "@"), ("__", "__"), ("<", ">")];
/// The length at which a variable's name is cut.
const MAX_NAME_CHARS: usize = 60;

/// The value of a setting in a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Value {
    Literal(String),
    /// A variable with a default, as in `${TTL:-30}` or `{{ ttl | default(30) }}`.
    Default {
        variable: String,
        text: String,
    },
    /// A variable with this name, whose value is unknown.
    Missing(String),
}

impl Value {
    /// Returns the text that counts, or `None` if the value is missing.
    pub fn text(&self) -> Option<&str> {
        match self {
            Self::Literal(text) | Self::Default { text, .. } => Some(text),
            Self::Missing(_) => None,
        }
    }
}

/// Returns the length of the expression that the text starts with, such as `{{ a | b }}`. A tokenizer keeps it in one word.
pub(crate) fn expression_len(text: &str) -> Option<usize> {
    let (open, close) = EXPRESSIONS.iter().find(|(open, _)| text.starts_with(open))?;
    let inner = &text[open.len()..];
    let end = inner[..inner.floor_char_boundary(MAX_EXPRESSION_BYTES)].find(close)?;
    (!inner[..end].contains('\n')).then_some(open.len() + end + close.len())
}

/// The length at which the search for the end of an expression gives up, so that reading takes linear time.
const MAX_EXPRESSION_BYTES: usize = 400;

/// Whether a line only controls a template, as `{% for host in hosts %}`, `{{- end }}` and `<% end %>` do.
pub(crate) fn is_control_line(line: &str) -> bool {
    let line = line.trim();
    let go_keyword = line.strip_prefix("{{").map(|rest| rest.trim_start_matches(['-', ' '])).and_then(first_name);
    line.starts_with("{%") && line.ends_with("%}")
        || line.starts_with("{#") && line.ends_with("#}")
        || line.starts_with("<%") && !line.starts_with("<%=") && line.ends_with("%>")
        || line.ends_with("}}") && matches!(go_keyword, Some("if" | "else" | "end" | "range" | "with" | "define"))
}

/// Whether a line starts a template's loop. The lines inside it stand for an unknown number of lines.
pub(crate) fn is_loop_start(line: &str) -> bool {
    let mut words = line.split(|ch: char| !ch.is_alphanumeric() && ch != '_');
    is_control_line(line) && words.any(|word| matches!(word, "for" | "range" | "each" | "each_with_index" | "forEach"))
}

/// Replaces `$X`, `${X}`, `${X:-default}` and `$(X)` with the first value that the scopes have for `X`.
pub(crate) fn fill(text: &str, scopes: &[&Variables]) -> String {
    let mut pieces = text.split('$');
    let mut filled = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let inner = piece.strip_prefix(['{', '(']);
        let start = inner.unwrap_or(piece);
        let (name, rest) =
            start.split_at(start.find(|ch: char| !ch.is_ascii_alphanumeric() && ch != '_').unwrap_or(start.len()));
        let is_plain = rest.starts_with(['}', ')', '-']) || rest.starts_with(":-");
        let rest = if inner.is_some() {
            rest.split_once(['}', ')']).filter(|_| is_plain).map(|(_, rest)| rest)
        } else {
            Some(rest)
        };
        match scopes.iter().find_map(|scope| scope.get(name)).filter(|value| !value.is_empty()).zip(rest) {
            Some((value, rest)) => filled.extend([value, rest]),
            None => filled.extend(["$", piece]),
        }
        if filled.len() > MAX_VALUE_BYTES {
            return text.to_owned();
        }
    }
    filled
}

/// Returns the length of the text before the first position outside an expression at which `is_end` holds for the rest.
pub(crate) fn len_until(text: &str, is_end: impl Fn(&str) -> bool) -> usize {
    let mut len = 0;
    while let Some(ch) = text[len..].chars().next().filter(|_| !is_end(&text[len..])) {
        len += expression_len(&text[len..]).unwrap_or(ch.len_utf8());
    }
    len
}

/// Blanks the lines in `else` branches, because every condition counts as true.
pub(crate) fn first_branches(source: &Source) -> Source {
    // The depth of the open blocks, and that of the outermost one whose `else` has begun.
    let (mut depth, mut skipped) = (0_usize, None);
    source.map(|line| {
        let is_control = is_control_line(line);
        let is_other = is_control && !line.contains("{%") && !line.contains("{#");
        let was_skipped = skipped.is_some();
        for statement in line.split("{%").skip(1).chain(is_other.then_some(line)) {
            match first_name(statement).unwrap_or_default() {
                "else" | "elif" | "elsif" => skipped = skipped.or(Some(depth)),
                "end" | "endif" | "endfor" | "endwith" => {
                    skipped.take_if(|skipped| *skipped == depth);
                    depth = depth.saturating_sub(1);
                }
                "if" | "unless" | "for" | "range" | "with" | "define" => depth += 1,
                _ => depth += usize::from(is_other && is_loop_start(line)),
            }
        }
        if was_skipped && !is_control && !line.contains("{%") { String::new() } else { line.to_owned() }
    })
}

/// Whether a text contains a variable.
pub(crate) fn has_variable(text: &str) -> bool {
    find(text).is_some()
}

/// Reads a value that may contain variables. Each is replaced by its default; if one has none, the value is missing.
pub(crate) fn evaluate(text: &str) -> Value {
    let (mut rest, mut filled, mut first) = (text.trim(), String::new(), None);
    while let Some(range) = find(rest) {
        let expression = &rest[range.clone()];
        let variable = variable_name(expression);
        let Some(default) = default_of(expression) else { return Value::Missing(variable) };
        filled.extend([&rest[..range.start], default]);
        first.get_or_insert(variable);
        rest = &rest[range.end..];
    }
    filled.push_str(rest);
    match first {
        Some(variable) => Value::Default { variable, text: filled },
        None => Value::Literal(filled),
    }
}

/// Returns the position of the first variable.
fn find(text: &str) -> Option<Range<usize>> {
    text.char_indices().find_map(|(at, _)| {
        let len = expression_len(&text[at..]).or_else(|| placeholder_len(&text[at..]))?;
        Some(at..at + len)
    })
}

fn placeholder_len(text: &str) -> Option<usize> {
    let (open, close) = PLACEHOLDERS.iter().find(|(open, _)| text.starts_with(open))?;
    let inner = &text[open.len()..];
    let is_name = |ch: &char| ch.is_ascii_alphanumeric() || *ch == '_' || *ch == '-' && *open == "<";
    let name = &inner[..inner.chars().take(MAX_NAME_CHARS).take_while(is_name).count()];
    let name = if *close == "__" { name.strip_suffix(close)? } else { name };
    let is_valid = name.starts_with(|ch: char| ch.is_ascii_alphabetic()) && inner[name.len()..].starts_with(close);
    is_valid.then(|| open.len() + name.len() + close.len())
}

/// Returns the first name in a text, such as `.Values.ttl`.
fn first_name(text: &str) -> Option<&str> {
    text.split(|ch: char| !ch.is_alphanumeric() && !"_.".contains(ch)).find(|word| word.contains(char::is_alphabetic))
}

fn variable_name(expression: &str) -> String {
    let mut words = expression.split(|ch: char| !ch.is_alphanumeric() && !"_.".contains(ch));
    let name = words.find(|word| word.contains(char::is_alphabetic) && !matches!(*word, "default" | "getenv" | "env"));
    name.unwrap_or("?").trim_matches(['.', '_']).chars().take(MAX_NAME_CHARS).collect()
}

/// Returns the default that an expression states, if it is a plain value and nothing is computed from it.
fn default_of(expression: &str) -> Option<&str> {
    let default = if let Some(inner) = expression.strip_prefix("${") {
        let inner = inner.strip_suffix('}')?;
        let rest = inner.trim_start_matches(|ch: char| ch.is_alphanumeric() || ch == '_');
        rest.strip_prefix(':').unwrap_or(rest).strip_prefix(['-', '='])?
    } else {
        let inner = expression.strip_prefix("{{")?.strip_suffix("}}")?.trim_matches(['-', ' ']);
        let mut filters = inner.split('|').map(str::trim);
        let (variable, filter) = (filters.next()?, filters.next()?);
        let is_conversion = |filter: &str| matches!(filter, "int" | "string" | "bool" | "lower" | "quote");
        if variable.contains(' ') || !filters.all(is_conversion) {
            return None;
        }
        let argument = filter.strip_prefix("default").or_else(|| filter.strip_prefix('d'))?.trim();
        let argument = argument.strip_prefix('(').map_or(Some(argument), |call| call.strip_suffix(')'))?;
        let argument = argument.split(',').next()?.trim();
        // Without quotes, a word is another variable.
        let is_literal = argument.starts_with(|ch: char| ch.is_ascii_digit() || "-'\"".contains(ch))
            || ["true", "false"].iter().any(|flag| argument.eq_ignore_ascii_case(flag));
        is_literal.then_some(argument)?
    };
    let default = default.trim_matches(['\'', '"']);
    (!default.is_empty() && !has_variable(default) && !default.contains('$')).then_some(default)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_variable_without_a_plain_default_is_missing() {
        for (text, name) in [
            ("{{ patroni_ttl }}", "patroni_ttl"),
            ("{{ .Values.ttl }}s", "Values.ttl"),
            ("{{ ttl | default(other) }}", "ttl"),
            ("{{ ttl | default(30) * 2 }}", "ttl"),
            ("{{ ttl * 2 | default(30) }}", "ttl"),
            ("<%= @ttl %>", "ttl"),
            ("${TTL}", "TTL"),
            ("${TTL:-${OTHER}}", "TTL"),
            ("$TTL", "TTL"),
            ("%TTL%", "TTL"),
            ("%(ttl)s", "ttl"),
            ("@TTL@", "TTL"),
            ("__LOCK_TTL__", "LOCK_TTL"),
            ("<ttl>", "ttl"),
        ] {
            assert_eq!(evaluate(text), Value::Missing(name.into()), "{text}");
        }
    }

    #[test]
    fn a_default_in_the_file_is_taken() {
        for text in [
            "${ttl:-30}s",
            "${ttl-30s}",
            "{{ ttl | default(30) | int }}s",
            "{{ttl|d('30s', true)}}",
            "{{ .ttl | default 30 }}s",
        ] {
            assert_eq!(evaluate(text), Value::Default { variable: "ttl".into(), text: "30s".into() }, "{text}");
        }
    }

    #[test]
    fn ordinary_values_are_literal() {
        for text in ["30", "5%", "-20", "error timeout", "a__b", "$5"] {
            assert_eq!(evaluate(text), Value::Literal(text.into()));
        }
    }

    #[test]
    fn control_lines_and_loops_are_recognized() {
        for line in ["{% for h in hosts %}", "  {{- range .Nodes }}", "<% @nodes.each do |n| -%>"] {
            assert!(is_loop_start(line), "{line}");
        }
        for line in ["{% endfor %}", "{{ end }}", "<% end %>", "{# a comment #}"] {
            assert!(is_control_line(line) && !is_loop_start(line), "{line}");
        }
        assert!(!is_control_line("{{ ending }}") && !is_control_line("<%= x %>"));
    }
}
