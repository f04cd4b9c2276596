//! `halab` with the Raft of the paper: the paper's figures, the four rules, and mistakes.

use ha_lab_engine::scenario::{read, to_yaml};
use ha_lab_test_support::cli::{prints, refuses};
use serde_json::{Value, json};

use crate::file;

fn example(name: &str) -> String {
    prints(&["show", &format!("raft-{name}")])
}

fn run(name: &str, text: &str) -> Value {
    let path = file(&format!("raft-{name}.yaml"), text);
    serde_json::from_str::<Value>(&prints(&["run", &path, "--json"])).unwrap()["raft"].take()
}

#[test]
fn the_votes_in_figure_7_are_those_of_the_paper() {
    for (candidate, voters, role) in [("a", "abef", "leader"), ("d", "abcdef", "leader"), ("f", "f", "candidate")] {
        let raft = run("7", &format!("{}events: [time out {candidate}, deliver all]", example("figure-7")));
        let servers = raft["servers"].as_array().unwrap();
        let for_it = servers.iter().filter(|server| server["voted_for"] == candidate);
        assert_eq!(for_it.map(|server| server["name"].as_str().unwrap()).collect::<String>(), voters);
        assert_eq!(servers.iter().find(|server| server["name"] == candidate).unwrap()["role"], role);
    }
}

#[test]
fn in_figure_8_an_entry_on_a_majority_is_overwritten() {
    let path = file("raft-8.yaml", &example("figure-8"));
    let report = prints(&["run", &path]);
    assert!(report.contains("Index 2 is on a majority, but its term is 2, so S1 can't commit it yet."), "{report}");
    let raft = run("8", &example("figure-8"));
    let second =
        json!({"name": "S2", "role": "follower", "term": 5, "voted_for": "S5", "commit_index": 0, "log": [1, 3]});
    assert_eq!(
        (&raft["violation"], &raft["servers"][1], &raft["servers"][0]["role"]),
        (&Value::Null, &second, &json!("down"))
    );
    assert!(prints(&["figure", &path, "--at", "3s"]).contains("Index 2 is on a majority"));
}

#[test]
fn the_sequence_figure_has_the_fields_of_a_lost_election_and_a_repair() {
    let path = file("raft-8.mmd", "");
    prints(&["figure", "raft-figure-8", "--what", "sequence", "--from", "6s", "-o", &path]);
    let figure = std::fs::read_to_string(path).unwrap().replace("<br/>", " ");
    let mut rest = figure.as_str();
    for row in [
        "RequestVote (term 4, lastLogIndex 2, lastLogTerm 3)",
        "it has voted for S1 in term 4",
        "has 1 of the 3 that it needs",
        "S5 wins term 5",
        "its entry at index 2 has term 2, not 3",
        "AppendEntries (term 5, prevLogIndex 1, prevLogTerm 1, entries #91;3#93;, leaderCommit 0)",
        "so it deletes index 2",
    ] {
        rest = rest.split_once(row).unwrap_or_else(|| panic!("{row}: {figure}")).1;
    }
}

#[test]
fn each_rule_prevents_the_violation_of_its_example() {
    for (name, rule, violation) in [
        ("without-election-restriction", "election_restriction", "leader_completeness"),
        ("without-commit-rule", "own_term_commit", "leader_completeness"),
        ("without-saved-vote", "saved_vote", "election_safety"),
        ("without-saved-log", "saved_log", "leader_completeness"),
    ] {
        let text = example(name);
        assert_eq!(run(rule, &text)["violation"], violation);
        assert_eq!(run(rule, &text.replace(&format!("[{rule}]"), "[]"))["violation"], Value::Null);
    }
}

#[test]
fn the_examples_are_written_as_they_are_read() {
    for name in ["by-hand", "figure-7", "figure-8", "without-saved-vote", "without-saved-log"] {
        let scenario = read(&example(name)).unwrap();
        let text = to_yaml(&scenario);
        assert!(text.contains("product: raft") && !text.contains("system:"), "{text}");
        assert_eq!(read(&text).as_ref(), Ok(&scenario), "{text}");
    }
}

#[test]
fn without_steps_it_elects_a_leader_and_replaces_it() {
    let raft = run("alone", "database: raft\nevents: [20s: write x, 25s: kill leader]\nuntil: 60s");
    let count = |role: &str| raft["servers"].as_array().unwrap().iter().filter(|it| it["role"] == role).count();
    assert_eq!([count("leader"), count("down"), count("follower")], [1, 1, 3]);
    assert!(raft["servers"].as_array().unwrap().iter().all(|server| server["log"].as_array().unwrap().len() == 1));
}

