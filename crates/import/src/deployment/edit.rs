//! Changes a field of a manifest in its own style: block YAML, flow YAML or JSON.
//!
//! Nodes know only their line. So each plausible edit of that line is tried, and one counts only if the file then parses to
//! the same resources with just that change. This also keeps an edit from reaching other fields through an anchor.

use ha_lab_typed::yaml::{Content, Node};
use serde_json::{Value as Json, json};

use super::files::read;
use crate::read::indent;
use crate::resource::{Resource, ResourceId, is_json};
use crate::review::Edit;
use crate::source::Source;
use crate::{File, paths, template};

/// The step of a path that stands for a new first item of a list.
pub(crate) const NEW_ITEM: &str = "+";
/// The most bytes that are parsed to find one edit.
const MAX_TRIED_BYTES: usize = 4 << 20;

/// Sets the field at a path of keys and indices, and describes the edit. A variable is never overwritten.
pub(crate) fn set(files: &mut [File], id: &ResourceId, path: &str, value: &Json) -> Option<Edit> {
    let file = files.iter_mut().find(|file| file.name == id.file)?;
    let resources = read(file).ok()?;
    let trees = |all: &[Resource]| all.iter().map(|each| to_json(&each.node)).collect::<Vec<_>>();
    let mut expected = trees(&resources);
    let Resource { node: root, manifest, .. } = resources.get(id.index)?;
    let (mut node, mut tree) = (root, &mut expected[id.index]);
    let mut steps = path.split('.').peekable();
    while let Some(child) = steps.peek().and_then(|step| child(node, step)) {
        (node, tree) = (child, tree.pointer_mut(&format!("/{}", steps.next()?))?);
    }
    if node.text().is_some_and(template::has_variable) {
        return None;
    }
    let line = match path.strip_suffix(NEW_ITEM) {
        Some(list) => format!("{}: [{}]", list.trim_end_matches('.'), flow(value)),
        None => format!("{path}: {}", flow(value)),
    };
    let edit = match steps.peek() {
        Some(_) => Edit::Add { file: file.name.clone(), section: None, line },
        None => Edit::Set(manifest.place(node), line),
    };
    let added = steps
        .rfold(value.clone(), |inner, step| if step == NEW_ITEM { json!([inner]) } else { json!({ step: inner }) });
    match (tree, to_json(&ha_lab_typed::yaml::parse(&added.to_string(), MAX_TRIED_BYTES).ok()?)) {
        (Json::Object(entries), Json::Object(new)) => entries.extend(new),
        (Json::Array(items), Json::Array(new)) => *items = [new, std::mem::take(items)].concat(),
        (tree, new) => *tree = new,
    }
    let splices =
        splices(&file.text, &manifest.source, node, &added).into_iter().take(MAX_TRIED_BYTES / file.text.len());
    let mut candidates = splices.map(|(at, len, new)| {
        File::new(
            &file.name,
            [&file.text[..at], &with_line_breaks_of(&file.text, &new), &file.text[at + len..]].concat(),
        )
    });
    *file = candidates.find(|changed| read(changed).is_ok_and(|all| trees(&all) == expected))?;
    Some(edit)
}

/// Adds a resource to a YAML file, or else as a new file beside it.
pub(crate) fn add(files: &mut Vec<File>, beside: &ResourceId, resource: &Json) -> Option<Edit> {
    let file = files.iter_mut().find(|file| file.name == beside.file)?;
    let mut name = file.name.clone();
    // Without a final line break, the diff would have to show the last line.
    if is_json(&file.text)
        || !file.text.ends_with('\n')
        || file.text.lines().any(|line| line.starts_with("```") || line == "EOF")
    {
        name = format!("{}-pdb.yaml", name.trim_end_matches(paths::extension(&name)).trim_end_matches('.'));
        if files.iter().any(|other| other.name == name) {
            return None;
        }
        files.push(File::new(&name, block(resource, 0)));
    } else {
        file.text += &with_line_breaks_of(&file.text, &["---\n", &block(resource, 0)].concat());
    }
    Some(Edit::Add { file: name, section: None, line: flow(resource) })
}

fn with_line_breaks_of(file: &str, text: &str) -> String {
    text.replace('\n', if file.contains("\r\n") { "\r\n" } else { "\n" })
}

