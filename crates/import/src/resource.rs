//! Finds the Kubernetes resources in a file: YAML documents, JSON objects, and the items of lists.

use std::collections::BTreeSet;
use std::rc::Rc;

use ha_lab_typed::yaml::{Content, Node};

use crate::manifest::Manifest;
use crate::read::{indent, is_lab_file, key};
use crate::source::Source;
use crate::{ImportError, Place, transcript};

/// The kinds that are read. They are recognized in any case, although the API server is strict.
const KINDS: &str =
    "Deployment StatefulSet DaemonSet Pod Service PodDisruptionBudget HorizontalPodAutoscaler ConfigMap Secret";
const WORKLOADS: [&str; 7] =
    ["StatefulSet", "Deployment", "ReplicaSet", "ReplicationController", "DaemonSet", "Pod", "postgresql"];

/// A resource, whose nodes have the line numbers of its document.
pub(crate) struct Resource {
    pub id: ResourceId,
    pub kind: String,
    pub node: Node,
    pub manifest: Rc<Manifest>,
}

/// A file's name, and an index among its resources. Unlike a line, it survives edits.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ResourceId {
    pub file: String,
    pub index: usize,
}

/// A value in a resource, and the line of its key.
#[derive(Clone, Copy)]
pub(crate) struct Field<'a> {
    source: &'a Source,
    line: usize,
    pub node: &'a Node,
}

impl Resource {
    pub fn root(&self) -> Field<'_> {
        Field { source: &self.manifest.source, line: self.node.line, node: &self.node }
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

    pub(crate) fn is_workload(&self) -> bool {
        WORKLOADS.contains(&self.kind.as_str())
    }

    /// Whether the controller of another workload has made this one.
    pub(crate) fn is_owned_by(&self, other: &Self) -> bool {
        let is_owner = |owner: &Field| {
            let (kind, name) = (owner.text("kind"), owner.text("name"));
            // A list may have a Deployment and its pods, but not the ReplicaSet between them.
            let is_indirect = kind == "ReplicaSet" && other.kind == "Deployment";
            kind == other.kind && name == other.name()
                || is_indirect && name.rsplit_once('-').is_some_and(|(start, _)| start == other.name())
        };
        self.root().items("metadata.ownerReferences").iter().any(is_owner)
            && other.is_workload()
            && (other.namespace() == self.namespace() || self.root().get("metadata.namespace").is_none())
    }

    /// Whether a controller has made it from a workload, as `kubectl get all` shows.
    pub(crate) fn is_generated(&self) -> bool {
        matches!(self.kind.as_str(), "Pod" | "ReplicaSet") && self.root().stated("metadata.ownerReferences").is_some()
    }
}

impl<'a> Field<'a> {
    pub fn place(self) -> Place {
        self.source.place(self.line)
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

/// Adds the resources of one of a file's [`documents`] to the file's earlier ones.
pub(crate) fn read(document: &Source, resources: &mut Vec<Resource>) -> Result<(), ImportError> {
    let manifest = Rc::new(Manifest::parse(document.clone(), None)?);
    let root = manifest.root();
    let nodes = match root.get("items").or(root.get("objects")).map(|list| &list.content) {
        Some(Content::List(items)) => items,
        _ => std::slice::from_ref(root),
    };
    for node in nodes {
        // The items of the API's own lists, such as a `DeploymentList`, have no kind.
        let written = node.get("kind").or(root.get("kind")).map_or_default(|kind| manifest.text(kind));
        let written = written.trim_end_matches("List");
        let kind = known_kind(written).unwrap_or(written).to_owned();
        let id = ResourceId { file: document.name.clone(), index: resources.len() };
        resources.push(Resource { id, kind, node: manifest.as_written(node), manifest: Rc::clone(&manifest) });
    }
    Ok(())
}

/// Returns the right spelling of a kind that is read.
pub(crate) fn known_kind(written: &str) -> Option<&'static str> {
    KINDS.split(' ').find(|kind| kind.eq_ignore_ascii_case(written))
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
        let (mut current, mut keys) = (Source::empty(&file.name), BTreeSet::new());
        for (line, text) in piece.lines() {
            let is_separator = transcript::separates_manifests(text);
            // `cat` joins files without a separator, so a repeated `apiVersion` or `kind` starts the next resource.
            let top_key = key(text).filter(|_| indent(text) == 0).unwrap_or_default();
            if matches!(top_key, "apiVersion" | "kind") && keys.contains(top_key) && keys.contains("metadata") {
                documents.push(std::mem::replace(&mut current, Source::empty(&file.name)));
            }
            if current.text.is_empty() {
                keys.clear();
            }
            keys.insert(top_key);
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

pub(crate) fn is_json(text: &str) -> bool {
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
