//! Corrects what keyboards, editors and web pages do to YAML, where the meaning is clear.

/// Returns the text with common slips corrected, line for line: full-width colons and spaces, a missing space after a key or a dash,
/// tabs as the only indentation, and a Markdown fence around the text.
///
/// Values and blocks of text are left alone. Still, a valid document can contain such lines, so read the original first.
///
/// ```
/// assert_eq!(ha_lab_typed::yaml::repair("events：\n\u{3000}-15s:kill A\n"), "events: \n  - 15s: kill A\n");
/// ```
pub fn repair(text: &str) -> String {
    let text = text.trim_start_matches('\u{feff}');
    // If some lines are indented with spaces, the width of a tab would be a guess.
    let has_only_tabs = !text.lines().any(|line| line.starts_with(' ') && !line.trim().is_empty());
    let mut repaired = String::with_capacity(text.len());
    // The indentation of the key whose block of text is being copied.
    let mut block = None;
    for line in text.lines() {
        let content = line.trim_start();
        let start = repaired.len();
        for space in line[..line.len() - content.len()].chars() {
            repaired.push_str(match space {
                '\t' if has_only_tabs => "    ",
                '\t' => "\t",
                '\u{3000}' => "  ",
                _ => " ",
            });
        }
        let indentation = repaired.len() - start;
        if block.is_some_and(|outer| indentation > outer || content.is_empty()) {
            repaired.push_str(content);
        } else if !content.starts_with("```") {
            repaired.push_str(&with_separators(content));
            let value = content.split(" #").next().unwrap_or_default().trim_end().trim_end_matches(['+', '-']);
            block = value.ends_with(['|', '>']).then_some(indentation);
        }
        repaired.push('\n');
    }
    repaired
}

/// Returns a line with the `- ` and `: ` that YAML requires.
fn with_separators(line: &str) -> String {
    let (dash, rest) = match line.strip_prefix(['-', '－']) {
        Some(rest) if !rest.starts_with('-') => ("- ", rest.trim_start()),
        _ => ("", line),
    };
    let is_key = |key: &str| key.chars().all(|ch| ch.is_alphanumeric() || ch.is_whitespace() || "_-.~".contains(ch));
    match rest.split_once([':', '：']) {
        Some((key, value)) if !key.is_empty() && is_key(key) => {
            format!("{dash}{}: {}", key.trim_end(), value.trim_start())
        }
        _ => format!("{dash}{rest}"),
    }
}
