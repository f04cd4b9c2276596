//! Parses the Markdown subset of lesson texts: `## ` headings, code indented by four spaces, lists, tables,
//! `**strong**`, `` `code` ``, `[links](https://…)` and `![pictures](name.png)`. Version 5 adds `*italics*`, code fences
//! and `$formulas$`. Everything else is plain text, and each line is a paragraph.
//! The workspace's `Cargo.toml` says why no library does this.

use ha_lab_engine::lesson::Lesson;
use ha_lab_engine::lesson::markup::{Picture, is_table_rule, list_item};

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
    /// A formula on a line of its own, in TeX.
    Formula(String),
}

/// An item of a list.
#[derive(Clone, Debug, PartialEq, Eq)]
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
    /// Italic text.
    Emphasis(&'a str),
    /// A formula, in TeX.
    Formula(&'a str),
    /// A picture.
    Picture(Picture<'a>),
}

/// The markup that a text may use.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Markup {
    /// That of lessons up to version 4.
    Basic,
    /// Also italics, code fences and formulas.
    #[default]
    Full,
}

impl Markup {
    /// Returns the markup of a lesson's texts.
    pub fn of(lesson: &Lesson) -> Self {
        if lesson.has_literal_marks { Self::Basic } else { Self::Full }
    }
}

/// Parses a text of a lesson up to version 4 into blocks, skipping empty lines.
pub fn lines(text: &str) -> Vec<Line<'_>> {
    blocks(text, Markup::Basic)
}

/// Like [`lines`], for any version.
pub fn blocks(text: &str, markup: Markup) -> Vec<Line<'_>> {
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
        } else if let Some((block, count)) =
            fenced(rest, markup).or_else(|| table(rest, markup)).or_else(|| list(rest, markup))
        {
            lines.push(block);
            used = count;
        } else if !line.trim().is_empty() {
            lines.push(Line::Words(spans(line.trim(), markup)));
        }
        rest = &rest[used..];
    }
    lines
}

/// Returns the code between fences, or the formula between `$$`, that these lines begin with, and the number of its lines.
fn fenced<'a>(lines: &[&'a str], markup: Markup) -> Option<(Line<'a>, usize)> {
    let first = (markup == Markup::Full).then(|| lines[0].trim())?;
    if first.strip_prefix("```").is_some_and(|language| !language.contains('`')) {
        let count = lines[1..].iter().take_while(|line| line.trim() != "```").count();
        return Some((Line::Code(lines[1..=count].join("\n")), lines.len().min(count + 2)));
    }
    let is_one_line = first.strip_prefix("$$")?.contains("$$");
    let count = if is_one_line { 1 } else { lines[1..].iter().position(|line| line.contains("$$"))? + 2 };
    let all = lines[..count].join(" ");
    let (tex, rest) = all.trim()[2..].split_once("$$")?;
    rest.is_empty().then(|| (Line::Formula(tex.trim().to_owned()), count))
}

/// Returns the list that these lines begin with, and the number of its lines.
fn list<'a>(lines: &[&'a str], markup: Markup) -> Option<(Line<'a>, usize)> {
    list_item(lines[0])?;
    let is_part =
        |line: &&&str| !line.starts_with(CODE_INDENT) && (line.trim().is_empty() || list_item(line).is_some());
    let count = lines.iter().take_while(is_part).count();
    let indent = |line: &str| line.len() - line.trim_start().len();
    let item = |line: &&'a str| {
        let (marker, text) = list_item(line)?;
        Some(ListItem { marker, is_nested: indent(line) > indent(lines[0]), spans: spans(text, markup) })
    };
    let items: Vec<ListItem> = lines[..count].iter().filter_map(item).collect();
    // A single numbered line is usually a question or an exercise.
    (items.len() > 1 || items[0].number().is_none()).then_some((Line::List(items), count))
}

