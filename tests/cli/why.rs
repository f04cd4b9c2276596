//! `halab run --why` names the causes, repairs and preventions of overlapping faults.

use ha_lab_test_support::cli::prints;
use serde_json::{Value, json};

use crate::file;

const ASYNC: &str = "database: {nodes: 3, replication: {mode: async}}";
const SPLIT: &str = "3s: partition A P1 clients1 | B C clients2, 3200ms: write x";

fn why(name: &str, system: &str, events: &str, until: &str) -> Value {
    let path = file(&format!("why-{name}.yaml"), &format!("{system}\nuntil: {until}\nevents: [{events}]"));
    serde_json::from_str::<Value>(&prints(&["run", &path, "--why", "--json"])).unwrap()["why"].take()
}

fn each(list: &Value, field: &str) -> Value {
    list.as_array().unwrap().iter().map(|item| item[field].clone()).collect()
}

fn seconds(causes: &Value) -> Vec<u64> {
    causes.as_array().unwrap().iter().map(|cause| cause["at_us"].as_u64().unwrap() / 1_000_000).collect()
}

fn share_without(answer: &Value, action: &Value) -> f64 {
    action["without"].as_f64().unwrap() / answer["amount"].as_f64().unwrap()
}

#[track_caller]
fn assert_says(answer: &Value, words: &str) {
    assert!(answer["text"].as_str().unwrap().contains(words), "{answer}");
}

#[test]
fn a_lost_write_comes_first_and_replication_prevents_it() {
    let why = why("lost", ASYNC, "3s: write x delayed, 4500ms: kill A", "15s");
    assert_eq!(each(&why, "harm"), json!(["lost_writes", "outage"]));
    assert_says(&why[0], "your x = 1");
    assert_eq!(seconds(&why[0]["causes"]), [4]);
    assert_eq!(why[0]["preventions"][0]["name"], "Replication: Semi-synchronous");
}

#[test]
fn a_split_brain_is_due_to_the_partition_also_after_it_has_healed() {
    let why = why("healed", ASYNC, &format!("{SPLIT}, 20s: heal"), "30s");
    assert_eq!(each(&why, "harm"), json!(["lost_writes", "split_brain", "outage"]));
    for answer in why.as_array().unwrap() {
        assert_eq!(each(&answer["causes"], "at_us"), json!([3_000_000]));
    }
    assert_eq!(why[1]["preventions"].as_array().unwrap().len(), 3);
    assert_says(&why[2], "still sends requests to P1, but the network between them is cut.");
}

#[test]
fn requests_that_stop_at_the_load_balancer_are_no_cache_stampede() {
    let why = why("no-backend", "scenario: web-service", "3s: kill cache-1, 9s: kill A", "17s");
    assert_eq!(why[0]["text"], "lb-1 has no backend: after failed requests, it took each server out for 10 s.");
    assert_eq!(each(&why[0]["waits"], "kind"), json!(["timer"]));
    assert_eq!(each(&why[0]["repairs"], "name"), json!(["Wait"]));
}

