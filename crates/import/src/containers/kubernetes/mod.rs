//! Lists the containers of Kubernetes workloads, with their `ConfigMap`s, and the clusters of Zalando's Postgres operator.

use ha_lab_typed::yaml::{Entry, Node};

use super::manifest::{Manifest, at, entries, items};
use super::{Container, Containers, Platform, Variable};
use crate::ImportError;
use crate::foreign::{self, Foreign};
use crate::source::Source;

pub(super) fn is_kubernetes(source: &Source) -> bool {
    ["apiVersion:", "kind:"].iter().all(|key| source.text.lines().any(|line| line.starts_with(key)))
}

/// A resource, and the document that has it.
type Resource<'a> = (&'a Manifest, &'a Node);

pub(super) fn read(files: &[Source], containers: &mut Containers) -> Result<(), ImportError> {
    let files = files.iter().filter(|file| is_kubernetes(file) && foreign::recognize(file) != Some(Foreign::Helm));
    let manifests = files.flat_map(documents).map(Manifest::parse).collect::<Result<Vec<_>, _>>()?;
    let mut resources: Vec<Resource<'_>> = Vec::new();
    for manifest in &manifests {
        let root = manifest.root();
        resources.extend(
            items(root, "items").iter().chain(items(root, "objects")).chain([root]).map(|node| (manifest, node)),
        );
    }
    for &(manifest, resource) in &resources {
        let workload = Container {
            name: manifest.text_at(resource, "metadata.name").unwrap_or_default(),
            manifest: manifest.source.name.clone(),
            platform: Platform::Kubernetes,
            ..Container::default()
        };
        let replicas =
            at(resource, "spec.replicas").map_or(Some((1, manifest.place(resource))), |node| manifest.count(node));
        let (path, replicas) = match manifest.text_at(resource, "kind").unwrap_or_default().as_str() {
            "StatefulSet" | "Deployment" | "ReplicaSet" | "ReplicationController" => ("spec.template.spec", replicas),
            "DaemonSet" => ("spec.template.spec", None),
            "Pod" => ("spec", replicas),
            "postgresql" => {
                containers.add(zalando(manifest, resource, workload))?;
                continue;
            }
            _ => continue,
        };
        let Some(spec) = at(resource, path) else { continue };
        let pod = Pod { manifest, spec, resources: &resources };
        for node in items(spec, "containers") {
            containers.add(pod.container(node, Container { replicas: replicas.clone(), ..workload.clone() }))?;
        }
    }
    Ok(())
}

/// Returns the documents of a file that may have a workload or its configuration.
fn documents(file: &Source) -> Vec<Source> {
    let mut documents = vec![Source::empty(&file.name)];
    for (line, text) in file.lines() {
        match documents.last_mut() {
            Some(document) if !crate::transcript::separates_manifests(text) => document.push(text, file.place(line)),
            _ => documents.push(Source::empty(&file.name)),
        }
    }
    documents.retain(|document| is_kubernetes(document) && !document.text.contains("kind: CustomResourceDefinition"));
    documents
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

struct Pod<'a> {
    manifest: &'a Manifest,
    spec: &'a Node,
    resources: &'a [Resource<'a>],
}

impl<'a> Pod<'a> {
    /// Returns the entries of the `ConfigMap` or `Secret` whose name is at a path.
    fn data(&self, node: &Node, path: &str) -> Vec<(&'a Manifest, &'a Entry)> {
        let Some(name) = self.manifest.text_at(node, path) else { return Vec::new() };
        let (kind, key) = if path.contains("secret") { ("Secret", "stringData") } else { ("ConfigMap", "data") };
        let found = self.resources.iter().find(|(manifest, resource)| {
            resource.get("kind").and_then(Node::text) == Some(kind)
                && manifest.text_at(resource, "metadata.name").as_ref() == Some(&name)
        });
        found.map_or_else(Vec::new, |(manifest, resource)| {
            entries(resource, key).iter().map(|entry| (*manifest, entry)).collect()
        })
    }

    fn container(&self, node: &Node, mut container: Container) -> Container {
        let manifest = self.manifest;
        container.image = manifest.text_at(node, "image").unwrap_or_default();
        container.command = manifest.command(node, ["command", "args"]);
        // An init container often copies or writes the configuration, so the whole pod's files count.
        for volume in items(self.spec, "volumes") {
            for (owner, entry) in
                ["configMap.name", "secret.secretName"].iter().flat_map(|path| self.data(volume, path))
            {
                container.mount(&entry.key, &owner.embedded(&entry.value));
            }
        }
        for init in items(self.spec, "initContainers") {
            container.mount("init.sh", &manifest.command(init, ["command", "args"]));
            self.read_environment(init, &mut container);
        }
        self.read_environment(node, &mut container);
        container
    }

    fn read_environment(&self, node: &Node, container: &mut Container) {
        let mut add = |name: &str, key: &str, owner: &Manifest, value: &Node| {
            container
                .variables
                .push(Variable { name: name.to_owned(), ..Variable::new(key, &owner.text(value), owner.place(value)) });
            container.mount_variable(name, || owner.embedded(value));
            container.inputs.push(owner.source.name.clone());
        };
        for (owner, entry) in items(node, "envFrom").iter().flat_map(|item| self.data(item, "configMapRef.name")) {
            add(&entry.key, &entry.key, owner, &entry.value);
        }
        for item in items(node, "env") {
            let name = self.manifest.text_at(item, "name").unwrap_or_default();
            let key = self.manifest.text_at(item, "valueFrom.configMapKeyRef.key");
            let data = self.data(item, "valueFrom.configMapKeyRef.name");
            if let Some((owner, entry)) = data.iter().find(|(_, entry)| Some(&entry.key) == key.as_ref()) {
                add(&name, &entry.key, owner, &entry.value);
            } else if let Some(value) = item.get("value") {
                add(&name, "value", self.manifest, value);
            }
        }
    }
}
