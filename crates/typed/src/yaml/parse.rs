//! Builds the tree from the parser's events, within limits.
//!
//! An alias is charged the full size of what it repeats before it is copied, so a small text can't expand into a large tree.

use granit_parser::{Event, Parser, ScalarStyle, Tag};
use serde_json::Map;

use super::{Content, Entry, Error, ErrorKind, Node};
use crate::json::shorten;

/// The maximum nesting of lists and mappings.
const MAX_DEPTH: usize = 32;
/// The maximum number of keys and values.
const MAX_VALUES: usize = 50_000;

/// Parses one document of at most `max_bytes` bytes, also after its aliases are expanded.
///
/// # Errors
///
/// Returns the first syntax error, duplicate key or exceeded limit, or the start of a second document.
pub fn parse(text: &str, max_bytes: usize) -> Result<Node, Error> {
    if text.len() > max_bytes {
        return Err(Error { line: 1, kind: ErrorKind::TooLarge(max_bytes) });
    }
    let text = text.trim_start_matches('\u{feff}');
    let mut tree = Tree { max_bytes, ..Tree::default() };
    let mut document_line = 1;
    for event in Parser::new_from_str(text) {
        let (event, span) = event.map_err(|error| Error::of(&error, text))?;
        let line = span.start.line();
        let fail = |kind| Error { line, kind };
        match event {
            Event::DocumentStart { .. } => document_line = line,
            // A final `---` starts a document with nothing in it.
            Event::Scalar { style: ScalarStyle::Plain { implicit: true, .. }, .. } if tree.open.is_empty() => {}
            _ if event.is_node() && tree.root.is_some() => {
                return Err(Error { line: document_line, kind: ErrorKind::SeveralDocuments });
            }
            Event::Scalar { value, style, anchor_id, tag, .. } => {
                let size = Size { values: 1, bytes: value.len(), depth: 0 };
                let content = scalar(value.into_owned(), style, tag.as_deref()).map_err(fail)?;
                tree.charge(size).map_err(fail)?;
                tree.add(Node { line, content }, size, anchor_id)?;
            }
            Event::Alias { anchor_id, .. } => tree.repeat(anchor_id, line)?,
            Event::SequenceStart { anchor_id, .. } => tree.open(false, anchor_id, line).map_err(fail)?,
            Event::MappingStart { anchor_id, .. } => tree.open(true, anchor_id, line).map_err(fail)?,
            Event::SequenceEnd { .. } | Event::MappingEnd { .. } => tree.close()?,
            _ => {}
        }
    }
    Ok(tree.root.unwrap_or(Node { line: 1, content: Content::Empty }))
}

fn scalar(text: String, style: ScalarStyle, tag: Option<&Tag>) -> Result<Content, ErrorKind> {
    Ok(match (style, tag.map(Tag::core_suffix)) {
        // An application's own tag would silently take the first word from a text such as `!important note`.
        (_, Some(None)) => return Err(ErrorKind::SpecialCharacter),
        (ScalarStyle::Plain { implicit: true, .. }, _) => Content::Empty,
        (ScalarStyle::Plain { .. }, tag) if tag != Some(Some("str")) => Content::Plain(text),
        _ => Content::Quoted(text),
    })
}

#[derive(Clone, Copy, Default)]
struct Size {
    values: usize,
    bytes: usize,
    /// The levels of lists and mappings.
    depth: usize,
}

/// A list or mapping that isn't complete yet.
struct Collection {
    line: usize,
    is_map: bool,
    anchor_id: usize,
    /// The items, or keys and values in turn.
    children: Vec<Node>,
    size: Size,
}

#[derive(Default)]
struct Tree {
    max_bytes: usize,
    total: Size,
    open: Vec<Collection>,
    /// The anchored nodes, by their IDs.
    anchors: Vec<Option<(Node, Size)>>,
    root: Option<Node>,
}

impl Tree {
    fn charge(&mut self, size: Size) -> Result<(), ErrorKind> {
        self.total.values += size.values;
        self.total.bytes += size.bytes;
        if self.open.len() + size.depth > MAX_DEPTH {
            Err(ErrorKind::TooDeep)
        } else if self.total.values > MAX_VALUES || self.total.bytes > self.max_bytes {
            Err(ErrorKind::TooManyValues)
        } else {
            Ok(())
        }
    }

    fn open(&mut self, is_map: bool, anchor_id: usize, line: usize) -> Result<(), ErrorKind> {
        let size = Size { values: 1, bytes: 0, depth: 1 };
        self.charge(size)?;
        self.open.push(Collection { line, is_map, anchor_id, children: Vec::new(), size });
        Ok(())
    }

    fn close(&mut self) -> Result<(), Error> {
        let Some(Collection { line, is_map, anchor_id, children, size }) = self.open.pop() else { return Ok(()) };
        let content = if is_map { Content::Map(entries(children)?) } else { Content::List(children) };
        self.add(Node { line, content }, size, anchor_id)
    }

    fn repeat(&mut self, anchor_id: usize, line: usize) -> Result<(), Error> {
        // An alias inside its own anchor finds nothing.
        let anchored = self.anchors.get(anchor_id).and_then(Option::as_ref);
        let size = anchored.ok_or(Error { line, kind: ErrorKind::UnknownAlias })?.1;
        self.charge(size).map_err(|kind| Error { line, kind })?;
        let content = self.anchors[anchor_id].as_ref().map_or(Content::Empty, |(node, _)| node.content.clone());
        self.add(Node { line, content }, size, 0)
    }

    /// Adds a complete node, whose size has been charged.
    fn add(&mut self, node: Node, size: Size, anchor_id: usize) -> Result<(), Error> {
        if anchor_id > 0 {
            // The anchor keeps a copy.
            self.charge(size).map_err(|kind| Error { line: node.line, kind })?;
            self.anchors.resize(self.anchors.len().max(anchor_id + 1), None);
            self.anchors[anchor_id] = Some((node.clone(), size));
        }
        match self.open.last_mut() {
            Some(parent) => {
                parent.size.values += size.values;
                parent.size.bytes += size.bytes;
                parent.size.depth = parent.size.depth.max(size.depth + 1);
                parent.children.push(node);
            }
            None => self.root = Some(node),
        }
        Ok(())
    }
}

/// Pairs keys with values, and expands merge keys.
fn entries(children: Vec<Node>) -> Result<Vec<Entry>, Error> {
    let (mut entries, mut merged, mut lines) = (Vec::new(), Vec::new(), Map::new());
    let mut children = children.into_iter();
    while let (Some(Node { line, content }), Some(mut value)) = (children.next(), children.next()) {
        let is_merge = matches!(&content, Content::Plain(key) if key == "<<");
        let (Content::Plain(key) | Content::Quoted(key)) = content else {
            return Err(Error { line, kind: ErrorKind::SpecialCharacter });
        };
        if let Some(first) = lines.insert(key.clone(), line.into()).and_then(|first| first.as_u64()) {
            return Err(Error { line, kind: ErrorKind::DuplicateKey(shorten(&key), first as usize) });
        }
        if value.content == Content::Empty {
            value.line = line;
        }
        match value.content {
            Content::List(sources) if is_merge => merged.extend(sources),
            _ if is_merge => merged.push(value),
            _ => entries.push(Entry { line, key, value }),
        }
    }
    for Node { line, content } in merged {
        let Content::Map(inherited) = content else { return Err(Error { line, kind: ErrorKind::SpecialCharacter }) };
        entries.extend(inherited.into_iter().filter(|entry| lines.insert(entry.key.clone(), 0.into()).is_none()));
    }
    Ok(entries)
}
