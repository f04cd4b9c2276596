//! Checks that every belief reported as false is false, and that forecasts come true.
//!
//! Sample times are seeded. `LAB_SEED=7 cargo test explain -- --include-ignored` picks different ones.

mod manual_faults;
mod oracle;
mod situations;

use std::collections::BTreeSet;

use ha_lab_sim::{Domain, Origin, Rng};
use ha_lab_systems::ha::kubernetes::inspect::is_free_slot;
use ha_lab_test_support::sampling::sample_or;

use super::outlook::is_key_event;
use super::*;
use crate::scenario::{Scenario, parse, presets_with_clients};

/// The time span from which samples are drawn.
const SPAN_US: Micros = 60_000_000;

/// Visits each built-in scenario at its sample times, in order, with a label that says how to reproduce the case.
fn for_each_sample(mut visit: impl FnMut(&str, &Player)) {
    let seed = std::env::var("LAB_SEED").ok().and_then(|seed| seed.parse().ok()).unwrap_or(1);
    for (number, preset) in presets_with_clients().iter().enumerate() {
        let scenario: Scenario = parse(preset.json).expect("built-in scenarios are valid");
        let mut rng = Rng::keyed(seed, Domain::Step, number as u64, 0);
        let mut times: Vec<Micros> = (0..sample_or(2, 10)).map(|_| rng.below(SPAN_US)).collect();
        times.sort_unstable();
        let mut player = Player::new(scenario);
        for at_us in times {
            player.seek(SimTime::from_us(at_us));
            let name = preset.name;
            visit(
                &format!(
                    "?scenario={name}&at={at_us}us (reproduce with LAB_SEED={seed} cargo test explain -- --include-ignored)"
                ),
                &player,
            );
        }
    }
}

/// Returns the time of the next user action, scheduled fault or random fault. A forecast holds only until then.
fn disturbed_at(later: &Player, order: u64) -> SimTime {
    let is_injected = |event: &Event<Ha>| matches!(event, Event::Fault { origin, .. } if *origin != Origin::Process);
    let found = later.key_events().iter().find(|record| record.order >= order && is_injected(&record.event));
    found.map_or(SimTime::NEVER, |record| record.at)
}

/// Runs on and compares the outcome with the forecast. Returns the number of predictions that were checked.
fn check_forecast(label: &str, player: &Player, outlook: &Outlook, forecast: Forecast) -> usize {
    let order = player.world().events();
    let mut later = player.clone();
    later.seek(outlook.until());
    let disturbed = disturbed_at(&later, order);
    let time_and_event = |record: &RecordedEvent| (record.at, record.event);
    let happened = later
        .key_events()
        .iter()
        .filter(|record| record.order >= order && is_key_event(&record.event))
        .map(time_and_event);
    let happened: Vec<_> = happened.take(limits::KEY_EVENTS).take_while(|(at, _)| *at < disturbed).collect();
    let predicted: Vec<_> =
        outlook.key_events.iter().map(time_and_event).take_while(|(at, _)| *at < disturbed).collect();
    assert_eq!(predicted, happened, "{label}");
    let player_at = |time: SimTime| {
        let mut copy = player.clone();
        copy.seek(time);
        copy
    };
    let mut checked = 0;
    for (predicted_at, served) in [(forecast.served, true), (forecast.unserved, false)] {
        let Some(time) = predicted_at.filter(|time| *time < disturbed) else { continue };
        let serves = is_up_or_unknown(player_at(time).metrics_recorder().status(time));
        assert_eq!(serves, served, "{label}: writes at {} µs", time.us());
        checked += 1;
    }
    if let Some(time) = forecast.partly.filter(|time| *time < disturbed) {
        assert!(serves_some_writes(player_at(time).metrics_recorder().status(time)), "{label}: at {} µs", time.us());
        checked += 1;
    }
    // If the forecast says that writes are only delayed, none may fail.
    if let Some(time) = forecast.served.filter(|time| *time < disturbed && !forecast.fails) {
        let failed = |player: &Player| {
            player.metrics_recorder().status(player.now()).is_some_and(|it| it.level != Level::Up && !it.is_provisional)
        };
        assert!(
            !failed(&player_at(SimTime::from_us(time.us() - limits::STEP_US))) || failed(player),
            "{label}: an outage before {} µs",
            time.us()
        );
    }
    if let Some((time, master)) = forecast.master.filter(|(time, _)| *time < disturbed) {
        let promoted = player_at(time);
        let leads = promoted.world().machine(master).process().is_some_and(oracle::leads);
        assert!(leads, "{label}: {master:?} is not master at {} µs", time.us());
        checked += 1;
    }
    checked
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn reported_beliefs_are_false_and_forecasts_come_true() {
    let (mut false_beliefs, mut predictions) = (0, 0);
    for_each_sample(|label, player| {
        let outlook = Outlook::of(player);
        let explanation = Explanation::with(player, &outlook);
        for belief in &explanation.beliefs {
            oracle::check(player.world(), belief).unwrap_or_else(|why| panic!("{label}: {belief:?}: {why}"));
            false_beliefs += 1;
        }
        let all_up = player
            .world()
            .machines()
            .all(|(id, machine)| machine.status() == Status::Up || is_free_slot(player.world(), id));
        assert!(all_up || !explanation.is_calm(), "{label}: reported as calm while a machine is down");
        predictions += check_forecast(label, player, &outlook, explanation.forecast);
    });
    assert!(
        false_beliefs.min(predictions) > sample_or(50, 100),
        "too few cases were sampled: {false_beliefs} false beliefs, {predictions} forecasts"
    );
}

/// A forecast must not be reused for another run that is at the same time.
#[test]
fn a_forecast_is_not_reused_for_another_run() {
    let [first, second] = ["crash", "async-loss"].map(|name| {
        let mut player = Player::new(
            parse(presets_with_clients().iter().find(|preset| preset.name == name).expect("a built-in scenario").json)
                .unwrap(),
        );
        player.seek(SimTime::from_us(12_000_000));
        player
    });
    let outlook = Outlook::of(&first);
    assert!(outlook.holds_for(&first) && !outlook.holds_for(&second));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_source_of_every_state_change_is_embedded() {
    let mut locations = BTreeSet::new();
    for preset in presets_with_clients() {
        let mut player = Player::new(parse(preset.json).expect("built-in scenarios are valid"));
        for second in 0..60 {
            player.seek(SimTime::from_us(second * 1_000_000));
            for location in player.world().machines().filter_map(|(_, machine)| machine.turned_at()) {
                if !locations.insert((location.file(), location.line())) {
                    continue;
                }
                let code = code_at(location).unwrap_or_else(|| panic!("{}: no code for {location}", preset.name));
                let source = format!("{}/../{}", env!("CARGO_MANIFEST_DIR"), code.file);
                let source = std::fs::read_to_string(source).expect("the file that was compiled");
                let line = source.lines().nth(location.line() as usize - 1).map(str::trim);
                assert_eq!(line, Some(code.lines[code.told_at].trim()), "{location}");
                assert!(line.is_some_and(|line| line.contains("note(")), "{location} emits no note: {line:?}");
            }
        }
    }
    assert!(locations.len() > 30, "too few locations were seen: {locations:?}");
}
