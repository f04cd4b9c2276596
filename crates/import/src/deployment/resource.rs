//! Finds the Kubernetes resources in a file: YAML documents, JSON objects, and the items of lists.

use ha_lab_typed::yaml::{Content, Node};

use super::DeploymentProblem;
use crate::document::Document;
use crate::read::{indent, is_lab_file, key};
use crate::source::Source;
use crate::{File, ImportError, Place, template, transcript};

/// The kinds that the scenario depends on. A document of another kind may be malformed.
const KINDS: [&str; 4] = ["Deployment", "Service", "PodDisruptionBudget", "HorizontalPodAutoscaler"];

/// A resource, whose nodes have the line numbers of its file.
pub(super) struct Resource {
    pub id: ResourceId,
    pub kind: String,
    pub node: Node,
}

/// A file's name, and an index among its resources. Unlike a line, it survives edits.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ResourceId {
    pub file: String,
    pub index: usize,
}

/// A value in a resource, and the line of its key.
#[derive(Clone, Copy)]
pub(super) struct Field<'a> {
    file: &'a str,
    line: usize,
    pub node: &'a Node,
}

impl Resource {
    pub fn root(&self) -> Field<'_> {
        Field { file: &self.id.file, line: self.node.line, node: &self.node }
    }

    pub fn name(&self) -> &str {
        self.root().text("metadata.name")
    }

    pub fn namespace(&self) -> &str {
        self.root().stated("metadata.namespace").map_or("default", Field::value)
    }

    /// Returns its name as `kubectl` takes it: `Service/web`.
    pub fn title(&self) -> String {
        format!("{}/{}", self.kind, self.name())
    }

    /// Whether a controller has made it from a workload, as `kubectl get all` shows.
    pub fn is_generated(&self) -> bool {
        matches!(self.kind.as_str(), "Pod" | "ReplicaSet") && self.root().stated("metadata.ownerReferences").is_some()
    }
}

impl<'a> Field<'a> {
    pub fn place(self) -> Place {
        Place::new(self.file, self.line)
    }

    /// Returns the entries of a mapping that aren't null.
    pub fn entries(self) -> impl Iterator<Item = (&'a str, Self)> {
        let entries = self.node.entries().unwrap_or_default().iter();
        entries
            .filter(|entry| !entry.value.is_null() && entry.value.content != Content::Empty)
            .map(move |entry| (entry.key.as_str(), Self { line: entry.line, node: &entry.value, ..self }))
    }

    /// Returns the value of a key, which may contain dots.
    pub fn child(self, key: &str) -> Option<Self> {
        self.entries().find(|(own, _)| *own == key).map(|(_, field)| field)
    }

    pub fn get(self, path: &str) -> Option<Self> {
        path.split('.').try_fold(self, Self::child)
    }

    /// Returns the value at a path, unless it is `{}`, `[]` or `""`.
    pub fn stated(self, path: &str) -> Option<Self> {
        self.get(path).filter(|field| !field.is_empty())
    }

    pub fn is_empty(self) -> bool {
        self.value().is_empty() && self.entries().next().is_none() && self.list().is_empty()
    }

    /// Returns the text of a scalar, and an empty one for anything else.
    pub fn value(self) -> &'a str {
        self.node.text().unwrap_or_default()
    }

    pub fn text(self, path: &str) -> &'a str {
        self.get(path).map_or("", Self::value)
    }

    pub fn list(self) -> Vec<Self> {
        let Content::List(items) = &self.node.content else { return Vec::new() };
        items.iter().map(|node| Self { line: node.line, node, ..self }).collect()
    }

    pub fn items(self, path: &str) -> Vec<Self> {
        self.get(path).map_or_else(Vec::new, Self::list)
    }
}

/// Whether a text has a Kubernetes resource, judging by its top-level keys.
pub(crate) fn is_manifest(text: &str) -> bool {
    !documents(&Source::new("", text)).is_empty()
}

pub(super) fn read(file: &File) -> Result<Vec<Resource>, ImportError> {
    let mut resources = Vec::new();
    for source in documents(&Source::new(&file.name, &file.text)) {
        let root = match parse(&source) {
            Ok(root) => root,
            Err(error) if source.text.lines().any(names_needed_kind) => return Err(error),
            Err(_) => continue,
        };
        let kind_of = |node: &Node| node.get("kind").and_then(Node::text).map(str::to_owned);
        // The items of the API's own lists, such as a `DeploymentList`, have no kind.
        let item_kind = kind_of(&root).unwrap_or_default().trim_end_matches("List").to_owned();
        let nodes = match root.get("items").or(root.get("objects")).map(|list| &list.content) {
            Some(Content::List(items)) => items.clone(),
            _ => vec![root],
        };
        for node in nodes {
            let id = ResourceId { file: file.name.clone(), index: resources.len() };
            resources.push(Resource { id, kind: kind_of(&node).unwrap_or_else(|| item_kind.clone()), node });
        }
    }
    Ok(resources)
}