/// Returns the table that these lines begin with, and the number of its lines.
fn table<'a>(lines: &[&'a str], markup: Markup) -> Option<(Line<'a>, usize)> {
    let is_framed = |line: &str| line.trim().strip_prefix('|').is_some_and(|rest| rest.ends_with('|'));
    let is_header = |at: usize| lines[at].contains('|') && lines.get(at + 1).is_some_and(|next| is_table_rule(next));
    if !is_framed(lines[0]) && !is_header(0) {
        return None;
    }
    let (mut rows, mut count) = (vec![cells(lines[0], markup)], 1);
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
            rows.push(cells(line, markup));
        }
        count = at + 1;
    }
    Some((Line::Table(rows), count))
}

/// Splits a row at each `|` that has no backslash before it.
fn cells(row: &str, markup: Markup) -> Vec<Vec<Span<'_>>> {
    let row = row.trim();
    let row = row.strip_prefix('|').unwrap_or(row);
    let mut previous = ' ';
    let is_border = move |ch| std::mem::replace(&mut previous, ch) != '\\' && ch == '|';
    row.split_terminator(is_border)
        .map(|cell| spans(cell.trim(), markup).into_iter().flat_map(unescaped).collect())
        .collect()
}

/// Splits a span so that it loses the backslash before each `|`.
fn unescaped<'a>(span: Span<'a>) -> Vec<Span<'a>> {
    let (mut text, kind): (_, fn(&'a str) -> Span<'a>) = match span {
        Span::Plain(text) => (text, Span::Plain),
        Span::Strong(text) => (text, Span::Strong),
        Span::Code(text) => (text, Span::Code),
        Span::Emphasis(text) => (text, Span::Emphasis),
        Span::Formula(_) | Span::Link(..) | Span::Picture(_) => return vec![span],
    };
    let mut parts = Vec::new();
    while let Some(at) = text.find("\\|") {
        parts.push(kind(&text[..at]));
        text = &text[at + 1..];
    }
    parts.push(kind(text));
    parts
}

fn spans(mut line: &str, markup: Markup) -> Vec<Span<'_>> {
    let mut spans = Vec::new();
    let mut from = 0;
    while let Some(at) = line[from..].find(['*', '`', '[', '!', '$', '\\']).map(|at| at + from) {
        let (before, text) = line.split_at(at);
        let newer = || {
            escaped(text)
                .or_else(|| formula(text))
                .or_else(|| emphasis(before, text))
                .filter(|_| markup == Markup::Full)
        };
        let picture = || Picture::split_off(text).map(|(picture, rest)| (Span::Picture(picture), rest));
        let Some((span, rest)) =
            strong(text).or_else(|| code(text)).or_else(|| link(text)).or_else(picture).or_else(newer)
        else {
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

fn escaped(text: &str) -> Option<(Span<'_>, &str)> {
    let (sign, rest) = text.strip_prefix('\\').filter(|rest| rest.starts_with(['$', '*']))?.split_at(1);
    Some((Span::Plain(sign), rest))
}

/// Returns the text between two signs, if no space follows the first or precedes the second, and the rest of the line.
fn enclosed<'a>(text: &'a str, sign: &str) -> Option<(&'a str, &'a str)> {
    text.strip_prefix(sign)?.split_once(sign).filter(|(inner, _)| !inner.is_empty() && inner.trim() == *inner)
}

/// Reads a formula. As in Pandoc, no digit may follow it, so that "$5-$6" stays text.
fn formula(text: &str) -> Option<(Span<'_>, &str)> {
    let (tex, rest) = enclosed(text, "$$").or_else(|| enclosed(text, "$"))?;
    (!rest.starts_with(|ch: char| ch.is_ascii_digit())).then_some((Span::Formula(tex), rest))
}

/// Reads italics. They don't start inside a word or a number, so that "2*3*4" stays text.
fn emphasis<'a>(before: &str, text: &'a str) -> Option<(Span<'a>, &'a str)> {
    let (words, rest) = enclosed(text, "*").filter(|(_, rest)| !rest.starts_with('*'))?;
    (!before.ends_with(|ch: char| ch.is_ascii_alphanumeric() || "*)".contains(ch)))
        .then_some((Span::Emphasis(words), rest))
}

