//! The workers' `replication`, whose defaults differ from those that its fields have elsewhere.

use ha_lab_typed::Path;
use serde_json::Value;

use crate::scenario::{Workers, to_value};

const WORKERS_REPLICATION: &str = "system.cluster.data.workers.replication";

/// Returns the field that the workers' `replication` leaves out, if JSON would then not give it the workers' own default.
pub(super) fn omitted_replication_field(document: &Value) -> Option<&'static str> {
    let replication = Path::of(WORKERS_REPLICATION).get(document).filter(|_| document["product"].is_null())?;
    match replication.get("mode") {
        None => Some("mode"),
        Some(mode) if mode != "async" && replication.get("fallback").is_none() => Some("fallback"),
        Some(_) => None,
    }
}

/// Gives such fields the workers' defaults, so that writing one field doesn't change another.
pub(super) fn complete_replication(document: &mut Value) {
    let defaults = to_value(&Workers::default().replication);
    while let Some(field) = omitted_replication_field(document)
        && let Some(Value::Object(replication)) = Path::of(WORKERS_REPLICATION).get_mut(document)
    {
        replication.insert(field.to_owned(), defaults[field].clone());
    }
}
