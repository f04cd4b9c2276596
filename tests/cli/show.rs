//! Scenarios in YAML on the command line, and `halab show`.

use std::io::Write;
use std::process::{Command, Output, Stdio};

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Scenario, Target, Text};
use ha_lab_engine::snapshot::Snapshot;
use ha_lab_sim::SimTime;
use ha_lab_test_support::cli::{prints, refuses};

use super::file;

const PAIR: &str =
    "# See https://example.org/#m=1.abc\ndatabase:\n  nodes: [db1, db2]\nevents:\n  - 10s: kill db1 for 20s\n";

fn with_input(arguments: &[&str], input: &[u8]) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_halab"));
    let mut child = command
        .args(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("halab");
    child.stdin.take().expect("a pipe").write_all(input).expect("the input");
    child.wait_with_output().expect("the output")
}

#[test]
fn yaml_runs_like_the_json_that_it_compiles_to() {
    let yaml = file("pair.yaml", PAIR);
    let json = file("compiled-pair.json", &prints(&["show", &yaml, "--json"]));
    let link = |file: &str| prints(&["link", file, "--at", "15s", "--set", "seed=3"]);
    assert_eq!(link(&yaml), link(&json));
    assert_eq!(prints(&["show", &json]), PAIR.split_once('\n').expect("a comment").1);
    assert!(prints(&["check", &yaml]).ends_with("is a valid scenario.\n"));
}

#[test]
fn the_actions_of_a_link_become_events() {
    let mut player =
        Player::with_seed(Scenario { title: Text::default(), story: Text::default(), ..Scenario::default() }, 7);
    player.seek(SimTime::from_us(4_500_000));
    player.act(Action::Freeze { on: Target::Node(1) }).expect("B is running");
    let shown = prints(&["show", &Snapshot::of(&player).to_link()]);
    assert_eq!(shown, "database:\n  nodes: 3\nseed: 7\nevents:\n  - 4.5s: freeze B\n");
}

#[test]
fn a_mistake_is_reported_with_its_file_and_line() {
    let output = with_input(&["show", "-", "--origin", "C:\\docs\\page.md:12"], PAIR.replace("kill", "kil").as_bytes());
    let message = "C:\\docs\\page.md:16: There is no action “kil”. Did you mean “kill”?\n";
    assert_eq!((output.status.code(), &*String::from_utf8_lossy(&output.stderr)), (Some(2), message));
    assert!(output.stdout.is_empty());
    assert!(with_input(&["show", "-", "--origin", "page.md:3"], b"\n").stderr.starts_with(b"page.md:3: "));
    let path = file("no-unit.yaml", "seed: 2\nuntil: 60\n");
    assert!(refuses(&["run", &path, "--lang", "zh"]).contains(&format!("{path}:2: 60 缺少单位")));
}

#[test]
fn a_file_from_a_chinese_editor_is_read() {
    let (bytes, ..) = encoding_rs::GBK.encode("title：主库宕机\r\nevents：\r\n　- 30秒：kill 主库\r\n");
    let shown = String::from_utf8(with_input(&["show", "-"], &bytes).stdout).expect("UTF-8");
    assert_eq!(shown, "title: 主库宕机\ndatabase:\n  nodes: 3\nevents:\n  - 30s: kill master\n");
}

#[test]
fn a_file_from_a_western_editor_is_read() {
    let shown = with_input(&["show", "-"], b"# Gr\xf6\xdfe\ntitle: K\xfchlung\n").stdout;
    assert!(String::from_utf8(shown).expect("UTF-8").contains("title: Kühlung\n"));
}

#[test]
fn a_lesson_may_have_its_scenario_in_yaml() {
    let lesson = |scenario: &str| {
        let claim = r#"{"moment": {"at": "20s"}, "claim": {"master": "B"}}"#;
        format!(
            "# Pair\n\n## Failover\n\n```ha-lab\n{scenario}```\n\n```lab\n{claim}\n```\n\nThe standby takes over.\n"
        )
    };
    let check = |scenario: &str| {
        file("yaml-lesson.zh.md", &lesson(scenario));
        file("yaml-lesson.en.md", &lesson(scenario))
    };
    assert!(prints(&["check", &check(PAIR)]).contains("holds"));
    let message = refuses(&["check", &check("events:\n  - 1s: kil A\n")]);
    assert!(message.contains("steps[0].moment.scenario") && message.contains("Did you mean “kill”?"), "{message}");
}
