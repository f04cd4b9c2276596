//! A scenario with a script is like any other, but the engine never helps.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Target, read, to_yaml};
use ha_lab_engine::snapshot::Snapshot;
use ha_lab_sim::SimTime;
use ha_lab_systems::ha::script;

use super::{play, scenario, solution};

fn output(player: &Player, node: usize) -> Vec<(u64, String)> {
    let program = script::on(player.world(), player.run().layout().data[node]).unwrap();
    program.memory.output.iter().map(|(at_ms, line)| (*at_ms, line.to_string())).collect()
}

#[test]
fn the_engine_neither_fails_over_nor_ends_a_split_brain() {
    let player = play(scenario("// empty", "events: [1s: kill A for 2s]"), 60);
    assert_eq!(ha_lab_systems::ha::inspect::current_master(player.world()), None);
    assert!(player.can(&Action::Promote { on: Target::Node(1) }).is_err());
    let player = play(scenario("fn on_start() { promote(1); }", ""), 60);
    assert!(player.violation().is_none() && player.metrics().split_brain_us > 59_000_000);
}

#[test]
fn the_programs_epoch_travels_with_the_log_and_survives_a_restart() {
    let source = r#"const EPOCH = 6 * 7;
        fn on_start() { print("epoch " + last_entry().epoch); }
        fn on_tick() { if me == "B" { promote(EPOCH); } else { follow("B"); } }"#;
    assert_eq!(output(&play(scenario(source, "events: [2s: kill C for 1s]"), 9), 2)[0].1, "epoch 42");
}

#[test]
fn messages_wait_for_the_disk_only_after_a_save() {
    let source = r#"fn on_start() { if me == "A" { send("B", "before"); save("x", 1); send("B", "after"); } }
        fn on_message(sender, message) { print(message); }"#;
    let lines = output(&play(scenario(source, "machines: {sync: 500ms}"), 2), 1);
    assert!(matches!(&lines[..], [(..100, _), (500.., after)] if after == "after"), "{lines:?}");
}

#[test]
fn seeking_undo_links_and_yaml_give_the_same_run() {
    let mut player = play(scenario(solution(8), "events: [3s: kill A for 5s]"), 12);
    let plain = player.hash();
    player.seek(SimTime::from_us(7_000_000));
    player.act(Action::Freeze { on: Target::Master }).unwrap();
    player.seek(SimTime::from_us(12_000_000));
    let (mut linked, at) = Snapshot::from_link(&Snapshot::of(&player).to_link()).unwrap().session.resume();
    linked.seek(at);
    assert!(linked.hash() == player.hash() && linked.hash() != plain);
    player.undo();
    assert_eq!(player.hash(), plain);
    assert!(to_yaml(player.scenario()).contains("  script: |\n    const QUIET"));
    for source in [solution(8), "", "  // a\r\n\t\n\n", "// 中文\n//"] {
        let scenario = ha_lab_levels::system(source);
        assert_eq!(read(&to_yaml(&scenario)).unwrap(), scenario);
    }
}

#[test]
fn options_that_a_script_would_ignore_are_refused() {
    for option in
        ["replication: {mode: sync}", "product: patroni", "decision: alone", "nodes: 1", "fencing: {stonith: on}"]
    {
        assert!(read(&format!("database: {{{option}}}")).is_ok(), "{option}");
        assert!(read(&format!("database: {{script: '//', {option}}}")).is_err(), "{option}");
    }
}
