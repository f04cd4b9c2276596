//! One YAML document with containers, and the places of the texts inside it.

use std::rc::Rc;

use ha_lab_typed::yaml::{Content, Entry, Node};

use crate::ImportError;
use crate::containers::Environment;
use crate::document::Document;
use crate::report::Place;
use crate::source::Source;
use crate::template;

/// How far ahead a word of a scalar is looked for in the file. An escaped word is not found at all.
const LOOK_AHEAD_BYTES: usize = 300;

pub(crate) struct Manifest {
    pub source: Source,
    document: Document,
    /// The position of each line in the text.
    line_starts: Vec<usize>,
    /// The variables that are interpolated, if it is a Compose file.
    environment: Option<Rc<Environment>>,
}

/// Returns the node at a path of keys, which may be empty.
pub(crate) fn at<'a>(node: &'a Node, path: &str) -> Option<&'a Node> {
    path.split_terminator('.').try_fold(node, Node::get)
}

/// Returns the items of the list at a path. A scalar is a list of one.
pub(crate) fn items<'a>(node: &'a Node, path: &str) -> &'a [Node] {
    match at(node, path) {
        Some(Node { content: Content::List(items), .. }) => items,
        Some(scalar) if scalar.text().is_some() => std::slice::from_ref(scalar),
        _ => &[],
    }
}

pub(crate) fn entries<'a>(node: &'a Node, path: &str) -> &'a [Entry] {
    at(node, path).and_then(Node::entries).unwrap_or_default()
}

impl Manifest {
    pub fn parse(source: Source, environment: Option<Rc<Environment>>) -> Result<Self, ImportError> {
        let line_starts = std::iter::once(0).chain(source.text.match_indices('\n').map(|(at, _)| at + 1)).collect();
        Ok(Self { document: Document::parse(&source, &[])?, source, line_starts, environment })
    }

    pub fn root(&self) -> &Node {
        &self.document.root
    }

    /// Returns a copy of a node with the texts that it has in the file.
    pub(crate) fn as_written(&self, node: &Node) -> Node {
        fn restore(node: &mut Node, document: &Document) {
            match (document.text(node), &mut node.content) {
                (Some(written), Content::Plain(text) | Content::Quoted(text)) => *text = written,
                (_, Content::List(items)) => items.iter_mut().for_each(|item| restore(item, document)),
                (_, Content::Map(entries)) => entries.iter_mut().for_each(|entry| restore(&mut entry.value, document)),
                _ => {}
            }
        }
        let mut copy = node.clone();
        restore(&mut copy, &self.document);
        copy
    }

    pub fn place(&self, node: &Node) -> Place {
        self.source.place(node.line)
    }

    pub fn text(&self, node: &Node) -> String {
        self.filled(&self.document.text(node).unwrap_or_default())
    }

    pub(crate) fn text_at(&self, node: &Node, path: &str) -> Option<String> {
        at(node, path).filter(|node| node.text().is_some()).map(|node| self.text(node))
    }

    fn filled(&self, text: &str) -> String {
        self.environment.as_ref().map_or_else(|| text.to_owned(), |environment| environment.interpolate(text))
    }

    /// Returns a number of copies with its place, unless it is a variable without a value.
    pub fn count(&self, node: &Node) -> Option<(usize, Place)> {
        Some((template::evaluate(&self.text(node)).text()?.parse().ok()?, self.place(node)))
    }

    /// Returns a file that is written in a scalar.
    pub fn embedded(&self, node: &Node) -> Source {
        let mut lines = self.lines(node, false);
        lines.extend(lines.is_empty().then(|| (node.line, String::new())));
        self.collect(lines)
    }

    /// Returns the command in these keys, with the lines that it has in the file. A flag is on one line with its values.
    pub fn command(&self, container: &Node, keys: &[&str]) -> Source {
        let mut lines: Vec<(usize, String)> = Vec::new();
        for (line, text) in keys.iter().flat_map(|key| items(container, key)).flat_map(|item| self.lines(item, true)) {
            match lines.last_mut() {
                Some((_, flag)) if flag.starts_with("--") && !text.starts_with('-') && !text.trim().contains(' ') => {
                    flag.extend([" ", &text]);
                }
                _ => lines.push((line, text)),
            }
        }
        self.collect(lines)
    }

    fn collect(&self, lines: Vec<(usize, String)>) -> Source {
        let mut source = Source::empty(&self.source.name);
        for (line, text) in lines {
            source.push(&self.filled(&text), self.source.place(line));
        }
        source
    }

    /// Returns the lines of a scalar with their numbers. With `unfolds`, the lines that YAML has joined are split again.
    fn lines(&self, node: &Node, unfolds: bool) -> Vec<(usize, String)> {
        let mut position = self.line_starts.get(node.line.saturating_sub(1)).copied().unwrap_or_default();
        let line_at = |position: usize| self.line_starts.partition_point(|start| *start <= position);
        let mut lines = Vec::new();
        for text in self.document.text(node).unwrap_or_default().lines() {
            let mut current = (line_at(position), String::new());
            for word in text.split_inclusive(' ') {
                let rest = &self.source.text[position..];
                let found = rest[..rest.floor_char_boundary(LOOK_AHEAD_BYTES + word.len())].find(word.trim());
                position += found.map_or(0, |at| at + word.trim().len());
                if current.1.trim().is_empty() {
                    current.0 = line_at(position);
                } else if unfolds && line_at(position) != current.0 {
                    lines.push(std::mem::replace(&mut current, (line_at(position), String::new())));
                }
                current.1.push_str(word);
            }
            lines.push(current);
        }
        lines
    }
}
