//! The checks of the numbers in a step's text. Readers never see them.

use serde_json::Value;

/// What a number in a text is compared with.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TextCheckKind {
    /// A model's result.
    Theory,
    /// The metrics at other times, or of other runs.
    Claims,
    /// The times of events.
    Log,
}

impl TextCheckKind {
    pub(super) const ALL: [Self; 3] = [Self::Theory, Self::Claims, Self::Log];

    /// Returns the language of its block in Markdown, which is also its key in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::Theory => "theory",
            Self::Claims => "claims",
            Self::Log => "log",
        }
    }
}

/// One check. A mistake in it fails the check, and doesn't keep the lesson from opening.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TextCheck {
    /// What it compares with.
    pub kind: TextCheckKind,
    /// Its JSON, or as a string what was typed if that isn't JSON.
    pub(super) content: Value,
}

impl TextCheck {
    /// Reads a block of a Markdown lesson. Returns `None` for any other language.
    pub(super) fn of_block(language: &str, block: String) -> Option<Self> {
        let kind = TextCheckKind::ALL.into_iter().find(|kind| kind.name() == language)?;
        Some(Self { kind, content: serde_json::from_str(&block).unwrap_or(Value::String(block)) })
    }

    /// Returns the content of its block.
    pub fn block(&self) -> String {
        self.content.as_str().map_or_else(|| self.content.to_string(), str::to_owned)
    }
}
