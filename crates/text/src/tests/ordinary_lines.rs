//! Lines as people write them from their product's manual. Each works, or its message names the line that does.

use ha_lab_engine::scenario::{Scenario, parse, presets, read, read_with_warnings, to_yaml};

use crate::{Lang, read_error, warning_with_line};

const PATRONI: &str = "database: {product: patroni, nodes: [p1, p2, p3, p4]}";
const SYNC: &str = "database: {product: patroni, synchronous_mode: on}";
const MYSQL: &str = "database: {product: mha, nodes: [server1, server2]}";
const REDIS: &str = "database: redis";
const KAFKA: &str = "database: kafka";
const ZOOKEEPER: &str = "database: zookeeper";
const NGINX: &str = "load_balancers: {product: nginx, nodes: 2}\nkeepalived: true\napp: 2";
const ZONES: &str = "database: 3\nzones: {a: {region: east, machines: A}, b: {region: east, machines: B}, west: C}";

/// Returns a load balancer with this product and these settings, in front of four named servers.
fn spares(balancer: &str) -> String {
    format!("load_balancers: {{product: {balancer}}}\napp: {{nodes: [w1, w2, spare1, spare2]}}")
}

fn valid(text: &str) -> Scenario {
    read(text).unwrap_or_else(|error| panic!("{text}\n{}", read_error(Lang::En, &error)))
}

fn with_event(system: &str, event: &str) -> String {
    format!("{system}\nevents:\n  - 10s: {event}\n")
}

/// Returns the English message of a text that has one mistake.
fn message(text: &str) -> String {
    let Err(error) = read(text) else { panic!("accepted: {text}") };
    let [en, zh] = Lang::ALL.map(|lang| read_error(lang, &error));
    assert!(error.mistakes.len() == 1 && zh.ends_with(['。', '？']), "{text}\n{zh}");
    en
}

#[test]
fn an_ordinary_event_is_the_same_as_the_labs_own() {
    for (system, typed, meant) in [
        (PATRONI, "power off p3", "power_loss C"),
        (PATRONI, "failover to p4", "switchover to D"),
        (PATRONI, "fail over", "switchover"),
        (MYSQL, "shutdown server2", "stop B"),
        ("database: mongodb", "stepDown", "switchover"),
        ("database: mongodb", "step down primary", "switchover"),
        (ZOOKEEPER, "reboot A for 10s", "stop A for 10s"),
        (REDIS, "kill -9 master", "process_crash master"),
        (REDIS, "kill -SIGTERM master", "stop master"),
        (REDIS, "kill -STOP A for 5s", "freeze A for 5s"),
        (PATRONI, "restart postgres on A", "database_restart A"),
        (PATRONI, "kill postgres on A", "database_crash A"),
        (PATRONI, "kill -9 postgres on primary", "database_crash master"),
        (PATRONI, "stop patroni on A for 5s", "stop A for 5s"),
        (PATRONI, "kill etcd on etcd1", "process_crash M1"),
        (MYSQL, "stop mysql on server1", "stop A"),
        (MYSQL, "kill mysqld on server1", "process_crash A"),
        (REDIS, "stop redis on A", "stop A"),
        (REDIS, "kill sentinel on sentinel2", "process_crash sentinel2"),
        (NGINX, "stop keepalived on lb-1", "stop lb-1"),
        (NGINX, "kill keepalived on lb-1", "process_crash lb-1"),
        (NGINX, "kill master", "kill vip"),
        (NGINX, "kill keepalived master", "kill vip"),
        (NGINX, "stop keepalived on master", "stop vip"),
        (NGINX, "stop nginx on vip", "service_crash vip"),
        ("database: keepalived", "kill vip", "kill master"),
        (SYNC, "kill sync standby", "kill standby"),
        (KAFKA, "kill leader", "kill master"),
        (KAFKA, "kill partition leader", "kill master"),
        (KAFKA, "kill active controller", "kill etcd leader"),
        (KAFKA, "kill controller", "kill etcd leader"),
        (KAFKA, "kill controller1", "kill M1"),
        (KAFKA, "stop broker1", "stop A"),
        (KAFKA, "stop kafka on broker 2", "stop B"),
        (PATRONI, "disconnect A", "isolate A"),
        (PATRONI, "disconnect A B", "cut A B"),
        (ZONES, "disconnect west", "isolate west"),
        // A sync usually takes 5 ms.
        ("database: etcd", "slow_disk leader 2.67s", "slow_disk leader 534x"),
    ] {
        assert_eq!(valid(&with_event(system, typed)), valid(&with_event(system, meant)), "{typed}");
    }
}

