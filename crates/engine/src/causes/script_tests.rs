//! Tests of what ends an action, for how long it counts as in effect, and what is left without it.

use std::cell::RefCell;
use std::rc::Rc;

use ha_lab_sim::SimTime;

use super::{Script, SlicedWork};
use crate::player::Player;
use crate::scenario::{Scheduled, read};

const NODES: &str = "database: 3";
const SERVICE: &str = "app: {nodes: 2}";
const KUBERNETES: &str = "scenario: kubernetes";

fn at(seconds: u64) -> SimTime {
    SimTime::from_us(seconds * 1_000_000)
}

fn source(system: &str, events: &[&str]) -> String {
    format!("{system}\nevents: [{}]", events.iter().map(|event| format!("{{{event}}}")).collect::<Vec<_>>().join(", "))
}

/// Plays these events for 40 s.
fn play(system: &str, events: &[&str]) -> (Player, Script) {
    let mut player = Player::new(read(&source(system, events)).unwrap());
    player.play(at(40), || false);
    let result = Rc::new(RefCell::new(None));
    let slot = Rc::clone(&result);
    SlicedWork::new(async move {
        let script = Script::of(&player).await.unwrap();
        slot.replace(Some((player, script)));
    })
    .advance(&mut || false);
    result.take().unwrap()
}

/// Returns until when the first event is in effect.
fn effect_until(system: &str, events: &[&str]) -> SimTime {
    let (player, script) = play(system, events);
    script.effect_until(&player, 0)
}

/// Returns the schedule without the omitted events.
fn without(system: &str, events: &[&str], omitted: &[usize]) -> Vec<Scheduled> {
    let (player, script) = play(system, events);
    script.scenario(&player, omitted).unwrap().faults.scheduled
}

fn schedule(system: &str, events: &[&str]) -> Vec<Scheduled> {
    read(&source(system, events)).unwrap().faults.scheduled
}

#[test]
fn an_action_that_leaves_nothing_behind_is_in_effect_for_five_seconds() {
    assert_eq!(effect_until(NODES, &["10s: switchover"]), at(15));
    assert_eq!(effect_until(NODES, &["10s: fire_timer B"]), at(15));
    assert_eq!(effect_until(KUBERNETES, &["10s: delete app-1"]), at(15));
}

#[test]
fn a_working_rollout_is_in_effect_for_a_minute_and_a_bad_one_for_ever() {
    assert_eq!(effect_until(KUBERNETES, &["10s: rollout"]), at(70));
    assert_eq!(effect_until(KUBERNETES, &["10s: rollout crashing"]), SimTime::NEVER);
}

#[test]
fn a_crash_is_in_effect_until_its_own_process_has_started() {
    let system = format!("{NODES}\nmachines: {{boot: 3s, start: 1s}}");
    assert_eq!(effect_until(&system, &["10s: kill B", "20s: restart B"]), at(24));
    assert_eq!(effect_until(&system, &["10s: kill B", "11s: kill C", "20s: restart C"]), SimTime::NEVER);
}

#[test]
fn a_lost_disk_is_in_effect_for_thirty_seconds_after_the_start() {
    let system = format!("{NODES}\nmachines: {{boot: 3s, start: 1s}}");
    assert_eq!(effect_until(&system, &["10s: wipe_disk B", "20s: restart B"]), at(54));
}

#[test]
fn a_later_action_ends_the_fault_that_it_undoes_or_replaces() {
    let pairs = [
        (NODES, "freeze B", "thaw B"),
        (NODES, "freeze B", "restart B"),
        (NODES, "cut A B", "heal"),
        (NODES, "cut A -> B", "mend A B"),
        (NODES, "isolate A", "isolate B"),
        (NODES, "isolate A", "end_partition"),
        (NODES, "slow B 5x", "slow B 2x"),
        (NODES, "loss A B 30%", "loss A B 0"),
        ("database: {nodes: 2, backup: {every: 5s}}", "poison_write", "restore_backup A"),
        (SERVICE, "set clients.attempts=1", "set clients.attempts=2"),
        (KUBERNETES, "scale app to 4", "scale app to 2"),
    ];
    for (system, fault, later) in pairs {
        let (player, script) = play(system, &[&format!("10s: {fault}"), &format!("20s: {later}")]);
        assert_eq!(script.effect_until(&player, 0), at(20), "{fault}, then {later}");
        assert_eq!([9, 10, 19, 20].map(|time| script.is_in_effect(0, at(time))), [false, true, true, false], "{fault}");
    }
}

#[test]
fn a_similar_action_on_another_machine_or_option_ends_nothing() {
    let pairs = [
        (NODES, "cut A B", "mend A C"),
        (NODES, "slow B 5x", "slow C 2x"),
        (NODES, "slow B 5x", "slow_disk B 2x"),
        (SERVICE, "set clients.attempts=1", "set clients.timeout=2s"),
    ];
    for (system, fault, later) in pairs {
        let until = effect_until(system, &[&format!("10s: {fault}"), &format!("20s: {later}")]);
        assert_eq!(until, SimTime::NEVER, "{fault}, then {later}");
    }
    assert_eq!(effect_until(NODES, &["10s: freeze B", "15s: kill C", "20s: restart C"]), SimTime::NEVER);
}

#[test]
fn a_replacement_is_a_fault_of_its_own_and_an_undo_is_a_repair() {
    let (_, script) = play(NODES, &["10s: slow B 5x", "20s: slow B 2x", "30s: slow B 1x"]);
    assert_eq!(script.changes().collect::<Vec<_>>(), [0, 1]);
    assert_eq!([script.repair_of(0), script.repair_of(1)], [None, Some(2)]);
}

#[test]
fn a_repair_is_left_out_only_with_all_its_faults() {
    let events = ["10s: cut A B", "15s: cut A C", "20s: heal"];
    assert_eq!(without(NODES, &events, &[0]), schedule(NODES, &events[1..]));
    assert_eq!(without(NODES, &events, &[0, 1]), []);
}

#[test]
fn a_node_that_is_never_added_does_not_fail() {
    let events = ["5s: add_node", "20s: kill D", "25s: kill C", "30s: restart D"];
    assert_eq!(without(NODES, &events, &[]), schedule(NODES, &events));
    assert_eq!(without(NODES, &events, &[0]), schedule(NODES, &["25s: kill C"]));
}

#[test]
fn an_app_server_that_is_never_added_does_not_fail() {
    // Without a database, the app servers are the nodes of a pool.
    for (system, kind) in [(SERVICE, "node"), ("app: {nodes: 2}\ndatabase: 2", "app")] {
        let kill_third = format!("20s: {{machine_crash: {{on: {{{kind}: 2}}}}}}");
        let events = ["5s: set app.nodes=3", &kill_third, "25s: kill app-2"];
        assert_eq!(without(system, &events, &[]), schedule(system, &events));
        assert_eq!(without(system, &events, &[0]), schedule(system, &["25s: kill app-2"]));
    }
}

#[test]
fn a_partition_happens_without_a_node_that_is_never_added_if_two_sides_are_left() {
    let split = without(NODES, &["5s: add_node", "20s: partition A D | B C"], &[0]);
    assert_eq!(split, schedule(NODES, &["20s: partition A | B C"]));
    assert_eq!(without(NODES, &["5s: add_node", "20s: partition A B C | D"], &[0]), []);
}
