//! Checks that causal chains match the expected explanations.

use std::mem::discriminant;

use ha_lab_sim::{Event, SimTime};
use ha_lab_systems::ha::note::Note;

use super::{Cause, CauseKind, chain, chains, outage_began, outage_ended, split_brain_began};
use crate::player::Player;
use crate::scenario::{Action, Scenario, Target, parse, presets};

/// Returns the position of the earliest matching link, counted from the root cause and starting at 1.
fn place(chain: &[Cause], what: &str, wanted: impl Fn(&Cause) -> bool) -> usize {
    let place = chain.iter().rposition(wanted);
    place.map_or_else(|| panic!("{what} is missing in {chain:#?}"), |place| chain.len() - place)
}

#[test]
fn a_killed_master_falls_silent_and_is_suspected_voted_out_and_replaced() {
    let mut player = Player::new(Scenario::default());
    player.seek(SimTime::from_us(8_000_000));
    player.act(Action::MachineCrash { on: Target::Master }).expect("there is a master");
    player.seek(SimTime::from_us(20_000_000));
    let promoted =
        player.story().iter().rfind(|told| matches!(told.event, Event::Note { note: Note::BecameMaster { .. }, .. }));
    let chain = chain(&player, promoted.expect("a standby took over").order);
    let note =
        |wanted: fn(&Note) -> bool| move |link: &Cause| matches!(&link.event, Event::Note { note, .. } if wanted(note));
    let steps = [
        place(&chain, "the kill", |link| link.how == CauseKind::ByHand && matches!(link.event, Event::Fault { .. })),
        place(&chain, "the silence", |link| matches!(link.how, CauseKind::Missing { .. })),
        place(&chain, "the canvass", note(|note| matches!(note, Note::Canvassing { .. }))),
        place(&chain, "a vote", |link| matches!(link.event, Event::Arrived { .. })),
        place(&chain, "the decision", note(|note| matches!(note, Note::Decided { .. }))),
        place(&chain, "the promotion", note(|note| matches!(note, Note::BecameMaster { .. }))),
    ];
    assert!(steps.is_sorted_by(|one, next| one < next), "one led to the next: {steps:?} in {chain:#?}");
    assert_eq!((steps[0], steps[5]), (1, chain.len()), "from the kill to the promotion: {chain:#?}");
}

/// For every built-in scenario, checks outages, split brains and the last key event of each kind, which has the longest
/// history. With `HALAB_TIMES`, which `./dev prove` sets, checks every key event.
#[test]
fn every_turn_of_every_ready_scenario_leads_back_to_a_fault_an_action_or_the_start() {
    let is_thorough = std::env::var_os("HALAB_TIMES").is_some();
    let mut broken = Vec::new();
    for preset in presets() {
        let mut player = Player::new(parse(preset.json).expect("a ready scenario"));
        player.seek(SimTime::from_us(60_000_000));
        let ledger = player.metrics_recorder();
        let outages = ledger.incidents().iter().take(if is_thorough { 10 } else { 1 });
        let ends = outages.clone().filter(|outage| !outage.open()).map(|outage| outage_ended(&player, outage));
        let mut turns: Vec<Option<u64>> = outages.map(|outage| outage_began(&player, outage)).chain(ends).collect();
        turns.extend(ledger.split_brains().iter().take(3).map(|split| split_brain_began(&player, split)));
        if turns.contains(&None) {
            broken.push(format!("{}: an outage or a split brain has no event: {turns:?}", preset.name));
        }
        let mut kinds = Vec::new();
        for told in player.story().iter().rev() {
            let kind = match &told.event {
                Event::Note { note, .. } => (discriminant(&told.event), Some(discriminant(note))),
                event => (discriminant(event), None),
            };
            if is_thorough || !kinds.contains(&kind) {
                kinds.push(kind);
                turns.push(Some(told.order));
            }
        }
        let turns: Vec<u64> = turns.into_iter().flatten().collect();
        for (order, chain) in turns.iter().zip(chains(&player, &turns)) {
            let is_end = |link: &Cause| {
                matches!(link.how, CauseKind::Fault | CauseKind::ByHand | CauseKind::Request | CauseKind::Start)
            };
            let goes_back = chain.is_sorted_by(|one, next| one.order > next.order && one.at >= next.at);
            if chain.first().map(|link| link.order) != Some(*order) || !chain.last().is_some_and(is_end) || !goes_back {
                broken.push(format!("{}, event {order}: {chain:#?}", preset.name));
            }
        }
    }
    assert!(
        broken.is_empty(),
        "{} times something has no cause, or one that lies behind it:\n{}",
        broken.len(),
        broken.join("\n")
    );
}

/// Computing chains in a batch gives the same results as computing them one by one.
#[test]
fn many_chains_at_once_are_the_same_chains() {
    let mut player = Player::new(parse(preset("split-brain")).expect("a ready scenario"));
    player.seek(SimTime::from_us(40_000_000));
    let story = player.story();
    let turns: Vec<u64> = story.iter().step_by(story.len().div_ceil(12)).map(|told| told.order).collect();
    let one_by_one: Vec<_> = turns.iter().map(|order| chain(&player, *order)).collect();
    assert_eq!(chains(&player, &turns), one_by_one);
}

#[test]
fn an_outage_ends_because_somebody_took_over() {
    let mut player = Player::new(parse(preset("crash")).expect("a ready scenario"));
    player.seek(SimTime::from_us(30_000_000));
    let order = outage_ended(&player, &player.metrics_recorder().incidents()[0]).expect("it is over");
    let chain = chain(&player, order);
    let took_over = |link: &Cause| matches!(link.event, Event::Note { note: Note::BecameMaster { epoch: 2, .. }, .. });
    assert!(chain.iter().any(took_over), "{chain:#?}");
    assert_eq!(chain.last().map(|link| link.how), Some(CauseKind::Fault), "it all began with the crash");
}

fn preset(name: &str) -> &'static str {
    presets().iter().find(|preset| preset.name == name).expect("a ready scenario").json
}
