//! The settings that don't map to a field one to one, such as an election timeout that the scenario counts in ticks.
//!
//! Each product has a function that computes the fields from its settings, and one that reads a setting back.

use serde_json::{Value, json};

use super::fields::{Fields, POOL_BALANCER, get};
use super::setting::collapsed;
use super::values::Values;
use super::{Product, Setting, balancers, patroni, redis};

pub(super) const SECOND: u64 = 1_000_000;
const PPM: u64 = 1_000_000;

/// The common prefixes of the paths below.
const NODES: &str = "system.master_standby";
const WORKERS: &str = "system.cluster.data.workers";
const RAFT_TIMING: &str = "system.cluster.manager.etcd.timing";

/// Returns the fields that a product's combined settings determine, or `None` if they don't apply to the scenario.
pub(super) fn write(values: &Values<'_>) -> Option<Fields> {
    let tier = values.product.tier.unwrap_or(POOL_BALANCER);
    let (prefix, fields) = match values.product.name.as_str() {
        "etcd" => (RAFT_TIMING, write_etcd(values)?),
        "patroni" => (NODES, patroni::write(values)?),
        "redis-sentinel" => (NODES, redis::write(values)?),
        "keepalived" if values.product.tier.is_some() => (tier, balancers::write_vrrp(values)?),
        "keepalived" => (NODES, write_keepalived(values)?),
        "kafka" => (WORKERS, write_kafka(values)?),
        "haproxy" => (tier, balancers::write_haproxy(values)?),
        "nginx" => (tier, balancers::write_nginx(values)?),
        "kubernetes" => (NODES, write_kubernetes(values)?),
        "mongodb" => (RAFT_TIMING, write_mongodb(values)?),
        "mha" | "orchestrator" => (NODES, write_mysql(values)?),
        "mysql-group-replication" => (NODES, write_group_replication(values)?),
        "pacemaker-corosync" => (NODES, write_pacemaker(values)?),
        _ => return None,
    };
    Some(fields.into_iter().map(|(path, value)| (format!("{prefix}.{path}"), value)).collect())
}

/// Reads a combined setting from a complete document.
pub(super) fn read(product: &Product, name: &str, document: &Value) -> Option<Value> {
    let part = |prefix| get(document, prefix);
    let tier = || part(product.tier.unwrap_or(POOL_BALANCER)).filter(|options| options.is_object());
    match product.name.as_str() {
        "etcd" => read_etcd(name, part(RAFT_TIMING)?),
        "patroni" => patroni::read(name, part(NODES)?),
        "redis-sentinel" => redis::read(name, part(NODES)?),
        "keepalived" if product.tier.is_some() => balancers::read_vrrp(name, tier()?),
        "keepalived" => read_keepalived(name, part(NODES)?),
        "kafka" => read_kafka(name, part(WORKERS)?),
        "haproxy" => balancers::read_haproxy(name, tier()?),
        "nginx" => balancers::read_nginx(name, tier()?),
        "mongodb" => read_mongodb(name, part(RAFT_TIMING)?),
        "mha" | "orchestrator" => read_mysql(name, part(NODES)?),
        "mysql-group-replication" => read_group_replication(part(NODES)?),
        "pacemaker-corosync" => read_pacemaker(name, part(NODES)?),
        _ => None,
    }
}

/// Reads a setting that has a field of its own, if that field alone doesn't give its value.
pub(super) fn read_instead_of_field(product: &Product, name: &str, document: &Value) -> Option<Value> {
    (product.name == "patroni").then(|| patroni::read_instead_of_field(name, get(document, NODES)?)).flatten()
}

/// Returns a default that depends on the number of nodes.
pub(super) fn default_of(values: &Values<'_>, setting: &Setting) -> Option<Value> {
    let nodes = values.nodes? as u64;
    match setting.name.as_str() {
        "replication.factor" => Some(setting.default_value()?.as_u64()?.min(nodes).into()),
        "writeConcern" => values
            .number("arbiters")
            .filter(|arbiters| *arbiters > 0 && nodes <= arbiters + nodes / 2 + 1)
            .map(|_| "1".into()),
        _ => None,
    }
}

/// Changes values as the real product does when it loads its configuration.
pub(super) fn adjust(values: &mut Values<'_>, is_given: &dyn Fn(&str) -> bool) {
    if values.product.name == "patroni" {
        patroni::adjust_timeouts(values, is_given);
        patroni::adjust_synchronous_mode(values);
    }
}

