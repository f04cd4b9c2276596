//! The settings of a cluster: its manager, its workers and their leases.

use ha_lab_engine::scenario::{
    Continuous, Etcd, Hashicorp, Manager, ManagerLease, Sentinels, Ticks, Workers, Zookeeper, to_value,
};
use ha_lab_systems::ha::manager::Agent;
use ha_lab_text::{ClusterOptions, Label, Lang, Options};
use serde_json::{Value, json};

use crate::families::service::pool_form;
use crate::forms::settings::{ALL, Choice, Control, Form, Unit, Which, plain, setup, tagged};

const BASE: &str = "/system/cluster";
const WORKERS: &str = "/system/cluster/data/workers";
const LEASE: &str = "decision/manager";

/// Adds the fields for the manager and for where data is stored.
pub(crate) fn fields(form: &mut Form, lang: Lang) {
    let (o, c) = (lang.options(), lang.cluster_options());
    form.options(BASE, Which::Only(&["members", "spare_members"]));
    ensemble(form, &format!("{BASE}/manager"), o, c);
    form.choice(
        &format!("{BASE}/data"),
        c.data_path,
        vec![plain("through_the_log", c.through_log), tagged("workers", c.on_workers, to_value(&Workers::default()))],
    );
    if form.value(WORKERS).is_null() && form.value(&format!("{BASE}/manager/etcd")).is_object() {
        form.options(BASE, Which::Only(&["arbiters", "acknowledge_early"]));
    }
    form.inner_options(WORKERS, Which::Only(&["count", "spares", "shards", "copies", "balancers"]));
    form.choice(
        &format!("{BASE}/reads"),
        o.read_level,
        vec![plain("linearizable", o.linearizable), plain("local", o.local_reads), plain("majority", o.majority_reads)],
    );
    // Only local reads are balanced over replicas. All other requests go to the shard's owner.
    if form.document().pointer(&format!("{BASE}/reads")).and_then(Value::as_str) == Some("local") {
        pool_form::strategy(form, &format!("{WORKERS}/strategy"), lang, false);
        pool_form::ejection(form, &format!("{WORKERS}/ejection"), lang);
    }
    let placed = &[
        "count",
        "spares",
        "shards",
        "copies",
        "balancers",
        "tokens",
        "min_in_sync",
        "unclean_election",
        "abrupt_stop",
        "takeover_writes",
        "sync_interval_writes",
        "heartbeat_us",
        "recovery_us",
    ];
    form.options(WORKERS, Which::AllBut(placed));
    form.options(BASE, Which::Only(&["idempotence"]));
}

/// Adds the members' initial logs, if the configuration allows them.
pub(crate) fn logs(form: &mut Form, lang: Lang) {
    let is_on = |form: &Form, at: &str| form.document().pointer(&format!("{BASE}/{at}")) == Some(&Value::Bool(true));
    if is_on(form, "cold_start") || is_on(form, "manager/etcd/withhold_entries") {
        let members = form.document().pointer(&format!("{BASE}/members")).and_then(Value::as_u64).unwrap_or(1);
        list(form, &format!("{BASE}/logs"), lang.cluster_options().logs, (members.min(7), 0), lang);
    }
}

/// Adds an ensemble's protocol and timing.
fn ensemble(form: &mut Form, at: &str, o: &Options, c: &ClusterOptions) {
    let etcd = format!("{at}/etcd");
    let manager = |manager: &Manager| {
        to_value(manager).as_object().and_then(|object| object.values().next().cloned()).unwrap_or_default()
    };
    form.choice(
        at,
        o.protocol,
        vec![
            tagged("etcd", o.etcd, manager(&Manager::Etcd(Etcd::default()))),
            tagged("zookeeper", o.zookeeper, manager(&Manager::Zookeeper(Zookeeper::default()))),
        ],
    );
    form.choice(
        &format!("{etcd}/timing"),
        o.ensemble_timing,
        vec![
            tagged("continuous", o.continuous, to_value(&Continuous::default())),
            tagged("ticks", o.ticks, to_value(&Ticks::default())),
            tagged("hashicorp", o.hashicorp, to_value(&Hashicorp::default())),
        ],
    );
    form.inner_options(&format!("{etcd}/timing/continuous"), ALL);
    form.inner_options(&format!("{etcd}/timing/ticks"), ALL);
    form.inner_options(&format!("{etcd}/timing/hashicorp"), ALL);
    form.options(&etcd, Which::AllBut(&["withhold_entries"]));
    form.choice(
        &format!("{etcd}/wire"),
        c.wire,
        vec![plain("connection", c.connection), plain("datagram", c.datagram)],
    );
    form.options(&etcd, Which::Only(&["withhold_entries"]));
    form.inner_options(&format!("{at}/zookeeper"), ALL);
}

/// Adds the fields for detecting dead workers and failing over their shards.
pub(crate) fn failover(form: &mut Form, lang: Lang) {
    let c = lang.cluster_options();
    form.options(&format!("{WORKERS}/claim"), ALL);
    form.options(WORKERS, Which::Only(&["tokens", "min_in_sync", "unclean_election", "abrupt_stop"]));
    form.options(WORKERS, Which::Only(&["takeover_writes", "sync_interval_writes"]));
    // The election recipe needs ZooKeeper's znodes.
    if form.document().pointer(&format!("{BASE}/manager/zookeeper")).is_some() {
        form.choice(
            &format!("{WORKERS}/election"),
            c.election,
            vec![
                plain("none", c.no_election),
                plain("watch_predecessor", c.watch_predecessor),
                plain("watch_all", c.watch_all),
            ],
        );
    }
    form.options(WORKERS, Which::Only(&["heartbeat_us", "recovery_us"]));
}

/// Returns the "manager lease" choice for the failover decision.
pub(crate) fn manager_lease(o: &Options) -> Choice {
    tagged("manager", o.by_manager, to_value(&ManagerLease::default()))
}

/// Returns the "Sentinels" choice for the failover decision.
pub(crate) fn sentinels(o: &Options) -> Choice {
    tagged("sentinels", o.by_sentinels, to_value(&Sentinels::default()))
}

/// Adds the fields of the "manager lease" choice.
pub(crate) fn lease(form: &mut Form, lang: Lang) {
    let (o, c) = (lang.options(), lang.cluster_options());
    let base = format!("{}/{LEASE}", setup(form.document()));
    form.options(&base, ALL);
    form.options(&format!("{base}/claim"), ALL);
    let agent = format!("{base}/agent");
    form.present(&agent, c.agent, to_value(&Agent::default()));
    form.inner_options(&agent, ALL);
    ensemble(form, &format!("{base}/ensemble"), o, c);
}

/// Adds an optional list with one number per machine.
pub(crate) fn list(form: &mut Form, at: &str, label: Label, (count, each): (u64, u64), lang: Lang) {
    let c = lang.cluster_options();
    let numbers: Vec<Value> = (0..count).map(|_| json!(each)).collect();
    form.present(at, label, Value::Array(numbers));
    let names = [c.first, c.second, c.third, c.fourth, c.fifth, c.sixth, c.seventh, c.eighth];
    for (index, name) in names.into_iter().enumerate() {
        form.add(&format!("{at}/{index}"), name, Control::Number(Unit::Count), true);
    }
}
