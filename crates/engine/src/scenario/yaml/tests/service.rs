//! Tests of a service's keys and events.

use serde_json::{Value, json};

use super::{assert_round_trip, valid};
use crate::scenario::{Scenario, Setup, read_event, to_value};

const ZONES: &str = "\
global_balancer: on
load_balancers:
  nodes: 3
app:
  nodes: [web1, web2, web3]
cache:
  nodes: 2
database:
  nodes: 3
zones:
  a:
    region: north
    machines: [lb-1, web1, cache-1, A, clients1]
  b:
    region: north
    machines: [lb-2, web2, cache-2, B]
  far away: [lb-3, web3, C]
latency:
  between_zones: 2ms
  a ↔ far away: 40ms
load: 30/s
events:
  - 10s: zone_down a b for 5s
  - 20s: cut_zones a \"far away\"
  - 21s: move_traffic to b
  - 30s: kill cache
";

fn field(text: &str, pointer: &str) -> Value {
    to_value(&valid(text)).pointer(pointer).cloned().unwrap_or_default()
}

#[test]
fn a_service_is_written_as_it_was_typed() {
    for text in [
        ZONES,
        "load_balancers:\n  product: nginx\n  nodes: [lb1, lb2]\n  max_fails: 3\n  keepalived: {nopreempt: true}\n\
         app:\n  nodes: 2\n  workers: 4\n  rate_limit: 100/s\n  database: {circuit_breaker: on}\n\
         dependency:\n  name: ads\n  bulkhead: 4\n  call: {rate_limit: 5/s}\nsupervisor: kubernetes\ndatabase:\n  nodes: 1\n\
         events:\n  - 1s: kill process on lb1 for 2s\n",
        "dns:\n  ttl: 30s\nload_balancers:\n  product: haproxy\n  nodes: 2\n  inter: 500ms\n\
         app:\n  nodes: 4\nzones:\n  - [A, B, L1]\n  - [C, D, L2]\n",
        "supervisor:\n  product: systemd\n  restart_delay: 2s\ndatabase:\n  nodes: 2\n",
    ] {
        assert_eq!(assert_round_trip(&valid(text)), text);
    }
}

#[test]
fn values_are_read_as_people_type_them() {
    let tiers = "database: 2\nload_balancers: 1\n";
    for (text, pointer, expected) in [
        ("load: 200/s", "/clients/mean_gap_us", json!(5_000)),
        ("clients: {rate: 1.5k qps, sites: 3}", "/clients/mean_gap_us", json!(2_000)),
        ("clients: {load: 600次/分钟}", "/clients/mean_gap_us", json!(100_000)),
        ("load: 每秒 50 个请求", "/clients/mean_gap_us", json!(20_000)),
        ("load: 0", "/clients/mean_gap_us", Value::Null),
        ("apps: {rate limit: 10r/s}", "/service/app/worker/rate_limit/per_second", json!(10)),
        (
            "app: {rate_limit: {rate: 50 per second, burst: 5}}",
            "/service/app/worker/rate_limit",
            json!({"per_second": 50, "per_minute": 0, "burst": 5}),
        ),
        ("app: {service_time: 5ms, worker: {queue: 1}}", "/service/app/worker/service_us", json!(5_000)),
        ("app: {database: {retry_budget: 10%}}", "/service/app/database/retry_budget/share_permille", json!(100)),
        ("app: {fallbacks: {read_only: true}}", "/service/app/fallbacks/read_only_us", json!(5_000_000)),
        ("cache: {skew: 1.2, timeout: 5ms}", "/service/cache/skew_permille", json!(1_200)),
        ("cache: redis", "/machines/names/0/name", json!("redis")),
        ("cache: off\nkeepalived: no\ndns: yes", "/service/cache", Value::Null),
        ("keepalived: {track_script: {weight: -20}}", "/ingress/keepalived/track_script/weight", json!(-20)),
        ("zones: 2\nlatency: 3ms", "/network/geography/between_zones_us", json!(3_000)),
        ("zones: us-1, us-2\nlatency: {us-2-us-1: 9ms}", "/network/geography/links/0/between", json!([1, 0])),
        ("zones: [{name: x, machines: apps}, y: [db]]", "/network/zones/1", json!([{"node": 0}, {"node": 1}])),
        ("zones:\n  x: app-1 app-2, A", "/network/zones/0", json!([{"app": 0}, {"app": 1}, {"node": 0}])),
        ("zones: 3", "/network/zones/2", json!(["witness", {"app": 2}])),
    ] {
        assert_eq!(field(&format!("{tiers}{text}"), pointer), expected, "{text}");
        assert_round_trip(&valid(&format!("{tiers}{text}")));
    }
    assert_eq!(field("lb: {product: nginx, limit_req: 10r/s}", "/system/pool/balancer/rate_limit/per_second"), 10);
    assert_eq!(field("load_balancers: {retries: 0}", "/system/pool/balancer/retries"), Value::Null);
}

