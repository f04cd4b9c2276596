//! Lists the containers of Kubernetes workloads, and the clusters of Zalando's Postgres operator.

mod pod;

use ha_lab_typed::yaml::{Entry, Node};

use self::pod::Pod;
use super::manifest::{Manifest, at, entries, items};
use super::{Container, Listing, Platform};
use crate::foreign::{self, Foreign};
use crate::limits::MAX_RESOURCES;
use crate::source::Source;
use crate::{ImportError, Problem, deployment, paths};

/// The name of the system that the manifests form, if they have one namespace and no variants.
pub(super) const SYSTEM: &str = "kubernetes";
const CONTROLLERS: [&str; 5] = ["StatefulSet", "Deployment", "ReplicaSet", "ReplicationController", "DaemonSet"];

/// A resource, and the document that has it.
#[derive(Clone, Copy)]
struct Resource<'a> {
    manifest: &'a Manifest,
    node: &'a Node,
}

impl Resource<'_> {
    fn kind(&self) -> &str {
        let kind = self.node.get("kind").or(self.manifest.root().get("kind"));
        // The items of the API's own lists, such as a `PodList`, have no kind.
        kind.and_then(Node::text).unwrap_or_default().trim_end_matches("List")
    }

    fn name(&self) -> String {
        self.manifest.text_at(self.node, "metadata.name").unwrap_or_default()
    }

    fn namespace(&self) -> String {
        let stated = self.manifest.text_at(self.node, "metadata.namespace");
        stated.filter(|name| !name.is_empty()).unwrap_or_else(|| "default".into())
    }

    fn is_workload(&self) -> bool {
        CONTROLLERS.contains(&self.kind()) || matches!(self.kind(), "Pod" | "postgresql")
    }

    /// Whether another workload's controller has made this one, as `kubectl get all` shows.
    fn is_owned_by(&self, other: &Self) -> bool {
        let is_owner = |owner: &Node| {
            let [kind, name] = ["kind", "name"].map(|key| self.manifest.text_at(owner, key).unwrap_or_default());
            // A list may have a Deployment and its pods, but not the ReplicaSet between them.
            let is_indirect = kind == "ReplicaSet" && other.kind() == "Deployment";
            kind == other.kind() && name == other.name()
                || is_indirect && name.rsplit_once('-').is_some_and(|(start, _)| start == other.name())
        };
        items(self.node, "metadata.ownerReferences").iter().any(is_owner)
            && other.is_workload()
            && (other.namespace() == self.namespace() || at(self.node, "metadata.namespace").is_none())
    }
}

pub(super) fn read(files: &[Source], listing: &mut Listing) -> Result<(), ImportError> {
    let mut manifests = Vec::new();
    for file in files {
        let mut documents = deployment::documents(file);
        documents.retain(|document| !document.text.contains("kind: CustomResourceDefinition"));
        if documents.is_empty() || foreign::recognize(file) == Some(Foreign::Helm) {
            continue;
        }
        for mut document in documents {
            document.is_in_folder = file.is_in_folder;
            listing
                .attempt(&document, |_| Manifest::parse(document.clone(), None).map(|parsed| manifests.push(parsed)));
        }
    }
    let mut resources = Vec::new();
    for manifest in &manifests {
        let root = manifest.root();
        let listed = root.get("items").or(root.get("objects")).map(|list| items(list, ""));
        resources.extend(listed.unwrap_or(std::slice::from_ref(root)).iter().map(|node| Resource { manifest, node }));
    }
    if resources.len() > MAX_RESOURCES {
        return Err(Problem::TooManyConfigurations.into());
    }
    let is_own =
        |resource: &&Resource<'_>| resource.is_workload() && !resources.iter().any(|other| resource.is_owned_by(other));
    let workloads: Vec<Resource<'_>> = resources.iter().filter(is_own).copied().collect();
    let systems = systems(&workloads);
    workloads.iter().zip(systems).try_for_each(|(workload, system)| add(*workload, system, &resources, listing))
}

/// Returns the system of each workload. Those of other namespaces are separate, and so are variants with one name.
fn systems(workloads: &[Resource<'_>]) -> Vec<String> {
    let names: Vec<_> =
        workloads.iter().map(|each| (each.namespace(), each.name(), &each.manifest.source.name)).collect();
    let has_namespaces = names.iter().any(|(namespace, ..)| *namespace != names[0].0);
    let variants = |at: usize| {
        let (namespace, name, file) = &names[at];
        names
            .iter()
            .filter(move |other| other.0 == *namespace && other.1 == *name && other.2 != *file)
            .map(|other| other.2)
    };
    let system = |at: usize| {
        let (namespace, _, file) = &names[at];
        let is_beside = |other: &String| paths::folder(other) == paths::folder(file);
        if variants(at).any(is_beside) {
            (*file).clone()
        } else if (0..names.len())
            .any(|other| is_beside(names[other].2) && variants(other).any(|copy| !is_beside(copy)))
        {
            Some(paths::folder(file)).filter(|folder| !folder.is_empty()).unwrap_or(SYSTEM).to_owned()
        } else if has_namespaces {
            format!("namespace/{namespace}")
        } else {
            SYSTEM.to_owned()
        }
    };
    (0..names.len()).map(system).collect()
}

fn add(
    workload: Resource<'_>,
    system: String,
    resources: &[Resource<'_>],
    listing: &mut Listing,
) -> Result<(), ImportError> {
    let Resource { manifest, node } = workload;
    let replicas = at(node, "spec.replicas").map_or(Some((1, manifest.place(node))), |count| manifest.count(count));
    let base = Container {
        name: workload.name(),
        manifest: manifest.source.name.clone(),
        system,
        namespace: Some(workload.namespace()),
        platform: Platform::Kubernetes,
        replicas: replicas.filter(|_| workload.kind() != "DaemonSet"),
        ..Container::default()
    };
    let spec = match workload.kind() {
        "postgresql" => return listing.add(zalando(manifest, node, base)),
        "Pod" => node.get("spec"),
        _ => at(node, "spec.template.spec"),
    };
    let Some(spec) = spec else { return Ok(()) };
    let pod = Pod { workload, spec, resources };
    items(spec, "containers").iter().try_for_each(|container| listing.add(pod.container(container, base.clone())))
}

fn zalando(manifest: &Manifest, cluster: &Node, workload: Container) -> Container {
    let mut file = Source::empty(&workload.manifest);
    for line in ["kubernetes: {}", "bootstrap:", " dcs:"] {
        file.push(line, manifest.place(cluster));
    }
    for Entry { key, value, .. } in entries(cluster, "spec.patroni").iter().filter(|entry| entry.value.text().is_some())
    {
        file.push(&format!("  {key}: {}", manifest.text(value)), manifest.place(value));
    }
    let replicas = at(cluster, "spec.numberOfInstances").and_then(|node| manifest.count(node));
    let files = vec![("SPILO_CONFIGURATION".into(), file)];
    Container { image: "spilo".into(), platform: Platform::Operator, replicas, files, ..workload }
}
