//! Reads and writes the scenario fields that a table names.
//!
//! A table gives the path of an ensemble's field as in a cluster, and a load balancer's both as in a pool and as in a proxy.
//! [`locate`] finds the path that applies to a given document.

use ha_lab_typed::Path;
use serde_json::Value;

use super::super::defaults::complete;
use super::super::ranges::range_of;
use super::super::timings::set_in;

/// The path of a cluster's ensemble.
pub(super) const CLUSTER_ENSEMBLE: &str = "system.cluster.manager";
/// The path of the ensemble at which a master holds its lease.
pub(super) const LEASE_ENSEMBLE: &str = "system.master_standby.decision.manager.ensemble";
/// The path of a pool's load balancer.
pub(super) const POOL_BALANCER: &str = "system.pool.balancer";

/// Scenario fields by path, in the order in which they are written.
pub(super) type Fields = Vec<(String, Value)>;

/// Returns a table's path as it applies to a complete document, or `None` if the document has another kind of system or router.
pub(super) fn locate(document: &Value, path: &str) -> Option<String> {
    let has = |path: &str| Path::of(path).get(document).is_some();
    let path = match path.strip_prefix(CLUSTER_ENSEMBLE) {
        Some(rest) if has(LEASE_ENSEMBLE) => format!("{LEASE_ENSEMBLE}{rest}"),
        _ => path.to_owned(),
    };
    // Pools and workers have their own load balancer, and don't use the router.
    let is_unused = path.starts_with("router") && (has("system.pool") || has("system.cluster.data.workers"));
    let kind = path.split('.').take(2).collect::<Vec<_>>().join(".");
    (has(&kind) && !is_unused).then_some(path)
}

/// Returns the value at a table's path in a complete document.
pub(super) fn get<'a>(document: &'a Value, path: &str) -> Option<&'a Value> {
    Path::of(&locate(document, path)?).get(document)
}

/// Returns the document with those fields set that apply to it.
pub(super) fn write(document: &Value, fields: Fields) -> Value {
    let layout = complete(document);
    let mut written = document.clone();
    for (path, value) in fields {
        if let Some(path) = locate(&layout, &path) {
            set_in(&mut written, &path, value);
        }
    }
    written
}

/// The field that determines the number of nodes.
#[derive(Clone, Copy)]
pub(super) struct NodeField {
    pub path: &'static str,
    /// The nodes that the field doesn't count.
    pub others: usize,
}

impl NodeField {
    pub fn max_nodes(self) -> usize {
        range_of(self.path).map_or(0, |range| range.max.unsigned_abs() as usize) + self.others
    }
}

/// Returns the field that determines the number of nodes in a complete document.
pub(super) fn node_field(document: &Value) -> Option<NodeField> {
    [
        ("system.master_standby.standbys", 1),
        ("system.cluster.data.workers.count", 0),
        ("system.cluster.members", 0),
        ("system.pool.nodes", 0),
    ]
    .into_iter()
    .map(|(path, others)| NodeField { path, others })
    .find(|field| get(document, field.path).is_some())
}

/// Returns the number of nodes in a complete document.
pub(super) fn nodes(document: &Value) -> Option<usize> {
    let field = node_field(document)?;
    Some(get(document, field.path)?.as_u64()? as usize + field.others)
}
