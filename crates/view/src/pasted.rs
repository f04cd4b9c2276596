//! Pasted text, which may be a configuration with passwords.

use std::ops::Range;

use ha_lab_typed::secrets::mask_secrets;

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

#[cfg(test)]
mod tests {
    use super::*;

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
