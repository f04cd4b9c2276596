//! The full-width forms of ASCII characters, which Chinese input methods produce.

/// Converts a full-width letter, digit or punctuation mark to ASCII, and returns any other character as it is.
pub fn half_width(ch: char) -> char {
    match ch {
        '！'..='～' => char::from_u32(u32::from(ch) - u32::from('！') + u32::from('!')).unwrap_or(ch),
        _ => ch,
    }
}
