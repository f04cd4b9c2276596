//! The signs of lists, tables, formulas and pictures, in Markdown files and in the texts of a lesson.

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

/// A picture in a text, such as `![Two zones](zones.png)`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Picture<'a> {
    /// What it shows, for readers who can't see it.
    pub description: &'a str,
    /// The name of its file, or its address on another host.
    pub name: &'a str,
}

impl<'a> Picture<'a> {
    /// Reads the picture that a line begins with, and returns it with the rest of the line.
    pub fn split_off(line: &'a str) -> Option<(Self, &'a str)> {
        let (description, rest) = line.strip_prefix("![")?.split_once(']')?;
        let rest = rest.strip_prefix('(')?;
        // A file's name may have parentheses, as in "Screenshot (2).png".
        let mut depth = 1;
        let end = rest.find(|sign| {
            depth += i32::from(sign == '(') - i32::from(sign == ')');
            depth == 0
        })?;
        let name = destination(&rest[..end]);
        (!name.is_empty()).then_some((Self { description, name }, &rest[end + 1..]))
    }

    /// Whether it is on another host.
    pub fn is_remote(self) -> bool {
        self.name.starts_with("https://")
    }
}

/// Returns the destination of a Markdown link, without its title and its angle brackets.
pub(super) fn destination(typed: &str) -> &str {
    let typed = typed.trim();
    let untitled =
        typed.strip_suffix('"').and_then(|rest| rest.rsplit_once(" \"")).map_or(typed, |(start, _)| start.trim());
    untitled.strip_prefix('<').and_then(|rest| rest.strip_suffix('>')).unwrap_or(untitled)
}

/// Returns the names of the pictures in a text, including its code.
pub fn pictures_in(text: &str) -> impl Iterator<Item = &str> {
    let starts = text.lines().flat_map(|line| line.match_indices("![").map(|(at, _)| &line[at..]));
    starts.filter_map(|rest| Some(Picture::split_off(rest)?.0.name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_picture_is_read_as_editors_write_it() {
        for (typed, name) in [
            ("![a](fig.png).", Some("fig.png")),
            ("![](./img/图 1.png)", Some("./img/图 1.png")),
            ("![a](<my fig.png>)", Some("my fig.png")),
            ("![a](fig.png \"Two zones\")", Some("fig.png")),
            ("![a](Screenshot (2).png) (below)", Some("Screenshot (2).png")),
            ("![a] (fig.png)", None),
            ("![a]()", None),
            ("![a](fig.png", None),
        ] {
            assert_eq!(pictures_in(typed).next(), name, "{typed}");
        }
    }
}
