//! Quotes user input in error messages.

use serde_json::Value;

use crate::secrets::mask_secrets;

/// The maximum length of a quoted value, in characters.
const MAX_QUOTED: usize = 60;

/// Returns a value as JSON, without passwords and shortened to fit a line.
pub fn quote(value: &Value) -> String {
    shorten(&value.to_string())
}

/// Masks the passwords in a text, and shortens it to fit a line.
pub fn shorten(text: &str) -> String {
    truncate(&mask_secrets(text), MAX_QUOTED)
}

/// Truncates a text to `max` characters and replaces control characters, which a terminal would interpret.
pub fn truncate(text: &str, max: usize) -> String {
    let visible = |ch: char| if ch.is_control() { '\u{fffd}' } else { ch };
    let mut chars = text.chars();
    let mut short: String = chars.by_ref().take(max).map(visible).collect();
    if chars.next().is_some() {
        short.push('…');
    }
    short
}
