//! Checks that causal chains match the expected explanations.

use std::mem::discriminant;

use ha_lab_sim::{Event, SimTime};
use ha_lab_systems::ha::decision::Role;
use ha_lab_systems::ha::note::Note;
use ha_lab_test_support::sampling::{is_full_size, sample_every};

use super::{Cause, CauseKind, chain};
use crate::player::{Player, RecordedEvent};
use crate::scenario::{Action, Scenario, Target, parse, presets, read};
use crate::sequence::split_brain_began;

/// Returns the position of the earliest matching link, counted from the root cause and starting at 1.
fn position(chain: &[Cause], label: &str, predicate: impl Fn(&Cause) -> bool) -> usize {
    let index = chain.iter().rposition(predicate);
    index.map_or_else(|| panic!("{label} is missing in {chain:#?}"), |index| chain.len() - index)
}

#[test]
fn a_promotion_traces_back_through_votes_and_a_timeout_to_the_crash() {
    let mut player = Player::new(Scenario::default());
    player.seek(SimTime::from_us(8_000_000));
    player.act(Action::MachineCrash { on: Target::Master }).expect("there is a master");
    player.seek(SimTime::from_us(20_000_000));
    let promoted = player
        .key_events()
        .iter()
        .rfind(|record| matches!(record.event, Event::Note { note: Note::BecameMaster { .. }, .. }));
    let chain = chain(&player, promoted.expect("a standby took over").order);
    let note = |predicate: fn(&Note) -> bool| move |link: &Cause| matches!(&link.event, Event::Note { note, .. } if predicate(note));
    let steps = [
        position(&chain, "the kill", |link| link.how == CauseKind::ByHand && matches!(link.event, Event::Fault { .. })),
        position(&chain, "the silence", |link| matches!(link.how, CauseKind::Missing { .. })),
        position(&chain, "the canvass", note(|note| matches!(note, Note::Canvassing { .. }))),
        position(&chain, "a vote", |link| matches!(link.event, Event::Arrived { .. })),
        position(&chain, "the decision", note(|note| matches!(note, Note::Decided { .. }))),
        position(&chain, "the promotion", note(|note| matches!(note, Note::BecameMaster { .. }))),
    ];
    assert!(steps.is_sorted_by(|link, next| link < next), "the steps are in causal order: {steps:?} in {chain:#?}");
    assert_eq!((steps[0], steps[5]), (1, chain.len()), "from the kill to the promotion: {chain:#?}");
}

#[test]
fn each_promotion_timeout_and_step_down_of_a_product_traces_back_to_the_fault() {
    for (system, fault) in [
        ("database: 3", "isolate A for 20s"),
        ("load_balancers: {nodes: 2, keepalived: true}", "cut lb-1 lb-2 for 10s"),
        ("database: etcd", "isolate A"),
        ("database: zookeeper", "kill master"),
        ("database: patroni", "isolate A"),
        ("database: {product: redis, down-after-milliseconds: 5s}", "kill A for 30s"),
        ("load_balancers: {nodes: 2, keepalived: true}", "kill lb-1"),
    ] {
        let mut player = Player::new(read(&format!("{system}\nevents: [10s: {fault}]")).expect("a scenario"));
        player.seek(SimTime::from_secs(60));
        let is_asked = |record: &&RecordedEvent| match record.event {
            Event::Note { note: Note::Suspected { .. }, .. } => true,
            // A master that restarts takes its role again, because of the restart.
            Event::Note { machine, note: Note::BecameMaster { .. }, .. } if machine.index() == 0 => false,
            Event::Note { note, .. } => {
                note.decision().is_some_and(|it| matches!(it.role(), Role::TakesOver | Role::StepsDown))
            }
            _ => false,
        };
        let asked: Vec<_> = player.key_events().iter().filter(|it| it.at.us() > 10_000_000).filter(is_asked).collect();
        assert!(!asked.is_empty(), "{system}");
        for record in asked {
            let chain = chain(&player, record.order);
            let root = chain.last().map(|link| (link.how, link.at));
            assert_eq!(root, Some((CauseKind::Fault, SimTime::from_secs(10))), "{system}: {chain:#?}");
            assert!(chain.iter().any(|link| matches!(link.how, CauseKind::Missing { .. })), "{system}: {chain:#?}");
        }
    }
}

/// Checks the outages, the split brains and the key events of the built-in scenarios. The sample has the last key event
/// of each kind, which has the longest history.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_key_event_traces_back_to_a_root_cause() {
    let is_thorough = is_full_size();
    let mut failures = Vec::new();
    for preset in sample_every(7, presets()) {
        let mut player = Player::new(parse(preset.json).expect("a built-in scenario"));
        player.seek(SimTime::from_us(60_000_000));
        let recorder = player.metrics_recorder();
        let mut events: Vec<Option<u64>> =
            recorder.split_brains().iter().take(3).map(|split| split_brain_began(&player, split)).collect();
        if events.contains(&None) {
            failures.push(format!("{}: a split brain has no event: {events:?}", preset.name));
        }
        let mut kinds = Vec::new();
        for record in player.key_events().iter().rev() {
            let kind = match &record.event {
                Event::Note { note, .. } => (discriminant(&record.event), Some(discriminant(note))),
                event => (discriminant(event), None),
            };
            if is_thorough || !kinds.contains(&kind) {
                kinds.push(kind);
                events.push(Some(record.order));
            }
        }
        // One search for all of them, because a later event's replay also covers earlier ones.
        let mut search = super::walk::Search::new(&player);
        for order in events.iter().flatten() {
            let chain = search.back(*order);
            let is_end = |link: &Cause| {
                matches!(link.how, CauseKind::Fault | CauseKind::ByHand | CauseKind::Request | CauseKind::Start)
            };
            let goes_back = chain.is_sorted_by(|link, next| link.order > next.order && link.at >= next.at);
            if chain.first().map(|link| link.order) != Some(*order) || !chain.last().is_some_and(is_end) || !goes_back {
                failures.push(format!("{}, event {order}: {chain:#?}", preset.name));
            }
        }
    }
    assert!(
        failures.is_empty(),
        "{} chains have no root cause or are out of order:\n{}",
        failures.len(),
        failures.join("\n")
    );
}

#[test]
fn the_end_of_an_outage_traces_back_to_the_promotion() {
    let mut player = Player::new(parse(preset("crash")).expect("a built-in scenario"));
    player.seek(SimTime::from_us(30_000_000));
    let ended = player.metrics_recorder().outages()[0].ended.expect("the outage has ended");
    player.seek(ended.after(1));
    let is_served = |event: &Event<_>| matches!(event, Event::Note { note: Note::Finished { .. }, .. });
    let served = player.recent_events().find(|record| record.at == ended && is_served(&record.event));
    let chain = chain(&player, served.expect("a probe ends it").order);
    let took_over = |link: &Cause| matches!(link.event, Event::Note { note: Note::BecameMaster { epoch: 2, .. }, .. });
    assert!(chain.iter().any(took_over), "{chain:#?}");
    assert_eq!(chain.last().map(|link| link.how), Some(CauseKind::Fault), "the root cause is the crash");
}

fn preset(name: &str) -> &'static str {
    presets().iter().find(|preset| preset.name == name).expect("a built-in scenario").json
}
