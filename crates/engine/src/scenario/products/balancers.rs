//! The [combined](super::combined) settings of HAProxy, nginx and a service's keepalived.

use ha_lab_systems::ha::ingress::Vrrp;
use ha_lab_systems::ha::limits::POOL;
use ha_lab_systems::ha::options::HOUR;
use serde_json::{Value, json};

use super::combined::{Relative, number, unless_zero};
use super::setting::collapsed;
use super::values::Values;

/// The longest wait in a queue, which stands in for no timeout.
const MAX_WAIT_US: u64 = HOUR.unsigned_abs();
/// The most retries that a balancer can have, which stands in for no limit.
const MAX_RETRIES: u64 = POOL as u64 - 1;
/// The lab has one kind of error response, so any of these conditions means all of them.
const ERROR_RESPONSES: &str = "http_500 http_502 http_503 http_504";

/// Returns `null` for a count of 0, and these options otherwise.
fn unless_off(count: u64, options: Value) -> Value {
    if count == 0 { Value::Null } else { options }
}

fn number_or_zero(options: &Value, pointer: &str) -> Value {
    number(options, pointer).unwrap_or(0).into()
}

/// Returns the fields of a strategy. Round robin becomes weighted if there are weights.
fn strategy(values: &Values<'_>, strategy: &str) -> Relative {
    let weights = values.get("weight").filter(|_| strategy == "round_robin").cloned().unwrap_or_else(|| json!([]));
    let strategy = if weights == json!([]) { strategy } else { "weighted" };
    vec![("strategy", strategy.into()), ("weights", weights)]
}

/// The conditions of `retry-on`, each with the option that leaves it out.
const RETRY_ON: [(&str, &str); 4] = [
    ("conn-failure", "except_refusals"),
    ("empty-response", "except_resets"),
    ("response-timeout", "except_timeouts"),
    ("500 502 503 504", "except_error_responses"),
];
const RETRY_ON_ALL: &str = "all-retryable-errors";

fn haproxy_retries(values: &Values<'_>) -> Option<Value> {
    let conditions = values.get("retry-on")?.as_str()?;
    let is_default = conditions == "conn-failure";
    let most = values.number("retries")?;
    let mut retries =
        json!({ "most": most, "budget": null, "writes": !is_default, "only_failed_connections": is_default });
    for (words, option) in RETRY_ON.into_iter().filter(|_| !is_default) {
        retries[option] = (!words.split(' ').chain([RETRY_ON_ALL]).any(|word| conditions.contains(word))).into();
    }
    Some(retries)
}

fn read_retry_on(retries: &Value) -> String {
    let listed: Vec<&str> =
        RETRY_ON.iter().filter(|(_, option)| retries[*option] != true).map(|(words, _)| *words).collect();
    if retries["only_failed_connections"] == true {
        "conn-failure".into()
    } else if listed.len() == RETRY_ON.len() {
        RETRY_ON_ALL.into()
    } else {
        listed.join(" ")
    }
}

pub(super) fn write_haproxy(values: &Values<'_>) -> Option<Relative> {
    let retries = unless_off(values.number("retries")?, haproxy_retries(values)?);
    let calls = values.number("maxconn")?;
    let wait_us = values.number("timeout queue").filter(|wait_us| *wait_us > 0).unwrap_or(MAX_WAIT_US);
    let mut fields = vec![
        ("retries", retries),
        ("connect_timeout_us", unless_zero(values.number("timeout connect")?)),
        ("max_connections", unless_off(calls, json!({ "calls": calls, "wait_us": wait_us }))),
    ];
    match values.get("balance").and_then(Value::as_str) {
        Some("roundrobin") => fields.extend(strategy(values, "round_robin")),
        Some("leastconn") => fields.extend(strategy(values, "least_connections")),
        Some(_) => fields.extend(strategy(values, "two_choices")),
        None => {}
    }
    Some(fields)
}

pub(super) fn read_haproxy(name: &str, balancer: &Value) -> Option<Value> {
    Some(match (name, balancer["strategy"].as_str()?) {
        ("retry-on", _) => read_retry_on(&balancer["retries"]).into(),
        ("retries", _) => number_or_zero(balancer, "/retries/most"),
        ("timeout connect", _) => number_or_zero(balancer, "/connect_timeout_us"),
        ("maxconn", _) => number_or_zero(balancer, "/max_connections/calls"),
        ("timeout queue", _) => (number(balancer, "/max_connections/wait_us")? % MAX_WAIT_US).into(),
        ("balance", "round_robin" | "weighted") => "roundrobin".into(),
        ("balance", "least_connections") => "leastconn".into(),
        ("balance", "two_choices") => "random".into(),
        ("weight", _) => balancer["weights"].clone(),
        _ => return None,
    })
}

/// nginx's balancing methods, with their strategies.
const NGINX_METHODS: [(&str, &str); 5] = [
    ("round_robin", "round_robin"),
    ("least_conn", "least_connections"),
    ("random", "random"),
    ("random two", "two_choices"),
    ("hash consistent", "consistent_hash"),
];

