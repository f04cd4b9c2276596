//! Cancelling and restoring scheduled faults.

use super::*;
use crate::scenario::{parse, preset};

pub(super) fn built_in(name: &str, ms: u64) -> Player {
    let mut player = Player::new(parse(preset(name).expect("a built-in scenario").json).expect("it is valid"));
    player.seek(at(ms));
    player
}

/// Applies an action as a click on the page does.
fn click(player: &mut Player, action: Action) {
    let first = player.actions_done();
    player.act(action).expect("the action applies");
    if let Some(cancellation) = player.cancellation_after(first) {
        player.act(cancellation).expect("something is left to cancel");
    }
}

/// Returns the seconds of the entries that will still run.
fn pending(player: &Player) -> Vec<u64> {
    let upcoming = player.run().schedule().upcoming().iter();
    upcoming.filter(|entry| !entry.is_cancelled).map(|entry| entry.at.us() / 1_000_000).collect()
}

fn scheduled_faults(player: &Player) -> usize {
    player
        .key_events()
        .iter()
        .filter(|record| matches!(record.event, Event::Fault { origin: Origin::Schedule, .. }))
        .count()
}

#[test]
fn the_first_fault_cancels_the_scripted_crash_and_its_restart() {
    let mut player = built_in("crash", 2_000);
    click(&mut player, crash());
    player.seek(at(36_000));
    assert_eq!(scheduled_faults(&player), 0);

    let (mut resumed, now) = Session::from_json(&player.session().to_json()).expect("a valid session").resume();
    resumed.seek(now);
    assert_eq!(resumed.hash(), player.hash());

    player.undo();
    assert!(scheduled_faults(&player) > 0, "without the cancellation, the schedule runs");
}

#[test]
fn only_a_lasting_fault_cancels() {
    let mut player = built_in("crash", 2_000);
    click(&mut player, Action::FireTimer { on: Target::Node(0) });
    click(&mut player, Action::Load { permille: 500 });
    click(&mut player, Action::Switchover { to: None });
    assert_eq!(pending(&player), [10, 35]);
}

#[test]
fn repairs_of_faults_that_have_happened_stay() {
    let mut player = built_in("async-loss", 11_500);
    click(&mut player, Action::Freeze { on: Target::Node(2) });
    let upcoming = player.run().schedule().upcoming().iter();
    let left: Vec<_> = upcoming.filter(|entry| !entry.is_cancelled).map(|entry| &entry.action).collect();
    assert_eq!(left, [&Action::Heal]);

    let mut player = built_in("rolling-restart", 9_000);
    click(&mut player, Action::Freeze { on: Target::Node(2) });
    assert_eq!(pending(&player), [17], "the drained node is put back");
}

#[test]
fn a_restored_schedule_survives_later_faults() {
    let mut player = built_in("crash", 2_000);
    click(&mut player, Action::Freeze { on: Target::Node(2) });
    let restore = player.run().schedule().restore(0);
    click(&mut player, restore.clone());
    click(&mut player, Action::Freeze { on: Target::Node(1) });
    assert_eq!(pending(&player), [10, 35]);
    assert_eq!(player.can(&restore), Err(ActionError::SoAlready));
}

#[test]
fn a_shared_repair_is_cancelled_with_its_last_fault() {
    let mut player = built_in("asymmetric-link", 0);
    for (index, left) in [(0, vec![10, 45]), (1, vec![])] {
        let cancel = player.run().schedule().cancel(index);
        click(&mut player, cancel);
        assert_eq!(pending(&player), left);
    }
}

#[test]
fn a_cancellation_follows_its_entries_into_new_settings() {
    let mut player = built_in("crash", 2_000);
    click(&mut player, crash());
    let mut scenario = player.scenario().clone();
    scenario.faults.scheduled.insert(0, Scheduled::at(20_000_000, Action::BadRelease));
    let CarriedOver { player: mut carried, kept, dropped } = player.carry_over(scenario.clone());
    assert_eq!((kept, dropped), (1, Vec::new()));
    assert_eq!(carried.actions(), &*player.actions_for(&scenario));
    carried.seek(at(3_000));
    assert_eq!(pending(&carried), [20], "the added fault is not cancelled");
}

#[test]
fn a_saved_scenario_leaves_out_what_was_cancelled() {
    let mut scenario = low_traffic();
    let random = Scheduled { at_us: None, between_us: Some((6_000_000, 9_000_000)), action: Action::BadRelease };
    scenario.faults.scheduled = vec![Scheduled::at(5_000_000, crash()), random];
    let mut player = Player::new(scenario);
    let cancel = player.run().schedule().cancel(0);
    click(&mut player, cancel);
    let mut saved = Player::new(player.as_scenario());
    assert_eq!(saved.scenario().faults.scheduled.len(), 1);
    player.seek(at(10_000));
    saved.seek(at(10_000));
    assert_eq!(saved.hash(), player.hash());
}
