//! Changes lines of the user's files. Everything else in a file stays as it is.

use std::ops::Range;

use crate::report::Place;
use crate::{File, paths, template};

/// A line, and what to do with it.
pub(crate) type LineEdit = (Place, Operation);

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Operation {
    /// Replaces the word that comes `skip` words after the key.
    Value { key: String, skip: usize, value: String },
    /// Replaces the first text by the second.
    Replace(String, String),
    /// Adds words at the end, before any comment.
    Append(String),
    /// Adds the second text before the statement that starts with the first.
    Before(String, String),
    /// Adds the second text after the statement that starts with the first, which may be in an `echo` command.
    After(String, String),
    /// Adds the second flag beside the first.
    Flag(String, String),
    /// Adds a variable in the style of the one named `beside`.
    Variable { beside: String, name: String, value: String },
    /// Moves the comment at the end to a line of its own.
    MoveComment,
    /// Moves the block that starts here before the line with this number.
    MoveBlock(usize),
    /// Deletes the line, which must start with this word.
    Delete(String),
}

/// A line without its line break, and the lines that are added around it.
#[derive(Default)]
struct Line {
    before: Vec<String>,
    text: Option<String>,
    after: Vec<String>,
}

/// Returns the changed files, or `None` if a line is written in a way that its edit doesn't know.
pub(crate) fn apply(files: &[File], edits: &[LineEdit]) -> Option<Vec<File>> {
    if edits.iter().any(|(place, _)| place.is_secret) {
        return None;
    }
    let change = |file: &File| {
        // A copy of a file, as on a second load balancer, gets the same changes.
        let copies: Vec<&str> = files
            .iter()
            .filter(|other| {
                other.text == file.text
                    && paths::extension(&other.name).split(' ').next() == paths::extension(&file.name).split(' ').next()
            })
            .map(|other| other.name.as_str())
            .collect();
        let mut own: Vec<(usize, &Operation)> = Vec::new();
        for (place, operation) in edits.iter().filter(|(place, _)| copies.contains(&place.file.as_str())) {
            if !own.contains(&(place.line, operation)) {
                own.push((place.line, operation));
            }
        }
        Some(if own.is_empty() { file.clone() } else { File { text: edit_text(&file.text, &own)?, ..file.clone() } })
    };
    files.iter().map(change).collect::<Option<Vec<_>>>().filter(|changed| changed != files)
}

fn edit_text(text: &str, edits: &[(usize, &Operation)]) -> Option<String> {
    let mut lines: Vec<Line> =
        text.lines().map(|text| Line { text: Some(text.to_owned()), ..Line::default() }).collect();
    for (number, operation) in edits {
        let index = number.checked_sub(1)?;
        if let Operation::MoveBlock(target) = operation {
            let block = take_block(lines.get_mut(index..)?)?;
            lines.get_mut(target.checked_sub(1)?)?.before.extend(block);
        } else {
            lines.get_mut(index)?.edit(operation)?;
        }
    }
    let line_break = if text.contains("\r\n") { "\r\n" } else { "\n" };
    let lines: Vec<String> =
        lines.into_iter().flat_map(|line| line.before.into_iter().chain(line.text).chain(line.after)).collect();
    Some(lines.join(line_break) + if text.ends_with('\n') { line_break } else { "" })
}

fn take_block(lines: &mut [Line]) -> Option<Vec<String>> {
    let (mut block, mut opened, mut closed) = (Vec::new(), 0, 0);
    for line in lines {
        let text = line.text.take()?;
        opened += text.matches('{').count();
        closed += text.matches('}').count();
        block.push(text);
        if opened > 0 && closed >= opened {
            return Some(block);
        }
    }
    None
}

