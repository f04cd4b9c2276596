//! Lays a tree out as YAML, with quotes only where they are needed.

use ha_lab_typed::yaml::{self, Content, Node};

use super::super::tier::split_names;
use crate::scenario::MAX_BYTES;
use crate::scenario::options::is_readable;

/// The longest mapping that is written on one line, in bytes. It fits the page's text view.
const MAX_INLINE: usize = 32;

/// A value to write.
#[derive(Clone)]
pub(crate) enum Item {
    /// A keyword or a number, which needs no quotes.
    Word(String),
    /// Any text.
    Text(String),
    /// A program, which keeps its lines if YAML allows that.
    Code(String),
    /// A list, on one line if it has only scalars or is short.
    List(Vec<Item>),
    /// A list with a line for each item.
    Lines(Vec<Item>),
    /// A mapping, on one line if it is short.
    Map(Vec<(String, Item)>),
    /// A mapping with a line for each key.
    Block(Vec<(String, Item)>),
}

impl Item {
    pub(super) fn into_block(self) -> Self {
        if let Self::Map(entries) = self { Self::Block(entries) } else { self }
    }

    /// Returns the value on one line. `is_nested` is true inside brackets or braces.
    fn inline(&self, is_nested: bool) -> String {
        match self {
            Self::Word(word) => word.clone(),
            Self::Text(text) if is_plain(text, is_nested) => text.clone(),
            Self::Text(text) | Self::Code(text) => quoted(text),
            Self::List(items) | Self::Lines(items) => {
                format!("[{}]", items.iter().map(|item| item.inline(true)).collect::<Vec<_>>().join(", "))
            }
            Self::Map(entries) | Self::Block(entries) => {
                let entries: Vec<String> =
                    entries.iter().map(|(key, item)| format!("{key}: {}", item.inline(true))).collect();
                format!("{{{}}}", entries.join(", "))
            }
        }
    }

    fn is_scalar(&self) -> bool {
        matches!(self, Self::Word(_) | Self::Text(_))
    }

    /// Returns the value's lines, or `None` if it fits on the line of its key.
    fn block(&self) -> Option<Vec<String>> {
        match self {
            Self::List(items) if items.iter().all(Self::is_scalar) => None,
            Self::List(_) if self.inline(false).len() <= MAX_INLINE => None,
            Self::Map(entries)
                if entries.iter().all(|(_, item)| item.is_scalar()) && self.inline(false).len() <= MAX_INLINE =>
            {
                None
            }
            Self::Word(_) | Self::Text(_) | Self::Code(_) => None,
            Self::Map(entries) | Self::Block(entries) => Some(lines(entries)),
            Self::List(items) | Self::Lines(items) => {
                let mut all = Vec::new();
                for item in items {
                    let lines = item.block().unwrap_or_else(|| vec![item.inline(false)]);
                    all.extend(
                        lines
                            .iter()
                            .enumerate()
                            .map(|(index, line)| format!("{} {line}", if index == 0 { '-' } else { ' ' })),
                    );
                }
                Some(all)
            }
        }
    }
}

pub(super) fn render(entries: &[(String, Item)]) -> String {
    lines(entries).join("\n") + "\n"
}

fn lines(entries: &[(String, Item)]) -> Vec<String> {
    let mut all = Vec::new();
    for (key, item) in entries {
        match item.block() {
            Some(block) => {
                all.push(format!("{key}:"));
                all.extend(block.iter().map(|line| format!("  {line}")));
            }
            None if let Item::Code(code) = item
                && let Some(block) = literal(key, code) =>
            {
                all.extend(block);
            }
            None => all.push(format!("{key}: {}", item.inline(false))),
        }
    }
    all
}

/// Returns the lines of a literal block, if it is read back unchanged.
fn literal(key: &str, text: &str) -> Option<Vec<String>> {
    let header = format!("{key}: |{}", if text.ends_with('\n') { "" } else { "-" });
    let lines: Vec<String> = [header].into_iter().chain(text.lines().map(|line| format!("  {line}"))).collect();
    let root = yaml::parse(&(lines.join("\n") + "\n"), MAX_BYTES).ok()?;
    (root.get(key)?.text() == Some(text) && text.lines().all(|line| is_readable(&format!("a{line}a")))).then_some(lines)
}

/// Whether a text is read back unchanged without quotes, and other YAML readers take it for a text too.
fn is_plain(text: &str, is_nested: bool) -> bool {
    let is_same = |node: &Node| {
        matches!(&node.content, Content::Plain(read) if read == text) && !node.is_null() && node.flag().is_none()
    };
    let source = if is_nested { format!("key: {{key: {text}, list: [{text}]}}") } else { format!("key: {text}") };
    let is_read_back = |root: Node| {
        root.get("key").and_then(|value| if is_nested { value.get("key") } else { Some(value) }).is_some_and(is_same)
    };
    is_readable(text)
        && text.parse::<f64>().is_err()
        && (!is_nested || split_names(text).eq([text]) && !text.contains(' '))
        && yaml::parse(&source, MAX_BYTES).is_ok_and(is_read_back)
}

fn quoted(text: &str) -> String {
    let mut quoted = String::from('"');
    for ch in text.chars() {
        match ch {
            '"' | '\\' => quoted.extend(['\\', ch]),
            '\n' => quoted.push_str("\\n"),
            // A terminal would interpret control characters, and YAML allows neither those nor the last two of the plane.
            '\u{fffe}' | '\u{ffff}' => quoted += &escaped(ch),
            _ if !is_readable(&format!("a{ch}a")) => quoted += &escaped(ch),
            _ => quoted.push(ch),
        }
    }
    quoted + "\""
}

fn escaped(ch: char) -> String {
    format!("\\u{:04x}", u32::from(ch))
}
