//! The signs of lists, tables and formulas, in Markdown files and in the texts of a lesson.

/// The most digits in an item's number. A longer number is probably a year.
const MAX_DIGITS: usize = 3;

/// Splits a list item into its marker, such as `- ` or `2. `, and its text.
pub fn list_item(line: &str) -> Option<(&str, &str)> {
    let line = line.trim();
    let rest = line.trim_start_matches(|ch: char| ch.is_ascii_digit());
    let signs: &[&str] = match line.len() - rest.len() {
        0 => &["- ", "* ", "•"],
        1..=MAX_DIGITS => &[". ", ".\t", ") ", "、"],
        _ => &[],
    };
    let text = signs.iter().find_map(|sign| rest.strip_prefix(sign))?.trim_start();
    Some(line.split_at(line.len() - text.len()))
}

/// Whether a line is the rule below a table's header, such as `--- | ---`.
pub fn is_table_rule(line: &str) -> bool {
    line.contains('|') && line.contains("--") && line.chars().all(|sign| "|-: ".contains(sign))
}

/// Whether a text may read differently in version 5, which adds italics, formulas and code fences.
pub fn has_marks(text: &str) -> bool {
    text.lines().filter(|line| !line.starts_with("    ")).any(|line| {
        let has_pair = |sign| line.replace("**", "").matches(sign).count() > 1;
        has_pair('*') || has_pair('$') || ["```", "\\$", "\\*"].iter().any(|mark| line.contains(mark))
    })
}