#[test]
fn an_ordinary_key_is_the_same_as_the_labs_own() {
    let patroni = |keys: &str| format!("database: {{product: patroni, {keys}}}");
    let kafka = |keys: &str| format!("database: {{product: kafka, {keys}}}");
    let keepalived = |keys: &str| NGINX.replace("true", &format!("{{priority: [100, 90], {keys}}}"));
    let breaker = |keys: &str| format!("clients: {{circuit_breaker: {{{keys}}}}}");
    let sentinels = "database: {product: redis, sentinels: 2}\nnames: {sentinel1: S1, sentinel2: S2, clients1: clients1, \
                     clients2: clients2}";
    for (typed, meant) in [
        (patroni("nodes: [p1, p2]"), patroni("nodes: [p1, p2]") + "\nnames: {P1: proxy1}"),
        (patroni("nodes: [n1, n2, n3, n4], nofailover: [n4]"), patroni("nodes: [n1, n2, n3, n4], nofailover: 1")),
        (patroni("nofailover: C"), patroni("nofailover: 1")),
        (spares("haproxy, backup: [spare1, spare2]"), spares("haproxy, backup: 2")),
        (spares("nginx, backup: spare2") + "\ndatabase: 2", spares("nginx, backup: 1") + "\ndatabase: 2"),
        (
            "pool: {product: nginx, nodes: [a1, a2], backup: [a2]}".into(),
            "pool: {product: nginx, nodes: [a1, a2], backup: 1}".into(),
        ),
        ("pool: {product: haproxy, backup: [C, B]}".into(), "pool: {product: haproxy, backup: 2}".into()),
        (spares("haproxy, option allbackups: true, backup: 2"), spares("haproxy, backup: 2")),
        (
            "database: {product: orchestrator, rpl_semi_sync_source_wait_point: after_sync, sync_binlog: 1}".into(),
            "database: orchestrator".into(),
        ),
        (kafka("brokers: 4"), kafka("nodes: 4")),
        (kafka("controllers: 5"), kafka("members: 5")),
        (kafka("acks: -1"), kafka("acks: all")),
        (kafka("acks: 1, unclean.leader.election.enable: false"), kafka("acks: 1")),
        (kafka("brokers: 2"), kafka("nodes: 2")),
        (keepalived("track_script: {interval: 2, weight: 2}"), keepalived("interval: 2, weight: 2")),
        (
            keepalived("vrrp_script: {interval: 2, weight: -20, fall: 2}"),
            keepalived("interval: 2, weight: -20, fall: 2"),
        ),
        ("database: {product: redis, sentinels: [S1, S2]}".into(), sentinels.into()),
        (
            format!("{REDIS}\nnames: {{sentinel1: S1}}"),
            format!("{REDIS}\nnames: {{sentinel1: S1, clients1: clients1}}"),
        ),
        (
            "clients: [C1, C2, C3]".into(),
            "clients: {sites: 3}\nnames: {clients1: C1, clients2: C2, clients3: C3}".into(),
        ),
        ("clients: {retries: 3, jitter: true}".into(), "clients: {attempts: 4, full_jitter: true}".into()),
        ("database: 2\ncache: {retries: 1}".into(), "database: 2\ncache: {attempts: 2}".into()),
        (
            breaker("failureRateThreshold: 40, slidingWindowSize: 20, waitDurationInOpenState: 9s"),
            breaker("failure: 40%, window: 20, open: 9s"),
        ),
        (
            breaker("minimum-number-of-calls: 7, permittedNumberOfCallsInHalfOpenState: 2"),
            breaker("minimum_calls: 7, trial_calls: 2"),
        ),
    ] {
        let scenario = valid(&typed);
        assert_eq!(scenario, valid(&meant), "{typed}");
        assert_eq!(valid(&to_yaml(&scenario)), scenario, "{typed}");
    }
}