fn names_needed_kind(line: &str) -> bool {
    line.contains("kind") && line.split(|ch: char| !ch.is_alphabetic()).any(|word| KINDS.contains(&word))
}

/// Returns the YAML documents and JSON objects of a file that are resources.
pub(crate) fn documents(file: &Source) -> Vec<Source> {
    if !file.text.contains("apiVersion") || is_lab_file(file) && !is_json(&file.text) {
        return Vec::new();
    }
    // The prompts and fences in a manifest are indented, and belong to its scripts and descriptions.
    let is_plain = |line: &str| {
        line.is_empty() || line.starts_with([' ', '#', '-']) || key(line).is_some_and(|key| !key.contains(' '))
    };
    let pieces = if file.text.lines().all(is_plain) && file.text.lines().any(|line| line.starts_with("kind:")) {
        vec![file.clone()]
    } else {
        transcript::pieces(file)
    };
    let mut documents = Vec::new();
    for piece in pieces {
        let mut current = Source::empty(&file.name);
        for (line, text) in piece.lines() {
            let is_separator = transcript::separates_manifests(text);
            if !is_separator {
                current.push(text, piece.place(line));
            }
            if is_separator || text.starts_with(['{', '}']) && text.ends_with('}') && is_json(&current.text) {
                documents.push(std::mem::replace(&mut current, Source::empty(&file.name)));
            }
        }
        documents.push(current);
    }
    documents.retain(|document| is_resource(&document.text));
    documents
}

pub(super) fn is_json(text: &str) -> bool {
    let start = text.trim_start_matches('\u{feff}').trim_start();
    start.strip_prefix('{').is_some_and(|rest| rest.trim_start().starts_with('"'))
}

fn is_resource(text: &str) -> bool {
    let keys = || text.lines().filter_map(|line| Some((indent(line), key(line)?.trim_matches('"'))));
    let margin = keys().filter(|(_, key)| !key.starts_with('#')).map(|(depth, _)| depth).min().unwrap_or(0);
    let flow = text.lines().find(|line| line.starts_with('{') && !is_json(text));
    ["apiVersion", "kind"].iter().all(|wanted| {
        flow.is_some_and(|line| line.contains(&format!("{wanted}: ")))
            || if is_json(text) {
                text.contains(&format!("\"{wanted}\""))
            } else {
                keys().any(|own| own == (margin, wanted))
            }
    })
}

fn parse(source: &Source) -> Result<Node, ImportError> {
    if let Some(line) = first_template_line(source) {
        return Err(DeploymentProblem::Template.at(source.place(line)));
    }
    let document = Document::parse(source, &[])?;
    let mut root = document.root.clone();
    restore(&mut root, &document, source);
    Ok(root)
}

/// Returns the first line that may add or remove fields. Templates in a block scalar are for the app or a sidecar.
fn first_template_line(source: &Source) -> Option<usize> {
    let mut block = None;
    for (number, line) in source.lines().filter(|(_, line)| !line.trim().is_empty()) {
        if block.is_some_and(|outer| indent(line) > outer) {
            continue;
        }
        let text = line.trim();
        if template::is_control_line(text) || template::expression_len(text) == Some(text.len()) {
            return Some(number);
        }
        let last = text.split(" #").next().and_then(|code| code.split_whitespace().last()).unwrap_or_default();
        block = last.starts_with(['|', '>']).then(|| indent(line));
    }
    None
}

/// Gives the nodes the texts and the line numbers that they have in the file.
fn restore(node: &mut Node, document: &Document, source: &Source) {
    node.line = source.place(node.line).line;
    match (document.text(node), &mut node.content) {
        (Some(written), Content::Plain(text) | Content::Quoted(text)) => *text = written,
        (_, Content::List(items)) => items.iter_mut().for_each(|item| restore(item, document, source)),
        (_, Content::Map(entries)) => {
            for entry in entries {
                entry.line = source.place(entry.line).line;
                restore(&mut entry.value, document, source);
            }
        }
        _ => {}
    }
}
