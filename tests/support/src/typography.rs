//! The rules of typography for English and Chinese texts.

/// Whether a character is Chinese.
pub fn is_han(c: char) -> bool {
    ('\u{4e00}'..='\u{9fff}').contains(&c)
}

/// Returns the first typographic error in a text, if there is one.
pub fn error(is_chinese: bool, text: &str) -> Option<String> {
    let chars: Vec<char> = text.chars().collect();
    if text.contains(['{', '}']) {
        return Some("a brace is left over".into());
    }
    if text.contains("  ") || text.trim() != text {
        return Some("superfluous space".into());
    }
    if chars.windows(3).any(|three| three[1] == ' ' && is_han(three[0]) && is_han(three[2])) {
        return Some("a space between two Han characters".into());
    }
    for pair in chars.windows(2) {
        let (a, b) = (pair[0], pair[1]);
        let ascii = |c: char| ",.;:!?()\"'".contains(c);
        if is_han(a) && ascii(b) || ascii(a) && is_han(b) {
            return Some(format!("ASCII punctuation next to Han: {a}{b}"));
        }
        if is_han(a) && b.is_ascii_alphanumeric() || a.is_ascii_alphanumeric() && is_han(b) {
            return Some(format!("no space between Han and Latin: {a}{b}"));
        }
        let full = |c: char| "，。；：！？（）、“”".contains(c);
        if is_chinese && (full(a) && b == ' ' || a == ' ' && full(b)) {
            return Some(format!("a space beside full-width punctuation: {a}{b}"));
        }
    }
    match (is_chinese, chars.iter().any(|c| is_han(*c))) {
        (false, true) => Some("Han in English".into()),
        (true, false) => Some("no Han in Chinese".into()),
        _ => None,
    }
}

/// Asserts that a text is one or more well-formed sentences.
#[track_caller]
pub fn assert_sentence(is_chinese: bool, text: &str, context: &str) {
    assert_eq!(error(is_chinese, text), None, "{context}: {text}");
    assert!(text.ends_with(if is_chinese { '。' } else { '.' }), "{context} ends without a full stop: {text}");
    assert!(!text.ends_with("..") && !text.ends_with("。。"), "{context}: {text}");
    let starts_with_name = ["lb-", "app-", "cache-", "node-"].iter().any(|name| text.starts_with(name));
    assert!(
        is_chinese || starts_with_name || !text.starts_with(|c: char| c.is_ascii_lowercase()),
        "{context} starts with a lowercase letter: {text}"
    );
}
