//! The settings of Redis that don't map to a field one to one.

use ha_lab_systems::ha::sentinel::Persistence;
use serde_json::{Value, json};

use super::super::write::to_value;
use super::combined::{Relative, SECOND, number};
use super::setting::collapsed;
use super::values::Values;

/// The `replica-priority` of a node that the scenario doesn't list.
const REPLICA_PRIORITY: u64 = 100;

pub(super) fn write(values: &Values<'_>) -> Option<Relative> {
    let min_replicas = match values.number("min-replicas-to-write")? {
        0 => Value::Null,
        count => json!({ "to_write": count }),
    };
    let priorities: Option<Vec<Value>> =
        (0..values.nodes.unwrap_or(0)).map(|node| values.of_node("replica-priority", node)).collect();
    let priorities =
        priorities.filter(|all| all.iter().any(|priority| *priority != REPLICA_PRIORITY)).unwrap_or_default();
    let (appendonly, appendfsync) = (*values.get("appendonly")? == "yes", values.get("appendfsync")?);
    let point = |[after_s, changes]: &[Value; 2]| json!({ "after_us": after_s.as_u64().unwrap_or(0) * SECOND, "changes": changes });
    let save: Value = values.get("save")?.as_array()?.as_chunks().0.iter().map(point).collect();
    let syncs_all = appendonly && *appendfsync == "always";
    let persistence = if syncs_all && save == to_value(&Persistence::default().save) {
        Value::Null
    } else {
        json!({ "appendonly": appendonly, "appendfsync": appendfsync, "save": save })
    };
    Some(vec![
        ("decision.sentinels.min_replicas", min_replicas),
        ("replica_priorities", priorities.into()),
        ("decision.sentinels.persistence", persistence),
        ("replication.durability", if syncs_all { "synced" } else { "received" }.into()),
    ])
}

pub(super) fn read(name: &str, nodes: &Value) -> Option<Value> {
    let sentinels = nodes.pointer("/decision/sentinels")?;
    let persistence = match &sentinels["persistence"] {
        Value::Null => &json!({ "appendonly": true, "appendfsync": "always", "save": Persistence::default().save }),
        persistence => persistence,
    };
    Some(match name {
        "replica-priority" => {
            let priority =
                |node: u64| nodes["replica_priorities"][node as usize].as_u64().unwrap_or(REPLICA_PRIORITY).into();
            collapsed((0..=number(nodes, "/standbys")?).map(priority).collect())
        }
        "min-replicas-to-write" => number(sentinels, "/min_replicas/to_write").unwrap_or(0).into(),
        "appendonly" => if persistence["appendonly"] == true { "yes" } else { "no" }.into(),
        "appendfsync" => persistence["appendfsync"].clone(),
        "save" => {
            let pair = |point: &Value| Some([number(point, "/after_us")? / SECOND, number(point, "/changes")?]);
            persistence["save"].as_array()?.iter().filter_map(pair).flatten().collect()
        }
        _ => return None,
    })
}
