//! Parses the Markdown subset of lesson texts: `## ` headings, code indented by four spaces, lists, tables,
//! `**strong**`, `` `code` `` and `[links](https://…)`. Everything else is plain text.

use ha_lab_engine::lesson::markup::{is_table_rule, list_item};

const CODE_INDENT: &str = "    ";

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
    /// A list. It has at least one item, and the first is not nested.
    List(Vec<ListItem<'a>>),
}

/// An item of a list.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ListItem<'a> {
    /// The marker as it was typed, such as `- ` or `2. `.
    pub marker: &'a str,
    /// Whether it belongs to the last item that is not nested.
    pub is_nested: bool,
    /// The text.
    pub spans: Vec<Span<'a>>,
}

impl ListItem<'_> {
    /// Returns the number in the marker.
    pub fn number(&self) -> Option<u32> {
        self.marker.trim_end_matches(|ch: char| !ch.is_ascii_digit()).parse().ok()
    }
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
    let all: Vec<&str> = text.lines().collect();
    let (mut lines, mut rest) = (Vec::new(), &all[..]);
    while let Some(line) = rest.first() {
        let mut used = 1;
        if let Some(code) = line.strip_prefix(CODE_INDENT) {
            match lines.last_mut() {
                Some(Line::Code(before)) => *before = format!("{before}\n{code}"),
                _ => lines.push(Line::Code(code.to_owned())),
            }
        } else if let Some(heading) = line.strip_prefix("## ") {
            lines.push(Line::Heading(heading.trim()));
        } else if let Some((block, count)) = table(rest).or_else(|| list(rest)) {
            lines.push(block);
            used = count;
        } else if !line.trim().is_empty() {
            lines.push(Line::Words(spans(line.trim())));
        }
        rest = &rest[used..];
    }
    lines
}

/// Returns the list that these lines begin with, and the number of its lines.
fn list<'a>(lines: &[&'a str]) -> Option<(Line<'a>, usize)> {
    list_item(lines[0])?;
    let is_part =
        |line: &&&str| !line.starts_with(CODE_INDENT) && (line.trim().is_empty() || list_item(line).is_some());
    let count = lines.iter().take_while(is_part).count();
    let indent = |line: &str| line.len() - line.trim_start().len();
    let item = |line: &&'a str| {
        let (marker, text) = list_item(line)?;
        Some(ListItem { marker, is_nested: indent(line) > indent(lines[0]), spans: spans(text) })
    };
    let items: Vec<ListItem> = lines[..count].iter().filter_map(item).collect();
    // A single numbered line is usually a question or an exercise.
    (items.len() > 1 || items[0].number().is_none()).then_some((Line::List(items), count))
}

/// Returns the table that these lines begin with, and the number of its lines.
fn table<'a>(lines: &[&'a str]) -> Option<(Line<'a>, usize)> {
    let is_framed = |line: &str| line.trim().strip_prefix('|').is_some_and(|rest| rest.ends_with('|'));
    let is_header = |at: usize| lines[at].contains('|') && lines.get(at + 1).is_some_and(|next| is_table_rule(next));
    if !is_framed(lines[0]) && !is_header(0) {
        return None;
    }
    let (mut rows, mut count) = (vec![cells(lines[0])], 1);
    for (at, line) in lines.iter().enumerate().skip(1).filter(|(_, line)| !line.trim().is_empty()) {
        let is_row = if at == count {
            is_framed(line) || !is_framed(lines[0]) && line.contains('|')
        } else {
            is_framed(line) && !is_header(at)
        };
        if !is_row || line.starts_with(CODE_INDENT) {
            break;
        }
        if !(is_table_rule(line) || count == 1 && line.chars().all(|sign| "|-: ".contains(sign))) {
            rows.push(cells(line));
        }
        count = at + 1;
    }
    Some((Line::Table(rows), count))
}

/// Splits a row at each `|` that has no backslash before it.
fn cells(row: &str) -> Vec<Vec<Span<'_>>> {
    let row = row.trim();
    let row = row.strip_prefix('|').unwrap_or(row);
    let mut previous = ' ';
    let is_border = move |ch| std::mem::replace(&mut previous, ch) != '\\' && ch == '|';
    row.split_terminator(is_border).map(|cell| spans(cell.trim()).into_iter().flat_map(unescaped).collect()).collect()
}

/// Splits a span so that it loses the backslash before each `|`.
fn unescaped<'a>(span: Span<'a>) -> Vec<Span<'a>> {
    let (mut text, kind): (_, fn(&'a str) -> Span<'a>) = match span {
        Span::Plain(text) => (text, Span::Plain),
        Span::Strong(text) => (text, Span::Strong),
        Span::Code(text) => (text, Span::Code),
        Span::Link(..) => return vec![span],
    };
    let mut parts = Vec::new();
    while let Some(at) = text.find("\\|") {
        parts.push(kind(&text[..at]));
        text = &text[at + 1..];
    }
    parts.push(kind(text));
    parts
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
    fn lists_keep_their_numbers_and_nest_once() {
        let parsed = lines("3. Detect\n  - **fast**\n\n4、选举\n    - code\n1. Only one\n2024. A year\n-5 ms");
        let [super::Line::List(items), rest @ ..] = &parsed[..] else { panic!("{parsed:?}") };
        let items: Vec<_> = items.iter().map(|item| (item.number(), item.is_nested, item.spans[0])).collect();
        let expected =
            [(Some(3), false, Plain("Detect")), (None, true, Strong("fast")), (Some(4), false, Plain("选举"))];
        assert_eq!(items, expected);
        let words = |text| Words(vec![Plain(text)]);
        assert_eq!(rest, [Code("- code".into()), words("1. Only one"), words("2024. A year"), words("-5 ms")]);
    }

    #[test]
    fn tables_are_read_as_people_type_them() {
        let row = |cells: [&'static str; 2]| cells.map(|cell| vec![Plain(cell)]).to_vec();
        let escaped = vec![vec![Plain("x"), Plain("|y")], vec![Plain("z")]];
        assert_eq!(
            lines("| a | b |\n|-|:-:|\n| - | - |\n\nc | d\n--- | ---\nx\\|y | z\n\np | q"),
            [
                super::Line::Table(vec![row(["a", "b"]), row(["-", "-"])]),
                super::Line::Table(vec![row(["c", "d"]), escaped]),
                Words(vec![Plain("p | q")]),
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
