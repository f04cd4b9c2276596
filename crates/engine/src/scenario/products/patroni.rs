//! The [combined](super::combined) settings of Patroni.

use serde_json::{Value, json};

use super::combined::{Relative, SECOND, number, read_delays, write_delays};
use super::values::Values;

/// The setting that limits a candidate's lag.
const MAXIMUM_LAG: &str = "maximum_lag_on_failover";

/// The WAL that one write produces.
const WRITE_BYTES: u64 = 8_192;

/// Returns the value of a setting whose own field would be misread: a lag limit of 0 is off there, but allows no lag in Patroni.
pub(super) fn read_instead_of_field(name: &str, nodes: &Value) -> Option<Value> {
    let agent = &nodes["decision"]["manager"]["agent"];
    match name {
        MAXIMUM_LAG if agent["zero_lag_only"] == true => Some(0.into()),
        MAXIMUM_LAG if agent[MAXIMUM_LAG] == 0 => Some("off".into()),
        _ => None,
    }
}

pub(super) fn write(values: &Values<'_>) -> Option<Relative> {
    let mode = match values.get("synchronous_mode")?.as_str()? {
        "on" => json!("sync"),
        "quorum" => json!({ "semi_sync": { "standbys": values.number("synchronous_node_count")? } }),
        _ => json!("async"),
    };
    // The agent decides when to stop waiting, so the time has no effect.
    let fallback = if mode == "async" || values.flag("synchronous_mode_strict")? {
        json!("strict")
    } else {
        json!({ "degrade": { "after_us": values.number("loop_wait")? } })
    };
    let count = values.number("synchronous_node_count").filter(|count| *count > 1 && mode == "sync");
    let (nofailover, nosync, nodes) =
        (values.get("nofailover")?, values.get("nosync")?, values.nodes.unwrap_or(0) as u64);
    let lag_limit = values.get(MAXIMUM_LAG).zip(values.product.setting(MAXIMUM_LAG));
    let allows_no_lag = lag_limit.is_some_and(|(bytes, setting)| setting.encode(bytes) == 0);
    let durability = match values.get("synchronous_commit")?.as_str()? {
        "off" => "received",
        "remote_write" if mode != "async" => "received",
        "remote_apply" => "applied",
        _ => "synced",
    };
    let log_writes = if values.flag("use_slots")? { None } else { Some(values.number("wal_keep_size")? / WRITE_BYTES) };
    Some(vec![
        ("replication.durability", durability.into()),
        ("log_writes", log_writes.into()),
        write_delays(values, "recovery_min_apply_delay")?,
        ("replication.mode", mode),
        ("replication.fallback", fallback),
        ("never_promoted", nofailover.as_u64().unwrap_or(0).into()),
        ("decision.manager.agent.nofailover", nofailover.as_array().cloned().unwrap_or_default().into()),
        (
            "decision.manager.agent.nosync",
            nosync.as_u64().map_or_else(|| nosync.clone(), |last| (nodes.saturating_sub(last)..nodes).collect()),
        ),
        ("decision.manager.agent.synchronous_node_count", count.into()),
        ("decision.manager.agent.zero_lag_only", allows_no_lag.into()),
    ])
}

pub(super) fn read(name: &str, nodes: &Value) -> Option<Value> {
    let replication = &nodes["replication"];
    let quorum = number(replication, "/mode/semi_sync/standbys");
    let agent = &nodes["decision"]["manager"]["agent"];
    let tagged = |tag: &str| agent[tag].as_array().filter(|nodes| !nodes.is_empty()).map(|_| agent[tag].clone());
    match name {
        "synchronous_mode" if quorum.is_some() => Some("quorum".into()),
        "synchronous_mode" if replication["mode"] == "sync" => Some("on".into()),
        "synchronous_mode" if replication["mode"] == "async" => Some("off".into()),
        "synchronous_mode_strict" => Some((replication["fallback"] == "strict").into()),
        "synchronous_node_count" => Some(quorum.or(agent["synchronous_node_count"].as_u64()).unwrap_or(1).into()),
        "nofailover" => tagged(name).or_else(|| number(nodes, "/never_promoted").map(Value::from)),
        "synchronous_commit" => Some(
            match replication["durability"].as_str()? {
                "received" if replication["mode"] == "async" => "off",
                "received" => "remote_write",
                "applied" => "remote_apply",
                _ => "on",
            }
            .into(),
        ),
        "recovery_min_apply_delay" => read_delays(nodes),
        "use_slots" => Some(nodes.get("log_writes")?.is_null().into()),
        "wal_keep_size" => Some((number(nodes, "/log_writes")? * WRITE_BYTES).into()),
        "nosync" => Some(tagged(name).unwrap_or(0.into())),
        _ => None,
    }
}

/// If the timeouts don't fit into `ttl`, Patroni lowers `loop_wait`, down to one second, and then `retry_timeout`
/// (patroni/config.py). A value that the user gave is not changed, so that the rule is reported instead.
pub(super) fn adjust_timeouts(values: &mut Values<'_>, is_given: &dyn Fn(&str) -> bool) {
    let [Some(ttl), Some(loop_wait), Some(retry)] =
        ["ttl", "loop_wait", "retry_timeout"].map(|name| values.number(name))
    else {
        return;
    };
    let room = ttl.saturating_sub(retry.saturating_mul(2));
    if room >= loop_wait || is_given("loop_wait") || !(is_given("ttl") || is_given("retry_timeout")) {
        return;
    }
    if room >= SECOND {
        values.set("loop_wait", Some(room.into()));
    } else if !is_given("retry_timeout") {
        values.set("loop_wait", Some(SECOND.into()));
        values.set("retry_timeout", Some(((ttl - SECOND) / 2 / SECOND * SECOND).into()));
    }
}

/// A commit that waits for no replica is asynchronous, whichever replicas Patroni has named.
pub(super) fn adjust_synchronous_mode(values: &mut Values<'_>) {
    if values.get("synchronous_commit").is_some_and(|level| level == "off" || level == "local") {
        values.set("synchronous_mode", Some("off".into()));
    }
}