impl Line {
    fn edit(&mut self, operation: &Operation) -> Option<()> {
        let text = self.text.as_mut()?;
        let indent = text[..text.len() - text.trim_start().len()].to_owned();
        let code_len = text.split('#').next()?.trim_end().len();
        match operation {
            Operation::Value { key, skip, value } => text.replace_range(value_range(text, key, *skip)?, value),
            Operation::Replace(old, new) => *text = text.replacen(old, new, 1),
            Operation::Append(words) => text.insert_str(code_len, &format!(" {words}")),
            Operation::Before(keyword, new) => match find_key(text, keyword)?.start {
                start if start == indent.len() => self.before.extend(new.lines().map(|line| format!("{indent}{line}"))),
                start if new.ends_with(';') => text.insert_str(start, &format!("{new} ")),
                _ => return None,
            },
            Operation::After(keyword, new) => self.after.push(statement_like(text, keyword, new)?),
            Operation::Flag(beside, new) => {
                let start = text[..find_key(text, beside)?.start].trim_end_matches('-').len();
                let (prefix, quote) = (&text[..start], final_quote(&text[..start]));
                match prefix[..start - quote.len()].trim() {
                    "-" => self.before.push(format!("{prefix}{new}{quote}")),
                    lead if quote.is_empty() || lead.ends_with(['=', ':']) => {
                        text.insert_str(start, &format!("{new} "));
                    }
                    _ => text.insert_str(start, &format!("{new}{quote}, {quote}")),
                }
            }
            // In Kubernetes, the name and the value have a line each.
            Operation::Variable { beside, name, value } if beside == "value" => {
                self.after
                    .extend([format!("{}- name: {name}", indent.get(2..)?), format!("{indent}value: \"{value}\"")]);
            }
            Operation::Variable { beside, name, value } => {
                let key = find_key(text, beside)?;
                let prefix = Some(&text[..key.start]).filter(|prefix| !prefix.contains(['{', '[']))?;
                self.before.push(if text[key.end..].starts_with(':') {
                    format!("{prefix}{name}: \"{value}\"")
                } else {
                    format!("{prefix}{name}={value}{}", final_quote(prefix))
                });
            }
            Operation::MoveComment => self.before.push(indent + text.split_off(code_len).trim()),
            Operation::Delete(word) if text.trim_start().starts_with(word) => self.text = None,
            Operation::Delete(_) | Operation::MoveBlock(_) => return None,
        }
        Some(())
    }
}

/// Returns a line that has a new statement where this line has the one that starts with the keyword.
fn statement_like(line: &str, keyword: &str, new: &str) -> Option<String> {
    let (prefix, rest) = line.split_at(find_key(line, keyword)?.start);
    if prefix.trim().is_empty() {
        return Some(format!("{prefix}{new}"));
    }
    let quote =
        Some(final_quote(prefix)).filter(|quote| !quote.is_empty() && prefix.trim_start().starts_with("echo "))?;
    let (_, target) = rest.rsplit_once('>').filter(|_| !rest.contains("echo "))?;
    (target.split_whitespace().filter(|word| !matches!(*word, "&&" | "\\" | ";")).count() == 1)
        .then(|| format!("{prefix}{new}{quote} >>{target}"))
}

fn final_quote(text: &str) -> &'static str {
    ["\"", "'"].into_iter().find(|quote| text.ends_with(quote)).unwrap_or_default()
}

/// Finds a key as a whole word. Case doesn't matter, nor whether it has dashes or underscores.
fn find_key(line: &str, key: &str) -> Option<Range<usize>> {
    let [line, key] = [line, key].map(|text| text.to_ascii_lowercase().replace('_', "-"));
    let is_word = |range: &Range<usize>| {
        !line[..range.start].ends_with(char::is_alphanumeric)
            && !line[range.end..].starts_with(|ch: char| ch.is_alphanumeric() || ch == '-')
    };
    let find = |key: &str| line.match_indices(key).map(|(at, _)| at..at + key.len()).find(is_word);
    find(&key).or_else(|| find(&key.replace("replica", "slave")))
}

fn value_range(line: &str, key: &str, skip: usize) -> Option<Range<usize>> {
    let mut word = find_key(line, key)?;
    for _ in 0..=skip {
        let start = line.len() - line[word.end..].trim_start_matches([' ', '\t', ':', '=', '"', '\'', ',']).len();
        word = start
            ..start
                + template::len_until(&line[start..], |rest| {
                    rest.starts_with(|ch: char| ch.is_whitespace() || "\"';,}]#\\".contains(ch))
                });
    }
    // Any other word may be a placeholder for a value that is filled in later.
    let is_understood = |text: &str| {
        text.starts_with(|ch: char| ch.is_ascii_digit() || "-+.".contains(ch))
            || ["true", "false", "on", "off", "yes", "no"].contains(&text.to_lowercase().as_str())
            || template::has_variable(text)
    };
    Some(word).filter(|word| is_understood(&line[word.clone()]))
}
