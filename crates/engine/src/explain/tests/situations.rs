//! Checks the explanations of specific situations.

use ha_lab_sim::{Event, MachineId, SimTime};
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::message::{Kind, Refusal};
use ha_lab_systems::ha::note::Note;

use crate::explain::{ActualState, Belief, Explanation, Situation, StopReason};
use crate::player::Player;
use crate::scenario::{Action, Scenario, Target, parse, preset};

fn at(ms: u64) -> SimTime {
    SimTime::from_us(ms * 1_000)
}

fn player_at(name: &str, ms: u64) -> Player {
    let mut player = Player::new(parse(preset(name).expect("a built-in scenario").json).expect("a valid scenario"));
    player.seek(at(ms));
    player
}

fn m(index: usize) -> MachineId {
    MachineId::from_index(index)
}

#[test]
fn standbys_follow_a_dead_master_until_their_timeout() {
    let player = player_at("crash", 11_000);
    let explanation = Explanation::of(&player);
    let Some(Belief::Follow { who, about, reality: state, timeout_us: Some(left_us) }) = explanation.beliefs.first()
    else {
        panic!("{:?}", explanation.beliefs)
    };
    assert_eq!((&who[..], *about, *state), (&[m(1), m(2)][..], m(0), ActualState::Gone(StopReason::Down)));
    let next = explanation.forecast.next.expect("a timeout expires");
    assert!(matches!(next.event, Event::Note { note: Note::Suspected { master, .. }, .. } if master == m(0)));
    assert_eq!(next.at, explanation.at.after(*left_us), "the next key event is the earliest timeout");
    let (promoted_at, successor) = explanation.forecast.master.expect("a standby takes over");
    assert!(
        promoted_at > next.at
            && who.contains(&successor)
            && explanation.forecast.served.is_some_and(|served| served >= promoted_at)
    );
}

#[test]
fn a_standby_that_gets_heartbeats_follows_its_master() {
    let player = player_at("crash", 5_000);
    assert!(Explanation::of(&player).is_calm(), "{:?}", Explanation::of(&player));
    let explanation = Explanation::of(&player);
    assert_eq!(explanation.situation, Situation::Healthy(m(0), vec![m(1), m(2)]));
    assert_eq!(explanation.notice_us, Some(3_000_000));
}

#[test]
fn a_split_brain_reports_the_replaced_master() {
    let player = player_at("split-brain", 20_000);
    let explanation = Explanation::of(&player);
    let split = explanation.split.expect("both acknowledge writes");
    assert_eq!(split.nodes, [m(0), m(1)]);
    assert!(
        explanation
            .beliefs
            .iter()
            .any(|belief| matches!(belief, Belief::Rule { who, over: Some(_), .. } if *who == m(0)))
    );
}

#[test]
fn a_minority_leader_is_reported_until_it_steps_down() {
    let player = player_at("leader-in-minority", 11_000);
    let explanation = Explanation::of(&player);
    let is_stale_master = |belief: &&Belief| matches!(belief, Belief::Rule { .. });
    let Some(Belief::Rule { who, hears, .. }) = explanation.beliefs.iter().find(is_stale_master) else {
        panic!("{:?}", explanation.beliefs)
    };
    assert_eq!((*who, *hears), (m(0), Some((2, 3))), "two of five servers are not a majority");
    assert!(!explanation.is_up(), "the clients on its side are waiting");
}

#[test]
fn no_promotion_is_forecast_without_a_majority() {
    let mut player = Player::new(Scenario::default());
    player.seek(at(5_000));
    for node in [0, 1] {
        player.act(Action::MachineCrash { on: Target::Node(node) }).unwrap();
    }
    player.seek(at(15_000));
    let explanation = Explanation::of(&player);
    assert!(!explanation.is_up(), "{:?}", explanation.status);
    assert!(matches!(explanation.situation, Situation::NoMajority { up: 1, .. }), "{:?}", explanation.situation);
    assert_eq!(
        (explanation.forecast.master, explanation.forecast.served),
        (None, None),
        "recovery needs a machine to be restarted"
    );
}

#[test]
fn a_refused_vote_has_a_reason() {
    // With its link to the master cut, the second standby suspects the master, while the first still gets heartbeats.
    let mut player = Player::new(Scenario::default());
    player.seek(at(5_000));
    player.act(Action::Cut { from: Target::Node(0), to: Target::Node(2), both_ways: true }).unwrap();
    player.seek(at(12_000));
    let is_refusal = |event: Event<Ha>| {
        matches!(event, Event::Sent { from, to, brief, .. }
            if (from, to, brief.kind, brief.number) == (m(1), m(2), Kind::VoteRefused, Refusal::HearsMaster as u32))
    };
    assert!(player.recent_events().any(|record| is_refusal(record.event)));
    let explanation = Explanation::of(&player);
    assert!(
        explanation.beliefs.contains(&Belief::Miss { who: vec![m(2)], about: m(0), is_cut: true }),
        "the standby suspects a live master: {:?}",
        explanation.beliefs
    );
}

#[test]
fn a_lookahead_has_no_side_effects() {
    let mut player = player_at("crash", 11_000);
    let before = player.hash();
    let _ = Explanation::of(&player);
    assert_eq!((player.hash(), player.now()), (before, at(11_000)));
    player.seek(at(20_000));
    assert_eq!(player.hash(), player_at("crash", 20_000).hash());
}