impl<'a> Line<'a> {
    fn spans(self) -> Vec<Span<'a>> {
        match self {
            Self::Words(spans) => spans,
            Self::Table(rows) => rows.concat().concat(),
            Self::List(items) => items.into_iter().flat_map(|item| item.spans).collect(),
            Self::Heading(_) | Self::Code(_) | Self::Formula(_) => Vec::new(),
        }
    }
}

/// Returns the formulas of a text in version 5.
pub fn formulas(text: &str) -> Vec<String> {
    let inline = |span| if let Span::Formula(tex) = span { Some(tex.to_owned()) } else { None };
    let of_block = |block| match block {
        Line::Formula(tex) => vec![tex],
        other => Line::spans(other).into_iter().filter_map(inline).collect(),
    };
    blocks(text, Markup::Full).into_iter().flat_map(of_block).collect()
}

/// Returns the pictures that a text shows.
pub fn pictures(text: &str, markup: Markup) -> Vec<Picture<'_>> {
    let spans = blocks(text, markup).into_iter().flat_map(Line::spans);
    spans.filter_map(|span| if let Span::Picture(picture) = span { Some(picture) } else { None }).collect()
}

#[cfg(test)]
mod tests {
    use super::Line::{Code, Heading, Words};
    use super::Span::{Code as InlineCode, Link, Plain, Strong};
    use super::lines;
    use super::{Line, Markup, Span, blocks};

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
            "![x] (a.svg)",
            "<img src=x onerror=f()>",
        ] {
            assert_eq!(lines(typed), [Words(vec![Plain(typed)])], "{typed}");
        }
    }

    #[test]
    fn every_version_has_pictures_except_in_code() {
        for markup in [Markup::Basic, Markup::Full] {
            let found =
                super::pictures("Look! ![Zones](a_1.svg) `![x](b.png)`\n- ![](https://example.org/c.png)", markup);
            let found: Vec<_> = found.iter().map(|it| (it.description, it.name, it.is_remote())).collect();
            assert_eq!(found, [("Zones", "a_1.svg", false), ("", "https://example.org/c.png", true)]);
        }
    }

    #[test]
    fn only_version_5_has_italics_formulas_and_fences() {
        let text = "*so* $a_1$\n```sh\n- *x*\n\n## y\n```\n$$\nA = 1\n$$";
        let words = Line::Words(vec![Span::Emphasis("so"), Span::Plain(" "), Span::Formula("a_1")]);
        assert_eq!(
            blocks(text, Markup::Full),
            [words, Line::Code("- *x*\n\n## y".into()), Line::Formula("A = 1".into())]
        );
        assert_eq!(lines(text)[0], Line::Words(vec![Span::Plain("*so* $a_1$")]));
    }

    #[test]
    fn prices_products_and_html_stay_text() {
        for text in ["$5 or $6", "$5-$6", "从$5涨到$6", "2*3*4", "a * b * c", "(1-p)*(1-q)*r", "<i>x</i>", "$$"] {
            assert_eq!(blocks(text, Markup::Full), [Line::Words(vec![Span::Plain(text)])]);
        }
    }

    #[test]
    #[ignore = "slow; ./dev ci runs it"]
    fn a_text_without_marks_reads_the_same_in_every_version() {
        let signs = ["*", "$", "`", "\\", "a", " ", "\n"];
        for number in 0..7_usize.pow(6) {
            let text: String = (0..6).map(|place| signs[number / 7_usize.pow(place) % 7]).collect();
            assert!(
                ha_lab_engine::lesson::markup::has_marks(&text) || lines(&text) == blocks(&text, Markup::Full),
                "{text:?}"
            );
        }
    }
}