#[test]
fn tiers_without_a_database_are_a_pool() {
    let scenario = valid("load_balancers: {keepalived: on}\napp: 4\nevents: [1s: kill app-2 lb-1]");
    let Setup::Pool(pool) = &scenario.system else { panic!("{:?}", scenario.system) };
    assert_eq!((pool.nodes, pool.balancer.balancers, &scenario.service), (4, 2, &None));
    assert_eq!(read_event("kill B L1", &scenario), read_event("kill app-2 lb-1", &scenario));
}

#[test]
fn keys_change_a_built_in_service_and_keep_the_rest() {
    let mut expected = valid("scenario: retry-storm");
    expected.service.as_mut().unwrap().app.nodes = 5;
    let changed = valid("scenario: retry-storm\napp: 5");
    assert_eq!(Scenario { title: expected.title.clone(), story: expected.story.clone(), ..changed }, expected);
}

#[test]
fn events_name_tiers_zones_and_regions() {
    let scenario = valid(ZONES);
    let events =
        |text: &str| to_value(&read_event(text, &scenario).unwrap_or_else(|error| panic!("{text}: {error:?}")));
    let down = |zone: u8| json!({"zone_down": {"zone": zone}});
    let cut = |first: u8, second: u8| json!({"cut_zones": {"between": [first, second]}});
    for (text, expected) in [
        ("kill A", json!([{"machine_crash": {"on": {"node": 0}}}])),
        ("kill a", json!([down(0)])),
        ("fail zone B", json!([down(1)])),
        ("fail 可用区 3", json!([down(2)])),
        ("power loss region north", json!([down(0), down(1)])),
        ("restore Far Away", json!([{"zone_up": {"zone": 2}}])),
        ("cut the link between a and b", json!([cut(0, 1)])),
        ("cut north far away", json!([cut(0, 2), cut(1, 2)])),
        ("isolate zone 2", json!([cut(1, 0), cut(1, 2)])),
        ("reconnect a b", json!([{"mend_zones": {"between": [0, 1]}}])),
        ("move traffic from a to far away", json!([{"move_traffic": {"zone": 2}}])),
        ("move traffic back", json!([{"move_traffic": {"zone": null}}])),
        ("load 90/s", json!([{"load": {"permille": 3_000}}])),
        ("kill nginx on lb-1", json!([{"service_crash": {"on": {"load_balancer": 0}}}])),
        ("start nginx on lb 1", json!([{"restart": {"on": {"load_balancer": 0}}}])),
        ("drain app 2", json!([{"drain": {"on": {"app": 1}}}])),
        ("slow 缓存1 5倍", json!([{"slow": {"on": {"cache": 0}, "permille": 5_000}}])),
        ("freeze global balancer", json!([{"freeze": {"on": "ingress"}}])),
    ] {
        assert_eq!(events(text), expected, "{text}");
    }
    for (text, count) in
        [("kill apps", 3), ("kill 应用服务器", 3), ("kill load balancers", 3), ("kill cache", 2), ("freeze a", 4)]
    {
        assert_eq!(events(text).as_array().map(Vec::len), Some(count), "{text}");
    }
}

#[test]
fn odd_zone_names_are_read_back() {
    let names = [
        "1", "2", "A", "to", "for", "zone", "zone 1", "lb-1", "apps", "back", "no", "a: b", "#", "a-b", "a, b", "北京",
        "\"", "",
    ];
    for (index, name) in names.into_iter().enumerate() {
        let mut scenario = valid(ZONES);
        let zones = &mut scenario.network.geography.as_mut().unwrap().zones;
        name.clone_into(&mut zones[index % 2 * 2].name);
        names[(index + 1) % names.len()].clone_into(&mut zones[1].region);
        assert_round_trip(&scenario);
    }
}

#[test]
fn stopping_a_process_is_orderly_unless_its_own_machine_runs_keepalived() {
    let action = |machine: &str| {
        let text = format!("database: 3\nload_balancers: {{keepalived: on}}\nevents: [10s: stop process on {machine}]");
        field(&text, "/faults/scheduled/0/do")
    };
    assert_eq!(action("app-1"), json!({"stop": {"on": {"app": 0}}}));
    assert_eq!(action("lb-1"), json!({"service_crash": {"on": {"load_balancer": 0}}}));
}

#[test]
fn an_unknown_app_server_is_not_among_the_suggestions() {
    let error = crate::scenario::read("database: 3\napp: 2\nevents: [5s: kill app-7]").unwrap_err();
    let text = format!("{error:?}");
    assert!(text.contains("app-2") && !text.contains("app-3"), "{text}");
}