#[test]
fn a_dead_node_without_pods_is_not_why_a_drained_cluster_is_down() {
    let why = why(
        "drained",
        "scenario: kubernetes-node-failure",
        "1s: drain node-1, 2s: drain node-2, 3s: drain node-3, 10s: kill node-1",
        "38s",
    );
    assert_says(&why[0], "3 pods are Pending: every node is cordoned.");
    assert_eq!(seconds(&why[0]["causes"]), [1, 2, 3]);
    assert_eq!(why[0]["repairs"][0]["name"], "Uncordon node-2");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn either_fault_behind_a_lost_majority_can_be_repaired() {
    let why = why("raft", "scenario: leader-crash", "8s: kill A, 18s: write x, 20s: add_node, 40s: isolate C", "55s");
    assert_eq!(seconds(&why[0]["causes"]), [8, 40]);
    assert_eq!(each(&why[0]["repairs"], "name"), json!(["Heal the network", "Restart A"]));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn of_two_sufficient_sets_the_earlier_is_named_and_both_are_repaired() {
    let why = why("two-sets", "database: 1\nclients: {read: 0%}", "3s: gray A, 8s: disk_full A", "20s");
    assert_eq!((seconds(&why[0]["causes"]), seconds(&why[0]["also_enough"])), (vec![3], vec![8]));
    assert_eq!(why[0]["repairs"][0]["actions"].as_array().unwrap().len(), 2);
}

#[test]
fn a_role_keeps_its_machine_and_repaired_history_is_no_cause() {
    let why = why("history", "database: 3", "2s: kill A, 10s: restart A, 25s: kill master", "35s");
    assert_eq!((seconds(&why[0]["causes"]), &why[0]["causes"][0]["machines"]), (vec![25], &json!(["B"])));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_harm_that_needs_no_action_is_due_to_the_load_or_a_random_fault() {
    let overloaded = "app: {nodes: 1, workers: 1, service_time: 50ms}\nload: 50/s";
    for (name, system, until, expected) in
        [("load", overloaded, "15s", "load_or_design"), ("random", "scenario: random-failures", "4m", "random_fault")]
    {
        let why = why(name, system, "1s: clock_rate clients1 1%", until);
        assert_eq!((&why[0]["causes"], &why[0]["caused_by"]), (&json!([]), &json!(expected)), "{why}");
    }
}

#[test]
fn the_users_stale_read_is_explained() {
    let why = why("stale", "scenario: stale-reads", "8s: isolate C, 12s: write x, 15s: heal, 15s: read x on C", "20s");
    assert_eq!((&why[1]["harm"], seconds(&why[1]["causes"])), (&json!("stale_read"), vec![8]));
    assert_eq!(why[1]["preventions"][0]["name"], "Read consistency: Linearizable");
}

#[test]
fn the_text_has_the_answer_or_says_that_there_is_none() {
    assert!(prints(&["run", "crash", "--why", "--until", "5s"]).contains("There is no harm to explain."));
    assert!(prints(&["run", "crash", "--why", "--until", "20s"]).contains("At 10 s, the scenario killed A."));
}

#[test]
fn several_losses_and_split_brains_add_up_to_the_metrics() {
    let events = "3s: cut A B, 4s: slow B 3x, 9s: write x, 12s: freeze A for 3s, 17s: heal";
    let why = why("repeated", "scenario: split-brain", events, "25s");
    assert_says(&why[0], "lost 7 acknowledged writes.");
    assert_eq!((&why[0]["amount"], &why[0]["unit"]), (&json!(10), &json!("writes")));
    assert_eq!(why[0]["note"], "3 more were lost earlier.");
    assert_eq!(why[1]["note"], "With the earlier split brains, that makes 8.30 s.");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_outage_that_ends_a_split_brain_is_due_to_its_partition() {
    let events = "3s: partition A clients1 | B C sentinels, 5s: write x, 7s: kill sentinel1, 42s: heal";
    assert_eq!(seconds(&why("sentinel", "database: redis-sentinel", events, "60s")[2]["causes"])[0], 3);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_master_that_waits_for_its_group_is_not_called_slow() {
    let events = "3s: kill B, 4s: kill C, 6s: slow A 3x, 15s: restart B, 17s: restart C";
    assert_says(
        &why("group", "database: mysql-group-replication", events, "35s")[0],
        "B can't take over: it has restarted or was expelled, and has to join a working group",
    );
}

#[test]
fn a_second_fault_is_no_cause_if_the_failover_takes_as_long_without_it() {
    let events = "3s: freeze B for 15s, 5s: kill A, 7s: slow C 5x, 25s: restart A";
    let answer = &why("slow-failover", "database: mongodb", events, "40s")[0];
    assert_eq!((seconds(&answer["causes"]), seconds(&answer["other_actions"])), (vec![5], vec![3, 7]));
    assert!(share_without(answer, &answer["other_actions"][0]) > 0.85, "{answer}");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_gray_app_server_does_not_hide_a_dead_database() {
    let answer = &why("masked", "scenario: web-service", "8.7s: gray app-2, 12.4s: kill A, 18.1s: kill B", "30s")[0];
    assert_eq!(answer["text"], "With 1 of 3 voters up, no majority can elect a master.");
    assert_eq!((seconds(&answer["causes"]), &answer["unit"]), (vec![12, 18], &json!("us")));
    assert_eq!(each(&answer["waits"], "machines"), json!([["A"], ["B"]]));
    assert!(share_without(answer, &answer["causes"][0]) < 0.2, "{answer}");
    assert!(share_without(answer, &answer["other_actions"][0]) > 0.9, "{answer}");
    assert_eq!(answer["partial_repairs"][0]["failing_percent"], 10);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_command_that_needs_the_control_plane_is_a_second_step() {
    let events = "10s: drain node-1, 12s: drain node-2, 14s: drain node-3, 30s: kill control-plane";
    let answer = &why("two-steps", "kubernetes: {nodes: 3}\napp: {replicas: 3}\nload: 20/s", events, "45s")[0];
    assert_eq!(seconds(&answer["causes"]), [10, 12, 14]);
    assert_eq!(answer["partial_repairs"][0]["name"], "Restart the control plane");
    assert!(answer["partial_repairs"][0]["then"].is_object(), "{answer}");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_clients_stale_reads_count_above_those_of_the_run_without_actions() {
    let (system, events) = ("app: 3\ncache: {nodes: 3, ttl: 10m}\ndatabase: 2", "10s: isolate cache-1 for 10s");
    let stale = |events: &str| {
        let path = file("why-stale-count.yaml", &format!("{system}\nuntil: 40s\nevents: [{events}]"));
        serde_json::from_str::<Value>(&prints(&["run", &path, "--json"])).unwrap()["reads"]["stale"].as_u64().unwrap()
    };
    let answer = &why("stale-cache", system, events, "40s")[0];
    assert_eq!((&answer["amount"], &answer["unit"]), (&json!(stale(events) - stale("")), &json!("reads")));
    assert_eq!(each(&answer["causes"], "without"), json!([0]));
    assert_says(answer, "came from cache-1.");
}

#[test]
fn the_first_line_does_not_wait_for_a_master_that_was_replaced() {
    let events = "5s: isolate A for 15s, 12s: kill B, 16s: freeze C for 10s";
    let why = why("replaced", "database: 3", events, "40s");
    assert_says(&why[0], "no majority");
}
