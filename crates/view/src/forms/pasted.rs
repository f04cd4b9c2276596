//! Pasted text, which may be a configuration with passwords.

use std::ops::Range;

use ha_lab_typed::secrets::{MASK, mask_secrets};

/// Returns the range of `after` that an edit of `before` has inserted.
pub fn inserted(before: &str, after: &str) -> Range<usize> {
    let common = |pairs: &mut dyn Iterator<Item = (char, char)>| -> usize {
        pairs.take_while(|(old, new)| old == new).map(|(same, _)| same.len_utf8()).sum()
    };
    let start = common(&mut before.chars().zip(after.chars()));
    start..after.len() - common(&mut before[start..].chars().rev().zip(after[start..].chars().rev()))
}

/// Returns the text with the secrets masked in the lines that were just pasted, if those are several and have any.
///
/// What the user types is left alone, so that they can write about passwords.
pub fn masked(before: &str, after: &str) -> Option<String> {
    let range = inserted(before, after);
    if !after[range.clone()].trim().contains('\n') {
        return None;
    }
    // A line may share its start or its end with the text that it replaced.
    let start = after[..range.start].rfind('\n').map_or(0, |newline| newline + 1);
    let end = range.start + after[range].trim_end().len();
    let end = after[end..].find('\n').map_or(after.len(), |rest| end + rest);
    let masked = [&after[..start], &mask_secrets(&after[start..end]), &after[end..]].concat();
    (masked != after).then_some(masked)
}

/// Returns a stored text with its secrets masked, for when it isn't known which lines were pasted. Sentences stay as they are.
///
/// No line grows, so the text stays within its field's limit.
pub(crate) fn masked_except_prose(text: &str) -> String {
    let is_one_line = !text.trim().contains('\n');
    let line = |(line, masked): (&str, &str)| {
        let hides_words = line[inserted(masked, line)].contains(|ch: char| ch == ' ' || !ch.is_ascii());
        let is_sentence = line.trim_end().ends_with(['.', '?', '!', '。', '？', '！'])
            && !line.starts_with(|ch: char| ch.is_lowercase() || ch.is_whitespace());
        if hides_words && (is_one_line || is_sentence) && !line.contains(['=', '{', '"', '@']) {
            line.to_owned()
        } else if masked.chars().count() > line.chars().count() {
            masked.replace(MASK, "•")
        } else {
            masked.to_owned()
        }
    };
    text.split_inclusive('\n').zip(mask_secrets(text).split_inclusive('\n')).map(line).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stored_text_keeps_its_sentences_and_never_grows() {
        for prose in
            ["Password: who needs it", "Don't share the password: it opens the database.\n密码：不要告诉别人。\n"]
        {
            assert_eq!(masked_except_prose(prose), prose);
        }
        assert_eq!(masked_except_prose("postgres://app:hunter2@db/shop"), "postgres://app:•••@db/shop");
        assert_eq!(masked_except_prose("password: correct horse\nrequirepass x\n"), "password: •••\nrequirepass •\n");
    }

    #[test]
    fn only_pasted_lines_are_masked() {
        let before = "口令 password: example\n";
        assert_eq!(masked("password: exampl", "password: example"), None);
        assert_eq!(masked(before, &format!("{before}one\ntwo")), None);
        let pasted = masked(before, &format!("user: app\npassword: hunter2\n{before}"));
        assert_eq!(pasted, Some(format!("user: app\npassword: •••\n{before}")));
        assert_eq!(
            masked("port: 12", "password: hunter2\npassword: hunter12").unwrap(),
            "password: •••\npassword: •••"
        );
    }
}
