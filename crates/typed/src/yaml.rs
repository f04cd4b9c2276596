//! Reads YAML into a tree whose nodes know their line.
//!
//! Scalars stay text. Only the caller knows whether `no` is a flag or a machine's name, or whether `1.10` is a number.
//!
//! ```
//! use ha_lab_typed::yaml;
//!
//! let root = yaml::parse("scope: demo\nwatchdog:\n  enabled: yes\n", 1_000).unwrap();
//! let enabled = root.get("watchdog").and_then(|watchdog| watchdog.get("enabled")).unwrap();
//! assert_eq!((enabled.line, enabled.flag()), (3, Some(true)));
//! ```

mod error;
mod parse;
mod repair;
#[cfg(test)]
mod tests;

pub use error::{Error, ErrorKind};
pub use parse::parse;
pub use repair::repair;

/// A value and its place in the text. Aliases and merge keys (`<<`) are expanded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Node {
    /// The line on which the value starts, from 1.
    pub line: usize,
    /// The value.
    pub content: Content,
}

/// The value of a [`Node`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Content {
    /// Nothing was written, as in `events:`.
    Empty,
    /// Text without quotes, which may also mean a number, a flag or null.
    Plain(String),
    /// Text in quotes or in a block.
    Quoted(String),
    /// A sequence.
    List(Vec<Node>),
    /// A mapping, in the order of the text. Its keys are unique.
    Map(Vec<Entry>),
}

/// A key of a mapping, and its value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The line of the key, from 1.
    pub line: usize,
    /// The key.
    pub key: String,
    /// The value.
    pub value: Node,
}

impl Node {
    /// Returns the text of a scalar.
    pub fn text(&self) -> Option<&str> {
        match &self.content {
            Content::Plain(text) | Content::Quoted(text) => Some(text),
            _ => None,
        }
    }

    /// Returns the entries of a mapping.
    pub fn entries(&self) -> Option<&[Entry]> {
        if let Content::Map(entries) = &self.content { Some(entries) } else { None }
    }

    /// Returns the value of a key, if this is a mapping that has it.
    pub fn get(&self, key: &str) -> Option<&Self> {
        self.entries()?.iter().find(|entry| entry.key == key).map(|entry| &entry.value)
    }

    /// Returns the scalar as a flag. As in YAML 1.1, which most configuration files use, `yes` and `on` count as true.
    pub fn flag(&self) -> Option<bool> {
        match self.text()?.to_lowercase().as_str() {
            "true" | "yes" | "on" | "是" | "开" => Some(true),
            "false" | "no" | "off" | "否" | "关" => Some(false),
            _ => None,
        }
    }

    /// Whether the value is written as `null` or `~`.
    pub fn is_null(&self) -> bool {
        matches!(&self.content, Content::Plain(text) if text == "~" || text.eq_ignore_ascii_case("null"))
    }
}