pub(super) fn write_nginx(values: &Values<'_>) -> Option<Relative> {
    let conditions = values.get("proxy_next_upstream")?.as_str()?;
    let most = match values.number("proxy_next_upstream_tries")? {
        _ if conditions.contains("off") => 0,
        0 => MAX_RETRIES,
        tries => tries - 1,
    };
    let retries = json!({
        "most": most,
        "budget": null,
        "writes": conditions.contains("non_idempotent"),
        "except_error_responses": !conditions.contains("http_5"),
        "except_timeouts": !conditions.contains("timeout"),
        "except_refusals": !conditions.contains("error"),
        "except_resets": !conditions.contains("error"),
        "only_failed_connections": false,
        "same_worker_after_us": null,
    });
    let (max_fails, calls) = (values.number("max_fails")?, values.number("max_conns")?);
    let per_minute =
        values.get("limit_req")?.as_str().and_then(|rate| rate.strip_suffix("r/m")?.parse().ok()).unwrap_or(0_u64);
    let rate = values.number("limit_req").unwrap_or(per_minute.div_ceil(60));
    let mut fields = vec![
        ("retries", unless_off(most, retries)),
        ("passive_check", unless_off(max_fails, json!({ "max_fails": max_fails }))),
        ("max_connections", unless_off(calls, json!({ "calls": calls, "wait_us": 0 }))),
        ("rate_limit", unless_off(rate, json!({ "per_second": rate, "per_minute": per_minute }))),
        ("connect_timeout_us", values.number("proxy_connect_timeout")?.into()),
    ];
    let (_, method) = NGINX_METHODS.iter().find(|(method, _)| values.get("method").is_some_and(|own| own == method))?;
    fields.extend(strategy(values, method));
    Some(fields)
}

pub(super) fn read_nginx(name: &str, balancer: &Value) -> Option<Value> {
    let retries = &balancer["retries"];
    Some(match name {
        "proxy_next_upstream" if retries.is_null() => "off".into(),
        "proxy_next_upstream" => {
            let conditions = [
                ("error", retries["except_refusals"] != true),
                ("timeout", retries["except_timeouts"] != true),
                (ERROR_RESPONSES, retries["except_error_responses"] != true),
                ("non_idempotent", retries["writes"] == true),
            ];
            conditions.iter().filter(|(_, is_on)| *is_on).map(|(words, _)| *words).collect::<Vec<_>>().join(" ").into()
        }
        "proxy_next_upstream_tries" => {
            number(retries, "/most").filter(|most| *most < MAX_RETRIES).map_or(0, |most| most + 1).into()
        }
        "proxy_connect_timeout" => {
            number(balancer, "/connect_timeout_us").or_else(|| number(balancer, "/timeout_us"))?.into()
        }
        "max_fails" => number_or_zero(balancer, "/passive_check/max_fails"),
        "max_conns" => number_or_zero(balancer, "/max_connections/calls"),
        "limit_req" if let Some(rate @ 1..) = balancer["rate_limit"]["per_minute"].as_u64() => {
            format!("{rate}r/m").into()
        }
        "limit_req" => number_or_zero(balancer, "/rate_limit/per_second"),
        "weight" => balancer["weights"].clone(),
        "method" => {
            let found = NGINX_METHODS.iter().find(|(_, strategy)| balancer["strategy"] == *strategy);
            found.unwrap_or(&NGINX_METHODS[0]).0.into()
        }
        _ => return None,
    })
}

/// Returns the priorities of a pair whose scenario lists none.
fn default_priorities() -> Value {
    json!([0, 1].map(|position| Vrrp::default().priority(position)))
}

/// The settings that may differ between the machines, with their fields in `instances`.
pub(super) const PER_INSTANCE: [(&str, &str); 5] = [
    ("advert_int", "advert_us"),
    ("nopreempt", "preempt"),
    ("preempt_delay", "preempt_delay_us"),
    ("track_script", "tracks_script"),
    ("auth_group", "password"),
];

/// Converts between a setting and its field.
fn flipped(name: &str, value: Value) -> Value {
    if name == "nopreempt" { (value == false).into() } else { value }
}

pub(super) fn write_vrrp(values: &Values<'_>) -> Option<Relative> {
    let priorities = values.get("priority")?;
    let lists = PER_INSTANCE.iter().filter_map(|(name, _)| values.get(name)?.as_array());
    let count = lists.map(Vec::len).max().unwrap_or(0);
    let instance = |node| {
        PER_INSTANCE
            .iter()
            .map(|(name, field)| Some((*field, flipped(name, values.of_node(name, node)?))))
            .collect::<Option<Value>>()
    };
    let first = instance(0)?;
    Some(vec![
        ("priorities", if *priorities == default_priorities() { json!([]) } else { priorities.clone() }),
        ("advert_us", first["advert_us"].clone()),
        ("down_adverts", values.number("down_timer_adverts")?.into()),
        ("preempt", first["preempt"].clone()),
        ("preempt_delay_us", first["preempt_delay_us"].clone()),
        ("instances", (0..count).map(instance).collect::<Option<Value>>()?),
        ("track_script", if *values.get("track_script")? == false { Value::Null } else { json!({}) }),
        ("garp_refresh_us", unless_zero(values.number("garp_master_refresh")?)),
    ])
}

pub(super) fn read_vrrp(name: &str, vrrp: &Value) -> Option<Value> {
    if let Some(instances) = vrrp["instances"].as_array().filter(|instances| !instances.is_empty())
        && let Some((_, field)) = PER_INSTANCE.iter().find(|(known, _)| *known == name)
    {
        return Some(collapsed(instances.iter().map(|instance| flipped(name, instance[*field].clone())).collect()));
    }
    Some(match name {
        "auth_group" => 0.into(),
        "priority" if vrrp["priorities"] == json!([]) => default_priorities(),
        "priority" => vrrp["priorities"].clone(),
        "advert_int" => vrrp["advert_us"].clone(),
        "down_timer_adverts" => vrrp["down_adverts"].clone(),
        "nopreempt" => (vrrp["preempt"] == false).into(),
        "preempt_delay" => vrrp["preempt_delay_us"].clone(),
        "track_script" => vrrp["track_script"].is_object().into(),
        "garp_master_refresh" => number_or_zero(vrrp, "/garp_refresh_us"),
        _ => return None,
    })
}
