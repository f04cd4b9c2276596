//! What the databases' formats have in common: words, keys and template blocks.

use super::{DatabaseNote, note};
use crate::part::Part;
use crate::source::Source;
use crate::template;

/// Splits a line at spaces, up to a `#` comment. Quotes are dropped, and a template expression stays in one word.
pub(crate) fn words(line: &str) -> Vec<String> {
    let (mut words, mut word, mut rest) = (Vec::new(), String::new(), line);
    while let Some(ch) = rest.chars().next() {
        let expression = template::expression_len(rest);
        let (piece, after) = rest.split_at(expression.unwrap_or(ch.len_utf8()));
        match ch {
            '#' if word.is_empty() => break,
            '"' | '\'' => {}
            _ if ch.is_whitespace() => words.extend((!word.is_empty()).then(|| std::mem::take(&mut word))),
            _ => word.push_str(piece),
        }
        rest = after;
    }
    words.extend((!word.is_empty()).then_some(word));
    words
}

pub(crate) fn indent(line: &str) -> usize {
    line.len() - line.trim_start().len()
}

/// Returns the key that a line of YAML starts with.
pub(crate) fn key(line: &str) -> Option<&str> {
    let (key, rest) = line.trim_start().split_once(':')?;
    (rest.is_empty() || rest.starts_with([' ', '\t'])).then_some(key.trim_end())
}

/// Whether a file is a scenario or a lesson. These use the products' names for their settings too.
pub(crate) fn is_lab_file(source: &Source) -> bool {
    const KEYS: [&str; 9] = ["database", "product", "preset", "system", "events", "scenario", "steps", "title", "pool"];
    let is_json = crate::resource::is_json(&source.text) && !crate::containers::is_json_project(&source.text);
    // A tutorial's front matter has a title too.
    let is_markdown = source.text.lines().any(|line| line.starts_with("```"));
    is_json
        || !is_markdown
            && source.text.lines().any(|line| indent(line) == 0 && key(line).is_some_and(|key| KEYS.contains(&key)))
}

/// Returns how many of the keywords occur.
pub(super) fn distinct<T: AsRef<str>>(keywords: &[&str], found: impl Iterator<Item = T>) -> usize {
    let positions = found.filter_map(|word| keywords.iter().position(|keyword| *keyword == word.as_ref()));
    positions.collect::<std::collections::BTreeSet<_>>().len()
}

/// The lines of a file that are inside a template's condition or loop.
pub(super) struct Blocks(Vec<bool>);

impl Blocks {
    pub fn of(source: &Source) -> Self {
        let mut depth = 0_usize;
        let inside = source.text.lines().map(|line| {
            // Jinja's statements may be anywhere in a line. Those of Go and ERB count only on a line of their own.
            let is_other = template::is_control_line(line) && !line.contains("{%") && !line.contains("{#");
            for statement in line.split("{%").skip(1).chain(is_other.then_some(line)) {
                let mut words =
                    statement.split(|ch: char| !ch.is_alphanumeric() && ch != '_').filter(|word| !word.is_empty());
                match words.next().unwrap_or_default() {
                    "if" | "unless" | "for" | "range" | "with" => depth += 1,
                    "end" | "endif" | "endfor" | "endwith" => depth = depth.saturating_sub(1),
                    _ => depth += usize::from(is_other && words.any(|word| word == "do")),
                }
            }
            depth > 0
        });
        Self(inside.collect())
    }

    pub fn contains(&self, line: usize) -> bool {
        self.0.get(line.wrapping_sub(1)) == Some(&true)
    }
}

/// Notes each setting that a template may leave out.
pub(super) fn note_conditions(part: &mut Part, files: &[&Source]) {
    for source in files {
        let blocks = Blocks::of(source);
        for given in part.given.clone() {
            if source.line_at(&given.place).is_some_and(|line| blocks.contains(line)) && given.value.text().is_some() {
                note(part, DatabaseNote::Conditional(given.name, given.place));
            }
        }
    }
}