#[test]
fn a_refused_event_names_one_that_works() {
    for (system, typed, named) in [
        (MYSQL, "reboot standby", "reboot server2 for 30s"),
        (MYSQL, "freeze standby for 30s", "freeze server2 for 30s"),
        (KAFKA, "stop master for 5s", "stop A for 5s"),
        (PATRONI, "cut standby etcd leader for 5s", "cut p2 M1 for 5s"),
        (PATRONI, "unplug A B", "isolate A B"),
        (PATRONI, "unplug A B", "power off A B"),
        (PATRONI, "failover p1", "failover to p2"),
        (PATRONI, "stepdown p2", "stepdown"),
        (PATRONI, "reconnect p1", "heal"),
    ] {
        let message = message(&with_event(system, typed));
        assert!(message.contains(&format!("“{named}”")), "{typed}: {message}");
        valid(&with_event(system, named));
    }
}

#[test]
fn a_line_that_the_lab_cannot_run_says_why() {
    let database = |product: &str, keys: &str| format!("database: {{product: {product}, {keys}}}");
    for (text, expected) in [
        (with_event(KAFKA, "stop zookeeper"), "doesn't model Kafka with ZooKeeper"),
        (with_event(KAFKA, "kill nobody"), "partition leader, old partition leader, active controller"),
        (with_event(KAFKA, "kill nobody"), "broker3, controller1, controller2, controller3, brokers, controllers"),
        (with_event(NGINX, "kill nobody"), "lb-1, lb-2, app-1, app-2"),
        (with_event(PATRONI, "kill patroni on A"), "doesn't model Patroni dying"),
        (with_event(PATRONI, "stop postgres on A"), "doesn't model stopping the database"),
        (with_event(PATRONI, "kill etcd on A"), "doesn't model “etcd” as a program of its own on p1"),
        (with_event(PATRONI, "kill sync standby"), "No standby is synchronous"),
        (with_event(REDIS, "kill sentinel on A"), "doesn't model “sentinel” as a program of its own on A"),
        (with_event(NGINX, "kill master for 5s"), "for 5s"),
        (with_event("load_balancers: 2", "kill vip"), "There is no machine “vip”"),
        (with_event(NGINX, "stop keepalived on app-1"), "doesn't model “keepalived”"),
        (with_event("database: patroni", "kill mysql on A"), "doesn't model “mysql”"),
        (
            with_event(ZOOKEEPER, "slow_disk leader 2.67s"),
            "takes 1ms here, and “slow_disk” can stretch it to at most 1s",
        ),
        (database("patroni", "tags: {nofailover: true}"), "as in “nofailover: [B]”"),
        (database("patroni", "nosync: 1"), "synchronous_mode"),
        (spares("haproxy, backup: [w1]"), "as in “nodes: [w2, spare1, spare2, w1]”"),
        (spares("haproxy, backup: -1"), "backup"),
        (spares("haproxy, backup: [spare3]"), "There is no machine “spare3”"),
        (spares("haproxy, backup: [lb-1]"), "isn't one of the load balancer's servers"),
        (spares("haproxy, backup: [w1, w2, spare1, spare2]"), "backup < nodes"),
        (spares("haproxy, option allbackups: false"), "always uses all backup servers"),
        (database("kafka", "log.flush.interval.ms: 1000"), "To sync sooner, set log.flush.interval.messages"),
        (database("kafka", "eligible.leader.replicas.version: 1"), "doesn't model it"),
        (
            database("orchestrator", "rpl_semi_sync_master_wait_point: AFTER_COMMIT"),
            "simulates the default, AFTER_SYNC",
        ),
        (database("mha", "rpl_semi_sync_source_wait_point: AFTER_COMMIT"), "simulates the default, AFTER_SYNC"),
        (database("mysql-group-replication", "sync_binlog: 0"), "doesn't model it"),
        (database("kafka", "nodes: 9"), "needs a value from 1 to 8"),
        (database("kafka", "nodes: 3, brokers: 4"), "can't be used together"),
        (database("kafka", "acks: 1, min.insync.replicas: 4"), "min.insync.replicas ≤ replication.factor"),
        (database("keepalived", "track_script: false"), "doesn't model it"),
        (database("keepalived", "state: PRIMARY"), "MASTER"),
        (database("redis", "repl-backlog-ttl: 60"), "doesn't model it"),
        (database("mha", "candidate_master: 1"), "doesn't model it"),
        ("load_balancers: {product: nginx, proxy_next_upstream: error http_404}".into(), "one or more of: "),
        ("database: {product: mysql}".into(), ": mha, orchestrator, mysql-group-replication."),
        ("product: mysql".into(), ": mha, orchestrator, mysql-group-replication."),
        ("clients: {jitter: false}".into(), "doesn't model a backoff without jitter"),
        ("clients: {retries: 20}".into(), "“retries” needs a value from 0 to 19"),
        ("clients: {circuit_breaker: {failureRateThreshold: 0.5}}".into(), "0.5 needs a unit"),
        ("database: false".into(), "write “app: 3” in place of this line"),
        ("app: 2\ncache: true".into(), "Add a line such as “database: {nodes: 2}”"),
    ] {
        let message = message(&text);
        assert!(message.contains(expected), "{text}\n{message}");
    }
}

