//! Both runs see the same clients and faults, and the first divergence is a meaningful one.

use std::cmp::Ordering;

use ha_lab_sim::{Event, SimTime};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::RequestId;
use ha_lab_systems::ha::note::{Note, Outcome};
use ha_lab_test_support::sampling::sample_every;
use serde_json::{Value, json};

use super::*;
use crate::player::{Player, Session};
use crate::scenario::{Action, Run, Scenario, Target, parse, preset, presets, to_value};

fn built_in(name: &str) -> Scenario {
    parse(preset(name).expect("a built-in scenario").json).expect("valid")
}

/// Returns the scenario with one field changed.
fn with_field(scenario: &Scenario, pointer: &str, value: Value) -> Scenario {
    let mut document = to_value(scenario);
    *document.pointer_mut(pointer).expect("present") = value;
    parse(&document.to_string()).expect("valid")
}

fn at(seconds: u64) -> SimTime {
    SimTime::from_us(seconds * 1_000_000)
}

fn first(sides: [Scenario; 2], until: u64) -> Option<Divergence> {
    let mut search = DivergenceSearch::new(sides.map(Session::of));
    search.look(at(until), || false);
    search.first()
}

const MODE: &str = "/system/master_standby/replication/mode";

/// Returns the time and ID of each request issued.
fn arrivals(scenario: &Scenario) -> Vec<(SimTime, RequestId)> {
    let mut record: Vec<(SimTime, Event<Ha>)> = Vec::new();
    let mut run = Run::new(scenario, 7);
    run.start(&mut record);
    run.run_until(at(40), &mut record);
    let issued = record.into_iter().filter_map(|(at, event)| match event {
        Event::Note { note: Note::Issued { id, .. }, .. } => Some((at, id)),
        _ => None,
    });
    issued.collect()
}

#[test]
fn both_sides_have_the_same_clients() {
    let base = built_in("async-loss");
    for (pointer, value) in
        [(MODE, json!("sync")), ("/system/master_standby/standbys", json!(4)), ("/router", json!("vip"))]
    {
        let changed = with_field(&base, pointer, value);
        let (base, changed) = (arrivals(&base), arrivals(&changed));
        assert!(base.len() > 100);
        assert_eq!(base, changed, "{pointer}");
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn identical_scenarios_never_diverge() {
    for preset in sample_every(4, presets()) {
        let scenario = parse(preset.json).expect("valid");
        assert_eq!(first([scenario.clone(), scenario], 30), None, "{}", preset.name);
    }
}

/// Synchronous replication keeps the writes that asynchronous replication loses, at the cost of an earlier outage.
#[test]
fn synchronous_replication_trades_lost_writes_for_downtime() {
    let base = built_in("async-loss");
    let changed = with_field(&base, MODE, json!("sync"));
    let first = first([base.clone(), changed.clone()], 60).expect("the runs diverge");
    assert_eq!((first.at.us() / 1_000_000, first.of), (11, [None, Some(KeyEvent::Down)]), "{first:?}");
    let metrics = [base, changed].map(|scenario| {
        let mut player = Player::new(scenario);
        player.seek(at(60));
        player.metrics_recorder().metrics(at(60))
    });
    let rows = side_by_side(metrics.each_ref());
    let row = |metric| rows.iter().find(|row| row.measure == metric).expect("present");
    let lost = row(Metric::LostWrites);
    assert_eq!((lost.better(), lost.difference().map(|(ordering, _)| ordering)), (Some(1), Some(Ordering::Less)));
    assert_eq!((row(Metric::Downtime).better(), row(Metric::WriteMedian).better()), (Some(0), Some(0)), "{rows:?}");
}

/// The same standby takes over in both runs, but in one it decides alone.
#[test]
fn slower_detection_diverges_at_the_promotion() {
    let base = built_in("crash");
    let slow = with_field(&base, "/system/master_standby/detection/heartbeat_us", json!(3_000_000));
    let first = first([base, slow], 60).expect("the runs diverge");
    let Divergence { at, of, .. } = first;
    assert!((10..20).contains(&(at.us() / 1_000_000)), "{first:?}");
    assert!(matches!(of, [Some(KeyEvent::Master(_)), None]), "{first:?}");
}

/// Losing two of three nodes prevents a failover. Losing two of five doesn't.
#[test]
fn five_nodes_fail_over_where_three_cannot() {
    let three = built_in("no-failover-without-majority");
    let five = with_field(&three, "/system/master_standby/standbys", json!(4));
    let first = first([three, five], 60).expect("the runs diverge");
    assert!((13..20).contains(&(first.at.us() / 1_000_000)), "{first:?}");
    assert!(matches!(first.of, [None, Some(KeyEvent::Master(_))]), "{first:?}");
}

/// A standby that decides alone becomes master while the old one still writes. One that needs a majority and a lease
/// waits.
#[test]
fn fencing_delays_the_promotion() {
    let first = first(["split-brain", "split-brain-prevented"].map(built_in), 60).expect("the runs diverge");
    assert!((11..16).contains(&(first.at.us() / 1_000_000)), "{first:?}");
    assert!(matches!(first.of, [Some(KeyEvent::Master(_)), None]), "{first:?}");
}

#[test]
fn a_different_request_outcome_is_a_divergence() {
    let base = built_in("pool-crash");
    let changed = with_field(&base, "/clients/attempts", json!(3));
    let first = first([base, changed], 60).expect("the runs diverge");
    assert!(matches!(first.of, [Some(KeyEvent::Request(_)), Some(KeyEvent::Request(Outcome::Done))]), "{first:?}");
}

/// Comparing incrementally gives the same result as comparing in one call.
#[test]
fn an_incremental_search_finds_the_same_divergence() {
    let sides = || [built_in("crash"), with_field(&built_in("crash"), MODE, json!("async"))].map(Session::of);
    let mut whole = DivergenceSearch::new(sides());
    whole.look(at(60), || false);
    let mut slow = DivergenceSearch::new(sides());
    while slow.now() < at(60) && !slow.is_settled() {
        slow.look(at(60), || true);
    }
    assert_eq!(whole.first(), slow.first());
}

/// A run that follows another matches a run with the same actions.
#[test]
fn a_following_run_mirrors_the_actions_of_another() {
    let changed = with_field(&built_in("crash"), MODE, json!("async"));
    let mut leader = Player::new(built_in("crash"));
    let mut player = Player::new(changed.clone());
    let kill = |node| Action::MachineCrash { on: Target::Node(node) };
    let steps: [&dyn Fn(&mut Player); 8] = [
        &|leader| leader.seek(at(5)),
        &|leader| _ = leader.act(kill(1)).expect("the node is running"),
        &|leader| leader.seek(at(20)),
        &|leader| _ = leader.act(kill(2)).expect("the node is running"),
        &|leader| leader.seek(at(3)),
        &|leader| _ = leader.act(kill(0)).expect("the node is running"),
        &|leader| _ = leader.undo(),
        &|leader| _ = leader.restart(Some(9)),
    ];
    for (number, step) in steps.into_iter().enumerate() {
        step(&mut leader);
        player.follow(leader.seed(), leader.actions(), leader.now());
        let mut fresh = Player::with_seed(changed.clone(), leader.seed());
        fresh.follow(leader.seed(), leader.actions(), leader.now());
        assert_eq!((player.now(), player.hash()), (leader.now(), fresh.hash()), "after step {number}");
        assert_eq!(player.actions(), leader.actions());
    }
}
