//! A fenced `ha-lab` block in Markdown: its options, the check of its scenario, and its HTML.

use std::fmt::Write as _;
use std::ops::Range;

use ha_lab_engine::scenario;
use ha_lab_text::{mistake, warning};
use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag};

use crate::language::lang;
use crate::{embed_options, poster};

const LANGUAGE: &str = "ha-lab";

pub struct Block<'a> {
    /// The bytes from the opening fence to the end of the closing one.
    pub range: Range<usize>,
    markdown: &'a str,
    options: Vec<(String, String)>,
    yaml: String,
}

/// Returns the blocks of a chapter, in order.
pub fn find(markdown: &str) -> Vec<Block<'_>> {
    let mut blocks = Vec::new();
    let mut events =
        Parser::new_ext(markdown, Options::ENABLE_FOOTNOTES | Options::ENABLE_DEFINITION_LIST).into_offset_iter();
    while let Some((event, range)) = events.next() {
        let Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(info))) = event else { continue };
        let (language, options) = info.split_once(char::is_whitespace).unwrap_or((&info, ""));
        if language == LANGUAGE {
            let mut yaml = String::new();
            while let Some((Event::Text(text), _)) = events.next() {
                yaml.push_str(&text);
            }
            let range = range.start..markdown[..range.end].trim_end().len();
            blocks.push(Block { range, markdown, options: parse_options(options), yaml });
        }
    }
    blocks
}

/// Parses a list of `name`, `name=value`, `name="some value"` and `name='some value'`.
fn parse_options(text: &str) -> Vec<(String, String)> {
    let mut options = Vec::new();
    let mut rest = text.trim_start();
    while !rest.is_empty() {
        let (name, after) = rest.split_at(rest.find(|c: char| c == '=' || c.is_whitespace()).unwrap_or(rest.len()));
        let (value, after) = after.strip_prefix('=').map_or(("", after), |text| {
            let quoted = ['"', '\''].into_iter().find_map(|quote| text.strip_prefix(quote)?.split_once(quote));
            quoted.or_else(|| text.split_once(char::is_whitespace)).unwrap_or((text, ""))
        });
        options.push((name.to_owned(), value.to_owned()));
        rest = after.trim_start();
    }
    options
}

impl Block<'_> {
    /// Returns the block's mistakes, each with its line in `source`, the chapter's file.
    pub fn mistakes(&self, source: &str) -> Vec<(usize, String)> {
        let fence = self.line(source);
        let in_options =
            self.options.iter().filter_map(|(name, value)| Some((fence, embed_options::mistake(name, value)?)));
        let in_yaml = scenario::read(&self.yaml).err().into_iter().flat_map(|error| error.mistakes);
        in_options.chain(in_yaml.map(|found| (fence + found.line, mistake(lang(), &found.kind)))).collect()
    }

    /// Returns the warnings about the block's scenario, each with its line in `source`.
    pub fn warnings(&self, source: &str) -> Vec<(usize, String)> {
        let warnings = scenario::read_with_warnings(&self.yaml).map_or_default(|(_, warnings)| warnings);
        warnings.iter().map(|found| (self.line(source) + found.line, warning(lang(), &found.kind))).collect()
    }

    /// Returns the line of the opening fence in `source`. The line in the chapter differs after an included file.
    fn line(&self, source: &str) -> usize {
        let line_after = |text: &str| 1 + text.matches('\n').count();
        let in_chapter = line_after(&self.markdown[..self.range.start]);
        let matches = source.match_indices(&self.markdown[self.range.clone()]);
        matches
            .map(|(start, _)| line_after(&source[..start]))
            .min_by_key(|line| line.abs_diff(in_chapter))
            .unwrap_or(in_chapter)
    }

    /// Returns the block as one line of HTML, and a blank line, which ends HTML in Markdown.
    ///
    /// The element has no slot named `source`, so the YAML of a block without a poster is visible only
    /// where the script doesn't run.
    pub fn replacement(&self) -> String {
        let poster =
            scenario::read(&self.yaml).map(|scenario| poster::elements(scenario, &self.options, self.markdown));
        let tags: Vec<_> =
            poster.iter().flatten().map(|(tag, pairs)| format!("<{tag}{}>", attributes(pairs))).collect();
        let (attributes, yaml) = (attributes(&self.options), escape(&self.yaml));
        let content = if tags.is_empty() {
            format!("<pre slot=\"source\">{yaml}</pre>")
        } else {
            format!("<picture slot=\"poster\">{}</picture>", tags.concat())
        };
        // The blank line has to stay inside a quote.
        let prefix = self.markdown[..self.range.start].rsplit('\n').next().unwrap_or_default();
        let blank: String = prefix.chars().map(|c| if c == '>' || c == '\t' { c } else { ' ' }).collect();
        format!("<div class=\"ha-lab\"><ha-lab{attributes} yaml=\"{yaml}\">{content}</ha-lab></div>\n{blank}")
    }
}

fn attributes(pairs: &[(impl AsRef<str>, String)]) -> String {
    let mut html = String::new();
    for (name, value) in pairs {
        let _ = write!(html, " {}=\"{}\"", name.as_ref(), escape(value));
    }
    html
}

/// Escapes text for HTML. Braces are included, because other preprocessors look for `{{ }}`.
fn escape(text: &str) -> String {
    let escape = |c: char| if "&<>\"'{\n".contains(c) { format!("&#{};", u32::from(c)) } else { c.to_string() };
    text.chars().map(escape).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn options_may_be_bare_quoted_or_flags() {
        let options = parse_options(r#" start=10s  loop title="a 'b' c" end='1 min' id= seed="7"#);
        let options: Vec<_> = options.iter().map(|(name, value)| format!("{name}:{value}")).collect();
        assert_eq!(options, ["start:10s", "loop:", "title:a 'b' c", "end:1 min", "id:", "seed:\"7"]);
    }

    #[test]
    fn a_block_in_a_quote_leaves_the_quote_open() {
        let blocks = find("> - ~~~ha-lab loop\n>   a: <\n>   ~~~\n> text\n");
        let html = r#"<div class="ha-lab"><ha-lab loop="" yaml="a: &#60;&#10;"><pre slot="source">a: &#60;&#10;</pre></ha-lab></div>"#;
        assert_eq!(blocks[0].replacement(), format!("{html}\n>   "));
        assert_eq!(blocks[0].range, 4..35);
    }

    #[test]
    fn a_mistake_has_its_line_in_the_file_after_an_include() {
        let block = "```ha-lab strat=1s\nscenario: crash\n```\n";
        let chapter = format!("three\nincluded\nlines\n\n{block}");
        let (line, message) = find(&chapter)[0].mistakes(&format!("{{{{#include a.md}}}}\n\n{block}")).remove(0);
        assert!(line == 3 && message.starts_with("unknown option \"strat\""), "{line}: {message}");
    }
}
