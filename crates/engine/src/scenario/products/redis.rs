//! The settings of Redis that don't map to a field one to one.

use ha_lab_systems::ha::sentinel::Persistence;
use serde_json::{Value, json};

use super::super::write::to_value;
use super::combined::{Relative, SECOND, number};
use super::setting::{UNLIMITED, collapsed};
use super::values::Values;

/// The `replica-priority` of a node that the scenario doesn't list.
const REPLICA_PRIORITY: u64 = 100;

/// The size of one write in the replication stream.
const WRITE_BYTES: u64 = 1_024;
/// The largest size that a scenario can hold, in writes.
const MAX_WRITES: u64 = 1_000_000_000;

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
    let limit = values.get("client-output-buffer-limit")?;
    let writes = |bytes: &Value| Some(bytes.as_u64()?.div_ceil(WRITE_BYTES).min(MAX_WRITES));
    Some(vec![
        ("log_writes", writes(values.get("repl-backlog-size")?).into()),
        ("decision.sentinels.full_sync.hard_limit_writes", writes(&limit[0])?.into()),
        ("decision.sentinels.full_sync.soft_limit_writes", writes(&limit[1])?.into()),
        ("decision.sentinels.full_sync.soft_limit_us", (limit[2].as_u64()? * SECOND).into()),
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
        "repl-backlog-size" => {
            number(nodes, "/log_writes").map_or(UNLIMITED.into(), |writes| (writes * WRITE_BYTES).into())
        }
        "client-output-buffer-limit" => {
            let [hard, soft, us] = ["/hard_limit_writes", "/soft_limit_writes", "/soft_limit_us"]
                .map(|field| number(&sentinels["full_sync"], field).unwrap_or(0));
            json!([hard * WRITE_BYTES, soft * WRITE_BYTES, us / SECOND])
        }
        "appendonly" => if persistence["appendonly"] == true { "yes" } else { "no" }.into(),
        "appendfsync" => persistence["appendfsync"].clone(),
        "save" => {
            let pair = |point: &Value| Some([number(point, "/after_us")? / SECOND, number(point, "/changes")?]);
            persistence["save"].as_array()?.iter().filter_map(pair).flatten().collect()
        }
        _ => return None,
    })
}