fn child<'a>(node: &'a Node, step: &str) -> Option<&'a Node> {
    if let Content::List(items) = &node.content { items.get(step.parse::<usize>().ok()?) } else { node.get(step) }
}

/// Returns a node as JSON in which every scalar is a string.
pub(super) fn to_json(node: &Node) -> Json {
    match &node.content {
        Content::List(items) => items.iter().map(to_json).collect(),
        Content::Map(entries) => entries.iter().map(|entry| (entry.key.clone(), to_json(&entry.value))).collect(),
        _ => node.text().filter(|_| !node.is_null()).into(),
    }
}

/// Returns the edits that may merge a value into a node: a position, the number of bytes to remove, and the new text.
fn splices(text: &str, document: &Source, node: &Node, added: &Json) -> Vec<(usize, usize, String)> {
    let line_at = |number: usize| {
        let start: usize =
            text.split_inclusive('\n').take(document.place(number).line.saturating_sub(1)).map(str::len).sum();
        (start, text[start..].lines().next().unwrap_or_default())
    };
    let ((start, line), mut splices) = (line_at(node.line), Vec::new());
    let inline = if is_json(text) || added.is_object() || added.is_array() { flow(added) } else { scalar(added) };
    let mut replace =
        |old: &str| splices.extend(line.match_indices(old).map(|(at, _)| (start + at, old.len(), inline.clone())));
    match &node.content {
        Content::Plain(old) => replace(old),
        Content::Quoted(old) => {
            replace(&format!("\"{old}\""));
            replace(&format!("'{old}'"));
        }
        Content::Map(entries) if entries.is_empty() => replace("{}"),
        Content::List(items) if items.is_empty() => replace("[]"),
        Content::Empty => splices.extend(line.find(':').map(|at| (start + at + 1, 0, format!(" {inline}")))),
        Content::Map(_) | Content::List(_) => {
            let entries = node.entries().unwrap_or_default();
            // The first key of a container shares its line with the dash.
            if let Some(image) = entries.iter().find(|entry| entry.key == "image") {
                let (start, line) = line_at(image.line);
                let depth = line.len() - line.trim_start_matches([' ', '-']).len();
                splices.push((start + line.len(), 0, format!("\n{}", block(added, depth).trim_end())));
            }
            for (start, line) in [node.line, node.line + 1].map(line_at) {
                splices.push((start, 0, block(added, indent(line))));
            }
            let inner = inline.get(1..inline.len() - 1).unwrap_or_default();
            let margin = " ".repeat(indent(line_at(node.line + 1).1));
            for (at, _) in line.match_indices(if entries.is_empty() { '[' } else { '{' }) {
                let new = if at + 1 == line.len() { format!("\n{margin}{inner},") } else { format!("{inner}, ") };
                splices.push((start + at + 1, 0, new));
            }
        }
    }
    splices
}

/// Returns a value on one line, which is valid in both JSON and YAML.
fn flow(value: &Json) -> String {
    value.to_string().replace("\":", "\": ").replace(",\"", ", \"")
}

/// Returns a scalar in YAML, with quotes if a text might be read as something else.
fn scalar(value: &Json) -> String {
    let is_plain = |text: &&str| {
        text.starts_with(|ch: char| ch.is_ascii_alphabetic())
            && text.chars().all(|ch| ch.is_ascii_alphanumeric() || "-_./".contains(ch))
            && !["true", "false", "yes", "no", "on", "off", "y", "n", "null"].contains(&text.to_lowercase().as_str())
    };
    value.as_str().filter(is_plain).map_or_else(|| value.to_string(), str::to_owned)
}

/// Returns a value as lines of block YAML.
fn block(value: &Json, depth: usize) -> String {
    let margin = " ".repeat(depth);
    let entry = |(key, inner): (&String, &Json)| match inner {
        Json::Object(_) | Json::Array(_) => format!("{margin}{key}:\n{}", block(inner, depth + 2)),
        _ => format!("{margin}{key}: {}\n", scalar(inner)),
    };
    match value {
        Json::Object(entries) => entries.iter().map(entry).collect(),
        Json::Array(items) => {
            items.iter().map(|item| [&margin, "- ", block(item, depth + 2).trim_start()].concat()).collect()
        }
        _ => format!("{margin}{}\n", scalar(value)),
    }
}
