//! Splits a lesson's Markdown file at its headings and fenced code blocks.

use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag, TagEnd};

/// A part of a Markdown file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MarkdownPart<'a> {
    /// The level and the text of a heading whose line starts with `#`.
    Heading(usize, &'a str),
    /// A fenced code block outside the lecturer's notes.
    Code {
        /// The text after the opening fence.
        language: String,
        /// The lines between the fences.
        lines: Vec<String>,
        /// Whether the fences are indented, as in a list item.
        is_indented: bool,
    },
    /// Any other line, as it was typed, because a lesson's texts keep their markup.
    Line(&'a str),
}

/// Returns the parts of a file, in order.
pub fn markdown_parts(file: &str) -> Vec<MarkdownPart<'_>> {
    let file = file.trim_start_matches('\u{feff}');
    // HTML and a line of tildes are plain text in a lesson, and the parser has no option for that. The offsets stay the same.
    let plain = file.replace(['<', '~'], "x");
    let mut events = Parser::new(&plain).into_offset_iter();
    let (mut parts, mut done) = (Vec::new(), 0);
    while let Some((event, range)) = events.next() {
        let Event::Start(tag @ (Tag::Heading { .. } | Tag::CodeBlock(_))) = event else { continue };
        let before = &file[done..range.start];
        let (before, margin) = before.split_at(before.rfind('\n').map_or(0, |at| at + 1));
        let part = match tag {
            Tag::Heading { level, .. } if margin.is_empty() => {
                let marker = format!("{} ", "#".repeat(level as usize));
                let line = &file[range.clone()];
                // A step may have no heading.
                let Some(text) = line.strip_prefix(&marker).or((line.trim() == "##").then_some("")) else { continue };
                MarkdownPart::Heading(level as usize, text.trim())
            }
            Tag::CodeBlock(CodeBlockKind::Fenced(language)) if margin.trim().is_empty() => {
                let content = events.by_ref().take_while(|(event, _)| *event != Event::End(TagEnd::CodeBlock));
                let code: String = content.map(|(_, text)| &file[text]).collect();
                let lines = code.lines().map(str::to_owned).collect();
                MarkdownPart::Code { language: language.into_string(), lines, is_indented: !margin.is_empty() }
            }
            _ => continue,
        };
        parts.extend(before.lines().map(MarkdownPart::Line).chain([part]));
        done = range.end;
    }
    parts.extend(file[done..].lines().map(MarkdownPart::Line));
    parts
}

/// Returns the parts of each step of a file, without the step's heading.
pub fn markdown_steps(file: &str) -> Vec<Vec<MarkdownPart<'_>>> {
    markdown_parts(file).split(|part| matches!(part, MarkdownPart::Heading(2, _))).skip(1).map(<[_]>::to_vec).collect()
}
