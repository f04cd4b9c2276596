//! Recognizes files that can't be imported, so that the user can be told what to bring instead.

use crate::read::{indent, key};
use crate::source::Source;

/// A kind of file that can't be imported.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Foreign {
    /// The values or a template of a Helm chart.
    Helm,
    /// A kustomization.
    Kustomize,
    /// An Ansible playbook or list of tasks.
    Ansible,
    /// A Dockerfile without a Compose file.
    Dockerfile,
    /// A Compose file or Kubernetes manifest in which no known product has a configuration.
    Containers,
    /// A resource of this operator, which generates the configuration.
    Operator(&'static str),
    /// The configuration of this product, with its name in a scenario if the lab simulates it.
    Product(&'static str, Option<&'static str>),
}

/// The text by which each kind is recognized.
const MARKERS: [(&str, Foreign); 18] = [
    (" .Values.", Foreign::Helm),
    ("kind: HelmRelease", Foreign::Helm),
    ("kind: Kustomization", Foreign::Kustomize),
    ("postgresql.cnpg.io", Foreign::Product("CloudNativePG", None)),
    ("kind: PostgresCluster", Foreign::Operator("Crunchy PGO")),
    ("kind: RedisFailover", Foreign::Operator("Redis Operator")),
    ("redis.opstreelabs.in", Foreign::Operator("Redis Operator")),
    ("kind: ZookeeperCluster", Foreign::Operator("ZooKeeper Operator")),
    ("kind: EtcdCluster", Foreign::Operator("etcd Operator")),
    ("group_replication_group_name", Foreign::Product("MySQL Group Replication", Some("mysql-group-replication"))),
    ("[server default]", Foreign::Product("MHA", Some("mha"))),
    ("[mysqld]", Foreign::Product("MySQL", None)),
    ("replSetName", Foreign::Product("MongoDB", Some("mongodb"))),
    ("log.dirs=", Foreign::Product("Kafka", Some("kafka"))),
    ("totem {", Foreign::Product("Corosync", Some("pacemaker-corosync"))),
    ("backend_hostname0", Foreign::Product("Pgpool-II", None)),
    ("promote_command", Foreign::Product("repmgr", None)),
    ("[pgbouncer]", Foreign::Product("PgBouncer", None)),
];

/// Top-level keys that are typical of a chart's values.
const HELM_KEYS: [&str; 10] = [
    "replicaCount",
    "replicas",
    "nameOverride",
    "fullnameOverride",
    "architecture",
    "image",
    "persistence",
    "sentinel",
    "serviceAccount",
    "resources",
];

pub(crate) fn recognize(source: &Source) -> Option<Foreign> {
    let has_key = |wanted: &str| source.text.lines().any(|line| indent(line) == 0 && key(line) == Some(wanted));
    let starts = |prefix: &str| source.text.lines().any(|line| line.starts_with(prefix));
    // A kustomization needn't state its kind.
    if crate::paths::base_name(&source.name).to_lowercase().split('.').next() == Some("kustomization") {
        Some(Foreign::Kustomize)
    } else if let Some((_, kind)) = MARKERS.iter().find(|(marker, _)| source.text.contains(marker)) {
        Some(*kind)
    } else if crate::containers::is_manifest(source) {
        Some(Foreign::Containers)
    } else if has_key("replicaCount") || HELM_KEYS.iter().filter(|key| has_key(key)).count() > 1 {
        Some(Foreign::Helm)
    } else if starts("- hosts:") || starts("- name:") && !starts("- name: ETCD_") {
        Some(Foreign::Ansible)
    } else {
        starts("FROM ").then_some(Foreign::Dockerfile)
    }
}
