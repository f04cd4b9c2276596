//! Recognizes other products' YAML files, which people open by mistake.

use ha_lab_typed::yaml::Node;

use super::mistake::MistakeKind;

/// A product's name, the lab's table for it, and top-level keys of its configuration.
const FILES: [(&str, Option<&str>, &[&str]); 5] = [
    (
        "Patroni",
        Some("patroni"),
        &["scope", "restapi", "bootstrap", "postgresql", "etcd3", "etcd", "consul", "tags", "watchdog"],
    ),
    (
        "etcd",
        Some("etcd"),
        &["data-dir", "initial-cluster", "listen-client-urls", "listen-peer-urls", "advertise-client-urls"],
    ),
    ("MongoDB", Some("mongodb"), &["systemLog", "processManagement", "net", "storage"]),
    ("Kubernetes", None, &["apiVersion", "kind", "metadata", "spec"]),
    ("Docker Compose", None, &["services", "volumes", "networks", "version"]),
];

/// Returns the mistake to report if a document has at least two keys of a product's file.
pub(super) fn recognize(root: &Node) -> Option<MistakeKind> {
    if ["database", "pool", "app", "load_balancers", "events"].iter().any(|key| root.get(key).is_some()) {
        return None;
    }
    let (title, product, _) =
        FILES.iter().find(|(.., keys)| keys.iter().filter(|key| root.get(key).is_some()).count() >= 2)?;
    Some(MistakeKind::ConfigFile { title, product: *product })
}
