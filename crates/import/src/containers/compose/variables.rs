//! Compose's interpolation, and its environment files.

use std::cell::Cell;

use crate::containers::Variable;
use crate::limits::{MAX_DEPTH, MAX_EXPANDED_BYTES};
use crate::source::Source;
use crate::template::Variables;

/// The variables that a project interpolates. The user's shell isn't known, so they come from files alone.
#[derive(Clone, Default)]
pub(crate) struct Environment {
    values: Variables,
    /// The number of bytes that have been substituted. Values that refer to each other can grow exponentially.
    substituted: Cell<usize>,
}

impl Environment {
    pub fn get(&self, name: &str) -> Option<&str> {
        self.values.get(name).map(String::as_str)
    }

    /// Whether values were left out, because they are past the limit.
    pub(crate) fn is_exhausted(&self) -> bool {
        self.substituted.get() > MAX_EXPANDED_BYTES
    }

    /// Returns this environment with the variables of some files. Its own take precedence, and then the last file's.
    pub fn with(&self, files: &[&Source]) -> Self {
        let mut defined = Variables::new();
        for file in files {
            self.read(file, &mut defined);
        }
        defined.extend(self.values.clone());
        Self { values: defined, substituted: self.substituted.clone() }
    }

    /// Returns this environment with more variables. Its own take precedence.
    pub fn or(&self, variables: &[Variable]) -> Self {
        let mut values = Variables::new();
        values.extend(variables.iter().map(|each| (each.name.clone(), each.value.clone())).chain(self.values.clone()));
        Self { values, substituted: self.substituted.clone() }
    }

    /// Returns the variables of an environment file. They can refer to those in `defined`, and are added there.
    pub fn read(&self, file: &Source, defined: &mut Variables) -> Vec<Variable> {
        let (mut variables, mut lines) = (Vec::new(), file.lines());
        while let Some((line, text)) = lines.next() {
            let text = text.trim().trim_start_matches("export ").trim_start();
            if text.is_empty() || text.starts_with('#') {
                continue;
            }
            let (name, value) = match text.split_once(['=', ':']) {
                Some((name, rest)) => {
                    let (value, is_literal) = unquote(rest.trim_start(), lines.by_ref().map(|(_, text)| text));
                    (name.trim_end(), if is_literal { value } else { self.expand(&value, defined, 0) })
                }
                None if self.values.contains_key(text) => (text, self.expand(&format!("${{{text}}}"), defined, 0)),
                None => continue,
            };
            variables.push(Variable::new(name, &value, file.place(line)));
            defined.insert(name.to_owned(), value);
        }
        variables
    }

    /// Interpolates a text. A variable without a value or a default stays as `${NAME}`, so that the report can name it.
    pub(crate) fn interpolate(&self, text: &str) -> String {
        self.expand(text, &Variables::new(), 0)
    }

    fn expand(&self, text: &str, defined: &Variables, depth: usize) -> String {
        let (mut result, mut rest) = (String::new(), text);
        while let Some((before, after)) = rest.split_once('$') {
            result.push_str(before);
            let (expression, len) = match after.strip_prefix('{').map(|inner| (inner, closing_brace(inner))) {
                Some((inner, Some(end))) => (&inner[..end], end + 2),
                Some((_, None)) => return result + "$" + after,
                None => (&after[..name_len(after)], name_len(after)),
            };
            if name_len(expression) == 0 {
                result.push('$');
                rest = after.strip_prefix('$').unwrap_or(after);
            } else {
                result += &self.substitute(expression, defined, depth);
                rest = &after[len..];
            }
        }
        result + rest
    }

    /// Returns the value of `NAME`, which may be followed by an operator such as `:-` and its argument.
    fn substitute(&self, expression: &str, defined: &Variables, depth: usize) -> String {
        let (name, rest) = expression.split_at(name_len(expression));
        let value = self.values.get(name).or_else(|| defined.get(name));
        let value = value.filter(|value| !(rest.starts_with(':') && value.is_empty()));
        match (rest.trim_start_matches(':').split_at_checked(1), value) {
            _ if depth > MAX_DEPTH || self.is_exhausted() => format!("${{{name}}}"),
            (Some(("-", argument)), None) | (Some(("+", argument)), Some(_)) => {
                self.expand(argument, defined, depth + 1)
            }
            (Some(("+", _)), None) => String::new(),
            (_, Some(value)) => {
                self.substituted.set(self.substituted.get() + value.len());
                value.clone()
            }
            (_, None) => format!("${{{name}}}"),
        }
    }
}

fn name_len(text: &str) -> usize {
    if text.starts_with(|ch: char| ch.is_ascii_digit()) {
        return 0;
    }
    text.bytes().take_while(|byte| byte.is_ascii_alphanumeric() || *byte == b'_').count()
}

/// Returns the position of the brace that ends an expression, which may have others in it.
fn closing_brace(text: &str) -> Option<usize> {
    let mut open = 1_usize;
    text.bytes().position(|byte| {
        open = open + usize::from(byte == b'{') - usize::from(byte == b'}');
        open == 0
    })
}

/// Returns a value without its quotes or its comment, and whether it is literal. A quoted value may continue on more lines.
fn unquote<'a>(first: &'a str, more: impl Iterator<Item = &'a str>) -> (String, bool) {
    let Some(quote) = first.chars().next().filter(|ch| "\"'".contains(*ch)) else {
        return (first.split(" #").next().unwrap_or_default().trim_end().to_owned(), false);
    };
    let mut chars = first[1..].chars().chain(more.flat_map(|line| std::iter::once('\n').chain(line.chars())));
    let mut value = String::new();
    while let Some(ch) = chars.next().filter(|ch| *ch != quote) {
        match (ch, if ch == '\\' { chars.next() } else { None }) {
            (_, None) => value.push(ch),
            (_, Some(escaped)) if escaped == quote => value.push(quote),
            (_, Some(escaped)) if quote == '\'' => value.extend([ch, escaped]),
            (_, Some('n')) => value.push('\n'),
            (_, Some('t')) => value.push('\t'),
            (_, Some('\\')) => value.push('\\'),
            (_, Some('$')) => value.push_str("$$"),
            (_, Some(escaped)) => value.extend([ch, escaped]),
        }
    }
    (value, quote == '\'')
}
