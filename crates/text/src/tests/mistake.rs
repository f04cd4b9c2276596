//! The messages for the mistakes that people make in a scenario's text.

use ha_lab_engine::scenario::read;

use crate::{Lang, read_error};

/// A text, and the start of its first message. `/` stands for a line break.
const CASES: &[(&str, &str)] = &[
    ("# nothing", "Line 1: This is not a scenario. Start with"),
    ("scope: demo/restapi:/  listen: 127.0.0.1:8008", "Line 1: This looks like Patroni's own configuration file"),
    ("apiVersion: v1/kind: Pod", "Line 1: This looks like a Kubernetes file"),
    ("seed: 1/evnets:/  - 1s: heal", "Line 2: There is no key “evnets”. Did you mean “events”?"),
    ("clients:/  timout: 2s", "Line 2: There is no key “timout”. Did you mean “timeout”?"),
    ("clients:/  timeout: 2", "Line 2: 2 needs a unit, such as 2s or 2ms."),
    ("network:/  loss: 5", "Line 2: 5 needs a unit, such as 5%."),
    ("clients:/  timeout: soon", "Line 2: “soon” is not valid here. “timeout” needs a time such as 500ms"),
    ("clients:/  timeout:/seed: 1", "Line 2: “timeout” is incomplete. It needs a time"),
    (
        "machines:/  clocks: [{offset: 1s}]",
        "Line 2: “clocks” is incomplete. It needs indented keys below it, such as “on:”.",
    ),
    ("clients:/  timeout: 2s/  timeout_us: 5", "Line 3: “timeout” and “timeout_us” can't be used together."),
    ("seed: 1/until: 9999h", "Line 2: “9999h” is not valid here. “until” needs a value from 1ms to 1000h."),
    ("database: patroni/events: [1s: kill etdc]", "Line 2: There is no machine “etdc”. Did you mean “etcd”?"),
    ("router: magic", "Line 1: There is no choice “magic”. Use one of these: proxy, vip, dns, discovery."),
    ("scenario: split-brian", "Line 1: There is no built-in scenario “split-brian”. Did you mean “split-brain”?"),
    ("database: patrony/events: [1s: kill etcd]", "Line 1: There is no product “patrony”. Did you mean “patroni”?"),
    ("product: patroni", "Line 1: “product” belongs below “database:” or “pool:”."),
    ("database: patroni/ttl: 30s", "Line 2: “ttl” belongs below “database:”"),
    ("database:/  ttl: 30s", "Line 2: “ttl” is a product's setting. Add a line such as “product: patroni”"),
    ("database:/  nodes: 3/  events: []", "Line 3: “events” belongs at the top level."),
    ("database:/  nodes: [db1 db2]", "Line 2: “db1 db2” is not valid here. “nodes” needs a number, or names"),
    ("database: etcd/pool: haproxy", "Line 2: “database” and “pool” can't be used together."),
    (
        "database:/  product: patroni/  failsafe: true",
        "Line 3: Patroni has no setting “failsafe” in the lab. Did you mean “failsafe_mode”?",
    ),
    ("database:/  product: patroni/  node: 3", "Line 3: There is no key “node”. Did you mean “nodes”?"),
    ("database:/  product: patroni/  nodes: 9", "Line 3: “9” is not valid here. “nodes” needs a value from 2 to 5."),
    ("database:/  nodes:/    - db/    - DB", "Line 4: nodes: found \"DB\"; expected a name that no other machine has."),
    (
        "database:/  decision:/    manager:/      claim:/        ttl: 0.5s/seed: 1",
        "Line 5: “1s” is not valid here. “keep_alive” needs a value below 500ms.",
    ),
    ("seed: 1/pool:/router: vip", "Line 3: router: found \"vip\"; expected no router"),
    ("events:/  - 15: kill A", "Line 2: 15 needs a unit, such as 15s or 15ms."),
    ("events:/  - kill A", "Line 2: “kill A” is not valid here. “events” needs lines such as “- 15s: kill A”."),
    ("events:/  - 1s: heal/  - 2s: kil A", "Line 3: There is no action “kil”. Did you mean “kill”?"),
    ("events:/  - 1s: kill primery", "Line 2: There is no machine “primery”. Did you mean “primary”?"),
    (
        "events:/  - 1s: kill etcd",
        "Line 2: There is no machine “etcd”. Use one of these: A, B, C, P1, clients1, clients2, master,",
    ),
    ("events:/  - 1s: heal/  - 2s: kill D", "Line 3: There is no machine “D”. Use one of these: A, B, C, P1,"),
    ("events:/  - 1s: cut A", "Line 2: “cut A” is not a valid event. Write it like “cut A B”."),
    ("events:/  - 1s: slow A", "Line 2: “slow A” is not a valid event. Write it like “slow A 5x”."),
    ("events:/  - 1s: slow A 5", "Line 2: 5 needs a unit, such as 5x or 5%."),
    (
        "events:/  - 1s: loss A B 200%",
        "Line 2: “loss A B 200%” is not valid here. “loss” needs a value from 0% to 100%.",
    ),
    ("events:/  - 1s: freeze A for 5", "Line 2: 5 needs a unit"),
    ("events:/  - 1s: kill standby for 5s", "Line 2: A role can move to another machine"),
    ("events:/  - 1s: heal for 5s", "Line 2: “heal” can't be undone"),
    ("events:/  - 1s-2s: kill A for 5s", "Line 2: “for” and “reboot” need a fixed start time."),
    ("events:/  - 9s-2s: kill A", "Line 2: events: found 9s > 2s; expected the first bound not above the second."),
    (
        "events:/  - 1s: promote proxy",
        "Line 2: “promote proxy” is not valid here. “promote” needs a data node such as A.",
    ),
    (
        "pool:/events:/  - 1s: kill master",
        "Line 3: There is no machine “master”. Use one of these: A, B, C, clients1, clients2, L1,",
    ),
    ("app: 2/cache: on", "Line 2: “cache” needs the key “database”. Add a line such as “database: {nodes: 2}”."),
    ("app:/  connections: 5", "Line 2: “connections” needs the key “database”."),
    ("app: 2/database:/  circuit_breaker: on", "Line 3: “circuit_breaker” belongs below “database:” in “app:”."),
    ("app:/  replicas: 2", "Line 2: There is no key “replicas”. Did you mean “nodes”?"),
    ("database: 2/cache:/  product: redis", "Line 3: There is no key “product”. Use one of these: nodes, items,"),
    (
        "database: MySQL",
        "Line 1: There is no product “MySQL”. Use one of these: mha, orchestrator, mysql-group-replication.",
    ),
    ("database: 2/app: 2/events: [1s: drain app-1]", "Line 3: “drain app-1” needs the key “load_balancers”."),
    ("lb: nginx/events: [1s: freeze nginx on lb-1]", "Line 2: “freeze nginx on lb-1” is not a valid event."),
    ("pool: haproxy/app: 2", "Line 2: “pool” and “app” can't be used together."),
    ("load_balancers:/  keepalived: on/dns: on", "Line 3: “keepalived” and “dns” can't be used together."),
    ("load_balancer: ngnix", "Line 1: There is no load balancer product “ngnix”. Did you mean “nginx”?"),
    (
        "load_balancers:/  max_fails: 3",
        "Line 2: “max_fails” is a product's setting. Add a line such as “product: nginx”",
    ),
    ("lb:/  product: nginx/  max_fail: 3", "Line 3: There is no key “max_fail”. Did you mean “max_fails”?"),
    ("database: 2/cahce: on", "Line 2: There is no key “cahce”. Did you mean “cache”?"),
    ("app:/  wokers: 3", "Line 2: There is no key “wokers”. Did you mean “workers”?"),
    (
        "database: 2/app:/  bulkhead: 4",
        "Line 3: “bulkhead” belongs below “load_balancers:”, “cache:”, “dependency:” or “database:” in “app:”.",
    ),
    ("app:/  nodes: 2/  cache: on", "Line 3: “cache” belongs at the top level."),
    ("database: 2/app: 13", "Line 2: “13” is not valid here. “app” needs a value from 1 to 12."),
    ("app:/  rate_limit: 100", "Line 2: 100 needs a unit, such as 100/s."),
    ("app: 2/load: fast", "Line 2: “fast” is not valid here. “load” needs a rate such as 200/s."),
    ("app: 2/load: 5k qps", "Line 2: “5k qps” is not valid here. “load” needs a value from 0/s to 1000/s."),
    (
        "database: 5/lb: 6/app: 12/cache: 6/dependency: on/dns: on/clients: {sites: 3}/events: [1s: kill dependency]",
        "Line 3: The scenario has 34 machines, counting client groups, but the limit is 32. Lower “nodes” by 2 in total.",
    ),
    (
        "database: 2/lb: {retries: 4}/clients: {attempts: 20}/app: {database: {attempts: 3}}",
        "Line 3: One request could be tried 300 times: 20 by the clients × 5 by the load balancers × 3 by the app servers.",
    ),
    ("zones:/  east: [A]/  west: [B, A]", "Line 3: “A” is already in zone “east”. List each machine only once."),
    ("zones:/  east: [A]/  west: [app-1]", "Line 3: There is no machine “app-1”. Use one of these: A, B, C,"),
    (
        "zones: [east, west]/events: [1s: fail zone wset]",
        "Line 2: There is no zone or region “wset”. Did you mean “west”?",
    ),
    ("zones: [east, west]/events: [1s: kill wset]", "Line 2: There is no machine “wset”. Did you mean “west”?"),
    (
        "zones: [east, west]/events: [1s: cut east]",
        "Line 2: “cut east” is not a valid event. Write it like “cut east west”.",
    ),
    (
        "zones: [east, west]/latency: {east-north: 5ms}",
        "Line 2: There is no zone or region “north”. Use one of these: east, west.",
    ),
    ("seed: 1/latency: 5ms", "Line 2: “latency” needs the key “zones”."),
    ("events:/  - 1s: fail zone 1", "Line 2: “fail zone 1” needs the key “zones”."),
    ("zones: 2/events: [1s: move traffic to 2]", "Line 2: “move traffic to 2” needs the key “dns”."),
    ("router: vip/keepalived: on", "Line 2: “keepalived” needs the key “load_balancers”."),
    ("supervisor: runit", "Line 1: There is no choice “runit”. Use one of these: systemd, kubernetes."),
    ("seed: 1/seed: 2", "Line 2: “seed” is already on line 1."),
    ("clients:/  sites: 1/\tattempts: 2", "Line 3: YAML doesn't allow a tab here."),
    ("seed: 1/title: Patroni: failsafe", "Line 2: This line has a second colon."),
    (
        "{/  \"version\": 1,/  \"clients\": {/    \"sites\": 9}}",
        "Line 4: clients.sites: found 9; expected a whole number from 1 to 4.",
    ),
    ("{/  \"version\": 1,/}", "Line 2: found \"version\": 1,; expected JSON (a comma too many"),
];

#[test]
fn each_mistake_has_its_line_and_a_suggestion_in_both_languages() {
    let mut wrong = Vec::new();
    for (text, expected) in CASES {
        let error = read(&text.replace('/', "\n")).expect_err(text);
        let [en, zh] = Lang::ALL.map(|lang| read_error(lang, &error));
        if !en.starts_with(expected) || error.mistakes.len() > 1 {
            wrong.push(format!("{text}\n{en}"));
        }
        assert!(zh.starts_with(&format!("第 {} 行：", error.line())) && zh.ends_with(['。', '？']), "{zh}");
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}

#[test]
fn all_mistakes_are_reported_in_the_order_of_the_text() {
    let error = read("events:\n  - 1s: melt A\nuntil: 60\nclients: {sights: 1}\n").unwrap_err();
    assert_eq!(error.mistakes.iter().map(|mistake| mistake.line).collect::<Vec<_>>(), [2, 3, 4]);
}