#[test]
fn no_suggestion_does_more_harm_or_hits_more_machines() {
    for (system, typed) in [
        (PATRONI, "failback A"),
        (PATRONI, "fill A"),
        (PATRONI, "power A"),
        (PATRONI, "force A"),
        (PATRONI, "undrain A"),
        (PATRONI, "remove A"),
        (PATRONI, "kill node"),
        (PATRONI, "kill node1"),
        (PATRONI, "kill etcd4"),
        (PATRONI, "kill etcd-a"),
        (REDIS, "kill sentinel"),
        (KAFKA, "stop broker"),
        (KAFKA, "stop broker0"),
        (KAFKA, "stop brokr"),
        (ZONES, "kill east-c"),
        (ZONES, "fail zone east-c"),
    ] {
        let text = with_event(system, typed);
        let message = message(&text);
        let Some((_, suggested)) = message.split_once("Did you mean “") else { continue };
        let corrected = format!("kill {}", suggested.trim_end_matches("”?"));
        let schedule = read(&with_event(system, &corrected)).map(|scenario| scenario.faults.scheduled.len());
        assert_eq!(schedule, Ok(1), "{typed}: {message}");
    }
}

#[test]
fn a_line_with_two_meanings_is_read_as_in_the_manual_with_a_warning() {
    let boxes = |first: &str, second: &str| format!("{REDIS}\nzones:\n  one: [A, {first}]\n  two: {second}");
    let by_hand = "database: 3\nzones:\n  - [A, P1]\n  - [B]\n  - [C]";

    for (typed, meant, expected) in [
        (
            boxes("S1", "sentinel2"),
            boxes("sentinel1", "sentinel2"),
            "Line 3: “S1” is read as a Sentinel, not as a client",
        ),
        (with_event(REDIS, "kill s2"), with_event(REDIS, "kill sentinel2"), "Line 3: “S2” is read as a Sentinel"),
        (
            format!("{REDIS}\nnames: {{S1: x}}"),
            format!("{REDIS}\nnames: {{sentinel1: x}}"),
            "Line 2: “S1” is read as a Sen",
        ),
        (
            "machines:\n  down:\n    - S2".into(),
            "machines: {down: clients2}".into(),
            "Line 3: “S2” is read as a client",
        ),
        (with_event(KAFKA, "kill leader"), with_event(KAFKA, "kill master"), "Line 3: “leader” is read as the broker"),
        (with_event(PATRONI, "unplug A"), with_event(PATRONI, "isolate A"), "Line 3: “unplug” is read as the network"),
        (
            with_event(ZONES, "unplug west"),
            with_event(ZONES, "isolate west"),
            "Line 4: “unplug” is read as the network",
        ),
        (
            with_event(REDIS, "reboot B"),
            with_event(REDIS, "stop B for 30s"),
            "Line 3: “reboot” has no duration, so it is read with “for 30s”",
        ),
        (
            with_event(MYSQL, "freeze master for 30s"),
            with_event(MYSQL, "freeze server1 for 30s"),
            "Line 3: “master” is read as server1,",
        ),
        (
            with_event(ZOOKEEPER, "stop leader for 5s"),
            with_event(ZOOKEEPER, "stop A for 5s"),
            "Line 3: “leader” is read as A,",
        ),
        ("database: 3\nzones: 3".into(), by_hand.into(), "Line 2: The clients are in no zone"),
    ] {
        let (scenario, warnings) = read_with_warnings(&typed).unwrap();
        assert_eq!(read_with_warnings(&meant), Ok((scenario.clone(), Vec::new())), "{typed}");
        assert_eq!(read_with_warnings(&to_yaml(&scenario)), Ok((scenario, Vec::new())), "{typed}");
        let [warning] = &warnings[..] else { panic!("{typed}: {warnings:?}") };
        let [en, zh] = Lang::ALL.map(|lang| warning_with_line(lang, warning));
        assert!(en.starts_with(expected) && zh.ends_with('。'), "{en}");
    }
    for unambiguous in [
        with_event("database: {product: redis, nodes: [s1, s2]}", "kill S1"),
        with_event(REDIS, "kill S3"),
        with_event(KAFKA, "kill active controller, partition leader"),
        with_event(PATRONI, "kill leader"),
        "database: 2\nzones: [east, west]".into(),
    ] {
        assert_eq!(read_with_warnings(&unambiguous).unwrap().1, [], "{unambiguous}");
    }
}

