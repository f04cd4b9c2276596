//! The rules of typography. The tests of `view/text` use them too.

use super::Lang;

pub fn is_han(c: char) -> bool {
    ('\u{4e00}'..='\u{9fff}').contains(&c)
}

/// Returns the first typographic error in a text, if there is one.
pub fn typography_error(lang: Lang, text: &str) -> Option<String> {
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
        if lang == Lang::Zh && (full(a) && b == ' ' || a == ' ' && full(b)) {
            return Some(format!("a space beside full-width punctuation: {a}{b}"));
        }
    }
    match lang {
        Lang::En if chars.iter().any(|c| is_han(*c)) => Some("Han in English".into()),
        Lang::Zh if !chars.iter().any(|c| is_han(*c)) => Some("no Han in Chinese".into()),
        _ => None,
    }
}

pub fn check_sentence(context: &str, render: impl Fn(Lang) -> String) {
    for lang in Lang::ALL {
        let text = render(lang);
        assert_eq!(typography_error(lang, &text), None, "{context}: {text}");
        let end = if lang == Lang::En { '.' } else { '。' };
        assert!(text.ends_with(end), "{context} ends without a full stop: {text}");
        assert!(!text.ends_with("..") && !text.ends_with("。。"), "{context}: {text}");
        if lang == Lang::En {
            assert!(
                !text.starts_with(|c: char| c.is_ascii_lowercase())
                    || ["lb-", "app-", "cache-", "node-"].iter().any(|name| text.starts_with(name)),
                "{context} starts with a lowercase letter: {text}"
            );
        }
    }
}
