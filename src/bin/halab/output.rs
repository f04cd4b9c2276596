//! Writes JSON, the aligned rows of reports, and reports in a scenario's words.

use std::io::{self, Write};

use ha_lab_engine::scenario::Scenario;
use ha_lab_text::Names;
use serde::Serialize;
use unicode_width::UnicodeWidthStr;

use crate::language::lang;

/// Writes indented JSON and a final newline.
pub fn write_json(out: &mut impl Write, value: &impl Serialize) -> io::Result<()> {
    serde_json::to_writer_pretty(&mut *out, value)?;
    writeln!(out)
}

/// Writes a report in the words of the scenario's product and author.
pub fn write_reworded(
    out: &mut impl Write,
    scenario: &Scenario,
    report: impl FnOnce(&mut Vec<u8>) -> io::Result<()>,
) -> io::Result<()> {
    let mut text = Vec::new();
    report(&mut text)?;
    out.write_all(reworded(scenario, &String::from_utf8_lossy(&text)).as_bytes())
}

/// Returns a text in the words of the scenario's product and author.
pub fn reworded(scenario: &Scenario, text: &str) -> String {
    Names::in_scenario(scenario, &scenario.config(scenario.seed)).reword(lang(), text).into_owned()
}

/// Writes a row of a report: its label, and its value in the second column.
pub fn row(out: &mut impl Write, label: &str, value: &str) -> io::Result<()> {
    writeln!(out, "{} {value}", left(label, 13))
}

/// Left-aligns a text in this many terminal columns. A Han character takes two, so `{:width$}` doesn't align it.
pub fn left(text: &str, columns: usize) -> String {
    text.to_owned() + padding(text, columns).as_str()
}

/// Right-aligns a text in this many terminal columns.
pub fn right(text: &str, columns: usize) -> String {
    padding(text, columns) + text
}

/// Returns the number of terminal columns that the widest of the texts takes.
pub fn widest<T: AsRef<str>>(texts: impl IntoIterator<Item = T>) -> usize {
    texts.into_iter().map(|text| text.as_ref().width()).max().unwrap_or(0)
}

fn padding(text: &str, columns: usize) -> String {
    " ".repeat(columns.saturating_sub(text.width()))
}
