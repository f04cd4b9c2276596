//! Current and older saved sessions can be restored, and changing settings keeps the user's actions.

use super::*;

#[test]
fn a_saved_session_restores_the_state() {
    let mut player = Player::with_seed(with_faults(), 5);
    player.seek(at(8_000));
    player.act(Action::Cut { from: Target::Node(0), to: Target::ClientGroup(1), both_ways: true }).unwrap();
    player.seek(at(40_000));
    player.act(Action::Heal).unwrap();
    player.undo();
    player.seek(at(41_000));

    let session = Session::from_json(&player.session().to_json()).unwrap();
    assert_eq!(session, player.session());
    let (mut resumed, until) = session.resume();
    while resumed.play(until, || true) < until {}
    assert_eq!(state(&resumed), state(&player));
    assert!(resumed.can_redo());
    assert_eq!(Session::from_json("{").unwrap_err(), SessionError::NotJson);
    assert!(Session::from_json(r#"{"scenario": {"version": 1}, "seed": -1}"#).is_err());
}

/// The fixture is a session as the page saved it in December 2026.
#[test]
fn a_session_of_an_older_release_can_be_restored() {
    let session = Session::from_json(include_str!("../../../../../tests/data/session.json")).unwrap();
    assert_eq!((session.seed, session.now), (271_828, SimTime::from_us(31_234_567)));
    assert_eq!(session.scenario.faults.scheduled.len(), 5);
    let cut = Action::Cut { from: Target::Node(1), to: Target::ClientGroup(0), both_ways: false };
    assert_eq!(session.actions, [(at(9_000), Action::MachineCrash { on: Target::Master }), (at(15_500), cut)]);
    assert_eq!(session.undone, [(at(24_000), restart())]);
    let (mut player, now) = session.resume();
    player.seek(now);
    assert_eq!((player.now(), player.actions_done(), player.can_redo()), (now, 2, true));
}

#[test]
fn changed_settings_keep_user_actions_and_report_dropped_ones() {
    let mut player = Player::with_seed(Scenario::default(), 77);
    for (ms, action) in [(8_000, crash()), (9_000, Action::Freeze { on: Target::Node(2) }), (30_000, restart())] {
        player.seek(at(ms));
        player.act(action).unwrap();
    }
    player.undo();
    let mut changed = Scenario::default();
    let crate::scenario::Setup::MasterStandby(system) = &mut changed.system else {
        panic!("a master and two standbys")
    };
    system.standbys = 1;
    let CarriedOver { player: mut other, kept, dropped } = player.carry_over(changed.clone());
    assert_eq!(dropped, [Action::Freeze { on: Target::Node(2) }], "the third node was removed");
    assert_eq!(
        (kept, other.actions(), other.next_redo()),
        (2, &[(at(8_000), crash())][..], Some(&(at(30_000), restart())))
    );
    assert_eq!((other.now(), other.seed()), (SimTime::ZERO, 77), "the seed is kept");
    other.seek(at(10_000));
    assert_eq!(other.actions_done(), 1, "the action is replayed at its time");
    changed.seed = 3;
    assert_eq!(player.carry_over(changed).player.seed(), 3, "unless the scenario changes the seed");
}

#[test]
fn other_seed_never_returns_the_current_seed() {
    let mut player = Player::with_seed(Scenario::default(), 500_000);
    assert_eq!(player.other_seed(0.5), 500_001);
    assert_eq!(player.other_seed(0.25), 250_000);
    player.restart(Some(999_999));
    assert_eq!((player.other_seed(0.999_999_9), player.other_seed(0.0)), (0, 0));
}
