//! Parses the Markdown subset of lesson texts: `## ` headings, code indented by four spaces, `**strong**`, `` `code`
//! ``, `[links](https://…)` and `| table | rows |`. Everything else is plain text.

/// A block of text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Line<'a> {
    /// A heading.
    Heading(&'a str),
    /// A code block.
    Code(String),
    /// A paragraph.
    Words(Vec<Span<'a>>),
    /// A table. It has at least one row, which is the header.
    Table(Vec<Vec<Vec<Span<'a>>>>),
}

/// An inline span.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Span<'a> {
    /// Plain text.
    Plain(&'a str),
    /// Bold text.
    Strong(&'a str),
    /// Inline code.
    Code(&'a str),
    /// A link's text and target. The target is an HTTPS URL, or a query or fragment of this page.
    Link(&'a str, &'a str),
}

/// Parses a text into blocks, skipping empty lines.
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
            let cells = row.split('|').map(|cell| spans(cell.trim())).collect();
            match lines.last_mut() {
                // Skip the separator row below the header.
                Some(Line::Table(_)) if row.chars().all(|sign| "|-: ".contains(sign)) => {}
                Some(Line::Table(rows)) => rows.push(cells),
                _ => lines.push(Line::Table(vec![cells])),
            }
        } else if !line.trim().is_empty() {
            lines.push(Line::Words(spans(line.trim())));
        }
    }
    lines
}

fn spans(mut line: &str) -> Vec<Span<'_>> {
    let mut spans = Vec::new();
    let mut from = 0;
    while let Some(at) = line[from..].find(['*', '`', '[']).map(|at| at + from) {
        let Some((span, rest)) = strong(&line[at..]).or_else(|| code(&line[at..])).or_else(|| link(&line[at..])) else {
            from = at + 1;
            continue;
        };
        spans.extend((at > 0).then_some(Span::Plain(&line[..at])));
        spans.push(span);
        (line, from) = (rest, 0);
    }
    spans.extend((!line.is_empty()).then_some(Span::Plain(line)));
    spans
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
    use super::Span::{Code as InlineCode, Link, Plain, Strong};
    use super::lines;

    #[test]
    fn headings_code_bold_text_and_links_are_parsed() {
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
                    InlineCode("fail()"),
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
    fn incomplete_or_unsafe_markup_stays_plain_text() {
        for typed in ["2 * 3 ** 4", "**", "a [note] (1)", "[x](javascript:alert(1))", "**open", "#1", "|", "|x| > 1"] {
            assert_eq!(lines(typed), [Words(vec![Plain(typed)])], "{typed}");
        }
        for typed in [
            "[x](data:text/html,x)",
            "[x](//example.org)",
            "[x]( javascript:1)",
            "![x](a.svg)",
            "<img src=x onerror=f()>",
        ] {
            assert_eq!(lines(typed), [Words(vec![Plain(typed)])], "{typed}");
        }
        let image = [Words(vec![Plain("!"), Link("x", "https://example.org/a.png")])];
        assert_eq!(lines("![x](https://example.org/a.png)"), image, "an image is not loaded");
    }
}