#[test]
fn an_exercise_can_start_with_a_leader_and_name_its_commands() {
    let text = "database: {product: raft, by_hand: true, leader: S2, logs: {S1: 4 5 5, S2: 4 6 6, S3: 4 6}}
events: [write C1 on S2, duplicate S2 -> S1, deliver S2 -> S1 position 1]";
    let report = prints(&["run", &file("raft-leader.yaml", text)]);
    for line in [
        "Deliver S2 → S1 (position 1)",
        "S2 → S1  AppendEntries (term 6, prevLogIndex 3, prevLogTerm 6, entries [6], leaderCommit 0)",
        "its entry at index 3 has term 5, not 6",
        "\"x←C1\" at index 4",
        "3 messages in flight",
    ] {
        assert!(report.contains(line), "{line}: {report}");
    }
    let repair =
        format!("{}events: [time out S2, deliver S2 -> S1 S3, deliver all]", text.split("events").next().unwrap());
    let report = prints(&["run", &file("raft-repair.yaml", &repair)]);
    assert!(report.contains("S2 commits up to index 3") && !report.contains("client"), "{report}");
    let scenario = read(text).unwrap();
    assert!(to_yaml(&scenario).contains("leader: S2") && read(&to_yaml(&scenario)) == Ok(scenario));
    let stale = file("raft-stale.yaml", &text.replace("leader: S2", "leader: S3"));
    assert!(refuses(&["run", &stale]).contains("every entry of the current term"));
}

#[test]
fn the_timeouts_of_the_paper_elect_a_leader() {
    let raft = run("fast", "database: {product: raft, heartbeat: 50ms, election_lo: 150ms, election_hi: 300ms}");
    assert!(
        raft["servers"].as_array().unwrap().iter().any(|it| it["role"] == "leader" && it["term"].as_u64() < Some(4))
    );
}

#[test]
fn a_mistake_is_refused_with_its_reason() {
    let by_hand = "database: {product: raft, by_hand: true";
    for (text, reason) in [
        (format!("{by_hand}, logs: {{S1: 2 1, S2: 1}}}}"), "terms never fall"),
        (format!("{by_hand}, logs: {{S1: 1 3, S2: 2 3}}}}"), "Log Matching Property"),
        (format!("{by_hand}, logs: {{S1: 1 x, S2: 1}}}}"), "S1: 1 1 2"),
        (format!("{by_hand}, term: 1, logs: {{S1: 2, S2: }}}}"), "at least 2"),
        (format!("{by_hand}}}\nclients: {{timeout: 1s}}"), "has no effect"),
        (format!("{by_hand}}}\nevents: [deliver S1 -> S2]"), "can't be done"),
        (format!("{by_hand}}}\nevents: [write x on S2]"), "S2 is not a leader"),
        (format!("{by_hand}}}\nevents: [gray S2]"), "a step that the Raft of the paper has"),
        ("database: 3\nevents: [1s: deliver all]".to_owned(), "by_hand: true"),
    ] {
        let message = refuses(&["run", &file("raft-mistake.yaml", &text)]);
        assert!(message.contains(reason), "{text}: {message}");
    }
    assert!(refuses(&["study", &file("raft-study.yaml", "database: raft")]).contains("no service to measure"));
}

/// No built-in scenario duplicates a message, so the golden hashes don't cover this.
#[test]
fn steps_by_hand_keep_the_hash_that_stored_links_carry() {
    let yaml = "database: {product: raft, nodes: 3, by_hand: true}\nevents: [1s: timeout A, 2s: duplicate A -> C, \
        3s: deliver A -> C, 4s: duplicate C -> A, 5s: deliver all, 6s: write x = 7 on A, 7s: write on A, 8s: deliver all]";
    let path = file("duplicates.yaml", yaml);
    assert!(prints(&["run", &path, "--until", "10s"]).contains("trace 7b6722d144b8d3d6"));
    let trace = prints(&["run", &path, "--until", "10s", "--trace", "-"]);
    assert!(trace.contains(r#""fault":{"duplicate":{"from":"S1","position":0,"to":"S3"}}"#), "{trace}");
}
