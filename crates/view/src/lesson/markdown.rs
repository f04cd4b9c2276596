//! The few signs that a lesson's text may have: `## ` before a heading, four spaces before code, `**strong**`,
//! `` `code` ``, `[words](https://…)`, and `| rows | of a table |`. Everything else is as it was typed.

/// A line, or several of code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Line<'a> {
    /// What a step is about.
    Heading(&'a str),
    /// Lines as they stand.
    Code(String),
    /// A paragraph.
    Words(Vec<Span<'a>>),
    /// Rows of cells. There is a first one, which names the columns.
    Table(Vec<Vec<Vec<Span<'a>>>>),
}

/// A part of a paragraph.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Span<'a> {
    /// As it is.
    Plain(&'a str),
    /// What matters.
    Strong(&'a str),
    /// A word of a program.
    Code(&'a str),
    /// Words, and where they lead: a safe address elsewhere, or a moment or a view of this lab.
    Link(&'a str, &'a str),
}

/// A text, line by line; empty ones are left out.
pub fn lines(text: &str) -> Vec<Line<'_>> {
    let mut lines = Vec::new();
    for line in text.lines() {
        if let Some(code) = line.strip_prefix("    ") {
            match lines.last_mut() {
                Some(Line::Code(before)) => *before = format!("{before}\n{code}"),
                _ => lines.push(Line::Code(code.to_owned())),
            }
        } else if let Some(heading) = line.strip_prefix("## ") {
            lines.push(Line::Heading(heading.trim()));
        } else if let Some(row) = line.trim().strip_prefix('|').and_then(|row| row.strip_suffix('|')) {
            let cells = row.split('|').map(|cell| pieces(cell.trim())).collect();
            match lines.last_mut() {
                // The rule below the names of the columns.
                Some(Line::Table(_)) if row.chars().all(|sign| "|-: ".contains(sign)) => {}
                Some(Line::Table(rows)) => rows.push(cells),
                _ => lines.push(Line::Table(vec![cells])),
            }
        } else if !line.trim().is_empty() {
            lines.push(Line::Words(pieces(line.trim())));
        }
    }
    lines
}

fn pieces(mut line: &str) -> Vec<Span<'_>> {
    let mut pieces = Vec::new();
    let mut from = 0;
    while let Some(at) = line[from..].find(['*', '`', '[']).map(|at| at + from) {
        let Some((piece, rest)) = strong(&line[at..]).or_else(|| code(&line[at..])).or_else(|| link(&line[at..]))
        else {
            from = at + 1;
            continue;
        };
        pieces.extend((at > 0).then_some(Span::Plain(&line[..at])));
        pieces.push(piece);
        (line, from) = (rest, 0);
    }
    pieces.extend((!line.is_empty()).then_some(Span::Plain(line)));
    pieces
}

fn strong(text: &str) -> Option<(Span<'_>, &str)> {
    let (words, rest) = text.strip_prefix("**")?.split_once("**")?;
    (!words.is_empty()).then_some((Span::Strong(words), rest))
}

fn code(text: &str) -> Option<(Span<'_>, &str)> {
    let (words, rest) = text.strip_prefix('`')?.split_once('`')?;
    (!words.is_empty()).then_some((Span::Code(words), rest))
}

fn link(text: &str) -> Option<(Span<'_>, &str)> {
    let (words, rest) = text.strip_prefix('[')?.split_once("](")?;
    let (to, rest) = rest.split_once(')')?;
    (to.starts_with("https://") || to.starts_with(['?', '#'])).then_some((Span::Link(words, to), rest))
}

#[cfg(test)]
mod tests {
    use super::Line::{Code, Heading, Words};
    use super::Span::{Code as Word, Link, Plain, Strong};
    use super::lines;

    #[test]
    fn headings_code_strong_words_and_links_are_told_apart() {
        let text = "## Who?\nThe **master** calls `fail()`; [a report](https://example.org/1).\n\n\
            \u{20}   if (silent > 3)\n      promote()\nDone.";
        let report = Link("a report", "https://example.org/1");
        assert_eq!(
            lines(text),
            [
                Heading("Who?"),
                Words(vec![
                    Plain("The "),
                    Strong("master"),
                    Plain(" calls "),
                    Word("fail()"),
                    Plain("; "),
                    report,
                    Plain(".")
                ]),
                Code("if (silent > 3)\n  promote()".to_owned()),
                Words(vec![Plain("Done.")]),
            ]
        );
    }

    #[test]
    fn what_only_looks_like_a_sign_stays_as_it_was_typed() {
        for typed in ["2 * 3 ** 4", "**", "a [note] (1)", "[x](javascript:alert(1))", "**open", "#1", "|", "|x| > 1"] {
            assert_eq!(lines(typed), [Words(vec![Plain(typed)])], "{typed}");
        }
    }
}
