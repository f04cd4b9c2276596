//! Carries a change of the scenario into a typed text, keeping its comments and its wording where possible.
//!
//! The change is the difference between two generated texts. Each attempt is read back, so a wrong guess is never shown.

use ha_lab_engine::scenario::{Scenario, to_yaml};

use super::describes;

/// Returns `text`, which describes `old`, changed to describe `new`.
pub(super) fn update(text: &str, old: &Scenario, new: &Scenario) -> String {
    let (before, after) = (to_yaml(old), to_yaml(new));
    if text == before {
        return after;
    }
    let attempts = [edit_lines, replace_lines].map(|change| update_sections(text, &before, &after, change));
    let fallback =
        || replace_lines(&text.lines().collect::<Vec<_>>(), &[], &after.lines().collect::<Vec<_>>()).join("\n") + "\n";
    attempts.into_iter().chain([fallback()]).find(|attempt| describes(attempt, new)).unwrap_or(after)
}

/// Returns the typed lines of a section, given its generated lines before and after the change.
type Change = fn(&[&str], &[&str], &[&str]) -> Vec<String>;

fn update_sections(text: &str, before: &str, after: &str, change: Change) -> String {
    let [typed, before, after] = [text, before, after].map(sections);
    let mut lines: Vec<String> = Vec::new();
    // New sections go before the events, so that those stay at the end.
    let mut events_at = None;
    for section in &typed {
        let name = key(section[0]);
        events_at = events_at.or((name == "events").then_some(lines.len() - trailing_comments(&lines)));
        match (named(&before, name), named(&after, name)) {
            (old, new) if old == new => lines.extend(section.iter().map(|line| (*line).to_owned())),
            (old, new) => lines.extend(change(section, old, new)),
        }
    }
    let is_new =
        |section: &&Vec<&str>| named(&typed, key(section[0])).is_empty() && named(&before, key(section[0])) != *section;
    let at = events_at.unwrap_or(lines.len());
    lines.splice(at..at, after.iter().filter(is_new).flatten().map(|line| (*line).to_owned()));
    lines.join("\n") + "\n"
}

/// Splits a text before each top-level key.
fn sections(text: &str) -> Vec<Vec<&str>> {
    let lines: Vec<&str> = text.lines().collect();
    lines.chunk_by(|_, next| !next.starts_with(char::is_alphabetic)).map(<[&str]>::to_vec).collect()
}

fn named<'a, 'b>(sections: &'a [Vec<&'b str>], name: &str) -> &'a [&'b str] {
    sections.iter().find(|section| key(section[0]) == name).map_or(&[], Vec::as_slice)
}

/// Splits a line into its indentation, its content and its comment.
fn parts(line: &str) -> (&str, &str, &str) {
    let (indentation, rest) = line.split_at(line.len() - line.trim_start().len());
    let end = if rest.starts_with('#') { 0 } else { rest.find(" #").unwrap_or(rest.len()) };
    let content = rest[..end].trim_end();
    (indentation, content, &rest[content.len()..])
}

fn key(line: &str) -> &str {
    parts(line).1.split([':', '：']).next().unwrap_or_default()
}

/// Returns the number of blank lines and comments at the end, which belong to what follows.
fn trailing_comments(lines: &[String]) -> usize {
    lines.iter().rev().take_while(|line| parts(line).1.is_empty()).count()
}

/// Changes, removes and appends single lines.
fn edit_lines(typed: &[&str], before: &[&str], after: &[&str]) -> Vec<String> {
    let mut removed: Vec<&str> = before.to_vec();
    let mut added: Vec<&str> = Vec::new();
    for line in after {
        match removed.iter().position(|old| old == line) {
            Some(at) => _ = removed.remove(at),
            None => added.push(line),
        }
    }
    let mut lines = Vec::new();
    for line in typed {
        let (indentation, content, comment) = parts(line);
        let is_unchanged = content.is_empty() || after.iter().any(|new| new.trim() == content);
        let position = |others: &[&str]| others.iter().position(|other| !is_unchanged && key(other) == key(line));
        let was_removed = position(&removed).map(|at| removed.remove(at)).is_some();
        // Events may share their time, so a new one doesn't replace another.
        match position(&added).filter(|_| was_removed || !content.starts_with('-')) {
            Some(at) => lines.push(format!("{indentation}{}{comment}", added.remove(at).trim())),
            None if was_removed => {
                lines.extend((!comment.is_empty()).then(|| format!("{indentation}{}", comment.trim())));
            }
            None => lines.push((*line).to_owned()),
        }
    }
    let indentation = typed.iter().skip(1).map(|line| parts(line)).find(|(_, content, _)| !content.is_empty());
    let indentation = indentation.map_or("  ", |(indentation, ..)| indentation);
    let at = lines.len() - trailing_comments(&lines);
    lines.splice(
        at..at,
        added
            .iter()
            .map(|line| line.strip_prefix("  ").map_or((*line).to_owned(), |rest| format!("{indentation}{rest}"))),
    );
    lines
}

/// Takes the generated lines, with the typed comments above them.
fn replace_lines(typed: &[&str], _: &[&str], after: &[&str]) -> Vec<String> {
    let comments = typed.iter().map(|line| parts(line).2.trim()).filter(|comment| !comment.is_empty());
    comments.chain(after.iter().copied()).map(str::to_owned).collect()
}