/// Fields by their path below a prefix.
pub(super) type Relative = Vec<(&'static str, Value)>;

pub(super) fn number(part: &Value, pointer: &str) -> Option<u64> {
    part.pointer(pointer)?.as_u64()
}

/// Returns the field for the apply delays, which is empty if no node has one.
pub(super) fn write_delays(values: &Values<'_>, name: &str) -> Option<(&'static str, Value)> {
    let delays: Vec<Value> =
        (0..values.nodes.unwrap_or(0)).map(|node| values.of_node(name, node)).collect::<Option<_>>()?;
    Some(("apply.delays_us", if delays.iter().all(|delay| *delay == 0) { json!([]) } else { delays.into() }))
}

pub(super) fn read_delays(nodes: &Value) -> Option<Value> {
    let delay = |node: u64| nodes["apply"]["delays_us"][node as usize].as_u64().unwrap_or(0).into();
    Some(collapsed((0..=number(nodes, "/standbys")?).map(delay).collect()))
}

fn missed_heartbeats(nodes: &Value) -> Option<u64> {
    number(nodes, "/detection/limit/missed/heartbeats")
}

/// Returns `null` for 0, which turns a setting off.
pub(super) fn unless_zero(number: u64) -> Value {
    if number == 0 { Value::Null } else { number.into() }
}

/// etcd's tick is the heartbeat interval, and it rounds the election timeout down to whole ticks.
fn write_etcd(values: &Values<'_>) -> Option<Relative> {
    let ticks = values.number("election-timeout")?.checked_div(values.number("heartbeat-interval")?)?;
    Some(vec![("ticks.election_ticks", ticks.into())])
}

fn read_etcd(name: &str, timing: &Value) -> Option<Value> {
    let timeout = number(timing, "/ticks/tick_us")?.saturating_mul(number(timing, "/ticks/election_ticks")?);
    (name == "election-timeout").then(|| timeout.into())
}

/// Returns the skew time. An interval below one second needs VRRP version 3, which scales it.
fn skew_us(priority: u64, advert_us: u64) -> u64 {
    (256 - priority) * advert_us.min(SECOND) / 256
}

/// A returning master preempts after `preempt_delay` and one master down interval.
fn write_keepalived(values: &Values<'_>) -> Option<Relative> {
    let skew = skew_us(values.number("priority")?, values.number("advert_int")?);
    let master_down = values.number("down_timer_adverts")?.saturating_mul(values.number("advert_int")?);
    let failback = master_down.saturating_add(skew).saturating_add(values.number("preempt_delay")?);
    Some(vec![
        ("decision.alone.canvass_us", skew.into()),
        ("failback_after_us", if values.flag("nopreempt")? { Value::Null } else { failback.into() }),
        ("announce_again_us", unless_zero(values.number("garp_master_refresh")?)),
    ])
}

fn read_keepalived(name: &str, nodes: &Value) -> Option<Value> {
    let skew = number(nodes, "/decision/alone/canvass_us")?;
    let failback = number(nodes, "/failback_after_us");
    match name {
        "priority" => {
            let advert_us = number(nodes, "/detection/heartbeat_us")?;
            (1..=254).find(|priority| skew_us(*priority, advert_us) <= skew).map(Value::from)
        }
        "nopreempt" => Some(failback.is_none().into()),
        "preempt_delay" => {
            let master_down = missed_heartbeats(nodes)?.saturating_mul(number(nodes, "/detection/heartbeat_us")?);
            Some(failback?.saturating_sub(master_down).saturating_sub(skew).into())
        }
        "garp_master_refresh" => Some(number(nodes, "/announce_again_us").unwrap_or(0).into()),
        _ => None,
    }
}

/// A candidate suspects the leader once it has seen no renewal for the lease duration.
fn write_kubernetes(values: &Values<'_>) -> Option<Relative> {
    let retry_period = values.number("leader-elect-retry-period")?.max(1);
    let renewals = values.number("leader-elect-lease-duration")?.div_ceil(retry_period);
    Some(vec![("detection.limit.missed.heartbeats", renewals.into())])
}

/// A minimum of one is the same as none, since the leader is always in sync.
fn write_kafka(values: &Values<'_>) -> Option<Relative> {
    let mode = if *values.get("acks")? == "all" { "sync" } else { "async" };
    let minimum = Some(values.number("min.insync.replicas")?).filter(|minimum| *minimum > 1);
    Some(vec![
        ("replication.mode", mode.into()),
        ("min_in_sync", minimum.unwrap_or(0).into()),
        (
            "sync_interval_writes",
            Some(values.number("log.flush.interval.messages")?).filter(|writes| *writes > 1).unwrap_or(0).into(),
        ),
        ("fire_and_forget", (*values.get("acks")? == "0").into()),
    ])
}

fn read_kafka(name: &str, workers: &Value) -> Option<Value> {
    match (name, workers["replication"]["mode"].as_str()?) {
        ("acks", "sync") => Some("all".into()),
        ("acks", "async") if workers["fire_and_forget"] == true => Some("0".into()),
        ("acks", "async") => Some("1".into()),
        ("log.flush.interval.messages", _) => Some(number(workers, "/sync_interval_writes")?.max(1).into()),
        ("min.insync.replicas", _) => Some(number(workers, "/min_in_sync")?.max(1).into()),
        _ => None,
    }
}

fn write_mongodb(values: &Values<'_>) -> Option<Relative> {
    let timeout = values.number("electionTimeoutMillis")?;
    let offset = timeout.saturating_mul(values.number("replElectionTimeoutOffsetLimitFraction")?) / PPM;
    Some(vec![("continuous.election_hi_us", timeout.saturating_add(offset).into())])
}

fn read_mongodb(name: &str, timing: &Value) -> Option<Value> {
    let (lo, hi) = (number(timing, "/continuous/election_lo_us")?, number(timing, "/continuous/election_hi_us")?);
    let fraction = hi.checked_sub(lo)?.saturating_mul(PPM).checked_div(lo)?;
    (name == "replElectionTimeoutOffsetLimitFraction").then(|| fraction.into())
}

/// The sync interval that stands for `sync_binlog = 0`.
const NEVER_SYNCED: u64 = 1_000_000_000;

fn write_mysql(values: &Values<'_>) -> Option<Relative> {
    let (mode, fallback) = if values.flag("rpl_semi_sync_master_enabled")? {
        let standbys = values.number("rpl_semi_sync_master_wait_for_slave_count")?;
        let timeout = values.number("rpl_semi_sync_master_timeout")?;
        (json!({ "semi_sync": { "standbys": standbys } }), json!({ "degrade": { "after_us": timeout } }))
    } else {
        (json!("async"), json!("strict"))
    };
    let sync_interval = match values.number("sync_binlog")? {
        0 => NEVER_SYNCED,
        1 => 0,
        writes => writes,
    };
    Some(vec![
        ("replication.mode", mode),
        ("replication.fallback", fallback),
        ("sync_interval_writes", sync_interval.into()),
        write_delays(values, "SOURCE_DELAY")?,
    ])
}

fn read_mysql(name: &str, nodes: &Value) -> Option<Value> {
    let standbys = number(nodes, "/replication/mode/semi_sync/standbys");
    let timeout = number(nodes, "/replication/fallback/degrade/after_us");
    match name {
        "rpl_semi_sync_master_enabled" if nodes["replication"]["mode"] == "async" => Some(false.into()),
        "rpl_semi_sync_master_enabled" => standbys.and(timeout).map(|_| true.into()),
        "rpl_semi_sync_master_wait_for_slave_count" => standbys.map(Value::from),
        "SOURCE_DELAY" => read_delays(nodes),
        "sync_binlog" => Some((number(nodes, "/sync_interval_writes")?.max(1) % NEVER_SYNCED).into()),
        "rpl_semi_sync_master_timeout" => timeout.map(Value::from),
        _ => None,
    }
}

/// The seconds without contact after which Group Replication suspects a member.
const SUSPICION_SECONDS: u64 = 5;

/// The model sends one heartbeat per second.
fn write_group_replication(values: &Values<'_>) -> Option<Relative> {
    let seconds = SUSPICION_SECONDS + values.number("group_replication_member_expel_timeout")? / SECOND;
    Some(vec![("detection.limit.missed.heartbeats", seconds.into())])
}

fn read_group_replication(nodes: &Value) -> Option<Value> {
    let silence = missed_heartbeats(nodes)?.saturating_mul(number(nodes, "/detection/heartbeat_us")?);
    silence.checked_sub(SUSPICION_SECONDS * SECOND).map(Value::from)
}

/// The token is simulated as one heartbeat per retransmit. A master continues alone once a new membership has formed.
fn write_pacemaker(values: &Values<'_>) -> Option<Relative> {
    let token = values.number("token")?;
    let heartbeat = token.checked_div(values.number("token_retransmits_before_loss_const")?)?;
    let device = values.product.model.pointer("/system/master_standby/fencing/stonith")?;
    Some(vec![
        ("detection.heartbeat_us", heartbeat.into()),
        ("replication.fallback.degrade.after_us", token.saturating_add(values.number("consensus")?).into()),
        ("fencing.stonith", if values.flag("stonith-enabled")? { device.clone() } else { Value::Null }),
    ])
}

fn read_pacemaker(name: &str, nodes: &Value) -> Option<Value> {
    match name {
        // Rounding to milliseconds restores what the division into heartbeats cut off.
        "token" => {
            let token = missed_heartbeats(nodes)?.saturating_mul(number(nodes, "/detection/heartbeat_us")?);
            token.checked_next_multiple_of(1_000).map(Value::from)
        }
        "stonith-enabled" => Some((!nodes["fencing"]["stonith"].is_null()).into()),
        _ => None,
    }
}
