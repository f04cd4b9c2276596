//! `halab run --why` names the rule by which no machine takes over.

use ha_lab_engine::causes::Harm;
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::read;
use ha_lab_sim::SimTime;
use ha_lab_test_support::cli::prints;
use ha_lab_test_support::sampling::is_full_size;
use ha_lab_text::Lang;
use ha_lab_view::analysis::why::AnswerSearch;
use serde_json::Value;

use crate::file;

const KEEPALIVED: &str = "load_balancers: {product: haproxy, nodes: [lb1, lb2], keepalived: {priority: [101, 100], ";

fn why(index: usize, system: &str, events: &str) -> Value {
    let path = file(&format!("no-failover-{index}.yaml"), &format!("{system}\nuntil: 45s\nevents: [{events}]"));
    serde_json::from_str::<Value>(&prints(&["run", &path, "--why", "--json"])).unwrap()["why"][0].take()
}

/// Returns the first line that [`why`] would have, without the advice, which takes most of its time.
fn first_line(system: &str, events: &str) -> String {
    let scenario = read(&format!("{system}\nuntil: 45s\nevents: [{events}]")).unwrap();
    let mut player = Player::new(scenario);
    player.seek(SimTime::from_secs(45));
    let first_line = |harm: Harm| {
        let (may_be_usual, mut search) = (harm.may_be_usual(&player), AnswerSearch::new(&player, harm, None, Lang::En));
        while search.answer().diagnosis.is_none() {
            search.advance(&mut || true);
        }
        let answer = search.answer();
        (!may_be_usual || !answer.needed().is_empty()).then(|| answer.account.replace('\u{a0}', " "))
    };
    Harm::recent(&player).into_iter().find_map(first_line).expect("a harm")
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_first_line_and_the_json_have_the_reason() {
    let keepalived = |rest: &str| format!("{KEEPALIVED}{rest}}}}}");
    let dead_program = "10s: kill haproxy on lb1";
    let rows = [
        ("database: 3", "10s: cut P1 A", "still_heard", "B and C still get heartbeats from A"),
        ("database: 3", "10s: gray A", "still_heard", "B and C still get heartbeats from A"),
        (
            "database: {product: orchestrator, nodes: 2}",
            "10s: cut P1 A",
            "still_heard",
            "B still gets heartbeats from A",
        ),
        ("database: {product: mongodb}", "10s: gray leader", "still_heard", "still get heartbeats from"),
        ("database: {product: redis-sentinel}", "10s: gray A", "still_answers", "A still answers the pings of"),
        ("database: {product: patroni}", "10s: cut P1 A", "lease_renewed", "A still renews its leader lock"),
        ("database: {product: patroni}", "10s: disk_full A", "lease_renewed", "A still renews its leader lock"),
        ("database: {product: kafka, replication.factor: 1}", "10s: kill A", "no_replica", "no other"),
        (
            &keepalived("nopreempt: true, vrrp_script: {weight: -20}"),
            dead_program,
            "nopreempt",
            "lb2 has the higher priority",
        ),
        (&keepalived("vrrp_script: {weight: -1}"), dead_program, "small_weight", "lb1 still has the highest priority"),
        (&keepalived("track_script: false"), dead_program, "no_script", "tracks no script"),
    ];
    let mut names = Vec::new();
    for (index, (system, events, name, words)) in rows.into_iter().enumerate() {
        let text = first_line(system, events);
        assert!(text.contains(words), "{system} {events}: {text}");
        // The sample has each name once.
        if is_full_size() || !names.contains(&name) {
            let answer = why(index, system, events);
            assert_eq!(answer["waits"].as_array().unwrap().last().unwrap()["name"], name, "{system} {events}");
            assert!(answer["text"].as_str().unwrap().contains(words), "{answer}");
        }
        names.push(name);
    }
}

#[test]
fn the_setting_behind_the_reason_is_named_and_suggested() {
    let answer =
        why(20, &format!("{KEEPALIVED}nopreempt: true, vrrp_script: {{weight: -20}}}}}}"), "10s: kill haproxy on lb1");
    let setting = &answer["waits"].as_array().unwrap().last().unwrap()["setting"];
    assert!(
        setting.as_str().unwrap().ends_with("/preempt") && answer["preventions"][0]["pointer"] == *setting,
        "{answer}"
    );
}

#[test]
fn a_failover_that_is_coming_has_no_such_reason() {
    let answer = why(21, "database: {product: patroni}", "40s: kill A");
    assert!(!answer["text"].as_str().unwrap().contains("no failover"), "{answer}");
    assert!(
        answer["waits"].as_array().unwrap().iter().any(|wait| wait["name"] == "lease" && wait["setting"].is_string())
    );
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_first_line_has_the_mechanism() {
    let service = "app: {nodes: 3}\ndependency: {name: payments, share: 50%}\ndatabase: 2\nload: 90/s";
    let rows = [
        (
            "database: {product: etcd, nodes: 5}",
            "10s: slow_disk leader 4s",
            "sends no heartbeats while it waits for its disk",
        ),
        ("database: {product: patroni, failsafe_mode: true}", "2s: cut A etcd, 2s: cut A C", "last failsafe check"),
        ("database: {nodes: 3, decision: manager}", "5s: drain B C", "B and C are drained"),
        (service, "5s: freeze app-3, 14s: slow payments 50x", "tie up the app servers' workers"),
    ];
    for (system, events, words) in rows {
        let text = first_line(system, events);
        assert!(text.contains(words), "{events}: {text}");
    }
}

#[test]
fn the_figure_has_the_reason_as_a_row() {
    for (index, (system, row)) in [
        ("database: {product: patroni}", "no failover: still renews its leader lock"),
        ("database: {product: orchestrator, nodes: 2}", "no failover: still hears A"),
    ]
    .into_iter()
    .enumerate()
    {
        let path = file(
            &format!("no-failover-figure-{index}.yaml"),
            &format!("{system}\nuntil: 45s\nevents: [10s: cut P1 A]"),
        );
        let output = file(&format!("no-failover-figure-{index}.mmd"), "");
        prints(&["figure", &path, "--what", "sequence", "-o", &output]);
        let figure = std::fs::read_to_string(output).unwrap();
        assert!(figure.contains(row), "{figure}");
    }
}

#[test]
fn a_lock_whose_holder_is_back_in_time_has_not_expired() {
    let text = first_line("database: {product: patroni, nodes: 2}", "15s: kill A for 10s");
    assert!(!text.contains("waited"), "{text}");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_first_line_names_the_deciding_rule_and_the_products_setting() {
    let rows = [
        ("patroni", "10s: kill etcd-1 etcd-2", "could not renew its leader lock within the retry timeout"),
        ("patroni, ttl: 40s", "10s: kill A, 15s: restart A", "so there was no failover. This depends on ttl = 40s."),
        ("redis-sentinel", "10s: freeze A, 15s: resume A", "The master was back before the timeout"),
        (
            "redis-sentinel, sentinels: 2, quorum: 1",
            "10s: kill A sentinel-1",
            "the quorum and a majority of the 2 Sentinels.",
        ),
        ("etcd, pre-vote: false", "10s: isolate follower, 20s: heal", "This depends on pre-vote = false."),
        ("patroni, failsafe_mode: true", "10s: cut A etcd, 10s: cut A C", "This depends on failsafe_mode = true."),
        ("mgr", "10s: kill B C", "without B and C, the group has no majority"),
        ("pacemaker", "1s: kill fencer, 10s: kill A", "first makes sure that the old active node can't write. At"),
        (
            "redis-sentinel, down-after-milliseconds: 5s",
            "10s: stop B C, 20s: stop A, 35s: restart C",
            "aborts the failover",
        ),
        ("etcd", "10s: slow_disk A 1500ms", "A leader sends no heartbeats while it waits for its disk"),
        ("zookeeper, syncLimit: 3", "10s: kill leader", "This depends on syncLimit = 3."),
        (
            "redis-sentinel, nodes: 2, down-after-milliseconds: 5s",
            "10s: kill A B, 11s: restart B",
            "B had restarted with only",
        ),
    ];
    for (product, events, words) in rows {
        let text = first_line(&format!("database: {{product: {product}}}"), events);
        assert!(text.contains(words), "{product}, {events}: {text}");
    }
    let slow = first_line(
        "database: {product: etcd, pre-vote: false}",
        "4s: slow_disk A 2s, 6s: kill B for 8s, 10s: disk_full C",
    );
    assert!(slow.contains("steps down") && !slow.contains("pre-vote"), "{slow}");
    let after_failover = first_line("database: {product: etcd}", "10s: freeze A, 15s: resume A");
    assert!(!after_failover.contains("no failover"), "{after_failover}");
}