fn warnings(text: &str) -> Vec<String> {
    read_with_warnings(text).unwrap().1.iter().map(|warning| warning_with_line(Lang::En, warning)).collect()
}

#[test]
fn a_line_that_does_something_else_than_it_suggests_has_a_warning() {
    let then = |first: &str, second: &str| with_event(PATRONI, first) + &format!("  - 20s: {second}");
    for (text, expected) in [
        (with_event(PATRONI, "kill haproxy on A"), "Line 3: p1 doesn't run “haproxy”"),
        (with_event(PATRONI, "stop nginx on etcd1"), "Line 3: M1 doesn't run “nginx”"),
        (with_event(REDIS, "failover to C"), "Line 3: The Sentinels choose the new master, so it may not be C."),
        (with_event(ZOOKEEPER, "switchover"), "Line 3: ZooKeeper can't transfer leadership"),
        (then("isolate standby", "isolate B"), "Line 4: This event replaces the earlier partition"),
        (then("isolate standby", "disconnect master"), "Line 4: This event replaces"),
        (with_event(PATRONI, "isolate A") + "  - 5s: partition A B | standby", "Line 3: This event replaces"),
    ] {
        let found = warnings(&text);
        assert!(matches!(&found[..], [only] if only.starts_with(expected)), "{text}\n{found:?}");
    }
    for text in [
        with_event(PATRONI, "kill process on A"),
        with_event(PATRONI, "kill haproxy on proxy1"),
        with_event(NGINX, "kill nginx on lb-1 app-1"),
        with_event("database: keepalived", "kill nginx on A"),
        with_event(REDIS, "switchover"),
        with_event("database: etcd", "switchover to B"),
        with_event(ZOOKEEPER, "stop leader"),
        then("isolate A for 10s", "isolate B"),
        then("isolate A", "isolate B"),
        then("isolate A", "isolate A B"),
        then("isolate A", "partition C | A | B"),
    ] {
        assert_eq!(warnings(&text), [""; 0], "{text}");
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn built_in_scenarios_are_written_without_warnings() {
    for preset in presets() {
        let warnings = warnings(&to_yaml(&parse(preset.json).unwrap()));
        // That scenario asks for less than the manager's shortest TTL.
        assert_eq!(warnings.len(), usize::from(preset.name == "lease-too-short"), "{}: {warnings:?}", preset.name);
    }
}

#[test]
fn a_role_has_a_duration_only_while_its_machine_is_known() {
    let (scenario, warnings) = read_with_warnings(&with_event(ZOOKEEPER, "reboot leader")).unwrap();
    assert_eq!((scenario, warnings.len()), (valid(&with_event(ZOOKEEPER, "stop A for 30s")), 2));
    let freeze = with_event("database: 3", "freeze master for 5s");
    valid(&format!("{freeze}  - 12s: kill B"));
    for text in [
        format!("{freeze}  - 5s: switchover"),
        format!("{freeze}  - 5s-20s: kill A"),
        format!("{freeze}  - 60s: freeze master for 5s"),
        format!("{freeze}machines: {{down: A}}"),
        format!("{freeze}faults: {{recurring: [{{do: kill A, mttf: 1m, mttr: 5s}}]}}"),
        with_event("database: 3", "cut master A for 5s"),
    ] {
        assert!(message(&text).contains("A role can move"), "{text}");
    }
}

#[test]
fn a_role_in_two_events_is_not_written_with_a_duration() {
    let scenario = valid("events:\n  - 5s: freeze master\n  - 6s: thaw master");
    assert_eq!(read_with_warnings(&to_yaml(&scenario)), Ok((scenario, Vec::new())));
}
