//! `halab check` with captions that wait for an event, an author's control, tasks and formulas.

use ha_lab_test_support::cli::{halab, prints, refuses};
use serde_json::json;

use super::file;

/// Checks a document, expects the status 1, and returns the output.
fn fails(name: &str, content: &str) -> String {
    let output = halab(&["check", &file(name, content)]);
    let stdout = String::from_utf8(output.stdout).unwrap();
    assert_eq!(output.status.code(), Some(1), "{stdout}");
    stdout
}

#[test]
fn a_caption_fails_the_check_if_its_event_never_happens() {
    let scenario =
        |killed: &str| format!("database: 3\nevents:\n  - 5s: kill {killed}\n  - on promotion: say \"Hi.\"\n");
    assert!(prints(&["check", &file("promoted.yaml", &scenario("A"))]).contains("on promotion"));
    assert!(fails("never-promoted.yaml", &scenario("A B")).contains("never happens"));
    assert!(
        refuses(&["check", &file("on-typo.yaml", &scenario("A").replace("promotion", "promtion"))])
            .contains("promotion")
    );
}

#[test]
fn a_leader_that_is_elected_again_is_a_promotion_but_the_first_one_is_not() {
    let healthy =
        "seed: 1\ndatabase: {product: etcd, nodes: [a, b, c]}\nuntil: 25s\nevents:\n- on promotion: say \"Hi.\"\n";
    assert!(fails("first-leader.yaml", healthy).contains("never happens"));
    let path = file("re-elected.yaml", &format!("{healthy}- 3s: kill b\n- 5s: kill c\n- 10s: restart b\n"));
    assert!(!prints(&["run", &path]).contains("a → b"));
    assert!(prints(&["check", &path]).contains("on promotion"));
}

#[test]
fn every_lab_of_the_example_pages_passes() {
    let pages = [
        include_str!("../../examples/pages/etcd-failures.html"),
        include_str!("../../examples/pages/patroni-replication.html"),
    ];
    let labs: Vec<&str> = pages.iter().flat_map(|page| page.split("<script type=\"text/yaml\">").skip(1)).collect();
    assert_eq!(labs.len(), 5);
    for (index, lab) in labs.iter().enumerate() {
        let path = file(&format!("example-page-{index}.yaml"), lab.split("</script>").next().unwrap());
        assert!(prints(&["check", &path]).contains("holds"));
    }
}

#[test]
fn a_control_needs_a_setting_that_exists() {
    let scenario = "database: patroni\nview:\n  control: {label: TTL, setting: database.tll, values: [30s, 60s]}\n";
    assert!(fails("control-typo.yaml", scenario).contains("tll"));
}

#[test]
fn a_task_must_be_solved_by_its_solution_and_not_by_waiting() {
    let lesson = |events: &str, solution: &str| {
        let task = json!({ "ask": { "en": "Fail over." }, "goal": { "failovers": 1 }, "solution": [solution] });
        let moment = json!({ "scenario": format!("database: 3\nevents: [{events}]"), "at": "3s" });
        json!({ "lesson": 5, "steps": [{ "moment": moment, "text": { "en": "Try." }, "task": task }] }).to_string()
    };
    prints(&["check", &file("task-solved.json", &lesson("", "kill A"))]);
    fails("task-unsolved.json", &lesson("", "kill B"));
    fails("task-unaided.json", &lesson("4s: kill A", "kill A"));
}

#[test]
fn an_unknown_command_in_a_formula_is_named() {
    let steps = json!([{ "stage": false, "text": { "en": "$\\oint x$" } }]);
    assert!(fails("formula.json", &json!({ "lesson": 5, "steps": steps }).to_string()).contains("\\oint"));
}
