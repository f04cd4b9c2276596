//! Whatever a visitor picks from the menu of faults, in whatever order and in whichever ready scenario: the engine goes on, and
//! the page has something to say. Other searches draw faults that make sense; this one does not. `./dev prove` tries far more.

use std::panic::{AssertUnwindSafe, catch_unwind};

use ha_lab_engine::explain::beliefs;
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Target, parse, presets};
use ha_lab_sim::{Domain, Micros, Rng};
use ha_lab_systems::ha::action::Menu;
use ha_lab_test_support::sampling::{on_all_cores, seeds};
use ha_lab_text::Lang;
use ha_lab_view::compare::alternatives;
use ha_lab_view::summarize;

/// Of the settings, out of those that "What if" offers.
const MOST_CHANGES: u64 = 2;
const MOST_ACTIONS: u64 = 24;
/// Between two actions: none, a message's way, a timeout, a failover.
const PAUSES_US: [Micros; 4] = [1, 300_000, 3_000_000, 8_000_000];
const AFTERWARDS_US: Micros = 12_000_000;

#[test]
fn nothing_that_can_be_done_by_hand_stops_the_engine() {
    on_all_cores(seeds(300), |seed| {
        let mut done = Vec::new();
        let went_on = catch_unwind(AssertUnwindSafe(|| play(seed, &mut done))).is_ok();
        assert!(
            went_on,
            "{}\nagain: HALAB_SEED={seed} cargo test --profile checked --test view random_actions",
            done.join("\n")
        );
    });
}

fn one_of<'a, T>(dice: &mut Rng, all: &'a [T]) -> Option<&'a T> {
    all.get(dice.below(all.len().max(1) as u64) as usize)
}

/// Notes in `done` what it does, before it does it.
fn play(seed: u64, done: &mut Vec<String>) {
    let mut dice = Rng::keyed(seed, Domain::Step, 0, 0);
    let preset = &presets()[(seed % presets().len() as u64) as usize];
    let mut scenario = parse(preset.json).expect("ready scenarios are valid");
    let is_calm = dice.below(2) == 0;
    if is_calm {
        scenario.faults.scheduled.clear();
    }
    done.push(format!("{}{}", preset.name, if is_calm { ", without its own faults" } else { "" }));
    for _ in 0..dice.below(MOST_CHANGES + 1) {
        if let Some(offer) = one_of(&mut dice, &alternatives(&scenario, Lang::En)) {
            done.push(offer.name.clone());
            scenario = offer.scenario.clone();
        }
    }
    let mut player = Player::new(scenario);
    let layout = player.world().config().layout.clone();
    let targets: Vec<Target> = layout.parts().into_iter().map(|(id, _)| Target::of(&layout, id)).collect();
    for _ in 0..=dice.below(MOST_ACTIONS) {
        let pause_us = *one_of(&mut dice, &PAUSES_US).expect("there are some");
        player.seek(player.now().after(dice.below(pause_us)));
        let [on, other, node, server] = [(); 4].map(|()| *one_of(&mut dice, &targets).expect("there are machines"));
        let menu = Action::listed(Menu { on, other, node, server, heir: Some(other), zones: 2, shards: 3 });
        let (_, amounts) = one_of(&mut dice, &menu).expect("there is a menu");
        // A hundred times the load takes a hundred times as long, and has searches of its own.
        let is_quick = |action: &&Action| !matches!(action, Action::Load { permille: 10_001.. });
        let Some(action) = one_of(&mut dice, amounts).filter(is_quick) else { continue };
        done.push(format!("{} µs: {action:?}", player.now().us()));
        if player.act(action.clone()).is_err() {
            done.pop();
        }
    }
    player.seek(player.now().after(AFTERWARDS_US));
    let lost = player.metrics_recorder().metrics(player.now()).writes.lost;
    assert!(
        lost == 0 || summarize(&player).is_some() || !player.run().shape().stores_data,
        "{lost} writes lost, and not a word"
    );
    drop(beliefs(player.world()));
}
